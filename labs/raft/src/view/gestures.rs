//! The gestures: a tap on a server's timer fires it, and a tap on a client, or a drag to its leader, sends a write.

use std::ops::Range;

use faultscope_lab::prelude::*;

use crate::strings::{self, timer_name};
use crate::{Node, World};

/// The band around a server in which a tap fires its timer, in radii of the server. It starts just outside the body.
const TIMER_BAND: Range<f64> = 0.82..1.16;

/// Declares the gestures of the nodes that have been drawn.
pub(super) fn declare(world: World<'_>, diagram: &mut Diagram<'_>) {
    let wording = diagram.wording();
    for node in world.servers().chain(world.clients()) {
        let Some(bounds) = diagram.placement(node.id).map(|placement| placement.bounds) else { continue };
        let about = |text: LocalizedText| fill!(text, wording, node = node.id);
        if let Some(timeout) = timeout(node) {
            let interaction = match node.status {
                Status::Up => Interaction::Act(vec![timeout]),
                _ => Interaction::Refuse(about(strings::FROZEN_TIMER)),
            };
            let (radius, hotspot) =
                (bounds.width / 2.0, Hotspot::new(about(strings::TIME_OUT_NOW), interaction));
            let radii = TIMER_BAND.start * radius..TIMER_BAND.end * radius;
            diagram.band_gesture(Some(node.id), bounds.center(), radii, hotspot);
        } else if node.id.is_client() && node.status == Status::Up {
            // A tap on any other client opens its menu, which can bring it back.
            let request =
                |label, command: &str| Hotspot::new(about(label), Interaction::command(node.id, command));
            diagram.gesture(node.id, bounds, request(strings::WRITE_FROM, &write_command(world)));
            diagram.menu_item(node.id, request(strings::READ_FROM, "read.x"));
        }
    }
    declare_drop(world, diagram);
}

/// Declares the drop of a client onto a server. A client chooses its own server, so any other is refused.
fn declare_drop(world: World<'_>, diagram: &mut Diagram<'_>) -> Option<()> {
    let (id, at) = diagram.dragged_node().filter(|(id, _)| id.is_client())?;
    let (server, to) = world
        .servers()
        .filter_map(|node| Some((node.id, diagram.placement(node.id)?.bounds)))
        .find(|(_, bounds)| bounds.center().distance(at) <= TIMER_BAND.end * bounds.width / 2.0)?;
    let client =
        world.node(id).filter(|node| node.status == Status::Up).and_then(|node| node.machine()?.as_client());
    let wording = diagram.wording();
    let refusal = match client.map(|client| (client.call, client.leader_hint)) {
        None => Some(fill!(strings::DROP_STOPPED, wording, node = id)),
        Some((Some(_), _)) => Some(fill!(strings::DROP_BUSY, wording, node = id)),
        Some((None, None)) => Some(fill!(strings::DROP_NO_LEADER, wording, node = id)),
        Some((None, Some(leader))) => {
            (leader != server).then(|| fill!(strings::DROP_ELSEWHERE, wording, node = id, leader))
        }
    };
    let color = if refusal.is_some() { ColorToken::InkSoft } else { ColorToken::Accent };
    let from = diagram.placement(id)?.bounds;
    let [start, end] =
        [(from, to), (to, from)].map(|(one, other)| one.center().towards(other.center(), one.width / 2.0));
    diagram.widgets(None).behind().named("drag").pen().line(
        start,
        end,
        Style::stroke(color, 2.0).dashed(6.0, 4.0),
    );
    diagram.on_drop(match refusal {
        Some(reason) => Hotspot::new(reason.clone(), Interaction::Refuse(reason)),
        None => Hotspot::new(
            fill!(strings::DROP_WRITE, wording, node = id, server),
            Interaction::command(id, write_command(world).as_str()),
        ),
    });
    Some(())
}

/// Returns the action that fires a node's election timer, if that is armed.
fn timeout(node: Node<'_>) -> Option<Action> {
    let index = node.timers().position(|timer| node.timer_name(timer) == timer_name::ELECTION_TIMEOUT)?;
    Some(Action::Fire { node: node.id, index: index as u32 })
}

/// Returns a write whose value rises with the log and with the requests, so that entries can be told apart.
pub(super) fn write_command(world: World<'_>) -> String {
    let servers = world.servers().filter_map(|node| node.machine()?.as_server());
    let last_index = servers.map(|server| server.log.last_index()).max().unwrap_or(0);
    let clients = world.clients().filter_map(|node| node.machine()?.as_client());
    let requests = clients.map(|client| client.last_serial + client.queue.len() as u64).max().unwrap_or(0);
    format!("write.x.{}", last_index.max(requests) % 99 + 1)
}
