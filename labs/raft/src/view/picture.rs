//! Computes the values from which [`raft_diagram`] draws one frame.

use faultscope_lab::prelude::*;
use faultscope_lab_shared::raft_diagram::{self, Cluster, Electorate, Log, Role, Table, Timer};
use faultscope_protocol::raft::{InitialState, MemberSet, Params, Raft, Server};

use super::appearance::shown_role;
use super::history::{CommittedEntry, ElectionTimer, RaftHistory, Subject};
use super::log::{cell, log_of, lost_commits, unstored_state};
use super::remark::{remark, rival};
use super::tally::Tally;
use crate::strings::timer_name;
use crate::{Node, World, strings};

pub(super) fn draw(world: World<'_>, history: &RaftHistory, diagram: &mut Diagram<'_>) {
    let params = world.params().copied().unwrap_or_default();
    let nodes: Vec<_> = world.servers().map(|node| (node, lost_commits(diagram, history, node))).collect();
    let servers: Vec<_> =
        nodes.iter().map(|(node, lost)| server(diagram, world, history, *node, lost)).collect();
    let clients: Vec<_> =
        world.clients().map(|node| (node.id, remark(diagram, world, history, node, &[]))).collect();
    let (names_gaps, lang) = (diagram.is_step_by_step() || diagram.options.figure.is_some(), diagram.lang());
    let cluster = Cluster {
        servers: &servers,
        initial_servers: world.config().servers.len(),
        // A joint configuration has two sets of seats.
        max_seats: if params.allows_membership_changes() { 2 * servers.len() } else { servers.len() },
        clients: &clients,
        table: Table {
            // A figure without clients is about elections, unless its reader writes at a server.
            is_needed: diagram.options.figure.is_none()
                || !clients.is_empty()
                || servers.iter().any(|server| server.log.last_index > 0),
            initial_entries: initial_entries(&params),
            title: "",
            rows: (0..servers.len()).collect(),
            probes: (diagram.options.figure.is_some() && !params.skips_terms).then(|| history.probes.clone()),
        },
        entry: &|position, index| {
            let (node, lost) = nodes.get(position)?;
            let mut chip = cell(history, *node, lost, index)?;
            // Its command would suggest that the server has the entry.
            if names_gaps && log_of(*node).is_some_and(|log| index > log.last_index()) {
                strings::ENTRY_MISSING.get(lang).clone_into(&mut chip.label);
            }
            Some(chip)
        },
        pinned_index: None,
    };
    raft_diagram::draw(&cluster, diagram);
}

/// Returns the length of the longest log of a setup.
fn initial_entries(params: &Params) -> usize {
    params
        .initial_states
        .iter()
        .map(|state| state.entry_terms.partition_point(|&term| term > 0))
        .max()
        .unwrap_or(0)
}

fn server(
    diagram: &Diagram<'_>,
    world: World<'_>,
    history: &RaftHistory,
    node: Node<'_>,
    lost: &[&CommittedEntry],
) -> raft_diagram::Server {
    let server = node.machine().and_then(Raft::as_server);
    let term = server.map(|server| server.current_term).or_else(|| Some(node.durable()?.current_term));
    let log = log_of(node).map(|log| Log {
        snapshot_index: log.snapshot_index(),
        last_index: log.last_index(),
        is_lagging: false,
    });
    let unstored = unstored_state(node).unwrap_or(InitialState::EMPTY);
    let last_index = unstored.entry_terms.partition_point(|&term| term > 0) as u64;
    raft_diagram::Server {
        id: node.id,
        name: diagram.wording().value(&node.id),
        zone: node.zone,
        term: Some(term.unwrap_or(unstored.term.into())),
        role: Role::unless_faulty(server.map(shown_role), node.status),
        timer: ElectionTimer::of(node).map(|timer| Timer {
            remaining: if diagram.is_step_by_step() { 1.0 } else { timer.remaining(diagram.now_us()) },
            refilled_from: history.refilled_from(node.id),
            urgency: diagram.countdown(node.id, timer_name::ELECTION_TIMEOUT).map_or(0.0, |it| it.urgency),
        }),
        log: log.unwrap_or(Log { last_index, ..Log::default() }),
        tally: server.and_then(|server| shown_tally(diagram, world, history, node, server)),
        remark: remark(diagram, world, history, node, lost),
    }
}

/// Returns the tally of a candidate, or that of a leader while it is undecided, has just succeeded or is lit.
fn shown_tally(
    diagram: &Diagram<'_>,
    world: World<'_>,
    history: &RaftHistory,
    node: Node<'_>,
    server: &Server,
) -> Option<raft_diagram::Tally> {
    let is_vote = Tally::new(world, history, node.id, server)?.supported == Subject::Votes;
    // Seats that stay in view must keep one meaning, and the table shows the replicas.
    if diagram.is_step_by_step() && !is_vote {
        return None;
    }
    let arrivals = history.arrivals.get(&node.id)?;
    let is_recent = |duration_us: u64| {
        arrivals.succeeded_us.is_some_and(|at_us| diagram.now_us().saturating_sub(at_us) < duration_us)
    };
    let is_victory = match diagram.is_lit("majority") {
        _ if diagram.is_step_by_step() => false,
        true => arrivals.succeeded_us.is_some(),
        // The moment ends before the first heartbeat arrives.
        false => is_vote && is_recent(world.network().latency.range_us.start),
    };
    let rival = rival(diagram, world, node).filter(|_| is_vote);
    let heartbeat_us = node.params().map_or(0, |params| params.heartbeat_us);
    let is_shown = is_victory
        || diagram.is_step_by_step() && world.servers().len() <= 3
        || arrivals.succeeded_us.is_none()
        || rival.is_some()
        || !is_vote && (diagram.is_lit("seats") || is_recent(heartbeat_us));
    let electorate = |members: MemberSet| Electorate {
        size: members.len() as usize,
        supporters: arrivals.servers.iter().copied().filter(|&voter| members.contains(voter)).collect(),
    };
    let configurations = [server.config.outgoing, server.config.members];
    is_shown.then(|| raft_diagram::Tally {
        term: server.current_term,
        is_vote,
        electorates: configurations
            .into_iter()
            .filter(|members| !members.is_empty())
            .map(electorate)
            .collect(),
        double_voters: rival.iter().flat_map(|rival| &rival.votes_granted).copied().collect(),
        succeeded_us: arrivals.succeeded_us,
        is_victory,
    })
}
