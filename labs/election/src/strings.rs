//! Localised strings generated from `election.i18n`.

use faultscope_lab_shared::coordination::strings as coordination;
use faultscope_lab_shared::coordination::strings::last_part;
use faultscope_protocol::coordination::Params as ServiceParams;
use faultscope_protocol::election::{
    self as protocol, Command, Message, Note, Params, Reply, RingOrder, StartMode,
};

include!(concat!(env!("OUT_DIR"), "/election.rs"));

/// Returns a ring id for display, without the node number that is appended to random ids.
pub(super) const fn short_ring_id(id: u32) -> u32 {
    if id < 1_000 { id } else { id / 1_000 }
}
