//! Messages, timers, commands and replies of the monitoring protocol.

use faultscope_core::{NodeId, Shaped};
use serde::Serialize;

/// The condition that an alert reports.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
#[serde(rename_all = "lowercase")]
pub enum AlertKind {
    /// The target does not respond to scrapes.
    Down,
    /// At least half of the target's requests since the previous scrape failed.
    Errors,
    /// The target restarted. This reports an event rather than a lasting condition.
    Restart,
}

/// An alert, identified by its kind and target.
pub type Alert = (AlertKind, NodeId);

/// The outcome of one service's part of a trace.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
#[serde(rename_all = "lowercase")]
pub enum SpanStatus {
    /// The service and all its downstream calls responded.
    Ok,
    /// The service responded, but a downstream call failed.
    Failed,
    /// The call to this service timed out.
    Silent,
}

/// The spans of a request, from the deepest service to the front end.
pub type Trace = Vec<(NodeId, SpanStatus)>;

/// A message between services, the monitor, the notifier and the on-call engineer.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Message)]
#[expect(missing_docs, reason = "`number` matches a response to its request")]
pub enum Message {
    /// A call to the next service on a route.
    Request { number: u64, route: u8 },
    /// The response to a call, with the trace so far.
    #[message(reply)]
    Response { number: u64, trace: Trace },
    /// The monitor's request for metrics.
    Scrape { number: u64 },
    /// A service's cumulative request counters and recent traces.
    #[message(reply)]
    Metrics { number: u64, life: u32, ok: u32, failed: u32, traces: Vec<Trace> },
    /// All firing alerts and the suspected root cause.
    Alarms { number: u64, firing: Vec<Alert>, root_cause: Option<NodeId> },
    /// A notification to the on-call engineer.
    Page { firing: Vec<Alert>, root_cause: Option<NodeId>, is_watched: bool },
}

/// A timer of a service, the monitor or the notifier.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, faultscope_core::Timer)]
pub enum Timer {
    /// The next user request arrives at the shop.
    #[timer(name = "next request")]
    User,
    /// A service finishes processing this request.
    Work(u64),
    /// The downstream call for this request times out.
    #[timer(name = "call timeout")]
    Call(u64),
    /// The next scrape is due.
    #[timer(name = "next scrape")]
    Scrape,
    /// The current scrape times out.
    ScrapeTimeout,
    /// An alert's hold period ends.
    Hold(AlertKind, NodeId),
    /// A target's last sample leaves the lookback window.
    Lookback(NodeId),
    /// The notifier flushes its alert group.
    Group,
    /// Alerts expire because the monitor has stopped refreshing them.
    Resolve,
    /// The monitor evaluates its alert rules.
    #[timer(name = "next look at the rules")]
    Rules,
    /// A removed target goes stale.
    #[timer(name = "end of the values")]
    Stale(NodeId),
}

/// A command for a service or the monitor.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Command)]
#[serde(rename_all = "lowercase")]
pub enum Command {
    /// Makes a service slower than its callers' timeout.
    Slow,
    /// Restores a service's normal speed.
    Usual,
    /// Removes one target from the monitor's scrape job.
    Remove(NodeId),
    /// Deletes the whole scrape job.
    Delete,
}

/// The result of a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Reply)]
#[serde(rename_all = "lowercase")]
pub enum Reply {
    /// The command was applied.
    #[reply(ok)]
    Done,
    /// The command does not apply to this node's role.
    #[reply(fail)]
    Refused,
}
