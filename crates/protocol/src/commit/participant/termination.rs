//! Termination protocols, run by uncertain participants when the coordinator does not respond.
//!
//! In *cooperative termination* (Bernstein, Hadzilacos and Goodman 1987, 7.4) participants query each other.
//! A peer that has decided shares its decision, and one that has not voted aborts. If all responders are
//! uncertain, they block.
//!
//! In *3PC termination* (Skeen 1981; Bernstein et al., 7.5) the live participant with the lowest ID becomes
//! the backup coordinator and decides from the responders' states:
//! * Any committed: COMMIT.
//! * Any aborted or yet to vote: ABORT.
//! * Any pre-committed: pre-commit the rest, then COMMIT.
//! * All prepared: ABORT.
//!
//! A node that does not respond in time is assumed down. If that is false, as in a network partition, two
//! backups can reach different decisions.
//!
//! A restarted participant may have missed a decision, so it inquires but never becomes the backup. If all
//! have restarted, only the coordinator may decide, after hearing from all of them.

use faultscope_core::NodeId;
use faultscope_core::collections::{VecMap, VecSet};
use serde::Serialize;

use super::{Participant, ParticipantTransaction, acknowledge, decision_timeout_us, note_decision};
use crate::commit::message::{Decision, Message, NoVoteReason, State, Timer, TransactionId};
use crate::commit::note::{DecisionReason, Note};
use crate::commit::stable_storage::ParticipantRecord;
use crate::commit::{NodeEffects, Rule, Variant, commit_message, coordinator_id, count_u32};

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

impl Participant {
    /// Starts a round of cooperative termination. Needing a second round means the participant is blocked.
    pub(super) fn query_peers(&mut self, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
        let Some(txn) = self.transactions.get_mut(&transaction) else { return };
        txn.inquiries = txn.inquiries.saturating_add(1);
        txn.termination.reports.clear();
        if txn.inquiries > 1 {
            txn.block(transaction, fx);
        } else {
            fx.note(Note::AskedPeers { transaction });
        }
        txn.send_inquiries(transaction, fx);
        fx.set_timer(Timer::Inquire(transaction), fx.params().inquiry_us);
    }

    /// Starts a round of 3PC termination, waiting as long as a live node may take to respond.
    pub(super) fn collect_states(&mut self, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
        let Some(txn) = self.transactions.get_mut(&transaction) else { return };
        txn.inquiries = txn.inquiries.saturating_add(1);
        txn.termination.reports.clear();
        fx.note(Note::AskedPeers { transaction });
        txn.send_inquiries(transaction, fx);
        fx.set_timer(Timer::Collect(transaction), fx.params().inquiry_us);
    }

    /// Answers an uncertain peer or a recovering coordinator.
    pub(super) fn on_inquiry(
        &mut self,
        from: NodeId,
        transaction: TransactionId,
        participants: VecSet<NodeId>,
        fx: &mut NodeEffects<'_>,
    ) {
        match self.transactions.get(&transaction) {
            Some(txn) if txn.state.is_decided() && !fx.params().is_enabled(Rule::PeerDecides) => {}
            Some(txn) if txn.state == State::Committed => {
                fx.send(from, commit_message(transaction, fx));
            }
            Some(txn) if txn.state.is_uncertain() => {
                let (state, recovered) = (txn.state, txn.termination.recovered);
                fx.send(from, Message::StateReport { transaction, state, recovered });
            }
            Some(txn) if txn.state == State::Aborted => fx.send(from, Message::Abort { transaction }),
            None if self.is_closed(transaction) => {} // The decision has been discarded.
            _ if !fx.params().is_enabled(Rule::AbortBeforeVote) => {}
            Some(_) => self.abort_before_vote(from, transaction, fx),
            None => {
                let coordinator = coordinator_id(fx.node_config()).unwrap_or(from);
                let txn = ParticipantTransaction::working(coordinator, participants, Vec::new());
                self.transactions.insert(transaction, txn);
                self.abort_before_vote(from, transaction, fx);
            }
        }
    }

    /// Aborts unilaterally, which is safe before voting and unblocks the requester.
    fn abort_before_vote(&mut self, requester: NodeId, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
        self.vote_no(transaction, NoVoteReason::AskedByPeer, fx);
        fx.send(requester, Message::Abort { transaction });
    }

    pub(super) fn on_report(
        &mut self,
        from: NodeId,
        transaction: TransactionId,
        state: State,
        recovered: bool,
        fx: &mut NodeEffects<'_>,
    ) {
        let Some(txn) = self.transactions.get_mut(&transaction) else { return };
        if !txn.state.is_uncertain() {
            return;
        }
        txn.termination.reports.insert(from, InquiryResponse { state, recovered });
        let peers = txn.participants.iter().filter(|&&peer| peer != fx.id());
        let all_answered = peers.into_iter().all(|peer| txn.termination.reports.contains_key(peer));
        if fx.params().variant == Variant::Cooperative && all_answered && !txn.blocked {
            txn.block(transaction, fx);
        }
    }

    /// Ends a round of 3PC termination, treating nodes that have not responded as down.
    pub(super) fn on_collect_timeout(&mut self, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
        let Some(txn) = self.transactions.get_mut(&transaction) else { return };
        if !txn.state.is_uncertain() {
            return;
        }
        if txn.termination.is_pre_committing {
            return self.decide_as_backup(transaction, Decision::Commit, fx);
        }
        if txn.termination.recovered {
            txn.block(transaction, fx);
            return fx.set_timer(Timer::Inquire(transaction), fx.params().inquiry_us);
        }
        let running = txn.termination.reports.iter().filter(|(_, report)| !report.recovered);
        let lowest_id =
            running.map(|(&node, _)| node).min().filter(|_| fx.params().is_enabled(Rule::ElectBackup));
        if lowest_id.is_some_and(|lowest_id| lowest_id < fx.id()) {
            // Another node is the backup. If it crashes, the next round detects that.
            return fx.set_timer(Timer::Inquire(transaction), decision_timeout_us(fx.params()));
        }
        self.act_as_backup(transaction, fx);
    }

    fn act_as_backup(&mut self, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
        let Some(txn) = self.transactions.get_mut(&transaction) else { return };
        let reports = txn.termination.reports.clone();
        fx.note(Note::BecameBackup { transaction, answers: count_u32(reports.iter()) });
        let own_state = txn.state;
        let states = reports.values().map(|report| report.state).chain([own_state]);
        let may_commit = states.into_iter().any(|state| state == State::PreCommitted);
        if !may_commit || !fx.params().is_enabled(Rule::BackupDecides) {
            return self.decide_as_backup(transaction, Decision::Abort, fx);
        }
        txn.termination.is_pre_committing = true;
        if own_state == State::Prepared {
            self.pre_commit(transaction, fx);
        }
        for (&node, _) in reports.iter().filter(|(_, report)| report.state == State::Prepared) {
            fx.send(node, Message::PreCommit { transaction });
        }
        fx.set_timer(Timer::Collect(transaction), fx.params().inquiry_us);
    }

    fn decide_as_backup(&mut self, transaction: TransactionId, decision: Decision, fx: &mut NodeEffects<'_>) {
        let Some(txn) = self.transactions.get(&transaction) else { return };
        let recipients = txn.other_nodes(fx);
        match decision {
            Decision::Commit => {
                self.commit(transaction, DecisionReason::Backup, fx);
                let coordinator = coordinator_id(fx.node_config()).unwrap_or(transaction.client);
                acknowledge(coordinator, transaction, fx);
            }
            Decision::Abort => {
                let released = self.abort(transaction, DecisionReason::Backup, true, fx);
                note_decision(transaction, decision, DecisionReason::Backup, released, fx);
            }
        }
        for node in recipients {
            let message = match decision {
                Decision::Commit => commit_message(transaction, fx),
                Decision::Abort => Message::Abort { transaction },
            };
            fx.send(node, message);
        }
    }

    /// Forces the pre-commit record, then acknowledges.
    pub(super) fn on_pre_commit(
        &mut self,
        from: NodeId,
        transaction: TransactionId,
        fx: &mut NodeEffects<'_>,
    ) {
        match self.transactions.get(&transaction).map(|txn| txn.state) {
            Some(State::Prepared) => {
                self.pre_commit(transaction, fx);
                fx.set_timer(Timer::Inquire(transaction), decision_timeout_us(fx.params()));
                fx.cancel_timer(Timer::Collect(transaction));
                fx.send(from, Message::Ack { transaction });
            }
            Some(State::PreCommitted) => fx.send(from, Message::Ack { transaction }),
            _ => {}
        }
    }

    fn pre_commit(&mut self, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
        let Some(txn) = self.transactions.get_mut(&transaction) else { return };
        txn.state = State::PreCommitted;
        self.disk.log.append(ParticipantRecord::PreCommitted { transaction });
        self.persist_forced(fx);
        fx.note(Note::PreCommitted { transaction });
    }
}

impl ParticipantTransaction {
    /// Returns the coordinator and the other participants.
    fn other_nodes(&self, fx: &NodeEffects<'_>) -> Vec<NodeId> {
        let nodes = coordinator_id(fx.node_config()).into_iter().chain(self.participants.iter().copied());
        nodes.filter(|&node| node != fx.id()).collect()
    }

    fn send_inquiries(&self, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
        let nodes = if fx.params().is_enabled(Rule::AskPeers) {
            self.other_nodes(fx)
        } else {
            vec![self.coordinator]
        };
        for node in nodes {
            fx.send(node, Message::Inquiry { transaction, participants: self.participants.clone() });
        }
    }

    fn block(&mut self, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
        self.blocked = true;
        fx.note(Note::Blocked { transaction, asked: self.inquiries });
    }
}
