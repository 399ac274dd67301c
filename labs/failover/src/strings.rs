//! Localised strings generated from `failover.i18n`, and their formatting functions.

use faultscope_protocol::failover::{
    self as protocol, Command, FailoverTrigger, Message, Note, Params, Reply,
};
use faultscope_protocol::replication::Record;

include!(concat!(env!("OUT_DIR"), "/failover.rs"));

/// Formats a batch of records as `a3` or `a3…b2`, or as a dash for a heartbeat.
pub(super) fn format_records(records: &[Record]) -> String {
    let name = |record: &Record| record.write.map_or_else(String::new, |write| write.to_string());
    match records {
        [] => "–".to_owned(),
        [one] => name(one),
        [first, .., last] => format!("{}…{}", name(first), name(last)),
    }
}
