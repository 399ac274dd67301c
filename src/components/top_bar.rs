//! The lab page's header: the lab's title, the variant picker and page-wide controls.

use faultscope_controller::intent::ThemeChoice;
use faultscope_controller::view_mode::ViewMode;
use faultscope_framework::analysis::assumptions;
use faultscope_framework::lab::{Correctness, Variant};

use crate::components::header_controls::{home_link, language_switch, theme_switch};
use crate::components::icons::icon;
use crate::components::panels::variants::{correctness_icon, split_by_correctness, variant_item};
use crate::components::panels::{Menu, legend_sheet};
use crate::components::view_switch::view_switch;
use crate::platform::lab_views;
use crate::prelude::*;

/// The inputs of [`top_bar`].
pub(crate) struct TopBarProps {
    pub handle: SessionHandle,
    pub lang: Lang,
    pub theme: ThemeChoice,
    pub view_mode: ViewMode,
    /// Whether to offer the diagram's legend.
    pub has_legend: bool,
    /// Receives the user's intents.
    pub on_intent: Callback<Intent>,
}

/// Renders the lab page's header.
pub(crate) fn top_bar(props: &TopBarProps) -> Html {
    let session = props.handle.read();
    let lab = session.lab();
    html! {
        <header class="top-bar">
            { home_link(props.lang) }
            <div class="breadcrumb"><span class="separator" aria-hidden="true">{ "/" }</span><h1>{ lab.title.get(props.lang) }</h1></div>
            { variant_picker(lab, session.variant(), &assumptions::extra_disabled_rules(&session), props) }
            { page_controls(props) }
        </header>
    }
}

/// The maximum total title width of correct variants shown as tabs, as measured by [`display_width`].
const MAX_TAB_COLUMNS: usize = 36;

/// Renders correct variants as tabs, or as a menu if they do not fit, and flawed ones as a menu. Narrow
/// screens get a single button.
fn variant_picker(
    lab: &'static Lab,
    current: &'static dyn Variant,
    disabled_rules: &[&str],
    props: &TopBarProps,
) -> Html {
    let lang = props.lang;
    // What the user writes is neither correct nor flawed, and the editor has its own menu of variants.
    if current.info().traits.has_editor {
        return Html::default();
    }
    let (correct, flawed) = split_by_correctness(lab.variants);
    let is_correct_variant = current.info().correctness == Correctness::Correct;
    // A run with a disabled rule is not correct, whatever its variant.
    let is_correct = is_correct_variant && disabled_rules.is_empty();
    let disabled_badge = (!disabled_rules.is_empty()).then(|| {
        let title = fill!(strings::WITHOUT_RULES, lang, rules = disabled_rules.join(", "));
        html! { <span class="disabled-rules" {title}>{ fill!(strings::DISABLED_RULE_COUNT, lang, count = disabled_rules.len()) }</span> }
    });
    let overlay = props.on_intent.reform(|_: MouseEvent| Intent::Overlay(Some(Overlay::Variants)));
    let columns: usize = correct.iter().map(|variant| display_width(short_title(lab, *variant, lang))).sum();
    html! {
        <>
            if columns > MAX_TAB_COLUMNS {
                { variant_menu("correct-variants", &correct, current, is_correct_variant, is_correct || !is_correct_variant, props) }
            } else {
                { variant_tabs(lab, &correct, current, is_correct, props) }
            }
            if !flawed.is_empty() {
                { variant_menu("break-it", &flawed, current, !is_correct_variant, false, props) }
            }
            { disabled_badge }
            <button type="button" class="variant-chip" onclick={overlay} aria-haspopup="dialog">
                { correctness_icon(is_correct) }<span>{ short_title(lab, current, lang) }</span>{ icon(Icon::ChevronDown) }
            </button>
        </>
    }
}

/// Returns a title's width in columns, counting non-ASCII characters twice.
fn display_width(title: &str) -> usize {
    title.chars().map(|ch| if ch.is_ascii() { 1 } else { 2 }).sum()
}

fn variant_tabs(
    lab: &'static Lab,
    correct: &[&'static dyn Variant],
    current: &'static dyn Variant,
    is_correct: bool,
    props: &TopBarProps,
) -> Html {
    let lang = props.lang;
    let tab = |variant: &&'static dyn Variant| {
        let info = variant.info();
        let onclick = props.on_intent.reform(move |_: MouseEvent| Intent::Variant(info.id));
        let is_current = info.id == current.info().id;
        html! {
            <button type="button" {onclick} aria-pressed={is_current.to_string()} title={info.sentence.get(lang)}>
                { correctness_icon(is_correct || !is_current) }<span>{ short_title(lab, *variant, lang) }</span>
            </button>
        }
    };
    html! {
        <div class="variants" role="group" aria-label={strings::VARIANTS.get(lang)}>{ for correct.iter().map(tab) }</div>
    }
}

/// Renders a menu of correct or flawed variants. Its button names the current variant if `contains_current`
/// is set.
fn variant_menu(
    class: &'static str,
    variants: &[&'static dyn Variant],
    current: &'static dyn Variant,
    contains_current: bool,
    is_correct: bool,
    props: &TopBarProps,
) -> Html {
    let lang = props.lang;
    let is_flawed = class == "break-it";
    let count = variants.len();
    let count_label =
        if is_flawed { flawed_count_label(count, lang) } else { correct_count_label(count, lang) };
    let info = current.info();
    let title = info.title.get(lang);
    let trigger = html! {
        <>
            { correctness_icon(is_correct) }
            <span>{ if contains_current { title.to_owned() } else { count_label.clone() } }</span>
            { icon(Icon::ChevronDown) }
        </>
    };
    let name = if contains_current { format!("{title} · {count_label}") } else { count_label };
    let heading = if is_flawed { strings::FLAWED_VARIANTS } else { strings::CORRECT_VARIANTS };
    html! {
        <Menu class={classes!("variant-menu", class, contains_current.then_some("on"))} {trigger} {name}>
            <p class="label">{ heading.get(lang) }</p>
            <ul class="choices">{ for variants.iter().map(|variant| variant_item(*variant, info.id, lang, &props.on_intent)) }</ul>
        </Menu>
    }
}

/// Returns a variant's title, or a generic one if it repeats the lab's.
fn short_title(lab: &Lab, variant: &dyn Variant, lang: Lang) -> &'static str {
    let title = variant.info().title.get(lang);
    if title == lab.title.get(lang) { strings::STANDARD_VARIANT.get(lang) } else { title }
}

fn flawed_count_label(count: usize, lang: Lang) -> String {
    match count {
        1 => strings::FLAWED_ONE.get(lang).to_owned(),
        _ => fill!(strings::FLAWED_COUNT, lang, count),
    }
}

fn correct_count_label(count: usize, lang: Lang) -> String {
    fill!(strings::CORRECT_COUNT, lang, count)
}

fn views(props: &TopBarProps) -> Html {
    let (handle, on_intent) = (props.handle.clone(), props.on_intent.clone());
    let has_practice = !handle.read().traits().has_editor;
    let on_select = Callback::from(move |view| match view {
        Some(view) => on_intent.emit(Intent::SetViewMode(view)),
        None => lab_views::open_practice(&handle.read()),
    });
    view_switch(Some(props.view_mode), has_practice, props.lang, &on_select)
}

fn page_controls(props: &TopBarProps) -> Html {
    let lang = props.lang;
    let open = |overlay| props.on_intent.reform(move |_: MouseEvent| Intent::Overlay(Some(overlay)));
    let settings = || {
        html! {
            <button type="button" class="toolbar-btn" onclick={open(Overlay::Settings)} aria-haspopup="dialog"
                aria-label={strings::SETTINGS.get(lang)} title={strings::SETTINGS.get(lang)}>
                { icon(Icon::Settings) }<span>{ strings::SETTINGS.get(lang) }</span>
            </button>
        }
    };
    let compare = || {
        html! {
            <button type="button" class="toolbar-btn" onclick={open(Overlay::Compare)} aria-haspopup="dialog" aria-keyshortcuts="="
                aria-label={strings::COMPARE.get(lang)} title={strings::COMPARE.get(lang)}>
                { icon(Icon::Compare) }<span>{ strings::COMPARE.get(lang) }</span>
            </button>
        }
    };
    let presentation = || {
        let onclick = props.on_intent.reform(|_: MouseEvent| Intent::SetViewMode(ViewMode::Presentation));
        html! {
            <button type="button" class="toolbar-btn small presentation-btn" {onclick} aria-keyshortcuts="W" aria-label={strings::PRESENTATION.get(lang)} title={strings::PRESENTATION.get(lang)}>
                { icon(Icon::Presentation) }
            </button>
        }
    };
    let shortcuts = || {
        html! {
            <button type="button" class="toolbar-btn small" onclick={open(Overlay::Shortcuts)} aria-haspopup="dialog" aria-keyshortcuts="?"
                aria-label={strings::SHORTCUTS.get(lang)} title={strings::SHORTCUTS.get(lang)}>
                { icon(Icon::Keyboard) }<span class="menu-only">{ strings::SHORTCUTS.get(lang) }</span>
            </button>
        }
    };
    html! {
        <div class="toolbar">
            if props.has_legend { { legend_sheet::open_button(lang, &props.on_intent) } }
            { views(props) }
            <div class="toolbar-wide">
                { settings() }{ compare() }{ language_switch(lang, &props.on_intent) }{ theme_switch(props.theme, lang, &props.on_intent) }{ presentation() }{ shortcuts() }
            </div>
            <button type="button" class="share" onclick={open(Overlay::Share)} aria-haspopup="dialog"
                aria-label={strings::SHARE.get(lang)}>{ icon(Icon::Share) }<span>{ strings::SHARE.get(lang) }</span></button>
            <Menu class="toolbar-menu" trigger={icon(Icon::More)} name={strings::MENU.get(lang)}>
                { settings() }{ compare() }
                if props.has_legend {
                    <button type="button" class="toolbar-btn" onclick={open(Overlay::Legend)} aria-haspopup="dialog">
                        <i class="icon legend-icon" aria-hidden="true">{ "?" }</i><span>{ strings::LEGEND_TITLE.get(lang) }</span>
                    </button>
                }
                { shortcuts() }{ views(props) }
                { language_switch(lang, &props.on_intent) }{ theme_switch(props.theme, lang, &props.on_intent) }
            </Menu>
        </div>
    }
}
