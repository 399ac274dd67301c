//! The branches' timelines: recent checkpoints, transfers, crashes and rollbacks.
//!
//! Events are placed in logical time rather than virtual time, because a burst of them may span a millisecond
//! and the next pause a second. A position keeps the order of events and leaves space to draw each one; its unit
//! is about a pixel.

use faultscope_lab::prelude::*;
use faultscope_protocol::recovery::{BankBranch, Message, Note, RecoveryNode};

use crate::{Step, World, query};

/// The space that a checkpoint takes on a timeline.
pub(super) const CHECKPOINT_WIDTH: u64 = 48;
/// The space after any other event.
const EVENT_WIDTH: u64 = 8;
/// The least distance between sending and receiving a transfer.
const FLIGHT_WIDTH: u64 = 22;
/// The space after a crash or restart.
const FAULT_WIDTH: u64 = 18;
/// The number of checkpoints, and of transfers, that are kept.
const MAX_MARKS: usize = 72;

/// The lifecycle state of a checkpoint.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum CheckpointState {
    Tentative,
    Permanent,
    /// Deleted because a newer checkpoint is permanent.
    Superseded,
    /// Abandoned before it became permanent.
    Discarded,
    /// Permanent, and then undone by a rollback or lost with the disk.
    RolledBack,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct CheckpointMark {
    pub(super) branch: NodeId,
    pub(super) number: u32,
    /// The position of the checkpoint's centre.
    pub(super) position: u64,
    pub(super) balance: u32,
    pub(super) channel_state: u32,
    pub(super) state: CheckpointState,
}

impl CheckpointMark {
    /// Returns whether the branch still has the checkpoint.
    pub(super) const fn is_stored(&self) -> bool {
        matches!(self.state, CheckpointState::Tentative | CheckpointState::Permanent)
    }
}

#[derive(Clone, Copy, Debug)]
pub(super) struct TransferMark {
    pub(super) from: NodeId,
    pub(super) to: NodeId,
    pub(super) amount: u32,
    /// The channel's running total, including this transfer.
    total: u32,
    /// The sender's incarnation.
    incarnation: u32,
    pub(super) sent: u64,
    /// The position at which the transfer last arrived.
    pub(super) received: Option<u64>,
    /// Whether the sender's current state includes the transfer.
    pub(super) is_sent: bool,
    /// Whether the receiver's current state includes the transfer.
    pub(super) is_received: bool,
}

impl TransferMark {
    pub(super) const fn is_orphan(&self) -> bool {
        self.is_received && !self.is_sent
    }
}

/// A crash, or the work that a rollback undid.
#[derive(Clone, Copy, Debug)]
pub(super) enum FaultMark {
    Crash { branch: NodeId, position: u64 },
    Rollback { branch: NodeId, from: u64, to: u64 },
}

/// Something that a branch has done without leaving a trace in its state.
#[derive(Clone, Copy, Debug)]
pub(super) enum Remark {
    Replayed,
    IgnoredDuplicate,
}

#[derive(Clone, Copy, Debug, Default)]
struct Timeline {
    /// The first free position.
    end: u64,
    newest_checkpoint: u32,
    incarnation: u32,
    remark: Option<Remark>,
}

/// The recent checkpoints, transfers and faults of all branches, with their timeline positions.
#[derive(Clone, Debug, Default)]
pub(crate) struct Timelines {
    pub(super) checkpoints: Vec<CheckpointMark>,
    pub(super) transfers: Vec<TransferMark>,
    pub(super) faults: Vec<FaultMark>,
    /// The nodes that have been without both their memory and their disk.
    pub(super) erased: VecSet<NodeId>,
    /// Whether the latest step sent a transfer that had been sent before.
    pub(super) is_resending: bool,
    timelines: VecMap<NodeId, Timeline>,
    /// The running total drawn so far on each channel.
    totals: VecMap<(NodeId, NodeId), u32>,
    /// The start of the latest event, before which no later event is placed.
    front: u64,
}

impl Timelines {
    /// Returns the first position after all events.
    pub(super) fn end(&self) -> u64 {
        self.timelines.values().map(|timeline| timeline.end).max().unwrap_or(0)
    }

    /// Returns what a branch has done since the last event on its timeline.
    pub(super) fn remark(&self, branch: NodeId) -> Option<Remark> {
        self.timelines.get(&branch)?.remark
    }

    /// Allocates `width` on a branch's timeline, no earlier than `earliest`, and returns its start.
    fn place(&mut self, branch: NodeId, earliest: u64, width: u64) -> u64 {
        let timeline = self.timelines.entry(branch).or_default();
        self.front = self.front.max(timeline.end).max(earliest);
        timeline.end = self.front + width;
        timeline.remark = None;
        self.front
    }

    fn record_rollback(&mut self, id: NodeId, branch: &BankBranch) {
        let incarnation = branch.saved.incarnation;
        if std::mem::replace(&mut self.timelines.entry(id).or_default().incarnation, incarnation)
            >= incarnation
        {
            return;
        }
        let number = branch.saved.checkpoints.last().map(|checkpoint| checkpoint.number);
        let restored = self.checkpoints.iter().rfind(|mark| mark.branch == id && Some(mark.number) == number);
        let to = restored.map_or(0, |mark| mark.position);
        let from = self.place(id, 0, FAULT_WIDTH);
        self.faults.push_bounded(FaultMark::Rollback { branch: id, from, to }, MAX_MARKS / 3);
    }

    fn record_erasure(&mut self, id: NodeId) {
        self.erased.insert(id);
        for mark in self.checkpoints.iter_mut().filter(|mark| mark.branch == id && mark.is_stored()) {
            mark.state = CheckpointState::RolledBack;
        }
        // The branch will start again with a new first checkpoint.
        self.timelines.entry(id).or_default().newest_checkpoint = 0;
    }

    /// Marks the transfers that a branch's account no longer includes.
    fn record_undone(&mut self, id: NodeId, branch: &BankBranch) {
        for mark in &mut self.transfers {
            mark.is_sent &= mark.from != id || branch.account.link(mark.to).sent >= mark.total;
            mark.is_received &= mark.to != id || branch.account.link(mark.from).received >= mark.total;
        }
        for (&peer, link) in &branch.account.links {
            if let Some(total) = self.totals.get_mut(&(id, peer)) {
                *total = link.sent.min(*total);
            }
        }
    }

    fn record_received(&mut self, id: NodeId, branch: &BankBranch, message: &Message) {
        let (Message::Money { life, .. } | Message::Marker { life, .. }) = *message else { return };
        let has_arrived = |mark: &TransferMark| {
            let is_included = mark.to == id && branch.account.link(mark.from).received >= mark.total;
            is_included
                && !mark.is_received
                && (mark.is_sent || mark.incarnation == life && mark.received.is_none())
        };
        let Some(sent) = self.transfers.iter().filter(|mark| has_arrived(mark)).map(|mark| mark.sent).max()
        else {
            return;
        };
        let position = self.place(id, sent + FLIGHT_WIDTH, EVENT_WIDTH);
        for mark in self.transfers.iter_mut().filter(|mark| has_arrived(mark)) {
            mark.received = Some(position);
            mark.is_received = true;
        }
        // Money that its sender has paid again now belongs to the new transfer, and no longer exists twice.
        let paid = self
            .transfers
            .iter()
            .rfind(|mark| mark.to == id && mark.is_sent && mark.received == Some(position));
        let Some((from, total)) = paid.map(|mark| (mark.from, mark.total)) else { return };
        for mark in
            self.transfers.iter_mut().filter(|mark| (mark.from, mark.to) == (from, id) && mark.is_orphan())
        {
            mark.is_received = mark.total > total;
        }
    }

    fn record_checkpoints(&mut self, id: NodeId, branch: &BankBranch) {
        let line = branch.saved.recovery_line;
        let stored = || {
            branch
                .saved
                .checkpoints
                .iter()
                .chain(branch.recording.iter().map(|recording| &recording.checkpoint))
        };
        for checkpoint in stored() {
            let timeline = self.timelines.entry(id).or_default();
            if checkpoint.number > timeline.newest_checkpoint {
                timeline.newest_checkpoint = checkpoint.number;
                let position = self.place(id, 0, CHECKPOINT_WIDTH) + CHECKPOINT_WIDTH / 2 - EVENT_WIDTH / 2;
                let (number, balance, state) =
                    (checkpoint.number, checkpoint.account.balance, CheckpointState::Tentative);
                self.checkpoints.push_bounded(
                    CheckpointMark { branch: id, number, position, balance, channel_state: 0, state },
                    MAX_MARKS,
                );
            }
        }
        // A crash can lose the newest checkpoint, whose number is then used again.
        let timeline = self.timelines.entry(id).or_default();
        timeline.newest_checkpoint = timeline.newest_checkpoint.min(branch.saved.newest);
        for mark in self.checkpoints.iter_mut().filter(|mark| mark.branch == id && mark.is_stored()) {
            let checkpoint = stored().find(|checkpoint| checkpoint.number == mark.number);
            if let Some(checkpoint) = checkpoint {
                mark.channel_state = checkpoint.channels.values().sum();
            }
            mark.state = match (checkpoint.is_some(), mark.number <= line) {
                (true, true) => CheckpointState::Permanent,
                // A crash can make a branch forget that a checkpoint is permanent, but it still is.
                (true, false) => mark.state,
                (false, true) => CheckpointState::Superseded,
                (false, false) if mark.state == CheckpointState::Permanent => CheckpointState::RolledBack,
                (false, false) => CheckpointState::Discarded,
            };
        }
    }

    fn record_sent(&mut self, (from, to): (NodeId, NodeId), incarnation: u32, total: u32) {
        let drawn = self.totals.entry((from, to)).or_default();
        let amount = total.saturating_sub(*drawn);
        if amount > 0 {
            *drawn = total;
            let sent = self.place(from, 0, EVENT_WIDTH);
            let mark = TransferMark {
                from,
                to,
                amount,
                total,
                incarnation,
                sent,
                received: None,
                is_sent: true,
                is_received: false,
            };
            self.transfers.push_bounded(mark, MAX_MARKS);
        }
    }
}

impl History<RecoveryNode> for Timelines {
    fn record(&mut self, world: World<'_>, step: Step<'_>) {
        self.is_resending = step.sent().any(|sent| {
            let drawn = self.totals.get(&(sent.from, sent.to));
            matches!(*sent.body, Message::Money { total, .. } if drawn == Some(&total))
        });
        if matches!(step.action, Some(Action::Wipe(_))) || step.kind == StepKind::Crash {
            let erased = world.nodes().filter(|node| node.status == Status::Down && node.has_lost_disk());
            erased.for_each(|node| self.record_erasure(node.id));
        }
        let Some(node) = step.node.filter(|id| !id.is_client()).and_then(|id| world.node(id)) else { return };
        if step.kind == StepKind::Crash {
            let position = self.place(node.id, self.end(), FAULT_WIDTH + EVENT_WIDTH) + EVENT_WIDTH;
            self.faults.push_bounded(FaultMark::Crash { branch: node.id, position }, MAX_MARKS / 3);
            // Discarding a checkpoint is not a forced write, so a crash can bring the checkpoint back.
            for checkpoint in query::storage(node).iter().flat_map(|saved| &saved.checkpoints) {
                let key = (node.id, checkpoint.number);
                if let Some(mark) =
                    self.checkpoints.iter_mut().rfind(|mark| (mark.branch, mark.number) == key)
                    && mark.state == CheckpointState::Discarded
                {
                    mark.state = CheckpointState::Tentative;
                }
            }
        }
        let Some(branch) = query::branch(node) else { return };
        self.record_rollback(node.id, branch);
        self.record_undone(node.id, branch);
        if let Some(message) = step.delivered() {
            if let Message::Money { total, .. } = *message
                && self.transfers.iter().any(|mark| {
                    (Some(mark.from), mark.to, mark.total) == (step.from, node.id, total) && mark.is_received
                })
            {
                self.timelines.entry(node.id).or_default().remark = Some(Remark::IgnoredDuplicate);
            }
            self.record_received(node.id, branch, message);
        }
        self.record_checkpoints(node.id, branch);
        for sent in step.sent() {
            if let Message::Money { life, total, .. } = *sent.body
                && life == branch.saved.incarnation
            {
                self.record_sent((node.id, sent.to), life, total);
            }
        }
        if step.notes().any(|note| matches!(note, Note::Replayed { events: 1.. })) {
            self.timelines.entry(node.id).or_default().remark = Some(Remark::Replayed);
        }
    }
}
