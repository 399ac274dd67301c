//! A node's copy of the log, and the key-value state machine that it drives.

use faultscope_core::NodeId;
use faultscope_core::collections::VecMap;

use super::message::{Command, Entry, Value};
use super::{BySlot, Journal};

/// The length up to which a log is written after every new entry.
const SHORT_LOG_ENTRIES: usize = 1_024;
/// The number of times that a longer log is written while its length doubles.
const WRITES_PER_DOUBLING: usize = 32;

/// A replica of the log. Entries are applied in slot order, up to the first gap.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct LogReplica {
    /// The entries known to be chosen.
    pub log: BySlot<Entry>,
    /// The same entries in their durable form.
    pub(super) journal: Journal,
    /// The first slot not yet learned. All earlier slots are applied.
    pub first_unchosen_slot: u64,
    /// The current value of each key.
    pub keys: VecMap<u8, u32>,
    /// The id and result of each client's latest applied command, used for deduplication.
    pub sessions: VecMap<NodeId, (u64, Value)>,
}

impl LogReplica {
    pub(super) fn new(journal: Journal) -> Self {
        let log = journal.entries();
        let mut replica =
            Self { log, journal, first_unchosen_slot: 1, keys: VecMap::new(), sessions: VecMap::new() };
        replica.apply();
        replica
    }

    /// Records a chosen entry and returns whether it is new.
    pub(super) fn learn(&mut self, slot: u64, entry: Entry) -> bool {
        if self.log.contains(slot) {
            return false;
        }
        self.log.insert(slot, entry);
        self.journal.record(slot, entry, &self.log);
        self.apply();
        true
    }

    /// Returns whether to write the log, now that it has a new entry.
    ///
    /// A replica can learn faster than its disk writes, so writing every entry would queue writes without bound. A
    /// long log is written in batches of about 3% of its length. Entries that a crash loses are fetched again.
    pub(super) fn is_write_due(&self) -> bool {
        let len = self.log.len();
        len <= SHORT_LOG_ENTRIES || len.is_multiple_of(len.next_power_of_two() / 2 / WRITES_PER_DOUBLING)
    }

    /// Returns the highest learned slot, or 0 if the log is empty.
    pub fn last_slot(&self) -> u64 {
        self.log.iter().next_back().map_or(0, |(slot, _)| slot)
    }

    /// Returns the result of `op` if it is the client's latest applied command.
    pub fn cached_result(&self, client: NodeId, op: u64) -> Option<Value> {
        self.sessions.get(&client).filter(|(newest, _)| *newest == op).map(|&(_, value)| value)
    }

    fn apply(&mut self) {
        while let Some(&entry) = self.log.get(self.first_unchosen_slot) {
            self.first_unchosen_slot += 1;
            if let Entry::Command { client, op, body } = entry {
                self.apply_command(client, op, body);
            }
        }
    }

    fn apply_command(&mut self, client: NodeId, op: u64, body: Command) {
        if self.sessions.get(&client).is_some_and(|&(newest, _)| newest >= op) {
            return;
        }
        let value = match body {
            Command::Read { key } => Value::Read(self.keys.get(&key).copied()),
            Command::Write { key, value } => {
                self.keys.insert(key, value);
                Value::Written
            }
        };
        self.sessions.insert(client, (op, value));
    }
}
