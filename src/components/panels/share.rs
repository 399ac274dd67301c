//! Sharing a run as a link, a run spec, an embed snippet or a file.

use faultscope_controller::url;
use faultscope_controller::view::panels::share::{block_text, clip, element_snippet, iframe_snippet};
use faultscope_framework::analysis::assumptions;
use faultscope_framework::run::lesson_link;

use super::copy_field::CopyField;
use super::downloads::{Downloads, LessonDownloads};
use super::lesson::{LessonProps, record_button};
use super::open_file::OpenFile;
use super::sheet::Sheet;
use crate::prelude::*;

/// The share sheet.
#[component]
pub(crate) fn ShareSheet(LessonProps { panel: props, lesson_state, .. }: &LessonProps) -> Html {
    let lang = props.lang;
    let session = props.handle.read();
    let text = session.spec().to_string();
    let base_url = route::base_url();
    let link = format!("{base_url}{}", url::fragment(&session.link()));
    let open_lesson = lesson_state.lesson().map(|progress| progress.lesson().clone());
    let (run, options) = match (session.user_lesson(), &open_lesson) {
        (Some(source), Some(open)) => (lesson_link::join(&open.run.to_string(), source), Vec::new()),
        (None, Some(open)) if session.lab().lesson(&open.id).is_some() => {
            (session.lab().id.to_owned(), vec![("lesson", open.id.clone())])
        }
        _ => clip(&session),
    };
    let element = element_snippet(&base_url, &run, &options);
    let block =
        fenced_block(&session.user_lesson().map_or_else(|| block_text(&run, &options), ToString::to_string));
    let warning = assumptions::summarize(&assumptions::violations(&session, session.now_us()), lang);
    let name = session.lab().title.get(lang);
    let title = warning.as_ref().map_or_else(|| name.to_owned(), |warning| format!("{name}; {warning}"));
    let frame = iframe_snippet(&base_url, &run, &options, &title);
    let note = if session.settings().needs_file() { strings::SHARE_BINARY_NOTE } else { strings::SHARE_NOTE };
    html! {
        <Sheet title={strings::SHARE.get(lang)} class="sharing" {lang} on_intent={props.on_intent.clone()}>
            <p class="note">{ note.get(lang) }</p>
            if let Some(warning) = warning { <p class="assumption-warning">{ warning }</p> }
            <CopyField id="share-link" title={strings::LINK} help={strings::LINK_HELP} text={link} {lang} />
            <details class="more share-code">
                <summary>{ strings::SHARE_CODE.get(lang) }</summary>
                <CopyField id="share-text" title={strings::RUN_SPEC} help={strings::RUN_SPEC_HELP} {text} {lang} />
                <CopyField id="share-block" title={strings::MARKDOWN_BLOCK} help={strings::MARKDOWN_BLOCK_HELP} text={block} {lang} />
                <CopyField id="share-element" title={strings::EMBED_ELEMENT} help={strings::EMBED_ELEMENT_HELP} text={element} {lang} />
                <CopyField id="share-embed" title={strings::EMBED} help={strings::EMBED_HELP} text={frame} {lang} />
            </details>
            if let Some(lesson) = open_lesson {
                <LessonDownloads {lesson} source={session.user_lesson().map(ToString::to_string)} {lang} />
            }
            { record_button(&props.on_intent, lang) }
            <Downloads ..props.clone() />
            <OpenFile {lang} on_intent={props.on_intent.clone()} />
        </Sheet>
    }
}

/// Wraps a run or lesson in a Markdown fence.
pub(super) fn fenced_block(text: &str) -> String {
    format!("```faultscope\n{}\n```\n", text.trim_end())
}
