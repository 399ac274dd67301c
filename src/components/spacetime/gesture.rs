//! Passes pointer events on the space-time diagram to its gesture tracker.

use faultscope_controller::view::spacetime::gesture::{Gesture, GestureTracker};
use web_sys::{Element, PointerEvent};

use super::canvas_position;

pub(super) fn on_down(tracker: &mut GestureTracker, event: &PointerEvent, surface: &Element) {
    if event.button() > 0 {
        return;
    }
    // Capturing fails only if the pointer is already gone.
    let _ = surface.set_pointer_capture(event.pointer_id());
    tracker.press(event.pointer_id(), canvas_position(event, surface));
}

pub(super) fn on_move(tracker: &mut GestureTracker, event: &PointerEvent, surface: &Element) -> Gesture {
    let at = canvas_position(event, surface);
    if event.buttons() & 1 == 0 {
        tracker.release_all();
        return Gesture::Hover(at);
    }
    tracker.drag(event.pointer_id(), at)
}

pub(super) fn on_up(tracker: &mut GestureTracker, event: &PointerEvent) -> Gesture {
    let is_cancelled = event.type_() == "pointercancel";
    match tracker.release(event.pointer_id()) {
        Some(at) if !is_cancelled => Gesture::Tap(at, event.pointer_type() != "mouse"),
        _ => Gesture::Nothing,
    }
}
