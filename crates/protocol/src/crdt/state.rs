//! The state of each data type, and how to read, update and merge it.

use faultscope_core::collections::VecSet;
use faultscope_core::{NodeId, Shaped};
use serde::Serialize;

use super::operation::{Command, Item, Operation, Refusal};
use super::params::{DataType, Params};
use super::set::{Element, TaggedSet};
use super::text::Text;
use super::version::{Tag, Timestamp, VersionVector};

/// What a user reads from a replica.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
#[serde(rename_all = "lowercase")]
pub enum Value {
    /// The items, in ascending order.
    Set(Vec<Item>),
    /// The count.
    Counter(i64),
    /// The value of each surviving write, ordered by timestamp. Empty before the first write.
    Register(Vec<u32>),
    /// The visible characters.
    Text(String),
}

/// A write to a register.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
pub struct Write {
    /// The time and tag of the write.
    pub timestamp: Timestamp,
    /// The written value.
    pub value: u32,
}

/// What a data type stores.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
#[serde(rename_all = "snake_case")]
#[expect(missing_docs, reason = "the variant docs cover the fields")]
pub enum Data {
    /// An observed-remove or two-phase set.
    TaggedSet(TaggedSet),
    /// A set without tags.
    PlainSet(VecSet<Item>),
    /// The two grow-only counters of a PN-Counter.
    Counter { increments: VersionVector, decrements: VersionVector },
    /// A counter that is a single number. It saturates.
    Number(i32),
    /// The surviving writes, of which a last-writer-wins register has at most one.
    Register(VecSet<Write>),
    /// Text.
    Text(Text),
}

/// One copy of the replicated data.
///
/// # Examples
///
/// An add wins against a concurrent remove:
///
/// ```
/// use faultscope_protocol::crdt::{Command, DataType, Item, Params, REPLICAS, Refusal, State, Value};
///
/// let params = Params::new(DataType::OrSet);
/// let mut alice = State::new(params.data_type);
/// alice.edit(REPLICAS[0], Command::Add(Item::Milk), 0, &params)?;
/// let mut bob = alice.clone();
/// alice.edit(REPLICAS[0], Command::Remove(Item::Milk), 0, &params)?;
/// bob.edit(REPLICAS[1], Command::Add(Item::Milk), 0, &params)?;
/// alice.merge(&bob, &params);
/// assert_eq!(alice.value(), Value::Set(vec![Item::Milk]));
/// # Ok::<(), Refusal>(())
/// ```
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
pub struct State {
    /// The updates that have been applied, together with all that happened before them.
    pub version: VersionVector,
    /// The greatest timestamp of those updates.
    pub latest: Option<Timestamp>,
    /// The data.
    pub data: Data,
}

impl State {
    /// Creates an empty state.
    pub fn new(data_type: DataType) -> Self {
        let zero = VersionVector::default();
        let data = match data_type {
            DataType::OrSet | DataType::OrSetOperations | DataType::TwoPhaseSet => {
                Data::TaggedSet(TaggedSet::default())
            }
            DataType::Union | DataType::NewestList => Data::PlainSet(VecSet::new()),
            DataType::Counter => Data::Counter { increments: zero, decrements: zero },
            DataType::MaxCounter | DataType::SumCounter => Data::Number(0),
            DataType::LwwRegister | DataType::MvRegister => Data::Register(VecSet::new()),
            DataType::Text | DataType::TextByIndex | DataType::TextByHalving => Data::Text(Text::default()),
        };
        Self { version: zero, latest: None, data }
    }

    /// Returns what a user reads.
    pub fn value(&self) -> Value {
        match &self.data {
            Data::TaggedSet(_) | Data::PlainSet(_) => {
                Value::Set(Item::ALL.into_iter().filter(|&item| self.contains(item)).collect())
            }
            Data::Counter { increments, decrements } => {
                Value::Counter(increments.total() as i64 - decrements.total() as i64)
            }
            Data::Number(number) => Value::Counter((*number).into()),
            Data::Register(writes) => Value::Register(writes.iter().map(|write| write.value).collect()),
            Data::Text(text) => Value::Text(text.visible().map(|character| character.value).collect()),
        }
    }

    /// Returns whether the data is a set in which `item` is present.
    pub fn contains(&self, item: Item) -> bool {
        match &self.data {
            Data::TaggedSet(set) => set.live_tags(item).next().is_some(),
            Data::PlainSet(items) => items.contains(&item),
            _ => false,
        }
    }

    /// Applies a local edit of `replica` and returns its operation, whose time is at least `now_ms`. Pass 0 for Lamport
    /// timestamps.
    ///
    /// # Errors
    ///
    /// Returns a [`Refusal`] and changes nothing if the command does not apply to this state.
    pub fn edit(
        &mut self,
        replica: NodeId,
        command: Command,
        now_ms: i64,
        params: &Params,
    ) -> Result<Operation, Refusal> {
        let (mut targets, mut position) = (Vec::new(), None);
        match (&self.data, command) {
            _ if command.kind() != Some(params.data_type.kind()) => return Err(Refusal::Unsupported),
            (_, Command::Remove(item)) if !self.contains(item) => return Err(Refusal::NotFound),
            (Data::TaggedSet(set), Command::Remove(item)) => targets.extend(set.live_tags(item)),
            (Data::Register(writes), _) => targets.extend(writes.iter().map(|write| write.timestamp.tag)),
            (Data::Text(text), Command::Delete { index }) => targets.push(text.get(index)?.timestamp.tag),
            (Data::Text(text), Command::Insert { index, .. }) => {
                let (left, middle) = text.gap(index)?;
                targets.extend(left);
                position = (params.data_type == DataType::TextByHalving).then_some(middle);
            }
            _ => {}
        }
        let tag = Tag { replica, sequence: self.version.get(replica).saturating_add(1) };
        // Lamport timestamps start at 1, which must not hold back a clock that reads less than 0.
        let first = if now_ms < 0 { now_ms } else { 1 };
        let time = self.latest.map_or(first, |latest| latest.time.saturating_add(1)).max(now_ms);
        let operation = Operation { tag, context: self.version, time, command, targets, position };
        self.apply(&operation, params);
        Ok(operation)
    }

    /// Applies an operation of an operation-based type. The caller must deliver each once, in causal order.
    pub fn apply(&mut self, operation: &Operation, params: &Params) {
        self.update_data(operation, params);
        self.version.increment(operation.tag.replica);
    }

    /// Applies an operation without counting it in the version.
    pub(super) fn update_data(&mut self, operation: &Operation, params: &Params) {
        let (tag, timestamp) = (operation.tag, operation.timestamp());
        self.latest = self.latest.max(Some(timestamp));
        match (&mut self.data, operation.command) {
            (Data::TaggedSet(set), Command::Add(item)) => {
                set.insert(Element { item, tag, is_removed: false }, params);
            }
            (Data::TaggedSet(set), Command::Remove(item)) => set.remove(item, &operation.targets, params),
            (Data::PlainSet(items), Command::Add(item)) => _ = items.insert(item),
            (Data::PlainSet(items), Command::Remove(item)) => _ = items.remove(&item),
            (Data::Counter { increments, .. }, Command::Increment) => increments.increment(tag.replica),
            (Data::Counter { decrements, .. }, Command::Decrement) => decrements.increment(tag.replica),
            (Data::Number(number), Command::Increment) => *number = number.saturating_add(1),
            (Data::Number(number), Command::Decrement) => *number = number.saturating_sub(1),
            (Data::Register(writes), Command::Set(value)) => *writes = [Write { timestamp, value }].into(),
            (Data::Text(text), Command::Insert { index, character }) => {
                text.insert(index, character, operation, params);
            }
            (Data::Text(text), Command::Delete { index }) => text.delete(index, operation, params),
            // `edit` creates no operation of another kind.
            _ => {}
        }
    }

    /// Merges another state of the same state-based type into this one.
    pub fn merge(&mut self, other: &Self, params: &Params) {
        let winner = match params.data_type {
            DataType::LwwRegister | DataType::NewestList => {
                let is_later = |theirs| self.latest.is_none_or(|ours| params.is_later(theirs, ours));
                Some(if other.latest.is_some_and(is_later) { other } else { &*self })
            }
            DataType::Union => match (self.version.covers(other.version), other.version.covers(self.version))
            {
                (true, false) => Some(&*self),
                (false, true) => Some(other),
                _ => None,
            },
            _ => None,
        };
        match winner {
            Some(winner) => self.data = winner.data.clone(),
            None => self.combine_data(other, params),
        }
        self.version = self.version.union(other.version);
        self.latest = self.latest.max(other.latest);
    }

    fn combine_data(&mut self, other: &Self, params: &Params) {
        match (&mut self.data, &other.data) {
            (Data::TaggedSet(ours), Data::TaggedSet(theirs)) => {
                theirs.elements.iter().for_each(|&element| ours.insert(element, params));
            }
            (Data::PlainSet(ours), Data::PlainSet(theirs)) => ours.extend(theirs),
            (
                Data::Counter { increments, decrements },
                Data::Counter { increments: up, decrements: down },
            ) => {
                *increments = increments.union(*up);
                *decrements = decrements.union(*down);
            }
            (Data::Number(ours), &Data::Number(theirs)) => {
                let is_sum = params.data_type == DataType::SumCounter;
                *ours = if is_sum { theirs.saturating_add(*ours) } else { theirs.max(*ours) };
            }
            (Data::Register(ours), Data::Register(theirs)) => {
                // A write that one side has seen but no longer holds was overwritten.
                ours.retain(|write| theirs.contains(write) || !other.version.contains(write.timestamp.tag));
                ours.extend(theirs.iter().filter(|write| !self.version.contains(write.timestamp.tag)));
            }
            // Text is operation-based.
            _ => {}
        }
    }
}
