//! Faults of single messages and steps, aimed at rare behaviour.
//!
//! A step is hit with a probability that falls with the number of recent steps like it. A vote is then as likely a
//! target as all heartbeats together. Mallory (Meng et al., CCS 2023) likewise prefers faults that lead to new
//! behaviour. As in PCT (Burckhardt et al., ASPLOS 2010), a run departs from its usual schedule at only a few points,
//! where it postpones a message until much else has happened.

use std::ops::Range;

use faultscope_core::NodeId;
use faultscope_lab::coding_task::{ProbeKind, RoleChange};
use faultscope_lab::random_stream::RandomStream;
use faultscope_sim::{Action, MessageId, StepKind};

use super::Adversary;
use super::traffic::Event;
use crate::FaultLevel;

/// The longest delay that is drawn in advance, in microseconds.
const MAX_DELAY_US: u64 = 1_500_000;
/// The time after which a held message no longer waits for a telling moment, in microseconds.
const HOLD_US: u64 = 3_000_000;
/// The time that a quick restart takes, in microseconds. Two starts must differ on a clock of milliseconds.
const RESTART_US: Range<u64> = 1_000..6_000;

#[derive(Clone, Copy)]
enum Fault {
    Drop,
    Delay,
    Hold,
    Restart,
}

/// The faults that a run applies to single steps, and the messages that it holds.
#[derive(Default)]
pub(super) struct Interference {
    /// The faults to choose from. If there are none, no step is hit.
    faults: Vec<Fault>,
    /// One in this many steps with a new behaviour is hit.
    spacing: u64,
    /// Whether servers restart after [fragile](Event::fragile_repeats) steps, and after late messages.
    has_aimed_restarts: bool,
    /// While rare messages are sought, the recipient and name of each so far. Only the first such message may be held,
    /// so that a repetition overtakes it.
    pub(super) late_kinds: Option<Vec<(NodeId, &'static str)>>,
    /// The held messages, and the time since which each is held, in microseconds.
    held: Vec<(MessageId, u64)>,
    /// Its own random numbers, if those of the round must not depend on the number of steps.
    pub(super) draws: Option<RandomStream>,
}

impl Adversary<'_> {
    /// Begins to hit one in so many steps with a new behaviour. Each run uses only some kinds of fault, because one
    /// can hide the effect of another (Groce et al., ISSTA 2012).
    pub(super) fn begin_interference(&mut self, spacing: Range<u64>) {
        use Fault::{Delay, Drop, Hold, Restart};
        let all = [Drop, Delay, Hold, Restart, Restart, Restart];
        let allowed = if self.level == FaultLevel::Crashes { &all } else { &all[..3] };
        let chosen: Vec<Fault> = allowed.iter().copied().filter(|_| self.draws.one_in(2)).collect();
        self.interference.faults = if chosen.is_empty() { allowed.to_vec() } else { chosen };
        self.interference.spacing = self.draws.log_uniform(spacing);
        self.interference.has_aimed_restarts = self.level == FaultLevel::Crashes && self.draws.one_in(3);
    }

    pub(super) fn end_interference(&mut self) {
        self.interference.faults.clear();
        self.release(&|_| true);
    }

    /// Reacts to a step. The resulting actions follow it.
    pub(super) fn interfere(&mut self, event: &Event) {
        let round_draws = self.interference.draws.take().map(|own| std::mem::replace(&mut self.draws, own));
        self.deliver_held(&|_, since_us| event.at_us >= since_us + HOLD_US);
        self.hold_rare(event);
        match event.node.filter(|_| !self.contenders.is_empty()) {
            Some(node) => self.stall(node, event),
            None => self.react(event),
        }
        self.interference.draws = round_draws.map(|draws| std::mem::replace(&mut self.draws, draws));
    }

    fn hold_rare(&mut self, event: &Event) {
        for &(message, name) in event.rare.iter().filter(|_| event.role_change != Some(RoleChange::Campaign))
        {
            let Some(kinds) = &mut self.interference.late_kinds else { return };
            if !kinds.contains(&(message.to, name)) {
                kinds.push((message.to, name));
                if self.draws.in_range(0..4) < if event.is_answer { 1 } else { 3 } {
                    self.hold(message);
                }
            }
        }
    }

    fn react(&mut self, event: &Event) {
        let Some(node) = event.node.filter(|_| !self.interference.faults.is_empty()) else { return };
        // A late message is most easily mistaken for a current one when its recipient has begun something new.
        let begins_anew =
            event.role_change == Some(RoleChange::Campaign) || event.is_request && !self.has_leader;
        if (begins_anew || event.kind == StepKind::Restart) && !self.draws.one_in(3) {
            self.release(&|message| message.to == node);
        }
        if event.kind == StepKind::Restart && !self.has_leader && self.draws.one_in(2) {
            let kind = self.draws.choose(&ProbeKind::ALL).unwrap_or(ProbeKind::Update);
            let item = self.current_item();
            if let Some(request) = self.command(node, item, kind) {
                self.schedule(0, request);
            }
        }
        if self.interference.has_aimed_restarts {
            if event.fragile_repeats.is_some_and(|repeats| self.draws.one_in(1 + repeats)) {
                self.restart(node);
            } else if event.is_late && self.draws.one_in(8) {
                // What the message has caused should be durable by then.
                self.restart_after(self.round_trip_us / 8, node);
            }
        }
        if event.repeats.is_some_and(|repeats| self.draws.one_in(self.interference.spacing * repeats)) {
            self.hit(node, &event.sent);
        }
    }

    fn hit(&mut self, node: NodeId, sent: &[MessageId]) {
        let messages =
            if self.draws.one_in(2) { sent.to_vec() } else { Vec::from_iter(self.draws.choose(sent)) };
        match self.draws.choose(&self.interference.faults) {
            Some(Fault::Drop) => messages.into_iter().for_each(|message| self.drop_or_hold(message)),
            Some(Fault::Hold) => messages.into_iter().for_each(|message| self.hold(message)),
            Some(Fault::Delay) => {
                let by_us = self.draws.log_uniform((self.round_trip_us / 3).min(MAX_DELAY_US)..MAX_DELAY_US);
                for message in messages {
                    self.schedule(0, Action::Delay { message, by_us });
                }
            }
            Some(Fault::Restart) => self.restart(node),
            None => {}
        }
    }

    /// Drops a message between servers. The links to services are reliable, so any other is held.
    pub(super) fn drop_or_hold(&mut self, message: MessageId) {
        match self.is_between_servers(message) {
            true => self.schedule(0, Action::Drop(message)),
            false => self.hold(message),
        }
    }

    /// Holds a message that has just been sent, unless a partition is about to drop it.
    pub(super) fn hold(&mut self, message: MessageId) {
        let is_held = self.interference.held.iter().any(|(held, _)| *held == message);
        if !is_held && !self.execution.run.head().world.is_partitioned(message.from, message.to) {
            self.schedule(0, Action::Hold(message));
            self.interference.held.push((message, self.now_us));
        }
    }

    /// Drops the held messages between servers.
    pub(super) fn drop_held(&mut self) {
        for (message, since_us) in std::mem::take(&mut self.interference.held) {
            match self.is_between_servers(message) {
                true => self.schedule(0, Action::Drop(message)),
                false => self.interference.held.push((message, since_us)),
            }
        }
    }

    pub(super) fn holds_message_to(&self, node: NodeId) -> bool {
        self.interference.held.iter().any(|(message, _)| message.to == node)
    }

    /// Delivers the held messages that `is_due`, even across a partition that began after they were sent.
    pub(super) fn release(&mut self, is_due: &dyn Fn(MessageId) -> bool) {
        self.deliver_held(&|message, _| is_due(message));
    }

    fn deliver_held(&mut self, is_due: &dyn Fn(MessageId, u64) -> bool) {
        for (message, since_us) in std::mem::take(&mut self.interference.held) {
            match is_due(message, since_us) {
                true => self.schedule(0, Action::Deliver(message)),
                false => self.interference.held.push((message, since_us)),
            }
        }
    }

    /// Crashes a server and soon restarts it, unless it is restarting already.
    pub(super) fn restart(&mut self, node: NodeId) {
        self.restart_after(0, node);
    }

    fn restart_after(&mut self, delay_us: u64, node: NodeId) {
        let is_restarting = self.pending_actions().iter().any(|it| it.action == Action::Restart(node));
        if self.servers.contains(&node) && !is_restarting {
            let down_us = self.draws.in_range(RESTART_US);
            self.schedule(delay_us, Action::crash(node));
            self.schedule(delay_us + down_us, Action::Restart(node));
        }
    }
}
