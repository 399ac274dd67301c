//! Sagas and related patterns: paying for a trip and booking it with several sellers through independent
//! local transactions.
//!
//! No locks are held between steps. If a step is rejected, compensating transactions undo the earlier ones.
//! Intermediate states are visible, so a saga gives up isolation.
//!
//! [`CoordinationStyle`] selects how steps are coordinated: by a central order service (orchestration), by
//! events between services (choreography), by reserving first (try-confirm-cancel, TCC), or by eventual
//! delivery of steps that cannot be rejected after payment (outbox).
//!
//! Sources: Garcia-Molina and Salem, "Sagas" (1987); Pritchett, "BASE: An Acid Alternative" (2008); the
//! Apache Seata documentation (TCC mode).

mod client;
mod message;
mod note;
mod order_service;
mod service;

use std::fmt;

pub use client::Client;
use faultscope_core::{Effects, Input, NodeId, Protocol, params, rules};
pub use message::{Command, Message, Reply, State, StepAction, StepResult, Timer};
pub use note::Note;
pub use order_service::{OrderService, Progress};
use serde::Serialize;
pub use service::{AccountEntry, OutboxEvent, Service};

/// The role of the order service in [`faultscope_core::NodeConfig::role`].
pub const ORDERS: u8 = 1;
/// The role of the payment service, which holds the travellers' money.
pub const PAYMENT: u8 = 2;
/// The role of a seller, such as an airline or a hotel.
pub const SELLER: u8 = 3;

/// The node that runs the order service.
pub const ORDER_SERVICE: NodeId = NodeId::server(1);
/// The node that runs the payment service.
pub const PAYMENT_SERVICE: NodeId = NodeId::server(2);

/// Each seller's price, in node order.
const PRICES: [i32; 4] = [200, 100, 50, 50];

/// Returns the total price of a trip with the given number of sellers.
pub fn price(sellers: u16) -> i32 {
    PRICES.iter().take(usize::from(sellers)).sum()
}

rules! {
    /// The rules of sagas.
    switchable {
        Idempotence = "idempotence",
        LogOrder = "log-order",
        LogDecision = "log-decision",
        Resume = "resume",
        RetryCompensation = "retry-compensation",
        Outbox = "outbox",
        EmptyCancel = "empty-cancel",
        LateTry = "late-try",
        LateStep = "late-step",
    }
    descriptive {
        Transaction = "transaction",
        Refusal = "refusal",
        Compensation = "compensation",
        StepTimeout = "step-timeout",
        Try = "try",
        TryTimeout = "try-timeout",
        Confirm = "confirm",
        Cancel = "cancel",
        Ended = "ended",
    }
}

/// The way an order's steps are coordinated.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum CoordinationStyle {
    /// The order service requests each step in turn.
    #[default]
    Orchestrated,
    /// Each service reacts to the previous step's event and notifies the next service.
    Choreographed,
    /// All services reserve; then all confirm, or all cancel.
    Tcc,
    /// Like choreography, but only the first step can be rejected.
    Outbox,
}

params! {
    /// Parameters shared by all nodes. Durations are in microseconds on the node's local clock.
    pub struct Params for Rule {
        /// The coordination pattern to run.
        style: CoordinationStyle = CoordinationStyle::Orchestrated,
        /// Number of sellers per trip.
        sellers: u16 = 2,
        /// The travellers' initial balance.
        money: i32 = 900,
        /// Initial stock of every seller except the hotel.
        seats: i32 = 3,
        /// Initial stock of the hotel.
        rooms: i32 = 2,
        /// Retry interval for requests and events.
        retry_us: u64 = 100_000,
        /// Time allowed for all services to reserve in TCC.
        try_timeout_us: u64 = 100_000,
        /// Time allowed for each orchestrated step, including its retries, or `None` for no limit.
        step_timeout_us: Option<u64> = None,
    }
}

impl Params {
    /// Returns the order's services in execution order, with debits before credits.
    pub fn steps(&self, order: Order) -> Vec<NodeId> {
        let mut steps: Vec<NodeId> = (2..self.sellers + 3).map(NodeId::server).collect();
        if order.is_return {
            steps.rotate_left(1);
        }
        steps
    }

    /// Returns the change that `order` makes to the balance of `service`.
    pub fn amount(&self, order: Order, service: NodeId) -> i32 {
        let amount = match usize::from(service.number()).checked_sub(3) {
            None => -price(self.sellers),
            Some(index) => PRICES.get(index).copied().unwrap_or(0),
        };
        if order.is_return { -amount } else { amount }
    }

    /// Returns the nodes before and after `service` in the chain, which starts and ends at the order service.
    fn neighbors(&self, order: Order, service: NodeId) -> (NodeId, NodeId) {
        let steps = self.steps(order);
        let index = steps.iter().position(|&step| step == service).unwrap_or(0);
        let at = |index: Option<usize>| index.and_then(|index| steps.get(index).copied());
        (at(index.checked_sub(1)).unwrap_or(ORDER_SERVICE), at(Some(index + 1)).unwrap_or(ORDER_SERVICE))
    }
}

/// A uniquely identified booking or return. `c1.17` is the 17th order of `c1`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, faultscope_core::SerializeDisplay)]
pub struct Order {
    /// The ordering client.
    pub client: NodeId,
    /// Per-client sequence number, starting at 1.
    pub number: u32,
    /// Whether the order returns a trip rather than booking one.
    pub is_return: bool,
}

impl fmt::Display for Order {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.client, self.number)
    }
}

/// The state machine of one node, by role. It doubles as the persistent state, and outgoing messages wait for
/// its forced writes.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Saga {
    /// The order service, which logs each order and its outcome.
    Orders(OrderService),
    /// The payment service or a seller, which holds an account and executes one step of each order.
    Service(Service),
    /// A client, which books and returns trips.
    Client(Client),
}

type NodeEffects<'a> = Effects<'a, Saga>;

impl Protocol for Saga {
    type Message = Message;
    type Timer = Timer;
    type Command = Command;
    type Reply = Reply;
    type Note = Note;
    type Params = Params;
    type Stable = Option<Self>;

    fn boot(stable: Option<Self>, fx: &mut NodeEffects<'_>) -> Self {
        let mut node = stable.unwrap_or_else(|| match fx.node_config().role {
            _ if fx.id().is_client() => Self::Client(Client::default()),
            ORDERS => Self::Orders(OrderService::default()),
            role => Self::Service(Service::new(role, fx)),
        });
        match &mut node {
            Self::Orders(orders) => orders.resume(fx),
            Self::Service(service) => service.resume(fx),
            Self::Client(client) => client.resume(fx),
        }
        node
    }

    fn handle(&mut self, input: Input<Self>, fx: &mut NodeEffects<'_>) {
        match self {
            Self::Orders(orders) => orders.handle(input, fx),
            Self::Service(service) => service.handle(input, fx),
            Self::Client(client) => client.handle(input, fx),
        }
    }
}
