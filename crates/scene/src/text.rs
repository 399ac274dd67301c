//! Text styles and conservative text measurement.
//!
//! No installed font is consulted, so layout is the same natively and in every browser. Widths come from
//! tables of advances that are at least as wide as those of common fonts.

use std::borrow::Cow;

use crate::script::is_ideographic;
use crate::{Point, Rect, formulas};

/// A font stack. `static/css/tokens.css` defines the same three.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum FontFamily {
    /// Sans-serif, for labels, metrics and controls.
    #[default]
    Sans,
    /// Serif, for titles and prose.
    Serif,
    /// Monospace, for machine state.
    Mono,
}

impl FontFamily {
    /// Returns the CSS `font-family` list.
    #[must_use]
    pub fn css_font_stack(self) -> &'static str {
        match self {
            Self::Sans => {
                "\"Helvetica Neue\",\"Segoe UI\",Helvetica,Arial,\"PingFang SC\",\"Hiragino Sans GB\",\"Microsoft YaHei\",\
                 \"Noto Sans CJK SC\",\"Noto Sans SC\",sans-serif"
            }
            Self::Serif => {
                "\"Iowan Old Style\",\"Palatino Linotype\",Palatino,Charter,Georgia,\"Noto Serif\",\"Liberation Serif\",\
                 \"Songti SC\",\"Noto Serif CJK SC\",serif"
            }
            Self::Mono => {
                "\"SF Mono\",\"Cascadia Mono\",Menlo,Consolas,\"Liberation Mono\",\"DejaVu Sans Mono\",monospace"
            }
        }
    }

    /// Returns the name of the custom property in `static/css/tokens.css`.
    #[must_use]
    pub fn css_variable(self) -> &'static str {
        match self {
            Self::Sans => "--sans",
            Self::Serif => "--serif",
            Self::Mono => "--mono",
        }
    }
}

/// A font weight.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Weight {
    /// Weight 400.
    #[default]
    Regular,
    /// Weight 600.
    Bold,
}

impl Weight {
    /// Returns the numeric weight used by CSS and SVG.
    #[must_use]
    pub fn number(self) -> u16 {
        match self {
            Self::Regular => 400,
            Self::Bold => 600,
        }
    }
}

/// The point of a text that is aligned with its position.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Anchor {
    /// The left end.
    #[default]
    Start,
    /// The middle.
    Middle,
    /// The right end.
    End,
}

/// The size, weight, font family and anchor of a text.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct TextStyle {
    /// The font size in pixels. The smallest in use is 11.
    pub size: f32,
    /// The font weight.
    pub weight: Weight,
    /// The font family.
    pub family: FontFamily,
    /// The horizontal alignment.
    pub anchor: Anchor,
    /// Whether the letters are italic. They are measured like upright ones, which are no narrower.
    pub is_italic: bool,
}

impl TextStyle {
    /// The Chinese punctuation marks that must not start a line.
    pub const CLOSING_PUNCTUATION: [char; 9] = ['，', '。', '；', '：', '？', '！', '、', '）', '”'];

    /// Creates a regular, left-aligned sans-serif style of `size` pixels.
    #[must_use]
    pub const fn sans(size: f32) -> Self {
        Self {
            size,
            weight: Weight::Regular,
            family: FontFamily::Sans,
            anchor: Anchor::Start,
            is_italic: false,
        }
    }

    /// Creates a regular, left-aligned serif style of `size` pixels.
    #[must_use]
    pub const fn serif(size: f32) -> Self {
        Self { family: FontFamily::Serif, ..Self::sans(size) }
    }

    /// Creates a regular, left-aligned monospace style of `size` pixels.
    #[must_use]
    pub const fn mono(size: f32) -> Self {
        Self { family: FontFamily::Mono, ..Self::sans(size) }
    }

    /// Sets the weight to 600.
    #[must_use]
    pub const fn bold(self) -> Self {
        Self { weight: Weight::Bold, ..self }
    }

    /// Uses italic letters.
    #[must_use]
    pub const fn italic(self) -> Self {
        Self { is_italic: true, ..self }
    }

    /// Centres the text on its position.
    #[must_use]
    pub const fn middle(self) -> Self {
        self.anchored(Anchor::Middle)
    }

    /// Right-aligns the text to its position.
    #[must_use]
    pub const fn end(self) -> Self {
        self.anchored(Anchor::End)
    }

    /// Sets the anchor.
    #[must_use]
    pub const fn anchored(self, anchor: Anchor) -> Self {
        Self { anchor, ..self }
    }

    /// Returns an upper bound on the width of `content`, in pixels.
    #[must_use]
    pub fn width_of(self, content: &str) -> f64 {
        text_width(content, f64::from(self.size), self.weight, self.family)
    }

    /// Breaks text into lines of at most `width` pixels, at spaces and between Chinese characters, but not
    /// inside a formula that fits.
    #[must_use]
    pub fn wrap(self, text: &str, width: f64) -> Vec<String> {
        let can_precede_break = |ch: char| ch == ' ' || is_ideographic(ch);
        let mut lines: Vec<String> = Vec::new();
        let (mut start, mut end) = (0, 0);
        for piece in text.split_inclusive(can_precede_break) {
            end += piece.len();
            if self.start_of_broken_formula(text, end, width).is_some() {
                continue;
            }
            let word = &text[std::mem::replace(&mut start, end)..end];
            // Closing punctuation may overhang the margin, so that no line starts with it.
            let is_punctuation = word.starts_with(Self::CLOSING_PUNCTUATION);
            match lines.last_mut() {
                Some(line)
                    if is_punctuation || self.width_of(line) + self.width_of(word.trim_end()) <= width =>
                {
                    line.push_str(word);
                }
                _ => lines.push(word.to_owned()),
            }
        }
        lines
    }

    /// Returns the byte at which the [formula](formulas) starts that a line break at byte `at` would split, unless
    /// it is wider than `width` pixels and so has to be split.
    #[must_use]
    pub fn start_of_broken_formula(self, text: &str, at: usize, width: f64) -> Option<usize> {
        let formula = formulas(text).into_iter().find(|formula| formula.start < at && at < formula.end)?;
        (self.width_of(&text[formula.clone()]) <= width).then_some(formula.start)
    }

    /// Returns a conservative bounding box for `content` anchored at `at`.
    #[must_use]
    pub fn bounds_of(self, at: Point, content: &str) -> Rect {
        text_bounds(at, content, self)
    }
}

/// A positioned line of text.
#[derive(Clone, Debug, PartialEq)]
pub struct Text {
    /// The anchor point, on the baseline.
    pub at: Point,
    /// The unescaped text. Renderers escape it as needed.
    pub content: Cow<'static, str>,
    /// The font and alignment.
    pub text_style: TextStyle,
}

impl Text {
    /// Returns a conservative bounding box, excluding the halo.
    #[must_use]
    pub fn bounds(&self) -> Rect {
        text_bounds(self.at, &self.content, self.text_style)
    }
}

/// Returns an upper bound on the width of `content` in pixels, valid for Helvetica, Arial, Liberation, DejaVu
/// and Noto CJK.
///
/// Han, kana and hangul are one em wide. For scripts other than these, Latin, Greek and Cyrillic, the bound
/// is an estimate.
#[must_use]
pub fn text_width(content: &str, size: f64, weight: Weight, family: FontFamily) -> f64 {
    let thousandths: u64 =
        content.chars().map(|character| u64::from(advance(character, weight, family))).sum();
    thousandths as f64 * size / 1000.0
}

/// Returns a conservative bounding box, from ascender to descender, for `content` anchored on the baseline at
/// `at`.
#[must_use]
pub fn text_bounds(at: Point, content: &str, text_style: TextStyle) -> Rect {
    let size = f64::from(text_style.size);
    let width = text_style.width_of(content);
    let left = match text_style.anchor {
        Anchor::Start => at.x,
        Anchor::Middle => at.x - width / 2.0,
        Anchor::End => at.x - width,
    };
    Rect::new(left, at.y - ASCENT * size, width, (ASCENT + DESCENT) * size)
}

/// Height of the tallest letters above the baseline, in em: Han characters reach 0.88.
const ASCENT: f64 = 0.9;
/// Depth of the lowest letters below the baseline, in em: `g` of DejaVu Sans reaches 0.24.
const DESCENT: f64 = 0.25;

/// The advance of a monospace character, in thousandths of an em.
const MONO_ADVANCE: u16 = 603;

/// Returns an upper bound on a character's advance, in thousandths of an em.
fn advance(character: char, weight: Weight, family: FontFamily) -> u16 {
    let Some(index) = (character as usize).checked_sub(32).filter(|index| *index < SANS.len()) else {
        return non_ascii_advance(character);
    };
    match (family, weight) {
        (FontFamily::Mono, _) => MONO_ADVANCE,
        (FontFamily::Sans, Weight::Regular) => SANS[index],
        (FontFamily::Sans, Weight::Bold) => SANS_BOLD[index],
        (FontFamily::Serif, Weight::Regular) => SERIF[index],
        (FontFamily::Serif, Weight::Bold) => SERIF_BOLD[index],
    }
}

/// Returns a non-ASCII character's widest advance in any font, in thousandths of an em. A fallback font may be
/// used, so family and weight are ignored.
fn non_ascii_advance(character: char) -> u16 {
    match character {
        '\u{0300}'..='\u{036F}'
        | '\u{200B}'..='\u{200F}'
        | '\u{FE00}'..='\u{FE0F}'
        | '\u{E0000}'..='\u{E0FFF}' => 0,
        'µ' | 'μ' | '°' | '²' | '³' => 740,
        // Symbols used in labels. Chinese fonts draw each a full em wide.
        '·' | '×' | '÷' | '±' | '–' | '—' | '‘' | '’' | '“' | '”' | '…' => 1000,
        '←'..='⇿' | '−' | '≤' | '≥' | '≠' | '≈' | '✓' | '✗' | '★' | '☆' | '●' | '○' => {
            1000
        }
        '\u{00A0}' => 603,
        '\u{00A1}'..='\u{00FF}' => 1090,
        '\u{0100}'..='\u{1FFF}' => 1650,
        '\u{2030}' | '\u{2031}' => 1900,
        '\u{2000}'..='\u{2BFF}' => 1450,
        '\u{2E80}'..='\u{A4CF}' | '\u{AC00}'..='\u{D7AF}' | '\u{F900}'..='\u{FAFF}' => 1000,
        '\u{FE30}'..='\u{FE4F}' | '\u{FF00}'..='\u{FFEF}' | '\u{20000}'..='\u{3FFFF}' => 1000,
        '\u{1F000}'..='\u{1FAFF}' => 1450,
        // Control characters are drawn as U+FFFD. For anything else this is an estimate.
        _ => 1900,
    }
}

/// Glyph advance widths of the printable ASCII characters (32 to 126) in regular sans-serif, in thousandths of an
/// em. Each is the widest among DejaVu Sans, Noto Sans CJK, and Liberation Sans, which has the widths of Arial and
/// Helvetica.
#[rustfmt::skip]
static SANS: [u16; 95] = [
    318, 401, 474, 838, 637, 951, 780, 278, 391, 391, 500, 838, 318, 361, 318, 392,
    637, 637, 637, 637, 637, 637, 637, 637, 637, 637, 337, 337, 838, 838, 838, 557,
    1016, 685, 687, 723, 771, 667, 611, 778, 752, 295, 535, 667, 558, 863, 749, 788,
    667, 788, 723, 667, 611, 732, 685, 989, 686, 667, 686, 391, 392, 391, 838, 559,
    606, 613, 635, 550, 635, 616, 353, 635, 634, 278, 278, 580, 284, 975, 634, 612,
    635, 635, 412, 521, 393, 634, 592, 818, 592, 592, 525, 637, 337, 637, 838,
];

/// Glyph advance widths like `SANS`, for weight 600. Each is the widest among the bold faces, since browsers
/// substitute bold for a missing semibold.
#[rustfmt::skip]
static SANS_BOLD: [u16; 95] = [
    349, 457, 574, 838, 696, 1002, 873, 325, 458, 458, 523, 838, 380, 416, 380, 387,
    696, 696, 696, 696, 696, 696, 696, 696, 696, 696, 400, 400, 838, 838, 838, 611,
    1007, 774, 763, 734, 831, 684, 684, 821, 837, 373, 568, 775, 638, 996, 837, 851,
    733, 851, 771, 721, 683, 813, 774, 1104, 771, 725, 726, 458, 387, 458, 838, 567,
    626, 675, 716, 593, 716, 679, 436, 716, 712, 343, 343, 666, 343, 1042, 712, 688,
    716, 716, 494, 596, 479, 712, 652, 924, 646, 652, 583, 712, 366, 712, 838,
];

/// Glyph advance widths like `SANS`, for regular serif. Each is the widest among DejaVu Serif, Noto Serif CJK and
/// Liberation Serif.
#[rustfmt::skip]
static SERIF: [u16; 95] = [
    318, 402, 460, 838, 637, 951, 891, 275, 391, 391, 500, 838, 327, 346, 327, 352,
    637, 637, 637, 637, 637, 637, 637, 637, 637, 637, 337, 337, 838, 838, 838, 537,
    1000, 723, 735, 766, 802, 730, 694, 799, 873, 405, 402, 748, 665, 1024, 875, 820,
    673, 820, 753, 686, 667, 843, 723, 1053, 723, 723, 695, 391, 352, 391, 838, 563,
    500, 597, 641, 561, 641, 592, 388, 641, 663, 332, 311, 607, 334, 974, 661, 603,
    641, 641, 479, 514, 402, 653, 565, 856, 564, 565, 527, 637, 337, 637, 838,
];

/// Glyph advance widths like `SERIF`, for weight 600. Each is the widest among the bold faces.
#[rustfmt::skip]
static SERIF_BOLD: [u16; 95] = [
    349, 439, 556, 838, 696, 1000, 903, 307, 474, 474, 523, 838, 349, 416, 349, 400,
    696, 696, 696, 696, 696, 696, 696, 696, 696, 696, 370, 370, 838, 838, 838, 586,
    1000, 776, 846, 796, 868, 763, 710, 855, 945, 468, 500, 870, 704, 1107, 915, 872,
    752, 872, 832, 723, 745, 873, 776, 1124, 776, 723, 730, 474, 400, 474, 838, 593,
    500, 648, 700, 609, 700, 637, 431, 700, 728, 380, 362, 693, 380, 1059, 728, 667,
    700, 700, 527, 563, 462, 728, 582, 874, 599, 582, 568, 644, 364, 644, 838,
];

#[cfg(test)]
mod tests {
    use super::*;

    fn check_width(content: &str, weight: Weight, family: FontFamily, measured_em: f64) {
        let bound = text_width(content, 1.0, weight, family);
        assert!(bound >= measured_em, "{content}: {bound} is less than the {measured_em} that was measured");
        assert!(bound <= measured_em * 1.15 + 0.1, "{content}: {bound} is far more than {measured_em}");
    }

    /// The reference widths were measured in Chromium with DejaVu, the widest of the families for Latin letters.
    #[test]
    fn captions_wrap_in_both_scripts() {
        let font = TextStyle::sans(16.0);
        assert_eq!(font.wrap("one two three", font.width_of("one two ")), ["one two ", "three"]);
        assert_eq!(font.wrap("一二，三四五", font.width_of("一二") + 1.0), ["一二，", "三四", "五"]);
    }

    #[test]
    fn width_bounds_are_safe_and_tight() {
        check_width("RequestVote T3", Weight::Regular, FontFamily::Sans, 7.853);
        check_width("RequestVote T3", Weight::Bold, FontFamily::Sans, 8.916);
        check_width("AppendEntries", Weight::Regular, FontFamily::Serif, 7.557);
        check_width("AppendEntries", Weight::Bold, FontFamily::Serif, 8.294);
        check_width("1,256.0 ms", Weight::Bold, FontFamily::Mono, 6.021);
        check_width("追随者", Weight::Bold, FontFamily::Sans, 3.0);
        check_width("n1 → n2", Weight::Regular, FontFamily::Sans, 4.178);
    }

    #[test]
    fn width_scales_with_size() {
        for code in 32..127_u8 {
            let ch = char::from(code).to_string();
            for family in [FontFamily::Sans, FontFamily::Serif, FontFamily::Mono] {
                let regular = text_width(&ch, 12.0, Weight::Regular, family);
                assert!(regular > 0.0 && text_width(&ch, 24.0, Weight::Regular, family) == 2.0 * regular);
            }
        }
        assert_eq!(text_width("e\u{0301}", 10.0, Weight::Regular, FontFamily::Sans), 6.16);
        assert_eq!(text_width("", 10.0, Weight::Regular, FontFamily::Sans), 0.0);
    }

    #[test]
    fn anchor_changes_position_but_not_size() {
        let at = Point::new(100.0, 50.0);
        let start = text_bounds(at, "leader", TextStyle::sans(13.0).bold());
        let middle = text_bounds(at, "leader", TextStyle::sans(13.0).bold().middle());
        let end = text_bounds(at, "leader", TextStyle::sans(13.0).bold().end());
        assert_eq!((start.x, end.right()), (100.0, 100.0));
        assert!((middle.center().x - 100.0).abs() < 1e-9);
        assert_eq!((start.width, start.height), (end.width, middle.height.max(end.height)));
        assert!(start.y < at.y && start.bottom() > at.y);
    }
}
