//! The buttons of an exercise. Each `offer` line is a group of them, such as "Crash a node" with one button for each
//! node.
//!
//! If the solution needs a move that neither a button nor the diagram has, a group is derived for it.

use faultscope_core::NodeId;
use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::{Lang, LocalizedString, describe_action};
use faultscope_sim::{Action, Node, World};

use crate::lesson::goal_parser::targets;
use crate::lesson::model::Offer;

/// The maximum number of buttons that are derived from one action of a solution.
const MAX_DERIVED_BUTTONS: usize = 12;

/// Buttons that share a label. A single button is named by the label.
pub struct ButtonGroup {
    /// The buttons, in the lesson's order.
    pub buttons: Vec<Button>,
    /// Whether the group stands in for an `offer` that the solution needs and the lesson lacks.
    pub is_derived: bool,
    pub(super) label: LocalizedString,
}

/// A move that is offered by name.
pub struct Button {
    /// The action that the button applies.
    pub action: Action,
    /// The node that the move concerns, and in whose menu it appears.
    pub node: Option<NodeId>,
    /// The ids of the nodes and zones that distinguish the button within its group.
    targets: String,
}

impl Button {
    /// Creates a button of the group whose actions are written as `group_sources`. It is named by the nodes in which it
    /// differs from the others: beside `cut.n1.n3`, the button of `cut.n1.n2` is "n2".
    fn new(action: Action, group_sources: &[String]) -> Self {
        let source = action.to_string();
        let is_shared = |index: usize, target: &str| {
            group_sources.iter().all(|other| {
                targets(other).count() == targets(&source).count()
                    && targets(other).nth(index) == Some(target)
            })
        };
        let mut own_targets = Vec::new();
        for (index, target) in targets(&source).enumerate() {
            if !is_shared(index, target) {
                own_targets.push(target);
            }
        }
        let node = own_targets.first().and_then(|target| target.parse().ok()).or_else(|| action.node());
        let is_directed = action.node().is_none() && !matches!(action, Action::Partition { .. });
        let separator = if is_directed { " → " } else { ", " };
        Self { action, node, targets: own_targets.join(separator) }
    }

    /// Returns the names of the nodes that distinguish the button within its group. Empty for a single button.
    pub fn name(&self, session: &Session, lang: Lang) -> String {
        session.with_node_names(&self.targets, lang)
    }
}

impl ButtonGroup {
    pub(super) fn offered(offer: &Offer, bindings: &[(String, NodeId)]) -> Self {
        let actions = offer.actions.iter().filter_map(|action| action.resolve(bindings).ok()).collect();
        Self::new(offer.label.clone(), actions, false)
    }

    /// Offers `action` at every node like its own, so that the learner still has to choose.
    pub(super) fn derived(action: &Action, session: &Session) -> Self {
        let label = LocalizedString::from_fn(&|lang| derived_label(action, session, lang));
        Self::new(label, at_similar_nodes(action, session.world()), true)
    }

    fn new(label: LocalizedString, actions: Vec<Action>, is_derived: bool) -> Self {
        let sources: Vec<String> = actions.iter().map(ToString::to_string).collect();
        let buttons = actions.into_iter().map(|action| Button::new(action, &sources)).collect();
        Self { buttons, label, is_derived }
    }
}

/// Returns `action` at its own node and at others with the same role, in the order of their ids.
fn at_similar_nodes(action: &Action, world: &World) -> Vec<Action> {
    let Some(own) = action.node().and_then(|id| world.node(id)) else { return vec![action.clone()] };
    let is_similar = |node: &&Node| {
        node.id != own.id && node.id.is_client() == own.id.is_client() && node.role() == own.role()
    };
    let mut ids: Vec<NodeId> =
        world.nodes().filter(is_similar).map(|node| node.id).take(MAX_DERIVED_BUTTONS - 1).collect();
    let own_index = ids.partition_point(|id| *id < own.id);
    ids.insert(own_index, own.id);
    let source = action.to_string();
    let at_node = |id: &NodeId| source.replacen(&own.id.to_string(), &id.to_string(), 1);
    ids.iter().filter_map(|id| Action::parse(&at_node(id)).ok()).collect()
}

/// Returns the label of an action for which the lesson has no `offer`.
fn derived_label(action: &Action, session: &Session, lang: Lang) -> String {
    let wording = session.wording(lang);
    let Action::Command { tokens, .. } = action else { return describe_action(action, wording) };
    let name = tokens.first().map_or("", String::as_str);
    let schema = session.variant().commands().iter().find(|schema| schema.name == name);
    let title = schema.map_or(name, |schema| schema.title.get(lang));
    let arguments = tokens.iter().skip(1).map(String::as_str);
    let words: Vec<_> = std::iter::once(title).chain(arguments).map(|word| wording.value(&word)).collect();
    words.join(" ")
}
