//! A session shared between the lab page, which mutates it, and the panels, which read it.

use std::cell::{Ref, RefCell};
use std::rc::Rc;

use faultscope_framework::run::session::Session;

/// A shared session and a revision counter. Handles are equal if both match, so panels re-render only after a
/// change.
#[derive(Clone)]
pub struct SessionHandle {
    session: Rc<RefCell<Session>>,
    revision: u64,
}

impl PartialEq for SessionHandle {
    fn eq(&self, other: &Self) -> bool {
        self.revision == other.revision && Rc::ptr_eq(&self.session, &other.session)
    }
}

impl SessionHandle {
    /// Creates the first handle to a session.
    pub fn new(session: Session) -> Self {
        Self { session: Rc::new(RefCell::new(session)), revision: 0 }
    }

    /// Borrows the session.
    pub fn read(&self) -> Ref<'_, Session> {
        self.session.borrow()
    }

    /// Mutates the session. Panels do not re-render until `mark_changed` is called.
    pub fn write<R>(&self, mutate: impl FnOnce(&mut Session) -> R) -> R {
        mutate(&mut self.session.borrow_mut())
    }

    /// Bumps the revision so that panels re-render.
    pub(crate) fn mark_changed(&mut self) {
        self.revision += 1;
    }
}
