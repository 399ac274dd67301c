//! Traces the anomalies of logs and transactions to the operations that their checkers name.

use faultscope_history::workload::transactions::{self, Model};
use faultscope_lab::prelude::*;

use super::{Failure, Tracer};
use crate::protocol::kafka::Offsets;
use crate::protocol::{Operation, message_id};
use crate::strings::property;

impl Tracer<'_> {
    /// Adds the operations with these ids, and the faults since the first of them.
    fn operations(&mut self, ids: &[u64]) {
        let mut involved = self.transcript.exchanges.iter().filter(|it| ids.contains(&it.op)).peekable();
        self.faults_since(involved.peek().map_or(0, |first| first.called.0), None);
        involved.for_each(|exchange| self.exchange(exchange));
    }

    /// Traces a failure of the logs or their offsets. Returns whether the failure is one.
    pub(super) fn log_anomaly(&mut self, failure: &Failure<'_>) -> bool {
        if failure.is_any(&[property::VALID_LOGS]) {
            self.invalid_log();
        } else if failure.is_any(&[property::POLLED, property::NO_LOST_WRITES]) {
            self.unpolled_message(failure.node(), failure.message());
        } else if failure.is_any(&[property::VALID_COMMITS, property::COMMITS_KEPT]) {
            self.wrong_commits(failure.node());
        } else {
            return false;
        }
        true
    }

    fn invalid_log(&mut self) {
        let Some(anomaly) = self.transcript.logs.anomaly() else { return };
        self.operations(&anomaly.operations());
    }

    /// Traces an acknowledged message to the latest poll from the beginning, at `node` or anywhere.
    fn unpolled_message(&mut self, node: Option<NodeId>, message: Option<u64>) {
        let send = self.transcript.latest(&|it| match message {
            Some(message) => message_id(it.op) == message,
            None => matches!(it.request.operation, Operation::Send { .. }),
        });
        let poll = self.transcript.latest(&|it| {
            it.request.operation == Operation::Poll { offsets: Offsets::START }
                && node.is_none_or(|node| node == it.request.server)
        });
        self.operations(&send.into_iter().chain(poll).map(|it| it.op).collect::<Vec<_>>());
    }

    /// Traces wrong committed offsets to the latest commit, and the latest list of `node` or of any server.
    fn wrong_commits(&mut self, node: Option<NodeId>) {
        let commit =
            self.transcript.latest(&|it| matches!(it.request.operation, Operation::CommitOffsets { .. }));
        let list = self.transcript.latest(&|it| {
            it.request.operation == Operation::ListOffsets
                && node.is_none_or(|node| node == it.request.server)
        });
        self.operations(&commit.into_iter().chain(list).map(|it| it.op).collect::<Vec<_>>());
    }

    /// Traces a violation of isolation. Returns whether the failure is one.
    pub(super) fn isolation_anomaly(&mut self, failure: &Failure<'_>) -> bool {
        let is_anomaly = failure.is_any(&[property::ISOLATED, property::VALID_READS]);
        if is_anomaly {
            self.forbidden_anomaly(failure.field("model"));
        }
        is_anomaly
    }

    /// Traces the anomaly that the model with this id forbids.
    fn forbidden_anomaly(&mut self, model: Option<&str>) {
        let Some(model) = Model::ALL.into_iter().find(|it| Some(it.id()) == model) else { return };
        let Ok(Some(anomaly)) = transactions::check(&self.transcript.transactions.0, model) else { return };
        self.operations(&anomaly.transactions);
    }
}
