//! What the panel and the diagram show of a game.

use faultscope_framework::render::diagram::{Board, MoveButton};
use faultscope_framework::render::spacetime::TimeWindow;
use faultscope_framework::run::session::Session;
use faultscope_lab::control::ControlKind;
use faultscope_lab::i18n::{Lang, LocalizedText, describe_action, fill};
use faultscope_lab::interaction::{Hotspot, Interaction};
use faultscope_lesson::puzzle::move_line::{self, message_name, message_of};
use faultscope_lesson::puzzle::stepping::{self, MOVE_INTERVAL_US, Move};
use faultscope_lesson::puzzle::{Divergence, Puzzle};
use faultscope_sim::Action;

use super::playout::Playout;
use super::{Game, HintState};
use crate::intent::{Intent, Selection};
use crate::puzzle::{Button, PuzzleIntent, PuzzleView};
use crate::state::SharedState;
use crate::strings;
use crate::view::violations;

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

fn button(label: String, intent: Intent) -> Button {
    Button { label, intent, is_lit: false, is_disabled: false, is_pressed: None }
}

/// Removes the last sentence of `line` if `other` has it too, since it would hide their difference.
fn without_shared_ending<'a>(line: &'a str, other: &str, lang: Lang) -> &'a str {
    match line.rsplit_once(if lang == Lang::Zh { "。" } else { ". " }) {
        Some((start, ending)) if other.ends_with(ending) => start,
        _ => line,
    }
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

    /// Returns the name of a move beside its node, and the name that stands alone.
    fn labels(&self, actions: &[Action]) -> (String, String) {
        let Self { game, session, lang, .. } = *self;
        let world = session.world();
        let name = |node| session.node_name(node, lang);
        let Some(action) = actions.last() else { return Default::default() };
        if let Some((label, _)) = game.puzzle.iter().flat_map(|it| &it.offers).find(|(_, it)| it == action) {
            return (label.get(lang).to_owned(), label.get(lang).to_owned());
        }
        if let Some(found) = message_of(action, world) {
            let [brief, message] =
                [false, true].map(|is_detailed| message_name(session, world, found, is_detailed, lang));
            let (short, long) = match action {
                Action::Deliver(_) => (brief, strings::GAME_DELIVER),
                Action::Drop(_) => {
                    (fill!(strings::GAME_DROP_SHORT, lang, message = brief), strings::GAME_DROP)
                }
                _ => (fill!(strings::GAME_DUPLICATE_SHORT, lang, message = brief), strings::GAME_DUPLICATE),
            };
            let long = fill!(long, lang, message, from = name(found.from), to = name(found.to));
            return [short, long].map(|it| move_line::without_needless_spaces(&it, lang)).into();
        }
        let what = match action {
            Action::Crash { .. } => Some(self.text(strings::CRASH)),
            Action::Restart(_) => Some(self.text(strings::RESTART)),
            Action::Heal => Some(self.text(strings::HEAL)),
            Action::FinishWrite(_) => Some(self.text(strings::GAME_FINISH_WRITE)),
            Action::Fire { node, index } => world.node(*node).and_then(|node| {
                Some(
                    session
                        .lab()
                        .timer_label(node.timer_name(node.timers().nth(*index as usize)?), lang)
                        .to_owned(),
                )
            }),
            Action::Command { tokens, .. } => session
                .parse_command(tokens)
                .map(|it| session.variant().describe_command(&it, session.wording(lang))),
            _ => None,
        };
        let what = what.unwrap_or_else(|| describe_action(action, session.wording(lang)));
        let long = action
            .node()
            .filter(|_| move_line::reconfigured_server(session, action).is_none())
            .map_or_else(|| what.clone(), |node| fill!(strings::GAME_AT_NODE, lang, node = name(node), what));
        (what, long)
    }

    fn move_button(&self, actions: &[Action]) -> Button {
        let is_lit = self.lit.is_some_and(|it| it == actions);
        let is_disabled = self.moves().all(|it| it != actions);
        Button { is_lit, is_disabled, ..button(self.labels(actions).1, Intent::ActAndPlay(actions.to_vec())) }
    }

    /// Returns the buttons in the picture: timers, writes, the selected node's moves, and a hinted move that `panel` lacks.
    fn board(&self, selected: Selection, panel: &[Button]) -> Board {
        let mut buttons = Vec::new();
        let mut lit_message = None;
        for actions in self.moves() {
            let Some(action) = actions.last() else { continue };
            let is_lit = self.lit == Some(actions);
            let is_timer = matches!(action, Action::Fire { .. });
            if matches!(action, Action::Deliver(_)) {
                lit_message = lit_message
                    .or(message_of(action, self.session.world()).filter(|_| is_lit).map(|it| it.id));
                continue;
            }
            let is_shown = is_timer
                || matches!(action, Action::FinishWrite(_))
                || action.node().map(Selection::Node) == Some(selected)
                || is_lit && !panel.iter().any(|it| it.is_lit);
            let moved = move_line::reconfigured_server(self.session, action).filter(|_| actions.len() == 1);
            if let Some(node) = moved.or_else(|| action.nodes().pop()).filter(|_| is_shown) {
                let (text, label) = self.labels(actions);
                let hotspot = Hotspot::new(label, Interaction::Act(actions.clone()));
                buttons.push(MoveButton { node, text, is_timer, is_lit, hotspot });
            }
        }
        Board::new(buttons, lit_message)
    }

    /// Returns the panel's buttons. One that has appeared stays, so that the others do not shift.
    fn buttons(&self) -> Vec<Button> {
        let Self { game, session, lang, .. } = *self;
        let mut buttons = Vec::new();
        let mut add = |button: Button, is_usable: bool| {
            if is_usable
                || game.puzzle.is_none()
                || game.panel.view.buttons.iter().any(|it| it.intent == button.intent)
            {
                buttons.push(button);
            }
        };
        for (_, action) in game.puzzle.iter().flat_map(|it| &it.offers) {
            add(self.move_button(std::slice::from_ref(action)), true);
        }
        let toggle = |label, toggle| Button {
            is_pressed: Some(game.toggle == Some(toggle)),
            is_disabled: session.world().messages_in_flight().next().is_none(),
            ..button(self.text(label), Intent::Puzzle(toggle))
        };
        // Many puzzles start without a message.
        let is_drop: fn(&Action) -> bool = |it| matches!(it, Action::Drop(_));
        let will_drop = game.puzzle.as_ref().filter(|_| game.made.is_empty()).is_some_and(|puzzle| {
            let moves = puzzle.solution();
            let mut later = (1..moves.len()).filter_map(|count| puzzle.play(&moves[..count]).ok());
            later.any(|next| puzzle.standing(&next).moves.iter().flatten().any(is_drop))
        });
        add(toggle(strings::DROP, PuzzleIntent::ToggleDrop), will_drop || self.allows(is_drop));
        add(
            toggle(strings::DUPLICATE, PuzzleIntent::ToggleDuplicate),
            self.allows(|it| matches!(it, Action::Duplicate(_))),
        );
        if game.puzzle.is_some() {
            add(self.move_button(&[Action::Heal]), self.allows(|it| *it == Action::Heal));
        } else {
            let controls = session.variant().controls(session.world(), session.settings());
            for (index, control) in
                controls.iter().enumerate().filter(|(_, it)| matches!(it.kind, ControlKind::Button(_)))
            {
                add(
                    button(session.with_custom_names(control.label.get(lang), lang), Intent::Press(index)),
                    true,
                );
            }
        }
        buttons
    }

    fn instruction(&self) -> String {
        let targets = [
            (strings::GAME_TAP_MESSAGE, self.allows(|it| matches!(it, Action::Deliver(_)))),
            (strings::GAME_TAP_TIMER, self.allows(|it| matches!(it, Action::Fire { .. }))),
            (
                strings::GAME_TAP_NODE,
                self.allows(|it| matches!(it, Action::Crash { .. } | Action::Restart(_))),
            ),
        ];
        let targets = targets.iter().filter(|(_, is_allowed)| *is_allowed).map(|(text, _)| self.text(*text));
        match targets.reduce(|first, second| fill!(strings::GAME_OR, self.lang, first, second)) {
            _ if !self.session.world().is_manual() => self.text(strings::GAME_CLOCK_RESUMED),
            _ if self.game.is_won() => String::new(),
            _ if self.game.toggle.is_some() => self.text(strings::GAME_STANDS_STILL),
            Some(targets) => fill!(strings::GAME_INSTRUCTION, self.lang, targets),
            None => self.text(strings::GAME_STANDS_STILL),
        }
    }

    fn note(&self) -> Option<String> {
        let Self { game, lang, .. } = *self;
        if let Some(toggle) = game.toggle {
            let is_drop = toggle == PuzzleIntent::ToggleDrop;
            return Some(self.text(if is_drop {
                strings::GAME_TAP_TO_DROP
            } else {
                strings::GAME_TAP_TO_DUPLICATE
            }));
        }
        let Some(puzzle) = &game.puzzle else {
            return violations::lines(self.session, None, false, lang).pop().map(|line| line.text);
        };
        Some(match (&game.hint, self.lit) {
            _ if game.is_replay() => self.replay_note(puzzle)?,
            _ if game.is_won() && !self.is_at_end() => return None,
            (_, Some(lit)) => {
                let number = game.position + 1;
                let total = game.winning_line.len();
                let what = self.labels(lit).1;
                if total - game.position > puzzle.solution().len() {
                    fill!(strings::GAME_TRY_DETOUR, lang, what, total)
                } else {
                    fill!(strings::GAME_TRY, lang, what, number, total)
                }
            }
            (HintState::Shown, _) => self.text(strings::GAME_NO_KNOWN_WIN),
            (HintState::Searching(_), _) => self.text(strings::GAME_SEARCHING),
            (HintState::Idea(_), _) if game.should_go_back() => {
                fill!(strings::GAME_IDEA_EARLIER, lang, idea = puzzle.idea.get(lang))
            }
            (HintState::Idea(_), _) => puzzle.idea.get(lang).to_owned(),
            (HintState::Hidden, _) => game.standing.as_ref()?.remark.as_ref()?.get(lang).to_owned(),
        })
    }

    /// Returns whether no move of a playout is left to show.
    fn is_at_end(&self) -> bool {
        self.game.playout.as_ref().is_none_or(|playout| self.game.position == playout.total_moves)
    }

    /// Says what a win has led to, once that is in the picture.
    fn result(&self) -> Option<String> {
        let playout = self.game.playout.as_ref().filter(|it| !it.is_replay && self.is_at_end())?;
        Some(playout.result.as_ref()?.get(self.lang).to_owned())
    }

    /// Says where the replay with the real rule parts from the user's run or, at its end, how it has ended.
    fn replay_note(&self, puzzle: &Puzzle) -> Option<String> {
        let Self { game, lang, .. } = *self;
        let own = game.own_run.as_ref()?;
        let playout = game.playout.as_ref()?;
        if let Some(result) = playout.result.as_ref().filter(|_| self.is_at_end()) {
            return Some(result.get(lang).to_owned());
        }
        if playout.parting_position() != Some(game.position) {
            return self.is_at_end().then(|| self.text(strings::GAME_SAME));
        }
        let own_moves = stepping::made_moves(own, puzzle.start_step());
        let own_line = |index: usize| Some(move_line::describe(own, own_moves.get(index)?, lang));
        Some(match playout.divergence? {
            Divergence::Differs(index) => {
                let (own, (_, line)) = (own_line(index)?, game.made.get(index)?);
                if own == *line {
                    self.text(strings::GAME_DIFFERS_INSIDE)
                } else {
                    fill!(strings::GAME_DIFFERS, lang, own = without_shared_ending(&own, line, lang))
                }
            }
            Divergence::Impossible(index) => fill!(strings::GAME_IMPOSSIBLE, lang, line = own_line(index)?),
        })
    }

    fn offer(&self) -> Option<Button> {
        let game = self.game;
        let count = self.game.followed_moves();
        let Some(puzzle) = &game.puzzle else {
            return Some(button(self.text(strings::RESUME_AUTOMATIC), Intent::SwitchActivity(None)));
        };
        let (label, intent) = match puzzle.rule {
            _ if game.is_playing() => (self.text(strings::GAME_SKIP), PuzzleIntent::Skip),
            _ if game.is_replay() => (self.text(strings::GAME_OWN_RUN), PuzzleIntent::ToggleReplay),
            Some(_) if game.is_won() => (self.text(strings::GAME_REPLAY), PuzzleIntent::ToggleReplay),
            _ if !game.should_go_back() => return None,
            _ if count == 0 => (self.text(strings::GAME_GO_TO_START), PuzzleIntent::GoTo(0)),
            _ => (fill!(strings::GAME_GO_BACK, self.lang, count), PuzzleIntent::GoTo(count)),
        };
        Some(Button { is_lit: game.should_go_back(), ..button(label, Intent::Puzzle(intent)) })
    }
}
