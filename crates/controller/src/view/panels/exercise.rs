//! The content of the exercise panel, and the targets of its moves in the diagram.
//!
//! An exercise asks the learner to reach a goal within a budget of *moves*, such as one crash and two partitions. The budget
//! counts moves by their *verb*, which is the action's name in a run spec: `crash`, `cut`, or `do` for a command. The learner
//! makes a move with a button under the task, or through a menu in the diagram.

mod buttons;

use std::rc::Rc;

use faultscope_core::NodeId;
use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::{Lang, fill};
use faultscope_lab::units::format_duration;
use faultscope_lesson::exercise::Exercise;
use faultscope_lesson::exercise::attempt::{Attempt, AttemptState, Report};
use faultscope_lesson::lesson::progress::LessonProgress;
use faultscope_scene::HitTarget;
use faultscope_sim::Action;

use self::buttons::{ButtonBuilder, has_button};
use crate::intent::Intent;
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
