//! Pointer event listeners for the diagram.
//!
//! The wheel is never captured. Touch scrolls the page unless it starts on something draggable or draws a partition.

use faultscope_controller::intent::Tool;
use faultscope_controller::view::diagram::geometry::selection_of;
use faultscope_controller::view::diagram::gesture::GestureEvent;
use faultscope_scene::HitTarget;
use gloo::events::{EventListener, EventListenerOptions};
use web_sys::{Event, MouseEvent, PointerEvent, TouchEvent};
use yew::Callback;

use super::canvas::DiagramCanvas;
use crate::prelude::*;

/// The canvas's event listeners, which are removed on drop.
pub(crate) struct PointerListeners {
    _all: Vec<EventListener>,
}

/// Registers the listeners. `tool` returns the active tool, and `on_gesture` receives gestures.
pub(crate) fn listen(
    canvas: &Rc<DiagramCanvas>,
    tool: Rc<dyn Fn() -> Option<Tool>>,
    on_gesture: &Callback<GestureEvent>,
) -> Option<PointerListeners> {
    let element = canvas.node.cast::<Element>()?;
    let all = vec![
        on_down(&element, canvas.clone(), tool.clone()),
        on_move(&element, canvas.clone(), on_gesture.clone()),
        on_up(&element, canvas.clone(), on_gesture.clone()),
        on_cancel(&element, canvas.clone(), on_gesture.clone()),
        on_touch(&element, canvas.clone(), tool),
        on_touch_move(&element, canvas.clone()),
        on_context_menu(&element, canvas.clone(), on_gesture.clone()),
    ];
    Some(PointerListeners { _all: all })
}

fn primary_pointer(event: &Event) -> Option<&PointerEvent> {
    // Leave additional fingers and mouse buttons to the browser.
    event.dyn_ref::<PointerEvent>().filter(|event| event.is_primary() && event.button() <= 0)
}

fn is_touch(event: &PointerEvent) -> bool {
    event.pointer_type() == "touch"
}

fn client_position(event: &PointerEvent) -> (f64, f64) {
    (f64::from(event.client_x()), f64::from(event.client_y()))
}

fn on_down(
    element: &Element,
    canvas: Rc<DiagramCanvas>,
    tool: Rc<dyn Fn() -> Option<Tool>>,
) -> EventListener {
    let target = element.clone();
    EventListener::new(element, "pointerdown", move |event| {
        if let Some(event) = primary_pointer(event) {
            let (x, y) = client_position(event);
            canvas.on_press(x, y, is_touch(event), event.time_stamp(), tool());
            // Capturing fails only if the pointer is already gone.
            let _ = target.set_pointer_capture(event.pointer_id());
        }
    })
}

fn on_move(
    element: &Element,
    canvas: Rc<DiagramCanvas>,
    on_gesture: Callback<GestureEvent>,
) -> EventListener {
    let target = element.clone();
    EventListener::new(element, "pointermove", move |event| {
        let Some(event) = primary_pointer(event) else { return };
        let (x, y) = client_position(event);
        let is_on_partition =
            canvas.accepts_drags.get() && matches!(canvas.subject_at(x, y, false), HitTarget::Partition(_));
        // Toggling an attribute with a valid name cannot fail.
        let _ = target.toggle_attribute_with_force(
            "data-hotspot",
            canvas.hotspot_at(x, y, false).is_some() || is_on_partition,
        );
        if event.buttons() == 0 {
            let subject = canvas.subject_at(x, y, is_touch(event));
            let hovered = selection_of(subject).unwrap_or_default();
            if canvas.hovered.replace(hovered) != hovered {
                set_hover_attribute(&target, hovered);
                on_gesture.emit(GestureEvent::Hover(subject));
            }
        }
        match canvas.on_move(x, y, is_touch(event), event.time_stamp()) {
            GestureEvent::Nothing => {}
            outcome => on_gesture.emit(outcome),
        }
    })
}

/// Exposes the kind of the hovered item to the style sheet.
fn set_hover_attribute(element: &Element, hovered: Selection) {
    let kind = match hovered {
        Selection::Node(_) => "node",
        Selection::Message(_) => "message",
        Selection::Nothing => "nothing",
    };
    if element.set_attribute("data-over", kind).is_err() {
        web_sys::console::warn_1(&"failed to set a canvas attribute".into());
    }
}

fn on_up(element: &Element, canvas: Rc<DiagramCanvas>, on_gesture: Callback<GestureEvent>) -> EventListener {
    EventListener::new(element, "pointerup", move |event| {
        if let Some(event) = primary_pointer(event) {
            let (x, y) = client_position(event);
            match canvas.on_release(x, y, is_touch(event)) {
                GestureEvent::Nothing => {}
                outcome => on_gesture.emit(outcome),
            }
        }
    })
}

fn on_cancel(
    element: &Element,
    canvas: Rc<DiagramCanvas>,
    on_gesture: Callback<GestureEvent>,
) -> EventListener {
    EventListener::new(element, "pointercancel", move |_| {
        on_gesture.emit(canvas.on_cancel());
    })
}

/// Treats a right click on a node or message as a tap, which opens its actions.
fn on_context_menu(
    element: &Element,
    canvas: Rc<DiagramCanvas>,
    on_gesture: Callback<GestureEvent>,
) -> EventListener {
    let options = EventListenerOptions::enable_prevent_default();
    EventListener::new_with_options(element, "contextmenu", options, move |event| {
        let Some(mouse) = event.dyn_ref::<MouseEvent>() else { return };
        let subject = canvas.subject_at(f64::from(mouse.client_x()), f64::from(mouse.client_y()), false);
        if selection_of(subject).is_some() {
            event.prevent_default();
            on_gesture.emit(GestureEvent::Tap(subject));
        }
    })
}

/// Prevents scrolling when a touch starts on something draggable or draws a partition.
fn on_touch(
    element: &Element,
    canvas: Rc<DiagramCanvas>,
    tool: Rc<dyn Fn() -> Option<Tool>>,
) -> EventListener {
    let options = EventListenerOptions::enable_prevent_default();
    EventListener::new_with_options(element, "touchstart", options, move |event| {
        let Some(event) = event.dyn_ref::<TouchEvent>() else { return };
        let Some(touch) = event.touches().get(0).filter(|_| event.touches().length() == 1) else { return };
        let (x, y) = (f64::from(touch.client_x()), f64::from(touch.client_y()));
        let is_draggable =
            canvas.hotspot_at(x, y, true).is_some_and(|hotspot| hotspot.drag_selection.is_some());
        if is_draggable || canvas.dragged_node(x, y, true).is_some() || tool() == Some(Tool::Cut) {
            event.prevent_default();
        }
    })
}

/// Prevents scrolling once a touch has begun to draw a partition. The pointer event of the same movement comes first.
fn on_touch_move(element: &Element, canvas: Rc<DiagramCanvas>) -> EventListener {
    let options = EventListenerOptions::enable_prevent_default();
    EventListener::new_with_options(element, "touchmove", options, move |event| {
        if canvas.is_dragging() && event.cancelable() {
            event.prevent_default();
        }
    })
}
