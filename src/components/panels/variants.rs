//! The picker for a lab's correct and flawed variants.

use faultscope_controller::view::panels::rules::with_rules_enabled;
use faultscope_framework::analysis::assumptions;
use faultscope_lab::schema::DISABLED_RULES_KEY;
use faultscope_lab::{Correctness, Variant};

use super::PanelProps;
use super::sheet::Sheet;
use crate::components::icons::icon;
use crate::prelude::*;

/// Renders the button that names the variant and opens the list of variants.
pub(super) fn variant_button(panel: &PanelProps) -> Html {
    let session = panel.handle.read();
    let lang = panel.lang;
    // What the user writes is neither correct nor flawed, and the editor has its own menu of variants.
    if session.traits().has_editor {
        return Html::default();
    }
    let info = session.variant().info();
    let disabled_rules = assumptions::extra_disabled_rules(&session);
    let is_correct = info.correctness == Correctness::Correct && disabled_rules.is_empty();
    let repeats_lab = info.title.get(lang) == session.lab().title.get(lang);
    let title = if repeats_lab { strings::STANDARD_VARIANT } else { info.title };
    let onclick = panel.on_intent.reform(|_: MouseEvent| Intent::Overlay(Some(Overlay::Variants)));
    // A rule stays disabled in another variant, which may have no switch for it.
    let value = with_rules_enabled(&session, &disabled_rules);
    let enable_rules =
        panel.on_intent.reform(move |_: MouseEvent| Intent::Setting(DISABLED_RULES_KEY, value.clone()));
    html! {
        <>
            <button type="button" class="variant-chip" {onclick} aria-haspopup="dialog" title={strings::VARIANTS.get(lang)}>
                if !is_correct { { correctness_icon(false) } }
                <span>{ title.get(lang) }</span>{ icon(Icon::ChevronDown) }
            </button>
            if !disabled_rules.is_empty() {
                <button type="button" class="disabled-rules" onclick={enable_rules}
                    title={fill!(strings::ENABLE_RULES, lang, rules = disabled_rules.join(", "))}>
                    { fill!(strings::DISABLED_RULE_COUNT, lang, count = disabled_rules.len()) }{ icon(Icon::Close) }
                </button>
            }
        </>
    }
}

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
