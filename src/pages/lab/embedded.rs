//! The lab page's embedded layout: playback controls, the requested lesson and a link to the full page.

use yew::prelude::*;

use super::LabPage;
use crate::components::panels::assumption_warning;
use crate::components::playback_controls::dock_row;
use crate::platform::embed;
use crate::state::intent::Intent;
use crate::state::lesson::LessonState;

impl LabPage {
    /// Renders the content below or beside the diagram.
    pub(super) fn view_embedded(&self, ctx: &Context<Self>, on_intent: &Callback<Intent>) -> Html {
        let lang = ctx.props().lang;
        let handle = self.handle.clone();
        html! {
            <>
                if !matches!(self.lesson_state, LessonState::About) {
                    <div class="lesson-pane">{ self.view_lesson(self.panel_props(lang, on_intent)) }</div>
                }
                <div class="dock">
                    { assumption_warning(&self.handle.read(), "", lang) }
                    { self.view_timeline(lang, on_intent) }
                    { dock_row(&self.playback_props(lang, on_intent)) }
                    { embed::full_page_link(move || handle.read().link(), lang) }
                </div>
            </>
        }
    }
}
