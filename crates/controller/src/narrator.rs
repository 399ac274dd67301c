//! The content of the panel in *Play*: the narrator's sentences and the lab's challenges.
//!
//! In *Play*, the user makes moves freely, such as crashing a server, and the narrator says what follows. Its sentences and the
//! lab's *challenges*, which are optional goals, come from the lab's [`Script`]. `Narrator::update` adds them to what the
//! [`NarratedRun`] tells of the latest move, and so makes a [`NarratorView`].

use std::rc::Rc;
use std::sync::Arc;

use faultscope_core::NodeId;
use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::{Lang, fill};
use faultscope_lab::{Variant, VariantInfo};
use faultscope_lesson::LessonError;
use faultscope_lesson::narrator::{
    Job, NarratedRun, PlannedMove, Remark, RemarkKind, Script, Story, Telling, Traffic,
};

use crate::notice::{NoticeAction, counterexample_actions};
use crate::progress::CompletedLessons;
use crate::strings;

/// The number of suggestions in a row that the user ignores before they stop.
const MAX_IGNORED_SUGGESTIONS: u8 = 2;

/// Returns the path of a lab's narrator file within the site.
pub fn script_path(lab: &str) -> String {
    format!("lessons/{lab}-narrator.txt")
}

/// What the panel shows.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct NarratorView {
    /// The large sentence: the latest move while it plays and then its result, or why it was refused.
    pub sentence: Option<Remark>,
    /// The history of that move: what the user did, the events so far, and the situation, oldest first.
    pub remarks: Vec<Remark>,
    /// Whether the run has come to rest, so that no further event will be told.
    pub is_finished: bool,
    /// The sentence that announces the challenge that the latest move has met, if any.
    pub achievement: Option<String>,
    /// The sentence about the next move, which follows it.
    pub advice: Option<Advice>,
    /// The index of the lab's control that the advice suggests, if any.
    pub suggested_control: Option<usize>,
    /// The lab's own words on what can be touched in the picture, if any.
    pub hint: Option<String>,
    /// The switch for background traffic, if the variant has one.
    pub traffic: Option<Traffic>,
    /// Whether the run can go step by step.
    pub can_step: bool,
    /// The button that plays a flawed variant's counterexample.
    pub failure: Option<NoticeAction>,
    /// The title of each challenge on offer, and whether it has been met.
    pub challenges: Vec<(String, bool)>,
    /// Whether the lab's puzzles come next, because every challenge has been met.
    pub offers_puzzles: bool,
    /// The id and the title of the variant to try next, once every challenge has been met.
    pub next_variant: Option<(&'static str, &'static str)>,
    /// Why the lab's own sentences and challenges are missing, if they are.
    pub error: Option<String>,
}

impl NarratorView {
    /// Returns whether the large sentence only names the move, and its result has yet to follow.
    pub fn awaits_result(&self) -> bool {
        !self.is_finished && self.sentence.as_ref().is_some_and(|it| it.kind == RemarkKind::Move)
    }

    /// Returns whether any of the listed challenges has been met.
    pub fn has_met_challenges(&self) -> bool {
        self.challenges.iter().any(|(_, is_met)| *is_met)
    }

    /// Returns the advice, unless the large sentence gives it.
    pub fn aside(&self) -> Option<&str> {
        let (Advice::Suggestion(text) | Advice::Refusal(text)) = self.advice.as_ref()?;
        let is_in_sentence = self.sentence.as_ref().is_some_and(|remark| remark.kind == RemarkKind::Refusal);
        if is_in_sentence { None } else { Some(text.as_str()) }
    }
}

/// A sentence about the user's next move.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Advice {
    /// Proposes one.
    Suggestion(String),
    /// Says why the one that was just tried is impossible.
    Refusal(String),
}

/// The functions that tell a story. They are pointers, so that their code loads with the panel or figure that shows the sentence.
#[derive(Debug)]
pub(crate) struct NarratorCode {
    pub(crate) update: fn(&mut Narrator, &mut NarratedRun, &Session, bool, Lang) -> bool,
    pub(crate) forecast_slice: fn(&mut NarratedRun),
    /// A figure plans its presses itself, and has none.
    pub(crate) plan_press: Option<PlanPress>,
}

/// The signature of [`NarratedRun::plan_press`].
type PlanPress = fn(&NarratedRun, &Arc<Script>, &Session, usize) -> Job<Vec<PlannedMove>>;

/// The code of *Play*. On the web, whatever refers to it must download it.
pub(crate) static PLAY_NARRATOR: NarratorCode = NarratorCode {
    update: Narrator::update_play,
    forecast_slice: NarratedRun::forecast_slice,
    plan_press: Some(NarratedRun::plan_press),
};

/// The code of a figure, which has no challenges or suggestions.
pub(crate) static FIGURE_NARRATOR: NarratorCode = NarratorCode {
    update: Narrator::update_figure,
    forecast_slice: NarratedRun::forecast_slice,
    plan_press: None,
};

/// The narrator of one lab.
pub(crate) struct Narrator {
    pub(crate) script: Arc<Script>,
    error: Option<ScriptError>,
    /// The challenges that the user has met, in any lab.
    pub(crate) met: CompletedLessons,
    /// The number of suggestions since the user last pressed a suggested button or met a challenge.
    pub(crate) ignored_suggestions: u8,
    pub(crate) view: Rc<NarratorView>,
}

enum ScriptError {
    NotFetched,
    Invalid(LessonError),
}

impl ScriptError {
    fn message(&self, lab: &str, lang: Lang) -> String {
        let path = script_path(lab);
        match self {
            Self::NotFetched => fill!(strings::CHALLENGES_NOT_FETCHED, lang, path),
            Self::Invalid(error) => format!("{path}: {}", error.message(lang)),
        }
    }
}

impl Narrator {
    /// Creates a narrator from the lab's file, which is `None` if it could not be fetched, and the challenges that the
    /// user has met before. Without a valid file, it uses the general sentences.
    pub(crate) fn new(text: Option<&str>, met: CompletedLessons) -> Self {
        let (script, error) = match text.map(Script::parse) {
            Some(Ok(script)) => (script, None),
            Some(Err(error)) => (Script::default(), Some(ScriptError::Invalid(error))),
            None => (Script::default(), Some(ScriptError::NotFetched)),
        };
        Self { error, met, ..Self::with_script(Arc::new(script)) }
    }

    /// Creates the narrator of a figure, which records no progress.
    pub(crate) fn with_script(script: Arc<Script>) -> Self {
        Self {
            script,
            error: None,
            met: CompletedLessons::default(),
            ignored_suggestions: 0,
            view: Rc::default(),
        }
    }

    /// Brings the narration and the view to the session's cursor, and notes the challenges that have been met by then. Returns
    /// whether the view has changed.
    fn update_play(
        &mut self,
        narrated: &mut NarratedRun,
        session: &Session,
        is_playing: bool,
        lang: Lang,
    ) -> bool {
        let lab = session.lab();
        narrated.update_and_judge(&self.script, session, &|id| self.met.contains(lab, id), lang);
        for id in narrated.story().into_iter().flat_map(|story| story.met_challenges(session.step())) {
            self.met.insert(lab, id);
            self.ignored_suggestions = 0;
        }

        let Telling { sentence, remarks, is_finished, refusal } = narrated.telling().clone();
        let is_refused = sentence.as_ref().is_some_and(|it| it.kind == RemarkKind::Refusal);
        let waiting = if is_playing { None } else { narrated.describe_waiting_press(session, lang) };
        let advice = refusal.or(waiting).map(Advice::Refusal);
        let mut view =
            NarratorView { sentence, remarks, is_finished, advice, ..self.lab_view(session, lang) };
        if let Some(story) = narrated.story() {
            if !is_refused {
                view.achievement = self.describe_achievement(story, session, lang);
            }
            if view.advice.is_none() {
                self.add_suggestion(&mut view, story, session, is_playing, lang);
            }
        }

        if let Some(observer) = session.perspective().seen_by {
            view = covered_view(view, observer, session, lang);
        }

        self.show(view)
    }

    /// Like [`Self::update_play`], but leaves out of the view what only *Play* shows.
    fn update_figure(&mut self, narrated: &mut NarratedRun, session: &Session, _: bool, lang: Lang) -> bool {
        narrated.update(&self.script, session, lang);
        let Telling { sentence, remarks, is_finished, refusal } = narrated.telling().clone();
        let (advice, traffic) = (refusal.map(Advice::Refusal), self.script.traffic(session));
        self.show(NarratorView { sentence, remarks, is_finished, advice, traffic, ..NarratorView::default() })
    }

    /// Replaces the view, and returns whether that has changed it.
    fn show(&mut self, view: NarratorView) -> bool {
        let has_changed = *self.view != view;
        if has_changed {
            self.view = Rc::new(view);
        }
        has_changed
    }

    /// Returns the parts of the view that do not tell the story, such as the list of challenges.
    fn lab_view(&self, session: &Session, lang: Lang) -> NarratorView {
        let lab = session.lab();
        let challenges: Vec<(String, bool)> = self
            .script
            .challenges(session)
            .map(|challenge| (challenge.title_in(session, lang), self.met.contains(lab, &challenge.id)))
            .collect();
        let are_all_met = !challenges.is_empty() && challenges.iter().all(|(_, is_met)| *is_met);
        let next_variant = if are_all_met { next_variant(session) } else { None };
        NarratorView {
            hint: self.script.hint(session, lang),
            traffic: self.script.traffic(session),
            can_step: !session.traits().is_untested,
            failure: counterexample_actions(session).into_iter().next(),
            challenges,
            offers_puzzles: are_all_met && !lab.puzzles.is_empty(),
            next_variant: next_variant.map(|info| (info.id, info.title.get(lang))),
            error: self.error.as_ref().map(|error| error.message(lab.id, lang)),
            ..NarratorView::default()
        }
    }

    /// Announces the challenge that the story has met last, because the list of challenges may be out of view.
    fn describe_achievement(&self, story: &Story, session: &Session, lang: Lang) -> Option<String> {
        let id = story.met_challenges(session.step()).last()?;
        let challenge = self.script.challenges(session).find(|challenge| challenge.id == id)?;
        Some(fill!(strings::CHALLENGE_MET, lang, title = challenge.title_in(session, lang)))
    }

    /// Suggests a move towards a challenge once the story is finished, or resuming playback if it is paused before that.
    fn add_suggestion(
        &self,
        view: &mut NarratorView,
        story: &Story,
        session: &Session,
        is_playing: bool,
        lang: Lang,
    ) {
        if !view.is_finished {
            if !is_playing {
                view.advice = Some(Advice::Suggestion(strings::RESUME_TO_SEE.get(lang).to_owned()));
            }
            return;
        }
        let is_met = |id: &str| self.met.contains(session.lab(), id);
        if self.ignored_suggestions < MAX_IGNORED_SUGGESTIONS
            && let Some((remark, control)) = story.suggestion(&self.script, session, &is_met, lang)
        {
            view.advice = Some(Advice::Suggestion(remark.text()));
            view.suggested_control = control;
        }
    }
}

/// Leaves out of a view all that tells of the run, which `observer` may not know.
fn covered_view(view: NarratorView, observer: NodeId, session: &Session, lang: Lang) -> NarratorView {
    let NarratorView { is_finished, advice, traffic, error, .. } = view;
    let text = fill!(strings::SEEN_BY_SENTENCE, session.wording(lang), node = observer);
    let advice = advice.filter(|advice| matches!(advice, Advice::Refusal(_)));
    let sentence = Some(Remark::of_situation(&text));
    NarratorView { sentence, is_finished, advice, traffic, error, ..NarratorView::default() }
}

/// Returns the variant that the lab lists after the session's, if any.
fn next_variant(session: &Session) -> Option<&'static VariantInfo> {
    let variants = session.menu_variants().map(Variant::info);
    variants.skip_while(|info| info.id != session.variant().info().id).nth(1)
}
