//! A Redis-style store that represents the lock as one key, with wall-clock expiry and asynchronous
//! replication.

use faultscope_core::collections::VecMap;
use faultscope_core::{Input, NodeId, elapsed_us};

use super::message::{Command, LockAttemptId, LockKey, Message, Reply, StoreCommand, Timer};
use super::note::Note;
use super::{Fsync, Lock, NodeEffects, Rule, Stable, Variant};

/// A store's state. The response cache is volatile, like connection state.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Store {
    /// The failover epoch: the number of failovers that this store knows of.
    pub epoch: u32,
    /// The primary in the current epoch.
    pub primary: NodeId,
    /// The replication offset: the number of the primary's changes applied here.
    pub offset: u64,
    /// The lock key, if set.
    pub lock: Option<LockKey>,
    /// The next fencing token, in variants that issue them.
    pub next_token: u64,
    /// Each client's last command and its response, used for deduplication.
    pub response_cache: VecMap<NodeId, (LockAttemptId, StoreCommand, Message)>,
}

/// Minimum expiry timer delay. Without it, a fast clock would re-arm the timer repeatedly within one instant.
const MIN_EXPIRY_DELAY_US: u64 = 1_000;

/// The first fencing token, chosen to match Kleppmann's example.
const FIRST_TOKEN: u64 = 33;

impl Store {
    pub(super) fn boot(stable: Option<Self>, fx: &mut NodeEffects<'_>) -> Self {
        let is_restart = stable.is_some();
        let mut store = stable.unwrap_or_else(|| Self {
            epoch: 0,
            primary: fx.params().initial_primary(fx.id()),
            offset: 0,
            lock: None,
            next_token: FIRST_TOKEN,
            response_cache: VecMap::new(),
        });
        store.response_cache.clear();
        if is_restart {
            fx.note(Note::StoreRestarted { holder: store.lock.map(|key| key.owner) });
        }
        store.schedule_expiry(fx);
        let (epoch, primary) = (store.epoch, store.primary);
        store.peers(fx).for_each(|peer| fx.send(peer, Message::Primary { epoch, primary }));
        store
    }

    pub(super) fn handle(&mut self, input: Input<Lock>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Message { from, body } => self.on_message(from, body, fx),
            Input::Timer(Timer::Expiry) => {
                self.remove_if_expired(fx);
                self.schedule_expiry(fx);
            }
            Input::Timer(_) => {}
            Input::Command { op, body: Command::Promote } => self.promote(op, fx),
            Input::Command { op, .. } => fx.reply(op, Reply::WrongRole),
        }
    }

    /// Returns whether this store considers `id` the primary.
    pub fn is_primary(&self, id: NodeId) -> bool {
        self.primary == id
    }

    fn on_message(&mut self, from: NodeId, body: Message, fx: &mut NodeEffects<'_>) {
        match body {
            Message::SetNx { owner, ttl_us } => {
                self.execute_once(from, owner, StoreCommand::SetNx, fx, |store, fx| {
                    store.set_nx(owner, ttl_us, fx)
                });
            }
            Message::SetEx { owner, ttl_us } => {
                self.execute_once(from, owner, StoreCommand::SetEx, fx, |store, fx| {
                    store.set_ex(owner, ttl_us, fx)
                });
            }
            Message::Del { owner } => {
                self.execute_once(from, owner, StoreCommand::Del, fx, |store, fx| {
                    store.delete(owner, false, fx)
                });
            }
            Message::DelIfMine { owner } => {
                self.execute_once(from, owner, StoreCommand::Del, fx, |store, fx| {
                    store.delete(owner, true, fx)
                });
            }
            Message::Replicate { epoch, offset, lock, next_token } => {
                self.on_replicate(from, epoch, offset, lock, next_token, fx);
            }
            Message::Primary { epoch, primary } => self.on_primary(from, epoch, primary, fx),
            _ => {}
        }
    }

    // Client commands

    fn execute_once(
        &mut self,
        from: NodeId,
        owner: LockAttemptId,
        asked: StoreCommand,
        fx: &mut NodeEffects<'_>,
        execute: impl FnOnce(&mut Self, &mut NodeEffects<'_>) -> (bool, Option<u64>),
    ) {
        if !self.is_primary(fx.id()) {
            return fx.send(from, Message::Primary { epoch: self.epoch, primary: self.primary });
        }
        match self.response_cache.get(&owner.client) {
            Some((last_owner, last_command, response)) if (*last_owner, *last_command) == (owner, asked) => {
                return fx.send(from, response.clone());
            }
            Some((last_owner, last_command, _)) if (*last_owner, *last_command) > (owner, asked) => return,
            _ => {}
        }
        self.remove_if_expired(fx);
        let (is_ok, token) = execute(self, fx);
        let response = Message::Answer { owner, asked, is_ok, token };
        self.response_cache.insert(owner.client, (owner, asked, response.clone()));
        fx.send(from, response);
    }

    fn set_nx(
        &mut self,
        owner: LockAttemptId,
        ttl_us: Option<u64>,
        fx: &mut NodeEffects<'_>,
    ) -> (bool, Option<u64>) {
        if let Some(key) = self.lock.filter(|_| fx.params().is_enabled(Rule::Deny)) {
            fx.note(Note::Denied { owner, holder: key.owner });
            return (false, None);
        }
        let has_token = fx.params().variant == Variant::Store && fx.params().is_enabled(Rule::Fence);
        let token = has_token.then_some(self.next_token);
        self.next_token += u64::from(token.is_some());
        self.set(owner, token, ttl_us, fx);
        // A Redlock grant needs a majority, so the client reports it.
        if fx.params().variant == Variant::Redlock {
            fx.note(Note::MasterGranted { owner });
        } else {
            fx.note(Note::Granted { owner, token });
        }
        (true, token)
    }

    fn set_ex(&mut self, owner: LockAttemptId, ttl_us: u64, fx: &mut NodeEffects<'_>) -> (bool, Option<u64>) {
        self.set(owner, None, Some(ttl_us), fx);
        fx.note(Note::Overwrote { owner });
        (true, None)
    }

    fn set(
        &mut self,
        owner: LockAttemptId,
        token: Option<u64>,
        ttl_us: Option<u64>,
        fx: &mut NodeEffects<'_>,
    ) {
        let expires_us = ttl_us.map(|ttl_us| fx.now_us().saturating_add_unsigned(ttl_us));
        self.lock = Some(LockKey { owner, token, expires_us });
        self.schedule_expiry(fx);
        self.persist_and_replicate(fx);
    }

    fn delete(
        &mut self,
        owner: LockAttemptId,
        checks_owner: bool,
        fx: &mut NodeEffects<'_>,
    ) -> (bool, Option<u64>) {
        let Some(key) = self.lock.filter(|key| !checks_owner || key.owner == owner) else {
            return (false, None);
        };
        self.remove(fx);
        fx.note(Note::Released { owner, whose: key.owner });
        (true, None)
    }

    fn remove(&mut self, fx: &mut NodeEffects<'_>) {
        self.lock = None;
        fx.cancel_timer(Timer::Expiry);
        self.persist_and_replicate(fx);
    }

    // Expiry

    fn remove_if_expired(&mut self, fx: &mut NodeEffects<'_>) {
        let Some(LockKey { owner, expires_us: Some(expires_us), .. }) = self.lock else { return };
        if self.is_primary(fx.id()) && fx.now_us() >= expires_us {
            self.remove(fx);
            fx.note(Note::Expired { owner });
        }
    }

    fn schedule_expiry(&mut self, fx: &mut NodeEffects<'_>) {
        match self.lock.and_then(|key| key.expires_us).filter(|_| self.is_primary(fx.id())) {
            Some(expires_us) => {
                let remaining_us = elapsed_us(fx.now_us(), expires_us).max(MIN_EXPIRY_DELAY_US);
                fx.set_timer(Timer::Expiry, remaining_us);
            }
            None => fx.cancel_timer(Timer::Expiry),
        }
    }

    // Persistence and replication

    /// Persists a change according to the fsync policy and replicates it asynchronously.
    fn persist_and_replicate(&mut self, fx: &mut NodeEffects<'_>) {
        self.offset += 1;
        self.persist(fx);
        let (epoch, offset, lock, next_token) = (self.epoch, self.offset, self.lock, self.next_token);
        self.peers(fx).for_each(|replica| {
            fx.send(replica, Message::Replicate { epoch, offset, lock, next_token });
        });
    }

    fn persist(&self, fx: &mut NodeEffects<'_>) {
        let stable = Stable::Store(Self { response_cache: VecMap::new(), ..self.clone() });
        match fx.params().fsync {
            Fsync::Always => fx.persist_forced(stable),
            Fsync::EverySecond => fx.persist_lazily(stable),
        }
    }

    /// Returns the other stores in the replica set. Redlock masters have none.
    fn peers(&self, fx: &NodeEffects<'_>) -> impl Iterator<Item = NodeId> + use<> {
        let (id, params) = (fx.id(), fx.params());
        let count = if params.variant == Variant::Redlock { 0 } else { params.stores };
        super::server_range(1, count).filter(move |&store| store != id)
    }

    fn on_replicate(
        &mut self,
        from: NodeId,
        epoch: u32,
        offset: u64,
        lock: Option<LockKey>,
        next_token: u64,
        fx: &mut NodeEffects<'_>,
    ) {
        if epoch < self.epoch {
            return fx.send(from, Message::Primary { epoch: self.epoch, primary: self.primary });
        }
        if epoch == self.epoch && (self.is_primary(fx.id()) || offset <= self.offset) {
            return;
        }
        self.epoch = epoch;
        self.primary = from;
        self.offset = offset;
        self.lock = lock;
        self.next_token = next_token;
        self.schedule_expiry(fx);
        self.persist(fx);
    }

    fn on_primary(&mut self, from: NodeId, epoch: u32, primary: NodeId, fx: &mut NodeEffects<'_>) {
        if epoch < self.epoch {
            return fx.send(from, Message::Primary { epoch: self.epoch, primary: self.primary });
        }
        if epoch > self.epoch {
            let was_primary = self.is_primary(fx.id());
            self.epoch = epoch;
            self.primary = primary;
            self.offset = 0;
            self.schedule_expiry(fx);
            self.persist(fx);
            if was_primary {
                fx.note(Note::SteppedDown { primary });
            }
            // Prompts the new primary to send its state.
            return fx.send(primary, Message::Primary { epoch, primary });
        }
        if self.is_primary(fx.id()) {
            let (offset, lock, next_token) = (self.offset, self.lock, self.next_token);
            fx.send(from, Message::Replicate { epoch, offset, lock, next_token });
        }
    }

    /// Makes this replica the primary with whatever it has replicated, as an operator or Sentinel would.
    fn promote(&mut self, op: u64, fx: &mut NodeEffects<'_>) {
        if fx.params().variant == Variant::Redlock {
            return fx.reply(op, Reply::WrongRole);
        }
        if !self.is_primary(fx.id()) {
            self.epoch = self.epoch.saturating_add(1);
            self.primary = fx.id();
            self.persist(fx);
            fx.note(Note::Promoted { epoch: self.epoch, holder: self.lock.map(|key| key.owner) });
            self.schedule_expiry(fx);
            let (epoch, primary) = (self.epoch, self.primary);
            let recipients: Vec<NodeId> =
                self.peers(fx).chain(fx.node_config().clients.iter().copied()).collect();
            recipients.into_iter().for_each(|node| fx.send(node, Message::Primary { epoch, primary }));
        }
        fx.reply(op, Reply::Promoted { epoch: self.epoch });
    }
}
