//! The Chang–Roberts algorithm. Ids travel one way around a ring, each node discards ids smaller than its
//! own, and the node whose id returns becomes leader.

use faultscope_core::{Input, NodeId};

use super::message::{Message, Timer};
use super::note::Note;
use super::{Election, NodeEffects, RingOrder, Rule, Stable, StartMode};

/// The exclusive upper bound of the random part of a ring id.
const RANDOM_ID_BOUND: u64 = 10_000;
/// The multiplier that frees the low digits of a random id for the node number, which makes ids unique.
const NODE_NUMBER_RADIX: u32 = 1_000;

/// A participant in the ring algorithm.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Ring {
    /// The id that the node competes with. The largest id on the ring wins.
    pub id: u32,
    /// The latest known epoch.
    pub epoch: u32,
    /// Whether the node has sent its own id or forwarded a larger one in this epoch.
    pub takes_part: bool,
    /// The leader, if known.
    pub leader: Option<NodeId>,
    /// Whether this node considers itself leader.
    pub leads: bool,
}

impl Ring {
    pub(super) fn boot(stable: &Stable, fx: &mut NodeEffects<'_>) -> Self {
        let id = stable.ring_id.unwrap_or_else(|| initial_ring_id(fx));
        let epoch = stable.epoch.unwrap_or(0);
        let mut ring = Self { id, epoch, takes_part: false, leader: None, leads: false };
        ring.persist(fx);
        if stable.epoch.is_none() && fx.params().start == StartMode::Elect {
            ring.start_election(fx);
        }
        ring
    }

    pub(super) fn handle(&mut self, input: Input<Election>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Message { body: Message::Election { epoch, id }, .. } => self.on_election(epoch, id, fx),
            Input::Message { body: Message::Elected { epoch, id, leader }, .. } => {
                self.on_elected(epoch, id, leader, fx);
            }
            Input::Message { body: Message::Heartbeat { epoch, leader }, .. } => {
                self.on_heartbeat(epoch, leader, fx);
            }
            Input::Timer(Timer::Heartbeat) if self.leads => self.send_heartbeat(fx),
            Input::Timer(Timer::Detect) => {
                if let Some(leader) = self.leader {
                    fx.note(Note::Silent { leader });
                }
                if fx.params().is_enabled(Rule::LeaderSilent) {
                    self.start_election(fx);
                }
            }
            Input::Message { .. } | Input::Timer(_) | Input::Command { .. } => {}
        }
    }

    pub(super) fn start_election(&mut self, fx: &mut NodeEffects<'_>) {
        self.enter_epoch(self.epoch.saturating_add(1), fx);
        self.send_own_id(fx);
    }

    fn persist(&self, fx: &mut NodeEffects<'_>) {
        fx.persist_lazily(Stable { epoch: Some(self.epoch), ring_id: Some(self.id), ..Stable::default() });
    }

    fn enter_epoch(&mut self, epoch: u32, fx: &mut NodeEffects<'_>) {
        self.epoch = epoch;
        self.takes_part = false;
        self.leader = None;
        self.leads = false;
        self.persist(fx);
        fx.cancel_timer(Timer::Detect);
        fx.cancel_timer(Timer::Heartbeat);
    }

    fn send_own_id(&mut self, fx: &mut NodeEffects<'_>) {
        self.takes_part = true;
        fx.note(Note::StartedRing { epoch: self.epoch, id: self.id });
        if fx.params().is_enabled(Rule::RingStart) {
            send_to_successor(Message::Election { epoch: self.epoch, id: self.id }, fx);
        }
    }

    fn on_election(&mut self, epoch: u32, id: u32, fx: &mut NodeEffects<'_>) {
        if epoch < self.epoch {
            return;
        }
        if epoch > self.epoch {
            self.enter_epoch(epoch, fx);
        }
        if id == self.id {
            self.become_leader(fx);
        } else if id > self.id || !fx.params().is_enabled(Rule::RingSwallow) {
            self.takes_part = true;
            fx.note(Note::Passed { id });
            if fx.params().is_enabled(Rule::RingPass) {
                send_to_successor(Message::Election { epoch, id }, fx);
            }
        } else {
            fx.note(Note::Swallowed { id });
            if !self.takes_part {
                self.send_own_id(fx);
            }
        }
    }

    fn become_leader(&mut self, fx: &mut NodeEffects<'_>) {
        if self.leads || !fx.params().is_enabled(Rule::RingWon) {
            return;
        }
        self.leads = true;
        self.leader = Some(fx.id());
        fx.note(Note::CameAround { id: self.id });
        send_to_successor(Message::Elected { epoch: self.epoch, id: self.id, leader: fx.id() }, fx);
        fx.set_timer(Timer::Heartbeat, fx.params().heartbeat_us);
    }

    fn on_elected(&mut self, epoch: u32, id: u32, leader: NodeId, fx: &mut NodeEffects<'_>) {
        if epoch < self.epoch || leader == fx.id() {
            return;
        }
        if epoch > self.epoch {
            self.enter_epoch(epoch, fx);
        }
        if fx.params().is_enabled(Rule::NewLeader) {
            self.leader = Some(leader);
            fx.note(Note::Follows { leader, epoch });
            fx.set_timer(Timer::Detect, fx.params().detect_us);
        }
        send_to_successor(Message::Elected { epoch, id, leader }, fx);
    }

    fn on_heartbeat(&self, epoch: u32, leader: NodeId, fx: &mut NodeEffects<'_>) {
        if epoch == self.epoch && self.leader == Some(leader) && leader != fx.id() {
            fx.set_timer(Timer::Detect, fx.params().detect_us);
            send_to_successor(Message::Heartbeat { epoch, leader }, fx);
        }
    }

    fn send_heartbeat(&self, fx: &mut NodeEffects<'_>) {
        send_to_successor(Message::Heartbeat { epoch: self.epoch, leader: fx.id() }, fx);
        fx.set_timer(Timer::Heartbeat, fx.params().heartbeat_us);
    }
}

fn send_to_successor(body: Message, fx: &mut NodeEffects<'_>) {
    let id = fx.id();
    let next =
        fx.params().participants().find(|other| *other > id).or_else(|| fx.params().participants().next());
    if let Some(next) = next {
        fx.send(next, body);
    }
}

/// Returns the ring id for a node's first boot. A random id is drawn with `delay_us` rather than `choose`, so
/// that the state-space search does not enumerate every arrangement.
fn initial_ring_id(fx: &mut NodeEffects<'_>) -> u32 {
    let number = u32::from(fx.id().number());
    match fx.params().order {
        _ if !fx.params().ids.is_empty() => fx.params().id_of(fx.id()),
        RingOrder::Ascending => number,
        RingOrder::Descending => u32::from(fx.params().participants).saturating_sub(number).saturating_add(1),
        RingOrder::Random => {
            let random_part = u32::try_from(fx.delay_us("ring id", 1..RANDOM_ID_BOUND)).unwrap_or(0);
            random_part.saturating_mul(NODE_NUMBER_RADIX).saturating_add(number % NODE_NUMBER_RADIX)
        }
    }
}
