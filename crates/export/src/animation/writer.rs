//! Writes the elements of an animation compactly, since a README loads the whole file.
//!
//! An element keeps only its geometry and two classes: one for its paint and one for the frames in which it is
//! visible. Ranges of equal length share their keyframes and differ only in their delay.

use faultscope_core::collections::{VecMap, VecSet};
use faultscope_lab::units::{format_scaled, parse_scaled};
use faultscope_scene::SvgParts;
use futures_lite::future::yield_now;

use super::AnimatedElement;

/// The attributes that position an element or give its size. All others describe its paint.
const GEOMETRY: [&str; 14] =
    ["x", "y", "cx", "cy", "x1", "y1", "x2", "y2", "width", "height", "r", "rx", "d", "points"];
/// The maximum number of frames for which an element can be visible and still count as moving. A moving element's
/// position is rounded to whole pixels.
const MAX_MOVING_FRAMES: u32 = 2;

/// One SVG element, split into its parts.
#[derive(Debug, PartialEq)]
struct SvgElementParts<'a> {
    name: &'a str,
    geometry: Vec<(&'a str, String)>,
    /// CSS declarations.
    paint: String,
    /// The escaped content of a text element.
    text: &'a str,
}

/// Returns the SVG file for elements in paint order.
pub(super) async fn write<'a>(
    header: &SvgParts,
    elements: impl Iterator<Item = &'a AnimatedElement>,
    frames: u32,
    frame_ms: u32,
) -> String {
    let mut compacts: Vec<(SvgElementParts<'_>, (u32, u32))> = Vec::new();
    for element in elements {
        yield_now().await;
        let range = (element.first, element.end);
        let is_moving = element.end - element.first <= MAX_MOVING_FRAMES && frames > MAX_MOVING_FRAMES;
        for compact in element.text.lines().filter_map(|line| SvgElementParts::parse(line, is_moving)) {
            let last = compacts.last_mut().filter(|(_, last_range)| *last_range == range);
            if !last.is_some_and(|(last, _)| last.absorb(&compact)) {
                compacts.push((compact, range));
            }
        }
    }
    let (mut paints, mut ranges, mut body) = (VecMap::new(), VecMap::new(), String::new());
    for (SvgElementParts { name, geometry, paint, text }, range) in compacts {
        yield_now().await;
        let counts = (paints.len(), ranges.len());
        let paint = paints.entry(paint).or_insert_with(|| class_name(counts.0).to_ascii_uppercase());
        let range = ranges.entry(range).or_insert_with(|| class_name(counts.1));
        body += &format!("<{name} class=\"{paint} {range}\"");
        body.extend(geometry.iter().map(|(attribute, value)| format!(" {attribute}=\"{value}\"")));
        body += &if name == "text" { format!(">{text}</text>") } else { "/>".to_owned() };
    }
    let mut css = timing_rules(&ranges, frames, frame_ms.max(1));
    css.extend(paints.iter().map(|(paint, class)| format!(".{class}{{{paint}}}")));
    let SvgParts { header, background, .. } = header;
    format!(
        "{header}<style>{css}</style>\n{background}<g class=\"frames\" visibility=\"hidden\">{body}</g>\n</svg>\n"
    )
}

/// Returns the rules that show each class during its range of frames.
fn timing_rules(ranges: &VecMap<(u32, u32), String>, frames: u32, frame_ms: u32) -> String {
    let total_ms = u64::from(frames) * u64::from(frame_ms);
    let mut css = format!(
        ".frames>*{{animation:var(--k) {total_ms}ms calc(var(--d)*{frame_ms}ms) step-end infinite}}\
         @media (prefers-reduced-motion:reduce){{.frames>*{{animation:none}}}}"
    );
    let mut lengths = VecSet::new();
    for (&(first, end), class) in ranges {
        let length = end - first;
        let still = if first == 0 { "visibility:visible;" } else { "" };
        let animated = if length < frames { format!("--k:k{length};--d:{first}") } else { String::new() };
        css += &format!(".{class}{{{still}{animated}}}");
        if length < frames && lengths.insert(length) {
            // Round up: consecutive frames may overlap for a moment, but a gap would flicker.
            let percent = (u64::from(length) * 1_000_000).div_ceil(u64::from(frames));
            let (whole, fraction) = (percent / 10_000, percent % 10_000);
            css += &format!(
                "@keyframes k{length}{{0%{{visibility:visible}}{whole}.{fraction:04}%,to{{visibility:hidden}}}}"
            );
        }
    }
    css
}

/// Returns `a` to `z`, then `aa` and so on.
fn class_name(index: usize) -> String {
    let letter = char::from(b'a' + (index % 26) as u8);
    if index < 26 { letter.to_string() } else { format!("{}{letter}", class_name(index / 26 - 1)) }
}

impl<'a> SvgElementParts<'a> {
    /// Splits one line that [`faultscope_scene::svg_parts`] wrote. Its values and text are escaped, so they contain
    /// no quotes or angle brackets.
    fn parse(line: &'a str, is_moving: bool) -> Option<Self> {
        let (tag, content) = line.strip_prefix('<')?.split_once('>')?;
        let (name, mut attributes) = tag.split_once(' ')?;
        let text = content.split('<').next().unwrap_or_default();
        let mut compact = Self { name, geometry: Vec::new(), paint: String::new(), text };
        while let Some((attribute, rest)) = attributes.split_once("=\"") {
            let (attribute, (value, rest)) = (attribute.trim_start(), rest.split_once('"')?);
            attributes = rest;
            match attribute {
                "data-subject" => {}
                "d" | "points" | "r" | "rx" => compact.geometry.push((attribute, round_numbers(value, 1))),
                _ if GEOMETRY.contains(&attribute) => {
                    compact.geometry.push((attribute, round_numbers(value, u8::from(!is_moving))));
                }
                "opacity" if is_moving => compact.paint += &format!("opacity:{};", round_numbers(value, 1)),
                "font-size" => compact.paint += &format!("font-size:{value}px;"),
                _ => compact.paint += &format!("{attribute}:{value};"),
            }
        }
        if let ("line", [(_, x1), (_, y1), (_, x2), (_, y2)]) = (name, &compact.geometry[..]) {
            compact.name = "path";
            compact.geometry = vec![("d", format!("M{x1} {y1} {x2} {y2}"))];
        }
        Some(compact)
    }

    /// Appends another unfilled path with the same paint to this one. Returns whether that was possible.
    fn absorb(&mut self, other: &Self) -> bool {
        match (&mut self.geometry[..], &other.geometry[..]) {
            ([("d", path)], [("d", more)])
                if self.paint == other.paint && self.paint.contains("fill:none") =>
            {
                path.push_str(more);
                true
            }
            _ => false,
        }
    }
}

/// Rounds every number in an attribute value, which has at most two decimals, to no decimals or one.
fn round_numbers(value: &str, decimals: u8) -> String {
    let is_numeric = |ch: char| ch.is_ascii_digit() || ch == '.';
    let mut rounded = String::new();
    for part in value.split_inclusive(|ch| !is_numeric(ch)) {
        let (number, separator) = part.split_at(part.trim_end_matches(|ch| !is_numeric(ch)).len());
        if let Some(hundredths) = parse_scaled(number, 2) {
            let unit = if decimals == 0 { 100 } else { 10 };
            rounded += &format_scaled((hundredths + unit / 2) / unit * unit, 2);
        }
        rounded += separator;
    }
    rounded
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_are_rounded_in_place() {
        assert_eq!(
            round_numbers("M380 22.8A39.82 39.96 0 1 1 -5.95 0.04Z", 1),
            "M380 22.8A39.8 40 0 1 1 -6 0Z"
        );
        assert_eq!(round_numbers("12.5", 0), "13");
    }

    #[test]
    fn class_names_are_distinct() {
        let names: VecSet<String> = (0..1_000).map(class_name).collect();
        assert_eq!(names.len(), 1_000);
    }

    #[test]
    fn elements_keep_their_geometry_paint_and_frames() {
        let line =
            r##"<line x1="1.26" y1="2" x2="3" y2="4" fill="none" stroke="#000" data-subject="node-1"/>"##;
        let text = r##"<text x="1.26" y="2" font-size="12" fill="#111">a &lt; b</text>"##;
        let elements = [(text, 0, 8), (line, 2, 3), (line, 2, 3), (line, 0, 4)]
            .map(|(text, first, end)| AnimatedElement { text: text.to_owned(), first, end, next: None });
        let header = SvgParts { header: String::new(), background: String::new(), marks: Vec::new() };
        let svg = futures_lite::future::block_on(write(&header, elements.iter(), 8, 100));
        for expected in [
            r#"<text class="A a" x="1.3" y="2">a &lt; b</text><path class="B b" d="M1 2 3 4M1 2 3 4"/>"#,
            r#"<path class="B c" d="M1.3 2 3 4"/>"#,
            ".A{font-size:12px;fill:#111;}",
            ".B{fill:none;stroke:#000;}",
            ".a{visibility:visible;}",
            ".b{--k:k1;--d:2}@keyframes k1{0%{visibility:visible}12.5000%,to{visibility:hidden}}",
            ".c{visibility:visible;--k:k4;--d:0}",
        ] {
            assert!(svg.contains(expected), "{expected} is not in {svg}");
        }
    }
}
