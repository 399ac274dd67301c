//! Finds the nodes that a line names.

use faultscope_core::NodeId;
use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::Lang;

use super::error::{BlockError, Line};
use crate::strings;

/// The values of the field `role` that mean a leader.
pub(super) const ROLES: [&str; 3] = ["leader", "primary", "active"];

/// Returns the nodes that a line lists, without repetitions.
pub(super) fn read_nodes(line: Line<'_>, session: &Session) -> Result<Vec<NodeId>, BlockError> {
    let ids = session.world().nodes().map(|node| node.id).filter(|&id| session.run().config().may_fail(id));
    let nodes: Vec<(NodeId, String)> = ids.map(|id| (id, session.node_name(id, Lang::En))).collect();
    let mut chosen = Vec::new();
    for word in line.items() {
        let named = nodes_called(word, &nodes);
        if named.is_empty() {
            if ROLES.contains(&word) {
                return Err(line.refusal(strings::BLOCK_ROLE_AS_NODE, word));
            }
            let names = nodes.iter().map(|(_, name)| name.as_str()).collect();
            return Err(line.unknown(strings::BLOCK_NODE, word, names));
        }
        for id in named {
            if !chosen.contains(&id) {
                chosen.push(id);
            }
        }
    }
    Ok(chosen)
}

/// Returns the nodes that have `word` as their name, or else as their id, or else as their zone, like `eu` in `eu-1`.
fn nodes_called(word: &str, nodes: &[(NodeId, String)]) -> Vec<NodeId> {
    let select = |test: &dyn Fn(NodeId, &str) -> bool| -> Vec<NodeId> {
        nodes.iter().filter(|(id, name)| test(*id, name)).map(|(id, _)| *id).collect()
    };
    let by_name = select(&|_, name| name.replace(' ', "-") == word.replace(' ', "-"));
    if !by_name.is_empty() {
        return by_name;
    }
    let by_id = select(&|id, _| id.to_string() == word);
    if !by_id.is_empty() {
        return by_id;
    }
    select(&|_, name| name.strip_prefix(word).is_some_and(|rest| rest.starts_with([' ', '-', '_', '.'])))
}
