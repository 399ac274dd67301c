//! Words the answers about given logs: whether the chosen candidate wins, and why each server votes as it does.

use std::cmp::Ordering;

use faultscope_practice::prelude::*;
use faultscope_protocol::raft::VoteDenialReason;

use super::case::{Case, Subject};
use super::election::Election;
use super::picture::Tally;
use super::{LogSetup, strings, two_sentences};
use crate::model::initial_logs::{last_term, server_at};

impl LogSetup {
    fn outcome(&self) -> Text {
        let node = self.name(self.case.candidate);
        let needed = self.case.majority();
        let Some(election) = self.chosen() else { return text!(strings::IS_DOWN, node) };
        let is_voter = |&row: &usize| row != self.case.candidate && election.voters.contains(&server_at(row));
        let voters: Vec<_> = (0..self.elections.len()).filter(is_voter).map(|row| self.name(row)).collect();
        match (election.is_won, election.is_retried) {
            (false, _) => text!(strings::LOSES, node, votes = election.voters.len(), needed),
            (true, true) if election.voters.len() >= needed => text!(strings::STEPS_DOWN, node, voters),
            (true, true) => text!(strings::WINS_LATER, node),
            (true, false) if voters.is_empty() => text!(strings::WINS_ALONE, node),
            (true, false) => text!(strings::WINS, node, voters),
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

    pub(super) fn answer(&self) -> Text {
        let outcome = self.outcome();
        let initial = &self.case.initial;
        if self.history().is_some() {
            return text!(strings::ONE_HISTORY);
        }
        if let Some(rejections) = self.rejections() {
            let is_by_entry = self.case.subject == Subject::REPAIR_BY_ENTRY;
            let template = if is_by_entry { strings::REPAIRS_BY_ENTRY } else { strings::REPAIRS_BY_TERM };
            return text!(template, node = self.name(self.case.candidate), count = rejections.len());
        }
        if matches!(self.case.subject, Subject::Repair(_)) {
            return text!(strings::NO_REPAIR, outcome);
        }
        let partition = self.partition_outcome();
        let outcome = match &partition {
            Some(partition) => two_sentences(&outcome, partition),
            None => outcome,
        };
        if self.progress.verdict().is_none_or(|it| it.history.is_none()) {
            return text!(strings::HYPOTHETICAL, outcome);
        }
        let own = &initial.logs[self.case.candidate];
        let servers: Vec<_> = (0..initial.logs.len())
            .filter(|&row| !own.starts_with(&initial.logs[row]))
            .map(|row| self.name(row))
            .collect();
        match self.chosen() {
            Some(election) if election.is_won && !servers.is_empty() && partition.is_none() => {
                text!(strings::REPLACES, outcome, servers)
            }
            _ => outcome,
        }
    }

    /// Explains how the server in `row` responded to the chosen candidate, if it did.
    pub(super) fn reason(&self, row: usize) -> Option<Text> {
        let Case { initial, candidate, .. } = &self.case;
        let election = self.chosen()?;
        let node = initial.fitted_name(*candidate);
        let new_term = initial.term(*candidate) + 1;
        if row == *candidate {
            return Some(text!(strings::CAMPAIGNS, term = new_term));
        }
        if !self.case.side_of(*candidate).contains(&row) {
            return Some(text!(strings::CUT_OFF, node));
        }
        if let Some(rejections) = self.rejections()
            && !self.case.down.contains(&row)
        {
            let own = rejections.iter().filter(|(node, _)| *node == server_at(row));
            let indexes: Vec<_> = own.map(|(_, index)| index.to_string()).collect();
            let template = if indexes.is_empty() { strings::NO_REJECTIONS } else { strings::REJECTIONS };
            return Some(text!(template, count = indexes.len(), indexes = indexes.join(", ")));
        }
        let compare = |template, own: u64, other: u64| {
            let sign = match own.cmp(&other) {
                Ordering::Less => '<',
                Ordering::Equal => '=',
                Ordering::Greater => '>',
            };
            text!(template, own, sign, other)
        };
        let refusal = election.refusals.get(&server_at(row));
        let own = &initial.logs[row];
        let other = &initial.logs[*candidate];
        let why = if refusal == Some(&VoteDenialReason::StaleTerm) {
            text!(strings::BY_TERM, term = initial.term(row))
        } else if let (Some(VoteDenialReason::VotedForAnother), Some(vote)) = (refusal, initial.vote(row)) {
            text!(strings::BY_VOTE, node = initial.fitted_name(vote))
        } else if last_term(own) == last_term(other) {
            compare(strings::BY_LENGTH, own.len() as u64, other.len() as u64)
        } else {
            compare(strings::BY_LAST_TERM, last_term(own), last_term(other))
        };
        if election.voters.contains(&server_at(row)) {
            Some(text!(strings::GRANTS, node, why))
        } else if refusal.is_some() {
            Some(text!(strings::REFUSES, node, why))
        } else {
            None
        }
    }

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
