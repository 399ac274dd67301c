//! The diagram as an input device: it keeps the latest frame, and turns pointer events on it into the controller's inputs.
//!
//! The pointer can be on two kinds of thing. A *subject* is a node, message or partition, which is found by hit-testing the
//! scene. A *hotspot* is an area that the lab's view has declared with an effect of its own, such as a button. Hotspots take
//! precedence.
//!
//! | Gesture | Result |
//! |---|---|
//! | Tap a hotspot | The hotspot's effect |
//! | Tap a subject | Selects a node or message, or heals a partition |
//! | Drag a node away | Isolates it, unless the lab declares another effect for the drop |
//! | Drag a hotspot onto another | The effect of the second |
//! | Draw a line | Partitions the network along it |
//!
//! For each frame, the page calls [`Surface::render`] and [`Surface::draw_feedback`]. It passes pointer events to the `on_*`
//! methods, and acts on the [`SurfaceEvent`] that they return.

mod events;

use faultscope_core::NodeId;
use faultscope_framework::render::diagram::{Frame, outline, render_with_hotspots};
use faultscope_framework::run::session::Session;
use faultscope_lab::appearance::RenderOptions;
use faultscope_lab::i18n::{Lang, fill};
use faultscope_lab::interaction::{Hotspot, HotspotKind, Interaction, PlacedHotspot};
use faultscope_scene::{HitTarget, Point, Scene};

use super::geometry::{self, MIN_TOUCH_TARGET_PX, node_centers, owning_subject, target_at};
use super::gesture::{DragKind, Gesture};
use crate::intent::{Intent, Tool};
use crate::{Input, strings};

/// The distance by which a node must be dragged to be isolated.
const ISOLATING_DRAG_PX: f64 = 56.0;

/// The state of the mouse or finger at one event.
#[derive(Clone, Copy, Debug, Default)]
pub struct Pointer {
    /// The position in the scene.
    pub at: Point,
    /// Whether it is a finger.
    pub is_touch: bool,
    /// The event's timestamp, in milliseconds.
    pub now_ms: f64,
}

/// What the page must do after a pointer event.
#[derive(Clone, Debug, PartialEq)]
pub enum SurfaceEvent {
    /// Render the diagram again, before the next event.
    Repaint,
    /// Render it again, and describe the subject that the mouse has reached.
    Hover(HitTarget),
    /// Send this to the controller.
    Input(Input),
}

/// The latest frame of a diagram, and what the pointer is doing with it.
#[derive(Debug, Default)]
pub struct Surface {
    /// The frame that is hit-tested. The painted picture may lag behind it while marks move to their new places.
    pub scene: Scene,
    /// The hotspots of that frame.
    pub hotspots: Vec<PlacedHotspot>,
    /// The value of [`Controller::accepts_drags`](crate::Controller::accepts_drags).
    pub accepts_drags: bool,
    /// The fault that the next click or drag applies.
    pub tool: Option<Tool>,
    /// The item whose button has the keyboard focus.
    pub focused: Option<FocusedItem>,
    gesture: Gesture,
    /// The pointer, from its first movement over the diagram until it is released or leaves.
    pointer: Option<Pointer>,
    /// The pointer's position when the frame was rendered.
    rendered_at: Option<Point>,
    /// The subject that the pointer was on when it last moved without being pressed.
    hovered: HitTarget,
}

/// An item of the diagram that has a button in the text view.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FocusedItem {
    /// A node or message.
    Subject(HitTarget),
    /// The hotspot with this index among those that are [listed](Surface::listed_hotspots).
    Hotspot(usize),
}

/// Returns the intent of tapping a hotspot.
pub fn activate(hotspot: &Hotspot) -> Intent {
    match hotspot.interaction.clone() {
        // Tapping a draggable hotspot and then a target is the alternative to dragging. Like a drag, the first tap pauses
        // playback, so that the selected item stays where it is.
        Interaction::Select(selection) if hotspot.drag_selection.is_some() => {
            Intent::PauseAndSelect(selection)
        }
        interaction => Intent::Interact { interaction, keeps_selection: hotspot.keeps_selection },
    }
}

impl Surface {
    /// Renders a frame, with `options` completed by what the pointer is doing.
    pub fn render(&mut self, frame: Frame<'_>, mut options: RenderOptions) {
        // Step by step, messages are cards on a board. The card with the keyboard focus looks selected.
        if options.selected_message.is_none()
            && frame.board.is_some()
            && let Some(FocusedItem::Subject(HitTarget::Message(id))) = self.focused
        {
            options.selected_message = Some(id);
        }
        options.hovered = self.hovered_hotspot().map(|placed| placed.bounds.center());
        options.hovered_message = match self.hovered {
            HitTarget::Message(id) => Some(id),
            _ => None,
        };
        let view_needs_pointer = options.hovered.is_some() || self.is_dragging();
        options.pointer = if view_needs_pointer { self.pointer.map(|pointer| pointer.at) } else { None };
        options.dragged = match self.gesture {
            Gesture::Node { node, .. } => Some(node),
            _ => None,
        };
        options.accepts_gestures = self.accepts_drags;
        self.rendered_at = self.pointer.map(|pointer| pointer.at);
        (self.scene, self.hotspots) = render_with_hotspots(std::mem::take(&mut self.scene), frame, &options);
    }

    /// Returns whether the pointer has moved since the frame was rendered. The effect of a hotspot or a drop can depend on its
    /// position, so the frame must then be rendered again before a [release](Self::on_release).
    pub fn lags_behind_pointer(&self) -> bool {
        self.rendered_at != self.pointer.map(|pointer| pointer.at)
    }

    /// Adds the drag in progress to the frame, or else marks what is hovered or has the focus.
    pub fn draw_feedback(&mut self, session: &Session, lang: Lang) {
        let at = self.pointer.unwrap_or_default().at;
        match self.gesture {
            Gesture::Line(from) => {
                let nodes = node_centers(&self.scene);
                let name = |id| session.node_name(id, lang);
                geometry::draw_partition_line(&mut self.scene, from, at, &nodes, &name);
            }
            // The lab has its own effect for this drop, and its view shows that.
            Gesture::Node { .. } if self.drop_hotspot().is_some() => {}
            Gesture::Node { node, center } => {
                let is_isolating = self.is_isolating(node, center, at);
                let label = is_isolating.then(|| fill!(strings::DRAG_ISOLATES, session.wording(lang), node));
                geometry::draw_node_drag(&mut self.scene, center, at, label);
            }
            _ => self.draw_hover_or_focus(at, lang),
        }
    }

    /// Marks the first of these that exists: the hovered hotspot, the focused item, and the hovered subject.
    fn draw_hover_or_focus(&mut self, pointer_at: Point, lang: Lang) {
        if let Some(placed) = self.hovered_hotspot().cloned() {
            geometry::draw_hotspot(&mut self.scene, &placed, pointer_at);
        } else if let Some(item) = self.focused {
            self.draw_focus(item);
        } else if self.accepts_drags {
            match self.hovered {
                HitTarget::Partition(_) => {
                    geometry::draw_tooltip(&mut self.scene, pointer_at, strings::HEAL.get(lang));
                }
                HitTarget::Node(_) => outline(&mut self.scene, self.hovered),
                _ => {}
            }
        }
    }

    fn draw_focus(&mut self, item: FocusedItem) {
        match item {
            FocusedItem::Subject(subject) => outline(&mut self.scene, subject),
            FocusedItem::Hotspot(index) => {
                let Some(placed) = self.listed_hotspots().nth(index).cloned() else { return };
                let top_center = placed.bounds.at(0.5, 0.0);
                geometry::draw_hotspot(&mut self.scene, &placed, top_center);
            }
        }
    }

    /// Returns the hotspots that have a button in the text view. The others are in their nodes' menus.
    pub fn listed_hotspots(&self) -> impl Iterator<Item = &PlacedHotspot> {
        self.hotspots
            .iter()
            .filter(|placed| !matches!(placed.kind, HotspotKind::Drop | HotspotKind::MenuItem))
    }

    /// Returns the lab's sentence on what releasing the dragged node would do, if it has one.
    pub fn drop_preview(&self) -> Option<&str> {
        if !self.is_dragging() {
            return None;
        }
        Some(&self.drop_hotspot()?.hotspot.label)
    }

    /// Returns whether a drag from a node's centre isolates it. One that ends on another node is more likely meant as a message.
    fn is_isolating(&self, node: NodeId, from: Point, to: Point) -> bool {
        let is_other_node_at_end =
            |&(other, center): &(NodeId, Point)| other != node && center.distance(to) < MIN_TOUCH_TARGET_PX;
        from.distance(to) >= ISOLATING_DRAG_PX && !node_centers(&self.scene).iter().any(is_other_node_at_end)
    }

    /// Returns the effect that the lab has declared for releasing the dragged node, if any.
    fn drop_hotspot(&self) -> Option<&PlacedHotspot> {
        self.hotspots.iter().find(|placed| placed.kind == HotspotKind::Drop)
    }

    /// Returns the hotspot under the pointer, unless the gesture in progress could not end on one.
    fn hovered_hotspot(&self) -> Option<&PlacedHotspot> {
        match self.gesture {
            Gesture::Idle | Gesture::Press(_) | Gesture::Hotspot(_) => self.hotspot_at(self.pointer?),
            _ => None,
        }
    }

    /// Returns the topmost hotspot under the pointer or, for a finger that misses them all, the nearest within its reach.
    /// Hotspots do not respond while a tool is selected.
    pub fn hotspot_at(&self, pointer: Pointer) -> Option<&PlacedHotspot> {
        if self.tool.is_some() {
            return None;
        }
        let min_size_px = if pointer.is_touch { MIN_TOUCH_TARGET_PX } else { 0.0 };
        let mut nearest = None;
        let mut nearest_distance = f64::INFINITY;
        // Later hotspots lie above earlier ones.
        for placed in self.hotspots.iter().rev() {
            let Some(distance) = placed.reach(pointer.at, min_size_px) else { continue };
            // A direct hit takes precedence over subjects, but a near miss does not. Bands lie below the subjects.
            let yields_to_subjects = distance != 0.0 || matches!(placed.kind, HotspotKind::Band(_));
            if yields_to_subjects && geometry::is_covered(&self.scene, placed, pointer.at, pointer.is_touch) {
                continue;
            }
            if distance < nearest_distance {
                nearest = Some(placed);
                nearest_distance = distance;
            }
        }
        nearest
    }

    /// Returns the node, message or partition under the pointer.
    pub fn subject_at(&self, pointer: Pointer) -> HitTarget {
        owning_subject(target_at(&self.scene, pointer.at, pointer.is_touch))
    }

    /// Returns whether something is being dragged, so that the page must not scroll.
    pub const fn is_dragging(&self) -> bool {
        self.gesture.is_dragging()
    }

    /// Returns whether the press in progress would drag in any direction, so that the page must not scroll.
    pub const fn holds_press(&self) -> bool {
        let Gesture::Press(press) = &self.gesture else { return false };
        matches!(press.drag, DragKind::Line | DragKind::Message | DragKind::Node { .. } | DragKind::Hotspot)
    }
}

#[cfg(test)]
mod tests;
