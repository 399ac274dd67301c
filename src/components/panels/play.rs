//! The side panel of *Play*: the narrator, the lab's main actions and its challenges.

use faultscope_catalogue::places::Place;
use faultscope_controller::narrator::{Advice, NarratorView};
use faultscope_controller::url;
use faultscope_controller::view::panels::action_row;
use faultscope_controller::view::panels::share::{ShownProgress, omission_note};
use faultscope_controller::view_mode::ViewMode;
use faultscope_framework::run::perspective::Perspective;
use faultscope_lab::view::AlternativeView;
use faultscope_lesson::narrator::{Remark, Traffic};

use super::PanelProps;
use super::copy_field::copy_to_clipboard;
use super::direct_controls::DirectControls;
use super::menu::Menu;
use super::variants::variant_button;
use crate::components::icons::icon;
use crate::components::sentence::{SentenceView, plain_sentence};
use crate::prelude::*;

/// Properties of [`PlayPanel`].
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct PlayProps {
    pub panel: PanelProps,
    pub view: Rc<NarratorView>,
    pub switches: Vec<ActivitySwitch>,
    /// What releasing the dragged node would do. It covers the narrator, so that the diagram keeps its size.
    pub drop_preview: Option<String>,
    /// The index of the button whose press is still being planned.
    pub pending_press: Option<usize>,
    pub is_small: bool,
    pub is_inspecting: bool,
}

/// A button that switches on the activity with this id.
#[derive(Clone, Copy, PartialEq)]
pub(crate) struct ActivitySwitch {
    pub activity: &'static str,
    pub icon: Icon,
    pub label: LocalizedText,
}

/// The side panel of *Play*. On a small screen and in *Inspect*, it is *folded*: it shows the sentence and one row of
/// actions, and has the rest in sheets.
#[component]
pub(crate) fn PlayPanel(props: &PlayProps) -> Html {
    let PlayProps { panel, view, drop_preview, pending_press, is_small, is_inspecting, switches } = props;
    let lang = panel.lang;
    let is_folded = *is_small || *is_inspecting;
    let commentary = use_node_ref();
    // The button or link that led here may be gone, and a small screen hides the one that opened or closed *Inspect*.
    use_effect_with((commentary.clone(), *is_inspecting), |(commentary, _)| {
        let is_lost = focus::is_lost()
            || focus::is_within(".small :is(.action-row, .inspect-handle[aria-expanded=false])");
        focus::set(commentary.cast().filter(|_| is_lost));
    });
    let is_superseded = view.sentence.as_ref().is_some_and(|remark| remark.is_superseded);
    let class = match (is_superseded, view.awaits_result()) {
        (true, _) => "narration superseded",
        (false, true) => "narration unfinished",
        (false, false) => "narration",
    };
    let sentence = Remark::sentences(view.sentence.as_slice(), &panel.handle.read(), lang).pop();
    let is_refusal = view.aside().is_some() && matches!(view.advice, Some(Advice::Refusal(_)));
    html! {
        <section class={classes!("play-panel", is_folded.then_some("folded"))} aria-label={strings::VIEW_PLAY.get(lang)}>
            if !is_folded { { header(view, panel) } }
            <div class="commentary" tabindex="-1" ref={commentary}>
                if let Some(error) = &view.error { <p class="note" role="alert">{ error }</p> }
                <div class="narrator" aria-live="polite" aria-atomic="true">
                    if let Some(sentence) = sentence {
                        <SentenceView {sentence} {class} handle={panel.handle.clone()} {lang} on_intent={panel.on_intent.clone()} />
                    }
                </div>
                <p class={classes!("advice", is_refusal.then_some("refusal"))} aria-live="polite">
                    if let Some(achievement) = &view.achievement { <b class="achievement">{ achievement }{ " " }</b> }
                    <span>{ view.aside().unwrap_or_default() }</span>
                </p>
                if let Some(preview) = drop_preview {
                    <div class="drop-preview"><p class="narration">{ preview }</p></div>
                }
            </div>
            if is_folded {
                { folded_controls(props) }
            } else {
                <DirectControls panel={panel.clone()} suggested={view.suggested_control} pending={*pending_press} />
                <div class="play-options">{ options(view, switches, panel) }</div>
            }
            if !*is_inspecting && !view.challenges.is_empty() { { challenges(view, panel, is_folded) } }
        </section>
    }
}

fn header(view: &NarratorView, panel: &PanelProps) -> Html {
    let trigger = html! { <>{ strings::MOVE_HISTORY.get(panel.lang) }{ icon(Icon::ChevronDown) }</> };
    html! {
        <div class="play-header">
            { variant_button(panel) }
            <Menu class="history-menu" {trigger}>{ history(view, panel) }</Menu>
        </div>
    }
}

/// Renders everything that the narrator has said about the latest move.
fn history(view: &NarratorView, panel: &PanelProps) -> Html {
    let sentences = Remark::sentences(&view.remarks, &panel.handle.read(), panel.lang);
    html! {
        <div class="move-history" role="group" tabindex="0" aria-label={strings::MOVE_HISTORY.get(panel.lang)}>
            <ol>{ for sentences.iter().map(|sentence| html! { <li>{ plain_sentence(sentence) }</li> }) }</ol>
        </div>
    }
}

/// Renders the row of actions, and the sheet with all other controls. The sheet covers the sentence, so it has the history.
fn folded_controls(
    PlayProps { panel, view, switches, pending_press, is_inspecting, .. }: &PlayProps,
) -> Html {
    let lang = panel.lang;
    let suggested = view.suggested_control;
    let session = panel.handle.read();
    let (row, rest) = action_row::split(&session.variant().controls(session.world(), session.settings()));
    let has_suggestion = suggested.is_some_and(|index| rest.contains(&index));
    let inspect = panel.on_intent.reform(|_: MouseEvent| Intent::SetViewMode(ViewMode::Inspect));
    html! {
        <div class="action-row">
            <DirectControls panel={panel.clone()} {suggested} pending={*pending_press} indexes={row} />
            <Menu class={classes!("more-controls", has_suggestion.then_some("suggested"))} trigger={icon(Icon::More)}
                name={strings::MORE_CONTROLS.get(lang)}>
                { history(view, panel) }
                <p class="note advice">{ view.aside().unwrap_or_default() }</p>
                <DirectControls panel={panel.clone()} {suggested} pending={*pending_press} indexes={rest} />
                <div class="play-options">
                    { variant_button(panel) }
                    { options(view, switches, panel) }
                    if !*is_inspecting {
                        <button type="button" class="open-inspect" onclick={inspect}>{ icon(Icon::Search) }{ strings::INSPECT.get(lang) }</button>
                    }
                </div>
                <p class="note click-hint">{ view.hint.as_deref().unwrap_or(strings::CLICK_HINT.get(lang)) }</p>
                { close_button(lang) }
            </Menu>
        </div>
    }
}

/// Renders a button for a sheet. It needs no handler, because any button closes a [`Menu`].
fn close_button(lang: Lang) -> Html {
    html! { <button type="button" class="close" aria-label={strings::CLOSE.get(lang)}>{ icon(Icon::Close) }</button> }
}

fn options(view: &NarratorView, switches: &[ActivitySwitch], panel: &PanelProps) -> Html {
    let failure = view.failure.clone().map(|(label, intent)| {
        let onclick = panel.on_intent.reform(move |_: MouseEvent| intent.clone());
        html! { <button type="button" class="btn watch-failure" {onclick}>{ label.get(panel.lang) }</button> }
    });
    html! {
        <>
            { failure }
            { for switches.iter().map(|switch| activity_switch(*switch, panel)) }
            { view_switches(panel) }
            { view.traffic.as_ref().map(|traffic| traffic_switch(traffic, panel)) }
            <CopyLink panel={panel.clone()} has_met_challenges={view.has_met_challenges()} />
        </>
    }
}

fn activity_switch(switch: ActivitySwitch, panel: &PanelProps) -> Html {
    let onclick = panel.on_intent.reform(move |_: MouseEvent| Intent::SwitchActivity(Some(switch.activity)));
    html! {
        <button type="button" class="activity-switch" {onclick}>{ icon(switch.icon) }{ switch.label.get(panel.lang) }</button>
    }
}

/// Renders a switch for each drawing that the lab offers besides its usual one, or the button that ends a node's own view.
fn view_switches(panel: &PanelProps) -> Html {
    let session = panel.handle.read();
    if session.perspective().seen_by.is_some() {
        let whole = Perspective { seen_by: None, ..session.perspective() };
        let onclick = panel.on_intent.reform(move |_: MouseEvent| Intent::Perspective(whole));
        return html! { <button type="button" class="btn show-everything" {onclick}>{ strings::SHOW_EVERYTHING.get(panel.lang) }</button> };
    }
    let switch = |view: &AlternativeView| {
        let is_shown = session.perspective().view == Some(view.id);
        let chosen = Perspective { view: (!is_shown).then_some(view.id), ..Perspective::default() };
        let onchange = panel.on_intent.reform(move |_: Event| Intent::Perspective(chosen));
        html! {
            <label class="other-view">
                <input type="checkbox" checked={is_shown} {onchange} />{ view.title.get(panel.lang) }
            </label>
        }
    };
    session.variant().views().iter().map(switch).collect()
}

fn traffic_switch(traffic: &Traffic, panel: &PanelProps) -> Html {
    let intent = Intent::AdjustSetting(traffic.key, traffic.other_value.clone());
    let onchange = panel.on_intent.reform(move |_: Event| intent.clone());
    html! {
        <label class="traffic">
            <input type="checkbox" checked={traffic.is_on} {onchange} />{ strings::TRAFFIC.get(panel.lang) }
        </label>
    }
}

#[derive(PartialEq, Properties)]
struct CopyLinkProps {
    panel: PanelProps,
    has_met_challenges: bool,
}

/// A button that copies the run's link, or opens the sheet for sharing if the browser refuses.
#[component]
fn CopyLink(CopyLinkProps { panel, has_met_challenges }: &CopyLinkProps) -> Html {
    let progress = ShownProgress { has_met_challenges: *has_met_challenges, ..ShownProgress::default() };
    // The run whose link was last copied.
    let copied = use_state(|| None);
    let spec = panel.handle.read().spec_without_cursor();
    let is_done = copied.as_ref() == Some(&spec);
    let onclick = callback!([panel = panel.clone(), set_copied = copied.setter()], move |_: MouseEvent| {
        let panel = panel.clone();
        let set_copied = set_copied.clone();
        let spec = spec.clone();
        let link = route::base_url() + &url::fragment(&panel.handle.read().link());
        let omission = omission_note(&panel.handle.read(), progress, panel.lang);
        spawn_local(async move {
            if copy_to_clipboard(&link).await {
                set_copied.set(Some(spec));
                if let Some(omission) = omission {
                    panel.on_intent.emit(Intent::Notify(omission));
                }
            } else {
                panel.on_intent.emit(Intent::Overlay(Some(Overlay::Share)));
            }
        });
    });
    let (glyph, label) =
        if is_done { (Icon::Check, strings::COPIED) } else { (Icon::Copy, strings::COPY_LINK) };
    html! {
        <button type="button" class="copy-link" data-keeps-menu="" {onclick}>
            { icon(glyph) }<span aria-live="polite">{ label.get(panel.lang) }</span>
        </button>
    }
}

/// Renders the list of challenges, or the button that opens it in a sheet.
fn challenges(view: &NarratorView, panel: &PanelProps, is_folded: bool) -> Html {
    let challenges = &view.challenges;
    let lang = panel.lang;
    let title = strings::PLAY_CHALLENGES;
    let puzzles = view.offers_puzzles.then(|| Place::Practice.url(panel.handle.read().lab().id, lang));
    let next_variant = view.next_variant.map(|(id, title)| {
        let onclick = panel.on_intent.reform(move |_: MouseEvent| Intent::Variant(id));
        html! { <button type="button" class="btn next-variant" {onclick}>{ fill!(strings::TRY_VARIANT, lang, title) }</button> }
    });
    let met = challenges.iter().filter(|(_, is_met)| *is_met).count();
    let item = |(title, is_met): &(String, bool)| {
        html! {
            <li class={classes!(is_met.then_some("met"))}>
                <span class="mark">if *is_met { { icon(Icon::Check) } }</span>
                <span>{ title.clone() }</span>
                if *is_met { <span class="visually-hidden">{ strings::DONE.get(lang) }</span> }
            </li>
        }
    };
    let count = html! { <span class="count">{ format!("{met}/{}", challenges.len()) }</span> };
    let list = html! {
        <div class="challenges">
            <h2><span>{ title.get(lang) }</span>{ count.clone() }</h2>
            <ul>{ for challenges.iter().map(item) }</ul>
            if let Some(href) = puzzles { <a class="btn primary next-variant" {href}>{ strings::TRY_PUZZLES.get(lang) }</a> }
            { next_variant }
        </div>
    };
    if !is_folded {
        return list;
    }
    let trigger = html! { <>{ title.get(lang) }{ count }{ icon(Icon::ChevronDown) }</> };
    let class = classes!("challenges-menu", view.achievement.is_some().then_some("just-met"));
    html! { <Menu {class} {trigger}>{ list }{ close_button(lang) }</Menu> }
}
