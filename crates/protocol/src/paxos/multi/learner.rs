//! The learner, which counts acceptances and fetches missed entries from the proposers.

use faultscope_core::collections::{VecMap, VecSet};
use faultscope_core::{Input, NodeId};

use super::message::{Entry, Message, Timer, Vote};
use super::note::Note;
use super::{LogReplica, MultiPaxosNode, NodeEffects, Rule, Stable};

/// A learner's state.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Learner {
    /// The learned log and the state derived from it.
    pub replica: LogReplica,
    /// The votes received for undecided slots, each with its acceptors.
    pub open: VecMap<u64, VecMap<Vote, VecSet<NodeId>>>,
    /// The highest slot known to be chosen.
    pub highest_chosen_slot: u64,
}

impl Learner {
    pub(super) fn boot(stable: Stable) -> Self {
        Self { replica: LogReplica::new(stable.log), open: VecMap::new(), highest_chosen_slot: 0 }
    }

    pub(super) fn handle(&mut self, input: Input<MultiPaxosNode>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Message { from, body: Message::Accepted { ballot, slot, entry } } => {
                self.on_accepted(from, slot, Vote { ballot, entry }, fx);
            }
            Input::Message { body: Message::Chosen { slot, entry }, .. } => self.learn(slot, entry, fx),
            Input::Message { body: Message::Alive { first_unchosen_slot }, .. } => {
                self.observe_chosen_slot(first_unchosen_slot.saturating_sub(1), fx);
            }
            Input::Timer(Timer::CatchUp) => self.catch_up(fx),
            Input::Message { .. } | Input::Timer(_) | Input::Command { .. } => {}
        }
    }

    fn on_accepted(&mut self, from: NodeId, slot: u64, vote: Vote, fx: &mut NodeEffects<'_>) {
        if self.replica.log.contains(slot) {
            return;
        }
        let acceptors = self.open.entry(slot).or_default().entry(vote).or_default();
        acceptors.insert(from);
        if fx.params().is_chosen(acceptors.len()) {
            self.learn(slot, vote.entry, fx);
        }
    }

    fn learn(&mut self, slot: u64, entry: Entry, fx: &mut NodeEffects<'_>) {
        self.open.remove(&slot);
        if self.replica.learn(slot, entry) {
            if self.replica.is_write_due() {
                fx.persist_lazily(Stable { log: self.replica.journal.clone(), ..Stable::default() });
            }
            fx.note(Note::Learned { slot, entry });
        }
        self.observe_chosen_slot(slot, fx);
    }

    /// Records that `slot` is chosen, and schedules a catch-up if that reveals a gap.
    fn observe_chosen_slot(&mut self, slot: u64, fx: &mut NodeEffects<'_>) {
        let had_gap = self.has_gap();
        self.highest_chosen_slot = self.highest_chosen_slot.max(slot);
        if self.has_gap() && !had_gap {
            fx.set_timer(Timer::CatchUp, fx.params().query_us);
        }
    }

    fn has_gap(&self) -> bool {
        self.replica.first_unchosen_slot <= self.highest_chosen_slot
    }

    fn catch_up(&mut self, fx: &mut NodeEffects<'_>) {
        if !self.has_gap() || !fx.params().is_enabled(Rule::CatchUp) {
            return;
        }
        let slot = self.replica.first_unchosen_slot;
        fx.note(Note::Asked { slot });
        for proposer in fx.params().proposers() {
            fx.send(proposer, Message::Fetch { slot });
        }
        fx.set_timer(Timer::CatchUp, fx.params().query_us);
    }
}
