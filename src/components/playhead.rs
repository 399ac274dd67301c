//! The playhead and the time and step readouts. Yew renders them once, and each frame updates the DOM
//! directly.

use faultscope_controller::view::timeline::scale::Scale;
use faultscope_lab::units::format_time_parts;
use yew::NodeRef;

use crate::prelude::*;

/// References to the elements that track the cursor.
#[derive(Default)]
pub(crate) struct Playhead {
    /// The cursor's marker on the timeline.
    pub(crate) marker: NodeRef,
    /// The numeric part of the time readout.
    pub(crate) time_value: NodeRef,
    /// The unit of the time readout.
    pub(crate) time_unit: NodeRef,
    /// The step at the cursor.
    pub(crate) step: NodeRef,
    /// The number of simulated steps.
    pub(crate) total_steps: NodeRef,
    scale: Cell<Scale>,
    /// The pointer's x position while the timeline is being dragged.
    drag_x: Cell<Option<f64>>,
    dom_cache: RefCell<DomCache>,
}

/// The values last written to the DOM. Rewriting them would trigger a layout.
#[derive(Default)]
struct DomCache {
    marker: String,
    time_value: String,
    time_unit: String,
    step: String,
    total_steps: String,
}

impl PartialEq for Playhead {
    /// Compares by identity, so that internal state never triggers a re-render.
    fn eq(&self, other: &Self) -> bool {
        std::ptr::eq(self, other)
    }
}

impl Playhead {
    /// Records the scale of the latest render.
    pub(super) fn set_scale(&self, scale: Scale) {
        self.scale.set(scale);
    }

    pub(super) fn start_drag(&self, x: f64) {
        self.drag_x.set(Some(x));
    }

    /// Records the drag's new position and returns the previous one.
    pub(super) fn drag_to(&self, x: f64) -> f64 {
        self.drag_x.replace(Some(x)).unwrap_or(x)
    }

    /// Ends a drag. Returns whether one was in progress.
    pub(super) fn end_drag(&self) -> bool {
        self.drag_x.take().is_some()
    }

    /// Returns the scale to keep while a drag is in progress.
    pub(super) fn frozen_scale(&self) -> Option<Scale> {
        self.drag_x.get().map(|_| self.scale.get())
    }

    /// Converts a time to an x position on the timeline.
    pub(crate) fn x(&self, at_us: u64) -> f64 {
        self.scale.get().x(at_us)
    }

    /// Returns the x positions of the timeline's ends.
    pub(crate) fn ends(&self) -> (f64, f64) {
        let scale = self.scale.get();
        (scale.left, scale.left + scale.width)
    }

    /// Updates the marker and readouts to the session's cursor.
    pub(crate) fn update(&self, session: &Session) {
        let (number, unit) = format_time_parts(session.now_us());
        let mut cached = self.dom_cache.borrow_mut();
        let transform = format!("translate({} 0)", format_length(self.scale.get().x(session.now_us())));
        if let Some(marker) = self.marker.cast::<Element>().filter(|_| cached.marker != transform) {
            if marker.set_attribute("transform", &transform).is_err() {
                web_sys::console::warn_1(&"failed to position the playhead".into());
            }
            cached.marker = transform;
        }
        set_text(&self.time_value, number, &mut cached.time_value);
        set_text(&self.time_unit, unit.to_owned(), &mut cached.time_unit);
        set_text(&self.step, format_thousands(session.step()), &mut cached.step);
        set_text(&self.total_steps, format_thousands(session.len()), &mut cached.total_steps);
    }

    /// Clears the cache after a render, which may have replaced the elements.
    pub(crate) fn invalidate(&self) {
        *self.dom_cache.borrow_mut() = DomCache::default();
    }
}

fn set_text(target: &NodeRef, text: String, cached: &mut String) {
    if let Some(element) = target.cast::<Element>().filter(|_| *cached != text) {
        // Replacing the text node would make the browser re-evaluate every `:has()` selector on its ancestors.
        match element.first_child() {
            Some(child) => child.set_node_value(Some(&text)),
            None => {
                // A browser's translation would replace the text node. Setting a valid attribute cannot fail.
                let _ = element.set_attribute("translate", "no");
                element.set_text_content(Some(&text));
            }
        }
        *cached = text;
    }
}
