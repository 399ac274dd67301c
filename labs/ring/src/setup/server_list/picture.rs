//! Draws each server's share as a bar, with the keys that it owns below. Lengths are in pixels.

use faultscope_lab::prelude::*;
use faultscope_practice::setup::{Drawing, Edit, Target};
use faultscope_practice::{Text, text};
use faultscope_scene::{HitTarget, Layer, Pen, Scene};

use crate::setup::strings;

const MARGIN: f64 = 16.0;
const HEADER_HEIGHT: f64 = 92.0;
const MIN_COLUMN_WIDTH: f64 = 260.0;
const COLUMN_GAP: f64 = 28.0;
/// The number of rows that fit on a screen. A longer list takes more columns.
const ROWS_PER_COLUMN: usize = 8;
/// The height of a row without keys.
const ROW_HEIGHT: f64 = 52.0;
const CHIP_HEIGHT: f64 = 24.0;
const CHIP_GAP: f64 = 6.0;
const NAME_FONT: TextStyle = TextStyle::sans(14.0).bold();
const DETAIL_FONT: TextStyle = TextStyle::sans(13.0);

/// A large number with its caption, above a row for each server.
pub(super) struct Chart<'a> {
    pub(super) headline: String,
    pub(super) caption: LocalizedText,
    pub(super) rows: Vec<Row<'a>>,
}

/// A server, with its fraction of all keys before and after the change, if it is then in the list.
pub(super) struct Row<'a> {
    /// The index in the list, which chooses the colour.
    pub(super) number: usize,
    pub(super) name: Text,
    pub(super) before: Option<f64>,
    pub(super) after: Option<f64>,
    pub(super) keys: Vec<KeyChip<'a>>,
    /// The accessible name and the effect of a tap.
    pub(super) tap: Option<(Text, Edit)>,
}

/// A key, and whether the row's server owns it before and after the change.
pub(super) struct KeyChip<'a> {
    pub(super) key: &'a str,
    pub(super) before: bool,
    pub(super) after: bool,
}

/// Formats a fraction as a percentage.
pub(super) fn percent(share: f64) -> String {
    let decimals = if share > 0.0 && share < 0.01 { 2 } else { 1 };
    format!("{:.decimals$}%", 100.0 * share)
}

impl Chart<'_> {
    pub(super) fn draw(mut self, lang: Lang, width: f64) -> Drawing {
        let summary = format!("{} {}", self.headline, self.caption.get(lang));
        let mut scene = Scene::new(width, 0.0, summary.clone());
        let mut description = vec![summary];
        let mut targets = Vec::new();
        let mut pen = scene.pen(Layer::Nodes, HitTarget::None);
        pen.text(
            Point::new(MARGIN, 48.0),
            self.headline,
            TextStyle::sans(34.0),
            Style::fill(ColorToken::Ink),
        );
        let soft = Style::fill(ColorToken::InkSoft);
        pen.text(Point::new(MARGIN, 74.0), self.caption.get(lang), TextStyle::sans(14.0), soft);

        if self.rows.len() > 2 * ROWS_PER_COLUMN {
            // In a long list, the keys that were looked up would be off the screen.
            sort_by_key(&mut self.rows, |row| row.keys.is_empty());
        }
        let mut area = Rect::new(MARGIN, HEADER_HEIGHT, width - 2.0 * MARGIN, ROW_HEIGHT);
        // Each column needs a gap after it, except the last.
        let fitting = ((area.width + COLUMN_GAP) / (MIN_COLUMN_WIDTH + COLUMN_GAP)) as usize;
        let columns = self.rows.len().div_ceil(ROWS_PER_COLUMN).min(fitting).max(1);
        // The bar of the largest share fills a column.
        let largest = self.rows.iter().flat_map(|row| [row.before, row.after]).flatten().fold(0.0, f64::max);
        for rows in self.rows.chunks(columns) {
            let mut bottom = area.bottom();
            for (column, row) in rows.iter().enumerate() {
                let bounds = area.column(column, columns, COLUMN_GAP);
                row.draw_share(&mut pen, lang, bounds, largest);
                bottom = bottom.max(row.draw_keys(&mut pen, bounds));
                description.extend(row.describe(lang));
                if let Some((label, edit)) = &row.tap {
                    let label = label.get(lang).to_owned();
                    targets.push(Target { bounds, label, edit: edit.clone(), server: None });
                }
            }
            area.y = bottom;
        }
        scene.height = area.y + MARGIN;
        Drawing { scene, description, targets }
    }
}

impl Row<'_> {
    fn share_label(&self, lang: Lang) -> String {
        let before = self.before.map_or_else(|| strings::LIST_NEW.get(lang).to_owned(), percent);
        let after = self.after.map_or_else(|| strings::LIST_REMOVED.get(lang).to_owned(), percent);
        if before == after { before } else { format!("{before} → {after}") }
    }

    fn describe(&self, lang: Lang) -> impl Iterator<Item = String> {
        let keys = self.keys.iter().map(move |chip| {
            let template = match (chip.before, chip.after) {
                (true, true) => strings::LIST_KEY_OWNER,
                (true, false) => strings::LIST_KEY_LEAVES,
                (false, _) => strings::LIST_KEY_ARRIVES,
            };
            text!(template, key = chip.key, to = self.name).get(lang).to_owned()
        });
        std::iter::once(format!("{} · {}", self.name.get(lang), self.share_label(lang))).chain(keys)
    }

    /// Draws the name and the bar: solid for the share that remains, pale for a gain and dashed for a loss.
    fn draw_share(&self, pen: &mut Pen<'_>, lang: Lang, bounds: Rect, largest: f64) {
        let tint = Tint::owner(self.number);
        let label = self.share_label(lang);
        let baseline = bounds.y + 22.0;
        let name =
            shorten(self.name.get(lang), NAME_FONT, bounds.width - DETAIL_FONT.width_of(&label) - CHIP_GAP);
        let ink = if self.after.is_some() { ColorToken::Ink } else { ColorToken::Quiet };
        pen.line(bounds.at(0.0, 0.0), bounds.at(1.0, 0.0), Style::stroke(ColorToken::Hair, 1.0));
        pen.text(Point::new(bounds.x, baseline), name, NAME_FONT, Style::fill(ink));
        pen.text(
            Point::new(bounds.right(), baseline),
            label,
            DETAIL_FONT.end(),
            Style::fill(ColorToken::InkSoft),
        );
        let before = self.before.unwrap_or(0.0);
        let after = self.after.unwrap_or(0.0);
        let outline = Style::stroke(tint.stroke(), 1.0);
        let changed = if after < before { outline.dashed(3.0, 3.0) } else { outline.with_fill(tint.fill()) };
        let remaining = outline.with_fill(tint.stroke());
        // The shorter bar covers the longer one, of which only the gain or loss stays visible.
        for (share, style) in [(before.max(after), changed), (before.min(after), remaining)] {
            if share > 0.0 {
                let bar = Rect::new(bounds.x, baseline + 10.5, bounds.width * share / largest, 9.0);
                pen.rect(bar, 2.0, style);
            }
        }
    }

    /// Draws the keys below `bounds`, and returns the row's lower edge.
    fn draw_keys(&self, pen: &mut Pen<'_>, bounds: Rect) -> f64 {
        let tint = Tint::owner(self.number);
        let padding = 16.0;
        let mut at = bounds.at(0.0, 1.0);
        let mut bottom = bounds.bottom();
        for chip in &self.keys {
            let key = shorten(chip.key, DETAIL_FONT, bounds.width - 3.0 * padding);
            let (label, style) = match (chip.before, chip.after) {
                (true, true) => (key, Style::fill(tint.fill()).with_stroke(tint.stroke(), 1.0)),
                (true, false) => (format!("{key} →"), Style::stroke(tint.stroke(), 1.0).dashed(3.0, 3.0)),
                (false, _) => (format!("→ {key}"), Style::fill(tint.fill()).with_stroke(tint.stroke(), 2.5)),
            };
            let width = DETAIL_FONT.width_of(&label) + padding;
            if at.x + width > bounds.right() {
                at = Point::new(bounds.x, at.y + CHIP_HEIGHT + CHIP_GAP);
            }
            pen.rect(Rect::new(at.x, at.y, width, CHIP_HEIGHT), 4.0, style);
            pen.text(
                at + Point::new(width / 2.0, 16.5),
                label,
                DETAIL_FONT.middle(),
                Style::fill(ColorToken::Ink),
            );
            at.x += width + CHIP_GAP;
            bottom = at.y + CHIP_HEIGHT + 2.0 * CHIP_GAP;
        }
        bottom
    }
}

/// Omits the middle of a text that is too wide, since hosts differ at the start, and ports and keys at the end.
fn shorten(text: &str, font: TextStyle, width: f64) -> String {
    if font.width_of(text) <= width {
        return text.to_owned();
    }
    let chars: Vec<_> = text.chars().collect();
    let keeping = |count: usize| {
        chars[..count].iter().chain(&['…']).chain(&chars[chars.len() - count..]).collect::<String>()
    };
    // A binary search finds how many characters fit on each side of the ellipsis.
    let counts: Vec<_> = (1..chars.len() / 2).collect();
    keeping(counts.partition_point(|&count| font.width_of(&keeping(count)) <= width))
}
