//! The history that the diagram needs: the quorums of finished operations, and the latest Merkle comparison.

use faultscope_lab::prelude::*;
use faultscope_protocol::quorum::{
    Command, Message, Note, Operation, Phase, Quorum, Records, Reply, Subtree, merge,
};

use super::newest_epoch;
use crate::{Step, World};

/// A client's latest operation, which the client itself discards on completion.
#[derive(Clone)]
pub(super) struct LatestOperation {
    pub(super) operation: Operation,
    /// The acknowledged versions of the key when the operation began.
    pub(super) acknowledged: Records,
    /// The servers that responded to a read or acknowledged a write, in order of arrival, so that they keep their
    /// places in the diagram.
    pub(super) responders: Vec<NodeId>,
    /// Whether the client has stopped collecting responses.
    is_closed: bool,
    pub(super) reply: Option<Reply>,
    pub(super) replied_us: Option<u64>,
}

/// The servers that took part in a read or acknowledged a write.
#[derive(Clone)]
pub(super) struct QuorumSet {
    op: u64,
    pub(super) client: NodeId,
    pub(super) key: u8,
    pub(super) members: VecSet<NodeId>,
    /// The colour index of the version written, or 0 for a read.
    pub(super) epoch: u64,
}

/// An anti-entropy round between two replicas.
#[derive(Clone)]
pub(super) struct AntiEntropyRound {
    /// The replica that started the round, and its peer.
    pub(super) pair: [NodeId; 2],
    /// Whether the hashes matched, for each subtree compared so far.
    pub(super) matches: VecMap<Subtree, bool>,
    /// The keys that either replica has updated.
    pub(super) repaired: VecSet<u8>,
}

/// The operations and comparisons that the nodes no longer hold.
#[derive(Clone, Default)]
pub(crate) struct QuorumHistory {
    pub(super) requests: VecMap<NodeId, LatestOperation>,
    /// The newest acknowledged versions of each key.
    pub(super) acknowledged: VecMap<u8, Records>,
    /// The time at which a write of each key last succeeded.
    pub(super) written_us: VecMap<u8, u64>,
    /// The quorum of the latest write.
    pub(super) write: Option<QuorumSet>,
    /// The quorum of the latest read, unless another operation has begun since.
    pub(super) read: Option<QuorumSet>,
    /// The replicas that were sent a read repair of k1 since the latest operation began.
    pub(super) repaired: VecSet<NodeId>,
    pub(super) comparison: Option<AntiEntropyRound>,
}

impl QuorumHistory {
    fn record_client(&mut self, id: NodeId, call: Option<&Operation>, step: Step<'_>) {
        if let Some(request) = self.requests.get_mut(&id) {
            let old_phase = request.operation.phase;
            let has_grown = !request.is_closed && request.record_response(call, step);
            if let Some(reply) = step.reply().filter(|_| step.op == Some(request.operation.op)) {
                request.reply = Some(reply.clone());
                request.replied_us = Some(step.at_us);
                if let Reply::Written { key, .. } = reply {
                    self.written_us.insert(*key, step.at_us);
                }
            }
            let operation = &request.operation;
            let is_write = !matches!(operation.command, Command::Read { .. });
            if is_write && matches!(request.reply, Some(Reply::Unavailable)) {
                // The outline of the client's earlier write would pass for that of the failed one.
                self.write.take_if(|write| write.client == id);
            }
            if has_grown && is_write && request.is_closed {
                merge(self.acknowledged.entry(operation.command.key()).or_default(), &operation.records);
            }
            // A write replaces the previous one's outline as soon as it sends its value.
            let has_sent_value = operation.phase != old_phase;
            if has_grown && (!is_write || has_sent_value || !operation.stored.is_empty()) {
                let quorum = QuorumSet::new(id, operation, is_write);
                self.show(quorum, is_write);
            }
        }
        let is_new = |call: &&Operation| self.requests.get(&id).is_none_or(|old| old.operation.op != call.op);
        if let Some(call) = call.filter(is_new) {
            if matches!(call.command, Command::Read { .. }) {
                self.read = None;
            }
            let acknowledged = self.acknowledged.get(&call.command.key()).cloned().unwrap_or_default();
            let request = LatestOperation {
                operation: call.clone(),
                acknowledged,
                responders: Vec::new(),
                is_closed: false,
                reply: None,
                replied_us: None,
            };
            self.requests.insert(id, request);
            self.repaired = VecSet::new();
        }
        for sent in step.sent() {
            if matches!(sent.body, Message::Repair { key: 1, .. }) {
                self.repaired.insert(sent.to);
            }
        }
    }

    /// Makes `quorum` the latest of its kind. A read is only shown with an earlier write of the same key.
    fn show(&mut self, quorum: QuorumSet, is_write: bool) {
        let is_newer = |other: &Option<QuorumSet>| other.as_ref().is_none_or(|other| other.op <= quorum.op);
        if is_write && is_newer(&self.write) {
            self.read.take_if(|read| read.op < quorum.op || read.key != quorum.key);
            self.write = Some(quorum);
        } else if !is_write && is_newer(&self.read) && is_newer(&self.write) {
            self.write.take_if(|write| write.key != quorum.key);
            self.read = Some(quorum);
        }
    }

    fn record_server(&mut self, id: NodeId, step: Step<'_>) {
        for sent in step.sent() {
            if matches!(sent.body, Message::Hash { branch: Subtree::ROOT, .. }) {
                let (matches, repaired) = (VecMap::new(), VecSet::new());
                self.comparison = Some(AntiEntropyRound { pair: [id, sent.to], matches, repaired });
            }
        }
        let Some(comparison) = self.comparison.as_mut().filter(|round| round.pair.contains(&id)) else {
            return;
        };
        for note in step.notes() {
            match *note {
                Note::SameBranch { branch, with } | Note::OtherBranch { branch, with }
                    if comparison.pair.contains(&with) =>
                {
                    comparison.matches.insert(branch, matches!(note, Note::SameBranch { .. }));
                }
                Note::Synced { key, with } if comparison.pair.contains(&with) => {
                    comparison.repaired.insert(key);
                }
                _ => {}
            }
        }
    }
}

impl LatestOperation {
    /// Updates the operation from a step, and returns whether the step delivered a response that counts
    /// towards it.
    fn record_response(&mut self, call: Option<&Operation>, step: Step<'_>) -> bool {
        let operation = &mut self.operation;
        let has_grown = match (step.delivered(), step.from) {
            (Some(Message::Found { op, records, .. }), Some(from))
                if *op == operation.op && operation.phase == Phase::Querying =>
            {
                operation.responses.insert(from, records.clone());
                true
            }
            (Some(Message::Stored { op }), Some(from)) if *op == operation.op => {
                operation.stored.insert(from)
            }
            _ => false,
        };
        let is_read = matches!(operation.command, Command::Read { .. });
        let is_shown = has_grown && is_read == (operation.phase == Phase::Querying);
        let responder = step.from.filter(|from| is_shown && !self.responders.contains(from));
        self.responders.extend(responder);
        match call.filter(|call| call.op == operation.op) {
            Some(call) if call.phase != operation.phase => {
                operation.phase = call.phase;
                operation.records = call.records.clone();
            }
            Some(_) => {}
            None => self.is_closed = true,
        }
        has_grown
    }
}

impl QuorumSet {
    fn new(client: NodeId, operation: &Operation, is_write: bool) -> Self {
        let (members, epoch) = match is_write {
            true => (operation.stored.clone(), newest_epoch(&operation.records)),
            false => (operation.responses.keys().copied().collect(), 0),
        };
        Self { op: operation.op, client, key: operation.command.key(), members, epoch }
    }
}

impl History<Quorum> for QuorumHistory {
    fn record(&mut self, world: World<'_>, step: Step<'_>) {
        let Some(node) = step.node.and_then(|id| world.node(id)) else { return };
        match node.machine() {
            Some(Quorum::Client(client)) => self.record_client(node.id, client.call.as_ref(), step),
            Some(Quorum::Replica(_)) => self.record_server(node.id, step),
            None => _ = self.requests.remove(&node.id),
        }
    }
}
