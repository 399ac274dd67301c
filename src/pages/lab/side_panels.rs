//! The side panel of each [activity](faultscope_controller::activity).
//!
//! To add one, write a module in the folder `side_panels` that defines a [`SidePanel`], and list it in [`SIDE_PANELS`].
//! Its view has this shape, where `Panel` and `Request` are the activity's own types:
//!
//! ```text
//! let Some(panel) = page.controller.panel::<Panel>() else { return Html::default() };
//! let onclick = on_intent.reform(|_: MouseEvent| Intent::for_activity(Request::Next));
//! html! { <section class="lesson-pane"><button class="btn" {onclick}>{ &panel.label }</button></section> }
//! ```
//!
//! The class `lesson-pane` gives it the side panel's place in the page. Its texts go in a file in `locales`, and its styles in
//! `static/css`.

mod lessons;
mod play;
mod puzzle;

use faultscope_controller::SharedState;
use faultscope_controller::activities::PUZZLE;

use super::LabPage;
use crate::components::panels::ActivitySwitch;
use crate::prelude::*;

static SIDE_PANELS: &[SidePanel] = &[puzzle::PUZZLE_PANEL, puzzle::STEPS_PANEL, play::PANEL, lessons::PANEL];

/// How the page shows an activity.
struct SidePanel {
    /// The id with which the controller registers the activity.
    activity: &'static str,
    /// The button in *Play* that switches it on, if it has one.
    switch: Option<Switch>,
    /// Renders the panel. It reads the activity with `page.controller.panel::<T>()`, and sends intents to the callback.
    view: fn(page: &LabPage, ctx: &Context<LabPage>, on_intent: &Callback<Intent>) -> Html,
}

/// A button in *Play* that switches an activity on.
struct Switch {
    icon: Icon,
    label: LocalizedText,
    /// Returns whether the activity suits the displayed run.
    is_offered: fn(&SharedState) -> bool,
}

impl LabPage {
    /// Renders the side panel of the open activity.
    pub(super) fn view_side_panel(&self, ctx: &Context<Self>, on_intent: &Callback<Intent>) -> Html {
        // The lessons' panel would say that a puzzle is loading, but at the cost of downloading that panel.
        let id = if self.controller.state.expects_puzzle() { PUZZLE } else { self.controller.activity_id() };
        match SIDE_PANELS.iter().find(|panel| panel.activity == id) {
            Some(panel) => (panel.view)(self, ctx, on_intent),
            None => Html::default(),
        }
    }

    /// Returns the buttons with which *Play* offers other activities.
    pub(super) fn activity_switches(&self) -> Vec<ActivitySwitch> {
        let mut switches = Vec::new();
        for panel in SIDE_PANELS {
            if let Some(Switch { icon, label, is_offered }) = panel.switch
                && is_offered(&self.controller.state)
            {
                switches.push(ActivitySwitch { activity: panel.activity, icon, label });
            }
        }
        switches
    }
}
