//! Text widgets, which shrink, elide or wrap their content to fit a rectangle.

use std::borrow::Cow;

use faultscope_scene::{Anchor, ColorToken, Point, Rect, Style, TextStyle};

use super::{Tint, WidgetPainter};

/// The diagram's text styles. A line needs a height of 1.15 times the font size.
pub mod font {
    use faultscope_scene::TextStyle;

    /// Axis labels and column headings.
    pub const CAPTION: TextStyle = TextStyle::sans(11.0);
    /// Status lines and data.
    pub const BODY: TextStyle = TextStyle::sans(12.0);
    /// Names and roles.
    pub const TITLE: TextStyle = TextStyle::sans(13.0).bold();
    /// A few words that comment on the picture, such as "a majority".
    pub const NOTE: TextStyle = TextStyle::serif(17.0).italic();
    /// The one result that a moment is about, such as "3 of 5".
    pub const NUMERAL: TextStyle = TextStyle::serif(56.0);
}

/// Returns the height of one line.
fn line_height(font: TextStyle) -> f64 {
    1.15 * f64::from(font.size)
}

/// Returns the length in bytes of the longest prefix of `content` that is at most `width` wide.
fn fitting_len(content: &str, font: TextStyle, width: f64) -> usize {
    if font.width_of(content) <= width {
        return content.len();
    }
    let mut used = 0.0;
    let overflow = content.char_indices().find(|&(at, ch)| {
        used += font.width_of(&content[at..at + ch.len_utf8()]);
        used > width + 0.01
    });
    overflow.map_or(content.len(), |(at, _)| at)
}

/// Shortens `content` to `width` pixels, and keeps its value if possible.
///
/// The value starts at the first word with a digit, dash or tick. The words before it are dropped first, so
/// "write z=19 ✓" becomes "z=19 ✓". Other text ends in an ellipsis, which never falls inside a number or replaces
/// a tick. Returns `None` if too little would remain.
pub fn elide(content: &str, font: TextStyle, width: f64) -> Option<String> {
    let fits = |text: &str| fitting_len(text, font, width) == text.len();
    if fits(content) {
        return Some(content.to_owned());
    }
    let mark = content.find(|ch: char| ch.is_ascii_digit() || ch == '–' || ch == '✓');
    if let Some(space) = mark.and_then(|mark| content[..mark].rfind(' ')) {
        let (mut caption, value) = (&content[..space], &content[space + 1..]);
        while let Some(end) = caption.rfind(' ') {
            caption = &caption[..end];
            let shortened = format!("{caption}… {value}");
            if fits(&shortened) {
                return Some(shortened);
            }
        }
        if fits(value) {
            return Some(value.to_owned());
        }
    }
    if content.ends_with('✓') {
        return fits("✓").then(|| "✓".to_owned());
    }
    let (mut kept, rest) = content.split_at(fitting_len(content, font, width - font.width_of("…")));
    let is_numeric = |ch: char| ch.is_ascii_digit() || ch == '.' || ch == ',';
    if rest.starts_with(is_numeric) {
        kept = kept.trim_end_matches(is_numeric);
    }
    let kept = kept.trim_end();
    (kept.chars().count() >= 3).then(|| format!("{kept}…"))
}

impl WidgetPainter<'_> {
    /// Returns `content` with the author's names for its mentions, abbreviated to fit `width` pixels.
    pub(super) fn with_names<'t>(&self, content: &'t str, font: TextStyle, width: f64) -> Cow<'t, str> {
        self.fit_names.map_or(Cow::Borrowed(content), |fit| Cow::Owned(fit(content, font, width)))
    }

    /// Draws one line, centred vertically and aligned by the font's anchor, and returns its width. Text that is
    /// too wide is set in the smallest font, and then shortened by [`elide`]. If the rectangle is too small even
    /// for that, nothing is drawn.
    pub fn text(&mut self, rect: Rect, content: &str, mut font: TextStyle, color: ColorToken) -> f64 {
        let content = &*self.with_names(content, TextStyle { size: font::CAPTION.size, ..font }, rect.width);
        if font.width_of(content) > rect.width + 0.01 {
            font.size = font::CAPTION.size;
        }
        if content.is_empty() || rect.height + 0.5 < line_height(font) {
            return 0.0;
        }
        let whole = content;
        let Some(content) = elide(whole, font, rect.width) else { return 0.0 };
        if content != whole {
            self.scene.shortened_texts.push((whole.to_owned(), content.clone()));
        }
        let x = match font.anchor {
            Anchor::Start => rect.x,
            Anchor::Middle => rect.center().x,
            Anchor::End => rect.right(),
        };
        let at = Point::new(x, rect.center().y + 0.325 * f64::from(font.size));
        let bounds = font.bounds_of(at, &content);
        self.reserve(bounds);
        self.pen().text(at, content, font, Style::fill(color));
        bounds.width
    }

    /// Draws the first of `choices` that fits in full, if any, and returns its width. List the longest first.
    pub fn first_fitting(&mut self, rect: Rect, choices: &[&str], font: TextStyle, color: ColorToken) -> f64 {
        let mut choices = choices.iter().map(|content| self.with_names(content, font, rect.width));
        let fitting = choices.find(|content| font.width_of(content) <= rect.width + 0.01);
        fitting.map_or(0.0, |content| self.text(rect, &content, font, color))
    }

    /// Draws a bold title followed by a detail, as in "**Leader** won 3 of 5". The detail is omitted unless it
    /// fits in full.
    pub fn titled_line(&mut self, mut rect: Rect, title: &str, detail: (&str, ColorToken), anchor: Anchor) {
        let gap = if title.is_empty() { 0.0 } else { 4.0 };
        let title = &*self.with_names(title, font::TITLE, rect.width);
        let title_width = font::TITLE.width_of(title);
        let detail = (&*self.with_names(detail.0, font::BODY, rect.width - title_width - gap), detail.1);
        let full_width = title_width + gap + font::BODY.width_of(detail.0);
        let has_detail = !detail.0.is_empty() && full_width <= rect.width;
        let spare = rect.width - if has_detail { full_width } else { title_width };
        rect.take_left(match anchor {
            Anchor::Start => 0.0,
            Anchor::Middle => spare / 2.0,
            Anchor::End => spare,
        });
        // Measured widths are upper bounds, so align the two parts on the gap between them if possible.
        let title_font = if has_detail && anchor != Anchor::Start { font::TITLE.end() } else { font::TITLE };
        let title_font = if has_detail { title_font } else { title_font.anchored(anchor) };
        self.text(rect.take_left(title_width), title, title_font, ColorToken::Ink);
        if has_detail {
            rect.take_left(gap);
            self.text(rect, detail.0, font::BODY, detail.1);
        }
    }

    /// Draws wrapped text from the top of the rectangle, and returns the height used. The last line that fits
    /// ends in an ellipsis if text remains.
    pub fn paragraph(&mut self, mut rect: Rect, content: &str, font: TextStyle, color: ColorToken) -> f64 {
        let (pitch, top) = (line_height(font) + 2.0, rect.y);
        // Wrapping leaves part of each further line empty.
        let further_lines = ((rect.height + 2.0) / pitch - 1.0).floor().max(0.0);
        let content = self.with_names(content, font, rect.width * (1.0 + 0.8 * further_lines));
        let mut rest = content.trim();
        while !rest.is_empty() && rect.height >= line_height(font) {
            let line = rect.take_top(pitch);
            let mut len = fitting_len(rest, font, line.width);
            while len > 0 && rest[len..].starts_with(TextStyle::CLOSING_PUNCTUATION) {
                len = rest[..len].char_indices().next_back().map_or(0, |(start, _)| start);
            }
            if len == 0 || rect.height < line_height(font) {
                len = rest.len();
            } else if let Some(start @ 1..) = font.start_of_broken_formula(rest, len, line.width) {
                len = start;
            } else if len < rest.len() && rest[len..].starts_with(|ch: char| ch.is_ascii_graphic()) {
                // Chinese may break anywhere, but Latin words stay whole.
                let start = rest[..len].trim_end_matches(|ch: char| ch.is_ascii_graphic()).len();
                len = if start > 0 { start } else { len };
            }
            self.text(line, rest[..len].trim_end(), font, color);
            rest = rest[len..].trim_start();
        }
        rect.y - top
    }

    /// Draws a value in the largest font up to `max_size` that fits, and returns its width.
    pub fn value(
        &mut self,
        rect: Rect,
        content: &str,
        max_size: f32,
        anchor: Anchor,
        color: ColorToken,
    ) -> f64 {
        let content = &*self.with_names(content, font::CAPTION, rect.width);
        let fitting = (rect.width / TextStyle::sans(1.0).width_of(content).max(0.1)).min(rect.height / 1.15);
        let size = (fitting as f32).floor().min(max_size).max(font::CAPTION.size);
        self.text(rect, content, TextStyle::sans(size).anchored(anchor), color)
    }

    /// Draws the diagram's main figure with its caption, such as "3 of 12" and "keys moved". The caption goes
    /// below the figure if the rectangle is at least 46 px high, and otherwise beside it.
    pub fn headline(&mut self, rect: Rect, figure: &str, caption: &str, tint: Tint) {
        self.in_standard_part("headline", |widgets| widgets.draw_headline(rect, figure, caption, tint));
    }

    fn draw_headline(&mut self, mut rect: Rect, figure: &str, caption: &str, tint: Tint) {
        let color = if tint.text() == ColorToken::InkSoft { ColorToken::Ink } else { tint.text() };
        if rect.height >= 46.0 {
            self.value(rect.take_top(31.0), figure, 26.0, Anchor::Start, color);
            self.paragraph(rect, caption, font::BODY, ColorToken::InkSoft);
        } else {
            let width = (rect.width - font::BODY.width_of(caption) - 6.0).max(rect.width / 3.0);
            let used = self.value(Rect { width, ..rect }, figure, 24.0, Anchor::Start, color);
            rect.take_left(used + 4.0);
            self.text(rect, caption, font::BODY, ColorToken::InkSoft);
        }
    }
}

#[cfg(test)]
mod tests {
    use faultscope_scene::{Mark, Scene, Shape};

    use super::*;

    fn elided(content: &str, shown: &str) -> Option<String> {
        elide(content, font::BODY, font::BODY.width_of(shown))
    }

    #[test]
    fn elision_drops_the_caption_before_the_value() {
        for (content, shown) in [
            ("write z=19 ✓", "z=19 ✓"),
            ("write z=19 ✓", "✓"),
            ("写入 z=19 ✓", "z=19 ✓"),
            ("retrying write z=40", "retrying… z=40"),
            ("stale: got x=–", "x=–"),
        ] {
            assert_eq!(elided(content, shown).as_deref(), Some(shown));
        }
        assert_eq!(elided("write z=19 ✓", "write").as_deref(), Some("✓"));
    }

    #[test]
    fn paragraph_keeps_a_vector_on_one_line() {
        let mut scene = Scene::default();
        let rect = Rect::new(0.0, 0.0, font::BODY.width_of("it has (2, 0, "), 40.0);
        WidgetPainter::new(&mut scene, &mut Vec::new(), None).paragraph(
            rect,
            "it has (2, 0, 0)",
            font::BODY,
            ColorToken::Ink,
        );
        let is_vector = |mark: &Mark| matches!(&mark.shape, Shape::Text(text) if text.content == "(2, 0, 0)");
        assert!(scene.marks().any(is_vector), "{scene:?}");
    }

    #[test]
    fn elision_never_changes_a_number() {
        assert_eq!(elided("lag 1234", "lag 1234").as_deref(), Some("lag 1234"));
        assert_eq!(elided("lag 123456789", "lag 12…").as_deref(), Some("lag…"));
        assert_eq!(elided("123456789", "1234…"), None);
        assert_eq!(elided("coordinator", "coord…").as_deref(), Some("coord…"));
    }
}
