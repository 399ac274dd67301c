//! What can be learnt about an unknown program from its messages: whether it serves requests, and who leads.

use faultscope_core::collections::VecMap;
use faultscope_core::{NodeId, Outcome};
use faultscope_sim::{Step, StepKind};

/// The number of successful requests after which a program counts as serving.
const MIN_SUCCESSES: u64 = 6;

/// A summary of the steps so far.
///
/// A *broadcast* is a step that sends messages of one name to several servers. The most frequent one is taken to be
/// the leader's, and a server *takes over* when it changes to that from another, such as a request for votes.
#[derive(Default)]
pub(super) struct Traffic {
    /// The number of successful requests.
    pub(super) successes: u64,
    /// The operation id of the latest request.
    pub(super) latest_request: Option<u64>,
    /// The operation id of the request that succeeded last.
    pub(super) latest_success: Option<u64>,
    /// The server that last took over.
    leader: Option<NodeId>,
    /// The number of the step in which it did.
    takeover_step: u64,
    /// The name of each pending request, by operation id.
    requests: VecMap<u64, &'static str>,
    /// The number of successes of each kind of request that has been sent.
    served: VecMap<&'static str, u64>,
    broadcasts: VecMap<&'static str, u64>,
    latest_broadcast: VecMap<NodeId, &'static str>,
    /// The number of messages that each server has sent to others.
    sent: VecMap<NodeId, u64>,
}

impl Traffic {
    pub(super) fn record(&mut self, step: &Step) {
        match (step.kind, step.op, &step.body) {
            (StepKind::Command, Some(op), Some(body)) => {
                self.requests.insert(op, body.name());
                self.latest_request = Some(op);
                self.served.entry(body.name()).or_default();
            }
            (StepKind::Reply, Some(op), Some(body)) => {
                if let (Some(name), Some(Outcome::Ok)) = (self.requests.remove(&op), body.outcome()) {
                    *self.served.entry(name).or_default() += 1;
                    self.successes += 1;
                    self.latest_success = Some(op);
                }
            }
            _ => {}
        }
        let Some(node) = step.node.filter(|node| !node.is_client()) else { return };
        let sent = || step.sent.iter().filter(|sent| !sent.to.is_client());
        let Some(first) = sent().next() else { return };
        *self.sent.entry(node).or_default() += sent().count() as u64;
        let name = first.body.name();
        if !sent().any(|other| other.to != first.to && other.body.name() == name) {
            return;
        }
        *self.broadcasts.entry(name).or_default() += 1;
        let has_changed = self.latest_broadcast.insert(node, name) != Some(name);
        if has_changed && self.broadcasts.get(&name) == self.broadcasts.values().max() {
            (self.leader, self.takeover_step) = (Some(node), step.number);
        }
    }

    /// Returns whether several requests have succeeded, including one of each kind that was sent.
    pub(super) fn is_serving(&self) -> bool {
        self.successes >= MIN_SUCCESSES && self.served.values().all(|&count| count > 0)
    }

    /// Returns whether a server took over in `step`, the latest one.
    pub(super) const fn is_takeover(&self, step: &Step) -> bool {
        self.takeover_step == step.number
    }

    /// Returns the leader, or else the busiest server, if any server has sent a message to another.
    pub(super) fn leader(&self) -> Option<NodeId> {
        self.leader.or_else(|| self.sent.iter().max_by_key(|(_, count)| **count).map(|(node, _)| *node))
    }
}
