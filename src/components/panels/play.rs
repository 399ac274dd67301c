//! The side panel of *Play*: the narrator, the lab's main actions and its challenges.

use faultscope_controller::narrator::{Narrator, NarratorView, PlayState, script_path};

use super::PanelProps;
use super::direct_controls::DirectControls;
use crate::components::icons::icon;
use crate::components::sentence::SentenceView;
use crate::prelude::*;
use crate::state::progress;

/// Properties of [`PlayPanel`].
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct PlayProps {
    pub panel: PanelProps,
    pub state: PlayState,
}

/// The side panel of *Play*.
#[component]
pub(crate) fn PlayPanel(props: &PlayProps) -> Html {
    let (panel, lang) = (&props.panel, props.panel.lang);
    let view = use_narrator(props);
    let failure = view.failure.map(|(label, intent)| {
        let onclick = panel.on_intent.reform(move |_: MouseEvent| intent.clone());
        html! { <button type="button" class="btn watch-failure" {onclick}>{ label.get(lang) }</button> }
    });
    html! {
        <section class="play-panel" aria-label={strings::VIEW_PLAY.get(lang)}>
            <div class="narrator" aria-live="polite" aria-atomic="true">
                <SentenceView sentence={view.sentence} handle={panel.handle.clone()} {lang} on_intent={panel.on_intent.clone()} />
            </div>
            <DirectControls panel={panel.clone()} queued={props.state.queued_control} suggested={view.suggested_control} />
            <div class="play-hints">
                <p class="click-hint">{ strings::CLICK_HINT.get(lang) }</p>
                { failure }
            </div>
            if let Some(error) = view.error {
                <p class="note" role="alert">{ error }</p>
            }
            { challenge_list(&view.challenges, lang) }
        </section>
    }
}

/// Fetches the lab's narrator and returns its view, which is empty until then. Stores the challenges that are met, and
/// tells playback how long the sentences take to read.
#[hook]
fn use_narrator(props: &PlayProps) -> NarratorView {
    let lab = props.panel.handle.read().lab().id;
    let slot = use_memo(lab, |_| RefCell::new(None::<Narrator>));
    let (loading, refresh) = (slot.clone(), use_force_update());
    use_effect_with(lab, move |_| {
        spawn_local(async move {
            let text = host::fetch_text(&script_path(lab)).await.ok().and_then(|text| text.as_string());
            loading.replace(Some(Narrator::new(text.as_deref(), progress::met_challenges())));
            refresh.force_update();
        });
    });
    let mut narrator = slot.borrow_mut();
    let view =
        narrator.as_mut().map(|it| it.view(&props.panel.handle.read(), &props.state, props.panel.lang));
    let met = narrator.as_ref().map(|it| it.met_challenges().clone());
    drop(narrator);
    use_effect_with(met, |met| met.iter().for_each(progress::add_met_challenges));
    let (view, on_intent) = (view.unwrap_or_default(), props.panel.on_intent.clone());
    // A move that is undone and made again has the same timing, but another state.
    use_effect_with((view.timing, props.state.clone()), move |(timing, _)| {
        if let Some(timing) = timing {
            on_intent.emit(Intent::SetOutcomeTiming(*timing));
        }
    });
    view
}

fn challenge_list(challenges: &[(String, bool)], lang: Lang) -> Html {
    if challenges.is_empty() {
        return Html::default();
    }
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
                <span>{ strings::PLAY_CHALLENGES.get(lang) }</span>
                <span class="count" aria-live="polite">{ fill!(strings::CHALLENGES_MET, lang, met, total = challenges.len()) }</span>
            </h2>
            <ul>{ for challenges.iter().map(item) }</ul>
        </div>
    }
}
