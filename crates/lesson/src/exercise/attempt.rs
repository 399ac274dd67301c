//! A learner's attempt at an exercise: where playback stops after each move, and what the learner is told.
//!
//! After every move, the run is simulated ahead on a copy. Playback then runs to one of four stops: the goal, a
//! moment at which the stored solution acts, the point at which the system has settled, or a miss. Virtual time
//! passes only up to that stop, so the time limit cannot expire while the learner thinks.
//!
//! Each frame simulates a bounded number of steps ahead, up to the time limit. Before a move is called a miss, the
//! attempt tries the rest of the solution from there, and then the other moves that remain. At the stop, it writes its
//! feedback from the run. Whatever lies between the last visible effect and the stop takes 0.75 s.
//!
//! The attempt decides only where playback stops and what is said. Whether a goal is reached depends on the run alone,
//! in the page as in `faultscope grade`.

mod advice;
mod cues;
mod feedback;
mod forecast;
mod search;

use std::rc::Rc;

use faultscope_core::NodeId;
use faultscope_framework::run::pacing::{CursorTransition, MAX_STEPS_PER_FRAME, Pace};
use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::Lang;
use faultscope_sim::ScheduledAction;
use feedback::Feedback;
pub use feedback::Report;
use forecast::{Forecast, Plan, StopReason};

use super::Exercise;
use crate::GoalStatus;
use crate::lesson::progress::LessonProgress;

/// The real time from the last visible effect to the stop, in microseconds.
const TAIL_US: u64 = 750_000;
/// The real time above which a move's effects are played without routine traffic, in microseconds. The stops at
/// deciding events do not count, because leaving out traffic would not shorten them.
const LONG_US: u64 = 8_000_000;
/// The real time in which [`MAX_STEPS_PER_FRAME`] steps are simulated ahead, in microseconds.
const FRAME_US: u64 = 16_000;
/// A slower frame simulates more steps ahead, in proportion to its duration up to this limit, in microseconds.
const MAX_FRAME_US: u64 = 4 * FRAME_US;

/// The stops that the run does not determine. A link names each by its index, so add any new one at the end.
const LINKED_STOPS: [StopReason; 4] =
    [StopReason::Turn, StopReason::Settled, StopReason::Missed, StopReason::Expired];

/// The state of an attempt.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AttemptState {
    /// The learner has not moved yet.
    Ready,
    /// The effects of a move are playing.
    Playing,
    /// Playback is running towards the expiry of this node's timer with this name.
    Waiting(NodeId, &'static str),
    /// The learner has paused playback before its stop.
    Paused,
    /// Playback has stopped so that the learner can act.
    Turn,
    /// The effects have ended, and the learner has moves left.
    Settled,
    /// No allowed action is left that could reach the goal.
    Missed,
    /// The learner has reached the goal.
    Solved,
    /// The stored solution is playing or has been played.
    SolutionShown,
}

impl AttemptState {
    /// Returns whether playback is at rest and letting time pass would continue the attempt.
    pub const fn can_wait(self) -> bool {
        matches!(self, Self::Ready | Self::Paused | Self::Turn | Self::Settled)
    }
}

/// The learner's progress in one exercise, across retries.
///
/// Call [`Attempt::follow`] whenever the run or its cursor has changed. While [`Attempt::is_planning`] holds, call
/// [`Attempt::plan`] once per frame, and then play [`Attempt::transition`].
pub struct Attempt {
    exercise: Rc<Exercise>,
    /// The moves on which the plan is based.
    moves: Vec<ScheduledAction>,
    /// The simulation that will replace the plan, while it is in progress.
    forecast: Option<Box<Forecast>>,
    /// The real time that the latest forecast has taken, in microseconds.
    planning_us: u64,
    /// The step after which the learner last let time pass.
    waited_step: u64,
    plan: Plan,
    /// The feedback from the moment at which the cursor reached the plan's stop.
    feedback: Option<Feedback>,
    is_solution_shown: bool,
    hints_shown: usize,
}

impl Attempt {
    /// Starts an attempt without any moves.
    pub fn new(exercise: Rc<Exercise>) -> Self {
        Self {
            plan: Plan::new(exercise.start, StopReason::Ready),
            exercise,
            moves: Vec::new(),
            forecast: None,
            planning_us: 0,
            waited_step: 0,
            feedback: None,
            is_solution_shown: false,
            hints_shown: 0,
        }
    }

    /// Returns the exercise being attempted.
    pub const fn exercise(&self) -> &Rc<Exercise> {
        &self.exercise
    }

    /// Forgets everything about the previous try except the hints shown.
    pub fn restart(&mut self) {
        *self = Self { hints_shown: self.hints_shown, ..Self::new(self.exercise.clone()) };
    }

    /// Brings the attempt up to date with the session. The lesson's goal status must be current.
    pub fn follow(&mut self, lesson: &LessonProgress, session: &Session) {
        let Some((_, status)) = lesson.goal() else { return };
        let moves = self.exercise.moves(session);
        let is_solved =
            status.is_achieved() && self.plan.outcome == StopReason::Solved && self.feedback.is_some();
        if is_solved && self.is_solution_shown == lesson.is_solution_shown() {
            return;
        }
        if self.moves != moves || self.is_solution_shown != lesson.is_solution_shown() {
            self.restart();
            self.moves = moves.to_vec();
            self.is_solution_shown = lesson.is_solution_shown();
            if !moves.is_empty() && !self.is_solution_shown {
                self.forecast = Some(Forecast::new(&self.exercise, session, false));
            }
        }
        if let Some(outcome) = decided_outcome(status) {
            if self.plan.outcome != outcome {
                self.feedback = None;
            }
            self.plan = Plan::new(session.cursor_position(), outcome);
            self.forecast = None;
        }
        if self.feedback.is_none() && self.forecast.is_none() && self.has_arrived(session) {
            self.feedback = Some(self.describe(status, session));
        }
    }

    /// Returns the numbers by which a link names the stop that the cursor has reached, if the run does not determine that: its
    /// kind, whether it is undecided, and the step after which the learner last let time pass.
    pub fn linked_stop(&self, session: &Session) -> Option<[u64; 3]> {
        let kind = LINKED_STOPS.iter().position(|reason| *reason == self.plan.outcome)?;
        let is_at_stop = self.feedback.is_some() && self.has_arrived(session);
        is_at_stop.then_some([kind as u64, self.plan.is_undecided.into(), self.waited_step])
    }

    /// Makes the cursor the stop that [`Self::linked_stop`] has named, in a new attempt. Planning from there would find a later one.
    pub fn resume_at(&mut self, [kind, is_undecided, waited_step]: [u64; 3], session: &Session) {
        let Some(&outcome) = usize::try_from(kind).ok().and_then(|kind| LINKED_STOPS.get(kind)) else {
            return;
        };
        self.moves = self.exercise.moves(session).to_vec();
        self.waited_step = waited_step.min(session.step());
        self.plan = Plan { is_undecided: is_undecided != 0, ..Plan::new(session.cursor_position(), outcome) };
    }

    fn describe(&self, status: &GoalStatus, session: &Session) -> Feedback {
        if let Some(objection) = &status.objection {
            return Feedback::from_reason(objection.clone());
        }
        if let Some(step) = status.reached
            && status.is_achieved()
            && step != session.step()
        {
            let mut reached = session.fork();
            reached.seek_step(step);
            return Feedback::new(&self.exercise, &self.plan, self.waited_step, &reached);
        }
        Feedback::new(&self.exercise, &self.plan, self.waited_step, session)
    }

    fn has_arrived(&self, session: &Session) -> bool {
        session.cursor_position() >= self.plan.stop
    }

    /// Lets time pass without a move. If the cursor is before the current stop, that stop remains.
    pub fn wait(&mut self, session: &Session) {
        if self.forecast.is_none() && self.has_arrived(session) {
            self.forecast = Some(Forecast::new(&self.exercise, session, true));
            self.feedback = None;
            self.planning_us = 0;
            self.waited_step = session.step();
        }
    }

    /// Returns whether the next stop is still being computed.
    pub const fn is_planning(&self) -> bool {
        self.forecast.is_some()
    }

    /// Returns whether the attempt is open only because there were too many further moves to try.
    pub(crate) const fn is_undecided(&self) -> bool {
        self.plan.is_undecided
    }

    /// Simulates further to find the next stop. The session is not affected.
    ///
    /// `frame_us` is the real time since the previous frame, in microseconds. Longer frames simulate more steps, so
    /// that a low frame rate does not delay the verdict.
    pub fn plan(&mut self, session: &Session, frame_us: u64) {
        let Some(forecast) = &mut self.forecast else { return };
        self.planning_us = self.planning_us.saturating_add(frame_us);
        let max_steps = MAX_STEPS_PER_FRAME * frame_us.clamp(FRAME_US, MAX_FRAME_US) / FRAME_US;
        if let Some(plan) = forecast.advance(&self.exercise, session, max_steps) {
            self.plan = plan;
            self.forecast = None;
            self.feedback = None;
        }
    }

    /// Returns the transition from the cursor to the next stop, which follows the last visible effect within a
    /// second. If the transition would be long, the session's focus makes routine traffic background until the
    /// lesson next restores it.
    pub fn transition(&self, lesson: &LessonProgress, session: &mut Session) -> CursorTransition {
        let from = session.cursor_position();
        let mut last_shown = self.plan.last_shown.max(from);
        let stop = self.plan.stop.max(from);
        if lesson.is_diagram_hidden() {
            return CursorTransition::on_dashboard(session, from, stop, Pace::Normal);
        }
        // Without effects, routine traffic shows how the system carries on, if there is time to follow it.
        if last_shown == from && CursorTransition::to_last_effect(session, stop).moving_us() <= LONG_US {
            last_shown = stop;
        }
        let mut transition = CursorTransition::to_last_effect(session, last_shown);
        if transition.moving_us() > LONG_US {
            let mut focus = session.focus().clone();
            focus.ignored_types.extend(self.exercise.routine_types.iter().map(|name| (*name).to_owned()));
            session.set_focus(focus);
            transition = CursorTransition::to_last_effect(session, last_shown);
        }
        // If the move itself is the last effect, the learner has been waiting since planning began.
        let tail_us =
            if transition.end() == from { TAIL_US.saturating_sub(self.planning_us) } else { TAIL_US };
        transition.with_tail(last_shown, tail_us).ending_at(stop)
    }

    /// Returns the state at the cursor. `is_playing` says whether playback is running or about to run.
    pub fn state(&self, session: &Session, is_playing: bool) -> AttemptState {
        let has_feedback = self.feedback.is_some();
        match self.plan.outcome {
            _ if self.is_solution_shown => AttemptState::SolutionShown,
            StopReason::Solved if has_feedback => AttemptState::Solved,
            outcome if outcome.is_miss() && has_feedback => AttemptState::Missed,
            _ if is_playing => self.awaited_timer(session).unwrap_or(AttemptState::Playing),
            _ if !has_feedback || !self.has_arrived(session) => AttemptState::Paused,
            StopReason::Ready => AttemptState::Ready,
            StopReason::Turn => AttemptState::Turn,
            _ => AttemptState::Settled,
        }
    }

    /// Returns the timer that is awaited at the cursor, if there is one.
    fn awaited_timer(&self, session: &Session) -> Option<AttemptState> {
        if self.is_planning() || self.exercise.hides_diagram {
            return None;
        }
        let wait = self.plan.wait?;
        // The wait itself may be compressed to a moment, so it is announced from the start of playback.
        (session.cursor_position() < wait.end).then_some(AttemptState::Waiting(wait.node, wait.name))
    }

    /// Returns the goal's hints that the learner has been shown.
    pub fn hints(&self, lang: Lang) -> Vec<String> {
        let shown = self.exercise.goal.hints.iter().take(self.hints_shown);
        shown.map(|hint| self.exercise.player.interpolate(hint, lang)).collect()
    }

    /// Shows the next hint, if there is one.
    pub const fn show_hint(&mut self) {
        self.hints_shown += 1;
    }
}

/// Returns the outcome if the run up to the cursor decides it, however the cursor got there.
fn decided_outcome(status: &GoalStatus) -> Option<StopReason> {
    if status.is_achieved() {
        Some(StopReason::Solved)
    } else if status.has_altered_start || status.is_over_budget() || status.objection.is_some() {
        Some(StopReason::Invalid)
    } else if status.is_expired {
        Some(StopReason::Expired)
    } else {
        None
    }
}
