//! A participant's state for one transaction, and its reconstruction from the log.

use faultscope_core::NodeId;
use faultscope_core::collections::{VecMap, VecSet};
use serde::Serialize;

use crate::commit::NodeEffects;
use crate::commit::message::{AccountChange, Message, State, TransactionId};
use crate::commit::note::Note;
use crate::commit::stable_storage::{ParticipantDisk, ParticipantRecord};

/// A participant's state for one transaction.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct ParticipantTransaction {
    /// The in-memory state, which may be ahead of the disk.
    pub state: State,
    /// The recipient of votes and inquiries.
    pub coordinator: NodeId,
    /// All participants; empty in plain 2PC.
    pub participants: VecSet<NodeId>,
    /// The changes to apply on COMMIT; empty once decided.
    pub changes: Vec<AccountChange>,
    /// Number of timeout-driven inquiries in this incarnation. Except in 3PC, multiplying it by
    /// [`inquiry_us`](crate::commit::Params::inquiry_us) gives the time spent waiting up to the last inquiry.
    pub inquiries: u32,
    /// Whether every node that can be queried is uncertain or unresponsive, so the locks must stay held.
    pub blocked: bool,
    /// Progress of the termination protocol.
    pub termination: Termination,
    /// Whether the participant aborted unilaterally after voting YES, and has yet to be told to forget it.
    pub heuristic: bool,
    /// The client's BEGIN, if the transaction started here. It is forwarded as this participant's vote.
    pub begin: Option<Message>,
}

impl ParticipantTransaction {
    pub(super) fn working(
        coordinator: NodeId,
        participants: VecSet<NodeId>,
        changes: Vec<AccountChange>,
    ) -> Self {
        Self {
            state: State::Working,
            coordinator,
            participants,
            changes,
            inquiries: 0,
            blocked: false,
            termination: Termination::default(),
            heuristic: false,
            begin: None,
        }
    }

    /// Returns whether the participant is uncertain and its attempts to learn the outcome have failed.
    pub fn is_blocked(&self) -> bool {
        self.state.is_uncertain() && self.blocked
    }

    pub(super) fn block(&mut self, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
        self.blocked = true;
        fx.note(Note::Blocked { transaction, asked: self.inquiries });
    }
}

/// An undecided node's response to an inquiry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct InquiryResponse {
    /// The transaction's state at that node.
    pub state: State,
    /// Whether that node has restarted during the transaction.
    pub recovered: bool,
}

/// An uncertain participant's progress through the termination protocol.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Termination {
    /// Responses to the latest inquiry from undecided nodes.
    pub reports: VecMap<NodeId, InquiryResponse>,
    /// Whether this node has restarted since voting.
    pub recovered: bool,
    /// Whether this node is the backup and is pre-committing the others.
    pub is_pre_committing: bool,
}

/// Rebuilds the transaction table from the log.
pub(super) fn replay_log(disk: &ParticipantDisk) -> VecMap<TransactionId, ParticipantTransaction> {
    let mut transactions: VecMap<TransactionId, ParticipantTransaction> = VecMap::new();
    for (_, record) in disk.log.iter() {
        match record {
            ParticipantRecord::Prepared { transaction, coordinator, participants, changes } => {
                let working =
                    ParticipantTransaction::working(*coordinator, participants.clone(), changes.clone());
                let termination = Termination { recovered: true, ..Termination::default() };
                let prepared = ParticipantTransaction { state: State::Prepared, termination, ..working };
                transactions.insert(*transaction, prepared);
            }
            // 3PC only.
            ParticipantRecord::PreCommitted { transaction } => {
                if let Some(txn) = transactions.get_mut(transaction) {
                    txn.state = State::PreCommitted;
                }
            }
            ParticipantRecord::Committed { transaction } => {
                replay_decision(&mut transactions, *transaction, State::Committed, false);
            }
            ParticipantRecord::Aborted { transaction, heuristic, .. } => {
                replay_decision(&mut transactions, *transaction, State::Aborted, *heuristic);
            }
        }
    }
    transactions
}

fn replay_decision(
    transactions: &mut VecMap<TransactionId, ParticipantTransaction>,
    transaction: TransactionId,
    state: State,
    heuristic: bool,
) {
    // A NO vote has no prepared record. It never leads to an inquiry, so the coordinator ID is a placeholder.
    let txn = transactions
        .entry(transaction)
        .or_insert_with(|| ParticipantTransaction::working(transaction.client, VecSet::new(), Vec::new()));
    txn.state = state;
    txn.heuristic = heuristic;
    txn.changes.clear();
}
