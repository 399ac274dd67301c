//! What banks and services have in common: their names, and their progress in the transfer that is shown.

use faultscope_lab::prelude::*;
use faultscope_protocol::commit::{Commit, Decision, Rule};

use super::history::{Transfer, TransferHistory};
use crate::query::{self, EntryKind, LogEntry, TransactionStatus};
use crate::strings::{self, bank_letter};
use crate::{Node, World};

/// Returns the name by which sentences refer to a server.
pub(super) fn name(diagram: &Diagram<'_>, id: NodeId) -> String {
    let own = || diagram.source.world.node(id).map(diagram.source.name).unwrap_or_default();
    diagram.custom_name(id).map_or_else(own, str::to_owned)
}

/// Returns the author's name for a participant, or else its letter.
pub(super) fn name_or_letter(diagram: &Diagram<'_>, id: NodeId) -> String {
    diagram.custom_name(id).map_or_else(|| bank_letter(id), str::to_owned)
}

/// A participant's progress in one transfer.
#[derive(Clone, Copy)]
pub(super) struct Progress<'a> {
    pub(super) node: Node<'a>,
    /// The transfer, unless the participant has no part in it.
    pub(super) transfer: Option<&'a Transfer>,
    pub(super) status: Option<TransactionStatus>,
}

/// What a transfer has done to a participant's data.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Stage {
    /// The participant has not accepted the change, or has rolled it back.
    Unchanged,
    /// It holds the change, and waits for the decision.
    Pending,
    Committed,
    /// The transfer is committed without it.
    Missed,
}

/// What the picture says about a participant.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Standing {
    WillVoteNo,
    WillFail,
    RecordLost,
    NeverVoted,
    InOtherTransfer,
    InOtherTransaction,
    Idle,
    BackupCommitted,
    Committed,
    BackupAborted,
    AbortedWhenAsked,
    Failed,
    VotedNo,
    Aborted,
    AbortedAfterYes,
    Backup,
    Prepared,
    VotedYes,
    PreCommitted,
    Blocked,
    NotPrepared,
    Working,
    Writing,
}

impl Standing {
    /// Returns a long and a short label.
    pub(super) const fn labels(self) -> [LocalizedText; 2] {
        match self {
            Self::WillVoteNo => [strings::WILL_VOTE_NO; 2],
            Self::WillFail => [strings::WILL_FAIL; 2],
            Self::RecordLost => [strings::RECORD_LOST; 2],
            Self::NeverVoted => [strings::NEVER_VOTED; 2],
            Self::InOtherTransfer => [strings::OTHER_TRANSFER, strings::BUSY],
            Self::InOtherTransaction => [strings::OTHER_TRANSACTION, strings::BUSY],
            Self::Idle => [strings::IDLE; 2],
            Self::BackupCommitted => [strings::BACKUP_COMMITTED, strings::BACKUP_COMMIT],
            Self::Committed => [strings::COMMITTED; 2],
            Self::BackupAborted => [strings::BACKUP_ABORTED, strings::BACKUP_ABORT],
            Self::AbortedWhenAsked => [strings::ABORTED_WHEN_ASKED, strings::ABORTED],
            Self::Failed => [strings::FAILED; 2],
            Self::VotedNo => [strings::VOTED_NO_ABORTED, strings::VOTED_NO],
            Self::Aborted => [strings::ABORTED; 2],
            Self::AbortedAfterYes => [strings::ABORTED_AFTER_YES, strings::ABORTED],
            Self::Backup => [strings::BACKUP_COORDINATOR, strings::BACKUP],
            Self::Prepared => [strings::PREPARED; 2],
            Self::VotedYes => [strings::PREPARED_VOTED_YES, strings::PREPARED],
            Self::PreCommitted => [strings::PRE_COMMITTED; 2],
            Self::Blocked => [strings::VOTED_YES_BLOCKED, strings::BLOCKED],
            Self::NotPrepared => [strings::NOT_PREPARED; 2],
            Self::Working => [strings::WORKING; 2],
            Self::Writing => [strings::WRITING_TO_DISK, strings::WRITING],
        }
    }
}

impl<'a> Progress<'a> {
    /// Returns the progress in a transfer in which the node takes part. It does not say whether the node is blocked.
    pub(super) fn in_transfer(node: Node<'a>, transfer: &'a Transfer) -> Self {
        Self { node, transfer: Some(transfer), status: transfer_status(node, transfer) }
    }

    /// Returns the progress in the transfer on which the node is stuck, or else in `focus`.
    pub(super) fn new(
        world: World<'_>,
        node: Node<'a>,
        history: &'a TransferHistory,
        focus: Option<&'a Transfer>,
    ) -> Self {
        // A participant that is down keeps its undecided transfer, while others come and go.
        let in_doubt = || query::in_doubt_on_disk(node).first().map(|&(id, _)| id);
        let blocked = query::blocked_transaction(world, node);
        let stuck = if node.machine().is_some() { blocked } else { in_doubt() };
        let transfer = stuck.and_then(|id| history.transfer(id)).or(focus);
        let transfer = transfer.filter(|transfer| transfer.part(node.id).is_some());
        let status = transfer.and_then(|transfer| match blocked == Some(transfer.id) {
            true => Some(TransactionStatus::Blocked),
            false => transfer_status(node, transfer),
        });
        Self { node, transfer, status }
    }

    pub(super) const fn is_aborted(self) -> bool {
        matches!(self.status, Some(TransactionStatus::Aborted | TransactionStatus::AbortedUnilaterally))
    }

    /// Returns whether the transfer is committed without this participant.
    pub(super) fn is_wrong(self) -> bool {
        self.transfer.is_some_and(|transfer| {
            transfer.has_decision(Decision::Commit)
                && (self.is_aborted()
                    || transfer.lacks_vote() && !transfer.yes_votes.contains_key(&self.node.id))
        })
    }

    pub(super) fn stage(self) -> Stage {
        match self.status {
            _ if self.is_wrong() => Stage::Missed,
            Some(TransactionStatus::Committed) => Stage::Committed,
            Some(_) if !self.is_aborted() && self.holds_changes() => Stage::Pending,
            _ => Stage::Unchanged,
        }
    }

    /// Returns whether the participant has accepted the transfer's changes, rather than rejecting them outright.
    fn holds_changes(self) -> bool {
        let Some(transfer) = self.transfer else { return false };
        let txn =
            self.node.machine().and_then(|machine| machine.as_participant()?.transactions.get(&transfer.id));
        transfer.yes_votes.contains_key(&self.node.id) || txn.is_none_or(|txn| !txn.changes.is_empty())
    }

    /// Returns the participant's latest log record for the transfer.
    pub(super) fn record(self) -> Option<LogEntry> {
        let id = self.transfer?.id;
        query::entries(self.node).into_iter().rfind(|entry| entry.transaction == id)
    }

    /// Returns the number of accounts that are shown as locked. A participant releases them as it starts to write its
    /// decision, but the picture shows the decision only once that is on disk.
    pub(super) fn lock_count(self) -> usize {
        let Some(participant) = self.node.machine().and_then(Commit::as_participant) else { return 0 };
        let is_writing_decision = self.record().is_some_and(|entry| {
            matches!(entry.kind, EntryKind::Committed | EntryKind::Aborted) && !entry.is_visible
        });
        let had_locks = self.transfer.is_some_and(|transfer| transfer.yes_votes.contains_key(&self.node.id))
            && self.node.params().is_some_and(|params| params.is_enabled(Rule::KeepLocks));
        participant.locks.len() + usize::from(is_writing_decision && had_locks)
    }

    /// Returns the node's style, with the outline and colours of its status.
    pub(super) fn style(self, diagram: &Diagram<'_>, shape: NodeShape) -> NodeStyle {
        let Self { node, transfer, status } = self;
        let will_refuse = matches!(self.standing(), Standing::WillVoteNo | Standing::WillFail);
        let is_backup = node.machine().is_some() && transfer.is_some_and(|it| it.backups.contains(&node.id));
        let outline = if is_backup { Outline::Thick } else { Outline::Plain };
        let (tint, status_tint) = match status {
            _ if self.is_wrong() => (Tint::Danger, Tint::Danger),
            Some(TransactionStatus::Blocked) => (Tint::Warn, Tint::Warn),
            _ if will_refuse => (Tint::Neutral, Tint::Warn),
            Some(TransactionStatus::Committed) => (Tint::Neutral, Tint::Ok),
            Some(TransactionStatus::PreCommitted) => (Tint::Epoch(1), Tint::Neutral),
            _ => (Tint::Neutral, Tint::Neutral),
        };
        NodeStyle { status_tint, tint, outline, ..diagram.node_style(node.id, shape) }
    }

    /// Returns what the picture says about the participant.
    pub(super) fn standing(self) -> Standing {
        let Self { node, transfer, status } = self;
        let bank = node.machine().and_then(Commit::as_participant);
        let will_refuse = bank.is_some_and(|bank| bank.refuse_next);
        let is_backup = transfer.is_some_and(|transfer| transfer.backups.contains(&node.id));
        let voted_no = transfer.is_some_and(|transfer| transfer.no_votes.contains(&node.id));
        let was_asked = transfer.is_some_and(|transfer| transfer.aborted_when_asked.contains(&node.id));
        match status {
            None | Some(TransactionStatus::Committed | TransactionStatus::Aborted) if will_refuse => {
                if query::is_one_phase(node) {
                    Standing::WillFail
                } else {
                    Standing::WillVoteNo
                }
            }
            None if transfer.is_some_and(|it| it.forgotten_by.contains(&node.id)) => Standing::RecordLost,
            None if transfer.is_some_and(Transfer::lacks_vote) => Standing::NeverVoted,
            None if bank.is_some_and(|bank| !bank.locks.is_empty()) => {
                let has_money = self.node.params().is_none_or(|params| params.has_money);
                if has_money { Standing::InOtherTransfer } else { Standing::InOtherTransaction }
            }
            None => Standing::Idle,
            Some(TransactionStatus::Committed) if is_backup => Standing::BackupCommitted,
            Some(TransactionStatus::Committed) => Standing::Committed,
            Some(TransactionStatus::Aborted) if is_backup => Standing::BackupAborted,
            Some(TransactionStatus::Aborted) if was_asked => Standing::AbortedWhenAsked,
            Some(TransactionStatus::Aborted) if voted_no && query::is_one_phase(node) => Standing::Failed,
            Some(TransactionStatus::Aborted) if voted_no => Standing::VotedNo,
            Some(TransactionStatus::Aborted) => Standing::Aborted,
            Some(TransactionStatus::AbortedUnilaterally) => Standing::AbortedAfterYes,
            Some(_) if is_backup => Standing::Backup,
            Some(TransactionStatus::Prepared) => Standing::VotedYes,
            Some(TransactionStatus::PreCommitted) => Standing::PreCommitted,
            Some(TransactionStatus::Blocked) => Standing::Blocked,
            Some(TransactionStatus::Working) if query::is_one_phase(node) => Standing::NotPrepared,
            Some(TransactionStatus::Working) => Standing::Working,
            Some(_) => Standing::Writing,
        }
    }
}

/// Returns the participant's status in a transfer, using the history if the participant has discarded the transaction.
fn transfer_status(node: Node<'_>, transfer: &Transfer) -> Option<TransactionStatus> {
    query::bank_status(node, transfer.id).or(match transfer.decisions.get(&node.id) {
        _ if transfer.forgotten_by.contains(&node.id) => None,
        Some(Decision::Commit) => Some(TransactionStatus::Committed),
        Some(Decision::Abort) => Some(TransactionStatus::Aborted),
        None => None,
    })
}
