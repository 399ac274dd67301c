//! The acceptor, which keeps one promise for all slots and persists its state before it responds.

use faultscope_core::NodeId;

use super::message::{Message, Vote};
use super::note::Note;
use super::{Ballot, BySlot, NodeEffects, Rule, Stable};

/// An acceptor's state.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Acceptor {
    /// The highest promised ballot, which covers all slots (persistent).
    pub promised: Option<Ballot>,
    /// The latest accepted proposal in each slot (persistent).
    pub accepted: BySlot<Vote>,
}

impl Acceptor {
    pub(super) fn boot(stable: Stable) -> Self {
        Self { promised: stable.promised, accepted: stable.accepted }
    }

    pub(super) fn on_message(&mut self, from: NodeId, body: Message, fx: &mut NodeEffects<'_>) {
        match body {
            Message::Prepare { ballot, from_slot } => self.on_prepare(from, ballot, from_slot, fx),
            Message::Accept { ballot, slot, entry } => self.on_accept(from, slot, Vote { ballot, entry }, fx),
            _ => {}
        }
    }

    /// Phase 1b: promises a ballot that is higher than all earlier ones. Duplicates are ignored.
    fn on_prepare(&mut self, from: NodeId, ballot: Ballot, from_slot: u64, fx: &mut NodeEffects<'_>) {
        match self.promised {
            Some(promised) if promised > ballot => reject(from, ballot, promised, fx),
            Some(promised) if promised == ballot => {}
            _ => {
                if fx.params().is_enabled(Rule::Phase1b) {
                    self.promised = Some(ballot);
                    self.persist(fx);
                }
                fx.note(Note::Promised { ballot });
                let accepted = self.accepted.iter_from(from_slot).map(|(slot, &vote)| (slot, vote)).collect();
                fx.send(from, Message::Promise { ballot, accepted });
            }
        }
    }

    /// Phase 2b: accepts the proposal unless a higher ballot was promised.
    fn on_accept(&mut self, from: NodeId, slot: u64, vote: Vote, fx: &mut NodeEffects<'_>) {
        let Vote { ballot, entry } = vote;
        if let Some(promised) = self.promised.filter(|&promised| promised > ballot)
            && fx.params().is_enabled(Rule::Phase2b)
        {
            return reject(from, ballot, promised, fx);
        }
        if self.accepted.get(slot) != Some(&vote) {
            self.promised = Some(ballot);
            self.accepted.insert(slot, vote);
            self.persist(fx);
            fx.note(Note::Accepted { slot, ballot });
        }
        for recipient in std::iter::once(from).chain(fx.params().learners()) {
            fx.send(recipient, Message::Accepted { ballot, slot, entry });
        }
    }

    fn persist(&self, fx: &mut NodeEffects<'_>) {
        if fx.params().is_enabled(Rule::StableStorage) {
            let (promised, accepted) = (self.promised, self.accepted.clone());
            fx.persist_forced(Stable { promised, accepted, ..Stable::default() });
        }
    }
}

fn reject(from: NodeId, ballot: Ballot, promised: Ballot, fx: &mut NodeEffects<'_>) {
    fx.note(Note::Refused { ballot, promised });
    if fx.params().is_enabled(Rule::Nack) {
        fx.send(from, Message::Nack { ballot, promised });
    }
}
