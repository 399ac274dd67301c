//! Linearizability of key-value operations, as a property that any lab can claim.
//!
//! A lab maps its commands and replies to operations on one register per key. The protocol-independent
//! checker is `faultscope_sim::linearizability`.

use std::any::Any;
use std::sync::Arc;

use faultscope_core::collections::{VecMap, VecSet};
use faultscope_core::{NodeId, Outcome, Protocol};
use faultscope_sim::linearizability::{History, Linearizability, Model};
use faultscope_sim::{
    Evidence, EvidenceKey, HistorySource, Monitor, Observation, Payload, Property, PropertyId, PropertyKind,
    StableHasher, Step, StepKind, World, stable_hash,
};
use serde_json::{Value, json};

use crate::PropertyStrings;
use crate::strings;

/// The property's id. A lab imports it with the catalogue block `property linearizability::LINEARIZABLE`.
pub const LINEARIZABLE: PropertyId = PropertyId::unchecked("linearizable");

/// The node that received the reply that no order explains.
pub const NODE: EvidenceKey = EvidenceKey::unchecked(LINEARIZABLE, "node");

/// The property's strings, to be listed by labs that claim it.
pub const STRINGS: PropertyStrings = PropertyStrings {
    id: LINEARIZABLE.as_str(),
    title: strings::LINEARIZABILITY_TITLE,
    description: strings::LINEARIZABILITY_DESCRIPTION,
    evidence: Some(strings::LINEARIZABILITY_VIOLATION),
};

/// An operation on one key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum KeyOperation {
    /// Reads the current value.
    Read,
    /// Sets the value.
    Write(u64),
    /// Removes the value, as if it had never been written.
    Delete,
    /// Sets the value to the second argument if it currently equals the first.
    CompareAndSet(u64, u64),
}

/// A key and an operation on it.
pub type KeyedOperation = (String, KeyOperation);

/// The result of an operation on one key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum KeyResult {
    /// The value read. `None` if the key was never written or was deleted.
    Found(Option<u64>),
    /// The write took effect.
    Written,
    /// A compare-and-set found another value, or none, and changed nothing.
    Mismatch,
}

/// The sequential specification of one key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Register;

impl Model for Register {
    type State = Option<u64>;
    type Operation = KeyOperation;
    type Output = KeyResult;

    fn apply(state: &Option<u64>, operation: &KeyOperation) -> (Option<u64>, KeyResult) {
        match operation {
            KeyOperation::Read => (*state, KeyResult::Found(*state)),
            KeyOperation::Write(value) => (Some(*value), KeyResult::Written),
            KeyOperation::Delete => (None, KeyResult::Written),
            KeyOperation::CompareAndSet(from, to) if *state == Some(*from) => (Some(*to), KeyResult::Written),
            KeyOperation::CompareAndSet(..) => (*state, KeyResult::Mismatch),
        }
    }

    fn is_read_only(operation: &KeyOperation) -> bool {
        *operation == KeyOperation::Read
    }
}

/// Functions that map a lab's commands and replies to register operations.
#[derive(Clone, Copy)]
pub struct HistoryAdapter<P: Protocol> {
    /// Extracts the key and operation from a command, if it concerns a key.
    pub operation: fn(&P::Command) -> Option<KeyedOperation>,
    /// Extracts the result from a successful reply. A call without one counts as indeterminate.
    pub result: fn(&P::Reply) -> Option<KeyResult>,
}

/// Creates the property. It is checked on every reply and violated by the first that admits no linearization.
pub fn property<P: Protocol>(adapter: HistoryAdapter<P>) -> Property {
    Property::new(
        LINEARIZABLE,
        PropertyKind::Always,
        Box::new(Linearizable { adapter, keys: KeyHistories::default() }),
    )
}

#[derive(Clone)]
struct Linearizable<P: Protocol> {
    adapter: HistoryAdapter<P>,
    keys: KeyHistories,
}

impl<P: Protocol> Monitor for Linearizable<P> {
    fn observe(&mut self, world: &World, step: &Step) -> Observation {
        let Some(node) = step.node else { return Observation::NotApplicable };
        match (step.kind, step.op, &step.body) {
            (StepKind::Command, Some(call), Some(body)) => {
                if let Some((key, operation)) = body.get().and_then(self.adapter.operation) {
                    self.keys.call(call, node, key, operation);
                }
                Observation::NotApplicable
            }
            (StepKind::Reply, Some(call), Some(body)) => match self.outcome(body) {
                Some(outcome) => self.keys.complete(call, &outcome),
                None => Observation::NotApplicable,
            },
            (StepKind::Crash, ..) => {
                self.keys.crash(node, &|call| world.has_queued_reply(call));
                Observation::NotApplicable
            }
            _ => Observation::NotApplicable,
        }
    }

    fn clone_box(&self) -> Box<dyn Monitor> {
        Box::new(self.clone())
    }

    fn hash_into(&self, hasher: &mut StableHasher) {
        std::hash::Hash::hash(&self.keys, hasher);
    }

    fn symmetry_json(&self) -> Option<Value> {
        Some(self.keys.to_json())
    }

    fn history_source(&self) -> Option<&dyn HistorySource> {
        Some(self)
    }
}

impl<P: Protocol> HistorySource for Linearizable<P> {
    fn event(&self, step: &Step) -> Option<Box<dyn Any>> {
        let body = step.body.as_ref()?;
        let event: HistoryEvent = match step.kind {
            StepKind::Command => (body.get().and_then(self.adapter.operation), None),
            _ => (None, self.outcome(body)),
        };
        Some(Box::new(event))
    }
}

impl<P: Protocol> Linearizable<P> {
    fn outcome(&self, reply: &Payload) -> Option<CallOutcome> {
        Some(match reply.outcome()? {
            Outcome::Ok => match reply.get().and_then(self.adapter.result) {
                Some(result) => CallOutcome::Completed(result),
                // Abandon a call without a result. If it stayed pending, it would multiply the configurations to
                // explore.
                None => CallOutcome::Indeterminate,
            },
            Outcome::Fail => CallOutcome::Failed,
            Outcome::Info => CallOutcome::Indeterminate,
        })
    }
}

/// The report of a [`HistorySource`] for a command or a reply: the operation, its outcome, or both.
pub type HistoryEvent = (Option<KeyedOperation>, Option<CallOutcome>);

/// Returns what the step just taken adds to the history that `property` checks.
pub fn history_event(property: &Property, step: &Step) -> Option<HistoryEvent> {
    let source =
        property.history_source().filter(|_| matches!(step.kind, StepKind::Command | StepKind::Reply))?;
    source.event(step)?.downcast().ok().map(|event| *event)
}

/// The outcome of a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CallOutcome {
    /// The call took effect and returned this result.
    Completed(KeyResult),
    /// The call did not take effect and never will.
    Failed,
    /// The call may take effect at any later time, or never.
    Indeterminate,
}

#[derive(Clone, Debug, Hash)]
struct PendingCall {
    node: NodeId,
    key: String,
    operation: KeyOperation,
    /// Whether the node crashed before it replied.
    has_crashed: bool,
}

/// The histories of all keys.
#[derive(Clone, Debug, Default, Hash)]
pub struct KeyHistories {
    calls: VecMap<u64, PendingCall>,
    /// Calls whose outcome is unknown because their node crashed.
    abandoned: VecSet<u64>,
    /// Copy-on-write, so that a snapshot copies only the histories that changed.
    histories: VecMap<String, Arc<History<Register>>>,
}

impl KeyHistories {
    /// Records an invocation. Call ids must be unique.
    pub fn call(&mut self, call: u64, node: NodeId, key: String, operation: KeyOperation) {
        self.history(&key).invoke(call, operation);
        self.calls.insert(call, PendingCall { node, key, operation, has_crashed: false });
    }

    /// Records a crash. The node's pending calls become indeterminate, except those to which it `has_replied`.
    pub fn crash(&mut self, node: NodeId, has_replied: &dyn Fn(u64) -> bool) {
        for (number, call) in self.calls.iter_mut().filter(|(_, call)| call.node == node) {
            call.has_crashed |= !has_replied(*number);
        }
    }

    /// Records a completion and reports whether the key's history is still linearizable.
    pub fn complete(&mut self, call: u64, outcome: &CallOutcome) -> Observation {
        self.abandon_crashed_calls();
        if self.abandoned.contains(&call) {
            // The protocol replied after a crash, but the checker already treats the call as indeterminate.
            return Observation::LimitExceeded(0);
        }
        let Some(ended) = self.calls.remove(&call) else { return Observation::NotApplicable };
        let history = self.history(&ended.key);
        let verdict = match outcome {
            CallOutcome::Completed(result) => history.respond(call, result),
            CallOutcome::Failed => history.fail(call),
            CallOutcome::Indeterminate => {
                history.abandon(call);
                return Observation::NotApplicable;
            }
        };
        match verdict {
            Linearizability::Linearizable => Observation::Held,
            Linearizability::LimitExceeded(states) => Observation::LimitExceeded(states),
            Linearizability::Violated => Observation::Violated(Evidence::unchecked(&[
                ("node", &ended.node),
                ("what", &format_call(&ended.key, ended.operation, outcome)),
            ])),
        }
    }

    /// Serialises the state for symmetry reduction: node ids stay visible and the rest is hashed.
    fn to_json(&self) -> Value {
        let call = |call: &PendingCall| {
            json!([call.node, stable_hash(&(&call.key, call.operation, call.has_crashed))])
        };
        let calls: Value = self.calls.iter().map(|(op, pending)| (op.to_string(), call(pending))).collect();
        json!([calls, stable_hash(&(&self.abandoned, &self.histories))])
    }

    fn abandon_crashed_calls(&mut self) {
        let has_crashed = |call: &PendingCall| call.has_crashed;
        if !self.calls.values().any(has_crashed) {
            return;
        }
        let (crashed, calls) =
            std::mem::take(&mut self.calls).into_iter().partition(|(_, call)| has_crashed(call));
        self.calls = calls;
        for (number, call) in VecMap::<u64, PendingCall>::into_iter(crashed) {
            self.history(&call.key).abandon(number);
            self.abandoned.insert(number);
        }
    }

    fn history(&mut self, key: &str) -> &mut History<Register> {
        if !self.histories.contains_key(key) {
            self.histories.insert(key.to_owned(), Arc::default());
        }
        Arc::make_mut(self.histories.entry(key.to_owned()).or_default())
    }
}

/// Formats a call in language-neutral notation: `x → 3`, `x → ∅`, `x ← 3`.
fn format_call(key: &str, operation: KeyOperation, outcome: &CallOutcome) -> String {
    let has_failed = matches!(outcome, CallOutcome::Failed | CallOutcome::Completed(KeyResult::Mismatch));
    let failed = if has_failed { " ✗" } else { "" };
    match (operation, outcome) {
        (_, CallOutcome::Completed(KeyResult::Found(Some(value)))) => format!("{key} → {value}"),
        (_, CallOutcome::Completed(KeyResult::Found(None))) => format!("{key} → ∅"),
        (KeyOperation::Write(value), _) => format!("{key} ← {value}{failed}"),
        (KeyOperation::Delete, _) => format!("{key} ← ∅{failed}"),
        (KeyOperation::CompareAndSet(from, to), _) => format!("cas({key}, {from}, {to}){failed}"),
        (KeyOperation::Read, _) => format!("{key} → ?{failed}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn client(number: u16) -> NodeId {
        NodeId::client(number)
    }

    /// Client c1 writes 1 and then 2. After both writes complete, c2 reads `value`.
    fn read_after_two_writes(value: u64) -> Observation {
        let mut keys = KeyHistories::default();
        for (call, written) in [(1, 1), (2, 2)] {
            keys.call(call, client(1), "x".to_owned(), KeyOperation::Write(written));
            assert_eq!(keys.complete(call, &CallOutcome::Completed(KeyResult::Written)), Observation::Held);
        }
        keys.call(3, client(2), "x".to_owned(), KeyOperation::Read);
        keys.complete(3, &CallOutcome::Completed(KeyResult::Found(Some(value))))
    }

    #[test]
    fn stale_read_is_reported_with_its_value() {
        assert_eq!(read_after_two_writes(2), Observation::Held);
        let Observation::Violated(evidence) = read_after_two_writes(1) else {
            panic!("a stale read should be a violation")
        };
        assert_eq!(Vec::from_iter(evidence.iter()), [("node", "c2"), ("what", "x → 1")]);
    }

    #[test]
    fn crashed_clients_write_may_apply_late() {
        let mut keys = KeyHistories::default();
        keys.call(1, client(1), "x".to_owned(), KeyOperation::Write(1));
        keys.crash(client(1), &|_| false);
        let mut read = |call, value| {
            keys.call(call, client(2), "x".to_owned(), KeyOperation::Read);
            keys.complete(call, &CallOutcome::Completed(KeyResult::Found(value)))
        };
        assert_eq!(read(2, None), Observation::Held);
        assert_eq!(read(3, Some(1)), Observation::Held);
        assert!(matches!(read(4, None), Observation::Violated(_)));
    }

    /// A reply made before the crash counts. A later one makes the check inconclusive.
    #[test]
    fn reply_after_crash_is_inconclusive() {
        let crashed = |has_replied: bool| {
            let mut keys = KeyHistories::default();
            keys.call(1, client(1), "x".to_owned(), KeyOperation::Write(1));
            keys.crash(client(1), &|_| has_replied);
            keys.complete(1, &CallOutcome::Completed(KeyResult::Written))
        };
        assert_eq!(crashed(true), Observation::Held);
        assert_eq!(crashed(false), Observation::LimitExceeded(0));
    }

    #[test]
    fn keys_are_checked_independently() {
        let mut keys = KeyHistories::default();
        keys.call(1, client(1), "x".to_owned(), KeyOperation::Write(1));
        assert_eq!(keys.complete(1, &CallOutcome::Completed(KeyResult::Written)), Observation::Held);
        keys.call(2, client(1), "y".to_owned(), KeyOperation::Read);
        assert_eq!(keys.complete(2, &CallOutcome::Completed(KeyResult::Found(None))), Observation::Held);
    }
}
