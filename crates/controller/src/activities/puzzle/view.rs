//! What the panel and the diagram show of a game.

mod buttons;
mod notes;

use faultscope_framework::render::diagram::Board;
use faultscope_framework::render::spacetime::TimeWindow;
use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::{Lang, LocalizedText, fill};
use faultscope_lesson::puzzle::move_line::message_of;
use faultscope_lesson::puzzle::stepping::{self, MOVE_INTERVAL_US, Move};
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
    let lang = state.environment.lang;
    let is_on_line = game.hint == HintState::Shown && game.followed_moves() == game.position;
    let lit = game.winning_line.get(game.position).filter(|_| is_on_line);
    let presenter = Presenter { game, session: &session, lit, lang };
    let time_us = |step| session.position_after(step).now_us;
    let listed_moves = if game.is_playing() { game.position } else { game.made.len() };
    let own_moves = game.playout.as_ref().map_or(game.position, |playout| playout.own_moves);
    let mut view = PuzzleView {
        title: presenter.text(strings::GAME_STEP_BY_STEP),
        instruction: presenter.instruction(),
        // A line that has yet to be played would give its move away.
        lines: game.made[..listed_moves].iter().map(|(_, line)| line.clone()).collect(),
        position: game.position,
        own_moves,
        can_undo: game.position > 0 || game.abandoned_run.is_some(),
        parting_line: game.playout.as_ref().and_then(Playout::parting_position),
        count: match own_moves {
            1 => presenter.text(strings::GAME_ONE_MOVE),
            count => fill!(strings::GAME_MOVES, lang, count),
        },
        note: game.refusal.clone().or_else(|| presenter.note()),
        is_won: game.is_won(),
        result: presenter.result(),
        is_replay: game.is_replay(),
        is_playing: game.is_playing(),
        buttons: presenter.buttons(),
        offers: Vec::from_iter(presenter.offer()),
        moves: presenter.moves().map(|it| presenter.move_button(it)).collect(),
        link: session.displayed_link(),
        window: TimeWindow {
            from_us: game
                .made
                .first()
                .map_or(0, |(it, _)| time_us(it.first_step))
                .saturating_sub(MOVE_INTERVAL_US),
            until_us: game.own_run.as_ref().unwrap_or(&session).now_us() + MOVE_INTERVAL_US,
        },
        ..PuzzleView::default()
    };
    if let Some((puzzle, standing)) = game.puzzle.as_ref().zip(game.standing.as_ref()) {
        view.user_text.clone_from(&state.lesson.user_text);
        view.is_puzzle = true;
        view.can_hint = !view.is_won;
        view.title = puzzle.title.get(lang).to_owned();
        view.intro = puzzle.introduction.get(lang).to_owned();
        view.rule = puzzle
            .rule
            .as_ref()
            .map(|it| (it.original.get(lang).to_owned(), it.changed.get(lang).to_owned()));
        let best = puzzle.solution().len().min(if view.is_won { standing.move_count } else { usize::MAX });
        view.count = fill!(strings::GAME_BEST, lang, moves = view.count, best);
        view.budget
            .extend(standing.progress.as_ref().filter(|_| !view.is_replay).map(|it| it.get(lang).to_owned()));
        for budget in standing.budgets.iter().filter(|_| !game.is_won()) {
            view.budget.push(fill!(
                strings::GAME_BUDGET,
                lang,
                label = budget.label.get(lang),
                left = budget.left
            ));
        }
    }
    if let HintState::Searching(request) | HintState::Idea(Some(request)) = &game.hint {
        view.hint_request = Some(request.clone());
    }
    let mut board = session.world().is_manual().then(|| presenter.board(state.selection.item, &view.buttons));
    if let Some(board) = &mut board {
        if let Some(previous) = &game.panel.board {
            board.continue_from(previous);
        }
        if view.is_won {
            // Messages that will never be delivered would hide the result.
            let later = game.made[game.position..].iter().flat_map(|(made, _)| &made.actions);
            let subjects = later.filter_map(|action| message_of(action, session.world()));
            board.shown_messages = Some(subjects.map(|message| message.id).collect());
        } else {
            let ignored = session
                .world()
                .messages_in_flight()
                .filter(|it| stepping::is_ignored(session.world(), it.message_id()));
            board.ignored_messages = ignored.map(|message| message.id).collect();
            if !board.ignored_messages.is_empty() && game.toggle.is_none() {
                view.instruction = presenter.text(strings::GAME_IGNORED_MESSAGES);
            }
        }
    }
    (view, board)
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
    fn text(&self, text: LocalizedText) -> String {
        text.get(self.lang).to_owned()
    }

    /// Returns the legal moves. The position of a token is among them only if a hint has given it.
    fn moves(&self) -> impl Iterator<Item = &Move> {
        self.game.legal.iter().chain(self.lit.filter(|it| !self.game.legal.contains(it)))
    }

    fn allows(&self, is_match: fn(&Action) -> bool) -> bool {
        self.game.legal.iter().flatten().any(is_match)
    }
}
