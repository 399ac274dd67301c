//! Transactions that begin at a participant, as in Gray and Lamport's cost analysis. It prepares without being asked,
//! and forwards the client's BEGIN to the coordinator as its YES vote.

use faultscope_core::collections::VecSet;
use faultscope_core::{Input, NodeId};

use super::Participant;
use super::transaction::ParticipantTransaction;
use crate::commit::message::{AccountChange, Decision, Message, NoVoteReason, State};
use crate::commit::note::Note;
use crate::commit::{Commit, NodeEffects, Rule, coordinator_id};

impl Participant {
    /// Handles the inputs that begin a transaction here, and returns any other.
    pub(super) fn intercept_begin(
        &mut self,
        input: Input<Commit>,
        fx: &mut NodeEffects<'_>,
    ) -> Option<Input<Commit>> {
        match input {
            Input::Message { body: begin @ Message::Begin { .. }, .. } => self.on_begin(begin, fx),
            other => return Some(other),
        }
        None
    }

    /// Handles a BEGIN sent directly by the client. A retry is answered if the transaction is decided, and
    /// forwarded again if it is prepared.
    fn on_begin(&mut self, begin: Message, fx: &mut NodeEffects<'_>) {
        let Message::Begin { transaction, open_from, ref parts, .. } = begin else { return };
        let Some(coordinator) = coordinator_id(fx.node_config()) else { return };
        self.forget_closed(transaction.client, open_from, fx.params());
        let outcome = |decision| Message::Outcome { transaction, decision, incarnation: 0 };
        match self.state(transaction) {
            Some(State::Committed) => fx.send(transaction.client, outcome(Decision::Commit)),
            Some(State::Aborted) => fx.send(transaction.client, outcome(Decision::Abort)),
            Some(state) => {
                if let Some(txn) = self.transactions.get_mut(&transaction) {
                    txn.begin = Some(begin);
                }
                if state == State::Prepared {
                    self.send_yes(transaction, fx);
                }
            }
            None if self.is_closed(transaction) && fx.params().is_enabled(Rule::StalePrepare) => {
                fx.note(Note::StalePrepare { transaction });
            }
            None => {
                let local_parts = parts.iter().filter(|part| part.participant == fx.id());
                let changes = local_parts
                    .map(|part| AccountChange { account: part.account, amount: part.amount })
                    .collect();
                let ids = parts.iter().map(|part| part.participant);
                let participants =
                    if fx.params().variant.shares_participant_list() { ids.collect() } else { VecSet::new() };
                let mut txn = ParticipantTransaction::working(coordinator, participants, changes);
                txn.begin = Some(begin);
                self.start_work(transaction, txn, fx);
            }
        }
    }

    /// Returns the recipient and message that replace `response`, if it is the vote on a transaction that began here.
    pub(super) fn vote_on_own_begin(
        &self,
        coordinator: NodeId,
        response: &Message,
    ) -> Option<(NodeId, Message)> {
        let begin = self.transactions.get(&response.transaction())?.begin.as_ref()?;
        match *response {
            Message::Yes { .. } => Some((coordinator, begin.clone())),
            // No other server knows of the transaction, unless this answers a PREPARE.
            Message::No { transaction, refusal } if refusal != NoVoteReason::AlreadyAborted => {
                let outcome = Message::Outcome { transaction, decision: Decision::Abort, incarnation: 0 };
                Some((transaction.client, outcome))
            }
            _ => None,
        }
    }
}
