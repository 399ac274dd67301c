//! The direct controls beside the diagram.

use faultscope_core::Timer as _;
use faultscope_lab::prelude::*;
use faultscope_protocol::ring::{Timer, View};

use crate::query::{newest_view, queued_changes};
use crate::strings::command_name;
use crate::{Node, World};

pub(super) const COORDINATOR: NodeId = NodeId::server(1);

/// Returns whether no change of members is under way. A request may be on its way before any view shows it.
fn is_settled(world: World<'_>, view: &View) -> bool {
    // A scheduled change has no command, so only its node's timer shows it.
    let is_asking =
        |node: Node<'_>| node.timers().any(|timer| node.timer_name(timer) == Timer::Membership.name());
    !world.servers().any(is_asking)
        && view.change().is_none()
        && queued_changes(world).is_empty()
        && world.live_commands().all(|it| it.node.is_client())
}

/// Returns a spare server, or else a new one with the actions that start it, unless the cluster is full.
pub(super) fn next_server(world: World<'_>) -> Option<(NodeId, Vec<Action>)> {
    let planned = newest_view(world).map(|view| view.membership().after(queued_changes(world)));
    let is_spare = |node: &Node<'_>| {
        let is_unused = planned
            .as_ref()
            .is_some_and(|it| !it.members.contains(&node.id) && !it.retired.contains(&node.id));
        let is_idle = world.live_commands().all(|it| it.node != node.id);
        world.config().servers.contains(&node.id) && node.status == Status::Up && is_unused && is_idle
    };
    if let Some(spare) = world.servers().find(is_spare) {
        return Some((spare.id, Vec::new()));
    }
    let server = NodeId::server(world.servers().len() as u16 + 1);
    (world.servers().len() < world.config().max_servers).then(|| (server, start_server(world, server)))
}

/// Starts a server on the larger side of each partition of the whole cluster. It would otherwise reach both sides.
fn start_server(world: World<'_>, server: NodeId) -> Vec<Action> {
    let mut actions = vec![Action::Join(server)];
    for partition in world.partitions() {
        let (mut from, mut to) = (partition.from.clone(), partition.to.clone());
        if world.servers().all(|node| from.contains(&node.id) || to.contains(&node.id)) {
            let larger = if from.len() > to.len() { &mut from } else { &mut to };
            larger.push(server);
            actions.push(Action::HealPartition(partition.id));
            actions.push(Action::Partition { from, to, one_way: partition.one_way });
        }
    }
    actions
}

/// Returns the place of a new server on a ring whose positions the user chose. A hash could fall
/// right beside one of them. Returns `None` if the user has also chosen the place of `server`.
fn middle_of_widest_arc(world: World<'_>, server: NodeId) -> Option<u32> {
    let (layout, view) = (&world.params().filter(|it| it.accepts_tokens())?.layout, newest_view(world)?);
    let points = view.placement().points();
    if layout.tokens.is_empty()
        || (!layout.joining_tokens.is_empty() && usize::from(server.number()) == layout.tokens.len() + 1)
        || world.node(COORDINATOR)?.status != Status::Up
    {
        return None;
    }
    let size = layout.size.0;
    let starts = Vec::from_iter(points.iter().map(|point| layout.size.position_of(point.position)));
    let ends = starts.iter().skip(1).copied().chain([starts.first()? + size]);
    let (start, end) = starts.iter().copied().zip(ends).min_by_key(|(start, end)| size + start - end)?;
    (end - start >= 2).then(|| (start + end).div_ceil(2) % size)
}

/// Makes the next server join, unless the cluster is already changing.
pub(super) fn add_server(world: World<'_>) -> Vec<Action> {
    match next_server(world).filter(|_| newest_view(world).is_none_or(|view| is_settled(world, view))) {
        Some((server, start)) => {
            let join = match middle_of_widest_arc(world, server) {
                Some(position) => {
                    Action::command(COORDINATOR, &format!("{}.{server}.{position}", command_name::ADD))
                }
                None => Action::command(server, command_name::JOIN),
            };
            start.into_iter().chain([join]).collect()
        }
        None => Vec::new(),
    }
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

/// Returns the button for a change or, during a partition, *Heal*. A change needs every member, and there is no room for both.
pub(crate) fn change_or_heal(
    world: World<'_>,
    id: &'static str,
    label: LocalizedText,
    change: Option<Action>,
) -> Control {
    if world.partitions().is_empty() { Control::button(id, label, change) } else { Control::heal(&world) }
}
