//! The Raft client, which sends one command at a time and retries it under the same serial number (§8).

use std::collections::VecDeque;

use faultscope_core::{Input, NodeId};
use serde::Serialize;

use super::log::{LogOperation, Value};
use super::message::{Command, Message, Reply, Timer};
use super::note::Note;
use super::{NodeEffects, Raft, Rule, Stable};

/// A client's outstanding request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct PendingRequest {
    /// The operation id of the command.
    pub op: u64,
    /// The serial number within the client's session.
    pub serial: u64,
    /// The requested operation.
    pub command: Command,
    /// The most recently contacted server.
    pub server: NodeId,
    /// The number of times the request has been sent.
    pub attempts: u32,
    /// The number of leader hints followed since the last timeout.
    pub hints_followed: u32,
    /// The number of timeouts so far.
    pub retries: u32,
}

/// The maximum number of leader hints followed between timeouts, because two servers may redirect to each
/// other.
const MAX_REDIRECTS: u32 = 3;

/// A client's state.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Client {
    /// The highest serial number used (persistent). Serial numbers are never reused.
    pub last_serial: u64,
    /// The outstanding request, if any.
    pub call: Option<PendingRequest>,
    /// The commands not yet started, with their operation ids, oldest first.
    pub queue: VecDeque<(u64, Command)>,
    /// The last known leader.
    pub leader_hint: Option<NodeId>,
}

impl Client {
    pub(super) fn boot(stable: &Stable) -> Self {
        Self { last_serial: stable.last_serial, call: None, queue: VecDeque::new(), leader_hint: None }
    }

    pub(super) fn handle(&mut self, input: Input<Raft>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Command { op, body } => {
                self.queue.push_back((op, body));
                self.start_next_request(fx);
            }
            Input::Message { from, body: Message::ClientReply { serial, value, leader_hint } } => {
                self.on_response(from, serial, value, leader_hint, fx);
            }
            Input::Timer(Timer::Retry) => self.retry(fx),
            Input::Message { .. } | Input::Timer(_) => {}
        }
    }

    fn start_next_request(&mut self, fx: &mut NodeEffects<'_>) {
        if self.call.is_some() {
            return;
        }
        let Some(server) = self.leader_hint.or_else(|| random_server(fx)) else { return };
        let Some((op, command)) = self.queue.pop_front() else { return };
        let serial = self.allocate_serial(fx);
        self.call =
            Some(PendingRequest { op, serial, command, server, attempts: 0, hints_followed: 0, retries: 0 });
        self.send_request(server, fx);
    }

    /// Allocates and persists a serial number. Reusing one after a crash would make a new command look like a
    /// duplicate.
    fn allocate_serial(&mut self, fx: &mut NodeEffects<'_>) -> u64 {
        self.last_serial += 1;
        fx.persist_forced(Stable { last_serial: self.last_serial, ..Stable::default() });
        self.last_serial
    }

    fn send_request(&mut self, server: NodeId, fx: &mut NodeEffects<'_>) {
        let Some(call) = &mut self.call else { return };
        call.server = server;
        call.attempts += 1;
        let (client, serial) = (fx.id(), call.serial);
        let request = |op| Message::ClientRequest { serial, op };
        let message = match call.command {
            Command::Write { key, value } => request(LogOperation::Write { client, serial, key, value }),
            Command::Read { key } => request(LogOperation::Read { client, serial, key }),
            Command::Add { server } => Message::AddServer { serial, server },
            Command::Remove { server } => Message::RemoveServer { serial, server },
            Command::Replace { old, new } => Message::ReplaceServer { serial, old, new },
            // A client cannot become a member, so this request changes nothing.
            Command::Enter => Message::AddServer { serial, server: client },
        };
        fx.send(server, message);
        fx.set_timer(Timer::Retry, fx.params().client_retry_us);
    }

    fn on_response(
        &mut self,
        from: NodeId,
        serial: u64,
        value: Option<Value>,
        leader_hint: Option<NodeId>,
        fx: &mut NodeEffects<'_>,
    ) {
        let Some(call) = self.call.filter(|call| call.serial == serial) else { return };
        match value {
            Some(value) => {
                self.leader_hint = Some(from);
                self.call = None;
                fx.cancel_timer(Timer::Retry);
                fx.reply(call.op, Reply::Done(value));
                self.start_next_request(fx);
            }
            None => {
                self.leader_hint = leader_hint.filter(|&hint| hint != from);
                let may_follow = call.server == from && call.hints_followed < MAX_REDIRECTS;
                if let Some(hint) = self.leader_hint.filter(|_| may_follow) {
                    self.call = Some(PendingRequest { hints_followed: call.hints_followed + 1, ..call });
                    self.send_request(hint, fx);
                }
            }
        }
    }

    fn retry(&mut self, fx: &mut NodeEffects<'_>) {
        let Some(call) = self.call else { return };
        let servers = &fx.node_config().servers;
        let count = servers.len().max(1);
        let retries = call.retries + 1;
        let serial =
            if fx.params().is_enabled(Rule::ClientRetry) { call.serial } else { self.allocate_serial(fx) };
        // Skip further ahead on each of the first retries, because the next server may redirect back to an
        // isolated leader. Then switch to round-robin, because skipping can miss some servers.
        let start = if retries as usize <= count {
            servers.iter().position(|&server| server == call.server).unwrap_or(0)
        } else {
            0
        };
        let Some(&server) = servers.get((start + retries as usize) % count) else { return };
        self.leader_hint = None;
        self.call = Some(PendingRequest { hints_followed: 0, retries, serial, ..call });
        fx.note(Note::ClientRetried { serial, server });
        self.send_request(server, fx);
    }
}

fn random_server(fx: &mut NodeEffects<'_>) -> Option<NodeId> {
    let servers = &fx.node_config().servers;
    let index = fx.choose("first server", u32::try_from(servers.len()).unwrap_or(0));
    servers.get(usize::try_from(index).ok()?).copied()
}
