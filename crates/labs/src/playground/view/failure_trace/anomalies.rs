//! Traces the anomalies of logs and transactions to the operations that their checkers name.

use faultscope_framework::lab::prelude::*;
use faultscope_history::isolation::Anomaly as Isolation;
use faultscope_history::workload::kafka::{Anomaly, AnomalyKind as Log};
use faultscope_history::workload::transactions::{self, AnomalyKind, Model};

use super::Tracer;
use crate::playground::protocol::kafka::Offsets;
use crate::playground::protocol::transactions::Accesses;
use crate::playground::protocol::{Operation, message_id};
use crate::playground::strings;

impl Tracer<'_> {
    /// Adds the operations with these ids, and the faults since the first of them.
    fn operations(&mut self, ids: &[u64]) {
        let mut involved = self.transcript.exchanges.iter().filter(|it| ids.contains(&it.op)).peekable();
        self.faults_since(involved.peek().map_or(0, |first| first.called.0), None);
        involved.for_each(|exchange| self.exchange(exchange));
    }

    pub(super) fn invalid_log(&mut self) {
        let Some(anomaly @ Anomaly { kind, .. }) = self.transcript.logs.anomaly() else { return };
        let (text, other) = match kind {
            Log::GarbageRead => (strings::LOG_GARBAGE, 0),
            Log::AbortedRead(_) => (strings::LOG_ABORTED, 0),
            Log::InconsistentOffsets(other) => (strings::LOG_INCONSISTENT, other.message),
            Log::Duplicate(other) => (strings::LOG_DUPLICATE, other.offset),
            Log::NonmonotonicSend(other) => (strings::LOG_SEND_ORDER, other.offset),
            Log::NonmonotonicPoll(offset) => (strings::LOG_POLL_ORDER, offset),
            Log::PollSkip(other) => (strings::LOG_SKIP, other.offset),
            Log::LostWrite(_) | Log::Unseen => return,
        };
        self.trace.detail = Some(fill!(text, self.lang, other));
        self.operations(&anomaly.operations());
    }

    /// Traces an acknowledged message to the latest poll from the beginning, at `node` or anywhere.
    pub(super) fn unpolled_message(&mut self, node: Option<NodeId>, message: Option<u64>) {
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
    pub(super) fn wrong_commits(&mut self, node: Option<NodeId>) {
        let commit =
            self.transcript.latest(&|it| matches!(it.request.operation, Operation::CommitOffsets { .. }));
        let list = self.transcript.latest(&|it| {
            it.request.operation == Operation::ListOffsets
                && node.is_none_or(|node| node == it.request.server)
        });
        self.operations(&commit.into_iter().chain(list).map(|it| it.op).collect::<Vec<_>>());
    }

    /// Traces the anomaly that the model with this id forbids.
    pub(super) fn isolation_anomaly(&mut self, model: Option<&str>) {
        let Some(model) = Model::ALL.into_iter().find(|it| Some(it.id()) == model) else { return };
        let Ok(Some(anomaly)) = transactions::check(&self.transcript.transactions.0, model) else { return };
        let text = match anomaly.kind {
            AnomalyKind::GarbageRead => strings::TXN_GARBAGE,
            AnomalyKind::InternalRead => strings::TXN_INTERNAL,
            AnomalyKind::Isolation(Isolation::AbortedRead) => strings::TXN_ABORTED,
            AnomalyKind::Isolation(Isolation::IntermediateRead) => strings::TXN_INTERMEDIATE,
            AnomalyKind::Isolation(Isolation::LostUpdate) => strings::TXN_LOST_UPDATE,
            AnomalyKind::Isolation(_) | AnomalyKind::RealTime => strings::TXN_CYCLE,
        };
        let edges = anomaly.cycle.iter().map(|edge| match edge.key {
            Some(key) => format!("{}({key})", edge.kind.abbreviation()),
            None => strings::TXN_REAL_TIME.get(self.lang).to_owned(),
        });
        let mut detail = fill!(
            text,
            self.lang,
            read = Accesses(Vec::from_iter(anomaly.read)),
            edges = edges.collect::<Vec<_>>().join(", ")
        );
        if !anomaly.kind.is_checked_by_maelstrom(model) {
            detail = fill!(strings::TXN_BEYOND_MAELSTROM, self.lang, detail);
        }
        self.trace.detail = Some(detail);
        self.operations(&anomaly.transactions);
    }
}
