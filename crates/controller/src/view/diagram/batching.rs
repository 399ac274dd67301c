//! Decides which marks can share a canvas path, and formats fonts.
//!
//! Each call to the canvas is slow, so the painter draws consecutive marks of one style as a single path. Dots go further: each
//! is drawn as a very short, thick line, so that a whole batch takes one stroke.

use faultscope_scene::{Mark, Shape, Style, TextStyle, Weight, format_length};

/// A filled disc or diamond that can be batched with others of its size and style.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct BatchedDot {
    /// Whether it is a disc.
    pub is_round: bool,
    radius: f64,
}

impl BatchedDot {
    /// Returns the dot for an opaque, unstroked and unhatched disc or diamond.
    pub fn from_mark(mark: &Mark) -> Option<Self> {
        let style = &mark.style;
        let is_plain = style.fill.is_some() && style.stroke_width() <= 0.0 && is_solid(style);
        match mark.shape {
            Shape::Circle { radius, .. } if is_plain => Some(Self { is_round: true, radius }),
            Shape::Diamond { radius, .. } if is_plain => Some(Self { is_round: false, radius }),
            _ => None,
        }
    }

    /// Returns whether `other` is the same dot in the same style as `first`.
    pub fn batches_with(self, other: &Mark, first: &Mark) -> bool {
        other.style == first.style && Self::from_mark(other) == Some(self)
    }

    /// Returns the stroke width. A disc is a round line cap, and a diamond is a diagonal line as wide as it
    /// is long.
    pub fn line_width(self) -> f64 {
        if self.is_round { 2.0 * self.radius } else { std::f64::consts::SQRT_2 * self.radius }
    }

    /// Returns half the line's extent on each axis. It is never zero, since zero-length lines are not drawn.
    pub fn half_line(self) -> f64 {
        if self.is_round { 0.01 } else { self.radius / 2.0 }
    }
}

/// Returns whether a mark can share a path with others of its style without changing how overlaps look.
pub fn is_batchable(mark: &Mark) -> bool {
    let style = &mark.style;
    let is_plain = !matches!(mark.shape, Shape::Text(_) | Shape::Glyph { .. });
    // Dashed marks can be batched too: the pattern restarts with each subpath, and each shape begins one.
    let is_one_pass = style.fill.is_some() != (style.stroke_width() > 0.0);
    is_plain && is_one_pass && is_solid(style)
}

fn is_solid(style: &Style) -> bool {
    !style.hatch && !style.is_dimmed() && style.opacity >= 1.0
}

/// Returns a key that is equal for styles with the same font.
pub fn font_key(text_style: TextStyle) -> (u32, u16, u8) {
    let face = 2 * (text_style.family as u8) + u8::from(text_style.is_italic);
    ((text_style.size * 10.0) as u32, text_style.weight.number(), face)
}

/// Formats a font in CSS syntax.
pub fn css_font(text_style: TextStyle, font_stack: &str) -> String {
    let weight = if text_style.weight == Weight::Bold { "600" } else { "400" };
    let slant = if text_style.is_italic { "italic " } else { "" };
    format!("{slant}{weight} {}px {font_stack}", format_length(text_style.size.into()))
}

#[cfg(test)]
mod tests {
    use faultscope_scene::ColorToken;
    use faultscope_scene::Point;
    use faultscope_scene::Scene;
    use faultscope_scene::{HitTarget, Layer};

    use super::*;

    fn all_batchable(draw: impl FnOnce(&mut faultscope_scene::Pen<'_>)) -> bool {
        let mut scene = Scene::new(10.0, 10.0, "");
        draw(&mut scene.pen(Layer::Links, HitTarget::None));
        scene.marks().all(is_batchable)
    }

    #[test]
    fn only_opaque_single_pass_marks_are_batched() {
        let a = Point::new(0.0, 0.0);
        let b = Point::new(9.0, 9.0);
        let line = Style::stroke(ColorToken::Link, 1.0);
        assert!(all_batchable(|pen| _ = pen.line(a, b, line)));
        assert!(all_batchable(|pen| _ = pen.circle(a, 3.0, Style::fill(ColorToken::Dot))));
        assert!(!all_batchable(
            |pen| _ = pen.circle(a, 3.0, Style::fill(ColorToken::Dot).with_stroke(ColorToken::Ink, 1.0))
        ));
        assert!(!all_batchable(|pen| _ = pen.line(a, b, line.faded(0.5))));
        assert!(!all_batchable(|pen| _ = pen.line(a, b, line.dimmed())));
        assert!(!all_batchable(|pen| _ = pen.circle(a, 3.0, Style::fill(ColorToken::NodeDown).hatched())));
        assert!(!all_batchable(
            |pen| _ = pen.text(a, "n1", TextStyle::sans(12.0), Style::fill(ColorToken::Ink))
        ));
    }

    #[test]
    fn identical_dots_share_a_path() {
        let mut scene = Scene::new(10.0, 10.0, "");
        let at = Point::new(5.0, 5.0);
        let mut pen = scene.pen(Layer::Links, HitTarget::None);
        pen.circle(at, 3.0, Style::fill(ColorToken::Dot)).circle(at, 3.0, Style::fill(ColorToken::Dot));
        pen.circle(at, 4.0, Style::fill(ColorToken::Dot)).circle(at, 3.0, Style::fill(ColorToken::Ink));
        pen.diamond(at, 3.0, Style::fill(ColorToken::Dot)).circle(
            at,
            3.0,
            Style::stroke(ColorToken::Dot, 1.0),
        );
        let marks: Vec<&Mark> = scene.marks().collect();
        let dot = BatchedDot::from_mark(marks[0]).unwrap();
        let batched: Vec<bool> = marks[1..].iter().map(|mark| dot.batches_with(mark, marks[0])).collect();
        assert_eq!(batched, [true, false, false, false, false]);
        // A diamond's radius is half its diagonal.
        let diamond = BatchedDot::from_mark(marks[4]).unwrap();
        assert!((diamond.line_width() * std::f64::consts::SQRT_2 / 2.0 - 3.0).abs() < 1e-9);
        assert!((2.0 * diamond.half_line() * std::f64::consts::SQRT_2 - diamond.line_width()).abs() < 1e-9);
    }

    #[test]
    fn fonts_use_css_syntax() {
        let css = css_font(TextStyle::mono(12.0).bold(), "monospace");
        assert!(css.starts_with("600 12px ") && css.ends_with("monospace"), "{css}");
        assert_ne!(font_key(TextStyle::sans(12.0)), font_key(TextStyle::sans(12.0).bold()));
        assert_ne!(font_key(TextStyle::sans(12.0)), font_key(TextStyle::mono(12.0)));
        let note = TextStyle::serif(18.0).italic();
        assert!(css_font(note, "serif").starts_with("italic 400 18px "));
        assert_ne!(font_key(note), font_key(TextStyle::serif(18.0)));
    }
}
