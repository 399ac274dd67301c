//! Exports the diagram as a single SVG animated with CSS.
//!
//! Each frame shows the diagram at one virtual time, and elements shared by consecutive frames are written
//! once. With reduced motion or without CSS animations, only the first frame is shown.

mod writer;

use faultscope_core::collections::VecMap;
use faultscope_scene::{
    ColorToken, HitTarget, Identity, Layer, Point, Scene, Style, SvgParts, TextStyle, Theme, svg_parts,
};

use super::{svg_options, with_assumption_note};
use crate::lab::Lab;
use crate::lab::appearance::RenderOptions;
use crate::lab::i18n::Lang;
use crate::lab::units::format_millis;
use crate::render::diagram::{self, Motion};
use crate::render::spacetime::TimeWindow;
use crate::run::lesson::{Lesson, LessonError, Player};
use crate::run::playback::{Playback, PlaybackTarget};
use crate::run::session::{CursorPosition, Session};
use crate::strings;

/// The maximum number of frames.
pub const MAX_ANIMATION_FRAMES: u32 = 240;
/// The maximum file size, in bytes.
pub const MAX_ANIMATION_BYTES: usize = 4 * 1024 * 1024;
/// The height of the progress bar below the diagram, in pixels.
const PROGRESS_BAR_HEIGHT: f64 = 24.0;

/// The duration of a frame at twelve frames per second, in milliseconds.
const FRAME_MS: u32 = 83;
/// The maximum number of frames in which one lesson step plays.
const MAX_STEP_FRAMES: u64 = 48;
/// The minimum number of frames for which a caption stays after its step has played. Two more are added for every
/// three bytes of text, which allows for reading at about 200 words a minute.
const MIN_READING_FRAMES: u32 = 12;
/// The distance between the lines of a caption, in pixels.
const CAPTION_LINE_HEIGHT: f64 = 22.0;
/// The space left and right of text below the diagram, in pixels.
const TEXT_MARGIN: f64 = 16.0;

/// The time window and frame rate of an animation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AnimationOptions {
    /// The span of virtual time.
    pub window: TimeWindow,
    /// The number of frames, from 1 to [`MAX_ANIMATION_FRAMES`].
    pub frames: u32,
    /// The duration of each frame, in milliseconds.
    pub frame_ms: u32,
}

impl AnimationOptions {
    /// Returns the default of eight seconds at twelve frames per second.
    pub fn new(window: TimeWindow) -> Self {
        Self { window, frames: 96, frame_ms: FRAME_MS }
    }

    /// Returns a frame's virtual time. The last frame shows the end of the window.
    fn time_us(&self, frame_index: u32) -> u64 {
        let intervals = u128::from(self.frames.max(2) - 1);
        let length_us = u128::from(self.window.until_us.saturating_sub(self.window.from_us));
        self.window.from_us + (length_us * u128::from(frame_index) / intervals) as u64
    }
}

/// An error from exporting an animation.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{}", self.message(Lang::En))]
pub enum AnimationError {
    /// The file would exceed [`MAX_ANIMATION_BYTES`].
    TooLarge,
    /// The lesson cannot be played.
    Lesson(#[from] LessonError),
}

impl AnimationError {
    /// Returns a localised message that suggests a remedy.
    pub fn message(&self, lang: Lang) -> String {
        match self {
            Self::TooLarge => strings::ANIMATION_TOO_LARGE
                .fill(lang, &[("limit", &(MAX_ANIMATION_BYTES >> 20).to_string())]),
            Self::Lesson(error) => error.message(lang),
        }
    }
}

/// Renders a time window as a looping SVG animation.
///
/// # Errors
/// Returns [`AnimationError::TooLarge`] if the file would exceed [`MAX_ANIMATION_BYTES`].
pub fn animation(
    session: &Session,
    timing: &AnimationOptions,
    options: &RenderOptions,
    theme: Theme,
) -> Result<String, AnimationError> {
    let timing = AnimationOptions { frames: timing.frames.clamp(1, MAX_ANIMATION_FRAMES), ..*timing };
    let mut merged = MergedFrames { frame_ms: timing.frame_ms, ..MergedFrames::default() };
    for frame_index in 0..timing.frames {
        let now_us = timing.time_us(frame_index);
        let position = CursorPosition { step: session.run().steps_until(now_us), now_us };
        merged.add_scene(&scene_at(session, now_us, &timing, options), position, 1, theme, options)?;
    }
    merged.into_svg()
}

/// Renders a lesson as a looping SVG animation, with each step's text below the diagram. Questions and exercises
/// are left out.
///
/// # Errors
/// Returns [`AnimationError`] if a step fails or the file would be too large.
pub fn lesson_animation(
    lab: &'static Lab,
    lesson: &Lesson,
    options: &RenderOptions,
    theme: Theme,
) -> Result<String, AnimationError> {
    let font = TextStyle::sans(16.0);
    let (mut session, mut player) = Player::new(lab, lesson)?;
    // The longest caption determines the height of every frame.
    let (mut captions, mut first_pass) = (Vec::new(), (session.fork(), player.clone()));
    while first_pass.1.next(&mut first_pass.0)? {
        captions.push(wrap(&first_pass.1.narration(options.lang), font, options.width - 2.0 * TEXT_MARGIN));
    }
    let caption_height = captions.iter().map(Vec::len).max().unwrap_or(0) as f64 * CAPTION_LINE_HEIGHT;
    let mut merged = MergedFrames { frame_ms: FRAME_MS, ..MergedFrames::default() };
    for (lines, number) in captions.iter().zip(1..) {
        let mut add_frame = |session: &Session, frames: u32| {
            let options = RenderOptions { now_us: session.now_us(), ..options.clone() };
            let scene = diagram::render(session, &options);
            let mut scene = with_assumption_note(scene, &first_pass.0, first_pass.0.now_us(), options.lang);
            let top = scene.height;
            scene.height += PROGRESS_BAR_HEIGHT + caption_height + TEXT_MARGIN;
            let mut pen = scene.pen(Layer::Labels, HitTarget::None);
            pen.identify(Identity::EXACT).line(
                Point::new(0.0, top),
                Point::new(options.width, top),
                Style::stroke(ColorToken::Hair, 1.0),
            );
            let mut at = Point::new(TEXT_MARGIN, top + 20.0);
            let progress = format!("{number} / {}", captions.len());
            pen.text(at, progress, TextStyle::sans(12.0).bold(), Style::fill(ColorToken::InkSoft));
            for line in lines {
                at.y += CAPTION_LINE_HEIGHT;
                pen.text(at, line.clone(), font, Style::fill(ColorToken::Ink));
            }
            merged.add_scene(&scene, session.cursor_position(), frames, theme, &options)
        };
        player.next(&mut session)?;
        let transition = player.transition(&mut session);
        let frames = (transition.real_us() / (u64::from(FRAME_MS) * 1_000)).min(MAX_STEP_FRAMES);
        let frame_us = transition.real_us() / frames.max(1);
        let mut playback = Playback::default();
        playback.set_target(PlaybackTarget::Transition(transition));
        for _ in 0..frames {
            playback.advance_by(&mut session, frame_us, 0);
            add_frame(&session, 1)?;
        }
        playback.finish(&mut session);
        let text_bytes = lines.iter().map(String::len).sum::<usize>() as u32;
        add_frame(&session, MIN_READING_FRAMES + text_bytes * 2 / 3)?;
    }
    merged.into_svg()
}

/// Breaks text into lines of at most `width` pixels, at spaces and between Chinese characters.
fn wrap(text: &str, font: TextStyle, width: f64) -> Vec<String> {
    let can_precede_break = |ch: char| ch == ' ' || ch >= '\u{2E80}';
    let mut lines: Vec<String> = Vec::new();
    for word in text.split_inclusive(can_precede_break) {
        // Closing punctuation may overhang the margin, so that no line starts with it.
        let is_punctuation = word.starts_with(['，', '。', '；', '：', '？', '！', '、', '）', '”']);
        match lines.last_mut() {
            Some(line) if is_punctuation || font.width_of(line) + font.width_of(word.trim_end()) <= width => {
                line.push_str(word);
            }
            _ => lines.push(word.to_owned()),
        }
    }
    lines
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
    let right = options.width - TEXT_MARGIN;
    let left = 112.0_f64.min(right);
    let middle = top + PROGRESS_BAR_HEIGHT / 2.0;
    let length_us = timing.window.until_us.saturating_sub(timing.window.from_us).max(1);
    let fraction = (at_us - timing.window.from_us) as f64 / length_us as f64;
    let here = Point::new(left + (right - left) * fraction.min(1.0), middle);
    let time = format_millis(at_us);
    scene
        .pen(Layer::Labels, HitTarget::None)
        .identify(Identity::EXACT)
        .line(Point::new(0.0, top), Point::new(options.width, top), style)
        .line(Point::new(left, middle), Point::new(right, middle), Style::stroke(ColorToken::Rule, 2.0))
        .line(Point::new(left, middle), here, Style::stroke(ColorToken::Accent, 2.0))
        .text(
            Point::new(TEXT_MARGIN, top + 16.0),
            time,
            TextStyle::sans(12.0).bold(),
            Style::fill(ColorToken::Ink),
        );
    scene
}

/// An SVG element and the range of frames in which it is visible.
struct AnimatedElement {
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
    elements: Vec<AnimatedElement>,
    heads: VecMap<Layer, usize>,
    /// The elements of the latest frame, by layer.
    latest: VecMap<Layer, Vec<usize>>,
    /// The opening tag and the background.
    header: Option<SvgParts>,
    /// The total duration, in frames.
    frames: u32,
    frame_ms: u32,
    bytes: usize,
    motion: Motion,
}

impl MergedFrames {
    /// Adds the true frame at `position` for the given number of frames, during which movements continue.
    fn add_scene(
        &mut self,
        scene: &Scene,
        position: CursorPosition,
        mut frames: u32,
        theme: Theme,
        options: &RenderOptions,
    ) -> Result<(), AnimationError> {
        while frames > 0 {
            let picture = self.motion.advance(scene, position, Some(u64::from(self.frame_ms) * 1_000));
            let shown = if self.motion.is_moving() { 1 } else { frames };
            self.add_picture(&picture, shown, theme, options)?;
            frames -= shown;
        }
        Ok(())
    }

    fn add_picture(
        &mut self,
        scene: &Scene,
        frames: u32,
        theme: Theme,
        options: &RenderOptions,
    ) -> Result<(), AnimationError> {
        let mut parts = svg_parts(scene, theme, &svg_options(options.lang));
        self.add_frame(frames, std::mem::take(&mut parts.marks));
        // Only frames that use the hatch pattern define it, so the longest header serves all frames.
        if self.header.as_ref().is_none_or(|known| known.header.len() < parts.header.len()) {
            self.header = Some(parts);
        }
        // Fail early: the writer cannot compact the markup by a factor of 8, so the file would be too large.
        if self.bytes > 8 * MAX_ANIMATION_BYTES { Err(AnimationError::TooLarge) } else { Ok(()) }
    }

    fn into_svg(self) -> Result<String, AnimationError> {
        let svg = self
            .header
            .as_ref()
            .map(|header| writer::write(header, self.in_order(), self.frames, self.frame_ms));
        svg.filter(|svg| svg.len() <= MAX_ANIMATION_BYTES).ok_or(AnimationError::TooLarge)
    }

    /// Adds marks for the given number of frames, reusing the elements that appear in the same order in the
    /// previous frame.
    fn add_frame(&mut self, frames: u32, marks: Vec<(Layer, String)>) {
        let frame_index = self.frames;
        self.frames += frames;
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
            self.elements[element].end = self.frames;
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
        self.elements.push(AnimatedElement { text, first: frame_index, end: self.frames, next });
        number
    }

    /// Iterates over all elements in paint order.
    fn in_order(&self) -> impl Iterator<Item = &AnimatedElement> {
        Layer::ALL.into_iter().flat_map(|layer| {
            let lowest = self.heads.get(&layer).map(|&head| &self.elements[head]);
            std::iter::successors(lowest, |element| element.next.map(|next| &self.elements[next]))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn merge(frames: &[&[&str]]) -> (Vec<(String, u32, u32)>, MergedFrames) {
        let mut merged = MergedFrames::default();
        for marks in frames {
            merged.add_frame(1, marks.iter().map(|&mark| (Layer::Nodes, mark.to_owned())).collect());
        }
        let elements = merged.in_order().map(|it| (it.text.clone(), it.first, it.end)).collect();
        (elements, merged)
    }

    #[test]
    fn captions_wrap_in_both_scripts() {
        let font = TextStyle::sans(16.0);
        assert_eq!(wrap("one two three", font, font.width_of("one two ")), ["one two ", "three"]);
        assert_eq!(wrap("一二，三四五", font, font.width_of("一二") + 1.0), ["一二，", "三四", "五"]);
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
