//! Exports a run or lesson as an animation. One [`Timeline`] supplies the pictures of every format.
//!
//! The SVG is a single file animated with CSS, in which elements shared by consecutive frames are written once. With
//! reduced motion or without CSS animations, only the first frame is shown. For a GIF or a video, the caller turns the
//! pictures into pixels.

mod gif_encoder;
mod puzzle;
mod timeline;
mod writer;

use std::ops::RangeInclusive;

use faultscope_core::collections::VecMap;
use faultscope_framework::render::spacetime::TimeWindow;
use faultscope_framework::run::session::Session;
use faultscope_lab::Lab;
use faultscope_lab::appearance::RenderOptions;
use faultscope_lab::i18n::{Lang, fill};
use faultscope_lesson::{Lesson, LessonError};
use faultscope_scene::{Layer, SvgParts, Theme, svg_parts};
use futures_lite::future::{block_on, yield_now};
pub use gif_encoder::{GIF_FRAME_MS, GifEncoder};
pub use puzzle::{puzzle_animation, puzzle_still};
pub use timeline::{Picture, Timeline};

use super::svg_options;
use crate::strings;

/// The maximum number of frames.
pub const MAX_ANIMATION_FRAMES: u32 = 240;
/// The maximum file size, in bytes.
pub const MAX_ANIMATION_BYTES: usize = 4 * 1024 * 1024;
/// The default width and height of the diagram in a GIF or video, in pixels.
pub const ENCODED_DIAGRAM_SIZE: (u32, u32) = (800, 520);

/// The frame durations to try until the file is small enough, in milliseconds: 12, 6 and 3 frames per second.
const FRAME_DURATIONS_MS: [u32; 3] = [83, 166, 333];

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
    /// Every sentence of the lesson needs a control.
    Empty,
    /// The encoder of a GIF or video failed, for the given reason.
    Encoding(String),
    /// The lesson cannot be played.
    Lesson(#[from] LessonError),
}

impl AnimationError {
    /// Returns a localised message that suggests a remedy.
    pub fn message(&self, lang: Lang) -> String {
        match self {
            Self::TooLarge => fill!(strings::ANIMATION_TOO_LARGE, lang, limit = MAX_ANIMATION_BYTES >> 20),
            Self::Empty => strings::ANIMATION_EMPTY.get(lang).to_owned(),
            Self::Encoding(reason) => fill!(strings::ANIMATION_NOT_ENCODED, lang, reason),
            Self::Lesson(error) => error.message(lang),
        }
    }
}

/// Renders a time window as a looping SVG animation, [paced](faultscope_framework::run::pacing) by what happens in it.
///
/// # Errors
/// Returns [`AnimationError::TooLarge`] if the file would exceed [`MAX_ANIMATION_BYTES`].
pub fn animation(
    session: &Session,
    timing: &AnimationOptions,
    options: &RenderOptions,
    theme: Theme,
    site_url: Option<&str>,
) -> Result<String, AnimationError> {
    block_on(animation_async(session, timing, options, theme, site_url))
}

/// Like [`animation()`], but yields between pictures.
///
/// # Errors
/// See [`animation()`].
pub async fn animation_async(
    session: &Session,
    timing: &AnimationOptions,
    options: &RenderOptions,
    theme: Theme,
    site_url: Option<&str>,
) -> Result<String, AnimationError> {
    let render = async |frame_ms| {
        let timeline = Timeline::of_run_async(session, timing, options, frame_ms, site_url).await;
        write_svg(timeline, theme, options.lang).await
    };
    match timing.frames {
        Some(_) => render(FRAME_DURATIONS_MS[0]).await,
        None => at_highest_frame_rate(render).await,
    }
}

/// Calls `render` with ever longer frames, in milliseconds, until the file is small enough.
async fn at_highest_frame_rate(
    render: impl AsyncFn(u32) -> Result<String, AnimationError>,
) -> Result<String, AnimationError> {
    for frame_ms in FRAME_DURATIONS_MS {
        match render(frame_ms).await {
            Err(AnimationError::TooLarge) => {}
            attempt => return attempt,
        }
    }
    Err(AnimationError::TooLarge)
}

/// Renders a lesson as a looping SVG animation, as planned by [`Timeline::of_lesson`].
///
/// # Errors
/// Returns [`AnimationError`] if a step fails or the file would be too large.
pub fn lesson_animation(
    lab: &'static Lab,
    lesson: &Lesson,
    steps: &RangeInclusive<usize>,
    options: &RenderOptions,
    theme: Theme,
    site_url: Option<&str>,
) -> Result<String, AnimationError> {
    block_on(lesson_animation_async(lab, lesson, steps, options, theme, site_url))
}

/// Like [`lesson_animation()`], but yields between pictures.
///
/// # Errors
/// See [`lesson_animation()`].
pub async fn lesson_animation_async(
    lab: &'static Lab,
    lesson: &Lesson,
    steps: &RangeInclusive<usize>,
    options: &RenderOptions,
    theme: Theme,
    site_url: Option<&str>,
) -> Result<String, AnimationError> {
    at_highest_frame_rate(async |frame_ms| {
        let timeline = Timeline::of_lesson_async(lab, lesson, steps, options, frame_ms, site_url).await?;
        write_svg(timeline, theme, options.lang).await
    })
    .await
}

async fn write_svg(timeline: Timeline, theme: Theme, lang: Lang) -> Result<String, AnimationError> {
    let mut merged = MergedFrames { frame_ms: timeline.frame_ms(), ..MergedFrames::default() };
    yield_now().await;
    for picture in timeline {
        yield_now().await;
        merged.add_picture(&picture, theme, lang)?;
        yield_now().await;
    }
    merged.into_svg().await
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
}

impl MergedFrames {
    fn add_picture(&mut self, picture: &Picture, theme: Theme, lang: Lang) -> Result<(), AnimationError> {
        let mut parts = svg_parts(&picture.scene, theme, &svg_options(lang));
        self.add_frame(picture.frames, std::mem::take(&mut parts.marks));
        // Only frames that use the hatch pattern define it, so the longest header serves all frames.
        if self.header.as_ref().is_none_or(|known| known.header.len() < parts.header.len()) {
            self.header = Some(parts);
        }
        // Fail early: the writer cannot compact the markup by a factor of 8, so the file would be too large.
        if self.bytes > 8 * MAX_ANIMATION_BYTES { Err(AnimationError::TooLarge) } else { Ok(()) }
    }

    async fn into_svg(self) -> Result<String, AnimationError> {
        let header = self.header.as_ref().ok_or(AnimationError::TooLarge)?;
        let svg = writer::write(header, self.in_order(), self.frames, self.frame_ms).await;
        if svg.len() <= MAX_ANIMATION_BYTES { Ok(svg) } else { Err(AnimationError::TooLarge) }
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
