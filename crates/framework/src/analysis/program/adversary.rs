//! The faults of a [`FaultLevel`], chosen while the user's program runs.
//!
//! The adversary waits until requests succeed, so that a program cannot sit out the faults. A seed then selects random
//! faults, one lasting fault, or a series of short [`episodes`] around the leader. It knows nothing of the program but
//! the names and routes of its messages, and the result is an ordinary list of actions.

mod episodes;
mod maelstrom;
mod traffic;

use std::ops::Range;

use faultscope_core::NodeId;
use faultscope_sim::{Action, LinkSelector, Nemesis, Step};

use self::traffic::Traffic;
use crate::analysis::check::{RunningTrial, Trial};
use crate::analysis::program::{CheckPlan, FaultLevel};
use crate::analysis::random_stream::RandomStream;
use crate::analysis::targeted_faults::{self, FaultTiming};
use crate::lab::coding_task::Probe;
use crate::lab::config_builder::{at, nemesis};
use crate::lab::liveness_timeout_us;

/// The length of lasting message loss, in microseconds. It exceeds any reasonable timeout and a few retries.
const LASTING_LOSS_US: u64 = 7_000_000;
const LASTING_LOSS_PPM: u32 = 300_000;
/// The length of a lasting partition or crash, in microseconds. Every fifth such partition is twice as long.
const OUTAGE_US: u64 = 16_000_000;
/// The times into an outage at which every server gets an update, in microseconds. A majority has recovered by then.
const OUTAGE_PROBES_US: [u64; 2] = [11_000_000, 13_000_000];
/// The time that a healthy cluster gets to handle a request, in microseconds.
const REQUEST_US: u64 = 200_000;
/// The time between two attempts at a request, in microseconds.
const RETRY_US: u64 = 1_000_000;
/// The time that selects the data of probes that the workload must not overwrite, in microseconds. It is the same for
/// every seed, so that some outage hits a server that owns this data.
const RESERVED_DATA_US: u64 = 198_000_000;

struct Adversary<'a> {
    level: FaultLevel,
    trial: &'a Trial,
    execution: &'a mut RunningTrial,
    servers: Vec<NodeId>,
    draws: RandomStream,
    traffic: Traffic,
    /// The time up to which the run has been simulated, in microseconds.
    now_us: u64,
    /// The longest wait for a new leader, in microseconds.
    patience_us: u64,
}

/// Injects the faults of `level` into a trial that has not started, and schedules all their repairs. The trial may
/// have been simulated up to the last of them. Consecutive seeds cycle through the strategies.
pub(super) fn attack(level: FaultLevel, trial: &Trial, execution: &mut RunningTrial) {
    let mut adversary = Adversary {
        level,
        trial,
        servers: execution.run.config().servers.to_vec(),
        execution,
        draws: RandomStream::new(trial.seed, "adversary"),
        traffic: Traffic::default(),
        now_us: 0,
        patience_us: 0,
    };
    adversary.await_service();
    if CheckPlan::new(trial.variant, &trial.settings).is_finite {
        return adversary.play_maelstrom_faults();
    }
    // A program that was slow to start has long timeouts.
    adversary.patience_us = (adversary.now_us * 3 / 2).clamp(1_500_000, 8_000_000);
    if trial.variant.coding_task().is_some_and(|task| task.needs_simultaneous_requests) {
        adversary.simultaneous_requests();
    }
    let (round, window_us) = (trial.seed / 8, trial.until_us - trial.until_us / 4);
    match (trial.seed % 8, level) {
        (0 | 4, FaultLevel::Loss) => adversary.lasting_loss(),
        (0, _) => adversary.outage(round),
        (4, FaultLevel::Crashes) => adversary.crash_all(),
        (1 | 5, FaultLevel::Loss) | (4, _) => adversary.random_faults(None, window_us),
        (3, FaultLevel::Loss) => adversary.random_faults(Some(FaultTiming::AfterEvent), window_us),
        (1, _) => {
            adversary.random_faults(round.is_multiple_of(2).then_some(FaultTiming::AfterEvent), window_us);
        }
        _ => adversary.play_episodes(window_us),
    }
}

impl Adversary<'_> {
    /// Schedules faults that ignore the servers' roles: at random times, or as `timing` says.
    fn random_faults(&mut self, timing: Option<FaultTiming>, window_us: u64) {
        let Trial { variant, settings, seed, until_us, .. } = self.trial;
        let config = self.execution.run.config();
        let nemesis = Nemesis {
            kinds: self.level.kinds().to_vec(),
            window_us: self.now_us + 1..self.now_us + 2 + window_us,
            ..nemesis(*variant, settings, config, *seed, *until_us)
        };
        let actions = targeted_faults::generate(
            timing,
            (*variant, settings),
            config,
            &nemesis,
            self.execution.max_steps,
        );
        self.execution.schedule(actions);
    }

    /// Makes two requests reach a server in the same microsecond.
    fn simultaneous_requests(&mut self) {
        let Some(&client) = self.execution.run.config().clients.first() else { return };
        let server = self.servers[(self.trial.seed % self.servers.len() as u64) as usize];
        // Each action takes a microsecond, so the second request leaves two microseconds after the first.
        for latency_us in [REQUEST_US, REQUEST_US - 2] {
            self.slow_link(client, server, latency_us..latency_us + 1);
            self.probe(server, self.now_us, Probe::Update);
        }
        self.act(Action::Restore);
        self.wait(2 * REQUEST_US);
    }

    fn lasting_loss(&mut self) {
        let loss = |probability_ppm| Action::Loss { links: LinkSelector::All, probability_ppm };
        self.wait_between(0..1_000_000);
        self.act(loss(LASTING_LOSS_PPM));
        self.wait(LASTING_LOSS_US);
        self.act(loss(0));
    }

    /// Removes one server for long. The victim rotates, so that some round hits a fixed leader.
    fn outage(&mut self, round: u64) {
        let victim = self.servers[(round % self.servers.len() as u64) as usize];
        self.wait_between(0..1_000_000);
        let start_us = self.now_us;
        let repair = self.remove(victim);
        for probe in [Probe::Update, Probe::Query] {
            self.probe_until_served(&self.peers(victim), probe);
        }
        for after_us in OUTAGE_PROBES_US {
            self.wait((start_us + after_us).saturating_sub(self.now_us));
            self.probe_all(self.now_us, Probe::Update);
        }
        let is_doubled = self.level == FaultLevel::Partitions && round % 5 == 4;
        self.wait((start_us + (OUTAGE_US << u8::from(is_doubled))).saturating_sub(self.now_us));
        self.act(repair);
    }

    /// Crashes every server soon after an update, and reads that update however long they take to recover. A server
    /// that sends a message ahead of a write crashes before that write is durable.
    fn crash_all(&mut self) {
        self.wait_between(0..2_000_000);
        self.probe_all(RESERVED_DATA_US, Probe::Update);
        let end_us = self.now_us + self.draws.in_range(REQUEST_US / 4..2 * REQUEST_US);
        let mut running = self.servers.clone();
        while let Some(&first) = running.first() {
            let max_us = end_us.saturating_sub(self.now_us);
            let step = self.wait_for(max_us, &|_, step| step.writes > 0 && !step.sent.is_empty());
            let node = step.and_then(|step| step.node).unwrap_or(first);
            running.retain(|&other| other != node);
            self.act(Action::Crash { node, keep: 0 });
        }
        self.wait_between(1_000..500_000);
        for node in self.servers.clone() {
            self.act(Action::Restart(node));
        }
        self.traffic = Traffic::default();
        self.await_service();
        self.probe_all(RESERVED_DATA_US, Probe::Query);
        self.probe_until_served(&self.servers.clone(), Probe::Query);
    }

    /// Crashes a server, or isolates it if the level has no crashes. Returns the repair.
    fn remove(&mut self, node: NodeId) -> Action {
        if self.level == FaultLevel::Crashes {
            self.act(Action::Crash { node, keep: 0 });
            return Action::Restart(node);
        }
        self.isolate(node);
        Action::Heal
    }

    /// Cuts a server off from the others. Clients still reach it, so it accepts requests that it cannot pass on.
    fn isolate(&mut self, node: NodeId) {
        self.partition(vec![node], self.peers(node));
    }

    fn partition(&mut self, from: Vec<NodeId>, to: Vec<NodeId>) {
        if !from.is_empty() && !to.is_empty() {
            self.act(Action::Partition { from, to, one_way: false });
        }
    }

    fn peers(&self, node: NodeId) -> Vec<NodeId> {
        self.servers.iter().copied().filter(|&other| other != node).collect()
    }

    /// Sends a request about the data of `at_us`. The workload's clients are often waiting for a failed server.
    fn probe(&mut self, server: NodeId, at_us: u64, probe: Probe) {
        let client = self.execution.run.config().clients.first().copied();
        if let (Some(task), Some(node)) = (self.trial.variant.coding_task(), client) {
            self.act(Action::Command { node, tokens: (task.probe)(server, at_us, probe) });
        }
    }

    fn probe_all(&mut self, at_us: u64, probe: Probe) {
        for server in self.servers.clone() {
            self.probe(server, at_us, probe);
        }
    }

    /// Sends one request to `servers` in turn until it succeeds, or each has failed it after a majority should have
    /// recovered. The workload moves on to other data, so it does not notice data that stays unavailable.
    fn probe_until_served(&mut self, servers: &[NodeId], probe: Probe) {
        let attempts = (OUTAGE_PROBES_US[0] / RETRY_US) as usize + servers.len();
        for &server in servers.iter().cycle().take(attempts) {
            self.probe(server, RESERVED_DATA_US, probe);
            let op = self.traffic.latest_request;
            if self.wait_for(RETRY_US, &|traffic, _| traffic.latest_success == op).is_some() {
                break;
            }
        }
    }

    /// Applies an action in the next microsecond, unless the program has already failed.
    fn act(&mut self, action: Action) {
        if !self.execution.has_violation() {
            self.execution.schedule(vec![at(self.now_us + 1, action)]);
            self.wait(1);
        }
    }

    fn await_service(&mut self) {
        let timeout_us = liveness_timeout_us(self.trial.variant, &self.trial.settings);
        self.wait_for(timeout_us, &|traffic, _| traffic.is_serving());
    }

    fn wait(&mut self, duration_us: u64) {
        self.wait_for(duration_us, &|_, _| false);
    }

    fn wait_between(&mut self, range_us: Range<u64>) {
        let duration_us = self.draws.in_range(range_us);
        self.wait(duration_us);
    }

    /// Simulates until a step that `is_awaited`, and returns it, or else for `max_us`.
    fn wait_for(&mut self, max_us: u64, is_awaited: &dyn Fn(&Traffic, &Step) -> bool) -> Option<Step> {
        let (deadline_us, mut found) = (self.now_us + max_us, None);
        let config = self.execution.run.config().clone();
        while found.is_none() && !self.execution.has_violation() {
            let has_played = self.execution.observe(deadline_us, 1, &mut |step| {
                // Services never fail, so their messages are hidden from the strategies.
                let mut step = step.clone();
                step.sent.retain(|sent| config.may_fail(sent.from) && config.may_fail(sent.to));
                self.traffic.record(&step);
                found = is_awaited(&self.traffic, &step).then_some(step);
            });
            if !has_played {
                break;
            }
        }
        self.now_us = found.as_ref().map_or(deadline_us, |step| step.at_us);
        found
    }
}
