//! Localised strings generated from `cache.i18n`, and their formatting helpers.

pub(super) use faultscope_protocol::cache::price;
use faultscope_protocol::cache::{
    Command, Database, Message, Note, Params, Remedy, Reply, Role, Version, Workload,
};

/// The most readers, and the most writers, that the diagram has room for.
pub(super) const MAX_APPS: u16 = 3;

include!(concat!(env!("OUT_DIR"), "/cache.rs"));

/// The texts of the diagram.
pub(super) mod view {
    include!(concat!(env!("OUT_DIR"), "/view.rs"));
}

/// Formats a row that may not exist.
pub(super) fn row(version: Option<Version>) -> String {
    version.map_or_else(|| "∅".to_owned(), price)
}
