//! The content of the exercise panel, and the targets of its moves in the diagram.

use std::rc::Rc;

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
        let moves = Moves { exercise, session, state, lang };
        let mut groups: Vec<MoveGroup> = exercise.groups().iter().map(|group| moves.offered(group)).collect();
        groups.push(MoveGroup { label: String::new(), buttons: moves.tools(lesson.is_diagram_hidden()) });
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
            instruction: moves.instruction(lesson.is_diagram_hidden()).map_or("", |text| text.get(lang)),
        }
    }
}

/// Returns the nodes and messages on which the usable buttons act or, if there are none, whose menus have a move.
pub(crate) fn targets(exercise: &Exercise, session: &Session) -> Vec<HitTarget> {
    let in_menus = exercise.diagram_moves(session.world());
    let mut targets = Vec::new();
    let mut moves: Vec<_> = exercise.buttons().map(|button| (&button.action, button.node)).collect();
    if !moves.iter().any(|(action, _)| exercise.permits(action, session)) {
        moves.extend(in_menus.iter().map(|action| (action, action.node())));
    }
    for (action, node) in moves.into_iter().filter(|(action, _)| exercise.permits(action, session)) {
        let target = match action {
            Action::Drop(id)
            | Action::Hold(id)
            | Action::Release(id)
            | Action::Deliver(id)
            | Action::Duplicate(id) => {
                let message = session.world().messages_in_flight().find(|it| it.message_id() == *id);
                message.map(|message| HitTarget::Message(message.id))
            }
            _ => node.map(|node| HitTarget::Node(node.code())),
        };
        if let Some(target) = target.filter(|target| !targets.contains(target)) {
            targets.push(target);
        }
    }
    targets
}

/// Returns the budget, and the time left once half of it has passed. It omits a single move, and any that a button makes
/// only once, because that button then disables itself.
fn budget(
    lesson: &LessonProgress,
    exercise: &Exercise,
    state: AttemptState,
    session: &Session,
    lang: Lang,
) -> Vec<(String, String)> {
    let is_decided =
        matches!(state, AttemptState::Solved | AttemptState::SolutionShown | AttemptState::Missed);
    let Some((_, status)) = lesson.goal().filter(|_| !is_decided) else { return Vec::new() };
    let usage: Vec<_> = status.usage.iter().filter(|(.., allowed)| *allowed > 0).collect();
    let mut budget = Vec::new();
    if !matches!(usage[..], [(_, _, 1)]) {
        let has_button = |verb: &str| exercise.buttons().any(|button| button.action.verb() == verb);
        let counted = usage.iter().filter(|(verb, _, allowed)| *allowed > 1 || !has_button(verb));
        budget.extend(counted.map(|(verb, used, allowed)| {
            let is_only_commands = usage.len() == 1 && *verb == "do";
            let label = if is_only_commands {
                strings::BUDGET_MOVES.get(lang).to_owned()
            } else {
                verb_label(verb, lang)
            };
            (label, fill!(strings::BUDGET_USED, lang, used, allowed))
        }));
    }
    let left_us = exercise.deadline_us().saturating_sub(session.now_us());
    // While a move plays, there is nothing to decide.
    if state.can_wait() && left_us <= exercise.goal().within_us / 2 {
        budget.push((strings::TIME_LEFT.get(lang).to_owned(), format_duration(left_us)));
    }
    budget
}

/// The context in which the buttons are built.
struct Moves<'a> {
    exercise: &'a Exercise,
    session: &'a Session,
    state: AttemptState,
    lang: Lang,
}

impl Moves<'_> {
    /// Returns why no move can be made, if the attempt is decided.
    fn closure(&self) -> Option<String> {
        let text = match self.state {
            AttemptState::Solved => strings::EXERCISE_SOLVED,
            AttemptState::Missed | AttemptState::SolutionShown => strings::ATTEMPT_OVER,
            _ => return None,
        };
        Some(text.get(self.lang).to_owned())
    }

    /// Returns whether the attempt is over, and `action` can start the next one.
    fn restarts(&self, action: &Action) -> bool {
        matches!(self.state, AttemptState::Missed | AttemptState::SolutionShown)
            && self.exercise.can_start_with(action)
    }

    fn button(&self, name: String, action: &Action) -> MoveButton {
        let is_chosen = self.exercise.moves(self.session).iter().any(|made| made.action == *action);
        if self.restarts(action) {
            return MoveButton { name, intent: Intent::RetryWith(action.clone()), refusal: None, is_chosen };
        }
        let refusal = self.closure().or_else(|| self.exercise.refusal(action, self.session, self.lang));
        MoveButton { name, intent: Intent::Act(action.clone()), refusal, is_chosen }
    }

    fn offered(&self, group: &ButtonGroup) -> MoveGroup {
        let label = self.exercise.label(group, self.lang);
        if let [only] = &group.buttons[..] {
            return MoveGroup { label: String::new(), buttons: vec![self.button(label, &only.action)] };
        }
        let buttons =
            group.buttons.iter().map(|it| self.button(it.name(self.session, self.lang), &it.action));
        MoveGroup { label, buttons: buttons.collect() }
    }

    fn is_offered(&self, verb: &str) -> bool {
        self.exercise.groups().iter().flat_map(|group| &group.buttons).any(|it| it.action.verb() == verb)
    }

    /// Returns a button for each crash or freeze of the learner's that is still in effect, if the solution undoes
    /// such a fault or it is the only one, and the lesson has no button for that.
    fn undo_buttons(&self) -> Vec<MoveButton> {
        let mut buttons = Vec::new();
        let moves = self.exercise.moves(self.session);
        let faults =
            moves.iter().filter(|made| matches!(made.action, Action::Crash { .. } | Action::Pause(_)));
        // The advice then names the node.
        let is_advised =
            faults.count() == 1 && matches!(self.state, AttemptState::Turn | AttemptState::Settled);
        for made in moves {
            let (text, node, repair) = match made.action {
                Action::Crash { node, .. } => (strings::RESTART_NAMED, node, Action::Restart(node)),
                Action::Pause(node) => (strings::RESUME_NAMED, node, Action::Resume(node)),
                _ => continue,
            };
            let name = fill!(text, self.lang, node = self.session.node_name(node, self.lang));
            let button = MoveButton { is_chosen: false, ..self.button(name, &repair) };
            let is_needed = (is_advised || self.exercise.is_solved_with(repair.verb()))
                && !self.is_offered(repair.verb());
            if is_needed && button.refusal.is_none() && !buttons.contains(&button) {
                buttons.push(button);
            }
        }
        buttons
    }

    /// Returns the buttons for undoing a fault, drawing a partition, healing the network and letting time pass, where they apply.
    fn tools(&self, is_diagram_hidden: bool) -> Vec<MoveButton> {
        let state = self.state;
        let lang = self.lang;
        let tool = |name: LocalizedText, intent, refusal: Option<LocalizedText>| MoveButton {
            name: name.get(lang).to_owned(),
            intent,
            refusal: self.closure().or_else(|| Some(refusal?.get(lang).to_owned())),
            is_chosen: false,
        };
        let mut tools = self.undo_buttons();
        if self.exercise.goal().allows("cut") && !is_diagram_hidden {
            let refusal =
                (!self.exercise.can_afford("cut", self.session)).then_some(strings::NO_PARTITION_LEFT);
            tools.push(tool(strings::DRAW_PARTITION, Intent::Tool(Some(Tool::Cut)), refusal));
        }
        let is_forbidden =
            self.exercise.goal().allowed.iter().any(|(verb, count)| verb == "heal" && *count == 0);
        let needs_button = !is_diagram_hidden && !is_forbidden && !self.is_offered("heal");
        if needs_button && !self.session.world().partitions().is_empty() {
            let heal = self.button(strings::HEAL.get(lang).to_owned(), &Action::Heal);
            tools.push(MoveButton { is_chosen: false, ..heal });
        }
        if self.exercise.involves_waiting() || (state.can_wait() && state != AttemptState::Ready) {
            let refusal = (!state.can_wait()).then_some(strings::TIME_IS_PASSING);
            tools.push(tool(strings::LET_TIME_PASS, Intent::Lesson(LessonIntent::Wait), refusal));
        }
        tools
    }

    fn instruction(&self, is_diagram_hidden: bool) -> Option<LocalizedText> {
        if self.exercise.groups().iter().flat_map(|group| &group.buttons).any(|it| self.restarts(&it.action))
        {
            return Some(strings::CHOOSE_AGAIN);
        }
        if self.closure().is_some() || is_diagram_hidden {
            return None;
        }
        let repairs = self.session.world().active_faults().into_iter().filter_map(|fault| match fault {
            ActiveFault::Down(_) => Some("restart"),
            ActiveFault::Paused(_) => Some("resume"),
            ActiveFault::Held(_) => Some("release"),
            _ => None,
        });
        let has_buttons = !self.undo_buttons().is_empty();
        let repairs = repairs.filter(|verb| self.exercise.is_solved_with(verb) && !has_buttons);
        let repairs: Vec<&str> = repairs.collect();
        let verbs = self.exercise.goal().allowed.iter().map(|(verb, _)| verb.as_str()).chain(repairs);
        let mut verbs =
            verbs.filter(|verb| self.exercise.can_afford(verb, self.session) && !self.is_offered(verb));
        verbs.find_map(|verb| match verb {
            "crash" => Some(strings::CRASH_INSTRUCTION),
            "restart" => Some(strings::RESTART_INSTRUCTION),
            "pause" => Some(strings::PAUSE_INSTRUCTION),
            "resume" => Some(strings::RESUME_INSTRUCTION),
            "cut" => Some(strings::CUT_INSTRUCTION),
            "drop" | "duplicate" | "hold" | "release" | "deliver" => Some(strings::MESSAGE_INSTRUCTION),
            "oneway" | "wipe" | "fire" | "finish" => Some(strings::NODE_INSTRUCTION),
            _ => None,
        })
    }
}
