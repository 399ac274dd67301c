//! Decides whether basic Raft can produce given logs, by a search over terms rather than messages.
//!
//! A server ignores earlier terms, so any run can be reordered to finish one term before the next. In a term, a leader
//! wins a majority, appends entries, and gives each follower a prefix of its log. Followers affect each other only by
//! their votes, so the search keeps the *set* of logs that each could have, and chooses only leaders and voters.
//!
//! A term is *written* if a given log has an entry of it. The given logs then fix its leader's *base*, which is the log with
//! which it was elected. For example, `[1, 1, 3]` shows that the leader of term 3 had the base `[1, 1]`. An unwritten term,
//! such as 2, may have had no leader, or one with any log that some server had then.
//!
//! An entry that none of the given logs has is *transient*: it was overwritten later. One such entry stands for any number in
//! its term. That can only add histories, so "impossible" is a proof, whereas a history must still be
//! [played](super::history).

mod known_logs;
mod search;

use self::search::Search;
use super::budget::Budget;

/// The number of elections that a search tries.
pub(super) const MAX_ELECTIONS: usize = 20_000;
/// The highest term that is searched.
pub(super) const MAX_TERM: u64 = 100;

/// What happens in one term. Servers are 0-based rows.
pub(super) struct Term {
    pub(super) number: u64,
    pub(super) leader: usize,
    /// The other servers that vote for it.
    pub(super) voters: Vec<usize>,
    /// Each server's log afterwards.
    pub(super) logs: Vec<Vec<u64>>,
}

/// A vote that a history must contain. Servers are 0-based rows.
#[derive(Clone, Copy)]
pub(super) struct Vote {
    pub(super) term: u64,
    pub(super) voter: usize,
    pub(super) candidate: usize,
}

/// Returns the candidate for which a server must vote in a term, if any. A candidate votes for itself.
pub(super) fn required_vote(votes: &[Vote], term: u64, row: usize) -> Option<usize> {
    votes.iter().find(|it| it.term == term && (it.voter == row || it.candidate == row)).map(|it| it.candidate)
}

/// The result of a search.
pub(super) enum Reachability {
    /// The terms that have a leader, in order.
    Possible(Vec<Term>),
    /// No history gets past `term`, whose leader was elected with the log `base`. The `opponents`, if any, cannot have
    /// voted for it, and leave no majority.
    Impossible { term: u64, base: Vec<u64>, opponents: Vec<usize> },
    /// The entries of this term start at different places in two logs, although one leader wrote them all.
    TwoLeaders(u64),
    /// A limit was reached.
    Undecided,
}

/// Searches for a history of logs that satisfy Log Matching, in which no server exceeds its entry of `terms`.
/// Each of the `votes` is of its voter's last term, and its candidate must be free to stand in that term.
pub(super) async fn decide(
    logs: &[Vec<u64>],
    terms: &[u64],
    votes: &[Vote],
    budget: &Budget,
) -> Reachability {
    Search::new(logs, terms, votes, budget).run().await
}
