//! The client, which coordinates its own operations one at a time.
//!
//! Every operation starts by querying the key's replicas. A read returns the merged responses, and a write
//! supersedes them.

use std::collections::VecDeque;

use faultscope_core::collections::{VecMap, VecSet};
use faultscope_core::{Input, NodeId, Outcome, Reply as _};
use serde::Serialize;

use super::message::{Command, Message, Reply, Timer};
use super::note::Note;
use super::version::{Expiry, Record, Records, Version, Writer, dominates, items, merge};
use super::{NodeEffects, Quorum, Rule, Stable, Versioning};

/// The phase of an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Phase {
    /// Waiting for R responses.
    Querying,
    /// Waiting for W acknowledgements.
    Storing,
}

/// A client operation in progress.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Operation {
    /// The operation ID, which tags its messages.
    pub op: u64,
    /// The command being executed.
    pub command: Command,
    /// The current phase.
    pub phase: Phase,
    /// The query responses, by server.
    pub responses: VecMap<NodeId, Records>,
    /// The records being written or written back.
    pub records: Records,
    /// The servers that have acknowledged the write.
    pub stored: VecSet<NodeId>,
}

/// A completed read, retained for read repair.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct PastRead {
    /// The operation ID.
    pub op: u64,
    /// The records returned.
    pub records: Records,
}

/// The number of reads retained, so that replicas that respond late can still be repaired.
const MAX_PAST_READS: usize = 6;

/// A client that coordinates its own reads and writes.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    /// The boot count (durable).
    pub incarnation: u32,
    /// The operation in progress.
    pub call: Option<Operation>,
    /// The queued commands, oldest first.
    pub queue: VecDeque<(u64, Command)>,
    /// This incarnation's last write to each key. The next write must supersede it even if no replica stored
    /// it.
    pub written: VecMap<u8, Records>,
    /// The most recent reads, oldest first.
    pub reads: VecDeque<PastRead>,
    /// The last command and its outcome, until the next one starts.
    pub last: Option<(Command, Outcome)>,
}

impl Client {
    pub(super) fn boot(stable: &Stable, fx: &mut NodeEffects<'_>) -> Self {
        let incarnation = stable.incarnation.saturating_add(1);
        fx.persist_forced(Stable { incarnation, ..Stable::default() });
        let (queue, written, reads) = (VecDeque::new(), VecMap::new(), VecDeque::new());
        Self { incarnation, call: None, queue, written, reads, last: None }
    }

    pub(super) fn handle(&mut self, input: Input<Quorum>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Command { op, body } => {
                self.queue.push_back((op, body));
                self.start_next(fx);
            }
            Input::Message { from, body: Message::Found { op, key, records } } => match &mut self.call {
                Some(call) if call.op == op && call.phase == Phase::Querying => {
                    call.responses.insert(from, records);
                    self.try_finish_query(false, fx);
                }
                _ => self.read_repair(from, op, key, &records, fx),
            },
            Input::Message { from, body: Message::Stored { op } } => {
                if let Some(call) = self.call.as_mut().filter(|call| call.op == op) {
                    call.stored.insert(from);
                    self.try_finish_store(fx);
                }
            }
            Input::Timer(Timer::Patience) => self.retry(fx),
            Input::Timer(Timer::Timeout) => self.on_timeout(fx),
            Input::Message { .. } | Input::Timer(_) => {}
        }
    }

    fn start_next(&mut self, fx: &mut NodeEffects<'_>) {
        if self.call.is_some() {
            return;
        }
        let Some((op, command)) = self.queue.pop_front() else { return };
        let call = Operation {
            op,
            command,
            phase: Phase::Querying,
            responses: VecMap::new(),
            records: Records::new(),
            stored: VecSet::new(),
        };
        fx.set_timer(Timer::Timeout, fx.params().timeout_us);
        call.send_to_replicas(fx);
        self.call = Some(call);
        self.last = None;
    }

    /// Ends the query phase once R servers have responded. A read that does not compare versions also waits
    /// for the key's first replica, until the retry timer fires.
    fn try_finish_query(&mut self, timed_out: bool, fx: &mut NodeEffects<'_>) {
        let Some(call) = self.call.as_mut().filter(|call| call.phase == Phase::Querying) else { return };
        let (params, key) = (fx.params(), call.command.key());
        let mut replicas = params.replicas_of(key, &fx.node_config().servers);
        let ignores_versions =
            call.command == (Command::Read { key }) && !params.is_enabled(Rule::NewestVersion);
        let first = replicas.find(|replica| !timed_out || call.responses.contains_key(replica));
        let has_first = first.is_some_and(|first| call.responses.contains_key(&first));
        // A timestamp does not depend on earlier versions, so such a write never needs more than W servers.
        let needed = match (params.versions, call.command) {
            (Versioning::Clock, Command::Write { .. } | Command::Delete { .. }) => {
                params.read_quorum.min(params.write_quorum)
            }
            _ => params.read_quorum,
        };
        if call.responses.len() < usize::from(needed) || ignores_versions && !has_first {
            return;
        }
        let mut newest = Records::new();
        for records in call.responses.values() {
            merge(&mut newest, records);
        }
        match (call.command, first.filter(|_| ignores_versions)) {
            (Command::Read { key }, Some(replica)) => {
                fx.note(Note::PassedOn { key, replica });
                let records = call.responses.remove(&replica).unwrap_or_default();
                self.complete(Reply::Value { key, records }, fx);
            }
            (Command::Read { key }, None) => self.finish_read(key, newest, fx),
            _ => self.begin_write(newest, fx),
        }
    }

    fn finish_read(&mut self, key: u8, newest: Records, fx: &mut NodeEffects<'_>) {
        let Some(call) = &mut self.call else { return };
        fx.note(Note::Read { key, items: items(&newest), siblings: newest.len() as u8 });
        let up_to_date = call.responses.values().filter(|records| dominates(records, &newest)).count();
        if fx.params().is_enabled(Rule::WriteBack) && up_to_date < usize::from(fx.params().write_quorum) {
            fx.note(Note::WroteBack { key });
            return call.begin_storing(newest, fx);
        }
        let (op, responses) = (call.op, std::mem::take(&mut call.responses));
        self.complete(Reply::Value { key, records: newest }, fx);
        responses.iter().for_each(|(&replica, records)| self.read_repair(replica, op, key, records, fx));
    }

    /// Sends a read's result to a replica whose response was stale.
    fn read_repair(&self, replica: NodeId, op: u64, key: u8, records: &Records, fx: &mut NodeEffects<'_>) {
        let Some(read) = self.reads.iter().find(|read| read.op == op) else { return };
        let params = fx.params();
        let repairs = params.is_enabled(Rule::ReadRepair) && params.is_enabled(Rule::NewestVersion);
        let is_home_replica = params.replicas_of(key, &fx.node_config().servers).any(|it| it == replica);
        if repairs && is_home_replica && !dominates(records, &read.records) {
            fx.send(replica, Message::Repair { key, records: read.records.clone() });
            fx.note(Note::Repaired { key, replica });
        }
    }

    fn begin_write(&mut self, mut seen: Records, fx: &mut NodeEffects<'_>) {
        let Some(call) = &mut self.call else { return };
        let key = call.command.key();
        merge(&mut seen, self.written.entry(key).or_default());
        let before = items(&seen);
        let items = match call.command {
            Command::Write { value, .. } => vec![value],
            Command::Add { value, .. } => {
                let mut items = before.clone();
                items.extend((!before.contains(&value)).then_some(value));
                faultscope_core::collections::sort(&mut items);
                items
            }
            Command::Read { .. } | Command::Delete { .. } => Vec::new(),
        };
        let replaces = before.into_iter().filter(|item| !items.contains(item)).collect();
        fx.note(Note::Writes { key, items: items.clone(), replaces });
        let version = next_version(&seen, Writer { client: fx.id(), incarnation: self.incarnation }, fx);
        // The expiry travels with the tombstone, so that copying it does not extend its life.
        let lifetime_us = fx.params().tombstone_us;
        let expiry = Expiry(
            (items.is_empty() && lifetime_us > 0).then(|| fx.now_us().saturating_add_unsigned(lifetime_us)),
        );
        let records = vec![Record { version, items, expiry }];
        self.written.insert(key, records.clone());
        call.begin_storing(records, fx);
    }

    /// Completes the operation once W servers have acknowledged.
    fn try_finish_store(&mut self, fx: &mut NodeEffects<'_>) {
        let quorum = usize::from(fx.params().write_quorum);
        let Some(call) = self.call.as_mut().filter(|call| call.stored.len() >= quorum) else { return };
        let (key, records) = (call.command.key(), std::mem::take(&mut call.records));
        let reply = match call.command {
            Command::Read { .. } => Reply::Value { key, records },
            _ => Reply::Written { key, items: items(&records) },
        };
        self.complete(reply, fx);
    }

    fn on_timeout(&mut self, fx: &mut NodeEffects<'_>) {
        let Some(call) = &self.call else { return };
        let key = call.command.key();
        let is_writing = call.phase == Phase::Storing && call.command != Command::Read { key };
        fx.note(Note::GaveUp { key });
        self.complete(if is_writing { Reply::Unknown } else { Reply::Unavailable }, fx);
    }

    fn complete(&mut self, reply: Reply, fx: &mut NodeEffects<'_>) {
        if let Some(call) = self.call.take() {
            if let Reply::Value { records, .. } = &reply {
                self.reads.push_back(PastRead { op: call.op, records: records.clone() });
                self.reads.drain(..self.reads.len().saturating_sub(MAX_PAST_READS));
            }
            self.last = Some((call.command, reply.outcome()));
            fx.cancel_timer(Timer::Patience);
            fx.cancel_timer(Timer::Timeout);
            fx.reply(call.op, reply);
        }
        self.start_next(fx);
    }

    fn retry(&mut self, fx: &mut NodeEffects<'_>) {
        self.try_finish_query(true, fx);
        let Some(call) = self.call.as_ref().filter(|_| fx.params().is_enabled(Rule::AskAgain)) else {
            return;
        };
        fx.note(Note::AskedAgain { key: call.command.key() });
        call.send_to_replicas(fx);
        if !fx.params().is_enabled(Rule::OwnReplicas) {
            call.send_to_fallbacks(fx);
        }
    }
}

impl Operation {
    fn begin_storing(&mut self, records: Records, fx: &mut NodeEffects<'_>) {
        self.phase = Phase::Storing;
        self.records = records;
        self.send_to_replicas(fx);
    }

    fn is_awaiting(&self, server: NodeId) -> bool {
        match self.phase {
            Phase::Querying => !self.responses.contains_key(&server),
            Phase::Storing => !self.stored.contains(&server),
        }
    }

    /// Sends the current request to the replicas that have not responded, and starts the retry timer.
    fn send_to_replicas(&self, fx: &mut NodeEffects<'_>) {
        let replicas = fx.params().replicas_of(self.command.key(), &fx.node_config().servers);
        replicas
            .filter(|&replica| self.is_awaiting(replica))
            .for_each(|replica| self.send_request(replica, None, fx));
        fx.set_timer(Timer::Patience, fx.params().retry_us);
    }

    /// Sends the current request to one fallback server per unresponsive replica.
    fn send_to_fallbacks(&self, fx: &mut NodeEffects<'_>) {
        let (params, key) = (fx.params(), self.command.key());
        let unresponsive =
            params.replicas_of(key, &fx.node_config().servers).filter(|&replica| self.is_awaiting(replica));
        let fallbacks =
            params.preference_list(key, &fx.node_config().servers).skip(usize::from(params.replicas));
        for (replica, fallback) in unresponsive.zip(fallbacks) {
            self.send_request(fallback, Some(replica), fx);
            fx.note(Note::AskedStandIn { key, silent: replica, stand_in: fallback });
        }
    }

    fn send_request(&self, server: NodeId, hint: Option<NodeId>, fx: &mut NodeEffects<'_>) {
        let (op, key) = (self.op, self.command.key());
        let message = match self.phase {
            Phase::Querying => Message::Get { op, key },
            Phase::Storing => Message::Put { op, key, records: self.records.clone(), hint },
        };
        fx.send(server, message);
    }
}

/// Returns the version for a new write. Except with wall clocks, it dominates every version in `seen`.
fn next_version(seen: &Records, writer: Writer, fx: &mut NodeEffects<'_>) -> Version {
    let highest = seen.iter().map(|record| record.version.number()).max().unwrap_or(0);
    match fx.params().versions {
        Versioning::Number => Version::Number(highest.saturating_add(1), writer),
        Versioning::Clock => Version::Number(fx.now_us(), writer),
        Versioning::Vector => {
            let mut clock: VecMap<Writer, u64> = VecMap::new();
            for record in seen {
                let Version::Vector(entries) = &record.version else { continue };
                for &(writer, count) in entries {
                    let known = clock.entry(writer).or_default();
                    *known = count.max(*known);
                }
            }
            *clock.entry(writer).or_default() += 1;
            Version::Vector(clock.iter().map(|(&writer, &count)| (writer, count)).collect())
        }
    }
}
