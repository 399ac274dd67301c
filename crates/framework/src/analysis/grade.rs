//! Grades submissions by replaying them against a lesson's goal.
//!
//! File handling and student identities are left to the caller.

use faultscope_sim::RunSpec;

use crate::lab::Lab;
use crate::lab::i18n::Lang;
use crate::lab::open_error::OpenError;
use crate::lab::units::format_seconds;
use crate::run::lesson::{Lesson, LessonError, MAX_UNTIL_STEPS, Player};
use crate::run::lesson_progress::LessonProgress;
use crate::run::link;
use crate::run::session::Session;
use crate::strings;

/// The virtual time simulated between goal checks, in microseconds.
const CHUNK_US: u64 = 2_000_000;

/// A lesson's goal under one seed, against which submissions are graded.
pub struct Assignment {
    /// The session at the start of the goal.
    start: Session,
    player: Player,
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
    /// The run spec has no fingerprint.
    MissingFingerprint,
    /// Replaying produces a different fingerprint.
    FingerprintMismatch,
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
        Ok(Self { start: session, player })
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
        self.open(run).map_or_else(Grade::Rejected, |session| self.evaluate(session))
    }

    /// Opens a submission after checking that it belongs to this goal.
    fn open(&self, run: &RunSpec) -> Result<Session, Rejection> {
        let expected = self.start.spec_without_cursor();
        let qualified_name = |run: &RunSpec| format!("{}:{}", run.lab, run.variant);
        if qualified_name(run) != qualified_name(&expected) {
            return Err(Rejection::Variant(qualified_name(&expected), qualified_name(run)));
        }
        if run.seed != expected.seed {
            return Err(Rejection::Seed(expected.seed, run.seed));
        }
        let claimed_fingerprint = run.fingerprint.ok_or(Rejection::MissingFingerprint)?;
        let mut session = Session::open(self.start.lab(), run).map_err(Rejection::Run)?;
        let actual = session.spec_without_cursor();
        if let Some(key) = differing_setting(&expected, &actual) {
            return Err(Rejection::Setting(key));
        }
        if actual.manual != expected.manual || !self.player.has_lesson_prefix(&session) {
            return Err(Rejection::AlteredStart);
        }
        if session.spec().fingerprint != Some(claimed_fingerprint) {
            return Err(Rejection::FingerprintMismatch);
        }
        session.go_to(self.start.cursor_position(), MAX_UNTIL_STEPS);
        Ok(session)
    }

    fn evaluate(&self, mut session: Session) -> Grade {
        let within_us = self.player.goal().map_or(0, |goal| goal.within_us);
        let end_us = self.start.now_us().saturating_add(within_us);
        // Check in chunks, because most goals are reached long before the time limit.
        let status = loop {
            let (checked_until, until_us) =
                (session.step(), session.now_us().saturating_add(CHUNK_US).min(end_us));
            let max_steps = MAX_UNTIL_STEPS.saturating_sub(checked_until.saturating_sub(self.start.step()));
            let is_over = !session.advance(until_us, max_steps) || until_us == end_us;
            let Some(status) = self.player.evaluate_goal_from(&session, checked_until) else {
                return Grade::Missed;
            };
            if is_over || status.reached.is_some() {
                break status;
            }
        };
        if let Some((verb, used, allowed)) = status.usage.into_iter().find(|(_, used, limit)| used > limit) {
            return Grade::OverBudget(verb, used, allowed);
        }
        let at_us = |step| session.run().state_after(step).world.now_us();
        status.reached.map_or(Grade::Missed, |step| Grade::Reached(at_us(step)))
    }
}

impl Grade {
    /// Returns a one-line explanation of the grade.
    pub fn message(&self, lang: Lang) -> String {
        match self {
            Self::Reached(at_us) => strings::GRADE_REACHED.fill(lang, &[("time", &format_seconds(*at_us))]),
            Self::Missed => strings::GRADE_MISSED.get(lang).to_owned(),
            Self::OverBudget(verb, used, allowed) => strings::GRADE_OVER_BUDGET.fill(
                lang,
                &[("verb", verb), ("done", &used.to_string()), ("allowed", &allowed.to_string())],
            ),
            Self::Rejected(rejection) => rejection.message(lang),
        }
    }
}

impl Rejection {
    fn message(&self, lang: Lang) -> String {
        match self {
            Self::Run(error) => error.message(lang),
            Self::Variant(expected, actual) => {
                strings::GRADE_WRONG_VARIANT.fill(lang, &[("expected", expected), ("given", actual)])
            }
            Self::Seed(expected, actual) => strings::GRADE_WRONG_SEED
                .fill(lang, &[("expected", &expected.to_string()), ("given", &actual.to_string())]),
            Self::Setting(key) => strings::GRADE_SETTING_CHANGED.fill(lang, &[("key", key)]),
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
    use faultscope_sim::{Action, ActionTime, ScheduledAction};

    use super::*;
    use crate::examples::ball::LAB;

    fn task(seed: Option<u64>) -> Assignment {
        let lesson = Lesson::parse(LAB.lessons[0].text).unwrap();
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
            (run.actions[index].time, run.fingerprint) = (pin, None);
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
        let lesson = "story first\ntitle\n  en: First\n  zh: 一\nrun ball:again;r1;s1\nstep\n  until time >= 1\n  en: You.\n  zh: 你。\n  \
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
