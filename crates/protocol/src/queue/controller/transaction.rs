//! The transaction coordinator, which assigns producer IDs and epochs and commits atomically across
//! partitions and topics.
//!
//! A transaction is decided once its outcome is durable on the coordinator; each partition then gets a
//! marker. Every transaction bumps the producer epoch, so a delayed record cannot open a new one (KIP-890).
//! Without that rule, a delayed `EndTxn` also ends the producer's next transaction (KAFKA-17754).

use faultscope_core::NodeId;
use faultscope_core::collections::VecSet;
use serde::Serialize;

use super::Controller;
use crate::queue::log::{Record, RecordId, RecordKind};
use crate::queue::message::{CorrelationId, Message, SharedEpoch, Timer};
use crate::queue::note::Note;
use crate::queue::{NodeEffects, Rule, TopicPartition};

/// The state of a producer's transaction.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum TransactionState {
    /// No transaction is open.
    #[default]
    Empty,
    /// The transaction is open.
    Ongoing,
    /// The commit is decided, and markers are being written.
    PrepareCommit,
    /// The abort is decided, and markers are being written.
    PrepareAbort,
}

/// The coordinator's record of a producer and its current transaction.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Transaction {
    /// The producer ID that the coordinator assigned.
    pub producer: u32,
    /// The producer's epoch.
    pub epoch: u32,
    /// The transaction's sequence number for this producer.
    pub number: u32,
    /// The producer's attempt that opened the transaction.
    pub attempt: RecordId,
    /// The current state.
    pub state: TransactionState,
    /// The participating partitions that have no marker yet.
    pub partitions: VecSet<TopicPartition>,
    /// The last completed attempt, and whether it committed.
    pub last: Option<(RecordId, bool)>,
    /// Whether the producer is waiting for its ID rather than for an outcome.
    pub is_starting: bool,
}

impl Controller {
    /// Continues the transactions that a restart has interrupted.
    pub(super) fn resume_transactions(&mut self, fx: &mut NodeEffects<'_>) {
        for (&client, transaction) in &self.transactions.clone() {
            if transaction.state == TransactionState::Ongoing {
                fx.set_timer(Timer::Transaction(client), fx.params().transaction_us);
            } else if transaction.state != TransactionState::Empty && transaction.partitions.is_empty() {
                // There is no marker whose response would complete it.
                self.complete(client, fx);
            }
        }
        fx.set_timer(Timer::Markers, fx.params().request_us);
    }

    /// Dispatches a message to the group or transaction coordinator.
    pub(super) fn on_coordinator_message(&mut self, from: NodeId, body: Message, fx: &mut NodeEffects<'_>) {
        match body {
            Message::ConsumerGroupHeartbeat { epoch, owned, is_leaving } => {
                self.on_group_heartbeat(from, epoch, &owned, is_leaving, fx);
            }
            Message::OffsetCommit { epoch, partition, offset } => {
                self.commit_offset(from, epoch, partition, offset, fx);
            }
            Message::InitProducerId { correlation_id } => self.init_producer(from, correlation_id, fx),
            Message::AddPartitionsToTxn { epoch, attempt, partitions } => {
                self.add_partitions(from, epoch, attempt, &partitions, fx);
            }
            Message::EndTxn { attempt, is_commit, shared_epoch } => {
                self.end_transaction(from, attempt, shared_epoch, is_commit, fx);
            }
            Message::WriteTxnMarkersResponse { partition, client, sequence } => {
                self.on_marker_written(client, partition, sequence, fx);
            }
            _ => {}
        }
    }

    /// Assigns a producer ID, first aborting any transaction that an earlier instance left open.
    fn init_producer(&mut self, client: NodeId, correlation_id: CorrelationId, fx: &mut NodeEffects<'_>) {
        if !fx.params().transactions {
            self.last_producer += 1;
            self.persist(fx);
            let producer = self.last_producer;
            return fx.send(client, Message::InitProducerIdResponse { producer, epoch: 0, correlation_id });
        }
        if !self.transactions.contains_key(&client) {
            self.last_producer += 1;
            let new = Transaction { producer: self.last_producer, ..Transaction::default() };
            self.transactions.insert(client, new);
        }
        let Some(transaction) = self.transactions.get_mut(&client) else { return };
        transaction.is_starting = true;
        match transaction.state {
            TransactionState::Empty => self.complete(client, fx),
            TransactionState::Ongoing => self.decide(client, false, fx),
            TransactionState::PrepareCommit | TransactionState::PrepareAbort => {}
        }
    }

    fn add_partitions(
        &mut self,
        client: NodeId,
        epoch: u32,
        attempt: RecordId,
        partitions: &[TopicPartition],
        fx: &mut NodeEffects<'_>,
    ) {
        let Some(transaction) = self.transactions.get_mut(&client).filter(|it| it.epoch == epoch) else {
            return;
        };
        let is_new = transaction.state == TransactionState::Empty && attempt > transaction.attempt;
        if is_new {
            transaction.state = TransactionState::Ongoing;
            transaction.number += 1;
            transaction.attempt = attempt;
            transaction.partitions = partitions.iter().copied().collect();
            fx.set_timer(Timer::Transaction(client), fx.params().transaction_us);
            self.persist(fx);
        } else if transaction.state != TransactionState::Ongoing || transaction.attempt != attempt {
            return;
        }
        fx.send(client, Message::AddPartitionsToTxnResponse { attempt });
    }

    fn end_transaction(
        &mut self,
        client: NodeId,
        attempt: RecordId,
        shared_epoch: SharedEpoch,
        is_commit: bool,
        fx: &mut NodeEffects<'_>,
    ) {
        let Some(transaction) = self.transactions.get_mut(&client) else { return };
        match transaction.last {
            // Nothing in the request tells the transactions of one epoch apart.
            _ if transaction.state == TransactionState::Ongoing
                && shared_epoch.0 == Some(transaction.epoch) =>
            {
                self.decide(client, is_commit, fx);
            }
            // The response was lost. Repeat the recorded outcome, whatever this request asks for.
            Some((ended, is_commit)) if ended == attempt => {
                let epoch = transaction.epoch;
                fx.send(client, Message::EndTxnResponse { attempt, is_commit, epoch });
            }
            _ if transaction.state == TransactionState::Ongoing && transaction.attempt == attempt => {
                self.decide(client, is_commit, fx);
            }
            // The attempt was never registered. Abort it so that a delayed request cannot open it.
            _ if transaction.state == TransactionState::Empty && attempt > transaction.attempt => {
                transaction.attempt = attempt;
                self.decide(client, false, fx);
            }
            _ => {}
        }
    }

    /// Aborts a transaction that has been open for too long.
    pub(super) fn on_transaction_timeout(&mut self, client: NodeId, fx: &mut NodeEffects<'_>) {
        if self.transactions.get(&client).is_some_and(|it| it.state == TransactionState::Ongoing) {
            self.decide(client, false, fx);
        }
    }

    /// Persists the outcome, then starts writing markers.
    fn decide(&mut self, client: NodeId, is_commit: bool, fx: &mut NodeEffects<'_>) {
        let Some(transaction) = self.transactions.get_mut(&client) else { return };
        transaction.state =
            if is_commit { TransactionState::PrepareCommit } else { TransactionState::PrepareAbort };
        let is_empty = transaction.partitions.is_empty();
        fx.cancel_timer(Timer::Transaction(client));
        if fx.params().is_enabled(Rule::AtomicCommit) {
            self.persist(fx);
        }
        fx.note(Note::Decided { client, is_commit });
        if is_empty {
            return self.complete(client, fx);
        }
        self.write_markers(fx);
    }

    pub(super) fn write_markers(&self, fx: &mut NodeEffects<'_>) {
        let bumps_epoch = fx.params().is_enabled(Rule::EpochPerTransaction);
        for (&client, transaction) in &self.transactions {
            let kind = match transaction.state {
                TransactionState::PrepareCommit => RecordKind::Commit,
                TransactionState::PrepareAbort => RecordKind::Abort,
                TransactionState::Empty | TransactionState::Ongoing => continue,
            };
            let marker = Record {
                epoch: 0,
                client,
                producer: transaction.producer,
                producer_epoch: transaction.epoch + u32::from(bumps_epoch),
                sequence: transaction.number,
                stamp: RecordId::default(),
                value: 0,
                kind,
            };
            for &partition in &transaction.partitions {
                if let Some(leader) = self.partitions.get(usize::from(partition)).and_then(|it| it.leader) {
                    fx.send(leader, Message::WriteTxnMarkers { partition, marker });
                }
            }
        }
        fx.set_timer(Timer::Markers, fx.params().request_us);
    }

    fn on_marker_written(
        &mut self,
        client: NodeId,
        partition: TopicPartition,
        sequence: u32,
        fx: &mut NodeEffects<'_>,
    ) {
        let Some(transaction) = self.transactions.get_mut(&client) else { return };
        let is_decided =
            matches!(transaction.state, TransactionState::PrepareCommit | TransactionState::PrepareAbort);
        if is_decided && transaction.number == sequence {
            transaction.partitions.remove(&partition);
            if transaction.partitions.is_empty() {
                self.complete(client, fx);
            }
        }
    }

    /// Finishes a transaction whose markers are all written, and responds to the producer.
    fn complete(&mut self, client: NodeId, fx: &mut NodeEffects<'_>) {
        let bumps_epoch = fx.params().is_enabled(Rule::EpochPerTransaction);
        let Some(transaction) = self.transactions.get_mut(&client) else { return };
        let is_starting = std::mem::take(&mut transaction.is_starting);
        let (attempt, is_commit) =
            (transaction.attempt, transaction.state == TransactionState::PrepareCommit);
        if transaction.state != TransactionState::Empty {
            transaction.last = Some((attempt, is_commit));
        }
        transaction.state = TransactionState::Empty;
        transaction.epoch += u32::from(bumps_epoch || is_starting);
        let (producer, epoch) = (transaction.producer, transaction.epoch);
        self.persist(fx);
        match is_starting {
            true => fx.send(
                client,
                Message::InitProducerIdResponse { producer, epoch, correlation_id: CorrelationId(None) },
            ),
            false => fx.send(client, Message::EndTxnResponse { attempt, is_commit, epoch }),
        }
    }
}
