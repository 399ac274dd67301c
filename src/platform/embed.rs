//! Embedded mode, which shows only the diagram, playback controls and lesson in a frame. `?embed` enables it,
//! and `static/js/pre-paint.js` flags the root element before the first paint.
//!
//! The host page sets the language and theme, first in the URL and later by messages (`static/js/embed-frame.js`).
//! Nothing is stored on the user's device, and the host's history is left alone.

use faultscope_controller::intent::Intent;
use faultscope_controller::view::embed::parse_host_message;
use gloo::events::EventListener;
use js_sys::Reflect;
use web_sys::Window;
use yew::prelude::*;

use crate::platform::host::root;
use crate::platform::route;

/// Requests a lesson for the next run that is opened, as `?lesson=` does.
pub(crate) fn request_lesson(id: &str) {
    if let Some(root) = root() {
        // Setting an attribute with a valid name cannot fail.
        let _ = root.set_attribute("data-lesson", id);
    }
}

/// Returns the lesson that the fragment names, or else takes the one that has been [requested](request_lesson), so that it applies only
/// to the first run opened.
pub(crate) fn take_requested_lesson() -> Option<String> {
    let root = root()?;
    let requested = root.get_attribute("data-lesson");
    // Removing an attribute with a valid name cannot fail.
    let _ = root.remove_attribute("data-lesson");
    route::current().lesson().map(|(_, lesson)| lesson.to_owned()).or(requested)
}

/// Returns whether the host page has scrolled this frame out of view or hidden it.
pub(crate) fn is_offscreen() -> bool {
    root().is_some_and(|root| root.has_attribute("data-offscreen"))
}

/// Listens for theme and language changes from the host page.
pub(crate) fn listen(window: &Window, on_intent: Callback<Intent>) -> EventListener {
    EventListener::new(window, "faultscope-preference", move |event| {
        let message = Reflect::get(event, &"detail".into()).ok().and_then(|message| message.as_string());
        if let Some(intent) = message.and_then(|message| parse_host_message(&message)) {
            on_intent.emit(intent);
        }
    })
}

/// Listens for the host page's commands. Each must be answered with `host::finish_command`.
pub(crate) fn listen_for_commands(on_command: Callback<String>) -> EventListener {
    EventListener::new(&gloo::utils::window(), "faultscope-command", move |event| {
        let command = Reflect::get(event, &"detail".into()).ok().and_then(|detail| detail.as_string());
        on_command.emit(command.unwrap_or_default());
    })
}
