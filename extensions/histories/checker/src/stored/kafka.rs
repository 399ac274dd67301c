//! The adapter of `kafka`. A history has each consumer's assignments, but not the offsets that it requested or committed.

use std::collections::{BTreeMap, BTreeSet};

use super::{Adapter, Anomaly, AnomalyKind, Interner, Judgment, Obstacle, StoredOperation};
use crate::workload::kafka::{self, Poll, Send};
use crate::{CompletionStatus, ReadError, Value};

#[derive(Default)]
pub(super) struct Kafka {
    /// The processes, keys and messages.
    names: Interner,
    logs: BTreeMap<u64, (Vec<Send>, Vec<Poll>)>,
    /// The position in its log's sends of each key and message.
    sent: BTreeMap<(u64, i64), usize>,
    acknowledged_keys: BTreeSet<u64>,
    /// The last offset that each process has polled, by key.
    positions: BTreeMap<u64, BTreeMap<u64, i64>>,
    /// The processes that have begun, since the last send, by assigning themselves every key.
    final_consumers: BTreeSet<u64>,
    has_final_poll: bool,
}

/// Returns the arguments of the only micro-operation in a value such as `[[:send "9" 1]]`.
fn arguments(value: &Value) -> Option<&[Value]> {
    let [only] = value.items()? else { return None };
    only.items()?.get(1..)
}

impl Kafka {
    /// Numbers a key. `history.edn` has the same key as both `9` and `"9"`.
    fn key(&mut self, key: &Value) -> u64 {
        self.names.number(&key.integer().map_or_else(|| key.clone(), |key| Value::Text(key.to_string())))
    }

    fn key_and_message(&mut self, send: &StoredOperation) -> Option<(u64, i64)> {
        let [key, message] = arguments(&send.argument)? else { return None };
        Some((self.key(key), self.names.number(message) as i64))
    }

    fn record(&mut self, pair: &Value) -> Option<(i64, i64)> {
        let [offset, message] = pair.items()? else { return None };
        Some((offset.integer()?, self.names.number(message) as i64))
    }

    fn complete_send(&mut self, operation: &StoredOperation) -> Option<()> {
        let (key, message) = self.key_and_message(operation)?;
        let mut offset = None;
        if operation.outcome == CompletionStatus::Ok {
            let [echoed_key, pair] = arguments(&operation.result)? else { return None };
            offset = Some(
                self.record(pair).filter(|record| (self.key(echoed_key), record.1) == (key, message))?.0,
            );
            self.acknowledged_keys.insert(key);
        }
        let send = self.logs.get_mut(&key)?.0.get_mut(*self.sent.get(&(key, message))?)?;
        send.outcome = operation.outcome;
        send.offset = offset;
        self.final_consumers.clear();
        self.has_final_poll = false;
        Some(())
    }

    fn assign(&mut self, process: u64, operation: &StoredOperation) -> Option<()> {
        let mut keys = BTreeSet::new();
        keys.extend(operation.result.items()?.iter().map(|key| self.key(key)));
        let is_new = !self.positions.contains_key(&process);
        if is_new && operation.is_final != Some(false) && keys.is_superset(&self.acknowledged_keys) {
            self.final_consumers.insert(process);
        }
        self.positions.entry(process).or_default().retain(|key, _| keys.contains(key));
        Some(())
    }

    fn poll(&mut self, id: u64, process: u64, result: &Value) -> Option<()> {
        let logs = match arguments(result)? {
            [Value::Map(logs)] => &logs[..],
            [Value::Nil] => &[],
            _ => return None,
        };
        for (key, pairs) in logs {
            let key = self.key(key);
            let records: Vec<_> =
                pairs.items()?.iter().map(|pair| self.record(pair)).collect::<Option<_>>()?;
            let Some(&(last, _)) = records.last() else { continue };
            let after = self.positions.entry(process).or_default().insert(key, last);
            self.logs.entry(key).or_default().1.push(Poll { id, key, after, records });
        }
        self.has_final_poll |= self.final_consumers.contains(&process);
        Some(())
    }

    fn convert(&self, found: kafka::Anomaly) -> Anomaly {
        use kafka::AnomalyKind as Found;
        let message = |record: kafka::Record| self.names.value(record.message as u64);
        let (kind, other) = match found.kind {
            Found::GarbageRead => (AnomalyKind::GarbageRead, None),
            Found::AbortedRead(_) => (AnomalyKind::AbortedRead, None),
            Found::InconsistentOffsets(other) => (AnomalyKind::InconsistentOffsets, Some(other)),
            Found::Duplicate(other) => (AnomalyKind::DuplicateMessage, Some(other)),
            Found::NonmonotonicSend(other) => (AnomalyKind::NonmonotonicSend, Some(other)),
            Found::NonmonotonicPoll(_) => (AnomalyKind::NonmonotonicPoll, None),
            Found::PollSkip(other) => (AnomalyKind::PollSkip, Some(other)),
            Found::LostWrite(other) => (AnomalyKind::LostWrite, Some(other)),
            Found::Unseen => (AnomalyKind::Unseen, None),
        };
        let operations: Vec<usize> = found.operations().into_iter().map(|id| id as usize).collect();
        let anomaly = Anomaly::new(kind, &operations)
            .with("key", self.names.value(found.record.key))
            .with("offset", Value::Integer(found.record.offset))
            .with("value", message(found.record));
        match (found.kind, other) {
            (Found::NonmonotonicPoll(passed), _) => anomaly.with("other_offset", Value::Integer(passed)),
            (_, Some(other)) => {
                anomaly.with("other_offset", Value::Integer(other.offset)).with("other_value", message(other))
            }
            (_, None) => anomaly,
        }
    }
}

impl Adapter for Kafka {
    fn invoke(&mut self, index: usize, operation: &StoredOperation) -> Result<(), ReadError> {
        if operation.function != "send" {
            return Ok(());
        }
        let unique = self.key_and_message(operation).filter(|content| !self.sent.contains_key(content));
        let (key, message) = unique.ok_or_else(|| operation.invalid_argument())?;
        let (process, sends) =
            (self.names.number(&operation.process), &mut self.logs.entry(key).or_default().0);
        self.sent.insert((key, message), sends.len());
        sends.push(Send {
            id: index as u64,
            process,
            key,
            message,
            outcome: CompletionStatus::Unknown,
            offset: None,
        });
        Ok(())
    }

    fn complete(
        &mut self,
        index: usize,
        operation: &StoredOperation,
        judgment: &mut Judgment,
    ) -> Result<(), ReadError> {
        let (process, invalid) = (self.names.number(&operation.process), || operation.invalid_result());
        match (&*operation.function, operation.outcome) {
            ("send", _) => self.complete_send(operation).ok_or_else(invalid)?,
            ("assign", CompletionStatus::Ok) => self.assign(process, operation).ok_or_else(invalid)?,
            ("assign", CompletionStatus::Failed) => {}
            ("poll", CompletionStatus::Ok) if arguments(&operation.result) != Some(&[]) => {
                self.poll(index as u64, process, &operation.result).ok_or_else(invalid)?;
            }
            _ => {
                // Even a failed poll has advanced its consumer if only the commit of its offsets failed.
                self.positions.entry(process).or_default().clear();
                if operation.is_successful("poll") {
                    judgment.obstacle.get_or_insert(Obstacle::OmittedResult(operation.line()));
                }
            }
        }
        Ok(())
    }

    fn finish(&mut self, judgment: &mut Judgment) -> bool {
        if !self.has_final_poll {
            judgment.obstacle.get_or_insert(Obstacle::NoFinalReads);
        }
        let Some((_, (sends, polls))) = self.logs.pop_first() else { return true };
        let missing = || kafka::missing(&sends, &polls).filter(|_| judgment.obstacle.is_none());
        if let Some(found) = kafka::check(&sends, &polls).or_else(missing) {
            judgment.reject(self.convert(found));
        }
        false
    }
}
