//! Decides whether basic Raft can produce given logs, by a search over terms rather than messages.
//!
//! A server ignores earlier terms, so any run can be reordered to finish one term before the next. In a term, a leader
//! wins a majority, appends entries, and gives each follower a prefix of its log. Followers affect each other only by
//! their votes, so the search keeps the *set* of logs that each could have, and chooses only leaders and voters.
//!
//! An entry that none of the given logs has is *transient*. One such entry stands for any number in its term. That can
//! only add histories, so "impossible" is a proof, whereas a history must still be played.

use faultscope_protocol::raft::InitialState;

use super::budget::Budget;
use crate::model::initial_logs::last_term;

/// The number of elections that a search tries.
pub(super) const MAX_ELECTIONS: usize = 20_000;
/// The highest term that is searched.
pub(super) const MAX_TERM: u64 = 100;
/// The number of a term's latest failures with which a new state is compared.
const COMPARED_FAILURES: usize = 64;

/// A set of indexes into [`Search::known`].
type LogSet = u128;
// The empty log and every prefix of the given logs must fit.
const _: () = assert!(InitialState::MAX_SERVERS * InitialState::MAX_ENTRIES < LogSet::BITS as usize);
/// The set that contains just the empty log, whose index is 0.
const ONLY_EMPTY_LOG: LogSet = 1;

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
    let mut search = Search { votes, budget: budget.clone(), ..Search::new(logs, terms) };
    let written = search.written_terms();
    for &WrittenTerm { term, base } in &written {
        let mut starts = logs.iter().filter_map(|log| log.iter().position(|&it| it == term));
        if starts.any(|start| start != search.known[base].entries.len()) {
            return Reachability::TwoLeaders(term);
        }
    }
    search.set_last_changes(logs, None);
    if let Some(LostElection { term, base, opponents }) = search.lost_election(&written) {
        return Reachability::Impossible { term, base: search.known[base].entries.clone(), opponents };
    }
    if search.highest_term > MAX_TERM {
        return Reachability::Undecided;
    }
    // The last term's leader keeps its log. If it leaves no entry, choosing that log first shows whom it cannot repair.
    let choices = if search.span(search.highest_term).is_some() { 1 } else { logs.len() };
    let empty_logs = vec![ONLY_EMPTY_LOG; logs.len()];
    // Simple histories are easier to find and to read.
    for extras in [0, 1, 2, 2 * MAX_TERM] {
        for row in (0..choices).filter(|&row| !logs[..row].contains(&logs[row])) {
            search.set_last_changes(logs, Some(search.goals[row]));
            search.failures = vec![Vec::new(); search.highest_term as usize + 1];
            if let Some(LostElection { term, .. }) = search.lost_election(&written) {
                search.deepest_term = search.deepest_term.max(term);
            } else if search.visit(1, &empty_logs, extras).await.is_some() {
                search.history.reverse();
                return Reachability::Possible(search.history);
            }
        }
    }
    match written.into_iter().rfind(|it| it.term <= search.deepest_term) {
        Some(WrittenTerm { term, base }) if !search.is_incomplete => {
            Reachability::Impossible { term, base: search.known[base].entries.clone(), opponents: Vec::new() }
        }
        _ => Reachability::Undecided,
    }
}

/// Returns what a voter compares (§5.4.1).
fn rank(log: &[u64]) -> (u64, usize) {
    (last_term(log), log.len())
}

fn members(mut set: LogSet) -> impl Iterator<Item = usize> {
    std::iter::from_fn(move || {
        let first = set.trailing_zeros() as usize;
        set &= set.checked_sub(1)?;
        Some(first)
    })
}

/// A log and its relations to the other known logs.
struct KnownLog {
    entries: Vec<u64>,
    prefixes: LogSet,
    /// The logs that stay as they are when they receive this one.
    extensions: LogSet,
    /// The logs whose owners would vote for this one.
    supporters: LogSet,
}

/// The leader's log at the start and the end of a term's entries, as indexes into [`Search::known`].
#[derive(Clone, Copy)]
struct Span {
    /// The log with which the leader was elected.
    base: usize,
    /// The longest given log that ends in the term.
    longest: usize,
}

/// A term of which a given log has an entry.
#[derive(Clone, Copy)]
struct WrittenTerm {
    term: u64,
    /// The log with which its leader was elected.
    base: usize,
}

/// A term whose leader cannot have won a majority with the log `base`.
struct LostElection {
    term: u64,
    base: usize,
    /// The servers that cannot have voted for it.
    opponents: Vec<usize>,
}

/// A state from which the search has found no history.
#[derive(Clone)]
struct Failure {
    sets: Vec<LogSet>,
    /// The extras that were left: see [`Search::visit`].
    extras: u64,
}

/// A server's part in an election.
#[derive(Clone, Copy)]
enum Role {
    Abstains,
    Votes,
    Leads,
}

/// The logs that a server can have after a term, in each role. An empty set rules the role out.
struct Outcomes {
    abstaining: LogSet,
    voting: LogSet,
    leading: LogSet,
}

impl Outcomes {
    fn of(&self, role: Role) -> LogSet {
        match role {
            Role::Abstains => self.abstaining,
            Role::Votes => self.voting,
            Role::Leads => self.leading,
        }
    }
}

#[derive(Default)]
struct Search<'a> {
    terms: &'a [u64],
    votes: &'a [Vote],
    budget: Budget,
    highest_term: u64,
    /// The empty log, the other prefixes of the given logs, and then logs with transient entries.
    known: Vec<KnownLog>,
    /// Each server's given log.
    goals: Vec<usize>,
    /// Each term's span, if a given log has that term.
    spans: Vec<Option<Span>>,
    /// The last term in which each server could receive its given log.
    last_change: Vec<u64>,
    /// Each term's failures, oldest first.
    failures: Vec<Vec<Failure>>,
    /// The history that was found, last term first.
    history: Vec<Term>,
    elections: usize,
    deepest_term: u64,
    is_incomplete: bool,
}

impl<'a> Search<'a> {
    fn new(logs: &[Vec<u64>], terms: &'a [u64]) -> Self {
        let highest_term = terms.iter().copied().max().unwrap_or(0);
        let spans = vec![None; highest_term as usize + 1];
        let mut search = Self { terms, highest_term, spans, ..Self::default() };
        for log in logs {
            let mut id = search.intern(&[], false);
            for (index, &term) in log.iter().enumerate() {
                let parent = id;
                id = search.intern(&log[..=index], false);
                let span = search.spans[term as usize].get_or_insert(Span { base: parent, longest: id });
                span.longest = span.longest.max(id);
            }
            search.goals.push(id);
        }
        search
    }

    /// Computes [`Self::last_change`]. `last_log` is that of the last term's leader, if it has been chosen.
    fn set_last_changes(&mut self, logs: &[Vec<u64>], last_log: Option<usize>) {
        let sent = |term| match self.span(term) {
            Some(span) => Some(span.longest),
            None if term == self.highest_term => last_log,
            None => None,
        };
        let last_change = |(log, &current): (&Vec<u64>, &u64)| {
            if log.is_empty() {
                return 0;
            }
            let can_send = |&term: &u64| sent(term).is_none_or(|it| self.known[it].entries.starts_with(log));
            (1..=current).rfind(can_send).unwrap_or(0)
        };
        self.last_change = logs.iter().zip(self.terms).map(last_change).collect();
    }

    fn written_terms(&self) -> Vec<WrittenTerm> {
        (1..=self.highest_term)
            .filter_map(|term| Some(WrittenTerm { term, base: self.span(term)?.base }))
            .collect()
    }

    /// Returns the first of these terms in which too many servers cannot have voted for the leader.
    fn lost_election(&self, written: &[WrittenTerm]) -> Option<LostElection> {
        written.iter().find_map(|&WrittenTerm { term, base }| {
            let is_ahead = |row: usize| {
                self.last_change[row] < term && self.known[base].supporters & (1 << self.goals[row]) == 0
            };
            let opponents: Vec<_> =
                (0..self.goals.len()).filter(|&row| self.terms[row] < term || is_ahead(row)).collect();
            (2 * opponents.len() >= self.goals.len()).then_some(LostElection { term, base, opponents })
        })
    }

    fn span(&self, term: u64) -> Option<Span> {
        self.spans[term as usize]
    }

    /// Returns the index of a log whose prefixes are known. There must be room for it in a [`LogSet`].
    fn intern(&mut self, entries: &[u64], is_transient: bool) -> usize {
        if let Some(id) = self.known.iter().position(|it| it.entries == entries) {
            return id;
        }
        let bit = 1 << self.known.len();
        // A transient entry stands for several, of which a later one may conflict with any extension.
        let extensions = if is_transient { 0 } else { bit };
        let mut new = KnownLog { entries: entries.to_vec(), prefixes: bit, extensions, supporters: bit };
        for (id, other) in self.known.iter_mut().enumerate() {
            if entries.starts_with(&other.entries) {
                new.prefixes |= 1 << id;
                let is_other_transient = other.extensions == 0;
                if !is_other_transient {
                    other.extensions |= bit;
                }
            }
            if rank(&other.entries) < rank(entries) {
                new.supporters |= 1 << id;
            } else {
                other.supporters |= bit;
            }
        }
        self.known.push(new);
        self.known.len() - 1
    }

    /// Looks for a history from `term` on, and returns the log of each set with which it starts. It may have as many
    /// transient entries, and leaders that leave no entry, as `extras`.
    async fn visit(&mut self, term: u64, sets: &[LogSet], extras: u64) -> Option<Vec<usize>> {
        self.deepest_term = self.deepest_term.max(term);
        if term > self.highest_term {
            let is_reached = sets.iter().zip(&self.goals).all(|(set, goal)| set & (1 << goal) != 0);
            return is_reached.then(|| self.goals.clone());
        }
        let extras = extras.min(2 * (self.highest_term + 1 - term));
        let covers = |failure: &Failure| {
            failure.extras >= extras && sets.iter().zip(&failure.sets).all(|(set, failed)| set & !failed == 0)
        };
        if !self.count_election().await
            || self.failures[term as usize].iter().rev().take(COMPARED_FAILURES).any(covers)
        {
            return None;
        }
        let found = Box::pin(self.cast_votes(term, sets, extras, self.votes)).await;
        self.failures[term as usize].push(Failure { sets: sets.to_vec(), extras });
        found
    }

    /// Counts an election, and returns whether the limit allows it.
    async fn count_election(&mut self) -> bool {
        self.budget.spend(1).await;
        self.elections += 1;
        self.is_incomplete |= self.elections > MAX_ELECTIONS;
        self.elections <= MAX_ELECTIONS
    }

    /// Tries each log with which the candidates of `term` could have received these votes.
    async fn cast_votes(
        &mut self,
        term: u64,
        sets: &[LogSet],
        extras: u64,
        votes: &[Vote],
    ) -> Option<Vec<usize>> {
        let Some(index) = votes.iter().position(|it| it.term == term && it.voter != it.candidate) else {
            return self.choose_log(term, sets, extras).await;
        };
        let (Vote { voter, candidate, .. }, rest) = (votes[index], &votes[index + 1..]);
        for log in members(sets[candidate]) {
            let supporters = self.known[log].supporters;
            // The voter may also vote after this term's leader has replaced its entries with older ones.
            let received = self.known[self.goals[voter]].prefixes & supporters;
            let late = members(sets[voter]).filter(|&it| received & !self.known[it].prefixes != 0);
            let mut next = sets.to_vec();
            next[voter] &= late.fold(supporters, |set, it| set | (1 << it));
            next[candidate] = 1 << log;
            if next[voter] != 0
                && self.count_election().await
                && let Some(found) = Box::pin(self.cast_votes(term, &next, extras, rest)).await
            {
                return Some(found);
            }
        }
        None
    }

    /// Tries each log that the leader of `term` could have.
    async fn choose_log(&mut self, term: u64, sets: &[LogSet], extras: u64) -> Option<Vec<usize>> {
        // Only a leader that leaves no entry can pass on a transient one. It may also earn a required vote.
        let mut later = self.spans[term as usize..].iter().skip_while(|it| it.is_none());
        let can_matter = later.any(Option::is_none) || self.votes.iter().any(|it| it.term > term);
        if let Some(Span { base, longest }) = self.span(term) {
            if let Some(found) = self.elect(term, sets, base, longest, extras).await {
                return Some(found);
            }
            if !can_matter {
                return None;
            }
            let extras = extras.checked_sub(1)?;
            let log = self.with_transient_entry(longest, term)?;
            return self.elect(term, sets, base, log, extras).await;
        }
        if let Some(found) = self.visit(term + 1, sets, extras).await {
            return Some(found);
        }
        let held = sets.iter().fold(0, |all, set| all | set);
        // While all logs are empty, there is nothing to copy or to overwrite.
        if held == ONLY_EMPTY_LOG && !can_matter {
            return None;
        }
        let extras = extras.checked_sub(1)?;
        for base in members(held) {
            if let Some(found) = self.elect(term, sets, base, base, extras).await {
                return Some(found);
            }
            if extras > 0
                && term < self.highest_term
                && let Some(log) = self.with_transient_entry(base, term)
                && let Some(found) = self.elect(term, sets, base, log, extras - 1).await
            {
                return Some(found);
            }
        }
        None
    }

    fn with_transient_entry(&mut self, log: usize, term: u64) -> Option<usize> {
        if self.known.len() >= LogSet::BITS as usize {
            self.is_incomplete = true;
            return None;
        }
        let mut entries = self.known[log].entries.clone();
        entries.push(term);
        Some(self.intern(&entries, true))
    }

    /// Returns what the server in `row`, which has one of the logs in `set`, can have after a term whose leader is elected
    /// with `base` and extends it to `log`.
    fn outcomes(&self, term: u64, row: usize, set: LogSet, base: usize, log: usize) -> Outcomes {
        let allowed = if term < self.last_change[row] { LogSet::MAX } else { 1 << self.goals[row] };
        if term > self.terms[row] {
            // The server never hears of this term.
            return Outcomes { abstaining: set & allowed, voting: 0, leading: 0 };
        }
        let receive = |set: LogSet| {
            let sent = members(self.known[log].prefixes).filter(|&it| set & !self.known[it].extensions != 0);
            sent.fold(set, |set, prefix| set | (1 << prefix))
        };
        let can_lead = set & (1 << base) != 0;
        Outcomes {
            abstaining: receive(set) & allowed,
            voting: receive(set & self.known[base].supporters) & allowed,
            leading: if can_lead { (1 << log) & allowed } else { 0 },
        }
    }

    /// Tries each leader and majority of a term whose leader is elected with `base`, and extends it to `log`.
    async fn elect(
        &mut self,
        term: u64,
        sets: &[LogSet],
        base: usize,
        log: usize,
        extras: u64,
    ) -> Option<Vec<usize>> {
        self.budget.spend(1).await;
        let rows = 0..sets.len();
        let supporters = self.known[base].supporters;
        let outcomes: Vec<Outcomes> =
            rows.clone().map(|row| self.outcomes(term, row, sets[row], base, log)).collect();
        let given = self.votes;
        let may_vote = |row, leader| required_vote(given, term, row).is_none_or(|it| it == leader);
        let mut leaders: Vec<_> =
            rows.clone().filter(|&row| outcomes[row].leading != 0 && may_vote(row, row)).collect();
        // A server that keeps this log is the likeliest leader.
        if let Some(index) = leaders.iter().position(|&row| self.goals[row] == log) {
            leaders.swap(0, index);
        }
        for leader in leaders {
            // A vote that rules out none of the voter's logs needs no alternative.
            let able = rows
                .clone()
                .filter(|&row| row != leader && outcomes[row].voting != 0 && may_vote(row, leader));
            let (mut free, costly): (Vec<_>, Vec<_>) =
                able.partition(|&row| outcomes[row].abstaining == outcomes[row].voting);
            free.truncate(sets.len() / 2);
            let needed = sets.len() / 2 - free.len();
            // Each bit of `choice` says whether one of the costly servers votes.
            for choice in (0..1_u32 << costly.len()).filter(|it| it.count_ones() as usize == needed) {
                let chosen: Vec<_> = members(choice.into()).map(|index| costly[index]).collect();
                let votes = |row: &usize| free.contains(row) || chosen.contains(row);
                let role = |row: usize| {
                    if row == leader {
                        Role::Leads
                    } else if votes(&row) {
                        Role::Votes
                    } else {
                        Role::Abstains
                    }
                };
                let next: Vec<_> = rows.clone().map(|row| outcomes[row].of(role(row))).collect();
                if next.contains(&0) || self.elections > MAX_ELECTIONS {
                    break;
                }
                let Some(after) = self.visit(term + 1, &next, extras).await else { continue };
                let logs = after.iter().map(|&id| self.known[id].entries.clone()).collect();
                let must_vote = |row| row != leader && required_vote(given, term, row) == Some(leader);
                self.history.push(Term {
                    number: term,
                    leader,
                    voters: rows.clone().filter(|row| votes(row) || must_vote(*row)).collect(),
                    logs,
                });
                let before = |row: usize| {
                    let set = match role(row) {
                        Role::Abstains => sets[row],
                        Role::Votes => sets[row] & supporters,
                        Role::Leads => sets[row] & (1 << base),
                    };
                    members(set & (1 << after[row]))
                        .chain(members(set & !self.known[after[row]].extensions))
                        .next()
                };
                return rows.map(before).collect();
            }
        }
        None
    }
}
