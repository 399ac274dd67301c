//! The notice at the top of the page, with actions that suggest a next step.

use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::{Lang, LocalizedText};
use faultscope_lesson::lesson::counterexample_lessons;
use faultscope_sim::Action;

use crate::intent::{Intent, LessonIntent, Overlay};
use crate::strings;

/// A button's label and the intent it emits.
pub type NoticeAction = (LocalizedText, Intent);

/// A message with optional follow-up actions.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Notice {
    message: String,
    actions: Vec<NoticeAction>,
}

impl From<String> for Notice {
    fn from(message: String) -> Self {
        Self { message, actions: Vec::new() }
    }
}

impl Notice {
    /// Creates the notice for a run with no violation, suggesting the variant's counterexample or ways to
    /// find one.
    pub(crate) fn no_violation(message: String, session: &Session) -> Self {
        let mut actions = counterexample_actions(session);
        if actions.is_empty() {
            actions.push((strings::INJECT_FAULTS, Intent::Overlay(Some(Overlay::Faults))));
        }
        actions.push((strings::SEARCH, Intent::Overlay(Some(Overlay::Search))));
        Self { message, actions }
    }

    /// Creates the notice for a condition that was never reached, suggesting faults or another condition.
    pub(crate) fn not_found(message: String) -> Self {
        let actions =
            [(strings::INJECT_FAULTS, Overlay::Faults), (strings::CHOOSE_CONDITION, Overlay::RunUntil)];
        Self {
            message,
            actions: actions.map(|(title, overlay)| (title, Intent::Overlay(Some(overlay)))).into(),
        }
    }

    /// Creates the notice for a run with no further events. In manual mode it offers to resume automatic
    /// scheduling.
    pub(crate) fn run_ended(lang: Lang, session: &Session) -> Self {
        if session.world().is_manual() {
            let actions = vec![(strings::RESUME_AUTOMATIC, Intent::Act(Action::Automatic))];
            return Self { message: strings::MANUAL_MODE_HELP.get(lang).to_owned(), actions };
        }
        strings::RUN_ENDED.get(lang).to_owned().into()
    }

    /// Returns the follow-up actions.
    pub fn actions(&self) -> &[NoticeAction] {
        &self.actions
    }

    /// Returns the text.
    pub fn message(&self) -> &str {
        &self.message
    }
}

/// Returns actions that demonstrate the variant's counterexample. Empty for a correct variant.
pub fn counterexample_actions(session: &Session) -> Vec<NoticeAction> {
    let lessons = counterexample_lessons::sources(session.variant()).iter();
    lessons.map(|lesson| (lesson.title, Intent::Lesson(LessonIntent::Open(lesson.id)))).collect()
}
