//! The participant of Paxos Commit, which sends its vote to the acceptors and may ask any of them for the outcome.
//! `coordinator/paxos.rs` describes the protocol.

use faultscope_core::collections::VecMap;
use faultscope_core::{Input, NodeId};

use super::{Participant, inquire};
use crate::commit::message::{Ballot, Message, NoVoteReason, State, Timer, TransactionId, Vote};
use crate::commit::{Commit, NodeEffects, Rule, acceptor_ids, coordinator_id};

impl Participant {
    /// Handles the inputs that Paxos Commit adds or changes, and returns any other.
    pub(super) fn intercept_paxos(
        &mut self,
        input: Input<Commit>,
        fx: &mut NodeEffects<'_>,
    ) -> Option<Input<Commit>> {
        match input {
            Input::Message { from, body: Message::Abort { transaction } } => {
                self.abort_and_acknowledge(from, transaction, fx);
            }
            Input::Timer(Timer::Inquire(transaction)) if self.is_uncertain(transaction) => {
                self.query_next_acceptor(transaction, fx);
            }
            other => return Some(other),
        }
        None
    }

    /// Proposes `message` to the acceptors if it is a vote, and otherwise sends it.
    pub(super) fn send_in_paxos(&self, to: NodeId, message: Message, fx: &mut NodeEffects<'_>) {
        match message {
            Message::Yes { transaction } | Message::Begin { transaction, .. } => {
                self.propose_vote(transaction, Vote::Yes, fx);
            }
            // This node may have voted YES before receiving ABORT, so NO could be a second value in ballot 0.
            Message::No { refusal: NoVoteReason::AlreadyAborted, .. } => {}
            Message::No { transaction, .. } => self.propose_vote(transaction, Vote::No, fx),
            other => fx.send(to, other),
        }
    }

    /// Proposes `vote` in ballot 0 to F + 1 acceptors. The rest are needed only if one of these fails.
    fn propose_vote(&self, transaction: TransactionId, vote: Vote, fx: &mut NodeEffects<'_>) {
        let Some(txn) = self.transactions.get(&transaction) else { return };
        let open_from = self.disk.open_from.get(&transaction.client).copied().unwrap_or(0);
        for acceptor in acceptor_ids(fx.node_config()).take(usize::from(fx.params().faults) + 1) {
            let values = VecMap::from([(fx.id(), vote)]);
            let participants = txn.participants.clone();
            let ballot = Ballot::default();
            if let (Some(begin), true) = (&txn.begin, coordinator_id(fx.node_config()) == Some(acceptor)) {
                fx.send(acceptor, begin.clone());
                continue;
            }
            fx.send(acceptor, Message::Phase2a { transaction, ballot, values, participants, open_from });
        }
    }

    /// Acknowledges an ABORT once it is durable, so that the acceptors can discard their state.
    fn abort_and_acknowledge(&mut self, from: NodeId, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
        if !fx.params().is_enabled(Rule::ObeyAbort) {
            return;
        }
        match self.state(transaction) {
            Some(State::Committed) => return,
            // The acknowledgement lets the acceptors forget the transaction, so no later PREPARE may start it.
            None if self.is_closed(transaction) && self.would_reopen(transaction) => {
                self.written = None;
                self.persist_forced(fx);
            }
            _ => self.on_abort(from, transaction, fx),
        }
        fx.send(from, Message::Aborted { transaction });
    }

    /// Queries the Paxos Commit acceptors round-robin, coordinator first, since any can lead. The participant
    /// counts as blocked after one full round.
    fn query_next_acceptor(&mut self, transaction: TransactionId, fx: &mut NodeEffects<'_>) {
        let Some(txn) = self.transactions.get_mut(&transaction) else { return };
        let leaders = 2 * u32::from(fx.params().faults) + 1;
        let index = txn.inquiries % leaders;
        txn.inquiries = txn.inquiries.saturating_add(1);
        if txn.inquiries > leaders {
            txn.block(transaction, fx);
        }
        let leader = acceptor_ids(fx.node_config()).nth(index as usize).unwrap_or(txn.coordinator);
        inquire(transaction, leader, txn, fx);
    }
}
