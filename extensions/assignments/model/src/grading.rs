//! Decides which attempts at one task count, and grades them.
//!
//! Attempts count in the order in which they were made, until one is right. An answer to a question whose solution the student
//! had already seen on another device does not count. Of several programs, the last one counts. Where attempts have no time,
//! so that several orders are possible, the one with the best mark counts.

use std::collections::VecDeque;

use faultscope_practice::text;

use crate::mark::{Job, finished};
use crate::{Answer, Attempt, Mark, Status, Task, TaskKind, Work, exercise, program, strings};

/// The grading of one task, which proceeds in bounded steps.
pub(crate) struct Grading {
    /// The attempts in their recorded order.
    recorded: Sequence,
    /// The other orders in which they may have been made.
    alternatives: Vec<Sequence>,
    has_several_programs: bool,
}

impl Grading {
    pub(crate) fn new(task: &Task, work: &Work) -> Self {
        let attempts = work.attempts_at(task.id);
        if let (TaskKind::Challenge(..), [earlier @ .., last]) = (&task.kind, &attempts[..]) {
            let undated = earlier.iter().filter(|attempt| attempt.time_s == 0);
            return Self {
                recorded: Sequence::new(&[last]),
                alternatives: undated.map(|attempt| Sequence::new(&[attempt])).collect(),
                has_several_programs: earlier.iter().any(|attempt| attempt.answer != last.answer),
            };
        }
        let alternatives = with_undated_last(&attempts).iter().map(|order| Sequence::new(order)).collect();
        Self { recorded: Sequence::new(&attempts), alternatives, has_several_programs: false }
    }

    fn sequences(&self) -> impl Iterator<Item = &Sequence> {
        [&self.recorded].into_iter().chain(&self.alternatives)
    }

    /// Returns the first sequence with the most points.
    fn best(&self) -> &Sequence {
        self.sequences()
            .fold(&self.recorded, |best, it| if it.mark.points > best.mark.points { it } else { best })
    }

    /// Returns whether [`Self::step`] has left a slow attempt half graded.
    pub(crate) fn is_running(&self) -> bool {
        self.sequences().any(|sequence| sequence.running.is_some())
    }

    /// Returns the mark, once every attempt has been looked at.
    pub(crate) fn mark(&self) -> Option<&Mark> {
        self.sequences().all(|it| it.running.is_none() && it.queue.is_empty()).then_some(&self.best().mark)
    }

    pub(crate) fn counted(&self) -> &[Attempt] {
        &self.best().counted
    }

    pub(crate) fn has_conflict(&self) -> bool {
        let best = self.best();
        let depends_on_order = self.sequences().any(|it| it.mark.points != best.mark.points);
        self.has_several_programs || best.has_conflict || depends_on_order
    }

    /// Returns the [round](Attempt::round) of the next attempt.
    pub(crate) fn round(&self) -> usize {
        self.best().round()
    }

    /// Returns the number of attempts that have been used up.
    pub(crate) fn used_count(&self) -> usize {
        self.best().used_count()
    }

    /// Grades attempts, until one needs more than a question or a run to be simulated.
    pub(crate) fn step(&mut self, task: &Task, work: &Work) {
        for sequence in [&mut self.recorded].into_iter().chain(&mut self.alternatives) {
            sequence.step(task, work);
        }
    }
}

/// Returns the order in which the undated attempts came last, apart from those that the first dated one is known to follow.
/// Returns `None` if there are no others.
fn with_undated_last<'a>(attempts: &[&'a Attempt]) -> Option<Vec<&'a Attempt>> {
    let (provisional, used): (Vec<_>, Vec<_>) =
        attempts.iter().copied().partition(|it| it.answer.is_provisional());
    let (undated, dated): (Vec<_>, Vec<_>) = used.into_iter().partition(|attempt| attempt.time_s == 0);
    let (known, unknown) = undated.split_at_checked(dated.first()?.number.into())?;
    let mut order = [known, &dated, unknown, &provisional].concat();
    order.sort_by_key(|attempt| attempt.round);
    (!unknown.is_empty()).then_some(order)
}

/// The grading of a task's attempts in one order.
struct Sequence {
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

impl Sequence {
    fn new(attempts: &[&Attempt]) -> Self {
        let queue = attempts.iter().map(|&attempt| attempt.clone()).collect();
        let mark = Mark::zero(Status::Unanswered, text!(strings::UNANSWERED));
        Self { queue, running: None, counted: Vec::new(), mark, has_conflict: false }
    }

    fn round(&self) -> usize {
        self.counted.iter().filter(|attempt| attempt.answer.ends_round()).count()
    }

    fn used_count(&self) -> usize {
        self.counted.iter().filter(|attempt| !attempt.answer.is_provisional()).count()
    }

    fn step(&mut self, task: &Task, work: &Work) {
        while let Some((attempt, mut job)) = self.running.take().or_else(|| self.start_next(task, work)) {
            let Some(mark) = job() else {
                self.running = Some((attempt, job));
                return;
            };
            if mark.status != Status::Unverified {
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
