//! The buttons of a game, in the panel and in the diagram, and the names of their moves.

use faultscope_framework::render::diagram::{Board, MoveButton};
use faultscope_lab::control::ControlKind;
use faultscope_lab::i18n::{describe_action, fill};
use faultscope_lab::interaction::{Hotspot, Interaction};
use faultscope_lesson::puzzle::move_line::{self, message_name, message_of};
use faultscope_sim::Action;

use super::Presenter;
use crate::intent::{Intent, Selection};
use crate::puzzle::{Button, PuzzleIntent};
use crate::strings;

impl Presenter<'_> {
    /// Returns the name of a move beside its node, and the name that stands alone.
    pub(super) fn labels(&self, actions: &[Action]) -> (String, String) {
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

    pub(super) fn move_button(&self, actions: &[Action]) -> Button {
        let is_lit = self.lit.is_some_and(|it| it == actions);
        let is_disabled = self.moves().all(|it| it != actions);
        Button { is_lit, is_disabled, ..button(self.labels(actions).1, Intent::ActAndPlay(actions.to_vec())) }
    }

    /// Returns the buttons in the picture: timers, writes, the selected node's moves, and a hinted move that `panel` lacks.
    pub(super) fn board(&self, selected: Selection, panel: &[Button]) -> Board {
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
    pub(super) fn buttons(&self) -> Vec<Button> {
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

    pub(super) fn offer(&self) -> Option<Button> {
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

fn button(label: String, intent: Intent) -> Button {
    Button { label, intent, is_lit: false, is_disabled: false, is_pressed: None }
}
