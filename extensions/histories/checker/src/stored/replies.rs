//! The adapters of `echo` and `unique-ids`, whose replies are judged as they arrive.

use super::{Adapter, Anomaly, AnomalyKind, Judgment, StoredOperation};
use crate::workload::echo::is_echoed;
use crate::workload::unique_ids::IdChecker;
use crate::{CompletionStatus, ReadError, Value};

pub(super) struct Echo;

impl Adapter for Echo {
    fn complete(
        &mut self,
        index: usize,
        operation: &StoredOperation,
        judgment: &mut Judgment,
    ) -> Result<(), ReadError> {
        if operation.outcome != CompletionStatus::Ok {
            judgment.reject(Anomaly::new(AnomalyKind::Unavailable, &[index]));
            return Ok(());
        }
        let Value::Map(body) = &operation.result else { return Err(operation.invalid_result()) };
        let echo = body.iter().find(|(key, _)| key.name() == Some("echo")).map(|(_, echo)| echo);
        if !is_echoed(&operation.argument, echo) {
            let anomaly =
                Anomaly::new(AnomalyKind::WrongEcho, &[index]).with("payload", operation.argument.clone());
            judgment.reject(anomaly.with("value", echo.cloned().unwrap_or(Value::Nil)));
        }
        Ok(())
    }
}

#[derive(Default)]
pub(super) struct UniqueIds(IdChecker<usize>);

impl Adapter for UniqueIds {
    fn complete(
        &mut self,
        index: usize,
        operation: &StoredOperation,
        judgment: &mut Judgment,
    ) -> Result<(), ReadError> {
        if operation.outcome != CompletionStatus::Ok {
            judgment.warn(Anomaly::new(AnomalyKind::Unavailable, &[index]));
        } else if let Some(first) = self.0.record(&operation.result.to_string(), index) {
            judgment.reject(
                Anomaly::new(AnomalyKind::DuplicateId, &[first, index]).with("id", operation.result.clone()),
            );
        }
        Ok(())
    }
}
