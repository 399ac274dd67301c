//! Decides which attempts at one task count, and grades them.
//!
//! Attempts count in the order in which they were made, until one is right. An answer to a question whose solution the student
//! had already seen on another device does not count. Of several programs, the last one counts.

use std::collections::VecDeque;

use faultscope_practice::text;

use crate::mark::{Job, finished};
use crate::{Answer, Attempt, Mark, Status, Task, TaskKind, Work, exercise, program, strings};

/// The grading of one task, which proceeds in bounded steps.
pub(crate) struct Grading {
    /// The attempts that have not been looked at.
    queue: VecDeque<Attempt>,
    running: Option<(Attempt, Job)>,
    /// The attempts that count, oldest first.
    counted: Vec<Attempt>,
    /// The mark of the latest graded attempt.
    mark: Mark,
    /// Whether an answer does not count because another one came first.
    has_conflict: bool,
}

impl Grading {
    pub(crate) fn new(task: &Task, work: &Work) -> Self {
        let mut queue = VecDeque::from_iter(work.attempts_at(task.id).into_iter().cloned());
        let mut has_conflict = false;
        if let TaskKind::Challenge(..) = task.kind {
            has_conflict = queue.iter().any(|it| Some(&it.answer) != queue.back().map(|last| &last.answer));
            // Programs without a time cannot be ordered, so any of them may earn the point.
            let latest_s = queue.back().map(|attempt| attempt.time_s);
            queue.retain(|attempt| Some(attempt.time_s) == latest_s);
        }
        let mark = Mark::zero(Status::Unanswered, text!(strings::UNANSWERED));
        Self { queue, running: None, counted: Vec::new(), mark, has_conflict }
    }

    /// Returns whether [`Self::step`] has left a slow attempt half graded.
    pub(crate) const fn is_running(&self) -> bool {
        self.running.is_some()
    }

    /// Returns the mark, once every attempt has been looked at.
    pub(crate) fn mark(&self) -> Option<&Mark> {
        (self.running.is_none() && self.queue.is_empty()).then_some(&self.mark)
    }

    pub(crate) fn counted(&self) -> &[Attempt] {
        &self.counted
    }

    pub(crate) const fn has_conflict(&self) -> bool {
        self.has_conflict
    }

    /// Returns the [round](Attempt::round) of the next attempt.
    pub(crate) fn round(&self) -> usize {
        self.counted.iter().filter(|attempt| attempt.answer.ends_round()).count()
    }

    /// Returns the number of attempts that have been used up.
    pub(crate) fn used_count(&self) -> usize {
        self.counted.iter().filter(|attempt| !attempt.answer.is_provisional()).count()
    }

    /// Grades attempts, until one needs more than a question or a run to be simulated.
    pub(crate) fn step(&mut self, task: &Task, work: &Work) {
        while let Some((attempt, mut job)) = self.running.take().or_else(|| self.start_next(task, work)) {
            let Some(mark) = job() else {
                self.running = Some((attempt, job));
                return;
            };
            if mark.status != Status::Unverified {
                self.counted.retain(|earlier| !earlier.answer.is_provisional());
                self.counted.push(attempt);
            }
            self.mark = mark;
        }
    }

    fn start_next(&mut self, task: &Task, work: &Work) -> Option<(Attempt, Job)> {
        while let Some(attempt) = self.queue.pop_front() {
            if self.counts(task, &attempt) {
                let job = start(task, work, &attempt, self.used_count());
                return Some((attempt, job));
            }
            let is_copy = self.counted.iter().any(|counted| counted.answer == attempt.answer);
            self.has_conflict |=
                attempt.answer.response().is_some() && !is_copy && self.mark.status != Status::Unverified;
        }
        None
    }

    fn counts(&self, task: &Task, attempt: &Attempt) -> bool {
        let is_repeated =
            matches!(attempt.answer, Answer::Missed | Answer::HintShown) && self.used_count() > 0;
        let round = self.round();
        self.mark.status != Status::Right
            && usize::from(attempt.round) == round
            && round < task.max_rounds()
            && !is_repeated
    }
}

/// Starts grading an attempt that `number` others precede.
fn start(task: &Task, work: &Work, attempt: &Attempt, number: usize) -> Job {
    let seed = work.seed(task.id, attempt.round.into());
    let question = match task.pose(seed) {
        Ok((key_hash, question)) if attempt.key_hash.is_none_or(|stored| stored == key_hash) => question,
        _ => return finished(Mark::mismatch()),
    };
    let answered = |is_right| match (is_right, number) {
        (true, 0) => Mark::right(number, text!(strings::RIGHT)),
        (true, _) => Mark::right(number, text!(strings::RIGHT_SECOND)),
        (false, _) => Mark::zero(Status::Wrong, text!(strings::WRONG)),
    };
    match (&task.kind, &attempt.answer) {
        (_, Answer::Missed) => finished(Mark::zero(Status::Wrong, text!(strings::GOAL_MISSED))),
        (_, Answer::SolutionShown) => finished(Mark::zero(Status::Wrong, text!(strings::SOLUTION_SHOWN))),
        (_, Answer::Unfinished(_)) if number == 0 => {
            finished(Mark::zero(Status::Wrong, text!(strings::UNFINISHED)))
        }
        (_, Answer::HintShown | Answer::Unfinished(_)) => {
            finished(Mark::zero(Status::Wrong, text!(strings::HINT_SHOWN)))
        }
        (TaskKind::Puzzle(_, source), Answer::Solved(moves)) => {
            finished(exercise::grade_puzzle(task.lab, source, number, moves))
        }
        (TaskKind::Exercise(lesson), Answer::Run(run)) => exercise::job(task.lab, lesson, seed, number, run),
        (TaskKind::Challenge(variant, level), Answer::Program(source)) => {
            program::job(task.lab, *variant, *level, source)
        }
        (TaskKind::LessonQuestion(.., question), Answer::Choices(chosen)) => {
            let is_correct =
                |index: u16| question.options.get(usize::from(index)).is_some_and(|it| it.is_correct);
            finished(answered(matches!(chosen[..], [index] if is_correct(index))))
        }
        (_, answer) => finished(match question.zip(answer.response()) {
            Some((question, response)) => answered(question.answer.accepts(&response)),
            None => Mark::mismatch(),
        }),
    }
}
