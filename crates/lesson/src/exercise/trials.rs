//! Tries an exercise as a learner would: with its solution and with plausible mistakes, using only what it offers.
//!
//! `faultscope lesson --moves` and the controller's tests both play these trials.

use std::fmt;
use std::rc::Rc;

use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::Lang;
use faultscope_sim::Action;

use super::Exercise;
use super::attempt::{Attempt, AttemptState, Report};
use crate::MAX_UNTIL_STEPS;
use crate::lesson::progress::LessonProgress;

/// The maximum number of moves on the diagram that are tried for one verb.
const MAX_DIAGRAM_MOVES: usize = 9;
/// The maximum number of alternatives that are tried for one move of the solution.
const MAX_ALTERNATIVES: usize = 4;

/// One input of a learner. Unless it is [`Input::MoveEarly`], it is made once playback has stopped.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Input {
    /// Makes a move, or nothing if the exercise does not permit it then.
    Move(Action),
    /// Makes a move before the effects of the previous one have played.
    MoveEarly(Action),
    /// Lets time pass.
    Wait,
}

/// A sequence of inputs. After the last, the learner lets time pass for as long as playback stops for a move.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Trial(pub Vec<Input>);

impl fmt::Display for Trial {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (index, input) in self.0.iter().enumerate() {
            if index > 0 {
                f.write_str(", ")?;
            }
            match input {
                Input::Move(action) => write!(f, "{action}")?,
                Input::MoveEarly(action) => write!(f, "{action} (at once)")?,
                Input::Wait => f.write_str("wait")?,
            }
        }
        Ok(())
    }
}

/// The result of a trial.
pub struct TrialResult {
    /// The inputs that the exercise accepted.
    pub played: Trial,
    /// The final state: solved, missed or settled.
    pub state: AttemptState,
    /// The final statement.
    pub report: Report,
    /// The real time for which playback ran after the last input, in microseconds.
    pub delay_us: u64,
    /// Whether the attempt is open only because there were too many further moves to try.
    pub is_undecided: bool,
    /// The flaw that the trial has shown, if any.
    pub flaw: Option<ExerciseFlaw>,
    /// The accepted commands that changed nothing at their node, and sent nothing.
    pub idle_commands: Vec<Action>,
    /// The indices of the goal's `miss` lines whose predicates hold, if the trial has solved the exercise.
    misses: Vec<usize>,
}

impl TrialResult {
    fn move_count(&self) -> usize {
        self.played.0.iter().filter(|input| **input != Input::Wait).count()
    }
}

/// A sign that a trial has met the goal for another reason than the solution does. The author must judge it.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Doubt {
    /// The trial has fewer moves than the solution.
    #[error("this needs fewer moves than the solution")]
    Shortcut,
    /// The `miss` with this English text applies to the trial, but not to the solution.
    #[error("the lesson calls this a mistake: {0}")]
    Mistake(String),
}

/// A flaw in the design of an exercise.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ExerciseFlaw {
    /// The solution has this action, for which there is no control.
    #[error("the solution needs “offer {0}”, since the diagram has no control for it")]
    NotOffered(Action),
    /// The solution does not reach the goal when its moves are made where playback stops.
    #[error("the solution cannot be played with the moves that are offered")]
    Unplayable,
    /// This action is the only button, or the only move, and solves the exercise.
    #[error("the exercise is solved by its only button, {0}; offer plausible wrong moves too")]
    OnlyButton(Action),
    /// There are several buttons, and more than half of them solve the exercise without another move.
    #[error("most of the buttons solve the exercise; choose a goal that needs thought")]
    MostButtons,
    /// The goal has `miss` lines, but none with a predicate or a placeholder applies after these inputs.
    #[error(
        "the miss after “{0}” has no reason from the run; add a “miss” with a predicate or a placeholder"
    )]
    NoReason(Trial),
}

/// An exercise at its start, from which trials are played.
pub struct Trials {
    lesson: LessonProgress,
    session: Session,
    exercise: Rc<Exercise>,
}

impl Trials {
    /// Prepares the exercise of the lesson's current step, if it has one. `session` must be at that step.
    pub fn new(lesson: &LessonProgress, session: &Session) -> Option<Self> {
        let exercise = Rc::new(lesson.exercise(session)?);
        Some(Self { lesson: lesson.clone(), session: session.fork(), exercise })
    }

    /// Returns the inputs that play the stored solution.
    pub fn solution(&self) -> Trial {
        self.with_moves(self.solution_moves().into_iter().map(Input::Move).collect())
    }

    fn solution_moves(&self) -> Vec<Action> {
        self.exercise.solution.moves.iter().map(|it| it.action.clone()).collect()
    }

    /// Prefixes the inputs with a wait if the solution starts with one.
    fn with_moves(&self, mut inputs: Vec<Input>) -> Trial {
        if self.exercise.solution.moves.first().is_some_and(|first| first.is_delayed) {
            inputs.insert(0, Input::Wait);
        }
        Trial(inputs)
    }

    /// Returns the buttons and the moves on the diagram that can be used at the start. Of the partitions, it
    /// returns only those that isolate one node.
    fn first_moves(&self) -> Vec<Action> {
        let mut moves: Vec<Action> = self.exercise.buttons().map(|button| button.action.clone()).collect();
        let on_diagram = self.exercise.diagram_moves(self.session.world());
        for action in on_diagram.into_iter().filter(|action| self.exercise.permits(action, &self.session)) {
            let count = moves.iter().filter(|other| other.verb() == action.verb()).count();
            if count < MAX_DIAGRAM_MOVES && !moves.contains(&action) {
                moves.push(action);
            }
        }
        moves.retain(|action| self.exercise.permits(action, &self.session));
        moves
    }

    /// Returns every single move, and the solution with one move changed, dropped, swapped with the next, made too
    /// early or made too late. Some of them may solve the exercise too.
    pub fn mistakes(&self) -> Vec<Trial> {
        let first_moves = self.first_moves();
        let solution = self.solution_moves();
        let mut trials: Vec<Trial> =
            first_moves.iter().map(|it| Trial(vec![Input::Move(it.clone())])).collect();
        let inputs: Vec<Input> = solution.iter().cloned().map(Input::Move).collect();
        let mut vary = |change: &dyn Fn(&mut Vec<Input>)| {
            let mut inputs = inputs.clone();
            change(&mut inputs);
            trials.push(self.with_moves(inputs));
        };
        for (index, action) in solution.iter().enumerate() {
            let others = first_moves.iter().filter(|other| other.verb() == action.verb() && *other != action);
            for other in others.take(MAX_ALTERNATIVES) {
                vary(&|inputs| replace_move(inputs, index, action, other));
            }
            vary(&|inputs| _ = inputs.remove(index));
            vary(&|inputs| inputs.insert(index, Input::Wait));
            if index > 0 {
                vary(&|inputs| inputs.swap(index - 1, index));
            }
            if index > 0 && self.exercise.solution.moves[index].is_delayed {
                vary(&|inputs| inputs[index] = Input::MoveEarly(action.clone()));
            }
        }
        trials.push(Trial(inputs));
        let excluded = [self.solution(), Trial(Vec::new())];
        let mut distinct = Vec::new();
        for trial in trials {
            if !excluded.contains(&trial) && !distinct.contains(&trial) {
                distinct.push(trial);
            }
        }
        distinct
    }

    /// Plays a trial from the start of the exercise.
    pub fn play(&self, trial: &Trial, lang: Lang) -> TrialResult {
        let mut learner = Learner {
            lesson: self.lesson.clone(),
            session: self.session.fork(),
            attempt: Attempt::new(self.exercise.clone()),
            delay_us: 0,
            idle_commands: Vec::new(),
        };
        let mut played = Vec::new();
        for input in &trial.0 {
            if !matches!(input, Input::MoveEarly(_)) {
                learner.watch();
            }
            if learner.send(input) {
                played.push(input.clone());
            }
        }
        learner.watch();
        while learner.state() == AttemptState::Turn && learner.send(&Input::Wait) {
            played.push(Input::Wait);
            learner.watch();
        }
        let state = learner.state();
        let report = learner.attempt.report(state, &learner.session, lang);
        let lacks_reason = state == AttemptState::Missed
            && !self.exercise.goal.misses.is_empty()
            && !self.exercise.has_specific_reason(&learner.session);
        TrialResult {
            flaw: lacks_reason.then(|| ExerciseFlaw::NoReason(Trial(played.clone()))),
            played: Trial(played),
            state,
            report,
            delay_us: learner.delay_us,
            is_undecided: learner.attempt.is_undecided(),
            misses: match state {
                AttemptState::Solved => self.exercise.holding_misses(&learner.session),
                _ => Vec::new(),
            },
            idle_commands: learner.idle_commands,
        }
    }

    /// Returns why `result` may have met the goal for the wrong reason, given the result of the solution.
    pub fn doubt(&self, result: &TrialResult, solution: &TrialResult) -> Option<Doubt> {
        if let Some(&index) = result.misses.iter().find(|index| !solution.misses.contains(index)) {
            return Some(Doubt::Mistake(self.exercise.goal.misses[index].text.get(Lang::En).to_owned()));
        }
        let is_shorter = result.state == AttemptState::Solved && result.move_count() < solution.move_count();
        is_shorter.then_some(Doubt::Shortcut)
    }

    /// Returns whether a move reaches the goal without another. A trial would also search for further moves.
    fn is_solved_by(&self, action: &Action) -> bool {
        let mut session = self.session.fork();
        if session.apply_action(action.clone()).is_err() {
            return false;
        }
        session.advance(self.exercise.deadline_us(), MAX_UNTIL_STEPS);
        self.lesson.player().evaluate_goal(&session).is_some_and(|status| status.is_achieved())
    }

    /// Returns the flaws of the exercise.
    pub fn flaws(&self) -> Vec<ExerciseFlaw> {
        let is_derived =
            |action: &Action| self.exercise.button(action).is_some_and(|(group, _)| group.is_derived);
        let mut flaws: Vec<ExerciseFlaw> =
            self.solution_moves().into_iter().filter(is_derived).map(ExerciseFlaw::NotOffered).collect();
        if self.play(&self.solution(), Lang::En).state != AttemptState::Solved {
            flaws.push(ExerciseFlaw::Unplayable);
        }
        let moves = self.first_moves();
        // The page has a button for healing whenever the network is partitioned.
        let is_button = |action: &&Action| self.exercise.button(action).is_some() || **action == Action::Heal;
        let buttons: Vec<&Action> = moves.iter().filter(is_button).collect();
        let only_choice = match (&buttons[..], &moves[..]) {
            ([button], _) => Some(*button),
            (_, [action]) => Some(action),
            _ => None,
        };
        if let Some(only) = only_choice
            && self.is_solved_by(only)
        {
            flaws.push(ExerciseFlaw::OnlyButton(only.clone()));
        }
        // Each test is a simulation, so stop once half of the buttons have failed.
        let half = buttons.len().div_ceil(2);
        let failing = buttons.iter().filter(|button| !self.is_solved_by(button));
        if buttons.len() > 1 && failing.take(half).count() < half {
            flaws.push(ExerciseFlaw::MostButtons);
        }
        flaws
    }
}

/// Replaces the move `old` at `index` by `new`, and redirects the later repairs of its node.
fn replace_move(inputs: &mut [Input], index: usize, old: &Action, new: &Action) {
    inputs[index] = Input::Move(new.clone());
    let Some((old, new)) = old.node().zip(new.node()) else { return };
    for input in &mut inputs[index + 1..] {
        if let Input::Move(Action::Restart(node) | Action::Resume(node)) = input
            && *node == old
        {
            *node = new;
        }
    }
}

/// The state of a trial in progress.
struct Learner {
    lesson: LessonProgress,
    session: Session,
    attempt: Attempt,
    delay_us: u64,
    idle_commands: Vec<Action>,
}

impl Learner {
    fn state(&self) -> AttemptState {
        self.attempt.state(&self.session, false)
    }

    fn follow(&mut self) {
        self.lesson.update_goal_status(&self.session);
        self.attempt.follow(&self.lesson, &self.session);
    }

    /// Applies an input, and returns whether the exercise accepted it.
    fn send(&mut self, input: &Input) -> bool {
        let is_accepted = match input {
            Input::Wait if self.state().can_wait() => {
                self.attempt.wait(&self.session);
                true
            }
            Input::Wait => false,
            Input::Move(action) | Input::MoveEarly(action) => {
                self.state().can_wait()
                    && self.attempt.exercise().permits(action, &self.session)
                    && self.apply(action)
            }
        };
        if is_accepted {
            self.delay_us = 0;
        }
        self.follow();
        is_accepted
    }

    /// Applies a move, and records it if it is a command that changes nothing. Returns whether it was valid.
    fn apply(&mut self, action: &Action) -> bool {
        let state = |session: &Session| Some(session.variant().state(session.world().node(action.node()?)?));
        let before = state(&self.session);
        if self.session.apply_action(action.clone()).is_err() {
            return false;
        }
        let mut is_idle = matches!(action, Action::Command { .. }) && state(&self.session) == before;
        if is_idle {
            let last = self.session.step();
            self.session.run().replay(last, last, |_, step| {
                is_idle = step.sent.is_empty() && step.notes.is_empty() && step.writes == 0;
            });
        }
        if is_idle {
            self.idle_commands.push(action.clone());
        }
        true
    }

    /// Plays to the next stop.
    fn watch(&mut self) {
        if self.attempt.is_planning() {
            while self.attempt.is_planning() {
                self.attempt.plan(&self.session, 0);
            }
            let transition = self.attempt.transition(&self.lesson, &mut self.session);
            self.delay_us = transition.real_us();
            self.session.go_to(transition.end(), u64::MAX);
        }
        self.follow();
    }
}
