//! Taps, hotspots, dragged nodes and partition lines on the diagram.

use faultscope_core::NodeId;
use faultscope_lab::interaction::Interaction;
use faultscope_sim::Action;

use super::editing::{self, Edit};
use super::playback;
use crate::activity::Activity;
use crate::input::Input;
use crate::intent::{Intent, Overlay, Selection};
use crate::lesson::LessonState;
use crate::state::SharedState;
use crate::{actions, strings};

/// Skips an animation if one is playing, and otherwise uses the tap.
pub(crate) fn on_tap(activity: &mut dyn Activity, state: &mut SharedState, target: Selection) {
    if !playback::skip_animation(activity, state) {
        use_tap(activity, state, target);
    }
}

/// Applies the selected tool to the target, or else selects that.
pub(crate) fn use_tap(activity: &mut dyn Activity, state: &mut SharedState, target: Selection) {
    let action =
        state.selection.tool.and_then(|tool| actions::tool_action(tool, state.run.read().world(), target));
    if let Some(action) = action {
        return apply_tool(activity, state, action);
    }
    // On small screens, the selection's card opens below the diagram.
    if state.environment.is_phone && matches!(state.layout.overlay, None | Some(Overlay::Actions)) {
        state.layout.overlay = (target != Selection::Nothing).then_some(Overlay::Actions);
        state.cover_beats(state.layout.overlay.is_some());
    }
    state.selection.select(target, true);
}

/// Ends the drag, if any, that has led to the use of a hotspot.
pub(crate) fn end_drag(state: &mut SharedState, keeps_selection: bool) {
    state.selection.is_carried = false;
    if !keeps_selection {
        state.selection.in_picture.clear();
    }
}

/// Uses a hotspot or a switch.
pub(crate) fn interact(activity: &mut dyn Activity, state: &mut SharedState, interaction: Interaction) {
    match interaction {
        Interaction::Act(actions) if actions.is_empty() => {
            activity.refuse(state, strings::NOTHING_TO_ACT_ON.get(state.environment.lang).to_owned());
        }
        Interaction::Act(actions) => activity.on_intent(state, Intent::ActAndPlay(actions)),
        Interaction::Insert(added) => {
            playback::skip_animation(activity, state);
            editing::edit(activity, state, Edit::Insert(&added));
        }
        Interaction::Set(key, value) => activity.on_intent(state, Intent::AdjustSetting(key, value)),
        Interaction::Variant(id) => {
            playback::skip_animation(activity, state);
            editing::edit(activity, state, Edit::Variant(id));
        }
        Interaction::Select(selection) => state.selection.in_picture = selection,
        Interaction::SelectMessage(id) => activity.on_intent(state, Intent::Select(Selection::Message(id))),
        Interaction::Refuse(reason) => activity.refuse(state, reason),
    }
}

/// Returns whether drags on the diagram act without a tool: a swipe partitions, and a dragged node is isolated. That is so
/// wherever the user plays freely.
pub(crate) fn accepts_drags(activity: &dyn Activity, state: &SharedState) -> bool {
    let inspects_freely = state.is_inspecting() && state.lesson.state == LessonState::About;
    let has_board = activity.board().is_some();
    inspects_freely || state.shows_play_panel() || has_board
}

/// Heals the partition with this id if the user plays freely. Otherwise the tap is one on the background.
pub(crate) fn on_partition_tap(activity: &mut dyn Activity, state: &mut SharedState, id: u32) {
    if accepts_drags(activity, state) && state.selection.tool.is_none() {
        activity.on_intent(state, Intent::Act(Action::HealPartition(id)));
    } else if !activity.on_input(state, &Input::Tap(Selection::Nothing)) {
        on_tap(activity, state, Selection::Nothing);
    }
}

pub(crate) fn on_cut(activity: &mut dyn Activity, state: &mut SharedState, partition: Option<Action>) {
    match partition {
        Some(action) => apply_tool(activity, state, action),
        None => activity.refuse(state, strings::EMPTY_CUT.get(state.environment.lang).to_owned()),
    }
}

/// Says how to draw a vertical line, unless the reader is scrolling past an embed.
pub(crate) fn on_vertical_swipe(activity: &mut dyn Activity, state: &mut SharedState) {
    if state.shows_play_panel() && !state.environment.is_embedded {
        activity.refuse(state, strings::HOLD_TO_CUT.get(state.environment.lang).to_owned());
    }
}

pub(crate) fn on_node_drag(activity: &mut dyn Activity, state: &mut SharedState, node: NodeId, is_far: bool) {
    let lang = state.environment.lang;
    let session = state.run.read();
    let reason = match actions::isolate(session.world(), node) {
        Some(action) if is_far => {
            drop(session);
            return activity.on_intent(state, Intent::Act(action));
        }
        Some(_) => strings::DRAG_FURTHER,
        None => strings::ALREADY_ISOLATED,
    };
    let reason = reason.fill_display(session.wording(lang), &[("node", &node)]);
    drop(session);
    activity.refuse(state, reason);
}

/// Applies the tool's action and deselects it, since a tool applies only once.
fn apply_tool(activity: &mut dyn Activity, state: &mut SharedState, action: Action) {
    state.selection.tool = None;
    activity.on_intent(state, Intent::Act(action));
}
