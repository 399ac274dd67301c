//! Localised strings generated from `replication.i18n`.

use faultscope_protocol::replication::{Command, Message, Note, Record, Reply};

use super::state::record_label;

include!(concat!(env!("OUT_DIR"), "/replication/replication.rs"));

/// Formats a batch of records as `a3` or `a3…b2`.
pub(super) fn format_batch(records: &[Record]) -> String {
    match records {
        [] => "–".to_owned(),
        [one] => record_label(*one),
        [first, .., last] => format!("{}…{}", record_label(*first), record_label(*last)),
    }
}
