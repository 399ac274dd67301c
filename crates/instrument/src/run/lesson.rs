//! A story that is open beside a run: at which step it is, what was answered there, and the film that leads on.
//!
//! The session is the reader's. A lesson plays in it, step by step; what the reader does in between stays as a branch. It
//! draws nothing: a page shows what it says.

use faultscope_protocol::NodeId;

use crate::lab::words::Lang;
use crate::lab::{Lab, StorySource};
use crate::run::playback::{Film, Pace};
use crate::run::session::Session;
use crate::run::story::{Goal, Judgement, Player, Question, Story, StoryError, Words};

/// How the word begins by which a link names a story and its step: `story_first-election_2`.
const WORD: &str = "story_";

/// An open story.
#[derive(Clone)]
pub struct Lesson {
    player: Player,
    /// Whether the run is still on its way to the step; its words wait until it is there.
    is_on_the_way: bool,
    choice: Option<usize>,
    is_revealed: bool,
    /// What the run said of the goal when it was looked at last; once it is won, going back in time does not take that
    /// away.
    judgement: Option<Judgement>,
    /// The last step that was looked at, and the fingerprint of the world there: so far, the goal was not reached.
    looked: (u64, u64),
    /// Whether the goal was reached for the reader, not by the reader.
    is_shown: bool,
    /// Whether the reader wanted to see a dark stage before the goal was reached.
    is_lit: bool,
    has_ended: bool,
}

impl Lesson {
    fn new(player: Player) -> Self {
        Self {
            player,
            is_on_the_way: true,
            choice: None,
            is_revealed: false,
            judgement: None,
            looked: (0, 0),
            is_shown: false,
            is_lit: false,
            has_ended: false,
        }
    }

    /// Opens a story: its run, and the film that leads to the first step.
    ///
    /// # Errors
    /// [`StoryError`] says what does not hold.
    pub fn begin(lab: &'static Lab, text: &str) -> Result<(Session, Self, Film), StoryError> {
        let (mut session, player) = Player::new(lab, &Story::parse(text)?)?;
        let mut lesson = Self::new(player);
        let film = lesson.next(&mut session)?;
        Ok((session, lesson, film))
    }

    /// Opens a story at a step, from 1, beside the run that a link brought. The run stays as it is; where it is the
    /// story's own, its cursor stands to the microsecond where the story stood, which a link does not tell. Where nothing
    /// was done in it yet, whoever wrote the link meant the story's place.
    ///
    /// # Errors
    /// [`StoryError`] says what does not hold.
    pub fn resume(text: &str, step: usize, shown: &mut Session) -> Result<Self, StoryError> {
        let story = Story::parse(text)?;
        let told = |story: &Story| {
            let (mut session, mut player) = Player::new(shown.lab(), story)?;
            let start = session.text_without_cursor();
            for _ in 0..step.max(1) {
                player.next(&mut session)?;
            }
            Ok((session, player, start))
        };
        // In a class each has a seed of his own: the story is told there, if it holds there.
        let (session, player, start) =
            told(&story.with_seed(shown.seed())).or_else(|_: StoryError| told(&story))?;
        let is_untouched = shown.step() <= shown.boots() && shown.text_without_cursor() == start;
        if is_untouched {
            *shown = session;
            return Ok(Self { is_on_the_way: false, ..Self::new(player) });
        }
        let is_there = !shown.is_arriving() && shown.step() == session.step();
        if is_there && shown.text_without_cursor() == session.text_without_cursor() {
            shown.go_to(session.stand(), 0);
        }
        Ok(Self { is_on_the_way: false, ..Self::new(player) })
    }

    /// The film to the next step; where there is none, the story has ended.
    ///
    /// # Errors
    /// [`StoryError`] says what does not hold.
    pub fn next(&mut self, session: &mut Session) -> Result<Film, StoryError> {
        self.player.next(session)?;
        *self = Self::new(self.player.clone());
        Ok(self.player.film(session))
    }

    /// The film to this step once more.
    ///
    /// # Errors
    /// [`StoryError`] says what does not hold.
    pub fn again(&mut self, session: &mut Session) -> Result<Film, StoryError> {
        self.player.restore(session)?;
        self.is_on_the_way = true;
        self.is_lit = false;
        if std::mem::take(&mut self.is_shown) {
            self.judgement = None;
        }
        Ok(self.player.film(session))
    }

    /// The film of one way to reach the goal of this step. What the reader did for it stays as a branch.
    ///
    /// # Errors
    /// [`StoryError`] says what does not hold.
    pub fn solve(&mut self, session: &mut Session) -> Result<Film, StoryError> {
        let Some(film) = self.player.solve(session)? else { return self.again(session) };
        self.is_shown = true;
        Ok(film)
    }

    /// How long the stored way to the goal of this step takes, in microseconds; none without a goal, or where it does not
    /// lead there under this seed.
    pub fn solution_us(&self, session: &Session) -> Option<u64> {
        self.player.solution_us(session)
    }

    /// Whether the goal was reached for the reader, not by the reader.
    pub const fn is_shown(&self) -> bool {
        self.is_shown
    }

    /// Back to the step before, without a way there.
    ///
    /// # Errors
    /// [`StoryError`] says what does not hold.
    pub fn back(&mut self, session: &mut Session) -> Result<Film, StoryError> {
        self.player.back(session)?;
        session.forget_future();
        *self = Self::new(self.player.clone());
        Ok(Film::new(session.run(), session.stand(), &[], Pace::Cut))
    }

    /// The run stands where the step is, or the reader has stopped it.
    pub const fn arrive(&mut self) {
        self.is_on_the_way = false;
    }

    /// The reader is through.
    pub const fn end(&mut self) {
        self.has_ended = true;
    }

    /// Whether the reader is through.
    pub const fn has_ended(&self) -> bool {
        self.has_ended
    }

    /// Whether the run is still on its way to the step.
    pub const fn is_on_the_way(&self) -> bool {
        self.is_on_the_way
    }

    /// Whether something was asked that is not answered yet.
    pub fn is_asking(&self) -> bool {
        !self.is_revealed && self.player.question().is_some()
    }

    /// The nodes beside which nothing may be read while something is asked.
    pub fn veiled(&self) -> Vec<NodeId> {
        if self.is_asking() { self.player.veiled() } else { Vec::new() }
    }

    /// The reader takes an answer.
    pub const fn choose(&mut self, choice: usize) {
        self.choice = Some(choice);
    }

    /// The answers are told.
    pub const fn reveal(&mut self) {
        self.is_revealed = true;
    }

    /// The answer that was taken.
    pub const fn choice(&self) -> Option<usize> {
        self.choice
    }

    /// Whether the answers are told.
    pub const fn is_revealed(&self) -> bool {
        self.is_revealed
    }

    /// The story.
    pub fn story(&self) -> &Story {
        self.player.story()
    }

    /// The number of its step, from 0.
    pub fn position(&self) -> usize {
        self.player.position().unwrap_or(0)
    }

    /// Whether a step is left.
    pub fn has_next(&self) -> bool {
        self.player.has_next()
    }

    /// What is said: at this step, or on the way there still at the one before, if there is one.
    pub fn words(&self, lang: Lang) -> Option<String> {
        let place = if self.is_on_the_way { self.position().checked_sub(1)? } else { self.position() };
        self.story().steps.get(place).map(|step| self.put(&step.words, lang))
    }

    /// Words of the story with the names of nodes put in.
    pub fn put(&self, words: &Words, lang: Lang) -> String {
        self.player.put(words, lang)
    }

    /// The question of this step.
    pub fn question(&self) -> Option<&Question> {
        self.player.question()
    }

    /// What this step speaks of.
    pub fn spotlight(&self) -> Vec<NodeId> {
        self.player.spotlight()
    }

    /// The goal of this step, and what the run said of it; none without a goal.
    pub fn goal(&self) -> Option<(&Goal, &Judgement)> {
        self.player.goal().zip(self.judgement.as_ref())
    }

    /// Whether the stage is dark: on the way to such a step too, for what happens there is what the reader must find.
    pub fn is_dark(&self) -> bool {
        let is_kept_dark = !self.is_lit && !self.is_shown && self.has_open_goal();
        is_kept_dark && self.story().steps.get(self.position()).is_some_and(|step| step.is_dark)
    }

    /// The reader gives up, and sees what happened.
    pub const fn light_up(&mut self) {
        self.is_lit = true;
    }

    /// Whether there is a goal that was not reached yet.
    pub fn has_open_goal(&self) -> bool {
        self.player.goal().is_some() && !self.judgement.as_ref().is_some_and(Judgement::is_won)
    }

    /// Looks what the run says of the goal, as far as it was seen.
    pub fn look(&mut self, session: &Session) {
        if self.has_open_goal() {
            let (step, fingerprint) = self.looked;
            let is_same_past =
                step <= session.step() && session.run().moment(step).world.fingerprint() == fingerprint;
            self.judgement = self.player.judge_from(session, if is_same_past { step } else { 0 });
            self.looked = (session.step(), session.world().fingerprint());
        }
    }

    /// The word by which a link names the story and its step; on the way, the step that was last told.
    pub fn word(&self) -> String {
        let told = self.position() + usize::from(!self.is_on_the_way);
        Self::word_of(&self.story().id, told.max(1))
    }

    /// The word by which a link names a story and its step, from 1.
    pub fn word_of(story: &str, step: usize) -> String {
        format!("{WORD}{story}_{step}")
    }
}

/// The word among the panels of a link that is meant to name a story, whether it does or not.
pub fn word_among(panels: &[String]) -> Option<&String> {
    panels.iter().find(|word| word.starts_with(WORD))
}

/// The story that a link names among its panels, and its step, from 1.
pub fn asked<'a>(
    stories: impl IntoIterator<Item = &'static StorySource>,
    panels: impl IntoIterator<Item = &'a String>,
) -> Option<(&'static StorySource, usize)> {
    let (id, step) = panels.into_iter().find_map(|word| word.strip_prefix(WORD)?.rsplit_once('_'))?;
    let source = stories.into_iter().find(|source| source.id == id)?;
    Some((source, step.parse().ok()?))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run::playback::{Goal, Passed, Playback};
    use crate::toys::ball::LAB;
    use faultscope_sim::Action;

    /// Plays a film to its end, as a page does.
    fn play(film: Film, lesson: &mut Lesson, session: &mut Session) {
        let mut playback = Playback::default();
        playback.go(Goal::Film(film));
        while playback.pass(session, 16_000, 0) == Passed::On {
            assert_eq!(session.len(), session.step(), "nothing is known that was not seen");
        }
        lesson.arrive();
    }

    fn begun() -> (Session, Lesson) {
        let (mut session, mut lesson, film) = Lesson::begin(&LAB, LAB.stories[0].text).unwrap();
        assert_eq!(
            (session.step(), lesson.words(Lang::En)),
            (0, None),
            "the sentence waits for what it speaks of"
        );
        assert!(film.real_us() >= 1_000_000);
        play(film, &mut lesson, &mut session);
        (session, lesson)
    }

    #[test]
    fn a_story_moves_from_step_to_step_and_tells_no_future() {
        let (mut session, mut lesson) = begun();
        assert!(lesson.words(Lang::En).unwrap().starts_with("The ball is under way"));
        assert!(lesson.is_asking());
        assert_eq!(session.len(), session.step());
        lesson.choose(0);
        lesson.reveal();
        assert!(!lesson.is_asking());

        let asked = session.stand();
        let film = lesson.next(&mut session).unwrap();
        assert_eq!(session.stand(), asked, "it goes on from where it stood");
        play(film, &mut lesson, &mut session);
        let end = session.stand();
        assert!(end.now_us > asked.now_us && !lesson.has_next());

        let film = lesson.again(&mut session).unwrap();
        assert_eq!((session.stand(), lesson.is_on_the_way()), (asked, true));
        play(film, &mut lesson, &mut session);
        assert_eq!(session.stand(), end);

        lesson.look(&session);
        assert!(lesson.has_open_goal() && !lesson.is_shown());
        let film = lesson.solve(&mut session).unwrap();
        assert_eq!(session.stand(), end, "one way is shown from where the story stood");
        play(film, &mut lesson, &mut session);
        lesson.look(&session);
        assert!(!lesson.has_open_goal() && lesson.is_shown());
        let film = lesson.again(&mut session).unwrap();
        play(film, &mut lesson, &mut session);
        assert!(lesson.has_open_goal(), "and left to the reader");

        let film = lesson.back(&mut session).unwrap();
        play(film, &mut lesson, &mut session);
        assert_eq!((session.stand(), lesson.position()), (asked, 0));
        assert_eq!(session.branches().len(), 1, "the story's own run needs no branches");
    }

    #[test]
    fn a_link_by_hand_leads_to_the_place_of_a_step() {
        let source = LAB.stories[0];
        let (told, _) = begun();
        let mut shown = crate::toys::open("ball:again;r1;s1").unwrap();
        let resumed = Lesson::resume(source.text, 1, &mut shown).unwrap();
        assert_eq!((shown.stand(), resumed.position()), (told.stand(), 0));
        assert!(resumed.words(Lang::En).is_some());
    }

    #[test]
    fn what_the_reader_did_stays_as_a_branch() {
        let (mut session, mut lesson) = begun();
        session.act(Action::Crash { node: NodeId::server(5), keep: 0 }).unwrap();
        session.advance(session.now_us() + 50_000, u64::MAX);
        let own = session.run().actions().to_vec();
        let film = lesson.next(&mut session).unwrap();
        play(film, &mut lesson, &mut session);
        assert_eq!(session.branches().len(), 2);
        let is_own = |id| session.text_of(id).is_some_and(|text| text.actions == own);
        assert!(session.branches().iter().any(|branch| is_own(branch.id)), "{:?}", session.branches());
        assert!(session.run().actions().iter().all(|pinned| pinned.action.node() != Some(NodeId::server(5))));
    }

    #[test]
    fn a_link_names_a_story_and_its_step() {
        let (mut session, mut lesson) = begun();
        let film = lesson.next(&mut session).unwrap();
        play(film, &mut lesson, &mut session);
        session.set_panels(["log".to_owned(), lesson.word()]);
        let text = session.text().to_string().parse().unwrap();
        let mut again = Session::open(&LAB, &text).unwrap();
        let (source, step) = asked(LAB.stories, again.panels()).unwrap();
        assert_eq!((source.id, step), ("lost-ball", 2));
        let resumed = Lesson::resume(source.text, step, &mut again).unwrap();
        assert_eq!((resumed.position(), resumed.words(Lang::Zh)), (1, lesson.words(Lang::Zh)));
        assert_eq!(again.stand(), session.stand());
        for other in ["story_", "story_x_1", "story_lost-ball_x", "lanes"] {
            assert!(asked(LAB.stories, [&other.to_owned()]).is_none(), "{other}");
        }
    }

    #[test]
    fn a_dark_stage_is_lit_by_the_goal_or_by_who_gives_up() {
        let text = LAB.stories[0].text.replace("  goal\n", "  dark\n  goal\n");
        let (mut session, mut lesson, film) = Lesson::begin(&LAB, &text).unwrap();
        play(film, &mut lesson, &mut session);
        assert!(!lesson.is_dark());
        let film = lesson.next(&mut session).unwrap();
        assert!(lesson.is_dark(), "what happens on the way is what one must find");
        play(film, &mut lesson, &mut session);
        lesson.look(&session);
        assert!(lesson.is_dark());
        lesson.light_up();
        assert!(!lesson.is_dark() && lesson.has_open_goal());
        let film = lesson.again(&mut session).unwrap();
        assert!(lesson.is_dark());
        play(film, &mut lesson, &mut session);
        session.act(Action::Crash { node: NodeId::server(2), keep: 0 }).unwrap();
        session.advance(1_000_000, 1_000);
        lesson.look(&session);
        assert!(!lesson.has_open_goal() && !lesson.is_dark());
    }
}
