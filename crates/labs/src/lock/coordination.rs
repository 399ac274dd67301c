//! Localised strings and state views for labs that embed the coordination service.

#[cfg(test)]
use faultscope_protocol::coordination;
use faultscope_protocol::coordination::{Client, Role, Server, SessionState};
use serde_json::{Value, json};

pub(super) mod strings {
    use faultscope_protocol::coordination::{Message, Note, OpError, OpResult, WatchedChange};

    use super::last_part;

    include!(concat!(env!("OUT_DIR"), "/lock/coordination.rs"));
}

pub(crate) use strings::{message, note};

/// Returns the last segment of a znode path.
pub(crate) fn last_part(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}

/// Serialises a server. The znodes come from its accepted state, so changes after `committed` may be rolled back.
pub(crate) fn server_state(server: &Server) -> Value {
    let role = match &server.role {
        Role::Follower => "follower",
        Role::Candidate(_) => "candidate",
        Role::Leader(leader) if leader.is_established => "leader",
        Role::Leader(_) => "synchronizing",
    };
    let committed = server.as_leader().map_or(server.committed, |leader| leader.committed.zxid);
    let znodes = server.state.znodes.iter().filter(|(path, _)| path.as_str() != "/");
    let znodes: serde_json::Map<String, Value> = znodes
        .map(|(path, znode)| {
            let value = json!({ "data": znode.data, "version": znode.version, "owner": znode.owner, "created": znode.created });
            (path.clone(), value)
        })
        .collect();
    let sessions: serde_json::Map<String, Value> =
        server.state.sessions.iter().map(|(id, session)| (id.to_string(), json!(session.client))).collect();
    json!({
        "service_role": role,
        "service_leader": server.leader,
        "service_epoch": server.promised,
        "zxid": server.state.zxid,
        "committed": committed,
        "sessions": sessions,
        "znodes": znodes,
    })
}

/// Serialises a client, for merging into its host node's state.
pub(crate) fn client_state(client: &Client) -> Value {
    let (session, is_confirmed) = match client.session_state {
        SessionState::Opening { .. } => (None, false),
        SessionState::Open { session, in_doubt } => (Some(session), !in_doubt),
    };
    json!({
        "session": session,
        "session_sure": is_confirmed,
        "seen": client.seen,
        "asks": client.queue.front().map(|pending| format!("{} {}", pending.op.name(), pending.op.path())),
    })
}

/// Returns the newest state persisted by a majority of `servers` servers. This test oracle reads only disks
/// and shares no code with the monitors.
#[cfg(test)]
pub(crate) fn committed_by_disks(
    mut disks: Vec<&coordination::State>,
    servers: usize,
) -> Option<&coordination::State> {
    disks.sort_by_key(|state| std::cmp::Reverse(state.zxid));
    // Entries within an epoch are totally ordered, so a majority's oldest state is a prefix of the others.
    let same_epoch = |states: &&[&coordination::State]| {
        states.iter().all(|state| state.zxid.epoch == states[0].zxid.epoch)
    };
    disks.windows(servers / 2 + 1).find(same_epoch).and_then(|states| states.last().copied())
}
