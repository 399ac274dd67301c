//! An oracle that computes a data type's value from the whole history, without tags, merging or garbage collection.

use std::cmp::Reverse;

use faultscope_protocol::crdt::{Command, DataType, Item, Kind, Value};

/// A set of events, with one bit for each index in the history.
pub(super) type Events = u128;

pub(super) struct Event {
    pub(super) author: usize,
    pub(super) past: Events,
    command: Command,
    /// The length of the longest causal chain that ends here, which is the Lamport time.
    depth: u32,
    /// The insertion that this event deletes or follows.
    target: Option<usize>,
}

#[derive(Default)]
pub(super) struct History(pub(super) Vec<Event>);

impl History {
    /// Appends an edit by an author who has seen `past`, and returns what the author has seen afterwards.
    pub(super) fn push(&mut self, author: usize, command: Command, past: Events) -> Events {
        let index = match command {
            Command::Insert { index, .. } => index.checked_sub(1),
            Command::Delete { index } => Some(index),
            _ => None,
        };
        let target = index.map(|index| self.text_after(None, past)[usize::from(index)].0);
        let depth = 1 + self.among(past).map(|(_, event)| event.depth).max().unwrap_or(0);
        self.0.push(Event { author, past, command, depth, target });
        past | 1 << (self.0.len() - 1)
    }

    pub(super) fn among(&self, seen: Events) -> impl Iterator<Item = (usize, &Event)> {
        self.0.iter().enumerate().filter(move |(id, _)| seen >> id & 1 == 1)
    }

    /// Returns the value of a replica that has seen these events. A flawed type gets the value that it should have.
    pub(super) fn value(&self, data_type: DataType, seen: Events) -> Value {
        let all = |command| self.among(seen).filter(move |(_, event)| event.command == command);
        match data_type.kind() {
            Kind::Set => {
                let cancels = |remove: &Event, add| {
                    data_type == DataType::TwoPhaseSet || remove.past >> add & 1u128 == 1
                };
                let is_present = |&item: &Item| {
                    all(Command::Add(item))
                        .any(|(add, _)| !all(Command::Remove(item)).any(|(_, remove)| cancels(remove, add)))
                };
                Value::Set(Item::ALL.into_iter().filter(is_present).collect())
            }
            Kind::Counter => Value::Counter(
                all(Command::Increment).count() as i64 - all(Command::Decrement).count() as i64,
            ),
            Kind::Register => {
                let overwritten = self.among(seen).fold(0, |all, (_, event)| all | event.past);
                let mut writes: Vec<_> = self.among(seen & !overwritten).map(|(_, event)| event).collect();
                writes.sort_by_key(|event| (event.depth, event.author));
                let losers =
                    if data_type == DataType::LwwRegister { writes.len().saturating_sub(1) } else { 0 };
                let written = |event: &&Event| match event.command {
                    Command::Set(value) => value,
                    other => panic!("a register accepted {other:?}"),
                };
                Value::Register(writes[losers..].iter().map(written).collect())
            }
            Kind::Text => {
                Value::Text(self.text_after(None, seen).iter().map(|&(_, character)| character).collect())
            }
        }
    }

    /// Traverses the tree of insertions below `parent` in preorder, latest sibling first, and omits the deleted ones.
    fn text_after(&self, parent: Option<usize>, seen: Events) -> Vec<(usize, char)> {
        let targeting = |target| self.among(seen).filter(move |(_, event)| event.target == target);
        let mut children: Vec<_> = targeting(parent).collect();
        children.sort_by_key(|(_, event)| Reverse((event.depth, event.author)));
        let mut text = Vec::new();
        for (id, event) in children {
            let Command::Insert { character, .. } = event.command else { continue };
            if !targeting(Some(id)).any(|(_, event)| matches!(event.command, Command::Delete { .. })) {
                text.push((id, character));
            }
            text.extend(self.text_after(Some(id), seen));
        }
        text
    }
}
