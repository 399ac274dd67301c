//! A track that shows the phases of an operation.

use faultscope_scene::{ColorToken, Rect, Style};

use super::{WidgetPainter, font};

impl WidgetPainter<'_> {
    /// Draws named phases over bars in a rectangle of at least 22 px. Phases before `current` are done; a
    /// `current` of `names.len()` means that all are, and `None` that none has begun. If the names do not all
    /// fit, the current one gets the space.
    pub fn phases(&mut self, rect: Rect, names: &[&str], current: Option<usize>) {
        self.phases_skipping(rect, names, current, None);
    }

    /// Draws [`phases`](Self::phases) of which the one at index `skipped` did not run. Its bar is a dashed line.
    pub fn phases_skipping(
        &mut self,
        rect: Rect,
        names: &[&str],
        current: Option<usize>,
        skipped: Option<usize>,
    ) {
        self.in_standard_part("phases", |widgets| widgets.draw_phases(rect, names, current, skipped));
    }

    fn draw_phases(
        &mut self,
        mut rect: Rect,
        names: &[&str],
        current: Option<usize>,
        skipped: Option<usize>,
    ) {
        const GAP: f64 = 4.0;
        let natural = |name: &&str| font::BODY.bold().width_of(name) + GAP;
        let (total, count) = (names.iter().map(natural).sum::<f64>(), names.len() as f64);
        let full_width = rect.width + GAP;
        let kept = current.and_then(|index| names.get(index)).map_or(0.0, natural).min(0.7 * full_width);
        for (index, name) in names.iter().enumerate() {
            let is_current = current == Some(index);
            let width = match is_current {
                _ if total <= full_width => natural(name) + (full_width - total) / count,
                true => kept,
                false => (full_width - kept) / (count - f64::from(kept > 0.0)),
            };
            let mut cell = rect.take_left(width - GAP);
            rect.take_left(GAP);
            if skipped == Some(index) {
                let (bar, style) = (cell.take_bottom(4.0), Style::stroke(ColorToken::Control, 1.25));
                self.pen().line(bar.at(0.0, 0.5), bar.at(1.0, 0.5), style.dashed(3.0, 3.0));
                self.text(cell, name, font::BODY, ColorToken::Quiet);
                continue;
            }
            let (bar, color, font) = match current {
                _ if is_current => (ColorToken::Accent, ColorToken::Accent, font::BODY.bold()),
                Some(current) if index < current => (ColorToken::InkSoft, ColorToken::InkSoft, font::BODY),
                _ => (ColorToken::Hair, ColorToken::Quiet, font::BODY),
            };
            self.pen().rect(cell.take_bottom(4.0), 1.0, Style::fill(bar));
            self.text(cell, name, font, color);
        }
    }
}
