//! The appearance and inspector state of Raft nodes.

use faultscope_core::NodeId;
use faultscope_framework::lab::appearance::{LogCell, MAX_VISIBLE_CELLS, NodeAppearance, Outline, Severity};
use faultscope_framework::lab::i18n::Lang;
use faultscope_framework::lab::merge_fields;
use faultscope_protocol::raft::{
    Client, Entry, Log, LogOperation, MemberSet, Params, Raft, ReadMode, Role, Rule, Server, Stable, key_name,
};
use serde_json::{Map, Value, json};

use super::strings::{self, format_command, format_op};
use super::{Node, World};

/// Formats a set of servers, such as `n1,n2,n3`.
pub(super) fn format_members(members: MemberSet) -> String {
    let names: Vec<String> = members.iter().map(|server| server.to_string()).collect();
    names.join(",")
}

/// Formats an operation compactly, showing a configuration by its size and a read in words.
pub(super) fn format_op_short(op: &LogOperation) -> String {
    match op {
        LogOperation::Config { members, outgoing, .. } if outgoing.is_empty() => {
            format!("C{}", members.len())
        }
        LogOperation::Config { members, outgoing, .. } => format!("C{}/{}", outgoing.len(), members.len()),
        LogOperation::Noop => "no-op".to_owned(),
        LogOperation::Read { key, .. } => format!("read {}", key_name(*key)),
        other => format_op(other),
    }
}

/// Returns each server's term, using the durable term for crashed servers.
pub(super) fn terms(world: World<'_>) -> impl Iterator<Item = u64> {
    world.servers().map(|node| match node.machine() {
        Some(raft) => raft.as_server().map_or(0, |server| server.current_term),
        None => node.durable().map_or(0, |stable| stable.current_term),
    })
}

// State for traces and the inspector.

pub(super) fn state(node: Node<'_>) -> Map<String, Value> {
    state_with(node, log_json)
}

/// Returns a subset of [`state`] that includes `key`. The log is omitted unless requested, because formatting
/// it takes time in proportion to the run's length.
pub(super) fn partial_state(node: Node<'_>, key: &str) -> Map<String, Value> {
    let value = match (node.machine().and_then(Raft::as_server), key) {
        (_, "log") => return state(node),
        (Some(server), "role") => json!(server.role),
        (Some(server), "term") => json!(durable_state(node, server).term),
        _ => {
            let mut state = state_with(node, |_| Value::Null);
            state.remove("log");
            return state;
        }
    };
    Map::from_iter([(key.to_owned(), value)])
}

fn state_with(node: Node<'_>, log_json: fn(&Log) -> Value) -> Map<String, Value> {
    let value = match node.machine() {
        Some(Raft::Server(server)) => server_state(node, server, log_json),
        Some(Raft::Client(client)) => client_state(client),
        None => node
            .durable()
            .map_or_else(|| json!({}), |stable| disk_state(stable, node.id.is_client(), log_json)),
    };
    merge_fields([value])
}

fn log_json(log: &Log) -> Value {
    log.iter().map(|Entry { term, op }| json!([term, format_op(op)])).collect()
}

/// Returns a server's state. While a forced write is pending, persistent fields come from disk and the new
/// values are listed separately, because they are unacknowledged and a crash could undo them.
fn server_state(node: Node<'_>, server: &Server, log_json: fn(&Log) -> Value) -> Value {
    let DurableState { term, voted_for, log } = durable_state(node, server);
    let commit_bound = durable_commit_bound(server, &log);
    let clamp_to_durable =
        |index: u64| index.min(commit_bound).min(last_matching_index(&log, &server.log, index));
    let mut state = json!({
        "role": server.role,
        "term": term,
        "voted_for": voted_for,
        "leader": server.leader_id,
        "log": log_json(&log),
        "snapshot_index": log.snapshot_index(),
        "snapshot_term": log.snapshot_term(),
        "commit": clamp_to_durable(server.commit_index),
        "applied": clamp_to_durable(server.last_applied),
    });
    let params = node.params().copied().unwrap_or_default();
    if let Value::Object(map) = &mut state {
        match server.role {
            Role::Candidate | Role::PreCandidate => {
                map.insert("votes".to_owned(), json!(server.votes_granted));
            }
            Role::Leader => {
                map.insert("next_index".to_owned(), json!(server.next_index));
                map.insert("match_index".to_owned(), json!(server.match_index));
                if let Some(index) = server.blocked_commit_index() {
                    // The entry is on a majority but is from an earlier term.
                    map.insert("waits_for_own_term".to_owned(), json!(index));
                }
            }
            Role::Follower => {}
        }
        let values: Map<String, Value> =
            server.values.iter().map(|(&key, &value)| (key_name(key), json!(value))).collect();
        map.insert("values".to_owned(), Value::Object(values));
        add_extension_state(map, server, &params);
        if is_writing(node) {
            let writing = json!({
                "term": server.current_term,
                "voted_for": server.voted_for,
                "log_length": server.log.last_index(),
            });
            map.insert("writing".to_owned(), writing);
        }
    }
    state
}

/// Adds the fields that only some variants use.
fn add_extension_state(map: &mut Map<String, Value>, server: &Server, params: &Params) {
    let mut put = |key: &str, value: Value| map.insert(key.to_owned(), value);
    if params.allows_membership_changes() {
        put("members", json!(server.config.members));
        put("outgoing", json!(server.config.outgoing));
        put("config_index", json!(server.config.index));
    }
    if params.remembers_leader() {
        put("heard_leader", json!(server.heard_leader));
    }
    if params.checks_quorum() && server.role == Role::Leader {
        put("heard_from", json!(server.heard_from));
    }
    if params.reads != ReadMode::Log && params.is_enabled(Rule::Read) && server.role == Role::Leader {
        put("round", json!(server.reads.round));
        put("waiting_reads", json!(server.reads.waiting.len() as u64));
    }
    if params.reads == ReadMode::Lease && server.role == Role::Leader {
        put("lease_until_us", json!(server.reads.lease_until_us));
    }
}

/// Returns an upper bound on the committed prefix of the durable log. While a leader's snapshot is being
/// persisted, this is the earlier commit index, because the entries being replaced may conflict with the
/// snapshot.
fn durable_commit_bound(server: &Server, disk: &Log) -> u64 {
    match server.installed {
        Some((index, previous_commit)) if disk.snapshot_index() < index => previous_commit,
        _ => u64::MAX,
    }
}

/// Returns the highest index, at most `index`, at which the durable and in-memory logs agree. Later committed
/// entries have not yet overwritten the old ones on disk.
fn last_matching_index(disk: &Log, memory: &Log, index: u64) -> u64 {
    let upper = index.min(disk.last_index());
    let agrees = |position: u64| {
        // Entries compacted in memory are committed, and the durable log extends past them.
        position <= memory.snapshot_index() || disk.term_at(position) == memory.term_at(position)
    };
    (1..=upper).rev().find(|&position| agrees(position)).unwrap_or(0)
}

/// The persistent part of a server's state.
struct DurableState {
    term: u64,
    voted_for: Option<NodeId>,
    log: Log,
}

fn durable_state(node: Node<'_>, server: &Server) -> DurableState {
    if !is_writing(node) {
        return DurableState {
            term: server.current_term,
            voted_for: server.voted_for,
            log: server.log.clone(),
        };
    }
    let disk = node.durable().cloned().unwrap_or_default();
    // In the variant that never persists votes, the in-memory vote applies until a crash.
    let is_vote_volatile = node.params().is_some_and(|params| !params.is_enabled(Rule::PersistentVote));
    let uses_memory_vote = is_vote_volatile && disk.current_term == server.current_term;
    let voted_for = if uses_memory_vote { server.voted_for } else { disk.voted_for };
    DurableState { term: disk.current_term, voted_for, log: disk.log }
}

/// Returns whether the node has a forced write pending.
pub(super) fn is_writing(node: Node<'_>) -> bool {
    node.pending_writes().any(|write| write.force)
}

fn client_state(client: &Client) -> Value {
    json!({
        "waits_for": client.call.map(|call| format_command(&call.command)),
        "asked": client.call.map(|call| call.server),
        "attempts": client.call.map(|call| call.attempts),
        "serial": client.last_serial,
        "leader": client.leader_hint,
        "queue": client.queue.len() as u64,
    })
}

fn disk_state(stable: &Stable, is_client: bool, log_json: fn(&Log) -> Value) -> Value {
    if is_client {
        json!({ "serial": stable.last_serial })
    } else {
        json!({
            "term": stable.current_term,
            "voted_for": stable.voted_for,
            "log": log_json(&stable.log),
            "snapshot_index": stable.log.snapshot_index(),
            "snapshot_term": stable.log.snapshot_term(),
        })
    }
}

// Node appearance.

pub(super) fn appearance(world: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
    match node.machine() {
        Some(Raft::Server(server)) => server_appearance(world, node, server, lang),
        Some(Raft::Client(client)) => client_appearance(client, lang),
        None => node.durable().map_or_else(NodeAppearance::default, crashed_appearance),
    }
}

fn server_appearance(world: World<'_>, node: Node<'_>, server: &Server, lang: Lang) -> NodeAppearance {
    let (role, outline) = match server.role {
        Role::Follower => (strings::FOLLOWER, Outline::Plain),
        Role::Candidate => (strings::CANDIDATE, Outline::Tentative),
        Role::PreCandidate => (strings::PRECANDIDATE, Outline::Tentative),
        Role::Leader => (strings::LEADER, Outline::Thick),
    };
    let durable = node.durable().map_or(0, |stable| stable.log.last_index());
    let remark = if is_non_member(world, node.id) {
        strings::NOT_A_MEMBER.get(lang).to_owned()
    } else {
        status_text(server, lang)
    };
    NodeAppearance {
        epoch: server.current_term,
        epoch_label: term_label(server.current_term),
        outline,
        role: role.get(lang).to_owned(),
        remark,
        severity: Severity::Normal,
        cells: cells(&server.log, server.commit_index.min(durable)),
        log_indices: Some(visible_indexes(&server.log).collect()),
        earlier_cells: hidden_entry_count(&server.log),
        commit_bar: Some(server.commit_index as usize),
        timer_arc: Some("election timeout"),
        ..NodeAppearance::default()
    }
}

/// Returns the voters according to the highest-term leader or, without a leader, the latest configuration on
/// any server. Returns `None` if membership is fixed.
pub(super) fn members(world: World<'_>) -> Option<MemberSet> {
    let is_dynamic = |node: Node<'_>| node.params().is_some_and(Params::allows_membership_changes);
    let servers = world.servers().filter(|node| is_dynamic(*node));
    let states = servers.filter_map(|node| node.machine()?.as_server());
    let latest = states.max_by_key(|server| {
        let is_leader = server.role == Role::Leader;
        (is_leader, if is_leader { server.current_term } else { server.config.index })
    })?;
    Some(latest.config.voters())
}

/// Returns whether no other live server counts `id` as a member. The server's own view is ignored, because it
/// may never learn of its removal.
fn is_non_member(world: World<'_>, id: NodeId) -> bool {
    let others = world.servers().filter(|node| node.id != id);
    let others = others.filter(|node| node.params().is_some_and(Params::allows_membership_changes));
    let mut states = others.filter_map(|node| node.machine()?.as_server()).peekable();
    states.peek().is_some() && states.all(|server| !server.config.voters().contains(id))
}

fn status_text(server: &Server, lang: Lang) -> String {
    let voters = server.config.voters().len();
    if server.blocked_commit_index().is_some() {
        return strings::NEEDS_OWN_TERM.fill(lang, &[("t", &server.current_term.to_string())]);
    }
    match (server.role, server.voted_for, server.leader_id) {
        (Role::Leader, ..) if server.commit_index > 0 => {
            strings::COMMITS.fill(lang, &[("n", &server.commit_index.to_string())])
        }
        (Role::Leader | Role::Candidate | Role::PreCandidate, ..) => strings::VOTES
            .fill(lang, &[("n", &server.votes_granted.len().to_string()), ("m", &voters.to_string())]),
        (Role::Follower, _, Some(leader)) => strings::FOLLOWS.fill(lang, &[("n", &leader.to_string())]),
        (Role::Follower, Some(voted), None) => strings::VOTED.fill(lang, &[("n", &voted.to_string())]),
        (Role::Follower, None, None) => strings::NO_LEADER.get(lang).to_owned(),
    }
}

fn term_label(term: u64) -> String {
    if term == 0 { String::new() } else { format!("T{term}") }
}

fn hidden_entry_count(log: &Log) -> usize {
    (log.last_index() as usize).saturating_sub(MAX_VISIBLE_CELLS).max(log.snapshot_index() as usize)
}

/// Returns the indexes of the displayed entries.
fn visible_indexes(log: &Log) -> impl Iterator<Item = u64> {
    hidden_entry_count(log) as u64 + 1..=log.last_index()
}

fn cells(log: &Log, commit_index: u64) -> Vec<LogCell> {
    visible_indexes(log)
        .filter_map(|index| Some((index, log.get(index)?)))
        .map(|(index, entry)| LogCell {
            label: format_op_short(&entry.op),
            epoch: entry.term,
            is_tentative: index > commit_index,
        })
        .collect()
}

fn crashed_appearance(stable: &Stable) -> NodeAppearance {
    NodeAppearance {
        epoch: stable.current_term,
        cells: cells(&stable.log, stable.log.last_index()),
        log_indices: Some(visible_indexes(&stable.log).collect()),
        earlier_cells: hidden_entry_count(&stable.log),
        ..NodeAppearance::default()
    }
}

fn client_appearance(client: &Client, lang: Lang) -> NodeAppearance {
    let request = client.call.map(|call| strings::command(&call.command, lang)).unwrap_or_default();
    let is_retrying = client.call.is_some_and(|call| call.attempts > call.hints_followed + 1);
    NodeAppearance {
        role: strings::CLIENT.get(lang).to_owned(),
        remark: if is_retrying { strings::RETRYING.fill(lang, &[("request", &request)]) } else { request },
        severity: if is_retrying { Severity::Warn } else { Severity::Normal },
        timer_arc: Some("client retry"),
        ..NodeAppearance::default()
    }
}
