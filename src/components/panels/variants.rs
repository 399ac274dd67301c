//! The picker for a lab's correct and flawed variants.

use faultscope_lab::{Correctness, Variant};

use super::PanelProps;
use super::sheet::Sheet;
use crate::components::icons::icon;
use crate::prelude::*;

/// The variant picker sheet.
#[component]
pub(crate) fn VariantsSheet(props: &PanelProps) -> Html {
    let lang = props.lang;
    let session = props.handle.read();
    let (correct, flawed): (Vec<_>, Vec<_>) =
        session.menu_variants().partition(|variant| variant.info().correctness == Correctness::Correct);
    let current_id = session.variant().info().id;
    html! {
        <Sheet title={strings::VARIANTS.get(lang)} class="variants-sheet" {lang} on_intent={props.on_intent.clone()}>
            { group(strings::CORRECT_VARIANTS.get(lang), &correct, current_id, lang, &props.on_intent) }
            { group(strings::FLAWED_VARIANTS.get(lang), &flawed, current_id, lang, &props.on_intent) }
        </Sheet>
    }
}

fn group(
    title: &str,
    variants: &[&'static dyn Variant],
    current_id: &str,
    lang: Lang,
    on_intent: &Callback<Intent>,
) -> Html {
    if variants.is_empty() {
        return html! {};
    }
    html! {
        <>
            <h3 class="label">{ title.to_owned() }</h3>
            <ul class="choices">{ for variants.iter().map(|variant| variant_item(*variant, current_id, lang, on_intent)) }</ul>
        </>
    }
}

/// Renders a variant's list item: its icon, title, and summary or flaw.
fn variant_item(
    variant: &'static dyn Variant,
    current_id: &str,
    lang: Lang,
    on_intent: &Callback<Intent>,
) -> Html {
    let info = variant.info();
    let is_current = info.id == current_id;
    let onclick = callback!([on_intent], move |_: MouseEvent| {
        on_intent.emit(Intent::Variant(info.id));
        on_intent.emit(Intent::Overlay(None));
    });
    let (glyph, text) = match info.correctness {
        Correctness::Correct => (correctness_icon(true), info.description),
        Correctness::Naive { flaw, .. } => (correctness_icon(false), flaw),
    };
    html! {
        <li>
            <button type="button" class="choice" {onclick} aria-current={is_current.then_some("true")}>
                { glyph }<b>{ info.title.get(lang) }</b><span>{ text.get(lang) }</span>
            </button>
        </li>
    }
}

/// Renders a tick for a correct variant or a cross for a flawed one.
pub(crate) fn correctness_icon(is_correct: bool) -> Html {
    let (class, glyph) = if is_correct { ("pass", Icon::Check) } else { ("fail", Icon::Cross) };
    html! { <span {class}>{ icon(glyph) }</span> }
}
