//! Tracks the order and duration of lock grants from the service's point of view.
//!
//! A grant starts in the step where the service makes it, whether or not the client ever finds out: a store
//! or mutex sets its holder, a majority of masters sets the key, or a znode becomes first in the state
//! persisted by a majority.
//!
//! A grant ends when its holder releases it or learns that it is over, when the service processes the
//! holder's release or ends its session, or when the lease expires, counted from the holder's *request*.
//! Until then the service must not grant the lock again. Deletion by another client does not end a grant,
//! because the holder is unaware of it. A grant with no expiry ends when its holder crashes.

use faultscope_lab::prelude::*;
use faultscope_protocol::coordination::{SessionId, State, Zxid};
use faultscope_protocol::lock::{LockAttemptId, Message, Note, Params, Phase, Variant};

use crate::{Step, World, query};

const HISTORY_PER_CLIENT: usize = 4;

/// An active grant.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Grant {
    owner: LockAttemptId,
    expiry: ExpiryCondition,
}

/// The condition under which a grant expires.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum ExpiryCondition {
    Never,
    /// At this time, in microseconds.
    At(u64),
    /// When this session ends.
    WithSession(SessionId),
}

/// A lock event derived from a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum LockEvent {
    /// The service granted the lock.
    Granted {
        /// The new holder.
        owner: LockAttemptId,
        /// The fencing token, if any.
        token: Option<u64>,
        /// The holder of a conflicting active grant, if any.
        other: Option<LockAttemptId>,
    },
    /// The resource answered a read, or accepted a write.
    Served {
        /// The requester.
        owner: LockAttemptId,
        is_write: bool,
    },
}

/// The grants of a run.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct GrantTracker {
    active: Vec<Grant>,
    /// Time of the first request in each client's latest attempt, in microseconds.
    request_times: Vec<(LockAttemptId, u64)>,
    /// The masters that have set their key for each client's newest attempt.
    votes: Vec<(LockAttemptId, NodeId)>,
    /// Each client's recent grants, with their ranks in the global grant order.
    ranks: Vec<(LockAttemptId, u64)>,
    grant_count: u64,
    /// The coordination service's highest committed zxid.
    committed: Zxid,
    /// The owner and rank of each lock znode in the committed state.
    queue: Vec<(LockAttemptId, u64)>,
    /// The holder in the committed state.
    holder: Option<LockAttemptId>,
}

impl GrantTracker {
    /// Records a step and returns its events in order.
    pub(super) fn observe(&mut self, world: World<'_>, step: Step<'_>) -> Vec<LockEvent> {
        let mut events = Vec::new();
        let params = world.params();
        let Some(params) = params else { return events };
        if step.kind == StepKind::Crash {
            let has_ended = |grant: &Grant| {
                grant.expiry == ExpiryCondition::Never && Some(grant.owner.client) == step.node
            };
            self.active.retain(|grant| !has_ended(grant));
        }
        let may_commit = params.variant.uses_service() && step.changes_disk;
        if may_commit && let Some(state) = query::newly_committed(world, self.committed) {
            events.extend(self.on_commit(world, state, params.variant));
        }
        for note in step.notes() {
            events.extend(self.on_note(world, params, step, note));
        }
        for sent in step.sent() {
            match *sent.body {
                Message::SetNx { owner, .. } => self.record_request(owner, step.at_us),
                Message::Value { owner, .. } => events.push(LockEvent::Served { owner, is_write: false }),
                _ => {}
            }
        }
        events
    }

    /// Returns a grant's rank in the global order, or `None` if it never existed or was pruned.
    pub(super) fn rank(&self, owner: LockAttemptId) -> Option<u64> {
        self.ranks.iter().find(|(entry, _)| *entry == owner).map(|&(_, rank)| rank)
    }

    /// Returns the owner of a znode queued ahead of `owner`, if any.
    pub(super) fn queued_ahead_of(&self, owner: LockAttemptId) -> Option<LockAttemptId> {
        let rank = self.rank(owner)?;
        self.queue.iter().find(|(_, other)| *other < rank).map(|&(other, _)| other)
    }

    fn record_request(&mut self, owner: LockAttemptId, at_us: u64) {
        match self.request_times.iter_mut().find(|(entry, _)| entry.client == owner.client) {
            Some(entry) if entry.0 < owner => *entry = (owner, at_us),
            Some(_) => {}
            None => self.request_times.push((owner, at_us)),
        }
    }

    fn on_note(
        &mut self,
        world: World<'_>,
        params: &Params,
        step: Step<'_>,
        note: &Note,
    ) -> Option<LockEvent> {
        match *note {
            Note::Granted { owner, token } if params.variant.uses_service() => self.check_claim(owner, token),
            // The client may be counting stale votes, so rely on the masters' notes instead.
            Note::Granted { .. } if params.variant == Variant::Redlock => None,
            Note::Granted { owner, token } => {
                self.grant_count += 1;
                let expiry = self.lease_expiry(owner, params);
                Some(self.record_grant(world, step.at_us, Grant { owner, expiry }, token, self.grant_count))
            }
            Note::MasterGranted { owner } => self.on_master_granted(world, params, step, owner),
            Note::Accepted { owner, .. } => Some(LockEvent::Served { owner, is_write: true }),
            Note::LetGo { owner }
            | Note::LeaseEnded { owner }
            | Note::TooLate { owner, .. }
            | Note::NoMajority { owner } => {
                self.end_grant(owner);
                None
            }
            Note::Released { owner, whose } if owner == whose => {
                self.end_grant(owner);
                None
            }
            _ => None,
        }
    }

    fn end_grant(&mut self, owner: LockAttemptId) {
        self.active.retain(|grant| grant.owner != owner);
    }

    fn lease_expiry(&self, owner: LockAttemptId, params: &Params) -> ExpiryCondition {
        let Some(lease_us) = params.lease_us() else { return ExpiryCondition::Never };
        let request = self.request_times.iter().find(|(entry, _)| *entry == owner);
        ExpiryCondition::At(request.map_or(0, |&(_, requested_us)| requested_us.saturating_add(lease_us)))
    }

    /// Records a Redlock master's vote. Reaching a majority within the lease grants the lock.
    fn on_master_granted(
        &mut self,
        world: World<'_>,
        params: &Params,
        step: Step<'_>,
        owner: LockAttemptId,
    ) -> Option<LockEvent> {
        let master = step.node?;
        let grant = Grant { owner, expiry: self.lease_expiry(owner, params) };
        if !grant.is_active(step.at_us)
            || !is_current_attempt(world, owner)
            || self.votes.contains(&(owner, master))
        {
            return None;
        }
        self.votes.retain(|(entry, _)| entry.client != owner.client || *entry == owner);
        self.votes.push((owner, master));
        let count = self.votes.iter().filter(|(entry, _)| *entry == owner).count();
        if !params.is_majority(count) || params.is_majority(count - 1) {
            return None;
        }
        self.grant_count += 1;
        Some(self.record_grant(world, step.at_us, grant, None, self.grant_count))
    }

    /// Records a newly committed coordination state, granting the lock to its first znode.
    fn on_commit(&mut self, world: World<'_>, state: &State, variant: Variant) -> Option<LockEvent> {
        self.committed = state.zxid;
        self.queue = query::queued_znodes(state)
            .into_iter()
            .map(|(owner, created)| (owner, created.token()))
            .collect();
        for (owner, rank) in self.queue.clone() {
            self.record_rank(owner, rank);
        }
        let has_ended = |expiry| matches!(expiry, ExpiryCondition::WithSession(session) if !state.sessions.contains_key(&session));
        self.active.retain(|grant| !has_ended(grant.expiry));
        let first = query::znode_grant(state, variant);
        let previous = std::mem::replace(&mut self.holder, first.map(|first| first.owner));
        let first = first.filter(|first| previous != Some(first.owner))?;
        let grant = Grant {
            owner: first.owner,
            expiry: first.session.map_or(ExpiryCondition::Never, ExpiryCondition::WithSession),
        };
        let rank = self.rank(first.owner)?;
        Some(self.record_grant(world, 0, grant, first.token, rank))
    }

    /// Checks a client's claim to the lock. A claim from a stale read, whose znode is gone, grants nothing.
    /// If the znode exists, any other holder is a conflict.
    fn check_claim(&self, owner: LockAttemptId, token: Option<u64>) -> Option<LockEvent> {
        let holder = self.holder.filter(|holder| *holder != owner)?;
        let is_queued = self.queue.iter().any(|(entry, _)| *entry == owner);
        is_queued.then_some(LockEvent::Granted { owner, token, other: Some(holder) })
    }

    fn record_grant(
        &mut self,
        world: World<'_>,
        at_us: u64,
        grant: Grant,
        token: Option<u64>,
        rank: u64,
    ) -> LockEvent {
        let owner = grant.owner;
        self.active.retain(|entry| entry.owner.client != owner.client && entry.is_active(at_us));
        let other = self.active.first().map(|entry| entry.owner);
        if grant.is_active(at_us) && is_current_attempt(world, owner) {
            self.active.push(grant);
        }
        self.record_rank(owner, rank);
        LockEvent::Granted { owner, token, other }
    }

    fn record_rank(&mut self, owner: LockAttemptId, rank: u64) {
        if self.rank(owner).is_some() {
            return;
        }
        self.ranks.push((owner, rank));
        let same_client = |(entry, _): &&(LockAttemptId, u64)| entry.client == owner.client;
        if self.ranks.iter().filter(same_client).count() > HISTORY_PER_CLIENT
            && let Some(oldest) = self.ranks.iter().position(|(entry, _)| entry.client == owner.client)
        {
            self.ranks.remove(oldest);
        }
    }
}

impl Grant {
    fn is_active(&self, at_us: u64) -> bool {
        !matches!(self.expiry, ExpiryCondition::At(until_us) if until_us <= at_us)
    }
}

/// Returns whether the client is still waiting for or using this grant. A grant made after the client gave up
/// or crashed has no holder.
fn is_current_attempt(world: World<'_>, owner: LockAttemptId) -> bool {
    let client = world.node(owner.client).and_then(query::as_client);
    let attempt = client.filter(|client| client.owner(owner.client) == Some(owner));
    let phase = attempt.and_then(|client| client.job.as_ref()).map(|job| job.phase);
    phase.is_some_and(|phase| !matches!(phase, Phase::Waiting | Phase::Releasing))
}
