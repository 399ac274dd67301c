//! The sentence that answers the user's question: where a key is, which keys a change moves, or how Chord finds one.

use faultscope_practice::prelude::*;

use super::case::{Case, Key};
use super::{Positions, listed_names, notation, strings};

/// The greatest number of keys that the answer names.
const MAX_LISTED_KEYS: usize = 4;

impl Positions {
    pub(super) fn answer(&self) -> Text {
        let sentence = self.with_hash_note(self.main_sentence());
        match self.finger_changes() {
            Some((list, _)) => text!(strings::WITH_FINGER_CHANGES, sentence, list),
            None => sentence,
        }
    }

    /// Answers the Chord query if there is one, or else says what the change or the failures move.
    fn main_sentence(&self) -> Text {
        let change = self.change.as_ref().map(|change| change.clause(&self.before, &self.after));
        match (change, &self.query) {
            (None, None) if self.failed.is_empty() => self.first_lookup(),
            (None, None) => {
                self.movement(&text!(strings::IF_FAILED, servers = listed_names(&self.failed_names())))
            }
            (None, Some(query)) if self.failed.is_empty() => query.answer(&self.rings()),
            (None, Some(query)) => text!(strings::WHILE_STALE, sentence = query.answer(&self.rings())),
            (Some(change), None) => self.movement(&change),
            (Some(change), Some(query)) => {
                text!(strings::ONCE_STABLE, change, sentence = query.answer(&self.rings()))
            }
        }
    }

    /// Adds to `sentence` how names and words were hashed, if any were.
    fn with_hash_note(&self, sentence: Text) -> Text {
        let case = &self.before;
        let Some(hash) = case.hash else {
            return if case.key_words.is_empty() {
                sentence
            } else {
                text!(strings::WITH_HASHED_KEYS, sentence)
            };
        };
        if !case.hashes_names && case.key_words.is_empty() {
            return sentence;
        }
        let template =
            if case.hashes_names { strings::WITH_HASHED_NAMES } else { strings::WITH_HASHED_WORDS };
        let sentence = text!(template, sentence, hash = hash.name, size = case.size);
        // A key such as `K10` is placed at 10, although the user may expect it to be hashed.
        let unhashed =
            case.placed_keys.iter().find(|key| notation::position_in(&key.name, 'K') == Some(key.position));
        match unhashed {
            Some(Key { name, position }) => text!(strings::WITH_UNHASHED_KEY, sentence, name, position),
            None => sentence,
        }
    }

    /// Says which keys move, in a sentence that starts with `change`.
    fn movement(&self, change: &Text) -> Text {
        let moved = self.moved_keys();
        let from = owner_names(&self.before, &moved);
        let to = owner_names(&self.after, &moved);
        let keys: Vec<_> = moved.iter().map(|key| key.name.clone()).collect();
        let template = match moved.len() {
            0 => strings::NO_KEY_MOVES,
            1 => strings::ONE_KEY_MOVES,
            2..=MAX_LISTED_KEYS if from.len() == 1 && to.len() == 1 => strings::LISTED_KEYS_MOVE,
            2..=MAX_LISTED_KEYS if to.len() == 1 => strings::LISTED_KEYS_ARRIVE,
            _ => strings::COUNTED_KEYS_MOVE,
        };
        let sentence = text!(template, change, keys, from, to, count = moved.len());
        if self.replicas == 1 {
            return sentence;
        }
        let count = self.after.keys().iter().filter(|key| self.gains_replica(key)).count();
        text!(strings::WITH_NEW_REPLICAS, sentence, count)
    }

    /// Returns whether a key must be copied to a server that did not have it.
    fn gains_replica(&self, key: &Key) -> bool {
        let old = self.before.replicas(key.position, self.replicas);
        let new = self.after.replicas(key.position, self.replicas);
        new.iter().any(|server| !old.contains(server))
    }

    /// Says where the first key is stored, which shows how to read the others from the picture.
    fn first_lookup(&self) -> Text {
        let Some(key) = self.before.keys().into_iter().next() else { return text!(strings::NO_KEYS_YET) };
        let servers = self.before.replicas(key.position, self.replicas);
        let others: Vec<_> = servers[1..].iter().map(|&it| self.name(it)).collect();
        let template = if others.is_empty() { strings::KEY_BELONGS } else { strings::KEY_IS_REPLICATED };
        text!(template, key = key.name, owner = self.name(servers[0]), others)
    }
}

/// Returns the names of the servers that own any of `keys`.
fn owner_names(case: &Case, keys: &[Key]) -> Vec<String> {
    let owners: VecSet<_> = keys.iter().map(|key| case.owner(key.position)).collect();
    owners.into_iter().map(|server| case.name(server)).collect()
}
