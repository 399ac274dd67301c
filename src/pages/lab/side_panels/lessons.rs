//! The side panel of *Lessons*: a lesson, the list of lessons, the recorder, or the editor of a coding task.

use faultscope_controller::activities::LESSONS;
use faultscope_controller::lesson::LessonState;

use super::SidePanel;
use crate::components::playback_controls::play_button;
use crate::pages::lab::LabPage;
use crate::pages::lab::lazy_panels::LazyView;
use crate::prelude::*;

pub(super) const PANEL: SidePanel = SidePanel { activity: LESSONS, switch: None, view };

fn view(page: &LabPage, ctx: &Context<LabPage>, on_intent: &Callback<Intent>) -> Html {
    let state = &page.controller.state;
    let lang = ctx.props().lang;
    let has_lesson = *state.lesson_state() != LessonState::About;
    let content = if !has_lesson && state.layout().is_recording {
        page.view_lazy(ctx, LazyView::Recorder, on_intent)
    } else if !has_lesson && state.session().read().traits().has_editor {
        page.view_editor(lang, on_intent)
    } else {
        page.view_lazy(ctx, LazyView::Lesson, on_intent)
    };
    // The diagram precedes the lesson, so Tab would otherwise pass through the rest of the page first.
    let has_skip_link = state.lesson_state().active().is_some() && !state.is_on_call();
    let onclick = |_: MouseEvent| focus::set_within(&gloo::utils::document_element(), ".diagram-list button");
    html! {
        <>
            <div class="lesson-pane">
                { content }
                if has_skip_link {
                    <button type="button" class="btn skip-link" {onclick}>{ strings::SKIP_TO_NODES.get(lang) }</button>
                }
            </div>
            if !has_lesson && !state.shows_timeline() {
                <div class="quick-controls">{ play_button(&page.playback_props(lang, on_intent)) }</div>
            }
        </>
    }
}
