//! Says whether the typed logs, terms and votes can occur in basic Raft, and if not, why.
//!
//! The case is [searched](super::reachability) for a history that leads to it. If there is one, real servers
//! [play](super::history) it as a check. If there is none, the user may have left something out, so the search is repeated
//! with one more term, and then with more servers.

use faultscope_lab::Lab;
use faultscope_practice::prelude::*;
use faultscope_protocol::raft::InitialState;
use faultscope_sim::RunSpec;

use super::budget::Budget;
use super::history::play;
use super::reachability::{MAX_ELECTIONS, MAX_TERM, Reachability, Term, Vote, decide};
use super::sections::{Row, Section};
use super::strings;
use crate::model::initial_logs::InitialLogs;

/// Whether a case can occur.
pub(super) struct Verdict {
    pub(super) text: Text,
    /// How it occurs, if it can.
    pub(super) history: Option<History>,
    /// The term that the history needs, if no terms were given and no log has it.
    pub(super) further_term: Option<u64>,
}

/// One way from empty logs to those of a case.
pub(super) struct History {
    /// What happens in each term that has a leader.
    pub(super) sections: Vec<Section>,
    /// The run in which it happens.
    pub(super) spec: RunSpec,
}

impl Verdict {
    /// Judges a valid case, one [slice](Budget) per poll.
    pub(super) async fn new(lab: &'static Lab, initial: InitialLogs) -> Self {
        Judge::new(lab, initial).verdict().await
    }

    fn without_history(text: Text) -> Self {
        Self { text, history: None, further_term: None }
    }
}

/// A case in the form that the search takes.
struct Judge {
    lab: &'static Lab,
    initial: InitialLogs,
    /// Each server's current term, whether typed or implied.
    terms: Vec<u64>,
    /// The typed votes.
    votes: Vec<Vote>,
    budget: Budget,
}

impl Judge {
    fn new(lab: &'static Lab, initial: InitialLogs) -> Self {
        let terms: Vec<u64> = (0..initial.logs.len()).map(|row| initial.term(row)).collect();
        let mut votes = Vec::new();
        for (voter, &term) in terms.iter().enumerate() {
            if let Some(candidate) = initial.vote(voter) {
                votes.push(Vote { term, voter, candidate });
            }
        }
        Self { lab, initial, terms, votes, budget: Budget::default() }
    }

    async fn verdict(&self) -> Verdict {
        if let Some(reason) = self.contradiction_in_terms() {
            return Verdict::without_history(reason);
        }
        let logs = &self.initial.logs;
        let mut found = decide(logs, &self.terms, &[], &self.budget).await;
        // Adding one vote at a time shows which is at fault.
        for (index, vote) in self.votes.iter().enumerate() {
            if !matches!(found, Reachability::Possible(_)) {
                break;
            }
            found = decide(logs, &self.terms, &self.votes[..=index], &self.budget).await;
            if matches!(found, Reachability::Impossible { .. }) {
                return self.impossible_vote(vote);
            }
        }
        match found {
            Reachability::Possible(history) => self.possible(text!(strings::POSSIBLE), &history).await,
            Reachability::Impossible { term, base, opponents } => {
                let servers = self.initial.names(&opponents);
                let template = if servers.is_empty() { strings::NO_LEADER } else { strings::NO_MAJORITY };
                let reason = text!(template, term, log = format!("{base:?}"), servers);
                self.impossible_as_typed(reason).await
            }
            Reachability::TwoLeaders(term) => Verdict::without_history(text!(strings::TWO_LEADERS, term)),
            Reachability::Undecided => Verdict::without_history(text!(
                strings::UNDECIDED,
                elections = MAX_ELECTIONS,
                terms = MAX_TERM
            )),
        }
    }

    fn highest_current_term(&self) -> u64 {
        self.terms.iter().copied().max().unwrap_or(0)
    }

    /// Returns why the current terms and votes are impossible, if that is clear without a search.
    fn contradiction_in_terms(&self) -> Option<Text> {
        let Self { initial, terms, votes, .. } = self;
        // The leader that wrote the newest entry had the votes of a majority, which has therefore reached its term.
        let entry_term = initial.highest_term();
        let reached_count = terms.iter().filter(|&&current| current >= entry_term).count();
        if 2 * reached_count <= terms.len() {
            return Some(text!(strings::TERMS_TOO_LOW, term = entry_term, count = terms.len()));
        }
        // A candidate has reached the term in which it gets a vote, and in that term it votes for itself.
        for &Vote { term, voter, candidate } in votes {
            let has_other_vote = initial.vote(candidate).is_some_and(|row| row != candidate);
            if terms[candidate] < term || (terms[candidate] == term && has_other_vote) {
                let voter = initial.name(voter);
                return Some(text!(strings::NO_CANDIDATE, voter, node = initial.name(candidate), term));
            }
        }
        None
    }

    fn impossible_vote(&self, vote: &Vote) -> Verdict {
        let voter = self.initial.name(vote.voter);
        let node = self.initial.name(vote.candidate);
        let count = self.terms.len();
        Verdict::without_history(text!(strings::IMPOSSIBLE_VOTE, voter, node, term = vote.term, count))
    }

    /// Returns the verdict `text` with its history, provided that real servers can play that.
    async fn possible(&self, text: Text, history: &[Term]) -> Verdict {
        let Ok(spec) = play(self.lab, self.terms.len(), history, &self.votes, &self.budget).await else {
            return Verdict::without_history(text!(strings::UNPLAYED));
        };
        let sections = self.sections(history);
        Verdict { text, history: Some(History { sections, spec }), further_term: None }
    }

    /// Judges a case that has no history for this `reason`, but may have one with a further term or more servers.
    async fn impossible_as_typed(&self, reason: Text) -> Verdict {
        let count = self.terms.len();
        let highest = self.highest_current_term();
        // An exam seldom gives the current terms, and a further leader may have copied entries without adding one.
        let next = highest + 1;
        let is_only_logs = self.initial.terms.is_empty() && self.votes.is_empty();
        let template = match decide(&self.initial.logs, &vec![next; count], &[], &self.budget).await {
            Reachability::Possible(history) if is_only_logs => {
                let verdict = self.possible(text!(strings::POSSIBLE_LATER, next), &history).await;
                return Verdict { further_term: Some(next), ..verdict };
            }
            Reachability::Possible(_) => strings::IMPOSSIBLE_IN_THESE_TERMS,
            Reachability::Undecided => strings::IMPOSSIBLE_SO_FAR,
            Reachability::Impossible { .. } | Reachability::TwoLeaders(_) => strings::IMPOSSIBLE,
        };
        let mut text = text!(template, reason, highest, next, count);
        if let Some(size) = self.sufficient_size().await {
            text = text!(strings::POSSIBLE_WITH_MORE, text, size);
        }
        Verdict::without_history(text)
    }

    /// Returns the smallest larger cluster of odd size in which the case can occur, if the added servers have empty logs.
    /// An exam may show only some of its servers.
    async fn sufficient_size(&self) -> Option<usize> {
        for size in (self.terms.len() + 1..=InitialState::MAX_SERVERS).filter(|size| size % 2 == 1) {
            let mut logs = self.initial.logs.clone();
            logs.resize(size, Vec::new());
            let mut terms = self.terms.clone();
            terms.resize(size, self.highest_current_term());
            if let Reachability::Possible(history) = decide(&logs, &terms, &self.votes, &self.budget).await
                && play(self.lab, size, &history, &self.votes, &self.budget).await.is_ok()
            {
                return Some(size);
            }
        }
        None
    }

    /// Describes each term of a history.
    fn sections(&self, history: &[Term]) -> Vec<Section> {
        let empty_logs = vec![Vec::new(); self.terms.len()];
        let mut logs_before = &empty_logs;
        let mut sections = Vec::new();
        for term in history {
            sections.push(self.section(term, logs_before));
            logs_before = &term.logs;
        }
        sections
    }

    /// Says who is elected in a term, and lists the leader and each follower whose log changes.
    fn section(&self, term: &Term, logs_before: &[Vec<u64>]) -> Section {
        let row = |server: usize, role: LocalizedText| Row {
            server,
            notes: vec![role.to_text()],
            log: term.logs[server].clone(),
        };
        let mut rows = vec![row(term.leader, strings::LEADS)];
        for (server, log_before) in logs_before.iter().enumerate() {
            if server != term.leader && term.logs[server] != *log_before {
                rows.push(row(server, strings::COPIES));
            }
        }
        let node = self.initial.name(term.leader);
        let mut voters = vec![node.clone()];
        voters.extend(self.initial.names(&term.voters));
        Section { heading: text!(strings::HISTORY_TERM, term = term.number, node, voters), rows }
    }
}
