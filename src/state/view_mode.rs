//! View modes of the lab page. First-time visitors get a simplified view until they ask for all panels.

use faultscope_framework::lab::i18n::Lang;
use faultscope_framework::run::lesson_progress;
use faultscope_framework::run::session::Session;
use yew::prelude::*;

use crate::platform::{embed, storage};
use crate::state::intent::Intent;
use crate::strings;

const STORAGE_KEY: &str = "faultscope.whole";

/// The set of panels that the lab page shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ViewMode {
    /// The problem statement, the diagram and one button, plus any panels that a lesson needs.
    Simple,
    /// All panels.
    Full,
    /// An enlarged diagram, timeline and narration, for a projector.
    Presentation,
}

impl ViewMode {
    /// Returns the initial mode: simplified for an unmodified lab or a lesson, unless the user has chosen the
    /// full view before.
    pub(crate) fn for_session(session: &Session) -> Self {
        let is_untouched = session.run().actions().is_empty()
            && session.step() <= session.boot_steps()
            && session.panels().is_empty();
        let is_lesson = lesson_progress::find_link_token(session.panels()).is_some();
        let is_plain = (is_untouched || is_lesson) && session.comparison().is_none();
        if is_plain && !embed::is_embedded() && storage::get_item(STORAGE_KEY).is_none() {
            Self::Simple
        } else {
            Self::Full
        }
    }

    /// Persists a choice of the full view on this device.
    pub(crate) fn persist(self) {
        if self == Self::Full {
            storage::set_item(STORAGE_KEY, "yes".to_owned());
        }
    }

    /// Returns the mode's CSS class.
    pub(crate) fn class(self) -> Option<&'static str> {
        match self {
            Self::Simple => Some("view-simple"),
            Self::Full => None,
            Self::Presentation => Some("view-presentation"),
        }
    }

    /// Renders the button that switches to the full view.
    pub(crate) fn full_view_button(self, lang: Lang, on_intent: &Callback<Intent>) -> Html {
        let title = match self {
            Self::Simple => strings::SHOW_ALL_PANELS,
            Self::Presentation => strings::EXIT_PRESENTATION,
            Self::Full => return html! {},
        };
        let onclick = on_intent.reform(|_: MouseEvent| Intent::SetViewMode(Self::Full));
        html! { <button type="button" class="show-all" {onclick}>{ title.get(lang) }</button> }
    }
}
