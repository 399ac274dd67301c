//! A replica, which serves a request only if it has the versions that the request requires.

use faultscope_core::{Input, NodeId};

use super::message::{Command, Message, Note, Reply, Timer, Write};
use super::params::{Guarantee, LOGGED_VERSIONS, REPLICAS, Rule, Versions};
use super::{Fx, Sessions};

/// The state of a replica. It is saved when a client's write is accepted; the rest can be pulled again.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Replica {
    /// The latest versions whose dependencies have also been applied.
    pub applied: Versions,
    /// The latest versions received, even if held back. Reads that need no consistent prefix return these.
    pub received: Versions,
    /// The recent writes, in order of key and version.
    pub log: Vec<Write>,
    /// For each peer, the local time of the latest pull that it answered.
    pulled_us: [Option<i64>; 2],
}

impl Replica {
    pub(super) fn handle(&mut self, input: Input<Sessions>, fx: &mut Fx<'_>) {
        let before = self.applied;
        match input {
            Input::Message { from, body } => self.on_message(from, body, fx),
            Input::Timer(_) => pull(fx),
            Input::Command { op, body } => {
                match body {
                    Command::Fetch { key, version } => send_to_peers(Message::Fetch { key, version }, fx),
                    Command::Sync => pull(fx),
                    Command::Request { .. } => return fx.reply(op, Reply::WrongNode),
                }
                fx.reply(op, Reply::Accepted);
            }
        }
        if self.applied != before {
            fx.note(Note::Applied { versions: self.applied });
        }
    }

    fn on_message(&mut self, from: NodeId, message: Message, fx: &mut Fx<'_>) {
        match message {
            Message::Read { request, attempt, guarantee, required } => {
                let versions =
                    if guarantee.includes(Guarantee::Prefix) { self.applied } else { self.received };
                let response = if !versions.covers(required) {
                    refuse(request, attempt, Note::ReadRefused { versions, required }, fx)
                } else if guarantee == Guarantee::Bounded && self.is_stale(fx) {
                    refuse(request, attempt, Note::TooStale, fx)
                } else {
                    Message::Value { request, versions }
                };
                fx.send(from, response);
            }
            Message::Write { request, attempt, write } => {
                let response = self.on_write(request, attempt, write, fx);
                fx.send(from, response);
            }
            Message::Fetch { key, version } => {
                if let Some(&write) =
                    self.log.iter().find(|write| (write.key, write.version) == (key, version))
                {
                    fx.send(from, Message::Replicate { write });
                }
            }
            Message::Replicate { write } => {
                self.receive(write, fx);
                if self.is_unapplied(&write) {
                    fx.note(Note::HeldBack { write });
                }
            }
            Message::Pull { asked_us } => {
                fx.send(from, Message::Snapshot { asked_us, versions: self.applied });
            }
            Message::Snapshot { asked_us, versions } => {
                if let Some((_, pulled_us)) =
                    peers(fx.id()).zip(&mut self.pulled_us).find(|(id, _)| *id == from)
                {
                    *pulled_us = Some(asked_us).max(*pulled_us);
                }
                // A snapshot contains its own dependencies, so it never waits.
                self.applied.merge(versions);
                self.received.merge(versions);
                self.apply_ready_writes(fx);
            }
            Message::Value { .. } | Message::Written { .. } | Message::Behind { .. } => {}
        }
    }

    fn on_write(&mut self, request: u64, attempt: u8, write: Write, fx: &mut Fx<'_>) -> Message {
        if !self.applied.covers(write.dependencies) {
            let note = Note::WriteRefused { versions: self.applied, required: write.dependencies };
            return refuse(request, attempt, note, fx);
        }
        // A retry that is already applied is durable at the replica that first accepted it.
        if self.is_unapplied(&write) {
            self.receive(write, fx);
            fx.persist_forced(Some(Sessions::Replica(self.clone())));
            if fx.params().is_automatic {
                send_to_peers(Message::Replicate { write }, fx);
            }
        }
        Message::Written { request }
    }

    /// Returns whether `write` is newer than the applied version of its key.
    pub const fn is_unapplied(&self, write: &Write) -> bool {
        write.version > self.applied.get(write.key)
    }

    fn receive(&mut self, write: Write, fx: &Fx<'_>) {
        if let Err(index) =
            self.log.binary_search_by_key(&(write.key, write.version), |old| (old.key, old.version))
        {
            self.log.insert(index, write);
        }
        self.received.raise(write.key, write.version);
        self.apply_ready_writes(fx);
        self.log.retain(|old| self.received.get(old.key) - old.version < LOGGED_VERSIONS);
    }

    fn apply_ready_writes(&mut self, fx: &Fx<'_>) {
        let is_checked = fx.params().is_enabled(Rule::CheckDependencies);
        while let Some(write) = self.log.iter().find(|write| {
            self.is_unapplied(write) && (!is_checked || self.applied.covers(write.dependencies))
        }) {
            self.applied.raise(write.key, write.version);
        }
    }

    /// Returns whether a peer may have a write that is older than the staleness bound and missing here.
    fn is_stale(&self, fx: &mut Fx<'_>) -> bool {
        let oldest_us = fx.now_us().saturating_sub_unsigned(fx.params().staleness_us);
        fx.params().is_enabled(Rule::CheckFreshness)
            && self.pulled_us.iter().any(|&at_us| at_us < Some(oldest_us))
    }
}

/// Returns a refusal. Once the client could have tried every replica, this one starts to catch up.
fn refuse(request: u64, attempt: u8, reason: Note, fx: &mut Fx<'_>) -> Message {
    fx.note(reason);
    if usize::from(attempt) >= REPLICAS.len() {
        pull(fx);
    }
    Message::Behind { request }
}

fn pull(fx: &mut Fx<'_>) {
    send_to_peers(Message::Pull { asked_us: fx.now_us() }, fx);
    schedule_pull(fx);
}

pub(super) fn schedule_pull(fx: &mut Fx<'_>) {
    if fx.params().is_automatic {
        let delay_us = fx.delay_us("pull interval", 400_000..600_000);
        fx.set_timer(Timer::Pull, delay_us);
    }
}

fn peers(id: NodeId) -> impl Iterator<Item = NodeId> {
    REPLICAS.into_iter().filter(move |&peer| peer != id)
}

fn send_to_peers(message: Message, fx: &mut Fx<'_>) {
    for peer in peers(fx.id()) {
        fx.send(peer, message);
    }
}
