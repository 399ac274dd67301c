//! The votes and the winners of one run, and the sentences that tell them.

use faultscope_lab::cursor::CursorPosition;
use faultscope_practice::prelude::*;
use faultscope_protocol::raft::{Note, Raft};
use faultscope_sim::{RunSpec, StepKind};

use super::notation::format_ms;
use crate::model::initial_logs::InitialLogs;
use crate::setup::sections::{Row, Section};
use crate::setup::{row_of, strings, two_sentences, with_names};

/// An instant at one server. Earlier ones compare as less.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct ServerTime {
    pub(super) at_us: u64,
    pub(super) node: NodeId,
}

/// A vote of `server` for `candidate`, or a win, in which both are the winner. Servers are 0-based rows.
#[derive(Clone, Copy)]
struct Event {
    at_us: u64,
    term: u64,
    server: usize,
    candidate: usize,
}

/// The elections of one run.
#[derive(Clone)]
pub(super) struct Race {
    /// The servers' names.
    initial: InitialLogs,
    /// The votes in order, including those of candidates for themselves.
    votes: Vec<Event>,
    wins: Vec<Event>,
    /// The kind and the sender of each server's inputs, in order.
    inputs: Vec<Vec<(StepKind, Option<NodeId>)>>,
    /// The first time at which the order of two simultaneous events mattered to a server.
    tie: Option<ServerTime>,
    end_us: u64,
    pub(super) spec: RunSpec,
}

impl Race {
    /// Reads the elections that have run since `start`. `ties` are the times at which a message met a timer that was due.
    pub(super) fn read(
        simulation: &Simulation<Raft>,
        start: CursorPosition,
        initial: InitialLogs,
        mut ties: Vec<ServerTime>,
    ) -> Self {
        let mut votes: Vec<Event> = Vec::new();
        let mut wins = Vec::new();
        let mut inputs = vec![Vec::new(); initial.logs.len()];
        simulation.steps_since(start, |_, step| {
            let Some(node) = step.node else { return };
            let at_us = step.at_us;
            let server = row_of(node);
            inputs[server].push((step.kind, step.from));
            let event = |term, candidate| Event { at_us, term, server, candidate: row_of(candidate) };
            for note in step.notes() {
                match *note {
                    Note::BecameCandidate { term } => votes.push(event(term, node)),
                    Note::Voted { term, candidate } => votes.push(event(term, candidate)),
                    Note::BecameLeader { term, .. } => wins.push(event(term, node)),
                    // A server that votes and refuses at the same instant could have done so the other way round.
                    Note::Refused { .. }
                        if votes.iter().any(|it| it.at_us == at_us && it.server == server) =>
                    {
                        ties.push(ServerTime { at_us, node });
                    }
                    _ => {}
                }
            }
        });
        let spec = with_names(&simulation.replay(start).spec, &initial);
        Self { initial, votes, wins, inputs, tie: ties.into_iter().min(), end_us: simulation.now_us(), spec }
    }

    /// Returns the row of the server that wins term 1, if any does.
    pub(super) fn first_winner(&self) -> Option<usize> {
        self.wins.first().filter(|win| win.term == 1).map(|win| win.server)
    }

    /// Returns whether each server gets its inputs in the same order in both, and so acts alike.
    pub(super) fn has_same_order(&self, other: &Self) -> bool {
        self.inputs == other.inputs
    }

    /// Returns the votes of term 1, and of each later term that has a winner.
    pub(super) fn sections(&self) -> Vec<Section> {
        let won = self.wins.iter().map(|it| it.term).filter(|&term| term > 1);
        [1].into_iter().chain(won).map(|term| self.section(term)).collect()
    }

    /// Fills a template with an event's candidate, term and time.
    fn tell(&self, template: LocalizedText, event: &Event) -> Text {
        text!(
            template,
            node = self.initial.name(event.candidate),
            term = event.term,
            time = format_ms(event.at_us)
        )
    }

    /// Names the first winner and any later one that ends up leading, and warns of a tie.
    pub(super) fn answer(&self) -> Text {
        let mut text = match self.wins.first() {
            Some(win) => {
                self.tell(if win.term == 1 { strings::WINS_AT } else { strings::WINS_LATER_AT }, win)
            }
            None => text!(strings::NOBODY_WINS, time = format_ms(self.end_us)),
        };
        if let [_, .., last] = &self.wins[..] {
            text = two_sentences(&text, &self.tell(strings::WINS_AT, last));
        }
        if let Some(ServerTime { at_us, node }) = self.tie {
            text = text!(strings::TIE, text, node = self.initial.name(row_of(node)), time = format_ms(at_us));
        }
        text
    }

    /// Returns a heading with each candidate's number of votes in a term, and a row for each vote.
    pub(super) fn section(&self, term: u64) -> Section {
        let votes: Vec<&Event> = self.votes.iter().filter(|vote| vote.term == term).collect();
        let mut tallies = Vec::new();
        for own_vote in votes.iter().filter(|vote| vote.server == vote.candidate) {
            let count = votes.iter().filter(|vote| vote.candidate == own_vote.candidate).count();
            tallies.push(text!(strings::VOTES_FOR, count, node = self.initial.name(own_vote.candidate)));
        }
        let heading = text!(strings::TERM_VOTES, term, tallies, needed = self.initial.logs.len() / 2 + 1);
        Section { heading, rows: votes.into_iter().map(|vote| self.row(vote)).collect() }
    }

    /// Says when a server casts a vote and, if it wins that term, when it becomes leader.
    fn row(&self, vote: &Event) -> Row {
        let template = if vote.server == vote.candidate { strings::TIMES_OUT_AT } else { strings::VOTES_AT };
        let mut notes = vec![self.tell(template, vote)];
        if let Some(win) = self.wins.iter().find(|win| win.term == vote.term && win.server == vote.server) {
            notes.push(self.tell(strings::LEADS_AT, win));
        }
        Row { server: vote.server, notes, log: Vec::new() }
    }
}
