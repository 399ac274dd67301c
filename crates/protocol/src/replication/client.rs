//! The client, which runs one read or write at a time and remembers its acknowledged writes.

use std::collections::VecDeque;

use faultscope_core::{Input, NodeId};

use super::log::Write;
use super::message::{Command, Message, Reply, Timer};
use super::note::Note;
use super::{NodeEffects, Replication, Rule, Stable};

/// A client operation in progress.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Operation {
    /// The operation ID.
    pub op: u64,
    /// The write, or `None` for a read.
    pub write: Option<Write>,
    /// The server most recently contacted.
    pub server: NodeId,
}

/// A write that a server has acknowledged.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct AckedWrite {
    /// The write's ID.
    pub write: Write,
    /// The server that acknowledged it.
    pub by: NodeId,
}

/// A client's state.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Client {
    /// The number of writes issued (durable).
    pub serial: u32,
    /// The highest epoch seen.
    pub epoch: u32,
    /// The presumed primary. Writes go to n1 if it is unknown.
    pub primary: Option<NodeId>,
    /// The operation in progress.
    pub call: Option<Operation>,
    /// The queued commands, with their operation IDs, oldest first.
    pub queue: VecDeque<(u64, Command)>,
    /// The server and result of the last read, until the next operation starts.
    pub last_read: Option<(NodeId, Option<Write>)>,
    /// The write just cancelled, until the next operation starts.
    pub cancelled: Option<Write>,
    /// The last acknowledged write.
    pub last: Option<AckedWrite>,
    /// The last write acknowledged by the previous primary, which a failover may have lost.
    pub last_before_failover: Option<AckedWrite>,
}

impl Client {
    pub(super) fn boot(stable: &Stable) -> Self {
        Self { serial: stable.serial, ..Self::default() }
    }

    pub(super) fn handle(&mut self, input: Input<Replication>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Command { op, body: Command::Cancel } => self.cancel(op, fx),
            Input::Command { op, body: Command::Handover } => fx.reply(op, Reply::WrongRole),
            Input::Command { op, body: Command::Read { at } }
                if !fx.params().servers().any(|id| id == at) =>
            {
                fx.reply(op, Reply::WrongRole);
            }
            Input::Command { op, body } => {
                self.queue.push_back((op, body));
                self.start_next(fx);
            }
            Input::Message { from, body } => self.on_message(from, body, fx),
            Input::Timer(Timer::Retry) if fx.params().is_enabled(Rule::ClientRetry) => self.retry(fx),
            Input::Timer(_) => {}
        }
    }

    fn start_next(&mut self, fx: &mut NodeEffects<'_>) {
        if self.call.is_some() {
            return;
        }
        while let Some(&(op, Command::Retry)) = self.queue.front().filter(|_| self.cancelled.is_none()) {
            self.queue.pop_front();
            fx.reply(op, Reply::NothingToRetry);
        }
        let Some((op, command)) = self.queue.pop_front() else { return };
        let primary = self.primary.or_else(|| fx.params().servers().next());
        let Some(primary) = primary else { return };
        self.last_read = None;
        let cancelled = self.cancelled.take();
        self.call = Some(match command {
            Command::Read { at } => Operation { op, write: None, server: at },
            Command::Retry => Operation { op, write: cancelled, server: primary },
            _ => {
                self.serial += 1;
                // Persist the serial before sending it, so that it is never reused.
                fx.persist_forced(Stable { serial: self.serial, ..Stable::default() });
                let write = Write { client: fx.id(), serial: self.serial };
                Operation { op, write: Some(write), server: primary }
            }
        });
        self.send_request(fx);
    }

    fn send_request(&self, fx: &mut NodeEffects<'_>) {
        let Some(Operation { op, write, server }) = self.call else { return };
        fx.send(server, write.map_or(Message::Read { op }, |write| Message::Write { write }));
        fx.set_timer(Timer::Retry, fx.params().client_retry_us);
    }

    /// Retries a read at the same server. Retries a write at the presumed primary, or at the next server if
    /// that was just tried.
    fn retry(&mut self, fx: &mut NodeEffects<'_>) {
        let Some(call) = &mut self.call else { return };
        if call.write.is_some() {
            let next = fx.params().servers().find(|server| *server > call.server);
            let known = self.primary.filter(|primary| *primary != call.server);
            call.server = known.or(next).or_else(|| fx.params().servers().next()).unwrap_or(call.server);
            self.primary = None;
        }
        fx.note(Note::ClientRetried { server: call.server });
        self.send_request(fx);
    }

    fn on_message(&mut self, from: NodeId, body: Message, fx: &mut NodeEffects<'_>) {
        match body {
            Message::Written { write, is_local } => self.on_written(from, write, is_local, fx),
            Message::Row { op, write } if self.call.is_some_and(|call| call.op == op) => {
                self.last_read = Some((from, write));
                self.complete(op, Reply::Found { at: from, write }, fx);
            }
            Message::Follow { epoch, primary } if epoch >= self.epoch => {
                let is_new_primary = epoch > self.epoch || self.primary.is_none();
                self.epoch = epoch;
                self.primary = primary;
                if let (Some(Operation { write: Some(_), server, .. }), Some(primary), true) =
                    (&mut self.call, primary, is_new_primary)
                {
                    *server = primary;
                    self.send_request(fx);
                }
            }
            _ => {}
        }
    }

    fn on_written(&mut self, from: NodeId, write: Write, is_local: bool, fx: &mut NodeEffects<'_>) {
        let Some(call) = self.call.filter(|call| call.write == Some(write)) else { return };
        self.primary = Some(from);
        if is_local {
            self.cancelled = Some(write);
            return self.complete(call.op, Reply::DoneHere { write }, fx);
        }
        let previous = self.last.replace(AckedWrite { write, by: from });
        if previous.is_some_and(|previous| previous.by != from) {
            self.last_before_failover = previous;
        }
        self.complete(call.op, Reply::Written { write }, fx);
    }

    fn complete(&mut self, op: u64, reply: Reply, fx: &mut NodeEffects<'_>) {
        self.call = None;
        fx.cancel_timer(Timer::Retry);
        fx.reply(op, reply);
        self.start_next(fx);
    }

    fn cancel(&self, op: u64, fx: &mut NodeEffects<'_>) {
        if let Some(Operation { write: Some(write), server, .. }) = self.call {
            fx.send(server, Message::Cancel { write });
        }
        fx.reply(op, Reply::Begun);
    }
}
