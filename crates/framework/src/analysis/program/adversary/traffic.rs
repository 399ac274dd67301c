//! What can be learnt about an unknown program from its messages: whether it serves requests, who leads, and which of
//! its behaviours are rare.

use faultscope_core::collections::{VecMap, VecSet};
use faultscope_core::{NodeId, Outcome};
use faultscope_lab::coding_task::{RoleChange, SearchSpace};
use faultscope_sim::{MessageId, Payload, SimConfig, Step, StepKind};

/// The number of successful requests after which a program counts as serving.
const MIN_SUCCESSES: u64 = 6;
/// The number of broadcasts of one name that show whether a program has a leader.
const MIN_BROADCASTS: u64 = 6;

/// What the adversary sees of a step.
pub(super) struct Event {
    pub(super) at_us: u64,
    pub(super) kind: StepKind,
    /// The server or service that took the step.
    pub(super) node: Option<NodeId>,
    /// Whether that node received a client's request.
    pub(super) is_request: bool,
    /// Whether it sent something ahead of a write.
    pub(super) precedes_write: bool,
    /// The messages that it sent to servers and services.
    pub(super) sent: Vec<MessageId>,
    pub(super) role_change: Option<RoleChange>,
    /// If it sent anything, the number of recent steps with the same behaviour, including this one.
    pub(super) repeats: Option<u64>,
}

/// The name of a node's input, and whether it caused a write.
type Cause = (&'static str, bool);

/// A summary of the steps so far.
///
/// A *broadcast* is a step that sends messages of one name to several servers. The most frequent one is taken to be
/// the leader's, and any other to ask for votes, unless servers report their roles. A *behaviour* is a [`Cause`] and the name of the first message that follows it.
#[derive(Default)]
pub(super) struct Traffic {
    /// See [`SearchSpace::role_change`](faultscope_lab::coding_task::SearchSpace::role_change).
    reported_role: Option<fn(&Step) -> Option<RoleChange>>,
    /// The operation ids of the successful requests.
    pub(super) successes: VecSet<u64>,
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
        Event {
            at_us: step.at_us,
            kind: step.kind,
            node,
            is_request: step.kind == StepKind::Deliver && step.from.is_some_and(NodeId::is_client),
            precedes_write: step.writes > 0 && !step.sent.is_empty(),
            sent: sent
                .map(|sent| MessageId { from: sent.from, to: sent.to, ordinal: sent.ordinal })
                .collect(),
            role_change: node.and_then(|node| self.record_role(node, step, config)),
            repeats: node.and_then(|node| self.record_behavior(node, step)),
        }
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
        let has_changed = self.latest_broadcast.insert(node, name) != Some(name);
        if self.broadcasts.get(&name) != self.broadcasts.values().max() {
            return Some(RoleChange::Campaign);
        }
        self.streak = (Some(node), if self.streak.0 == Some(node) { self.streak.1 + 1 } else { 1 });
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
