//! Decides whether a complete history is linearizable, and explains a violation.
//!
//! Linearizability is local (Herlihy and Wing 1990, theorem 1), so each key is searched separately. The cost
//! differs widely between keys, so the searches take turns, and the first to be refuted is reported. Work is
//! counted, not timed: the result is the same on every machine.

mod explain;
mod memo;
mod register;
mod search;

use std::collections::VecDeque;

use self::explain::Explainer;
use self::register::{NEVER, Register};
use self::search::{Search, Status};
use crate::{History, Value};

/// The default limit on work, in units of about one operation examined.
pub const DEFAULT_BUDGET: u64 = 1_000_000_000;

/// The units of work that a search does per turn, before it yields to the next key.
const TURN: u64 = 50_000;
/// The maximum size of the memo tables of all keys together, in 64-bit words.
const MAX_MEMO_WORDS: usize = 1 << 24;

/// The result of a check.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// The operations of every key can be ordered.
    Linearizable,
    /// The operations of some key cannot be ordered.
    NotLinearizable(Violation),
    /// The budget ran out. Holds the keys that are undecided; all others are linearizable.
    Undecided(Vec<Value>),
}

/// The explanation of a violation. It is partial if its own budget ran out.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    /// The refuted key.
    pub key: Value,
    /// The index in the history of a read or cas that cannot be ordered, if one was identified.
    pub operation: Option<usize>,
    /// Whether the key's history is known to be linearizable until just before that operation completes.
    pub is_first: bool,
    /// Values that a read in the place of that operation could have returned, in ascending order.
    pub possible_values: Vec<Value>,
    /// Whether no other value was possible.
    pub is_exhaustive: bool,
}

/// Checks a history within `budget` units of work, and spends at most as much again on explaining a violation.
pub fn check(history: &History, budget: u64) -> Verdict {
    let mut checker = Checker::new(history, budget);
    loop {
        if let Some(verdict) = checker.advance() {
            return verdict;
        }
    }
}

/// An incremental linearizability check, for callers that must not block.
pub struct Checker<'a> {
    history: &'a History,
    budget: u64,
    work: u64,
    /// The operation indices of each key whose search has not started.
    unstarted: std::vec::IntoIter<Vec<usize>>,
    undecided: VecDeque<(Register<'a>, Search)>,
    explainer: Option<Explainer<'a>>,
}

impl<'a> Checker<'a> {
    /// Creates a checker with a `budget` in units of work. Its verdict is the same as that of [`check`].
    pub fn new(history: &'a History, budget: u64) -> Self {
        let unstarted = history.operations_by_key().into_iter();
        Self { history, budget, work: 0, unstarted, undecided: VecDeque::new(), explainer: None }
    }

    /// Returns whether a key has been refuted, so that only the explanation remains to be found.
    pub fn is_refuted(&self) -> bool {
        self.explainer.is_some()
    }

    /// Takes one turn like [`Checker::advance`], but skips the explanation of a violation. Returns whether the
    /// history was shown to be linearizable, once that is known or the budget has run out.
    pub fn advance_decision(&mut self) -> Option<bool> {
        let verdict = self.advance().map(|verdict| verdict == Verdict::Linearizable);
        verdict.or(self.is_refuted().then_some(false))
    }

    /// Takes one turn, which lasts about a millisecond plus time linear in the length of one key's history.
    /// Returns the verdict once it is known; the checker must not be advanced after that.
    pub fn advance(&mut self) -> Option<Verdict> {
        if let Some(explainer) = &mut self.explainer {
            return explainer.advance().map(Verdict::NotLinearizable);
        }
        let (register, mut search) = if let Some(indices) = self.unstarted.next() {
            let register = Register::new(self.history, &indices);
            let search = Search::new(&register, register.prefix(NEVER));
            (register, search)
        } else if self.work >= self.budget && !self.undecided.is_empty() {
            let keys = self.undecided.iter().map(|(register, _)| register.key.clone());
            return Some(Verdict::Undecided(keys.collect()));
        } else if let Some(next) = self.undecided.pop_front() {
            next
        } else {
            return Some(Verdict::Linearizable);
        };
        let max_memo_words = MAX_MEMO_WORDS / (self.undecided.len() + 1);
        match search.run(&register, &mut self.work, max_memo_words) {
            Status::Running => self.undecided.push_back((register, search)),
            Status::Ordered => {}
            Status::Refuted => {
                self.undecided.clear();
                self.explainer = Some(Explainer::new(register, &search, self.budget));
            }
        }
        None
    }
}
