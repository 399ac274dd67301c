//! A depth-first search with one level per term. Its state is `sets`: for each server, the logs that it could have.
//!
//! | Function | Chooses |
//! |---|---|
//! | [`Search::visit`] | Nothing. It ends the search after the last term, and skips states that have failed before. |
//! | [`Search::cast_votes`] | The log of each candidate for which a vote was typed |
//! | [`Search::choose_log`] | Whether the term has a leader, its base, and the entries that it appends |
//! | [`Search::elect`] | Which server leads, and which ones vote for it. It then visits the next term. |
//!
//! On success, each of them returns one log out of each set, from which the rest of the history follows. The history is
//! thus recorded backwards, while the calls return.
//!
//! An *extra* is something of which the given logs show no trace: a transient entry, or the leader of an unwritten term.
//! The search allows none at first, and then more, because simple histories are easier to find and to read.

mod election;

use self::election::Leadership;
use super::known_logs::{EMPTY_LOG, KnownLogs, LogId, LogSet};
use super::{MAX_ELECTIONS, MAX_TERM, Reachability, Term, Vote};
use crate::setup::budget::Budget;

/// The number of a term's latest failures with which a new state is compared.
const COMPARED_FAILURES: usize = 64;
/// A term can have a leader that leaves no trace, and a transient entry.
const MAX_EXTRAS_PER_TERM: u64 = 2;
/// The number of extras that each pass of the search allows. The last is no restriction.
const EXTRAS_BY_PASS: [u64; 4] = [0, 1, 2, MAX_EXTRAS_PER_TERM * MAX_TERM];

/// What the given logs show about the leader of a written term.
#[derive(Clone, Copy)]
struct Span {
    /// The log with which it was elected.
    base: LogId,
    /// The longest prefix of a given log that ends in the term.
    longest: LogId,
}

/// A term of which a given log has an entry.
#[derive(Clone, Copy)]
struct WrittenTerm {
    term: u64,
    /// The log with which its leader was elected.
    base: LogId,
}

/// A term whose leader cannot have won a majority with the log `base`.
struct LostElection {
    term: u64,
    base: LogId,
    /// The servers that cannot have voted for it.
    opponents: Vec<usize>,
}

/// A state from which the search has found no history.
#[derive(Clone)]
struct Failure {
    sets: Vec<LogSet>,
    /// The extras that were left.
    extras: u64,
}

impl Failure {
    /// Returns whether another state of the same term must fail too, because it offers no further log and no further extra.
    fn covers(&self, sets: &[LogSet], extras: u64) -> bool {
        self.extras >= extras && sets.iter().zip(&self.sets).all(|(set, &failed)| set.is_subset(failed))
    }
}

/// A search for a history. Servers are known by their 0-based rows.
pub(super) struct Search<'a> {
    /// Each server's given log.
    logs: &'a [Vec<u64>],
    /// Each server's current term.
    terms: &'a [u64],
    /// The votes that the history must contain.
    votes: &'a [Vote],
    budget: &'a Budget,
    highest_term: u64,
    known: KnownLogs,
    /// The id of each server's given log.
    goals: Vec<LogId>,
    /// Each term's span, if it is written.
    spans: Vec<Option<Span>>,
    /// The last term in which each server could receive its given log. From then on, it must have that log.
    last_change: Vec<u64>,
    /// Each term's failures, oldest first.
    failures: Vec<Vec<Failure>>,
    /// The history that was found, last term first.
    history: Vec<Term>,
    /// The number of elections tried.
    elections: usize,
    /// The latest term that the search has reached. If there is no history, the answer blames the written term at or before it.
    deepest_term: u64,
    /// Whether a limit was reached, so that finding no history proves nothing.
    is_incomplete: bool,
}

impl<'a> Search<'a> {
    pub(super) fn new(logs: &'a [Vec<u64>], terms: &'a [u64], votes: &'a [Vote], budget: &'a Budget) -> Self {
        let highest_term = terms.iter().copied().max().unwrap_or(0);
        let mut known = KnownLogs::default();
        let mut spans = vec![None; highest_term as usize + 1];
        let mut goals = Vec::new();
        for log in logs {
            let mut prefix = known.intern(&[], false);
            for (index, &term) in log.iter().enumerate() {
                let shorter = prefix;
                prefix = known.intern(&log[..=index], false);
                let span = spans[term as usize].get_or_insert(Span { base: shorter, longest: prefix });
                // A log has a higher id than its prefixes.
                span.longest = span.longest.max(prefix);
            }
            goals.push(prefix);
        }
        Self {
            logs,
            terms,
            votes,
            budget,
            highest_term,
            known,
            goals,
            spans,
            last_change: Vec::new(),
            failures: Vec::new(),
            history: Vec::new(),
            elections: 0,
            deepest_term: 0,
            is_incomplete: false,
        }
    }

    /// Tries two quick proofs that there is no history, and then searches for one.
    pub(super) async fn run(mut self) -> Reachability {
        let written = self.written_terms();
        if let Some(term) = self.term_with_two_leaders(&written) {
            return Reachability::TwoLeaders(term);
        }
        self.set_last_changes(None);
        if let Some(LostElection { term, base, opponents }) = self.lost_election(&written) {
            return self.impossible(term, base, opponents);
        }
        if self.highest_term > MAX_TERM {
            return Reachability::Undecided;
        }
        if self.find_history(&written).await {
            self.history.reverse();
            return Reachability::Possible(self.history);
        }
        match written.into_iter().rfind(|it| it.term <= self.deepest_term) {
            Some(WrittenTerm { term, base }) if !self.is_incomplete => {
                self.impossible(term, base, Vec::new())
            }
            _ => Reachability::Undecided,
        }
    }

    fn impossible(&self, term: u64, base: LogId, opponents: Vec<usize>) -> Reachability {
        Reachability::Impossible { term, base: self.known[base].entries.clone(), opponents }
    }

    fn span(&self, term: u64) -> Option<Span> {
        self.spans[term as usize]
    }

    fn written_terms(&self) -> Vec<WrittenTerm> {
        (1..=self.highest_term)
            .filter_map(|term| Some(WrittenTerm { term, base: self.span(term)?.base }))
            .collect()
    }

    /// Returns the first term whose entries start at different indexes in two logs, as term 2 does in `[1, 2]` and `[2]`.
    fn term_with_two_leaders(&self, written: &[WrittenTerm]) -> Option<u64> {
        for &WrittenTerm { term, base } in written {
            let mut starts = self.logs.iter().filter_map(|log| log.iter().position(|&entry| entry == term));
            if starts.any(|start| start != self.known[base].entries.len()) {
                return Some(term);
            }
        }
        None
    }

    /// Computes [`Self::last_change`]. `last_log` is that of the last term's leader, if it has been chosen.
    fn set_last_changes(&mut self, last_log: Option<LogId>) {
        self.last_change = (0..self.logs.len()).map(|row| self.last_change_of(row, last_log)).collect();
    }

    /// Returns the latest term whose leader may have had a server's given log as a prefix, or 0 if the log is empty.
    fn last_change_of(&self, row: usize, last_log: Option<LogId>) -> u64 {
        let log = &self.logs[row];
        if log.is_empty() {
            return 0;
        }
        for term in (1..=self.terms[row]).rev() {
            let leader_log = match self.span(term) {
                Some(span) => Some(span.longest),
                None if term == self.highest_term => last_log,
                None => None,
            };
            // A leader whose log is unknown may have sent anything.
            if leader_log.is_none_or(|id| self.known[id].entries.starts_with(log)) {
                return term;
            }
        }
        0
    }

    /// Returns the first of these terms in which too many servers cannot have voted for the leader.
    fn lost_election(&self, written: &[WrittenTerm]) -> Option<LostElection> {
        let server_count = self.logs.len();
        for &WrittenTerm { term, base } in written {
            let cannot_vote = |&row: &usize| {
                let never_reached_term = self.terms[row] < term;
                let had_given_log = self.last_change[row] < term;
                let given_log_refuses = !self.known[base].supporters.contains(self.goals[row]);
                never_reached_term || (had_given_log && given_log_refuses)
            };
            let opponents: Vec<usize> = (0..server_count).filter(cannot_vote).collect();
            if 2 * opponents.len() >= server_count {
                return Some(LostElection { term, base, opponents });
            }
        }
        None
    }

    /// Searches from empty logs, with more extras in each pass. Returns whether [`Self::history`] then holds a history.
    async fn find_history(&mut self, written: &[WrittenTerm]) -> bool {
        let logs = self.logs;
        // The last term's leader keeps its log, so that is one of the given ones. If the term is unwritten, each is tried
        // in turn, because it shows early which servers that leader cannot repair. Otherwise, the choice has no effect.
        let choices = if self.span(self.highest_term).is_some() { 1 } else { logs.len() };
        let empty_logs = vec![LogSet::only(EMPTY_LOG); logs.len()];
        for extras in EXTRAS_BY_PASS {
            for row in (0..choices).filter(|&row| !logs[..row].contains(&logs[row])) {
                self.set_last_changes(Some(self.goals[row]));
                self.failures = vec![Vec::new(); self.highest_term as usize + 1];
                if let Some(LostElection { term, .. }) = self.lost_election(written) {
                    self.deepest_term = self.deepest_term.max(term);
                } else if self.visit(1, &empty_logs, extras).await.is_some() {
                    return true;
                }
            }
        }
        false
    }

    /// Looks for a history from `term` on, with at most this many `extras`. Returns the log of each set with which it starts.
    async fn visit(&mut self, term: u64, sets: &[LogSet], extras: u64) -> Option<Vec<LogId>> {
        self.deepest_term = self.deepest_term.max(term);
        if term > self.highest_term {
            let is_reached = sets.iter().zip(&self.goals).all(|(set, &goal)| set.contains(goal));
            return is_reached.then(|| self.goals.clone());
        }
        // Dropping the extras that cannot be used lets more failures cover this state.
        let remaining_terms = self.highest_term + 1 - term;
        let extras = extras.min(MAX_EXTRAS_PER_TERM * remaining_terms);
        if !self.count_election().await || self.has_failed(term, sets, extras) {
            return None;
        }
        let found = Box::pin(self.cast_votes(term, sets, extras, self.votes)).await;
        // After a success the search ends, so the entry is then never read.
        self.failures[term as usize].push(Failure { sets: sets.to_vec(), extras });
        found
    }

    fn has_failed(&self, term: u64, sets: &[LogSet], extras: u64) -> bool {
        let mut latest = self.failures[term as usize].iter().rev().take(COMPARED_FAILURES);
        latest.any(|failure| failure.covers(sets, extras))
    }

    /// Counts an election, and returns whether the limit allows it.
    async fn count_election(&mut self) -> bool {
        self.budget.spend(1).await;
        self.elections += 1;
        self.is_incomplete |= self.elections > MAX_ELECTIONS;
        self.elections <= MAX_ELECTIONS
    }

    /// Tries each log with which the candidates of `term` could have received these votes. Each call handles one vote.
    async fn cast_votes(
        &mut self,
        term: u64,
        sets: &[LogSet],
        extras: u64,
        votes: &[Vote],
    ) -> Option<Vec<LogId>> {
        let Some(index) = votes.iter().position(|vote| vote.term == term && vote.voter != vote.candidate)
        else {
            return self.choose_log(term, sets, extras).await;
        };
        let Vote { voter, candidate, .. } = votes[index];
        let later_votes = &votes[index + 1..];
        for candidate_log in sets[candidate].iter() {
            let mut next = sets.to_vec();
            next[voter] = self.logs_that_allow_vote(voter, sets[voter], candidate_log);
            next[candidate] = LogSet::only(candidate_log);
            if !next[voter].is_empty()
                && self.count_election().await
                && let Some(found) = Box::pin(self.cast_votes(term, &next, extras, later_votes)).await
            {
                return Some(found);
            }
        }
        None
    }

    /// Returns the logs of `set` with which `voter` can start its last term, and vote for the owner of `candidate_log`.
    fn logs_that_allow_vote(&self, voter: usize, set: LogSet, candidate_log: LogId) -> LogSet {
        let supporters = self.known[candidate_log].supporters;
        let mut allowed = set & supporters;
        // The voter may also vote after this term's leader has replaced its entries with older ones. It then has a prefix
        // of its given log that it lacked before.
        let replacements = self.known[self.goals[voter]].prefixes & supporters;
        for log in set.iter() {
            if !replacements.is_subset(self.known[log].prefixes) {
                allowed.insert(log);
            }
        }
        allowed
    }

    /// Tries each log that the leader of `term` could have.
    async fn choose_log(&mut self, term: u64, sets: &[LogSet], extras: u64) -> Option<Vec<LogId>> {
        match self.span(term) {
            Some(span) => self.try_written_term(term, span, sets, extras).await,
            None => self.try_unwritten_term(term, sets, extras).await,
        }
    }

    /// Tries a leader that appends just the given entries, and then one that adds a transient entry.
    async fn try_written_term(
        &mut self,
        term: u64,
        span: Span,
        sets: &[LogSet],
        extras: u64,
    ) -> Option<Vec<LogId>> {
        let Span { base, longest } = span;
        if let Some(found) = self.elect(Leadership { term, base, log: longest }, sets, extras).await {
            return Some(found);
        }
        if extras == 0 || !self.can_transient_entry_matter(term) {
            return None;
        }
        let log = self.with_transient_entry(longest, term)?;
        self.elect(Leadership { term, base, log }, sets, extras - 1).await
    }

    /// Tries no leader at all. Then, for each log that a server may have, tries a leader that only copies it, and one that
    /// adds a transient entry.
    async fn try_unwritten_term(&mut self, term: u64, sets: &[LogSet], extras: u64) -> Option<Vec<LogId>> {
        if let Some(found) = self.visit(term + 1, sets, extras).await {
            return Some(found);
        }
        let bases = sets.iter().copied().fold(LogSet::NONE, LogSet::union);
        // While all logs are empty, there is nothing to copy or to overwrite.
        if bases == LogSet::only(EMPTY_LOG) && !self.can_transient_entry_matter(term) {
            return None;
        }
        // The leader itself is an extra.
        let extras = extras.checked_sub(1)?;
        for base in bases.iter() {
            if let Some(found) = self.elect(Leadership { term, base, log: base }, sets, extras).await {
                return Some(found);
            }
            if extras > 0
                && term < self.highest_term
                && let Some(log) = self.with_transient_entry(base, term)
                && let Some(found) = self.elect(Leadership { term, base, log }, sets, extras - 1).await
            {
                return Some(found);
            }
        }
        None
    }

    /// Returns whether a transient entry of `term` can help. Only the leader of an unwritten term can pass one on, which
    /// matters once there are given entries to overwrite. The entry may also earn its owner a required vote.
    fn can_transient_entry_matter(&self, term: u64) -> bool {
        let mut from_next_written = self.spans[term as usize..].iter().skip_while(|span| span.is_none());
        from_next_written.any(Option::is_none) || self.votes.iter().any(|vote| vote.term > term)
    }

    /// Returns `log` with one more entry of `term`, unless too many logs are known.
    fn with_transient_entry(&mut self, log: LogId, term: u64) -> Option<LogId> {
        if self.known.is_full() {
            self.is_incomplete = true;
            return None;
        }
        let mut entries = self.known[log].entries.clone();
        entries.push(term);
        Some(self.known.intern(&entries, true))
    }
}
