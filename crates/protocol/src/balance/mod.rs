//! Load balancing: a balancer forwards each client request to one of several interchangeable servers.
//!
//! An [`Algorithm`] selects the server. [`HealthChecking`] determines how unhealthy servers are excluded: by
//! periodic probes (active), by counting failed requests (passive), or by polling a service registry in which
//! each server holds a lease. A request that times out is retried on another server, subject to a retry
//! budget. An optional circuit [`Breaker`] rejects all requests for a while once too many fail, and an
//! optional rate [`Limiter`] rejects those that arrive too fast. With two balancers, one holds the virtual
//! address and the standby takes it over when advertisements stop.
//!
//! No balancer can hide a crash completely: a dead server receives its share of requests until it is marked
//! down. All requests are read-only, so retrying them is safe.
//!
//! Sources: the manuals of HAProxy 2.6 and nginx 1.22, Envoy's documentation (outlier detection, retry
//! budget), VRRP (RFC 5798), Eureka; Mitzenmacher, "The Power of Two Choices in Randomized Load Balancing",
//! 2001.

mod balancer;
mod breaker;
mod client;
mod limiter;
mod message;
mod note;
mod registry;
mod selection;
mod server;

pub use balancer::{Balancer, PendingRequest};
pub use breaker::{BREAKER_THRESHOLD_PERCENT, Breaker, BreakerPosition};
pub use client::{Client, RequestOrigin};
use faultscope_core::{Effects, Input, NodeId, Protocol, Shaped, params, rules};
pub use limiter::{Limiter, LimiterKind, REQUEST_COST, WINDOW_US};
pub use message::{Command, Message, Reply, Status, Timer};
pub use note::Note;
pub use registry::Registry;
pub use selection::{Backend, SLOW_START_DONE_TENTHS, pick};
use serde::Serialize;
pub use server::{Job, Server};

/// The role of a balancer in [`faultscope_core::NodeConfig::role`].
pub const BALANCER: u8 = 1;
/// The role of a server.
pub const SERVER: u8 = 2;
/// The role of the service registry.
pub const REGISTRY: u8 = 3;

rules! {
    /// The rules of load balancing.
    switchable {
        SkipDown = "skip-down",
        MarkDown = "mark-down",
        CountOut = "count-out",
        Redispatch = "redispatch",
        RetryBudget = "retry-budget",
        EjectionLimit = "ejection-limit",
        Takeover = "takeover",
        SelfPreservation = "self-preservation",
        RateLimit = "rate-limit",
    }
    descriptive {
        Random = "pick-random",
        RoundRobin = "pick-round-robin",
        LeastConnections = "pick-least-connections",
        TwoChoices = "pick-two-choices",
        MarkUp = "mark-up",
        Eject = "eject",
        Timeout = "server-timeout",
        Unavailable = "no-server",
        Lease = "lease",
        Ended = "answered",
        Taken = "connection-failure",
        Breaker = "circuit-breaker",
    }
}

/// The algorithm that selects a server for each request.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Shaped)]
#[serde(rename_all = "kebab-case")]
pub enum Algorithm {
    /// A random server, in proportion to its weight.
    Random,
    /// Each server in turn, in proportion to its weight.
    #[default]
    RoundRobin,
    /// The server with the fewest outstanding requests.
    LeastConnections,
    /// The less loaded of two randomly chosen servers.
    TwoChoices,
}

/// The health-checking strategy of a balancer.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum HealthChecking {
    /// Probes each server periodically.
    #[default]
    Active,
    /// Ejects servers whose requests fail.
    Passive,
    /// Combines active and passive checks.
    Both,
    /// Polls the service registry.
    Registry,
    /// Assumes that every server is healthy.
    None,
}

params! {
    /// Parameters shared by all nodes of a run. Durations are in microseconds of the node's local clock.
    pub struct Params for Rule {
        /// The server selection algorithm.
        algorithm: Algorithm = Algorithm::RoundRobin,
        /// The health-checking strategy.
        checks: HealthChecking = HealthChecking::Active,
        /// The number of balancers. They have the lowest node ids.
        balancers: u16 = 1,
        /// The number of servers. Their ids follow those of the balancers and the registry.
        servers: u16 = 3,
        /// The weight of the first server. All others have weight 1.
        first_weight: u32 = 1,
        /// The interval between the end of a health check and the start of the next.
        check_us: u64 = 150_000,
        /// The timeout of a health check.
        check_timeout_us: u64 = 20_000,
        /// Whether a health check only opens a connection, which the host accepts even while the server hangs.
        connect_only_checks: bool = false,
        /// The number of consecutive failed checks that marks a server down.
        fall: u32 = 3,
        /// The number of consecutive successful checks that marks a server up.
        rise: u32 = 2,
        /// The number of failed requests that ejects a server.
        max_fails: u32 = 3,
        /// The duration of an ejection.
        eject_us: u64 = 1_000_000,
        /// Whether error responses count towards ejection.
        ejects_for_errors: bool = true,
        /// The time over which a recovered server ramps up to its full weight.
        slow_start_us: u64 = 0,
        /// The balancer's timeout for a server's response.
        server_timeout_us: u64 = 200_000,
        /// The timeout for a server to accept a request. If 0, only `server_timeout_us` applies.
        connect_us: u64 = 0,
        /// The maximum number of retries per request.
        retries: u32 = 1,
        /// Whether requests that a server accepted are retried, in addition to connection failures.
        retries_accepted: bool = true,
        /// The position of the circuit breaker relative to retries, or `None` for no breaker.
        breaker: Option<BreakerPosition> = None,
        /// The time for which the circuit breaker stays open.
        breaker_open_us: u64 = 2_000_000,
        /// The client's timeout for the balancer's response.
        client_timeout_us: u64 = 1_000_000,
        /// Whether clients send at the rate that a command sets. Otherwise their rate stays zero.
        is_automatic: bool = true,
        /// The number of requests that a server processes concurrently.
        workers: u32 = 4,
        /// The capacity of a server's request queue.
        queue: u32 = 20,
        /// The service time of a normal request.
        service_us: u64 = 10_000,
        /// The service time of a slow request.
        slow_us: u64 = 3_000_000,
        /// Whether service and inter-arrival times are exponentially distributed around the configured means.
        is_exponential: bool = false,
        /// The interval between advertisements of the active balancer.
        advertise_us: u64 = 100_000,
        /// The duration of a server's lease in the registry.
        lease_us: u64 = 600_000,
        /// The interval at which a balancer polls the registry.
        fetch_us: u64 = 200_000,
        /// Whether failures add up despite successes, as in nginx, until none has occurred for `eject_us`.
        counts_scattered_failures: bool = false,
        /// The rate limiter with which a balancer starts, or `None` for no limit.
        limiter: Option<LimiterKind> = None,
        /// The requests that a fixed window admits, and the tokens that a bucket gains, per second.
        limit_per_s: u32 = 80,
        /// The number of tokens that a bucket holds.
        bucket_size: u32 = 20,
    }
}

impl Params {
    /// Returns whether servers acknowledge requests on accepting them.
    const fn sends_accepted(&self) -> bool {
        !self.retries_accepted || self.connect_us > 0
    }

    /// Returns the id of the service registry, if there is one. It follows the balancers.
    pub fn registry(&self) -> Option<NodeId> {
        (self.checks == HealthChecking::Registry).then(|| NodeId::server(self.balancers + 1))
    }

    /// Returns the ids of the servers in ascending order.
    pub fn servers(&self) -> impl Iterator<Item = NodeId> + use<> {
        let first = self.balancers + 1 + u16::from(self.registry().is_some());
        (first..first + self.servers).map(NodeId::server)
    }
}

/// Durable state: a boot counter that keeps request numbers unique across restarts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stable {
    /// The number of times the node has booted.
    pub boot_count: u32,
}

/// The size of the range of request numbers reserved for each incarnation.
const REQUEST_NUMBERS_PER_BOOT: u64 = 1_000_000;

/// Increments the boot counter and returns the base of this incarnation's request numbers.
///
/// The write is lazy because reusing a number does no more harm than a late response.
fn start_incarnation(stable: Stable, fx: &mut NodeEffects<'_>) -> u64 {
    fx.persist_lazily(Stable { boot_count: stable.boot_count.saturating_add(1) });
    u64::from(stable.boot_count) * REQUEST_NUMBERS_PER_BOOT
}

/// The state machine of a node, by role.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Balance {
    /// Forwards requests to servers.
    Balancer(Balancer),
    /// Processes requests.
    Server(Server),
    /// Tracks live servers through leases.
    Registry(Registry),
    /// Issues requests.
    Client(Client),
}

type NodeEffects<'a> = Effects<'a, Balance>;

impl Protocol for Balance {
    type Message = Message;
    type Timer = Timer;
    type Command = Command;
    type Reply = Reply;
    type Note = Note;
    type Params = Params;
    type Stable = Stable;

    fn boot(stable: Stable, fx: &mut NodeEffects<'_>) -> Self {
        match fx.node_config().role {
            _ if fx.id().is_client() => Self::Client(Client::boot(stable, fx)),
            BALANCER => Self::Balancer(Balancer::boot(stable, fx)),
            REGISTRY => Self::Registry(Registry::boot(fx)),
            _ => Self::Server(Server::boot(fx)),
        }
    }

    fn handle(&mut self, input: Input<Self>, fx: &mut NodeEffects<'_>) {
        match self {
            Self::Balancer(balancer) => balancer.handle(input, fx),
            Self::Server(server) => server.handle(input, fx),
            Self::Registry(registry) => registry.handle(input, fx),
            Self::Client(client) => client.handle(input, fx),
        }
    }
}

/// Samples a duration with mean `mean_us`: constant, or exponential if so configured.
///
/// Uses von Neumann's method (1951), which needs only comparisons: the first sample of a descending sequence
/// is accepted if the sequence has odd length.
fn sample_duration_us(label: &'static str, mean_us: u64, fx: &mut NodeEffects<'_>) -> u64 {
    if !fx.params().is_exponential || mean_us == 0 {
        return mean_us;
    }
    let mut whole_us: u64 = 0;
    loop {
        let first_us = fx.delay_us(label, 0..mean_us);
        let (mut last_us, mut is_odd) = (first_us, true);
        loop {
            let next_us = fx.delay_us(label, 0..mean_us);
            if next_us >= last_us {
                break;
            }
            last_us = next_us;
            is_odd = !is_odd;
        }
        if is_odd {
            return whole_us.saturating_add(first_us);
        }
        whole_us = whole_us.saturating_add(mean_us);
    }
}
