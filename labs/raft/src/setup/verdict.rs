//! Says whether a case can occur.

use faultscope_lab::Lab;
use faultscope_practice::prelude::*;
use faultscope_protocol::raft::InitialState;
use faultscope_sim::RunSpec;

use super::budget::Budget;
use super::history::{play, sections};
use super::reachability::{MAX_ELECTIONS, MAX_TERM, Reachability, Term, Vote, decide};
use super::sections::Section;
use super::strings;
use crate::model::initial_logs::InitialLogs;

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
