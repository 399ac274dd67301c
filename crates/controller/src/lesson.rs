//! The lesson state, which the lab page owns and the lesson panel displays.

use std::rc::Rc;

use faultscope_lab::LessonSource;
use faultscope_lab::i18n::{Lang, LocalizedText};
use faultscope_lesson::lesson::counterexample_lessons;
use faultscope_lesson::lesson::progress::LessonProgress;

use crate::session_handle::SessionHandle;
use crate::strings;

/// The URL parameter for the open lesson recorder.
pub(crate) const RECORDER_PARAM: &str = "record";

/// The content of the lesson panel.
#[derive(Clone, Default)]
pub enum LessonState {
    /// No lesson is open, so the lab's introduction is shown.
    #[default]
    About,
    /// A lesson is being fetched, with the step requested by the URL, if any.
    Loading(&'static LessonSource, Option<usize>),
    /// A lesson failed with this message.
    Failed(String),
    /// A lesson is open.
    Open(Rc<LessonProgress>),
    /// A puzzle is open. The id of the user's own is empty.
    Puzzle(&'static LessonSource),
}

impl PartialEq for LessonState {
    /// Compares open lessons by pointer, since mutating a shared lesson clones it.
    fn eq(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::About, Self::About) => true,
            (Self::Loading(a, _), Self::Loading(b, _)) | (Self::Puzzle(a), Self::Puzzle(b)) => a.id == b.id,
            (Self::Failed(a), Self::Failed(b)) => a == b,
            (Self::Open(a), Self::Open(b)) => Rc::ptr_eq(a, b),
            _ => false,
        }
    }
}

impl LessonState {
    /// Returns the open lesson.
    pub fn lesson(&self) -> Option<&LessonProgress> {
        match self {
            Self::Open(lesson) => Some(lesson),
            _ => None,
        }
    }

    /// Returns the open lesson, unless it has ended.
    pub fn active(&self) -> Option<&LessonProgress> {
        self.lesson().filter(|lesson| !lesson.has_ended())
    }

    /// Returns the button that sends [`LessonIntent::Next`](crate::intent::LessonIntent::Next), unless the lesson has
    /// ended.
    pub fn main_button(&self) -> Option<MainButton> {
        let lesson = self.active()?;
        let skips_exercise = lesson.has_open_goal() && !lesson.is_in_transition();
        let label = if skips_exercise {
            strings::SKIP_EXERCISE
        } else if lesson.has_next() || lesson.is_in_transition() {
            strings::NEXT
        } else {
            strings::FINISH
        };
        Some(MainButton { label, is_enabled: !lesson.is_awaiting_answer(), is_suggested: !skips_exercise })
    }

    /// Returns the open lesson mutably, cloning it if it is shared.
    pub(crate) fn lesson_mut(&mut self) -> Option<&mut LessonProgress> {
        match self {
            Self::Open(lesson) => Some(Rc::make_mut(lesson)),
            _ => None,
        }
    }

    /// Returns the URL parameter for the lesson and its step.
    pub(crate) fn url_param(&self) -> Option<String> {
        match self {
            Self::Loading(source, step) => {
                step.map(|step| LessonProgress::format_link_token(source.id, step))
            }
            Self::Open(lesson) => Some(lesson.link_token()),
            Self::Puzzle(source) => Some(LessonProgress::format_link_token(source.id, 1)),
            Self::About | Self::Failed(_) => None,
        }
    }

    /// Returns the title of the lesson that is loading or in progress.
    pub fn title(&self, lang: Lang) -> Option<String> {
        match self {
            Self::Loading(source, _) | Self::Puzzle(source) => Some(source.title.get(lang).to_owned()),
            Self::Open(lesson) if !lesson.has_ended() => {
                Some(lesson.interpolate(&lesson.lesson().title, lang))
            }
            _ => None,
        }
    }

    /// While a question is open, discards the steps past the cursor, and hides the verdicts if it masks them.
    pub(crate) fn sync(&self, handle: &SessionHandle) {
        let is_asking = self.lesson().is_some_and(LessonProgress::is_question_open);
        let hides_verdicts = self.lesson().is_some_and(LessonProgress::masks_verdicts);
        handle.write(|session| session.hide_verdicts(hides_verdicts));
        if is_asking {
            handle.write(faultscope_framework::run::session::Session::discard_future);
        }
    }

    /// Re-evaluates an open goal after the run changed.
    pub(crate) fn judge_goal(&mut self, handle: &SessionHandle) {
        if self.lesson().is_some_and(LessonProgress::has_open_goal)
            && let Some(lesson) = self.lesson_mut()
        {
            lesson.set_referee(counterexample_lessons::referee(lesson.lesson()));
            lesson.update_goal_status(&handle.read());
        }
    }
}

/// The button that continues a lesson. It stays in one place, so that the layout does not shift.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MainButton {
    /// The button's text.
    pub label: LocalizedText,
    /// Whether it does anything. It does not while a question awaits its answer.
    pub is_enabled: bool,
    /// Whether it is emphasised. It is not while it would pass over an exercise.
    pub is_suggested: bool,
}

/// The origin of the open lesson.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LessonOrigin {
    /// It is part of Faultscope.
    BuiltIn,
    /// A link, a file or the embedding page supplied it.
    User,
    /// It is the preview of a recording.
    Recorder,
}
