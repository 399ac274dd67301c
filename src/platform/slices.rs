//! Divides long work into slices, between which the page handles input.
//!
//! Such work is either a function that does one small step, or an `async` function that calls `yield_now` between its
//! steps. Neither can tell where a slice ends, so its result does not depend on that. Natively, `block_on` runs the
//! same `async` function at once.

use std::cell::Cell;
use std::pin::Pin;
use std::rc::Rc;
use std::task::{Context, Poll, Waker};

use js_sys::Date;
use wasm_bindgen_futures::spawn_local;

use super::host;

/// The time after which a slice starts no further step, in milliseconds. It leaves most of a frame for the last step and
/// for rendering.
const SLICE_MS: f64 = 6.0;

/// Calls `step` until it returns `false` or the slice ends. Returns whether work may remain.
pub(crate) fn run_one(step: &mut dyn FnMut() -> bool) -> bool {
    let end_ms = Date::now() + SLICE_MS;
    while step() {
        if Date::now() >= end_ms {
            return true;
        }
    }
    false
}

/// Calls `next_slice` once the browser has handled its pending events.
pub(crate) fn schedule(next_slice: impl FnOnce() + 'static) {
    spawn_local(async move {
        host::next_task().await;
        next_slice();
    });
}

/// The connection between work and whatever may cancel it.
#[derive(Clone, Default)]
pub(crate) struct Job {
    is_cancelled: Rc<Cell<bool>>,
}

impl Job {
    /// Ends the work before its next slice.
    pub(crate) fn cancel(&self) {
        self.is_cancelled.set(true);
    }

    pub(crate) fn is_cancelled(&self) -> bool {
        self.is_cancelled.get()
    }

    /// Returns the result of `work`, or `None` if the job is cancelled first. The work must wait for nothing but
    /// `yield_now`. Its first slice runs in the current task.
    pub(crate) async fn run<T>(&self, mut work: Pin<&mut dyn Future<Output = T>>) -> Option<T> {
        let mut result = None;
        while !self.is_cancelled() {
            let has_more = run_one(&mut || {
                if let Poll::Ready(output) = work.as_mut().poll(&mut Context::from_waker(Waker::noop())) {
                    result = Some(output);
                }
                result.is_none()
            });
            if !has_more {
                break;
            }
            host::next_task().await;
        }
        result
    }
}
