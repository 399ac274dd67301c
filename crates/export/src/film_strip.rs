//! Exports a lesson, or one of its steps, as a contact sheet, for judging its beats and movement on paper.

use faultscope_framework::render::diagram;
use faultscope_framework::render::diagram::Motion;
use faultscope_framework::run::playback::{Playback, PlaybackTarget};
use faultscope_framework::run::session::Session;
use faultscope_lab::Lab;
use faultscope_lab::appearance::RenderOptions;
use faultscope_lab::i18n::Lang;
use faultscope_lab::units::format_millis;
use faultscope_lesson::{Lesson, LessonError, Player};
use faultscope_scene::{ColorToken, HitTarget, Layer, Point, Scene, Style, TextStyle, Theme, svg};

use super::svg_options;

/// The real time between two computed frames, in microseconds.
const FRAME_US: u64 = 50_000;
/// The number of computed frames for each printed one, which gives five a second.
const FRAMES_PER_PICTURE: u64 = 4;
/// The number of pictures in a row of a step's strip.
const STEP_COLUMNS: usize = 5;
/// The number of pictures in a row of a lesson's strip, which has two for each beat.
const LESSON_COLUMNS: usize = 4;
const HEADING_FONT: TextStyle = TextStyle::sans(22.0).bold();
/// The height of a line of a heading, in pixels.
const LINE_HEIGHT: f64 = 28.0;
/// The space around a heading, in pixels.
const MARGIN: f64 = 8.0;

/// The lines of a heading, and the picture below them.
type Picture = (Vec<String>, Scene);

/// Plays the step that `player` has just entered, as the page does, and returns an SVG of five pictures for each
/// second of real time. Each is headed by its real and virtual time, and by any sentence that appears then. A picture
/// equal to the one before is left out. The step's question, if any, is unanswered.
pub fn film_strip(session: &mut Session, player: &Player, options: &RenderOptions, theme: Theme) -> String {
    let mut playback = Playback::default();
    playback.set_target(PlaybackTarget::Transition(player.transition(session)));
    let (mut motion, mut pictures, mut captioned) = (Motion::default(), Vec::<Picture>::new(), None);
    for frame in 0.. {
        let scene = lesson_still(session, player, options);
        motion.emphasize(playback.emphasis(session));
        let picture = motion.advance(&scene, session.cursor_position(), Some(FRAME_US));
        let is_last = !playback.is_moving() && !motion.is_moving();
        let is_due = is_last || frame % FRAMES_PER_PICTURE == 0;
        let index = if playback.is_moving() {
            playback.told_beats().and_then(|told| told.checked_sub(1))
        } else {
            captioned.map(|_| player.beats().len() - 1)
        };
        let beat = index.filter(|_| index != captioned).and_then(|index| player.beats().get(index));
        if is_due && (beat.is_some() || pictures.last().is_none_or(|(_, last)| *last != *picture)) {
            let tenths = frame * FRAME_US / 100_000;
            let mut heading =
                format!("{}.{} s · {}", tenths / 10, tenths % 10, format_millis(session.now_us()));
            heading.extend(beat.map(|beat| format!(" · {}", beat.text(options.lang))));
            pictures.push((HEADING_FONT.wrap(&heading, options.width - 2.0 * MARGIN), picture.into_owned()));
            captioned = index;
        }
        if is_last {
            break;
        }
        playback.advance_by(session, FRAME_US, 0);
    }
    sheet(pictures, STEP_COLUMNS, player.narration(options.lang), options.lang, theme)
}

/// Returns an SVG with each beat's sentence above the frames in the middle and at the end of its event, or above its
/// only frame. A question adds the frame in which it is asked.
///
/// # Errors
/// Returns [`LessonError`] if a step fails.
pub fn lesson_film_strip(
    lab: &'static Lab,
    lesson: &Lesson,
    options: &RenderOptions,
    theme: Theme,
) -> Result<String, LessonError> {
    let (mut session, mut player) = Player::new(lab, lesson)?;
    let (lang, title, mut pictures) = (options.lang, player.narration(options.lang), Vec::new());
    let mut add = |heading: String, first: Scene, second: Option<Scene>| {
        let blank = Scene::new(options.width, options.height, "");
        let lines = HEADING_FONT.wrap(&heading, 2.0 * (options.width - MARGIN));
        pictures.extend([(lines, first), (Vec::new(), second.unwrap_or(blank))]);
    };
    for number in 1..=lesson.steps.len() {
        player.next(&mut session)?;
        let (transition, mut start_us) = (player.transition(&mut session), 0);
        for ((beat, timing), count) in player.beats().iter().zip(transition.timings()).zip(1..) {
            let heading = format!("{number}.{count} {}", beat.text(lang));
            beat.show(&mut session, beat.end);
            let end = lesson_still(&session, &player, options);
            if timing.play_us == 0 {
                add(heading, end, None);
            } else {
                transition.seek(&mut session, start_us + timing.play_us / 2);
                add(heading, lesson_still(&session, &player, options), Some(end));
            }
            start_us += timing.play_us + timing.hold_us;
        }
        if let Some(question) = player.question() {
            player.restore(&mut session)?;
            let heading = format!("{number}.? {}", player.interpolate(&question.text, lang));
            add(heading, lesson_still(&session, &player, options), None);
        }
    }
    Ok(sheet(pictures, LESSON_COLUMNS, title, lang, theme))
}

/// Renders the diagram at the cursor, before the step's question has been answered.
pub fn lesson_still(session: &Session, player: &Player, options: &RenderOptions) -> Scene {
    let options = RenderOptions {
        now_us: session.now_us(),
        is_paused: false,
        masked_nodes: if player.question().is_some() { player.masked_nodes() } else { Vec::new() },
        masked_parts: player.masked_parts(),
        exercise_verbs: player.exercise_verbs(),
        is_dashboard: player.step().is_some_and(|step| step.hides_diagram),
        ..options.clone()
    };
    diagram::render(session, &options)
}

/// Lays out pictures of one size in rows.
fn sheet(mut pictures: Vec<Picture>, columns: usize, label: String, lang: Lang, theme: Theme) -> String {
    let mut sheet = Scene::new(0.0, 0.0, label);
    for row in pictures.chunks_mut(columns) {
        let line_count = row.iter().map(|(lines, _)| lines.len()).max().unwrap_or(0);
        let mut corner = Point::new(0.0, sheet.height + line_count as f64 * LINE_HEIGHT + MARGIN);
        for (lines, picture) in row {
            let (frame, is_blank) = (picture.viewport(), picture.is_empty());
            let mut pen = picture.pen(Layer::Labels, HitTarget::None);
            if !is_blank {
                pen.rect(frame, 0.0, Style::stroke(ColorToken::Rule, 1.0));
            }
            for (line, above) in lines.drain(..).rev().zip(0_u32..) {
                let at = Point::new(MARGIN, -MARGIN - f64::from(above) * LINE_HEIGHT);
                pen.text(at, line, HEADING_FONT, Style::fill(ColorToken::Ink));
            }
            for mark in picture.marks_mut() {
                mark.transform(1.0, corner);
                sheet.push(mark.clone());
            }
            corner.x += frame.width;
            sheet.width = sheet.width.max(corner.x);
            sheet.height = corner.y + frame.height;
        }
    }
    svg(&sheet, theme, &svg_options(lang))
}
