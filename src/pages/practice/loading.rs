//! What *Practice* and *Your case* show until their link has opened.

use faultscope_catalogue as catalogue;
use faultscope_practice::Text;

use crate::components::error_card::{LoadFailure, load_failure_card};
use crate::prelude::*;

/// Why a link is not open.
pub(super) enum Unopened {
    Loading,
    LoadFailed(LoadFailure),
    Invalid(Text),
}

impl From<Text> for Unopened {
    fn from(message: Text) -> Self {
        Self::Invalid(message)
    }
}

impl Unopened {
    /// Renders the reason. `error_card` renders the message about an invalid link.
    pub(super) fn view(&self, lang: Lang, retry: &Callback<()>, error_card: &dyn Fn(&Text) -> Html) -> Html {
        let content = match self {
            Self::Loading => html! { <p role="status">{ strings::LOADING.get(lang) }</p> },
            Self::LoadFailed(failure) => {
                load_failure_card(*failure, lang, retry, &Callback::from(|()| route::navigate("")))
            }
            Self::Invalid(message) => error_card(message),
        };
        html! { <main class="practice-notice">{ content }</main> }
    }
}

/// Returns a lab, or else starts loading it. `on_end` then receives the failure, if any.
pub(super) fn lab(id: &'static str, on_end: Callback<Option<LoadFailure>>) -> Result<&'static Lab, Unopened> {
    catalogue::lab(id).ok_or_else(|| {
        spawn_local(
            async move { on_end.emit(catalogue::load_lab(id).await.is_err().then(LoadFailure::last)) },
        );
        Unopened::Loading
    })
}
