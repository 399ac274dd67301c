//! The bar that says when work has not been stored or will not last, on whichever page is open.

use crate::prelude::*;
use crate::state::work::{self, Risk};

/// Properties of [`StorageWarning`].
#[derive(PartialEq, Properties)]
pub(crate) struct StorageWarningProps {
    pub(crate) risk: Risk,
    pub(crate) lang: Lang,
}

/// The warning, with the button that exports the work. It stays for as long as the risk does.
#[component]
pub(crate) fn StorageWarning(props: &StorageWarningProps) -> Html {
    let lang = props.lang;
    use_memo((), |()| work::guard_unsaved());
    let is_blocked = use_state(|| false);
    let message = match props.risk {
        Risk::Unsaved => strings::WORK_UNSAVED,
        Risk::Temporary => strings::WORK_TEMPORARY,
    };
    let onclick = callback!([set_blocked = is_blocked.setter()], move |_| set_blocked.set(!work::export()));
    html! {
        <div class="error-card storage-warning" role="alert">
            <p>{ message.get(lang) }if *is_blocked { { " " }{ strings::DOWNLOAD_BLOCKED.get(lang) } }</p>
            <button type="button" {onclick}>{ strings::PROGRESS_EXPORT.get(lang) }</button>
        </div>
    }
}
