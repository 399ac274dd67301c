//! What the root component passes to the pages and they to their panels, and its interface to an open run.

use std::rc::Rc;

use faultscope_controller::intent::{Intent, Selection, ThemeChoice};
use faultscope_controller::session_handle::SessionHandle;
use faultscope_controller::view::panels::exercise::ExerciseRules;
use faultscope_lab::i18n::Lang;
use faultscope_scene::Theme;
use yew::prelude::*;

use crate::platform::route::UrlWriter;

/// Properties of a [`LazyPage`](crate::hooks::LazyPage).
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct PageProps {
    /// The decoded fragment of the latest navigation, without its `#`.
    pub(crate) fragment: String,
    pub(crate) lang: Lang,
    /// The user's theme preference.
    pub(crate) theme: ThemeChoice,
    /// The resolved theme in which diagrams are painted.
    pub(crate) resolved_theme: Theme,
    /// Receives intents that affect the whole application.
    pub(crate) on_intent: Callback<Intent>,
    /// The rendered error card, if any.
    pub(crate) error_card: Html,
    /// Keeps the URL in sync with a run.
    pub(crate) url_writer: Rc<UrlWriter>,
}

/// The context that the root component passes to a lab page.
pub(crate) struct PageContext {
    pub(crate) lang: Lang,
    /// The user's theme preference.
    pub(crate) theme: ThemeChoice,
    /// The resolved theme in which the diagram is painted.
    pub(crate) resolved_theme: Theme,
    /// Keeps the URL in sync with the run.
    pub(crate) url_writer: Rc<UrlWriter>,
    /// Receives intents that affect the whole application.
    pub(crate) on_intent: Callback<Intent>,
    /// Displays another run.
    pub(crate) on_show_run: Callback<SharedRun>,
    /// The rendered error card, if any.
    pub(crate) error_card: Html,
}

/// The root component's interface to an open run.
pub(crate) trait LoadedRun {
    /// Returns the document title, including the open lesson's title if any.
    fn title(&self, lesson: Option<&str>, lang: Lang) -> String;
    /// Returns the run spec, without a cursor.
    fn spec(&self) -> String;
    /// Renders the run's lab page.
    fn page(&self, context: PageContext) -> Html;
    /// Restores the state stored in the current history entry.
    fn restore_state(&self);
    /// Pushes a history entry for the run.
    fn push_history(&self);
    /// Writes the run to the URL immediately, before navigating away.
    fn flush_url(&self, url_writer: &UrlWriter);
}

/// A type-erased open run, compared by identity.
#[derive(Clone)]
pub(crate) struct SharedRun(pub(crate) Rc<dyn LoadedRun>);

impl PartialEq for SharedRun {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

/// Renders a page whose chunk has loaded.
pub(crate) type PageRenderer = fn(PageProps) -> Html;

/// Properties shared by all panels.
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct PanelProps {
    /// The displayed run.
    pub handle: SessionHandle,
    pub lang: Lang,
    pub selection: Selection,
    /// The exercise that restricts the actions, if one is open.
    pub rules: Option<ExerciseRules>,
    /// Receives the user's intents.
    pub on_intent: Callback<Intent>,
}

/// Renders a panel whose chunk has loaded.
pub(crate) type PanelRenderer = fn(PanelProps) -> Html;
