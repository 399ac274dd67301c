//! The property whose causes the user has asked for with *Why?*. A link names it, and a fresh page searches for them again.

use faultscope_framework::run::session::Session;
use faultscope_framework::run::view::View;
use faultscope_sim::hash_text;

const FACT: &str = "why";

/// A request for the causes of a violation. It lapses when the run changes.
#[derive(Clone, Copy, Debug)]
pub struct Explanation {
    property_hash: u64,
    run_hash: u64,
}

impl Explanation {
    pub(crate) fn new(session: &Session, property: &str) -> Self {
        Self { property_hash: property_hash(property), run_hash: run_hash(session) }
    }

    pub(super) fn from_view(session: &Session, view: &View) -> Option<Self> {
        Some(Self { property_hash: *view.get(FACT)?.first()?, run_hash: run_hash(session) })
    }

    pub(super) fn add_to(self, session: &Session, view: &mut View) {
        if self.run_hash == run_hash(session) {
            view.add(FACT, &[self.property_hash]);
        }
    }

    /// Returns whether the session's link asks for the causes of the property with this id.
    pub fn is_linked(session: &Session, property: &str) -> bool {
        session.view().get(FACT) == Some(&[property_hash(property)])
    }
}

/// Returns a number that is short enough for a link, and tells a lab's few properties apart.
fn property_hash(id: &str) -> u64 {
    hash_text(id) % 1_000_000
}

fn run_hash(session: &Session) -> u64 {
    hash_text(&session.spec_without_cursor().to_string())
}
