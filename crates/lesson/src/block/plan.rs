//! Turns one press of a figure's button into moves: the requests that its fault needs, and the fault at its moment.
//!
//! The moves are found on a copy of the run. Each of two runs side by side has a plan of its own, because they may have
//! different leaders, or reach the moment at different times.

use faultscope_core::NodeId;
use faultscope_framework::run::buttons;
use faultscope_framework::run::move_log::MoveLog;
use faultscope_framework::run::predicate::{Predicate, PredicateMatcher};
use faultscope_framework::run::session::{CursorPosition, Session};
use faultscope_lab::control::{Control, ControlKind};
use faultscope_lab::i18n::LocalizedText;
use faultscope_sim::{Action, World};

use super::sequence::Instruction;
use crate::MAX_UNTIL_STEPS;
use crate::narrator::control::{ControlRule, Request, lab_controls};
use crate::narrator::{Script, Story};

/// The most virtual time by which a move follows the step for which it has waited, in microseconds.
const MAX_DELAY_US: u64 = 20_000;

/// Actions that playback applies when it reaches their position. Any other edit of the run invalidates them.
#[derive(Clone, Debug)]
pub struct PlannedMove {
    /// The position, in the run that has the plan's earlier moves.
    pub position: CursorPosition,
    /// The actions, of which there is at least one.
    pub actions: Vec<Action>,
    /// The label of the lab's button that has these actions, if any.
    pub label: Option<LocalizedText>,
    /// Whether this is what the reader asked for, rather than a request that goes with it.
    pub is_chosen: bool,
}

/// A button, as a function of the run's state.
pub(super) type Button<'a> = &'a dyn Fn(&World) -> Option<Control>;

/// Returns the actions of a control, if it is a button.
pub(super) fn actions_of(control: Option<Control>) -> Vec<Action> {
    match control {
        Some(Control { kind: ControlKind::Button(actions), .. }) => actions,
        _ => Vec::new(),
    }
}

/// Returns the moves of one press. There are none if the button cannot act.
pub(super) fn plan(
    script: &Script,
    session: &Session,
    button: Button<'_>,
    rule: &ControlRule,
) -> Vec<PlannedMove> {
    let waits = rule.until.is_some() || actions_of(button(session.world())).is_empty();
    let attempt = |requests: &[Request], until: Option<&Predicate>| {
        let mut planner = Planner { script, session: session.fork(), moves: Vec::new() };
        planner.make_requests(requests)?;
        if !waits {
            planner.wait_for_rest();
        }
        planner.press(button, until)?;
        planner.moves.last_mut()?.is_chosen = true;
        // The fault stands even if it leaves nobody to make the request.
        _ = planner.make_requests(&rule.after);
        Some(planner.moves)
    };
    // A request may already be under way. Another fault may keep the moment from coming at all.
    let until = rule.until.as_ref();
    let unaided = waits.then(|| attempt(&[], until)).flatten();
    unaided.or_else(|| attempt(&rule.before, until)).or_else(|| attempt(&[], None)).unwrap_or_default()
}

/// Returns the moves of an author's own button. There are none unless every instruction can be followed.
pub(super) fn plan_sequence(
    script: &Script,
    session: &Session,
    instructions: &[Instruction],
) -> Vec<PlannedMove> {
    let (mut planner, mut bindings) =
        (Planner { script, session: session.fork(), moves: Vec::new() }, Vec::new());
    if instructions.iter().try_for_each(|it| planner.follow(it, &mut bindings)).is_none() {
        return Vec::new();
    }
    planner.moves.into_iter().map(|planned| PlannedMove { is_chosen: true, ..planned }).collect()
}

/// A copy of the run, and the moves that have been made in it.
struct Planner<'a> {
    script: &'a Script,
    session: Session,
    moves: Vec<PlannedMove>,
}

impl Planner<'_> {
    /// Makes each request once the move before it has been told. Returns `None` if one is impossible.
    fn make_requests(&mut self, requests: &[Request]) -> Option<()> {
        for request in requests {
            self.wait_for_rest();
            match request {
                Request::Act(actions) => self.apply(actions.clone())?,
                Request::Press(id) => self.press_lab_button(id)?,
            }
        }
        Some(())
    }

    fn press_lab_button(&mut self, id: &str) -> Option<()> {
        let index = self.script.control_ids(&self.session).iter().position(|it| it == id)?;
        self.session.go_to(self.script.press_position(&self.session, index)?, u64::MAX);
        self.apply(buttons::actions(&self.session, self.session.state(), index))
    }

    /// Follows an instruction. Returns `None` if it is impossible, or if its moment does not come soon.
    fn follow(&mut self, instruction: &Instruction, bindings: &mut Vec<(String, NodeId)>) -> Option<()> {
        match instruction {
            Instruction::Do(directive) => self.apply(vec![directive.action(bindings).ok()?])?,
            Instruction::Press(id) => self.press_lab_button(id)?,
            Instruction::Drop(name, to) => {
                let find = |world: &World| {
                    let mut messages =
                        world.messages_in_flight().filter(|it| to.is_none_or(|to| to == it.to));
                    Some(Action::Drop(
                        messages.find(|it| it.body.name().eq_ignore_ascii_case(name))?.message_id(),
                    ))
                };
                let position =
                    buttons::first_position(&self.session, &mut |state, _| find(&state.world).is_some())?;
                go_past(&mut self.session, position);
                self.apply(vec![find(self.session.world())?])?;
            }
            Instruction::Until(directive) => {
                let predicate = directive.predicate(bindings).ok()?;
                let (mut matcher, mut found) = (PredicateMatcher::new(&predicate, &self.session), None);
                let position = buttons::first_position(&self.session, &mut |state, step| {
                    found = matcher.holds(state, step);
                    found.is_some()
                })?;
                bindings.extend(predicate.binding().map(str::to_owned).zip(found.flatten()));
                if position != self.session.cursor_position() {
                    go_past(&mut self.session, position);
                }
            }
            Instruction::Wait(Some(wait_us)) => {
                self.session.advance(self.session.now_us() + wait_us, MAX_UNTIL_STEPS).then_some(())?;
            }
            Instruction::Wait(None) => self.wait_for_rest(),
        }
        Some(())
    }

    /// Presses a button as soon as it can act and `until` holds. Returns `None` if that is not soon.
    fn press(&mut self, button: Button<'_>, until: Option<&Predicate>) -> Option<()> {
        let mut matcher = until.map(|until| PredicateMatcher::new(until, &self.session));
        let position = buttons::first_position(&self.session, &mut |state, step| {
            matcher.as_mut().is_none_or(|it| it.holds(state, step).is_some())
                && !actions_of(button(&state.world)).is_empty()
        })?;
        if position != self.session.cursor_position() || !self.moves.is_empty() {
            go_past(&mut self.session, position);
        }
        self.apply(actions_of(button(self.session.world())))
    }

    fn apply(&mut self, actions: Vec<Action>) -> Option<()> {
        let (position, kind) = (self.session.cursor_position(), ControlKind::Button(actions.clone()));
        let label = lab_controls(&self.session, self.session.world())
            .iter()
            .find(|it| it.kind == kind)
            .map(|it| it.label);
        self.session.apply_actions(&actions).ok().filter(|()| !actions.is_empty())?;
        self.moves.push(PlannedMove { position, actions, label, is_chosen: false });
        Some(())
    }

    /// Moves on to the last sentence about the plan's latest move, if it has one.
    fn wait_for_rest(&mut self) {
        if !self.moves.is_empty() {
            let story = Story::new(self.script, &MoveLog::default(), &self.session, &|_| true);
            while let Some(stop) = story.next_stop(&self.session) {
                self.session.go_to(stop, u64::MAX);
            }
            let position = self.session.cursor_position();
            go_past(&mut self.session, position);
        }
    }
}

/// Moves to a time between `position` and the next step, so that the reader sees that state before a move changes it.
pub(super) fn go_past(session: &mut Session, position: CursorPosition) {
    session.go_to(position, u64::MAX);
    let next_us = if session.step_forward() { session.now_us() } else { u64::MAX };
    let now_us = position.now_us.midpoint(next_us).min(position.now_us + MAX_DELAY_US);
    session.go_to(CursorPosition { now_us, ..position }, 0);
}
