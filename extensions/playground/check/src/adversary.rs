//! The faults of a [`FaultLevel`], chosen while the user's program runs.
//!
//! The adversary waits until requests succeed, so that a program cannot sit out the faults. A few seeds then select a
//! [`lasting`] fault, or faults at random times, which [`aimed`] rounds may precede.
//! The others explore: they play [`terms`] if the program has a leader and
//! [`races`] if not, mixed with [`handovers`], [`duels`] and tests of [`acknowledgements`], and with [`interference`]
//! throughout. The adversary knows nothing of the program but the names and routes of its messages, the sizes of its
//! writes, and any roles that it reports. The result is an ordinary list of actions.

mod acknowledgements;
mod aimed;
mod duels;
mod elections;
mod excerpt;
mod handovers;
mod interference;
mod lasting;
mod maelstrom;
mod races;
mod requests;
mod rounds;
mod terms;
mod traffic;

use std::ops::Range;

use faultscope_core::NodeId;
use faultscope_core::collections::sort_by_key;
use faultscope_framework::analysis::check::{RunningTrial, Trial};
use faultscope_lab::coding_task::{CodingTask, ProbeKind};
use faultscope_lab::config_builder::{at, nemesis};
use faultscope_lab::liveness_timeout_us;
use faultscope_lab::random_stream::RandomStream;
use faultscope_sim::{Action, Latency, LinkSelector, MessageId, Nemesis, ScheduledAction};

use self::duels::Contender;
pub(super) use self::excerpt::{Excerpt, ExcerptSearch, Rounds};
use self::interference::Interference;
use self::requests::{Counter, Item};
use self::traffic::{Event, Traffic};
use crate::{CheckPlan, FaultLevel, min_duration_us};

const LASTING_LOSS_PPM: u32 = 300_000;
/// The bounds of the wait for a new leader, in microseconds.
const ELECTION_TIMEOUT_US: Range<u64> = 1_500_000..8_000_000;

struct Adversary<'a> {
    level: FaultLevel,
    task: &'static CodingTask,
    trial: &'a Trial,
    execution: &'a mut RunningTrial,
    servers: Vec<NodeId>,
    /// See [`Excerpt::omitted_servers`].
    omitted_servers: u64,
    /// The servers on the larger side of the latest partition, or all of them.
    quorum: Vec<NodeId>,
    draws: RandomStream,
    traffic: Traffic,
    interference: Interference,
    /// The data that requests have used, oldest first. Never empty.
    items: Vec<Item>,
    counter: Counter,
    /// The requests of the current duel, if there is one.
    contenders: Vec<Contender>,
    /// The mean number of updates before the next item is used.
    updates_per_item: u64,
    /// Whether the run consists of [`terms`].
    has_leader: bool,
    /// The time up to which the run has been simulated, in microseconds.
    now_us: u64,
    round_trip_us: u64,
    /// The longest wait for a new leader, in microseconds.
    election_timeout_us: u64,
}

/// Injects the faults of `level` into a trial that has not started, and schedules all their repairs. The trial may
/// have been simulated beyond the last of them. Consecutive seeds cycle through the strategies.
///
/// Returns the rounds, that is terms or races, from which an [`Excerpt`] can be taken.
pub(super) fn attack(
    level: FaultLevel,
    trial: &Trial,
    excerpt: Option<&Excerpt>,
    execution: &mut RunningTrial,
) -> Rounds {
    let Some(task) = trial.variant.coding_task() else { return Rounds::default() };
    let servers = execution.run.config().servers.to_vec();
    let mut adversary = Adversary {
        level,
        task,
        trial,
        execution,
        quorum: servers.clone(),
        servers,
        omitted_servers: excerpt.map_or(0, Excerpt::omitted_servers),
        draws: RandomStream::new(trial.seed, "adversary"),
        traffic: Traffic::new(&task.search),
        interference: Interference::default(),
        items: vec![Item::default()],
        counter: Counter::default(),
        contenders: Vec::new(),
        updates_per_item: 1,
        has_leader: false,
        now_us: 0,
        round_trip_us: trial.settings.round_trip_us().max(task.search.min_round_trip_us),
        election_timeout_us: 0,
    };
    if CheckPlan::new(trial.variant, &trial.settings).is_finite {
        adversary.await_service();
        adversary.play_maelstrom_faults();
        return Rounds::default();
    }
    adversary.warm_up(excerpt);
    if task.search.needs_simultaneous_requests {
        adversary.simultaneous_requests();
    }
    let window_us = trial.until_us - trial.until_us / 4;
    let (start_us, mut round_count) = (adversary.now_us, 0);
    if adversary.is_aimed() {
        round_count = adversary.explore(window_us, excerpt);
        adversary.wait(3 * adversary.round_trip_us);
        // The lasting fault may replace the leader unnoticed.
        adversary.has_leader = false;
    }
    match (trial.seed % 8, level) {
        _ if adversary.is_aimed() && excerpt.is_some_and(Excerpt::has_opening) => {}
        (0, FaultLevel::Loss) => adversary.lasting_loss(),
        (0, _) => adversary.outage(trial.seed / 8),
        (4, FaultLevel::Crashes) => adversary.crash_all(),
        (4, _) => adversary.random_faults(window_us),
        _ => round_count = adversary.explore(window_us, excerpt),
    }
    if task.search.has_keys {
        let repaired_us = adversary.pending_actions().last().map_or(0, |last| last.time.at_us);
        adversary.wait(repaired_us.saturating_sub(adversary.now_us) + 2 * adversary.round_trip_us);
        let is_decided = |adversary: &Adversary<'_>| !trial.is_pending(adversary.execution, &[]);
        adversary.request_until(&is_decided);
        adversary.audit();
        // A refusal in the meantime calls for another success, which a sparse workload may never attempt.
        adversary.wait(min_duration_us(trial, adversary.execution).saturating_sub(adversary.now_us));
        adversary.request_until(&is_decided);
    }
    Rounds { end: round_count, start_us, takes_snapshots: adversary.traffic.takes_snapshots }
}

impl Adversary<'_> {
    /// Plays terms or races for about `window_us`, or those of an excerpt, and repairs their faults. Returns the number
    /// of the round after the last.
    fn explore(&mut self, window_us: u64, excerpt: Option<&Excerpt>) -> u64 {
        if self.task.search.is_election {
            self.wait_for(ELECTION_TIMEOUT_US.end, &mut |adversary, _| {
                adversary.traffic.has_leader().is_some()
            });
        }
        // A program that was slow to start has long timeouts.
        self.election_timeout_us =
            (self.now_us * 3 / 2).clamp(ELECTION_TIMEOUT_US.start, ELECTION_TIMEOUT_US.end);
        // Reads under a lease cause no broadcasts, so the first requests may not have shown the leader.
        if self.is_aimed()
            && !self.wait_until(ELECTION_TIMEOUT_US.start, &|it| it.traffic.has_leader() == Some(true))
        {
            return 0;
        }
        self.has_leader = self.level >= FaultLevel::Partitions && self.traffic.has_leader() == Some(true);
        // Races send more requests than terms, and so use up their share of the work sooner.
        let (divisor, spacing, updates_per_item) = match (self.has_leader, self.level) {
            (true, _) => (1, 8..128, if self.draws.one_in(4) { 4 } else { 1 }),
            (false, FaultLevel::Loss) => (5, 2..8, 3),
            (false, _) => (2, 2..32, 3),
        };
        self.updates_per_item = updates_per_item;
        if !self.is_aimed() {
            self.begin_interference(spacing);
        }
        let mut rounds = excerpt.map_or(0..u64::MAX, |excerpt| self.begin_excerpt(excerpt));
        let (budget, mut former) = (self.budget(window_us, divisor), None);
        while self.can_afford_round(&budget)
            && !self.is_over()
            && let Some(round) = rounds.next()
        {
            self.begin_round(round);
            self.traffic.age_behaviors();
            former = self.play_round(former);
        }
        self.end_interference();
        // This comes last, because a later update could overwrite the one that is lost.
        if self.tests_acknowledgements() && !self.has_leader && !self.task.search.has_keys {
            self.relay_update();
        }
        self.heal();
        rounds.start
    }

    /// Schedules faults at random times, which also hit the links to clients.
    fn random_faults(&mut self, window_us: u64) {
        let Trial { variant, settings, seed, until_us, .. } = self.trial;
        let config = self.execution.run.config();
        let nemesis = Nemesis {
            kinds: self.level.kinds().to_vec(),
            window_us: self.now_us + 1..self.now_us + 2 + window_us,
            ..nemesis(*variant, settings, config, *seed, *until_us)
        };
        self.execution.schedule(nemesis.actions(config));
    }

    /// Makes two requests reach a server in the same microsecond.
    fn simultaneous_requests(&mut self) {
        let Some(&from) = self.execution.run.config().clients.first() else { return };
        let to = self.servers[(self.trial.seed % self.servers.len() as u64) as usize];
        // Each action takes a microsecond, so the second request leaves two microseconds after the first.
        for latency_us in [self.round_trip_us, self.round_trip_us - 2] {
            let latency = Latency::uniform(latency_us..latency_us + 1);
            self.act(Action::Latency { links: LinkSelector::One { from, to }, latency });
            self.request(to, ProbeKind::Update);
        }
        self.act(Action::Restore);
        self.wait(2 * self.round_trip_us);
    }

    /// Cuts a server and just enough others for a majority off from the rest.
    fn connect(&mut self, server: NodeId) {
        let mut quorum = self.rank_peers(server);
        quorum.truncate(self.servers.len() / 2);
        quorum.push(server);
        self.separate(quorum);
    }

    /// Returns a server's peers in random order, but usually those outside the current quorum first. A protocol is
    /// under most strain when successive quorums have only one member in common.
    fn rank_peers(&mut self, server: NodeId) -> Vec<NodeId> {
        let mut peers = self.shuffle(self.peers(server));
        if !self.draws.one_in(4) {
            sort_by_key(&mut peers, |peer| self.quorum.contains(peer));
        }
        peers
    }

    /// Replaces any partition with one between `quorum` and the other servers. Clients still reach every server.
    fn separate(&mut self, quorum: Vec<NodeId>) {
        let (inside, outside) = self.servers.iter().partition(|server| quorum.contains(server));
        self.heal();
        self.partition(outside, inside);
        self.quorum = quorum;
    }

    /// Partitions two groups, if the level allows.
    fn partition(&mut self, from: Vec<NodeId>, to: Vec<NodeId>) {
        if self.level >= FaultLevel::Partitions && !from.is_empty() && !to.is_empty() {
            self.act(Action::Partition { from, to, one_way: false });
        }
    }

    fn heal(&mut self) {
        if !self.execution.run.head().world.partitions().is_empty() {
            self.act(Action::Heal);
        }
        self.quorum.clone_from(&self.servers);
    }

    fn peers(&self, node: NodeId) -> Vec<NodeId> {
        self.servers.iter().copied().filter(|&other| other != node).collect()
    }

    fn is_between_servers(&self, message: MessageId) -> bool {
        self.servers.contains(&message.from) && self.servers.contains(&message.to)
    }

    fn any_server(&mut self) -> NodeId {
        self.servers[self.draws.in_range(0..self.servers.len() as u64) as usize]
    }

    fn shuffle(&mut self, mut nodes: Vec<NodeId>) -> Vec<NodeId> {
        for last in 1..nodes.len() {
            nodes.swap(last, self.draws.in_range(0..last as u64 + 1) as usize);
        }
        // An excerpt's later choices must be those of the larger cluster.
        for _ in 0..self.omitted_servers {
            self.draws.in_range(0..1);
        }
        nodes
    }

    /// Returns whether the program has failed, or the run has reached its step limit.
    fn is_over(&self) -> bool {
        self.execution.has_violation() || self.execution.run.len() >= self.execution.max_steps
    }

    fn pending_actions(&self) -> &[ScheduledAction] {
        let run = &self.execution.run;
        &run.actions()[run.head().actions_applied()..]
    }

    /// Schedules an action `delay_us` after the next microsecond, unless the run is over.
    fn schedule(&mut self, delay_us: u64, action: Action) {
        if !self.is_over() {
            let mut actions = self.pending_actions().to_vec();
            actions.push(at(self.now_us + 1 + delay_us, action));
            self.execution.schedule(actions);
        }
    }

    /// Applies an action in the next microsecond.
    fn act(&mut self, action: Action) {
        self.schedule(0, action);
        self.wait(1);
    }

    fn await_service(&mut self) {
        let timeout_us = liveness_timeout_us(self.trial.variant, &self.trial.settings);
        self.wait_for(timeout_us, &mut |adversary, _| adversary.traffic.is_serving());
    }

    fn wait(&mut self, duration_us: u64) {
        self.wait_for(duration_us, &mut |_, _| false);
    }

    fn wait_between(&mut self, range_us: Range<u64>) {
        let duration_us = self.draws.in_range(range_us);
        self.wait(duration_us);
    }

    /// Simulates until `is_done`, which may hold already, or else for `max_us`. Returns whether it holds.
    fn wait_until(&mut self, max_us: u64, is_done: &dyn Fn(&Self) -> bool) -> bool {
        is_done(self) || self.wait_for(max_us, &mut |adversary, _| is_done(adversary)).is_some()
    }

    /// Simulates until a step that `is_awaited`, and returns it, or else for `max_us`. The function may schedule
    /// actions, but must not wait.
    fn wait_for(
        &mut self,
        max_us: u64,
        is_awaited: &mut dyn FnMut(&mut Self, &Event) -> bool,
    ) -> Option<Event> {
        let (deadline_us, config) = (self.now_us + max_us, self.execution.run.config().clone());
        while !self.execution.has_violation() {
            let mut event = None;
            self.execution
                .observe(deadline_us, 1, &mut |step| event = Some(self.traffic.record(step, &config)));
            let Some(mut event) = event else { break };
            self.traffic.record_disk(&mut event, &self.execution.run.head().world);
            self.now_us = self.now_us.max(event.at_us);
            self.interfere(&event);
            if is_awaited(self, &event) {
                return Some(event);
            }
        }
        self.now_us = deadline_us;
        None
    }
}
