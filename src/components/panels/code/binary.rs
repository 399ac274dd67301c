//! The parts of the code panel that offer and describe a compiled program.

use faultscope_controller::program::binary::{BUILD_COMMAND, format_size};

use super::draft;
use crate::components::binary_picker::binary_picker;
use crate::components::panels::PanelProps;
use crate::platform::binary_store;
use crate::prelude::*;

/// Renders the build command and the file picker.
pub(super) fn offer(PanelProps { lang, on_intent, .. }: &PanelProps) -> Html {
    html! {
        <details class="code-compiled">
            <summary>{ strings::BINARY_OFFER.get(*lang) }</summary>
            if draft::is_in_assignment() {
                <p>{ strings::BINARY_IN_ASSIGNMENT.get(*lang) }</p>
            } else {
                <p>{ strings::BINARY_BUILD.get(*lang) }</p>
                <pre class="build-command">{ BUILD_COMMAND }</pre>
                <div class="code-actions">
                    { binary_picker("btn", strings::BINARY_CHOOSE.get(*lang), on_intent) }
                    <span class="muted">{ strings::BINARY_PRIVATE.get(*lang) }</span>
                </div>
            }
        </details>
    }
}

/// Renders the running file's name and size, and the buttons that configure or replace it.
pub(super) fn summary(
    digest: &str,
    PanelProps { lang, on_intent, .. }: &PanelProps,
    back: Callback<MouseEvent>,
) -> Html {
    let settings = on_intent.reform(|_: MouseEvent| Intent::Overlay(Some(Overlay::Settings)));
    let title = binary_store::kept(digest)
        .map(|file| format!("{} · {}", file.name(), format_size(file.size() as u64)));
    html! {
        <>
            <b>{ title }</b>
            { binary_picker("text-btn", strings::BINARY_REPLACE.get(*lang), on_intent) }
            <button type="button" class="text-btn" aria-haspopup="dialog" onclick={settings}>{ strings::SETTINGS.get(*lang) }</button>
            <button type="button" class="text-btn code-back" onclick={back}>{ strings::BINARY_BACK.get(*lang) }</button>
        </>
    }
}

/// Renders the running file's digest, and the command that rebuilds it.
pub(super) fn details(digest: &str, lang: Lang) -> Html {
    html! {
        <div class="code-binary">
            <p>{ strings::BINARY_REBUILD.get(lang) }</p>
            <pre class="build-command">{ BUILD_COMMAND }</pre>
            <code>{ "SHA-256 " }{ digest }</code>
        </div>
    }
}
