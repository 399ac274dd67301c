//! Grades submissions by replaying them against a lesson's goal.
//!
//! A submission is a run spec. It must start as the lesson's run does, match its fingerprint when replayed, stay within
//! the budget, and reach the goal in time. File handling and student identities are left to the caller.

use std::sync::Arc;

use faultscope_framework::run::link;
use faultscope_framework::run::predicate::{Predicate, PredicateMatcher};
use faultscope_framework::run::session::Session;
use faultscope_lab::Lab;
use faultscope_lab::i18n::{Lang, LocalizedString, fill};
use faultscope_lab::open_error::OpenError;
use faultscope_lab::units::format_seconds;
use faultscope_sim::{Action, Run, RunSpec, SimConfig};

use super::Exercise;
use crate::lesson::counterexample_lessons;
use crate::lesson::progress::LessonProgress;
use crate::{Lesson, LessonError, MAX_UNTIL_STEPS, Player, strings};

/// The number of steps simulated before checking whether the goal has been reached.
const CHUNK_STEPS: u64 = 256;

/// A lesson's goal under one seed, against which submissions are graded.
pub struct Assignment {
    /// The session at the start of the goal.
    start: Session,
    player: Player,
    condition: Option<Predicate>,
    /// The moves that the page offers. A goal with a referee accepts any move within its budget.
    exercise: Option<Exercise>,
    /// The run up to the start of the goal, with only the monitors that the goal reads.
    prefix: Run,
}

/// The result of grading a submission.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Grade {
    /// The goal is reached within its budget, at this virtual time in microseconds.
    Reached(u64),
    /// The submission is valid but does not reach the goal in time.
    Missed,
    /// The budget was exceeded. Holds the verb and its used and allowed counts.
    OverBudget(String, u32, u32),
    /// The submission is not a valid run for this goal.
    Rejected(Rejection),
}

/// The reason for rejecting a submission.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{}", self.message(Lang::En))]
pub enum Rejection {
    /// The run cannot be opened, or comes from another version.
    Run(OpenError),
    /// The variant differs. Holds the expected and actual variants.
    Variant(String, String),
    /// The seed differs. Holds the expected and actual seeds.
    Seed(u64, u64),
    /// The setting with this key was changed.
    Setting(String),
    /// The run differs from the lesson's before the goal begins.
    AlteredStart,
    /// The exercise offers no button or menu item for this action.
    NotOffered(Action),
    /// The run spec has no fingerprint.
    MissingFingerprint,
    /// Replaying produces a different fingerprint.
    FingerprintMismatch,
    /// The run violates the property without showing the variant's flaw, for this reason.
    Objection(LocalizedString),
}

impl Assignment {
    /// Prepares the goal of a lesson's last step, using `seed` or else the lesson's own.
    ///
    /// # Errors
    /// Returns [`LessonError`] if there is no goal, the lesson fails with this seed, or the goal needs no
    /// action.
    pub fn new(lab: &'static Lab, lesson: &Lesson, seed: Option<u64>) -> Result<Self, LessonError> {
        let lesson = lesson.with_seed(seed.unwrap_or(lesson.run.seed));
        let (mut session, mut player) = Player::new(lab, &lesson)?;
        while player.next(&mut session)? {}
        player.verify_goal_needs_action(&session)?;
        let referee = counterexample_lessons::referee(&lesson);
        player.set_referee(referee);
        let exercise = if referee.is_some() { None } else { Exercise::new(&player, &session) };
        let condition = player.goal_condition();
        let mut config = SimConfig::clone(session.run().config());
        config
            .properties
            .retain(|property| condition.as_ref().is_some_and(|it| it.tests_property(property.id)));
        // Conditions on `run.KEY` read the recorded history.
        let recorder = session.variant().recorder();
        let mut prefix = Run::with_recorder(Arc::new(config), session.run().actions().to_vec(), recorder);
        prefix.play_until(u64::MAX, session.step());
        Ok(Self { start: session, player, condition, exercise, prefix })
    }

    /// Returns a link that opens the lesson at the start of the goal.
    pub fn link(&self) -> String {
        let mut session = self.start.fork();
        let step = self.player.position().map_or(1, |position| position + 1);
        session.set_panels([LessonProgress::format_link_token(&self.player.lesson().id, step)]);
        link::encode_link(&session.spec())
    }

    /// Replays and grades a submission.
    pub fn grade(&self, run: &RunSpec) -> Grade {
        let session = match self.open(run) {
            Ok(session) => session,
            Err(rejection) => return Grade::Rejected(rejection),
        };
        let mut replay = self.prefix.with_actions(session.run().actions().to_vec());
        let reached_us = self.play_to_goal(&mut replay);
        if run.fingerprint != Some(session.link_fingerprint_from(&replay)) {
            return Grade::Rejected(Rejection::FingerprintMismatch);
        }
        for (verb, used, allowed) in self.player.goal_usage(&session) {
            if used > allowed {
                return Grade::OverBudget(verb, used, allowed);
            }
        }
        let Some(at_us) = reached_us else { return Grade::Missed };
        match self.disqualification(&session, at_us) {
            Some(rejection) => Grade::Rejected(rejection),
            None => Grade::Reached(at_us),
        }
    }

    /// Returns the reason why a run that reached the goal at `at_us` does not count, if there is one.
    fn disqualification(&self, session: &Session, at_us: u64) -> Option<Rejection> {
        let Some(exercise) = &self.exercise else {
            return self.player.objection(session, at_us).map(Rejection::Objection);
        };
        let mut moves = exercise.moves(session).iter().filter(|scheduled| scheduled.time.at_us <= at_us);
        let scheduled = moves.find(|scheduled| !exercise.offers(&scheduled.action))?;
        Some(Rejection::NotOffered(scheduled.action.clone()))
    }

    /// Opens a submission, without simulating it, after checking that it belongs to this goal.
    fn open(&self, run: &RunSpec) -> Result<Session, Rejection> {
        let expected = self.start.spec_without_cursor();
        let qualified_name = |run: &RunSpec| format!("{}:{}", run.lab, run.variant);
        if qualified_name(run) != qualified_name(&expected) {
            return Err(Rejection::Variant(qualified_name(&expected), qualified_name(run)));
        }
        if run.seed != expected.seed {
            return Err(Rejection::Seed(expected.seed, run.seed));
        }
        if run.fingerprint.is_none() {
            return Err(Rejection::MissingFingerprint);
        }
        let session = Session::at_start(self.start.lab(), run).map_err(Rejection::Run)?;
        let actual = session.spec_without_cursor();
        if let Some(key) = differing_setting(&expected, &actual) {
            return Err(Rejection::Setting(key));
        }
        if actual.manual != expected.manual || !self.player.has_lesson_prefix(&session) {
            return Err(Rejection::AlteredStart);
        }
        Ok(session)
    }

    /// Simulates `run` until the goal is reached or expires. Returns the virtual time at which it was reached,
    /// in microseconds.
    fn play_to_goal(&self, run: &mut Run) -> Option<u64> {
        let end_us = self.start.now_us().saturating_add(self.player.goal()?.within_us);
        let mut matcher = PredicateMatcher::new(self.condition.as_ref()?, &self.start);
        run.play_until(u64::MAX, self.start.step().saturating_sub(run.len()));
        let mut reached_us = matcher.holds(run.head(), None).map(|_| run.head().world.now_us());
        let mut remaining = MAX_UNTIL_STEPS;
        while reached_us.is_none() {
            let played = run.play_with_observer(end_us, remaining.min(CHUNK_STEPS), |state, step| {
                // The nodes of a zone fail one step at a time, but at the same instant.
                if reached_us.is_none()
                    && matcher.holds(state, Some(step)).is_some()
                    && !state.is_within_action()
                {
                    reached_us = Some(step.at_us);
                }
            });
            if played == 0 {
                break;
            }
            remaining -= played;
        }
        reached_us
    }
}

impl Grade {
    /// Returns a one-line explanation of the grade.
    pub fn message(&self, lang: Lang) -> String {
        match self {
            Self::Reached(at_us) => fill!(strings::GRADE_REACHED, lang, time = format_seconds(*at_us)),
            Self::Missed => strings::GRADE_MISSED.get(lang).to_owned(),
            Self::OverBudget(verb, used, allowed) => {
                fill!(strings::GRADE_OVER_BUDGET, lang, verb, done = used, allowed)
            }
            Self::Rejected(rejection) => rejection.message(lang),
        }
    }
}

impl Rejection {
    fn message(&self, lang: Lang) -> String {
        match self {
            Self::Run(error) => error.message(lang),
            Self::Variant(expected, actual) => {
                fill!(strings::GRADE_WRONG_VARIANT, lang, expected, given = actual)
            }
            Self::Seed(expected, actual) => fill!(strings::GRADE_WRONG_SEED, lang, expected, given = actual),
            Self::Setting(key) => fill!(strings::GRADE_SETTING_CHANGED, lang, key),
            Self::Objection(reason) => reason.get(lang).to_owned(),
            Self::NotOffered(action) => {
                fill!(strings::GRADE_NOT_OFFERED, lang, action)
            }
            Self::AlteredStart => strings::GRADE_START_CHANGED.get(lang).to_owned(),
            Self::MissingFingerprint => strings::GRADE_NO_FINGERPRINT.get(lang).to_owned(),
            Self::FingerprintMismatch => strings::GRADE_FINGERPRINT_MISMATCH.get(lang).to_owned(),
        }
    }
}

/// Returns the key of a setting that differs between the two specs.
fn differing_setting(one: &RunSpec, other: &RunSpec) -> Option<String> {
    let differs = |(key, value): &&(String, String), run: &RunSpec| {
        !run.settings.iter().any(|(known, other)| known == key && other == value)
    };
    let mut changed = one.settings.iter().filter(|setting| differs(setting, other));
    let mut added = other.settings.iter().filter(|setting| differs(setting, one));
    changed.next().or_else(|| added.next()).map(|(key, _)| key.clone())
}

#[cfg(test)]
mod tests {
    use faultscope_sim::{ActionTime, ScheduledAction};
    use lab_ball::LAB;

    use super::*;
    use crate::examples::LESSON;

    fn task(seed: Option<u64>) -> Assignment {
        let lesson = Lesson::parse(LESSON).unwrap();
        match Assignment::new(&LAB, &lesson, seed) {
            Ok(task) => task,
            Err(error) => panic!("{}", error.message(Lang::En)),
        }
    }

    /// Builds a submission that applies these actions at the start of the goal.
    fn submission(task: &Assignment, actions: &[&str]) -> RunSpec {
        let mut session = Session::open(&LAB, &link::decode_link(&task.link()).unwrap()).unwrap();
        session.go_to(task.start.cursor_position(), 0);
        for action in actions {
            session.apply_action(Action::parse(action).unwrap()).unwrap();
        }
        session.spec()
    }

    #[test]
    fn accepts_goal_reached_within_budget() {
        let task = task(None);
        let good = submission(&task, &["crash.n2"]);
        assert!(matches!(task.grade(&good), Grade::Reached(_)));
        assert_eq!(task.grade(&submission(&task, &[])), Grade::Missed);
        let over_budget = submission(&task, &["crash.n2", "crash.n3"]);
        assert_eq!(task.grade(&over_budget), Grade::OverBudget("crash".into(), 2, 1));
        let with_seed_7 = self::task(Some(7));
        assert!(matches!(with_seed_7.grade(&submission(&with_seed_7, &["crash.n2"])), Grade::Reached(_)));
        assert_eq!(with_seed_7.grade(&good), Grade::Rejected(Rejection::Seed(7, 1)));
    }

    /// The grader and the page share one player and must agree.
    #[test]
    fn rejects_actions_before_the_goal_begins() {
        let task = task(None);
        let good = submission(&task, &["crash.n2"]);
        let index = good.actions.len() - 1;
        let began = good.actions[index].time;
        assert!(began.after_steps > 0, "the goal should begin between steps of one instant");
        let just_before = ActionTime { after_steps: began.after_steps - 1, ..began };
        let long_before = ActionTime { at_us: began.at_us - 1, after_steps: 0 };
        let later = ActionTime { at_us: began.at_us + 1, after_steps: 0 };
        for (pin, is_early) in [(just_before, true), (long_before, true), (began, false), (later, false)] {
            let mut run = good.clone();
            run.actions[index].time = pin;
            run.fingerprint = None;
            let mut session = Session::open(&LAB, &run).unwrap();
            let is_rejected = task.grade(&session.spec()) == Grade::Rejected(Rejection::AlteredStart);
            session.advance(began.at_us + 1_000_000, u64::MAX);
            let status = task.player.evaluate_goal(&session).unwrap();
            assert_eq!((is_rejected, status.has_altered_start), (is_early, is_early), "{run}");
            assert!(!is_early || !status.is_achieved());
        }
    }

    #[test]
    fn goal_at_start_accepts_actions_during_boot() {
        let lesson = "lesson first\ntitle\n  en: First\n  zh: 一\nrun ball:again;r1;s1\nstep\n  until time >= 1\n  en: You.\n  zh: 你。\n  \
                     goal\n    reach lost Ball\n    within 1s\n    allow crash 1\n    solve do crash.n2\n";
        let task = Assignment::new(&LAB, &Lesson::parse(lesson).unwrap(), None)
            .unwrap_or_else(|_| panic!("the lesson should have a goal"));
        let boots = task.start.boot_steps() as u32;
        for after_steps in [0, boots] {
            let crash = ScheduledAction {
                time: ActionTime { at_us: 0, after_steps },
                action: Action::parse("crash.n2").unwrap(),
            };
            let run = RunSpec { actions: vec![crash], ..task.start.spec_without_cursor() };
            let grade = task.grade(&Session::open(&LAB, &run).unwrap().spec());
            assert!(!matches!(grade, Grade::Rejected(_)), "{run}: {grade:?}");
        }
    }

    #[test]
    fn rejects_mismatched_runs() {
        let task = task(None);
        let good = submission(&task, &["crash.n2"]);
        let rejection_after = |change: &dyn Fn(&mut RunSpec)| {
            let mut run = good.clone();
            change(&mut run);
            match task.grade(&run) {
                Grade::Rejected(rejection) => rejection,
                other => panic!("{run}: {other:?}"),
            }
        };
        assert_eq!(
            rejection_after(&|run| run.variant = "once".into()),
            Rejection::Variant("ball:again".into(), "ball:once".into())
        );
        assert_eq!(rejection_after(&|run| run.fingerprint = None), Rejection::MissingFingerprint);
        assert_eq!(rejection_after(&|run| run.fingerprint = Some(1)), Rejection::FingerprintMismatch);
        assert_eq!(
            rejection_after(&|run| run.settings.push(("players".into(), "4".into()))),
            Rejection::Setting("players".into())
        );
        assert_eq!(rejection_after(&|run| drop(run.actions.remove(0))), Rejection::AlteredStart);
        assert!(matches!(
            rejection_after(&|run| run.actions[0].action = Action::parse("crash.n77").unwrap()),
            Rejection::Run(_)
        ));
    }
}
