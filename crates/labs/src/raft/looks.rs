//! How Raft's nodes, messages and notes are shown.

use faultscope_protocol::NodeId;
use faultscope_protocol::raft::{
    Client, Entry, Log, Members, Op, Raft, ReadsBy, Role, Rule, Server, Setup, Stable, key_name,
};
use faultscope_sim::{Node, World};
use serde_json::{Map, Value, json};

use super::words::{self, asked, op_words};
use crate::lab::fields;
use crate::look::{CELLS_SHOWN, Cell, Edge, Look, Tone};
use crate::words::Lang;

/// The servers of a configuration: `n1,n2,n3`.
pub(super) fn members_words(members: Members) -> String {
    let names: Vec<String> = members.iter().map(|server| server.to_string()).collect();
    names.join(",")
}

/// The same where there is little room: a configuration by how many servers it has.
pub(super) fn short_words(op: &Op) -> String {
    match op {
        Op::Config { members, outgoing, .. } if outgoing.is_empty() => format!("C{}", members.len()),
        Op::Config { members, outgoing, .. } => format!("C{}/{}", outgoing.len(), members.len()),
        other => op_words(other),
    }
}

/// The terms that the servers are in, those that are down by what their disk says.
pub(super) fn terms(world: &World) -> impl Iterator<Item = u64> {
    world.servers().map(|node| match node.machine::<Raft>() {
        Some(raft) => raft.as_server().map_or(0, |server| server.current_term),
        None => node.durable::<Stable>().map_or(0, |stable| stable.current_term),
    })
}

// The state in traces and in the inspector.

pub(super) fn state(node: &Node) -> Map<String, Value> {
    let value = match node.machine::<Raft>() {
        Some(Raft::Server(server)) => server_state(node, server),
        Some(Raft::Client(client)) => client_state(client),
        None => node
            .durable::<Stable>()
            .map_or_else(|| json!({}), |stable| disk_state(stable, node.id.is_client())),
    };
    fields([value])
}

fn log_value(log: &Log) -> Value {
    log.iter().map(|Entry { term, op }| json!([term, op_words(op)])).collect()
}

/// Persistent state is what a restart would find: while a forced write is under way, the disk's, and what is being
/// written beside it. Nobody has heard of the latter yet, and a crash may take it back.
fn server_state(node: &Node, server: &Server) -> Value {
    let Saved { term, voted_for, log } = saved(node, server);
    let most = known_on_disk(server, &log);
    let known = |index: u64| index.min(most).min(agreed(&log, &server.log, index));
    let mut state = json!({
        "role": server.role,
        "term": term,
        "voted_for": voted_for,
        "leader": server.leader_id,
        "log": log_value(&log),
        "snapshot_index": log.snapshot_index(),
        "snapshot_term": log.snapshot_term(),
        "commit": known(server.commit_index),
        "applied": known(server.last_applied),
    });
    let setup = node.setup::<Setup>().copied().unwrap_or_default();
    if let Value::Object(map) = &mut state {
        match server.role {
            Role::Candidate | Role::PreCandidate => {
                map.insert("votes".to_owned(), json!(server.votes_granted));
            }
            Role::Leader => {
                map.insert("next_index".to_owned(), json!(server.next_index));
                map.insert("match_index".to_owned(), json!(server.match_index));
                if let Some(index) = server.awaits_own_term() {
                    // A majority holds it, but it is of an old term.
                    map.insert("waits_for_own_term".to_owned(), json!(index));
                }
            }
            Role::Follower => {}
        }
        let values: Map<String, Value> =
            server.values.iter().map(|(&key, &value)| (key_name(key), json!(value))).collect();
        map.insert("values".to_owned(), Value::Object(values));
        more_state(map, server, &setup);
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

/// What only some variants go by.
fn more_state(map: &mut Map<String, Value>, server: &Server, setup: &Setup) {
    let mut put = |key: &str, value: Value| map.insert(key.to_owned(), value);
    if setup.changes_members() {
        put("members", json!(server.config.members));
        put("outgoing", json!(server.config.outgoing));
        put("config_index", json!(server.config.index));
    }
    if setup.remembers_leader() {
        put("heard_leader", json!(server.heard_leader));
    }
    if setup.checks_quorum() && server.role == Role::Leader {
        put("heard_from", json!(server.heard_from));
    }
    if setup.reads != ReadsBy::Log && setup.keeps(Rule::Read) && server.role == Role::Leader {
        put("round", json!(server.reads.round));
        put("waiting_reads", json!(server.reads.waiting.len() as u64));
    }
    if setup.reads == ReadsBy::Lease && server.role == Role::Leader {
        put("lease_until_us", json!(server.reads.lease_until_us));
    }
}

/// What is known to be committed of the log on disk: while a leader's snapshot is still being written, no more than
/// before it came, for what it takes the place of may be something else.
fn known_on_disk(server: &Server, disk: &Log) -> u64 {
    match server.installed {
        Some((index, before)) if disk.snapshot_index() < index => before,
        _ => u64::MAX,
    }
}

/// Up to where, and no further than `index`, the log on disk is the one in memory: beyond that, what was committed is
/// still on its way to the disk, over what stood there before.
fn agreed(disk: &Log, memory: &Log, index: u64) -> u64 {
    let first = index.min(disk.last_index());
    let agrees = |place: u64| {
        // What memory has a snapshot of is committed, and the disk's own log reaches beyond it.
        place <= memory.snapshot_index() || disk.term_at(place) == memory.term_at(place)
    };
    (1..=first).rev().find(|&place| agrees(place)).unwrap_or(0)
}

/// The persistent part of a server's state.
struct Saved {
    term: u64,
    voted_for: Option<NodeId>,
    log: Log,
}

fn saved(node: &Node, server: &Server) -> Saved {
    if !is_writing(node) {
        return Saved { term: server.current_term, voted_for: server.voted_for, log: server.log.clone() };
    }
    let disk = node.durable::<Stable>().cloned().unwrap_or_default();
    // A vote that is never written is what the server goes by until it crashes.
    let is_forgetful = node.setup::<Setup>().is_some_and(|setup| !setup.keeps(Rule::PersistentVote));
    let keeps_vote = is_forgetful && disk.current_term == server.current_term;
    let voted_for = if keeps_vote { server.voted_for } else { disk.voted_for };
    Saved { term: disk.current_term, voted_for, log: disk.log }
}

/// Whether a forced write of the node is under way.
pub(super) fn is_writing(node: &Node) -> bool {
    node.pending_writes().any(|write| write.force)
}

fn client_state(client: &Client) -> Value {
    json!({
        "waits_for": client.call.map(|call| asked(&call.command)),
        "asked": client.call.map(|call| call.server),
        "attempts": client.call.map(|call| call.attempts),
        "serial": client.last_serial,
        "leader": client.leader_hint,
        "queue": client.queue.len() as u64,
    })
}

fn disk_state(stable: &Stable, is_client: bool) -> Value {
    if is_client {
        json!({ "serial": stable.last_serial })
    } else {
        json!({
            "term": stable.current_term,
            "voted_for": stable.voted_for,
            "log": log_value(&stable.log),
            "snapshot_index": stable.log.snapshot_index(),
            "snapshot_term": stable.log.snapshot_term(),
        })
    }
}

// The look of nodes.

pub(super) fn look(world: &World, node: &Node, lang: Lang) -> Look {
    match node.machine::<Raft>() {
        Some(Raft::Server(server)) => server_look(world, node, server, lang),
        Some(Raft::Client(client)) => client_look(client, lang),
        None => node.durable::<Stable>().map_or_else(Look::default, down_look),
    }
}

fn server_look(world: &World, node: &Node, server: &Server, lang: Lang) -> Look {
    let (role, edge) = match server.role {
        Role::Follower => (words::FOLLOWER, Edge::Plain),
        Role::Candidate => (words::CANDIDATE, Edge::Tentative),
        Role::PreCandidate => (words::PRECANDIDATE, Edge::Tentative),
        Role::Leader => (words::LEADER, Edge::Thick),
    };
    let durable = node.durable::<Stable>().map_or(0, |stable| stable.log.last_index());
    let remark = if is_outside(world, node.id) {
        words::NOT_A_MEMBER.get(lang).to_owned()
    } else {
        remark(server, lang)
    };
    Look {
        epoch: server.current_term,
        epoch_words: term_words(server.current_term),
        edge,
        role: role.get(lang).to_owned(),
        remark,
        tone: Tone::Calm,
        cells: cells(&server.log, server.commit_index.min(durable)),
        log: Some(places(&server.log).collect()),
        earlier_cells: earlier(&server.log),
        commit_bar: Some(server.commit_index as usize),
        arc: Some("election timeout"),
        ..Look::default()
    }
}

/// Who has a say, as far as can be told from outside: by the configuration of the leader of the greatest term, else
/// by the latest one that any server has. None where the cluster never changes.
pub(super) fn members(world: &World) -> Option<Members> {
    let changes = |node: &Node| node.setup::<Setup>().is_some_and(Setup::changes_members);
    let servers = world.servers().filter(|node| changes(node));
    let known = servers.filter_map(|node| node.machine::<Raft>()?.as_server());
    let latest = known.max_by_key(|server| {
        let leads = server.role == Role::Leader;
        (leads, if leads { server.current_term } else { server.config.index })
    })?;
    Some(latest.config.voters())
}

/// Whether no other server that is up counts this one as a member. Its own word does not count: a server that was removed
/// need not hear of it.
fn is_outside(world: &World, id: NodeId) -> bool {
    let others = world.servers().filter(|node| node.id != id);
    let others = others.filter(|node| node.setup::<Setup>().is_some_and(Setup::changes_members));
    let mut known = others.filter_map(|node| node.machine::<Raft>()?.as_server()).peekable();
    known.peek().is_some() && known.all(|server| !server.config.voters().contains(id))
}

fn remark(server: &Server, lang: Lang) -> String {
    let majority = server.config.members.len() / 2 + 1;
    if server.awaits_own_term().is_some() {
        return words::NEEDS_OWN_TERM.fill(lang, &[("t", &server.current_term.to_string())]);
    }
    match (server.role, server.voted_for, server.leader_id) {
        (Role::Leader, ..) => words::COMMITS.fill(lang, &[("n", &server.commit_index.to_string())]),
        (Role::Candidate | Role::PreCandidate, ..) => words::VOTES
            .fill(lang, &[("n", &server.votes_granted.len().to_string()), ("m", &majority.to_string())]),
        (Role::Follower, _, Some(leader)) => words::FOLLOWS.fill(lang, &[("n", &leader.to_string())]),
        (Role::Follower, Some(voted), None) => words::VOTED.fill(lang, &[("n", &voted.to_string())]),
        (Role::Follower, None, None) => words::NO_LEADER.get(lang).to_owned(),
    }
}

fn term_words(term: u64) -> String {
    if term == 0 { String::new() } else { format!("T{term}") }
}

fn earlier(log: &Log) -> usize {
    (log.last_index() as usize).saturating_sub(CELLS_SHOWN).max(log.snapshot_index() as usize)
}

/// The indices of the entries that are shown.
fn places(log: &Log) -> impl Iterator<Item = u64> {
    earlier(log) as u64 + 1..=log.last_index()
}

fn cells(log: &Log, commit_index: u64) -> Vec<Cell> {
    places(log)
        .filter_map(|index| Some((index, log.get(index)?)))
        .map(|(index, entry)| Cell {
            words: short_words(&entry.op),
            epoch: entry.term,
            is_tentative: index > commit_index,
        })
        .collect()
}

fn down_look(stable: &Stable) -> Look {
    Look {
        epoch: stable.current_term,
        cells: cells(&stable.log, stable.log.last_index()),
        log: Some(places(&stable.log).collect()),
        earlier_cells: earlier(&stable.log),
        ..Look::default()
    }
}

fn client_look(client: &Client, lang: Lang) -> Look {
    let role = match client.call {
        Some(call) => asked(&call.command),
        None => words::CLIENT.get(lang).to_owned(),
    };
    let is_late = client.call.is_some_and(|call| call.attempts > call.hints_followed + 1);
    let remark = if is_late { words::ASKS_AGAIN.get(lang).to_owned() } else { String::new() };
    Look { role, remark, tone: Tone::Warn, arc: Some("client retry"), ..Look::default() }
}
