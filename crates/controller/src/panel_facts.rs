//! What the user has chosen within a tab of *Inspect*, such as a filter or a zoom. The link's view has the facts of the open tab.

use faultscope_framework::run::session::Session;
use faultscope_framework::run::view::View;

/// A choice within a tab. It is absent until the user makes it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PanelFact {
    /// The start and end of the space-time diagram's window, in microseconds.
    Window,
    /// The time at which its cut crosses each node's lane, in microseconds.
    Cut,
    /// The index of the event log's kind of event, in its menu.
    LogKind,
    /// The [code](faultscope_core::NodeId::code) of the log's node.
    LogNode,
    /// The log's search text, as [numbers](faultscope_framework::run::view::text_to_numbers).
    LogText,
}

impl PanelFact {
    const ALL: [Self; 5] = [Self::Window, Self::Cut, Self::LogKind, Self::LogNode, Self::LogText];

    const fn name(self) -> &'static str {
        match self {
            Self::Window => "window",
            Self::Cut => "cut",
            Self::LogKind => "kind",
            Self::LogNode => "of",
            Self::LogText => "find",
        }
    }

    /// Returns its numbers in the session's view. They may come from any link, and so be out of range.
    pub fn get(self, session: &Session) -> Option<&[u64]> {
        session.view().get(self.name())
    }
}

/// The choices in every tab.
#[derive(Default)]
pub(crate) struct PanelFacts(Vec<(PanelFact, Vec<u64>)>);

impl PanelFacts {
    pub(crate) fn from_view(view: &View) -> Self {
        let facts = PanelFact::ALL.into_iter();
        Self(facts.filter_map(|fact| Some((fact, view.get(fact.name())?.to_vec()))).collect())
    }

    pub(crate) fn set(&mut self, fact: PanelFact, numbers: Option<Vec<u64>>) {
        self.remove(&[fact]);
        self.0.extend(numbers.map(|numbers| (fact, numbers)));
    }

    pub(crate) fn remove(&mut self, facts: &[PanelFact]) {
        self.0.retain(|(fact, _)| !facts.contains(fact));
    }

    /// Adds those of `facts` that the user has chosen.
    pub(crate) fn add_to(&self, view: &mut View, facts: &[PanelFact]) {
        for (fact, numbers) in self.0.iter().filter(|(fact, _)| facts.contains(fact)) {
            view.add(fact.name(), numbers);
        }
    }
}
