//! The clients' side of the `kafka` challenge: offsets, polled records and consumers.

use std::fmt;

use serde::Serialize;
use serde_json::Value;

use super::{Answer, Operation};

/// The number of logs. Their keys are `"0"`, `"1"` and so on.
pub(crate) const LOG_COUNT: usize = 2;
/// The number of consecutive empty polls after which a consumer starts again, so that it notices what a fault erased.
const IDLE_POLLS: u8 = 2;

/// The offsets and messages that a poll returned from each log.
pub(crate) type Records = [Vec<(i64, i64)>; LOG_COUNT];

/// An offset for some of the logs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub(crate) struct Offsets(pub(crate) [Option<i64>; LOG_COUNT]);

impl Offsets {
    pub(crate) const START: Self = Self([Some(0); LOG_COUNT]);

    /// Raises each offset to that of `other`.
    pub(crate) fn advance(&mut self, other: Self) {
        self.0 = std::array::from_fn(|key| self.0[key].max(other.0[key]));
    }

    pub(super) fn parse(json: &Value) -> Option<Self> {
        let mut offsets = Self::default();
        for (key, offset) in offsets.0.iter_mut().enumerate() {
            if let Some(value) = json.as_object()?.get(&key.to_string()) {
                *offset = Some(value.as_i64()?);
            }
        }
        Some(offsets)
    }
}

impl fmt::Display for Offsets {
    /// Formats the offsets as a JSON object.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let fields =
            self.0.iter().enumerate().filter_map(|(key, &offset)| Some(format!(r#""{key}":{}"#, offset?)));
        write!(f, "{{{}}}", fields.collect::<Vec<_>>().join(","))
    }
}

/// Returns the keys of all logs as a JSON array.
pub(super) fn keys() -> Value {
    (0..LOG_COUNT).map(|key| key.to_string()).collect()
}

/// Parses the `msgs` of a reply. Maelstrom accepts `null` for a list, which is how Go encodes a nil slice.
pub(super) fn parse_records(json: &Value) -> Option<Records> {
    let mut records = Records::default();
    for (key, pairs) in json.as_object()?.iter().filter(|(_, pairs)| !pairs.is_null()) {
        for pair in pairs.as_array()? {
            let [offset, message] = &pair.as_array()?[..] else { return None };
            records.get_mut(key.parse::<usize>().ok()?)?.push((offset.as_i64()?, message.as_i64()?));
        }
    }
    Some(records)
}

/// A client's position in the logs of one server. Like Maelstrom's clients, it commits what each poll returned,
/// and never takes an offset to another server.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Consumer {
    next: Offsets,
    uncommitted: Option<Offsets>,
    empty_polls: u8,
}

impl Default for Consumer {
    fn default() -> Self {
        Self { next: Offsets::START, uncommitted: None, empty_polls: 0 }
    }
}

impl Consumer {
    /// Returns the request that [`Operation::Consume`] stands for.
    pub(super) fn next_operation(&mut self) -> Operation {
        match self.uncommitted.take() {
            Some(offsets) => Operation::CommitOffsets { offsets },
            None => Operation::Poll { offsets: self.next },
        }
    }

    /// Moves past the records that a poll from the consumer's position returned.
    pub(super) fn record(&mut self, operation: Operation, answer: &Answer) {
        let Answer::Records(records) = answer else { return };
        if operation != (Operation::Poll { offsets: self.next }) {
            return;
        }
        let last = Offsets(records.each_ref().map(|log| log.iter().map(|record| record.0).max()));
        if last != Offsets::default() {
            self.next.advance(Offsets(last.0.map(|offset| Some(offset?.saturating_add(1)))));
            self.uncommitted = Some(last);
            self.empty_polls = 0;
        } else if self.empty_polls + 1 < IDLE_POLLS {
            self.empty_polls += 1;
        } else {
            *self = Self::default();
        }
    }
}
