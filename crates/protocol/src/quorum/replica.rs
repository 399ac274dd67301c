//! The storage server, which replicates keys, holds hinted writes and runs anti-entropy with its peers.

use faultscope_core::collections::VecMap;
use faultscope_core::{Input, NodeId, elapsed_us};

use super::message::{Message, Reply, Timer};
use super::note::Note;
use super::subtree::Subtree;
use super::version::{Record, Records, Version, merge};
use super::{MAX_KEYS, NodeEffects, Quorum, Rule, Stable};

/// A storage server's replicated records and hinted writes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Replica {
    /// The replicated records, by key.
    pub store: VecMap<u8, Records>,
    /// The hinted writes, by intended replica and key.
    pub hints: VecMap<(NodeId, u8), Records>,
    /// The number of anti-entropy rounds started, used to pick peers round-robin.
    pub comparisons: u32,
}

impl Replica {
    pub(super) fn boot(stable: Stable, fx: &mut NodeEffects<'_>) -> Self {
        let Stable { store, hints, .. } = stable;
        if !hints.is_empty() {
            fx.set_timer(Timer::Handoff, fx.params().handoff_us);
        }
        if fx.params().is_enabled(Rule::AntiEntropy) {
            // Stagger the replicas' rounds.
            let stagger_us = u64::from(fx.id().number()) * fx.params().anti_entropy_us / 8;
            fx.set_timer(Timer::AntiEntropy, fx.params().anti_entropy_us.saturating_add(stagger_us));
        }
        for (&key, records) in &store {
            schedule_expiry(key, records, fx);
        }
        Self { store, hints, comparisons: 0 }
    }

    pub(super) fn handle(&mut self, input: Input<Quorum>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Message { from, body } => self.on_message(from, body, fx),
            Input::Timer(Timer::Handoff) => self.send_hints(fx),
            Input::Timer(Timer::AntiEntropy) => self.start_anti_entropy(fx),
            Input::Timer(Timer::Tombstone(key)) => self.discard_expired(key, fx),
            Input::Timer(_) => {}
            Input::Command { op, .. } => fx.reply(op, Reply::WrongRole),
        }
    }

    fn on_message(&mut self, from: NodeId, body: Message, fx: &mut NodeEffects<'_>) {
        match body {
            Message::Get { op, key } => {
                fx.send(from, Message::Found { op, key, records: self.versions_with_hints(key) });
            }
            Message::Put { op, key, records, hint: None } => {
                self.store(key, &records, fx);
                fx.send(from, Message::Stored { op });
            }
            Message::Put { op, key, records, hint: Some(owner) } => {
                self.store_hint(owner, key, &records, fx);
                fx.send(from, Message::Stored { op });
            }
            Message::Repair { key, records } => {
                self.store(key, &records, fx);
            }
            Message::Handoff { key, records } => {
                self.store(key, &records, fx);
                fx.send(from, Message::Taken { key, records });
            }
            Message::Taken { key, records } => {
                if self.hints.get(&(from, key)) == Some(&records) {
                    self.hints.remove(&(from, key));
                    self.persist(fx);
                    fx.note(Note::HandedOver { key, owner: from });
                }
            }
            Message::Hash { branch, hash } => self.on_hash(from, branch, hash, fx),
            Message::Sync { key, records } => {
                if self.store(key, &records, fx) {
                    fx.note(Note::Synced { key, with: from });
                }
                let own = self.store.get(&key).cloned().unwrap_or_default();
                if own != records && !own.is_empty() {
                    fx.send(from, Message::Sync { key, records: own });
                }
            }
            Message::Found { .. } | Message::Stored { .. } => {}
        }
    }

    /// Returns all local versions of `key`, including hinted writes.
    fn versions_with_hints(&self, key: u8) -> Records {
        let mut records = self.store.get(&key).cloned().unwrap_or_default();
        for (_, hinted) in self.hints.iter().filter(|((_, hint_key), _)| *hint_key == key) {
            merge(&mut records, hinted);
        }
        records
    }

    /// Merges `records` into the store. Returns whether anything changed.
    fn store(&mut self, key: u8, records: &Records, fx: &mut NodeEffects<'_>) -> bool {
        let own = self.store.entry(key).or_default();
        let has_changed = merge(own, records);
        if has_changed {
            schedule_expiry(key, own, fx);
        }
        let is_deleted = own.iter().all(|record| record.items.is_empty());
        let drops_tombstone = is_deleted && !fx.params().is_enabled(Rule::Tombstone);
        if drops_tombstone {
            self.store.remove(&key);
        }
        if has_changed {
            self.persist(fx);
        }
        if has_changed && drops_tombstone {
            fx.note(Note::Forgot { key });
        }
        has_changed
    }

    /// Discards the expired tombstones of `key`, whether or not the other replicas have seen them.
    fn discard_expired(&mut self, key: u8, fx: &mut NodeEffects<'_>) {
        let Some(records) = self.store.get_mut(&key) else { return };
        let (now_us, count) = (fx.now_us(), records.len());
        records.retain(|record| record.expiry.0.is_none_or(|at_us| at_us > now_us));
        schedule_expiry(key, records, fx);
        if records.len() == count {
            return;
        }
        if records.is_empty() {
            self.store.remove(&key);
        }
        self.persist(fx);
        fx.note(Note::Expired { key });
    }

    fn store_hint(&mut self, owner: NodeId, key: u8, records: &Records, fx: &mut NodeEffects<'_>) {
        let is_first = self.hints.is_empty();
        if merge(self.hints.entry((owner, key)).or_default(), records) {
            self.persist(fx);
            fx.note(Note::KeptHint { key, owner });
        }
        // The timer runs while there are hints. Restarting it for each one would prevent handoff under steady load.
        if is_first {
            fx.set_timer(Timer::Handoff, fx.params().handoff_us);
        }
    }

    fn persist(&self, fx: &mut NodeEffects<'_>) {
        let stable = Stable { incarnation: 0, store: self.store.clone(), hints: self.hints.clone() };
        fx.persist(stable, fx.params().is_enabled(Rule::StableStorage));
    }

    fn send_hints(&self, fx: &mut NodeEffects<'_>) {
        if !fx.params().is_enabled(Rule::HintedHandoff) {
            return;
        }
        for (&(owner, key), records) in &self.hints {
            fx.send(owner, Message::Handoff { key, records: records.clone() });
        }
        if !self.hints.is_empty() {
            fx.set_timer(Timer::Handoff, fx.params().handoff_us);
        }
    }

    /// Sends the next peer the root hash over the keys that both replicate.
    fn start_anti_entropy(&mut self, fx: &mut NodeEffects<'_>) {
        let peers: Vec<NodeId> =
            fx.node_config().peers().filter(|&peer| shared_keys(peer, fx).next().is_some()).collect();
        if let Some(&peer) = peers.get(self.comparisons as usize % peers.len().max(1)) {
            self.comparisons = self.comparisons.wrapping_add(1);
            fx.send(peer, Message::Hash { branch: Subtree::ROOT, hash: self.hash(Subtree::ROOT, peer, fx) });
        }
        fx.set_timer(Timer::AntiEntropy, fx.params().anti_entropy_us);
    }

    fn on_hash(&self, from: NodeId, branch: Subtree, hash: u32, fx: &mut NodeEffects<'_>) {
        if self.hash(branch, from, fx) == hash {
            return fx.note(Note::SameBranch { branch, with: from });
        }
        fx.note(Note::OtherBranch { branch, with: from });
        let (key, last) = branch.key_range();
        if key == last {
            let records = self.store.get(&key).cloned().unwrap_or_default();
            return fx.send(from, Message::Sync { key, records });
        }
        for child in branch.children() {
            fx.send(from, Message::Hash { branch: child, hash: self.hash(child, from, fx) });
        }
    }

    /// Computes the Merkle hash of a subtree, omitting keys that `peer` does not replicate.
    fn hash(&self, branch: Subtree, peer: NodeId, fx: &NodeEffects<'_>) -> u32 {
        let (key, last) = branch.key_range();
        if key < last {
            let children = branch.children().map(|child| self.hash(child, peer, fx));
            return if children == [0, 0] { 0 } else { children.into_iter().fold(1, mix) };
        }
        let records = self.store.get(&key).filter(|_| shared_keys(peer, fx).any(|shared| shared == key));
        records.into_iter().flatten().fold(0, hash_record)
    }
}

/// Sets the timer for the first of `records` to expire, if any does.
fn schedule_expiry(key: u8, records: &Records, fx: &mut NodeEffects<'_>) {
    if let Some(at_us) = records.iter().filter_map(|record| record.expiry.0).min() {
        let after_us = elapsed_us(fx.now_us(), at_us).max(1);
        fx.set_timer(Timer::Tombstone(key), after_us);
    }
}

/// Returns the keys that both this node and `peer` replicate.
fn shared_keys<'a>(peer: NodeId, fx: &NodeEffects<'a>) -> impl Iterator<Item = u8> + use<'a> {
    let (node_config, own) = (fx.node_config(), fx.id());
    let holds = move |key: u8, id: NodeId| {
        node_config.params.replicas_of(key, &node_config.servers).any(|it| it == id)
    };
    (1..=MAX_KEYS).filter(move |&key| holds(key, own) && holds(key, peer))
}

/// Applies one word-sized FNV-1a round, then folds the high bits down.
fn mix(hash: u32, word: u32) -> u32 {
    let hash = (hash ^ word).wrapping_mul(16_777_619);
    hash ^ hash >> 15
}

fn hash_record(seed: u32, record: &Record) -> u32 {
    let mix_u64 = |hash, value: u64| mix(mix(hash, value as u32), (value >> 32) as u32);
    let mut hash = mix(seed, 2_166_136_261);
    let entries = match &record.version {
        Version::Number(time, writer) => &[(*writer, time.cast_unsigned())][..],
        Version::Vector(entries) => entries,
    };
    for (writer, count) in entries {
        hash = mix_u64(mix(mix(hash, u32::from(writer.client.code())), writer.incarnation), *count);
    }
    record.items.iter().fold(hash, |hash, item| mix(hash, *item))
}
