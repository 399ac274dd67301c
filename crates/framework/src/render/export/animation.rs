//! Exports the diagram as a single SVG animated with CSS.
//!
//! Each frame shows the diagram at one virtual time, and elements shared by consecutive frames are written
//! once. With reduced motion or without CSS support, only the first frame is shown.

use std::fmt::Write as _;

use faultscope_core::collections::{VecMap, VecSet};
use faultscope_scene::{
    ColorToken, HitTarget, Layer, Point, Scene, Style, SvgParts, TextStyle, Theme, svg_parts,
};

use super::{svg_options, with_assumption_note};
use crate::lab::appearance::RenderOptions;
use crate::lab::i18n::Lang;
use crate::lab::units::format_millis;
use crate::render::diagram;
use crate::render::spacetime::Window;
use crate::run::session::Session;
use crate::strings;

/// The maximum number of frames.
pub const MAX_ANIMATION_FRAMES: u32 = 240;
/// The maximum file size, in bytes.
pub const MAX_ANIMATION_BYTES: usize = 4 * 1024 * 1024;
/// The height of the progress bar below the diagram, in pixels.
const PROGRESS_BAR_HEIGHT: f64 = 24.0;

/// The time window and frame rate of an animation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AnimationOptions {
    /// The span of virtual time.
    pub window: Window,
    /// The number of frames, from 1 to [`MAX_ANIMATION_FRAMES`].
    pub frames: u32,
    /// The duration of each frame, in milliseconds.
    pub frame_ms: u32,
}

impl AnimationOptions {
    /// Returns the default of eight seconds at twelve frames per second.
    pub fn new(window: Window) -> Self {
        Self { window, frames: 96, frame_ms: 83 }
    }

    /// Returns a frame's virtual time. The last frame shows the end of the window.
    fn time_us(&self, frame_index: u32) -> u64 {
        let intervals = u128::from(self.frames.max(2) - 1);
        let length_us = u128::from(self.window.until_us.saturating_sub(self.window.from_us));
        self.window.from_us + (length_us * u128::from(frame_index) / intervals) as u64
    }
}

/// The error for an animation that exceeds [`MAX_ANIMATION_BYTES`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{}", self.message(Lang::En))]
pub struct TooLarge;

impl TooLarge {
    /// Returns a localised message that suggests a remedy.
    pub fn message(self, lang: Lang) -> String {
        strings::ANIMATION_TOO_LARGE.fill(lang, &[("limit", &(MAX_ANIMATION_BYTES >> 20).to_string())])
    }
}

/// Renders a time window as a looping SVG animation.
///
/// # Errors
/// Returns [`TooLarge`] if the file would exceed [`MAX_ANIMATION_BYTES`].
pub fn animation(
    session: &Session,
    timing: &AnimationOptions,
    options: &RenderOptions,
    theme: Theme,
) -> Result<String, TooLarge> {
    let frames = timing.frames.clamp(1, MAX_ANIMATION_FRAMES);
    let timing = AnimationOptions { frames, ..*timing };
    let mut merged = MergedFrames::default();
    let mut header: Option<SvgParts> = None;
    for frame_index in 0..frames {
        let scene = scene_at(session, timing.time_us(frame_index), &timing, options);
        let mut parts = svg_parts(&scene, theme, &svg_options(options.lang));
        merged.add_frame(frame_index, std::mem::take(&mut parts.marks));
        if merged.bytes > MAX_ANIMATION_BYTES {
            return Err(TooLarge);
        }
        // Only frames that use the hatch pattern define it, so the longest header serves all frames.
        if header.as_ref().is_none_or(|known| known.header.len() < parts.header.len()) {
            header = Some(parts);
        }
    }
    let Some(header) = header else { return Err(TooLarge) };
    let text = write_svg(&merged, &header, &timing);
    if text.len() > MAX_ANIMATION_BYTES { Err(TooLarge) } else { Ok(text) }
}

/// Renders the diagram at `at_us` above a time label and progress bar.
fn scene_at(session: &Session, at_us: u64, timing: &AnimationOptions, options: &RenderOptions) -> Scene {
    let sim_state = session.run().state_after(session.run().steps_until(at_us));
    let options = RenderOptions { now_us: at_us, is_paused: false, ..options.clone() };
    let scene = diagram::render_into(
        Scene::default(),
        diagram::Frame { state: &sim_state, ..session.into() },
        &options,
    );
    let mut scene = with_assumption_note(scene, session, timing.window.until_us, options.lang);
    let top = scene.height;
    scene.height += PROGRESS_BAR_HEIGHT;
    let style = Style::stroke(ColorToken::Hair, 1.0);
    let right = options.width - 16.0;
    let left = 112.0_f64.min(right);
    let middle = top + PROGRESS_BAR_HEIGHT / 2.0;
    let length_us = timing.window.until_us.saturating_sub(timing.window.from_us).max(1);
    let fraction = (at_us - timing.window.from_us) as f64 / length_us as f64;
    let here = Point::new(left + (right - left) * fraction.min(1.0), middle);
    let time = format_millis(at_us);
    scene
        .pen(Layer::Labels, HitTarget::None)
        .line(Point::new(0.0, top), Point::new(options.width, top), style)
        .line(Point::new(left, middle), Point::new(right, middle), Style::stroke(ColorToken::Rule, 2.0))
        .line(Point::new(left, middle), here, Style::stroke(ColorToken::Accent, 2.0))
        .text(Point::new(16.0, top + 16.0), time, TextStyle::sans(12.0).bold(), Style::fill(ColorToken::Ink));
    scene
}

/// An SVG element and the range of frames in which it is visible.
struct Element {
    text: String,
    first: u32,
    /// The exclusive end of the frame range.
    end: u32,
    /// The next element in the layer's paint order.
    next: Option<usize>,
}

/// All frames, merged into one linked list of elements per layer.
#[derive(Default)]
struct MergedFrames {
    elements: Vec<Element>,
    heads: VecMap<Layer, usize>,
    /// The elements of the latest frame, by layer.
    latest: VecMap<Layer, Vec<usize>>,
    bytes: usize,
}

impl MergedFrames {
    /// Adds a frame, reusing the elements that appear in the same order in the previous frame.
    fn add_frame(&mut self, frame_index: u32, marks: Vec<(Layer, String)>) {
        let mut by_layer: VecMap<Layer, Vec<String>> = VecMap::new();
        for (layer, text) in marks {
            by_layer.entry(layer).or_default().push(text);
        }
        for layer in Layer::ALL {
            let texts = by_layer.remove(&layer).unwrap_or_default();
            self.add_layer(frame_index, layer, texts);
        }
    }

    fn add_layer(&mut self, frame_index: u32, layer: Layer, texts: Vec<String>) {
        let before = self.latest.remove(&layer).unwrap_or_default();
        let mut cursor = 0;
        let mut current = Vec::with_capacity(texts.len());
        let mut below = None;
        for text in texts {
            let found = before[cursor..].iter().position(|&element| self.elements[element].text == text);
            let element = match found {
                Some(ahead) => {
                    cursor += ahead + 1;
                    before[cursor - 1]
                }
                None => self.insert(text, layer, frame_index, below),
            };
            self.elements[element].end = frame_index + 1;
            below = Some(element);
            current.push(element);
        }
        self.latest.insert(layer, current);
    }

    /// Inserts an element directly above `below`, or at the bottom of its layer.
    fn insert(&mut self, text: String, layer: Layer, frame_index: u32, below: Option<usize>) -> usize {
        let number = self.elements.len();
        let next = match below {
            Some(below) => self.elements[below].next.replace(number),
            None => self.heads.insert(layer, number),
        };
        self.bytes += text.len();
        self.elements.push(Element { text, first: frame_index, end: frame_index + 1, next });
        number
    }

    /// Iterates over all elements in paint order.
    fn in_order(&self) -> impl Iterator<Item = &Element> {
        Layer::ALL.into_iter().flat_map(|layer| {
            let lowest = self.heads.get(&layer).map(|&head| &self.elements[head]);
            std::iter::successors(lowest, |element| element.next.map(|next| &self.elements[next]))
        })
    }
}

fn write_svg(merged: &MergedFrames, header: &SvgParts, timing: &AnimationOptions) -> String {
    let mut out = header.header.clone();
    out.push_str(&style_sheet(merged, timing));
    out.push_str(&header.background);
    let mut open: Option<(u32, u32)> = None;
    for element in merged.in_order() {
        let span = (element.first, element.end);
        let group = (span != (0, timing.frames)).then_some(span);
        if group != open {
            if open.is_some() {
                out.push_str("</g>\n");
            }
            if let Some((first, end)) = group {
                // Writing to a string cannot fail.
                let _ = writeln!(out, "<g class=\"f f{first}-{end}\"{}>", visibility_attribute(first));
            }
            open = group;
        }
        out.push_str(&element.text);
    }
    if open.is_some() {
        out.push_str("</g>\n");
    }
    out.push_str("</svg>\n");
    out
}

/// Hides elements that are absent from the first frame, for viewers that do not animate.
const fn visibility_attribute(first: u32) -> &'static str {
    if first == 0 { "" } else { " visibility=\"hidden\"" }
}

fn style_sheet(merged: &MergedFrames, timing: &AnimationOptions) -> String {
    let spans: VecSet<(u32, u32)> = merged
        .elements
        .iter()
        .map(|element| (element.first, element.end))
        .filter(|&span| span != (0, timing.frames))
        .collect();
    let length_ms = u64::from(timing.frames) * u64::from(timing.frame_ms.max(1));
    let mut css = format!(
        "<style>\n.f{{animation:{length_ms}ms step-end infinite}}\n\
         @media (prefers-reduced-motion:reduce){{.f{{animation:none!important}}}}\n"
    );
    for (first, end) in spans {
        let fraction = |frame_index: u32| f64::from(frame_index) * 100.0 / f64::from(timing.frames);
        let before = if first == 0 { String::new() } else { "0%{visibility:hidden}".to_owned() };
        let after = if end == timing.frames {
            String::new()
        } else {
            format!("{:.3}%{{visibility:hidden}}", fraction(end))
        };
        // Writing to a string cannot fail.
        let _ = writeln!(
            css,
            "@keyframes k{first}-{end}{{{before}{:.3}%{{visibility:visible}}{after}}}\n\
             .f{first}-{end}{{animation-name:k{first}-{end}}}",
            fraction(first)
        );
    }
    css.push_str("</style>\n");
    css
}

#[cfg(test)]
mod tests {
    use super::*;

    fn merge(frames: &[&[&str]]) -> (Vec<(String, u32, u32)>, MergedFrames) {
        let mut merged = MergedFrames::default();
        for (frame_index, marks) in (0..).zip(frames) {
            merged
                .add_frame(frame_index, marks.iter().map(|&mark| (Layer::Nodes, mark.to_owned())).collect());
        }
        let elements = merged.in_order().map(|it| (it.text.clone(), it.first, it.end)).collect();
        (elements, merged)
    }

    #[test]
    fn unchanged_elements_are_written_once() {
        let (elements, _) = merge(&[&["a", "b"], &["a", "c", "b"], &["a", "b"]]);
        let actual: Vec<(&str, u32, u32)> =
            elements.iter().map(|(text, a, b)| (text.as_str(), *a, *b)).collect();
        assert_eq!(actual, [("a", 0, 3), ("c", 1, 2), ("b", 0, 3)]);
    }

    #[test]
    fn merging_preserves_each_frame_and_its_order() {
        let alphabet = ["a", "b", "c", "d", "a"];
        for seed in 0..500_u64 {
            let frames: Vec<Vec<&str>> = (0..6)
                .map(|frame_index| {
                    let draw = faultscope_sim::KeyedRandom::new(seed, "frame", frame_index, 0);
                    let length = draw.in_range(&(0..5));
                    (0..length)
                        .map(|at| {
                            let which = faultscope_sim::KeyedRandom::new(seed, "mark", frame_index, at)
                                .in_range(&(0..5));
                            alphabet[which as usize]
                        })
                        .collect()
                })
                .collect();
            let slices: Vec<&[&str]> = frames.iter().map(Vec::as_slice).collect();
            let (elements, _) = merge(&slices);
            for (frame_index, frame) in (0..).zip(&frames) {
                let shown: Vec<&str> = elements
                    .iter()
                    .filter(|(_, first, end)| (*first..*end).contains(&frame_index))
                    .map(|(text, ..)| text.as_str())
                    .collect();
                assert_eq!(&shown, frame, "seed {seed}, frame {frame_index}");
            }
        }
    }
}
