//! A row's `data`, `lock` and `write` columns, with the newest timestamp first, as in the paper's Figure 4.

use faultscope_lab::prelude::*;
use faultscope_protocol::isolation::percolator::Row;

use crate::percolator::query::{self, row_key};
use crate::percolator::{Node, strings};
use crate::strings::evidence::atomic_commit;

/// The number of timestamps shown, which is enough for two versions.
const LINES: usize = 4;

pub(super) fn balance_chip(balance: u64) -> Chip {
    Chip::new(format!("${balance}"), Tint::owner(0))
}

pub(super) fn draw(diagram: &mut Diagram<'_>, rect: Rect, node: Node<'_>) {
    let (lang, row) = (diagram.lang(), query::row(node));
    let mut style = diagram.node_style(node.id, NodeShape::Box);
    style.icon = diagram.is_wide().then_some(Icon::Cylinder);
    if diagram.evidence(atomic_commit::MISSING) == Some(row_key(node.id)) {
        style.tint = Tint::Danger;
    }
    let mut inside = diagram.node(node.id, rect, &style).inflated(3.0).inset(0.0, 3.0);
    let headings = [strings::TS_COLUMN, strings::DATA_COLUMN, strings::LOCK_COLUMN, strings::WRITE_COLUMN];
    let mut widgets = diagram.widgets(node.id);
    for (cell, heading) in
        columns(inside.take_top((0.13 * inside.height).max(14.0))).into_iter().zip(headings)
    {
        widgets.text(cell, heading.get(lang), font::BODY.middle(), ColorToken::InkSoft);
    }
    for line in (0..LINES).map(|index| inside.row(index, LINES, 0.0)) {
        widgets.pen().line(line.at(0.0, 0.0), line.at(1.0, 0.0), Style::stroke(ColorToken::Hair, 1.0));
    }
    let timestamps: VecSet<u64> = row.data.keys().chain(row.write.keys()).copied().collect();
    let shown = timestamps.iter().skip(timestamps.len().saturating_sub(LINES));
    for (index, &ts) in (0..LINES).rev().zip(shown) {
        let line = inside.row(index, LINES, 0.0);
        let [label, cells @ ..] = columns(line.centered(line.width, (line.height - 2.0).min(26.0)));
        let chips = entries(diagram, node, &row, ts);
        let mut widgets = diagram.widgets(node.id).named(ts);
        let label = Rect { x: label.x - 5.0, width: label.width + 5.0, ..label };
        widgets.text(label, &ts.to_string(), font::BODY.bold().middle(), ColorToken::Ink);
        for (cell, chip) in cells.into_iter().zip(chips) {
            if let Some(chip) = chip {
                let mut cell = cell.inset(0.02 * cell.width, 0.0);
                // A write record has its line to itself, so a long one can extend to the left.
                if row.write.contains_key(&ts) {
                    cell = cell.union(Rect { x: cell.right() - chip.width(), width: chip.width(), ..cell });
                }
                widgets.chip(cell, &chip);
            }
        }
    }
}

/// Splits a line into the timestamp and the three columns.
fn columns(mut line: Rect) -> [Rect; 4] {
    let width = line.width;
    [0.19, 0.21, 0.36, 0.24].map(|share| line.take_left(share * width))
}

/// Returns the entries of the three columns at `ts`.
fn entries(diagram: &Diagram<'_>, node: Node<'_>, row: &Row, ts: u64) -> [Option<Chip>; 3] {
    let (lang, is_wide) = (diagram.lang(), diagram.is_wide());
    let state = match row.write.values().any(|&data_ts| data_ts == ts) {
        true => ChipState::Stored,
        false if row.is_locked_by(ts) => ChipState::Pending,
        false => ChipState::Absent,
    };
    let lock = row.lock.filter(|lock| lock.start_ts == ts).map(|lock| match row_key(lock.primary) {
        _ if lock.primary == node.id => {
            Chip::new(strings::PRIMARY.get(lang), Tint::Warn).with_state(ChipState::Emphasized)
        }
        key if is_wide => Chip::new(fill!(strings::PRIMARY_AT, lang, key), Tint::Warn),
        key => Chip::new(format!("@{key}"), Tint::Warn),
    });
    let write = row.write.get(&ts).map(|data_ts| match is_wide {
        true => fill!(strings::DATA_AT, lang, ts = data_ts),
        false => format!("@{data_ts}"),
    });
    [
        row.data.get(&ts).map(|&balance| balance_chip(balance).with_state(state)),
        lock,
        write.map(|label| Chip::new(label, Tint::Ok)),
    ]
}
