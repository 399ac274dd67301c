//! The consumer, a group member that polls for records, processes them in order and commits its offset.
//!
//! Offsets are committed after processing (at least once), before processing (at most once), or atomically
//! with each record's result (exactly once, as Kafka's documentation advises).

use std::collections::VecDeque;

use faultscope_core::Input;
use faultscope_core::collections::VecMap;
use serde::Serialize;

use super::log::Record;
use super::message::{Command, CorrelationId, Leaders, Message, Reply, Timer};
use super::note::Note;
use super::{CommitMode, NodeEffects, Queue, Stable, TopicPartition, merge_leaders, next_broker};

/// The phase of a consumer's poll loop.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Phase {
    /// No poll is pending.
    #[default]
    Idle,
    /// Waiting for records.
    Fetching,
    /// Processing a record.
    Working,
    /// Waiting for an offset commit to be acknowledged.
    Committing,
}

/// The records returned by one poll.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Batch {
    /// The source partition.
    pub partition: TopicPartition,
    /// The unprocessed records, with their offsets.
    pub records: VecDeque<(u64, Record)>,
    /// The offset after the batch.
    pub end: u64,
    /// The member epoch sent with the last offset commit.
    pub epoch: u32,
    /// The number of records processed.
    pub done: u32,
}

/// The durable state that the consuming application derives from the records.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct AppState {
    /// The number of records processed.
    pub count: u64,
    /// The sum of the processed values.
    pub sum: u64,
    /// The next offset of each partition, if offsets are stored atomically with the result.
    pub offsets: VecMap<TopicPartition, u64>,
}

/// A consumer's group membership, poll loop and application state.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Consumer {
    /// The cached leader metadata.
    pub leaders: Leaders,
    /// The number of metadata requests sent, used to query brokers round-robin.
    pub metadata_requests: u32,
    /// The member epoch, or 0 if not in the group.
    pub epoch: u32,
    /// The partitions that the consumer believes it owns, with their fetch positions.
    pub owned: VecMap<TopicPartition, u64>,
    /// Whether the current batch's partition was revoked and must be released after the batch.
    pub is_revoking: bool,
    /// The phase of the poll loop.
    pub phase: Phase,
    /// The batch being processed.
    pub batch: Option<Batch>,
    /// The operation IDs of the pending poll commands, oldest first.
    pub polls: VecDeque<u64>,
    /// The application state (durable).
    pub app_state: AppState,
}

/// The sentinel fetch position for `auto.offset.reset=latest`.
const LATEST: u64 = u64::MAX;

impl Consumer {
    pub(super) fn boot(stable: Stable, fx: &NodeEffects<'_>) -> Self {
        let app_state =
            if let Stable::Consumer(app_state) = stable { app_state } else { AppState::default() };
        Self { leaders: fx.params().initial_leaders(), app_state, ..Self::default() }
    }

    pub(super) fn handle(&mut self, input: Input<Queue>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Command { op, body: Command::Poll } => {
                self.polls.push_back(op);
                self.poll(fx);
            }
            Input::Command { op, body: Command::Seek { offset } } => {
                self.owned.values_mut().for_each(|position| *position = offset);
                self.app_state = AppState::default();
                fx.persist_forced(Stable::Consumer(self.app_state.clone()));
                fx.reply(op, Reply::Sought);
                if self.phase == Phase::Fetching {
                    self.send_fetches(fx);
                }
            }
            Input::Command { op, .. } => fx.reply(op, Reply::WrongRole),
            Input::Message { body, .. } => self.on_message(body, fx),
            Input::Timer(Timer::GroupHeartbeat) => self.send_heartbeat(false, fx),
            Input::Timer(Timer::Poll) if self.phase == Phase::Fetching => self.on_poll_timeout(fx),
            Input::Timer(Timer::PollInterval) => self.leave_group(fx),
            Input::Timer(Timer::Work) => self.on_processed(fx),
            Input::Timer(Timer::Request) => self.commit(fx),
            Input::Timer(_) => {}
        }
    }

    fn on_message(&mut self, body: Message, fx: &mut NodeEffects<'_>) {
        match body {
            Message::MetadataResponse { leaders }
                if merge_leaders(&mut self.leaders, &leaders) && self.phase == Phase::Fetching =>
            {
                self.send_fetches(fx);
            }
            Message::ConsumerGroupHeartbeatResponse { epoch, partitions } => {
                self.on_assignment(epoch, &partitions, fx);
            }
            Message::FetchResponse { partition, offset, end, records, high_watermark, diverging, .. }
                if self.phase == Phase::Fetching && self.owned.get(&partition) == Some(&offset) =>
            {
                let end = match diverging {
                    Some(_) if offset == LATEST => high_watermark,
                    Some((_, end)) => end,
                    None => end,
                };
                self.owned.insert(partition, end);
                if records.is_empty() {
                    return self.send_fetches(fx);
                }
                self.batch = Some(Batch { partition, records: records.into(), end, epoch: 0, done: 0 });
                fx.cancel_timer(Timer::Poll);
                if fx.params().commits == CommitMode::Before {
                    self.commit(fx);
                } else {
                    self.process_next(fx);
                }
            }
            // The commit has since been repeated under another epoch, and may yet succeed.
            Message::OffsetCommitResponse { correlation_id: CorrelationId(Some(epoch)), .. }
                if self.batch.as_ref().is_some_and(|batch| u64::from(batch.epoch) != epoch) => {}
            Message::OffsetCommitResponse { partition, offset, is_ok, .. } => {
                self.on_committed(partition, offset, is_ok, fx);
            }
            _ => {}
        }
    }

    // Group membership

    fn send_heartbeat(&self, is_leaving: bool, fx: &mut NodeEffects<'_>) {
        let (epoch, owned) = (self.epoch, self.owned.keys().copied().collect());
        fx.send(fx.params().controller(), Message::ConsumerGroupHeartbeat { epoch, owned, is_leaving });
        fx.set_timer(Timer::GroupHeartbeat, fx.params().heartbeat_us);
    }

    /// Leaves the group after `max.poll.interval.ms` without a poll, freeing this member's partitions.
    fn leave_group(&mut self, fx: &mut NodeEffects<'_>) {
        if self.epoch > 0 {
            self.send_heartbeat(true, fx);
            fx.cancel_timer(Timer::GroupHeartbeat);
            fx.note(Note::LeftGroup { member: fx.id() });
            self.epoch = 0;
            self.owned = VecMap::new();
        }
    }

    fn on_assignment(
        &mut self,
        epoch: u32,
        partitions: &[(TopicPartition, Option<u64>)],
        fx: &mut NodeEffects<'_>,
    ) {
        if epoch == 0 && self.epoch > 0 {
            // The session expired and the partitions were revoked, so rejoin.
            self.epoch = 0;
            self.owned = VecMap::new();
            // A batch that is committed after rejoining would be fetched again from the older offset.
            if self.phase == Phase::Committing && fx.params().commits == CommitMode::Before {
                fx.cancel_timer(Timer::Request);
                self.finish_poll(fx);
            }
            return self.send_heartbeat(false, fx);
        }
        if epoch <= self.epoch || (self.epoch == 0 && self.polls.is_empty()) {
            return;
        }
        self.epoch = epoch;
        let busy = self.batch.as_ref().map(|batch| batch.partition);
        let is_assigned = |partition: TopicPartition| partitions.iter().any(|(it, _)| *it == partition);
        self.is_revoking = busy.is_some_and(|it| self.owned.contains_key(&it) && !is_assigned(it));
        self.owned.retain(|partition, _| is_assigned(*partition) || busy == Some(*partition));
        let reset_offset = if fx.params().from_latest { LATEST } else { 0 };
        for &(partition, offset) in partitions {
            if !self.owned.contains_key(&partition) {
                let stored_offset = self.app_state.offsets.get(&partition).copied();
                self.owned.insert(partition, stored_offset.max(offset).unwrap_or(reset_offset));
            }
        }
        self.send_heartbeat(false, fx);
        if self.phase == Phase::Fetching {
            self.send_fetches(fx);
        }
    }

    // Polling and processing

    fn poll(&mut self, fx: &mut NodeEffects<'_>) {
        if self.phase != Phase::Idle || self.polls.is_empty() {
            return;
        }
        self.phase = Phase::Fetching;
        fx.set_timer(Timer::PollInterval, fx.params().poll_interval_us);
        fx.set_timer(Timer::Poll, fx.params().fetch_us);
        if self.epoch == 0 {
            self.send_heartbeat(false, fx);
        }
        self.send_fetches(fx);
    }

    fn send_fetches(&self, fx: &mut NodeEffects<'_>) {
        for (&partition, &offset) in &self.owned {
            if let Some((Some(leader), epoch)) = self.leaders.get(usize::from(partition)) {
                let body = Message::Fetch { partition, epoch: *epoch, offset, last_epoch: 0, incarnation: 0 };
                fx.send(*leader, body);
            }
        }
    }

    /// Ends an empty poll and refreshes metadata, since the leader may have changed.
    fn on_poll_timeout(&mut self, fx: &mut NodeEffects<'_>) {
        if let Some(broker) = next_broker(&mut self.metadata_requests, fx) {
            fx.send(broker, Message::Metadata);
        }
        self.finish_poll(fx);
    }

    fn process_next(&mut self, fx: &mut NodeEffects<'_>) {
        self.phase = Phase::Working;
        fx.set_timer(Timer::Work, fx.params().work_us);
    }

    fn on_processed(&mut self, fx: &mut NodeEffects<'_>) {
        let Some(batch) = &mut self.batch else { return };
        if let Some((offset, record)) = batch.records.pop_front() {
            batch.done += 1;
            self.app_state.count += 1;
            self.app_state.sum += u64::from(record.value);
            if fx.params().commits == CommitMode::Together {
                self.app_state.offsets.insert(batch.partition, offset + 1);
            }
            fx.persist_forced(Stable::Consumer(self.app_state.clone()));
            let (partition, client, value) = (batch.partition, record.client, record.value);
            fx.note(Note::Processed { partition, offset, client, value });
        }
        match batch.records.is_empty() {
            false => self.process_next(fx),
            true if fx.params().commits == CommitMode::Before => self.finish_poll(fx),
            true => self.commit(fx),
        }
    }

    fn commit(&mut self, fx: &mut NodeEffects<'_>) {
        let Some(batch) = &mut self.batch else { return };
        self.phase = Phase::Committing;
        batch.epoch = self.epoch;
        let (epoch, partition, offset) = (self.epoch, batch.partition, batch.end);
        fx.send(fx.params().controller(), Message::OffsetCommit { epoch, partition, offset });
        fx.set_timer(Timer::Request, fx.params().request_us);
    }

    fn on_committed(
        &mut self,
        partition: TopicPartition,
        offset: u64,
        is_ok: bool,
        fx: &mut NodeEffects<'_>,
    ) {
        let Some(batch) = &self.batch else { return };
        if self.phase != Phase::Committing || (batch.partition, batch.end) != (partition, offset) {
            return;
        }
        if !is_ok && batch.epoch != self.epoch && self.owned.contains_key(&partition) {
            // The partition is still ours under a newer member epoch, so retry.
            return self.commit(fx);
        }
        if !is_ok && !batch.records.is_empty() && !self.is_revoking && self.owned.contains_key(&partition) {
            // The position is already past these records, so giving up would skip them. The timer retries.
            return;
        }
        fx.cancel_timer(Timer::Request);
        if is_ok && fx.params().commits == CommitMode::Before {
            self.process_next(fx);
        } else {
            self.finish_poll(fx);
        }
    }

    /// Replies to the current poll and starts the next one.
    fn finish_poll(&mut self, fx: &mut NodeEffects<'_>) {
        self.phase = Phase::Idle;
        let batch = self.batch.take();
        if let Some(batch) = batch.as_ref().filter(|_| std::mem::take(&mut self.is_revoking)) {
            self.owned.remove(&batch.partition);
            self.send_heartbeat(false, fx);
        }
        if let Some(op) = self.polls.pop_front() {
            fx.reply(op, Reply::Processed { count: batch.map_or(0, |batch| batch.done) });
        }
        self.poll(fx);
    }
}
