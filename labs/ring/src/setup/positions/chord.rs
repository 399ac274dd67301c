//! Finger tables and lookups in a Chord ring (Stoica et al., IEEE/ACM Transactions on Networking, 2003, §IV).
//!
//! Finger *i* of the server at *n* is the first server at or after *n* + 2^(*i* − 1). Among the servers 8, 14, 21, 32 and
//! 42 on a ring of 64, the fingers of 8 are 14, 14, 14, 21, 32 and 42. A lookup goes to the farthest finger that is still
//! before the key, until it reaches the key's predecessor.
//!
//! After a change, all tables are up to date. After failures, they still name the failed servers, which a lookup skips.

use faultscope_practice::prelude::*;

use super::case::{Case, Position, Token, tint};
use super::strings;

/// The greatest number of rows in the table of changed fingers. The answer names every server.
const MAX_CHANGED_ROWS: usize = 32;

/// Checks that a ring has finger tables: its size must be a power of two, and each server must have one token.
pub(super) fn check(case: &Case) -> Result<(), Text> {
    let size = (case.size as u128).next_power_of_two() as Position;
    if size != case.size {
        return Err(text!(strings::CHORD_NEEDS_SIZE, size));
    }
    match case.tokens.iter().position(|positions| positions.len() > 1) {
        Some(index) => Err(text!(strings::CHORD_NEEDS_ONE_TOKEN, node = case.names[index])),
        None => Ok(()),
    }
}

/// The servers of a ring in clockwise order, among which a finger is found by binary search.
pub(super) struct Members<'a> {
    pub(super) case: &'a Case,
    tokens: Vec<Token>,
}

impl<'a> Members<'a> {
    fn of(case: &'a Case) -> Self {
        Self { case, tokens: case.clockwise() }
    }

    pub(super) fn successor(&self, position: Position) -> Token {
        let position = self.case.wrap(position);
        self.tokens[self.tokens.partition_point(|token| token.position < position) % self.tokens.len()]
    }

    /// Returns the successors of `position + 1`, `position + 2`, `position + 4` and so on.
    fn fingers(&self, position: Position) -> Vec<Token> {
        (0..self.case.size.ilog2()).map(|exponent| self.successor(position + (1 << exponent))).collect()
    }
}

/// A ring before and after a change or failures.
pub(super) struct Rings<'a> {
    pub(super) before: Members<'a>,
    pub(super) after: Members<'a>,
    /// Whether servers have failed, and the finger tables are still those of `before`.
    is_stale: bool,
}

/// One server's part in a lookup.
pub(super) struct Hop {
    pub(super) at: Token,
    /// The failed servers that it would otherwise have asked or named.
    pub(super) skipped: Vec<Token>,
}

impl<'a> Rings<'a> {
    pub(super) fn new(before: &'a Case, after: &'a Case, is_stale: bool) -> Self {
        Self { before: Members::of(before), after: Members::of(after), is_stale }
    }

    /// Returns the finger table that the server at `position` has.
    pub(super) fn fingers(&self, position: Position) -> Vec<Token> {
        if self.is_stale { self.before.fingers(position) } else { self.after.fingers(position) }
    }

    pub(super) fn is_running(&self, token: Token) -> bool {
        self.after.successor(token.position) == token
    }

    pub(super) fn names(&self, tokens: &[Token]) -> Vec<String> {
        tokens.iter().map(|token| self.after.case.name(token.server)).collect()
    }

    /// Returns the servers that handle a lookup. The last is the key's running predecessor, unless the first owns the key.
    pub(super) fn route(&self, from: Token, key: Position) -> Vec<Hop> {
        let owner = self.after.successor(key);
        if from == owner {
            return vec![Hop { at: from, skipped: Vec::new() }];
        }
        let mut route = Vec::new();
        let mut at = from;
        while at != owner {
            let (next, mut skipped) = self.next_hop(at, key);
            if next == owner && self.is_stale {
                // The server that owned the key may have failed too.
                let previous_owner = self.before.successor(key);
                if previous_owner != owner {
                    skipped.push(previous_owner);
                }
            }
            route.push(Hop { at, skipped });
            at = next;
        }
        route
    }

    /// Returns the server to which `at` passes a lookup, and the failed fingers that it tries first.
    ///
    /// That is its farthest running finger before the key, or else its running successor.
    fn next_hop(&self, at: Token, key: Position) -> (Token, Vec<Token>) {
        let case = self.after.case;
        let distance_to_key = case.distance(at.position, key);
        let mut skipped = Vec::new();
        for finger in self.fingers(at.position).into_iter().rev() {
            let distance = case.distance(at.position, finger.position);
            let precedes_key = 0 < distance && distance < distance_to_key;
            if !precedes_key {
                continue;
            }
            if self.is_running(finger) {
                return (finger, skipped);
            }
            // Consecutive fingers often name the same server.
            if skipped.last() != Some(&finger) {
                skipped.push(finger);
            }
        }
        (self.after.successor(at.position + 1), skipped)
    }

    /// Returns a server's finger table, with what has changed in it.
    pub(super) fn entries(&self, token: Token) -> Vec<Entry> {
        let before = self.before.case;
        let after = self.after.case;
        // A server that has just joined had no position, and so no fingers.
        let old_positions = before.tokens.get(usize::from(token.server.number() - 1));
        let old_fingers = match old_positions.and_then(|positions| positions.first()) {
            Some(&position) => self.before.fingers(position),
            None => Vec::new(),
        };
        let mut entries = Vec::new();
        for (index, target) in self.fingers(token.position).into_iter().enumerate() {
            // Names are compared, because N8 is called N9 after a move, although it keeps its ID.
            let old = match old_fingers.get(index) {
                Some(old) if before.name(old.server) != after.name(target.server) => Some(old.server),
                _ => None,
            };
            entries.push(Entry {
                number: index as u32 + 1,
                target,
                old,
                is_failed: !self.is_running(target),
            });
        }
        entries
    }

    /// Returns the names of the servers whose fingers a change affects, and a table of the first of those fingers.
    pub(super) fn changes(&self) -> (Vec<String>, Table) {
        let before = self.before.case;
        let after = self.after.case;
        let mut names = Vec::new();
        let mut rows = Vec::new();
        for &token in &self.after.tokens {
            for group in self.entries(token).chunk_by(Entry::is_like).filter(|group| group[0].old.is_some()) {
                names.push(after.name(token.server));
                if rows.len() < MAX_CHANGED_ROWS {
                    let server = Item::plain(after.short_name(token.server));
                    rows.push([server, Item::plain(numbers(group)), group[0].item(before, after)]);
                }
            }
        }
        names.dedup();
        (names, table([strings::NODE_HEADING, strings::FINGER_HEADING, strings::CHANGE_HEADING], rows))
    }
}

/// One entry of a server's finger table.
#[derive(Clone, Copy)]
pub(super) struct Entry {
    /// The one-based number.
    pub(super) number: u32,
    pub(super) target: Token,
    /// The server that it named before the change, if that differs.
    pub(super) old: Option<NodeId>,
    pub(super) is_failed: bool,
}

impl Entry {
    /// Returns whether two entries can share a row of a table.
    pub(super) fn is_like(&self, other: &Self) -> bool {
        (self.target, self.old) == (other.target, other.old)
    }

    /// Returns the cell for the entry's server, such as `N14`, or `N14 → N11` if it has changed.
    pub(super) fn item(&self, before: &Case, after: &Case) -> Item {
        let old = self.old.map(|old| format!("{} → ", before.short_name(old))).unwrap_or_default();
        Item::chip(old + &after.short_name(self.target.server), tint(self.target.server))
            .dashed(self.old.is_some())
            .down(self.is_failed)
    }
}

/// Formats the numbers of consecutive entries as `4` or `1–3`.
pub(super) fn numbers(entries: &[Entry]) -> String {
    match entries {
        [first, .., last] => format!("{}–{}", first.number, last.number),
        _ => entries[0].number.to_string(),
    }
}

pub(super) fn table(headings: [LocalizedText; 3], rows: Vec<[Item; 3]>) -> Table {
    Table {
        headings: headings.iter().map(Localize::to_text).collect(),
        rows: rows.into_iter().map(|row| row.into_iter().map(|item| vec![item]).collect()).collect(),
    }
}
