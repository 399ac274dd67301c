//! An in-memory cluster for protocol tests: nodes with disks and timers, and the messages between them.
//!
//! A test can mix three ways of driving it. *Manual* control ([`TestCluster::deliver_at`],
//! [`TestCluster::settle`], [`TestCluster::fire`], [`TestCluster::crash`]) picks each event explicitly.
//! *Timed* execution ([`TestCluster::next_event`], [`TestCluster::advance_by`]) processes events in deadline
//! order. *Chaos* ([`TestCluster::run_chaos`], [`TestCluster::chaos_step`]) samples weighted random steps,
//! including premature timeouts and crashes in the middle of a write.
//!
//! The cluster is protocol-agnostic and checks no properties. Protocol-specific checks belong in a
//! [`TestOracle`].

use std::collections::{BTreeMap, VecDeque};
use std::ops::Range;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;

use faultscope_core::{
    DisabledRules, Effect, Effects, Environment, Input, NodeConfig, NodeId, Note as _, Protocol,
};
use faultscope_testing::by_tier;

pub(crate) fn n(number: u16) -> NodeId {
    NodeId::server(number)
}

pub(crate) fn c(number: u16) -> NodeId {
    NodeId::client(number)
}

/// Creates the [`DisabledRules`] that contain one rule of any protocol.
macro_rules! disable {
    ($rule:expr) => {
        faultscope_core::DisabledRules(1 << $rule as u8)
    };
}

pub(crate) use disable;

/// Calls `run` with each of `rules` disabled in turn and `seeds` seeds, and names the case that panics.
///
/// Disabling a rule may violate properties, which the labs' tests cover, but must never crash a node.
pub(crate) fn for_each_disabled_rule<T>(rules: &[&str], seeds: u64, run: impl Fn(DisabledRules, u64) -> T) {
    assert!(!rules.is_empty());
    for (index, rule) in rules.iter().enumerate() {
        for seed in 0..by_tier(seeds, 10 * seeds) {
            let result = catch_unwind(AssertUnwindSafe(|| run(DisabledRules(1 << index), seed)));
            assert!(result.is_ok(), "panicked without {rule}, seed {seed}");
        }
    }
}

/// SplitMix64 (Steele, Lea and Flood 2014).
pub(crate) struct TestRng(pub(crate) u64);

impl TestRng {
    /// Returns a random value in `0..count`, or 0 if `count` is 0.
    pub(crate) fn below(&mut self, count: u64) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut z = self.0;
        z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        (z ^ (z >> 31)) % count.max(1)
    }

    pub(crate) fn one_in(&mut self, count: u64) -> bool {
        self.below(count) == 0
    }

    pub(crate) fn pick<T: Clone>(&mut self, items: &[T]) -> Option<T> {
        items.get(self.below(items.len() as u64) as usize).cloned()
    }
}

/// Callbacks through which a protocol's tests observe every event in the cluster.
pub(crate) trait TestOracle<P: Protocol> {
    /// Called when a message leaves its sender. The network may still drop it.
    fn on_send(&mut self, _from: NodeId, _to: NodeId, _body: &P::Message) {}
    fn on_note(&mut self, _node: NodeId, _note: &P::Note) {}
    fn on_reply(&mut self, _node: NodeId, _command: &P::Command, _reply: &P::Reply) {}
    /// Called when a write becomes durable.
    fn on_persist(&mut self, _node: NodeId, _stable: &P::Stable) {}
    /// Called after a node boots or handles an input. The new state may not be durable yet.
    fn on_step(&mut self, _node: NodeId, _machine: &P) {}
    /// Passes an input to a node. Override this for embeddable state machines that return more than effects.
    fn handle(&mut self, _node: NodeId, machine: &mut P, input: Input<P>, fx: &mut Effects<'_, P>) {
        machine.handle(input, fx);
    }
}

impl<P: Protocol> TestOracle<P> for () {}

#[derive(Clone, Debug)]
pub(crate) struct Envelope<M> {
    pub(crate) from: NodeId,
    pub(crate) to: NodeId,
    pub(crate) body: M,
    due_us: u64,
}

/// The network model. The default delivers every message instantly and in order.
#[derive(Clone, Copy, Default)]
pub(crate) struct Network {
    /// The maximum latency of most messages. One in ten takes up to `tail_latency_us` instead.
    pub(crate) latency_us: u64,
    pub(crate) tail_latency_us: u64,
    pub(crate) loss_percent: u64,
    pub(crate) duplicate_percent: u64,
}

/// A kind of random step in a chaos test.
#[derive(Clone, Copy)]
pub(crate) enum ChaosStep {
    /// Processes the earliest pending write, message or timer.
    NextEvent,
    /// Fires a random timer regardless of its deadline.
    FireTimer,
    /// Crashes a random node. A random prefix of its pending writes becomes durable.
    Crash,
    /// Like `Crash`, but never crashes a client.
    CrashServer,
    /// Restarts a random crashed node.
    Restart,
    /// Partitions a random link in one direction for up to [`MAX_FAULT_DURATION_US`].
    Partition,
    /// Pauses a random node for up to [`MAX_FAULT_DURATION_US`].
    Pause,
    /// Returns control to the test so that it can submit a command.
    SubmitCommand,
}

const MAX_FAULT_DURATION_US: u64 = 800_000;

/// The conditions of a random run.
pub(crate) struct Chaos {
    pub(crate) steps: u16,
    /// The relative frequency of each kind of step.
    pub(crate) weights: &'static [(u64, ChaosStep)],
    pub(crate) network: Network,
    /// The maximum write latency.
    pub(crate) disk_us: u64,
}

pub(crate) struct Node<P: Protocol> {
    role: u8,
    /// The volatile state, or `None` while the node is down.
    pub(crate) machine: Option<P>,
    pub(crate) disk: P::Stable,
    pub(crate) timers: BTreeMap<P::Timer, u64>,
    /// The unanswered commands submitted since the last boot, by operation id.
    pub(crate) pending_commands: BTreeMap<u64, P::Command>,
    paused_until_us: u64,
    has_crashed: bool,
    /// The pending writes, each with the time at which it becomes durable.
    pub(crate) pending_writes: VecDeque<(u64, P::Stable)>,
    /// The number of writes requested so far, which is also the sequence number of the latest.
    pub(crate) write_count: u64,
    last_forced_write: u64,
    /// Outgoing effects, each held back until the write with that sequence number is durable.
    held_effects: VecDeque<(u64, Effect<P>)>,
}

pub(crate) struct TestCluster<P: Protocol, W = ()> {
    pub(crate) params: Arc<P::Params>,
    pub(crate) nodes: BTreeMap<NodeId, Node<P>>,
    /// The messages in flight, in delivery order.
    pub(crate) in_flight: Vec<Envelope<P::Message>>,
    pub(crate) notes: Vec<(NodeId, P::Note)>,
    pub(crate) replies: BTreeMap<u64, P::Reply>,
    pub(crate) oracle: W,
    /// The simulated time, which all node clocks report exactly.
    pub(crate) now_us: u64,
    /// The maximum write latency. With 0, writes are durable immediately.
    pub(crate) disk_us: u64,
    pub(crate) network: Network,
    /// The time at which each partitioned `(from, to)` link heals.
    pub(crate) partitions: BTreeMap<(NodeId, NodeId), u64>,
    pub(crate) rng: TestRng,
    /// Scripted random values for the nodes, popped from the end. The generator takes over once they run out.
    pub(crate) scripted_random: Vec<u64>,
    /// The number of times a node has read the clock or requested randomness.
    pub(crate) env_calls: u32,
    servers: Arc<[NodeId]>,
    clients: Arc<[NodeId]>,
    next_op: u64,
}

enum DueEvent<'a, T> {
    Write(NodeId),
    Message,
    Timer(NodeId, &'a T),
}

/// The clock and randomness available while a node handles one input.
struct TestEnvironment<'a> {
    now_us: u64,
    rng: &'a mut TestRng,
    scripted_random: &'a mut Vec<u64>,
    calls: &'a mut u32,
    is_restart: bool,
}

impl Environment for TestEnvironment<'_> {
    fn now_us(&mut self) -> i64 {
        *self.calls += 1;
        self.now_us.cast_signed()
    }

    fn delay_us(&mut self, _: &'static str, range_us: Range<u64>) -> u64 {
        *self.calls += 1;
        let count = range_us.end - range_us.start;
        range_us.start
            + self.scripted_random.pop().map_or_else(|| self.rng.below(count), |sample| sample % count)
    }

    fn choose(&mut self, label: &'static str, count: u32) -> u32 {
        self.delay_us(label, 0..u64::from(count)) as u32
    }

    fn is_restart(&self) -> bool {
        self.is_restart
    }
}

impl<P: Protocol, W: TestOracle<P> + Default> TestCluster<P, W> {
    /// Boots servers numbered from n1, with roles given as `(count, role)` pairs, and clients numbered from c1.
    pub(crate) fn new(params: P::Params, roles: &[(u16, u8)], clients: u16) -> Self {
        let roles: Vec<u8> = roles.iter().flat_map(|&(count, role)| (0..count).map(move |_| role)).collect();
        let servers: Vec<NodeId> = (1..=roles.len() as u16).map(n).collect();
        let mut cluster = Self {
            params: Arc::new(params),
            nodes: BTreeMap::new(),
            in_flight: Vec::new(),
            notes: Vec::new(),
            replies: BTreeMap::new(),
            oracle: W::default(),
            now_us: 0,
            disk_us: 0,
            network: Network::default(),
            partitions: BTreeMap::new(),
            rng: TestRng(0),
            scripted_random: Vec::new(),
            env_calls: 0,
            servers: servers.as_slice().into(),
            clients: (1..=clients).map(c).collect(),
            next_op: 1,
        };
        servers.into_iter().zip(roles).for_each(|(id, role)| cluster.add_node(id, role));
        (1..=clients).for_each(|number| cluster.add_node(c(number), 0));
        cluster
    }
}

impl<P: Protocol, W: TestOracle<P>> TestCluster<P, W> {
    /// Adds a node and boots it with an empty disk.
    pub(crate) fn add_node(&mut self, id: NodeId, role: u8) {
        let node = Node {
            role,
            machine: None,
            disk: P::Stable::default(),
            timers: BTreeMap::new(),
            pending_commands: BTreeMap::new(),
            paused_until_us: 0,
            has_crashed: false,
            pending_writes: VecDeque::new(),
            write_count: 0,
            last_forced_write: 0,
            held_effects: VecDeque::new(),
        };
        self.nodes.insert(id, node);
        self.restart(id);
    }

    /// Returns a node's state machine. Panics if the node is down.
    pub(crate) fn node(&self, id: NodeId) -> &P {
        self.nodes[&id].machine.as_ref().expect("the node should be up")
    }

    pub(crate) fn is_up(&self, id: NodeId) -> bool {
        self.nodes.get(&id).is_some_and(|node| node.machine.is_some())
    }

    /// Returns the ids of the nodes that match the predicate, in order.
    pub(crate) fn nodes_where(&self, predicate: impl Fn(&Node<P>) -> bool) -> Vec<NodeId> {
        self.nodes.iter().filter(|(_, node)| predicate(node)).map(|(&id, _)| id).collect()
    }

    /// Returns all set timers, ordered by node.
    pub(crate) fn timers(&self) -> Vec<(NodeId, P::Timer)> {
        let timers =
            self.nodes.iter().map(|(&id, node)| node.timers.keys().map(move |timer| (id, timer.clone())));
        timers.flatten().collect()
    }

    pub(crate) fn has_note(&self, id: NodeId, note: P::Note) -> bool {
        self.notes.contains(&(id, note))
    }

    /// Returns the names of all notes so far, in order.
    pub(crate) fn note_names(&self) -> Vec<&'static str> {
        self.notes.iter().map(|(_, note)| note.name()).collect()
    }

    pub(crate) fn count_notes(&self, name: &str) -> usize {
        self.notes.iter().filter(|(_, note)| note.name() == name).count()
    }

    // Manual control.

    /// Boots a node from its disk, crashing it first if it is up.
    pub(crate) fn restart(&mut self, id: NodeId) {
        self.crash(id);
        let Some(stable) = self.nodes.get(&id).map(|node| node.disk.clone()) else { return };
        let (machine, effects) = self.collect_effects(id, |fx, _| P::boot(stable, fx));
        self.nodes.get_mut(&id).expect("the node should exist").machine = Some(machine);
        self.apply_effects(id, effects);
    }

    /// Crashes a node and discards its pending writes.
    pub(crate) fn crash(&mut self, id: NodeId) {
        self.crash_keeping(id, 0);
    }

    /// Crashes a node after making its first `kept` pending writes durable.
    pub(crate) fn crash_keeping(&mut self, id: NodeId, kept: usize) {
        let Some(node) = self.nodes.get_mut(&id).filter(|node| node.machine.is_some()) else { return };
        node.pending_writes.truncate(kept);
        if let Some((_, stable)) = std::mem::take(&mut node.pending_writes).pop_back() {
            node.disk = stable;
            self.oracle.on_persist(id, &node.disk);
        }
        node.machine = None;
        node.has_crashed = true;
        node.held_effects.clear();
        node.timers.clear();
        node.pending_commands.clear();
    }

    /// Runs a closure on a node's state machine and applies the resulting effects. Returns `None` if the node
    /// is down.
    pub(crate) fn with_machine<R>(
        &mut self,
        id: NodeId,
        action: impl FnOnce(&mut P, &mut Effects<'_, P>, &mut W) -> R,
    ) -> Option<R> {
        let mut machine = self.nodes.get_mut(&id)?.machine.take()?;
        let (result, effects) = self.collect_effects(id, |fx, oracle| action(&mut machine, fx, oracle));
        self.nodes.get_mut(&id)?.machine = Some(machine);
        self.apply_effects(id, effects);
        Some(result)
    }

    pub(crate) fn inject_input(&mut self, id: NodeId, input: Input<P>) {
        self.with_machine(id, |machine, fx, oracle| oracle.handle(id, machine, input, fx));
    }

    /// Submits a command and returns its operation id.
    pub(crate) fn command(&mut self, id: NodeId, body: P::Command) -> u64 {
        let op = self.next_op;
        self.next_op += 1;
        if let Some(node) = self.nodes.get_mut(&id).filter(|node| node.machine.is_some()) {
            node.pending_commands.insert(op, body.clone());
        }
        self.inject_input(id, Input::Command { op, body });
        op
    }

    /// Delivers a message constructed by the test, bypassing the network.
    pub(crate) fn inject_message(&mut self, from: NodeId, to: NodeId, body: P::Message) {
        self.inject_input(to, Input::Message { from, body });
    }

    /// Delivers a message that the test has taken out of the queue.
    pub(crate) fn deliver(&mut self, envelope: Envelope<P::Message>) {
        self.inject_message(envelope.from, envelope.to, envelope.body);
    }

    /// Delivers the in-flight message at the given index, advancing the clock to its arrival time if needed.
    pub(crate) fn deliver_at(&mut self, index: usize) {
        let envelope = self.in_flight.remove(index);
        self.now_us = self.now_us.max(envelope.due_us);
        self.deliver(envelope);
    }

    /// Delivers matching messages, oldest first, and completes writes, until no message matches. The rest
    /// stay in flight.
    pub(crate) fn deliver_matching(&mut self, mut predicate: impl FnMut(&Envelope<P::Message>) -> bool) {
        self.finish_writes();
        while let Some(index) = self.in_flight.iter().position(&mut predicate) {
            self.deliver_at(index);
            self.finish_writes();
        }
    }

    /// Delivers all messages among the nodes with the given numbers and drops the rest.
    pub(crate) fn deliver_among(&mut self, numbers: &[u16]) {
        let is_included = |id: NodeId| numbers.contains(&id.number());
        self.deliver_matching(|envelope| is_included(envelope.from) && is_included(envelope.to));
        self.in_flight.clear();
    }

    /// Delivers messages in order and completes writes until none are pending. Messages that match
    /// `should_drop` are returned instead of delivered.
    pub(crate) fn settle_dropping(
        &mut self,
        mut should_drop: impl FnMut(&Envelope<P::Message>) -> bool,
    ) -> Vec<Envelope<P::Message>> {
        let mut dropped = Vec::new();
        self.finish_writes();
        while let Some(envelope) = self.in_flight.first() {
            if should_drop(envelope) {
                dropped.push(self.in_flight.remove(0));
            } else {
                self.deliver_at(0);
                self.finish_writes();
            }
        }
        dropped
    }

    pub(crate) fn settle(&mut self) {
        self.settle_dropping(|_| false);
    }

    /// Fires a timer if it is set.
    pub(crate) fn fire(&mut self, id: NodeId, timer: P::Timer) {
        if self.nodes.get_mut(&id).is_some_and(|node| node.timers.remove(&timer).is_some()) {
            self.inject_input(id, Input::Timer(timer));
        }
    }

    /// Fires `timer` on every node that has it set.
    pub(crate) fn fire_all(&mut self, timer: &P::Timer) {
        for id in self.nodes_where(|node| node.timers.contains_key(timer)) {
            self.fire(id, timer.clone());
        }
    }

    /// Makes the node's oldest pending write durable.
    pub(crate) fn finish_write(&mut self, id: NodeId) {
        let Some(node) = self.nodes.get_mut(&id) else { return };
        if let Some((_, stable)) = node.pending_writes.pop_front() {
            node.disk = stable;
            self.oracle.on_persist(id, &node.disk);
            self.release_held_effects(id);
        }
    }

    pub(crate) fn finish_writes(&mut self) {
        while let Some(&id) = self.nodes_where(|node| !node.pending_writes.is_empty()).first() {
            self.finish_write(id);
        }
    }

    // Timed execution.

    /// Processes the earliest pending event. Returns `false` if there is none.
    pub(crate) fn next_event(&mut self) -> bool {
        self.next_event_until(u64::MAX)
    }

    /// Advances the clock by `duration_us`, processing all events that become due.
    pub(crate) fn advance_by(&mut self, duration_us: u64) {
        let end_us = self.now_us + duration_us;
        while self.next_event_until(end_us) {}
        self.now_us = end_us;
    }

    fn next_event_until(&mut self, end_us: u64) -> bool {
        let nodes = &self.nodes;
        let writes = nodes.iter().filter_map(|(&id, node)| {
            let (due_us, _) = node.pending_writes.front()?;
            Some((node.deferred_us(*due_us), DueEvent::Write(id)))
        });
        let envelope = self.in_flight.first().map(|envelope| (envelope.due_us, DueEvent::Message));
        let timers = nodes.iter().flat_map(|(&id, node)| {
            node.timers
                .iter()
                .map(move |(timer, &due_us)| (node.deferred_us(due_us), DueEvent::Timer(id, timer)))
        });
        let first = writes.chain(envelope).chain(timers).min_by_key(|&(due_us, _)| due_us);
        let Some((due_us, due)) = first.filter(|&(due_us, _)| due_us <= end_us) else { return false };
        self.now_us = self.now_us.max(due_us);
        match due {
            DueEvent::Write(id) => self.finish_write(id),
            DueEvent::Message => self.deliver_at(0),
            DueEvent::Timer(id, timer) => {
                let timer = timer.clone();
                self.fire(id, timer);
            }
        }
        true
    }

    // Chaos testing.

    /// Performs a random run, and calls `submit` with the number of each step that is due to submit a command. The
    /// faults remain until [`TestCluster::clear_faults`].
    pub(crate) fn run_chaos(&mut self, chaos: &Chaos, seed: u64, mut submit: impl FnMut(&mut Self, u16)) {
        self.rng = TestRng(seed);
        self.network = chaos.network;
        self.disk_us = chaos.disk_us;
        for step in 0..chaos.steps {
            if self.chaos_step(chaos.weights) {
                submit(self, step);
            }
        }
    }

    /// Performs one step, sampled by weight. Returns `true` if the test should submit a command.
    pub(crate) fn chaos_step(&mut self, step_weights: &[(u64, ChaosStep)]) -> bool {
        let mut sample = self.rng.below(step_weights.iter().map(|(weight, _)| weight).sum());
        let step = step_weights.iter().find_map(|&(weight, step)| {
            let is_selected = sample < weight;
            sample = sample.saturating_sub(weight);
            is_selected.then_some(step)
        });
        match step.expect("at least one step should have a non-zero weight") {
            ChaosStep::NextEvent => drop(self.next_event()),
            ChaosStep::FireTimer => {
                let timers = self.timers();
                self.rng.pick(&timers).into_iter().for_each(|(id, timer)| self.fire(id, timer));
            }
            step @ (ChaosStep::Crash | ChaosStep::CrashServer) => {
                let id = self.random_node();
                let kept = self.rng.below(self.nodes[&id].pending_writes.len() as u64 + 1);
                if !(id.is_client() && matches!(step, ChaosStep::CrashServer)) {
                    self.crash_keeping(id, kept as usize);
                }
            }
            ChaosStep::Restart => {
                let down = self.nodes_where(|node| node.machine.is_none());
                self.rng.pick(&down).into_iter().for_each(|id| self.restart(id));
            }
            ChaosStep::Partition => {
                let (link, until_us) = (
                    (self.random_node(), self.random_node()),
                    self.now_us + self.rng.below(MAX_FAULT_DURATION_US),
                );
                self.partitions.insert(link, until_us);
            }
            ChaosStep::Pause => {
                let (id, until_us) =
                    (self.random_node(), self.now_us + self.rng.below(MAX_FAULT_DURATION_US));
                self.pause(id, until_us);
            }
            ChaosStep::SubmitCommand => return true,
        }
        false
    }

    fn random_node(&mut self) -> NodeId {
        let ids = self.nodes_where(|_| true);
        self.rng.pick(&ids).expect("the cluster should not be empty")
    }

    fn pause(&mut self, id: NodeId, until_us: u64) {
        self.nodes.get_mut(&id).expect("the node should exist").paused_until_us = until_us;
        for envelope in self.in_flight.iter_mut().filter(|envelope| envelope.to == id) {
            envelope.due_us = envelope.due_us.max(until_us);
        }
        self.in_flight.sort_by_key(|envelope| envelope.due_us);
    }

    /// Resets the network, resumes paused nodes and restarts crashed ones.
    pub(crate) fn clear_faults(&mut self) {
        self.network = Network::default();
        self.partitions.clear();
        self.nodes.values_mut().for_each(|node| node.paused_until_us = 0);
        self.nodes_where(|node| node.machine.is_none()).into_iter().for_each(|id| self.restart(id));
    }

    // Effect processing.

    fn collect_effects<R>(
        &mut self,
        id: NodeId,
        action: impl FnOnce(&mut Effects<'_, P>, &mut W) -> R,
    ) -> (R, Vec<Effect<P>>) {
        let node = &self.nodes[&id];
        let node_config = NodeConfig {
            id,
            role: node.role,
            servers: self.servers.clone(),
            clients: self.clients.clone(),
            zone: 0,
            params: self.params.clone(),
        };
        let now_us = self.now_us;
        let mut env = TestEnvironment {
            now_us,
            rng: &mut self.rng,
            scripted_random: &mut self.scripted_random,
            calls: &mut self.env_calls,
            is_restart: node.has_crashed,
        };
        let is_past_deadline =
            |timer: &P::Timer| node.timers.get(timer).is_some_and(|&due_us| due_us < now_us);
        let mut effects = Vec::new();
        let mut fx = Effects::new(&node_config, &mut env, &mut effects).with_overdue(&is_past_deadline);
        let result = action(&mut fx, &mut self.oracle);
        (result, effects)
    }

    fn apply_effects(&mut self, id: NodeId, effects: Vec<Effect<P>>) {
        for effect in effects {
            let node = self.nodes.get_mut(&id).expect("the node that emitted the effects should exist");
            match effect {
                Effect::SetTimer { timer, after_us } => {
                    node.timers.insert(timer, self.now_us.saturating_add(after_us));
                }
                Effect::CancelTimer(timer) => drop(node.timers.remove(&timer)),
                Effect::Persist { stable, force } => {
                    node.write_count += 1;
                    node.last_forced_write = if force { node.write_count } else { node.last_forced_write };
                    node.pending_writes.push_back((self.now_us + self.rng.below(self.disk_us), stable));
                    if self.disk_us == 0 {
                        self.finish_write(id);
                    }
                }
                outgoing => node.held_effects.push_back((node.last_forced_write, outgoing)),
            }
        }
        self.release_held_effects(id);
        if let Some(machine) = &self.nodes[&id].machine {
            self.oracle.on_step(id, machine);
        }
    }

    /// Emits the held effects whose preceding forced writes are durable.
    fn release_held_effects(&mut self, id: NodeId) {
        while let Some(node) = self.nodes.get_mut(&id)
            && let Some((_, effect)) = {
                let durable = node.write_count - node.pending_writes.len() as u64;
                node.held_effects.pop_front_if(|(barrier, _)| *barrier <= durable)
            }
        {
            match effect {
                Effect::Send { to, body } => self.enqueue_message(id, to, body),
                Effect::Reply { op, body } => {
                    let command =
                        node.pending_commands.remove(&op).expect("a reply should match a pending command");
                    self.oracle.on_reply(id, &command, &body);
                    self.replies.insert(op, body);
                }
                Effect::Note(note) => {
                    self.oracle.on_note(id, &note);
                    self.notes.push((id, note));
                }
                Effect::SetTimer { .. } | Effect::CancelTimer(_) | Effect::Persist { .. } => {}
            }
        }
    }

    fn enqueue_message(&mut self, from: NodeId, to: NodeId, body: P::Message) {
        self.oracle.on_send(from, to, &body);
        let Network { latency_us, tail_latency_us, loss_percent, duplicate_percent } = self.network;
        let is_partitioned = self.partitions.get(&(from, to)).is_some_and(|&until_us| until_us > self.now_us);
        let copies = match self.rng.below(100) {
            _ if is_partitioned => 0,
            sample if sample < loss_percent => 0,
            sample if sample < loss_percent + duplicate_percent => 2,
            _ => 1,
        };
        for _ in 0..copies {
            let max_latency_us = if self.rng.one_in(10) { tail_latency_us } else { latency_us };
            let arrival_us = self.now_us + self.rng.below(max_latency_us);
            let due_us = self.nodes.get(&to).map_or(arrival_us, |node| node.deferred_us(arrival_us));
            let index = self.in_flight.partition_point(|envelope| envelope.due_us <= due_us);
            self.in_flight.insert(index, Envelope { from, to, body: body.clone(), due_us });
        }
    }
}

impl<P: Protocol> Node<P> {
    /// Returns `due_us`, deferred to the end of the node's pause if necessary.
    fn deferred_us(&self, due_us: u64) -> u64 {
        due_us.max(self.paused_until_us)
    }
}
