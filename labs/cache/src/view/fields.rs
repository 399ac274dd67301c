//! Node state as JSON fields, for traces and the inspector.

use faultscope_lab::prelude::*;
use faultscope_protocol::cache::{App, Content, PRICE, PRIMARY, Role, State};

use crate::strings::{price, timer_name};
use crate::{Node, World, query};

/// Serialises a node's state. Of a database that is down, only the price is known.
pub(super) fn state(node: Node<'_>) -> Map<String, Value> {
    let role = node.params().map(|params| params.role(node.id));
    let Some(machine) = node.machine() else {
        let version = node.durable().map_or(0, |stable| stable.version);
        let is_database = matches!(role, Some(Role::Primary | Role::Replica));
        return merge_fields([json!({ "role": role, "price": is_database.then(|| price(version)) })]);
    };
    let fields = match &machine.state {
        State::Store(store) => json!({
            "price": store.price().map(price),
            "version": store.price(),
            "has_lease": matches!(store.content(PRICE), Some(Content::Lease(_))),
            "entries": store.entries.len() as u64,
            "remedy": store.remedy,
        }),
        State::Database(database) => json!({
            "price": price(database.stable.version),
            "version": database.stable.version,
            "lock": database.lock,
            "queries": database.queries(),
            "queued": database.queue.len() as u64,
            "queue_limit": database.queue_limit,
        }),
        State::Follower(follower) => {
            json!({ "position": follower.stable.version, "log_end": follower.stable.received })
        }
        State::App(app) => {
            let version = app.requests.values().next().and_then(|request| request.version);
            let requests = app.requests.len() as u64;
            json!({ "phase": phase(app), "price": version.map(price), "version": version, "requests": requests })
        }
    };
    merge_fields([json!({ "role": role, "next": machine.next_operation() }), fields])
}

/// Returns what the narrator needs: whether all is healthy, and how far the first reader and the first writer have come.
pub(super) fn progress(world: World<'_>) -> Value {
    let first = |role| world.clients().find(|node| world.params().is_some_and(|it| it.role(node.id) == role));
    let held = first(Role::Reader).and_then(query::app).and_then(|app| app.requests.values().next()?.version);
    let writer = first(Role::Writer);
    json!({
        "strategy": world.params().map(|params| params.strategy.id()),
        "is_automatic": query::is_automatic(world),
        "has_more_steps": query::is_automatic(world) || world.nodes().any(has_scheduled_step),
        "is_healthy": world.partitions().is_empty() && world.nodes().all(|node| node.status == Status::Up),
        "holds_old_price": held.is_some_and(|version| version < query::served_version(world, PRIMARY)),
        "writer_phase": writer.map(|node| query::app(node).map_or("down", phase)),
        "writer_next": writer.and_then(|node| node.machine()?.next_operation()),
    })
}

fn has_scheduled_step(node: Node<'_>) -> bool {
    node.timers().any(|timer| node.timer_name(timer) == timer_name::SCHEDULED_STEP)
}

fn phase(app: &App) -> &'static str {
    match (app.requests.is_empty(), app.has_begun) {
        (false, _) => "running",
        (true, true) => "finished",
        (true, false) => "idle",
    }
}
