//! The content of the panel in *Play*: the narrator's sentences and the lab's challenges.

use std::rc::Rc;

use faultscope_framework::run::move_log::MoveLog;
use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::{Lang, fill};
use faultscope_lab::{Variant, VariantInfo};
use faultscope_lesson::LessonError;
use faultscope_lesson::narrator::{Remark, RemarkKind, Script, Story, StoryKey, Traffic};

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

    /// Returns the advice, unless the large sentence gives it.
    pub fn aside(&self) -> Option<&str> {
        let (Advice::Suggestion(text) | Advice::Refusal(text)) = self.advice.as_ref()?;
        self.sentence.as_ref().is_none_or(|it| it.kind != RemarkKind::Refusal).then_some(text.as_str())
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

/// A move that was impossible.
#[derive(Clone, Debug)]
pub(crate) enum Refusal {
    /// A press of the lab's control with this index.
    Press(usize),
    /// Such a press that is mentioned below the result of an earlier move, because that has yet to be read.
    EarlyPress(usize),
    /// A gesture, with its reason.
    Gesture(String),
    /// Earlier moves that another variant or setting has left out, with the sentence that says so.
    Omission(String),
}

/// The narrator of one lab.
pub(crate) struct Narrator {
    pub(crate) script: Script,
    error: Option<ScriptError>,
    /// The challenges that the user has met, in any lab.
    pub(crate) met: CompletedLessons,
    /// The number of suggestions since the user last pressed a suggested button or met a challenge.
    pub(crate) ignored_suggestions: u8,
    story: Option<(StoryKey, Story)>,
    pub(crate) view: Rc<NarratorView>,
}

enum ScriptError {
    NotFetched,
    Invalid(LessonError),
}

impl Narrator {
    /// Creates a narrator from the lab's file, which is `None` if it could not be fetched, and the challenges that the
    /// user has met before. Without a valid file, it uses the general sentences.
    pub(crate) fn new(text: Option<&str>, met: CompletedLessons) -> Self {
        let script = text
            .ok_or(ScriptError::NotFetched)
            .and_then(|it| Script::parse(it).map_err(ScriptError::Invalid));
        let (script, error) =
            script.map_or_else(|error| (Script::default(), Some(error)), |script| (script, None));
        Self { error, met, ..Self::with_script(script) }
    }

    /// Creates the narrator of a figure, which records no progress.
    pub(crate) fn with_script(script: Script) -> Self {
        Self {
            script,
            error: None,
            met: CompletedLessons::default(),
            ignored_suggestions: 0,
            story: None,
            view: Rc::default(),
        }
    }

    /// Returns the story that the view tells, if there is one.
    pub(crate) fn story(&self) -> Option<&Story> {
        self.story.as_ref().map(|(_, story)| story)
    }

    /// Forgets the story, because the run or the move log has changed.
    pub(crate) fn forget_story(&mut self) {
        self.story = None;
    }

    /// Brings the view to the session's cursor, and notes the challenges that have been met by then. Returns whether the view
    /// has changed. Only the first call after a move simulates. There is no result while a press `has_next_move` to make.
    pub(crate) fn update(
        &mut self,
        session: &Session,
        log: &MoveLog,
        refusal: Option<&Refusal>,
        is_playing: bool,
        has_next_move: bool,
        lang: Lang,
    ) -> bool {
        let lab = session.lab();
        let script = &self.script;
        let key = StoryKey::new(log, session);
        self.story.take_if(|(known, _)| *known != key);
        let (_, story) = self
            .story
            .get_or_insert_with(|| (key, Story::new(script, log, session, &|id| self.met.contains(lab, id))));
        for id in story.met_challenges(session.step()) {
            self.met.insert(lab, id);
            self.ignored_suggestions = 0;
        }
        let is_met = |id: &str| self.met.contains(lab, id);
        let is_aside = matches!(refusal, Some(Refusal::Omission(_) | Refusal::EarlyPress(_)));
        let refusal = refusal.and_then(|refusal| match refusal {
            Refusal::Press(index) | Refusal::EarlyPress(index) => {
                describe_refused_press(script, session, *index, lang)
            }
            Refusal::Gesture(reason) | Refusal::Omission(reason) => Some(reason.clone()),
        });
        let is_finished = !has_next_move && story.next_stop(session).is_none();
        let is_welcome =
            is_finished && refusal.is_none() && self.ignored_suggestions < MAX_IGNORED_SUGGESTIONS;
        let suggestion = story.suggestion(script, session, &is_met, lang).filter(|_| is_welcome);
        let is_waiting = !is_playing && !is_finished;
        let advice = suggestion.as_ref().map(|(remark, _)| remark.text());
        let advice = advice.or_else(|| is_waiting.then(|| strings::RESUME_TO_SEE.get(lang).to_owned()));
        // The list may be out of view.
        let just_met = story.met_challenges(session.step()).last().filter(|_| refusal.is_none());
        let achievement =
            script.challenges(session).find(|challenge| Some(challenge.id.as_str()) == just_met);
        let challenges = Vec::from_iter(script.challenges(session));
        let are_all_met = !challenges.is_empty() && challenges.iter().all(|challenge| is_met(&challenge.id));
        let remarks = story.remarks(script, session, lang);
        let view = NarratorView {
            sentence: match &refusal {
                Some(reason) if !is_aside => Some(Remark::refusal(reason)),
                _ if has_next_move => {
                    story.brief_move(script, session, lang).or_else(|| remarks.first().cloned())
                }
                _ => story.answer(&remarks, script, session, lang),
            },
            remarks,
            is_finished,
            advice: refusal.map(Advice::Refusal).or(advice.map(Advice::Suggestion)),
            achievement: achievement
                .map(|it| fill!(strings::CHALLENGE_MET, lang, title = it.title_in(session, lang))),
            suggested_control: suggestion.and_then(|(_, control)| control),
            hint: script.hint(session, lang),
            traffic: script.traffic(session),
            can_step: !session.traits().is_untested,
            failure: counterexample_actions(session).into_iter().next(),
            challenges: challenges.iter().map(|it| (it.title_in(session, lang), is_met(&it.id))).collect(),
            offers_puzzles: are_all_met && !lab.puzzles.is_empty(),
            next_variant: next_variant(session).filter(|_| are_all_met).map(|it| (it.id, it.title.get(lang))),
            error: self.error.as_ref().map(|error| match error {
                ScriptError::NotFetched => {
                    fill!(strings::CHALLENGES_NOT_FETCHED, lang, path = script_path(lab.id))
                }
                ScriptError::Invalid(error) => format!("{}: {}", script_path(lab.id), error.message(lang)),
            }),
        };
        let has_changed = *self.view != view;
        if has_changed {
            self.view = Rc::new(view);
        }
        has_changed
    }
}

/// Says why the control at `index` cannot act or, if it now can, that the press came too early.
fn describe_refused_press(script: &Script, session: &Session, index: usize, lang: Lang) -> Option<String> {
    if let Some(reason) = script.refusal(session, index, lang) {
        return Some(reason.text());
    }
    let control = session.variant().controls(session.world(), session.settings()).into_iter().nth(index)?;
    let label = session.with_custom_names(control.label.get(lang), lang);
    Some(fill!(strings::PRESSED_TOO_EARLY, lang, label))
}

/// Returns the variant that the lab lists after the session's, if any.
fn next_variant(session: &Session) -> Option<&'static VariantInfo> {
    let variants = session.menu_variants().map(Variant::info);
    variants.skip_while(|info| info.id != session.variant().info().id).nth(1)
}
