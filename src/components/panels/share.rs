//! Sharing a run as a link, a run spec, an embed snippet or a file.

use faultscope_controller::lesson::LessonState;
use faultscope_controller::url;
use faultscope_controller::view::panels::share::{
    ShownProgress, block_text, clip, element_snippet, iframe_snippet, omission_note,
};
use faultscope_framework::analysis::assumptions;
use faultscope_framework::run::lesson_link::{self, BLOCK_PREFIX};
use faultscope_lab::i18n::LocalizedString;
use faultscope_lesson::block::write_figure;
use faultscope_lesson::import::link_for_lesson;

use super::copy_field::CopyField;
use super::downloads::{Downloads, LessonDownloads};
use super::lesson::{LessonProps, record_button};
use super::open_file::OpenFile;
use super::sheet::Sheet;
use crate::components::narrator_script::fetch_script;
use crate::prelude::*;
use crate::site_content::has_static_pages;

/// The share sheet.
#[component]
pub(crate) fn ShareSheet(lesson_props: &LessonProps) -> Html {
    let LessonProps { panel: props, lesson_state, .. } = lesson_props;
    let shows_code = use_state(|| false);
    let ontoggle = callback!([shows_code], move |event: Event| {
        shows_code.set(event.target_unchecked_into::<Element>().has_attribute("open"));
    });
    let lang = props.lang;
    let session = props.handle.read();
    if let Some(start) = puzzle_link(lesson_state, &session) {
        let [start, position] =
            [start, session.displayed_link()].map(|it| route::base_url() + &url::fragment(&it));
        return html! {
            <Sheet title={strings::SHARE.get(lang)} class="sharing" {lang} on_intent={props.on_intent.clone()}>
                <CopyField id="share-puzzle" title={strings::EMBED_AS_PUZZLE} help={strings::PUZZLE_START_HELP} text={start} {lang} />
                <CopyField id="share-link" title={strings::PUZZLE_POSITION} help={strings::PUZZLE_LINK_HELP} text={position} {lang} />
                <details class="more share-code">
                    <summary>{ strings::PUZZLE_EMBED.get(lang) }</summary>
                    <EmbedCode ..lesson_props.clone() />
                </details>
            </Sheet>
        };
    }
    let text = session.spec().to_string();
    let link = route::base_url() + &url::fragment(&session.link());
    let open_lesson = lesson_state.lesson().map(|progress| progress.lesson().clone());
    let warning = assumption_warning(&session, lang);
    let has_hints = lesson_props.exercise.as_ref().is_some_and(|exercise| !exercise.hints.is_empty());
    let omission = omission_note(
        &session,
        ShownProgress { has_hints, has_met_challenges: lesson_props.has_met_challenges },
        lang,
    );
    let note = if session.settings().needs_file() { strings::SHARE_BINARY_NOTE } else { strings::SHARE_NOTE };
    html! {
        <Sheet title={strings::SHARE.get(lang)} class="sharing" {lang} on_intent={props.on_intent.clone()}>
            <p class="note">{ note.get(lang) }{ for omission.map(|omission| format!(" {omission}")) }</p>
            if let Some(warning) = warning { <p class="assumption-warning">{ warning }</p> }
            <CopyField id="share-link" title={strings::LINK} help={strings::LINK_HELP} text={link} {lang} />
            <details class="more share-code" {ontoggle}>
                <summary>{ strings::SHARE_CODE.get(lang) }</summary>
                if *shows_code { <EmbedCode ..lesson_props.clone() /> }
                <CopyField id="share-text" title={strings::RUN_SPEC} help={strings::RUN_SPEC_HELP} {text} {lang} />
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

/// Returns the link to the start of the open puzzle, if any.
fn puzzle_link(state: &LessonState, session: &Session) -> Option<String> {
    let LessonState::Puzzle(source) = state else { return None };
    match session.user_lesson() {
        Some(text) => link_for_lesson(text).ok(),
        None => Some(format!("{}/{}", session.lab().id, source.id)),
    }
}

fn assumption_warning(session: &Session, lang: Lang) -> Option<String> {
    assumptions::summarize(&assumptions::violations(session, session.now_us()), lang)
}

/// The code that embeds the setup as a figure, or else the open lesson or a clip of the run.
#[component]
fn EmbedCode(LessonProps { panel, lesson_state, .. }: &LessonProps) -> Html {
    let figure = use_figure_block(&panel.handle);
    let lang = panel.lang;
    let session = panel.handle.read();
    let base_url = route::base_url();
    let lesson = lesson_state.lesson().and_then(|progress| {
        let open = progress.lesson();
        let lab = session.lab();
        match session.user_lesson() {
            Some(source) => Some((lesson_link::join(&open.run.to_string(), source), Vec::new())),
            None => lab.lesson(&open.id).map(|_| (lab.id.to_owned(), vec![("lesson", open.id.clone())])),
        }
    });
    let lesson = lesson.or_else(|| Some((puzzle_link(lesson_state, &session)?, Vec::new())));
    let other = if lesson.is_some() { strings::EMBED_AS_LESSON } else { strings::EMBED_AS_CLIP };
    let has_lesson = lesson.is_some();
    let is_puzzle = matches!(lesson_state, LessonState::Puzzle(_));
    let is_figure = use_state(|| !has_lesson);
    let onchange = callback!([is_figure], move |event: Event| is_figure.set(field_value(&event) == "figure"));
    let name = session.lab().title.get(lang);
    let fields = |block: &str, preview: Option<Html>, frame: String| {
        html! {
            <>
                <CopyField id="share-block" title={strings::MARKDOWN_BLOCK} help={strings::MARKDOWN_BLOCK_HELP} text={fenced_block(block)} {lang} />
                <div>{ preview }</div>
                <CopyField id="share-element" title={strings::EMBED_ELEMENT} help={strings::EMBED_ELEMENT_HELP} text={element_snippet(&base_url, block)} {lang} />
                <CopyField id="share-embed" title={strings::EMBED} help={strings::EMBED_HELP} text={frame} {lang} />
            </>
        }
    };
    let code = match (*is_figure, figure) {
        (true, None) => html! { <p class="note" role="status">{ strings::LOADING.get(lang) }</p> },
        (true, Some(Err(message))) => html! { <p class="note" role="alert">{ message.get(lang) }</p> },
        (true, Some(Ok(block))) => {
            let link = format!("{BLOCK_PREFIX}{}", lesson_link::encode(&block));
            let options = Vec::new();
            let preview = has_static_pages().then(|| preview(&link, lang));
            fields(&block, preview, iframe_snippet(&base_url, has_static_pages(), &link, &options, name))
        }
        (false, _) => {
            let (run, options) = lesson.unwrap_or_else(|| clip(&session));
            let source = session.user_lesson().filter(|_| has_lesson);
            let block = source.map_or_else(|| block_text(&run, &options), ToString::to_string);
            let title = assumption_warning(&session, lang)
                .filter(|_| !is_puzzle)
                .map_or_else(|| name.to_owned(), |warning| format!("{name}; {warning}"));
            fields(&block, None, iframe_snippet(&base_url, has_static_pages(), &run, &options, &title))
        }
    };
    if is_puzzle {
        return code;
    }
    html! {
        <>
            <div class="control">
                <select id="share-kind" class="field" aria-label={strings::EMBED_AS.get(lang)} {onchange}>
                    <option value="figure" selected={*is_figure}>{ strings::EMBED_AS_FIGURE.get(lang) }</option>
                    <option value="run" selected={!*is_figure}>{ other.get(lang) }</option>
                </select>
                if has_static_pages() {
                    <a href={format!("./authors.html#{}", session.lab().id)} target="_blank">{ strings::EMBED_GALLERY.get(lang) }</a>
                }
            </div>
            { code }
        </>
    }
}

/// Returns the block of a figure that has the run's setup, or `None` until the lab's narrator has been fetched.
#[hook]
fn use_figure_block(handle: &SessionHandle) -> Option<Result<String, LocalizedString>> {
    let block = use_state(|| None);
    let spec = handle.read().spec_without_cursor();
    let handle = handle.clone();
    let set_block = block.setter();
    use_effect_with(spec, move |_| {
        let lab = handle.read().lab().id;
        let write = move |script| {
            write_figure(&handle.read(), &script).map_err(|error| {
                LocalizedString::from_fn(&|lang| {
                    fill!(strings::EMBED_NO_FIGURE, lang, reason = error.message(lang))
                })
            })
        };
        spawn_local(async move { set_block.set(Some(fetch_script(lab).await.and_then(write))) });
    });
    (*block).clone()
}

/// Renders a frame of the embed page. Its options are in its name, because a URL with a query is not available offline.
fn preview(link: &str, lang: Lang) -> Html {
    let theme = gloo::utils::document_element().get_attribute("data-theme").unwrap_or_default();
    let name = format!("faultscope?lang={}&theme={theme}", lang.tag());
    // A frame that is reused would keep its options, and add to the page's history.
    let key = format!("{name}{link}");
    html! { <iframe {key} class="share-preview" {name} src={format!("./embed.html#{link}")} title={strings::EMBED_PREVIEW.get(lang)} /> }
}

/// Wraps a block in a Markdown fence.
pub(super) fn fenced_block(text: &str) -> String {
    format!("```faultscope\n{}\n```\n", text.trim_end())
}
