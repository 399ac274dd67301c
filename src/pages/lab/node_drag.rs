//! Repositioning nodes by pointer or keyboard. Positions are stored in the URL and can be undone.

use faultscope_core::NodeId;
use faultscope_scene::Point;
use faultscope_sim::NodePosition;
use yew::Context;

use super::LabPage;
use crate::components::diagram::DiagramCanvas;
use crate::components::diagram::canvas::with_drag;
use crate::state::intent::Selection;

/// The distance that one key press moves a node, in CSS pixels.
const NUDGE_PX: f64 = 16.0;

impl LabPage {
    pub(super) fn selected_node(&self) -> Option<NodeId> {
        match self.selection {
            Selection::Node(node) => Some(node),
            _ => None,
        }
    }

    /// Commits the position of a dragged node.
    pub(super) fn on_drag_end(&mut self, ctx: &Context<Self>, canvas: &DiagramCanvas) -> bool {
        self.nudged = None;
        match canvas.take_dragged() {
            Some(position) => self.move_node(ctx, position, false),
            None => false,
        }
    }

    /// Moves the selected node by keyboard. Consecutive moves form one undo step.
    pub(super) fn nudge(&mut self, ctx: &Context<Self>, right: i8, down: i8) -> bool {
        let offset = Point::new(f64::from(right) * NUDGE_PX, f64::from(down) * NUDGE_PX);
        let position = self.selected_node().and_then(|node| self.canvas.nudged(node, offset));
        let Some(position) = position else { return false };
        let merge_undo = self.nudged == Some(position.0);
        self.nudged = Some(position.0);
        self.move_node(ctx, position, merge_undo)
    }

    fn move_node(&mut self, ctx: &Context<Self>, position: NodePosition, merge_undo: bool) -> bool {
        self.handle.write(|session| {
            let positions = with_drag(session.node_positions(), Some(position));
            session.set_node_positions(positions, merge_undo);
        });
        // The next key may arrive before Yew renders, and must start from the new position.
        self.paint(ctx);
        self.schedule_url_update(ctx);
        self.refresh_panels();
        true
    }

    /// Resets one node, or all nodes, to the default position.
    pub(super) fn reset_position(&mut self, ctx: &Context<Self>, node: Option<NodeId>) -> bool {
        self.handle.write(|session| {
            let others = session.node_positions().iter().copied();
            let remaining = others.filter(|(other, ..)| node.is_some_and(|node| node != *other)).collect();
            session.set_node_positions(remaining, false);
        });
        self.schedule_url_update(ctx);
        self.refresh_panels();
        true
    }
}
