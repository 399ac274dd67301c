//! Cross-view highlighting. Hovering a lesson term or legend entry dims everything else in both diagrams and
//! the log.

use std::rc::Rc;

use faultscope_core::NodeId;
use faultscope_framework::lab::Lab;
use faultscope_framework::lab::appearance::LegendSymbol;
use faultscope_framework::run::session::Session;
use faultscope_scene::{HitTarget, Scene};

/// The item to highlight.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Highlight {
    #[default]
    Nothing,
    Node(NodeId),
    /// All messages with this colour index.
    MessageKind(u8),
    /// All nodes that show this legend symbol.
    Symbol(LegendSymbol),
}

/// A [`Highlight`] resolved against the run at its cursor.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct ResolvedHighlight {
    /// The opacity of everything that is not highlighted.
    dimmed_opacity: f32,
    /// The highlighted nodes, or `None` for all.
    nodes: Option<Rc<[NodeId]>>,
    /// The colour index of the highlighted messages, or `None` for all.
    kind: Option<u8>,
}

impl ResolvedHighlight {
    /// Resolves a highlight at the session's cursor.
    pub(crate) fn resolve(highlight: Highlight, session: &Session) -> Self {
        let nodes = match highlight {
            Highlight::Nothing | Highlight::MessageKind(_) => None,
            Highlight::Node(node) => Some(Rc::from([node])),
            Highlight::Symbol(symbol) => {
                let lang = faultscope_framework::lab::i18n::Lang::En;
                let has_symbol = |node: &&faultscope_sim::Node| {
                    symbol.appears_in(&session.variant().appearance(session.world(), node, lang))
                };
                Some(session.world().nodes().filter(has_symbol).map(|node| node.id).collect())
            }
        };
        Self {
            dimmed_opacity: 0.2,
            nodes,
            kind: if let Highlight::MessageKind(kind) = highlight { Some(kind) } else { None },
        }
    }

    /// Creates a lesson's spotlight, which dims other nodes only mildly so that they stay readable.
    pub(crate) fn spotlight(nodes: &[NodeId]) -> Self {
        Self { dimmed_opacity: 0.45, nodes: (!nodes.is_empty()).then(|| Rc::from(nodes)), kind: None }
    }

    /// Returns whether a node is highlighted.
    pub(crate) fn has_node(&self, node: NodeId) -> bool {
        self.nodes.as_ref().is_none_or(|nodes| nodes.contains(&node))
    }

    /// Returns whether a message has the highlighted colour and at least one highlighted endpoint.
    pub(crate) fn has_message(&self, from: NodeId, to: NodeId, color: u8) -> bool {
        self.kind.is_none_or(|kind| kind == color) && (self.has_node(from) || self.has_node(to))
    }

    /// Returns whether a log line is highlighted.
    pub(crate) fn has_line(&self, node: Option<NodeId>, color: Option<u8>) -> bool {
        self.kind.is_none_or(|kind| Some(kind) == color) && node.is_none_or(|node| self.has_node(node))
    }

    /// Dims everything else in `scene`. `message` maps a message id to its sender, receiver and name.
    pub(crate) fn apply(
        &self,
        scene: &mut Scene,
        lab: &Lab,
        message: impl Fn(u64) -> Option<(NodeId, NodeId, &'static str)>,
    ) {
        if self.nodes.is_none() && self.kind.is_none() {
            return;
        }
        scene.dim(self.dimmed_opacity, |subject| match subject {
            HitTarget::Node(code) | HitTarget::Part { node: code, .. } => {
                NodeId::from_code(code).is_none_or(|node| self.has_node(node))
            }
            HitTarget::Message(id) => message(id).is_none_or(|(from, to, name)| {
                self.has_message(from, to, lab.message_kind(name).map_or(0, |kind| kind.ink))
            }),
            HitTarget::Link(..) => false,
            _ => true,
        });
    }
}
