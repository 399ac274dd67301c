//! Traces the failures of the Raft challenge through the servers' reports.

use faultscope_lab::prelude::*;

use super::{Failure, Tracer};
use crate::protocol::{Note, Operation};
use crate::strings::{self, property};
use crate::view::transcript::Moment;

/// The maximum number of elections listed.
const MAX_ELECTIONS: usize = 4;
/// The maximum number of late messages listed.
const MAX_LATE_MESSAGES: usize = 3;

impl Tracer<'_> {
    fn report(&mut self, (at, node, note): &(Moment, NodeId, Note)) {
        let note = strings::note(note, self.wording.lang.into());
        self.add(*at, strings::TRACE_REPORT, &[("node", &node.to_string()), ("note", &note)]);
    }

    /// Adds the election of the server that led at a moment, and the last elections after it.
    pub(super) fn leaders_since(&mut self, since: Moment) {
        let reports = self.transcript.reports.iter();
        let elections = reports.filter(|(.., note)| matches!(note, Note::BecameLeader { .. })).rev();
        let later = elections.clone().filter(|(at, ..)| *at > since).take(MAX_ELECTIONS - 1);
        for election in later.chain(elections.clone().find(|(at, ..)| *at <= since)) {
            self.report(election);
        }
    }

    /// Adds what may explain any failure. Returns whether reports contradict each other, which is then traced too.
    pub(super) fn wrong_report(&mut self, failure: &Failure<'_>) -> bool {
        let transcript = self.transcript;
        transcript.warnings.iter().for_each(|warning| self.report(warning));
        for transfer in transcript.transfers.iter().rev().filter(|it| it.is_late).take(MAX_LATE_MESSAGES) {
            self.transfer(transfer);
        }
        if failure.is_any(&[property::PROGRESS, property::MAJORITY_SERVES]) {
            self.trace.detail = self.missing_part(failure).map(|text| text.get(self.wording.lang).to_owned());
        }
        if failure.is_any(&[property::ELECTION_SAFETY]) {
            self.two_leaders();
        } else if failure.is_any(&[property::IN_ORDER]) {
            self.entry_out_of_order();
        } else {
            return false;
        }
        true
    }

    /// Says which part of Raft has never worked, if any.
    fn missing_part(&self, failure: &Failure<'_>) -> Option<LocalizedText> {
        if !self.transcript.reports.iter().any(|(.., note)| matches!(note, Note::BecameLeader { .. })) {
            return Some(strings::TRACE_NO_LEADER);
        }
        let needs_entries = failure.field("operation") != Some(Operation::GetLeader.kind());
        (needs_entries && self.transcript.applications.is_empty()).then_some(strings::TRACE_NO_ENTRY)
    }

    /// Traces the second leader of a term to the votes for both, and to the crashes in between.
    fn two_leaders(&mut self) {
        let reports = &self.transcript.reports;
        let won = |note: &Note| if let Note::BecameLeader { term } = note { Some(*term) } else { None };
        let Some(term) = reports.iter().rev().find_map(|(.., note)| won(note)) else { return };
        let is_leader =
            |id: NodeId| reports.iter().any(|(_, node, note)| *node == id && won(note) == Some(term));
        // Each vote and its candidate. A leader is taken to have voted for itself.
        let mut votes: Vec<(NodeId, NodeId)> = Vec::new();
        for report @ (_, node, note) in reports.iter().filter(|(_, node, _)| is_leader(*node)) {
            match *note {
                Note::GotVote { voter, term: other } if other == term => votes.push((voter, *node)),
                Note::BecameLeader { term: other } if other == term => votes.push((*node, *node)),
                _ => continue,
            }
            self.report(report);
        }
        let is_double = |vote: &&(NodeId, NodeId)| votes.iter().any(|it| it.0 == vote.0 && it.1 != vote.1);
        let voter = votes.iter().find(is_double).map(|(voter, _)| *voter);
        self.trace.detail = match voter {
            Some(node) => Some(fill!(strings::TRACE_VOTED_TWICE, self.wording, node)),
            None => reports
                .iter()
                .any(|(.., note)| matches!(note, Note::GotVote { .. }))
                .then(|| strings::TRACE_TOO_FEW_VOTES.get(self.wording.lang).to_owned()),
        };
        self.crashes_since(0, &|node| voter.is_none_or(|voter| voter == node));
    }

    /// Traces an entry that is out of order to what its server applied or restored before.
    fn entry_out_of_order(&mut self) {
        let transcript = self.transcript;
        let Some(node) = transcript.applications.last().map(|last| last.node) else { return };
        let own = || transcript.applications.iter().filter(|it| it.node == node);
        let earlier = own().rfind(|it| it.at < transcript.last);
        let since = earlier.map_or(0, |earlier| earlier.at.0);
        for application in earlier.into_iter().chain(own().filter(|it| it.at == transcript.last).take(3)) {
            self.application(application);
        }
        for report @ (at, other, note) in &transcript.reports {
            if *other == node && at.0 >= since && matches!(note, Note::Restored { .. }) {
                self.report(report);
            }
        }
        self.crashes_since(since, &|other| other == node);
    }
}
