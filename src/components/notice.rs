//! The notice bar at the top of the page, with buttons that suggest a next step.

use faultscope_framework::analysis::counterexample_lessons;
use faultscope_framework::lab::i18n::{Lang, LocalizedText};
use faultscope_framework::run::session::Session;
use faultscope_sim::Action;
use yew::prelude::*;

use crate::state::intent::{Intent, LessonIntent, Overlay};
use crate::strings;

/// A button's label and the intent it emits.
pub(crate) type NoticeAction = (LocalizedText, Intent);

/// A message with optional follow-up actions.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Notice {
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

    pub(crate) fn message(&self) -> &str {
        &self.message
    }

    /// Renders the notice and its buttons.
    pub(crate) fn render(
        &self,
        lang: Lang,
        on_intent: &Callback<Intent>,
        dismiss: Callback<MouseEvent>,
    ) -> Html {
        html! {
            // The page's live region announces the text. Screen readers often miss a live region that is
            // inserted together with its content.
            <div class="notice">
                <span>{ &self.message }</span>
                { action_buttons(&self.actions, "inline-btn", lang, on_intent) }
                <button type="button" onclick={dismiss}>{ strings::CLOSE.get(lang) }</button>
            </div>
        }
    }
}

/// Returns actions that demonstrate the variant's counterexample. Empty for a correct variant.
pub(crate) fn counterexample_actions(session: &Session) -> Vec<NoticeAction> {
    let lessons = counterexample_lessons::sources(session.variant()).iter();
    lessons.map(|lesson| (lesson.title, Intent::Lesson(LessonIntent::Open(lesson.id)))).collect()
}

/// Renders actions as buttons.
pub(crate) fn action_buttons(
    actions: &[NoticeAction],
    class: &'static str,
    lang: Lang,
    on_intent: &Callback<Intent>,
) -> Html {
    let button = |(title, intent): &NoticeAction| {
        let intent = intent.clone();
        let onclick = on_intent.reform(move |_: MouseEvent| intent.clone());
        html! { <button type="button" {class} {onclick}>{ title.get(lang) }</button> }
    };
    html! { <>{ for actions.iter().map(button) }</> }
}
