//! Chooses a student's seed for an exercise, and grades the run of an exercise or a puzzle.

use std::ops::Range;
use std::sync::Arc;

use faultscope_framework::run::link;
use faultscope_framework::run::session::Session;
use faultscope_lab::Lab;
use faultscope_lab::open_error::OpenError;
use faultscope_lesson::exercise::grade::{Assignment as Goal, Grade, Rejection};
use faultscope_lesson::puzzle::{GameStatus, Puzzle, parse_moves};
use faultscope_lesson::{Lesson, Player};
use faultscope_practice::{Text, text};
use faultscope_sim::RunSpec;

use crate::limits::printable;
use crate::mark::{Job, finished};
use crate::{Answer, Mark, Status, strings};

/// The range of derived seeds: short enough to read, and wide enough for a class to get distinct ones.
const SEED_RANGE: u64 = 100_000_000;
/// The number of simulation steps to spend on finding one seed.
const SEARCH_STEPS: u64 = 500_000;
/// The least number of seeds to try.
const MIN_CANDIDATES: u64 = 100;
/// The length of the longest run spec that is replayed, in bytes.
const MAX_RUN_BYTES: usize = 20_000;

/// Returns the seeds to try, in order, for the student with this `hash`. `own` is the goal under the lesson's own seed;
/// without it, the range is the widest that any lesson has.
pub fn candidate_seeds(hash: u64, own: Option<&Goal>) -> Range<u64> {
    // The claims of some short lessons hold for only one seed in hundreds, but short lessons are cheap to try.
    let steps = own.and_then(|goal| link::decode_link(&goal.link()).ok()?.cursor).unwrap_or(0);
    let first = hash % SEED_RANGE;
    first..first + (SEARCH_STEPS / steps.max(100)).max(MIN_CANDIDATES)
}

/// The search for a seed under which a lesson's claims hold and its exercise can be solved.
pub struct SeedSearch {
    lab: &'static Lab,
    lesson: Arc<Lesson>,
    candidates: Range<u64>,
}

impl SeedSearch {
    /// Starts from an attempt's [seed](crate::Work::seed).
    pub fn new(lab: &'static Lab, lesson: &Arc<Lesson>, hash: u64) -> Self {
        let Range { start, end } = candidate_seeds(hash, Goal::new(lab, lesson, None).ok().as_ref());
        // The student waits for this search, and each try also plays the solution.
        Self { lab, lesson: lesson.clone(), candidates: start..start + (end - start) / 4 }
    }

    /// Tries one seed, and returns it if it fits. When none is left, returns the lesson's own.
    pub fn step(&mut self) -> Option<u64> {
        let Some(seed) = self.candidates.next() else { return Some(self.lesson.run.seed) };
        Player::verify(self.lab, &self.lesson.with_seed(seed)).ok().map(|()| seed)
    }
}

/// Returns the answer that submits a session's run.
///
/// # Errors
/// Returns [`OpenError`] if the run cannot be reopened.
pub fn answer(session: &Session) -> Result<Answer, OpenError> {
    let run = session.spec_without_cursor();
    let fingerprint = Session::open(session.lab(), &run)?.spec().fingerprint;
    Ok(Answer::Run(RunSpec { fingerprint, ..run }.to_string()))
}

/// Parses a submitted run, without the cursor with which it could demand millions of steps.
pub(crate) fn parse_run(text: &str) -> Option<RunSpec> {
    let run = Some(text).filter(|text| text.len() <= MAX_RUN_BYTES)?.parse().ok()?;
    Some(RunSpec { cursor: None, ..run })
}

/// Starts grading the run of a zero-based attempt, whose seed was derived from `hash`.
pub(crate) fn job(lab: &'static Lab, lesson: &Arc<Lesson>, hash: u64, attempt: usize, run: &str) -> Job {
    match parse_run(run) {
        // Any of the student's own candidates is as hard as the first that fits, so the search need not be repeated.
        Some(run) if candidate_seeds(hash, None).contains(&run.seed) => {
            finished(grade(lab, lesson, run.seed, attempt, &run))
        }
        Some(run) => {
            let mut search = SeedSearch::new(lab, lesson, hash);
            Box::new(move || search.step().map(|seed| grade(lab, &search.lesson, seed, attempt, &run)))
        }
        None => finished(Mark::mismatch()),
    }
}

fn grade(lab: &'static Lab, lesson: &Lesson, seed: u64, attempt: usize, run: &RunSpec) -> Mark {
    let Ok(goal) = Goal::new(lab, lesson, Some(seed)) else { return Mark::mismatch() };
    let grade = goal.grade(run);
    let reason = Text::from_fn(&|lang| printable(&grade.message(lang)));
    match grade {
        Grade::Reached(_) if attempt == 0 => Mark::right(attempt, text!(strings::GOAL_REACHED)),
        Grade::Reached(_) => Mark::right(attempt, text!(strings::GOAL_REACHED_LATER)),
        Grade::Rejected(Rejection::Seed(..)) => Mark::mismatch(),
        // The page submits only runs that reach the goal, so any other was edited or replays differently.
        _ => Mark::zero(Status::Unverified, text!(strings::NOT_VERIFIED, reason)),
    }
}

/// Opens the puzzle with this text and makes submitted moves. Returns `None` if one is malformed or illegal.
pub(crate) fn replay_puzzle(lab: &'static Lab, source: &str, moves: &str) -> Option<(Puzzle, Session)> {
    let puzzle = Puzzle::open(lab, source).ok()?;
    let session = puzzle.play(&parse_moves(moves).ok()?).ok()?;
    Some((puzzle, session))
}

/// Grades the moves that are said to win a zero-based attempt at the puzzle with this text.
pub(crate) fn grade_puzzle(lab: &'static Lab, source: &str, attempt: usize, moves: &str) -> Mark {
    match replay_puzzle(lab, source, moves).map(|(puzzle, session)| puzzle.standing(&session).outcome) {
        Some(GameStatus::Won) if attempt == 0 => Mark::right(attempt, text!(strings::GOAL_REACHED)),
        Some(GameStatus::Won) => Mark::right(attempt, text!(strings::GOAL_REACHED_WITH_HINT)),
        _ => Mark::mismatch(),
    }
}
