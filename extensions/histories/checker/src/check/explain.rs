//! Finds the first operation of a refuted key that cannot be ordered, and the values that were possible.
//!
//! Every prefix of a linearizable history is linearizable, so the shortest refuted prefix can be found by
//! bisection. A value was possible if that prefix becomes linearizable when its last operation is replaced by
//! a read of the value.

use super::register::{Kind, NEVER, Op, Register, State, text};
use super::search::{Search, Status};
use super::{MAX_MEMO_WORDS, Violation};
use crate::{Call, Value};

/// The maximum number of possible values reported.
const MAX_POSSIBLE_VALUES: usize = 32;

/// The question that a search answers.
#[derive(Clone, Copy)]
enum SearchQuery {
    /// Tests whether the prefix with this many completions is linearizable.
    Prefix(usize),
    /// Tests whether the operation could have read this state.
    Read(State),
    /// Finds the strings that one order of the other operations produces.
    Example,
}

/// An incremental search for the explanation of a violation.
pub(super) struct Explainer<'a> {
    register: Register<'a>,
    /// The positions in real-time order of all successful completions, ascending.
    completions: Vec<u32>,
    /// The length, in completions, of the longest prefix known to be linearizable.
    ordered: usize,
    /// The length, in completions, of the shortest prefix known not to be linearizable.
    refuted: usize,
    /// Whether the last operation of the refuted prefix is known to observe an impossible value.
    is_stale: bool,
    /// The number of completions by which the next probe extends `ordered`. It starts at 1 and doubles, because a
    /// search usually fails close to the cause.
    stride: usize,
    /// The remaining probes for possible values, once the operation is known.
    candidates: Option<Vec<SearchQuery>>,
    current: Option<(SearchQuery, Search)>,
    possible_values: Vec<Value>,
    work: u64,
    budget: u64,
}

impl<'a> Explainer<'a> {
    /// Creates an explainer from the search that refuted the key's whole history.
    pub(super) fn new(register: Register<'a>, search: &Search, budget: u64) -> Self {
        let mut completions: Vec<u32> = register.ops.iter().map(|op| op.completed).collect();
        completions.retain(|&completed| completed != NEVER);
        completions.sort_unstable();
        let mut explainer = Self {
            register,
            ordered: 0,
            refuted: completions.len(),
            completions,
            is_stale: false,
            stride: 1,
            candidates: None,
            current: None,
            possible_values: Vec::new(),
            work: 0,
            budget,
        };
        explainer.record_refutation(explainer.refuted, search);
        explainer
    }

    /// Does one turn of work, and returns the explanation once it is complete or the budget is exhausted.
    pub(super) fn advance(&mut self) -> Option<Violation> {
        if self.work >= self.budget || self.possible_values.len() >= MAX_POSSIBLE_VALUES {
            return Some(self.violation());
        }
        let Some((probe, mut search)) = self.current.take().or_else(|| self.next_probe()) else {
            return Some(self.violation());
        };
        match (search.run(&self.register, &mut self.work, MAX_MEMO_WORDS), probe) {
            (Status::Running, _) => self.current = Some((probe, search)),
            (Status::Ordered, SearchQuery::Prefix(length)) => {
                self.ordered = length;
                self.stride *= 2;
            }
            (Status::Refuted, SearchQuery::Prefix(length)) => self.record_refutation(length, &search),
            (Status::Ordered, SearchQuery::Read(state)) => {
                self.possible_values.push(self.register.values[state as usize].clone());
            }
            (Status::Ordered, SearchQuery::Example) => self.record_strings(&search),
            (Status::Refuted, _) => {}
        }
        None
    }

    fn record_refutation(&mut self, length: usize, search: &Search) {
        self.ordered = self.ordered.max(search.reached as usize);
        self.is_stale = search.stale_completion.is_some();
        let length_until = |stale| self.completions.partition_point(|&completed| completed <= stale);
        self.refuted = search.stale_completion.map_or(length, length_until);
    }

    /// Returns the operation that ends the shortest prefix known to be refuted.
    fn last_op(&self) -> Option<Op> {
        let end = self.completions[self.refuted - 1];
        self.register.ops.iter().find(|op| op.completed == end).copied()
    }

    fn next_probe(&mut self) -> Option<(SearchQuery, Search)> {
        let gap = self.refuted - self.ordered;
        if gap > 1 {
            let length =
                if self.is_stale { self.refuted - 1 } else { self.ordered + self.stride.min(gap / 2) };
            let ops = self.register.prefix(self.completions[length - 1]);
            return Some((SearchQuery::Prefix(length), Search::new(&self.register, ops)));
        }
        let last = self.last_op()?;
        let mut ops = self.register.prefix(last.completed);
        let probe = self.candidates.get_or_insert_with(|| candidates(&self.register, &ops, &last)).pop()?;
        let position = ops.iter().position(|op| op.index == last.index)?;
        match probe {
            SearchQuery::Read(state) => {
                ops[position] = Op { kind: Kind::Read, from: state, to: state, ..last }
            }
            _ => drop(ops.remove(position)),
        }
        Some((probe, Search::new(&self.register, ops)))
    }

    /// Records the strings that a linearization produces while the last operation is pending.
    fn record_strings(&mut self, search: &Search) {
        let Some(last) = self.last_op() else { return };
        let history = self.register.history;
        let mut value = text(&history.initial).to_owned();
        for (op, now) in search.linearization() {
            if now > last.invoked && self.possible_values.len() + 1 < MAX_POSSIBLE_VALUES {
                self.possible_values.push(Value::Text(value.clone()));
            }
            match &history.operations[op.index].call {
                Call::Append(suffix) => value.push_str(suffix),
                Call::Write(to) | Call::Cas { to, .. } => text(to).clone_into(&mut value),
                Call::Read(_) | Call::Mismatch(_) => {}
            }
        }
        self.possible_values.push(Value::Text(value));
    }

    fn violation(&mut self) -> Violation {
        let is_first = self.refuted - self.ordered == 1;
        let is_finished = self.current.is_none() && self.candidates.as_ref().is_some_and(Vec::is_empty);
        let mut possible_values = std::mem::take(&mut self.possible_values);
        possible_values.sort_unstable();
        possible_values.dedup();
        Violation {
            key: self.register.key.clone(),
            operation: self.last_op().filter(|_| is_first || self.is_stale).map(|op| op.index),
            is_first,
            possible_values,
            is_exhaustive: is_finished && !self.register.has_appends(),
        }
    }
}

/// Lists the probes for the values that `last` could have seen, the most recent last.
fn candidates(register: &Register<'_>, ops: &[Op], last: &Op) -> Vec<SearchQuery> {
    // Concurrent appends allow factorially many strings.
    if register.has_appends() {
        return vec![SearchQuery::Example];
    }
    let ops = ops.iter().filter(|op| op.kind != Kind::Mismatch);
    let earlier = ops.clone().filter(|op| op.completed < last.invoked);
    let since = earlier.map(|op| op.invoked).max();
    let recent = ops.rev().filter(|op| op.completed > since.unwrap_or(0)).map(|op| op.to);
    let mut is_listed = vec![false; register.state_count()];
    let states = recent.chain(since.is_none().then_some(register.initial));
    let states = states.filter(|&state| !std::mem::replace(&mut is_listed[state as usize], true));
    let mut probes: Vec<SearchQuery> = states.map(SearchQuery::Read).collect();
    probes.reverse();
    probes
}
