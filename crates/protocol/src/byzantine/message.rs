//! The generals' messages, commands and replies.

use faultscope_core::{NodeId, Shaped};
use serde::Serialize;

/// The value to agree on.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
#[serde(rename_all = "kebab-case")]
pub enum Order {
    /// Attack.
    Attack,
    /// Retreat, which also stands in for a missing message and breaks a tie.
    #[default]
    Retreat,
}

impl Order {
    /// Both orders.
    pub const ALL: [Self; 2] = [Self::Attack, Self::Retreat];

    /// Returns the order's name in commands and traces.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Attack => "attack",
            Self::Retreat => "retreat",
        }
    }
}

/// Identifies one execution of the algorithm. The paper assumes that all know its start, so no traitor alters this.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
pub struct InstanceId {
    /// The commander's count of its orders, from 1.
    pub number: u64,
    /// The start of the first round, in microseconds on the commander's clock.
    pub start_us: i64,
}

impl InstanceId {
    /// Returns whether this replaces `other`. Either field suffices, as a lost disk or a clock fault sets one back.
    pub const fn supersedes(self, other: Self) -> bool {
        self.number > other.number || self.start_us > other.start_us
    }
}

/// A claim about what the commander ordered.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
pub struct Report {
    /// The instance that it belongs to.
    pub instance: InstanceId,
    /// The alleged order.
    pub order: Order,
    /// The generals that passed it on, and in SM(m) signed it, from the commander to the sender. Its length is the round.
    pub path: Vec<NodeId>,
    /// Whether a signature is invalid, because a traitor changed what a loyal general had signed. Never set in OM(m).
    pub is_forged: bool,
}

/// A message between generals.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Message)]
pub enum Message {
    /// The commander's message to a lieutenant.
    Order(Report),
    /// A lieutenant's account of a message that it received.
    Relay(Report),
}

impl Message {
    /// Returns the message's content.
    pub const fn report(&self) -> &Report {
        let (Self::Order(report) | Self::Relay(report)) = self;
        report
    }
}

/// What a traitor tells one lieutenant.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Shaped)]
#[serde(rename_all = "kebab-case")]
pub enum Tactic {
    /// The order that it was given.
    #[default]
    Truth,
    /// No message.
    Nothing,
    /// This order, whatever it was given.
    #[serde(untagged)]
    Say(Order),
}

impl Tactic {
    /// All tactics.
    pub const ALL: [Self; 4] =
        [Self::Say(Order::Attack), Self::Say(Order::Retreat), Self::Nothing, Self::Truth];

    /// Returns what is sent in place of `order`.
    pub const fn apply(self, order: Order) -> Option<Order> {
        match self {
            Self::Truth => Some(order),
            Self::Nothing => None,
            Self::Say(other) => Some(other),
        }
    }
}

/// An operation that the user submits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Command)]
pub enum Command {
    /// Makes the commander give this order, after any running instance. Automatic orders then stop.
    Order(Order),
    /// Sets what a traitor tells one lieutenant from now on. Its other tactics stop changing.
    Tell(NodeId, Tactic),
    /// Makes a traitor choose a random tactic for each message.
    Randomize,
}

/// The response to a [`Command`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Reply)]
pub enum Reply {
    /// The command was accepted.
    #[reply(ok)]
    Done,
    /// Only the commander gives orders.
    #[reply(fail)]
    NotCommander,
    /// Only a traitor has tactics.
    #[reply(fail)]
    NotTraitor,
    /// Messages go only to other lieutenants.
    #[reply(fail)]
    NotRecipient,
}
