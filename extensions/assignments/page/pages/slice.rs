//! Divides long work into slices, between which the page handles input.

use js_sys::Date;

const SLICE_MS: f64 = 40.0;
/// Browsers run the timers of a hidden tab only once a second.
const HIDDEN_SLICE_MS: f64 = 900.0;

/// Calls `step` until it returns `false` or the slice ends. Returns whether work may remain.
pub(super) fn run(step: &mut dyn FnMut() -> bool) -> bool {
    let end_ms = Date::now() + if gloo::utils::document().hidden() { HIDDEN_SLICE_MS } else { SLICE_MS };
    while step() {
        if Date::now() >= end_ms {
            return true;
        }
    }
    false
}
