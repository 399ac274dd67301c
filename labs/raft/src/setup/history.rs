//! Says whether a case can occur, and has the real servers play the history that leads to it.

use faultscope_lab::Lab;
use faultscope_practice::prelude::*;
use faultscope_protocol::raft::{InitialState, Raft, Server};
use faultscope_sim::{DeliveryOutcome, RunSpec};

use super::budget::Budget;
use super::reachability::{MAX_ELECTIONS, MAX_TERM, Reachability, Term, Vote, decide, required_vote};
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

/// Whether a case can occur.
pub(super) struct Verdict {
    pub(super) text: Text,
    /// If it can, what happens in each term, and the run that does so.
    pub(super) history: Option<(Vec<Section>, RunSpec)>,
    /// The term that the history needs, if no terms were given and no log has it.
    pub(super) further_term: Option<u64>,
}

impl Verdict {
    /// Judges a valid case, one [slice](Budget) per poll.
    pub(super) async fn new(lab: &'static Lab, initial: InitialLogs) -> Self {
        let initial = &initial;
        let budget = &Budget::default();
        let terms: Vec<_> = (0..initial.logs.len()).map(|row| initial.term(row)).collect();
        let highest = terms.iter().copied().max().unwrap_or(0);
        let vote = |voter: usize| Some(Vote { term: terms[voter], voter, candidate: initial.vote(voter)? });
        let votes: Vec<_> = (0..terms.len()).filter_map(vote).collect();
        let possible = async |text: Text, history: &[Term]| {
            let Ok(spec) = play(lab, initial.logs.len(), history, &votes, budget).await else {
                return Self::without_history(text!(strings::UNPLAYED));
            };
            Self { text, history: Some((sections(initial, history), spec)), further_term: None }
        };
        if let Some(reason) = contradiction_in_terms(initial, &terms, &votes) {
            return Self::without_history(reason);
        }
        let mut found = decide(&initial.logs, &terms, &[], budget).await;
        // Adding one vote at a time shows which is at fault.
        for (index, vote) in votes.iter().enumerate() {
            if matches!(found, Reachability::Possible(_)) {
                found = decide(&initial.logs, &terms, &votes[..=index], budget).await;
                if matches!(found, Reachability::Impossible { .. }) {
                    let voter = initial.name(vote.voter);
                    let node = initial.name(vote.candidate);
                    return Self::without_history(text!(
                        strings::IMPOSSIBLE_VOTE,
                        voter,
                        node,
                        term = vote.term,
                        count = terms.len()
                    ));
                }
            }
        }
        let (term, log, opponents) = match found {
            Reachability::Possible(history) => return possible(text!(strings::POSSIBLE), &history).await,
            Reachability::Undecided => {
                return Self::without_history(text!(
                    strings::UNDECIDED,
                    elections = MAX_ELECTIONS,
                    terms = MAX_TERM
                ));
            }
            Reachability::TwoLeaders(term) => {
                return Self::without_history(text!(strings::TWO_LEADERS, term));
            }
            Reachability::Impossible { term, base, opponents } => (term, format!("{base:?}"), opponents),
        };
        // A question seldom gives the current terms, and a further leader may have copied entries without adding one.
        let next = highest + 1;
        let template = match decide(&initial.logs, &vec![next; terms.len()], &[], budget).await {
            Reachability::Possible(history) if initial.terms.is_empty() && votes.is_empty() => {
                return Self {
                    further_term: Some(next),
                    ..possible(text!(strings::POSSIBLE_LATER, next), &history).await
                };
            }
            Reachability::Possible(_) => strings::IMPOSSIBLE_IN_THESE_TERMS,
            Reachability::Undecided => strings::IMPOSSIBLE_SO_FAR,
            Reachability::Impossible { .. } | Reachability::TwoLeaders(_) => strings::IMPOSSIBLE,
        };
        let servers = initial.names(&opponents);
        let reason = text!(
            if servers.is_empty() { strings::NO_LEADER } else { strings::NO_MAJORITY },
            term,
            log,
            servers
        );
        let text = text!(template, reason, highest, next, count = terms.len());
        match sufficient_size(lab, initial, &terms, &votes, budget).await {
            Some(size) => Self::without_history(text!(strings::POSSIBLE_WITH_MORE, text, size)),
            None => Self::without_history(text),
        }
    }

    fn without_history(text: Text) -> Self {
        Self { text, history: None, further_term: None }
    }
}

/// Returns why the current terms and votes are impossible, if that is clear without a search.
fn contradiction_in_terms(initial: &InitialLogs, terms: &[u64], votes: &[Vote]) -> Option<Text> {
    let term = initial.highest_term();
    if 2 * terms.iter().filter(|&&it| it >= term).count() <= terms.len() {
        return Some(text!(strings::TERMS_TOO_LOW, term, count = terms.len()));
    }
    for &Vote { term, voter, candidate } in votes {
        let has_other_vote = initial.vote(candidate).is_some_and(|it| it != candidate);
        if terms[candidate] < term || (terms[candidate] == term && has_other_vote) {
            return Some(text!(
                strings::NO_CANDIDATE,
                voter = initial.name(voter),
                node = initial.name(candidate),
                term
            ));
        }
    }
    None
}

/// Returns the smallest larger cluster of odd size in which the case can occur. A question may show only some servers.
async fn sufficient_size(
    lab: &'static Lab,
    initial: &InitialLogs,
    terms: &[u64],
    votes: &[Vote],
    budget: &Budget,
) -> Option<usize> {
    let highest = terms.iter().copied().max().unwrap_or(0);
    for size in (terms.len() + 1..=InitialState::MAX_SERVERS).filter(|size| size % 2 == 1) {
        let mut logs = initial.logs.clone();
        logs.resize(size, Vec::new());
        let mut terms = terms.to_vec();
        terms.resize(size, highest);
        if let Reachability::Possible(history) = decide(&logs, &terms, votes, budget).await
            && play(lab, size, &history, votes, budget).await.is_ok()
        {
            return Some(size);
        }
    }
    None
}

/// Tells each term, with the logs that change in it.
fn sections(initial: &InitialLogs, history: &[Term]) -> Vec<Section> {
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
async fn play(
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
