//! Names and sentences in the diagram.

use faultscope_core::NodeId;

/// Returns a client's name, or `∅` for the null request.
pub(super) fn buyer_name(client: Option<NodeId>) -> &'static str {
    client.map_or("∅", |client| if client.number() == 1 { "Ann" } else { "Ben" })
}
