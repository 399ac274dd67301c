//! The direct controls beside the diagram.

use std::sync::Arc;

use faultscope_lab::prelude::*;
use faultscope_protocol::ring::View;

use crate::query::newest_view;
use crate::strings::command_name;
use crate::{Node, World};

/// Returns whether no change of members is under way. A request may be on its way before any view shows it.
fn is_settled(world: World<'_>, view: &View) -> bool {
    view.change().is_none() && world.live_commands().all(|it| it.node.is_client())
}

/// Makes a spare server join, or else starts a new one, unless the cluster is full or is already changing.
pub(super) fn add_server(world: World<'_>) -> Vec<Action> {
    if newest_view(world).is_some_and(|view| !is_settled(world, view)) {
        return Vec::new();
    }
    let is_spare = |node: &Node<'_>| {
        let is_initial = world.config().servers.contains(&node.id);
        let is_unused =
            |view: &Arc<View>| !view.involves(node.id) && !view.membership().retired.contains(&node.id);
        is_initial && node.status == Status::Up && newest_view(world).is_some_and(is_unused)
    };
    if let Some(spare) = world.servers().find(is_spare) {
        return vec![Action::command(spare.id, command_name::JOIN)];
    }
    let next = world.servers().len() + 1;
    if next > world.config().max_servers {
        return Vec::new();
    }
    let server = NodeId::server(next as u16);
    vec![Action::Join(server), Action::command(server, command_name::JOIN)]
}

/// Removes a crashed member, or else makes the newest member leave. The coordinator always stays.
pub(super) fn remove_server(world: World<'_>, view: &View) -> Option<Action> {
    let (&coordinator, others) = view.members_next().split_first()?;
    let status = |id: NodeId| world.node(id).map(|node| node.status);
    let is_crashed = |id: &&NodeId| status(**id) == Some(Status::Down) && !view.dead().contains(*id);
    match others.iter().find(is_crashed) {
        Some(crashed) => (status(coordinator) == Some(Status::Up))
            .then(|| Action::command(coordinator, &format!("{}.{crashed}", command_name::REMOVE))),
        None => {
            let newest = *others.last().filter(|_| is_settled(world, view))?;
            (status(newest) == Some(Status::Up)).then(|| Action::command(newest, command_name::LEAVE))
        }
    }
}
