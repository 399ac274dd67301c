//! The export formats of a run or lesson, and their content.

use std::io;

use faultscope_export::{AnimationOptions, Timeline};
use faultscope_framework::render::spacetime;
use faultscope_framework::render::spacetime::TimeWindow;
use faultscope_framework::run::session::Session;
use faultscope_framework::run::step_range::StepRange;
use faultscope_lab::appearance::{RenderOptions, ScreenClass};
use faultscope_lab::i18n::{Lang, LocalizedText};
use faultscope_lesson::Lesson;
use faultscope_scene::Theme;

use crate::strings;

/// The width and height of an exported diagram, in pixels.
const DIAGRAM_SIZE: (f64, f64) = (760.0, 520.0);

/// The width of an exported space-time diagram, in pixels.
const SPACETIME_WIDTH: f64 = 1104.0;

/// The duration of a video's frames, in milliseconds: 25 frames per second.
const VIDEO_FRAME_MS: u32 = 40;

/// A downloadable format.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ExportFormat {
    /// The run file.
    Run,
    /// The diagram at the cursor, as SVG.
    Svg,
    /// The diagram at the cursor, as PNG.
    Png,
    /// The space-time diagram of the time window.
    Spacetime,
    /// The time window as an animated SVG.
    Animation,
    /// The steps, as JSON lines.
    Events,
    /// The node states, as JSON lines.
    States,
    /// The clients' operations, as JSON lines.
    History,
    /// A log for ShiViz.
    Shiviz,
    /// A Mermaid sequence diagram of the time window.
    Mermaid,
}

impl ExportFormat {
    /// The pictures and the animation, in display order.
    pub const MAIN: [Self; 3] = [Self::Png, Self::Svg, Self::Animation];

    /// The formats that are folded at first, in display order.
    pub const FOLDED: [Self; 7] =
        [Self::Spacetime, Self::Mermaid, Self::Run, Self::Events, Self::States, Self::History, Self::Shiviz];

    /// Returns the file name suffix, extension and media type.
    pub const fn file_info(self) -> (&'static str, &'static str, &'static str) {
        match self {
            Self::Run => ("run", "run", "text/plain"),
            Self::Svg => ("picture", "svg", "image/svg+xml"),
            Self::Png => ("picture-2x", "png", "image/png"),
            Self::Spacetime => ("spacetime", "svg", "image/svg+xml"),
            Self::Animation => ("animation", "svg", "image/svg+xml"),
            Self::Events => ("events", "jsonl", "application/x-ndjson"),
            Self::States => ("states", "jsonl", "application/x-ndjson"),
            Self::History => ("history", "jsonl", "application/x-ndjson"),
            Self::Shiviz => ("shiviz", "log", "text/plain"),
            Self::Mermaid => ("sequence", "mmd", "text/plain"),
        }
    }

    /// Returns the title and help text.
    pub const fn labels(self) -> (LocalizedText, LocalizedText) {
        match self {
            Self::Run => (strings::FILE_RUN, strings::FILE_RUN_HELP),
            Self::Svg => (strings::FILE_PICTURE, strings::FILE_PICTURE_HELP),
            Self::Png => (strings::FILE_PNG, strings::FILE_PNG_HELP),
            Self::Spacetime => (strings::FILE_SPACETIME, strings::FILE_SPACETIME_HELP),
            Self::Animation => (strings::FILE_ANIMATION, strings::FILE_ANIMATION_HELP),
            Self::Events => (strings::FILE_EVENTS, strings::FILE_EVENTS_HELP),
            Self::States => (strings::FILE_STATES, strings::FILE_STATES_HELP),
            Self::History => (strings::FILE_HISTORY, strings::FILE_HISTORY_HELP),
            Self::Shiviz => (strings::FILE_SHIVIZ, strings::FILE_SHIVIZ_HELP),
            Self::Mermaid => (strings::FILE_MERMAID, strings::FILE_MERMAID_HELP),
        }
    }

    /// Returns a file name such as `raft-basic-s42-events.jsonl`.
    pub fn file_name(self, session: &Session) -> String {
        let (suffix, extension, _) = self.file_info();
        let lab = session.lab().id;
        let variant = session.variant().info().id;
        format!("{lab}-{variant}-s{}-{suffix}.{extension}", session.seed())
    }
}

/// A downloadable format of a lesson.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LessonFormat {
    /// The lesson file.
    Source,
    /// An animated SVG with captions.
    Animation,
}

impl LessonFormat {
    /// Returns the end of the file name, and the media type.
    pub const fn file_info(self) -> (&'static str, &'static str) {
        match self {
            Self::Source => (".lesson", "text/plain"),
            Self::Animation => (".svg", "image/svg+xml"),
        }
    }

    /// Returns the text of the button.
    pub const fn label(self) -> LocalizedText {
        match self {
            Self::Source => strings::FILE_LESSON,
            Self::Animation => strings::FILE_LESSON_ANIMATION,
        }
    }

    /// Returns a file name such as `ring-hash-ring.svg`.
    pub fn file_name(self, lesson: &Lesson) -> String {
        format!("{}-{}{}", lesson.run.lab, lesson.id, self.file_info().0)
    }
}

/// Generates [`LessonFormat::Animation`], or returns a localised error. It yields between steps.
pub async fn lesson_svg(
    lesson: &Lesson,
    lang: Lang,
    theme: Theme,
    site_url: Option<&str>,
) -> Result<String, String> {
    let lab = faultscope_catalogue::lab_of(&lesson.run).map_err(|error| error.message(lang))?;
    let (steps, frame) = (1..=lesson.steps.len(), diagram_frame(lang));
    let svg = faultscope_export::lesson_animation_async(lab, lesson, &steps, &frame, theme, site_url).await;
    svg.map_err(|error| error.message(lang))
}

/// A format of an animation that is encoded from pixels, which takes a while.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EncodedFormat {
    /// A looping GIF.
    Gif,
    /// MP4 or WebM, depending on the browser.
    Video,
}

impl EncodedFormat {
    /// All formats, in display order.
    pub const ALL: [Self; 2] = [Self::Gif, Self::Video];

    /// Returns the name in the page's markup.
    pub const fn id(self) -> &'static str {
        match self {
            Self::Gif => "gif",
            Self::Video => "video",
        }
    }

    /// Returns the text of the button.
    pub const fn label(self) -> LocalizedText {
        match self {
            Self::Gif => strings::FILE_GIF,
            Self::Video => strings::FILE_VIDEO,
        }
    }

    /// Returns the name of a file of `media_type`, such as `video/mp4`, that has the same animation as `svg_name`.
    pub fn file_name(svg_name: &str, media_type: &str) -> String {
        let extension = media_type.rsplit('/').next().unwrap_or_default();
        format!("{}{extension}", svg_name.strip_suffix("svg").unwrap_or(svg_name))
    }

    /// Returns the timeline of a run's time window.
    pub async fn plan_run(
        self,
        session: &Session,
        window: TimeWindow,
        lang: Lang,
        site_url: Option<&str>,
    ) -> Timeline {
        Timeline::of_run_async(
            session,
            &AnimationOptions::new(window),
            &encoded_frame(lang),
            self.frame_ms(),
            site_url,
        )
        .await
    }

    /// Returns the timeline of a lesson, or a localised error.
    pub async fn plan_lesson(
        self,
        lesson: &Lesson,
        lang: Lang,
        site_url: Option<&str>,
    ) -> Result<Timeline, String> {
        let lab = faultscope_catalogue::lab_of(&lesson.run).map_err(|error| error.message(lang))?;
        Timeline::of_lesson_async(
            lab,
            lesson,
            &(1..=lesson.steps.len()),
            &encoded_frame(lang),
            self.frame_ms(),
            site_url,
        )
        .await
        .map_err(|error| error.message(lang))
    }

    const fn frame_ms(self) -> u32 {
        match self {
            Self::Gif => faultscope_export::GIF_FRAME_MS,
            Self::Video => VIDEO_FRAME_MS,
        }
    }
}

/// An export's content, with a warning if it was truncated.
pub struct ExportOutput {
    /// The file's content.
    pub text: String,
    /// The explanation of what was left out.
    pub warning: Option<String>,
}

/// The time window, language and theme of an export.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct ExportOptions {
    /// The span that animations and diagrams over time cover.
    pub window: TimeWindow,
    /// The language of labels.
    pub lang: Lang,
    /// The colours of pictures.
    pub theme: Theme,
}

/// Generates an export, or returns a localised error. It yields between steps.
pub async fn generate(
    session: &Session,
    export: ExportFormat,
    options: ExportOptions,
    site_url: Option<&str>,
) -> Result<ExportOutput, String> {
    let ExportOptions { window, lang, theme } = options;
    let mut warning = None;
    let text = match export {
        ExportFormat::Run => faultscope_export::run_file(session),
        // The browser rasterises the PNG from the same SVG.
        ExportFormat::Svg | ExportFormat::Png => {
            let frame = RenderOptions { now_us: session.now_us(), is_paused: true, ..diagram_frame(lang) };
            faultscope_export::titled_diagram_svg(session, &frame, theme, site_url)
        }
        ExportFormat::Spacetime => spacetime_svg(session, options, site_url)?,
        ExportFormat::Animation => {
            let (timing, frame) = (AnimationOptions::new(window), diagram_frame(lang));
            let svg = faultscope_export::animation_async(session, &timing, &frame, theme, site_url).await;
            svg.map_err(|error| error.message(lang))?
        }
        ExportFormat::Events => {
            write_to_string(async |out| faultscope_export::events_async(session, session.len(), out).await)
                .await?
        }
        ExportFormat::States => {
            write_to_string(async |out| faultscope_export::states_async(session, session.len(), out).await)
                .await?
        }
        ExportFormat::History => {
            write_to_string(async |out| faultscope_export::history_async(session, session.len(), out).await)
                .await?
        }
        ExportFormat::Shiviz => {
            write_to_string(async |out| {
                faultscope_export::shiviz_async(session, session.len(), lang, out).await
            })
            .await?
        }
        ExportFormat::Mermaid => {
            write_to_string(async |out| {
                let span = StepRange::from_times(session, window.from_us, window.until_us);
                let written = faultscope_export::mermaid_async(session, span, lang, out).await?;
                warning = (written < span.last)
                    .then(|| faultscope_export::mermaid_ending(written, span.last, lang));
                Ok(())
            })
            .await?
        }
    };
    Ok(ExportOutput { text, warning })
}

/// Generates [`ExportFormat::Spacetime`], or returns a localised error. Its caller downloads no other format's code.
pub fn spacetime_svg(
    session: &Session,
    options: ExportOptions,
    site_url: Option<&str>,
) -> Result<String, String> {
    let ExportOptions { window, lang, theme } = options;
    let frame = spacetime::SpacetimeOptions {
        width: SPACETIME_WIDTH,
        lang,
        playhead_us: Some(session.now_us()),
        cone_step: None,
    };
    faultscope_export::spacetime(session, window, &frame, theme, site_url)
        .map_err(|error| error.message(lang))
}

/// Returns the size and language of an exported diagram.
fn diagram_frame(lang: Lang) -> RenderOptions {
    let (width, height) = DIAGRAM_SIZE;
    RenderOptions { width, height, class: ScreenClass::Desktop, lang, ..RenderOptions::default() }
}

/// Returns the size and language of the diagram in a GIF or video.
fn encoded_frame(lang: Lang) -> RenderOptions {
    let (width, height) = faultscope_export::ENCODED_DIAGRAM_SIZE;
    RenderOptions { width: f64::from(width), height: f64::from(height), ..diagram_frame(lang) }
}

/// Collects a writer's output in a string. Only invalid UTF-8 should make this fail.
async fn write_to_string(write: impl AsyncFnOnce(&mut Vec<u8>) -> io::Result<()>) -> Result<String, String> {
    let mut bytes = Vec::new();
    write(&mut bytes).await.map_err(|error| error.to_string())?;
    String::from_utf8(bytes).map_err(|error| error.to_string())
}

/// Parses two times in milliseconds. Returns `None` unless both are valid and increasing.
pub fn parse_window(from_ms: &str, until_ms: &str) -> Option<TimeWindow> {
    let micros = |text: &str| -> Option<u64> {
        let ms: f64 = text.trim().parse().ok()?;
        ((0.0..=1e12).contains(&ms)).then_some((ms * 1000.0).round() as u64)
    };
    let from_us = micros(from_ms)?;
    let until_us = micros(until_ms)?;
    (from_us < until_us).then_some(TimeWindow { from_us, until_us })
}

#[cfg(test)]
mod tests {
    use faultscope_catalogue::LABS;
    use faultscope_lab::units::format_scaled;

    use super::*;

    #[test]
    fn window_requires_valid_increasing_times() {
        assert_eq!(parse_window("0", "1.5"), Some(TimeWindow { from_us: 0, until_us: 1_500 }));
        assert_eq!(parse_window(" 12 ", "13"), Some(TimeWindow { from_us: 12_000, until_us: 13_000 }));
        for (from, until) in
            [("", "1"), ("2", "1"), ("1", "1"), ("-1", "3"), ("x", "3"), ("0", "1e300"), ("NaN", "4")]
        {
            assert_eq!(parse_window(from, until), None, "{from} to {until}");
        }
        assert_eq!(
            parse_window(&format_scaled(153_200, 3), &format_scaled(400_000, 3)).map(|window| window.from_us),
            Some(153_200)
        );
    }

    #[test]
    #[ignore = "slow"]
    fn every_lab_exports_in_every_format() {
        for lab in LABS {
            let text = format!("{}:{};r1;s7;t40", lab.id, lab.variants[0].info().id);
            let session = faultscope_catalogue::open(&text).unwrap();
            let window = TimeWindow::around_cursor(&session);
            for export in ExportFormat::MAIN.into_iter().chain(ExportFormat::FOLDED) {
                let output = futures_lite::future::block_on(generate(
                    &session,
                    export,
                    ExportOptions { window, lang: Lang::En, theme: Theme::Light },
                    Some("https://a.org/"),
                ))
                .unwrap_or_else(|error| panic!("{} {export:?}: {error}", lab.id));
                let start = match export {
                    ExportFormat::Run => text.as_str(),
                    ExportFormat::Svg
                    | ExportFormat::Png
                    | ExportFormat::Spacetime
                    | ExportFormat::Animation => "<svg ",
                    ExportFormat::Events | ExportFormat::States => "{",
                    ExportFormat::History => "",
                    ExportFormat::Shiviz => faultscope_export::SHIVIZ_EXPRESSION,
                    ExportFormat::Mermaid => "sequenceDiagram\n",
                };
                assert!(output.text.starts_with(start), "{} {export:?}", lab.id);
                if start == "<svg " {
                    let svg = roxmltree::Document::parse(&output.text)
                        .unwrap_or_else(|error| panic!("{} {export:?}: {error}", lab.id));
                    let labels = svg.descendants().filter(|node| node.has_tag_name("text"));
                    let texts = Vec::from_iter(labels.filter_map(|node| node.text()));
                    for start in [lab.title.get(Lang::En).to_owned(), format!("a.org/#{}:", lab.id)] {
                        assert!(
                            texts.iter().any(|text| text.starts_with(&start)),
                            "{export:?} lacks {start}"
                        );
                    }
                    let elements = svg.descendants().filter(roxmltree::Node::is_element).count();
                    assert!(elements > 20, "{} {export:?} has {elements} elements", lab.id);
                }
                assert!(export.file_name(&session).starts_with(&format!("{}-", lab.id)));
            }
        }
    }
}
