//! The participant of three-phase commit: the pre-committed state, and termination without the coordinator.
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

use faultscope_core::{Input, NodeId};

use super::{Participant, note_decision};
use crate::commit::message::{Decision, Message, State, Timer, TransactionId};
use crate::commit::note::{DecisionReason, Note};
use crate::commit::stable_storage::ParticipantRecord;
use crate::commit::{Commit, NodeEffects, Rule, commit_message, coordinator_id, count_u32};

impl Participant {
    /// Handles the inputs that 3PC adds or changes, and returns any other.
    pub(super) fn intercept_three_phase(
        &mut self,
        input: Input<Commit>,
        fx: &mut NodeEffects<'_>,
    ) -> Option<Input<Commit>> {
        match input {
            Input::Message {
                from,
                body: Message::CanCommit { transaction, open_from, changes, participants },
            } => {
                self.on_message(from, Message::Prepare { transaction, open_from, changes, participants }, fx);
            }
            Input::Message { from, body: Message::PreCommit { transaction } } => {
                self.on_pre_commit(from, transaction, fx);
            }
            Input::Message { from, body: Message::DoCommit { transaction } } => {
                self.on_commit(from, transaction, fx);
            }
            Input::Timer(Timer::Inquire(transaction)) if self.is_uncertain(transaction) => {
                self.collect_states(transaction, fx);
            }
            Input::Timer(Timer::Collect(transaction)) => self.on_collect_timeout(transaction, fx),
            other => return self.intercept_cooperative(other, fx),
        }
        None
    }

    /// Forces the pre-commit record, then acknowledges.
    fn on_pre_commit(&mut self, from: NodeId, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
        match self.state(transaction) {
            Some(State::Prepared) => {
                self.pre_commit(transaction, fx);
                fx.set_timer(Timer::Inquire(transaction), fx.params().decision_timeout_us());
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

    /// Starts a round of 3PC termination, waiting as long as a live node may take to respond.
    pub(super) fn collect_states(&mut self, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
        let Some(txn) = self.transactions.get_mut(&transaction) else { return };
        txn.inquiries = txn.inquiries.saturating_add(1);
        txn.termination.reports.clear();
        fx.note(Note::AskedPeers { transaction });
        txn.send_inquiries(transaction, fx);
        fx.set_timer(Timer::Collect(transaction), fx.params().inquiry_us);
    }

    /// Ends a round of 3PC termination, treating nodes that have not responded as down.
    fn on_collect_timeout(&mut self, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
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
            return fx.set_timer(Timer::Inquire(transaction), fx.params().decision_timeout_us());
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
                fx.send(coordinator, Message::HaveCommitted { transaction });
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
}
