//! An attempt at the two generals problem, which Gray states in *Notes on Data Base Operating Systems* (1978).
//!
//! The first general sends a plan, and the two take turns to acknowledge the previous message. At an agreed time,
//! each attacks if he has received every message meant for him. Losing the last message makes its sender attack alone.
//!
//! Independent rounds repeat for ever, on a schedule that both read from their clocks, or start on command.
//! Nothing is stored on disk.

use faultscope_core::{Effects, Input, NodeId, Protocol, elapsed_us, params, signed_us};
use serde::Serialize;

pub use crate::stepping::Reply;

faultscope_core::rules! {
    /// The rule for attacking. Without it, a general attacks if he knows the plan.
    switchable { AwaitAll = "await-all", }
    descriptive {}
}

/// Returns the sender of a round's message number `index`, where the plan is 0.
pub const fn sender(index: u8) -> NodeId {
    NodeId::server(1 + index as u16 % 2)
}

params! {
    /// The parameters of a run.
    pub struct Params for Rule {
        /// The number of messages that follow the plan, below 255.
        acknowledgements: u8 = 3,
        /// The time that the schedule allows for each message.
        slot_us: u64 = 0,
        /// Whether rounds follow the schedule, rather than commands.
        is_automatic: bool = true,
    }
}

/// The number of slots between an attack and the next plan.
const IDLE_SLOTS: u64 = 2;

/// A message between the generals.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Message)]
pub enum Message {
    /// Proposes to attack at the end of a round.
    Plan {
        /// The sender's round.
        round: i64,
    },
    /// Acknowledges the previous message.
    #[message(reply)]
    Ack {
        /// The sender's round.
        round: i64,
        /// The acknowledgement's number, from 1.
        index: u8,
    },
}

impl Message {
    /// Returns the round and the message's index in it, which is 0 for the plan.
    pub const fn position(&self) -> (i64, u8) {
        match *self {
            Self::Plan { round } => (round, 0),
            Self::Ack { round, index } => (round, index),
        }
    }
}

/// A general's timers.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, faultscope_core::Timer)]
pub enum Timer {
    /// The first general sends the plan.
    Plan,
    /// The round ends, one slot after its last message is due.
    AttackTime,
}

/// A request from the user.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Command)]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Command {
    /// Starts a round now. Both generals need it at the same time, in place of their schedule.
    Start { round: u32 },
}

/// A trace event.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Note)]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Note {
    /// A general reached the time of the attack.
    #[note(decision, cites(AwaitAll))]
    Decided { round: i64, attacks: bool },
}

/// The state of a general.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct General {
    /// The current round. Round 1 starts when the clock reads 0.
    pub round: i64,
    /// How many messages of this round he has sent or received.
    pub exchanged: u8,
    /// Whether he attacked in the round that has ended, until the next exchange starts.
    pub attacked: Option<bool>,
}

impl General {
    fn start_round(&mut self, fx: &mut Effects<'_, Self>) {
        self.exchanged = 0;
        if !fx.params().is_automatic {
            self.round += 1;
            return;
        }
        let (now_us, slot_us) = (fx.now_us(), fx.params().slot_us.max(1));
        let round_us = signed_us((IDLE_SLOTS + u64::from(fx.params().acknowledgements) + 2) * slot_us);
        self.round = self.round.max(now_us.div_euclid(round_us)) + 1;
        fx.set_timer(Timer::AttackTime, elapsed_us(now_us, self.round.saturating_mul(round_us)));
        if fx.id() == sender(0) {
            fx.set_timer(Timer::Plan, IDLE_SLOTS * slot_us);
        }
    }

    fn send_plan(&mut self, fx: &mut Effects<'_, Self>) {
        fx.send(sender(1), Message::Plan { round: self.round });
        self.count_message();
    }

    fn on_message(&mut self, from: NodeId, message: &Message, fx: &mut Effects<'_, Self>) {
        if message.position() != (self.round, self.exchanged) {
            return;
        }
        self.count_message();
        if self.exchanged <= fx.params().acknowledgements {
            fx.send(from, Message::Ack { round: self.round, index: self.exchanged });
            self.count_message();
        }
    }

    fn count_message(&mut self) {
        self.exchanged += 1;
        self.attacked = None;
    }

    fn decide(&mut self, fx: &mut Effects<'_, Self>) {
        let awaits_all = fx.params().is_enabled(Rule::AwaitAll);
        let attacks = self.exchanged > if awaits_all { fx.params().acknowledgements } else { 0 };
        self.attacked = Some(attacks);
        fx.note(Note::Decided { round: self.round, attacks });
        self.start_round(fx);
    }
}

impl Protocol for General {
    type Message = Message;
    type Timer = Timer;
    type Command = Command;
    type Reply = Reply;
    type Note = Note;
    type Params = Params;
    type Stable = ();

    fn boot((): (), fx: &mut Effects<'_, Self>) -> Self {
        if !fx.params().is_automatic {
            return Self::default();
        }
        let mut general = Self { round: i64::MIN, ..Self::default() };
        general.start_round(fx);
        general
    }

    fn handle(&mut self, input: Input<Self>, fx: &mut Effects<'_, Self>) {
        match input {
            Input::Timer(Timer::Plan) => self.send_plan(fx),
            Input::Timer(Timer::AttackTime) => self.decide(fx),
            Input::Message { from, body } => self.on_message(from, &body, fx),
            Input::Command { op, .. } if fx.params().is_automatic => fx.reply(op, Reply::Ignored),
            Input::Command { op, body: Command::Start { round } } => {
                *self = Self { round: round.into(), ..Self::default() };
                let slots = u64::from(fx.params().acknowledgements) + 2;
                fx.set_timer(Timer::AttackTime, slots * fx.params().slot_us);
                if fx.id() == sender(0) {
                    self.send_plan(fx);
                }
                fx.reply(op, Reply::Accepted);
            }
        }
    }
}
