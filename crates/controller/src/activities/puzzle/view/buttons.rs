//! The buttons of a game, in the panel and in the diagram, and the names of their moves.

use faultscope_framework::render::diagram::{Board, MoveButton};
use faultscope_lab::control::ControlKind;
use faultscope_lab::i18n::{describe_action, fill};
use faultscope_lab::interaction::{Hotspot, Interaction};
use faultscope_lesson::puzzle::move_line::{self, message_name, message_of};
use faultscope_sim::{Action, InFlightMessage};

use super::Presenter;
use crate::intent::{Intent, Selection};
use crate::puzzle::{Button, PuzzleIntent};
use crate::strings;

/// The names of a move.
#[derive(Default)]
pub(super) struct Labels {
    /// The name beside its node in the diagram.
    short: String,
    /// The name that stands alone, and so also says where the move is made.
    pub(super) long: String,
}

impl Presenter<'_> {
    pub(super) fn labels(&self, actions: &[Action]) -> Labels {
        let Self { game, session, lang, .. } = *self;
        let Some(action) = actions.last() else { return Labels::default() };
        let mut offers = game.puzzle.iter().flat_map(|puzzle| &puzzle.offers);
        if let Some((label, _)) = offers.find(|(_, offered)| offered == action) {
            return Labels { short: label.get(lang).to_owned(), long: label.get(lang).to_owned() };
        }
        if let Some(message) = message_of(action, session.world()) {
            return self.message_labels(action, message);
        }
        let what = self.action_name(action).unwrap_or_else(|| describe_action(action, session.wording(lang)));
        let long = match action.node() {
            Some(node) if move_line::reconfigured_server(session, action).is_none() => {
                fill!(strings::GAME_AT_NODE, lang, node = session.node_name(node, lang), what)
            }
            _ => what.clone(),
        };
        Labels { short: what, long }
    }

    /// Returns the names of an action that delivers, drops or duplicates a message.
    fn message_labels(&self, action: &Action, message: &InFlightMessage) -> Labels {
        let Self { session, lang, .. } = *self;
        let brief = message_name(session, session.world(), message, false, lang);
        let detailed = message_name(session, session.world(), message, true, lang);
        let (short, template) = match action {
            Action::Deliver(_) => (brief, strings::GAME_DELIVER),
            Action::Drop(_) => (fill!(strings::GAME_DROP_SHORT, lang, message = brief), strings::GAME_DROP),
            _ => (fill!(strings::GAME_DUPLICATE_SHORT, lang, message = brief), strings::GAME_DUPLICATE),
        };
        let from = session.node_name(message.from, lang);
        let to = session.node_name(message.to, lang);
        let long = fill!(template, lang, message = detailed, from, to);
        Labels {
            short: move_line::without_needless_spaces(&short, lang),
            long: move_line::without_needless_spaces(&long, lang),
        }
    }

    /// Returns the name of an action without its node, if it has one.
    fn action_name(&self, action: &Action) -> Option<String> {
        let Self { session, lang, .. } = *self;
        match action {
            Action::Crash { .. } => Some(self.text(strings::CRASH)),
            Action::Restart(_) => Some(self.text(strings::RESTART)),
            Action::Heal => Some(self.text(strings::HEAL)),
            Action::FinishWrite(_) => Some(self.text(strings::GAME_FINISH_WRITE)),
            Action::Fire { node, index } => {
                let node = session.world().node(*node)?;
                let timer = node.timers().nth(*index as usize)?;
                Some(session.lab().timer_label(node.timer_name(timer), lang).to_owned())
            }
            Action::Command { tokens, .. } => {
                let command = session.parse_command(tokens)?;
                Some(session.variant().describe_command(&command, session.wording(lang)))
            }
            _ => None,
        }
    }

    pub(super) fn move_button(&self, actions: &[Action]) -> Button {
        let is_lit = self.lit.is_some_and(|it| it == actions);
        let is_disabled = self.moves().all(|it| it != actions);
        Button {
            is_lit,
            is_disabled,
            ..button(self.labels(actions).long, Intent::ActAndPlay(actions.to_vec()))
        }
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
                if is_lit && lit_message.is_none() {
                    lit_message = message_of(action, self.session.world()).map(|message| message.id);
                }
                continue;
            }
            let is_shown = is_timer
                || matches!(action, Action::FinishWrite(_))
                || action.node().map(Selection::Node) == Some(selected)
                || (is_lit && !panel.iter().any(|button| button.is_lit));
            // A command that adds or moves a server belongs beside that server, rather than its recipient.
            let moved =
                if actions.len() == 1 { move_line::reconfigured_server(self.session, action) } else { None };
            if is_shown && let Some(node) = moved.or_else(|| action.nodes().pop()) {
                let Labels { short: text, long: label } = self.labels(actions);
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
        add(toggle(strings::DROP, PuzzleIntent::ToggleDrop), self.will_allow_drop() || self.allows(is_drop));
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

    /// Returns whether a puzzle without moves allows a drop somewhere along its solution. Many start without a message, and
    /// the button should be there from the start.
    fn will_allow_drop(&self) -> bool {
        let Some(puzzle) = &self.game.puzzle else { return false };
        if !self.game.made.is_empty() {
            return false;
        }
        let solution = puzzle.solution();
        let mut positions = (1..solution.len()).filter_map(|count| puzzle.play(&solution[..count]).ok());
        positions.any(|position| puzzle.standing(&position).moves.iter().flatten().any(is_drop))
    }

    /// Returns the button that goes with the note, such as the one that starts the replay.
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

fn is_drop(action: &Action) -> bool {
    matches!(action, Action::Drop(_))
}
