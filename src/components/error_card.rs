//! Error cards for an invalid run spec and for a chunk that failed to load.

use faultscope_controller::view::error_excerpt::{error_span, excerpt};
use faultscope_lesson::import::ImportError;
use js_sys::Reflect;

use crate::extensions;
use crate::hooks::Slot;
use crate::prelude::*;

/// A run spec that could not be opened.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct InvalidRun {
    /// The offending text, or empty if there is none to show.
    pub(crate) text: String,
    pub(crate) error: ImportError,
}

/// Renders a non-modal card that highlights the error in the run spec.
pub(crate) fn invalid_run_card(invalid: &InvalidRun, lang: Lang, dismiss: &Callback<()>) -> Html {
    let InvalidRun { text, error } = invalid;
    let span = match error {
        ImportError::Run(error) => error_span(error, text),
        _ => None,
    };
    let [before, at, after] = excerpt(text, span);
    let is_lesson = matches!(error, ImportError::Lesson(_) | ImportError::DamagedLesson);
    let title = if is_lesson { strings::CANNOT_OPEN_LESSON } else { strings::CANNOT_OPEN };
    let extension_link = match error {
        ImportError::WrongFormat(_, start) => extensions::fill(Slot::UnknownFile(start), lang).pop(),
        _ => None,
    };
    let link = extension_link.unwrap_or_else(|| html! { <a href="#">{ strings::HOME.get(lang) }</a> });
    html! {
        <div class="error-card" role="alert">
            <b>{ title.get(lang) }</b>
            <p>{ error.message(lang) }</p>
            if !text.is_empty() { <code>{ before }<mark>{ at }</mark>{ after }</code> }
            <div class="btn-group">
                { link }
                <button type="button" onclick={dismiss.reform(|_: MouseEvent| ())}>
                    { strings::CLOSE.get(lang) }
                </button>
            </div>
        </div>
    }
}

/// The reason a chunk failed to load.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LoadFailure {
    /// The network request failed.
    Network,
    /// The response does not belong to this build.
    VersionMismatch,
}

impl LoadFailure {
    /// Returns the last failure recorded by `static/js/downloads.js`.
    pub(crate) fn last() -> Self {
        let reason = Reflect::get(&js_sys::global(), &"faultscopeLoadFailure".into()).ok();
        match reason.and_then(|reason| reason.as_string()).as_deref() {
            Some("version-mismatch") => Self::VersionMismatch,
            _ => Self::Network,
        }
    }

    /// Returns the explanation shown to the user.
    pub(crate) fn message(self) -> LocalizedText {
        match self {
            Self::Network => strings::NETWORK_ERROR,
            Self::VersionMismatch => strings::VERSION_MISMATCH,
        }
    }
}

/// Renders a non-modal card with the load error and a retry button.
pub(crate) fn load_failure_card(
    failure: LoadFailure,
    lang: Lang,
    retry: &Callback<()>,
    dismiss: &Callback<()>,
) -> Html {
    html! {
        <div class="error-card" role="alert">
            <b>{ strings::LOAD_FAILED.get(lang) }</b>
            <p>{ failure.message().get(lang) }</p>
            <div class="btn-group">
                <button type="button" onclick={retry.reform(|_: MouseEvent| ())}>{ strings::RETRY.get(lang) }</button>
                if failure == LoadFailure::VersionMismatch {
                    // `static/js/error-fallback.js` handles this button.
                    <button type="button" data-recovery="reload">{ strings::RELOAD.get(lang) }</button>
                }
                <button type="button" onclick={dismiss.reform(|_: MouseEvent| ())}>{ strings::CLOSE.get(lang) }</button>
            </div>
        </div>
    }
}
