//! A browser-independent state machine for taps and drags on the hotspots of a lab's diagram.

use faultscope_lab::interaction::{Hotspot, Interaction, PlacedHotspot};
use faultscope_scene::Point;

use super::gesture::DRAG_THRESHOLD_PX;
use crate::intent::Intent;

/// The distance by which a finger may miss a hotspot.
const TOUCH_MARGIN_PX: f64 = 10.0;

/// The distance after which a press becomes a drag although it is still on its hotspot.
const INNER_DRAG_THRESHOLD_PX: f64 = 14.0;

/// The hotspots of the latest frame, and what the pointer is doing with them.
#[derive(Debug, Default)]
pub struct HotspotGesture {
    /// The hotspots of the latest frame.
    pub hotspots: Vec<PlacedHotspot>,
    /// The centre of the hotspot under the pointer.
    pub hovered: Option<Point>,
    state: State,
}

#[derive(Debug, Default)]
enum State {
    #[default]
    Idle,
    /// Keeps a copy of the hotspot, because playback may move it before the release.
    Pressed(Point, PlacedHotspot),
    Dragging,
}

/// Returns the intent of tapping a hotspot.
pub fn activate(hotspot: &Hotspot) -> Intent {
    match hotspot.interaction.clone() {
        // Taps stand in for a drag, so they also keep playback from moving what they select.
        Interaction::Select(selection) if hotspot.drag_selection.is_some() => {
            Intent::PauseAndSelect(selection)
        }
        interaction => Intent::Interact { interaction, keeps_selection: hotspot.keeps_selection },
    }
}

impl HotspotGesture {
    /// Returns the topmost hotspot at a position or, for a touch that misses them all, one that is near.
    pub fn hotspot_at(&self, at: Point, is_touch: bool) -> Option<&PlacedHotspot> {
        let within =
            |margin| self.hotspots.iter().rfind(|placed| placed.bounds.inflated(margin).contains(at));
        within(0.0).or_else(|| within(TOUCH_MARGIN_PX).filter(|_| is_touch))
    }

    /// Starts a gesture, and returns whether it is on a hotspot.
    pub fn on_press(&mut self, at: Point, is_touch: bool) -> bool {
        let pressed = self.hotspot_at(at, is_touch).cloned();
        self.state = pressed.map_or(State::Idle, |placed| State::Pressed(at, placed));
        matches!(self.state, State::Pressed(..))
    }

    /// Handles a pointer move, which may start a drag.
    pub fn on_move(&mut self, at: Point, is_touch: bool) -> Option<Intent> {
        self.hovered = self.hotspot_at(at, is_touch).map(|placed| placed.bounds.center());
        let State::Pressed(from, pressed) = &self.state else { return None };
        let selection = pressed.hotspot.drag_selection.clone();
        let threshold_px = match selection {
            _ if !pressed.bounds.contains(at) => DRAG_THRESHOLD_PX,
            Some(_) => INNER_DRAG_THRESHOLD_PX,
            None => return None,
        };
        if from.distance(at) < threshold_px {
            return None;
        }
        self.state = if selection.is_some() { State::Dragging } else { State::Idle };
        selection.map(Intent::PauseAndSelect)
    }

    /// Ends the gesture, which activates the pressed hotspot or the drop target.
    pub fn on_release(&mut self, at: Point, is_touch: bool) -> Option<Intent> {
        self.hovered = None;
        match std::mem::take(&mut self.state) {
            State::Idle => None,
            State::Pressed(_, pressed) => Some(activate(&pressed.hotspot)),
            State::Dragging => Some(
                self.hotspot_at(at, is_touch).map_or(Intent::CancelDrag, |target| activate(&target.hotspot)),
            ),
        }
    }

    /// Abandons the gesture.
    pub fn on_cancel(&mut self) -> Option<Intent> {
        self.hovered = None;
        matches!(std::mem::take(&mut self.state), State::Dragging).then_some(Intent::CancelDrag)
    }
}

#[cfg(test)]
mod tests {
    use faultscope_scene::Rect;

    use super::*;

    const SOURCE: Point = Point::new(20.0, 20.0);
    const TARGET: Point = Point::new(100.0, 20.0);
    const OUTSIDE: Point = Point::new(60.0, 90.0);

    fn hotspot(number: u32) -> Hotspot {
        Hotspot::new(number.to_string(), Interaction::Select(vec![number]))
    }

    fn gesture() -> HotspotGesture {
        let place =
            |at, hotspot| PlacedHotspot { bounds: Rect::from_center(at, 24.0, 24.0), owner: None, hotspot };
        let hotspots = vec![place(SOURCE, hotspot(1).draggable(vec![9])), place(TARGET, hotspot(2))];
        HotspotGesture { hotspots, ..HotspotGesture::default() }
    }

    #[test]
    fn tap_activates_a_hotspot_that_has_moved_since_the_press() {
        let mut gesture = gesture();
        assert!(gesture.on_press(SOURCE, false));
        gesture.hotspots.clear();
        assert_eq!(gesture.on_move(SOURCE + Point::new(8.0, 0.0), false), None);
        assert_eq!(gesture.on_release(SOURCE, false), Some(Intent::PauseAndSelect(vec![1])));
    }

    #[test]
    fn drag_activates_its_target_or_is_canceled() {
        for (end, expected) in [(TARGET, activate(&hotspot(2))), (OUTSIDE, Intent::CancelDrag)] {
            let mut gesture = gesture();
            gesture.on_press(SOURCE, false);
            assert_eq!(gesture.on_move(end, false), Some(Intent::PauseAndSelect(vec![9])));
            assert_eq!(gesture.on_release(end, false), Some(expected));
        }
    }

    #[test]
    fn drag_can_start_within_its_hotspot() {
        let (mut gesture, offset) = (gesture(), Point::new(10.0, 0.0));
        gesture.on_press(SOURCE - offset, false);
        assert_eq!(gesture.on_move(SOURCE + offset, false), Some(Intent::PauseAndSelect(vec![9])));
    }

    #[test]
    fn leaving_a_button_cancels_its_press() {
        let mut gesture = gesture();
        gesture.on_press(TARGET, false);
        assert_eq!((gesture.on_move(SOURCE, false), gesture.on_release(SOURCE, false)), (None, None));
    }

    #[test]
    fn only_a_finger_may_miss() {
        let near = TARGET + Point::new(0.0, 20.0);
        assert!(gesture().on_press(near, true) && !gesture().on_press(near, false));
    }
}
