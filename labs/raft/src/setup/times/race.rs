//! The votes and the winners of one run, and the sentences that tell them.

use faultscope_practice::prelude::*;
use faultscope_sim::{RunSpec, StepKind};

use super::notation::format_ms;
use crate::model::initial_logs::InitialLogs;
use crate::setup::sections::{Row, Section};
use crate::setup::{strings, two_sentences};

pub(super) fn row_of(node: NodeId) -> usize {
    usize::from(node.number()) - 1
}

/// A vote or a win. Servers are 0-based rows.
#[derive(Clone, Copy)]
pub(super) struct Event {
    pub(super) at_us: u64,
    pub(super) term: u64,
    pub(super) server: usize,
    pub(super) candidate: usize,
}

/// The elections of one run.
#[derive(Clone)]
pub(super) struct Race {
    pub(super) initial: InitialLogs,
    pub(super) votes: Vec<Event>,
    pub(super) wins: Vec<Event>,
    /// The kind and the sender of each server's inputs, in order.
    pub(super) inputs: Vec<Vec<(StepKind, Option<NodeId>)>>,
    /// The first time in microseconds at which the order of two simultaneous events mattered to a server.
    pub(super) tie: Option<(u64, NodeId)>,
    pub(super) end_us: u64,
    pub(super) spec: RunSpec,
}

impl Race {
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

    fn tell(&self, template: LocalizedText, event: &Event) -> Text {
        text!(
            template,
            node = self.initial.name(event.candidate),
            term = event.term,
            time = format_ms(event.at_us)
        )
    }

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
        if let Some((at_us, node)) = self.tie {
            text = text!(strings::TIE, text, node = self.initial.name(row_of(node)), time = format_ms(at_us));
        }
        text
    }

    pub(super) fn section(&self, term: u64) -> Section {
        let votes = || self.votes.iter().filter(|it| it.term == term);
        let tally = |own: &Event| {
            let count = votes().filter(|it| it.candidate == own.server).count();
            text!(strings::VOTES_FOR, count, node = self.initial.name(own.server))
        };
        let tallies: Vec<_> = votes().filter(|it| it.server == it.candidate).map(tally).collect();
        let row = |vote: &Event| {
            let template =
                if vote.server == vote.candidate { strings::TIMES_OUT_AT } else { strings::VOTES_AT };
            let mut notes = vec![self.tell(template, vote)];
            let win = self.wins.iter().find(|it| (it.term, it.server) == (term, vote.server));
            if let Some(win) = win {
                notes.push(self.tell(strings::LEADS_AT, win));
            }
            Row { server: vote.server, notes, log: Vec::new() }
        };
        let heading = text!(strings::TERM_VOTES, term, tallies, needed = self.initial.logs.len() / 2 + 1);
        Section { heading, rows: votes().map(row).collect() }
    }
}
