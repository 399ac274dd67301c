//! Localised strings generated from `isolation.i18n`, and their formatting helpers.

use faultscope_protocol::isolation::{
    AbortReason, Command, DeadlockPolicy, Expected, Key, Message, Note, Params, Reply, Response, Scenario,
    Schedule, TxnId, Version,
};

use super::checker::Anomaly;

include!(concat!(env!("OUT_DIR"), "/isolation.rs"));

/// The texts of the diagram.
pub(super) mod view {
    include!(concat!(env!("OUT_DIR"), "/view.rs"));
}

/// Formats versions as `x=10, y=20`.
pub(super) fn assignments(versions: &[Version]) -> String {
    versions.iter().map(|version| format!("{}={}", version.key, version.value)).collect::<Vec<_>>().join(", ")
}

/// Formats a cycle as `T1 → T2 → T1`.
pub(super) fn closed_path(cycle: &[TxnId]) -> String {
    cycle.iter().chain(cycle.first()).map(TxnId::to_string).collect::<Vec<_>>().join(" → ")
}
