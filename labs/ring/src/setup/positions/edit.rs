//! Applies an edit of one field, and carries the other fields over to the new setup.
//!
//! The fields depend on each other, so an edit rebuilds them in order: the servers and keys, the change, the failed
//! servers, and the Chord query. For example, removing B from the servers also drops the change `leave B`.

use faultscope_practice::prelude::*;
use faultscope_practice::setup::{DRAGGABLE, Edit, items};

use super::case::{Case, Token, widen};
use super::change::{self, Change};
use super::hash::HashFunction;
use super::query::Query;
use super::{
    CHANGE, CHORD, EXAMPLE_KEYS, FAILED, HASH, KEYS, NEXT_CHANGE, Positions, REPLICAS, SERVERS, SIZE, chord,
    keys, notation, servers, strings,
};

/// Applies an edit of the size, the hash, the servers or the keys, without checking that they agree.
pub(super) fn read(Edit { key, text }: &Edit, case: &mut Case) -> Result<(), Text> {
    match *key {
        SIZE => {
            case.size = notation::read_size(text).ok_or_else(|| text!(strings::NOT_A_SIZE))?;
        }
        SERVERS => servers::read_servers(text, case)?,
        KEYS => keys::read_keys(text, case)?,
        HASH => {
            case.hash = HashFunction::ALL.into_iter().find(|hash| hash.name.eq_ignore_ascii_case(text));
            if case.hash.is_none() && (case.hashes_names || !text.is_empty()) {
                return Err(text!(strings::NEEDS_A_HASH));
            }
        }
        _ => {}
    }
    if case.hashes_names {
        case.tokens = case.names.iter().map(|name| vec![case.position_of(name)]).collect();
    }
    Ok(())
}

impl Positions {
    /// Returns the setup after an edit, or the reason why the edit is refused.
    pub(super) fn edited(&self, edit: &Edit) -> Result<Self, Text> {
        let key = edit.key;
        let text = edit.text.trim();
        let case = self.case_after(edit)?;
        let replicas = if key == REPLICAS { self.read_replicas(text)? } else { self.replicas };
        let setup = self.setup_after(key, text, &case, replicas)?;
        let setup = match key {
            FAILED => setup.with_failed(text)?,
            // The failures are dropped here. The form applies their text again, and marks it if it no longer fits.
            SERVERS | CHANGE | NEXT_CHANGE if !text.is_empty() => setup,
            _ if chord::check(&setup.before).is_err() => setup,
            _ => setup.with_failed(&self.failed_names().join(" "))?,
        };
        let query = self.query_after(key, text, &setup)?;
        Ok(Self { query, ..setup })
    }

    /// Returns the setup of `case` with the change that applies after setting the field `key` to `text`.
    fn setup_after(&self, key: &str, text: &str, case: &Case, replicas: u32) -> Result<Self, Text> {
        let unchanged = Self::new(self.lab, case.clone(), replicas, None)?;
        let with_change = |phrase: &str| {
            let change = Change::parse(phrase, case)?;
            Self::new(self.lab, case.clone(), replicas, Some(change))
        };
        match (key, &self.change) {
            (CHANGE | NEXT_CHANGE, _) if !text.is_empty() => with_change(text),
            (CHANGE, _) | (_, None) => Ok(unchanged),
            // An old change that does not fit the new ring is dropped, so that the edit is accepted.
            (_, Some(change)) => Ok(with_change(&change.phrase(&self.before)).unwrap_or(unchanged)),
        }
    }

    /// Lets the servers that `text` lists fail.
    fn with_failed(mut self, text: &str) -> Result<Self, Text> {
        for word in &change::without_nouns(&self.before, items(text)?.iter().map(String::as_str)) {
            let server = change::find(&self.before, word)?.node;
            if !self.failed.contains(&server) {
                self.failed.push(server);
            }
        }
        if self.failed.is_empty() {
            return Ok(self);
        }
        chord::check(&self.before)?;
        if self.change.is_some() {
            return Err(text!(strings::FAILED_AND_CHANGE));
        }
        if self.failed.len() == self.before.tokens.len() {
            return Err(text!(strings::NEEDS_A_SERVER));
        }
        Ok(Self { after: self.after.without(&self.failed), spec: None, ..self })
    }

    /// Returns the servers and keys after an edit. They are not checked yet.
    fn case_after(&self, edit: &Edit) -> Result<Case, Text> {
        let mut case = self.before.clone();
        read(edit, &mut case)?;
        match edit.key {
            KEYS => keys::check_words(&case)?,
            NEXT_CHANGE => {
                // The ring after the previous change becomes the starting point, without any server that has left.
                case.names.clear();
                case.tokens.clear();
                for (name, positions) in self.after.names.iter().zip(&self.after.tokens) {
                    if !positions.is_empty() {
                        case.names.push(name.clone());
                        case.tokens.push(positions.clone());
                    }
                }
            }
            // On a ring of 64 positions, the example's keys 68 and 90 would be an error that the user did not make.
            SIZE | SERVERS if case.placed_keys.iter().map(|key| key.position).eq(widen(&EXAMPLE_KEYS)) => {
                let end = case.needed_first() + case.size;
                case.placed_keys.retain(|key| key.position < end);
            }
            _ => {}
        }
        // Hashed names may collide on the example's ring of 100. They are then refused, and the example's servers stay
        // until the user changes the size. Those are scaled down, so that they are no error on a smaller ring either.
        let has_example_servers = case.tokens == [[10], [40], [75]];
        if edit.key == SIZE && case.hash.is_some() && has_example_servers && case.size <= 75 {
            for position in case.tokens.iter_mut().flatten() {
                *position = *position * case.size / 100;
            }
        }
        Ok(case)
    }

    fn read_replicas(&self, text: &str) -> Result<u32, Text> {
        let max = self.max_replicas();
        let count = text.parse().ok().filter(|count| (1..=max).contains(count));
        count.ok_or_else(|| text!(strings::NUMBER_WITHIN, min = "1", max))
    }

    /// Parses a Chord query, and refuses one that starts at a failed server.
    fn read_query(&self, phrase: &str) -> Result<Query, Text> {
        match Query::parse(phrase, &self.before, &self.before) {
            Ok(query) if self.failed.contains(&query.from.server) => {
                Err(text!(strings::HAS_FAILED, node = self.name(query.from.server)))
            }
            _ => Query::parse(phrase, &self.before, &self.after),
        }
    }

    /// Returns the Chord query of `edited`, which results from setting the field `key` to `text`.
    fn query_after(&self, key: &str, text: &str, edited: &Self) -> Result<Option<Query>, Text> {
        match key {
            CHORD if text.is_empty() => Ok(None),
            CHORD => edited.read_query(text).map(Some),
            // A tap on a token asks for the fingers of its server.
            DRAGGABLE => {
                let position = notation::position(text).ok_or_else(|| notation::not_a_position(text))?;
                let query = edited.read_query(&edited.name(edited.after.owner(position)))?;
                // A second tap hides the fingers.
                Ok(if self.query.as_ref() == Some(&query) { None } else { Some(query) })
            }
            _ => Ok(self.carried_query(edited)),
        }
    }

    /// Returns the current query as it applies to `edited`, unless its server or key is gone.
    fn carried_query(&self, edited: &Self) -> Option<Query> {
        let query = self.query.as_ref()?;
        let phrase = match edited.change {
            // A server that has moved may have a new name.
            Some(Change::Move { node, from, to, .. }) if from == query.from.position => {
                let moved = Query { from: Token { position: to, server: node }, ..query.clone() };
                moved.phrase(&edited.after)
            }
            _ => query.phrase(&self.after),
        };
        edited.read_query(&phrase).ok()
    }
}
