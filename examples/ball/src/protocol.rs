//! The protocol: a player holds the ball for a while and then throws it to the next.

use faultscope_core::{Effects, Input, Protocol, Uninhabited, params, rules};
use serde::Serialize;

/// A player's state, which is also its durable state.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub(super) struct Player {
    /// The sequence number of the last throw caught, used to discard duplicates.
    pub(super) caught: u64,
    /// Whether this player believes that it has the ball.
    pub(super) has_ball: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Message)]
pub(super) enum Message {
    /// A throw, with its sequence number.
    Ball { number: u64 },
    /// Acknowledges a throw.
    #[message(reply)]
    Ack { number: u64 },
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, faultscope_core::Timer)]
pub(super) struct Throw;

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Note)]
pub(super) enum Note {
    /// A player accepted a throw.
    #[note(decision, cites(Deduplicate))]
    Caught { number: u64 },
}

rules! {
    /// The rules that a run can disable.
    switchable {
        Retry = "retry",
        Deduplicate = "deduplicate",
    }
    descriptive {}
}

params! {
    /// The protocol's parameters.
    pub(super) struct Params for Rule {
        hold_us: u64 = 5_000,
        retry_timeout_us: u64 = 15_000,
    }
}

impl Protocol for Player {
    type Message = Message;
    type Timer = Throw;
    type Command = Uninhabited;
    type Reply = Uninhabited;
    type Note = Note;
    type Params = Params;
    type Stable = Self;

    fn boot(stable: Self, fx: &mut Effects<'_, Self>) -> Self {
        let is_first = stable.caught == 0 && fx.node_config().servers.first() == Some(&fx.id());
        let player = Self { has_ball: stable.has_ball || is_first, ..stable };
        if player.has_ball {
            fx.set_timer(Throw, fx.params().hold_us);
        }
        player
    }

    fn handle(&mut self, input: Input<Self>, fx: &mut Effects<'_, Self>) {
        match input {
            Input::Message { from, body: Message::Ball { number } } => {
                if number > self.caught || !fx.params().is_enabled(Rule::Deduplicate) {
                    *self = Self { caught: number, has_ball: true };
                    fx.persist_forced(self.clone());
                    fx.note(Note::Caught { number });
                    fx.set_timer(Throw, fx.params().hold_us);
                }
                fx.send(from, Message::Ack { number });
            }
            Input::Message { body: Message::Ack { number }, .. } if number == self.caught + 1 => {
                self.has_ball = false;
                fx.cancel_timer(Throw);
                fx.persist_lazily(self.clone());
            }
            Input::Message { .. } => {}
            Input::Timer(Throw) => {
                let servers = &fx.node_config().servers;
                let index = servers.iter().position(|&id| id == fx.id()).map_or(0, |index| index + 1);
                fx.send(servers[index % servers.len()], Message::Ball { number: self.caught + 1 });
                if fx.params().is_enabled(Rule::Retry) {
                    fx.set_timer(Throw, fx.params().retry_timeout_us);
                }
            }
            Input::Command { body, .. } => match body {},
        }
    }
}
