//! Describes the table of servers beside the ring.
//!
//! A row has a server, its ranges with its share, the keys that it owns and, with replication, those of which it has a
//! copy. For example: `B | 11–40, 30% | 22 35`. A key is dashed where it has newly arrived.

use faultscope_practice::prelude::*;

use super::{FIRST_KEY, FIRST_ROW, MAX_LABEL_LEN};
use crate::setup::positions::Positions;
use crate::setup::positions::case::{Case, Key, Position, tint};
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

/// The cells of a row. Each may have several items.
type Row = Vec<Vec<Item>>;

/// Breaks a long word into lines, since text wraps only at spaces.
fn break_word(word: &str) -> String {
    let chars: Vec<char> = word.chars().collect();
    // A long host name breaks after its hyphens and dots, but a negative number does not break after its sign.
    let breaks_at_punctuation = chars.len() > LINE_CHARS && chars[0] != '-';
    // One or two letters do not get a line of their own.
    let line_chars = if chars.len() <= LINE_CHARS + 2 { LINE_CHARS + 2 } else { LINE_CHARS };
    let mut lines: Vec<String> = Vec::new();
    for part in chars.split_inclusive(|&ch| breaks_at_punctuation && matches!(ch, '-' | '.')) {
        for line in part.chunks(line_chars) {
            lines.push(line.iter().collect());
        }
    }
    lines.join("\n")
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
    let mut headings = vec![strings::NODE_HEADING, strings::RANGE_HEADING, strings::OWNED_HEADING];
    if setup.replicas > 1 {
        headings.push(strings::COPIES_HEADING);
    }
    let keys = setup.after.keys();
    let numbers = listed_servers(setup, &keys);
    let mut rows: Vec<Row> =
        numbers.iter().map(|&number| server_row(setup, number, headings.len())).collect();
    for (index, key) in keys.iter().enumerate() {
        add_key(setup, index, key, &numbers, &mut rows);
    }
    // The row of the server that changes goes to the top, where it is seen without scrolling.
    if let Some(change) = &setup.change
        && let Some(row) = row_of(&numbers, change.server())
        && setup.after.key_words.len() > MAX_WORDS_IN_VIEW
    {
        rows[..=row].rotate_right(1);
    }
    let server_count = setup.after.tokens.len();
    if numbers.len() < server_count {
        let mut cells = vec![Vec::new(); headings.len()];
        cells[0].push(Item::plain(text!(strings::MORE_ROWS, count = server_count - numbers.len())));
        rows.push(cells);
    }
    Table { headings: headings.into_iter().map(|heading| text!(heading)).collect(), rows }
}

/// Returns the index of a server's row, given the `numbers` of the listed servers.
fn row_of(numbers: &[usize], server: NodeId) -> Option<usize> {
    numbers.iter().position(|&number| number == usize::from(server.number()))
}

/// Returns the row of a server, without its keys.
fn server_row(setup: &Positions, number: usize, column_count: usize) -> Row {
    let Positions { before, after, .. } = setup;
    let server = NodeId::server(number as u16);
    let old_share = before.share_percent(server);
    let new_share = after.share_percent(server);
    let share = if old_share == new_share {
        format!("{new_share}%")
    } else {
        format!("{old_share}% → {new_share}%")
    };
    let spans: Vec<String> =
        after.spans(server).into_iter().map(|(first, last)| write_span(after, first, last)).collect();
    // A tap asks what happens if the server leaves, which the only one cannot do.
    let item_number = if before.tokens.len() > 1 { Some(FIRST_ROW + number) } else { None };
    let name = Item::node(break_word(&after.short_name(server)), tint(server))
        .dashed(spans.is_empty())
        .selects(item_number);
    let ranges = Item::plain(format!("{}\n{share}", spans.join(", ")).trim_start());
    let mut cells = vec![vec![name], vec![ranges]];
    cells.resize(column_count, Vec::new());
    cells
}

fn write_span(case: &Case, first: Position, last: Position) -> String {
    if first == last {
        first.to_string()
    } else if case.first < 0 || case.size.ilog10() as usize >= MAX_LABEL_LEN {
        // A dash would look like a minus sign, and long numbers need a place to wrap.
        format!("{first} … {last}")
    } else {
        format!("{first}–{last}")
    }
}

/// Adds the key with this `index` to the rows of its owner and of the servers that have a copy.
fn add_key(setup: &Positions, index: usize, key: &Key, numbers: &[usize], rows: &mut [Row]) {
    let name = if is_named_by_position(key) {
        break_word(&key.name)
    } else {
        format!("{} ({})", break_word(&key.name), break_word(&key.position.to_string()))
    };
    let old_servers = setup.before.replicas(key.position, setup.replicas);
    let servers = setup.after.replicas(key.position, setup.replicas);
    let owner = servers[0];
    let item_number = if setup.has_fingers() { Some(FIRST_KEY + index) } else { None };
    let chip = Item::chip(name, tint(owner)).selects(item_number);
    for server in servers {
        let Some(row) = row_of(numbers, server) else { continue };
        if server == owner {
            rows[row][OWNED_COLUMN].push(chip.clone().dashed(old_servers[0] != owner));
        } else {
            rows[row][COPIES_COLUMN].push(chip.clone().dashed(!old_servers.contains(&server)));
        }
    }
}
