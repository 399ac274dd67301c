//! A branch's application state, the events that change it, and its checkpoints.

use faultscope_core::NodeId;
use faultscope_core::collections::VecMap;

use super::OPENING_BALANCE;
use super::message::Order;

/// The cumulative amounts exchanged with one other branch.
///
/// Messages carry the running total, so a later message makes up for a lost one and duplicates are harmless.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct TransferTotals {
    /// The total sent to the peer.
    pub sent: u32,
    /// The total received from the peer.
    pub received: u32,
}

/// The last order that a branch processed for a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct ProcessedOrder {
    /// The client's order number.
    pub number: u32,
    /// Whether the order succeeded, which requires sufficient funds.
    pub is_done: bool,
}

/// The application state that a rollback reverts.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Account {
    /// The current balance.
    pub balance: u32,
    /// The total cash withdrawn by clients.
    pub paid_out: u32,
    /// The totals exchanged with each other branch.
    pub links: VecMap<NodeId, TransferTotals>,
    /// The last processed order of each client.
    pub served: VecMap<NodeId, ProcessedOrder>,
}

/// A change to an account. Applying the same events in the same order yields the same account.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[expect(missing_docs, reason = "the variant docs cover the fields")]
pub enum Event {
    /// A client's order.
    Order { client: NodeId, number: u32, order: Order },
    /// A transfer received from another branch.
    Money { from: NodeId, amount: u32 },
}

impl Account {
    pub(super) fn new(peers: impl Iterator<Item = NodeId>) -> Self {
        Self {
            balance: OPENING_BALANCE,
            links: peers.map(|peer| (peer, TransferTotals::default())).collect(),
            ..Self::default()
        }
    }

    /// Applies an event to the account.
    pub fn apply(&mut self, event: Event) {
        match event {
            Event::Money { from, amount } => {
                self.links.entry(from).or_default().received += amount;
                self.balance += amount;
            }
            Event::Order { client, number, order } => {
                let is_done = self.execute(order);
                self.served.insert(client, ProcessedOrder { number, is_done });
            }
        }
    }

    fn execute(&mut self, order: Order) -> bool {
        let Some(remaining) = self.balance.checked_sub(order.amount()) else { return false };
        match order {
            Order::Transfer { to, amount, .. } => match self.links.get_mut(&to) {
                Some(link) => link.sent += amount,
                None => return false,
            },
            Order::Withdraw { amount, .. } => self.paid_out += amount,
        }
        self.balance = remaining;
        true
    }

    /// Returns the totals exchanged with `peer`.
    pub fn link(&self, peer: NodeId) -> TransferTotals {
        self.links.get(&peer).copied().unwrap_or_default()
    }
}

/// A saved state of one branch.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Checkpoint {
    /// The sequence number, starting at 1. All parts of a coordinated checkpoint share it.
    pub number: u32,
    /// The account when the checkpoint was taken.
    pub account: Account,
    /// The amounts in flight to this branch, by sender. Only the marker protocol records them.
    pub channels: VecMap<NodeId, u32>,
}

impl Checkpoint {
    /// Returns the account to resume from, with the recorded in-flight transfers applied.
    pub fn restored(&self) -> Account {
        let mut account = self.account.clone();
        for (&from, &amount) in &self.channels {
            account.apply(Event::Money { from, amount });
        }
        account
    }
}
