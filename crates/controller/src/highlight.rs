//! Cross-view highlighting of the nodes or messages that a lesson or legend entry refers to. They are outlined
//! in the diagram and marked in the log; the space-time diagram fades all other lines.

use std::rc::Rc;

use faultscope_core::NodeId;
use faultscope_framework::render::diagram;
use faultscope_framework::run::session::Session;
use faultscope_lab::Lab;
use faultscope_lab::appearance::LegendSymbol;
use faultscope_lab::i18n::Lang;
use faultscope_scene::{HitTarget, Scene};

/// The opacity of the lines in the space-time diagram that are not highlighted.
const DIMMED_OPACITY: f32 = 0.2;

/// The item to highlight.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Highlight {
    /// No item.
    #[default]
    Nothing,
    /// One node.
    Node(NodeId),
    /// All messages with this colour index.
    MessageKind(u8),
    /// All nodes that show this legend symbol.
    Symbol(LegendSymbol),
}

/// A [`Highlight`] resolved against the run at its cursor.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct ResolvedHighlight {
    /// The highlighted nodes, or `None` for all.
    nodes: Option<Rc<[NodeId]>>,
    /// The colour index of the highlighted messages, or `None` for all.
    kind: Option<u8>,
    /// The targets of an exercise's moves, which only the diagram marks.
    targets: Vec<HitTarget>,
}

impl ResolvedHighlight {
    /// Resolves a highlight at the session's cursor.
    pub fn resolve(highlight: Highlight, session: &Session) -> Self {
        let nodes = match highlight {
            Highlight::Nothing | Highlight::MessageKind(_) => None,
            Highlight::Node(node) => Some(Rc::from([node])),
            Highlight::Symbol(symbol) => nodes_with_symbol(symbol, session),
        };
        let kind = match highlight {
            Highlight::MessageKind(kind) => Some(kind),
            _ => None,
        };
        Self { nodes, kind, targets: Vec::new() }
    }

    /// Highlights the nodes that a lesson step is about, and the `targets` of its moves.
    pub fn of_step(nodes: &[NodeId], targets: &[HitTarget]) -> Self {
        Self { nodes: (!nodes.is_empty()).then(|| Rc::from(nodes)), kind: None, targets: targets.to_vec() }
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
    pub fn has_line(&self, node: Option<NodeId>, color: Option<u8>) -> bool {
        self.kind.is_none_or(|kind| Some(kind) == color) && node.is_none_or(|node| self.has_node(node))
    }

    /// Outlines the highlighted nodes or messages in the diagram of `session`.
    pub fn outline(&self, scene: &mut Scene, session: &Session) {
        for node in self.nodes.as_deref().unwrap_or_default() {
            let node = HitTarget::Node(node.code());
            if !self.targets.contains(&node) {
                diagram::outline(scene, node);
            }
        }
        if let Some(color) = self.kind {
            for message in session.world().messages_in_flight() {
                let kind = session.lab().message_kind(message.body.name());
                if kind.is_some_and(|kind| kind.color_index == color) {
                    diagram::outline(scene, HitTarget::Message(message.id));
                }
            }
        }
        for target in &self.targets {
            diagram::outline(scene, *target);
        }
    }

    /// Fades everything that is not highlighted in a space-time diagram, except for text. `message` maps a
    /// message id to its sender, receiver and name.
    pub fn dim_others(
        &self,
        scene: &mut Scene,
        lab: &Lab,
        message: impl Fn(u64) -> Option<(NodeId, NodeId, &'static str)>,
    ) {
        if self.nodes.is_none() && self.kind.is_none() {
            return;
        }
        scene.dim(DIMMED_OPACITY, |subject| match subject {
            HitTarget::Node(code) | HitTarget::Part { node: code, .. } => {
                NodeId::from_code(code).is_none_or(|node| self.has_node(node))
            }
            HitTarget::Message(id) => message(id).is_none_or(|(from, to, name)| {
                self.has_message(from, to, lab.message_kind(name).map_or(0, |kind| kind.color_index))
            }),
            HitTarget::Link(..) => false,
            _ => true,
        });
    }
}

/// Returns the nodes that show a legend symbol, or `None` if all do, since highlighting every node would convey nothing.
fn nodes_with_symbol(symbol: LegendSymbol, session: &Session) -> Option<Rc<[NodeId]>> {
    let world = session.world();
    let nodes: Rc<[NodeId]> = world
        .nodes()
        .filter(|node| symbol.appears_in(&session.variant().appearance(world, node, Lang::En.into())))
        .map(|node| node.id)
        .collect();
    (nodes.len() < world.nodes().count()).then_some(nodes)
}
