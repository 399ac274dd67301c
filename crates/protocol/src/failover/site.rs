//! A data site. The active site accepts and replicates writes; the standby copies them and detects its
//! failure.

use faultscope_core::{Input, NodeId};

use super::message::{Command, Message, Reply, Timer};
use super::note::Note;
use super::{Failover, FailoverTrigger, NodeEffects, Rule, SITES, Stable, View, WITNESS_ID};
use crate::replication::{Log, Position, Record, Write};

/// The maximum number of records per message.
const MAX_BATCH_LEN: usize = 32;
/// The maximum lag, in records, at which the standby may rejoin. This allows for records in flight.
const MAX_REJOIN_LAG: u64 = 4;

/// Volatile state of the active site.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct ActiveState {
    /// Whether the service has started.
    pub is_started: bool,
    /// The end of the log when the epoch began.
    pub epoch_start_lsn: u64,
    /// The last log sequence number sent to the standby.
    pub sent: u64,
    /// The last log sequence number durable on the standby, or `None` until it acknowledges in this epoch.
    pub flushed: Option<u64>,
    /// The end of the log at the last heartbeat. Records up to here are resent if they are still
    /// unacknowledged at the next heartbeat.
    pub resend_threshold: u64,
    /// Unacknowledged writes, each with its client and log sequence number.
    pub waiting: Vec<(NodeId, Write, u64)>,
}

/// The milestones of a failover on the surviving site's clock, in microseconds. 0 means not reached yet.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct FailoverMilestones {
    /// The time of the last message from the peer.
    pub heard_us: i64,
    /// The time at which the peer was suspected.
    pub detected_us: i64,
    /// The time at which the site learned that it may continue alone.
    pub decided_us: i64,
    /// The time at which the service had started.
    pub started_us: i64,
    /// The time of the first write acknowledged afterwards.
    pub served_us: i64,
}

/// A data site, which is either active or the standby.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Site {
    /// The latest known view (persistent).
    pub view: View,
    /// The latest epoch in which this site had every acknowledged write (persistent).
    pub synced: u32,
    /// The replicated log (persistent).
    pub log: Log,
    /// The log sequence number up to which the log is known to match the active site's.
    pub matched_lsn: u64,
    /// State held only while this site is active.
    pub leading: Option<ActiveState>,
    /// Whether an operator has asked this site to become active.
    pub activation_requested: bool,
    /// The local time of the last message from the peer, in microseconds.
    pub heard_us: i64,
    /// The milestones of the most recent failover.
    pub outage: FailoverMilestones,
}

/// Returns the other site.
pub fn peer_of(site: NodeId) -> NodeId {
    if site == SITES[0] { SITES[1] } else { SITES[0] }
}

/// Returns the local time, or 1 in place of 0, which marks an unreached milestone.
fn clock_us(fx: &mut NodeEffects<'_>) -> i64 {
    match fx.now_us() {
        0 => 1,
        now_us => now_us,
    }
}

impl Site {
    pub(super) fn boot(stable: Stable, fx: &mut NodeEffects<'_>) -> Self {
        let Stable { view, synced, log, .. } = stable;
        let end = log.end();
        let mut site = Self {
            view,
            synced,
            log,
            matched_lsn: 0,
            leading: None,
            activation_requested: false,
            heard_us: clock_us(fx),
            outage: FailoverMilestones::default(),
        };
        if view.active == fx.id() {
            // The service is already running when a run begins.
            let is_started = view == View::default() && end == 0;
            site.leading =
                Some(ActiveState { is_started, epoch_start_lsn: end, sent: end, ..ActiveState::default() });
            if !is_started {
                fx.set_timer(Timer::Start, fx.params().start_us);
            }
            site.send_heartbeat(fx);
        }
        fx.set_timer(Timer::Detect, fx.params().detect_us);
        site.request_view(fx);
        site
    }

    pub(super) fn handle(&mut self, input: Input<Failover>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Message { from, body } => {
                if from == peer_of(fx.id()) {
                    self.record_peer_contact(fx);
                }
                self.on_message(from, body, fx);
            }
            Input::Timer(Timer::Beat) => self.send_heartbeat(fx),
            Input::Timer(Timer::Detect) => self.on_peer_timeout(fx),
            Input::Timer(Timer::Claim) => self.retry_witness_request(fx),
            Input::Timer(Timer::Start) => self.on_service_started(fx),
            Input::Timer(_) => {}
            Input::Command { op, body: Command::Activate } => {
                if self.leading.is_none() || !self.view.is_alone {
                    self.activation_requested = true;
                    // If the peer was not already suspected, the switch is planned and has no detection
                    // phase.
                    if !self.suspects_peer() {
                        let now_us = clock_us(fx);
                        self.outage = FailoverMilestones {
                            heard_us: now_us,
                            detected_us: now_us,
                            ..FailoverMilestones::default()
                        };
                    }
                    self.claim(fx);
                }
                fx.reply(op, Reply::Begun);
            }
            Input::Command { op, .. } => fx.reply(op, Reply::WrongRole),
        }
    }

    fn on_message(&mut self, from: NodeId, body: Message, fx: &mut NodeEffects<'_>) {
        match body {
            Message::Write { write } => self.on_write(from, write, fx),
            Message::Replicate { view, since, prev, records } => {
                self.on_replicate(from, view, since, prev, &records, fx);
            }
            Message::Ack { epoch, flushed } if epoch == self.view.epoch => self.on_ack(flushed, fx),
            Message::Missing { epoch, last } if epoch == self.view.epoch => self.on_log_mismatch(last, fx),
            Message::StillThere { epoch } if epoch == self.view.epoch && self.leading.is_some() => {
                self.begin_outage(fx);
                self.claim(fx);
            }
            Message::StillThere { .. } => fx.send(from, Message::Active { view: self.view }),
            Message::Active { view } => {
                if from == WITNESS_ID && (view > self.view || !self.should_claim(fx)) {
                    fx.cancel_timer(Timer::Claim);
                }
                self.adopt_view(view, fx);
            }
            _ => {}
        }
    }

    fn persist(&self, is_forced: bool, fx: &mut NodeEffects<'_>) {
        let (view, synced, log) = (self.view, self.synced, self.log.clone());
        fx.persist(Stable { view, synced, log, serial: 0 }, is_forced);
    }

    // Active site.

    fn on_write(&mut self, client: NodeId, write: Write, fx: &mut NodeEffects<'_>) {
        let Some(leading) = &self.leading else {
            // The witness that directed the client here may have a newer view.
            fx.send(WITNESS_ID, Message::Lookup);
            return fx.send(client, Message::NotActive);
        };
        if !leading.is_started {
            return;
        }
        let client_write = |(lsn, record): (u64, Record)| {
            record.write.filter(|existing| existing.client == client).map(|existing| (existing, lsn))
        };
        let last = self.log.iter().rev().find_map(client_write);
        let lsn = match last {
            // A stale request: the client has since issued a later write.
            Some((existing, _)) if existing > write => return,
            // A retry of a write that is already in the log.
            Some((existing, lsn)) if existing == write => lsn,
            _ => {
                self.log.insert(self.log.end() + 1, Record { epoch: self.view.epoch, write: Some(write) });
                self.persist(fx.params().is_enabled(Rule::FlushFirst), fx);
                self.send_records(fx);
                self.log.end()
            }
        };
        if let Some(leading) = &mut self.leading {
            leading.waiting.retain(|(existing, ..)| *existing != client);
            leading.waiting.push((client, write, lsn));
        }
        self.acknowledge(fx);
    }

    /// Sends the next batch of unsent records to the standby.
    fn send_records(&mut self, fx: &mut NodeEffects<'_>) {
        let Some(leading) = &mut self.leading else { return };
        let prev = self.log.position_at(leading.sent);
        let records = self.log.records_after(leading.sent, MAX_BATCH_LEN);
        leading.sent += records.len() as u64;
        fx.send(
            peer_of(fx.id()),
            Message::Replicate { view: self.view, since: leading.epoch_start_lsn, prev, records },
        );
    }

    fn send_heartbeat(&mut self, fx: &mut NodeEffects<'_>) {
        let Some(leading) = &mut self.leading else { return };
        if let Some(flushed) = leading.flushed.filter(|flushed| *flushed < leading.resend_threshold)
            && fx.params().is_enabled(Rule::Resend)
        {
            leading.sent = flushed;
            fx.note(Note::Resent);
        }
        leading.resend_threshold = self.log.end();
        self.send_records(fx);
        if !fx.params().is_enabled(Rule::AskWitness) {
            fx.send(WITNESS_ID, Message::Active { view: self.view });
        }
        fx.set_timer(Timer::Beat, fx.params().heartbeat_us);
    }

    fn on_ack(&mut self, flushed: u64, fx: &mut NodeEffects<'_>) {
        let (view, end) = (self.view, self.log.end());
        let Some(leading) = &mut self.leading else { return };
        leading.flushed = leading.flushed.max(Some(flushed));
        leading.sent = leading.sent.max(flushed);
        if leading.sent < end {
            self.send_records(fx);
        }
        if view.is_alone && flushed + MAX_REJOIN_LAG >= end {
            if fx.params().is_enabled(Rule::AskWitness) {
                fx.send(WITNESS_ID, Message::Rejoin { epoch: view.epoch });
            } else {
                self.adopt_view(view.next(fx.id(), false), fx);
            }
        }
        self.acknowledge(fx);
    }

    /// Rewinds replication to the last record that both logs may share.
    fn on_log_mismatch(&mut self, last: Position, fx: &mut NodeEffects<'_>) {
        let common = self.log.last_possible_match(last);
        if let Some(leading) = self.leading.as_mut().filter(|_| fx.params().is_enabled(Rule::Resend)) {
            leading.sent = common;
            self.send_records(fx);
        }
    }

    /// Acknowledges every write that is durable on both sites, or on this one if it runs alone.
    fn acknowledge(&mut self, fx: &mut NodeEffects<'_>) {
        let local_suffices = self.view.is_alone || !fx.params().is_enabled(Rule::BothSites);
        let Some(leading) = self.leading.as_mut().filter(|leading| leading.is_started) else { return };
        let replicated_lsn = leading.flushed.unwrap_or(0);
        let (done, waiting): (Vec<_>, Vec<_>) = std::mem::take(&mut leading.waiting)
            .into_iter()
            .partition(|(.., lsn)| local_suffices || *lsn <= replicated_lsn);
        leading.waiting = waiting;
        if !done.is_empty() && self.outage.started_us != 0 && self.outage.served_us == 0 {
            self.outage.served_us = clock_us(fx);
        }
        for (client, write, lsn) in done {
            fx.note(Note::Acknowledged { write, is_on_both: lsn <= replicated_lsn });
            fx.send(client, Message::Written { write });
        }
    }

    fn on_service_started(&mut self, fx: &mut NodeEffects<'_>) {
        let Some(leading) = &mut self.leading else { return };
        leading.is_started = true;
        if self.outage.decided_us != 0 {
            self.outage.started_us = clock_us(fx);
        }
        fx.note(Note::Started { epoch: self.view.epoch });
    }

    // Standby.

    fn on_replicate(
        &mut self,
        from: NodeId,
        view: View,
        since: u64,
        prev: Position,
        records: &[Record],
        fx: &mut NodeEffects<'_>,
    ) {
        if view < self.view {
            return fx.send(from, Message::Active { view: self.view });
        }
        self.adopt_view(view, fx);
        let epoch = view.epoch;
        if self.log.position_at(prev.lsn) != prev {
            let last = self.log.position_at(self.log.last_possible_match(prev));
            return fx.send(from, Message::Missing { epoch, last });
        }
        let mut is_changed = false;
        for (lsn, &record) in (prev.lsn + 1..).zip(records) {
            if self.log.position_at(lsn).epoch != record.epoch {
                self.truncate_after(lsn - 1, fx);
                self.log.insert(lsn, record);
                is_changed = true;
            }
        }
        self.matched_lsn = self.matched_lsn.max(prev.lsn + records.len() as u64);
        let is_synced = !view.is_alone && self.matched_lsn >= since && self.synced != epoch;
        if is_synced {
            self.synced = epoch;
        }
        if is_changed || is_synced {
            self.persist(true, fx);
        }
        fx.send(from, Message::Ack { epoch, flushed: self.matched_lsn });
        if is_synced && self.activation_requested {
            self.claim(fx);
        }
    }

    /// Removes any records after `lsn`, which the active site does not have.
    fn truncate_after(&mut self, lsn: u64, fx: &mut NodeEffects<'_>) {
        let records = self.log.end().saturating_sub(lsn);
        if records > 0 {
            self.log.truncate(lsn);
            fx.note(Note::Dropped { records, active: self.view.active });
        }
    }

    // Failure detection and view changes.

    fn record_peer_contact(&mut self, fx: &mut NodeEffects<'_>) {
        self.heard_us = clock_us(fx);
        fx.set_timer(Timer::Detect, fx.params().detect_us);
        if !self.activation_requested && self.suspects_peer() {
            self.outage = FailoverMilestones::default();
        }
    }

    /// Returns whether the site has suspected its peer since it last heard from it.
    pub const fn has_detected_silence(&self) -> bool {
        let FailoverMilestones { heard_us, detected_us, .. } = self.outage;
        // A clock that was set back during the silence dates the detection before the last message.
        let is_same_silence = heard_us == self.heard_us && detected_us != heard_us;
        detected_us != 0 && (detected_us > self.heard_us || is_same_silence)
    }

    /// Returns whether the peer is suspected and no failover has been granted yet.
    const fn suspects_peer(&self) -> bool {
        self.outage.detected_us != 0 && self.outage.decided_us == 0
    }

    /// Returns whether this site should ask to continue alone.
    fn should_claim(&self, fx: &NodeEffects<'_>) -> bool {
        self.suspects_peer() && (self.activation_requested || fx.params().decider == FailoverTrigger::Machine)
    }

    /// Requests the current view from the witness and schedules a retry.
    fn request_view(&self, fx: &mut NodeEffects<'_>) {
        fx.send(WITNESS_ID, Message::Lookup);
        fx.set_timer(Timer::Claim, fx.params().detect_us);
    }

    /// Repeats the claim, or else fetches the view: an unanswered claim may still have been granted.
    fn retry_witness_request(&mut self, fx: &mut NodeEffects<'_>) {
        if self.should_claim(fx) { self.claim(fx) } else { self.request_view(fx) }
    }

    fn begin_outage(&mut self, fx: &mut NodeEffects<'_>) {
        if !self.suspects_peer() {
            self.outage = FailoverMilestones {
                heard_us: self.heard_us,
                detected_us: clock_us(fx),
                ..FailoverMilestones::default()
            };
        }
    }

    fn on_peer_timeout(&mut self, fx: &mut NodeEffects<'_>) {
        fx.note(Note::Missed { site: peer_of(fx.id()) });
        if self.leading.is_none() || !self.view.is_alone {
            self.begin_outage(fx);
        }
        if let Some(leading) = &mut self.leading {
            // Resend nothing until the standby reports its position again.
            leading.flushed = None;
            leading.sent = self.log.end();
        }
        if self.should_claim(fx) {
            self.claim(fx);
        }
    }

    /// Asks to continue alone, if this site is active with a standby or is an up-to-date standby.
    fn claim(&mut self, fx: &mut NodeEffects<'_>) {
        let View { epoch, is_alone, .. } = self.view;
        let is_up_to_date = self.synced == epoch;
        let is_eligible = match self.leading {
            Some(_) => !is_alone,
            None => is_up_to_date || !fx.params().is_enabled(Rule::UpToDate),
        };
        if !is_eligible {
            return;
        }
        if !fx.params().is_enabled(Rule::AskWitness) {
            return self.adopt_view(self.view.next(fx.id(), true), fx);
        }
        fx.send(WITNESS_ID, Message::Claim { epoch, is_up_to_date, is_planned: self.activation_requested });
        fx.set_timer(Timer::Claim, fx.params().detect_us);
    }

    /// Adopts `view` if it is newer, and assumes the role that it assigns.
    fn adopt_view(&mut self, view: View, fx: &mut NodeEffects<'_>) {
        if view <= self.view {
            return;
        }
        let previous = self.leading.take();
        self.view = view;
        self.matched_lsn = 0;
        if view.active == fx.id() {
            self.become_active(previous, fx);
        } else {
            fx.cancel_timer(Timer::Beat);
            fx.cancel_timer(Timer::Start);
            if previous.is_some() {
                fx.note(Note::SteppedDown { epoch: view.epoch });
                if !fx.params().is_enabled(Rule::AskWitness) {
                    // Both sites may have led the same epoch, so the point of divergence is unknown. Copy the
                    // whole log.
                    self.truncate_after(0, fx);
                }
            }
            self.persist(true, fx);
            if self.activation_requested {
                self.claim(fx);
            }
        }
    }

    fn become_active(&mut self, previous: Option<ActiveState>, fx: &mut NodeEffects<'_>) {
        let (View { epoch, is_alone, .. }, end) = (self.view, self.log.end());
        let was_active = previous.is_some();
        let ActiveState { is_started, waiting, .. } = previous.unwrap_or_default();
        self.leading = Some(ActiveState {
            is_started,
            epoch_start_lsn: end,
            sent: end,
            waiting,
            ..ActiveState::default()
        });
        self.synced = epoch;
        self.activation_requested = false;
        fx.cancel_timer(Timer::Claim);
        self.persist(true, fx);
        if is_alone {
            let now_us = clock_us(fx);
            if self.outage.detected_us == 0 {
                self.outage.heard_us = now_us;
                self.outage.detected_us = now_us;
            }
            self.outage.decided_us = now_us;
            self.outage.started_us = if is_started { now_us } else { 0 };
        }
        fx.note(match (was_active, is_alone) {
            (false, _) => Note::TakesOver { epoch },
            (true, true) => Note::Alone { epoch },
            (true, false) => Note::Rejoined { epoch },
        });
        if !was_active {
            fx.set_timer(Timer::Start, fx.params().start_us);
        }
        self.acknowledge(fx);
        self.send_heartbeat(fx);
    }
}
