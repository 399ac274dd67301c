//! Words the answers about given logs: whether the chosen candidate wins, and why each server votes as it does.

use std::cmp::Ordering;

use faultscope_practice::prelude::*;
use faultscope_protocol::raft::VoteDenialReason;

use super::case::Subject;
use super::election::Election;
use super::picture::Tally;
use super::{LogSetup, strings, two_sentences};
use crate::model::initial_logs::{last_term, server_at};

impl LogSetup {
    /// Says whether the chosen candidate wins, and with whose votes.
    fn outcome(&self) -> Text {
        let node = self.name(self.case.candidate);
        let needed = self.case.majority();
        let Some(election) = self.chosen() else { return text!(strings::IS_DOWN, node) };
        let is_voter = |&row: &usize| row != self.case.candidate && election.voters.contains(&server_at(row));
        let voters: Vec<_> = (0..self.elections.len()).filter(is_voter).map(|row| self.name(row)).collect();
        let votes = election.voters.len();
        if !election.is_won {
            text!(strings::LOSES, node, votes, needed)
        } else if election.is_retried && votes >= needed {
            text!(strings::STEPS_DOWN, node, voters)
        } else if election.is_retried {
            text!(strings::WINS_LATER, node)
        } else if voters.is_empty() {
            text!(strings::WINS_ALONE, node)
        } else {
            text!(strings::WINS, node, voters)
        }
    }

    /// Says which side of the partition has a majority, if there is a partition.
    fn partition_outcome(&self) -> Option<Text> {
        let mut sides = self.case.sides();
        if sides.is_empty() {
            return None;
        }
        for side in &mut sides {
            side.retain(|row| !self.case.down.contains(row));
        }
        Some(match sides.iter().find(|side| side.len() >= self.case.majority()) {
            Some(side) => text!(strings::MAJORITY_SIDE, servers = self.case.initial.names(side)),
            None => text!(strings::NO_MAJORITY_SIDE),
        })
    }

    /// Answers the question that the menu of subjects has chosen.
    pub(super) fn answer(&self) -> Text {
        if self.history().is_some() {
            return text!(strings::ONE_HISTORY);
        }
        match self.case.subject {
            Subject::Repair(_) => self.repair_answer(),
            Subject::Votes | Subject::History => self.election_answer(),
        }
    }

    fn repair_answer(&self) -> Text {
        let Some(rejections) = self.rejections() else {
            return text!(strings::NO_REPAIR, outcome = self.outcome());
        };
        let is_by_entry = self.case.subject == Subject::REPAIR_BY_ENTRY;
        let template = if is_by_entry { strings::REPAIRS_BY_ENTRY } else { strings::REPAIRS_BY_TERM };
        text!(template, node = self.name(self.case.candidate), count = rejections.len())
    }

    fn election_answer(&self) -> Text {
        let partition = self.partition_outcome();
        let mut outcome = self.outcome();
        if let Some(partition) = &partition {
            outcome = two_sentences(&outcome, partition);
        }
        let can_occur = self.progress.verdict().is_some_and(|verdict| verdict.history.is_some());
        if !can_occur {
            return text!(strings::HYPOTHETICAL, outcome);
        }
        let is_won = self.chosen().is_some_and(|election| election.is_won);
        let servers = self.servers_with_other_entries();
        if is_won && !servers.is_empty() && partition.is_none() {
            return text!(strings::REPLACES, outcome, servers);
        }
        outcome
    }

    /// Names the servers that have an entry which the chosen candidate lacks.
    fn servers_with_other_entries(&self) -> Vec<String> {
        let logs = &self.case.initial.logs;
        let own = &logs[self.case.candidate];
        (0..logs.len()).filter(|&row| !own.starts_with(&logs[row])).map(|row| self.name(row)).collect()
    }

    /// Explains how the server in `row` responded to the chosen candidate, if it did.
    pub(super) fn reason(&self, row: usize) -> Option<Text> {
        let election = self.chosen()?;
        let candidate = self.case.candidate;
        let node = self.case.initial.fitted_name(candidate);
        if row == candidate {
            return Some(text!(strings::CAMPAIGNS, term = self.case.initial.term(candidate) + 1));
        }
        if !self.case.side_of(candidate).contains(&row) {
            return Some(text!(strings::CUT_OFF, node));
        }
        if let Some(rejections) = self.rejections()
            && !self.case.down.contains(&row)
        {
            return Some(describe_rejections(rejections, server_at(row)));
        }
        let refusal = election.refusals.get(&server_at(row)).copied();
        let why = self.vote_reason(row, refusal);
        if election.voters.contains(&server_at(row)) {
            Some(text!(strings::GRANTS, node, why))
        } else if refusal.is_some() {
            Some(text!(strings::REFUSES, node, why))
        } else {
            None
        }
    }

    /// Says what decides the vote of the server in `row`: its term, an earlier vote, or else the comparison of the logs.
    fn vote_reason(&self, row: usize, refusal: Option<VoteDenialReason>) -> Text {
        let initial = &self.case.initial;
        if refusal == Some(VoteDenialReason::StaleTerm) {
            return text!(strings::BY_TERM, term = initial.term(row));
        }
        if refusal == Some(VoteDenialReason::VotedForAnother)
            && let Some(vote) = initial.vote(row)
        {
            return text!(strings::BY_VOTE, node = initial.fitted_name(vote));
        }
        let own = &initial.logs[row];
        let other = &initial.logs[self.case.candidate];
        if last_term(own) == last_term(other) {
            comparison(strings::BY_LENGTH, own.len() as u64, other.len() as u64)
        } else {
            comparison(strings::BY_LAST_TERM, last_term(own), last_term(other))
        }
    }

    /// Returns the votes that the server in `row` would get if it timed out first.
    pub(super) fn tally(&self, row: usize) -> Tally<'_> {
        let Some(Election { voters, is_won, .. }) = &self.elections[row] else {
            return Tally { voters: &[], is_won: false, verdict: strings::DOWN };
        };
        let verdict = match is_won {
            true if voters.len() < self.case.majority() => strings::ON_RETRY,
            true => strings::CAN_WIN,
            false => strings::CANNOT_WIN,
        };
        Tally { voters, is_won: *is_won, verdict }
    }
}

/// Lists the indexes at which a follower rejects the new leader's entries.
fn describe_rejections(rejections: &[(NodeId, u64)], follower: NodeId) -> Text {
    let own = rejections.iter().filter(|(node, _)| *node == follower);
    let indexes: Vec<String> = own.map(|(_, index)| index.to_string()).collect();
    let template = if indexes.is_empty() { strings::NO_REJECTIONS } else { strings::REJECTIONS };
    text!(template, count = indexes.len(), indexes = indexes.join(", "))
}

/// Fills a template with two numbers and the sign between them, as in `2 < 3`.
fn comparison(template: LocalizedText, own: u64, other: u64) -> Text {
    let sign = match own.cmp(&other) {
        Ordering::Less => '<',
        Ordering::Equal => '=',
        Ordering::Greater => '>',
    };
    text!(template, own, sign, other)
}
