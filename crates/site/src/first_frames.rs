//! Renders the frames that the site shows until its WebAssembly module has loaded.
//!
//! Each line of the output holds a file's path, a space and its content. A frame is `NAME.SIZE.LANGUAGE.svg`, and
//! uses the page's CSS variables as colours, so that it fits both themes. `static/js/first-frame.js` derives the path from a
//! link:
//!
//! | Name | Frame |
//! |---|---|
//! | `LAB/default` | The start of the default variant with default settings |
//! | `LAB/opening` | The moment from which the lab's opening scenario plays |
//! | `LAB/opening.reduced-motion` | The same moment, paused |
//! | `LAB/lessons/ID` | The start of the transition to the lesson's first step |
//! | `LAB/lessons/ID.reduced-motion` | The end of that transition, which reduced motion skips |
//!
//! `LAB/lessons/ID.json` is a lesson bundle with only that lesson, which the app then needs before it can paint.
//!
//! `embeds/LAB/opening` and `embeds/LAB/lessons/ID` are the same moments for `<fault-scope>`; see [`embed`].
//! A puzzle has only the latter.

mod embed;

use anyhow::{Context, Result};
use faultscope_core::NodeId;
use faultscope_framework::render::diagram;
use faultscope_framework::run::opening;
use faultscope_framework::run::playback::{Playback, PlaybackTarget};
use faultscope_framework::run::session::Session;
use faultscope_lab::appearance::{RenderOptions, ScreenClass};
use faultscope_lab::i18n::Lang;
use faultscope_lab::{Lab, LessonSource};
use faultscope_lesson::lesson::progress::LessonProgress;
use faultscope_lesson::puzzle::Puzzle;
use faultscope_scene::{HitTarget, SvgOptions, Theme, svg};
use faultscope_sim::RunSpec;
use faultscope_site_shared::paths::{EMBED_FRAMES_FOLDER, FRAMES_FOLDER, lab_folder};
use rayon::prelude::*;
use serde_json::{Value, json};

use crate::pictures::shorten;
use crate::strings;

/// A name, and a width and height in CSS pixels.
type NamedSize = (&'static str, f64, f64);

/// The size of a diagram on a phone, and beside the text of an embedded lesson.
const NARROW_SIZE: NamedSize = ("narrow", 390.0, 450.0);
/// The sizes of a lab page's diagram on a laptop and on a phone.
const DIAGRAM_SIZES: [NamedSize; 2] = [("wide", 870.0, 600.0), NARROW_SIZE];
/// The same beside or above the list of lessons.
const LIST_SIZES: [NamedSize; 2] = [DIAGRAM_SIZES[0], ("narrow", 390.0, 320.0)];
/// The sizes of an embedded run's diagram in a column of 700 pixels and on a phone.
const EMBED_SIZES: [NamedSize; 2] = [("wide", 698.0, 466.0), NARROW_SIZE];

/// A diagram in one size and language.
struct Frame {
    /// The file's path within the frames' directory, such as `raft/opening.wide.en.svg`.
    path: String,
    size: NamedSize,
    lang: Lang,
    markup: String,
}

impl Frame {
    /// Returns the frame's line of the output.
    fn line(&self) -> String {
        format!("{FRAMES_FOLDER}/{} {}\n", self.path, self.markup)
    }

    /// Returns the line of the frame's copy for embeds.
    fn embed_line(&self, metadata: Option<Value>) -> String {
        format!("{EMBED_FRAMES_FOLDER}/{} {}\n", self.path, embed::standalone(&self.markup, metadata))
    }
}

/// Returns a line for each frame of a lab and of its lessons.
pub(crate) fn render(lab: &'static Lab) -> Result<String> {
    let default = RunSpec::new(lab.id, lab.variants[0].info().id).to_string();
    let mut session = faultscope_catalogue::open_at_start(&default)?;
    session.prepare_for_display();
    session.continue_loading(u64::MAX);
    let paused = RenderOptions { is_paused: true, ..RenderOptions::default() };
    let mut frames = render_diagram("default", LIST_SIZES, &session, &paused, &[]);
    let mut session = faultscope_catalogue::open(lab.opening)?;
    opening::seek_start(&mut session);
    let playing = RenderOptions::default();
    frames.extend(render_diagram("opening", LIST_SIZES, &session, &playing, &[]));
    frames.extend(render_diagram("opening.reduced-motion", LIST_SIZES, &session, &paused, &[]));
    let mut lines: String = frames.iter().map(Frame::line).collect();
    let embedded = render_diagram("opening", EMBED_SIZES, &session, &playing, &[]);
    lines.extend(embedded.iter().map(|frame| frame.embed_line(None)));
    // An embed may still name a retired item.
    for source in lab.puzzles.iter().chain(lab.retired.puzzles) {
        let puzzle = Puzzle::open(lab, source.text)
            .with_context(|| format!("{}/puzzles/{}.lesson", lab_folder(lab.id), source.id))?;
        let options =
            RenderOptions { is_step_by_step: true, class: ScreenClass::Phone, ..RenderOptions::default() };
        for frame in
            render_languages(&format!("lessons/{}", source.id), NARROW_SIZE, &puzzle.start(), &options, &[])
        {
            let [title, sentence] = [&puzzle.title, &puzzle.introduction].map(|text| text.get(frame.lang));
            lines +=
                &frame.embed_line(Some(json!({ "title": title, "sentence": sentence, "isPuzzle": true })));
        }
    }
    let lessons = lab.lessons.par_iter().chain(lab.retired.lessons).map(|lesson| lesson_frames(lab, lesson));
    Ok(lines + &lessons.collect::<Result<String>>()?)
}

fn lesson_frames(lab: &'static Lab, source: &LessonSource) -> Result<String> {
    let (mut session, lesson, transition) = LessonProgress::begin(lab, source.text)
        .with_context(|| format!("{}/lessons/{}.lesson", lab_folder(lab.id), source.id))?;
    let render = |name: &str, session: &Session, is_paused| {
        let options = RenderOptions {
            is_paused,
            masked_parts: lesson.masked_parts(),
            masked_nodes: lesson.masked_nodes(),
            exercise_verbs: lesson.exercise_verbs(),
            is_dashboard: lesson.is_diagram_hidden(),
            ..RenderOptions::default()
        };
        let outlined = if options.is_dashboard { Vec::new() } else { lesson.highlighted_nodes() };
        render_diagram(name, DIAGRAM_SIZES, session, &options, &outlined)
    };
    let name = format!("lessons/{}", source.id);
    let start = render(&name, &session, false);
    let mut lines: String = start.iter().map(Frame::line).collect();
    for frame in start.iter().filter(|frame| frame.size == NARROW_SIZE) {
        let metadata = embed::lesson_metadata(source.title.get(frame.lang), &lesson, frame.lang);
        lines += &frame.embed_line(Some(metadata));
    }
    let mut playback = Playback::default();
    playback.set_target(PlaybackTarget::Transition(transition));
    playback.finish(&mut session);
    // Reduced motion shows the time of the last step.
    session.seek_step(session.step());
    lines.extend(render(&format!("{name}.reduced-motion"), &session, true).iter().map(Frame::line));
    Ok(format!("{lines}{FRAMES_FOLDER}/{}/{name}.json {}\n", lab.id, json!({ source.id: source.text })))
}

/// Renders a lab page's diagram in each size and language.
fn render_diagram(
    name: &str,
    sizes: [NamedSize; 2],
    session: &Session,
    options: &RenderOptions,
    outlined: &[NodeId],
) -> Vec<Frame> {
    let render = |size @ (_, width, height): NamedSize| {
        let options = RenderOptions { class: ScreenClass::from_size(width, height), ..options.clone() };
        render_languages(name, size, session, &options, outlined)
    };
    sizes.into_iter().flat_map(render).collect()
}

/// Renders the diagram at the cursor in each language.
fn render_languages(
    name: &str,
    size @ (size_name, width, height): NamedSize,
    session: &Session,
    options: &RenderOptions,
    outlined: &[NodeId],
) -> Vec<Frame> {
    let lab = session.lab();
    let render = |lang: Lang| {
        let options = RenderOptions { width, height, lang, now_us: session.now_us(), ..options.clone() };
        let mut scene = if options.is_step_by_step {
            faultscope_export::puzzle_still(session, None, &options)
        } else {
            diagram::render(session, &options)
        };
        for node in outlined {
            diagram::outline(&mut scene, HitTarget::Node(node.code()));
        }
        scene.label = strings::FIRST_FRAME_LABEL.fill(lang, &[("label", lab.title.get(lang))]);
        scene.marks_mut().for_each(shorten);
        let options =
            SvgOptions { background: None, use_css_variables: true, id_prefix: lab.id, language: lang.tag() };
        let markup = svg(&scene, Theme::default(), &options).replace('\n', "");
        Frame { path: format!("{}/{name}.{size_name}.{}.svg", lab.id, lang.tag()), size, lang, markup }
    };
    Lang::ALL.map(render).into()
}
