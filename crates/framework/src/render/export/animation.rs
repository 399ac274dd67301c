//! Exports the diagram as a single SVG animated with CSS.
//!
//! Each frame shows the diagram at one virtual time, and elements shared by consecutive frames are written
//! once. With reduced motion or without CSS animations, only the first frame is shown.

mod writer;

use faultscope_core::collections::VecMap;
use faultscope_scene::{
    ColorToken, HitTarget, Identity, Layer, Point, Rect, Scene, Style, SvgParts, TextStyle, Theme, svg_parts,
};

use super::{svg_options, with_assumption_note};
use crate::lab::Lab;
use crate::lab::appearance::RenderOptions;
use crate::lab::i18n::{Lang, fill};
use crate::lab::units::format_millis;
use crate::render::diagram::{self, Motion};
use crate::render::spacetime::TimeWindow;
use crate::run::lesson::{Lesson, LessonError, MAX_UNTIL_STEPS, PlayedBeat, Player};
use crate::run::pacing::{CursorTransition, FastForward, Pace};
use crate::run::session::{CursorPosition, Session};
use crate::strings;

/// The maximum number of frames.
pub const MAX_ANIMATION_FRAMES: u32 = 240;
/// The maximum file size, in bytes.
pub const MAX_ANIMATION_BYTES: usize = 4 * 1024 * 1024;
/// The height of the progress bar below the diagram, in pixels.
const PROGRESS_BAR_HEIGHT: f64 = 24.0;

/// The frame durations to try until the file is small enough, in milliseconds: 12, 6 and 3 frames per second.
const FRAME_DURATIONS_MS: [u32; 3] = [83, 166, 333];
/// The time for which the last frame of a step stays, besides any reading, in microseconds.
const STEP_END_US: u64 = 1_000_000;
/// The distance between the lines of a caption, in pixels.
const CAPTION_LINE_HEIGHT: f64 = 22.0;
/// The space left and right of text below the diagram, in pixels.
const TEXT_MARGIN: f64 = 16.0;

/// The time window and frame rate of an animation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AnimationOptions {
    /// The span of virtual time.
    pub window: TimeWindow,
    /// The number of frames, from 2 to [`MAX_ANIMATION_FRAMES`]. It does not affect the duration. By default there
    /// are twelve a second, or fewer if the file would be too large.
    pub frames: Option<u32>,
}

impl AnimationOptions {
    /// Returns the options for a window at the default frame rate.
    pub const fn new(window: TimeWindow) -> Self {
        Self { window, frames: None }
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
            Self::TooLarge => fill!(strings::ANIMATION_TOO_LARGE, lang, limit = MAX_ANIMATION_BYTES >> 20),
            Self::Lesson(error) => error.message(lang),
        }
    }
}

/// Renders a time window as a looping SVG animation, [paced](crate::run::pacing) by what happens in it.
///
/// # Errors
/// Returns [`AnimationError::TooLarge`] if the file would exceed [`MAX_ANIMATION_BYTES`].
pub fn animation(
    session: &Session,
    timing: &AnimationOptions,
    options: &RenderOptions,
    theme: Theme,
) -> Result<String, AnimationError> {
    let TimeWindow { from_us, until_us } = timing.window;
    let mut session = session.fork();
    session.advance(until_us, MAX_UNTIL_STEPS);
    let end = session.cursor_position();
    session.seek_time(from_us.min(end.now_us));
    let transition = CursorTransition::new(&session, session.cursor_position(), &[end], Pace::Normal);
    let real_ms = (transition.real_us() / 1_000) as u32;
    let mut render = |intervals: u32| {
        let intervals = intervals.clamp(1, MAX_ANIMATION_FRAMES - 1);
        let frame_ms = (real_ms / intervals).max(FRAME_DURATIONS_MS[0]);
        let mut merged = MergedFrames { frame_ms, ..MergedFrames::default() };
        for index in 0..=intervals {
            let elapsed_us = transition.real_us() * u64::from(index) / u64::from(intervals);
            transition.seek(&mut session, elapsed_us);
            let mut scene = scene_with_clock(&session, timing.window, options);
            draw_count(&mut scene, transition.fast_forward(&session, elapsed_us), options);
            merged.add_scene(&scene, session.cursor_position(), 1, theme, options)?;
        }
        merged.into_svg()
    };
    match timing.frames {
        Some(frames) => render(frames.saturating_sub(1)),
        None => at_highest_frame_rate(&mut |frame_ms| render(real_ms / frame_ms)),
    }
}

/// Calls `render` with ever longer frames, in milliseconds, until the file is small enough.
fn at_highest_frame_rate(
    render: &mut dyn FnMut(u32) -> Result<String, AnimationError>,
) -> Result<String, AnimationError> {
    let mut attempts = FRAME_DURATIONS_MS.into_iter().map(render);
    attempts
        .find(|attempt| *attempt != Err(AnimationError::TooLarge))
        .unwrap_or(Err(AnimationError::TooLarge))
}

/// Renders a lesson as a looping SVG animation, with each beat's sentence below the diagram. Questions and exercises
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
    at_highest_frame_rate(&mut |frame_ms| lesson_frames(lab, lesson, options, theme, frame_ms))
}

fn lesson_frames(
    lab: &'static Lab,
    lesson: &Lesson,
    options: &RenderOptions,
    theme: Theme,
    frame_ms: u32,
) -> Result<String, AnimationError> {
    let font = TextStyle::sans(16.0);
    let (mut session, mut player) = Player::new(lab, lesson)?;
    // The longest caption determines the height of every frame.
    let (mut captions, mut first_pass) = (Vec::new(), (session.fork(), player.clone()));
    while first_pass.1.next(&mut first_pass.0)? {
        let wrap = |beat: &PlayedBeat| font.wrap(&beat.text(options.lang), options.width - 2.0 * TEXT_MARGIN);
        captions.push(first_pass.1.beats().iter().map(wrap).collect::<Vec<_>>());
    }
    let caption_height =
        captions.iter().flatten().map(Vec::len).max().unwrap_or(0) as f64 * CAPTION_LINE_HEIGHT;
    let mut merged = MergedFrames { frame_ms, ..MergedFrames::default() };
    let frame_us = u64::from(frame_ms) * 1_000;
    for ((step_captions, step), number) in captions.iter().zip(&lesson.steps).zip(1..) {
        let mut add_frame = |session: &Session,
                             lines: &[String],
                             passage: Option<FastForward>,
                             real_us: u64| {
            let options = RenderOptions {
                now_us: session.now_us(),
                is_dashboard: step.hides_diagram,
                ..options.clone()
            };
            let scene = diagram::render(session, &options);
            let mut scene = with_assumption_note(scene, &first_pass.0, first_pass.0.now_us(), options.lang);
            draw_count(&mut scene, passage, &options);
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
            merged.add_scene(&scene, session.cursor_position(), (real_us / frame_us) as u32, theme, &options)
        };
        player.next(&mut session)?;
        let transition = player.transition(&mut session);
        let mut start_us = 0;
        let beats = player.beats().iter().zip(transition.timings()).zip(step_captions);
        for (((beat, timing), lines), count) in beats.zip(1..) {
            // The text of a step without beats is too long to wait for, so it is read during and after the event.
            let reading_us = beat.reading_us(options.lang);
            let (before_us, after_us) =
                if step.has_beats { (reading_us, timing.hold_us) } else { (0, reading_us) };
            beat.show(&mut session, beat.start);
            add_frame(&session, lines, None, before_us)?;
            for elapsed_us in (start_us..start_us + timing.play_us).step_by(frame_us as usize) {
                transition.seek(&mut session, elapsed_us);
                add_frame(&session, lines, transition.fast_forward(&session, elapsed_us), frame_us)?;
            }
            beat.show(&mut session, beat.end);
            add_frame(
                &session,
                lines,
                None,
                after_us + if count == step_captions.len() { STEP_END_US } else { 0 },
            )?;
            start_us += timing.play_us + timing.hold_us;
        }
    }
    merged.into_svg()
}

/// Draws the count of an accelerated repetition at the bottom of the diagram.
fn draw_count(scene: &mut Scene, passage: Option<FastForward>, options: &RenderOptions) {
    let Some(label) = passage.and_then(FastForward::count_label) else { return };
    let (font, center) =
        (TextStyle::sans(13.0).bold(), Point::new(options.width / 2.0, options.height - 18.0));
    scene
        .pen(Layer::Selection, HitTarget::None)
        .identify(Identity::EXACT)
        .rect(
            Rect::from_center(center, font.width_of(&label) + 24.0, 24.0),
            12.0,
            Style::fill(ColorToken::Ink),
        )
        .text(center + Point::new(0.0, 4.5), label, font.middle(), Style::fill(ColorToken::Sheet));
}

/// Renders the diagram at the cursor above a time label and progress bar.
fn scene_with_clock(session: &Session, window: TimeWindow, options: &RenderOptions) -> Scene {
    let at_us = session.now_us();
    let options = RenderOptions { now_us: at_us, is_paused: false, ..options.clone() };
    let scene = diagram::render(session, &options);
    let mut scene = with_assumption_note(scene, session, window.until_us, options.lang);
    let top = scene.height;
    scene.height += PROGRESS_BAR_HEIGHT;
    let style = Style::stroke(ColorToken::Hair, 1.0);
    let right = options.width - TEXT_MARGIN;
    let left = 112.0_f64.min(right);
    let middle = top + PROGRESS_BAR_HEIGHT / 2.0;
    let length_us = window.until_us.saturating_sub(window.from_us).max(1);
    let fraction = at_us.saturating_sub(window.from_us) as f64 / length_us as f64;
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
