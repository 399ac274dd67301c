//! Hand-ins: whether a run that somebody sent reaches the goal of a story, told by playing it again.
//!
//! It reads no files and knows no names of people: who calls it does.

use faultscope_sim::RunText;

use crate::lab::Lab;
use crate::lab::open_error::OpenError;
use crate::lab::units::seconds;
use crate::lab::words::{Lang, Text};
use crate::run::lesson::Lesson;
use crate::run::link;
use crate::run::session::Session;
use crate::run::story::{Player, Story, StoryError, UNTIL_STEPS_MAX};

/// For how long a hand-in is played at a time, in microseconds.
const STRETCH_US: u64 = 2_000_000;

/// The goal of a story under one seed, ready to judge runs by.
pub struct Task {
    /// The run, where the goal begins.
    start: Session,
    player: Player,
}

/// What a hand-in comes to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Grade {
    /// The goal is reached within its budget, at this virtual time in microseconds.
    Reached(u64),
    /// It is a run for this goal, and does not reach it in time.
    Missed,
    /// More was done than is allowed: the verb, how often it was done, how often it may be done.
    OverBudget(String, u32, u32),
    /// It is another run than the one that was asked for.
    Refused(Refusal),
}

/// Why a run is no answer to this goal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Refusal {
    /// It cannot be opened, or was made by another version.
    Run(OpenError),
    /// Another variant: the one that was asked for, and this.
    Variant(String, String),
    /// Another seed: the one that was asked for, and this.
    Seed(u64, u64),
    /// A setting has another value than the goal's run.
    Setting(String),
    /// Something was done before the goal began, or what the story did is gone.
    Beginning,
    /// It does not say by its fingerprint that it was played.
    Unplayed,
    /// Played again, it comes to another fingerprint.
    Fingerprint,
}

impl Task {
    /// The last goal of a story, where the story's run has this seed; its own if none is given.
    ///
    /// # Errors
    /// If the story has no goal, does not hold under this seed, or reaches its goal by itself.
    pub fn new(lab: &'static Lab, story: &Story, seed: Option<u64>) -> Result<Self, StoryError> {
        let story = story.with_seed(seed.unwrap_or(story.run.seed));
        let (mut session, mut player) = Player::new(lab, &story)?;
        while player.next(&mut session)? {}
        player.prove_open(&session)?;
        Ok(Self { start: session, player })
    }

    /// The run from which the goal is to be reached, as a link opens it beside its story.
    pub fn link(&self) -> String {
        let mut session = self.start.fork();
        let step = self.player.position().map_or(1, |position| position + 1);
        session.set_panels([Lesson::word_of(&self.player.story().id, step)]);
        link::write(&session.text())
    }

    /// Plays a run again, and judges it.
    pub fn grade(&self, run: &RunText) -> Grade {
        self.open(run).map_or_else(Grade::Refused, |session| self.judge(session))
    }

    /// The run, opened, if it is one for this goal.
    fn open(&self, run: &RunText) -> Result<Session, Refusal> {
        let wanted = self.start.text_without_cursor();
        let named = |run: &RunText| format!("{}:{}", run.lab, run.variant);
        if named(run) != named(&wanted) {
            return Err(Refusal::Variant(named(&wanted), named(run)));
        }
        if run.seed != wanted.seed {
            return Err(Refusal::Seed(wanted.seed, run.seed));
        }
        let wrote = run.fingerprint.ok_or(Refusal::Unplayed)?;
        let mut session = Session::open(self.start.lab(), run).map_err(Refusal::Run)?;
        let given = session.text_without_cursor();
        if let Some(key) = other_setting(&wanted, &given) {
            return Err(Refusal::Setting(key));
        }
        if given.manual != wanted.manual || !self.player.has_begun(&session) {
            return Err(Refusal::Beginning);
        }
        if session.text().fingerprint != Some(wrote) {
            return Err(Refusal::Fingerprint);
        }
        session.go_to(self.start.stand(), UNTIL_STEPS_MAX);
        Ok(session)
    }

    fn judge(&self, mut session: Session) -> Grade {
        let within_us = self.player.goal().map_or(0, |goal| goal.within_us);
        let end_us = self.start.now_us().saturating_add(within_us);
        // Most goals are reached long before their time is up.
        let judgement = loop {
            let (known, until_us) = (session.step(), session.now_us().saturating_add(STRETCH_US).min(end_us));
            let most = UNTIL_STEPS_MAX.saturating_sub(known.saturating_sub(self.start.step()));
            let is_over = !session.advance(until_us, most) || until_us == end_us;
            let Some(judgement) = self.player.judge_from(&session, known) else { return Grade::Missed };
            if is_over || judgement.reached.is_some() {
                break judgement;
            }
        };
        if let Some((verb, done, allowed)) = judgement.spent.into_iter().find(|(_, done, may)| done > may) {
            return Grade::OverBudget(verb, done, allowed);
        }
        let at_us = |step| session.run().moment(step).world.now_us();
        judgement.reached.map_or(Grade::Missed, |step| Grade::Reached(at_us(step)))
    }
}

impl Grade {
    /// Why it is so, in one line.
    pub fn message(&self, lang: Lang) -> String {
        let say = |en, zh, values: &[(&str, &str)]| Text::new(en, zh).fill(lang, values);
        match self {
            Self::Reached(at_us) => say("reached at {time}", "在 {time} 达成", &[("time", &seconds(*at_us))]),
            Self::Missed => say("the goal is not reached in time", "未在时限内达成目标", &[]),
            Self::OverBudget(verb, done, allowed) => say(
                "{verb}: done {done} times, allowed {allowed}",
                "{verb}：用了 {done} 次，只允许 {allowed} 次",
                &[("verb", verb), ("done", &done.to_string()), ("allowed", &allowed.to_string())],
            ),
            Self::Refused(refusal) => refusal.message(lang),
        }
    }
}

impl Refusal {
    fn message(&self, lang: Lang) -> String {
        let say = |en, zh, values: &[(&str, &str)]| Text::new(en, zh).fill(lang, values);
        match self {
            Self::Run(error) => error.message(lang),
            Self::Variant(wanted, given) => say(
                "this is a run of {given}, and the goal is one of {wanted}",
                "这是 {given} 的运行，而目标属于 {wanted}",
                &[("wanted", wanted), ("given", given)],
            ),
            Self::Seed(wanted, given) => say(
                "its seed is {given}, and should be {wanted}",
                "种子是 {given}，应为 {wanted}",
                &[("wanted", &wanted.to_string()), ("given", &given.to_string())],
            ),
            Self::Setting(key) => {
                say("the setting {key} was changed", "设置 {key} 被改动过", &[("key", key)])
            }
            Self::Beginning => {
                say("what happened before the goal began was changed", "目标开始之前的内容被改动过", &[])
            }
            Self::Unplayed => say(
                "the link is incomplete: it has no fingerprint (f…) at its end",
                "链接不完整：末尾缺少指纹（f…）",
                &[],
            ),
            Self::Fingerprint => say(
                "played again, it comes to another fingerprint: its text was changed, or another version made it",
                "重放得到的指纹不同：文本被改动过，或由其他版本生成",
                &[],
            ),
        }
    }
}

/// A setting that has another value in one of two runs.
fn other_setting(one: &RunText, other: &RunText) -> Option<String> {
    let differs = |(key, value): &&(String, String), run: &RunText| {
        !run.settings.iter().any(|(known, other)| known == key && other == value)
    };
    let mut changed = one.settings.iter().filter(|setting| differs(setting, other));
    let mut added = other.settings.iter().filter(|setting| differs(setting, one));
    changed.next().or_else(|| added.next()).map(|(key, _)| key.clone())
}

#[cfg(test)]
mod tests {
    use faultscope_sim::{Action, Pin, Pinned};

    use super::*;
    use crate::toys::ball::LAB;

    fn task(seed: Option<u64>) -> Task {
        let story = Story::parse(LAB.stories[0].text).unwrap();
        match Task::new(&LAB, &story, seed) {
            Ok(task) => task,
            Err(error) => panic!("{}", error.message(Lang::En)),
        }
    }

    /// What somebody hands in who did these things where the goal begins.
    fn handed_in(task: &Task, deeds: &[&str]) -> RunText {
        let mut session = Session::open(&LAB, &link::read(&task.link()).unwrap()).unwrap();
        session.go_to(task.start.stand(), 0);
        for deed in deeds {
            session.act(Action::from_words(deed).unwrap()).unwrap();
        }
        session.text()
    }

    #[test]
    fn a_run_that_reaches_the_goal_within_its_budget_is_good() {
        let task = task(None);
        let good = handed_in(&task, &["crash.n2"]);
        assert!(matches!(task.grade(&good), Grade::Reached(_)));
        assert_eq!(task.grade(&handed_in(&task, &[])), Grade::Missed);
        let dear = handed_in(&task, &["crash.n2", "crash.n3"]);
        assert_eq!(task.grade(&dear), Grade::OverBudget("crash".into(), 2, 1));
        let of_seven = self::task(Some(7));
        assert!(matches!(of_seven.grade(&handed_in(&of_seven, &["crash.n2"])), Grade::Reached(_)));
        assert_eq!(of_seven.grade(&good), Grade::Refused(Refusal::Seed(7, 1)));
    }

    /// A page judges by the same player.
    #[test]
    fn what_is_done_before_the_goal_began_reaches_nothing() {
        let task = task(None);
        let good = handed_in(&task, &["crash.n2"]);
        let place = good.actions.len() - 1;
        let began = good.actions[place].pin;
        assert!(began.after_steps > 0, "it begins in the middle of an instant");
        let just_before = Pin { after_steps: began.after_steps - 1, ..began };
        let long_before = Pin { at_us: began.at_us - 1, after_steps: 0 };
        let later = Pin { at_us: began.at_us + 1, after_steps: 0 };
        for (pin, is_early) in [(just_before, true), (long_before, true), (began, false), (later, false)] {
            let mut run = good.clone();
            (run.actions[place].pin, run.fingerprint) = (pin, None);
            let mut session = Session::open(&LAB, &run).unwrap();
            let is_refused = task.grade(&session.text()) == Grade::Refused(Refusal::Beginning);
            session.advance(began.at_us + 1_000_000, u64::MAX);
            let judgement = task.player.judge(&session).unwrap();
            assert_eq!((is_refused, judgement.is_begun_otherwise), (is_early, is_early), "{run}");
            assert!(!is_early || !judgement.is_won());
        }
    }

    #[test]
    fn nothing_is_too_early_for_a_goal_that_begins_with_the_run() {
        let story = "story first\ntitle\n  en: First\n  zh: 一\nrun ball:again;r1;s1\nstep\n  until time >= 1\n  en: You.\n  zh: 你。\n  \
                     goal\n    reach lost Ball\n    within 1s\n    allow crash 1\n    solve do crash.n2\n";
        let task = Task::new(&LAB, &Story::parse(story).unwrap(), None).unwrap_or_else(|_| panic!("a goal"));
        let boots = task.start.boots() as u32;
        for after_steps in [0, boots] {
            let crash = Pinned {
                pin: Pin { at_us: 0, after_steps },
                action: Action::from_words("crash.n2").unwrap(),
            };
            let run = RunText { actions: vec![crash], ..task.start.text_without_cursor() };
            let grade = task.grade(&Session::open(&LAB, &run).unwrap().text());
            assert!(!matches!(grade, Grade::Refused(_)), "{run}: {grade:?}");
        }
    }

    #[test]
    fn another_run_than_the_one_that_was_asked_for_is_refused() {
        let task = task(None);
        let good = handed_in(&task, &["crash.n2"]);
        let refused = |change: &dyn Fn(&mut RunText)| {
            let mut run = good.clone();
            change(&mut run);
            match task.grade(&run) {
                Grade::Refused(refusal) => refusal,
                other => panic!("{run}: {other:?}"),
            }
        };
        assert_eq!(
            refused(&|run| run.variant = "once".into()),
            Refusal::Variant("ball:again".into(), "ball:once".into())
        );
        assert_eq!(refused(&|run| run.fingerprint = None), Refusal::Unplayed);
        assert_eq!(refused(&|run| run.fingerprint = Some(1)), Refusal::Fingerprint);
        assert_eq!(
            refused(&|run| run.settings.push(("players".into(), "4".into()))),
            Refusal::Setting("players".into())
        );
        assert_eq!(refused(&|run| drop(run.actions.remove(0))), Refusal::Beginning);
        assert!(matches!(
            refused(&|run| run.actions[0].action = Action::from_words("crash.n77").unwrap()),
            Refusal::Run(_)
        ));
    }
}
