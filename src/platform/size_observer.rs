//! Watches the sizes of elements, and the device pixel ratio, which together decide the size of a canvas.

use std::cell::RefCell;
use std::rc::{Rc, Weak};

use gloo::events::EventListener;
use js_sys::{Array, JSON};
use wasm_bindgen::prelude::*;
use web_sys::{Element, ResizeObserver};

/// A `ResizeObserver` and its callback. It disconnects on drop.
pub(crate) struct SizeObserver {
    observer: ResizeObserver,
    _callback: Closure<dyn FnMut(Array)>,
    _ratio: PixelRatioObserver,
}

impl SizeObserver {
    /// Calls `on_resize` whenever one of the elements changes size, in CSS pixels or in the screen's. Returns `None` if
    /// the browser cannot.
    pub(crate) fn new(elements: &[Option<Element>], on_resize: impl Fn() + 'static) -> Option<Self> {
        let on_resize = Rc::new(on_resize);
        let ratio = PixelRatioObserver::new(on_resize.clone());
        let callback = Closure::<dyn FnMut(Array)>::new(move |_| on_resize());
        let observer = ResizeObserver::new(callback.as_ref().unchecked_ref()).ok()?;
        elements.iter().flatten().for_each(|element| observer.observe(element));
        Some(Self { observer, _callback: callback, _ratio: ratio })
    }
}

impl Drop for SizeObserver {
    fn drop(&mut self) {
        self.observer.disconnect();
    }
}

/// A listener to the device pixel ratio, which changes without a resize when a window moves to another monitor. It
/// stops on drop.
pub(crate) struct PixelRatioObserver {
    _listener: Rc<RefCell<Option<EventListener>>>,
}

impl PixelRatioObserver {
    /// Calls `on_change` after each change.
    pub(crate) fn new(on_change: Rc<dyn Fn()>) -> Self {
        let listener = Rc::default();
        listen_once(Rc::downgrade(&listener), on_change);
        Self { _listener: listener }
    }
}

/// Puts a listener for the next change into `slot`. A media query matches only one ratio, so each change needs a new one.
fn listen_once(slot: Weak<RefCell<Option<EventListener>>>, on_change: Rc<dyn Fn()>) -> Option<()> {
    let window = web_sys::window()?;
    // Rust's formatting of floats would add to the download.
    let ratio = JSON::stringify(&window.device_pixel_ratio().into()).ok()?.as_string()?;
    let query = window.match_media(&format!("(resolution: {ratio}dppx)")).ok()??;
    slot.upgrade()?.replace(Some(EventListener::once(&query, "change", move |_| {
        listen_once(slot, on_change.clone());
        on_change();
    })));
    Some(())
}
