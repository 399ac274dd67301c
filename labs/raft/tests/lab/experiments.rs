//! Tests the experiments against formulas and an independent model.

use faultscope_conformance::testing::{all_series, mean_and_error, reference_value, trial_values};
use faultscope_lab::experiment::{TrialSample, TrialSeries};
use lab_raft::EXPERIMENTS;

/// The time at which a trial with short election timeouts is censored.
const TRIAL_LIMIT_US: u64 = 20_000_000;

#[test]
fn split_vote_formula_matches_dissertation() {
    // The latency is given as a fraction of the timeout range, which is 100 ms.
    let split_vote_probability = |servers: usize, up: usize, fraction: f64| {
        let (latency_us, down) = ((fraction * 1e5) as u64, (servers - up).to_string());
        let all = cluster_series(
            "raft-split-votes",
            servers,
            (100_000, 200_000),
            (latency_us, latency_us),
            &[("down", &down)],
        );
        reference_value(&all[0])
    };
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
    let series = &all_series(EXPERIMENTS, "raft-downtime", &[("election_timeout_us", "150000-150000")])[0];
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
            let late_us = if self.errors.heartbeat_takes_no_time { 0 } else { self.sample(self.latency_us) };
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
                self.nodes[to] = ModelServer { term, timer: self.nodes[to].timer, ..ModelServer::default() };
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
        node.term += 1;
        node.voted = Some(server);
        node.votes = 1;
        node.leader = None;
        let term = node.term;
        self.restart_timer(now_us, server);
        for other in (0..self.servers).filter(|&other| other != server) {
            self.send(now_us, other, term, Event::RequestVote { from: server });
        }
    }
}

/// Returns the difference between two means, in standard errors.
fn z_score(first: (f64, f64), other: (f64, f64)) -> f64 {
    (first.0 - other.0) / first.1.hypot(other.1)
}

fn run_trials(series: &TrialSeries, trials: u64) -> (f64, f64) {
    mean_and_error(&trial_values(series, trials))
}

/// Returns the series of an experiment for a cluster, with `others` as further settings.
fn cluster_series(
    id: &str,
    servers: usize,
    timeout_us: RangeUs,
    latency_us: RangeUs,
    others: &[(&str, &str)],
) -> Vec<TrialSeries> {
    let [timeout_us, latency_us] = [timeout_us, latency_us].map(|(low, high)| format!("{low}-{high}"));
    let servers = servers.to_string();
    let cluster = [("servers", &*servers), ("election_timeout_us", &timeout_us), ("latency_us", &latency_us)];
    all_series(EXPERIMENTS, id, &[&cluster, others].concat())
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
        let logs = if unequal_logs { &[][..] } else { &[("logs", "equal")] };
        let series = &cluster_series("raft-downtime", servers, timeout_us, latency_us, logs)[0];
        let model_mean = |errors: MeasurementErrors| {
            let trials = (1..=1_500).map(|seed| {
                let model = Model::new(seed, servers, timeout_us, latency_us);
                Model { unequal_logs, errors, ..model }.downtime()
            });
            mean_and_error(&trials.collect::<Vec<f64>>())
        };
        let lab_mean = run_trials(series, 300);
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
        let all_series = cluster_series("raft-wan", servers, timeout_us, latency_us, &[]);
        for down in [0, all_series.len() - 1] {
            let trials = (1..=1_500)
                .map(|seed| Model::new(seed, servers, timeout_us, latency_us).first_leader(down).0 as f64);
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
        let trials = (1..=2_000).map(|seed| {
            let (_, term) = Model::new(seed, servers, timeout_us, latency_us).first_leader(down);
            f64::from(u8::from(term != 1))
        });
        let model_mean = mean_and_error(&trials.collect::<Vec<f64>>());
        let all_series = cluster_series(
            "raft-split-votes",
            servers,
            timeout_us,
            latency_us,
            &[("down", &down.to_string())],
        );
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
    let series = &cluster_series("raft-wan", 5, (9_500_000, 10_000_000), (200_000, 200_000), &[])[0];
    let samples: Vec<TrialSample> = (1..=20).map(series.trial.as_ref()).collect();
    assert!(samples.iter().all(|sample| matches!(sample, TrialSample::Value(_))), "{samples:?}");
    assert!(samples.iter().any(|sample| sample.lower_bound() > Some(20_000_000.0)), "{samples:?}");
}
