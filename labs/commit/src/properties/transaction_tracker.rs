//! Tracks the participants, votes and decisions of each transaction for the monitors.
//!
//! A decision counts once it is durable or announced, not when memory changes. Both notes and durable records
//! are observed, because a crash can keep a record but lose its note.
//!
//! An acknowledgement is not a decision: a participant that aborted unilaterally still responds to COMMIT to
//! stop the retries. Nor is losing a record in a crash: the coordinator decides ABORT only when it answers an
//! inquiry.

use faultscope_lab::prelude::*;
use faultscope_protocol::commit::{
    COORDINATOR, Decision, Log, Message, Note, ParticipantRecord, Record, Reply, Stable, TransactionId,
    Variant,
};
use serde::Serialize;

use crate::{Node, Step, World};

/// Number of tracked transactions above which old, finished ones are pruned.
const PRUNE_THRESHOLD: usize = 96;
/// Number of recent transactions that are never pruned.
const MIN_RETAINED: u64 = 48;
/// The typical heap size of a [`TransactionTracker`] in bytes: 72 transactions of about 340 bytes.
pub(super) const TRACKER_BYTES: u32 = 24 << 10;

/// A transaction event derived from a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum TransactionEvent {
    /// The coordinator requested votes.
    Began,
    /// This participant voted YES, for the first time or again.
    VotedYes(NodeId),
    /// This node made its first decision. A client decides when it learns the outcome.
    Decided(NodeId, Decision),
    /// This node contradicted its earlier decision.
    Reversed(NodeId, Decision),
}

/// The observed history of one transaction.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub(super) struct TransactionHistory {
    order: u64,
    coordinator: Option<NodeId>,
    /// Time the first PREPARE was sent.
    pub(super) began_us: u64,
    /// Each participant's net balance change on COMMIT.
    pub(super) parts: VecMap<NodeId, i64>,
    /// Time of each participant's first YES vote, in microseconds.
    pub(super) yes_votes: VecMap<NodeId, u64>,
    /// Each node's first decision.
    pub(super) decided: VecMap<NodeId, Decision>,
    /// The contrary decision of each node that has made both.
    pub(super) reversed: VecMap<NodeId, Decision>,
}

impl TransactionHistory {
    pub(super) fn all_voted_yes(&self) -> bool {
        !self.parts.is_empty() && self.missing_yes().is_none()
    }

    /// Returns a participant that has not voted YES, if any.
    pub(super) fn missing_yes(&self) -> Option<NodeId> {
        self.parts.keys().copied().find(|participant| !self.yes_votes.contains_key(participant))
    }

    /// Returns whether all participants have decided.
    pub(super) fn is_settled(&self) -> bool {
        !self.parts.is_empty() && self.parts.keys().all(|participant| self.decided.contains_key(participant))
    }

    /// Returns a node that still has to decide: the coordinator or a participant that voted YES. A
    /// participant that never saw the transaction has nothing to decide.
    pub(super) fn undecided(&self) -> Option<NodeId> {
        let begun = self.coordinator.into_iter().chain(self.yes_votes.keys().copied());
        begun.into_iter().find(|node| !self.decided.contains_key(node))
    }

    /// Returns the net balance change committed so far, or 0 once all participants have decided.
    pub(super) fn partial_change(&self) -> i128 {
        if self.is_settled() {
            return 0;
        }
        let committed =
            self.parts.iter().filter(|(node, _)| self.decided.get(node) == Some(&Decision::Commit));
        committed.map(|(_, &amount)| i128::from(amount)).sum()
    }
}

/// One node's decision records that are not yet durable.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
struct PendingDecisions {
    last_seen_lsn: u64,
    waiting: Vec<(u64, TransactionId, Decision)>,
}

/// The votes and decisions observed in a run.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub(super) struct TransactionTracker {
    histories: VecMap<TransactionId, TransactionHistory>,
    disks: VecMap<NodeId, PendingDecisions>,
    began: u64,
    /// Whether times are recorded. If not, they are 0, so that a search can check the property.
    is_timed: bool,
}

impl TransactionTracker {
    /// Creates a tracker that also records when transactions begin and participants vote.
    pub(super) fn timed() -> Self {
        Self { is_timed: true, ..Self::default() }
    }

    fn timestamp_us(&self, step: Step<'_>) -> u64 {
        if self.is_timed { step.at_us } else { 0 }
    }

    /// Records a step and returns its events in order.
    pub(super) fn observe(
        &mut self,
        world: World<'_>,
        step: Step<'_>,
    ) -> Vec<(TransactionId, TransactionEvent)> {
        let mut events = Vec::new();
        let Some(node) = step.node.and_then(|id| world.node(id)) else { return events };
        for sent in step.sent() {
            self.on_message(node.id, sent.to, sent.body, self.timestamp_us(step), &mut events);
        }
        for note in step.notes() {
            self.on_note(node.id, note, self.timestamp_us(step), &mut events);
        }
        self.track_durability(node, step, &mut events);
        if step.kind == StepKind::Restart && node.role() == COORDINATOR && !node.id.is_client() {
            // A 3PC coordinator logs what it began, so it must still decide.
            if node.params().is_none_or(|params| params.variant != Variant::ThreePhase) {
                self.on_coordinator_restart(node.id);
            }
        }
        if let Some(reply) = step.reply() {
            self.on_reply(node.id, *reply, &mut events);
        }
        events
    }

    pub(super) fn history(&self, transaction: TransactionId) -> Option<&TransactionHistory> {
        self.histories.get(&transaction)
    }

    pub(super) fn histories(&self) -> impl Iterator<Item = (TransactionId, &TransactionHistory)> {
        self.histories.iter().map(|(&transaction, history)| (transaction, history))
    }

    fn on_message(
        &mut self,
        from: NodeId,
        to: NodeId,
        message: &Message,
        at_us: u64,
        events: &mut Vec<(TransactionId, TransactionEvent)>,
    ) {
        let (Message::Prepare { transaction, changes, .. }
        | Message::CanCommit { transaction, changes, .. }
        | Message::Execute { transaction, changes, .. }) = message
        else {
            return;
        };
        let history = self.histories.entry(*transaction).or_default();
        let sum = changes.iter().fold(0_i64, |sum, change| sum.saturating_add(change.amount));
        history.parts.insert(to, sum);
        if history.coordinator.is_none() {
            self.began += 1;
            history.order = self.began;
            history.coordinator = Some(from);
            history.began_us = at_us;
            events.push((*transaction, TransactionEvent::Began));
            self.prune();
        }
    }

    fn on_note(
        &mut self,
        from: NodeId,
        note: &Note,
        at_us: u64,
        events: &mut Vec<(TransactionId, TransactionEvent)>,
    ) {
        match note {
            Note::VotedYes { transaction } => {
                self.histories.entry(*transaction).or_default().yes_votes.entry(from).or_insert(at_us);
                events.push((*transaction, TransactionEvent::VotedYes(from)));
            }
            Note::Decided { transaction, decision, .. } => {
                self.record_decision(*transaction, from, *decision, events);
            }
            // If the requester has already decided, the inquiry was stale.
            Note::PresumedAbort { transaction, asker } => {
                let is_uncertain =
                    self.history(*transaction).is_some_and(|history| !history.decided.contains_key(asker));
                if is_uncertain {
                    self.record_decision(*transaction, from, Decision::Abort, events);
                }
            }
            _ => {}
        }
    }

    fn on_reply(&mut self, from: NodeId, reply: Reply, events: &mut Vec<(TransactionId, TransactionEvent)>) {
        match reply {
            Reply::Committed { transaction } => {
                self.record_decision(transaction, from, Decision::Commit, events);
            }
            Reply::Aborted { transaction } => {
                self.record_decision(transaction, from, Decision::Abort, events);
            }
            Reply::Unknown { .. }
            | Reply::Malformed(_)
            | Reply::WillRefuse
            | Reply::WillNotRefuse
            | Reply::WrongRole => {}
        }
    }

    /// Stops expecting a restarted coordinator to decide transactions it did not log. It decides them only if
    /// it receives an inquiry.
    fn on_coordinator_restart(&mut self, coordinator: NodeId) {
        for history in
            self.histories.values_mut().filter(|history| !history.decided.contains_key(&coordinator))
        {
            history.coordinator = None;
        }
    }

    /// Records decisions as they become durable. LSNs only increase and the durable log covers all earlier
    /// writes, so a record is durable once the highest durable LSN reaches its own.
    fn track_durability(
        &mut self,
        node: Node<'_>,
        step: Step<'_>,
        events: &mut Vec<(TransactionId, TransactionEvent)>,
    ) {
        let affects_disk = step.writes > 0 || step.changes_disk || step.kind == StepKind::Crash;
        if node.id.is_client() || !affects_disk {
            return;
        }
        let disk = self.disks.entry(node.id).or_default();
        if step.writes > 0 {
            let (last_lsn, decisions) = decisions_after(node.newest_stable(), disk.last_seen_lsn);
            disk.waiting.extend(decisions);
            disk.last_seen_lsn = disk.last_seen_lsn.max(last_lsn);
        }
        if disk.waiting.is_empty() && step.kind != StepKind::Crash {
            return;
        }
        let (durable_lsn, _) = decisions_after(node.durable(), u64::MAX);
        let durable_count = disk.waiting.iter().take_while(|(lsn, ..)| *lsn <= durable_lsn).count();
        let decided: Vec<(u64, TransactionId, Decision)> = disk.waiting.drain(..durable_count).collect();
        if step.kind == StepKind::Crash {
            disk.waiting.clear();
            disk.last_seen_lsn = durable_lsn;
            self.record_durable_votes(node, self.timestamp_us(step), events);
        }
        for (_, transaction, decision) in decided {
            self.record_decision(transaction, node.id, decision, events);
        }
    }

    /// Records votes that survived a crash although their notes did not. They are still binding.
    fn record_durable_votes(
        &mut self,
        node: Node<'_>,
        at_us: u64,
        events: &mut Vec<(TransactionId, TransactionEvent)>,
    ) {
        let Some(Stable::Participant(disk)) = node.durable() else { return };
        for (_, record) in disk.log.iter() {
            let ParticipantRecord::Prepared { transaction, .. } = record else { continue };
            if let Some(history) = self.histories.get_mut(transaction)
                && !history.yes_votes.contains_key(&node.id)
            {
                history.yes_votes.insert(node.id, at_us);
                events.push((*transaction, TransactionEvent::VotedYes(node.id)));
            }
        }
    }

    /// Forgets old, finished transactions once there are many.
    fn prune(&mut self) {
        if self.histories.len() > PRUNE_THRESHOLD {
            let oldest = self.began.saturating_sub(MIN_RETAINED);
            self.histories.retain(|_, history| history.order > oldest || history.undecided().is_some());
        }
    }

    fn record_decision(
        &mut self,
        transaction: TransactionId,
        node: NodeId,
        decision: Decision,
        events: &mut Vec<(TransactionId, TransactionEvent)>,
    ) {
        let history = self.histories.entry(transaction).or_default();
        match history.decided.get(&node) {
            None => {
                history.decided.insert(node, decision);
                events.push((transaction, TransactionEvent::Decided(node, decision)));
            }
            Some(&before) if before != decision => {
                history.reversed.insert(node, decision);
                events.push((transaction, TransactionEvent::Reversed(node, decision)));
            }
            Some(_) => {}
        }
    }
}

/// Returns the log's highest LSN and the decisions logged after `after_lsn`.
fn decisions_after(stable: Option<&Stable>, after_lsn: u64) -> (u64, Vec<(u64, TransactionId, Decision)>) {
    match stable {
        Some(Stable::Coordinator(disk)) => decisions_in(&disk.log, after_lsn),
        Some(Stable::Participant(disk)) => decisions_in(&disk.log, after_lsn),
        Some(Stable::Blank | Stable::Client(_)) | None => (0, Vec::new()),
    }
}

fn decisions_in<R: Record>(log: &Log<R>, after_lsn: u64) -> (u64, Vec<(u64, TransactionId, Decision)>) {
    let last_lsn = log.last_retained_lsn();
    // Every monitor asks after every write, and even an empty range allocates.
    if last_lsn <= after_lsn {
        return (last_lsn, Vec::new());
    }
    let fresh = log.iter_after(after_lsn);
    let decisions = fresh.filter_map(|(lsn, record)| Some((lsn, record.transaction(), record.decision()?)));
    (last_lsn, decisions.collect())
}
