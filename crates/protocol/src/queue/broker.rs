//! The broker, which holds a leader or follower replica of every partition.

use faultscope_core::collections::{VecMap, VecSet};
use faultscope_core::{Input, NodeId};

use super::log::{Log, Record, RecordKind};
use super::message::{Leaders, Message, ProduceResult, Timer};
use super::note::Note;
use super::topic::Partition;
use super::{Acks, NodeEffects, Params, Queue, Reply, Rule, Stable, TopicPartition};

/// The maximum number of records in a fetch response to a follower.
const MAX_REPLICA_RECORDS: usize = 50;
/// The maximum number of records in a fetch response to a consumer (`max.poll.records`).
pub const MAX_POLL_RECORDS: usize = 10;

/// A leader's view of a follower's progress.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Follower {
    /// The follower's boot count.
    pub incarnation: u32,
    /// The follower's log end offset.
    pub end: u64,
    /// The high watermark last sent to the follower.
    pub sent_high_watermark: u64,
    /// The offset to reach before the lag timer expires, or `None` if the follower is caught up.
    pub catch_up_offset: Option<u64>,
}

/// A leader's state for one producer, derived from the log.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct ProducerState {
    /// The highest producer epoch seen.
    pub epoch: u32,
    /// The next expected sequence number.
    pub next: u32,
    /// The first offset of the open transaction, if any.
    pub open: Option<u64>,
    /// The sequence number of the producer's last completed transaction.
    pub ended: u32,
}

/// A replica of a partition.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Replica {
    /// The partition's records.
    pub log: Log,
    /// The offset after the last record known to be committed.
    pub high_watermark: u64,
    /// The current leader, if any.
    pub leader: Option<NodeId>,
    /// The leader's epoch.
    pub epoch: u32,
    /// The log end offset when this replica became leader.
    pub epoch_start_offset: u64,
    /// The in-sync replicas.
    pub isr: VecSet<NodeId>,
    /// The ISR proposed to the controller, with each broker's incarnation.
    pub proposed_isr: Option<Vec<(NodeId, u32)>>,
    /// The progress of each follower (leader only).
    pub followers: VecMap<NodeId, Follower>,
    /// Producer state by producer ID (leader only).
    pub producers: VecMap<u32, ProducerState>,
    /// The fetches waiting for new records, as offsets by requester.
    pub pending_fetches: VecMap<NodeId, u64>,
    /// The responses to send once an offset commits, as `(offset, recipient, response)`.
    pub pending_acks: Vec<(u64, NodeId, Message)>,
}

/// A broker's partition replicas and its registration with the controller.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Broker {
    /// The boot count, or 0 after a restart with an empty disk, until the controller reports the last one.
    pub incarnation: u32,
    /// The metadata version; 0 until the controller first responds.
    pub version: u32,
    /// The replicas, by partition.
    pub replicas: Vec<Replica>,
    /// Whether this broker has already rejected `Params::rejected_value`, which it does only once per boot.
    pub has_refused: bool,
}

impl Replica {
    /// Returns the last stable offset, before which no transaction is open.
    pub fn last_stable_offset(&self) -> u64 {
        let open = self.producers.values().filter_map(|producer| producer.open);
        open.fold(self.high_watermark, u64::min)
    }

    /// Returns whether the record belongs to an aborted transaction.
    pub fn is_aborted(&self, offset: u64, record: &Record) -> bool {
        self.log.transaction_marker(offset, record).is_some_and(|marker| marker.kind == RecordKind::Abort)
    }

    fn append(&mut self, record: Record) -> u64 {
        let offset = self.log.push(Record { epoch: self.epoch, ..record });
        self.update_producer_state(offset, &record);
        offset
    }

    fn update_producer_state(&mut self, offset: u64, record: &Record) {
        if record.producer == 0 {
            return;
        }
        let mut producer = self.producers.get(&record.producer).copied().unwrap_or_default();
        if record.producer_epoch > producer.epoch {
            producer.epoch = record.producer_epoch;
            producer.next = 0;
        }
        match record.kind {
            RecordKind::Plain => producer.next = record.sequence + 1,
            RecordKind::Transactional => {
                producer.next = record.sequence + 1;
                producer.open = producer.open.or(Some(offset));
            }
            RecordKind::Commit | RecordKind::Abort => {
                producer.open = None;
                producer.ended = record.sequence;
            }
        }
        self.producers.insert(record.producer, producer);
    }

    /// Validates a record's producer epoch and sequence number. Returns the response for a duplicate or
    /// invalid record, or `None` if it should be appended.
    fn check_sequence(&self, record: &Record) -> Option<ProduceResult> {
        let producer = self.producers.get(&record.producer).copied().unwrap_or_default();
        let next = if record.producer_epoch > producer.epoch { 0 } else { producer.next };
        if record.producer == 0 || (record.producer_epoch >= producer.epoch && record.sequence == next) {
            None
        } else if record.producer_epoch < producer.epoch {
            Some(ProduceResult::InvalidProducerEpoch)
        } else if record.sequence > next {
            Some(ProduceResult::OutOfOrderSequence)
        } else {
            let is_match = |stored: &Record| stored.is_data() && stored.stamp == record.stamp;
            self.log
                .iter_from(0)
                .rev()
                .find(|(_, stored)| is_match(stored))
                .map(|(offset, _)| ProduceResult::Stored(offset))
        }
    }

    /// Computes the high watermark over both the current and the proposed ISR.
    fn compute_high_watermark(&self, id: NodeId, params: &Params) -> u64 {
        if params.is_enabled(Rule::EligibleLeader) && self.isr.len() < params.min_isr() {
            return self.high_watermark;
        }
        let proposed = self.proposed_isr.iter().flatten().map(|(broker, _)| broker);
        let others = self.isr.iter().chain(proposed).filter(|broker| **broker != id);
        let ends = others.map(|broker| self.followers.get(broker).map_or(0, |follower| follower.end));
        ends.fold(self.log.end(), u64::min).max(self.high_watermark)
    }
}

impl Broker {
    pub(super) fn boot(stable: Stable, fx: &mut NodeEffects<'_>) -> Self {
        let (incarnation, mut logs) = match stable {
            Stable::Broker { incarnation, logs } => (incarnation, logs),
            _ => (0, Vec::new()),
        };
        logs.resize(usize::from(fx.params().partitions), (Log::default(), 0));
        let replicas = logs.into_iter().map(|(log, high_watermark)| Replica {
            log,
            high_watermark,
            ..Replica::default()
        });
        let mut broker = Self {
            // Counting from 1 again could hide the restart, and with it the loss of records.
            incarnation: if incarnation == 0 && fx.is_restart() { 0 } else { incarnation + 1 },
            version: 0,
            replicas: replicas.collect(),
            has_refused: false,
        };
        fx.persist_forced(broker.stable());
        broker.send_heartbeat(fx);
        broker
    }

    fn stable(&self) -> Stable {
        let logs = self.replicas.iter().map(|replica| (replica.log.clone(), replica.high_watermark));
        Stable::Broker { incarnation: self.incarnation, logs: logs.collect() }
    }

    /// Writes the logs to the page cache, flushing them if configured to.
    fn persist(&self, fx: &mut NodeEffects<'_>) {
        fx.persist(self.stable(), fx.params().flushes);
    }

    fn leaders(&self) -> Leaders {
        self.replicas.iter().map(|replica| (replica.leader, replica.epoch)).collect()
    }

    /// Returns the replica of `partition` if this broker leads it.
    fn leader_replica(&mut self, partition: TopicPartition, id: NodeId) -> Option<&mut Replica> {
        self.replicas.get_mut(usize::from(partition)).filter(|replica| replica.leader == Some(id))
    }

    pub(super) fn handle(&mut self, input: Input<Queue>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Timer(Timer::Heartbeat) => self.send_heartbeat(fx),
            Input::Message {
                body: Message::PartitionChange { incarnation, version, partitions }, ..
            } => {
                if self.incarnation == 0 || incarnation > self.incarnation {
                    // The disk was wiped, which reset the incarnation.
                    self.incarnation = incarnation + 1;
                    fx.persist_forced(self.stable());
                } else if incarnation == self.incarnation && version > self.version {
                    self.version = version;
                    let partition_ids = fx.params().all_partitions();
                    partition_ids.zip(partitions).for_each(|(partition_id, partition)| {
                        self.apply_metadata(partition_id, partition, fx);
                    });
                }
            }
            Input::Command { op, .. } => fx.reply(op, Reply::WrongRole),
            // Leadership is unknown until the controller responds.
            _ if self.version == 0 => {}
            Input::Timer(Timer::Fetch(partition)) => self.send_fetch(partition, fx),
            Input::Timer(Timer::Lag(partition, follower)) => self.on_lag_timeout(partition, follower, fx),
            Input::Timer(_) => {}
            Input::Message { from, body } => self.on_message(from, body, fx),
        }
    }

    fn on_message(&mut self, from: NodeId, body: Message, fx: &mut NodeEffects<'_>) {
        match body {
            Message::Metadata => fx.send(from, Message::MetadataResponse { leaders: self.leaders() }),
            Message::Produce { partition, record, is_first } => {
                self.on_produce(from, partition, record, is_first, fx);
            }
            Message::WriteTxnMarkers { partition, marker } => self.on_txn_marker(from, partition, marker, fx),
            Message::Fetch { partition, offset, .. } if from.is_client() => {
                self.on_consumer_fetch(from, partition, offset, fx);
            }
            Message::Fetch { partition, epoch, offset, last_epoch, incarnation } => {
                self.on_follower_fetch(from, partition, epoch, (offset, last_epoch, incarnation), fx);
            }
            Message::FetchResponse {
                partition, epoch, offset, records, high_watermark, diverging, ..
            } => {
                self.on_fetch_response(partition, epoch, offset, &records, high_watermark, diverging, fx);
            }
            _ => {}
        }
    }

    fn send_heartbeat(&mut self, fx: &mut NodeEffects<'_>) {
        let (incarnation, version) = (self.incarnation, self.version);
        let body = match version {
            0 => Message::BrokerRegistration { incarnation },
            version => Message::BrokerHeartbeat { incarnation, version },
        };
        fx.send(fx.params().controller(), body);
        // Retry ISR proposals in case they were lost.
        let partition_ids = fx.params().all_partitions();
        partition_ids
            .zip(&self.replicas)
            .for_each(|(partition_id, replica)| replica.send_isr_proposal(partition_id, version, fx));
        fx.set_timer(Timer::Heartbeat, fx.params().heartbeat_us);
    }

    /// Applies the controller's metadata for one partition.
    fn apply_metadata(
        &mut self,
        partition_id: TopicPartition,
        partition: Partition,
        fx: &mut NodeEffects<'_>,
    ) {
        let Some(replica) = self.replicas.get_mut(usize::from(partition_id)) else { return };
        replica.isr = partition.isr;
        replica.proposed_isr = None;
        if partition.epoch > replica.epoch {
            replica.leader = partition.leader;
            replica.epoch = partition.epoch;
            replica.followers = VecMap::new();
            replica.producers = VecMap::new();
            replica.pending_fetches.clear();
            replica.pending_acks.clear();
            if partition.leader == Some(fx.id()) {
                replica.epoch_start_offset = replica.log.end();
                let log = replica.log.clone();
                log.iter_from(0).for_each(|(offset, record)| replica.update_producer_state(offset, record));
                fx.cancel_timer(Timer::Fetch(partition_id));
                fx.note(Note::BecameLeader { partition: partition_id, epoch: partition.epoch });
            } else {
                self.send_fetch(partition_id, fx);
            }
        }
        self.advance(partition_id, None, fx);
    }

    // Follower

    fn send_fetch(&mut self, partition: TopicPartition, fx: &mut NodeEffects<'_>) {
        let Some(replica) = self.replicas.get(usize::from(partition)) else { return };
        let Some(leader) = replica.leader.filter(|leader| *leader != fx.id()) else { return };
        let (epoch, offset, last_epoch) = (replica.epoch, replica.log.end(), replica.log.last_epoch());
        let incarnation = self.incarnation;
        fx.send(leader, Message::Fetch { partition, epoch, offset, last_epoch, incarnation });
        fx.set_timer(Timer::Fetch(partition), fx.params().fetch_us);
    }

    #[expect(clippy::too_many_arguments, reason = "the arguments are the fields of one message")]
    fn on_fetch_response(
        &mut self,
        partition: TopicPartition,
        epoch: u32,
        offset: u64,
        records: &[(u64, Record)],
        high_watermark: u64,
        diverging: Option<(u32, u64)>,
        fx: &mut NodeEffects<'_>,
    ) {
        let Some(replica) = self.replicas.get_mut(usize::from(partition)) else { return };
        let end = replica.log.end();
        if epoch != replica.epoch || replica.leader == Some(fx.id()) || offset != end {
            return;
        }
        if let Some((epoch, leader_end)) = diverging {
            let from = replica.log.end_offset_for_epoch(epoch).1.min(leader_end);
            replica.log.truncate(from);
            fx.note(Note::Truncated { partition, offset: from, count: end - from });
        }
        for (_, record) in records {
            replica.log.push(*record);
        }
        replica.high_watermark = replica.high_watermark.max(high_watermark).min(replica.log.end());
        if diverging.is_some() || !records.is_empty() {
            self.persist(fx);
        }
        self.send_fetch(partition, fx);
    }

    // Leader

    fn on_produce(
        &mut self,
        from: NodeId,
        partition: TopicPartition,
        record: Record,
        is_first: bool,
        fx: &mut NodeEffects<'_>,
    ) {
        let (id, params, leaders) = (fx.id(), fx.params(), self.leaders());
        let should_reject =
            !self.has_refused && params.rejected_value > 0 && record.value == params.rejected_value;
        let Some(replica) = self.leader_replica(partition, id) else {
            return fx.send(from, Message::MetadataResponse { leaders });
        };
        let (stamp, epoch, client, value) = (record.stamp, replica.epoch, from, record.value);
        let response = |result| Message::ProduceResponse { partition, stamp, epoch, result };
        if should_reject {
            self.has_refused = true;
            return fx.send(from, response(ProduceResult::KafkaStorageError));
        }
        let is_acks_all = params.acks == Acks::All;
        if is_acks_all && params.is_enabled(Rule::MinIsr) && replica.isr.len() < params.min_isr() {
            fx.note(Note::NotEnoughReplicas { client, value, in_sync: replica.isr.len() as u64 });
            return fx.send(from, response(ProduceResult::NotEnoughReplicas));
        }
        let checked = replica.check_sequence(&record);
        let offset = match checked {
            None => replica.append(record),
            Some(ProduceResult::Stored(offset)) => {
                fx.note(Note::Duplicate { client, value, offset });
                offset
            }
            Some(ProduceResult::OutOfOrderSequence) if is_first => {
                return fx.send(from, response(ProduceResult::UnknownProducerId));
            }
            Some(result) => {
                if result == ProduceResult::InvalidProducerEpoch {
                    fx.note(Note::Stale { client, value });
                }
                return fx.send(from, response(result));
            }
        };
        if is_acks_all {
            replica.pending_acks.push((offset, from, response(ProduceResult::Stored(offset))));
        }
        if checked.is_none() {
            self.persist(fx);
        }
        if params.acks == Acks::One {
            fx.send(from, response(ProduceResult::Stored(offset)));
        }
        self.advance(partition, None, fx);
    }

    /// Appends a transaction marker, ignoring duplicates.
    fn on_txn_marker(
        &mut self,
        from: NodeId,
        partition: TopicPartition,
        marker: Record,
        fx: &mut NodeEffects<'_>,
    ) {
        let Some(replica) = self.leader_replica(partition, fx.id()) else { return };
        let (client, sequence) = (marker.client, marker.sequence);
        let response = Message::WriteTxnMarkersResponse { partition, client, sequence };
        let ended = replica.producers.get(&marker.producer).map_or(0, |producer| producer.ended);
        if ended < sequence {
            replica.append(marker);
        }
        let is_match = |(_, record): &(u64, &Record)| {
            !record.is_data() && (record.producer, record.sequence) == (marker.producer, sequence)
        };
        let Some((offset, _)) = replica.log.iter_from(0).rev().find(is_match) else { return };
        replica.pending_acks.push((offset, from, response));
        if ended < sequence {
            self.persist(fx);
        }
        self.advance(partition, None, fx);
    }

    /// Handles a follower's fetch, whose offset acknowledges all earlier records.
    fn on_follower_fetch(
        &mut self,
        from: NodeId,
        partition: TopicPartition,
        epoch: u32,
        (offset, last_epoch, incarnation): (u64, u32, u32),
        fx: &mut NodeEffects<'_>,
    ) {
        let (params, version, id, own) = (fx.params(), self.version, fx.id(), self.incarnation);
        let Some(replica) = self.leader_replica(partition, id).filter(|replica| replica.epoch == epoch)
        else {
            return;
        };
        let (matched_epoch, end) = replica.log.end_offset_for_epoch(last_epoch);
        if params.is_enabled(Rule::TruncateByEpoch) && (matched_epoch != last_epoch || end < offset) {
            let body = Message::FetchResponse {
                partition,
                epoch,
                offset,
                end: offset,
                records: Vec::new(),
                high_watermark: replica.high_watermark,
                diverging: Some((matched_epoch, end)),
            };
            return fx.send(from, body);
        }
        let mut follower = replica.followers.get(&from).copied().unwrap_or_default();
        if incarnation < follower.incarnation {
            return;
        }
        if incarnation > follower.incarnation {
            // A restart does not reset the lag deadline.
            follower =
                Follower { incarnation, catch_up_offset: follower.catch_up_offset, ..Follower::default() };
        }
        follower.end = follower.end.max(offset);
        if follower.catch_up_offset.is_some_and(|target| follower.end >= target) {
            let is_behind = follower.end < replica.log.end();
            follower.catch_up_offset = is_behind.then(|| replica.log.end());
            match is_behind {
                true => fx.set_timer(Timer::Lag(partition, from), params.lag_us),
                false => fx.cancel_timer(Timer::Lag(partition, from)),
            }
        }
        replica.followers.insert(from, follower);
        replica.pending_fetches.insert(from, offset);
        let is_caught_up = follower.end >= replica.high_watermark.max(replica.epoch_start_offset);
        if is_caught_up && !replica.isr.contains(&from) && replica.proposed_isr.is_none() {
            let isr = replica.isr.iter().copied().chain([from]);
            replica.proposed_isr = Some(replica.with_incarnations(isr, (id, own)));
            replica.send_isr_proposal(partition, version, fx);
        }
        self.advance(partition, Some(from), fx);
    }

    /// Proposes removing a follower from the ISR after its lag timer expires.
    fn on_lag_timeout(&mut self, partition: TopicPartition, follower: NodeId, fx: &mut NodeEffects<'_>) {
        let (version, own) = (self.version, (fx.id(), self.incarnation));
        let Some(replica) = self.leader_replica(partition, fx.id()) else { return };
        if !replica.isr.contains(&follower) {
            return replica.followers.get_mut(&follower).map_or((), |it| it.catch_up_offset = None);
        }
        if fx.params().is_enabled(Rule::IsrShrinks) && replica.proposed_isr.is_none() {
            let isr = replica.isr.iter().copied().filter(|broker| *broker != follower);
            replica.proposed_isr = Some(replica.with_incarnations(isr, own));
            replica.send_isr_proposal(partition, version, fx);
        }
        fx.set_timer(Timer::Lag(partition, follower), fx.params().heartbeat_us);
    }

    fn on_consumer_fetch(
        &mut self,
        from: NodeId,
        partition: TopicPartition,
        offset: u64,
        fx: &mut NodeEffects<'_>,
    ) {
        let leaders = self.leaders();
        match self.leader_replica(partition, fx.id()) {
            Some(replica) => {
                replica.pending_fetches.insert(from, offset);
                self.advance(partition, Some(from), fx);
            }
            None => fx.send(from, Message::MetadataResponse { leaders }),
        }
    }

    /// Advances the high watermark, sends due acknowledgements and serves pending fetches. The follower
    /// `requester` gets a response even if only the high watermark has changed.
    fn advance(&mut self, partition: TopicPartition, requester: Option<NodeId>, fx: &mut NodeEffects<'_>) {
        let (id, params) = (fx.id(), fx.params());
        let Some(replica) = self.leader_replica(partition, id) else { return };
        let high_watermark = replica.compute_high_watermark(id, params);
        if high_watermark > replica.high_watermark {
            replica.high_watermark = high_watermark;
            fx.note(Note::Committed { partition, high_watermark });
        }
        let has_min_isr = !params.is_enabled(Rule::MinIsr) || replica.isr.len() >= params.min_isr();
        for (offset, to, mut body) in std::mem::take(&mut replica.pending_acks) {
            if offset >= high_watermark {
                replica.pending_acks.push((offset, to, body));
                continue;
            }
            if let Message::ProduceResponse { result, .. } = &mut body
                && !has_min_isr
            {
                *result = ProduceResult::NotEnoughReplicas;
            }
            fx.send(to, body);
        }
        for (to, offset) in &std::mem::take(&mut replica.pending_fetches) {
            if let Some(body) =
                replica.fetch_response(partition, *to, *offset, requester == Some(*to), params)
            {
                fx.send(*to, body);
            } else {
                replica.pending_fetches.insert(*to, *offset);
            }
        }
        // Start a lag timer for each follower that has fallen behind.
        let end = replica.log.end();
        for broker in replica.isr.iter().filter(|broker| **broker != id) {
            let mut follower = replica.followers.get(broker).copied().unwrap_or_default();
            if follower.catch_up_offset.is_none() && follower.end < end {
                follower.catch_up_offset = Some(end);
                replica.followers.insert(*broker, follower);
                fx.set_timer(Timer::Lag(partition, *broker), params.lag_us);
            }
        }
    }
}

impl Replica {
    /// Builds the response to a fetch, or returns `None` if there is nothing new.
    fn fetch_response(
        &mut self,
        partition: TopicPartition,
        to: NodeId,
        offset: u64,
        is_requester: bool,
        params: &Params,
    ) -> Option<Message> {
        let log_end = self.log.end();
        let bound = match to.is_client() {
            false => log_end,
            true if !params.is_enabled(Rule::HighWatermark) => log_end,
            true if params.read_committed => self.last_stable_offset(),
            true => self.high_watermark,
        };
        // A consumer past the log end has read records that have since been lost.
        let diverging = (offset > log_end).then_some((self.epoch, log_end));
        let max_records = if to.is_client() { MAX_POLL_RECORDS } else { MAX_REPLICA_RECORDS };
        let end = bound.min(offset.saturating_add(max_records as u64)).max(offset);
        if let Some(follower) = self.followers.get_mut(&to) {
            if offset >= end && !(is_requester && follower.sent_high_watermark < self.high_watermark) {
                return None;
            }
            follower.sent_high_watermark = self.high_watermark;
        } else if offset >= end && diverging.is_none() {
            return None;
        }
        let is_included = |(at, record): &(u64, &Record)| {
            let is_visible = record.is_data() && !(params.read_committed && self.is_aborted(*at, record));
            *at < end && (!to.is_client() || is_visible)
        };
        let records = self.log.iter_from(offset).take(max_records).filter(is_included);
        Some(Message::FetchResponse {
            partition,
            epoch: self.epoch,
            offset,
            end,
            records: records.map(|(at, record)| (at, *record)).collect(),
            high_watermark: self.high_watermark,
            diverging,
        })
    }

    fn with_incarnations(&self, isr: impl Iterator<Item = NodeId>, own: (NodeId, u32)) -> Vec<(NodeId, u32)> {
        let incarnation_of = |broker| self.followers.get(&broker).map_or(0, |follower| follower.incarnation);
        isr.map(|broker| if broker == own.0 { own } else { (broker, incarnation_of(broker)) }).collect()
    }

    fn send_isr_proposal(&self, partition: TopicPartition, version: u32, fx: &mut NodeEffects<'_>) {
        if let Some(isr) = self.proposed_isr.clone().filter(|_| self.leader == Some(fx.id())) {
            let body = Message::AlterPartition { partition, epoch: self.epoch, version, isr };
            fx.send(fx.params().controller(), body);
        }
    }
}
