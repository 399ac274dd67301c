//! Messages, timers, commands and replies of the incident response protocol.

use faultscope_core::{NodeId, Shaped};
use serde::Serialize;

use crate::detector::monitor::Trace;

/// A tier of the simulated online shop.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
#[serde(rename_all = "lowercase")]
pub enum Service {
    /// The front end, which handles purchases.
    Shop,
    /// The inventory service, which the shop calls.
    Stock,
}

/// The service and version that a replica runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
pub struct ServiceVersion {
    /// The tier that the replica belongs to.
    pub service: Service,
    /// The software version. Version 1 works; version 2 crashes shortly after starting.
    pub version: u32,
}

/// The lifecycle phase of a replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
#[serde(rename_all = "lowercase")]
pub enum ReplicaPhase {
    /// Starting up.
    Starting,
    /// Accepting requests.
    Ready,
    /// Crashed, and backing off before a restart.
    Waiting,
}

/// A replica's status as reported by its host. A hung replica is still reported as ready.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
pub struct Replica {
    /// The service and version that the replica runs.
    pub job: ServiceVersion,
    /// The lifecycle phase.
    pub phase: ReplicaPhase,
    /// The number of times the replica has crashed since it was placed or its host booted.
    pub crashes: u32,
}

impl Replica {
    pub(super) const fn new(job: ServiceVersion) -> Self {
        Self { job, phase: ReplicaPhase::Starting, crashes: 0 }
    }

    /// Returns whether the replica accepts requests.
    pub fn is_ready(&self) -> bool {
        self.phase == ReplicaPhase::Ready
    }
}

/// A remediation requested by the on-call engineer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
#[serde(rename_all = "lowercase")]
pub enum OperatorAction {
    /// Restarts the replica on a host.
    Restart(NodeId),
    /// Takes a host out of service and moves its replica elsewhere.
    Drain(NodeId),
    /// Reverts all replicas to version 1.
    Rollback,
    /// Adds a replica of a service.
    Add(Service),
    /// Dismisses the alert as a false alarm.
    Dismiss,
}

/// A fault that an on-call scenario injects into a host.
///
/// Unlike the simulator's faults, it is not readable in the run's link, which would reveal the diagnosis.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
#[serde(rename_all = "lowercase")]
pub enum HostFault {
    /// The replica hangs until it is restarted.
    Hang,
    /// The kernel panics, and the host does nothing until it reboots.
    Halt,
    /// A firewall rule drops every message from this node until the host reboots.
    Block(NodeId),
}

/// An alert or log event for the on-call console.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
pub enum ConsoleEvent {
    /// Alert: customer requests are failing.
    Errors,
    /// Alert: a host does not respond to probes.
    Unresponsive(NodeId),
    /// Alert: a replica is in a crash loop.
    CrashLoop(NodeId),
    /// Log: a call to this host timed out or failed.
    CallFailed(NodeId),
    /// Log: the sender's replica has crashed this many times.
    Crashed(u32),
    /// Log: one more shop replica was upgraded to version 2.
    Deployed,
    /// Log: the incident is resolved.
    Resolved,
}

impl ConsoleEvent {
    /// Returns whether the event pages the on-call engineer.
    pub const fn is_alert(self) -> bool {
        matches!(self, Self::Errors | Self::Unresponsive(_) | Self::CrashLoop(_))
    }
}

/// The results of one health check, as sent to the console.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
pub struct HealthReport {
    /// The time of creation on the monitor's clock, in microseconds.
    pub written_us: i64,
    /// The number of successful requests since the previous check.
    pub ok: u32,
    /// The number of failed requests since the previous check.
    pub failed: u32,
    /// Each host, whether it responded, and its last known replica.
    pub hosts: Vec<(NodeId, bool, Option<Replica>)>,
}

/// A message between clients, the balancer, hosts and the monitor.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Message)]
#[expect(missing_docs, reason = "`number` matches a response to its request")]
pub enum Message {
    /// A customer's purchase request.
    Buy { number: u64 },
    /// The balancer's response to a purchase.
    #[message(reply)]
    Bought { number: u64, is_ok: bool },
    /// The balancer's request to a shop replica, naming the stock replica to call.
    Serve { number: u64, stock: NodeId },
    /// The shop's response, with a trace that shows which call failed, if any.
    #[message(reply)]
    Served { number: u64, trace: Trace },
    /// The shop's request to reserve an item.
    Reserve { number: u64 },
    /// The stock service's response. `is_ok` is false if no ready stock replica runs on the host.
    #[message(reply)]
    Reserved { number: u64, is_ok: bool },
    /// A health check from the monitor.
    Probe { number: u64 },
    /// A host's response to a probe.
    #[message(reply)]
    Status { number: u64, replica: Option<Replica> },
    /// The balancer's response to a probe: request counts and the traces of failed attempts.
    #[message(reply)]
    Traffic { number: u64, ok: u32, failed: u32, traces: Vec<Trace> },
    /// The controller's routing table for the balancer.
    Routes { shops: Vec<NodeId>, stocks: Vec<NodeId> },
    /// The controller's job assignment for a host.
    Run { job: Option<ServiceVersion> },
    /// The controller's request to restart a host's replica.
    Restart,
    /// An operator action from the console.
    Order { number: u64, order: OperatorAction },
    /// The controller's acknowledgement of an operator action.
    #[message(reply)]
    Obeyed { number: u64 },
    /// Health check results for the console.
    Report { report: HealthReport },
    /// An alert that pages the on-call engineer.
    Page { written_us: i64, event: ConsoleEvent },
    /// A log entry for the console.
    Log { written_us: i64, event: ConsoleEvent },
    /// The monitor's request to a host to inject the fault of an on-call scenario.
    Inject { fault: HostFault },
}

/// A timer of a client, the balancer, a host or the monitor.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, faultscope_core::Timer)]
pub enum Timer {
    /// The customer's timeout for this request.
    Patience(u64),
    /// The balancer's timeout for this attempt.
    #[timer(name = "try timeout")]
    Try(u64),
    /// The shop's timeout for this call to the stock service.
    #[timer(name = "call timeout")]
    Call(u64),
    /// A replica finishes processing this request.
    Work(u64),
    /// A replica finishes starting.
    Start,
    /// The bug in version 2 crashes the replica.
    Bug,
    /// A crashed replica's back-off ends.
    #[timer(name = "back-off")]
    Backoff,
    /// The next health check is due.
    #[timer(name = "next check")]
    Check,
    /// The current health check times out.
    CheckTimeout,
    /// The console retransmits an operator action.
    #[timer(name = "order again")]
    Order,
}

/// A command for a customer, the console, a host or the monitor.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Command)]
#[serde(rename_all = "lowercase")]
pub enum Command {
    /// Makes a customer send a purchase.
    Buy,
    /// Waits at the console for the next report.
    Watch,
    /// Makes a host's replica slower than its callers' timeout.
    Hang,
    /// Upgrades one more shop replica to version 2.
    Deploy,
    /// Submits an operator action at the console.
    #[command(name = action_name(_0))]
    Order(OperatorAction),
    /// Makes the monitor inject a fault into a host, which starts an on-call scenario.
    #[command(name = "scenario")]
    Inject(NodeId, HostFault),
}

/// Returns the name of the command for an operator's action.
fn action_name(action: &OperatorAction) -> &'static str {
    match action {
        OperatorAction::Restart(_) => "restart",
        OperatorAction::Drain(_) => "drain",
        OperatorAction::Rollback => "rollback",
        OperatorAction::Add(_) => "add",
        OperatorAction::Dismiss => "dismiss",
    }
}

/// The result of a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Reply)]
#[serde(rename_all = "lowercase")]
pub enum Reply {
    /// The purchase succeeded.
    #[reply(ok)]
    Bought,
    /// The purchase failed with an error response.
    #[reply(fail)]
    Failed,
    /// The purchase timed out, and may have succeeded.
    #[reply(info)]
    Unanswered,
    /// The command was applied.
    #[reply(ok)]
    Done,
    /// The command does not apply to this node's role.
    #[reply(fail)]
    Refused,
}
