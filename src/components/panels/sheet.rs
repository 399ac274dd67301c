//! A non-modal dialog: a panel at the right edge on wide screens and a bottom sheet on phones.
//!
//! It takes the focus on opening and restores it on closing, but does not trap it. Escape or the close button
//! dismisses it.

use web_sys::HtmlElement;

use crate::components::icons::icon;
use crate::prelude::*;

/// Properties of [`Sheet`].
#[derive(Clone, PartialEq, Properties)]
pub(super) struct SheetProps {
    /// The heading, which is also the accessible name.
    pub title: AttrValue,
    /// Extra CSS classes.
    #[prop_or_default]
    pub class: Classes,
    pub lang: Lang,
    /// Receives the intent that closes the sheet.
    pub on_intent: Callback<Intent>,
    pub children: Html,
}

/// A dialog with a heading and a close button.
#[component]
pub(super) fn Sheet(props: &SheetProps) -> Html {
    let dialog = use_node_ref();
    let dialog_ref = dialog.clone();
    use_effect_with((), move |()| {
        let previous = focus::active_element();
        focus::set(dialog_ref.cast::<HtmlElement>());
        move || restore_focus(previous, dialog_ref.cast::<Element>())
    });
    let close = props.on_intent.reform(|()| Intent::Overlay(None));
    let onclick = close.reform(|_: MouseEvent| ());
    let onkeydown = Callback::from(move |event: KeyboardEvent| {
        if event.key() == "Escape" {
            event.stop_propagation();
            close.emit(());
        }
    });
    html! {
        <section ref={dialog} class={classes!("sheet", props.class.clone())} role="dialog" tabindex="-1"
            aria-label={&props.title} {onkeydown}>
            <div class="head">
                <h2>{ &props.title }</h2>
                <button type="button" class="close" {onclick} aria-label={strings::CLOSE.get(props.lang)}>
                    { icon(Icon::Close) }
                </button>
            </div>
            <div class="sheet-body">{ props.children.clone() }</div>
        </section>
    }
}

/// Restores the previous focus, unless the user has moved it elsewhere.
fn restore_focus(previous: Option<HtmlElement>, dialog: Option<Element>) {
    let focused = focus::active_element();
    let is_elsewhere = focused.as_ref().is_some_and(|focused| {
        focused.tag_name() != "BODY" && !dialog.as_ref().is_some_and(|dialog| dialog.contains(Some(focused)))
    });
    if !is_elsewhere {
        focus::set(previous.filter(|previous| previous.is_connected()));
    }
}
