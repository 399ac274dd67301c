//! Node state and the figures of the run as JSON fields.

use faultscope_lab::prelude::*;
use faultscope_protocol::clocks::ntp::SERVER;

use super::history::NtpHistory;
use crate::ntp::strings::millis;
use crate::ntp::{Node, query};

pub(super) fn state(node: Node<'_>) -> Map<String, Value> {
    let latest = node.machine().and_then(|machine| machine.latest);
    let value = if node.id == SERVER {
        json!({ "role": "server", "requests": node.machine().map_or(0, |server| server.exchanges.len() as u64) })
    } else {
        json!({
            "role": "client",
            "drift_ppm": query::clock(node).drift_ppm,
            "delay_us": latest.map(|found| found.sample.delay_us()),
            "offset_us": latest.map(|found| found.offset_us),
            "correction": latest.map(|found| found.correction),
            "duration_us": latest.map(|found| found.duration_us),
        })
    };
    value.as_object().cloned().unwrap_or_default()
}

/// Returns the figures that the diagram shows, in milliseconds.
pub(super) fn summary(history: &NtpHistory) -> Map<String, Value> {
    let stamps = history.shown().1.stamps.map(|stamp| stamp.map(|(_, value_us)| value_us));
    let latest = history.latest_estimate;
    let results = [
        ("delay", latest.map(|estimate| estimate.shown.sample.delay_us())),
        ("offset", latest.map(|estimate| estimate.shown.offset_us)),
        ("error", latest.map(super::history::Estimate::error_us)),
    ];
    let figures = ["t1", "t2", "t3", "t4"].into_iter().zip(stamps).chain(results);
    // Fields hold no floats, so a fraction is text.
    let value = |us: i64| if us % 1_000 == 0 { json!(us / 1_000) } else { json!(millis(us)) };
    figures.map(|(key, value_us)| (key.to_owned(), value_us.map_or(Value::Null, value))).collect()
}
