//! The parts of the code panel that offer and describe a compiled program.

use faultscope_editor::program_file::{BUILD_COMMAND, format_size};
use faultscope_lab::coding_task::CodingTask;

use super::draft;
use crate::components::error_card::LoadFailure;
use crate::extensions::playground::binary_picker::binary_picker;
use crate::extensions::playground::binary_store;
use crate::page_context::PanelProps;
use crate::platform::files;
use crate::prelude::*;
use crate::site_content::has_static_pages;

#[derive(PartialEq, Properties)]
struct BuilderLinkProps {
    /// The file's name in the site.
    file: &'static str,
    lang: Lang,
}

/// A link that saves a file of the site. The page downloads it, because a browser's own download bypasses the offline
/// copy, and fails silently in a sandbox.
#[component]
fn BuilderLink(props: &BuilderLinkProps) -> Html {
    let BuilderLinkProps { file, lang } = *props;
    let error = use_state(|| None::<LocalizedText>);
    let onclick = callback!([error = error.setter()], move |event: MouseEvent| {
        event.prevent_default();
        let error = error.clone();
        spawn_local(async move { error.set(save_site_file(file).await.err()) });
    });
    html! {
        <>
            <p><a class="text-btn" href={format!("./{file}")} download={file} {onclick}>{ fill!(strings::BINARY_DOWNLOAD, lang, file = file) }</a></p>
            if let Some(error) = *error { <p class="error-text" role="alert">{ error.get(lang) }</p> }
        </>
    }
}

async fn save_site_file(name: &str) -> Result<(), LocalizedText> {
    let text = host::fetch_text(name).await.ok().and_then(|text| text.as_string());
    let text = text.ok_or_else(|| match LoadFailure::last() {
        LoadFailure::Network => strings::BINARY_DOWNLOAD_FAILED,
        failure @ LoadFailure::VersionMismatch => failure.message(),
    })?;
    // With a text type, some browsers would add `.txt` to the name.
    files::download_text(name, "application/octet-stream", &text).map_err(|_| strings::DOWNLOAD_BLOCKED)
}

/// Renders the command that builds a program for the task, after a link to the file that it needs, if any.
fn build_command(task: &CodingTask, lang: Lang) -> Html {
    let download = task.builder.filter(|_| has_static_pages());
    let command = task.builder.map_or(BUILD_COMMAND, |builder| builder.tool_command);
    html! {
        <>
            if let Some(builder) = download {
                <BuilderLink file={builder.file_name} {lang} />
            }
            <pre class="build-command">{ download.map_or(command, |builder| builder.command) }</pre>
        </>
    }
}

/// Renders the build command and the file picker.
pub(super) fn offer(task: &CodingTask, PanelProps { lang, on_intent, .. }: &PanelProps) -> Html {
    html! {
        <details class="code-compiled">
            <summary>{ task.builder.map_or(strings::BINARY_OFFER, |builder| builder.title).get(*lang) }</summary>
            if draft::is_in_assignment() {
                <p>{ strings::BINARY_IN_ASSIGNMENT.get(*lang) }</p>
            } else {
                <p>{ task.builder.map_or(strings::BINARY_BUILD, |builder| builder.description).get(*lang) }</p>
                { build_command(task, *lang) }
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
pub(super) fn details(task: &CodingTask, digest: &str, lang: Lang) -> Html {
    html! {
        <div class="code-binary">
            <p>{ strings::BINARY_REBUILD.get(lang) }</p>
            { build_command(task, lang) }
            <code>{ "SHA-256 " }{ digest }</code>
        </div>
    }
}
