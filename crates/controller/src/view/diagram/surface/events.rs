//! Handles the pointer's events: a press starts a gesture, movements may turn it into a drag, and the release gives its result.

use faultscope_lab::interaction::{HotspotKind, Interaction, PlacedHotspot};
use faultscope_scene::{HitTarget, Point};

use super::{Pointer, Surface, SurfaceEvent, activate};
use crate::intent::{Intent, Tool};
use crate::view::diagram::geometry::{self, node_centers, selection_of};
use crate::view::diagram::gesture::{DragKind, Gesture, Press};
use crate::{Input, actions};

/// The minimum length of a partition line. Shorter ones are treated as accidental.
const MIN_LINE_LENGTH_PX: f64 = 40.0;
/// The distance from a message within which the mouse slows playback.
const NEAR_MESSAGE_PX: f64 = 56.0;
/// The duration from which a press opens a node's menu in place of its gesture, in milliseconds.
pub(super) const LONG_PRESS_MS: f64 = 600.0;

impl Surface {
    /// Starts a gesture.
    pub fn on_press(&mut self, pointer: Pointer) -> Option<SurfaceEvent> {
        let hotspot = self.pressed_hotspot(pointer);
        let is_on_hotspot = hotspot.is_some();
        let subject = self.subject_at(pointer);
        let drag = self.drag_kind(pointer, hotspot.as_ref(), subject);
        self.gesture =
            Gesture::Press(Press { from: pointer.at, at_ms: pointer.now_ms, subject, hotspot, drag });
        self.pointer = Some(pointer);
        is_on_hotspot.then_some(SurfaceEvent::Repaint)
    }

    /// Returns a copy of the hotspot under a press.
    ///
    /// A hotspot that can only be tapped may lie on one that can be dragged. Unless it belongs to a node, the copy then takes
    /// over the drag of the lower one, so that both gestures work there.
    fn pressed_hotspot(&self, pointer: Pointer) -> Option<PlacedHotspot> {
        let mut pressed = self.hotspot_at(pointer)?.clone();
        if pressed.hotspot.drag_selection.is_none() && pressed.owner.is_none() {
            let mut beneath =
                self.hotspots.iter().rev().filter(|placed| placed.reach(pointer.at, 0.0).is_some());
            pressed.hotspot.drag_selection = beneath.find_map(|placed| placed.hotspot.drag_selection.clone());
        }
        Some(pressed)
    }

    /// Decides what a press on `hotspot` and `subject` does if the pointer then moves.
    fn drag_kind(&self, pointer: Pointer, hotspot: Option<&PlacedHotspot>, subject: HitTarget) -> DragKind {
        if self.tool == Some(Tool::Cut) {
            return DragKind::Line;
        }
        if let Some(placed) = hotspot {
            if placed.hotspot.drag_selection.is_some() {
                return DragKind::Hotspot;
            }
            if placed.kind == HotspotKind::Control {
                return DragKind::None;
            }
        }
        if self.tool.is_some() || !self.accepts_drags {
            return DragKind::None;
        }
        if let Some((node, center)) = geometry::dragged_node(&self.scene, pointer.at, pointer.is_touch) {
            return DragKind::Node { node, center };
        }
        match subject {
            HitTarget::Message(_) => DragKind::Message,
            _ if pointer.is_touch => DragKind::Swipe,
            _ => DragKind::Line,
        }
    }

    /// Handles a movement, with or without a press.
    pub fn on_move(&mut self, pointer: Pointer) -> Option<SurfaceEvent> {
        let was_on_hotspot = self.hovered_hotspot().is_some();
        self.pointer = Some(pointer);
        let has_ended_press = self.gesture.on_move(pointer.at, pointer.now_ms);
        if has_ended_press && let Gesture::Hotspot(selection) = &self.gesture {
            // With this selection, the lab's view declares the drop targets.
            return Some(SurfaceEvent::Input(Input::Intent(Intent::PauseAndSelect(selection.clone()))));
        }
        let involves_hotspot = was_on_hotspot || self.hovered_hotspot().is_some();
        if self.gesture == Gesture::Idle {
            let subject = self.subject_at(pointer);
            if subject != self.hovered {
                self.hovered = subject;
                return Some(SurfaceEvent::Hover(subject));
            }
            if !involves_hotspot && self.is_near_message(pointer.at) {
                return Some(SurfaceEvent::Input(Input::NearMessage));
            }
        }
        (self.is_dragging() || involves_hotspot).then_some(SurfaceEvent::Repaint)
    }

    fn is_near_message(&self, at: Point) -> bool {
        let mut marks = self.scene.marks().filter(|mark| matches!(mark.hit_target, HitTarget::Message(_)));
        marks.any(|mark| mark.bounds().center().distance(at) < NEAR_MESSAGE_PX)
    }

    /// Ends the gesture.
    pub fn on_release(&mut self, pointer: Pointer) -> SurfaceEvent {
        self.pointer = None;
        self.hovered = HitTarget::None;
        let input = match std::mem::take(&mut self.gesture) {
            Gesture::Press(press) => self.tap(press, pointer.now_ms),
            Gesture::Line(from) if from.distance(pointer.at) >= MIN_LINE_LENGTH_PX => {
                Input::Cut(actions::partition_along(from, pointer.at, &node_centers(&self.scene)))
            }
            Gesture::Node { node, center } => match self.drop_hotspot() {
                Some(placed) => Input::Intent(activate(&placed.hotspot)),
                None => Input::DragNode { node, is_far: self.is_isolating(node, center, pointer.at) },
            },
            Gesture::Hotspot(_) => Input::Intent(self.end_hotspot_drag(pointer)),
            Gesture::Scroll => Input::VerticalSwipe,
            Gesture::Idle | Gesture::Line(_) | Gesture::Abandoned => return SurfaceEvent::Repaint,
        };
        SurfaceEvent::Input(input)
    }

    /// Activates the hotspot on which a drag ends. One that only clears the selection is no drop target.
    fn end_hotspot_drag(&self, pointer: Pointer) -> Intent {
        let clear_selection = Interaction::Select(Vec::new());
        match self.hotspot_at(pointer) {
            Some(target) if target.hotspot.interaction != clear_selection => activate(&target.hotspot),
            _ => Intent::CancelDrag,
        }
    }

    /// Returns the input for a press that was released without a drag.
    fn tap(&self, press: Press, now_ms: f64) -> Input {
        // A long press on a node opens its menu even through a hotspot, unless that is drawn as a control.
        let opens_menu = matches!(press.subject, HitTarget::Node(_)) && now_ms - press.at_ms >= LONG_PRESS_MS;
        if let Some(pressed) = &press.hotspot
            && (pressed.kind == HotspotKind::Control || !opens_menu)
        {
            let tapped = self.current_band(pressed).unwrap_or(pressed);
            return Input::Intent(activate(&tapped.hotspot));
        }
        match press.subject {
            HitTarget::Partition(id) => Input::TapPartition(id),
            subject => Input::Tap(selection_of(subject).unwrap_or_default()),
        }
    }

    /// Returns the latest frame's version of a pressed band, or `None` if another kind of hotspot was pressed.
    ///
    /// A band's effect can depend on the pointer's position. A finger does not hover, so the view learns that position only
    /// in the frame after the press.
    fn current_band(&self, pressed: &PlacedHotspot) -> Option<&PlacedHotspot> {
        let is_band = |placed: &PlacedHotspot| matches!(placed.kind, HotspotKind::Band(_));
        if !is_band(pressed) {
            return None;
        }
        self.hotspots.iter().find(|placed| is_band(placed) && placed.owner == pressed.owner)
    }

    /// Abandons the gesture, because the browser scrolls or the pointer has left.
    pub fn on_cancel(&mut self) -> SurfaceEvent {
        self.pointer = None;
        self.hovered = HitTarget::None;
        match std::mem::take(&mut self.gesture) {
            Gesture::Hotspot(_) => SurfaceEvent::Input(Input::Intent(Intent::CancelDrag)),
            Gesture::Scroll | Gesture::Press(Press { drag: DragKind::Swipe, .. }) => {
                SurfaceEvent::Input(Input::VerticalSwipe)
            }
            _ => SurfaceEvent::Repaint,
        }
    }
}
