//! The runs that the lab page shows for a task: to the student who does it, and to the teacher who reviews it.

use faultscope_framework::run::session::Session;
use faultscope_lesson::exercise::attempt::AttemptState;
use faultscope_lesson::exercise::grade::{Assignment as Goal, Grade};
use faultscope_lesson::lesson::progress::LessonProgress;
use faultscope_lesson::{Lesson, puzzle};
use faultscope_practice::Text;
use faultscope_program_check::{DEFAULT_DURATION_US, trials};
use faultscope_sim::RunSpec;

use crate::exercise::{self, SeedSearch};
use crate::task::play_to;
use crate::{Answer, Scorecard, Task, TaskKind, program};

/// The number of steps of a submitted run that are simulated before it is shown.
const MAX_REVIEW_STEPS: u64 = 200_000;

/// One opening of a lesson, exercise or challenge by a student.
pub struct Visit {
    task: usize,
    /// The number of solutions that had been viewed when the run was opened.
    solutions_shown: usize,
    /// The last answer that was observed, so that it is reported only once.
    observed: Option<Answer>,
    search: Option<SeedSearch>,
    /// The exercise's seed, once it is known.
    seed: Option<u64>,
    /// The zero-based step at which a lesson opens.
    lesson_step: usize,
}

impl Visit {
    /// Starts the next attempt at a task that has been graded. A finished exercise opens with its last seed.
    pub fn new(card: &Scorecard, task: usize) -> Self {
        let Task { id, lab, kind } = &card.list().tasks[task];
        let solutions_shown = card.round(task);
        let number = solutions_shown.min(Task::MAX_SEEDS - 1);
        let search = match kind {
            TaskKind::Exercise(lesson) => Some(SeedSearch::new(lab, lesson, card.work().seed(*id, number))),
            _ => None,
        };
        Self { task, solutions_shown, observed: None, search, seed: None, lesson_step: 0 }
    }

    /// Makes a lesson open at this zero-based step, or at its last.
    #[must_use]
    pub fn at_lesson_step(self, lesson_step: usize) -> Self {
        Self { lesson_step, ..self }
    }

    /// Returns the run to open, or `None` after trying an exercise's seed that does not fit.
    pub fn step(&mut self, card: &Scorecard) -> Option<RunSpec> {
        let task = &card.list().tasks[self.task];
        match &task.kind {
            TaskKind::Question(_) => None,
            TaskKind::LessonQuestion(lesson, ..) if self.lesson_step == 0 => Some(lesson.run.clone()),
            TaskKind::LessonQuestion(lesson, ..) => {
                Some(at_step(&lesson.id, lesson.steps.len().min(self.lesson_step + 1), lesson.run.clone()))
            }
            TaskKind::Exercise(lesson) => {
                self.seed = self.search.as_mut()?.step();
                Some(at_step(
                    &lesson.id,
                    lesson.steps.len(),
                    RunSpec { seed: self.seed?, ..lesson.run.clone() },
                ))
            }
            TaskKind::Puzzle(id, text) => match card.submitted_run(self.task) {
                Some((run, _)) => Some(run),
                None => Some(at_step(id, 1, puzzle::run_spec(text).ok()?)),
            },
            TaskKind::Challenge(variant, _) => {
                let submitted = match card.marked_answer(self.task) {
                    Some(Answer::Program(source)) => program::open(task.lab, *variant, source),
                    _ => None,
                };
                let starter = || RunSpec::new(task.lab.id, variant.info().id);
                Some(submitted.map_or_else(starter, |session| session.spec_without_cursor()))
            }
        }
    }

    /// Returns whether the open run no longer counts, because its solution has been viewed.
    pub fn is_replaced(&self, card: &Scorecard) -> bool {
        card.mark(self.task).is_some() && card.round(self.task) != self.solutions_shown
    }

    /// Like [`Visit::observe`], for the open puzzle with this id. `moves` are the student's, [as text](puzzle::format_moves).
    pub fn observe_puzzle(
        &mut self,
        card: &Scorecard,
        id: &str,
        moves: &str,
        is_won: bool,
        has_used_hint: bool,
    ) -> Option<(usize, usize, Answer)> {
        let is_assigned = matches!(card.list().tasks[self.task].kind, TaskKind::Puzzle(own, _) if own == id);
        let attempt = card.next_attempt(self.task).filter(|_| is_assigned)?;
        let answer = if has_used_hint && attempt == 0 {
            Answer::HintShown
        } else if is_won {
            Answer::Solved(moves.to_owned())
        } else if moves.is_empty() && !matches!(self.observed, Some(Answer::Unfinished(_))) {
            // The page reports no moves until the puzzle has loaded. Only later does that mean *Start again*.
            return None;
        } else {
            Answer::Unfinished(moves.to_owned())
        };
        let is_new = self.observed.replace(answer.clone()).as_ref() != Some(&answer);
        is_new.then_some((self.task, attempt, answer))
    }

    /// Returns the task, attempt and answer that the lesson's state adds to the work, if any. `state` is that of the
    /// lesson's exercise.
    pub fn observe(
        &mut self,
        card: &Scorecard,
        progress: &LessonProgress,
        state: Option<AttemptState>,
        session: &Session,
    ) -> Option<(usize, usize, Answer)> {
        let is_at = |task: &Task, lesson: &Lesson, step: usize| {
            task.lab.id == session.lab().id
                && lesson.id == progress.lesson().id
                && step == progress.position()
        };
        card.list().tasks.iter().enumerate().find_map(|(index, task)| match &task.kind {
            // An exercise's lesson can be rewound, so a question counts whichever item was opened.
            TaskKind::LessonQuestion(lesson, step, _)
                if is_at(task, lesson, *step) && progress.is_revealed() =>
            {
                let choice = progress.choice().map(|choice| Answer::Choices(vec![choice as u16]));
                Some((index, card.next_attempt(index)?, choice.unwrap_or(Answer::SolutionShown)))
            }
            TaskKind::Exercise(lesson)
                if index == self.task && is_at(task, lesson, lesson.steps.len() - 1) =>
            {
                let attempt = card.next_attempt(index).filter(|_| !self.is_replaced(card))?;
                let is_achieved = progress.goal().is_some_and(|(_, status)| status.is_achieved());
                let answer = match state {
                    _ if progress.is_solution_shown() => Answer::SolutionShown,
                    _ if is_achieved && self.seed == Some(session.seed()) => {
                        exercise::answer(session).ok()?
                    }
                    Some(AttemptState::Missed) if attempt == 0 => Answer::Missed,
                    _ => return None,
                };
                let is_new = self.observed.replace(answer.clone()).as_ref() != Some(&answer);
                is_new.then_some((index, attempt, answer))
            }
            _ => None,
        })
    }
}

/// Returns a run that opens with the lesson or puzzle `id` at its one-based `step`.
fn at_step(id: &str, step: usize, run: RunSpec) -> RunSpec {
    RunSpec { panels: vec![LessonProgress::format_link_token(id, step)], ..run }
}

impl Scorecard {
    /// Returns the run that shows a task's last attempt and, for a lesson's question, the chosen option. An exercise
    /// opens where it reached the goal, and a program in the run that it failed, if any.
    pub fn submitted_run(&self, index: usize) -> Option<(RunSpec, Option<Text>)> {
        let Task { lab, kind, .. } = self.list().tasks.get(index)?;
        match (kind, self.marked_answer(index)?) {
            (TaskKind::LessonQuestion(lesson, step, question), Answer::Choices(chosen)) => {
                let option = question.options.get(usize::from(*chosen.first()?))?;
                let player = play_to(lab, lesson, *step)?;
                let text = Text::from_fn(&|lang| player.interpolate(&option.text, lang));
                Some((at_step(&lesson.id, step + 1, lesson.run.clone()), Some(text)))
            }
            (TaskKind::Exercise(lesson), Answer::Run(run)) => {
                let run = exercise::parse_run(run)?;
                let end_us = match Goal::new(lab, lesson, Some(run.seed)).map(|goal| goal.grade(&run)) {
                    Ok(Grade::Reached(at_us)) => at_us,
                    _ => run.actions.last()?.time.at_us,
                };
                let mut session = Session::open(lab, &run).ok()?;
                session.advance(end_us, MAX_REVIEW_STEPS);
                Some((at_step(&lesson.id, lesson.steps.len(), session.spec_at_cursor()), None))
            }
            (TaskKind::Puzzle(id, source), Answer::Solved(moves) | Answer::Unfinished(moves)) => {
                let (puzzle, session) = exercise::replay_puzzle(lab, source, moves)?;
                Some((at_step(id, 1, puzzle.spec(&session)), None))
            }
            (TaskKind::Challenge(variant, _), Answer::Program(source)) => {
                let session = program::open(lab, *variant, source)?;
                let trial = trials(&session, DEFAULT_DURATION_US);
                let failing = self.mark(index);
                let failing = failing.and_then(|mark| mark.failing_run);
                let violation = failing.and_then(|(level, seed)| level.check(trial(level, seed)).violation);
                Some((violation.map_or_else(|| session.spec_without_cursor(), |it| it.shrink().run), None))
            }
            _ => None,
        }
    }
}
