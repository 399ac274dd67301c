//! The on-call console, shown while the diagram is hidden.
//!
//! It contains only the metrics, alerts and log lines that reached the operator's node. They travel over the
//! simulated network, so they can be delayed or lost.

use faultscope_core::NodeId;

use crate::appearance::Severity;

/// The operator's view, built from the data that one node has received.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct OnCallConsole {
    /// The current time on the operator's clock, in microseconds. Like any reading of a clock, it may be negative.
    pub now_us: i64,
    /// The latest received value of each metric.
    pub gauges: Vec<MetricReading>,
    /// Alerts and log lines in arrival order.
    pub lines: Vec<OnCallLogEntry>,
}

/// The latest received value of a metric.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MetricReading {
    /// The metric's name in monitoring systems.
    pub name: String,
    /// The formatted value, including its unit.
    pub value: String,
    /// The time of arrival on the operator's clock, in microseconds.
    pub received_us: i64,
    /// The severity with which the value is highlighted.
    pub severity: Severity,
}

/// An alert or log line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OnCallLogEntry {
    /// The time at which the line was written, on its writer's clock, in microseconds.
    pub written_us: i64,
    /// The time of arrival on the operator's clock, in microseconds.
    pub received_us: i64,
    /// Whether this is an alert rather than a log line.
    pub is_alert: bool,
    /// The node that wrote the line.
    pub from: NodeId,
    /// The message text.
    pub text: String,
    /// The severity with which the line is highlighted.
    pub severity: Severity,
}
