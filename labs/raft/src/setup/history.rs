//! Turns a history that the [search](super::reachability) has found into a run of real servers.
//!
//! A history lists, for each term, the leader, its voters and every server's log afterwards. For example: in term 1, n1
//! is elected by n2, and the logs become `[1, 1]`, `[1]` and `[]`. To make that happen, [`play`] does as follows:
//!
//! 1. It cuts off n3, which neither votes nor receives an entry.
//! 2. It fires the election timer of n1, which wins with the vote of n2.
//! 3. It has n1 append two entries, and cuts off n2 as soon as that has the first.
//! 4. Before the next term, it crashes n1, heals the network and restarts n1 as a follower.
//!
//! The search simplifies Raft, so the servers may fail to follow a history. [`play`] then returns an error.

use faultscope_lab::Lab;
use faultscope_practice::prelude::*;
use faultscope_protocol::raft::{Raft, Server};
use faultscope_sim::{DeliveryOutcome, RunSpec};

use super::budget::Budget;
use super::reachability::{MAX_TERM, Term, Vote, required_vote};
use crate::model::initial_logs::server_at;
use crate::{World, query};

/// The election timeout is so long that a timer expires only when it is fired. Each message carries one entry, so that
/// a follower can be cut off after any entry.
const RUN: &str = "raft:basic;r1;s1;clients=0;commands=0;batch=1;\
    election_timeout_us=300000000-600000000;latency_us=15000-15000;disk_us=0-0";
/// Enough time for all messages in flight to arrive, in microseconds.
const PAUSE_US: u64 = 40_000;
/// Enough time for a request to arrive, but not its reply, in microseconds.
const REQUEST_US: u64 = 20_000;
/// Enough time to repair the longest log, in microseconds.
const REPAIR_US: u64 = 3_000_000;
/// What playing one term costs, in the unit of a [`Budget`].
const TERM_ELECTIONS: usize = 250;

/// Plays a history from empty logs, and returns the run.
///
/// Fails unless each term ends with the logs that the history gives, and the run ends with the `votes` that the user typed.
pub(super) async fn play(
    lab: &'static Lab,
    server_count: usize,
    history: &[Term],
    votes: &[Vote],
    budget: &Budget,
) -> Result<RunSpec, Rejection> {
    let simulation = Simulation::boot(lab, &format!("{RUN};servers={server_count}"))?;
    let start = simulation.position();
    let mut playback = Playback { simulation, server_count, votes, leader: None, last_value: 0 };
    for number in 1..=MAX_TERM {
        // The history omits a term that nobody wins. Such a term matters only if a typed vote was cast in it.
        let won_term = history.iter().find(|term| term.number == number);
        let has_votes = votes.iter().any(|vote| vote.term == number);
        if won_term.is_some() || has_votes {
            budget.spend(TERM_ELECTIONS).await;
            playback.play_term(number, won_term)?;
        }
    }
    playback.check_votes()?;
    Ok(playback.simulation.replay(start).spec)
}

/// A history that is being played. Servers are known by their 0-based rows.
struct Playback<'a> {
    simulation: Simulation<Raft>,
    server_count: usize,
    /// The votes that the servers must have cast in the end.
    votes: &'a [Vote],
    /// The leader of the term that was played last, if it had one.
    leader: Option<NodeId>,
    /// The value that the latest entry writes. Each entry writes the next number, so that all entries differ.
    last_value: u32,
}

impl Playback<'_> {
    /// Plays the elections that are lost in a term, and then the one that is won, if any.
    fn play_term(&mut self, number: u64, won_term: Option<&Term>) -> Result<(), Rejection> {
        self.end_previous_term()?;
        let winner = won_term.map(|term| term.leader);
        for row in 0..self.server_count {
            let is_candidate = required_vote(self.votes, number, row) == Some(row);
            if is_candidate && winner != Some(row) {
                self.lose_election(row, number)?;
            }
        }
        if let Some(term) = won_term {
            self.leader = Some(server_at(term.leader));
            self.lead(term)?;
        }
        Ok(())
    }

    /// Leaves all servers connected, with no leader and no message in flight.
    fn end_previous_term(&mut self) -> Result<(), Rejection> {
        // The leader crashes before the network heals, or it would go on copying its log to the followers.
        if let Some(leader) = self.leader.take() {
            self.simulation.act(Action::crash(leader))?;
            self.simulation.run_for(PAUSE_US)?;
            self.simulation.act(Action::Heal)?;
            self.simulation.act(Action::Restart(leader))?;
        }
        self.simulation.run_for(PAUSE_US)
    }

    /// Has a candidate collect the typed votes for it without winning: its request reaches only those voters, and
    /// their replies are lost.
    fn lose_election(&mut self, candidate: usize, term: u64) -> Result<(), Rejection> {
        let votes = self.votes;
        let mut connected: Vec<usize> = (0..self.simulation.world().servers().count()).collect();
        self.cut_off(&mut connected, &|_, row| required_vote(votes, term, row) != Some(candidate))?;
        self.become_candidate(candidate, term)?;
        self.simulation.run_for(REQUEST_US)?;
        let has_voters = connected.len() > 1;
        if has_voters {
            self.cut_off(&mut connected, &|_, row| row == candidate)?;
        }
        self.simulation.run_for(PAUSE_US)?;
        self.simulation.act(Action::Heal)
    }

    /// Elects the leader of `term`, has it append its entries, and cuts off each follower once that has its intended log.
    fn lead(&mut self, term: &Term) -> Result<(), Rejection> {
        let is_done = |world: World<'_>, row: usize| has_log(world, row, &term.logs[row]);
        let mut followers: Vec<usize> = (0..self.server_count).filter(|&row| row != term.leader).collect();

        // A voter stays connected until the election is won, even if it needs no entry.
        self.cut_off(&mut followers, &|world, row| is_done(world, row) && !term.voters.contains(&row))?;
        self.become_candidate(term.leader, term.number)?;
        let is_elected = self.simulation.run_until(PAUSE_US, |world, _| query::leader(world).is_some())?;
        require(is_elected)?;
        self.cut_off(&mut followers, &is_done)?;

        self.append_entries(term)?;
        while !followers.is_empty() {
            let is_one_done = self
                .simulation
                .run_until(REPAIR_US, |world, _| followers.iter().any(|&row| is_done(world, row)))?;
            require(is_one_done)?;
            self.cut_off(&mut followers, &is_done)?;
        }

        self.simulation.run_for(PAUSE_US)?;
        require((0..self.server_count).all(|row| is_done(self.simulation.world(), row)))
    }

    /// Has the leader append the entries of its own term.
    fn append_entries(&mut self, term: &Term) -> Result<(), Rejection> {
        let leader = server_at(term.leader);
        let count = term.logs[term.leader].iter().filter(|&&entry| entry == term.number).count();
        for _ in 0..count {
            self.last_value += 1;
            self.simulation.act(format!("do.{leader}.write.x.{}", self.last_value))?;
        }
        Ok(())
    }

    /// Fires a server's election timer until it has reached `term`. Each timeout raises its term by one.
    fn become_candidate(&mut self, row: usize, term: u64) -> Result<(), Rejection> {
        let current_term = server(self.simulation.world(), row).or_reject()?.current_term;
        for _ in current_term..term {
            self.simulation.act(Action::Fire { node: server_at(row), index: 0 })?;
        }
        Ok(())
    }

    /// Removes the chosen rows from `connected`, and lets no message from the other servers reach them.
    fn cut_off(
        &mut self,
        connected: &mut Vec<usize>,
        is_chosen: &dyn Fn(World<'_>, usize) -> bool,
    ) -> Result<(), Rejection> {
        let chosen = connected.extract_if(.., |row| is_chosen(self.simulation.world(), *row));
        let nodes: Vec<NodeId> = chosen.map(server_at).collect();
        if nodes.is_empty() {
            return Ok(());
        }
        self.simulation.act(Action::Partition { from: nodes.clone(), to: Vec::new(), one_way: false })?;

        // A partition still delivers the messages that are more than halfway, so those are dropped one by one.
        let mut arriving = Vec::new();
        for message in self.simulation.world().messages_in_flight() {
            if message.outcome == DeliveryOutcome::Arrive && nodes.contains(&message.to) {
                arriving.push(message.message_id());
            }
        }
        for id in arriving {
            self.simulation.act(Action::Drop(id))?;
        }
        Ok(())
    }

    /// Fails unless each voter is in the term of its typed vote, and has cast that vote.
    fn check_votes(&self) -> Result<(), Rejection> {
        for vote in self.votes {
            let voter = server(self.simulation.world(), vote.voter).or_reject()?;
            require(voter.current_term == vote.term && voter.voted_for == Some(server_at(vote.candidate)))?;
        }
        Ok(())
    }
}

/// Returns the state of a server, unless it is down.
fn server(world: World<'_>, row: usize) -> Option<&Server> {
    world.node(server_at(row))?.machine()?.as_server()
}

/// Returns whether a server's entries have exactly these terms.
fn has_log(world: World<'_>, row: usize, terms: &[u64]) -> bool {
    let Some(server) = server(world, row) else { return false };
    server.log.iter().map(|entry| entry.term).eq(terms.iter().copied())
}
