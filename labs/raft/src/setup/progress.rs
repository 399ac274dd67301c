//! Holds the search for a case's verdict, which runs in [slices](super::budget) so that the page stays responsive.

use std::pin::Pin;
use std::rc::Rc;
use std::task::{Context, Poll, Waker};

use faultscope_lab::Lab;

use super::case::Case;
use super::verdict::Verdict;

/// The search for a case's verdict.
pub(super) enum Progress {
    Searching(Pin<Box<dyn Future<Output = Verdict>>>),
    Done(Rc<Verdict>),
}

impl Progress {
    /// Runs the first slice, which decides most cases.
    pub(super) fn start(lab: &'static Lab, case: &Case) -> Self {
        let initial = case.contradictions.as_ref().map_or(&case.initial, |found| &found.rest);
        let mut progress = Self::Searching(Box::pin(Verdict::new(lab, initial.clone())));
        progress.resume();
        progress
    }

    pub(super) fn resume(&mut self) {
        if let Self::Searching(search) = self
            && let Poll::Ready(verdict) = search.as_mut().poll(&mut Context::from_waker(Waker::noop()))
        {
            *self = Self::Done(Rc::new(verdict));
        }
    }

    /// Returns the term that the servers of `case` must have reached, although it was not typed.
    pub(super) fn further_term(&self, case: &Case) -> Option<u64> {
        if case.contradictions.is_some() { None } else { self.verdict()?.further_term }
    }

    pub(super) fn verdict(&self) -> Option<&Rc<Verdict>> {
        match self {
            Self::Searching(_) => None,
            Self::Done(verdict) => Some(verdict),
        }
    }
}
