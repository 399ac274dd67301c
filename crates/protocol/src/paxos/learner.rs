//! The learner, which counts acceptances and queries the acceptors for any it missed (§2.3).

use faultscope_core::collections::VecMap;
use faultscope_core::{Input, NodeId};

use super::ballot::{Tally, Vote};
use super::message::{Message, Timer};
use super::note::Note;
use super::{ByInstance, NodeEffects, Paxos, Rule, Stable, reject_command};

/// A learner's state.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Learner {
    /// The chosen value and ballot of each instance (persistent).
    pub learned: ByInstance<Vote>,
    /// The acceptances received for undecided instances.
    pub open: VecMap<u64, Tally>,
}

impl Learner {
    pub(super) fn boot(stable: Stable) -> Self {
        Self { learned: stable.learned, open: VecMap::new() }
    }

    pub(super) fn handle(&mut self, input: Input<Paxos>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Message { from, body: Message::Accepted { instance, ballot, value } } => {
                self.on_accepted(from, instance, Vote { ballot, value }, fx);
            }
            Input::Timer(Timer::Query(instance)) => self.query_acceptors(instance, fx),
            Input::Command { op, .. } => reject_command(op, fx),
            Input::Message { .. } | Input::Timer(_) => {}
        }
    }

    fn on_accepted(&mut self, from: NodeId, instance: u64, vote: Vote, fx: &mut NodeEffects<'_>) {
        if self.learned.contains_key(&instance) {
            return;
        }
        if !self.open.contains_key(&instance) {
            fx.set_timer(Timer::Query(instance), fx.params().query_us);
        }
        if self.open.entry(instance).or_default().record(vote, from, fx.params()) {
            self.learn(instance, vote, fx);
        }
    }

    fn learn(&mut self, instance: u64, vote: Vote, fx: &mut NodeEffects<'_>) {
        self.open.remove(&instance);
        fx.cancel_timer(Timer::Query(instance));
        self.learned.insert(instance, vote);
        fx.persist_forced(Stable { learned: self.learned.clone(), ..Stable::default() });
        fx.note(Note::Learned { instance, ballot: vote.ballot, value: vote.value });
    }

    fn query_acceptors(&mut self, instance: u64, fx: &mut NodeEffects<'_>) {
        if !self.open.contains_key(&instance) || !fx.params().is_enabled(Rule::LearnerQuery) {
            return;
        }
        fx.note(Note::Asked { instance });
        for acceptor in fx.params().acceptors() {
            fx.send(acceptor, Message::Query { instance });
        }
        fx.set_timer(Timer::Query(instance), fx.params().query_us);
    }
}
