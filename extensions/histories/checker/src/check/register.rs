//! The operations of one key, with values reduced to small integers.

use std::collections::BTreeMap;

use crate::{Call, CompletionStatus, History, Value};

/// The completion order of an operation whose outcome is unknown.
pub(super) const NEVER: u32 = u32::MAX;

/// The index of an interned value or, in a key with appends, of a trie node.
pub(super) type State = u32;

/// In a key with appends, the state that stands for every string that no operation observes, even after further
/// appends.
const UNOBSERVABLE: State = 0;
/// The empty string, in a key with appends.
const EMPTY: State = 1;

/// The function of an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Kind {
    Read,
    Write,
    Cas,
    Append,
    /// Observes any state but `from`.
    Mismatch,
}

/// An operation that succeeded or may have taken effect.
#[derive(Clone, Copy, Debug)]
pub(super) struct Op {
    pub kind: Kind,
    /// The state that a read or cas observes.
    pub from: State,
    /// The state afterwards. For an append, the index of its suffix in `Register::values`.
    pub to: State,
    pub invoked: u32,
    /// The completion's position in real-time order, or [`NEVER`].
    pub completed: u32,
    /// The index in the history.
    pub index: usize,
}

impl Op {
    /// Returns whether the operation requires a particular state.
    pub(super) fn observes(&self) -> bool {
        matches!(self.kind, Kind::Read | Kind::Cas)
    }

    /// Returns whether the operation changes the state without observing it.
    pub(super) fn is_blind(&self) -> bool {
        matches!(self.kind, Kind::Write | Kind::Append)
    }

    /// Returns whether the operation never changes the state.
    pub(super) fn is_read_only(&self) -> bool {
        matches!(self.kind, Kind::Read | Kind::Mismatch)
    }

    /// Returns whether the operation is read-only and its result fits `state`.
    pub(super) fn reads(&self, state: State) -> bool {
        self.kind == if self.from == state { Kind::Read } else { Kind::Mismatch }
    }
}

/// A node in the trie of observed strings. Absent links are [`UNOBSERVABLE`].
#[derive(Clone, Copy, Default)]
pub(super) struct TrieNode {
    pub parent: State,
    first_child: State,
    sibling: State,
    byte: u8,
}

/// One key's history.
pub(super) struct Register<'a> {
    pub history: &'a History,
    pub key: &'a Value,
    /// The operations, in order of invocation.
    pub ops: Vec<Op>,
    pub initial: State,
    /// The value of each state or, if there are appends, each suffix.
    pub values: Vec<Value>,
    /// If there are appends, the states: every prefix of an observed string. Otherwise empty.
    pub trie: Vec<TrieNode>,
}

impl<'a> Register<'a> {
    /// Compiles the operations at `indices`, of which there is at least one.
    pub(super) fn new(history: &'a History, indices: &[usize]) -> Self {
        let key = &history.operations[indices[0]].key;
        let operations = indices.iter().map(|&index| (index, &history.operations[index]));
        let operations = operations.filter(|(_, operation)| match operation.outcome {
            CompletionStatus::Ok => true,
            CompletionStatus::Failed => false,
            CompletionStatus::Unknown => !matches!(operation.call, Call::Read(_)),
        });
        let mut register =
            Self { history, key, ops: Vec::new(), initial: 0, values: Vec::new(), trie: Vec::new() };
        if operations.clone().any(|(_, operation)| matches!(operation.call, Call::Append(_))) {
            register.trie = vec![TrieNode::default(); 2];
            for (_, operation) in operations.clone() {
                if let Call::Read(value) | Call::Mismatch(value) | Call::Cas { from: value, .. } =
                    &operation.call
                {
                    register.insert(text(value));
                }
            }
        }
        let mut numbers = BTreeMap::new();
        let mut state = |register: &mut Self, value: &'a Value| {
            if register.has_appends() {
                return register.walk(EMPTY, text(value));
            }
            *numbers.entry(value).or_insert_with(|| {
                register.values.push(value.clone());
                register.values.len() - 1
            }) as State
        };
        register.initial = state(&mut register, &history.initial);
        for (index, operation) in operations {
            let (kind, from, to) = match &operation.call {
                Call::Read(value) => {
                    let value = state(&mut register, value);
                    (Kind::Read, value, value)
                }
                Call::Mismatch(value) => (Kind::Mismatch, state(&mut register, value), 0),
                Call::Write(value) => (Kind::Write, 0, state(&mut register, value)),
                Call::Cas { from, to } => {
                    let (from, to) = (state(&mut register, from), state(&mut register, to));
                    (if from == to { Kind::Read } else { Kind::Cas }, from, to)
                }
                Call::Append(suffix) => {
                    register.values.push(Value::Text(suffix.clone()));
                    (Kind::Append, 0, register.values.len() as State - 1)
                }
            };
            let completed = operation.completed.filter(|_| operation.outcome == CompletionStatus::Ok);
            let completed = completed.map_or(NEVER, |event| event.order);
            register.ops.push(Op { kind, from, to, invoked: operation.invoked.order, completed, index });
        }
        register
    }

    pub(super) fn has_appends(&self) -> bool {
        !self.trie.is_empty()
    }

    pub(super) fn state_count(&self) -> usize {
        if self.has_appends() { self.trie.len() } else { self.values.len() }
    }

    /// Returns the history as it stood after the event `end`: later completions are still unknown.
    pub(super) fn prefix(&self, end: u32) -> Vec<Op> {
        let invoked = self.ops.iter().take_while(|op| op.invoked <= end);
        invoked
            .map(|op| Op { completed: if op.completed > end { NEVER } else { op.completed }, ..*op })
            .collect()
    }

    /// Returns the state after applying `op` to `state`, which it must accept.
    pub(super) fn apply(&self, state: State, op: &Op) -> State {
        if op.kind == Kind::Append { self.walk(state, text(&self.values[op.to as usize])) } else { op.to }
    }

    fn walk(&self, state: State, suffix: &str) -> State {
        suffix.bytes().try_fold(state, |state, byte| self.child(state, byte)).unwrap_or(UNOBSERVABLE)
    }

    fn child(&self, state: State, byte: u8) -> Option<State> {
        let mut child = self.trie[state as usize].first_child;
        while child != UNOBSERVABLE && self.trie[child as usize].byte != byte {
            child = self.trie[child as usize].sibling;
        }
        (child != UNOBSERVABLE).then_some(child)
    }

    fn insert(&mut self, observed: &str) {
        let mut parent = EMPTY;
        for byte in observed.bytes() {
            parent = self.child(parent, byte).unwrap_or_else(|| {
                let child = self.trie.len() as State;
                let sibling = std::mem::replace(&mut self.trie[parent as usize].first_child, child);
                self.trie.push(TrieNode { parent, first_child: UNOBSERVABLE, sibling, byte });
                child
            });
        }
    }
}

/// Returns the content of a string, which is empty for any other value.
pub(super) fn text(value: &Value) -> &str {
    if let Value::Text(text) = value { text } else { "" }
}
