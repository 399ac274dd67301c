//! The content of the panel in *Play*: the narrator's sentence and the lab's challenges.
//!
//! The [`Controller`](crate::Controller) only records the user's moves. The panel owns a [`Narrator`], which works out
//! what to say when it is rendered. So this code loads with the panel, and costs nothing while that is hidden.

use std::rc::Rc;

use faultscope_framework::run::lesson::LessonError;
use faultscope_framework::run::lesson::narrator::{Commentary, Moment, OutcomeTiming, Script, Stage};
use faultscope_framework::run::lesson::sentence::Sentence;
use faultscope_framework::run::move_log::MoveLog;
use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::{Lang, fill};

use crate::notice::{NoticeAction, counterexample_actions};
use crate::progress::CompletedLessons;
use crate::strings;

/// Returns the path of a lab's narrator file within the site.
pub fn script_path(lab: &str) -> String {
    format!("lessons/{lab}-narrator.txt")
}

/// The controller's part of the panel's state.
#[derive(Clone)]
pub struct PlayState {
    pub(crate) log: Rc<MoveLog>,
    pub(crate) is_playing: bool,
    /// Whether the first sentence about the latest move has yet to be read.
    pub(crate) is_sentence_new: bool,
    /// The index of the lab's control whose press is waiting, if any.
    pub queued_control: Option<usize>,
}

impl PartialEq for PlayState {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.log, &other.log)
            && (self.is_playing, self.is_sentence_new, self.queued_control)
                == (other.is_playing, other.is_sentence_new, other.queued_control)
    }
}

/// What the panel shows.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct NarratorView {
    /// What the user did, what came of it, and what to try next.
    pub sentence: Sentence,
    /// The timing of the sentences, which the panel passes on with [`Intent::SetOutcomeTiming`](crate::intent::Intent).
    pub timing: Option<OutcomeTiming>,
    /// The index of the lab's control that the sentence suggests, if any.
    pub suggested_control: Option<usize>,
    /// The button that plays a flawed variant's counterexample.
    pub failure: Option<NoticeAction>,
    /// The title of each challenge, and whether it has been met.
    pub challenges: Vec<(String, bool)>,
    /// Why the lab's own sentences and challenges are missing, if they are.
    pub error: Option<String>,
}

/// The narrator of one lab.
pub struct Narrator {
    script: Script,
    error: Option<ScriptError>,
    met: CompletedLessons,
    /// The commentary on the latest move, and what it was made for.
    commentary: Option<(Rc<MoveLog>, Moment, Commentary)>,
}

enum ScriptError {
    NotFetched,
    Invalid(LessonError),
}

impl Narrator {
    /// Creates a narrator from the lab's file, which is `None` if it could not be fetched, and the challenges that the
    /// user has met before. Without a valid file, it uses the general sentences.
    pub fn new(text: Option<&str>, met: CompletedLessons) -> Self {
        let script = text
            .ok_or(ScriptError::NotFetched)
            .and_then(|it| Script::parse(it).map_err(ScriptError::Invalid));
        let (script, error) =
            script.map_or_else(|error| (Script::default(), Some(error)), |script| (script, None));
        Self { script, error, met, commentary: None }
    }

    /// Returns the challenges that the user has met, in any lab.
    pub const fn met_challenges(&self) -> &CompletedLessons {
        &self.met
    }

    /// Returns the panel's content at the session's cursor, and notes the challenges that have been met by then. Only
    /// the first call after a move simulates.
    pub fn view(&mut self, session: &Session, state: &PlayState, lang: Lang) -> NarratorView {
        let (lab, moment) = (session.lab(), Moment::new(&state.log, session));
        self.commentary.take_if(|(log, made_at, _)| !Rc::ptr_eq(log, &state.log) || *made_at != moment);
        let (.., commentary) = self.commentary.get_or_insert_with(|| {
            let is_met = |id: &str| self.met.contains(lab, id);
            (state.log.clone(), moment, Commentary::new(&self.script, &state.log, session, &is_met))
        });
        let stage = match commentary
            .outcome_step()
            .filter(|step| session.step() < *step || state.is_sentence_new)
        {
            Some(_) if state.is_playing && state.queued_control.is_some() => Stage::PlayingBeforeQueuedMove,
            Some(_) if state.is_playing => Stage::Playing,
            Some(_) => Stage::Paused,
            None if state.queued_control.is_some() => Stage::NextMoveQueued,
            None => Stage::Outcome,
        };
        for id in commentary.met_challenges(session.step()) {
            self.met.insert(lab, id);
        }
        let challenges = self.script.challenges(session);
        NarratorView {
            sentence: commentary.sentence(stage, session, lang),
            timing: commentary.timing(lang),
            suggested_control: commentary.suggested_control(session).filter(|_| stage == Stage::Outcome),
            failure: counterexample_actions(session).into_iter().next(),
            challenges: challenges
                .map(|it| (it.title.get(lang).to_owned(), self.met.contains(lab, &it.id)))
                .collect(),
            error: self.error.as_ref().map(|error| match error {
                ScriptError::NotFetched => {
                    fill!(strings::CHALLENGES_NOT_FETCHED, lang, path = script_path(lab.id))
                }
                ScriptError::Invalid(error) => format!("{}: {}", script_path(lab.id), error.message(lang)),
            }),
        }
    }
}
