//! The ids and names of the monitoring nodes.

use faultscope_lab::prelude::*;

use crate::monitor::strings;

pub(super) const MONITOR_ID: NodeId = NodeId::server(1);
pub(super) const NOTIFIER_ID: NodeId = NodeId::server(2);
pub(super) const CART_ID: NodeId = NodeId::server(4);
pub(super) const SEARCH_ID: NodeId = NodeId::server(5);
pub(super) const DATABASE_ID: NodeId = NodeId::server(6);

/// Returns a node's name.
pub(super) fn name(id: NodeId) -> LocalizedText {
    match id {
        _ if id.is_client() => strings::ON_CALL,
        MONITOR_ID => strings::MONITOR,
        NOTIFIER_ID => strings::NOTIFIER,
        CART_ID => strings::CART,
        SEARCH_ID => strings::SEARCH,
        DATABASE_ID => strings::DATABASE,
        _ => strings::SHOP,
    }
}
