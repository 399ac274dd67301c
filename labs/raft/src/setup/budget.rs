//! Divides a search into slices, between which the page handles input.
//!
//! The search is `async` only so that it can pause in the middle of its recursion. There is no executor and no I/O: the
//! setup polls the future by hand, and each poll runs one slice.

use std::cell::Cell;
use std::future::poll_fn;
use std::task::Poll;

/// The work of one slice, in elections tried.
const SLICE_ELECTIONS: usize = 3_000;

/// The work that the current slice has done, in elections tried.
#[derive(Default)]
pub(super) struct Budget(Cell<usize>);

impl Budget {
    /// Counts work, and ends the slice if it is full.
    pub(super) async fn spend(&self, elections: usize) {
        self.0.set(self.0.get() + elections);
        if self.0.get() >= SLICE_ELECTIONS {
            // The first poll resets the count and ends the slice. The next one finds 0, and continues.
            poll_fn(|_| if self.0.take() == 0 { Poll::Ready(()) } else { Poll::Pending }).await;
        }
    }
}
