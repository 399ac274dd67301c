//! Finger tables and lookups in a Chord ring, which is stable or has just lost servers (Stoica et al., IEEE/ACM Transactions on Networking, 2003, §IV).

use faultscope_practice::prelude::*;

use super::case::{Case, Position, Token, tint};
use super::strings;

/// The greatest number of rows in the table of changed fingers. The answer names every server.
const MAX_CHANGED_ROWS: usize = 32;

/// Checks that a ring has finger tables.
pub(super) fn check(case: &Case) -> Result<(), Text> {
    let size = (case.size as u128).next_power_of_two() as Position;
    match case.tokens.iter().position(|own| own.len() > 1) {
        _ if size != case.size => Err(text!(strings::CHORD_NEEDS_SIZE, size)),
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
        let case = self.after.case;
        let owner = self.after.successor(key);
        let mut route = Vec::new();
        let mut at = from;
        while at != owner {
            let precedes = |finger: &Token| {
                (1..case.distance(at.position, key)).contains(&case.distance(at.position, finger.position))
            };
            let mut candidates: Vec<Token> =
                self.fingers(at.position).into_iter().rev().filter(precedes).collect();
            candidates.dedup();
            let running = candidates.iter().position(|&finger| self.is_running(finger));
            let next =
                running.map_or_else(|| self.after.successor(at.position + 1), |index| candidates[index]);
            candidates.truncate(running.unwrap_or(candidates.len()));
            if next == owner {
                // The server that owned the key may have failed too.
                let previous = self.before.successor(key);
                if self.is_stale && previous != owner {
                    candidates.push(previous);
                }
                route.push(Hop { at, skipped: candidates });
                return route;
            }
            route.push(Hop { at, skipped: candidates });
            at = next;
        }
        vec![Hop { at, skipped: Vec::new() }]
    }

    pub(super) fn entries(&self, Token { position, server }: Token) -> Vec<Entry> {
        let before = self.before.case;
        let after = self.after.case;
        let earlier = before.tokens.get(usize::from(server.number() - 1)).and_then(|own| own.first());
        let old = earlier.map(|&at| self.before.fingers(at)).unwrap_or_default();
        let entry = |(number, target): (u32, Token)| {
            let old = old.get(number as usize - 1).map(|token| token.server);
            let old = old.filter(|&old| before.name(old) != after.name(target.server));
            Entry { number, target, old, is_failed: !self.is_running(target) }
        };
        (1..).zip(self.fingers(position)).map(entry).collect()
    }

    /// Returns the names of the servers whose fingers a change affects, and a table of the first of those fingers.
    pub(super) fn changes(&self) -> (Vec<String>, Table) {
        let before = self.before.case;
        let after = self.after.case;
        let mut names = Vec::new();
        let mut rows = Vec::new();
        for &token in &self.after.tokens {
            for run in self.entries(token).chunk_by(Entry::is_like).filter(|run| run[0].old.is_some()) {
                names.push(after.name(token.server));
                if rows.len() < MAX_CHANGED_ROWS {
                    let server = Item::plain(after.short_name(token.server));
                    rows.push([server, Item::plain(numbers(run)), run[0].item(before, after)]);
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
    pub(super) fn is_like(&self, other: &Self) -> bool {
        (self.target, self.old) == (other.target, other.old)
    }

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
