//! Recovers the history that a run's property checks, by replaying the run.

use std::collections::BTreeMap;

use faultscope_framework::run::session::Session;
use faultscope_history::{Call, CompletionStatus, Event, History, Operation, Value};
use faultscope_lab::linearizability::{CallOutcome, KeyOperation, KeyResult, KeyedOperation, history_event};

/// The number of steps replayed by one call of [`RunHistory::advance`].
const BATCH_STEPS: u64 = 4_096;

/// An incremental replay that recovers a run's history. Event locations are step numbers.
pub struct RunHistory {
    /// The index of the property.
    property: usize,
    replayed: u64,
    last_step: u64,
    /// Each command by id, with its operation once the property has reported one.
    commands: BTreeMap<u64, (Event, Option<Operation>)>,
}

impl RunHistory {
    /// Prepares to recover the history up to the property's violation, or else up to the last simulated step.
    /// Returns `None` if the run has no property `id` that checks a history.
    pub fn new(session: &Session, id: &str) -> Option<Self> {
        let mut properties = session.properties().iter().enumerate();
        let (index, property) =
            properties.find(|(_, property)| property.id == id && property.history_source().is_some())?;
        let violation = property.status.step_and_time().filter(|_| property.is_violated());
        let last_step = violation.map_or(session.len(), |(step, _)| step);
        Some(Self { property: index, replayed: 0, last_step, commands: BTreeMap::new() })
    }

    /// Replays a few thousand steps of the same session, and returns the history once the replay is complete.
    pub fn advance(&mut self, session: &Session) -> Option<History> {
        let last = self.last_step.min(self.replayed + BATCH_STEPS);
        session.run().replay(self.replayed + 1, last, |state, step| {
            let (Some(id), Some(node)) = (step.op, step.node) else { return };
            // A run has far fewer than 2^32 steps.
            let event = Event { order: step.number as u32, location: step.number };
            let (invoked, operation) = self.commands.entry(id).or_insert((event, None));
            let property = state.properties.get(self.property);
            let Some((keyed, outcome)) = property.and_then(|property| history_event(property, step)) else {
                return;
            };
            if let Some(keyed) = keyed {
                *operation = Some(invoke(node.to_string(), keyed, *invoked));
            }
            if let (Some(operation @ Operation { completed: None, .. }), Some(outcome)) = (operation, outcome)
            {
                complete(operation, outcome, event);
            }
        });
        self.replayed = last;
        (last == self.last_step).then(|| {
            let commands = std::mem::take(&mut self.commands).into_values();
            let mut operations: Vec<Operation> = commands.filter_map(|(_, operation)| operation).collect();
            operations.sort_unstable_by_key(|operation| operation.invoked.order);
            History { operations, initial: Value::Nil }
        })
    }
}

fn to_value(number: u64) -> Value {
    i64::try_from(number).map_or_else(|_| Value::Other(number.to_string()), Value::Integer)
}

fn invoke(process: String, (key, operation): KeyedOperation, invoked: Event) -> Operation {
    let call = match operation {
        KeyOperation::Read => Call::Read(Value::Nil),
        KeyOperation::Write(value) => Call::Write(to_value(value)),
        KeyOperation::CompareAndSet(from, to) => Call::Cas { from: to_value(from), to: to_value(to) },
        KeyOperation::Delete => Call::Write(Value::Nil),
    };
    Operation {
        process,
        key: Value::Other(key),
        call,
        outcome: CompletionStatus::Unknown,
        invoked,
        completed: None,
    }
}

fn complete(operation: &mut Operation, outcome: CallOutcome, event: Event) {
    operation.completed = Some(event);
    operation.outcome = match outcome {
        CallOutcome::Completed(KeyResult::Found(found)) => {
            operation.call = Call::Read(found.map_or(Value::Nil, to_value));
            CompletionStatus::Ok
        }
        CallOutcome::Completed(KeyResult::Mismatch) => {
            if let Call::Cas { from, .. } = &operation.call {
                operation.call = Call::Mismatch(from.clone());
            }
            CompletionStatus::Ok
        }
        CallOutcome::Completed(KeyResult::Written) => CompletionStatus::Ok,
        CallOutcome::Failed => CompletionStatus::Failed,
        CallOutcome::Indeterminate => CompletionStatus::Unknown,
    };
}
