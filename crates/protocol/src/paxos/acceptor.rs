//! The acceptor, which persists each promise and acceptance before it responds (§2.2).

use faultscope_core::{Input, NodeId};
use serde::Serialize;

use super::ballot::{Ballot, Vote};
use super::message::Message;
use super::note::Note;
use super::{ByInstance, NodeEffects, Paxos, Rule, Stable, reject_command};

/// An acceptor's state for one instance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct InstanceState {
    /// The highest promised ballot. Lower ballots are rejected.
    pub promised: Ballot,
    /// The accepted proposal with the highest ballot.
    pub accepted: Option<Vote>,
}

/// An acceptor's state.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Acceptor {
    /// The promise and accepted proposal of each instance (persistent).
    pub slots: ByInstance<InstanceState>,
}

impl Acceptor {
    pub(super) fn boot(stable: Stable) -> Self {
        Self { slots: stable.slots }
    }

    pub(super) fn handle(&mut self, input: Input<Paxos>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Message { from, body: Message::Prepare { instance, ballot } } => {
                self.on_prepare(from, instance, ballot, fx);
            }
            Input::Message { from, body: Message::Accept { instance, ballot, value } } => {
                self.on_accept(from, instance, Vote { ballot, value }, fx);
            }
            Input::Message { from, body: Message::Query { instance } } => self.on_query(from, instance, fx),
            Input::Command { op, .. } => reject_command(op, fx),
            Input::Message { .. } | Input::Timer(_) => {}
        }
    }

    /// Phase 1b: promises a ballot that is higher than all earlier ones. Duplicates are ignored.
    fn on_prepare(&mut self, from: NodeId, instance: u64, ballot: Ballot, fx: &mut NodeEffects<'_>) {
        let slot = self.slots.get(&instance).copied();
        match slot.map(|slot| slot.promised) {
            Some(promised) if promised > ballot => reject(from, instance, ballot, promised, fx),
            Some(promised) if promised == ballot => {}
            _ => {
                let accepted = slot.and_then(|slot| slot.accepted);
                if fx.params().is_enabled(Rule::Phase1b) {
                    self.slots.insert(instance, InstanceState { promised: ballot, accepted });
                    if fx.params().is_enabled(Rule::SavePromise) {
                        self.persist(fx);
                    }
                }
                fx.note(Note::Promised { instance, ballot, accepted });
                fx.send(from, Message::Promise { instance, ballot, accepted });
            }
        }
    }

    /// Phase 2b: accepts the proposal unless a higher ballot was promised.
    fn on_accept(&mut self, from: NodeId, instance: u64, vote: Vote, fx: &mut NodeEffects<'_>) {
        let Vote { ballot, value } = vote;
        let slot = self.slots.get(&instance).copied();
        if let Some(InstanceState { promised, .. }) = slot.filter(|slot| slot.promised > ballot)
            && fx.params().is_enabled(Rule::Phase2b)
        {
            return reject(from, instance, ballot, promised, fx);
        }
        if slot.is_none_or(|slot| slot.accepted != Some(vote)) {
            // Accepting implies a promise, because this ballot's Prepare may never have arrived.
            let promised = match slot {
                Some(slot) if !fx.params().is_enabled(Rule::RaisePromise) => slot.promised,
                _ => ballot,
            };
            self.slots.insert(instance, InstanceState { promised, accepted: Some(vote) });
            self.persist(fx);
            fx.note(Note::Accepted { instance, ballot, value });
        }
        let recipients = std::iter::once(from).chain(fx.params().learners());
        for recipient in recipients.collect::<Vec<_>>() {
            fx.send(recipient, Message::Accepted { instance, ballot, value });
        }
    }

    fn on_query(&self, from: NodeId, instance: u64, fx: &mut NodeEffects<'_>) {
        if let Some(Vote { ballot, value }) = self.slots.get(&instance).and_then(|slot| slot.accepted) {
            fx.send(from, Message::Accepted { instance, ballot, value });
        }
    }

    /// Saves the slots with a forced write, so that a crash can lose only unacknowledged state.
    fn persist(&self, fx: &mut NodeEffects<'_>) {
        if fx.params().is_enabled(Rule::StableStorage) {
            fx.persist_forced(Stable { slots: self.slots.clone(), ..Stable::default() });
        }
    }
}

fn reject(from: NodeId, instance: u64, ballot: Ballot, promised: Ballot, fx: &mut NodeEffects<'_>) {
    fx.note(Note::Refused { instance, ballot, promised });
    if fx.params().is_enabled(Rule::Nack) {
        fx.send(from, Message::Nack { instance, ballot, promised });
    }
}
