//! Localised strings generated from `byzantine.i18n`.

use faultscope_protocol::byzantine::{Command, Message, Note, Order, Params, Reply, Report, Tactic};

include!(concat!(env!("OUT_DIR"), "/byzantine.rs"));

/// Formats a report in the paper's notation, as `attack:n1:n3`.
pub(super) fn chain(report: &Report) -> String {
    report.path.iter().fold(report.order.name().to_owned(), |text, id| format!("{text}:{id}"))
}
