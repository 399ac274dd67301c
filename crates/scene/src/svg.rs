//! Renders a scene as SVG, for golden tests, embed posters and exports.
//!
//! The output is identical on every platform: numbers have at most two decimals and attributes have a fixed
//! order. All text is escaped.

use std::fmt::Write as _;

use crate::{
    ArcSweep, ColorToken, FontFamily, HALO_WIDTH, HATCH_PITCH, HATCH_WIDTH, HitTarget, Icon, IconPaint,
    Layer, Mark, Point, Rect, Scene, Segment, Shape, Style, Text, Theme, Weight, arc_sweep, text, theme,
};

/// Options for SVG output.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SvgOptions<'a> {
    /// The background colour, or `None` for transparent.
    pub background: Option<ColorToken>,
    /// Whether to emit `var(--token)` references that follow the page's theme, instead of self-contained
    /// literal colours.
    pub use_css_variables: bool,
    /// The prefix of all element ids. It must differ between SVGs on the same page.
    pub id_prefix: &'a str,
    /// The language tag, such as `zh-CN`, from which browsers select the right Han glyphs.
    pub language: &'a str,
}

impl Default for SvgOptions<'_> {
    fn default() -> Self {
        Self { background: Some(ColorToken::Sheet), use_css_variables: false, id_prefix: "", language: "en" }
    }
}

/// Renders the scene as an `<svg>` element, which is also a valid standalone file.
#[must_use]
pub fn svg(scene: &Scene, theme: Theme, options: &SvgOptions<'_>) -> String {
    let out = String::with_capacity(1024 + 128 * scene.len());
    let mut writer = SvgWriter { out, theme, options: *options };
    writer.open(scene);
    if let Some(background) = options.background {
        writer.rect(scene.viewport(), 0.0);
        writer.paint("fill", background);
        writer.close();
    }
    for mark in scene.marks().filter(|mark| mark.style.is_visible()) {
        writer.mark(mark);
    }
    writer.out.push_str("</svg>\n");
    writer.out
}

/// The fragments of an SVG, for combining several scenes in one file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SvgParts {
    /// The opening tag, the title and, if needed, the hatch pattern.
    pub header: String,
    /// The background element, or empty if there is none.
    pub background: String,
    /// The layer and markup of each visible mark, in paint order.
    pub marks: Vec<(Layer, String)>,
}

/// Renders the scene as fragments. Concatenating them and `</svg>` gives the output of [`svg`].
#[must_use]
pub fn svg_parts(scene: &Scene, theme: Theme, options: &SvgOptions<'_>) -> SvgParts {
    let mut writer = SvgWriter { out: String::new(), theme, options: *options };
    writer.open(scene);
    let header = std::mem::take(&mut writer.out);
    if let Some(background) = options.background {
        writer.rect(scene.viewport(), 0.0);
        writer.paint("fill", background);
        writer.close();
    }
    let background = std::mem::take(&mut writer.out);
    let mut marks = Vec::with_capacity(scene.len());
    for mark in scene.marks().filter(|mark| mark.style.is_visible()) {
        writer.mark(mark);
        marks.push((mark.layer, std::mem::take(&mut writer.out)));
    }
    SvgParts { header, background, marks }
}

struct SvgWriter<'a> {
    out: String,
    theme: Theme,
    options: SvgOptions<'a>,
}

impl SvgWriter<'_> {
    fn open(&mut self, scene: &Scene) {
        self.out.push_str("<svg xmlns=\"http://www.w3.org/2000/svg\"");
        self.number("width", scene.width);
        self.number("height", scene.height);
        self.out.push_str(" viewBox=\"0 0 ");
        push_number(&mut self.out, scene.width);
        self.out.push(' ');
        push_number(&mut self.out, scene.height);
        self.out.push('"');
        self.attribute("lang", self.options.language);
        self.attribute("role", "img");
        self.font_family(FontFamily::Sans);
        self.attribute("font-variant", "tabular-nums");
        self.out.push_str(">\n<title>");
        push_escaped(&mut self.out, &scene.label);
        self.out.push_str("</title>\n");
        if scene.marks().any(|mark| mark.style.hatch) {
            self.hatch_pattern();
        }
    }

    /// Writes the hatch pattern. It is transparent, so that the fill shows through.
    fn hatch_pattern(&mut self) {
        self.out.push_str("<defs><pattern");
        self.attribute("id", &format!("{}hatch", self.options.id_prefix));
        self.number("width", HATCH_PITCH);
        self.number("height", HATCH_PITCH);
        self.attribute("patternUnits", "userSpaceOnUse");
        self.attribute("patternTransform", "rotate(45)");
        self.out.push_str("><line");
        self.number("x1", HATCH_PITCH / 2.0);
        self.number("x2", HATCH_PITCH / 2.0);
        self.number("y2", HATCH_PITCH);
        self.paint("stroke", ColorToken::Hatch);
        self.number("stroke-width", HATCH_WIDTH);
        self.out.push_str("/></pattern></defs>\n");
    }

    fn mark(&mut self, mark: &Mark) {
        for style in mark.style.passes() {
            match &mark.shape {
                Shape::Text(text) => self.text(text, &style, mark.hit_target),
                Shape::Glyph { icon, at, size } => self.glyph(*icon, *at, *size, &style, mark.hit_target),
                shape if style.hatch => self.hatched(shape, &style, mark.hit_target),
                shape => self.styled(shape, &style, mark.hit_target),
            }
        }
    }

    /// Writes a hatched shape as two elements, since an element has only one fill. The upper one carries the
    /// stroke.
    fn hatched(&mut self, shape: &Shape, style: &Style, hit_target: HitTarget) {
        if style.fill.is_some() {
            self.styled(shape, &Style { stroke: None, hatch: false, ..*style }, hit_target);
        }
        if self.geometry(shape) {
            let pattern = format!("url(#{}hatch)", self.options.id_prefix);
            self.attribute("fill", &pattern);
            self.stroke(style);
            self.opacity(style);
            self.hit_target(hit_target);
            self.close();
        }
    }

    fn styled(&mut self, shape: &Shape, style: &Style, hit_target: HitTarget) {
        if self.geometry(shape) {
            self.fill(style.fill.filter(|_| !matches!(shape, Shape::Arc { .. } | Shape::Line { .. })));
            self.stroke(style);
            self.opacity(style);
            self.hit_target(hit_target);
            self.close();
        }
    }

    /// Opens a shape's element and writes its geometry. Returns `false`, writing nothing, if there is nothing
    /// to draw.
    fn geometry(&mut self, shape: &Shape) -> bool {
        match shape {
            Shape::Circle { center, radius } => self.circle(*center, *radius),
            Shape::Diamond { center, radius } => self.polygon(&Shape::diamond_corners(*center, *radius)),
            Shape::Arc { center, radius, start, sweep } => return self.arc(*center, *radius, *start, *sweep),
            Shape::Rect { rect, corner } => self.rect(*rect, *corner),
            Shape::Line { from, to } => self.line(*from, *to),
            Shape::Arrowhead { tip, direction, length, width } => {
                self.polygon(&Shape::arrowhead_corners(*tip, *direction, *length, *width));
            }
            Shape::Path(segments) => self.path(segments.iter().copied()),
            Shape::Text(_) | Shape::Glyph { .. } => return false,
        }
        true
    }

    fn circle(&mut self, center: Point, radius: f64) {
        self.out.push_str("<circle");
        self.number("cx", center.x);
        self.number("cy", center.y);
        self.number("r", radius.max(0.0));
    }

    fn arc(&mut self, center: Point, radius: f64, start: f64, sweep: f64) -> bool {
        let sweep = match arc_sweep(sweep) {
            ArcSweep::Nothing => return false,
            ArcSweep::Whole => {
                self.circle(center, radius);
                return true;
            }
            ArcSweep::Part(sweep) => sweep,
        };
        self.out.push_str("<path d=\"M");
        push_point(&mut self.out, center.polar(radius, start));
        self.out.push('A');
        push_point(&mut self.out, Point::new(radius, radius));
        self.out.push_str(if sweep > 0.5 { " 0 1 1 " } else { " 0 0 1 " });
        push_point(&mut self.out, center.polar(radius, start + sweep));
        self.out.push('"');
        true
    }

    fn rect(&mut self, rect: Rect, corner: f64) {
        self.out.push_str("<rect");
        self.number("x", rect.x);
        self.number("y", rect.y);
        self.number("width", rect.width.max(0.0));
        self.number("height", rect.height.max(0.0));
        if corner > 0.0 {
            self.number("rx", corner);
        }
    }

    fn line(&mut self, from: Point, to: Point) {
        self.out.push_str("<line");
        self.number("x1", from.x);
        self.number("y1", from.y);
        self.number("x2", to.x);
        self.number("y2", to.y);
    }

    fn polygon(&mut self, corners: &[Point]) {
        self.out.push_str("<polygon points=\"");
        for (index, corner) in corners.iter().enumerate() {
            if index > 0 {
                self.out.push(' ');
            }
            push_point(&mut self.out, *corner);
        }
        self.out.push('"');
    }

    fn path(&mut self, segments: impl Iterator<Item = Segment>) {
        self.out.push_str("<path d=\"");
        for segment in segments {
            match segment {
                Segment::Move(to) => self.command('M', &[to]),
                Segment::Line(to) => self.command('L', &[to]),
                Segment::Cubic(first, second, to) => self.command('C', &[first, second, to]),
                Segment::Close => self.out.push('Z'),
            }
        }
        self.out.push('"');
    }

    fn command(&mut self, letter: char, points: &[Point]) {
        self.out.push(letter);
        for (index, point) in points.iter().enumerate() {
            if index > 0 {
                self.out.push(' ');
            }
            push_point(&mut self.out, *point);
        }
    }

    fn text(&mut self, text: &Text, style: &Style, hit_target: HitTarget) {
        self.out.push_str("<text");
        self.number("x", text.at.x);
        self.number("y", text.at.y);
        self.text_style(text);
        self.fill(style.fill);
        if let Some(halo) = style.halo {
            self.attribute("paint-order", "stroke");
            self.paint("stroke", halo);
            self.number("stroke-width", HALO_WIDTH);
            self.attribute("stroke-linejoin", "round");
        }
        self.opacity(style);
        self.hit_target(hit_target);
        self.out.push('>');
        push_escaped(&mut self.out, &text.content);
        self.out.push_str("</text>\n");
    }

    fn text_style(&mut self, text: &Text) {
        let text_style = text.text_style;
        self.number("font-size", f64::from(text_style.size));
        if text_style.weight != Weight::Regular {
            self.number("font-weight", f64::from(text_style.weight.number()));
        }
        if text_style.is_italic {
            self.attribute("font-style", "italic");
        }
        if text_style.family != FontFamily::Sans {
            self.font_family(text_style.family);
        }
        match text_style.anchor {
            text::Anchor::Start => {}
            text::Anchor::Middle => self.attribute("text-anchor", "middle"),
            text::Anchor::End => self.attribute("text-anchor", "end"),
        }
    }

    fn glyph(&mut self, icon: Icon, at: Point, size: f64, style: &Style, hit_target: HitTarget) {
        let line = Style { dash: None, hatch: false, ..*style }.rounded();
        for part in icon.parts() {
            let style = match part.paint {
                IconPaint::Stroke => Style { fill: None, ..line },
                IconPaint::FillAndStroke => line,
                IconPaint::Solid => Style { fill: style.stroke.or(style.fill), stroke: None, ..line },
            };
            if style.is_visible() {
                self.path(Icon::transformed_outline(part, at, size));
                self.fill(style.fill);
                self.stroke(&style);
                self.opacity(&style);
                self.hit_target(hit_target);
                self.close();
            }
        }
    }

    fn fill(&mut self, color_token: Option<ColorToken>) {
        match color_token {
            Some(color_token) => self.paint("fill", color_token),
            None => self.attribute("fill", "none"),
        }
    }

    fn stroke(&mut self, style: &Style) {
        let Some(color_token) = style.stroke.filter(|_| style.stroke_width() > 0.0) else { return };
        self.paint("stroke", color_token);
        if style.width != 1.0 {
            self.number("stroke-width", f64::from(style.width));
        }
        if let Some((on, off)) = style.dash {
            self.out.push_str(" stroke-dasharray=\"");
            push_number(&mut self.out, f64::from(on));
            self.out.push(' ');
            push_number(&mut self.out, f64::from(off));
            self.out.push('"');
        }
        if style.round {
            self.attribute("stroke-linecap", "round");
        }
    }

    fn opacity(&mut self, style: &Style) {
        if style.opacity < 1.0 {
            self.number("opacity", f64::from(style.opacity));
        }
    }

    fn hit_target(&mut self, hit_target: HitTarget) {
        if hit_target != HitTarget::None {
            // Writing to a string cannot fail.
            let _ = write!(self.out, " data-subject=\"{hit_target}\"");
        }
    }

    /// Writes a colour with a separate opacity attribute, because presentation software does not support
    /// eight-digit hex colours.
    fn paint(&mut self, name: &str, color_token: ColorToken) {
        if self.options.use_css_variables {
            let _ = write!(self.out, " {name}=\"var({})\"", theme::css_variable(color_token));
            return;
        }
        let color = theme::color(color_token, self.theme);
        let _ = write!(self.out, " {name}=\"#{:02X}{:02X}{:02X}\"", color.red, color.green, color.blue);
        if color.alpha < 255 {
            let _ = write!(self.out, " {name}-opacity=\"");
            push_number(&mut self.out, f64::from(color.alpha) / 255.0);
            self.out.push('"');
        }
    }

    fn font_family(&mut self, family: FontFamily) {
        if self.options.use_css_variables {
            let list = format!("var({})", family.css_variable());
            self.attribute("font-family", &list);
        } else {
            self.attribute("font-family", family.css_font_stack());
        }
    }

    fn number(&mut self, name: &str, value: f64) {
        self.out.push(' ');
        self.out.push_str(name);
        self.out.push_str("=\"");
        push_number(&mut self.out, value);
        self.out.push('"');
    }

    fn attribute(&mut self, name: &str, value: &str) {
        self.out.push(' ');
        self.out.push_str(name);
        self.out.push_str("=\"");
        push_escaped(&mut self.out, value);
        self.out.push('"');
    }

    fn close(&mut self) {
        self.out.push_str("/>\n");
    }
}

fn push_point(out: &mut String, point: Point) {
    push_number(out, point.x);
    out.push(' ');
    push_number(out, point.y);
}

/// Formats a length for SVG or CSS, with at most two decimals and no unit. NaN becomes 0.
pub fn format_length(value: f64) -> String {
    let mut text = String::new();
    push_number(&mut text, value);
    text
}

/// Appends a number with at most two decimals and no trailing zeros. NaN becomes 0 and huge values are
/// clamped.
fn push_number(out: &mut String, value: f64) {
    // Float-to-integer casts saturate and map NaN to 0.
    let hundredths = (value.clamp(-1e9, 1e9) * 100.0).round() as i64;
    let (whole, rest) = (hundredths.abs() / 100, hundredths.abs() % 100);
    if hundredths < 0 {
        out.push('-');
    }
    // Writing to a string cannot fail.
    let _ = match (rest, rest % 10) {
        (0, _) => write!(out, "{whole}"),
        (_, 0) => write!(out, "{whole}.{}", rest / 10),
        _ => write!(out, "{whole}.{rest:02}"),
    };
}

/// Appends text escaped for content or an attribute. Tabs and line breaks become character references, and
/// characters that XML forbids become U+FFFD.
pub fn push_escaped(out: &mut String, content: &str) {
    for character in content.chars() {
        match character {
            '&' => out.push_str("&amp;"),
            '<' => out.push_str("&lt;"),
            '>' => out.push_str("&gt;"),
            '"' => out.push_str("&quot;"),
            '\'' => out.push_str("&#39;"),
            '\t' => out.push_str("&#9;"),
            '\n' => out.push_str("&#10;"),
            '\r' => out.push_str("&#13;"),
            '\0'..='\u{1F}' | '\u{7F}'..='\u{9F}' | '\u{FFFE}' | '\u{FFFF}' => out.push('\u{FFFD}'),
            other => out.push(other),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Pen, TextStyle};

    fn check_number(value: f64, expected: &str) {
        assert_eq!(format_length(value), expected);
    }

    #[test]
    fn numbers_are_short_and_never_scientific() {
        check_number(0.0, "0");
        check_number(-0.001, "0");
        check_number(12.5, "12.5");
        check_number(-12.345, "-12.35");
        check_number(0.05, "0.05");
        check_number(99.999, "100");
        check_number(f64::NAN, "0");
        check_number(f64::INFINITY, "1000000000");
        check_number(1e-12, "0");
    }

    #[test]
    fn escapes_untrusted_text() {
        let mut out = String::new();
        push_escaped(&mut out, "<a href='x'>&\"\u{0}\u{1b}\u{85}\u{ffff}\n 追随者");
        assert_eq!(out, "&lt;a href=&#39;x&#39;&gt;&amp;&quot;\u{fffd}\u{fffd}\u{fffd}\u{fffd}&#10; 追随者");
    }

    fn render<Draw>(draw: Draw, options: &SvgOptions<'_>) -> String
    where
        Draw: for<'pen, 'scene> FnOnce(&'pen mut Pen<'scene>) -> &'pen mut Pen<'scene>,
    {
        let mut scene = Scene::new(100.0, 100.0, "t");
        draw(&mut scene.pen(Layer::Nodes, HitTarget::Node(1)));
        svg(&scene, Theme::Light, options)
    }

    fn check_element<Draw>(draw: Draw, expected: &str)
    where
        Draw: for<'pen, 'scene> FnOnce(&'pen mut Pen<'scene>) -> &'pen mut Pen<'scene>,
    {
        let actual = render(draw, &SvgOptions { background: None, ..SvgOptions::default() });
        let body = actual.split_once("</title>\n").map_or("", |(_, body)| body);
        assert_eq!(body.strip_suffix("</svg>\n"), Some(expected));
    }

    const CENTER: Point = Point::new(50.0, 50.0);

    #[test]
    fn arc_markup_depends_on_sweep() {
        let style = Style::stroke(ColorToken::Quiet, 2.0);
        let tail = "fill=\"none\" stroke=\"#63676C\" stroke-width=\"2\" data-subject=\"node-1\"/>\n";
        let quarter = format!("<path d=\"M50 10A40 40 0 0 1 90 50\" {tail}");
        check_element(|pen| pen.arc(CENTER, 40.0, 0.0, 0.25, style), &quarter);
        let three_quarters = format!("<path d=\"M50 10A40 40 0 1 1 10 50\" {tail}");
        check_element(|pen| pen.arc(CENTER, 40.0, 0.0, 0.75, style), &three_quarters);
        let sliver = format!("<path d=\"M50 10A40 40 0 0 1 50.35 10\" {tail}");
        check_element(|pen| pen.arc(CENTER, 40.0, 0.0, 1e-9, style), &sliver);
        let whole = format!("<circle cx=\"50\" cy=\"50\" r=\"40\" {tail}");
        check_element(|pen| pen.arc(CENTER, 40.0, 0.0, 1.0, style), &whole);
        check_element(|pen| pen.arc(CENTER, 40.0, 0.0, 0.0, style), "");
    }

    #[test]
    fn translucent_color_uses_opacity_attribute() {
        let actual =
            render(|pen| pen.circle(CENTER, 9.0, Style::fill(ColorToken::Wash)), &SvgOptions::default());
        assert!(actual.contains("fill=\"#0B6473\" fill-opacity=\"0.08\""), "{actual}");
    }

    #[test]
    fn css_variables_replace_literal_colors() {
        let options = SvgOptions { use_css_variables: true, id_prefix: "a-", ..SvgOptions::default() };
        let actual = render(|pen| pen.circle(CENTER, 9.0, Style::down()), &options);
        assert!(actual.contains("var(--node-down)") && actual.contains("url(#a-hatch)"), "{actual}");
        assert!(actual.contains("id=\"a-hatch\"") && !actual.contains("#EFECE4"), "{actual}");
    }

    #[test]
    fn parts_concatenate_to_full_svg() {
        let mut scene = Scene::new(100.0, 100.0, "t");
        scene.pen(Layer::Nodes, HitTarget::Node(1)).circle(CENTER, 9.0, Style::down());
        scene.pen(Layer::Links, HitTarget::None).line(
            CENTER,
            Point::default(),
            Style::stroke(ColorToken::Link, 1.0),
        );
        let options = SvgOptions::default();
        let parts = svg_parts(&scene, Theme::Dark, &options);
        let marks: String = parts.marks.iter().map(|(_, mark)| mark.as_str()).collect();
        assert_eq!(
            parts.header + &parts.background + &marks + "</svg>\n",
            svg(&scene, Theme::Dark, &options)
        );
        assert_eq!(parts.marks[0].0, Layer::Links);
    }

    #[test]
    fn omits_invisible_marks() {
        check_element(|pen| pen.circle(CENTER, 9.0, Style::default()), "");
        check_element(|pen| pen.circle(CENTER, 9.0, Style::fill(ColorToken::Ink).faded(0.0)), "");
    }

    #[test]
    fn only_alphabetic_text_is_italic() {
        let is_italic = |content: &'static str| {
            let (font, style) = (TextStyle::serif(18.0).italic(), Style::fill(ColorToken::Accent));
            let markup = render(|pen| pen.text(CENTER, content, font, style), &SvgOptions::default());
            markup.contains("font-style=\"italic\"")
        };
        assert!(is_italic("its own vote") && !is_italic("n1 自己的一票"));
    }

    #[test]
    fn text_includes_style_and_halo() {
        let text_style = TextStyle::sans(12.0).bold().middle();
        check_element(
            |pen| {
                pen.text(CENTER, "a<b", text_style, Style::fill(ColorToken::Ink).with_halo(ColorToken::Sheet))
            },
            "<text x=\"50\" y=\"50\" font-size=\"12\" font-weight=\"600\" text-anchor=\"middle\" fill=\"#1B1D20\" \
             paint-order=\"stroke\" stroke=\"#FFFEFB\" stroke-width=\"4\" stroke-linejoin=\"round\" \
             data-subject=\"node-1\">a&lt;b</text>\n",
        );
    }
}
