//! Cooperative termination (Bernstein, Hadzilacos and Goodman 1987, 7.4): when the coordinator does not respond,
//! uncertain participants query each other.
//!
//! A peer that has decided shares its decision, and one that has not voted aborts. If all responders are
//! uncertain, they block. 3PC's termination protocol uses the same queries.

use faultscope_core::collections::VecSet;
use faultscope_core::{Input, NodeId};

use super::Participant;
use super::transaction::{InquiryResponse, ParticipantTransaction};
use crate::commit::message::{Message, NoVoteReason, State, Timer, TransactionId};
use crate::commit::note::{DecisionReason, Note};
use crate::commit::{Commit, NodeEffects, Rule, Variant, commit_message, coordinator_id};

impl Participant {
    /// Handles the inputs that cooperative termination adds or changes, and returns any other.
    pub(super) fn intercept_cooperative(
        &mut self,
        input: Input<Commit>,
        fx: &mut NodeEffects<'_>,
    ) -> Option<Input<Commit>> {
        match input {
            Input::Message { from, body: Message::Inquiry { transaction, participants } } => {
                self.on_inquiry(from, transaction, participants, fx);
            }
            Input::Message { from, body: Message::StateReport { transaction, state, recovered } } => {
                self.on_report(from, transaction, state, recovered, fx);
            }
            Input::Timer(Timer::Inquire(transaction)) if self.is_uncertain(transaction) => {
                self.query_peers(transaction, fx);
            }
            other => return Some(other),
        }
        None
    }

    /// Starts a round of cooperative termination. Needing a second round means the participant is blocked.
    fn query_peers(&mut self, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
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

    /// Answers an uncertain peer or a recovering coordinator.
    fn on_inquiry(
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

    fn on_report(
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
        if fx.params().variant != Variant::Cooperative || !all_answered {
            return;
        }
        if !fx.params().is_enabled(Rule::PeersBlock) {
            // Deliberately flawed: the coordinator may have timed out and aborted.
            self.commit(transaction, DecisionReason::AllYes, fx);
        } else if !txn.blocked {
            txn.block(transaction, fx);
        }
    }
}

impl ParticipantTransaction {
    /// Returns the coordinator and the other participants.
    pub(super) fn other_nodes(&self, fx: &NodeEffects<'_>) -> Vec<NodeId> {
        let nodes = coordinator_id(fx.node_config()).into_iter().chain(self.participants.iter().copied());
        nodes.filter(|&node| node != fx.id()).collect()
    }

    pub(super) fn send_inquiries(&self, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
        let nodes = if fx.params().is_enabled(Rule::AskPeers) {
            self.other_nodes(fx)
        } else {
            vec![self.coordinator]
        };
        for node in nodes {
            fx.send(node, Message::Inquiry { transaction, participants: self.participants.clone() });
        }
    }
}
