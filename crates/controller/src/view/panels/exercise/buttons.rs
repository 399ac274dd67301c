//! The buttons under an exercise's task: those that the lesson offers, and the tools that the state of the attempt calls for.

use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::{Lang, LocalizedText, fill};
use faultscope_lesson::exercise::attempt::AttemptState;
use faultscope_lesson::exercise::{ButtonGroup, Exercise};
use faultscope_sim::{Action, ActiveFault};

use super::{MoveButton, MoveGroup};
use crate::intent::{Intent, LessonIntent, Tool};
use crate::strings;

/// Returns whether the lesson offers a button for a move with this verb.
pub(super) fn has_button(exercise: &Exercise, verb: &str) -> bool {
    exercise.buttons().any(|button| button.action.verb() == verb)
}

/// Builds the buttons under the task, and the instruction for the moves that have none.
pub(super) struct ButtonBuilder<'a> {
    pub(super) exercise: &'a Exercise,
    pub(super) session: &'a Session,
    pub(super) state: AttemptState,
    pub(super) lang: Lang,
}

impl ButtonBuilder<'_> {
    /// Returns why no move can be made, if the attempt is over.
    fn reason_attempt_is_over(&self) -> Option<String> {
        let text = match self.state {
            AttemptState::Solved => strings::EXERCISE_SOLVED,
            AttemptState::Missed | AttemptState::SolutionShown => strings::ATTEMPT_OVER,
            _ => return None,
        };
        Some(text.get(self.lang).to_owned())
    }

    /// Returns whether the attempt is over, and `action` can start the next one.
    fn starts_next_attempt(&self, action: &Action) -> bool {
        matches!(self.state, AttemptState::Missed | AttemptState::SolutionShown)
            && self.exercise.can_start_with(action)
    }

    /// Returns the button that makes a move.
    fn button(&self, name: String, action: &Action) -> MoveButton {
        let is_chosen = self.exercise.moves(self.session).iter().any(|made| made.action == *action);
        if self.starts_next_attempt(action) {
            return MoveButton { name, intent: Intent::RetryWith(action.clone()), refusal: None, is_chosen };
        }
        let refusal =
            self.reason_attempt_is_over().or_else(|| self.exercise.refusal(action, self.session, self.lang));
        MoveButton { name, intent: Intent::Act(action.clone()), refusal, is_chosen }
    }

    /// Returns a button that is not itself a move. Unless `is_usable`, it is disabled with `reason`.
    fn tool(
        &self,
        name: LocalizedText,
        intent: Intent,
        is_usable: bool,
        reason: LocalizedText,
    ) -> MoveButton {
        let mut refusal = self.reason_attempt_is_over();
        if refusal.is_none() && !is_usable {
            refusal = Some(reason.get(self.lang).to_owned());
        }
        MoveButton { name: name.get(self.lang).to_owned(), intent, refusal, is_chosen: false }
    }

    /// Returns a group of buttons that the lesson offers. A single button takes the group's label as its name.
    pub(super) fn offered_group(&self, group: &ButtonGroup) -> MoveGroup {
        let label = self.exercise.label(group, self.lang);
        if let [only] = &group.buttons[..] {
            return MoveGroup { label: String::new(), buttons: vec![self.button(label, &only.action)] };
        }
        let buttons = group
            .buttons
            .iter()
            .map(|button| self.button(button.name(self.session, self.lang), &button.action));
        MoveGroup { label, buttons: buttons.collect() }
    }

    /// Returns the buttons that restart the nodes that the learner has crashed, and resume those that they have paused.
    ///
    /// Such a button appears only if the lesson has none of its own, and the repair is likely to be wanted: the solution makes
    /// one, or the panel's advice names the node.
    fn repair_buttons(&self) -> Vec<MoveButton> {
        let moves = self.exercise.moves(self.session);
        let fault_count = moves
            .iter()
            .filter(|made| matches!(made.action, Action::Crash { .. } | Action::Pause(_)))
            .count();
        let is_advised = fault_count == 1 && matches!(self.state, AttemptState::Turn | AttemptState::Settled);
        let mut buttons = Vec::new();
        for made in moves {
            let (text, node, repair) = match made.action {
                Action::Crash { node, .. } => (strings::RESTART_NAMED, node, Action::Restart(node)),
                Action::Pause(node) => (strings::RESUME_NAMED, node, Action::Resume(node)),
                _ => continue,
            };
            let is_wanted = is_advised || self.exercise.is_solved_with(repair.verb());
            if !is_wanted || has_button(self.exercise, repair.verb()) {
                continue;
            }
            let name = fill!(text, self.lang, node = self.session.node_name(node, self.lang));
            let button = MoveButton { is_chosen: false, ..self.button(name, &repair) };
            if button.refusal.is_none() && !buttons.contains(&button) {
                buttons.push(button);
            }
        }
        buttons
    }

    /// Returns the buttons for repairing a node, drawing a partition, healing the network and letting time pass, where they apply.
    pub(super) fn tools(&self, is_diagram_hidden: bool) -> Vec<MoveButton> {
        let mut tools = self.repair_buttons();
        if !is_diagram_hidden && self.exercise.goal().allows("cut") {
            let can_cut = self.exercise.can_afford("cut", self.session);
            let intent = Intent::Tool(Some(Tool::Cut));
            tools.push(self.tool(strings::DRAW_PARTITION, intent, can_cut, strings::NO_PARTITION_LEFT));
        }
        if !is_diagram_hidden && self.needs_heal_button() {
            let heal = self.button(strings::HEAL.get(self.lang).to_owned(), &Action::Heal);
            tools.push(MoveButton { is_chosen: false, ..heal });
        }
        let can_wait = self.state.can_wait();
        if self.exercise.involves_waiting() || (can_wait && self.state != AttemptState::Ready) {
            let intent = Intent::Lesson(LessonIntent::Wait);
            tools.push(self.tool(strings::LET_TIME_PASS, intent, can_wait, strings::TIME_IS_PASSING));
        }
        tools
    }

    fn needs_heal_button(&self) -> bool {
        let is_forbidden =
            self.exercise.goal().allowed.iter().any(|(verb, count)| verb == "heal" && *count == 0);
        !is_forbidden && !has_button(self.exercise, "heal") && !self.session.world().partitions().is_empty()
    }

    /// Says how to start another attempt, or else how to make the first available move that has no button.
    pub(super) fn instruction(&self, is_diagram_hidden: bool) -> Option<LocalizedText> {
        if self.exercise.buttons().any(|button| self.starts_next_attempt(&button.action)) {
            return Some(strings::CHOOSE_AGAIN);
        }
        if self.reason_attempt_is_over().is_some() || is_diagram_hidden {
            return None;
        }
        let mut verbs: Vec<&str> =
            self.exercise.goal().allowed.iter().map(|(verb, _)| verb.as_str()).collect();
        if self.repair_buttons().is_empty() {
            verbs.extend(self.needed_repair_verbs());
        }
        verbs
            .into_iter()
            .filter(|verb| self.exercise.can_afford(verb, self.session) && !has_button(self.exercise, verb))
            .find_map(instruction_for)
    }

    /// Returns the verbs that undo an active fault and that the solution uses.
    fn needed_repair_verbs(&self) -> Vec<&'static str> {
        let mut verbs = Vec::new();
        for fault in self.session.world().active_faults() {
            let verb = match fault {
                ActiveFault::Down(_) => "restart",
                ActiveFault::Paused(_) => "resume",
                ActiveFault::Held(_) => "release",
                _ => continue,
            };
            if self.exercise.is_solved_with(verb) {
                verbs.push(verb);
            }
        }
        verbs
    }
}

/// Says how to make a move with this verb in the diagram.
fn instruction_for(verb: &str) -> Option<LocalizedText> {
    match verb {
        "crash" => Some(strings::CRASH_INSTRUCTION),
        "restart" => Some(strings::RESTART_INSTRUCTION),
        "pause" => Some(strings::PAUSE_INSTRUCTION),
        "resume" => Some(strings::RESUME_INSTRUCTION),
        "cut" => Some(strings::CUT_INSTRUCTION),
        "drop" | "duplicate" | "hold" | "release" | "deliver" => Some(strings::MESSAGE_INSTRUCTION),
        "oneway" | "wipe" | "fire" | "finish" => Some(strings::NODE_INSTRUCTION),
        _ => None,
    }
}
