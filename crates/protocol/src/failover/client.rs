//! The client, which looks up the active site, caches its address and sends writes to it.

use std::collections::VecDeque;

use faultscope_core::{Input, NodeId};

use super::message::{Command, Message, Reply, Timer};
use super::note::Note;
use super::{Failover, NodeEffects, Rule, Stable, WITNESS_ID};
use crate::replication::Write;

/// A write that awaits acknowledgement.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct PendingWrite {
    /// The operation id of the command.
    pub op: u64,
    /// The write's identifier.
    pub write: Write,
}

/// A client's cached address of the active site, and its pending writes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Client {
    /// The serial of the latest write.
    pub serial: u32,
    /// The value of `serial` at boot. All later writes except the pending one have been acknowledged.
    pub serial_at_boot: u32,
    /// The cached address of the active site.
    pub site: Option<NodeId>,
    /// Whether the cached address is within its TTL.
    pub is_fresh: bool,
    /// The outstanding write, if any.
    pub pending: Option<PendingWrite>,
    /// The operation ids of queued commands, oldest first.
    pub queue: VecDeque<u64>,
    /// The last acknowledged write.
    pub last_acknowledged: Option<Write>,
}

impl Client {
    pub(super) fn boot(stable: &Stable) -> Self {
        Self { serial: stable.serial, serial_at_boot: stable.serial, ..Self::default() }
    }

    pub(super) fn handle(&mut self, input: Input<Failover>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Command { op, body: Command::Write } => {
                self.queue.push_back(op);
                self.start_next_write(fx);
            }
            Input::Command { op, body: Command::Activate } => fx.reply(op, Reply::WrongRole),
            Input::Message { body: Message::Address { site }, .. } => self.on_address(site, fx),
            Input::Message { body: Message::Written { write }, .. } => self.on_written(write, fx),
            Input::Timer(Timer::Ttl) => {
                self.is_fresh = false;
                fx.note(Note::AddressExpired);
            }
            Input::Timer(Timer::Retry) if fx.params().is_enabled(Rule::ClientRetry) => {
                fx.note(Note::ClientRetried);
                self.send_request(true, fx);
            }
            Input::Message { .. } | Input::Timer(_) => {}
        }
    }

    fn start_next_write(&mut self, fx: &mut NodeEffects<'_>) {
        if self.pending.is_some() {
            return;
        }
        let Some(op) = self.queue.pop_front() else { return };
        self.serial += 1;
        // Persist the serial before sending it, so that it is never reused.
        fx.persist_forced(Stable { serial: self.serial, ..Stable::default() });
        self.pending = Some(PendingWrite { op, write: Write { client: fx.id(), serial: self.serial } });
        self.send_request(false, fx);
    }

    /// Sends the pending write, or a lookup if the address has expired. A retry also falls back on the
    /// expired address.
    fn send_request(&self, is_retry: bool, fx: &mut NodeEffects<'_>) {
        let Some(PendingWrite { write, .. }) = self.pending else { return };
        if !self.is_fresh {
            fx.send(WITNESS_ID, Message::Lookup);
        }
        if let Some(site) = self.site.filter(|_| self.is_fresh || is_retry) {
            fx.send(site, Message::Write { write });
        }
        fx.set_timer(Timer::Retry, fx.params().client_retry_us);
    }

    fn on_address(&mut self, site: NodeId, fx: &mut NodeEffects<'_>) {
        self.site = Some(site);
        self.is_fresh = true;
        if fx.params().is_enabled(Rule::LookUpAgain) {
            fx.set_timer(Timer::Ttl, fx.params().ttl_us);
        }
        self.send_request(false, fx);
    }

    fn on_written(&mut self, write: Write, fx: &mut NodeEffects<'_>) {
        let Some(pending) = self.pending.take_if(|pending| pending.write == write) else { return };
        self.last_acknowledged = Some(write);
        fx.cancel_timer(Timer::Retry);
        fx.reply(pending.op, Reply::Written { write });
        self.start_next_write(fx);
    }
}
