//! The lab page's header: the title, the variant, the views, and a menu with everything else.

use faultscope_controller::Controller;
use faultscope_controller::intent::{LessonIntent, ThemeChoice};
use faultscope_controller::lesson::LessonOrigin;
use faultscope_controller::view_mode::ViewMode;
use faultscope_framework::analysis::assumptions;
use faultscope_lab::Correctness;

use crate::components::header_controls::{home_link, lab_toolbar};
use crate::components::icons::icon;
use crate::components::panels::course_links::unit_link;
use crate::components::panels::variants::correctness_icon;
use crate::components::view_switch::view_switch;
use crate::platform::lab_views;
use crate::prelude::*;

/// Renders the lab page's header.
pub(crate) fn top_bar(
    controller: &Controller,
    theme: ThemeChoice,
    lang: Lang,
    on_intent: &Callback<Intent>,
) -> Html {
    let session = controller.session().read();
    let lesson_title = controller.lesson_state().title(lang);
    // What the user writes is neither correct nor flawed, and the editor has its own menu of variants.
    let has_variants = controller.visible_mode() != ViewMode::Learn && !session.traits().has_editor;
    html! {
        <header class={classes!("top-bar", "lab-bar", lesson_title.is_some().then_some("in-lesson"))}>
            { home_link(lang) }
            <div class="breadcrumb">
                <h1>{ session.lab().title.get(lang) }</h1>
                // A phone shows this here instead of in the lesson panel, whose heading screen readers still find.
                if let Some(title) = lesson_title { <p aria-hidden="true">{ title }</p> }
                if has_variants { { variant_button(&session, lang, on_intent) } }
            </div>
            { lab_toolbar(views(controller, lang, on_intent), menu_items(controller, lang, on_intent), theme, lang, on_intent) }
        </header>
    }
}

/// Renders the button that names the variant and opens the list of variants.
fn variant_button(session: &Session, lang: Lang, on_intent: &Callback<Intent>) -> Html {
    let (info, disabled_rules) = (session.variant().info(), assumptions::extra_disabled_rules(session));
    let is_correct = info.correctness == Correctness::Correct && disabled_rules.is_empty();
    let repeats_lab = info.title.get(lang) == session.lab().title.get(lang);
    let title = if repeats_lab { strings::STANDARD_VARIANT } else { info.title };
    let onclick = on_intent.reform(|_: MouseEvent| Intent::Overlay(Some(Overlay::Variants)));
    html! {
        <>
            <button type="button" class="variant-chip" {onclick} aria-haspopup="dialog" title={strings::VARIANTS.get(lang)}>
                if !is_correct { { correctness_icon(false) } }
                <span>{ title.get(lang) }</span>{ icon(Icon::ChevronDown) }
            </button>
            if !disabled_rules.is_empty() {
                <span class="disabled-rules" title={fill!(strings::WITHOUT_RULES, lang, rules = disabled_rules.join(", "))}>
                    { fill!(strings::DISABLED_RULE_COUNT, lang, count = disabled_rules.len()) }
                </span>
            }
        </>
    }
}

fn views(controller: &Controller, lang: Lang, on_intent: &Callback<Intent>) -> Html {
    let (handle, on_intent) = (controller.session().clone(), on_intent.clone());
    let has_practice = !handle.read().traits().has_editor;
    let on_select = Callback::from(move |view| match view {
        Some(view) => on_intent.emit(Intent::SetViewMode(view)),
        None => lab_views::open_practice(&handle.read()),
    });
    view_switch(Some(controller.mode_without_drawer()), has_practice, lang, &on_select)
}

/// Renders the menu's items that concern the lesson or the run.
fn menu_items(controller: &Controller, lang: Lang, on_intent: &Callback<Intent>) -> Html {
    let item = |class: &'static str,
                glyph,
                title: LocalizedText,
                key: Option<&'static str>,
                intent: Intent| {
        let popup = matches!(intent, Intent::Overlay(_)).then_some("dialog");
        let onclick = on_intent.reform(move |_: MouseEvent| intent.clone());
        html! {
            <button type="button" class={classes!("toolbar-btn", class)} {onclick} aria-haspopup={popup} aria-keyshortcuts={key}>
                { icon(glyph) }<span>{ title.get(lang) }</span>
            </button>
        }
    };
    let open = |overlay| Intent::Overlay(Some(overlay));
    let has_lesson = controller.lesson_state().lesson().is_some();
    html! {
        <>
            if has_lesson {
                { item("leave-lesson", Icon::Lesson, strings::ALL_LESSONS, None, Intent::Lesson(LessonIntent::Leave)) }
            }
            if has_lesson && controller.lesson_origin() == LessonOrigin::BuiltIn {
                { unit_link(controller.session().read().lab(), lang) }
            }
            { item("share", Icon::Share, strings::SHARE, None, open(Overlay::Share)) }
            // These would reveal the fault that an on-call exercise hides.
            if !controller.is_on_call() {
                { item("settings-btn", Icon::Settings, strings::SETTINGS, None, open(Overlay::Settings)) }
                { item("compare-btn", Icon::Compare, strings::COMPARE, Some("="), open(Overlay::Compare)) }
                { item("legend-item", Icon::Help, strings::LEGEND_TITLE, None, open(Overlay::Legend)) }
            }
            { item("presentation-btn", Icon::Presentation, strings::PRESENTATION, Some("W"), Intent::SetViewMode(ViewMode::Presentation)) }
            { item("shortcuts-btn", Icon::Keyboard, strings::SHORTCUTS, Some("?"), open(Overlay::Shortcuts)) }
        </>
    }
}
