//! Exports one step of a lesson as a contact sheet, for judging its pace and movement on paper.

use faultscope_scene::{ColorToken, HitTarget, Layer, Point, Scene, Style, TextStyle, Theme, svg};

use super::svg_options;
use crate::lab::appearance::RenderOptions;
use crate::lab::units::format_millis;
use crate::render::diagram::{self, Motion};
use crate::run::lesson::Player;
use crate::run::playback::{Playback, PlaybackTarget};
use crate::run::session::Session;

/// The real time between two computed frames, in microseconds.
const FRAME_US: u64 = 50_000;
/// The number of computed frames for each printed one, which gives five a second.
const FRAMES_PER_PICTURE: u64 = 4;
/// The number of pictures in a row.
const COLUMNS: usize = 5;
/// The height of the line above each picture, in pixels.
const HEADING_HEIGHT: f64 = 32.0;

/// Plays the step that `player` has just entered, as the page does, and returns an SVG of five pictures for each
/// second of real time. Each is headed by its real and virtual time. A picture equal to the one before is left out.
/// The step's question, if any, is unanswered.
pub fn film_strip(session: &mut Session, player: &Player, options: &RenderOptions, theme: Theme) -> String {
    let mut playback = Playback::default();
    playback.set_target(PlaybackTarget::Transition(player.transition(session)));
    let (mut motion, mut pictures) = (Motion::default(), Vec::<(String, Scene)>::new());
    let is_question_open = player.question().is_some();
    let options = RenderOptions {
        is_paused: false,
        is_question_open,
        masked_nodes: if is_question_open { player.masked_nodes() } else { Vec::new() },
        is_dashboard: player.step().is_some_and(|step| step.hides_diagram),
        ..options.clone()
    };
    session.hide_verdicts(is_question_open);
    for frame in 0.. {
        let options = RenderOptions { now_us: session.now_us(), ..options.clone() };
        let scene = diagram::render(session, &options);
        let picture = motion.advance(&scene, session.cursor_position(), Some(FRAME_US));
        let is_last = !playback.is_moving() && !motion.is_moving();
        let is_due = is_last || frame % FRAMES_PER_PICTURE == 0;
        if is_due && pictures.last().is_none_or(|(_, last)| *last != *picture) {
            let tenths = frame * FRAME_US / 100_000;
            let heading = format!("{}.{} s · {}", tenths / 10, tenths % 10, format_millis(session.now_us()));
            pictures.push((heading, picture.into_owned()));
        }
        if is_last {
            break;
        }
        playback.advance_by(session, FRAME_US, 0);
    }
    session.hide_verdicts(false);
    let (width, height) = (options.width, options.height + HEADING_HEIGHT);
    let (columns, rows) = (pictures.len().min(COLUMNS), pictures.len().div_ceil(COLUMNS));
    let mut sheet = Scene::new(width * columns as f64, height * rows as f64, player.narration(options.lang));
    for (index, (heading, mut picture)) in pictures.into_iter().enumerate() {
        let frame = picture.viewport();
        let mut pen = picture.pen(Layer::Labels, HitTarget::None);
        pen.rect(frame, 0.0, Style::stroke(ColorToken::Rule, 1.0));
        pen.text(Point::new(8.0, -8.0), heading, TextStyle::sans(20.0).bold(), Style::fill(ColorToken::Ink));
        let corner =
            Point::new((index % COLUMNS) as f64 * width, (index / COLUMNS) as f64 * height + HEADING_HEIGHT);
        for mark in picture.marks_mut() {
            mark.transform(1.0, corner);
            sheet.push(mark.clone());
        }
    }
    svg(&sheet, theme, &svg_options(options.lang))
}
