//! Draws a puzzle's position, and animates its stored solution.

use faultscope_framework::render::diagram::{self, Board, Frame, Motion};
use faultscope_framework::run::session::Session;
use faultscope_lab::appearance::RenderOptions;
use faultscope_lesson::language::sentence::reading_us;
use faultscope_lesson::puzzle::Puzzle;
use faultscope_lesson::puzzle::{move_line, stepping};
use faultscope_scene::{Scene, Theme};
use faultscope_sim::Action;
use futures_lite::future::block_on;

use super::timeline::{caption_height, draw_caption, wrap_caption};
use super::{AnimationError, FRAME_DURATIONS_MS, MergedFrames, Picture};

/// The least time for which a position is shown, in microseconds.
const MIN_POSITION_US: u64 = 3_000_000;
/// The time for which a message is lit before it is delivered, in microseconds.
const LIT_US: u64 = 700_000;
/// The time for which the last position stays after it has been read, in microseconds.
const END_US: u64 = 3_000_000;

/// Renders the diagram with the messages waiting on their links. `lit_message` is the id of one to highlight.
pub fn puzzle_still(session: &Session, lit_message: Option<u64>, options: &RenderOptions) -> Scene {
    draw_board(session, &Board::new(Vec::new(), lit_message), options)
}

fn draw_board(session: &Session, board: &Board, options: &RenderOptions) -> Scene {
    let options =
        RenderOptions { now_us: session.now_us(), selected_message: board.lit_message, ..options.clone() };
    diagram::render_into(Scene::default(), Frame { board: Some(board), ..session.into() }, &options)
}

/// Renders a puzzle's solution as a looping SVG animation, with each move's numbered line below the diagram.
///
/// # Errors
/// Returns [`AnimationError`] if a move is refused, or the file would be too large.
pub fn puzzle_animation(
    puzzle: &Puzzle,
    options: &RenderOptions,
    theme: Theme,
) -> Result<String, AnimationError> {
    let (mut session, lang) = (puzzle.start(), options.lang);
    for actions in puzzle.solution() {
        let made = puzzle.make_move(&mut session, actions);
        made.map_err(|refusal| AnimationError::Encoding(refusal.message(lang)))?;
    }
    let moves = stepping::made_moves(&session, puzzle.start_step());
    let opening = puzzle.rule.as_ref().map_or(&puzzle.introduction, |rule| &rule.changed);
    let mut positions = vec![(puzzle.start_step(), opening.get(lang).to_owned())];
    for (made, number) in moves.iter().zip(1..) {
        positions.push((made.last_step, format!("{number}. {}", move_line::describe(&session, made, lang))));
    }
    let line_count = positions.iter().map(|(_, text)| wrap_caption(text, options).len()).max().unwrap_or(0);
    let mut merged = MergedFrames { frame_ms: FRAME_DURATIONS_MS[0], ..MergedFrames::default() };
    let (mut motion, frame_us) = (Motion::default(), u64::from(merged.frame_ms) * 1_000);
    let mut board = Board::new(Vec::new(), None);
    for (index, (step, text)) in positions.iter().enumerate() {
        session.seek_step(*step);
        let before_next = match moves.get(index).map(|next| &next.actions[..]) {
            Some([Action::Deliver(id)]) => (
                session.world().messages_in_flight().find(|it| it.message_id() == *id).map(|it| it.id),
                LIT_US,
            ),
            Some(_) => (None, 0),
            None => (None, END_US),
        };
        for (lit_message, real_us) in [(None, reading_us(text).max(MIN_POSITION_US)), before_next] {
            board.lit_message = lit_message;
            let mut still = draw_board(&session, &board, options);
            draw_caption(&mut still, puzzle.title.get(lang).to_owned(), &wrap_caption(text, options));
            still.height += caption_height(line_count);
            for _ in 0..real_us / frame_us {
                let scene = motion.advance(&still, session.cursor_position(), Some(frame_us)).into_owned();
                merged.add_picture(&Picture { scene, frames: 1 }, theme, lang)?;
            }
        }
    }
    block_on(merged.into_svg())
}
