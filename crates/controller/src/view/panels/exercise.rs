//! The content of the exercise panel, and the targets of its moves in the diagram.
//!
//! An exercise asks the learner to reach a goal within a budget of *moves*, such as one crash and two partitions. The budget
//! counts moves by their *verb*, which is the action's name in a run spec: `crash`, `cut`, or `do` for a command. The learner
//! makes a move with a button under the task, or through a menu in the diagram.

use std::rc::Rc;

use faultscope_core::NodeId;
use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::{Lang, LocalizedText, fill};
use faultscope_lab::units::format_duration;
use faultscope_lesson::exercise::attempt::{Attempt, AttemptState, Report};
use faultscope_lesson::exercise::{ButtonGroup, Exercise};
use faultscope_lesson::lesson::progress::LessonProgress;
use faultscope_scene::HitTarget;
use faultscope_sim::{Action, ActiveFault};

use crate::intent::{Intent, LessonIntent, Tool};
use crate::strings::{self, verb_label};

/// The exercise that decides which actions the menus contain. It is compared by identity.
#[derive(Clone)]
pub struct ExerciseRules(pub Rc<Exercise>);

impl PartialEq for ExerciseRules {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

/// Everything that the page shows of an exercise.
#[derive(Clone, Debug, PartialEq)]
pub struct ExerciseView {
    /// The state of the attempt.
    pub state: AttemptState,
    /// The statement about it.
    pub report: Report,
    /// The budget and the time left, each as a label and an amount, as far as they matter now.
    pub budget: Vec<(String, String)>,
    /// The hints shown so far.
    pub hints: Vec<String>,
    /// The number of hints that the goal has.
    pub hint_count: usize,
    /// Whether there is an attempt to discard.
    pub can_retry: bool,
    /// Whether the diagram is hidden and can be revealed.
    pub can_reveal_diagram: bool,
    /// The buttons under the task.
    pub groups: Vec<MoveGroup>,
    /// How to make the moves that have no button, or to start another attempt. May be empty.
    pub instruction: &'static str,
}

/// Buttons under the task that belong together.
#[derive(Clone, Debug, PartialEq)]
pub struct MoveGroup {
    /// The label, which is empty if the buttons name themselves.
    pub label: String,
    /// The buttons, in order.
    pub buttons: Vec<MoveButton>,
}

/// A button under the task.
#[derive(Clone, Debug, PartialEq)]
pub struct MoveButton {
    /// The button's text.
    pub name: String,
    /// What the button does.
    pub intent: Intent,
    /// Why it cannot be used now, or `None` if it can.
    pub refusal: Option<String>,
    /// Whether its move is part of the attempt.
    pub is_chosen: bool,
}

impl ExerciseView {
    pub(crate) fn new(
        lesson: &LessonProgress,
        attempt: &Attempt,
        state: AttemptState,
        session: &Session,
        lang: Lang,
    ) -> Self {
        let exercise = attempt.exercise();
        let builder = ButtonBuilder { exercise, session, state, lang };
        let mut groups: Vec<MoveGroup> =
            exercise.groups().iter().map(|group| builder.offered_group(group)).collect();
        groups.push(MoveGroup { label: String::new(), buttons: builder.tools(lesson.is_diagram_hidden()) });
        groups.retain(|group| !group.buttons.is_empty());
        Self {
            state,
            report: attempt.report(state, session, lang),
            budget: budget(lesson, exercise, state, session, lang),
            hints: attempt.hints(lang),
            hint_count: exercise.goal().hints.len(),
            can_retry: !matches!(state, AttemptState::Ready | AttemptState::Solved),
            can_reveal_diagram: lesson.is_diagram_hidden(),
            groups,
            instruction: builder.instruction(lesson.is_diagram_hidden()).map_or("", |text| text.get(lang)),
        }
    }
}

/// Returns the nodes and messages on which the usable buttons act or, if there are none, whose menus have a move.
pub(crate) fn targets(exercise: &Exercise, session: &Session) -> Vec<HitTarget> {
    let mut candidates: Vec<Option<HitTarget>> = exercise
        .buttons()
        .filter(|button| exercise.permits(&button.action, session))
        .map(|button| target_of(&button.action, button.node, session))
        .collect();
    if candidates.is_empty() {
        for action in exercise.diagram_moves(session.world()) {
            if exercise.permits(&action, session) {
                candidates.push(target_of(&action, action.node(), session));
            }
        }
    }
    let mut targets = Vec::new();
    for target in candidates.into_iter().flatten() {
        if !targets.contains(&target) {
            targets.push(target);
        }
    }
    targets
}

/// Returns the message in flight that an action concerns or, if it is not about a message, `node`.
fn target_of(action: &Action, node: Option<NodeId>, session: &Session) -> Option<HitTarget> {
    match action {
        Action::Drop(id)
        | Action::Hold(id)
        | Action::Release(id)
        | Action::Deliver(id)
        | Action::Duplicate(id) => {
            let message = session.world().messages_in_flight().find(|message| message.message_id() == *id)?;
            Some(HitTarget::Message(message.id))
        }
        _ => Some(HitTarget::Node(node?.code())),
    }
}

/// Returns the labels and amounts of the moves used, and of the time left once half of it has passed.
fn budget(
    lesson: &LessonProgress,
    exercise: &Exercise,
    state: AttemptState,
    session: &Session,
    lang: Lang,
) -> Vec<(String, String)> {
    if matches!(state, AttemptState::Solved | AttemptState::SolutionShown | AttemptState::Missed) {
        return Vec::new();
    }
    let Some((_, status)) = lesson.goal() else { return Vec::new() };
    let mut budget = move_budget(exercise, &status.usage, lang);
    let left_us = exercise.deadline_us().saturating_sub(session.now_us());
    // While a move plays, there is nothing to decide.
    if state.can_wait() && left_us <= exercise.goal().within_us / 2 {
        budget.push((strings::TIME_LEFT.get(lang).to_owned(), format_duration(left_us)));
    }
    budget
}

/// Returns a label and an amount for each verb of `usage`, which lists the verbs with their used and allowed counts.
///
/// A verb that is allowed once needs no counter if it is the only one, or if it has a button, which then disables itself.
fn move_budget(exercise: &Exercise, usage: &[(String, u32, u32)], lang: Lang) -> Vec<(String, String)> {
    let allowed_verbs: Vec<_> = usage.iter().filter(|(_, _, allowed)| *allowed > 0).collect();
    let has_one_verb = allowed_verbs.len() == 1;
    let mut budget = Vec::new();
    for (verb, used, allowed) in allowed_verbs {
        if *allowed == 1 && (has_one_verb || has_button(exercise, verb)) {
            continue;
        }
        let label = if has_one_verb && verb == "do" {
            strings::BUDGET_MOVES.get(lang).to_owned()
        } else {
            verb_label(verb, lang)
        };
        budget.push((label, fill!(strings::BUDGET_USED, lang, used, allowed)));
    }
    budget
}

/// Returns whether the lesson offers a button for a move with this verb.
fn has_button(exercise: &Exercise, verb: &str) -> bool {
    exercise.buttons().any(|button| button.action.verb() == verb)
}

/// Builds the buttons under the task, and the instruction for the moves that have none.
struct ButtonBuilder<'a> {
    exercise: &'a Exercise,
    session: &'a Session,
    state: AttemptState,
    lang: Lang,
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
    fn offered_group(&self, group: &ButtonGroup) -> MoveGroup {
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
    fn tools(&self, is_diagram_hidden: bool) -> Vec<MoveButton> {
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
    fn instruction(&self, is_diagram_hidden: bool) -> Option<LocalizedText> {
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
