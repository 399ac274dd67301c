//! Sharing a run as a link, a run spec, an embed snippet or a file.

use faultscope_framework::analysis::assumptions;
use faultscope_framework::lab::i18n::{Lang, LocalizedText};
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::PanelProps;
use super::downloads::Downloads;
use super::open_file::OpenFile;
use super::sheet::Sheet;
use crate::components::icons::{Icon, icon};
use crate::platform::route;
use crate::strings;

/// The share sheet.
#[component]
pub(crate) fn ShareSheet(props: &PanelProps) -> Html {
    let lang = props.lang;
    let session = props.handle.read();
    let text = session.spec().to_string();
    let fragment = route::fragment(&session.link());
    let base_url = route::base_url();
    let link = format!("{base_url}{fragment}");
    let element = element_snippet(&base_url, fragment.trim_start_matches('#'));
    let warning = assumptions::summarize(&assumptions::violations(&session, session.now_us()), lang);
    let name = session.lab().title.get(lang);
    let title = warning.as_ref().map_or_else(|| name.to_owned(), |warning| format!("{name}; {warning}"));
    let frame = iframe_snippet(&base_url, &fragment, &title);
    html! {
        <Sheet title={strings::SHARE.get(lang)} class="sharing" {lang} on_intent={props.on_intent.clone()}>
            <p class="note">{ strings::SHARE_NOTE.get(lang) }</p>
            if let Some(warning) = warning { <p class="assumption-warning">{ warning }</p> }
            <CopyField id="share-link" title={strings::LINK} help={strings::LINK_HELP} text={link} {lang} />
            <CopyField id="share-text" title={strings::RUN_SPEC} help={strings::RUN_SPEC_HELP} {text} {lang} />
            <CopyField id="share-element" title={strings::EMBED_ELEMENT} help={strings::EMBED_ELEMENT_HELP} text={element} {lang} />
            <CopyField id="share-embed" title={strings::EMBED} help={strings::EMBED_HELP} text={frame} {lang} />
            <Downloads handle={props.handle.clone()} {lang} selection={props.selection} on_intent={props.on_intent.clone()} />
            <OpenFile {lang} on_intent={props.on_intent.clone()} />
        </Sheet>
    }
}

/// Returns an iframe snippet that embeds the run.
fn iframe_snippet(base_url: &str, fragment: &str, title: &str) -> String {
    format!(
        "<iframe src=\"{}\" title=\"{}\" width=\"100%\" height=\"640\" loading=\"lazy\"></iframe>",
        escape_attribute(&format!("{base_url}?embed{fragment}")),
        escape_attribute(&format!("Faultscope: {title}")),
    )
}

/// Returns a snippet with the `<fault-scope>` element, which shows a poster first, and the script that
/// defines it.
fn element_snippet(base_url: &str, run: &str) -> String {
    let folder = base_url.rfind('/').map_or("", |end| &base_url[..=end]);
    format!(
        "<script src=\"{}\" async></script><fault-scope run=\"{}\"></fault-scope>",
        escape_attribute(&format!("{folder}fault-scope.js")),
        escape_attribute(run),
    )
}

fn escape_attribute(text: &str) -> String {
    text.replace('&', "&amp;").replace('"', "&quot;")
}

/// The outcome of copying to the clipboard.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum CopyState {
    #[default]
    Idle,
    Done,
    /// The browser denied access, so the text is selected for manual copying.
    Manual,
}

/// Properties of [`CopyField`].
#[derive(Clone, PartialEq, Properties)]
struct CopyFieldProps {
    id: &'static str,
    title: LocalizedText,
    help: LocalizedText,
    text: String,
    lang: Lang,
}

/// A read-only text field with a copy button.
#[component]
fn CopyField(props: &CopyFieldProps) -> Html {
    let copy_state = use_state(CopyState::default);
    let field = use_node_ref();
    let lang = props.lang;
    {
        let copy_state = copy_state.clone();
        use_effect_with(props.text.clone(), move |_| copy_state.set(CopyState::Idle));
    }
    let select = {
        let field = field.clone();
        move || field.cast::<HtmlInputElement>().map(|field| field.select())
    };
    let onfocus = {
        let select = select.clone();
        Callback::from(move |_: FocusEvent| {
            select();
        })
    };
    let onclick = {
        let (copy_state, text) = (copy_state.clone(), props.text.clone());
        Callback::from(move |_: MouseEvent| {
            let (copy_state, text, select) = (copy_state.clone(), text.clone(), select.clone());
            spawn_local(async move {
                if copy_to_clipboard(&text).await {
                    copy_state.set(CopyState::Done);
                } else {
                    select();
                    copy_state.set(CopyState::Manual);
                }
            });
        })
    };
    let (glyph, label) = match *copy_state {
        CopyState::Done => (Icon::Check, strings::COPIED),
        CopyState::Idle | CopyState::Manual => (Icon::Copy, strings::COPY),
    };
    let help = if *copy_state == CopyState::Manual { strings::COPY_MANUALLY } else { props.help };
    let help_id = format!("{}-help", props.id);
    html! {
        <div class="setting">
            <label for={props.id}>{ props.title.get(lang) }</label>
            <div class="control">
                <input ref={field} class="field code" id={props.id} type="text" readonly=true value={props.text.clone()}
                    {onfocus} aria-describedby={help_id.clone()} />
                <button type="button" class={classes!("btn", (*copy_state == CopyState::Done).then_some("done"))} {onclick}>
                    { icon(glyph) }<span aria-live="polite">{ label.get(lang) }</span>
                </button>
            </div>
            <p class="help" id={help_id} aria-live="polite">{ help.get(lang) }</p>
        </div>
    }
}

/// Copies text to the clipboard and returns whether that succeeded. Fails in sandboxed frames and without
/// TLS.
async fn copy_to_clipboard(text: &str) -> bool {
    let Some(window) = web_sys::window() else { return false };
    if !window.is_secure_context() {
        // The clipboard API does not exist outside a secure context.
        return false;
    }
    JsFuture::from(window.navigator().clipboard().write_text(text)).await.is_ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn iframe_snippet_escapes_attributes() {
        let html = iframe_snippet("https://a.b/c", "#x:y;r1&\"", "2 \"phases\"");
        assert!(html.contains("src=\"https://a.b/c?embed#x:y;r1&amp;&quot;\""), "{html}");
        assert!(html.contains("title=\"Faultscope: 2 &quot;phases&quot;\""), "{html}");
    }

    #[test]
    fn element_script_is_sibling_of_page() {
        for base_url in ["https://a.b/c/", "https://a.b/c/index.html", "https://a.b/c/faultscope.html"] {
            let html = element_snippet(base_url, "x:y");
            assert!(
                html.starts_with(
                    "<script src=\"https://a.b/c/fault-scope.js\" async></script><fault-scope run=\"x:y\""
                ),
                "{html}"
            );
        }
    }
}
