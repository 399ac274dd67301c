//! The side panel of *Play*, and the few controls that stand in for the closed *Inspect*.

use faultscope_controller::activities::PLAY;

use super::SidePanel;
use crate::components::playback_controls::{next_event_button, play_button};
use crate::pages::lab::LabPage;
use crate::pages::lab::lazy_panels::LazyView;
use crate::prelude::*;

pub(super) const PANEL: SidePanel = SidePanel { activity: PLAY, switch: None, view };

fn view(page: &LabPage, ctx: &Context<LabPage>, on_intent: &Callback<Intent>) -> Html {
    let state = &page.controller.state;
    let lang = ctx.props().lang;
    let playback = page.playback_props(lang, on_intent);
    // *Undo* can disable itself, and with `disabled` it would lose the focus.
    let undo = state.session().read().can_undo().then(|| on_intent.reform(|_: MouseEvent| Intent::Undo));
    let is_disabled = undo.is_none().then_some("true");
    let restart = on_intent.reform(|_: MouseEvent| Intent::Restart);
    html! {
        <>
            <div class="lesson-pane">{ page.view_lazy(ctx, LazyView::Play, on_intent) }</div>
            if !state.shows_timeline() {
                <div class="quick-controls">
                    { play_button(&playback) }
                    { next_event_button(&playback) }
                    <button type="button" class="undo" aria-disabled={is_disabled} aria-keyshortcuts="U" onclick={undo}>{ strings::UNDO.get(lang) }</button>
                    <button type="button" class="restart" onclick={restart}>{ strings::RESTART_EMBED.get(lang) }</button>
                </div>
            }
        </>
    }
}
