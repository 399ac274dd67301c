//! The side panel of *Play*: the narrator, the lab's main actions and its challenges.

use faultscope_controller::narrator::{Advice, NarratorView};
use faultscope_controller::url;
use faultscope_lesson::narrator::{Remark, Traffic};

use super::PanelProps;
use super::copy_field::copy_to_clipboard;
use super::direct_controls::DirectControls;
use crate::components::icons::icon;
use crate::components::sentence::SentenceView;
use crate::prelude::*;

/// Properties of [`PlayPanel`].
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct PlayProps {
    pub panel: PanelProps,
    pub view: Rc<NarratorView>,
    /// What releasing the dragged node would do. It covers the narrator, so that the diagram keeps its size.
    pub drop_preview: Option<String>,
}

/// The side panel of *Play*.
#[component]
pub(crate) fn PlayPanel(PlayProps { panel, view, drop_preview }: &PlayProps) -> Html {
    let lang = panel.lang;
    let commentary = use_node_ref();
    // The button or link that led here may be gone.
    use_effect_with(commentary.clone(), |commentary| {
        focus::set(commentary.cast().filter(|_| focus::is_lost()));
    });
    let sentences = Remark::sentences(&view.remarks, &panel.handle.read(), lang);
    let count = sentences.len();
    let is_superseded = view.remarks.last().is_some_and(|remark| remark.is_superseded);
    let latest_class = if is_superseded { "narration superseded" } else { "narration" };
    // The key keeps a sentence's element, so that a screen reader says only what is new.
    let sentences = sentences.into_iter().enumerate().map(|(index, sentence)| {
        let class = if index + 1 == count { latest_class } else { "earlier-sentence" };
        html! {
            <div key={format!("{index} {}", sentence.text())}>
                <SentenceView {sentence} {class} handle={panel.handle.clone()} {lang} on_intent={panel.on_intent.clone()} />
            </div>
        }
    });
    let (advice, is_refusal) = match &view.advice {
        Some(Advice::Suggestion(text)) => (text.as_str(), false),
        Some(Advice::Refusal(text)) => (text.as_str(), true),
        None => ("", false),
    };
    let failure = view.failure.clone().map(|(label, intent)| {
        let onclick = panel.on_intent.reform(move |_: MouseEvent| intent.clone());
        html! { <button type="button" class="btn watch-failure" {onclick}>{ label.get(lang) }</button> }
    });
    html! {
        <section class="play-panel" aria-label={strings::VIEW_PLAY.get(lang)}>
            <div class="commentary" tabindex="-1" ref={commentary}>
                <div class="narrator" aria-live="polite">{ for sentences }</div>
                <p class={classes!("advice", is_refusal.then_some("refusal"))} aria-live="polite">
                    if let Some(achievement) = &view.achievement { <b class="achievement">{ achievement }{ " " }</b> }
                    <span>{ advice }</span>
                </p>
                if let Some(preview) = drop_preview {
                    <div class="narrator drop-preview"><p class="narration">{ preview }</p></div>
                }
            </div>
            <DirectControls panel={panel.clone()} suggested={view.suggested_control} />
            <div class="play-hints">
                { view.traffic.as_ref().map(|traffic| traffic_switch(traffic, panel)) }
                <CopyLink ..panel.clone() />
                { failure }

            </div>
            if let Some(error) = &view.error {
                <p class="note" role="alert">{ error }</p>
            }
            { challenge_list(view, panel) }
        </section>
    }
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

/// A button that copies the run's link, or opens the sheet for sharing if the browser refuses.
#[component]
fn CopyLink(panel: &PanelProps) -> Html {
    // The run whose link was last copied.
    let copied = use_state(|| None);
    let spec = panel.handle.read().spec_without_cursor();
    let is_done = copied.as_ref() == Some(&spec);
    let onclick = callback!([panel = panel.clone(), set_copied = copied.setter()], move |_: MouseEvent| {
        let (panel, set_copied, spec) = (panel.clone(), set_copied.clone(), spec.clone());
        let link = route::base_url() + &url::fragment(&panel.handle.read().link());
        spawn_local(async move {
            if copy_to_clipboard(&link).await {
                set_copied.set(Some(spec));
            } else {
                panel.on_intent.emit(Intent::Overlay(Some(Overlay::Share)));
            }
        });
    });
    let (glyph, label) =
        if is_done { (Icon::Check, strings::COPIED) } else { (Icon::Copy, strings::COPY_LINK) };
    html! {
        <button type="button" class="copy-link" {onclick}>
            { icon(glyph) }<span aria-live="polite">{ label.get(panel.lang) }</span>
        </button>
    }
}

fn challenge_list(view: &NarratorView, panel: &PanelProps) -> Html {
    let (challenges, lang) = (&view.challenges, panel.lang);
    if challenges.is_empty() {
        return Html::default();
    }
    let title = if view.are_challenges_hard { strings::HARD_CHALLENGES } else { strings::PLAY_CHALLENGES };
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
    html! {
        <div class="challenges">
            <h2>
                <span>{ title.get(lang) }</span>
                <span class="count" aria-live="polite">{ fill!(strings::CHALLENGES_MET, lang, met, total = challenges.len()) }</span>
            </h2>
            <ul>{ for challenges.iter().map(item) }</ul>
            { next_variant }
        </div>
    }
}
