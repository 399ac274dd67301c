//! A replicated shop behind a load balancer, with a monitor that detects and locates faults and a controller
//! that repairs them.
//!
//! A request goes from a customer to the balancer, then to a *shop* replica, then to a *stock* replica, so
//! the node that reports an error is often not its cause. Each replica has its own host, and three hosts
//! share one physical machine.
//!
//! The monitor periodically probes every host and collects the traces of failed requests. A problem that
//! persists for several consecutive checks opens an *incident*, for which the monitor records the times of
//! detection, localisation, recovery and return to full redundancy. The same node is the controller, which
//! reconciles the running replicas with the desired ones. Alternatively, decisions are left to an on-call
//! engineer, who sees only what reaches the console.
//!
//! In an otherwise healthy system, the failure of one host is hidden from customers and its replica is
//! replaced. Redundancy does not help against correlated faults, such as a bug in the code that all replicas
//! run.

mod balancer;
mod client;
mod host;
mod message;
mod monitor;
mod note;

pub use balancer::{Attempt, Balancer};
pub use client::{Console, ConsoleEntry, Customer};
use faultscope_core::collections::VecMap;
use faultscope_core::{Effects, Input, NodeId, Protocol, params, rules};
pub use host::{Host, PendingRequest};
pub use message::{
    Command, ConsoleEvent, HealthReport, HostFault, Message, OperatorAction, Replica, ReplicaPhase, Reply,
    Service, ServiceVersion, Timer,
};
pub use monitor::{HostStatus, IncidentMilestones, Monitor};
pub use note::Note;

/// The role of the balancer in [`faultscope_core::NodeConfig::role`].
pub const BALANCER: u8 = 1;
/// The role of the monitor, which is also the controller.
pub const MONITOR: u8 = 2;
/// The role of a host.
pub const HOST: u8 = 3;
/// The role of the client that acts as the on-call console. Customers have the default role.
pub const CONSOLE: u8 = 4;

/// The node id of the balancer.
pub const BALANCER_ID: NodeId = NodeId::server(1);
/// The node id of the monitor.
pub const MONITOR_ID: NodeId = NodeId::server(2);
const FIRST_HOST: u16 = 3;
/// The number of physical machines.
pub const MACHINE_COUNT: u16 = 2;
const HOSTS_PER_MACHINE: u16 = 3;

/// Returns the ids of the hosts in ascending order.
pub fn hosts() -> impl Iterator<Item = NodeId> {
    (FIRST_HOST..FIRST_HOST + MACHINE_COUNT * HOSTS_PER_MACHINE).map(NodeId::server)
}

/// Returns the zero-based index of the machine on which `host` runs.
pub const fn machine_of(host: NodeId) -> u16 {
    host.number().saturating_sub(FIRST_HOST) / HOSTS_PER_MACHINE
}

rules! {
    /// The rules of fault masking and incident response.
    switchable {
        Retry = "retry",
        FollowTraces = "follow-traces",
        Spread = "spread",
        Replace = "replace",
    }
    descriptive {
        InTurn = "in-turn",
        Hold = "hold",
        Locate = "locate",
        Restart = "restart",
        Backoff = "backoff",
        Desired = "desired",
        Measure = "measure",
        Obey = "obey",
    }
}

params! {
    /// Parameters shared by all nodes of a run. Durations are in microseconds of the node's local clock.
    pub struct Params for Rule {
        /// The on-call engineer's console, or `None` if the controller remediates automatically.
        console: Option<NodeId> = None,
        /// The number of shop replicas.
        shops: u32 = 2,
        /// The number of stock replicas.
        stocks: u32 = 2,
        /// The interval between health checks.
        check_us: u64 = 200_000,
        /// The timeout of a health check.
        check_timeout_us: u64 = 60_000,
        /// The number of consecutive checks that must find a fault to open an incident.
        hold: u32 = 3,
        /// The start-up time of a replica.
        start_us: u64 = 400_000,
        /// The initial restart back-off of a crashed replica.
        backoff_us: u64 = 100_000,
        /// The shop's timeout for the stock service. The balancer's timeout for the shop is twice as long.
        call_us: u64 = 40_000,
    }
}

impl Params {
    /// Returns the maximum number of attempts per request: one, plus one for each redundant replica.
    pub const fn max_attempts(&self) -> u32 {
        if self.is_enabled(Rule::Retry) { self.shops + self.stocks - 1 } else { 1 }
    }

    /// Returns the customer's request timeout.
    pub const fn customer_timeout_us(&self) -> u64 {
        2 * self.call_us * (self.shops + self.stocks) as u64
    }

    /// Returns the desired state, with one job per replica.
    pub fn desired_jobs(&self) -> Vec<ServiceVersion> {
        let jobs_for = |service, count| (0..count).map(move |_| ServiceVersion { service, version: 1 });
        jobs_for(Service::Shop, self.shops).chain(jobs_for(Service::Stock, self.stocks)).collect()
    }

    /// Returns the initial assignment of jobs to hosts.
    pub fn initial_placement(&self) -> VecMap<NodeId, ServiceVersion> {
        let mut placed = VecMap::new();
        for job in self.desired_jobs() {
            if let Some(host) = self.pick_host(job.service, &placed, |_| true) {
                placed.insert(host, job);
            }
        }
        placed
    }

    /// Picks a free host for a new replica, preferring the machine with the fewest replicas of `service`.
    fn pick_host(
        &self,
        service: Service,
        placed: &VecMap<NodeId, ServiceVersion>,
        is_eligible: impl Fn(NodeId) -> bool,
    ) -> Option<NodeId> {
        let free = hosts().filter(|host| !placed.contains_key(host) && is_eligible(*host));
        free.min_by_key(|host| {
            if self.is_enabled(Rule::Spread) { colocated_replicas(*host, service, placed) } else { 0 }
        })
    }
}

/// Counts the replicas of `service` on the machine of `host`.
fn colocated_replicas(host: NodeId, service: Service, placed: &VecMap<NodeId, ServiceVersion>) -> usize {
    let is_colocated = |(other, job): &(&NodeId, &ServiceVersion)| {
        job.service == service && machine_of(**other) == machine_of(host)
    };
    placed.iter().filter(is_colocated).count()
}

/// State that survives a crash.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stable {
    /// The number of times the node has booted.
    pub boot_count: u32,
    /// The job last assigned to this host.
    pub job: Option<ServiceVersion>,
}

/// The size of the range of request numbers reserved for each boot, so that none is reused.
const REQUEST_NUMBERS_PER_BOOT: u64 = 1_000_000;

/// The state machine of a node, by role.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum IncidentNode {
    /// Routes and retries requests.
    Balancer(Balancer),
    /// Detects and remediates faults.
    Monitor(Monitor),
    /// Runs at most one replica.
    Host(Host),
    /// Issues purchases.
    Customer(Customer),
    /// Shows alerts and logs to the on-call engineer and forwards operator actions.
    Console(Console),
}

type NodeEffects<'a> = Effects<'a, IncidentNode>;

impl Protocol for IncidentNode {
    type Message = Message;
    type Timer = Timer;
    type Command = Command;
    type Reply = Reply;
    type Note = Note;
    type Params = Params;
    type Stable = Stable;

    fn boot(stable: Stable, fx: &mut NodeEffects<'_>) -> Self {
        let initial_job = if stable.boot_count == 0 {
            fx.params().initial_placement().get(&fx.id()).copied()
        } else {
            stable.job
        };
        let stable = Stable { boot_count: stable.boot_count.saturating_add(1), job: initial_job };
        fx.persist_forced(stable);
        let last_number = u64::from(stable.boot_count) * REQUEST_NUMBERS_PER_BOOT;
        match fx.node_config().role {
            CONSOLE => Self::Console(Console { last_number, ..Console::default() }),
            _ if fx.id().is_client() => Self::Customer(Customer { last_number, ..Customer::default() }),
            BALANCER => Self::Balancer(Balancer::boot(last_number, fx)),
            MONITOR => Self::Monitor(Monitor::boot(last_number, fx)),
            _ => Self::Host(Host::boot(stable, fx)),
        }
    }

    fn handle(&mut self, input: Input<Self>, fx: &mut NodeEffects<'_>) {
        match self {
            Self::Balancer(balancer) => balancer.handle(input, fx),
            Self::Monitor(monitor) => monitor.handle(input, fx),
            Self::Host(host) => host.handle(input, fx),
            Self::Customer(customer) => customer.handle(input, fx),
            Self::Console(console) => console.handle(input, fx),
        }
    }
}

/// Sends a page or log entry to the console, if there is one.
fn notify_console(event: ConsoleEvent, fx: &mut NodeEffects<'_>) {
    if let Some(console) = fx.params().console {
        let written_us = fx.now_us();
        let body = if event.is_alert() {
            Message::Page { written_us, event }
        } else {
            Message::Log { written_us, event }
        };
        fx.send(console, body);
    }
}
