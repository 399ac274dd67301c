//! The clients' side of the `txn-rw-register` challenge: transactions and their replies.

use std::fmt;

use faultscope_history::workload::transactions::Access;
use serde::Serialize;
use serde_json::Value;

/// The number of registers, and of accesses in the longest transaction.
pub(crate) const REGISTER_COUNT: usize = 4;

/// The keys that a transaction accesses, in order, each with whether it is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub(crate) struct Plan([Option<(u8, bool)>; REGISTER_COUNT]);

impl Plan {
    pub(crate) fn read_all() -> Self {
        Self(std::array::from_fn(|key| Some((key as u8, false))))
    }

    /// Reads and writes a register, and then the next one.
    pub(crate) fn update(key: u64) -> Self {
        let key = |index| ((key + index as u64 / 2) % REGISTER_COUNT as u64) as u8;
        Self(std::array::from_fn(|index| Some((key(index), index % 2 == 1))))
    }

    /// Draws a transaction. Low keys are more likely, because most anomalies need repeated accesses to one.
    pub(super) fn random(draw: &mut dyn FnMut(&'static str, u32) -> u64) -> Self {
        let count = REGISTER_COUNT as u32;
        let last = draw("length", count).max(draw("length", count)) as usize;
        Self(std::array::from_fn(|index| {
            (index <= last).then(|| (draw("key", count).min(draw("key", count)) as u8, draw("write", 2) == 1))
        }))
    }

    /// Returns the accesses of the request. A written value is the `msg_id` followed by the access's index.
    pub(crate) fn request(self, msg_id: u64) -> Vec<Access> {
        let values = 10 * msg_id as i64..;
        let access = |((key, is_write), value): ((u8, bool), i64)| Access {
            is_write,
            key: key.into(),
            value: is_write.then_some(value),
        };
        self.0.into_iter().flatten().zip(values).map(access).collect()
    }

    /// Returns the `txn` field as JSON, with `unread` as the value of each read.
    pub(super) fn to_json(self, msg_id: u64, unread: &str) -> String {
        let access = |Access { is_write, key, value }| {
            let value = value.map_or_else(|| unread.to_owned(), |value| value.to_string());
            format!(r#"["{}",{key},{value}]"#, function(is_write))
        };
        format!("[{}]", self.request(msg_id).into_iter().map(access).collect::<Vec<_>>().join(","))
    }

    /// Parses the `txn` field of a reply, which may differ from the request only in the values read.
    pub(super) fn parse_reply(self, msg_id: u64, json: &Value) -> Option<Accesses> {
        let mut accesses = self.request(msg_id);
        let items = json.as_array().filter(|items| items.len() == accesses.len())?;
        for (access, item) in accesses.iter_mut().zip(items) {
            let [name, key, value] = &item.as_array()?[..] else { return None };
            let value = if value.is_null() { None } else { Some(value.as_i64()?) };
            if *name != function(access.is_write)
                || *key != access.key
                || (access.is_write && value != access.value)
            {
                return None;
            }
            access.value = value;
        }
        Some(Accesses(accesses))
    }
}

const fn function(is_write: bool) -> &'static str {
    if is_write { "w" } else { "r" }
}

impl fmt::Display for Plan {
    /// Formats the accesses as in `r(0) w(1)`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let accesses =
            self.0.iter().flatten().map(|&(key, is_write)| format!("{}({key})", function(is_write)));
        f.write_str(&accesses.collect::<Vec<_>>().join(" "))
    }
}

/// Accesses with their values.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Accesses(pub(crate) Vec<Access>);

impl fmt::Display for Accesses {
    /// Formats the accesses as in `r(0)=∅ w(1)=21`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let access = |&Access { is_write, key, value }| {
            format!(
                "{}({key})={}",
                function(is_write),
                value.map_or_else(|| "∅".to_owned(), |it| it.to_string())
            )
        };
        f.write_str(&self.0.iter().map(access).collect::<Vec<_>>().join(" "))
    }
}

impl Serialize for Accesses {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(self.0.iter().map(|it| (function(it.is_write), it.key, it.value)))
    }
}
