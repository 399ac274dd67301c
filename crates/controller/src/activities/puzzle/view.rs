//! What the panel and the diagram show of a game.
//!
//! The *board* is what the diagram adds while time stands still, such as buttons beside the nodes. A move is *lit* if a hint points
//! at it. A *playout* is the series of moves that the page makes by itself after a win.

mod buttons;
mod notes;

use faultscope_framework::render::diagram::Board;
use faultscope_framework::render::spacetime::TimeWindow;
use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::{Lang, LocalizedText, fill};
use faultscope_lesson::puzzle::move_line::message_of;
use faultscope_lesson::puzzle::stepping::{self, MOVE_INTERVAL_US, Move};
use faultscope_lesson::puzzle::{Puzzle, Standing};
use faultscope_sim::Action;

use super::Game;
use super::hints::HintState;
use super::playout::Playout;
use crate::puzzle::PuzzleView;
use crate::state::SharedState;
use crate::strings;

/// Returns the content of the panel and, unless the clock has resumed, the diagram's board.
pub(super) fn describe(game: &Game, state: &SharedState) -> (PuzzleView, Option<Board>) {
    let session = state.run.read();
    let hints_at_move = game.hint == HintState::Shown && game.followed_moves() == game.position;
    let lit = if hints_at_move { game.winning_line.get(game.position) } else { None };
    let presenter = Presenter { game, session: &session, lit, lang: state.environment.lang };
    let mut view = presenter.common_view();
    if let (Some(puzzle), Some(standing)) = (&game.puzzle, &game.standing) {
        view.user_text.clone_from(&state.lesson.user_text);
        presenter.add_puzzle(&mut view, puzzle, standing);
    }
    if let HintState::Searching(request) | HintState::Idea(Some(request)) = &game.hint {
        view.hint_request = Some(request.clone());
    }
    if !session.world().is_manual() {
        return (view, None);
    }
    let mut board = presenter.board(state.selection.item, &view.buttons);
    if let Some(previous) = &game.panel.board {
        board.continue_from(previous);
    }
    let world = session.world();
    if view.is_won {
        // Messages that will never be delivered would hide the result.
        let later_actions = game.made[game.position..].iter().flat_map(|(made, _)| &made.actions);
        let later_messages = later_actions.filter_map(|action| message_of(action, world));
        board.shown_messages = Some(later_messages.map(|message| message.id).collect());
    } else {
        let ignored =
            world.messages_in_flight().filter(|message| stepping::is_ignored(world, message.message_id()));
        board.ignored_messages = ignored.map(|message| message.id).collect();
        if !board.ignored_messages.is_empty() && game.toggle.is_none() {
            view.instruction = presenter.text(strings::GAME_IGNORED_MESSAGES);
        }
    }
    (view, Some(board))
}

/// A game at the displayed position.
#[derive(Clone, Copy)]
struct Presenter<'a> {
    game: &'a Game,
    session: &'a Session,
    /// The move that a hint points at.
    lit: Option<&'a Move>,
    lang: Lang,
}

impl Presenter<'_> {
    /// Returns the parts of the view that puzzles and *Step by step* share.
    fn common_view(&self) -> PuzzleView {
        let Self { game, session, lang, .. } = *self;
        // A line that has yet to be played would give its move away.
        let listed_moves = if game.is_playing() { game.position } else { game.made.len() };
        let own_moves = game.playout.as_ref().map_or(game.position, |playout| playout.own_moves);
        PuzzleView {
            title: self.text(strings::GAME_STEP_BY_STEP),
            instruction: self.instruction(),
            lines: game.made[..listed_moves].iter().map(|(_, line)| line.clone()).collect(),
            position: game.position,
            own_moves,
            can_undo: game.position > 0 || game.abandoned_run.is_some(),
            parting_line: game.playout.as_ref().and_then(Playout::parting_position),
            count: match own_moves {
                1 => self.text(strings::GAME_ONE_MOVE),
                count => fill!(strings::GAME_MOVES, lang, count),
            },
            note: game.refusal.clone().or_else(|| self.note()),
            is_won: game.is_won(),
            result: self.result(),
            is_replay: game.is_replay(),
            is_playing: game.is_playing(),
            buttons: self.buttons(),
            offers: self.offer().into_iter().collect(),
            moves: self.moves().map(|actions| self.move_button(actions)).collect(),
            link: session.displayed_link(),
            window: self.time_window(),
            ..PuzzleView::default()
        }
    }

    /// Returns the time from just before the first move until just after the user's position.
    fn time_window(&self) -> TimeWindow {
        let Self { game, session, .. } = *self;
        let first_move_us =
            game.made.first().map_or(0, |(made, _)| session.position_after(made.first_step).now_us);
        let own_run = game.own_run.as_ref().unwrap_or(session);
        TimeWindow {
            from_us: first_move_us.saturating_sub(MOVE_INTERVAL_US),
            until_us: own_run.now_us() + MOVE_INTERVAL_US,
        }
    }

    /// Adds what only a puzzle has: its texts, the best known number of moves, and the budgets.
    fn add_puzzle(&self, view: &mut PuzzleView, puzzle: &Puzzle, standing: &Standing) {
        let lang = self.lang;
        view.is_puzzle = true;
        view.can_hint = !view.is_won;
        view.title = puzzle.title.get(lang).to_owned();
        view.intro = puzzle.introduction.get(lang).to_owned();
        if let Some(rule) = &puzzle.rule {
            view.rule = Some((rule.original.get(lang).to_owned(), rule.changed.get(lang).to_owned()));
        }
        let mut best = puzzle.solution().len();
        if view.is_won {
            best = best.min(standing.move_count);
        }
        view.count = fill!(strings::GAME_BEST, lang, moves = view.count, best);
        if let Some(progress) = &standing.progress
            && !view.is_replay
        {
            view.budget.push(progress.get(lang).to_owned());
        }
        if !view.is_won {
            for budget in &standing.budgets {
                let label = budget.label.get(lang);
                view.budget.push(fill!(strings::GAME_BUDGET, lang, label, left = budget.left));
            }
        }
    }

    fn text(&self, text: LocalizedText) -> String {
        text.get(self.lang).to_owned()
    }

    /// Returns the legal moves. A command or partition that the puzzle does not offer is among them only if a hint
    /// has given it.
    fn moves(&self) -> impl Iterator<Item = &Move> {
        self.game.legal.iter().chain(self.lit.filter(|it| !self.game.legal.contains(it)))
    }

    fn allows(&self, is_match: fn(&Action) -> bool) -> bool {
        self.game.legal.iter().flatten().any(is_match)
    }
}
