//! A state as a vector of ids, and the queue of such states that await expansion.

use std::collections::VecDeque;

/// A search state whose components are replaced by their ids.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct CompactState {
    /// The number of transitions from the root.
    pub(super) depth: u32,
    /// The number of transitions charged to each budget. An unlimited budget is never charged.
    pub(super) spent: [u32; 6],
    /// The id of the pending commands.
    pub(super) commands: u32,
    /// The ids of the nodes' states, in the order of the world's nodes.
    pub(super) nodes: Vec<u32>,
    /// The ids of the checked properties' monitors.
    pub(super) monitors: Vec<u32>,
    /// The messages in flight, by sender, then receiver, then order of sending.
    pub(super) messages: Vec<MessageEntry>,
}

/// A message in flight: its id, and whether it duplicates the preceding entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct MessageEntry(u32);

impl MessageEntry {
    pub(super) fn new(id: u32, is_duplicate: bool) -> Self {
        Self(id << 1 | u32::from(is_duplicate))
    }

    pub(super) const fn id(self) -> u32 {
        self.0 >> 1
    }

    pub(super) const fn is_duplicate(self) -> bool {
        self.0 & 1 == 1
    }
}

impl CompactState {
    /// Copies `other` without allocating.
    pub(super) fn copy_from(&mut self, other: &Self) {
        self.depth = other.depth;
        self.spent = other.spent;
        self.commands = other.commands;
        self.nodes.clone_from(&other.nodes);
        self.monitors.clone_from(&other.monitors);
        self.messages.clone_from(&other.messages);
    }

    /// Removes the message at `position`, which must not itself be a duplicate.
    pub(super) fn remove_message(&mut self, position: usize) {
        let has_duplicate = self.messages.get(position + 1).is_some_and(|next| next.is_duplicate());
        self.messages.remove(position + usize::from(has_duplicate));
    }

    pub(super) fn duplicate_message(&mut self, position: usize) {
        self.messages.insert(position + 1, MessageEntry::new(self.messages[position].id(), true));
    }
}

/// The usual size of one of the frontier's allocations, in bytes.
const CHUNK_BYTES: usize = 16 << 10;

/// A first-in, first-out queue of states, each stored as a sequence of LEB128 numbers.
#[derive(Default)]
pub(super) struct Frontier {
    /// The encoded states. None spans two chunks.
    chunks: VecDeque<Vec<u8>>,
    /// The position of the oldest state in the first chunk.
    offset: usize,
    len: u64,
    bytes: usize,
    /// The buffer in which a state is encoded.
    encoded: Vec<u8>,
}

impl Frontier {
    pub(super) fn push(&mut self, state: &CompactState) {
        let encoded = &mut self.encoded;
        encoded.clear();
        let header = [state.depth, state.commands, state.messages.len() as u32];
        for numbers in [&header[..], &state.spent, &state.nodes, &state.monitors] {
            numbers.iter().for_each(|&number| write_number(encoded, number));
        }
        state.messages.iter().for_each(|entry| write_number(encoded, entry.0));
        match self.chunks.back_mut().filter(|chunk| chunk.len() + encoded.len() <= chunk.capacity()) {
            Some(chunk) => chunk.extend_from_slice(encoded),
            None => {
                let mut chunk = Vec::with_capacity(CHUNK_BYTES.max(encoded.len()));
                chunk.extend_from_slice(encoded);
                self.bytes += chunk.capacity();
                self.chunks.push_back(chunk);
            }
        }
        self.len += 1;
    }

    /// Moves the oldest state into `state`, which must have as many nodes and monitors. Returns whether there was one.
    pub(super) fn pop_into(&mut self, state: &mut CompactState) -> bool {
        let Some(chunk) = self.chunks.front() else { return false };
        let mut read = || read_number(chunk, &mut self.offset);
        state.depth = read();
        state.commands = read();
        let message_count = read();
        for numbers in [&mut state.spent[..], &mut state.nodes, &mut state.monitors] {
            numbers.fill_with(&mut read);
        }
        state.messages.clear();
        state.messages.extend((0..message_count).map(|_| MessageEntry(read())));
        if self.offset == chunk.len() {
            self.bytes -= chunk.capacity();
            self.chunks.pop_front();
            self.offset = 0;
        }
        self.len -= 1;
        true
    }

    pub(super) const fn len(&self) -> u64 {
        self.len
    }

    /// Returns the size of the queue in bytes.
    pub(super) fn bytes(&self) -> usize {
        self.bytes + self.chunks.capacity() * size_of::<Vec<u8>>()
    }
}

fn write_number(bytes: &mut Vec<u8>, mut number: u32) {
    while number >= 0x80 {
        bytes.push(number as u8 | 0x80);
        number >>= 7;
    }
    bytes.push(number as u8);
}

fn read_number(bytes: &[u8], offset: &mut usize) -> u32 {
    let (mut number, mut shift) = (0, 0);
    loop {
        let byte = bytes[*offset];
        *offset += 1;
        number |= u32::from(byte & 0x7f) << shift;
        if byte < 0x80 {
            return number;
        }
        shift += 7;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn frontier_returns_states_in_order() {
        // The largest states need more than one usual chunk.
        let state = |number: u32| CompactState {
            depth: number,
            spent: [0, 127, 128, 16_383, 16_384, u32::MAX],
            commands: number * 1_000,
            nodes: vec![number, 1],
            monitors: vec![u32::MAX - number],
            messages: (0..number * number).map(|id| MessageEntry::new(id, id % 3 == 1)).collect(),
        };
        let (mut frontier, mut popped) = (Frontier::default(), state(0));
        (0..110).for_each(|number| frontier.push(&state(number)));
        for number in 0..110 {
            assert!(frontier.pop_into(&mut popped));
            assert_eq!(popped, state(number));
        }
        assert!(!frontier.pop_into(&mut popped));
        assert_eq!((frontier.len(), frontier.bytes), (0, 0));
    }
}
