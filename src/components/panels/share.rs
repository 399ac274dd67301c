//! Sharing a run as a link, a run spec, an embed snippet or a file.

use faultscope_framework::analysis::assumptions;
use faultscope_framework::lab::units::format_scaled;
use faultscope_framework::run::session::Session;
use faultscope_framework::run::{lesson_link, link};
use faultscope_sim::RunSpec;
use yew::prelude::*;

use super::copy_field::CopyField;
use super::downloads::{Downloads, LessonDownloads};
use super::lesson::{LessonProps, record_button};
use super::open_file::OpenFile;
use super::sheet::Sheet;
use crate::platform::route;
use crate::strings;

/// The virtual time that a shared clip shows before its first action, in microseconds.
const LEAD_IN_US: u64 = 50_000;

/// Attributes of the `<fault-scope>` element, and their values.
type Attributes = Vec<(&'static str, String)>;

/// The share sheet.
#[component]
pub(crate) fn ShareSheet(LessonProps { panel: props, lesson_state, .. }: &LessonProps) -> Html {
    let lang = props.lang;
    let session = props.handle.read();
    let text = session.spec().to_string();
    let base_url = route::base_url();
    let link = format!("{base_url}{}", route::fragment(&session.link()));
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
    html! {
        <Sheet title={strings::SHARE.get(lang)} class="sharing" {lang} on_intent={props.on_intent.clone()}>
            <p class="note">{ strings::SHARE_NOTE.get(lang) }</p>
            if let Some(warning) = warning { <p class="assumption-warning">{ warning }</p> }
            <CopyField id="share-link" title={strings::LINK} help={strings::LINK_HELP} text={link} {lang} />
            <CopyField id="share-text" title={strings::RUN_SPEC} help={strings::RUN_SPEC_HELP} {text} {lang} />
            <CopyField id="share-block" title={strings::MARKDOWN_BLOCK} help={strings::MARKDOWN_BLOCK_HELP} text={block} {lang} />
            <CopyField id="share-element" title={strings::EMBED_ELEMENT} help={strings::EMBED_ELEMENT_HELP} text={element} {lang} />
            <CopyField id="share-embed" title={strings::EMBED} help={strings::EMBED_HELP} text={frame} {lang} />
            if let Some(lesson) = open_lesson {
                <LessonDownloads {lesson} source={session.user_lesson().map(ToString::to_string)} {lang} />
            }
            { record_button(&props.on_intent, lang) }
            <Downloads handle={props.handle.clone()} {lang} selection={props.selection} on_intent={props.on_intent.clone()} />
            <OpenFile {lang} on_intent={props.on_intent.clone()} />
        </Sheet>
    }
}

/// Returns the run and the attributes of a clip that starts before the first action and ends at the cursor.
fn clip(session: &Session) -> (String, Attributes) {
    let spec = RunSpec { cursor: None, fingerprint: None, panels: Vec::new(), ..session.spec() };
    let time = |at_us: u64| format!("{}ms", format_scaled(at_us, 3));
    let start_us = spec.actions.first().map_or(0, |first| first.time.at_us.saturating_sub(LEAD_IN_US));
    let mut options = Attributes::new();
    options.extend((start_us > 0).then(|| ("start", time(start_us))));
    // A clip that ends at its last action would not show the effect.
    if session.now_us() > spec.actions.last().map_or(0, |last| last.time.at_us) {
        options.push(("end", time(session.now_us())));
    }
    (link::encode_link(&spec), options)
}

fn block_text(run: &str, options: &Attributes) -> String {
    options.iter().fold(run.to_owned(), |text, (name, value)| format!("{text}\n{name} {value}"))
}

/// Wraps a run or lesson in a Markdown fence.
pub(super) fn fenced_block(text: &str) -> String {
    format!("```faultscope\n{}\n```\n", text.trim_end())
}

/// Returns an iframe snippet that embeds the run.
fn iframe_snippet(base_url: &str, run: &str, options: &Attributes, title: &str) -> String {
    let query = options.iter().fold(String::new(), |query, (name, value)| format!("{query}&{name}={value}"));
    format!(
        "<iframe src=\"{}\" title=\"{}\" width=\"100%\" height=\"640\" loading=\"lazy\"></iframe>",
        escape_attribute(&format!("{base_url}?embed{query}{}", route::fragment(run))),
        escape_attribute(&format!("Faultscope: {title}")),
    )
}

/// Returns a snippet with the `<fault-scope>` element and the script that defines it.
fn element_snippet(base_url: &str, run: &str, options: &Attributes) -> String {
    let folder = base_url.rfind('/').map_or("", |end| &base_url[..=end]);
    let attributes =
        options.iter().fold(String::new(), |text, (name, value)| format!("{text} {name}=\"{value}\""));
    format!(
        "<script src=\"{}\" async></script><fault-scope run=\"{}\"{attributes}></fault-scope>",
        escape_attribute(&format!("{folder}fault-scope.js")),
        escape_attribute(run),
    )
}

fn escape_attribute(text: &str) -> String {
    text.replace('&', "&amp;").replace('"', "&quot;")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn iframe_snippet_escapes_attributes() {
        let html =
            iframe_snippet("https://a.b/c", "x:y;r1&\"", &vec![("end", "1s".to_owned())], "2 \"phases\"");
        assert!(html.contains("src=\"https://a.b/c?embed&amp;end=1s#x:y;r1&amp;%22\""), "{html}");
        assert!(html.contains("title=\"Faultscope: 2 &quot;phases&quot;\""), "{html}");
    }

    #[test]
    fn clip_starts_before_the_first_action_and_ends_at_the_cursor() {
        let lab = faultscope_labs::LABS[0];
        let run = format!("{}:{};r1;s42;@400000crash.n2", lab.id, lab.variants[0].info().id);
        let mut session = faultscope_labs::open(&format!("{run};t110")).unwrap();
        for (now_us, lines) in [(900_500, "start 350ms\nend 900.5ms"), (400_000, "start 350ms")] {
            session.advance(now_us, u64::MAX);
            let (spec, options) = clip(&session);
            assert_eq!(block_text(&spec, &options), format!("{run}\n{lines}"));
        }
    }

    #[test]
    fn element_script_is_sibling_of_page() {
        for base_url in ["https://a.b/c/", "https://a.b/c/index.html", "https://a.b/c/faultscope.html"] {
            let html = element_snippet(base_url, "x:y", &Vec::new());
            assert!(
                html.starts_with(
                    "<script src=\"https://a.b/c/fault-scope.js\" async></script><fault-scope run=\"x:y\""
                ),
                "{html}"
            );
        }
    }
}
