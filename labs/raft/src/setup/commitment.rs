//! Says which entries of given logs may have been committed, and which can still be overwritten, in basic Raft (Ongaro and
//! Ousterhout, 2014, §5.4). Servers that are down or cut off count too, because they may return.
//!
//! The answer consists of two prefixes. The *committable* one is the most that a leader can have committed. The *safe* one is
//! what every future leader will have, and can be longer. Being on a majority suffices for neither: with the logs `[1, 2]`,
//! `[1, 2]` and `[1, 3]`, the third server can still win and overwrite the entry of term 2.

use faultscope_practice::prelude::*;

use super::strings;
use crate::model::initial_logs::{common_len, last_term};

/// The number of sets of logs that are searched for a leader that lacks an entry.
const MAX_STATES: usize = 2_000;

type Logs = Vec<Vec<u64>>;

/// Returns the sentence about `logs`, which must satisfy Log Matching, unless all are empty.
pub(super) fn describe(logs: &[Vec<u64>]) -> Option<Text> {
    if logs.iter().all(Vec::is_empty) {
        return None;
    }
    let committed = committable_prefix(logs);
    let first = match committed.len() {
        0 => text!(strings::NONE_COMMITTED),
        1 => text!(strings::FIRST_COMMITTED),
        index => text!(strings::COMMITTED_UP_TO, index),
    };
    let Some(safe) = safe_prefix(logs, committed.len()) else { return Some(first) };
    let sentence = if safe.len() > committed.len() {
        text!(strings::SAFE_UP_TO, first, index = safe.len())
    } else {
        first
    };
    Some(match safe.len() {
        _ if logs.iter().all(|log| safe.starts_with(log)) => text!(strings::NONE_OVERWRITTEN, sentence),
        0 => text!(strings::ALL_OVERWRITTEN, sentence),
        _ => text!(strings::OTHERS_OVERWRITTEN, sentence),
    })
}

/// Returns the longest prefix that a leader may have committed. Its last entry is on a majority, and every leader of a later term
/// had it (Leader Completeness), so no log that lacks it has an entry of a later term.
fn committable_prefix(logs: &[Vec<u64>]) -> &[u64] {
    let is_committable = |prefix: &&[u64]| {
        let lacking: Vec<&Vec<u64>> = logs.iter().filter(|log| !log.starts_with(prefix)).collect();
        2 * lacking.len() < logs.len() && lacking.iter().all(|log| last_term(log) <= last_term(prefix))
    };
    let prefixes = logs.iter().flat_map(|log| (1..=log.len()).map(|len| &log[..len]));
    prefixes.filter(is_committable).max_by_key(|prefix| prefix.len()).unwrap_or_default()
}

/// Returns whether a majority of `logs` is no more up to date than `own`.
fn can_win(own: &[u64], logs: &[Vec<u64>]) -> bool {
    let voters = logs.iter().filter(|log| (last_term(log), log.len()) <= (last_term(own), own.len()));
    2 * voters.count() > logs.len()
}

/// Returns the prefix that every future leader has, which is at least `committed_len` long, unless the search reaches its limit.
///
/// One election is not enough to tell: a leader that has an entry may replace a later one by an older, and so make that follower
/// vote for a server that lacks the first. New entries are not tried, because they only make logs more up to date.
fn safe_prefix(logs: &[Vec<u64>], committed_len: usize) -> Option<Vec<u64>> {
    let mut safe = logs.iter().find(|log| can_win(log, logs))?.clone();
    let mut unvisited: Vec<Logs> = vec![logs.to_vec()];
    let mut seen = VecSet::new();
    while safe.len() > committed_len
        && let Some(state) = unvisited.pop()
    {
        for leader in state.iter().filter(|log| can_win(log, &state)) {
            safe.truncate(common_len(&safe, leader));
            for row in 0..state.len() {
                if let Some(next) = after_overwrite(&state, leader, row)
                    && seen.insert(next.clone())
                {
                    unvisited.push(next);
                }
            }
        }
        if seen.len() > MAX_STATES && safe.len() > committed_len {
            return None;
        }
    }
    Some(safe)
}

/// Returns the logs after a leader has replaced the conflicting entries of the follower in `row`, if that has any.
fn after_overwrite(logs: &[Vec<u64>], leader: &[u64], row: usize) -> Option<Logs> {
    let shared = common_len(leader, &logs[row]);
    let has_conflict = shared < leader.len().min(logs[row].len());
    if !has_conflict {
        return None;
    }
    let mut next = logs.to_vec();
    // The follower gets a single entry: the fewer it gets, the more servers it will vote for.
    next[row] = leader[..=shared].to_vec();
    // It does not matter which server has which log, so sorting merges equivalent states.
    sort(&mut next);
    Some(next)
}
