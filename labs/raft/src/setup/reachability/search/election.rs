//! One term of the search, once its leader's log is chosen: which server leads, and which ones vote for it.
//!
//! A role narrows down a server's possible logs. The leader must have had the base, and a voter a log that is no more up to
//! date than that. Afterwards, each follower may keep its log, or have received any prefix of the leader's.

use super::Search;
use crate::setup::reachability::known_logs::{LogId, LogSet};
use crate::setup::reachability::{MAX_ELECTIONS, Term, required_vote};

/// The leader of `term` is elected with the log `base`, and extends it to `log`.
#[derive(Clone, Copy)]
pub(super) struct Leadership {
    pub(super) term: u64,
    pub(super) base: LogId,
    pub(super) log: LogId,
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

impl Search<'_> {
    /// Tries each leader and each majority, and continues with the next term. The [parent module](super) explains `sets`,
    /// `extras` and the result.
    pub(super) async fn elect(
        &mut self,
        leadership: Leadership,
        sets: &[LogSet],
        extras: u64,
    ) -> Option<Vec<LogId>> {
        self.budget.spend(1).await;
        let term = leadership.term;
        let outcomes: Vec<Outcomes> =
            sets.iter().enumerate().map(|(row, &set)| self.outcomes(leadership, row, set)).collect();
        for leader in self.possible_leaders(leadership, &outcomes) {
            let voters = self.possible_voters(term, leader, &outcomes);
            for roles in majorities(leader, voters, &outcomes) {
                let next: Vec<LogSet> =
                    outcomes.iter().zip(&roles).map(|(own, &role)| own.of(role)).collect();
                // A server that is left without a log cannot vote either, so no other majority helps it.
                if next.contains(&LogSet::NONE) || self.elections > MAX_ELECTIONS {
                    break;
                }
                if let Some(after) = self.visit(term + 1, &next, extras).await {
                    self.record_term(term, leader, &roles, &after);
                    return (0..sets.len())
                        .map(|row| self.log_before(leadership.base, roles[row], sets[row], after[row]))
                        .collect();
                }
            }
        }
        None
    }

    /// Returns what the server in `row`, which has one of the logs in `set`, can have after the term.
    fn outcomes(&self, Leadership { term, base, log }: Leadership, row: usize, set: LogSet) -> Outcomes {
        // If no later leader can give the server its given log, it must have that now.
        let allowed = if term < self.last_change[row] { LogSet::ALL } else { LogSet::only(self.goals[row]) };
        if term > self.terms[row] {
            // The server never hears of this term.
            return Outcomes { abstaining: set & allowed, voting: LogSet::NONE, leading: LogSet::NONE };
        }
        Outcomes {
            abstaining: self.after_replication(set, log) & allowed,
            voting: self.after_replication(set & self.known[base].supporters, log) & allowed,
            leading: if set.contains(base) { LogSet::only(log) & allowed } else { LogSet::NONE },
        }
    }

    /// Returns the logs that a follower with one of `set` can have after receiving any prefix of `leader_log`, or nothing.
    fn after_replication(&self, set: LogSet, leader_log: LogId) -> LogSet {
        let mut after = set;
        for prefix in self.known[leader_log].prefixes.iter() {
            // A follower that already has all of these entries keeps its longer log.
            if !set.is_subset(self.known[prefix].extensions) {
                after.insert(prefix);
            }
        }
        after
    }

    /// Returns whether the typed votes leave the server in `row` free to vote for `candidate`.
    fn may_vote(&self, term: u64, row: usize, candidate: usize) -> bool {
        required_vote(self.votes, term, row).is_none_or(|required| required == candidate)
    }

    fn possible_leaders(
        &self,
        Leadership { term, log, .. }: Leadership,
        outcomes: &[Outcomes],
    ) -> Vec<usize> {
        let mut leaders: Vec<usize> = (0..outcomes.len())
            .filter(|&row| !outcomes[row].leading.is_empty() && self.may_vote(term, row, row))
            .collect();
        // A server that keeps this log is the likeliest leader.
        if let Some(index) = leaders.iter().position(|&row| self.goals[row] == log) {
            leaders.swap(0, index);
        }
        leaders
    }

    fn possible_voters(&self, term: u64, leader: usize, outcomes: &[Outcomes]) -> Vec<usize> {
        (0..outcomes.len())
            .filter(|&row| {
                row != leader && !outcomes[row].voting.is_empty() && self.may_vote(term, row, leader)
            })
            .collect()
    }

    /// Adds a term to the history. Its voters are those of the majority, and any others whose vote was typed.
    fn record_term(&mut self, term: u64, leader: usize, roles: &[Role], logs_after: &[LogId]) {
        let is_voter = |&row: &usize| match roles[row] {
            Role::Votes => true,
            Role::Abstains => required_vote(self.votes, term, row) == Some(leader),
            Role::Leads => false,
        };
        let voters = (0..roles.len()).filter(is_voter).collect();
        let logs = logs_after.iter().map(|&log| self.known[log].entries.clone()).collect();
        self.history.push(Term { number: term, leader, voters, logs });
    }

    /// Picks a log of `set` with which a server can play its role, and end the term with the log `after`.
    fn log_before(&self, base: LogId, role: Role, set: LogSet, after: LogId) -> Option<LogId> {
        let suitable = match role {
            Role::Abstains => set,
            Role::Votes => set & self.known[base].supporters,
            Role::Leads => set & LogSet::only(base),
        };
        if suitable.contains(after) {
            return Some(after);
        }
        // Receiving `after` would not shorten a log that extends it.
        suitable.without(self.known[after].extensions).iter().next()
    }
}

/// Returns every server's role in each majority that is worth trying, out of the possible `voters`.
///
/// A vote is *free* if it rules out none of the voter's logs, and otherwise *costly*. Free votes need no alternative, so
/// the majorities differ only in the costly votes that complete them.
fn majorities(
    leader: usize,
    voters: Vec<usize>,
    outcomes: &[Outcomes],
) -> impl Iterator<Item = Vec<Role>> + use<> {
    let (mut free, costly): (Vec<usize>, Vec<usize>) =
        voters.into_iter().partition(|&row| outcomes[row].abstaining == outcomes[row].voting);
    // The leader's own vote makes this a majority.
    let needed = outcomes.len() / 2;
    free.truncate(needed);
    let costly_needed = needed - free.len();

    let mut shared_roles = vec![Role::Abstains; outcomes.len()];
    shared_roles[leader] = Role::Leads;
    for row in free {
        shared_roles[row] = Role::Votes;
    }
    // Each bit of a subset says whether one of the costly servers votes.
    let subsets =
        (0..1_u32 << costly.len()).filter(move |subset| subset.count_ones() as usize == costly_needed);
    subsets.map(move |subset| {
        let mut roles = shared_roles.clone();
        for (bit, &row) in costly.iter().enumerate() {
            if subset & (1 << bit) != 0 {
                roles[row] = Role::Votes;
            }
        }
        roles
    })
}
