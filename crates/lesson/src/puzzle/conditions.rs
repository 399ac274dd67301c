//! Conditions that are evaluated step by step, because a search has no run to replay.
//!
//! In `once note elected and never lost Vote`, both clauses are about the past. A position therefore carries one bit
//! for each, which [`Conditions::observe`] sets at the step at which its predicate holds. [`Conditions::hold`] needs
//! only those bits and the latest state.

use faultscope_framework::run::predicate::Predicate;
use faultscope_framework::run::session::Session;
use faultscope_sim::{SimState, Step};

use crate::LessonErrorKind;
use crate::language::condition::{Condition, Test, Topic};
use crate::language::scope::Scope;

/// The conditions of one line.
pub(super) struct Conditions(Vec<Clause>);

/// The `once`, `never` and `then` clauses of a line whose predicates have held, with one bit for each clause.
pub(super) type Seen = u64;

struct Clause {
    predicate: Predicate,
    tense: Tense,
    /// Whether the predicate must hold. It is false for `never`.
    is_expected: bool,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Tense {
    /// The predicate holds in the latest state.
    Now,
    /// It has held at some step.
    Once,
    /// It has held at some step after the earlier `once` and `then` clauses did, or together with them.
    Then,
}

/// The point of a game at which conditions are observed.
#[derive(Clone, Copy)]
pub(super) enum Moment<'a> {
    /// The prepared position.
    Start,
    /// A step within a move. It skips the lab's summary, which takes longer to compute than the step.
    InMove(&'a Step),
    /// The end of a move, for the summary alone.
    AfterMove,
    /// A step after the clock has resumed.
    Resumed(&'a Step),
}

impl Conditions {
    /// Parses conditions, and checks their names against a run.
    pub(super) fn parse(text: &str, session: &Session) -> Result<Self, LessonErrorKind> {
        const SYNTAX: LessonErrorKind = LessonErrorKind::Syntax("[once | never | then] PREDICATE and …");
        let mut clauses = Vec::new();
        for Condition { test, is_expected } in
            Condition::parse_all(text, Topic::Effects, &mut Scope::of(session))?
        {
            let (tense, template) = match test {
                Test::Now(template) => (Tense::Now, template),
                Test::Once(template) => (Tense::Once, template),
                Test::Then(template) => (Tense::Then, template),
                _ => return Err(SYNTAX),
            };
            template.check_spelling(session)?;
            let predicate = template.resolve(&[])?;
            if predicate.binding().is_some() {
                return Err(SYNTAX);
            }
            clauses.push(Clause { predicate, tense, is_expected });
        }
        if (1..=Seen::BITS as usize).contains(&clauses.len()) { Ok(Self(clauses)) } else { Err(SYNTAX) }
    }

    pub(super) fn predicates(&self) -> impl Iterator<Item = &Predicate> {
        self.0.iter().map(|clause| &clause.predicate)
    }

    /// Returns what has been seen after a further state.
    pub(super) fn observe(
        &self,
        mut seen: Seen,
        session: &Session,
        state: &SimState,
        moment: Moment<'_>,
    ) -> Seen {
        // Whether an earlier clause has yet to hold, so that a `then` cannot.
        let mut awaits_earlier = false;
        for (index, clause) in self.0.iter().enumerate().filter(|(_, it)| it.tense != Tense::Now) {
            let bit = 1 << index;
            let is_open = seen & bit == 0 && (clause.tense == Tense::Once || !awaits_earlier);
            let reads_summary = clause.predicate.summary_keys().next().is_some();
            let (is_due, step) = match moment {
                Moment::Start => (true, None),
                Moment::InMove(step) => (!reads_summary, Some(step)),
                Moment::AfterMove => (reads_summary, None),
                Moment::Resumed(step) => (true, Some(step)),
            };
            if is_open && is_due && clause.predicate.holds(session, state, step).is_some() {
                seen |= bit;
            }
            awaits_earlier |= clause.is_expected && seen & bit == 0;
        }
        seen
    }

    /// Returns whether something has been seen that must never happen.
    pub(super) fn is_refuted(&self, seen: Seen) -> bool {
        self.0.iter().enumerate().any(|(index, clause)| !clause.is_expected && seen & (1 << index) != 0)
    }

    pub(super) fn hold(&self, seen: Seen, session: &Session, state: &SimState) -> bool {
        self.0.iter().enumerate().all(|(index, clause)| match clause.tense {
            Tense::Now => clause.predicate.holds(session, state, None).is_some(),
            Tense::Once | Tense::Then => (seen & (1 << index) != 0) == clause.is_expected,
        })
    }
}
