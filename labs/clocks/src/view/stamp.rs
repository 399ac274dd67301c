//! The drawing of one timestamp.

use faultscope_lab::prelude::*;
use faultscope_protocol::clocks::logical::{Timestamp, Vector};

pub(super) const CELL_HEIGHT: f64 = 20.0;

/// Returns the totally ordered part of a timestamp.
pub(super) fn scalar(timestamp: Timestamp) -> Timestamp {
    timestamp.lamport().map_or(timestamp, Timestamp::Lamport)
}

pub(super) fn vector_width(vector: Vector) -> f64 {
    let digits = vector.entries().iter().max().and_then(|max| max.checked_ilog10()).unwrap_or(0) + 1;
    (7.0 * f64::from(digits) + 5.0).max(19.0) * vector.entries().len() as f64
}

/// Draws a cell per process, and emphasises the entries that exceed those of `other`.
pub(super) fn draw_vector(widgets: &mut WidgetPainter<'_>, rect: Rect, vector: Vector, other: Vector) {
    for (index, (entry, other)) in vector.entries().iter().zip(other.entries()).enumerate() {
        draw_cell(
            widgets,
            rect.column(index, vector.entries().len(), 1.0),
            index,
            &entry.to_string(),
            entry > other,
        );
    }
}

pub(super) fn draw_cell(
    widgets: &mut WidgetPainter<'_>,
    rect: Rect,
    index: usize,
    text: &str,
    is_bold: bool,
) {
    let (width, font) = if is_bold { (2.5, font::BODY.bold()) } else { (1.0, font::BODY) };
    let (tint, rect) = (Tint::owner(index), rect.centered(rect.width, CELL_HEIGHT));
    widgets.pen().rect(rect, 3.0, Style::stroke(tint.stroke(), width).with_fill(tint.fill()));
    widgets.text(rect, text, font.middle(), ColorToken::Ink);
}
