//! The side panel of a puzzle, which *Step by step* shares.

use faultscope_controller::activities::{PUZZLE, STEP_BY_STEP};

use super::{SidePanel, Switch};
use crate::pages::lab::LabPage;
use crate::pages::lab::lazy_panels::LazyView;
use crate::prelude::*;

pub(super) const PUZZLE_PANEL: SidePanel = SidePanel { activity: PUZZLE, switch: None, view };

pub(super) const STEPS_PANEL: SidePanel = SidePanel {
    activity: STEP_BY_STEP,
    switch: Some(Switch {
        icon: Icon::Clock,
        label: strings::STEP_BY_STEP_SWITCH,
        is_offered: |state| state.narrator_view().can_step,
    }),
    view,
};

fn view(page: &LabPage, ctx: &Context<LabPage>, on_intent: &Callback<Intent>) -> Html {
    page.view_lazy(ctx, LazyView::Puzzle, on_intent)
}
