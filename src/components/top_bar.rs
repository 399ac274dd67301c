//! What the lab page adds to the header: its places, and the menu's items that concern the run.

use faultscope_catalogue::places::Place;
use faultscope_controller::intent::{LessonIntent, ThemeChoice};
use faultscope_controller::lesson::LessonState;
use faultscope_controller::view_mode::ViewMode;
use faultscope_controller::{Controller, url};

use crate::components::header::{Topic, header, link};
use crate::prelude::*;

/// Renders the lab page's header.
pub(crate) fn top_bar(
    controller: &Controller,
    theme: ThemeChoice,
    lang: Lang,
    on_intent: &Callback<Intent>,
) -> Html {
    let session = controller.state.session().read();
    let is_play = controller.state.mode_without_drawer() == ViewMode::Play;
    let place = match controller.state.lesson_state() {
        LessonState::Puzzle(_) => Place::Practice,
        _ if is_play => Place::Play,
        _ => Place::Lessons,
    };
    let (place_title, links) = if session.traits().has_editor {
        // These two views share the user's program, which a link would leave behind.
        let button = |it: Place, title: LocalizedText, view| {
            let onclick = on_intent.reform(move |_: MouseEvent| Intent::SetViewMode(view));
            html! { <button type="button" data-place={it.id()} aria-current={(it == place).then_some("true")} {onclick}>{ title.get(lang) }</button> }
        };
        let code = button(Place::Lessons, strings::VIEW_CODE, ViewMode::Learn);
        let play = button(Place::Play, Place::Play.title(), ViewMode::Play);
        (if is_play { place.title() } else { strings::VIEW_CODE }, html! { <>{ code }{ play }</> })
    } else {
        let to =
            |it: Place| link(url::place_url(it, &session, lang), it.title().get(lang), Some(it), it == place);
        (place.title(), Place::of(session.lab().id).map(to).collect())
    };
    let topic = Topic { lab: Some(session.lab().id), title: session.lab().title, place, place_title, links };
    header(Some(topic), menu_items(controller, lang, on_intent), lang, theme, on_intent)
}

fn menu_items(controller: &Controller, lang: Lang, on_intent: &Callback<Intent>) -> Html {
    let item = |class: &'static str, title: LocalizedText, key: Option<&'static str>, intent: Intent| {
        let popup = matches!(intent, Intent::Overlay(_)).then_some("dialog");
        let onclick = on_intent.reform(move |_: MouseEvent| intent.clone());
        html! { <button type="button" {class} {onclick} aria-haspopup={popup} aria-keyshortcuts={key}>{ title.get(lang) }</button> }
    };
    let open = |overlay| Intent::Overlay(Some(overlay));
    html! {
        <>
            // Unlike the link to *Lessons*, this keeps the lesson's run.
            if controller.state.lesson_state().lesson().is_some() {
                { item("leave-lesson", strings::LEAVE, None, Intent::Lesson(LessonIntent::Leave)) }
            }
            { item("share", strings::SHARE, None, open(Overlay::Share)) }
            // These would reveal the fault that an on-call exercise hides, and do not apply to a puzzle.
            if !controller.state.is_on_call() && !matches!(controller.state.lesson_state(), LessonState::Puzzle(_)) {
                { item("settings-btn", strings::SETTINGS, None, open(Overlay::Settings)) }
                { item("compare-btn", strings::COMPARE, Some("="), open(Overlay::Compare)) }
                { item("legend-item", strings::LEGEND_TITLE, None, open(Overlay::Legend)) }
            }
            { item("presentation-btn", strings::PRESENTATION, Some("W"), Intent::SetViewMode(ViewMode::Presentation)) }
            { item("shortcuts-btn", strings::SHORTCUTS, Some("?"), open(Overlay::Shortcuts)) }
        </>
    }
}
