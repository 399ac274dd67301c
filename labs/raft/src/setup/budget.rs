//! Divides a search into slices, between which the page handles input. Each poll of its future runs one slice.

use std::cell::Cell;
use std::future::poll_fn;
use std::rc::Rc;
use std::task::Poll;

/// The work of one slice, in elections tried.
const SLICE_ELECTIONS: usize = 3_000;

/// The work that the current slice has done, in elections tried. Clones share it.
#[derive(Clone, Default)]
pub(super) struct Budget(Rc<Cell<usize>>);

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
