//! Pointer event listeners for the diagram.
//!
//! The wheel is never captured. Touch scrolls the page unless it starts on something draggable or draws a partition.
//! In an embed, a vertical swipe always scrolls, so a drag must start sideways.

use faultscope_controller::Input;
use faultscope_controller::view::diagram::geometry::selection_of;
use faultscope_controller::view::diagram::surface::{Pointer, Surface, SurfaceEvent};
use faultscope_scene::HitTarget;
use gloo::events::{EventListener, EventListenerOptions};
use web_sys::{Event, MouseEvent, PointerEvent};
use yew::Callback;

use super::canvas::DiagramCanvas;
use crate::prelude::*;

/// The canvas's event listeners, which are removed on drop.
pub(crate) struct PointerListeners {
    _all: Vec<EventListener>,
}

/// The event with which `static/js/embed-appearance.js` asks a canvas for its scene.
const SVG_REQUEST: &str = "faultscope-svg";
/// The event with which that script asks for the pixels that it has released.
const RESTORE_REQUEST: &str = "faultscope-restore";

const EVENTS: [&str; 10] = [
    RESTORE_REQUEST,
    SVG_REQUEST,
    "pointerdown",
    "pointermove",
    "pointerup",
    "pointercancel",
    "pointerleave",
    "touchstart",
    "touchmove",
    "contextmenu",
];

/// Registers the listeners, whose results go to `on_event`. On a busy page, that handles them only after further events, so
/// `repaint` must paint the diagram before it returns.
pub(crate) fn listen(
    canvas: &Rc<DiagramCanvas>,
    on_event: &Callback<SurfaceEvent>,
    repaint: &Callback<()>,
) -> Option<PointerListeners> {
    let element = canvas.node.cast::<Element>()?;
    let listen = |name: &'static str| {
        let canvas = canvas.clone();
        let (on_event, repaint) = (on_event.clone(), repaint.clone());
        EventListener::new_with_options(
            &element,
            name,
            EventListenerOptions::enable_prevent_default(),
            move |event| {
                if name == "pointerup" && canvas.surface.borrow().lags_behind_pointer() {
                    repaint.emit(());
                }
                if let Some(result) = handle(&canvas, name, event) {
                    on_event.emit(result);
                }
            },
        )
    };
    Some(PointerListeners { _all: EVENTS.map(listen).into() })
}

fn handle(canvas: &DiagramCanvas, name: &str, event: &Event) -> Option<SurfaceEvent> {
    if name == RESTORE_REQUEST {
        canvas.restore();
        return None;
    }
    if name == SVG_REQUEST {
        // Setting a property of an event cannot fail.
        let _ = js_sys::Reflect::set(event, &"svg".into(), &canvas.svg(true).into());
        return None;
    }
    let element = canvas.node.cast::<Element>()?;
    let mut surface = canvas.surface.borrow_mut();
    let Some(mouse) = event.dyn_ref::<MouseEvent>() else {
        // This is a touch event, which follows the pointer event of the same movement.
        if (surface.holds_press() || surface.is_dragging()) && event.cancelable() && !host::is_embedded() {
            event.prevent_default();
        }
        return None;
    };
    let at = canvas.to_scene_point(f64::from(mouse.client_x()), f64::from(mouse.client_y()));
    let pointer = Pointer { at, is_touch: false, now_ms: event.time_stamp() };
    if name == "contextmenu" {
        let item = selection_of(surface.subject_at(pointer))?;
        event.prevent_default();
        return Some(SurfaceEvent::Input(Input::Tap(item)));
    }
    // Leave additional fingers and mouse buttons to the browser.
    let event = event.dyn_ref::<PointerEvent>().filter(|event| event.is_primary() && event.button() <= 0)?;
    let pointer = Pointer { is_touch: event.pointer_type() == "touch", ..pointer };
    match name {
        "pointerdown" => {
            // Capturing fails only if the pointer is already gone.
            let _ = element.set_pointer_capture(event.pointer_id());
            let result = surface.on_press(pointer);
            drop(surface);
            // A touch whose default is prevented would leave a text field focused, with its keyboard open.
            if let Some(field) = gloo::utils::document()
                .active_element()
                .and_then(|it| it.dyn_into::<web_sys::HtmlInputElement>().ok())
            {
                // Blurring cannot fail.
                let _ = field.blur();
            }
            result
        }
        "pointermove" => {
            expose_hovered(&element, &surface, pointer);
            surface.on_move(pointer)
        }
        "pointerup" => Some(surface.on_release(pointer)),
        _ => Some(surface.on_cancel()),
    }
}

/// Exposes the kind of the hovered item to the style sheet.
fn expose_hovered(element: &Element, surface: &Surface, pointer: Pointer) {
    let kind = match surface.subject_at(pointer) {
        _ if surface.hotspot_at(pointer).is_some() => "hotspot",
        HitTarget::Partition(_) if surface.accepts_drags => "hotspot",
        HitTarget::Node(_) => "node",
        HitTarget::Message(_) => "message",
        _ => "nothing",
    };
    // Setting an attribute with a valid name cannot fail.
    let _ = element.set_attribute("data-over", kind);
}
