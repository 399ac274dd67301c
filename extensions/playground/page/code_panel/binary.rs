//! The parts of the code panel that offer and describe a compiled program.

use faultscope_editor::program_file::{BUILD_COMMAND, format_size};
use faultscope_lab::coding_task::CodingTask;

use super::draft;
use crate::extensions::playground::binary_picker::binary_picker;
use crate::extensions::playground::binary_store;
use crate::page_context::PanelProps;
use crate::prelude::*;
use crate::site_content::has_static_pages;

/// Renders the command that builds a program for the task, after a link to the file that it needs, if any.
fn build_command(task: &CodingTask, lang: Lang) -> Html {
    let download = task.builder.filter(|_| has_static_pages());
    let command = task.builder.map_or(BUILD_COMMAND, |builder| builder.tool_command);
    html! {
        <>
            if let Some(builder) = download {
                <p><a class="text-btn" href={format!("./{}", builder.file_name)} download={builder.file_name}>{ fill!(strings::BINARY_DOWNLOAD, lang, file = builder.file_name) }</a></p>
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
