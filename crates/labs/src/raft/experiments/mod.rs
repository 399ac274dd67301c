//! Reproductions of the Raft authors' measurements of leaderless time and split votes.

pub(super) mod etcd;

use faultscope_core::NodeId;
use faultscope_framework::lab::config_builder::{after_boots, trial_run};
use faultscope_framework::lab::experiment::{
    Experiment, ReferenceValue, ReportedStatistic, SampleUnit, Statistic, TrialSample, TrialSeries,
};
use faultscope_framework::lab::i18n::LocalizedText;
use faultscope_framework::lab::schema::{Preset, Setting, Settings, engine};
use faultscope_sim::{Action, ActionTime, KeyedRandom, Run, ScheduledAction, SimState, Step};
use strings::{experiment, setting};

use super::strings::setting as lab_setting;
use super::{BASIC, query};

mod strings {
    use faultscope_protocol::raft::Params;

    include!(concat!(env!("OUT_DIR"), "/raft/experiments.rs"));
}

/// The virtual time at which a trial is censored, unless [`TRIAL_LIMIT_TIMEOUTS`] gives a later one.
const TRIAL_LIMIT_US: u64 = 20_000_000;
/// The trial limit as a multiple of the maximum election timeout.
const TRIAL_LIMIT_TIMEOUTS: u64 = 20;

/// Measures the time from a leader's crash until all other servers follow a new one (Figure 16).
pub(super) static DOWNTIME: Experiment =
    experiment::RAFT_DOWNTIME.build(1_000, downtime_settings, downtime_series);

/// A range of timeouts in milliseconds.
type RangeMs = (u64, u64);

/// The published results: each timeout range in milliseconds, with its statistics in microseconds.
const PUBLISHED: [(RangeMs, &[(Statistic, f64)]); 10] = [
    ((150, 150), &[]),
    ((150, 151), &[]),
    ((150, 155), &[(Statistic::MEDIAN, 287_000.0)]),
    ((150, 175), &[]),
    ((150, 200), &[(Statistic::Max, 513_000.0)]),
    ((150, 300), &[]),
    ((12, 24), &[(Statistic::Mean, 35_000.0), (Statistic::Max, 152_000.0)]),
    ((25, 50), &[]),
    ((50, 100), &[]),
    ((100, 200), &[]),
];

/// The shortest timeout among the published results.
const MIN_PUBLISHED_TIMEOUT_US: u64 = 12_000;

const PAPER: LocalizedText = strings::PAPER;

fn downtime_settings() -> Vec<Setting> {
    vec![
        setting::SERVERS.schema(),
        setting::ELECTION_TIMEOUT_US.schema(),
        setting::LATENCY_US.schema(),
        setting::DISK_US.schema(),
        setting::UNEQUAL_LOGS.schema(),
    ]
}

fn downtime_series(settings: &Settings) -> Result<Vec<TrialSeries>, LocalizedText> {
    let series = |(low_us, high_us): (u64, u64), published: &[(Statistic, f64)]| {
        let heartbeat_us = (low_us / 2).max(1_000);
        let cluster = Cluster::new(
            settings,
            (low_us, high_us),
            vec![
                lab_setting::HEARTBEAT_US.preset(heartbeat_us),
                engine::DISK_US.preset(settings.read(setting::DISK_US)),
                lab_setting::UNEQUAL_LOGS.preset(settings.read(setting::UNEQUAL_LOGS)),
            ],
        );
        let published = published
            .iter()
            .map(|&(statistic, value)| ReportedStatistic::with_reference(statistic, value, PAPER));
        TrialSeries {
            name: format!("{}–{} ms", low_us / 1_000, high_us / 1_000),
            measure: SampleUnit::Time,
            statistics: with_default_statistics(
                published.collect(),
                &[Statistic::MEDIAN, Statistic::Mean, Statistic::Max],
            ),
            trial: Box::new(move |seed| cluster.downtime(seed, heartbeat_us)),
        }
    };
    let max_latency_us = settings.read(setting::LATENCY_US).1;
    match settings.read(setting::ELECTION_TIMEOUT_US) {
        (0, 0) if max_latency_us > MIN_PUBLISHED_TIMEOUT_US => Err(strings::SLOWER_THAN_PRINTED),
        (0, 0) => Ok((PUBLISHED.iter())
            .map(|&((low, high), published)| series((low * 1_000, high * 1_000), published))
            .collect()),
        (low, _) if max_latency_us > low => Err(strings::SLOWER_THAN_TIMEOUT),
        range => Ok(vec![series(range, &[])]),
    }
}

/// Returns the statistics in `defaults`, in order, each with its published value if there is one.
fn with_default_statistics(
    published: Vec<ReportedStatistic>,
    defaults: &[Statistic],
) -> Vec<ReportedStatistic> {
    let reported = |&statistic: &Statistic| {
        published
            .iter()
            .find(|reported| reported.statistic == statistic)
            .cloned()
            .unwrap_or(ReportedStatistic::new(statistic))
    };
    defaults.iter().map(reported).collect()
}

/// Measures the time to elect the first leader over a wide-area network (dissertation, chapter 9).
pub(super) static WAN: Experiment = experiment::RAFT_WAN.build(
    10_000,
    || {
        vec![
            setting::SERVERS.schema(),
            setting::TIMEOUTS_US.with_default((300_000, 600_000)).schema(),
            setting::LATENCY_US.with_default((30_000, 40_000)).schema(),
        ]
    },
    wan_series,
);

fn wan_series(settings: &Settings) -> Result<Vec<TrialSeries>, LocalizedText> {
    let servers = settings.read(setting::SERVERS);
    let series = |down: u64| {
        let cluster = Cluster::new(settings, settings.read(setting::ELECTION_TIMEOUT_US), Vec::new());
        // The published value applies only to this configuration.
        let is_published = down == 1
            && servers == 5
            && settings.read(setting::LATENCY_US) == (30_000, 40_000)
            && settings.read(setting::ELECTION_TIMEOUT_US) == (300_000, 600_000);
        let published = ReportedStatistic::with_reference(Statistic::Mean, 475_000.0, strings::CHAPTER_9);
        TrialSeries {
            name: format!("{down} / {servers} down"),
            measure: SampleUnit::Time,
            statistics: with_default_statistics(
                if is_published { vec![published] } else { Vec::new() },
                &[Statistic::Mean, Statistic::MEDIAN, Statistic::Quantile(999)],
            ),
            trial: Box::new(move |seed| cluster.first_leader(seed, down)),
        }
    };
    Ok((0..=(servers - 1) / 2).map(series).collect())
}

/// Measures the split vote rate and compares it with the dissertation's formula.
pub(super) static SPLIT_VOTES: Experiment = experiment::RAFT_SPLIT_VOTES.build(
    5_000,
    || {
        vec![
            setting::SERVERS.schema(),
            setting::DOWN.schema(),
            setting::TIMEOUTS_US.schema(),
            setting::LATENCIES_US.schema(),
        ]
    },
    split_vote_series,
);

/// The number of evenly spaced latencies to measure.
const LATENCY_STEPS: u64 = 6;

fn split_vote_series(settings: &Settings) -> Result<Vec<TrialSeries>, LocalizedText> {
    let (servers, down) = (settings.read(setting::SERVERS), settings.read(setting::DOWN));
    if down > (servers - 1) / 2 {
        return Err(strings::NO_MAJORITY);
    }
    let (low_us, high_us) = settings.read(setting::ELECTION_TIMEOUT_US);
    let (min_us, max_us) = settings.read(setting::LATENCY_US);
    if low_us >= high_us || max_us > low_us {
        return Err(strings::NO_RANGE);
    }
    let series = |index: u64| {
        let latency_us = min_us + (max_us - min_us) * index / (LATENCY_STEPS - 1);
        let latency = engine::LATENCY_US.preset((latency_us, latency_us));
        let cluster = Cluster::new(settings, (low_us, high_us), vec![latency]);
        let fraction = latency_us as f64 / (high_us - low_us) as f64;
        let reference = ReferenceValue {
            value: split_vote_probability(servers, servers - down, fraction),
            source: strings::FORMULA,
        };
        TrialSeries {
            name: format!("{:.1} ms", latency_us as f64 / 1_000.0),
            measure: SampleUnit::Fraction,
            statistics: vec![ReportedStatistic { statistic: Statistic::Mean, reference: Some(reference) }],
            trial: Box::new(move |seed| cluster.sample_split_vote(seed, down)),
        }
    };
    let mut all_series: Vec<TrialSeries> = (0..LATENCY_STEPS).map(series).collect();
    all_series.dedup_by(|first, other| first.name == other.name);
    Ok(all_series)
}

/// Returns the probability of a split vote when `up` of `servers` are available and the one-way latency is
/// `fraction` of the timeout range (dissertation, chapter 9).
fn split_vote_probability(servers: u64, up: u64, fraction: f64) -> f64 {
    let fraction = fraction.clamp(0.0, 1.0);
    let probability = |hits: u64| {
        let mut probability = 1.0;
        for index in 0..up {
            probability *= if index < hits {
                fraction * (up - index) as f64 / (hits - index) as f64
            } else {
                1.0 - fraction
            };
        }
        probability
    };
    (up - servers / 2..=up).map(probability).sum()
}

/// The cluster configuration for an experiment's trials.
struct Cluster {
    servers: u64,
    latency_us: (u64, u64),
    trial_limit_us: u64,
    overrides: Vec<Preset>,
}

impl Cluster {
    fn new(settings: &Settings, timeout_us: (u64, u64), overrides: Vec<Preset>) -> Self {
        let servers = settings.read(setting::SERVERS);
        let base = [
            lab_setting::SERVERS.preset(servers as u16),
            lab_setting::CLIENTS.preset(0),
            engine::LATENCY_US.preset(settings.read(setting::LATENCY_US)),
            engine::DISK_US.preset((0, 0)),
            lab_setting::ELECTION_TIMEOUT_US.preset(timeout_us),
        ];
        let latency_us = settings.read(setting::LATENCY_US);
        let trial_limit_us = TRIAL_LIMIT_US.max(timeout_us.1.saturating_mul(TRIAL_LIMIT_TIMEOUTS));
        Self { servers, latency_us, trial_limit_us, overrides: base.into_iter().chain(overrides).collect() }
    }

    /// Creates a run in which the first `down` servers crash right after boot.
    fn run(&self, seed: u64, down: u64, others: Vec<ScheduledAction>) -> Run {
        let crash = |server: u64| {
            let node = NodeId::server(server as u16);
            after_boots(self.servers, 0, Action::Crash { node, keep: 0 })
        };
        trial_run(&BASIC, &self.overrides, seed, (1..=down).map(crash).chain(others).collect())
    }

    /// Measures the downtime after leader n1 crashes. Its last heartbeat leaves at time 0, and is modelled by
    /// booting each survivor, with a fresh election timer, when the heartbeat would arrive.
    fn downtime(&self, seed: u64, heartbeat_us: u64) -> TrialSample {
        let crash_us = KeyedRandom::new(seed, "crash", 0, 0).in_range(&(0..heartbeat_us));
        let survivors = (2..=self.servers).map(|server| {
            let (low_us, high_us) = self.latency_us;
            (server, KeyedRandom::new(seed, "last heartbeat", server, 0).in_range(&(low_us..high_us)))
        });
        let delayed_boots =
            survivors.filter(|(_, arrival_us)| *arrival_us > 0).flat_map(|(server, arrival_us)| {
                let node = NodeId::server(server as u16);
                let boot_pin = ActionTime { at_us: arrival_us, after_steps: 0 };
                [
                    after_boots(self.servers, 0, Action::Crash { node, keep: 0 }),
                    ScheduledAction { time: boot_pin, action: Action::Restart(node) },
                ]
            });
        let sample = self.measure(self.run(seed, 1, delayed_boots.collect()), |state, step| {
            let (_, _, term) = query::delivered_append_entries(step.into())?;
            let is_established = query::is_leader_established((&state.world).into(), term);
            is_established.then(|| step.at_us.saturating_sub(crash_us) as f64)
        });
        if let TrialSample::Censored(until_us) = sample {
            TrialSample::Censored(until_us - crash_us as f64)
        } else {
            sample
        }
    }

    fn first_leader(&self, seed: u64, down: u64) -> TrialSample {
        self.measure(self.run(seed, down, Vec::new()), |state, step| {
            query::election_winner((&state.world).into(), step.into()).map(|_| step.at_us as f64)
        })
    }

    fn sample_split_vote(&self, seed: u64, down: u64) -> TrialSample {
        let mut first = None;
        let sample = self.measure(self.run(seed, down, Vec::new()), |state, step| {
            if step.notes.iter().any(|note| note.name() == "became candidate") {
                first = first.or_else(|| query::current_term((&state.world).into(), step.node?));
            }
            let (_, term) = query::election_winner((&state.world).into(), step.into())?;
            Some(f64::from(u8::from(first.is_some_and(|first| term > first))))
        });
        // A censored trial elected no leader, so its first election was split.
        if let TrialSample::Censored(_) = sample { TrialSample::Value(1.0) } else { sample }
    }

    /// Plays the run until `observe` returns a value or the trial limit is reached.
    fn measure(&self, mut run: Run, mut observe: impl FnMut(&SimState, &Step) -> Option<f64>) -> TrialSample {
        let mut observed = None;
        while observed.is_none() {
            let played = run.play_with_observer(self.trial_limit_us, 64, |state, step| {
                observed = observed.or_else(|| observe(state, step));
            });
            if played == 0 {
                return observed
                    .map_or(TrialSample::Censored(self.trial_limit_us as f64), TrialSample::Value);
            }
        }
        observed.map_or(TrialSample::Discarded, TrialSample::Value)
    }
}

#[cfg(test)]
mod tests {
    use faultscope_framework::lab::schema::SettingValue;

    use super::*;

    #[test]
    fn split_vote_formula_matches_dissertation() {
        // All five servers up: three more must time out within one latency of the first. Computed by hand for
        // l = 1/10.
        let expected = 10.0 * 0.001 * 0.81 + 5.0 * 0.0001 * 0.9 + 0.00001;
        assert!((split_vote_probability(5, 5, 0.1) - expected).abs() < 1e-12);
        // Four of five servers up: two more suffice.
        let expected = 6.0 * 0.01 * 0.81 + 4.0 * 0.001 * 0.9 + 0.0001;
        assert!((split_vote_probability(5, 4, 0.1) - expected).abs() < 1e-12);
        assert!(split_vote_probability(5, 5, 0.0) == 0.0 && split_vote_probability(5, 5, 1.0) == 1.0);
    }

    #[test]
    fn fixed_timeout_never_elects_leader() {
        let mut settings = Settings::defaults(&downtime_settings());
        settings.set(setting::ELECTION_TIMEOUT_US.key, SettingValue::Range(150_000, 150_000));
        let series = &downtime_series(&settings).unwrap()[0];
        // Downtime is measured from the crash, which happens within one heartbeat interval.
        let min_us = (TRIAL_LIMIT_US - 75_000) as f64;
        let sample = (series.trial)(1);
        assert!(
            matches!(sample, TrialSample::Censored(us) if min_us < us && us <= TRIAL_LIMIT_US as f64),
            "{sample:?}"
        );
    }

    // The oracle: a discrete-event model of elections only, which shares no code with the protocol.

    /// A timeout or message delivery at one server.
    #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
    enum Event {
        Timeout { timer: u64 },
        RequestVote { from: usize },
        Vote,
        Refusal,
        Heartbeat { from: usize },
    }

    #[derive(Clone, Copy, Default)]
    struct ModelServer {
        term: u64,
        voted: Option<usize>,
        votes: usize,
        timer: u64,
        leader: Option<usize>,
    }

    /// Measurement errors that the model can inject, to show how sensitive the comparison is.
    #[derive(Clone, Copy, Default)]
    struct MeasurementErrors {
        heartbeat_takes_no_time: bool,
        refused_heartbeats_count: bool,
    }

    struct Model {
        servers: usize,
        timeout_us: (u64, u64),
        latency_us: (u64, u64),
        unequal_logs: bool,
        errors: MeasurementErrors,
        rng_state: u64,
        /// The pending `(time, recipient, term, event)` tuples, earliest last.
        events: Vec<(u64, usize, u64, Event)>,
        nodes: Vec<ModelServer>,
    }

    impl Model {
        fn new(seed: u64, servers: usize, timeout_us: (u64, u64), latency_us: (u64, u64)) -> Self {
            let (rng_state, nodes) =
                (seed.wrapping_mul(0x9E37_79B9_7F4A_7C15) | 1, vec![ModelServer::default(); servers]);
            let (events, errors) = (Vec::new(), MeasurementErrors::default());
            Self { servers, timeout_us, latency_us, unequal_logs: false, errors, rng_state, events, nodes }
        }

        fn sample(&mut self, (low, high): (u64, u64)) -> u64 {
            // xorshift64*
            self.rng_state ^= self.rng_state >> 12;
            self.rng_state ^= self.rng_state << 25;
            self.rng_state ^= self.rng_state >> 27;
            low + (self.rng_state.wrapping_mul(0x2545_F491_4F6C_DD1D) >> 11) % (high - low).max(1)
        }

        fn schedule(&mut self, at_us: u64, to: usize, term: u64, event: Event) {
            self.events.push((at_us, to, term, event));
            self.events.sort_by(|first, other| other.cmp(first));
        }

        fn send(&mut self, now_us: u64, to: usize, term: u64, event: Event) {
            let latency_us = self.sample(self.latency_us);
            self.schedule(now_us + latency_us, to, term, event);
        }

        fn restart_timer(&mut self, now_us: u64, server: usize) {
            self.nodes[server].timer += 1;
            let (timer, after_us) = (self.nodes[server].timer, self.sample(self.timeout_us));
            self.schedule(now_us + after_us, server, 0, Event::Timeout { timer });
        }

        /// Returns the time from the crash of leader 0 until all other servers follow a new leader.
        fn downtime(&mut self) -> f64 {
            let crash_us = self.sample((0, (self.timeout_us.0 / 2).max(1_000)));
            for server in 1..self.servers {
                let late_us =
                    if self.errors.heartbeat_takes_no_time { 0 } else { self.sample(self.latency_us) };
                self.restart_timer(late_us, server);
            }
            let (end_us, _) = self.play(1, true);
            end_us as f64 - crash_us as f64
        }

        /// Returns the time and term of the first election win, with the first `down` servers crashed.
        fn first_leader(&mut self, down: usize) -> (u64, u64) {
            (down..self.servers).for_each(|server| self.restart_timer(0, server));
            self.play(down, false)
        }

        fn play(&mut self, down: usize, until_followed: bool) -> (u64, u64) {
            let mut heartbeat_terms = vec![0; self.servers];
            while let Some((now_us, to, term, event)) = self.events.pop() {
                if to < down || now_us > TRIAL_LIMIT_US {
                    continue;
                }
                if let Event::Timeout { timer } = event {
                    if self.nodes[to].timer == timer && self.nodes[to].leader != Some(to) {
                        self.start_election(now_us, to);
                    }
                    continue;
                }
                if term > self.nodes[to].term {
                    let was_leader = self.nodes[to].leader == Some(to);
                    self.nodes[to] =
                        ModelServer { term, timer: self.nodes[to].timer, ..ModelServer::default() };
                    if was_leader {
                        self.restart_timer(now_us, to);
                    }
                }
                let is_current = term == self.nodes[to].term;
                match event {
                    Event::RequestVote { from } => {
                        let can_vote = self.nodes[to].voted.is_none_or(|voted| voted == from);
                        if is_current && can_vote && (!self.unequal_logs || from < to) {
                            self.nodes[to].voted = Some(from);
                            self.restart_timer(now_us, to);
                            self.send(now_us, from, term, Event::Vote);
                        } else {
                            self.send(now_us, from, self.nodes[to].term, Event::Refusal);
                        }
                    }
                    Event::Vote if is_current && self.nodes[to].leader.is_none() => {
                        self.nodes[to].votes += 1;
                        if self.nodes[to].votes * 2 > self.servers {
                            if !until_followed {
                                return (now_us, term);
                            }
                            self.nodes[to].leader = Some(to);
                            heartbeat_terms[to] = term;
                            let others: Vec<usize> = (0..self.servers).filter(|&other| other != to).collect();
                            others.into_iter().for_each(|other| {
                                self.send(now_us, other, term, Event::Heartbeat { from: to });
                            });
                        }
                    }
                    Event::Heartbeat { from } => {
                        if is_current {
                            self.nodes[to].leader = Some(from);
                            self.restart_timer(now_us, to);
                        } else {
                            self.send(now_us, from, self.nodes[to].term, Event::Refusal);
                        }
                        heartbeat_terms[to] = term;
                        let follows = |server: usize| {
                            self.nodes[server].term == term && self.nodes[server].leader == Some(from)
                        };
                        let is_established = if self.errors.refused_heartbeats_count {
                            (down..self.servers).all(|server| heartbeat_terms[server] == term)
                        } else {
                            (down..self.servers).all(follows)
                        };
                        if is_established {
                            return (now_us, term);
                        }
                    }
                    _ => {}
                }
            }
            (TRIAL_LIMIT_US, 0)
        }

        fn start_election(&mut self, now_us: u64, server: usize) {
            let node = &mut self.nodes[server];
            (node.term, node.voted, node.votes, node.leader) = (node.term + 1, Some(server), 1, None);
            let term = node.term;
            self.restart_timer(now_us, server);
            for other in (0..self.servers).filter(|&other| other != server) {
                self.send(now_us, other, term, Event::RequestVote { from: server });
            }
        }
    }

    /// Returns the sample mean and its standard error.
    fn mean_and_error(samples: &[f64]) -> (f64, f64) {
        let count = samples.len() as f64;
        let mean = samples.iter().sum::<f64>() / count;
        let squares: f64 = samples.iter().map(|sample| (sample - mean) * (sample - mean)).sum();
        (mean, (squares / (count * (count - 1.0))).sqrt())
    }

    /// Returns the difference between two means, in standard errors.
    fn z_score(first: (f64, f64), other: (f64, f64)) -> f64 {
        (first.0 - other.0) / first.1.hypot(other.1)
    }

    fn run_trials(series: &TrialSeries, trials: u64) -> (f64, f64) {
        let samples: Vec<f64> = (0..trials).filter_map(|seed| (series.trial)(seed).lower_bound()).collect();
        mean_and_error(&samples)
    }

    fn settings(
        schema: fn() -> Vec<Setting>,
        servers: usize,
        timeout_us: (u64, u64),
        latency_us: (u64, u64),
    ) -> Settings {
        let mut settings = Settings::defaults(&schema());
        settings.set(setting::SERVERS.key, SettingValue::Number(servers as u64));
        settings.set(setting::ELECTION_TIMEOUT_US.key, SettingValue::Range(timeout_us.0, timeout_us.1));
        settings.set(setting::LATENCY_US.key, SettingValue::Range(latency_us.0, latency_us.1));
        settings
    }

    /// A range in microseconds.
    type RangeUs = (u64, u64);

    /// Five unpublished configurations: server count, timeout range, latency range and whether the logs are
    /// unequal.
    const SETTINGS: [(usize, RangeUs, RangeUs, bool); 5] = [
        (5, (12_000, 24_000), (7_500, 7_500), true),
        (5, (60_000, 70_000), (9_000, 10_000), false),
        (3, (200_000, 900_000), (50_000, 120_000), true),
        (7, (100_000, 140_000), (1_000, 12_000), true),
        (9, (40_000, 90_000), (4_000, 4_000), false),
    ];

    #[test]
    fn downtime_matches_oracle() {
        for (servers, timeout_us, latency_us, unequal_logs) in SETTINGS {
            let mut settings = settings(downtime_settings, servers, timeout_us, latency_us);
            if !unequal_logs {
                settings.set(setting::UNEQUAL_LOGS.key, SettingValue::Choice(1, "equal"));
            }
            let model_mean = |errors: MeasurementErrors| {
                let trials = (1..=1_500).map(|seed| {
                    let model = Model::new(seed, servers, timeout_us, latency_us);
                    Model { unequal_logs, errors, ..model }.downtime()
                });
                mean_and_error(&trials.collect::<Vec<f64>>())
            };
            let lab_mean = run_trials(&downtime_series(&settings).unwrap()[0], 300);
            let correct = model_mean(MeasurementErrors::default());
            println!("{servers} {timeout_us:?} {latency_us:?}: {lab_mean:?}, model {correct:?}");
            for errors in [
                MeasurementErrors { heartbeat_takes_no_time: true, ..MeasurementErrors::default() },
                MeasurementErrors { refused_heartbeats_count: true, ..MeasurementErrors::default() },
            ] {
                let flawed = model_mean(errors);
                println!("  with injected error: {flawed:?}, z = {:.1}", z_score(lab_mean, flawed));
            }
            assert!(z_score(lab_mean, correct).abs() < 4.5, "{lab_mean:?} {correct:?}");
        }
    }

    #[test]
    fn first_election_time_matches_oracle() {
        for (servers, timeout_us, latency_us, _) in SETTINGS {
            let all_series = wan_series(&settings(WAN.settings, servers, timeout_us, latency_us)).unwrap();
            for down in [0, all_series.len() - 1] {
                let trials = (1..=1_500).map(|seed| {
                    Model::new(seed, servers, timeout_us, latency_us).first_leader(down).0 as f64
                });
                let model_mean = mean_and_error(&trials.collect::<Vec<f64>>());
                let lab_mean = run_trials(&all_series[down], 300);
                println!("{servers}, {down} down: {lab_mean:?}, model {model_mean:?}");
                assert!(z_score(lab_mean, model_mean).abs() < 4.5, "{lab_mean:?} {model_mean:?}");
            }
        }
    }

    #[test]
    fn split_vote_rate_matches_oracle() {
        for (servers, timeout_us, latency_us, down) in [
            (3, (100_000, 200_000), 30_000, 0),
            (4, (80_000, 160_000), 21_000, 1),
            (5, (120_000, 180_000), 14_000, 1),
            (7, (50_000, 90_000), 11_000, 3),
            (9, (200_000, 260_000), 23_000, 0),
        ] {
            let latency_us = (latency_us, latency_us);
            let mut settings = settings(SPLIT_VOTES.settings, servers, timeout_us, latency_us);
            settings.set(setting::DOWN.key, SettingValue::Number(down as u64));
            let trials = (1..=2_000).map(|seed| {
                let (_, term) = Model::new(seed, servers, timeout_us, latency_us).first_leader(down);
                f64::from(u8::from(term != 1))
            });
            let model_mean = mean_and_error(&trials.collect::<Vec<f64>>());
            let all_series = split_vote_series(&settings).unwrap();
            let lab_mean = run_trials(&all_series[0], 400);
            println!(
                "{servers}, {down} down: {lab_mean:?}, model {model_mean:?}, {:?}",
                all_series[0].statistics
            );
            assert!(z_score(lab_mean, model_mean).abs() < 4.5, "{lab_mean:?} {model_mean:?}");
        }
    }

    /// Trials with long election timeouts must not be censored after only a few rounds.
    #[test]
    fn trial_limit_scales_with_election_timeout() {
        let settings = settings(WAN.settings, 5, (9_500_000, 10_000_000), (200_000, 200_000));
        let series = &wan_series(&settings).unwrap()[0];
        let samples: Vec<TrialSample> = (1..=20).map(series.trial.as_ref()).collect();
        assert!(samples.iter().all(|sample| matches!(sample, TrialSample::Value(_))), "{samples:?}");
        assert!(samples.iter().any(|sample| sample.lower_bound() > Some(20_000_000.0)), "{samples:?}");
    }
}
