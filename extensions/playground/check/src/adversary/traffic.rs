//! What can be learnt about an unknown program from its messages: whether it serves requests, who leads, and which of
//! its behaviours are rare.

use std::sync::Arc;

use faultscope_core::collections::{VecMap, VecSet};
use faultscope_core::{NodeId, Outcome};
use faultscope_lab::coding_task::{RoleChange, SearchSpace};
use faultscope_sim::{Action, MessageId, Payload, SimConfig, Step, StepKind, World};

/// The number of successful requests after which a program counts as serving.
const MIN_SUCCESSES: u64 = 6;
/// The number of broadcasts of one name that show whether a program has a leader.
const MIN_BROADCASTS: u64 = 6;
/// A kind of message is rare if another has been delivered this many times as often.
const RARITY: u64 = 5;
/// The least decrease in a server's durable data that counts as a compaction. A changed field saves less.
const MIN_COMPACTED_BYTES: usize = 48;

/// What the adversary sees of a step.
pub(super) struct Event {
    pub(super) at_us: u64,
    pub(super) kind: StepKind,
    /// The server or service that took the step.
    pub(super) node: Option<NodeId>,
    /// Whether that node received a client's request.
    pub(super) is_request: bool,
    /// Whether it answered one.
    pub(super) has_replied: bool,
    /// Whether it wrote because of a message that had been held.
    pub(super) is_late: bool,
    /// Whether it sent something ahead of a write.
    pub(super) precedes_write: bool,
    /// The messages that it sent to servers and services.
    pub(super) sent: Vec<MessageId>,
    /// Those of them whose kind is rare, with their names.
    pub(super) rare: Vec<(MessageId, &'static str)>,
    /// Whether it sent messages only to the server whose message it was handling.
    pub(super) is_answer: bool,
    /// Whether its durable data changed.
    pub(super) has_written: bool,
    /// If a crash now would separate a write from a message or from another write, or follow a compaction: the number of
    /// such steps with the same cause, including this one.
    pub(super) fragile_repeats: Option<u64>,
    pub(super) role_change: Option<RoleChange>,
    /// If it sent anything, the number of recent steps with the same behaviour, including this one.
    pub(super) repeats: Option<u64>,
}

/// The name of a node's input, and whether it caused a write.
type Cause = (&'static str, bool);

/// A summary of the steps so far.
///
/// A *broadcast* is a step that sends messages of one name to several servers. The most frequent one is taken to be
/// the leader's, as are its others before the first fault, and any other to ask for votes, unless servers report their
/// roles. A *behaviour* is a [`Cause`] and the name of the first message that follows it.
#[derive(Default)]
pub(super) struct Traffic {
    /// See [`SearchSpace::role_change`](faultscope_lab::coding_task::SearchSpace::role_change).
    reported_role: Option<fn(&Step) -> Option<RoleChange>>,
    /// The operation ids of the successful requests.
    pub(super) successes: VecSet<u64>,
    /// Those of the requests that have definitely failed.
    pub(super) refusals: VecSet<u64>,
    /// The servers whose durable data has shrunk since this was last cleared.
    pub(super) compacted: VecSet<NodeId>,
    /// Whether that has happened to a leader. A follower's log also shrinks in a conflict.
    pub(super) takes_snapshots: bool,
    /// The operation id of the latest request.
    pub(super) latest_request: Option<u64>,
    /// The server that last took over.
    pub(super) leader: Option<NodeId>,
    /// The name of each pending request, by operation id.
    requests: VecMap<u64, &'static str>,
    /// The number of successes of each kind of request that has been sent.
    served: VecMap<&'static str, u64>,
    broadcasts: VecMap<&'static str, u64>,
    latest_broadcast: VecMap<NodeId, &'static str>,
    /// The latest sender of the most frequent broadcast, and how many it has sent in a row.
    streak: (Option<NodeId>, u64),
    /// The names that an established leader has broadcast before the first fault.
    leader_names: Vec<&'static str>,
    has_faults: bool,
    deliveries: VecMap<&'static str, u64>,
    /// The server whose message each node last handled, unless it has had another input since.
    askers: VecMap<NodeId, Option<NodeId>>,
    pub(super) durable_bytes: VecMap<NodeId, usize>,
    fragile_steps: VecMap<&'static str, u64>,
    causes: VecMap<NodeId, Cause>,
    behaviors: VecMap<(Cause, &'static str), u64>,
}

impl Traffic {
    pub(super) fn new(search: &SearchSpace) -> Self {
        Self { reported_role: search.role_change, ..Self::default() }
    }

    pub(super) fn record(&mut self, step: &Step, config: &SimConfig) -> Event {
        self.record_request(step);
        let node = step.node.filter(|node| !node.is_client());
        let sent = step.sent.iter().filter(|sent| node.is_some() && !sent.to.is_client());
        let sent =
            sent.map(|it| (MessageId { from: it.from, to: it.to, ordinal: it.ordinal }, it.body.name()));
        let sent: Vec<_> = sent.collect();
        let asker = node.and_then(|node| self.record_asker(node, step, config));
        self.has_faults |= step.action.as_ref().is_some_and(|action| !action.is_benign());
        Event {
            at_us: step.at_us,
            kind: step.kind,
            node,
            is_request: step.kind == StepKind::Deliver && step.from.is_some_and(NodeId::is_client),
            has_replied: step.sent.iter().any(|sent| sent.to.is_client()),
            is_late: step.writes > 0 && matches!(step.action, Some(Action::Deliver(_))),
            precedes_write: step.writes > 0 && !step.sent.is_empty(),
            sent: sent.iter().map(|(message, _)| *message).collect(),
            rare: sent.iter().copied().filter(|(_, name)| self.is_rare(name)).collect(),
            is_answer: !sent.is_empty() && sent.iter().all(|(message, _)| Some(message.to) == asker),
            has_written: step.changes_disk,
            fragile_repeats: None,
            role_change: node.and_then(|node| self.record_role(node, step, config)),
            repeats: node.and_then(|node| self.record_behavior(node, step)),
        }
    }

    /// Completes an event with what its step has left on the server's disk.
    pub(super) fn record_disk(&mut self, event: &mut Event, world: &World) {
        let Some(server) = event.node.and_then(|node| world.node(node)) else { return };
        let mut is_fragile = event.precedes_write;
        if event.has_written {
            let bytes = server.durable::<Option<Arc<str>>>().and_then(Option::as_deref).map_or(0, str::len);
            let has_shrunk = self.durable_bytes.insert(server.id, bytes) >= Some(bytes + MIN_COMPACTED_BYTES);
            if has_shrunk {
                self.compacted.insert(server.id);
                self.takes_snapshots |= self.leader == Some(server.id);
            }
            is_fragile |= has_shrunk || server.pending_writes().len() > 0;
        }
        if let Some(&(input, _)) = self.causes.get(&server.id).filter(|_| is_fragile && self.has_faults) {
            let repeats = self.fragile_steps.entry(input).or_default();
            *repeats += 1;
            event.fragile_repeats = Some(*repeats);
        }
    }

    /// Counts a delivery between servers. Returns the server whose message a node is handling, if any.
    fn record_asker(&mut self, node: NodeId, step: &Step, config: &SimConfig) -> Option<NodeId> {
        if matches!(step.kind, StepKind::Restart | StepKind::Deliver | StepKind::Timer) {
            let asker = step.from.filter(|from| config.servers.contains(from));
            if let Some(body) = step.body.as_ref().filter(|_| asker.is_some()) {
                *self.deliveries.entry(body.name()).or_default() += 1;
            }
            self.askers.insert(node, asker);
        }
        *self.askers.get(&node)?
    }

    fn is_rare(&self, name: &'static str) -> bool {
        let count = self.deliveries.get(&name).copied().unwrap_or(0);
        self.deliveries.values().any(|&other| other > RARITY * count)
    }

    fn record_request(&mut self, step: &Step) {
        match (step.kind, step.op, &step.body) {
            (StepKind::Command, Some(op), Some(body)) => {
                self.requests.insert(op, body.name());
                self.latest_request = Some(op);
                self.served.entry(body.name()).or_default();
            }
            (StepKind::Reply, Some(op), Some(body)) => {
                if let (Some(name), Some(Outcome::Ok)) = (self.requests.remove(&op), body.outcome()) {
                    *self.served.entry(name).or_default() += 1;
                    self.successes.insert(op);
                } else if body.outcome() == Some(Outcome::Fail) {
                    self.refusals.insert(op);
                }
            }
            _ => {}
        }
    }

    fn record_role(&mut self, node: NodeId, step: &Step, config: &SimConfig) -> Option<RoleChange> {
        let change = match self.reported_role {
            Some(reported_role) => reported_role(step),
            None => self.record_broadcast(node, step, config),
        };
        if change == Some(RoleChange::Takeover) {
            self.leader = Some(node);
        }
        change
    }

    fn record_broadcast(&mut self, node: NodeId, step: &Step, config: &SimConfig) -> Option<RoleChange> {
        let mut sent = step.sent.iter().filter(|sent| config.servers.contains(&sent.to));
        let (to, name) = sent.next().map(|first| (first.to, first.body.name()))?;
        sent.find(|other| other.to != to && other.body.name() == name)?;
        *self.broadcasts.entry(name).or_default() += 1;
        let is_established = self.streak.0 == Some(node) && self.streak.1 >= MIN_BROADCASTS - 1;
        if is_established && !self.has_faults && !self.leader_names.contains(&name) {
            self.leader_names.push(name);
        }
        let previous = self.latest_broadcast.insert(node, name);
        let has_changed = previous.is_none_or(|it| it != name && !self.leader_names.contains(&it));
        if self.broadcasts.get(&name) == self.broadcasts.values().max() {
            self.streak = (Some(node), if self.streak.0 == Some(node) { self.streak.1 + 1 } else { 1 });
        } else if !self.leader_names.contains(&name) {
            return Some(RoleChange::Campaign);
        }
        has_changed.then_some(RoleChange::Takeover)
    }

    fn record_behavior(&mut self, node: NodeId, step: &Step) -> Option<u64> {
        // Messages that wait for a write belong to the input that caused it.
        if matches!(step.kind, StepKind::Boot | StepKind::Restart | StepKind::Deliver | StepKind::Timer) {
            self.causes
                .insert(node, (step.body.as_ref().map_or(step.kind.name(), Payload::name), step.writes > 0));
        }
        let behavior = (*self.causes.get(&node)?, step.sent.first()?.body.name());
        let repeats = self.behaviors.entry(behavior).or_default();
        *repeats += 1;
        Some(*repeats)
    }

    /// Discounts the behaviours seen so far, so that none stays exempt from faults for the rest of the run.
    pub(super) fn age_behaviors(&mut self) {
        self.behaviors.values_mut().for_each(|repeats| *repeats /= 3);
    }

    /// Returns whether several requests have succeeded, including one of each kind that was sent.
    pub(super) fn is_serving(&self) -> bool {
        self.successes.len() as u64 >= MIN_SUCCESSES && self.served.values().all(|&count| count > 0)
    }

    pub(super) fn is_pending(&self, op: u64) -> bool {
        self.requests.contains_key(&op)
    }

    /// Returns whether each [`Event::role_change`] is reported by its server. One that is inferred from broadcasts may
    /// be late, missing or wrong.
    pub(super) const fn has_exact_role_changes(&self) -> bool {
        self.reported_role.is_some()
    }

    /// Returns whether a server has reported that it leads or has sent all the recent broadcasts, or `None` if there have been too few.
    pub(super) fn has_leader(&self) -> Option<bool> {
        if self.reported_role.is_some() {
            return self.leader.map(|_| true);
        }
        self.broadcasts
            .values()
            .any(|&count| count >= MIN_BROADCASTS)
            .then_some(self.streak.1 >= MIN_BROADCASTS - 1)
    }
}
