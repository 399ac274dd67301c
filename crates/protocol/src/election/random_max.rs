//! A deliberately flawed election taken from a tutorial: each node broadcasts a random number and the highest
//! wins.

use faultscope_core::collections::VecMap;
use faultscope_core::{Input, NodeId};

use super::message::{Message, Timer};
use super::note::Note;
use super::{Election, NodeEffects, Rule};

/// A participant in the highest-random-number algorithm. Nothing is persisted.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct RandomMaxNode {
    /// This node's random number.
    pub number: u32,
    /// The peers' numbers received before the decision.
    pub heard: VecMap<NodeId, u32>,
    /// Whether the node has picked a leader and ignores further numbers.
    pub has_decided: bool,
    /// The leader, if known.
    pub leader: Option<NodeId>,
    /// Whether this node considers itself leader.
    pub leads: bool,
}

impl RandomMaxNode {
    /// Picks and broadcasts a new number, both on first boot and after a crash.
    pub(super) fn boot(fx: &mut NodeEffects<'_>) -> Self {
        let number = fx.choose("number", fx.params().numbers).saturating_add(1);
        fx.note(Note::Drew { number });
        let should_broadcast = fx.params().is_enabled(Rule::Draw);
        for peer in fx.params().peers(fx.id()).filter(|_| should_broadcast) {
            fx.send(peer, Message::Number { value: number });
        }
        fx.set_timer(Timer::Collect, fx.params().collect_us);
        Self { number, heard: VecMap::new(), has_decided: false, leader: None, leads: false }
    }

    pub(super) fn handle(&mut self, input: Input<Election>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Message { from, body: Message::Number { value } } => self.on_number(from, value, fx),
            Input::Message { body: Message::Heartbeat { leader, .. }, .. } if self.leader == Some(leader) => {
                fx.set_timer(Timer::Detect, fx.params().detect_us);
            }
            Input::Timer(Timer::Collect) => self.decide(fx),
            Input::Timer(Timer::Heartbeat) => self.send_heartbeats(fx),
            Input::Timer(Timer::Detect) => {
                if let Some(leader) = self.leader {
                    fx.note(Note::NobodyDraws { leader });
                }
            }
            Input::Message { .. } | Input::Timer(_) | Input::Command { .. } => {}
        }
    }

    fn on_number(&mut self, from: NodeId, value: u32, fx: &mut NodeEffects<'_>) {
        if self.has_decided {
            return;
        }
        self.heard.insert(from, value);
        if !fx.params().is_enabled(Rule::GreatestLeads) {
            self.compare_pairwise(from, value, fx);
        }
        if self.heard.len() >= usize::from(fx.params().participants.saturating_sub(1)) {
            self.decide(fx);
        }
    }

    /// Applies the flawed `isLeader = mine >= theirs`, which overwrites the result of earlier comparisons.
    fn compare_pairwise(&mut self, from: NodeId, value: u32, fx: &mut NodeEffects<'_>) {
        let leader = if self.number >= value { fx.id() } else { from };
        self.set_leader(leader, fx);
        fx.note(Note::Overwrote { leader });
    }

    /// Picks the leader from the numbers received so far.
    fn decide(&mut self, fx: &mut NodeEffects<'_>) {
        if self.has_decided {
            return;
        }
        self.has_decided = true;
        fx.cancel_timer(Timer::Collect);
        if fx.params().is_enabled(Rule::GreatestLeads) || self.leader.is_none() {
            let (leader, number) = self.highest_number(fx);
            self.set_leader(leader, fx);
            fx.note(Note::Compared { leader, number });
        }
        if self.leads {
            self.send_heartbeats(fx);
        } else {
            fx.set_timer(Timer::Detect, fx.params().detect_us);
        }
    }

    /// Returns the highest known number and its owner. Unless ties are broken by id, each tied node picks
    /// itself.
    fn highest_number(&self, fx: &NodeEffects<'_>) -> (NodeId, u32) {
        let own = (fx.id(), self.number);
        let by_id = fx.params().is_enabled(Rule::TiesById);
        let beats = |(id, number): (NodeId, u32), (best, best_number): (NodeId, u32)| {
            number > best_number || (by_id && number == best_number && id > best)
        };
        let others = self.heard.iter().map(|(id, number)| (*id, *number));
        others.fold(own, |best, other| if beats(other, best) { other } else { best })
    }

    fn set_leader(&mut self, leader: NodeId, fx: &NodeEffects<'_>) {
        self.leader = Some(leader);
        self.leads = leader == fx.id();
    }

    fn send_heartbeats(&self, fx: &mut NodeEffects<'_>) {
        let leader = fx.id();
        for peer in fx.params().peers(leader) {
            fx.send(peer, Message::Heartbeat { epoch: 1, leader });
        }
        fx.set_timer(Timer::Heartbeat, fx.params().heartbeat_us);
    }
}
