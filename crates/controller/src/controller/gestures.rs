//! Taps, hotspots, partition lines and node movements on the diagram. Positions are stored in the URL and can be undone.

use faultscope_core::NodeId;
use faultscope_framework::run::move_log::VARIANT_KEY;
use faultscope_framework::run::playback::MAX_STEPS_PER_FRAME;
use faultscope_lab::interaction::Interaction;
use faultscope_sim::{Action, NodePosition};

use super::Controller;
use crate::effect::Effect;
use crate::intent::{Intent, Overlay, Selection};
use crate::view::diagram::geometry::with_drag;
use crate::{actions, reopen, strings};

impl Controller {
    pub(super) fn on_tap(&mut self, target: Selection) {
        // Looking at something must not cost the reader the rest of the step.
        let keeps_beats = self.are_beats_playing() && self.selection.tool.is_none();
        if self.is_playing_effects() {
            if target != Selection::Nothing {
                self.pause_effects();
            }
        } else if !keeps_beats && self.skip_animation() {
            return;
        }
        let action =
            self.selection.tool.and_then(|tool| actions::tool_action(tool, self.run.read().world(), target));
        if let Some(action) = action {
            return self.apply_tool(action);
        }
        // On small screens, the selection's card opens below the diagram.
        if self.environment.is_phone && matches!(self.layout.overlay, None | Some(Overlay::Actions)) {
            self.layout.overlay = (target != Selection::Nothing).then_some(Overlay::Actions);
            self.cover_beats(self.layout.overlay.is_some());
        }
        self.selection.select(target, true);
    }

    pub(super) fn interact(&mut self, interaction: Interaction, keeps_selection: bool) {
        if !keeps_selection {
            self.selection.in_picture.clear();
        }
        if self.refuses_interaction(&interaction) {
            return;
        }
        match interaction {
            Interaction::Act(actions) => self.on_intent(Intent::ActAndPlay(actions)),
            Interaction::Insert(added) => {
                let actions = self.run.read().actions_with(&added);
                let now_us = self.run.read().now_us();
                self.on_intent(Intent::ReplaceActions(actions));
                // A rewrite stops at the last step, but the cursor may have been beyond it.
                self.run.edit(|session| session.advance(now_us, MAX_STEPS_PER_FRAME));
            }
            Interaction::Set(key, value) => self.on_intent(Intent::AdjustSetting(key, value)),
            Interaction::Variant(id) => {
                self.skip_animation();
                let reopened = reopen::with_variant(&self.run.read(), id);
                self.reopen_at_same_time(reopened, VARIANT_KEY);
            }
            Interaction::Select(selection) => self.selection.in_picture = selection,
        }
    }

    pub(super) fn on_cut(&mut self, partition: Option<Action>) {
        match partition {
            Some(action) => self.apply_tool(action),
            None => self.notice = Some(strings::EMPTY_CUT.get(self.environment.lang).to_owned().into()),
        }
    }

    /// Applies the tool's action and deselects it, since a tool applies only once.
    fn apply_tool(&mut self, action: Action) {
        self.selection.tool = None;
        self.on_intent(Intent::Act(action));
    }

    /// Stores a node's position. Consecutive moves of one node by keyboard form one undo step.
    pub(super) fn move_node(&mut self, position: NodePosition, is_nudge: bool) {
        let nudged = is_nudge.then_some(position.0);
        let merges_undo = std::mem::replace(&mut self.selection.nudged, nudged) == nudged && is_nudge;
        self.run.edit(|session| {
            let positions = with_drag(session.node_positions(), Some(position));
            session.set_node_positions(positions, merges_undo);
        });
        // The next key may arrive before the page renders, and must start from the new position.
        self.effects.push(Effect::Paint);
    }

    /// Resets one node, or all nodes, to the default position.
    pub(super) fn reset_position(&mut self, node: Option<NodeId>) {
        self.run.edit(|session| {
            let others = session.node_positions().iter().copied();
            let remaining = others.filter(|(other, ..)| node.is_some_and(|node| node != *other)).collect();
            session.set_node_positions(remaining, false);
        });
    }
}
