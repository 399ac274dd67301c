//! Localised strings generated from `monitor.i18n`, and their formatting functions.

use faultscope_core::NodeId;
use faultscope_protocol::detector::monitor::{
    self as protocol, AlertKind, Command, Localization, Message, Note, Params, Reply, SpanStatus, Trace,
};

include!(concat!(env!("OUT_DIR"), "/monitor/monitor.rs"));

/// Formats a trace, such as `n6 ✗ n4 ! n3 !`.
fn format_trace(trace: &Trace) -> String {
    let symbol = |span| match span {
        SpanStatus::Ok => "ok",
        SpanStatus::Failed => "!",
        SpanStatus::Silent => "✗",
    };
    trace.iter().map(|(id, span)| format!("{id} {}", symbol(*span))).collect::<Vec<_>>().join(" ")
}

/// Formats a list of alerts, such as `Down n6, Errors n3`.
pub(super) fn format_alerts(firing: &[(AlertKind, NodeId)]) -> String {
    let formatted = firing.iter().map(|(cause, target)| format!("{} {target}", alert_name(*cause)));
    let formatted = formatted.collect::<Vec<_>>().join(", ");
    if formatted.is_empty() { "–".to_owned() } else { formatted }
}

/// Returns an alert's display name.
pub(super) const fn alert_title(cause: AlertKind) -> faultscope_lab::i18n::LocalizedText {
    match cause {
        AlertKind::Down => ALERT_DOWN,
        AlertKind::Errors => ALERT_ERRORS,
        AlertKind::Restart => ALERT_RESTART,
    }
}

/// Returns an alert's name as it would appear in a rule file.
const fn alert_name(cause: AlertKind) -> &'static str {
    match cause {
        AlertKind::Down => "Down",
        AlertKind::Errors => "Errors",
        AlertKind::Restart => "Restarted",
    }
}
