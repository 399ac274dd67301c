//! Client-side lock recipes built on the coordination service.
//!
//! - [`Variant::Znode`]: each client creates an ephemeral sequential znode. The lowest holds the lock and
//!   every other watches its predecessor. The sequence number is the fencing token.
//! - [`Variant::ZnodePersistent`]: a single persistent znode, which outlives its creator and which any client
//!   can delete.
//! - [`Variant::Chubby`]: a single ephemeral znode. Each grant writes the parent, whose version is the
//!   sequencer's *generation number*. A holder writes `free` before releasing. If that mark is missing, the
//!   next client waits out the *lock-delay*, as the failed holder's requests may be in flight. Chubby
//!   enforces the delay on its servers; here the client library does.

use faultscope_core::Input;
use serde::Serialize;

use super::{Client, Phase};
use crate::coordination::{self, ClientOperation, Coordination, Event, OpResult, Precondition, Stable};
use crate::lock::message::{LockAttemptId, Reply, Timer};
use crate::lock::note::Note;
use crate::lock::{NodeEffects, Rule, Variant, with_service};

/// Path of the parent of all lock znodes.
pub const LOCK_ROOT: &str = "/lock";
/// Path of the lock in variants that use a single znode.
pub const HOLDER_PATH: &str = "/lock/holder";

/// The client's current step in a lock recipe.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum RecipeStep {
    /// Not waiting for the service.
    #[default]
    Idle,
    /// Waiting for a session.
    Opening,
    /// Creating its znode.
    Creating,
    /// Listing the znodes to find its queue position.
    Listing,
    /// Waiting for another znode to be deleted.
    Watching,
    /// Reading the parent to see whether the previous holder released cleanly.
    Checking,
    /// Waiting out the lock-delay.
    LockDelay,
    /// Incrementing the generation number, which serves as the fencing token.
    IncrementingGeneration,
    /// Deleting its znode.
    Deleting,
    /// Waiting for the session to be confirmed, because the read that granted the lock may be stale.
    Suspended,
}

/// A lock client's coordination session and recipe state.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct LockSession {
    /// The embedded coordination client.
    pub client: coordination::Client,
    /// The current step of the recipe.
    pub step: RecipeStep,
    /// Serial number of the awaited request.
    pub request: Option<u64>,
    /// Path of the client's own znode.
    pub znode: Option<String>,
    /// Path of the watched znode.
    pub watching: Option<String>,
    /// Chubby: the grant suspended while the session is in doubt.
    pub in_jeopardy: Option<LockAttemptId>,
    /// Pending forced releases, as (request serial number, command ID).
    pub releases: Vec<(u64, u64)>,
}

impl LockSession {
    pub(super) fn boot(stable: &Stable, fx: &mut NodeEffects<'_>) -> Self {
        Self {
            client: with_service(fx, |fx| coordination::Client::boot(stable, fx)),
            step: RecipeStep::Idle,
            request: None,
            znode: None,
            watching: None,
            in_jeopardy: None,
            releases: Vec::new(),
        }
    }

    fn submit(&mut self, op: ClientOperation, fx: &mut NodeEffects<'_>) -> u64 {
        with_service(fx, |fx| self.client.submit(op, fx))
    }

    /// Submits `op` and enters `step` to await its result.
    fn start_step(&mut self, step: RecipeStep, op: ClientOperation, fx: &mut NodeEffects<'_>) {
        self.request = Some(self.submit(op, fx));
        self.step = step;
    }

    fn create(&mut self, owner: LockAttemptId, fx: &mut NodeEffects<'_>) {
        if self.client.session().is_none() {
            self.step = RecipeStep::Opening;
            return;
        }
        let is_sequential = fx.params().variant == Variant::Znode;
        let op = ClientOperation::Create {
            path: if is_sequential { format!("{LOCK_ROOT}/n_") } else { HOLDER_PATH.to_owned() },
            data: owner.to_string(),
            ephemeral: fx.params().variant != Variant::ZnodePersistent,
            sequential: is_sequential,
        };
        self.start_step(RecipeStep::Creating, op, fx);
    }

    fn list(&mut self, fx: &mut NodeEffects<'_>) {
        let watch = fx.params().watches_all;
        self.start_step(
            RecipeStep::Listing,
            ClientOperation::GetChildren { path: LOCK_ROOT.to_owned(), watch },
            fx,
        );
    }

    fn watch(&mut self, path: String, fx: &mut NodeEffects<'_>) {
        self.watching = Some(path.clone());
        self.start_step(RecipeStep::Watching, ClientOperation::Exists { path, watch: true }, fx);
    }

    fn increment_generation(&mut self, fx: &mut NodeEffects<'_>) {
        let (path, data) = (LOCK_ROOT.to_owned(), "held".to_owned());
        self.start_step(
            RecipeStep::IncrementingGeneration,
            ClientOperation::SetData { path, data, guard: Precondition::Any },
            fx,
        );
    }

    /// Deletes the client's znode, if any, and returns whether a response is pending.
    fn delete(&mut self, fx: &mut NodeEffects<'_>) -> bool {
        let Some(path) = self.znode.take() else { return false };
        if fx.params().variant == Variant::Chubby {
            let (path, data) = (LOCK_ROOT.to_owned(), "free".to_owned());
            self.submit(ClientOperation::SetData { path, data, guard: Precondition::Any }, fx);
        }
        self.start_step(RecipeStep::Deleting, ClientOperation::Delete { path, guard: delete_guard(fx) }, fx);
        true
    }

    /// Deletes the client's znode without awaiting the response.
    fn clean_up(&mut self, fx: &mut NodeEffects<'_>) {
        if let Some(path) = self.znode.take() {
            self.submit(ClientOperation::Delete { path, guard: delete_guard(fx) }, fx);
        }
        self.step = RecipeStep::Idle;
        self.request = None;
        self.in_jeopardy = None;
    }
}

/// Returns the delete precondition: none for the persistent znode, and session ownership otherwise.
fn delete_guard(fx: &NodeEffects<'_>) -> Precondition {
    if fx.params().variant == Variant::ZnodePersistent { Precondition::Any } else { Precondition::Owner }
}

impl Client {
    pub(super) fn acquire_via_service(&mut self, fx: &mut NodeEffects<'_>) {
        let owner = self.owner(fx.id());
        let (Some(service), Some(owner), Some(job)) = (self.service.as_mut(), owner, self.job.as_mut())
        else {
            return;
        };
        job.phase = Phase::Acquiring;
        service.create(owner, fx);
    }

    /// Releases the lock and returns whether a response is pending.
    pub(super) fn release_via_service(&mut self, fx: &mut NodeEffects<'_>) -> bool {
        self.service.as_mut().is_some_and(|service| service.delete(fx))
    }

    /// Abandons the client's znode without awaiting its deletion.
    pub(super) fn clean_up(&mut self, fx: &mut NodeEffects<'_>) {
        if let Some(service) = &mut self.service {
            service.clean_up(fx);
        }
    }

    /// Handles the user's command to delete the lock regardless of its holder.
    pub(super) fn force_release(&mut self, op: u64, fx: &mut NodeEffects<'_>) {
        match &mut self.service {
            Some(service) if fx.params().variant == Variant::ZnodePersistent => {
                let delete =
                    ClientOperation::Delete { path: HOLDER_PATH.to_owned(), guard: Precondition::Any };
                let request = service.submit(delete, fx);
                service.releases.push((request, op));
            }
            _ => fx.reply(op, Reply::WrongRole),
        }
    }

    pub(super) fn on_service_input(&mut self, input: Input<Coordination>, fx: &mut NodeEffects<'_>) {
        let Some(service) = &mut self.service else { return };
        for event in with_service(fx, |fx| service.client.handle(input, fx)) {
            self.on_event(event, fx);
        }
    }

    fn on_event(&mut self, event: Event, fx: &mut NodeEffects<'_>) {
        match event {
            Event::Opened(_) => {
                if self.step() == RecipeStep::Opening {
                    self.acquire_via_service(fx);
                }
            }
            Event::Answered { serial, answer, .. } => self.on_service_response(serial, answer, fx),
            Event::Fired { .. } if self.step() == RecipeStep::Watching => self.on_watch_fired(fx),
            Event::Fired { .. } => {}
            Event::InDoubt => self.on_session_in_doubt(fx),
            Event::Confirmed => self.on_session_confirmed(fx),
            Event::Expired => self.on_session_expired(fx),
        }
    }

    fn step(&self) -> RecipeStep {
        self.service.as_ref().map_or(RecipeStep::Idle, |service| service.step)
    }

    fn on_service_response(&mut self, serial: u64, answer: OpResult, fx: &mut NodeEffects<'_>) {
        let Some(service) = &mut self.service else { return };
        if let Some(index) = service.releases.iter().position(|(request, _)| *request == serial) {
            let (_, op) = service.releases.remove(index);
            return fx.reply(op, Reply::Released { was_held: answer == OpResult::Done });
        }
        if service.request != Some(serial) {
            return;
        }
        service.request = None;
        match (service.step, answer) {
            (RecipeStep::Creating, OpResult::Created { path, .. }) => self.on_created(path, fx),
            (RecipeStep::Creating, _) if fx.params().variant == Variant::Chubby => {
                service.watch(HOLDER_PATH.to_owned(), fx);
            }
            (RecipeStep::Creating, _) => {
                service.step = RecipeStep::Idle;
                self.back_off(fx);
            }
            (RecipeStep::Listing, OpResult::Children(names)) => self.check_queue_position(&names, fx),
            (RecipeStep::Watching, OpResult::Exists(None)) => self.on_watch_fired(fx),
            (RecipeStep::Checking, OpResult::Data { data, .. }) => self.on_parent_read(&data, fx),
            (RecipeStep::IncrementingGeneration, OpResult::Set { version }) => {
                self.on_service_grant(Some(u64::from(version)), fx);
            }
            (RecipeStep::Deleting, _) => {
                service.step = RecipeStep::Idle;
                self.on_released(fx);
            }
            _ => {}
        }
    }

    fn on_created(&mut self, path: String, fx: &mut NodeEffects<'_>) {
        let Some(service) = &mut self.service else { return };
        service.znode = Some(path);
        match fx.params().variant {
            Variant::Znode => service.list(fx),
            Variant::Chubby => {
                service.start_step(
                    RecipeStep::Checking,
                    ClientOperation::GetData { path: LOCK_ROOT.to_owned(), watch: false },
                    fx,
                );
            }
            _ => self.on_service_grant(None, fx),
        }
    }

    /// Takes the lock if the client's znode is first, and otherwise waits for its predecessor.
    fn check_queue_position(&mut self, names: &[String], fx: &mut NodeEffects<'_>) {
        let Some(service) = &mut self.service else { return };
        let own_name = service.znode.as_ref().and_then(|path| path.rsplit('/').next());
        let index = names.iter().position(|name| Some(name.as_str()) == own_name);
        match index {
            Some(0) => {
                let token = names.first().and_then(|name| name.trim_start_matches("n_").parse().ok());
                self.on_service_grant(token, fx);
            }
            Some(_) if fx.params().watches_all => service.step = RecipeStep::Watching,
            Some(index) => {
                let predecessor = format!("{LOCK_ROOT}/{}", names[index - 1]);
                service.watch(predecessor, fx);
            }
            None => {
                service.clean_up(fx);
                self.back_off(fx);
            }
        }
    }

    fn on_watch_fired(&mut self, fx: &mut NodeEffects<'_>) {
        let owner = self.owner(fx.id());
        let (Some(service), Some(owner)) = (self.service.as_mut(), owner) else { return };
        service.watching = None;
        match fx.params().variant {
            Variant::Chubby => service.create(owner, fx),
            _ => service.list(fx),
        }
    }

    /// Starts the lock-delay unless the previous holder released cleanly.
    fn on_parent_read(&mut self, data: &str, fx: &mut NodeEffects<'_>) {
        let Some(service) = &mut self.service else { return };
        if data == "held" && fx.params().lock_delay_us > 0 && fx.params().is_enabled(Rule::LockDelay) {
            service.step = RecipeStep::LockDelay;
            fx.note(Note::LockDelay);
            return fx.set_timer(Timer::LockDelay, fx.params().lock_delay_us);
        }
        self.on_lock_delay_elapsed(fx);
    }

    pub(super) fn on_lock_delay_elapsed(&mut self, fx: &mut NodeEffects<'_>) {
        let Some(service) = &mut self.service else { return };
        if matches!(service.step, RecipeStep::Checking | RecipeStep::LockDelay) {
            service.increment_generation(fx);
        }
    }

    fn on_service_grant(&mut self, token: Option<u64>, fx: &mut NodeEffects<'_>) {
        let owner = self.owner(fx.id()).filter(|_| self.phase() == Some(Phase::Acquiring));
        let (Some(service), Some(owner)) = (self.service.as_mut(), owner) else { return };
        // A persistent znode does not depend on the session.
        if fx.params().variant != Variant::ZnodePersistent && !service.client.is_session_confirmed() {
            service.step = RecipeStep::Suspended;
            return;
        }
        service.step = RecipeStep::Idle;
        fx.note(Note::Granted { owner, token });
        self.on_grant(token, fx);
    }

    // Session events

    /// Stops acting as the holder, since the session may have expired.
    fn on_session_in_doubt(&mut self, fx: &mut NodeEffects<'_>) {
        if fx.params().variant == Variant::ZnodePersistent || !fx.params().is_enabled(Rule::Jeopardy) {
            return;
        }
        let Some(owner) = self.holding.take() else { return };
        let is_working = matches!(self.phase(), Some(Phase::Reading | Phase::Working));
        if fx.params().variant == Variant::Chubby {
            fx.note(Note::Jeopardy { owner });
            fx.set_timer(Timer::Lease, fx.params().grace_us);
            if let Some(service) = &mut self.service {
                service.in_jeopardy = Some(owner);
            }
            if let Some(job) = self.job.as_mut().filter(|_| is_working) {
                job.phase = Phase::Jeopardy;
                fx.cancel_timer(Timer::Retry);
                fx.cancel_timer(Timer::Work);
            }
            return;
        }
        fx.note(Note::LeaseEnded { owner });
        self.token = None;
        if is_working {
            fx.cancel_timer(Timer::Work);
            self.clean_up(fx);
            self.back_off(fx);
        }
    }

    fn on_session_confirmed(&mut self, fx: &mut NodeEffects<'_>) {
        if self.step() == RecipeStep::Suspended {
            return self.revalidate_grant(fx);
        }
        if fx.is_overdue(&Timer::Lease) {
            fx.cancel_timer(Timer::Lease);
            return self.on_grace_expired(fx);
        }
        let owner = self.service.as_mut().and_then(|service| service.in_jeopardy.take());
        let Some(owner) = owner else { return };
        fx.cancel_timer(Timer::Lease);
        fx.note(Note::Safe { owner });
        self.holding = Some(owner);
        if self.phase() == Some(Phase::Jeopardy) {
            self.enter_phase(Phase::Reading, fx);
        }
    }

    fn revalidate_grant(&mut self, fx: &mut NodeEffects<'_>) {
        let Some(service) = &mut self.service else { return };
        match fx.params().variant {
            Variant::Chubby => service.increment_generation(fx),
            _ => service.list(fx),
        }
    }

    /// Gives up the lock when Chubby's grace period elapses with no response from a master.
    pub(super) fn on_grace_expired(&mut self, fx: &mut NodeEffects<'_>) {
        let owner = self.service.as_mut().and_then(|service| service.in_jeopardy.take());
        let Some(owner) = owner else { return };
        self.lose_lock(owner, fx);
        self.clean_up(fx);
        if self.phase() == Some(Phase::Jeopardy) {
            self.back_off(fx);
        }
    }

    fn lose_lock(&mut self, owner: LockAttemptId, fx: &mut NodeEffects<'_>) {
        self.holding = None;
        self.token = None;
        fx.note(Note::LeaseEnded { owner });
    }

    /// Handles the loss of the session's ephemeral znodes and pending requests.
    fn on_session_expired(&mut self, fx: &mut NodeEffects<'_>) {
        let is_ephemeral = fx.params().variant != Variant::ZnodePersistent;
        let Some(service) = &mut self.service else { return };
        for (_, op) in std::mem::take(&mut service.releases) {
            fx.reply(op, Reply::Unknown);
        }
        service.request = None;
        service.watching = None;
        let (step, suspended) = (std::mem::take(&mut service.step), service.in_jeopardy.take());
        fx.cancel_timer(Timer::LockDelay);
        if !is_ephemeral {
            return self.retry_after_session_loss(step, fx);
        }
        service.znode = None;
        if let Some(owner) = self.holding.or(suspended) {
            fx.cancel_timer(Timer::Lease);
            self.lose_lock(owner, fx);
        }
        match self.phase() {
            Some(Phase::Acquiring | Phase::Reading | Phase::Working | Phase::Jeopardy) => {
                fx.cancel_timer(Timer::Work);
                self.back_off(fx);
            }
            Some(Phase::Releasing) => self.on_released(fx),
            _ => {}
        }
    }

    /// Retries the request lost with the session. The persistent znode itself is unaffected.
    fn retry_after_session_loss(&mut self, step: RecipeStep, fx: &mut NodeEffects<'_>) {
        match step {
            RecipeStep::Creating | RecipeStep::Opening => self.back_off(fx),
            RecipeStep::Deleting => {
                if let Some(service) = &mut self.service {
                    service.znode = Some(HOLDER_PATH.to_owned());
                    service.delete(fx);
                }
            }
            _ => {}
        }
    }
}
