//! The data server. As primary it appends, flushes, replicates and acknowledges writes; as standby it
//! receives, flushes and applies them.

use faultscope_core::collections::VecMap;
use faultscope_core::{Input, NodeId};
use serde::Serialize;

use super::log::{Log, Position, Record, Write};
use super::message::{Message, Reply, Timer};
use super::note::Note;
use super::{ConfirmLevel, NodeEffects, Replication, ReplicationMode, Rule, Stable};

/// The maximum number of records per `Replicate` message.
const MAX_BATCH_RECORDS: usize = 32;

/// A client's latest applied write.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct LatestClientWrite {
    /// The write's ID.
    pub write: Write,
    /// The LSN of the write.
    pub lsn: u64,
}

/// The primary's view of a standby's progress.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct StandbyProgress {
    /// Whether the standby has responded in this epoch.
    pub is_known: bool,
    /// The last LSN sent to the standby.
    pub sent: u64,
    /// The last LSN that the standby has received.
    pub written: u64,
    /// The last LSN flushed to disk.
    pub flushed: u64,
    /// The last LSN visible to reads.
    pub applied: u64,
}

impl StandbyProgress {
    /// Returns whether the primary still awaits an acknowledgement of `end`, at any level up to `confirm`. Such an
    /// acknowledgement may have been lost, and the standby repeats it only in response to another message.
    fn is_behind(&self, end: u64, confirm: ConfirmLevel) -> bool {
        !self.is_known || self.written < end || confirm == ConfirmLevel::Applied && self.applied < end
    }
}

/// State that exists only while a server is primary.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct PrimaryState {
    /// The first LSN of the current epoch.
    pub epoch_start_lsn: u64,
    /// The progress of each standby.
    pub standbys: VecMap<NodeId, StandbyProgress>,
    /// The writes awaiting confirmation, oldest first, with their clients.
    pub waiting: Vec<(NodeId, LatestClientWrite)>,
    /// Whether the primary has fallen back to asynchronous replication.
    pub is_degraded: bool,
}

/// A server's state.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Server {
    /// The highest epoch seen (durable).
    pub epoch: u32,
    /// The primary of that epoch, if known (durable).
    pub primary: Option<NodeId>,
    /// The log (durable).
    pub log: Log,
    /// The LSN up to which a standby's log is known to match the primary's.
    pub written: u64,
    /// The last applied LSN.
    pub applied: u64,
    /// The state visible to reads, by client.
    pub rows: VecMap<NodeId, LatestClientWrite>,
    /// The primary's state, or `None` on a standby.
    pub leading: Option<PrimaryState>,
    /// Whether a snapshot request is outstanding.
    pub awaits_copy: bool,
    /// Whether the standby has presumed the primary dead and stopped pulling snapshots.
    pub has_stopped_replication: bool,
}

impl Server {
    pub(super) fn boot(stable: Stable, fx: &mut NodeEffects<'_>) -> Self {
        let is_new = stable.epoch == 0;
        let mut server = Self {
            epoch: stable.epoch.max(1),
            primary: if is_new { fx.params().servers().next() } else { stable.primary },
            log: stable.log,
            written: 0,
            applied: 0,
            rows: VecMap::new(),
            leading: None,
            awaits_copy: false,
            has_stopped_replication: false,
        };
        server.apply(u64::MAX);
        if server.primary == Some(fx.id()) {
            server.become_primary(fx);
        } else {
            server.schedule_pull(fx);
        }
        server
    }

    pub(super) fn handle(&mut self, input: Input<Replication>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Message { from, body } => self.on_message(from, body, fx),
            Input::Timer(Timer::Apply) => self.apply_next(fx),
            Input::Timer(Timer::Resend) => self.resend(fx),
            Input::Timer(Timer::Degrade) => self.degrade(fx),
            Input::Timer(Timer::Pull) => self.pull(fx),
            Input::Timer(_) => {}
            Input::Command { op, .. } => fx.reply(op, Reply::WrongRole),
        }
    }

    fn on_message(&mut self, from: NodeId, body: Message, fx: &mut NodeEffects<'_>) {
        match body {
            Message::Write { write } => self.on_write(from, write, fx),
            Message::Cancel { write } => self.cancel(write, fx),
            Message::Read { op } => {
                let write = self.rows.get(&from).map(|row| row.write);
                fx.send(from, Message::Row { op, write });
            }
            Message::Replicate { epoch, prev, records } => self.on_replicate(from, epoch, prev, &records, fx),
            Message::Ack { epoch, written, flushed, applied } if epoch == self.epoch => {
                let reported = StandbyProgress { is_known: true, sent: written, written, flushed, applied };
                self.on_ack(from, reported, fx);
            }
            Message::Missing { epoch, last } if epoch == self.epoch => self.on_missing(from, last, fx),
            Message::Pull if self.leading.is_some() => {
                let records = self.log.records_after(0, usize::MAX);
                fx.send(from, Message::Copy { epoch: self.epoch, records });
            }
            Message::Copy { epoch, records } if self.accept_primary(from, epoch, fx) => {
                self.install_snapshot(&records, fx);
            }
            Message::Ping { epoch } if self.leading.is_some() && epoch == self.epoch => {
                fx.send(from, Message::Pong { epoch });
            }
            Message::Ask { epoch } => self.report_position(from, epoch, fx),
            Message::Promote { epoch } if epoch == self.epoch => self.promote(from, fx),
            Message::Follow { epoch, primary }
                if epoch > self.epoch
                    || epoch == self.epoch && primary.is_some() && primary != self.primary =>
            {
                self.follow(epoch, primary, fx);
            }
            Message::Follow { epoch, primary }
                if epoch < self.epoch
                    && primary == Some(from)
                    && fx.params().mode == ReplicationMode::Pull =>
            {
                fx.send(from, Message::Follow { epoch: self.epoch, primary: self.primary });
            }
            _ => {}
        }
    }

    fn persist(&self, is_forced: bool, fx: &mut NodeEffects<'_>) {
        let (epoch, primary, log) = (self.epoch, self.primary, self.log.clone());
        fx.persist(Stable { epoch, primary, log, serial: 0 }, is_forced);
    }

    // Primary

    /// Initialises primary state after a promotion or restart, with every standby's progress unknown.
    fn become_primary(&mut self, fx: &mut NodeEffects<'_>) {
        let current_epoch = self.log.iter().rev().take_while(|(_, record)| record.epoch == self.epoch);
        let epoch_start_lsn = current_epoch.last().map_or(0, |(lsn, _)| lsn);
        let sent = StandbyProgress { sent: self.log.end(), ..StandbyProgress::default() };
        let others = fx.params().servers().filter(|&server| server != fx.id());
        let standbys = others.map(|standby| (standby, sent)).collect();
        self.leading =
            Some(PrimaryState { epoch_start_lsn, standbys, waiting: Vec::new(), is_degraded: false });
        self.schedule_resend(fx);
    }

    fn on_write(&mut self, client: NodeId, write: Write, fx: &mut NodeEffects<'_>) {
        let Some(leading) = &self.leading else {
            return fx.send(client, Message::Follow { epoch: self.epoch, primary: self.primary });
        };
        // While the first attempt waits, it holds the row lock, so a retry cannot overtake it.
        let is_waiting = leading.waiting.iter().any(|(_, row)| row.write == write);
        if is_waiting && fx.params().mode == ReplicationMode::Pull {
            // Without a stream, a standby that missed a failover would never pull from the new primary, and a
            // deposed primary would never learn why its standbys are silent.
            for (&standby, _) in
                leading.standbys.iter().filter(|(_, progress)| progress.written < self.log.end())
            {
                fx.send(standby, Message::Follow { epoch: self.epoch, primary: self.primary });
            }
        }
        let row = match self.rows.get(&client).copied() {
            // A delayed duplicate of an earlier write.
            Some(row) if row.write > write => return,
            // Deliberately flawed: the retry changes nothing, so it is acknowledged without waiting for standbys.
            Some(row) if row.write == write && !is_waiting && !fx.params().is_enabled(Rule::RetryWaits) => {
                fx.note(Note::AlreadyStored { write });
                return fx.send(client, Message::Written { write, is_local: false });
            }
            // A retry of the latest write.
            Some(row) if row.write == write => row,
            _ => {
                self.append(Some(write), fx);
                LatestClientWrite { write, lsn: self.log.end() }
            }
        };
        let Some(leading) = &mut self.leading else { return };
        if leading.waiting.is_empty() && !leading.is_degraded && !fx.params().is_enabled(Rule::KeepWaiting) {
            fx.set_timer(Timer::Degrade, fx.params().degrade_us);
        }
        leading.waiting.retain(|(other, _)| *other != client);
        leading.waiting.push((client, row));
        self.ack_confirmed_writes(fx);
    }

    /// Appends a record, flushing it before replication so that a restart cannot lose a record that standbys
    /// have.
    fn append(&mut self, write: Option<Write>, fx: &mut NodeEffects<'_>) {
        self.log.insert(self.log.end() + 1, Record { epoch: self.epoch, write });
        self.apply(u64::MAX);
        self.persist(fx.params().is_enabled(Rule::FlushFirst), fx);
        let standbys = self.leading.iter().flat_map(|leading| leading.standbys.keys().copied());
        for standby in standbys.collect::<Vec<_>>() {
            self.send_records(standby, fx);
        }
        self.schedule_resend(fx);
    }

    /// Sends the next batch of unsent records to a standby.
    fn send_records(&mut self, standby: NodeId, fx: &mut NodeEffects<'_>) {
        if fx.params().mode == ReplicationMode::Pull {
            return;
        }
        let Some(progress) = self.leading.as_mut().and_then(|leading| leading.standbys.get_mut(&standby))
        else {
            return;
        };
        let prev = self.log.position_at(progress.sent);
        let records = self.log.records_after(progress.sent, MAX_BATCH_RECORDS);
        progress.sent += records.len() as u64;
        fx.send(standby, Message::Replicate { epoch: self.epoch, prev, records });
    }

    /// Starts the retransmission timer if any standby is behind.
    fn schedule_resend(&self, fx: &mut NodeEffects<'_>) {
        if fx.params().mode == ReplicationMode::Pull {
            return;
        }
        let end = self.log.end();
        let is_behind = |progress: &StandbyProgress| progress.is_behind(end, fx.params().confirm);
        if self.leading.iter().any(|leading| leading.standbys.values().any(is_behind)) {
            fx.set_timer(Timer::Resend, fx.params().resend_us);
        }
    }

    fn resend(&mut self, fx: &mut NodeEffects<'_>) {
        let Some(leading) = self.leading.as_mut().filter(|_| fx.params().is_enabled(Rule::Resend)) else {
            return;
        };
        let end = self.log.end();
        let mut lagging = Vec::new();
        for (&standby, progress) in &mut leading.standbys {
            if progress.is_behind(end, fx.params().confirm) {
                progress.sent = if progress.is_known { progress.written } else { end };
                lagging.push(standby);
            }
        }
        for standby in lagging {
            self.send_records(standby, fx);
            fx.note(Note::Resent { standby });
        }
        self.schedule_resend(fx);
    }

    fn on_ack(&mut self, from: NodeId, reported: StandbyProgress, fx: &mut NodeEffects<'_>) {
        let Some(progress) = self.leading.as_mut().and_then(|leading| leading.standbys.get_mut(&from)) else {
            return;
        };
        *progress = StandbyProgress {
            is_known: true,
            sent: progress.sent.max(reported.sent),
            written: progress.written.max(reported.written),
            flushed: progress.flushed.max(reported.flushed),
            applied: progress.applied.max(reported.applied),
        };
        if progress.sent < self.log.end() {
            self.send_records(from, fx);
        }
        self.ack_confirmed_writes(fx);
    }

    /// Resumes replication from the last record that the standby's log may share with the primary's.
    fn on_missing(&mut self, from: NodeId, last: Position, fx: &mut NodeEffects<'_>) {
        let common = self.log.last_possible_match(last);
        let Some(progress) = self.leading.as_mut().and_then(|leading| leading.standbys.get_mut(&from)) else {
            return;
        };
        progress.sent = common;
        self.send_records(from, fx);
    }

    /// Acknowledges every write that enough standbys have confirmed. A write from an earlier epoch also needs
    /// a confirmed record of this epoch, or a newer log without it could still win a failover.
    fn ack_confirmed_writes(&mut self, fx: &mut NodeEffects<'_>) {
        let (params, end) = (fx.params(), self.log.end());
        let Some(leading) = &mut self.leading else { return };
        let candidates = usize::from(params.sync_candidates).min(leading.standbys.len());
        let needed = usize::from(params.wait_for).min(candidates);
        let confirmed_lsn = |progress: &StandbyProgress| match params.confirm {
            ConfirmLevel::Written => progress.written,
            ConfirmLevel::Flushed => progress.flushed,
            ConfirmLevel::Applied => progress.applied,
        };
        let standbys = || leading.standbys.values().take(candidates);
        let count = |lsn: u64| standbys().filter(|progress| confirmed_lsn(progress) >= lsn).count();
        if leading.is_degraded && count(end) >= needed {
            leading.is_degraded = false;
            fx.note(Note::Recovered);
        }
        let (done, waiting): (Vec<_>, Vec<_>) = std::mem::take(&mut leading.waiting)
            .into_iter()
            .map(|(client, row)| (client, row, count(row.lsn.max(leading.epoch_start_lsn))))
            .partition(|(.., standbys)| leading.is_degraded || *standbys >= needed);
        leading.waiting = waiting.into_iter().map(|(client, row, _)| (client, row)).collect();
        if leading.waiting.is_empty() {
            fx.cancel_timer(Timer::Degrade);
        }
        for (client, LatestClientWrite { write, .. }, standbys) in done {
            fx.note(Note::Acknowledged { write, standbys: standbys as u64 });
            fx.send(client, Message::Written { write, is_local: false });
        }
    }

    /// Falls back to asynchronous replication after the semi-synchronous timeout.
    fn degrade(&mut self, fx: &mut NodeEffects<'_>) {
        let Some(leading) = &mut self.leading else { return };
        leading.is_degraded = true;
        fx.note(Note::Degraded { waiting: leading.waiting.len() as u64 });
        self.ack_confirmed_writes(fx);
    }

    fn cancel(&mut self, write: Write, fx: &mut NodeEffects<'_>) {
        let Some(leading) = &mut self.leading else { return };
        let Some(index) = leading.waiting.iter().position(|(_, row)| row.write == write) else { return };
        let (client, _) = leading.waiting.remove(index);
        fx.note(Note::DoneHere { write });
        fx.send(client, Message::Written { write, is_local: true });
    }

    // Standby

    /// Returns whether `from` is the current primary, first adopting a newer epoch or notifying a stale
    /// sender.
    fn accept_primary(&mut self, from: NodeId, epoch: u32, fx: &mut NodeEffects<'_>) -> bool {
        if epoch < self.epoch {
            fx.send(from, Message::Follow { epoch: self.epoch, primary: self.primary });
        } else if epoch > self.epoch || self.primary.is_none() {
            self.follow(epoch, Some(from), fx);
        }
        epoch == self.epoch && self.primary == Some(from)
    }

    fn on_replicate(
        &mut self,
        from: NodeId,
        epoch: u32,
        prev: Position,
        records: &[Record],
        fx: &mut NodeEffects<'_>,
    ) {
        if !self.accept_primary(from, epoch, fx) {
            return;
        }
        if self.log.position_at(prev.lsn) != prev && fx.params().is_enabled(Rule::InOrder) {
            fx.note(Note::Refused { prev });
            let last = self.log.position_at(self.log.last_possible_match(prev));
            return fx.send(from, Message::Missing { epoch, last });
        }
        let is_idle = self.applied >= self.log.end();
        let mut is_changed = false;
        for (lsn, &record) in (prev.lsn + 1..).zip(records) {
            if self.log.position_at(lsn).epoch != record.epoch {
                self.rewind(lsn - 1, fx);
                self.log.insert(lsn, record);
                is_changed = true;
            }
        }
        let flushed = self.written;
        self.written = self.written.max(prev.lsn + records.len() as u64);
        if is_changed {
            if fx.params().confirm == ConfirmLevel::Written {
                self.send_ack(flushed, fx);
            }
            self.persist(true, fx);
            if is_idle {
                schedule_apply(fx);
            }
        }
        self.send_ack(self.written, fx);
    }

    fn send_ack(&self, flushed: u64, fx: &mut NodeEffects<'_>) {
        let Some(primary) = self.primary else { return };
        let (epoch, written, applied) = (self.epoch, self.written, self.applied.min(flushed));
        fx.send(primary, Message::Ack { epoch, written, flushed, applied });
    }

    /// Truncates the log after `lsn`, undoing any removed records that were applied.
    fn rewind(&mut self, lsn: u64, fx: &mut NodeEffects<'_>) {
        let records = self.log.end().saturating_sub(lsn);
        let Some(primary) = self.primary.filter(|_| records > 0) else { return };
        self.log.truncate(lsn);
        if self.applied > lsn {
            self.applied = 0;
            self.rows = VecMap::new();
            self.apply(lsn);
        }
        fx.note(Note::Rewound { records, primary });
    }

    /// Applies the log up to `lsn`.
    fn apply(&mut self, lsn: u64) {
        let last = self.log.end().min(lsn);
        for lsn in self.applied + 1..=last {
            if let Some(write) = self.log.get(lsn).and_then(|record| record.write) {
                self.rows.insert(write.client, LatestClientWrite { write, lsn });
            }
        }
        self.applied = self.applied.max(last);
    }

    fn apply_next(&mut self, fx: &mut NodeEffects<'_>) {
        self.apply(self.applied + 1);
        if fx.params().confirm == ConfirmLevel::Applied {
            self.send_ack(self.written, fx);
        }
        if self.applied < self.log.end() {
            schedule_apply(fx);
        }
    }

    /// Becomes a standby of `primary`, which is `None` during a failover.
    fn follow(&mut self, epoch: u32, primary: Option<NodeId>, fx: &mut NodeEffects<'_>) {
        let was_primary = self.leading.take().is_some();
        self.epoch = epoch;
        self.primary = primary;
        self.written = 0;
        if was_primary {
            fx.cancel_timer(Timer::Resend);
            fx.cancel_timer(Timer::Degrade);
            if !fx.params().is_enabled(Rule::Fence) {
                // Without epochs the point of divergence is unknown, so resynchronise from scratch.
                self.rewind(0, fx);
            }
            fx.note(Note::SteppedDown { epoch });
        }
        self.persist(true, fx);
        self.schedule_pull(fx);
    }

    // Snapshot replication

    fn schedule_pull(&self, fx: &mut NodeEffects<'_>) {
        if fx.params().mode == ReplicationMode::Pull && !self.has_stopped_replication {
            fx.set_timer(Timer::Pull, fx.params().pull_us);
        }
    }

    /// Requests a snapshot. An unanswered request does not show whether the standby, the network or the
    /// primary failed.
    fn pull(&mut self, fx: &mut NodeEffects<'_>) {
        let Some(primary) = self.primary.filter(|_| self.leading.is_none()) else { return };
        if self.awaits_copy && !fx.params().is_enabled(Rule::PullAgain) {
            self.has_stopped_replication = true;
            return fx.note(Note::GaveUp { primary });
        }
        if self.awaits_copy {
            fx.note(Note::PulledAgain);
        }
        self.awaits_copy = true;
        fx.send(primary, Message::Pull);
        self.schedule_pull(fx);
    }

    fn install_snapshot(&mut self, records: &[Record], fx: &mut NodeEffects<'_>) {
        self.awaits_copy = false;
        self.log.truncate(0);
        (1..).zip(records).for_each(|(lsn, &record)| self.log.insert(lsn, record));
        self.applied = 0;
        self.rows = VecMap::new();
        self.apply(u64::MAX);
        self.written = self.log.end();
        self.persist(true, fx);
        self.send_ack(self.written, fx);
    }

    // Failover

    /// Reports the log position, first fencing earlier epochs so that the report stays accurate.
    fn report_position(&mut self, from: NodeId, epoch: u32, fx: &mut NodeEffects<'_>) {
        if epoch > self.epoch {
            self.follow(epoch, None, fx);
            fx.note(Note::Fenced { epoch });
        }
        if epoch == self.epoch {
            fx.send(from, Message::At { epoch, last: self.log.last() });
        }
    }

    /// Becomes primary, applying all received records and appending one that opens the epoch.
    fn promote(&mut self, from: NodeId, fx: &mut NodeEffects<'_>) {
        if self.leading.is_none() {
            self.primary = Some(fx.id());
            fx.cancel_timer(Timer::Apply);
            fx.cancel_timer(Timer::Pull);
            self.apply(u64::MAX);
            self.become_primary(fx);
            self.append(None, fx);
            if let Some(leading) = &mut self.leading {
                leading.epoch_start_lsn = self.log.end();
            }
            fx.note(Note::Promoted { epoch: self.epoch });
        }
        fx.send(from, Message::Pong { epoch: self.epoch });
    }
}

/// Sets the timer for applying the next record, with a tenfold delay if the standby is busy.
fn schedule_apply(fx: &mut NodeEffects<'_>) {
    let (apply_us, one_in) = (fx.params().apply_us, fx.params().busy_one_in);
    let is_busy = one_in > 0 && fx.choose("busy", one_in) == 0;
    fx.set_timer(Timer::Apply, if is_busy { apply_us * 10 } else { apply_us });
}
