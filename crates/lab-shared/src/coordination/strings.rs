//! Localised strings generated from `coordination.i18n`, and their formatting helpers.

use faultscope_protocol::coordination::{Message, Note, OpError, OpResult, WatchedChange};

include!(concat!(env!("OUT_DIR"), "/coordination/coordination.rs"));

/// Returns the last segment of a znode path.
pub fn last_part(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}
