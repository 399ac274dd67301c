//! The fields of the form.

use faultscope_practice::prelude::*;
use faultscope_practice::setup::{Field, listed};

use super::case::{Case, Key};
use super::hash::HashFunction;
use super::{
    CHANGE, CHORD, FAILED, HASH, KEYS, Positions, REPLICAS, SERVERS, SIZE, listed_names, notation, servers,
    strings,
};
use crate::strings::setting;

impl Positions {
    pub(super) fn fields(&self) -> Vec<Field> {
        let case = &self.before;
        let size = match case.size.ilog2() {
            bits @ 16.. if case.size == 1 << bits => format!("2^{bits}"),
            _ => case.size.to_string(),
        };
        let counts = (1..=self.max_replicas()).map(|count| (count.to_string(), count.to_text())).collect();
        let change = self.change.as_ref().map(|change| change.phrase(case)).unwrap_or_default();
        let query = self.query.as_ref().map(|query| query.phrase(&self.after)).unwrap_or_default();
        let hashes = HashFunction::ALL
            .map(|hash| (hash.name.to_owned(), text!(strings::HASH_OPTION, hash = hash.name)));
        let hashes = [(String::new(), text!(strings::DEFAULT_HASH))].into_iter().chain(hashes).collect();
        let failed = self.failed_names();
        let read_change = self.change.as_ref().map(|it| it.describe(case, &self.after)).unwrap_or_default();
        let read_query = self.query.as_ref().map(|it| it.describe(&self.after)).unwrap_or_default();
        let read_size = text!(strings::POSITION_RANGE, first = case.first, last = case.last());
        let read_failed = if failed.is_empty() {
            Text::default()
        } else {
            text!(strings::READ_FAILED, servers = listed_names(&failed))
        };
        let servers = servers::write_servers(case);
        let read_servers = servers::describe_servers(case);
        let keys = write_keys(case);
        let hash = case.hash.map_or("", |hash| hash.name).to_owned();
        vec![
            Field::lines(
                SERVERS,
                text!(strings::POSITIONS_FIELD),
                servers,
                strings::SERVERS_HELP,
                read_servers,
            ),
            Field::line(KEYS, text!(strings::OWN_KEYS_FIELD), keys, strings::KEYS_HELP, describe_keys(case)),
            Field::line(SIZE, text!(setting::SIZE.title), size, strings::SIZE_HELP, read_size),
            Field::line(CHANGE, text!(strings::WHAT_IF_FIELD), change, strings::CHANGE_HELP, read_change),
            Field::line(CHORD, text!(strings::CHORD_FIELD), query, strings::CHORD_HELP, read_query),
            Field::line(
                FAILED,
                text!(strings::FAILED_FIELD),
                failed.join(", "),
                strings::FAILED_HELP,
                read_failed,
            ),
            Field::menu(HASH, text!(strings::HASH_FIELD), hash, hashes),
            Field::menu(
                REPLICAS,
                text!(setting::REPLICATION_FACTOR.title),
                self.replicas.to_string(),
                counts,
            ),
        ]
    }
}

/// Writes the keys of `case` as they are typed.
fn write_keys(case: &Case) -> String {
    let placed = case.placed_keys.iter().map(|key| {
        if notation::is_named_by_position(key) {
            key.name.clone()
        } else {
            format!("{}={}", key.name, key.position)
        }
    });
    let keys: Vec<String> = placed.chain(case.key_words.iter().cloned()).collect();
    keys.join(if case.has_plain_keys() { " " } else { ", " })
}

/// Says where each key of `case` is.
fn describe_keys(case: &Case) -> Text {
    let describe = |key: &Key| {
        let Key { name, position } = key;
        if case.key_words.contains(name) {
            text!(strings::READ_HASHED, name, position)
        } else if *name == position.to_string() {
            name.to_text()
        } else {
            text!(strings::READ_POSITION, name, position)
        }
    };
    let keys: Vec<Text> = case.keys().iter().map(describe).collect();
    if keys.is_empty() { Text::default() } else { text!(strings::READ_KEYS, keys = listed(keys)) }
}
