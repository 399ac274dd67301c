//! How a run is looked at. A perspective never changes the run.

use faultscope_core::NodeId;
use faultscope_lab::Variant;

use crate::run::view::View;

/// The fact that gives the [code](NodeId::code) of the observer.
const SEEN_BY: &str = "seenby";

/// Which drawing of a run is shown, and how much of the run. The default is the lab's usual drawing, with everything.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Perspective {
    /// The id of one of the variant's [views](Variant::views).
    pub view: Option<&'static str>,
    /// The *observer*: the node whose knowledge is all that is shown.
    pub seen_by: Option<NodeId>,
}

impl Perspective {
    /// Takes the perspective out of a link's facts. `nodes` are those that can be the observer.
    pub fn take_from(
        facts: &mut View,
        variant: &dyn Variant,
        mut nodes: impl Iterator<Item = NodeId>,
    ) -> Self {
        let view = variant.views().iter().map(|view| view.id).find(|id| facts.remove(id).is_some());
        let seen_by = facts.remove(SEEN_BY).and_then(|code| nodes.find(|id| code == [u64::from(id.code())]));
        Self { view, seen_by }
    }

    /// Adds the perspective to a link's facts.
    pub fn add_to(self, facts: &mut View) {
        if let Some(id) = self.view {
            facts.add(id, &[]);
        }
        if let Some(node) = self.seen_by {
            facts.add(SEEN_BY, &[node.code().into()]);
        }
    }
}
