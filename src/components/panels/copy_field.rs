//! A read-only text field with a button that copies it.

use wasm_bindgen_futures::JsFuture;
use web_sys::{HtmlInputElement, HtmlTextAreaElement};

use crate::components::icons::icon;
use crate::prelude::*;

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
pub(crate) struct CopyFieldProps {
    pub id: &'static str,
    pub title: LocalizedText,
    pub help: LocalizedText,
    pub text: String,
    pub lang: Lang,
}

/// A read-only text field with a copy button.
#[component]
pub(crate) fn CopyField(props: &CopyFieldProps) -> Html {
    let copy_state = use_state(CopyState::default);
    let field = use_node_ref();
    let lang = props.lang;
    {
        let copy_state = copy_state.clone();
        use_effect_with(props.text.clone(), move |_| copy_state.set(CopyState::Idle));
    }
    let select = {
        let field = field.clone();
        move || {
            let Some(field) = field.get() else { return };
            field.dyn_ref().map(HtmlInputElement::select);
            field.dyn_ref().map(HtmlTextAreaElement::select);
        }
    };
    let onfocus = callback!([select], move |_: FocusEvent| {
        select();
    });
    let onclick = callback!([copy_state, text = props.text.clone()], move |_: MouseEvent| {
        let copy_state = copy_state.clone();
        let text = text.clone();
        let select = select.clone();
        spawn_local(async move {
            if copy_to_clipboard(&text).await {
                copy_state.set(CopyState::Done);
            } else {
                select();
                copy_state.set(CopyState::Manual);
            }
        });
    });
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
                if props.text.contains('\n') {
                    <textarea ref={field} class="field code" id={props.id} rows="3" readonly=true value={props.text.clone()}
                        {onfocus} aria-describedby={help_id.clone()} />
                } else {
                    <input ref={field} class="field code" id={props.id} type="text" readonly=true value={props.text.clone()}
                        {onfocus} aria-describedby={help_id.clone()} />
                }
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
pub(crate) async fn copy_to_clipboard(text: &str) -> bool {
    let Some(window) = web_sys::window() else { return false };
    if !window.is_secure_context() {
        // The clipboard API does not exist outside a secure context.
        return false;
    }
    JsFuture::from(window.navigator().clipboard().write_text(text)).await.is_ok()
}
