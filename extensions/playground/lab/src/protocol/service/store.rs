//! A map from JSON keys to JSON values, and the requests that the services accept.

use std::sync::Arc;

use faultscope_core::collections::{PersistentMap, VecMap};
use serde::Serialize;
use serde_json::{Value, json};

/// The capacity of a store, in bytes of JSON plus [`ENTRY_BYTES`] per key.
const MAX_BYTES: u64 = 4 << 20;
const ENTRY_BYTES: u64 = 64;

const TEMPORARILY_UNAVAILABLE: u64 = 11;
const KEY_DOES_NOT_EXIST: u64 = 20;
const PRECONDITION_FAILED: u64 = 22;

/// A request to a service. Keys and values are JSON, and a missing field is `null`.
pub(super) struct StoreRequest {
    pub(super) key: Arc<str>,
    operation: StoreOperation,
}

enum StoreOperation {
    Read,
    Write(Arc<str>),
    CompareAndSet { from: Arc<str>, to: Arc<str>, creates: bool },
}

impl StoreRequest {
    /// Reads a message body. Returns `None` unless its type is `read`, `write` or `cas`.
    pub(super) fn parse(body: &Value) -> Option<Self> {
        let field = |name: &str| sorted(&body[name]).to_string().into();
        let creates = !matches!(body["create_if_not_exists"], Value::Null | Value::Bool(false));
        let operation = match body["type"].as_str()? {
            "read" => StoreOperation::Read,
            "write" => StoreOperation::Write(field("value")),
            "cas" => StoreOperation::CompareAndSet { from: field("from"), to: field("to"), creates },
            _ => return None,
        };
        Some(Self { key: field("key"), operation })
    }
}

/// Sorts the fields of all objects, so that equal values have equal text.
fn sorted(value: &Value) -> Value {
    match value {
        Value::Array(items) => items.iter().map(sorted).collect(),
        Value::Object(fields) => {
            let fields: VecMap<&String, &Value> = fields.iter().collect();
            Value::Object(fields.iter().map(|(&key, value)| (key.clone(), sorted(value))).collect())
        }
        other => other.clone(),
    }
}

/// One version or replica of a service's data.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub(crate) struct Store {
    /// Each key's value, with the `clock` of its write.
    pub(crate) entries: PersistentMap<Arc<str>, (u64, Arc<str>)>,
    /// A Lamport clock that counts writes.
    clock: u64,
    bytes: u64,
}

impl Store {
    pub(super) fn get(&self, key: &str) -> Option<&Arc<str>> {
        self.entries.get(key).map(|(_, value)| value)
    }

    /// Executes a request and returns the body of its reply.
    pub(super) fn execute(&mut self, request: &StoreRequest) -> Value {
        let error = |code: u64, text: &str| json!({"type": "error", "code": code, "text": text});
        let (kind, value) = match (&request.operation, self.get(&request.key)) {
            (StoreOperation::Read | StoreOperation::CompareAndSet { creates: false, .. }, None) => {
                return error(KEY_DOES_NOT_EXIST, "key does not exist");
            }
            (StoreOperation::Read, Some(value)) => {
                let value: Value = serde_json::from_str(value).unwrap_or_default();
                return json!({"type": "read_ok", "value": value});
            }
            (StoreOperation::CompareAndSet { from, .. }, Some(value)) if from != value => {
                return error(PRECONDITION_FAILED, &format!("current value {value} is not {from}"));
            }
            (StoreOperation::CompareAndSet { to, .. }, _) => ("cas_ok", to),
            (StoreOperation::Write(value), _) => ("write_ok", value),
        };
        if self.bytes_with(&request.key, value) > MAX_BYTES.max(self.bytes) {
            let text = format!("the service is full: it holds at most {} MiB", MAX_BYTES >> 20);
            return error(TEMPORARILY_UNAVAILABLE, &text);
        }
        self.clock += 1;
        self.insert(&request.key, (self.clock, value.clone()));
        json!({"type": kind})
    }

    /// Takes each of another replica's values, unless this one's was written later.
    pub(super) fn merge(&mut self, other: &Self) {
        self.clock = self.clock.max(other.clock);
        for (key, entry) in &other.entries {
            if self.entries.get(key).is_none_or(|own| own.0 <= entry.0 && own != entry) {
                self.insert(key, entry.clone());
            }
        }
    }

    fn insert(&mut self, key: &Arc<str>, entry: (u64, Arc<str>)) {
        self.bytes = self.bytes_with(key, &entry.1);
        self.entries.insert(key.clone(), entry);
    }

    /// Returns the size that the store would have after a write.
    fn bytes_with(&self, key: &str, value: &str) -> u64 {
        let size = |value: &str| ENTRY_BYTES + (key.len() + value.len()) as u64;
        self.bytes + size(value) - self.get(key).map_or(0, |old| size(old))
    }
}
