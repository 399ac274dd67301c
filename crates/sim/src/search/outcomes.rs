//! Caches the effects of transitions on one node, as LTSmin does (Blom, van de Pol and Weber 2010).
//!
//! A transition reads and changes only its own node and the pending commands, and otherwise only sends messages. It
//! therefore has the same outcomes in all states that agree on those two ids: one for each combination of the machine's
//! choices.

use std::ops::Range;

use super::hash_table::{HashTable, vec_bytes};
use super::transition::Transition;

/// The outcomes that a search has seen, numbered from 0.
#[derive(Default)]
pub(super) struct Outcomes {
    ids: HashTable<u32>,
    records: Vec<OutcomeRecord>,
    sent: Vec<u32>,
    choices: Vec<(u32, u32)>,
}

/// The effect of a transition, given the machine's choices.
#[derive(Clone, Copy)]
pub(super) struct TransitionEffect {
    pub(super) transition: Transition,
    /// The id of the node's next state, if the transition has a node.
    pub(super) node: u32,
    /// The id of the commands that are pending afterwards.
    pub(super) commands: u32,
    /// Whether this is a delivery or loss that has no effect, unless a monitor changes.
    pub(super) is_ignored: bool,
}

struct OutcomeRecord {
    outcome: TransitionEffect,
    sent: Range<u32>,
    choices: Range<u32>,
}

impl Outcomes {
    pub(super) fn find(&self, key: u64) -> Option<u32> {
        self.ids.get(key)
    }

    /// Stores an outcome with the ids of the messages that it sends, and the machine's choices, each with its number of
    /// alternatives. Returns its id.
    pub(super) fn insert(
        &mut self,
        key: u64,
        outcome: TransitionEffect,
        sent: &[u32],
        choices: &[(u32, u32)],
    ) -> u32 {
        let id = self.records.len() as u32;
        self.ids.insert(key, id);
        let (sent, choices) = (append(&mut self.sent, sent), append(&mut self.choices, choices));
        self.records.push(OutcomeRecord { outcome, sent, choices });
        id
    }

    pub(super) fn get(&self, id: u32) -> &TransitionEffect {
        &self.records[id as usize].outcome
    }

    /// Returns the ids of the messages that an outcome sends.
    pub(super) fn sent(&self, id: u32) -> &[u32] {
        slice(&self.sent, &self.records[id as usize].sent)
    }

    /// Returns the results of the choices that lead to an outcome.
    pub(super) fn picks(&self, id: u32) -> Vec<u32> {
        self.choices(id).iter().map(|&(pick, _)| pick).collect()
    }

    /// Returns whether the transition has another outcome after this one.
    pub(super) fn has_next(&self, id: u32) -> bool {
        self.last_open_choice(id).is_some()
    }

    /// Returns the first results that lead to the transition's next outcome. The last choice varies fastest.
    pub(super) fn next_picks(&self, id: u32) -> Vec<u32> {
        let mut picks = self.picks(id);
        if let Some(index) = self.last_open_choice(id) {
            picks.truncate(index + 1);
            picks[index] += 1;
        }
        picks
    }

    fn last_open_choice(&self, id: u32) -> Option<usize> {
        self.choices(id).iter().rposition(|&(pick, alternatives)| pick + 1 < alternatives)
    }

    fn choices(&self, id: u32) -> &[(u32, u32)] {
        slice(&self.choices, &self.records[id as usize].choices)
    }

    /// Returns the size of the tables in bytes.
    pub(super) fn bytes(&self) -> usize {
        self.ids.bytes() + vec_bytes(&self.records) + vec_bytes(&self.sent) + vec_bytes(&self.choices)
    }
}

fn append<T: Copy>(pool: &mut Vec<T>, items: &[T]) -> Range<u32> {
    let start = pool.len() as u32;
    pool.extend_from_slice(items);
    start..pool.len() as u32
}

fn slice<'a, T>(pool: &'a [T], range: &Range<u32>) -> &'a [T] {
    &pool[range.start as usize..range.end as usize]
}
