//! Has the real servers play the history that leads to a case.

use faultscope_lab::Lab;
use faultscope_practice::prelude::*;
use faultscope_protocol::raft::{Raft, Server};
use faultscope_sim::{DeliveryOutcome, RunSpec};

use super::budget::Budget;
use super::reachability::{MAX_TERM, Term, Vote, required_vote};
use super::sections::{Row, Section};
use super::strings;
use crate::model::initial_logs::{InitialLogs, server_at};
use crate::{World, query};

/// Nobody times out unasked. With one entry per message, a follower can stop after any of them.
const RUN: &str = "raft:basic;r1;s1;clients=0;commands=0;batch=1;\
    election_timeout_us=300000000-600000000;latency_us=15000-15000;disk_us=0-0";
/// Enough time for all messages in flight to arrive, in microseconds.
const PAUSE_US: u64 = 40_000;
/// Enough time for a request to arrive, but not its reply, in microseconds.
const REQUEST_US: u64 = 20_000;
/// Enough time to repair the longest log, in microseconds.
const REPAIR_US: u64 = 3_000_000;
/// The work of playing a term, in elections tried.
const TERM_ELECTIONS: usize = 250;

/// Tells each term, with the logs that change in it.
pub(super) fn sections(initial: &InitialLogs, history: &[Term]) -> Vec<Section> {
    let empty = vec![Vec::new(); initial.logs.len()];
    let section = |(term, before): (&Term, &Vec<Vec<u64>>)| {
        let followers = (0..before.len()).filter(|&row| row != term.leader && term.logs[row] != before[row]);
        let row = |row: usize| {
            let role = if row == term.leader { strings::LEADS } else { strings::COPIES };
            Row { server: row, notes: vec![role.to_text()], log: term.logs[row].clone() }
        };
        let node = initial.name(term.leader);
        let voters = initial.names(&[&[term.leader], &term.voters[..]].concat());
        Section {
            heading: text!(strings::HISTORY_TERM, term = term.number, node, voters),
            rows: [term.leader].into_iter().chain(followers).map(row).collect(),
        }
    };
    history.iter().zip([&empty].into_iter().chain(history.iter().map(|it| &it.logs))).map(section).collect()
}

/// Plays a history from empty logs, and fails unless each term ends with its logs, and the last with the `votes`.
pub(super) async fn play(
    lab: &'static Lab,
    servers: usize,
    history: &[Term],
    votes: &[Vote],
    budget: &Budget,
) -> Result<RunSpec, Rejection> {
    let mut simulation = Simulation::boot(lab, &format!("{RUN};servers={servers}"))?;
    let start = simulation.position();
    let mut previous_leader = None;
    let mut last_value = 0;
    for number in 1..=MAX_TERM {
        let term = history.iter().find(|it| it.number == number);
        if term.is_none() && votes.iter().all(|it| it.term != number) {
            continue;
        }
        budget.spend(TERM_ELECTIONS).await;
        if let Some(node) = previous_leader.take() {
            simulation.act(Action::crash(node))?;
            simulation.run_for(PAUSE_US)?;
            simulation.act(Action::Heal)?;
            simulation.act(Action::Restart(node))?;
        }
        simulation.run_for(PAUSE_US)?;
        for row in (0..servers).filter(|&row| term.is_none_or(|it| it.leader != row)) {
            if required_vote(votes, number, row) == Some(row) {
                lose_election(&mut simulation, row, number, votes)?;
            }
        }
        if let Some(term) = term {
            previous_leader = Some(server_at(term.leader));
            play_term(&mut simulation, servers, term, &mut last_value)?;
        }
    }
    for vote in votes {
        let voter = server(simulation.world(), vote.voter).or_reject()?;
        require((voter.current_term, voter.voted_for) == (vote.term, Some(server_at(vote.candidate))))?;
    }
    Ok(simulation.replay(start).spec)
}

/// Elects the leader of `term`, lets it append its entries, and cuts each follower off once that has its intended log.
///
/// Each entry writes the number after `last_value`, so that all entries differ.
fn play_term(
    simulation: &mut Simulation<Raft>,
    servers: usize,
    term: &Term,
    last_value: &mut u32,
) -> Result<(), Rejection> {
    let leader = server_at(term.leader);
    let mut followers: Vec<_> = (0..servers).filter(|&row| row != term.leader).collect();
    let is_done = |world: World<'_>, row: usize| {
        let wanted = term.logs[row].iter().copied();
        server(world, row).is_some_and(|it| it.log.iter().map(|entry| entry.term).eq(wanted))
    };
    cut_off(simulation, &mut followers, &|world, row| is_done(world, row) && !term.voters.contains(&row))?;
    stand(simulation, term.leader, term.number)?;
    require(simulation.run_until(PAUSE_US, |world, _| query::leader(world).is_some())?)?;
    cut_off(simulation, &mut followers, &is_done)?;
    for _ in term.logs[term.leader].iter().filter(|&&it| it == term.number) {
        *last_value += 1;
        simulation.act(format!("do.{leader}.write.x.{last_value}"))?;
    }
    while !followers.is_empty() {
        require(
            simulation.run_until(REPAIR_US, |world, _| followers.iter().any(|&row| is_done(world, row)))?,
        )?;
        cut_off(simulation, &mut followers, &is_done)?;
    }
    simulation.run_for(PAUSE_US)?;
    require((0..servers).all(|row| is_done(simulation.world(), row)))?;
    Ok(())
}

/// Times a server out until it is a candidate in `term`.
fn stand(simulation: &mut Simulation<Raft>, row: usize, term: u64) -> Result<(), Rejection> {
    let current = server(simulation.world(), row).or_reject()?.current_term;
    for _ in current..term {
        simulation.act(Action::Fire { node: server_at(row), index: 0 })?;
    }
    Ok(())
}

/// Lets a candidate reach only the servers that must vote for it, and loses their replies.
fn lose_election(
    simulation: &mut Simulation<Raft>,
    candidate: usize,
    term: u64,
    votes: &[Vote],
) -> Result<(), Rejection> {
    let mut rows: Vec<_> = (0..simulation.world().servers().count()).collect();
    cut_off(simulation, &mut rows, &|_, row| required_vote(votes, term, row) != Some(candidate))?;
    stand(simulation, candidate, term)?;
    simulation.run_for(REQUEST_US)?;
    if rows.len() > 1 {
        cut_off(simulation, &mut rows, &|_, row| row == candidate)?;
    }
    simulation.run_for(PAUSE_US)?;
    simulation.act(Action::Heal)
}

fn server(world: World<'_>, row: usize) -> Option<&Server> {
    world.node(server_at(row))?.machine()?.as_server()
}

/// Removes the chosen servers from `rows`, and lets no further message reach them.
fn cut_off(
    simulation: &mut Simulation<Raft>,
    rows: &mut Vec<usize>,
    is_chosen: &dyn Fn(World<'_>, usize) -> bool,
) -> Result<(), Rejection> {
    let nodes: Vec<_> =
        rows.extract_if(.., |row| is_chosen(simulation.world(), *row)).map(server_at).collect();
    if nodes.is_empty() {
        return Ok(());
    }
    simulation.act(Action::Partition { from: nodes.clone(), to: Vec::new(), one_way: false })?;
    // A partition still delivers the messages that are more than halfway, so those are dropped one by one.
    let arriving = simulation.world().messages_in_flight().filter(|it| it.outcome == DeliveryOutcome::Arrive);
    let drops: Vec<_> =
        arriving.filter(|it| nodes.contains(&it.to)).map(|it| Action::Drop(it.message_id())).collect();
    for action in drops {
        simulation.act(action)?;
    }
    Ok(())
}
