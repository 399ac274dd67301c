//! The side panel of *Play*: the narrator, the lab's main actions and its challenges.

use super::PanelProps;
use super::direct_controls::DirectControls;
use crate::prelude::*;

/// The side panel of *Play*.
#[component]
pub(crate) fn PlayPanel(props: &PanelProps) -> Html {
    html! {
        <section class="play-panel" aria-label={strings::VIEW_PLAY.get(props.lang)}>
            <DirectControls panel={props.clone()} />
            <p class="click-hint">{ strings::CLICK_HINT.get(props.lang) }</p>
        </section>
    }
}
