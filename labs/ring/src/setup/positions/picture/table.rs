//! The table of servers beside the ring.

use faultscope_practice::prelude::*;

use super::{FIRST_KEY, FIRST_ROW, MAX_LABEL_LEN};
use crate::setup::positions::Positions;
use crate::setup::positions::case::{Key, Position, tint};
use crate::setup::positions::change::Change;
use crate::setup::positions::notation::is_named_by_position;
use crate::setup::strings;

/// The greatest number of servers in the table. Beyond it, only those with keys or with a change are listed.
const MAX_ROWS: usize = 33;
/// The number of characters of a key that fit a column on a phone.
const LINE_CHARS: usize = 10;
/// The number of words beyond which the table may scroll, and so starts with the server that changes.
const MAX_WORDS_IN_VIEW: usize = 6;
/// The table's columns for the keys that a server owns, and for those of which it has a copy.
const OWNED_COLUMN: usize = 2;
const COPIES_COLUMN: usize = 3;

/// Breaks a long word into lines, since text wraps only at spaces.
fn break_word(word: &str) -> String {
    let chars: Vec<_> = word.chars().collect();
    let parts = chars.split_inclusive(|&ch| "-.".contains(ch) && chars.len() > LINE_CHARS && chars[0] != '-');
    // One or two letters do not get a line of their own.
    let line_chars = if chars.len() <= LINE_CHARS + 2 { LINE_CHARS + 2 } else { LINE_CHARS };
    parts.flat_map(|part| part.chunks(line_chars)).map(String::from_iter).collect::<Vec<_>>().join("\n")
}

/// Returns the numbers of the servers that have a row in the table.
fn listed_servers(setup: &Positions, keys: &[Key]) -> Vec<usize> {
    let count = setup.after.tokens.len();
    if count <= MAX_ROWS {
        return (1..=count).collect();
    }
    let holders = keys.iter().flat_map(|key| setup.after.replicas(key.position, setup.replicas));
    let asked = setup.query.as_ref().map(|query| query.from.server);
    let servers = holders.chain(asked).chain(setup.change.as_ref().map(Change::server));
    servers.map(|server| usize::from(server.number())).collect::<VecSet<_>>().into_iter().collect()
}

pub(super) fn table(setup: &Positions) -> Table {
    let Positions { before, after, replicas, .. } = setup;
    let keys = after.keys();
    let mut headings = vec![strings::NODE_HEADING, strings::RANGE_HEADING, strings::OWNED_HEADING];
    if *replicas > 1 {
        headings.push(strings::COPIES_HEADING);
    }
    let span = |(first, last): (Position, Position)| {
        if first == last {
            first.to_string()
        } else if after.first < 0 || after.size.ilog10() as usize >= MAX_LABEL_LEN {
            // A dash would look like a minus sign, and long numbers need a place to wrap.
            format!("{first} … {last}")
        } else {
            format!("{first}–{last}")
        }
    };
    let row = |number: usize| {
        let server = NodeId::server(number as u16);
        let share = match [before, after].map(|case| case.share_percent(server)) {
            [old, new] if old == new => format!("{new}%"),
            [old, new] => format!("{old}% → {new}%"),
        };
        let spans = after.spans(server).into_iter().map(span).collect::<Vec<_>>().join(", ");
        let choice = (before.tokens.len() > 1).then_some(FIRST_ROW + number);
        let mut cells = vec![
            vec![
                Item::node(break_word(&after.short_name(server)), tint(server))
                    .dashed(spans.is_empty())
                    .selects(choice),
            ],
            vec![Item::plain(format!("{spans}\n{share}").trim_start())],
        ];
        cells.resize(headings.len(), Vec::new());
        cells
    };
    let numbers = listed_servers(setup, &keys);
    let row_of = |server: NodeId| numbers.iter().position(|&it| it == usize::from(server.number()));
    let mut rows: Vec<_> = numbers.iter().copied().map(row).collect();
    for (index, key) in keys.iter().enumerate() {
        let name = if is_named_by_position(key) {
            break_word(&key.name)
        } else {
            format!("{} ({})", break_word(&key.name), break_word(&key.position.to_string()))
        };
        let [old, new] = [before, after].map(|case| case.replicas(key.position, *replicas));
        let chip = Item::chip(name, tint(new[0])).selects(setup.has_fingers().then_some(FIRST_KEY + index));
        for server in &new {
            let (column, is_new) = if *server == new[0] {
                (OWNED_COLUMN, old[0] != new[0])
            } else {
                (COPIES_COLUMN, !old.contains(server))
            };
            if let Some(row) = row_of(*server) {
                rows[row][column].push(chip.clone().dashed(is_new));
            }
        }
    }
    let changed = setup.change.as_ref().and_then(|change| row_of(change.server()));
    if let Some(row) = changed
        && after.key_words.len() > MAX_WORDS_IN_VIEW
    {
        rows[..=row].rotate_right(1);
    }
    if numbers.len() < after.tokens.len() {
        let mut cells = vec![Vec::new(); headings.len()];
        cells[0].push(Item::plain(text!(strings::MORE_ROWS, count = after.tokens.len() - numbers.len())));
        rows.push(cells);
    }
    Table { headings: headings.into_iter().map(|heading| text!(heading)).collect(), rows }
}
