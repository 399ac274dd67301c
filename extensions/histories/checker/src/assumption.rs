//! Other conventions under which a refuted history may be linearizable.

use crate::{Call, CompletionStatus, History, Operation, Value, Violation};

/// The maximum number of initial values proposed.
const MAX_INITIAL_VALUES: usize = 8;

/// A convention that a history does not record, and on which checkers differ.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Assumption {
    /// Every key starts with this value.
    Initial(Value),
    /// A read of `nil` matches any value, as in the register models of Knossos.
    NilMatchesAnything,
}

impl Assumption {
    /// Lists the assumptions that might remove a violation. [`Assumption::apply`] gives the history to check.
    pub fn candidates(history: &History, violation: &Violation) -> Vec<Self> {
        let operations = history.operations.iter().filter(|op| op.key == violation.key);
        let overwrites = operations.clone().filter(|op| {
            op.outcome == CompletionStatus::Ok && matches!(op.call, Call::Write(_) | Call::Cas { .. })
        });
        let overwritten = overwrites.filter_map(|op| op.completed).map(|event| event.order).min();
        // Only an operation invoked before the first write completes can observe the initial value.
        let early = operations.clone().take_while(|op| overwritten.is_none_or(|end| op.invoked.order < end));
        let observed = early.filter_map(|op| match (&op.call, op.outcome) {
            (Call::Read(value), CompletionStatus::Ok)
            | (Call::Cas { from: value, .. }, CompletionStatus::Ok | CompletionStatus::Unknown) => {
                Some(value)
            }
            _ => None,
        });
        let mut candidates = Vec::new();
        for value in observed.filter(|value| **value != history.initial) {
            let candidate = Self::Initial(value.clone());
            if candidates.len() < MAX_INITIAL_VALUES && !candidates.contains(&candidate) {
                candidates.push(candidate);
            }
        }
        candidates.extend(operations.clone().any(is_nil_read).then_some(Self::NilMatchesAnything));
        candidates
    }

    /// Returns the history that is linearizable exactly if `history` is so under this assumption.
    pub fn apply(&self, history: &History) -> History {
        let mut history = history.clone();
        match self {
            Self::Initial(value) => history.initial = value.clone(),
            Self::NilMatchesAnything => history.operations.retain(|op| !is_nil_read(op)),
        }
        history
    }
}

fn is_nil_read(operation: &Operation) -> bool {
    operation.outcome == CompletionStatus::Ok && operation.call == Call::Read(Value::Nil)
}
