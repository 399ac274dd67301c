//! Maelstrom's key-value services (`doc/services.md` and `src/maelstrom/service.clj` in jepsen-io/maelstrom).

mod store;

use std::sync::Arc;

use faultscope_core::collections::VecMap;
use faultscope_core::{Effects, Input, NodeId};
use faultscope_sandbox::Program;
use serde::Serialize;
use serde_json::Value;

use self::store::{Store, StoreRequest};
use super::{Challenge, Message, Note, PlaygroundNode, abbreviate};

/// The number of versions that `seq-kv` keeps, as in Maelstrom.
const VERSIONS: usize = 32;
/// The number of replicas of `lww-kv`, as in Maelstrom.
const REPLICAS: u32 = 2;
const EXCERPT_CHARS: usize = 40;

/// A function that returns a random number below its argument.
type Choose<'a> = &'a mut dyn FnMut(u32) -> u32;

/// The consistency model of a service.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub(crate) enum ServiceKind {
    Sequential,
    Linearizable,
    LastWriteWins,
}

impl ServiceKind {
    const ALL: [Self; 3] = [Self::Sequential, Self::Linearizable, Self::LastWriteWins];

    /// Returns the id to which programs send requests.
    pub(crate) const fn name(self) -> &'static str {
        ["seq-kv", "lin-kv", "lww-kv"][self as usize]
    }

    /// Returns the services of a run. In a challenge that is meant for them, a binary gets all. Otherwise a program gets
    /// those that it names, because starting any other would change the steps and fingerprints of older links.
    pub(crate) fn offered(challenge: Challenge, program: &Program, is_maelstrom: bool) -> Vec<Self> {
        let is_intended =
            matches!(challenge, Challenge::Counter | Challenge::Kafka | Challenge::Transactions);
        // Services make the other challenges trivial, but Maelstrom always offers them.
        let is_allowed = is_intended || (is_maelstrom && challenge.is_gossip_glomers());
        let is_offered =
            |kind: &Self| (is_intended && program.uses_stdio()) || program.names_service(kind.name());
        Self::ALL.into_iter().filter(|kind| is_allowed && is_offered(kind)).collect()
    }
}

/// A request that was answered from a value other than the newest. Keys and values are abbreviated JSON, or `∅`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub(crate) struct StaleRead {
    pub(crate) reader: NodeId,
    /// The type of the request. A `cas` or `write` that changes nothing may use an old value too.
    pub(crate) request: Arc<str>,
    pub(crate) key: String,
    pub(crate) value: String,
    pub(crate) newest: String,
}

/// A running service.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub(crate) struct Service {
    kind: ServiceKind,
    /// The recent versions, newest first, or the replicas of `lww-kv`. Never empty.
    stores: Vec<Store>,
    /// The number of versions by which each server that has sent a request is behind, in `seq-kv`.
    lags: VecMap<NodeId, u32>,
    /// The number of the newest version, which is the lag of every other server.
    version: u32,
    /// The latest stale read, until its server is answered from the newest value of that key.
    pub(crate) stale_read: Option<StaleRead>,
    pub(crate) requests: u64,
    pub(crate) stale_reads: u64,
}

impl Service {
    pub(super) fn new(kind: ServiceKind) -> Self {
        let count = if kind == ServiceKind::LastWriteWins { REPLICAS } else { 1 };
        let stores = vec![Store::default(); count as usize];
        Self { kind, stores, lags: VecMap::new(), version: 0, stale_read: None, requests: 0, stale_reads: 0 }
    }

    pub(super) fn handle(&mut self, input: Input<PlaygroundNode>, fx: &mut Effects<'_, PlaygroundNode>) {
        let Input::Message { from, body: message } = input else { return };
        let from = message.origin.unwrap_or(from);
        let body: Value = serde_json::from_str(&message.json).unwrap_or_default();
        let Some(request) = StoreRequest::parse(&body) else { return fx.note(Note::Unsupported { from }) };
        let newest = self.newest().get(&request.key).cloned();
        let (mut reply, found) = self.execute(from, &request, &mut |count| fx.choose("service", count));
        self.requests += 1;
        let key = abbreviate(&request.key, EXCERPT_CHARS);
        // A write to a replica does not depend on the value that it replaces.
        if found == newest || (self.kind == ServiceKind::LastWriteWins && &*message.kind == "write") {
            self.stale_read.take_if(|stale| stale.reader == from && stale.key == key);
        } else {
            let [value, newest] =
                [found, newest].map(|it| abbreviate(it.as_deref().unwrap_or("∅"), EXCERPT_CHARS));
            let read = StaleRead { reader: from, request: message.kind, key, value, newest };
            self.stale_reads += 1;
            self.stale_read = Some(read.clone());
            fx.note(Note::StaleRead { read });
        }
        reply["in_reply_to"] = body["msg_id"].clone();
        let kind = reply["type"].as_str().unwrap_or_default().into();
        fx.send(from, Message { kind, is_reply: true, json: reply.to_string().into(), origin: None });
    }

    /// Returns the newest version, or the merged replicas.
    pub(crate) fn newest(&self) -> Store {
        let mut store = self.stores[0].clone();
        if self.kind == ServiceKind::LastWriteWins {
            self.stores[1..].iter().for_each(|other| store.merge(other));
        }
        store
    }

    /// Estimates the heap bytes that a later state does not share.
    pub(super) fn unshared_bytes(&self, later: &Self) -> usize {
        let own = &self.stores[0];
        let changed = own.entries.iter().filter(|(key, (_, value))| later.stores[0].get(key) != Some(value));
        let values: usize = changed.map(|(_, (_, value))| value.len()).sum();
        self.stores.len() * values + own.entries.unshared_bytes(&later.stores[0].entries)
    }

    /// Executes a request. Returns the body of the reply, and the value that the request found.
    fn execute(
        &mut self,
        from: NodeId,
        request: &StoreRequest,
        choose: Choose<'_>,
    ) -> (Value, Option<Arc<str>>) {
        let index = match self.kind {
            ServiceKind::Linearizable => 0,
            ServiceKind::Sequential => self.select_version(from, request, choose),
            ServiceKind::LastWriteWins => {
                let source = self.stores[choose(REPLICAS) as usize].clone();
                self.stores[choose(REPLICAS) as usize].merge(&source);
                choose(REPLICAS) as usize
            }
        };
        let found = self.stores[index].get(&request.key).cloned();
        (self.stores[index].execute(request), found)
    }

    /// Returns the index of the version in which a request runs: any from the sender's last one to the newest, with
    /// equal probability. If the request would change that version, it runs in a new one instead.
    fn select_version(&mut self, from: NodeId, request: &StoreRequest, choose: Choose<'_>) -> usize {
        let lag = self.lags.get(&from).copied().unwrap_or(self.version);
        // Maelstrom's ring buffer wraps around in the same way.
        let mut index = choose(lag.saturating_add(1)) as usize % self.stores.len();
        let mut trial = self.stores[index].clone();
        trial.execute(request);
        if trial.get(&request.key) != self.stores[index].get(&request.key) {
            self.stores.insert(0, self.stores[0].clone());
            self.stores.truncate(VERSIONS);
            for lag in self.lags.values_mut().chain([&mut self.version]) {
                *lag = lag.saturating_add(1);
            }
            index = 0;
        }
        self.lags.insert(from, index as u32);
        index
    }
}
