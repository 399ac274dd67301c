//! One student's work and the marks that replaying it gives.
//!
//! The replay proceeds in bounded steps, and is the same for the student, the teacher and the CLI.

use std::sync::Arc;

use faultscope_practice::{Question, text};

use crate::mark::{Job, finished};
use crate::{Answer, Attempt, Error, LoadedItem, Mark, Points, Status, Task, TaskKind, TaskList, Work};
use crate::{exercise, program, strings};

enum Grading {
    Waiting,
    Running(Job),
    Done(Mark),
}

/// A student's work, graded incrementally. Tasks are named by their index in [`TaskList::tasks`].
pub struct Scorecard {
    list: Arc<TaskList>,
    work: Work,
    gradings: Vec<Grading>,
}

impl Scorecard {
    /// Prepares to grade `work`.
    ///
    /// # Errors
    /// Returns [`Error`] if it belongs to another assignment, or has more attempts than the page allows.
    pub fn new(list: Arc<TaskList>, work: Work) -> Result<Self, Error> {
        if work.assignment != list.assignment {
            return Err(Error::Foreign(work.assignment.title().to_owned()));
        }
        if list.tasks.iter().any(|task| work.attempts_at(task.id).len() > task.max_attempts()) {
            return Err(Error::Edited(work.name.to_string()));
        }
        Ok(Self { gradings: list.tasks.iter().map(|_| Grading::Waiting).collect(), list, work })
    }

    /// Returns the assignment's tasks.
    pub const fn list(&self) -> &Arc<TaskList> {
        &self.list
    }

    /// Returns the work.
    pub const fn work(&self) -> &Work {
        &self.work
    }

    /// Grades one question or simulates one run. Returns `false` if nothing was left to do.
    pub fn step(&mut self) -> bool {
        // Every task starts before any continues, so that a slow program does not delay the other marks.
        let waiting = self.gradings.iter().position(|grading| matches!(grading, Grading::Waiting));
        let next = waiting.or_else(|| (0..self.gradings.len()).find(|&task| self.mark(task).is_none()));
        next.map(|task| self.step_task(task)).is_some()
    }

    fn step_task(&mut self, task: usize) {
        let grading = &mut self.gradings[task];
        if matches!(grading, Grading::Waiting) {
            *grading = Grading::Running(start(&self.list.tasks[task], &self.work));
        }
        if let Grading::Running(job) = grading
            && let Some(mark) = job()
        {
            *grading = Grading::Done(mark);
        }
    }

    /// Returns a task's mark, once it has been graded.
    pub fn mark(&self, task: usize) -> Option<&Mark> {
        if let Grading::Done(mark) = self.gradings.get(task)? { Some(mark) } else { None }
    }

    /// Returns an item's score, once it has been graded.
    pub fn item_points(&self, item: &LoadedItem) -> Option<Points> {
        item.tasks.clone().map(|task| Some(self.mark(task)?.points)).sum()
    }

    /// Returns the number of an item's tasks that the student has not attempted.
    pub fn unattempted_count(&self, item: &LoadedItem) -> usize {
        self.list.tasks[item.tasks.clone()]
            .iter()
            .filter(|task| self.work.attempts_at(task.id).is_empty())
            .count()
    }

    /// Returns the total score, once everything has been graded.
    pub fn points(&self) -> Option<Points> {
        self.list.items.iter().map(|item| self.item_points(item)).sum()
    }

    /// Returns the zero-based number of the attempt that the student may make now. A program can always be replaced, and
    /// a task that the site has changed starts again.
    pub fn next_attempt(&self, index: usize) -> Option<usize> {
        let task = self.list.tasks.get(index)?;
        if matches!(task.kind, TaskKind::Challenge(..)) {
            return Some(0);
        }
        let attempts = self.work.attempts_at(task.id);
        match self.mark(index)?.status {
            Status::Right => None,
            _ if attempts.last().is_some_and(|it| matches!(it.answer, Answer::Unfinished(_))) => {
                Some(attempts.len() - 1)
            }
            // An earlier miss or viewed solution still counts.
            Status::Unverified if matches!(attempts.last()?.answer, Answer::Run(_) | Answer::Solved(_)) => {
                Some(attempts.len() - 1)
            }
            Status::Unverified => Some(0),
            _ if self.work.solutions_shown(task.id) >= Task::MAX_SEEDS => None,
            _ => Some(attempts.len()).filter(|&count| count < task.max_attempts()),
        }
    }

    /// Returns whether a task is right or has no attempts left.
    pub fn is_task_finished(&self, task: usize) -> bool {
        self.mark(task).is_some_and(|mark| mark.status == Status::Right || self.next_attempt(task).is_none())
    }

    /// Returns whether every task is finished.
    pub fn is_finished(&self) -> bool {
        (0..self.gradings.len()).all(|task| self.is_task_finished(task))
    }

    /// Generates the question of a zero-based attempt. Returns `None` unless the task is a skill's.
    pub fn question(&self, task: usize, attempt: usize) -> Option<Question> {
        let task = self.list.tasks.get(task)?;
        task.pose(self.work.seed(task.id, attempt)).ok()?.1
    }

    /// Records the [next attempt](Self::next_attempt) and starts grading it. Returns `false` if there is none.
    pub fn submit(&mut self, index: usize, answer: Answer) -> bool {
        let Some(attempt) = self.next_attempt(index) else { return false };
        let task = &self.list.tasks[index];
        let Ok((fingerprint, _)) = task.pose(self.work.seed(task.id, attempt)) else { return false };
        let mut earlier = 0..attempt;
        self.work.attempts.retain(|it| it.task != task.id || earlier.next().is_some());
        self.work.attempts.push(Attempt { task: task.id, fingerprint, answer });
        self.gradings[index] = Grading::Waiting;
        self.step_task(index);
        true
    }

    /// Takes over a newer copy of the work, such as another tab's, and starts grading the tasks that differ.
    pub fn update(&mut self, work: Work) {
        let old = std::mem::replace(&mut self.work, work);
        for (index, task) in self.list.clone().tasks.iter().enumerate() {
            if old.attempts_at(task.id) != self.work.attempts_at(task.id) {
                self.gradings[index] = Grading::Waiting;
                self.step_task(index);
            }
        }
    }
}

/// Starts grading a task. Only its last attempt matters, since a right answer ends it.
fn start(task: &Task, work: &Work) -> Job {
    let Some((number, attempt)) = work.attempts_at(task.id).into_iter().enumerate().next_back() else {
        return finished(Mark::zero(Status::Unanswered, text!(strings::UNANSWERED)));
    };
    let seed = work.seed(task.id, number);
    let question = match task.pose(seed) {
        Ok((fingerprint, question)) if fingerprint == attempt.fingerprint => question,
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
        (TaskKind::Exercise(lesson), Answer::Run(run)) => {
            exercise::job(task.lab, lesson, work.seed(task.id, work.solutions_shown(task.id)), number, run)
        }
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
