//! The failover manager, which monitors the primary, collects log positions and promotes a replacement.

use faultscope_core::{Input, NodeId};

use super::log::Position;
use super::message::{Command, Message, Reply, Timer};
use super::note::Note;
use super::{NodeEffects, Replication, Rule, Stable};

/// The manager's state.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Manager {
    /// The latest epoch started (durable).
    pub epoch: u32,
    /// The primary of that epoch (durable), or `None` during a failover.
    pub primary: Option<NodeId>,
    /// Whether the primary has acknowledged its promotion.
    pub is_confirmed: bool,
    /// The previous primary.
    pub old_primary: Option<NodeId>,
    /// Whether this is a planned handover, which excludes the previous primary as a candidate.
    pub is_handover: bool,
    /// The reported log positions, in order of arrival.
    pub positions: Vec<(NodeId, Position)>,
}

impl Manager {
    pub(super) fn boot(stable: &Stable, fx: &mut NodeEffects<'_>) -> Self {
        let is_new = stable.epoch == 0;
        let primary = if is_new { fx.params().servers().next() } else { stable.primary };
        let mut manager = Self {
            epoch: stable.epoch.max(1),
            primary,
            is_confirmed: is_new,
            old_primary: None,
            is_handover: false,
            positions: Vec::new(),
        };
        if primary.is_none() {
            manager.start_failover(false, fx);
        }
        fx.set_timer(Timer::Ping, fx.params().ping_us);
        fx.set_timer(Timer::Detect, fx.params().detect_us);
        manager
    }

    pub(super) fn handle(&mut self, input: Input<Replication>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Message { from, body: Message::Pong { epoch } } => self.on_pong(from, epoch, fx),
            Input::Message { from, body: Message::At { epoch, last } } => {
                self.on_position(from, epoch, last, fx);
            }
            Input::Timer(Timer::Ping) => self.ping(fx),
            Input::Timer(Timer::Detect) => self.on_detection_timeout(fx),
            Input::Timer(Timer::Demote) => {
                self.announce_primary(None, fx);
                fx.set_timer(Timer::Demote, fx.params().demote_us);
            }
            Input::Command { op, body: Command::Handover } => {
                if self.primary.is_some() {
                    self.start_failover(true, fx);
                }
                fx.reply(op, Reply::Begun);
            }
            Input::Command { op, .. } => fx.reply(op, Reply::WrongRole),
            Input::Message { .. } | Input::Timer(_) => {}
        }
    }

    /// Pings the primary, or repeats an unanswered promotion or position request.
    fn ping(&mut self, fx: &mut NodeEffects<'_>) {
        let epoch = self.epoch;
        match self.primary {
            Some(primary) if self.is_confirmed => fx.send(primary, Message::Ping { epoch }),
            Some(primary) => fx.send(primary, Message::Promote { epoch }),
            None => self.request_positions(fx),
        }
        fx.set_timer(Timer::Ping, fx.params().ping_us);
    }

    fn on_pong(&mut self, from: NodeId, epoch: u32, fx: &mut NodeEffects<'_>) {
        if self.primary == Some(from) && self.epoch == epoch {
            self.is_confirmed = true;
            fx.set_timer(Timer::Detect, fx.params().detect_us);
        }
    }

    fn on_detection_timeout(&mut self, fx: &mut NodeEffects<'_>) {
        if let Some(primary) = self.primary {
            fx.note(Note::Suspected { primary });
            self.start_failover(false, fx);
        }
        fx.set_timer(Timer::Detect, fx.params().detect_us);
    }

    /// Starts a failover. The new epoch is persisted before it is announced, so no epoch gets two primaries.
    fn start_failover(&mut self, is_handover: bool, fx: &mut NodeEffects<'_>) {
        self.epoch += u32::from(fx.params().is_enabled(Rule::Fence));
        self.old_primary = self.primary.take();
        self.is_confirmed = false;
        self.is_handover = is_handover;
        self.positions.clear();
        self.persist(fx);
        self.request_positions(fx);
    }

    fn persist(&self, fx: &mut NodeEffects<'_>) {
        fx.persist_forced(Stable { epoch: self.epoch, primary: self.primary, ..Stable::default() });
    }

    fn request_positions(&self, fx: &mut NodeEffects<'_>) {
        let has_answered = |server: NodeId| self.positions.iter().any(|(responder, _)| *responder == server);
        for server in fx.params().servers().filter(|&server| !has_answered(server)) {
            fx.send(server, Message::Ask { epoch: self.epoch });
        }
    }

    /// Records a log position. Once there are enough, promotes the most up-to-date server, breaking ties by
    /// lowest ID.
    fn on_position(&mut self, from: NodeId, epoch: u32, last: Position, fx: &mut NodeEffects<'_>) {
        let is_duplicate = self.positions.iter().any(|(responder, _)| *responder == from);
        let is_leaving = self.is_handover && self.old_primary == Some(from);
        if self.primary.is_some() || epoch != self.epoch || is_duplicate || is_leaving {
            return;
        }
        self.positions.push((from, last));
        let responses = self.positions.len();
        if responses < usize::from(fx.params().ask.min(fx.params().standbys).max(1)) {
            return;
        }
        let newest = self.positions.iter().copied().reduce(|best, other| {
            let is_newer = (other.1, best.0) > (best.1, other.0);
            if is_newer && fx.params().is_enabled(Rule::Newest) { other } else { best }
        });
        let Some((primary, _)) = newest else { return };
        self.primary = Some(primary);
        self.persist(fx);
        fx.note(Note::Chose { primary, epoch, asked: responses as u64 });
        fx.send(primary, Message::Promote { epoch });
        fx.set_timer(Timer::Detect, fx.params().detect_us);
        if fx.params().is_enabled(Rule::Fence) {
            self.announce_primary(None, fx);
        } else {
            // Like Redis Sentinel, demote the old primary only after a delay.
            self.announce_primary(self.old_primary, fx);
            fx.set_timer(Timer::Demote, fx.params().demote_us);
        }
    }

    fn announce_primary(&self, except: Option<NodeId>, fx: &mut NodeEffects<'_>) {
        let (epoch, primary) = (self.epoch, self.primary);
        for server in
            fx.params().servers().filter(|&server| Some(server) != primary && Some(server) != except)
        {
            fx.send(server, Message::Follow { epoch, primary });
        }
    }
}
