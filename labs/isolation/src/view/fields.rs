//! Node state as JSON fields, for traces and the inspector.

use faultscope_lab::prelude::*;
use faultscope_protocol::isolation::{Engine, Isolation, Key, Params, Response, Session};

use crate::Node;

/// Serialises a node's state, from disk if it is down.
pub(super) fn state(node: Node<'_>) -> Map<String, Value> {
    let keys = node.params().map_or(&[][..], Params::keys);
    let value = match (node.machine(), node.durable()) {
        (Some(Isolation::Session(session)), _) => session_state(session),
        (Some(Isolation::Database(database)), _) | (None, Some(Some(database))) => {
            database_state(&database.engine, keys)
        }
        (None, _) => json!({}),
    };
    value.as_object().cloned().unwrap_or_default()
}

fn database_state(engine: &Engine, keys: &[Key]) -> Value {
    let mut rows = Map::new();
    for &key in keys {
        rows.insert(
            key.to_string(),
            json!({ "value": engine.committed(key).value, "versions": engine.versions(key) }),
        );
    }
    json!({
        "role": "database",
        "rows": rows,
        "commit_ts": engine.commit_ts,
        "active": engine.active.len() as u64,
        "waiting": engine.locks.iter().filter(|lock| !lock.is_granted).count() as u64,
        "locks": engine.locks.iter().collect::<Vec<_>>(),
    })
}

fn session_state(session: &Session) -> Value {
    let (phase, failure) = match session.steps.last().map(|step| &step.response) {
        None => ("idle", None),
        Some(Some(Response::Waiting)) => ("waiting", None),
        Some(Some(Response::Committed(_))) => ("committed", None),
        Some(Some(Response::Aborted(reason))) => ("aborted", Some(reason)),
        Some(_) => ("running", None),
    };
    let results: Vec<&Response> = session
        .steps
        .iter()
        .filter_map(|step| step.response.as_ref())
        .filter(|&response| *response != Response::Waiting)
        .collect();
    let values = results.iter().flat_map(|response| match response {
        Response::Rows(values) => &values[..],
        _ => &[],
    });
    json!({
        "role": "session",
        "transaction": session.txn,
        "phase": phase,
        "results": results,
        "values": values.collect::<Vec<_>>(),
        "failure": failure,
        "next": session.next.as_ref().map(|statement| statement.notation(session.txn.session)),
    })
}
