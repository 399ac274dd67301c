//! Turns one press of a button into moves: the requests that its fault needs, and the fault at its moment.
//!
//! The moves are found on a copy of the run. Each of two runs side by side has a plan of its own, because they may have
//! different leaders, or reach the moment at different times.
//!
//! For example, *Crash the coordinator* shows nothing in an idle system. The script's `control` entry says to start a
//! transfer `before`, and to wait `until` the votes are in. The plan is then the transfer now, and the crash at that
//! later position.
//!
//! A request `after` a fault waits until the fault's effects have been told. In *Play*, a fault that is made at once leaves it to be
//! planned when those have been forecast, so that the press need not simulate them.

use faultscope_core::NodeId;
use faultscope_framework::run::buttons;
use faultscope_framework::run::move_log::{MoveKind, MoveLog, PressedButton};
use faultscope_framework::run::predicate::{Predicate, PredicateMatcher};
use faultscope_framework::run::session::{CursorPosition, Session};
use faultscope_lab::control::{Control, ControlKind};
use faultscope_lab::i18n::LocalizedString;
use faultscope_sim::{Action, World};

use super::control::{ControlRule, control_label, find_button, lab_controls};
use super::{Script, Story, Traffic};
use crate::language::moves::{Actor, Instruction, InstructionKind};
use crate::{LessonError, LessonErrorKind};

/// The most virtual time by which a move follows the step for which it has waited, in microseconds.
const MAX_DELAY_US: u64 = 20_000;

/// Actions that playback applies when it reaches their position. Any other edit of the run invalidates them.
#[derive(Clone, Debug)]
pub struct PlannedMove {
    /// The position, in the run that has the plan's earlier moves.
    pub position: CursorPosition,
    /// The actions, of which there is at least one.
    pub actions: Vec<Action>,
    /// The lab's button that has these actions, if any.
    pub pressed: Option<PressedButton>,
    /// Whether this is what the reader asked for, rather than a request that goes with it.
    pub is_chosen: bool,
    /// Whether such a request comes after what the reader asked for.
    pub(super) follows_fault: bool,
    /// The id of this fault's button, if the requests after it have [yet to be planned](Script::plan_later_requests). The fault may
    /// put another button in its place.
    pub(super) unfinished_button: Option<&'static str>,
    /// The label of the button that such a request goes with.
    pub(super) button: LocalizedString,
}

impl PlannedMove {
    /// Returns the move for the log of `session`, which has just applied the actions.
    pub fn kind(&self, session: &Session) -> MoveKind {
        match MoveKind::latest_actions(self.actions.len(), self.pressed, session) {
            MoveKind::Actions(actions, _) if !self.is_chosen => MoveKind::Automatic {
                actions,
                follows_fault: self.follows_fault,
                button: self.button.clone(),
            },
            kind => kind,
        }
    }
}

/// A button, as a function of the run's state.
pub(crate) type Button<'a> = &'a dyn Fn(&World) -> Option<Control>;

/// Returns the actions of a control, if it is a button.
pub(crate) fn actions_of(control: Option<Control>) -> Vec<Action> {
    match control {
        Some(Control { kind: ControlKind::Button(actions), .. }) => actions,
        _ => Vec::new(),
    }
}

/// Returns the lab's button that has exactly these actions in `world`, if any.
pub(super) fn button_with(actions: &[Action], session: &Session, world: &World) -> Option<PressedButton> {
    let kind = ControlKind::Button(actions.to_vec());
    lab_controls(session, world).iter().find(|it| it.kind == kind).map(PressedButton::from)
}

impl ControlRule {
    const fn has_requests(&self) -> bool {
        !self.before.is_empty() || !self.after.is_empty()
    }
}

impl Script {
    fn button_rule<'a>(&'a self, session: &'a Session, index: usize) -> Option<&'a ControlRule> {
        self.rule_of(session, lab_controls(session, session.world()).get(index)?.id)
    }

    fn rule_of<'a>(&'a self, session: &'a Session, id: &str) -> Option<&'a ControlRule> {
        self.control_rules(session).find(|rule| rule.ids.iter().any(|it| it == id))
    }

    /// Returns whether the lab's button at `index` makes requests around its fault.
    pub(super) fn has_requests(&self, session: &Session, index: usize) -> bool {
        self.button_rule(session, index).is_some_and(ControlRule::has_requests)
    }

    /// Returns the switch that a press of the lab's button at `index` must first turn on, if any.
    pub fn missing_traffic(&self, session: &Session, index: usize) -> Option<Traffic> {
        if !self.button_rule(session, index)?.needs_traffic {
            return None;
        }
        self.traffic(session).filter(|it| !it.is_on && self.press_position(session, index).is_some())
    }

    /// Returns the one move of a press of the lab's button at `index`, without any request, or `None` if it is refused.
    pub fn plain_press(&self, session: &Session, index: usize) -> Option<PlannedMove> {
        let position = self.press_position(session, index)?;
        let pressed = lab_controls(session, session.world()).get(index).map(PressedButton::from);
        let mut ready = session.fork();
        ready.go_to(position, u64::MAX);
        Some(PlannedMove {
            position,
            actions: buttons::actions(&ready, ready.state(), index),
            pressed,
            is_chosen: true,
            follows_fault: false,
            unfinished_button: None,
            button: LocalizedString::default(),
        })
    }

    /// Returns the moves of a press of the lab's button at `index` in *Play*. There are none if it is refused. A user who
    /// presses before the run `is_at_rest` has chosen the moment, so the button adds its requests only if it cannot act.
    pub fn plan_press(&self, session: &Session, index: usize, is_at_rest: bool) -> Vec<PlannedMove> {
        let button = |world: &World| lab_controls(session, world).into_iter().nth(index);
        let rule = self.button_rule(session, index);
        let rule = rule.filter(|it| it.has_requests());
        let plain = if rule.is_some() && is_at_rest { None } else { self.plain_press(session, index) };
        match (plain, rule) {
            (None, Some(rule)) => {
                let label = control_label(session, index).unwrap_or_default();
                let Some(mut planner) = plan_fault(self, session, &button, &label, rule) else {
                    return Vec::new();
                };
                if let [fault] = &mut planner.moves[..] {
                    fault.unfinished_button =
                        button(session.world()).map(|it| it.id).filter(|_| !rule.after.is_empty());
                    return planner.moves;
                }
                planner.finish(rule)
            }
            (plain, _) => plain.into_iter().collect(),
        }
    }

    /// Returns the requests that follow `fault`, which is the session's latest move and has this `story`.
    pub(super) fn plan_later_requests(
        &self,
        session: &Session,
        fault: &PlannedMove,
        story: &Story,
    ) -> Vec<PlannedMove> {
        let Some(rule) = fault.unfinished_button.and_then(|id| self.rule_of(session, id)) else {
            return Vec::new();
        };
        let mut planner = Planner::new(self, session, fault.button.clone());
        if rule.after.first().is_some_and(waits_for_rest) {
            planner.go_to_rest(story);
        }
        planner.finish(rule)
    }
}

/// Returns the moves of one press of the button with this label. There are none if the button cannot act.
pub(crate) fn plan(
    script: &Script,
    session: &Session,
    button: Button<'_>,
    label: &LocalizedString,
    rule: &ControlRule,
) -> Vec<PlannedMove> {
    plan_fault(script, session, button, label, rule).map(|planner| planner.finish(rule)).unwrap_or_default()
}

/// Plans a press up to its fault, unless the button cannot act.
fn plan_fault<'a>(
    script: &'a Script,
    session: &Session,
    button: Button<'_>,
    label: &LocalizedString,
    rule: &ControlRule,
) -> Option<Planner<'a>> {
    let waits = rule.until.is_some() || actions_of(button(session.world())).is_empty();
    // Makes the `requests`, and presses the button once `until` holds.
    let attempt = |requests: &[Instruction], until: Option<&Predicate>| {
        let mut planner = Planner::new(script, session, label.clone());
        planner.make_requests(requests)?;
        if !waits {
            planner.rest();
        }
        planner.press_when(button, until)?;
        planner.moves.last_mut()?.is_chosen = true;
        Some(planner)
    };
    let until = rule.until.as_ref().and_then(|until| until.resolve(&[]).ok());
    // A request may already be under way, so that the moment comes without another.
    if waits && let Some(planner) = attempt(&[], until.as_ref()) {
        return Some(planner);
    }
    // Another fault may keep the moment from coming at all. The button then acts as soon as it can.
    attempt(&rule.before, until.as_ref()).or_else(|| attempt(&[], None))
}

/// Returns the moves of an author's own button, or why one of its instructions cannot be followed.
pub(crate) fn plan_sequence(
    script: &Script,
    session: &Session,
    instructions: &[Instruction],
) -> Result<Vec<PlannedMove>, LessonError> {
    let mut planner = Planner::new(script, session, LocalizedString::default());
    let mut bindings = Vec::new();
    for instruction in instructions {
        instruction.execute(&mut planner, &mut bindings)?;
    }
    Ok(planner.moves.into_iter().map(|planned| PlannedMove { is_chosen: true, ..planned }).collect())
}

/// A copy of the run, and the moves that have been made in it.
struct Planner<'a> {
    script: &'a Script,
    session: Session,
    /// The label of the button that was pressed, if it has requests.
    button: LocalizedString,
    moves: Vec<PlannedMove>,
}

/// Returns whether a request waits until the move before it has been told, unless a line before it says when.
const fn waits_for_rest(request: &Instruction) -> bool {
    matches!(request.kind, InstructionKind::Do(_) | InstructionKind::Press(_))
}

impl<'a> Planner<'a> {
    fn new(script: &'a Script, session: &Session, button: LocalizedString) -> Self {
        Self { script, session: session.fork(), button, moves: Vec::new() }
    }

    /// Adds the requests that follow the rule's fault, and returns all moves.
    fn finish(mut self, rule: &ControlRule) -> Vec<PlannedMove> {
        let first_request = self.moves.len();
        // The fault stands even if it leaves nobody to make the request.
        _ = self.make_requests(&rule.after);
        for request in &mut self.moves[first_request..] {
            request.follows_fault = true;
        }
        self.moves
    }

    /// Follows a control's `before` or `after` lines. Unless they say when, each move waits until the one before it has been
    /// told. Returns `None` if one is impossible.
    fn make_requests(&mut self, requests: &[Instruction]) -> Option<()> {
        let mut bindings = Vec::new();
        let mut has_waited = false;
        for request in requests {
            if waits_for_rest(request) && !has_waited {
                self.rest();
            }
            request.execute(self, &mut bindings).ok()?;
            has_waited = !request.is_move();
        }
        Some(())
    }

    /// Presses a button as soon as it can act and `until` holds. Returns `None` if that is not soon.
    fn press_when(&mut self, button: Button<'_>, until: Option<&Predicate>) -> Option<()> {
        let mut matcher = until.map(|until| PredicateMatcher::new(until, &self.session));
        let position = buttons::first_position(&self.session, &mut |state, step| {
            matcher.as_mut().is_none_or(|it| it.holds(state, step).is_some())
                && !actions_of(button(&state.world)).is_empty()
        })?;
        if position != self.session.cursor_position() || !self.moves.is_empty() {
            go_past(&mut self.session, position);
        }
        self.apply(&actions_of(button(self.session.world()))).ok()
    }

    /// Moves on to the last sentence about the plan's latest move, if it has one.
    fn rest(&mut self) {
        if !self.moves.is_empty() {
            let story = Story::new(self.script, &MoveLog::default(), &self.session, &|_| true);
            self.go_to_rest(&story);
        }
    }

    /// Moves on to the last sentence of `story`.
    fn go_to_rest(&mut self, story: &Story) {
        while let Some(stop) = story.next_stop(&self.session) {
            self.session.go_to(stop, u64::MAX);
        }
        self.show_state();
    }
}

impl Actor for Planner<'_> {
    fn session(&self) -> &Session {
        &self.session
    }

    fn apply(&mut self, actions: &[Action]) -> Result<(), LessonErrorKind> {
        let position = self.session.cursor_position();
        let pressed = button_with(actions, &self.session, self.session.world());
        self.session.apply_actions(actions).map_err(LessonErrorKind::Run)?;
        self.moves.push(PlannedMove {
            position,
            actions: actions.to_vec(),
            pressed,
            is_chosen: false,
            follows_fault: false,
            unfinished_button: None,
            button: self.button.clone(),
        });
        Ok(())
    }

    /// The reader is waiting, so this looks no further ahead than a press does, except for a given time.
    fn play_until(&mut self, predicate: &Predicate) -> Option<Option<NodeId>> {
        if predicate.time_us().is_some() {
            return self.session.play_until(predicate);
        }
        let mut matcher = PredicateMatcher::new(predicate, &self.session);
        let mut found = None;
        let position = buttons::first_position(&self.session, &mut |state, step| {
            found = matcher.holds(state, step);
            found.is_some()
        })?;
        if position != self.session.cursor_position() {
            go_past(&mut self.session, position);
        }
        found
    }

    fn show_state(&mut self) {
        let position = self.session.cursor_position();
        go_past(&mut self.session, position);
    }

    fn press(&mut self, id: &str) -> Result<(), LessonErrorKind> {
        let index = find_button(&self.session, id)?;
        let Some(position) = self.script.press_position(&self.session, index) else {
            return Err(LessonErrorKind::Refused(format!("“{id}” cannot act now")));
        };
        self.session.go_to(position, u64::MAX);
        self.apply(&buttons::actions(&self.session, self.session.state(), index))
    }

    fn wait_for_rest(&mut self) -> Result<(), LessonErrorKind> {
        self.rest();
        Ok(())
    }
}

/// Moves to a time between `position` and the next step, so that the reader sees that state before a move changes it.
pub(crate) fn go_past(session: &mut Session, position: CursorPosition) {
    session.go_to(position, u64::MAX);
    let next_us = if session.step_forward() { session.now_us() } else { u64::MAX };
    let now_us = position.now_us.midpoint(next_us).min(position.now_us + MAX_DELAY_US);
    session.go_to(CursorPosition { now_us, ..position }, 0);
}
