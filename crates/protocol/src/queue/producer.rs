//! The producer, which pipelines records and retries each until its partition leader acknowledges it.
//!
//! An idempotent producer numbers records per partition so that leaders can detect duplicates and gaps. A
//! transactional producer requests a commit once all records of a command are acknowledged.

use std::collections::VecDeque;

use faultscope_core::collections::VecSet;
use faultscope_core::{Input, NodeId};
use serde::Serialize;

use super::log::{Record, RecordId, RecordKind};
use super::message::{Command, CorrelationId, Leaders, Message, ProduceResult, Reply, SharedEpoch, Timer};
use super::note::Note;
use super::{Acks, NodeEffects, Queue, Rule, TopicPartition, merge_leaders, next_broker};

/// The progress of a send command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum SendPhase {
    /// Waiting for a producer ID.
    Starting,
    /// Registering the transaction's partitions with the coordinator.
    Adding,
    /// Waiting for record acknowledgements.
    Producing,
    /// Waiting for the coordinator to commit or abort.
    Ending,
}

/// A send command that has not completed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct PendingSend {
    /// The attempt's ID: `op` is the operation ID, and `index` the number of restarts so far.
    pub attempt: RecordId,
    /// The value of the first record. Later records have consecutive values.
    pub value: u32,
    /// The number of records.
    pub count: u32,
    /// Whether the transaction should commit.
    pub is_commit: bool,
    /// Whether to restart the command when this attempt ends.
    pub should_restart: bool,
    /// Whether the producer gave up on this attempt, after a timeout or a fatal error.
    pub is_abandoned: bool,
    /// The current phase.
    pub step: SendPhase,
}

/// An unacknowledged record.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct PendingRecord {
    /// The record's ID.
    pub stamp: RecordId,
    /// The payload.
    pub value: u32,
    /// The destination partition.
    pub partition: TopicPartition,
    /// The sequence number within the partition.
    pub sequence: u32,
    /// Whether the record is in flight.
    pub is_sent: bool,
}

/// A producer's state, none of which is durable.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Producer {
    /// The cached leader metadata.
    pub leaders: Leaders,
    /// The producer ID and epoch, once assigned.
    pub id: Option<(u32, u32)>,
    /// The next sequence number of each partition.
    pub next_sequence: Vec<u32>,
    /// The unacknowledged records, in send order.
    pub unacked: Vec<PendingRecord>,
    /// The pending commands, oldest first. Transactions run one at a time.
    pub jobs: VecDeque<PendingSend>,
    /// The number of metadata requests sent, used to query brokers round-robin.
    pub metadata_requests: u32,
    /// Whether the producer has crashed before, so that responses to its earlier requests may still arrive.
    pub has_restarted: bool,
}

impl Producer {
    pub(super) fn boot(fx: &NodeEffects<'_>) -> Self {
        let next_sequence = vec![0; usize::from(fx.params().partitions)];
        Self {
            leaders: fx.params().initial_leaders(),
            next_sequence,
            has_restarted: fx.is_restart(),
            ..Self::default()
        }
    }

    pub(super) fn handle(&mut self, input: Input<Queue>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Command { op, body: Command::Send { value, count } } => {
                self.enqueue(op, value, count, true, fx);
            }
            Input::Command { op, body: Command::Abort { value, count } } if fx.params().transactions => {
                self.enqueue(op, value, count, false, fx);
            }
            Input::Command { op, .. } => fx.reply(op, Reply::WrongRole),
            Input::Message { from, body } => self.on_message(from, body, fx),
            Input::Timer(Timer::Request) => self.on_request_timeout(fx),
            Input::Timer(Timer::Delivery) => self.abort_transaction(fx),
            Input::Timer(_) => {}
        }
    }

    fn on_message(&mut self, from: NodeId, body: Message, fx: &mut NodeEffects<'_>) {
        let attempt = self.jobs.front().map(|job| (job.attempt, job.step));
        match body {
            Message::MetadataResponse { leaders } if merge_leaders(&mut self.leaders, &leaders) => {
                self.resend(fx);
            }
            Message::ProduceResponse { partition, stamp, epoch, result } => {
                let is_stale = self.leaders.get(usize::from(partition)).is_some_and(|known| epoch < known.1);
                if let Some(known) = self.leaders.get_mut(usize::from(partition)).filter(|_| !is_stale) {
                    *known = (Some(from), epoch);
                }
                self.on_produce_response(stamp, result, is_stale, fx);
            }
            Message::InitProducerIdResponse { producer, epoch, correlation_id }
                if self.id.is_none() && correlation_id == self.correlation_id(fx) =>
            {
                self.id = Some((producer, epoch));
                self.next_sequence.fill(0);
                for pending in &mut self.unacked {
                    let next = &mut self.next_sequence[usize::from(pending.partition)];
                    pending.sequence = *next;
                    pending.is_sent = false;
                    *next += 1;
                }
                self.send_records(fx);
                let waiting = self.jobs.iter().filter(|job| job.step == SendPhase::Starting).count();
                (0..waiting).for_each(|_| self.advance(SendPhase::Starting, fx));
            }
            Message::AddPartitionsToTxnResponse { attempt: it }
                if attempt == Some((it, SendPhase::Adding)) =>
            {
                self.advance(SendPhase::Adding, fx);
            }
            Message::EndTxnResponse { attempt: it, is_commit, epoch }
                if attempt == Some((it, SendPhase::Ending)) =>
            {
                self.on_transaction_ended(is_commit, epoch, fx);
            }
            _ => {}
        }
    }

    fn enqueue(&mut self, op: u64, value: u32, count: u32, is_commit: bool, fx: &mut NodeEffects<'_>) {
        let attempt = RecordId { op, index: 0 };
        self.jobs.push_back(PendingSend {
            attempt,
            value,
            count,
            is_commit,
            should_restart: false,
            is_abandoned: false,
            step: SendPhase::Starting,
        });
        if self.jobs.len() == 1 || !fx.params().transactions {
            self.start(fx);
        }
    }

    fn start(&mut self, fx: &mut NodeEffects<'_>) {
        if fx.params().transactions {
            fx.set_timer(Timer::Delivery, fx.params().delivery_us);
        }
        match fx.params().idempotence && self.id.is_none() {
            true => self.send_coordinator_request(fx),
            false => self.advance(SendPhase::Starting, fx),
        }
    }

    /// Moves the oldest command in phase `step` to its next phase.
    fn advance(&mut self, step: SendPhase, fx: &mut NodeEffects<'_>) {
        let params = fx.params();
        let Some(job) = self.jobs.iter_mut().find(|job| job.step == step) else { return };
        job.step = match step {
            SendPhase::Starting if params.transactions => SendPhase::Adding,
            SendPhase::Starting | SendPhase::Adding => SendPhase::Producing,
            SendPhase::Producing | SendPhase::Ending => SendPhase::Ending,
        };
        if job.step != SendPhase::Producing {
            return self.send_coordinator_request(fx);
        }
        let (op, first, count) = (job.attempt.op, job.value, job.count);
        for (index, value) in (0..count).zip(first..) {
            let partition = params.partition_of(value);
            let next = &mut self.next_sequence[usize::from(partition)];
            let stamp = RecordId { op, index };
            self.unacked.push(PendingRecord { stamp, value, partition, sequence: *next, is_sent: false });
            *next += 1;
        }
        self.send_records(fx);
    }

    /// Identifies the current request for a producer ID. A transactional producer keeps its ID across restarts.
    fn correlation_id(&self, fx: &NodeEffects<'_>) -> CorrelationId {
        let is_needed = self.has_restarted && !fx.params().transactions;
        CorrelationId(self.jobs.front().filter(|_| is_needed).map(|job| job.attempt.op))
    }

    /// Sends the coordinator request that the oldest command is waiting on.
    fn send_coordinator_request(&self, fx: &mut NodeEffects<'_>) {
        let Some(&job) = self.jobs.front() else { return };
        let body = match (job.step, self.id) {
            (SendPhase::Adding, Some((_, epoch))) => {
                let params = fx.params();
                let touched: VecSet<TopicPartition> =
                    (0..job.count).map(|index| params.partition_of(job.value + index)).collect();
                let partitions = touched.iter().copied().collect();
                Message::AddPartitionsToTxn { epoch, attempt: job.attempt, partitions }
            }
            (SendPhase::Ending, id) => {
                let is_shared = !fx.params().is_enabled(Rule::EpochPerTransaction);
                let shared_epoch = SharedEpoch(id.filter(|_| is_shared).map(|(_, epoch)| epoch));
                Message::EndTxn { attempt: job.attempt, is_commit: job.is_commit, shared_epoch }
            }
            _ => Message::InitProducerId { correlation_id: self.correlation_id(fx) },
        };
        fx.send(fx.params().controller(), body);
        fx.set_timer(Timer::Request, fx.params().request_us);
    }

    // -------------------------------------------------------------------------------------------------------------
    // Records

    /// Sends the unsent records that fit in the in-flight window.
    fn send_records(&mut self, fx: &mut NodeEffects<'_>) {
        let params = fx.params();
        if params.idempotence && self.id.is_none() {
            return;
        }
        let (producer, producer_epoch) = self.id.unwrap_or_default();
        let mut seen_partitions = VecSet::new();
        for pending in self.unacked.iter_mut().take(usize::from(params.in_flight)) {
            let is_first = seen_partitions.insert(pending.partition);
            if std::mem::replace(&mut pending.is_sent, true) {
                continue;
            }
            let record = Record {
                epoch: 0,
                client: fx.id(),
                producer,
                producer_epoch,
                sequence: pending.sequence,
                stamp: pending.stamp,
                value: pending.value,
                kind: if params.transactions { RecordKind::Transactional } else { RecordKind::Plain },
            };
            if let Some((Some(leader), _)) = self.leaders.get(usize::from(pending.partition)) {
                fx.send(*leader, Message::Produce { partition: pending.partition, record, is_first });
            }
            fx.set_timer(Timer::Request, params.request_us);
        }
        if params.acks == Acks::Zero && !self.unacked.is_empty() {
            let before = self.unacked.len();
            self.unacked.retain(|pending| !pending.is_sent);
            fx.note(Note::SentOff { client: fx.id(), count: (before - self.unacked.len()) as u64 });
            self.complete_acked(fx);
        }
    }

    fn on_produce_response(
        &mut self,
        stamp: RecordId,
        result: ProduceResult,
        is_stale: bool,
        fx: &mut NodeEffects<'_>,
    ) {
        let params = fx.params();
        let Some(index) = self.unacked.iter().position(|it| it.stamp == stamp) else { return };
        match result {
            ProduceResult::Stored(_) => {
                self.unacked.remove(index);
                self.complete_acked(fx);
            }
            // The request timer will retry the record. Without idempotence it is requeued after the in-flight
            // and prepared requests.
            ProduceResult::NotEnoughReplicas | ProduceResult::KafkaStorageError
                if !params.idempotence && params.prepared_requests > 0 =>
            {
                let rejected = self.unacked.remove(index);
                let retry_index = usize::from(params.in_flight + params.prepared_requests) - 1;
                self.unacked.insert(retry_index.min(self.unacked.len()), rejected);
                self.send_records(fx);
            }
            ProduceResult::NotEnoughReplicas
            | ProduceResult::KafkaStorageError
            | ProduceResult::OutOfOrderSequence => {}
            _ if params.transactions => self.abort_transaction(fx),
            // The log lost acknowledged records, so continue under a new producer ID (KIP-360).
            ProduceResult::UnknownProducerId if !is_stale => {
                self.id = None;
                self.send_coordinator_request(fx);
            }
            ProduceResult::UnknownProducerId | ProduceResult::InvalidProducerEpoch => {}
        }
    }

    /// Completes the commands whose records are all acknowledged, and refills the in-flight window.
    fn complete_acked(&mut self, fx: &mut NodeEffects<'_>) {
        if self.unacked.is_empty() {
            fx.cancel_timer(Timer::Request);
        }
        let pending = &self.unacked;
        let is_done = |job: &PendingSend| {
            job.step == SendPhase::Producing && !pending.iter().any(|it| it.stamp.op == job.attempt.op)
        };
        if fx.params().transactions {
            if self.jobs.front().is_some_and(is_done) {
                return self.advance(SendPhase::Producing, fx);
            }
        } else {
            let done: Vec<u64> =
                self.jobs.iter().filter(|job| is_done(job)).map(|job| job.attempt.op).collect();
            self.jobs.retain(|job| !done.contains(&job.attempt.op));
            done.into_iter().for_each(|op| fx.reply(op, Reply::Stored));
        }
        if !self.unacked.is_empty() {
            self.send_records(fx);
        }
    }

    fn resend(&mut self, fx: &mut NodeEffects<'_>) {
        let sent = self.unacked.iter_mut().filter(|pending| pending.is_sent);
        let count = sent.map(|pending| pending.is_sent = false).count() as u64;
        if count > 0 {
            fx.note(Note::Retried { client: fx.id(), count });
            self.send_records(fx);
        }
    }

    /// Retries after a timeout, refreshing metadata in case the leader changed.
    fn on_request_timeout(&mut self, fx: &mut NodeEffects<'_>) {
        if self.unacked.is_empty() || (fx.params().idempotence && self.id.is_none()) {
            return self.send_coordinator_request(fx);
        }
        if let Some(broker) = next_broker(&mut self.metadata_requests, fx) {
            fx.send(broker, Message::Metadata);
        }
        self.resend(fx);
    }

    // -------------------------------------------------------------------------------------------------------------
    // Transactions

    /// Aborts the transaction on a delivery timeout or fatal error. Once a commit has been requested it may
    /// have succeeded, so the only safe action is to keep retrying it.
    fn abort_transaction(&mut self, fx: &mut NodeEffects<'_>) {
        let retries_commit = fx.params().is_enabled(Rule::CommitIsRetried);
        let Some(job) = self.jobs.front_mut() else { return };
        if job.step == SendPhase::Ending && (retries_commit || !job.is_commit) {
            return;
        }
        if job.step == SendPhase::Starting {
            // There is no transaction to abort yet.
            return self.on_transaction_ended(false, 0, fx);
        }
        if job.step == SendPhase::Ending {
            job.should_restart = true;
            fx.note(Note::GaveUp { client: fx.id() });
        }
        job.step = SendPhase::Ending;
        job.is_commit = false;
        job.is_abandoned = true;
        self.unacked.clear();
        self.send_coordinator_request(fx);
    }

    fn on_transaction_ended(&mut self, is_commit: bool, epoch: u32, fx: &mut NodeEffects<'_>) {
        let Some(mut job) = self.jobs.pop_front() else { return };
        fx.cancel_timer(Timer::Request);
        fx.cancel_timer(Timer::Delivery);
        let is_abandoned = std::mem::take(&mut job.is_abandoned);
        match self.id {
            Some((producer, old)) if epoch > old => {
                self.id = Some((producer, epoch));
                self.next_sequence.fill(0);
            }
            // Abandoned records may have used sequence numbers that no broker has seen.
            _ if is_abandoned => self.id = None,
            _ => {}
        }
        if std::mem::take(&mut job.should_restart) {
            // Naive: assume that the abort succeeded, although the earlier commit request may have taken effect.
            job.attempt.index += 1;
            job.is_commit = true;
            job.step = SendPhase::Starting;
            self.jobs.push_front(job);
        } else {
            fx.reply(job.attempt.op, if is_commit { Reply::Committed } else { Reply::Aborted });
        }
        if !self.jobs.is_empty() {
            self.start(fx);
        }
    }
}
