//! Lays out a table: columns take the width that they need, and the widest wrap first.

use faultscope_scene::{Anchor, ColorToken, Point, Rect, Style};

use super::{Block, ITEM_GAP, Painter};
use crate::figure::{Item, ItemShape, Table};

/// The width below which text is not wrapped, in pixels. Chinese could otherwise break after every character.
const MIN_WRAP_WIDTH: f64 = 68.0;
/// The least and the greatest space between columns, in pixels.
const COLUMN_GAPS: (f64, f64) = (6.0, 16.0);
/// The space above and below a row's items, in pixels.
const ROW_PADDING: f64 = 6.0;

/// The items of a cell, each with its centre relative to the cell's top left corner.
#[derive(Default)]
struct Cell<'a> {
    items: Vec<(&'a Item, Block, Point)>,
    width: f64,
    height: f64,
}

fn lay_out<'a>(painter: &Painter, items: &'a [Item], max_width: f64) -> Cell<'a> {
    let mut lines: Vec<Vec<(&Item, Block, f64)>> = Vec::new();
    let (mut cell, mut left) = (Cell::default(), 0.0);
    for item in items {
        let block = painter.measure(item, max_width);
        let width = block.width;
        match lines.last_mut() {
            Some(line) if left + width <= max_width => line.push((item, block, left)),
            _ => {
                left = 0.0;
                lines.push(vec![(item, block, left)]);
            }
        }
        cell.width = cell.width.max(left + width);
        left += width + ITEM_GAP;
    }
    let mut top = 0.0;
    for line in lines {
        let height = line.iter().map(|(_, block, _)| block.height).fold(0.0, f64::max);
        for (item, block, left) in line {
            let center = Point::new(left + block.width / 2.0, top + height / 2.0);
            cell.items.push((item, block, center));
        }
        cell.height = top + height;
        top = cell.height + ITEM_GAP;
    }
    cell
}

fn headings(painter: &Painter, table: &Table, max_width: f64) -> Vec<Block> {
    table
        .headings
        .iter()
        .map(|text| Block::new(text.get(painter.lang), painter.small_font(), max_width))
        .collect()
}

/// Returns the widths of the columns if each wraps at `max_width`.
fn column_widths(painter: &Painter, table: &Table, max_width: f64) -> Vec<f64> {
    let mut widths = Vec::from_iter(headings(painter, table, max_width).iter().map(|block| block.width));
    for row in &table.rows {
        widths.resize(widths.len().max(row.len()), 0.0);
        for (width, items) in widths.iter_mut().zip(row) {
            *width = width.max(lay_out(painter, items, max_width).width);
        }
    }
    widths
}

fn total_width(widths: &[f64], gap: f64) -> f64 {
    widths.iter().map(|width| width + gap).sum::<f64>() - gap
}

/// Returns the least width in which the table fits, in pixels.
pub(super) fn min_width(painter: &Painter, table: &Table) -> f64 {
    total_width(&column_widths(painter, table, MIN_WRAP_WIDTH), COLUMN_GAPS.0)
}

pub(super) fn draw(painter: &mut Painter, table: &Table, area: Rect) -> f64 {
    let mut max_width = area.width;
    let mut widths = column_widths(painter, table, max_width);
    while total_width(&widths, COLUMN_GAPS.0) > area.width && max_width > MIN_WRAP_WIDTH {
        max_width = (max_width * 0.92).max(MIN_WRAP_WIDTH);
        widths = column_widths(painter, table, max_width);
    }
    let spare = area.width - total_width(&widths, 0.0);
    let gap = (spare / widths.len().max(1) as f64).clamp(COLUMN_GAPS.0, COLUMN_GAPS.1);
    let area = area.centered(total_width(&widths, gap), 0.0);
    // A column of single, short values is centred. Sequences and sentences start at the left.
    let is_centered = |column: usize| {
        let is_short = |item: &Item| {
            item.shape != ItemShape::Plain || painter.measure(item, f64::MAX).width < MIN_WRAP_WIDTH
        };
        table
            .rows
            .iter()
            .filter_map(|row| row.get(column))
            .all(|items| items.len() < 2 && items.iter().all(is_short))
    };
    let centered = Vec::from_iter((0..widths.len()).map(is_centered));
    let left_of = |column: usize, width: f64| {
        let indent = if centered[column] { (widths[column] - width) / 2.0 } else { 0.0 };
        area.x + total_width(&widths[..column], gap) + gap + indent
    };
    let write = |painter: &mut Painter, mut block: Block, mut at: Point, column: usize, color| {
        if !centered[column] {
            block.font = block.font.anchored(Anchor::Start);
            at.x -= block.width / 2.0;
        }
        painter.write(&block, at, Style::fill(color));
    };

    let headings = headings(painter, table, max_width);
    let mut top = area.y + headings.iter().map(|block| block.height + ITEM_GAP).fold(0.0, f64::max);
    for (column, block) in headings.into_iter().enumerate() {
        let center =
            Point::new(left_of(column, block.width) + block.width / 2.0, top - ITEM_GAP - block.height / 2.0);
        write(painter, block, center, column, ColorToken::InkSoft);
    }
    for row in &table.rows {
        if top > area.y {
            painter.pen().line(
                Point::new(area.x, top),
                Point::new(area.right(), top),
                Style::stroke(ColorToken::Hair, 1.0),
            );
        }
        let cells = Vec::from_iter(row.iter().map(|items| lay_out(painter, items, max_width)));
        let height = cells.iter().map(|cell| cell.height).fold(0.0, f64::max) + 2.0 * ROW_PADDING;
        for (column, cell) in cells.into_iter().enumerate() {
            let origin = Point::new(left_of(column, cell.width), top + (height - cell.height) / 2.0);
            for (item, block, center) in cell.items {
                match (item.shape, item.choice) {
                    (ItemShape::Plain, None) => {
                        write(painter, block, origin + center, column, ColorToken::Ink);
                    }
                    _ => painter.item(item, &block, origin + center),
                }
            }
        }
        top += height;
    }
    top
}
