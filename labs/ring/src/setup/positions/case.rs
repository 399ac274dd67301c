//! The servers and keys of a typed ring, and who owns what.
//!
//! With servers at 10, 40 and 75 on a ring of 100, the server at 40 owns the positions 11–40, and the one at 10 owns
//! 76–10. Unlike a run's [`Layout`], a case may have up to 2⁶⁴ positions, and they may be signed, as Cassandra's are.

use faultscope_practice::prelude::*;
use faultscope_protocol::ring::placement::{Algorithm, PlacementScheme};
use faultscope_protocol::ring::{Layout, RingSize};

use super::hash::HashFunction;
use super::strings;
use crate::model::layout;
use crate::strings as lab_strings;

/// A place on the ring, as it was typed. The type holds both signed and unsigned 64-bit tokens.
pub(crate) type Position = i128;

pub(super) const MAX_SIZE: Position = 1 << 64;
pub(super) const MAX_SERVERS: usize = 1_024;
const MAX_TOKENS: usize = 1_024;

/// A position and its server. Tokens are ordered by position.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Token {
    pub(super) position: Position,
    pub(super) server: NodeId,
}

#[derive(Clone, PartialEq, Eq)]
pub(super) struct Key {
    pub(super) name: String,
    pub(super) position: Position,
}

/// Servers and keys. Once checked, it has at least one token.
#[derive(Clone, Default)]
pub(crate) struct Case {
    /// The number of positions.
    pub(super) size: Position,
    /// The lowest position: 0, or minus half the size.
    pub(super) first: Position,
    pub(super) names: Vec<String>,
    /// The positions of each server. One that has left has none.
    pub(super) tokens: Vec<Vec<Position>>,
    /// The keys that were given a position.
    pub(super) placed_keys: Vec<Key>,
    /// The keys that are hashed.
    pub(super) key_words: Vec<String>,
    /// The function that places words, unless it is that of a run.
    pub(super) hash: Option<HashFunction>,
    /// Whether it also places the servers, by their names.
    pub(super) hashes_names: bool,
}

/// Converts a run's positions.
pub(crate) fn widen(positions: &[u32]) -> Vec<Position> {
    positions.iter().map(|&position| position.into()).collect()
}

/// Returns the 64-bit hash that a run gives to a word.
fn run_hash(word: &str) -> u64 {
    PlacementScheme::new(Algorithm::Ring).position(word, 0)
}

impl Key {
    pub(super) fn at(position: Position) -> Self {
        Self { name: position.to_string(), position }
    }
}

impl Case {
    /// Returns the initial members and the keys of a run.
    pub(crate) fn new(layout: &Layout) -> Self {
        let members = (1..=u16::MAX).map(NodeId::server).take(layout.tokens.len());
        Self {
            size: layout.size.0.into(),
            first: 0,
            names: members.map(|server| layout::server_name(layout, server)).collect(),
            tokens: layout.tokens.iter().map(|own| widen(own)).collect(),
            placed_keys: widen(&layout.key_positions).into_iter().map(Key::at).collect(),
            key_words: layout.key_words.clone(),
            hash: None,
            hashes_names: false,
        }
    }

    /// Returns whether a run has the same positions.
    pub(super) fn fits_run(&self) -> bool {
        self.first == 0 && self.size <= Position::from(RingSize::MAX.0)
    }

    /// Returns the place of a position on an unsigned ring of another size.
    pub(super) const fn scaled(&self, position: Position, size: u32) -> Position {
        self.distance(0, position) * size as Position / self.size
    }

    /// Returns a checked case as a layout with `size` positions. Words that are not kept become positions.
    pub(super) fn layout(&self, size: u32, keeps_words: bool) -> Layout {
        let (keys, key_words) = if keeps_words {
            (self.placed_keys.clone(), self.key_words.clone())
        } else {
            (self.keys(), Vec::new())
        };
        // A run knows a key by its position, which several named keys may share.
        let mut seen = VecSet::new();
        let positions = keys.iter().map(|key| key.position).filter(|&it| seen.insert(it));
        let scale = |position| self.scaled(position, size) as u32;
        Layout {
            size: RingSize(size),
            tokens: self.tokens.iter().map(|own| own.iter().copied().map(scale).collect()).collect(),
            joining_tokens: Vec::new(),
            names: self.names.clone(),
            key_positions: positions.map(scale).collect(),
            key_words,
        }
    }

    /// Returns whether no key with a position has another name.
    pub(super) fn has_plain_keys(&self) -> bool {
        self.placed_keys.iter().all(|key| *key == Key::at(key.position))
    }

    fn typed_positions(&self) -> impl Iterator<Item = Position> {
        self.tokens.iter().flatten().copied().chain(self.placed_keys.iter().map(|key| key.position))
    }

    /// Returns the lowest position that the ring needs: a negative one makes it signed.
    pub(super) fn needed_first(&self) -> Position {
        if self.typed_positions().any(Position::is_negative) { -(self.size / 2) } else { 0 }
    }

    pub(super) const fn last(&self) -> Position {
        self.first + self.size - 1
    }

    /// Returns a position modulo the size, from `first` to `last`.
    pub(super) const fn wrap(&self, position: Position) -> Position {
        self.first + self.distance(self.first, position)
    }

    /// Returns the number of clockwise steps between two positions.
    pub(super) const fn distance(&self, from: Position, to: Position) -> Position {
        (to - from).rem_euclid(self.size)
    }

    /// Checks that the servers and keys are few enough.
    pub(super) fn check_counts(&self) -> Result<(), Text> {
        if self.tokens.len() > MAX_SERVERS || self.tokens.concat().len() > MAX_TOKENS {
            return Err(text!(lab_strings::TOO_MANY_POSITIONS, servers = MAX_SERVERS, tokens = MAX_TOKENS));
        }
        if self.placed_keys.len() + self.key_words.len() > layout::MAX_KEYS {
            return Err(text!(lab_strings::TOO_MANY_OWN_KEYS, max = layout::MAX_KEYS));
        }
        Ok(())
    }

    /// Checks that names and positions are valid and distinct.
    pub(super) fn check(&self) -> Result<(), Text> {
        let tokens = self.clockwise();
        if let Some(position) = self.typed_positions().find(|&position| self.wrap(position) != position) {
            return Err(self.off_ring_error(position, &tokens));
        }
        if let Some(&[one, next]) = tokens.windows(2).find(|pair| pair[0].position == pair[1].position) {
            return Err(text!(
                lab_strings::POSITION_REPEATED,
                node = self.name(next.server),
                position = one.position,
                other = self.name(one.server)
            ));
        }
        let mut seen = VecSet::new();
        for key in &self.placed_keys {
            if !seen.insert(&key.name) {
                return Err(text!(lab_strings::KEY_REPEATED, key = key.name));
            }
        }
        // Names and words must be valid in a run too, except that a hashed name may be any address.
        let names = if self.hashes_names { Vec::new() } else { self.names.clone() };
        let words = Layout { names, key_words: self.key_words.clone(), ..Layout::default() };
        layout::check(&words).map_err(|(_, reason)| reason)
    }

    /// Says that the position of one of `tokens`, or else of a key, is not on the ring.
    fn off_ring_error(&self, position: Position, tokens: &[Token]) -> Text {
        let first = self.first;
        let last = self.last();
        if first < 0 {
            return text!(strings::OFF_SIGNED_RING, position, first, last);
        }
        match tokens.iter().find(|token| token.position == position) {
            Some(token) => {
                text!(lab_strings::SERVER_OFF_RING, node = self.name(token.server), position, last)
            }
            None => text!(lab_strings::KEY_OFF_RING, key = position, last, wrapped = self.wrap(position)),
        }
    }

    pub(super) fn name(&self, server: NodeId) -> String {
        let index = usize::from(server.number()).wrapping_sub(1);
        self.names.get(index).cloned().unwrap_or_else(|| server.to_string())
    }

    /// Returns a server's name in the picture: for a host name, its first part that no other server has.
    pub(super) fn short_name(&self, server: NodeId) -> String {
        let name = self.name(server);
        let is_own = |part: &&str| {
            part.len() > 3
                && part.starts_with(char::is_alphabetic)
                && self.names.iter().filter(|other| other.split('.').any(|it| it == *part)).count() == 1
        };
        name.split('.').find(is_own).unwrap_or(&name).to_owned()
    }

    /// Returns the position of a hashed name or key.
    pub(super) fn position_of(&self, word: &str) -> Position {
        if let Some(hash) = self.hash {
            return hash.position(word, self.size);
        }
        // The hash is a fraction of 2⁶⁴, and the word is at the same fraction of the ring.
        ((u128::from(run_hash(word)) * self.size as u128) >> u64::BITS) as Position
    }

    /// Returns whether a run with `size` positions stores each word on the same `count` servers as this case.
    ///
    /// They can differ, because a run compares all 64 bits of the hash. A word at 40.3 is at 40 here, and belongs to a
    /// server at 40. In a run, it comes after that server.
    pub(super) fn run_agrees_on_words(&self, size: u32, count: u32) -> bool {
        let scaled = Self::new(&self.layout(size, true));
        let in_run = |word: &str| scaled.replicas(RingSize(size).position_of(run_hash(word)).into(), count);
        self.hash.is_none()
            && self.key_words.iter().all(|word| in_run(word) == self.replicas(self.position_of(word), count))
    }

    pub(super) fn keys(&self) -> Vec<Key> {
        let hashed = self
            .key_words
            .iter()
            .map(|word| Key { name: word.clone(), position: self.wrap(self.position_of(word)) });
        self.placed_keys.iter().cloned().chain(hashed).collect()
    }

    fn all_tokens(&self) -> impl Iterator<Item = Token> {
        self.tokens.iter().zip(1..).flat_map(|(own, number)| {
            own.iter().map(move |&position| Token { position, server: NodeId::server(number) })
        })
    }

    /// Returns the tokens, from the lowest position.
    pub(super) fn clockwise(&self) -> Vec<Token> {
        let mut tokens: Vec<_> = self.all_tokens().collect();
        sort(&mut tokens);
        tokens
    }

    /// Returns the first token at or after a position.
    pub(super) fn successor(&self, position: Position) -> Token {
        let position = self.wrap(position);
        // `false` sorts first, so a token before the position is chosen only if none follows it.
        let nearest = self.all_tokens().min_by_key(|token| (token.position < position, token.position));
        nearest.expect("a checked ring should have a token")
    }

    pub(super) fn owner(&self, position: Position) -> NodeId {
        self.successor(position).server
    }

    /// Returns the first `count` distinct servers from a position on.
    pub(super) fn replicas(&self, position: Position, count: u32) -> Vec<NodeId> {
        let mut servers = Vec::new();
        let mut next_position = position;
        for _ in 0..self.all_tokens().count() {
            if servers.len() == count as usize {
                break;
            }
            let token = self.successor(next_position);
            if !servers.contains(&token.server) {
                servers.push(token.server);
            }
            next_position = token.position + 1;
        }
        servers
    }

    /// Returns the case without some servers. The others keep their IDs.
    pub(super) fn without(mut self, servers: &[NodeId]) -> Self {
        for server in servers {
            self.tokens[usize::from(server.number() - 1)].clear();
        }
        self
    }

    /// Returns the first and last position of each of a server's arcs.
    pub(super) fn spans(&self, server: NodeId) -> Vec<(Position, Position)> {
        let tokens = self.clockwise();
        let mut spans = Vec::new();
        for (index, token) in tokens.iter().enumerate() {
            if token.server == server {
                let previous = tokens[(index + tokens.len() - 1) % tokens.len()];
                spans.push((self.wrap(previous.position + 1), token.position));
            }
        }
        spans
    }

    /// Returns the rounded percentage of the ring that a server owns.
    pub(super) fn share_percent(&self, server: NodeId) -> Position {
        let length: Position =
            self.spans(server).iter().map(|&(first, last)| self.distance(first, last) + 1).sum();
        (100 * length + self.size / 2) / self.size
    }
}

pub(super) fn tint(server: NodeId) -> Tint {
    Tint::owner(usize::from(server.number() - 1))
}
