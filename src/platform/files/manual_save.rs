//! Another way to save a file, for a page in a frame. A sandbox may drop a download, and the browser reports nothing.

use std::cell::RefCell;

use faultscope_lab::i18n::{Lang, fill};
use gloo::events::EventListener;
use gloo::utils::{document, document_element, window};
use wasm_bindgen::prelude::*;
use web_sys::{Element, HtmlTextAreaElement};
use yew::prelude::*;

use crate::platform::{focus, route, styles};
use crate::strings;

#[wasm_bindgen]
extern "C" {
    /// Runs an editing command, and returns whether that was allowed. Unlike the clipboard API, `copy` needs no
    /// permission from the page that holds the frame.
    #[wasm_bindgen(js_namespace = document, js_name = execCommand)]
    fn exec_command(name: &str) -> bool;
}

thread_local! {
    /// The offer that is shown, and the element that holds it.
    static SHOWN: RefCell<Option<(AppHandle<Offer>, Element)>> = const { RefCell::new(None) };
}

/// Offers the text of the file `name` to copy, in place of any earlier offer. For a file that is not text, offers the
/// address at which it can be exported outside the frame.
pub(super) fn offer(name: &str, text: Option<&str>) -> Result<(), JsValue> {
    close();
    styles::adopt("manual-save", include_str!("../../../static/css/manual-save.css"));
    let holder = document().create_element("div")?;
    // A modal dialog makes the rest of the page inert.
    let parent = document().query_selector("dialog[open]")?.or_else(|| document().body().map(Into::into));
    parent.ok_or(JsValue::NULL)?.append_child(&holder)?;
    let is_chinese = document_element().get_attribute("lang").is_some_and(|tag| tag == Lang::Zh.tag());
    let props = OfferProps {
        name: name.to_owned(),
        text: match text {
            Some(text) => text.to_owned(),
            None => route::base_url() + &window().location().hash()?,
        },
        is_address: text.is_none(),
        lang: if is_chinese { Lang::Zh } else { Lang::En },
    };
    let app = yew::Renderer::with_root_and_props(holder.clone(), props).render();
    SHOWN.set(Some((app, holder)));
    Ok(())
}

/// Removes the offer, if one is shown.
fn close() {
    if let Some((app, holder)) = SHOWN.take() {
        app.destroy();
        holder.remove();
    }
}

#[derive(PartialEq, Properties)]
struct OfferProps {
    name: String,
    /// What there is to copy.
    text: String,
    /// Whether that is the page's address, instead of the file's content.
    is_address: bool,
    lang: Lang,
}

/// One line, which unfolds to the text and a button that copies it.
#[component]
fn Offer(props: &OfferProps) -> Html {
    let lang = props.lang;
    let field = use_node_ref();
    let status = use_state(|| "");
    use_effect_with((), |()| {
        // The frame may be taller than the window.
        focus::scroll_into_view(&document_element(), ".manual-save");
        // The text is soon out of date on another page.
        let listener = EventListener::new(&window(), "hashchange", |_| close());
        move || drop(listener)
    });
    let copy = {
        let field = field.clone();
        let status = status.setter();
        move |_: MouseEvent| {
            let Some(field) = field.cast::<HtmlTextAreaElement>() else { return };
            field.select();
            let outcome = if exec_command("copy") { strings::COPIED } else { strings::COPY_MANUALLY };
            status.set(outcome.get(lang));
        }
    };
    let (summary, advice) = if props.is_address {
        (strings::NOT_SAVED_OPEN_TAB, fill!(strings::SAVE_FROM_TAB, lang, file = props.name))
    } else {
        (strings::NOT_SAVED_COPY_TEXT, fill!(strings::SAVE_BY_PASTING, lang, file = props.name))
    };
    html! {
        <aside class="manual-save" aria-label={summary.get(lang)}>
            <details>
                <summary><span role="alert">{ summary.get(lang) }</span></summary>
                <label for="manual-save">{ advice }</label>
                <textarea ref={field} id="manual-save" class="field" readonly=true value={props.text.clone()} />
                <button type="button" class="btn copy" onclick={copy}>{ strings::COPY.get(lang) }</button>
                { " " }<span role="status">{ *status }</span>
            </details>
            <button type="button" class="btn" onclick={|_: MouseEvent| close()}>{ strings::CLOSE.get(lang) }</button>
        </aside>
    }
}
