//! A protocol in which nodes send datagrams on a timer and count those that they receive.

use faultscope_core::{Effects, Input, Message, Protocol, Timer, Uninhabited};
use faultscope_lab::MessageKind;
use serde::Serialize;

/// The messages that a node sends on each timer tick.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub(super) enum SendPattern {
    /// A datagram to each other node.
    #[default]
    ToAll,
    /// A datagram to one randomly chosen node.
    ToOne,
}

/// Four message types, so that the space-time diagram uses four colours.
pub(super) static KINDS: [MessageKind; 4] =
    [kind("One", 1), kind("Two", 2), kind("Three", 5), kind("Four", 6)];

const fn kind(name: &'static str, color: u8) -> MessageKind {
    MessageKind { name, short: name, color_index: color }
}

/// The send pattern and the tick interval in microseconds.
pub(super) type Params = (SendPattern, u64);

/// A node that counts received datagrams and sums their serial numbers.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub(super) struct BenchNode {
    pub(super) received: u64,
    sum: u64,
}

/// A 16-byte payload.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub(super) struct Datagram {
    serial: u64,
    sum: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Timer)]
#[timer(name = "beat")]
pub(super) struct SendTimer;

impl Message for Datagram {
    fn name(&self) -> &'static str {
        KINDS[(self.serial % KINDS.len() as u64) as usize].name
    }
    fn is_reply(&self) -> bool {
        false
    }
}

impl Protocol for BenchNode {
    type Message = Datagram;
    type Timer = SendTimer;
    type Command = Uninhabited;
    type Reply = Uninhabited;
    type Note = Uninhabited;
    type Params = Params;
    type Stable = ();

    fn boot((): (), fx: &mut Effects<'_, Self>) -> Self {
        let after_us = fx.delay_us("first beat", 0..fx.params().1);
        fx.set_timer(SendTimer, after_us);
        Self { received: 0, sum: 0 }
    }

    fn handle(&mut self, input: Input<Self>, fx: &mut Effects<'_, Self>) {
        match input {
            Input::Message { body, .. } => {
                self.received += 1;
                self.sum = self.sum.wrapping_add(body.serial);
            }
            Input::Timer(SendTimer) => {
                fx.set_timer(SendTimer, fx.params().1);
                self.send_datagrams(fx);
            }
            Input::Command { body, .. } => match body {},
        }
    }
}

impl BenchNode {
    fn send_datagrams(&self, fx: &mut Effects<'_, Self>) {
        let datagram = Datagram { serial: self.received, sum: self.sum };
        match fx.params().0 {
            SendPattern::ToAll => {
                for peer in fx.node_config().peers() {
                    fx.send(peer, datagram);
                }
            }
            SendPattern::ToOne => {
                let servers = &fx.node_config().servers;
                let index = fx.choose("peer", servers.len() as u32);
                fx.send(servers[index as usize], datagram);
            }
        }
    }
}
