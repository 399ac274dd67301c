//! Reproductions of the Raft authors' measurements of leaderless time and split votes.

use faultscope_lab::config_builder::after_boots;
use faultscope_lab::prelude::*;
use faultscope_protocol::raft::Note;
use faultscope_sim::{SimState, Step};
use strings::{experiment, setting};

use super::strings::setting as lab_setting;
use super::{BASIC, query};

pub(super) mod strings {
    use faultscope_protocol::raft::Params;

    include!(concat!(env!("OUT_DIR"), "/experiments.rs"));
}

/// The lab's experiments, in the order of `experiments.i18n`.
pub static EXPERIMENTS: &[&Experiment] = &[&DOWNTIME, &WAN, &SPLIT_VOTES];

/// The virtual time at which a trial is censored, unless [`TRIAL_LIMIT_TIMEOUTS`] gives a later one.
const TRIAL_LIMIT_US: u64 = 20_000_000;
/// The trial limit as a multiple of the maximum election timeout.
const TRIAL_LIMIT_TIMEOUTS: u64 = 20;

/// Measures the time from a leader's crash until all other servers follow a new one (Figure 16).
static DOWNTIME: Experiment = experiment::RAFT_DOWNTIME.build(1_000, downtime_settings, downtime_series);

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
static WAN: Experiment = experiment::RAFT_WAN.build(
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
        let published = ReportedStatistic::mean(475_000.0, strings::CHAPTER_9);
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
static SPLIT_VOTES: Experiment = experiment::RAFT_SPLIT_VOTES.build(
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
            after_boots(self.servers, 0, Action::crash(node))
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
                [after_boots(self.servers, 0, Action::crash(node)), at(arrival_us, Action::Restart(node))]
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
            if step.notes.iter().any(|note| matches!(note.get(), Some(Note::BecameCandidate { .. }))) {
                first = first.or_else(|| query::current_term((&state.world).into(), step.node?));
            }
            let (_, term) = query::election_winner((&state.world).into(), step.into())?;
            Some(f64::from(u8::from(first.is_some_and(|first| term > first))))
        });
        // A censored trial elected no leader, so its first election was split.
        if let TrialSample::Censored(_) = sample { TrialSample::Value(1.0) } else { sample }
    }

    /// Plays the run until `observe` returns a value or the trial limit is reached.
    fn measure(&self, mut run: Run, observe: impl FnMut(&SimState, &Step) -> Option<f64>) -> TrialSample {
        let observed = run.play_until_found(self.trial_limit_us, observe);
        observed.map_or(TrialSample::Censored(self.trial_limit_us as f64), TrialSample::Value)
    }
}
