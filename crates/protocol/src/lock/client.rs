//! The client, which acquires the lock, increments the counter and releases the lock.
//!
//! A client believes it holds the lock from the grant until it releases it or its lease timer fires. A paused
//! client keeps that belief, because its messages and timers are queued.
//!
//! The client checks its clock before *acquiring*, and ignores a grant that it handles after the lease has
//! expired or while its session is in doubt. It does not check before *writing*: a pause could equally fall
//! between the check and the write, so only the resource can detect a stale holder (Kleppmann).

pub(super) mod session;

use std::collections::VecDeque;

use faultscope_core::collections::VecSet;
use faultscope_core::{Input, NodeId};
use serde::Serialize;

use self::session::LockSession;
use super::message::{Command, LockAttemptId, Message, Reply, StoreCommand, Timer};
use super::note::Note;
use super::{Lock, NodeEffects, Rule, Variant};
use crate::coordination;

/// The phase of an increment.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Phase {
    /// Backing off before the next attempt.
    Waiting,
    /// Waiting for the `SETEX` that [`Variant::SetExFirst`] wrongly sends before `SETNX`.
    SettingExpiry,
    /// Waiting for the lock.
    Acquiring,
    /// Deleting the key after failing to acquire it, in [`Variant::SetExFirst`].
    DeletingKey,
    /// Waiting for the counter's value.
    Reading,
    /// Working between the read and the write.
    Working,
    /// Waiting for the write to be acknowledged.
    Writing,
    /// Releasing the lock after the increment.
    Releasing,
    /// Chubby: suspended while the session is in doubt.
    Jeopardy,
}

/// An increment in progress.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct PendingIncrement {
    /// The ID of the command to reply to.
    pub op: u64,
    /// The current acquisition attempt, starting at 1.
    pub attempt: u32,
    /// The current phase.
    pub phase: Phase,
    /// Number of request timeouts in the current phase.
    pub timeouts: u32,
    /// The grant's fencing token, if any. It is kept after the lease ends, as a write may still be in flight.
    pub token: Option<u64>,
    /// The counter value that was read.
    pub read: u64,
    /// The masters that granted (Redlock).
    pub granted: VecSet<NodeId>,
    /// The masters that denied (Redlock).
    pub denied: VecSet<NodeId>,
}

/// A client's state. Lock ownership is not persisted, so it is forgotten in a crash.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    /// The increment in progress, if any.
    pub job: Option<PendingIncrement>,
    /// IDs of queued commands, oldest first.
    pub queue: VecDeque<u64>,
    /// The attempt under which the client believes it holds the lock.
    pub holding: Option<LockAttemptId>,
    /// The fencing token of the held lock.
    pub token: Option<u64>,
    /// Number of acknowledged increments.
    pub done: u64,
    /// The store's highest known failover epoch.
    pub epoch: u32,
    /// The presumed primary store.
    pub primary: NodeId,
    /// The coordination session, in variants that use one.
    pub service: Option<LockSession>,
}

impl Client {
    pub(super) fn boot(stable: &coordination::Stable, fx: &mut NodeEffects<'_>) -> Self {
        let primary = fx.params().initial_primary(fx.id());
        let service = fx.params().variant.uses_service().then(|| LockSession::boot(stable, fx));
        Self {
            job: None,
            queue: VecDeque::new(),
            holding: None,
            token: None,
            done: 0,
            epoch: 0,
            primary,
            service,
        }
    }

    pub(super) fn handle(&mut self, input: Input<Lock>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Command { op, body: Command::Increment } => {
                self.queue.push_back(op);
                self.next_job(fx);
            }
            Input::Command { op, body: Command::Release } => self.force_release(op, fx),
            Input::Command { op, body: Command::Promote } => fx.reply(op, Reply::WrongRole),
            Input::Message { from, body: Message::Service(body) } => {
                self.on_service_input(Input::Message { from, body }, fx);
            }
            Input::Timer(Timer::Service(timer)) => self.on_service_input(Input::Timer(timer), fx),
            Input::Message { from, body } => self.on_message(from, body, fx),
            Input::Timer(Timer::Retry) => self.on_retry_timeout(fx),
            Input::Timer(Timer::Backoff) => self.start_attempt(fx),
            Input::Timer(Timer::Work) => self.on_work_done(fx),
            Input::Timer(Timer::Lease) if self.service.is_some() => self.on_grace_expired(fx),
            Input::Timer(Timer::Lease) => self.on_lease_expired(fx),
            Input::Timer(Timer::LockDelay) => self.on_lock_delay_elapsed(fx),
            Input::Timer(Timer::Expiry) => {}
        }
    }

    /// Returns the ID of the current attempt, if any.
    pub fn owner(&self, id: NodeId) -> Option<LockAttemptId> {
        self.job.as_ref().map(|job| LockAttemptId { client: id, op: job.op, attempt: job.attempt })
    }

    pub(super) fn phase(&self) -> Option<Phase> {
        self.job.as_ref().map(|job| job.phase)
    }

    fn next_job(&mut self, fx: &mut NodeEffects<'_>) {
        if self.job.is_some() {
            return;
        }
        let Some(op) = self.queue.pop_front() else { return };
        self.job = Some(PendingIncrement {
            op,
            attempt: 0,
            phase: Phase::Waiting,
            timeouts: 0,
            token: None,
            read: 0,
            granted: VecSet::new(),
            denied: VecSet::new(),
        });
        self.start_attempt(fx);
    }

    // Acquiring the lock

    /// Starts the next attempt to acquire the lock, if the job is waiting for one.
    fn start_attempt(&mut self, fx: &mut NodeEffects<'_>) {
        let Some(job) = self.job.as_mut().filter(|job| job.phase == Phase::Waiting) else { return };
        job.attempt = job.attempt.saturating_add(1);
        job.token = None;
        job.granted.clear();
        job.denied.clear();
        if let Some(lease_us) = fx.params().lease_us() {
            // Counting from the request is conservative, since the store's TTL starts later.
            fx.set_timer(Timer::Lease, lease_us);
        }
        match fx.params().variant {
            Variant::None => self.enter_critical_section(None, fx),
            Variant::SetExFirst => self.enter_phase(Phase::SettingExpiry, fx),
            variant if variant.uses_service() => self.acquire_via_service(fx),
            _ => self.enter_phase(Phase::Acquiring, fx),
        }
    }

    fn on_message(&mut self, from: NodeId, body: Message, fx: &mut NodeEffects<'_>) {
        match body {
            Message::Answer { owner, asked, is_ok, token } if Some(owner) == self.owner(fx.id()) => {
                self.on_store_response(from, asked, is_ok, token, fx);
            }
            Message::Locked { owner } if Some(owner) == self.owner(fx.id()) => self.on_grant(None, fx),
            Message::Unlocked { owner } if Some(owner) == self.owner(fx.id()) => self.on_released(fx),
            Message::Value { owner, value } if Some(owner) == self.owner(fx.id()) => self.on_value(value, fx),
            Message::Written { owner, value } if Some(owner) == self.owner(fx.id()) => {
                self.on_written(value, fx);
            }
            Message::Refused { owner, highest_token } if Some(owner) == self.owner(fx.id()) => {
                self.on_fenced(highest_token, fx);
            }
            Message::Primary { epoch, primary } => self.on_primary(epoch, primary, fx),
            _ => {}
        }
    }

    fn on_store_response(
        &mut self,
        from: NodeId,
        command: StoreCommand,
        is_ok: bool,
        token: Option<u64>,
        fx: &mut NodeEffects<'_>,
    ) {
        if self.phase() == Some(Phase::Acquiring) && fx.is_overdue(&Timer::Lease) {
            fx.cancel_timer(Timer::Lease);
            return self.on_lease_expired(fx);
        }
        match (self.phase(), command) {
            (Some(Phase::SettingExpiry), StoreCommand::SetEx) => self.enter_phase(Phase::Acquiring, fx),
            (Some(Phase::Acquiring), StoreCommand::SetNx) if fx.params().variant == Variant::Redlock => {
                self.on_vote(from, is_ok, fx);
            }
            (Some(Phase::Acquiring), StoreCommand::SetNx) if is_ok => self.on_grant(token, fx),
            (Some(Phase::Acquiring), StoreCommand::SetNx) if fx.params().variant == Variant::SetExFirst => {
                self.enter_phase(Phase::DeletingKey, fx);
            }
            // Ignore a denial from an old primary: the new primary's grant may be in flight.
            (Some(Phase::Acquiring), StoreCommand::SetNx) if from != self.primary => {}
            (Some(Phase::Acquiring), StoreCommand::SetNx) => self.back_off(fx),
            (Some(Phase::DeletingKey), StoreCommand::Del) => self.back_off(fx),
            (Some(Phase::Releasing), StoreCommand::Del) => self.on_released(fx),
            _ => {}
        }
    }

    /// Counts a Redlock master's response, and acts once a majority has granted or denied.
    fn on_vote(&mut self, from: NodeId, is_ok: bool, fx: &mut NodeEffects<'_>) {
        let params = fx.params();
        let Some(job) = self.job.as_mut() else { return };
        if is_ok {
            job.granted.insert(from)
        } else {
            job.denied.insert(from)
        };
        let skips_quorum = is_ok && !params.is_enabled(Rule::NoMajority);
        if skips_quorum || params.is_majority(job.granted.len()) {
            let owner = LockAttemptId { client: fx.id(), op: job.op, attempt: job.attempt };
            fx.note(Note::Granted { owner, token: None });
            self.on_grant(None, fx);
        } else if params.is_majority(job.denied.len()) {
            self.abandon_redlock_attempt(fx);
        }
    }

    pub(super) fn on_grant(&mut self, token: Option<u64>, fx: &mut NodeEffects<'_>) {
        let Some(owner) = self.owner(fx.id()).filter(|_| self.phase() == Some(Phase::Acquiring)) else {
            return;
        };
        self.holding = Some(owner);
        self.token = token;
        fx.note(Note::Acquired { owner, token });
        self.enter_critical_section(token, fx);
    }

    fn enter_critical_section(&mut self, token: Option<u64>, fx: &mut NodeEffects<'_>) {
        let Some(job) = self.job.as_mut() else { return };
        job.token = token;
        self.enter_phase(Phase::Reading, fx);
    }

    /// Abandons a Redlock attempt and unlocks every master, including those that did not respond.
    fn abandon_redlock_attempt(&mut self, fx: &mut NodeEffects<'_>) {
        let Some(owner) = self.owner(fx.id()) else { return };
        fx.note(Note::NoMajority { owner });
        self.unlock_all(fx);
        self.back_off(fx);
    }

    fn unlock_all(&self, fx: &mut NodeEffects<'_>) {
        let Some(owner) = self.owner(fx.id()) else { return };
        fx.params().stores().for_each(|master| fx.send(master, Message::DelIfMine { owner }));
    }

    /// Schedules the next attempt after a random delay.
    pub(super) fn back_off(&mut self, fx: &mut NodeEffects<'_>) {
        let Some(job) = self.job.as_mut() else { return };
        job.phase = Phase::Waiting;
        fx.cancel_timer(Timer::Retry);
        fx.cancel_timer(Timer::Lease);
        let (min_us, max_us) = fx.params().backoff_us;
        let after_us = fx.delay_us("backoff", min_us..max_us);
        fx.set_timer(Timer::Backoff, after_us);
    }

    // Critical section

    fn on_value(&mut self, value: u64, fx: &mut NodeEffects<'_>) {
        let Some(job) = self.job.as_mut().filter(|job| job.phase == Phase::Reading) else { return };
        job.read = value;
        job.phase = Phase::Working;
        fx.cancel_timer(Timer::Retry);
        match fx.params().work_us {
            0 => self.on_work_done(fx),
            work_us => fx.set_timer(Timer::Work, work_us),
        }
    }

    fn on_work_done(&mut self, fx: &mut NodeEffects<'_>) {
        if self.phase() == Some(Phase::Working) {
            self.enter_phase(Phase::Writing, fx);
        }
    }

    fn on_written(&mut self, value: u64, fx: &mut NodeEffects<'_>) {
        let Some(job) = self.job.as_ref().filter(|job| job.phase == Phase::Writing) else { return };
        fx.reply(job.op, Reply::Incremented { value });
        self.done += 1;
        self.release(fx);
    }

    /// Retries after being fenced: the resource has seen a later grant and did not apply the request.
    fn on_fenced(&mut self, highest_token: u64, fx: &mut NodeEffects<'_>) {
        let is_waiting = matches!(self.phase(), Some(Phase::Reading | Phase::Writing));
        let Some(owner) = self.owner(fx.id()).filter(|_| is_waiting) else { return };
        self.holding = None;
        self.token = None;
        fx.note(Note::TooLate { owner, highest_token });
        self.clean_up(fx);
        self.back_off(fx);
    }

    /// Handles lease expiry on the local clock.
    fn on_lease_expired(&mut self, fx: &mut NodeEffects<'_>) {
        let (Some(owner), Some(phase)) = (self.owner(fx.id()), self.phase()) else { return };
        if self.holding.take().is_some() {
            fx.note(Note::LeaseEnded { owner });
        }
        self.token = None;
        match phase {
            // A grant may be in flight, so release it pre-emptively.
            Phase::Acquiring if fx.params().variant == Variant::Redlock => self.abandon_redlock_attempt(fx),
            Phase::Acquiring => {
                let release = self.release_message(owner, fx);
                fx.send(self.primary, release);
                self.back_off(fx);
            }
            Phase::Reading | Phase::Working => {
                fx.cancel_timer(Timer::Work);
                self.back_off(fx);
            }
            Phase::Releasing => self.on_released(fx),
            // A write in flight must wait for its response to learn whether it applied.
            Phase::Writing | Phase::Waiting | Phase::SettingExpiry | Phase::DeletingKey | Phase::Jeopardy => {
            }
        }
    }

    // Releasing the lock

    fn release(&mut self, fx: &mut NodeEffects<'_>) {
        let suspended = self.service.as_mut().and_then(|service| service.in_jeopardy.take());
        if let Some(owner) = self.holding.take().or(suspended) {
            fx.note(Note::LetGo { owner });
        }
        self.token = None;
        match fx.params().variant {
            Variant::None => self.on_released(fx),
            Variant::Redlock => {
                self.unlock_all(fx);
                self.on_released(fx);
            }
            variant if variant.uses_service() => {
                let is_pending = self.release_via_service(fx);
                match self.job.as_mut().filter(|_| is_pending) {
                    Some(job) => {
                        job.phase = Phase::Releasing;
                        fx.cancel_timer(Timer::Retry);
                    }
                    None => self.on_released(fx),
                }
            }
            _ => self.enter_phase(Phase::Releasing, fx),
        }
    }

    pub(super) fn on_released(&mut self, fx: &mut NodeEffects<'_>) {
        // Only a job that has finished writing or is waiting for its release can complete.
        if !matches!(self.phase(), Some(Phase::Releasing | Phase::Writing)) || self.holding.is_some() {
            return;
        }
        self.job = None;
        fx.cancel_timer(Timer::Retry);
        fx.cancel_timer(Timer::Lease);
        self.next_job(fx);
    }

    fn release_message(&self, owner: LockAttemptId, fx: &NodeEffects<'_>) -> Message {
        match fx.params().variant {
            Variant::LocalMutex => Message::Unlock { owner },
            Variant::SetExFirst => Message::Del { owner },
            _ if !fx.params().is_enabled(Rule::Release) => Message::Del { owner },
            _ => Message::DelIfMine { owner },
        }
    }

    // Requests and retries

    pub(super) fn enter_phase(&mut self, phase: Phase, fx: &mut NodeEffects<'_>) {
        let Some(job) = self.job.as_mut() else { return };
        job.phase = phase;
        job.timeouts = 0;
        self.send_request(fx);
    }

    fn send_request(&self, fx: &mut NodeEffects<'_>) {
        let Some(owner) = self.owner(fx.id()) else { return };
        let params = fx.params();
        if self.phase() == Some(Phase::Acquiring) && params.variant == Variant::Redlock {
            let ttl_us = Some(params.ttl_us);
            params.stores().for_each(|master| fx.send(master, Message::SetNx { owner, ttl_us }));
            return fx.set_timer(Timer::Retry, params.node_timeout_us);
        }
        let Some((to, body)) = self.current_request(owner, fx) else { return };
        fx.send(to, body);
        fx.set_timer(Timer::Retry, params.retry_us);
    }

    /// Returns the current phase's request and its recipient.
    fn current_request(&self, owner: LockAttemptId, fx: &NodeEffects<'_>) -> Option<(NodeId, Message)> {
        let (params, job) = (fx.params(), self.job.as_ref()?);
        let fencing_token = job.token;
        let service = match params.variant {
            Variant::LocalMutex => params.machine_of(fx.id()),
            _ => self.target_store(job.timeouts, fx),
        };
        Some(match job.phase {
            Phase::Waiting | Phase::Working | Phase::Jeopardy => return None,
            Phase::Acquiring | Phase::Releasing if params.variant.uses_service() => return None,
            Phase::SettingExpiry => (service, Message::SetEx { owner, ttl_us: params.ttl_us }),
            Phase::Acquiring if params.variant == Variant::LocalMutex => (service, Message::Lock { owner }),
            Phase::Acquiring => (service, Message::SetNx { owner, ttl_us: params.key_ttl_us() }),
            Phase::DeletingKey => (service, Message::Del { owner }),
            Phase::Reading => (
                params.resource(),
                Message::Read { owner, token: fencing_token.filter(|_| params.fences_reads) },
            ),
            Phase::Writing => (
                params.resource(),
                Message::Write { owner, token: fencing_token, value: job.read.saturating_add(1) },
            ),
            Phase::Releasing => (service, self.release_message(owner, fx)),
        })
    }

    /// Returns the store to contact: the presumed primary, or each store in turn after repeated timeouts.
    fn target_store(&self, timeouts: u32, fx: &NodeEffects<'_>) -> NodeId {
        let stores: Vec<NodeId> = fx.params().stores().collect();
        let index = stores.iter().position(|&store| store == self.primary).unwrap_or(0);
        let offset = timeouts.saturating_sub(1) as usize;
        (index + offset).checked_rem(stores.len()).map_or(self.primary, |index| stores[index])
    }

    fn on_retry_timeout(&mut self, fx: &mut NodeEffects<'_>) {
        let Some(job) = self.job.as_mut() else { return };
        if job.phase == Phase::Acquiring && fx.params().variant == Variant::Redlock {
            return self.abandon_redlock_attempt(fx);
        }
        job.timeouts = job.timeouts.saturating_add(1);
        self.send_request(fx);
    }

    fn on_primary(&mut self, epoch: u32, primary: NodeId, fx: &mut NodeEffects<'_>) {
        let is_newer = epoch > self.epoch;
        if !is_newer {
            return;
        }
        self.epoch = epoch;
        self.primary = primary;
        let awaits_store = matches!(
            self.phase(),
            Some(Phase::SettingExpiry | Phase::Acquiring | Phase::DeletingKey | Phase::Releasing)
        );
        if awaits_store && let Some(job) = self.job.as_mut() {
            job.timeouts = 0;
            self.send_request(fx);
        }
    }
}
