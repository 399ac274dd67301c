//! Symmetry reduction: explores only one of the states that differ by a permutation of interchangeable nodes.
//!
//! A state is hashed under every permutation and identified by the minimum hash. These hashes are computed from
//! JSON: a string that is exactly a node id is permuted, objects are unordered, and an array of only node ids is a
//! set. States with the same minimum are equivalent, barring hash collisions. Any other array that differs only in
//! order enlarges the search but does not make it unsound. States themselves are never permuted, so every path
//! remains a valid run.

use std::any::Any;

use faultscope_core::NodeId;
use serde_json::Value;

use super::bounds::Bounds;
use super::state::State;
use crate::hash::{StableHasher, stable_hash};
use crate::monitor::Property;
use crate::type_erasure::{InterchangeableNodes, SYMMETRY_SUPPORTED};
use crate::world::World;

/// The number of permutations beyond which the reduction costs more than it saves.
const MAX_PERMUTATIONS: usize = 24;

/// Whether a search uses symmetry reduction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Symmetry {
    /// Symmetry reduction is enabled.
    On {
        /// The number of permutations, including the identity.
        permutations: u32,
    },
    /// Symmetry reduction is disabled for the given reason.
    Off(SymmetryOffReason),
}

/// The reason a search does not use symmetry reduction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SymmetryOffReason {
    /// The lab declares no interchangeable nodes.
    Undeclared,
    /// The bounds disable it.
    Disabled,
    /// Links are FIFO.
    FifoLinks,
    /// Partitions, link overrides, slow processors or forced choices distinguish the nodes.
    NodeOverrides,
    /// Clients have workload commands left, which are random and may refer to a node.
    PendingWorkload,
    /// The nodes have different roles or zones.
    DifferentRoles,
    /// There are more than 24 permutations.
    TooManyPermutations,
    /// This property's monitor cannot serialise its state.
    Property(&'static str),
    /// The browser build omits symmetry reduction to save code size.
    Browser,
}

/// All permutations of the interchangeable nodes, starting with the identity.
#[derive(Debug)]
pub(super) struct Permutations {
    /// The interchangeable nodes.
    nodes: Vec<NodeId>,
    /// The image of `nodes` under each permutation.
    images: Vec<Vec<NodeId>>,
    serialize_state: fn(&dyn Any) -> Value,
}

impl Permutations {
    /// Returns the permutations that are valid for a search from `root`.
    pub(super) fn new(
        declared: Option<&InterchangeableNodes>,
        root: &State,
        bounds: &Bounds,
    ) -> Result<Self, SymmetryOffReason> {
        let (world, properties) = (&root.world, root.monitors.iter().map(|monitor| &monitor.property));
        let &InterchangeableNodes { ref groups, serialize_state } =
            declared.ok_or(SymmetryOffReason::Undeclared)?;
        let exists = |id: &NodeId| world.node(*id).is_some();
        let groups = groups.iter().map(|group| group.iter().copied().filter(exists).collect::<Vec<_>>());
        let groups: Vec<Vec<NodeId>> = groups.filter(|group| group.len() > 1).collect();
        if groups.is_empty() {
            return Err(SymmetryOffReason::Undeclared);
        }
        if !bounds.symmetry {
            return Err(SymmetryOffReason::Disabled);
        }
        if bounds.commands != Some(0) && world.has_workload() {
            return Err(SymmetryOffReason::PendingWorkload);
        }
        check_symmetric(&groups, world, properties)?;
        Ok(Self { images: group_permutations(&groups)?, nodes: groups.concat(), serialize_state })
    }

    pub(super) fn count(&self) -> usize {
        self.images.len()
    }

    /// Hashes a tree under each permutation.
    pub(super) fn hash_row(&self, tree: &PermutableHash) -> Vec<u64> {
        self.images.iter().map(|image| self.hash(tree, image)).collect()
    }

    /// Converts a node's volatile or durable state to a tree.
    pub(super) fn state_tree(&self, state: &dyn Any) -> PermutableHash {
        self.tree(&(self.serialize_state)(state))
    }

    /// Converts JSON to a tree, prehashing subtrees that contain no interchangeable node.
    pub(super) fn tree(&self, value: &Value) -> PermutableHash {
        match value {
            Value::String(text) => self.string_leaf(text),
            Value::Array(items) => {
                let children = items.iter().map(|item| self.tree(item)).collect();
                if items.iter().all(is_node_id) {
                    PermutableHash::bag(children)
                } else {
                    PermutableHash::list(children)
                }
            }
            Value::Object(fields) => {
                let pairs = fields
                    .iter()
                    .map(|(key, value)| PermutableHash::list(vec![self.string_leaf(key), self.tree(value)]));
                PermutableHash::bag(pairs.collect())
            }
            Value::Null => PermutableHash::Hashed(stable_hash(&0_u8)),
            Value::Bool(value) => PermutableHash::Hashed(stable_hash(&(1_u8, value))),
            Value::Number(number) => {
                PermutableHash::Hashed(stable_hash(&(2_u8, number.as_u64(), number.as_i64())))
            }
        }
    }

    /// Returns the leaf for a node id.
    pub(super) fn node_leaf(&self, id: NodeId) -> PermutableHash {
        if self.nodes.contains(&id) {
            PermutableHash::Node(id)
        } else {
            PermutableHash::Hashed(node_id_hash(id))
        }
    }

    fn string_leaf(&self, text: &str) -> PermutableHash {
        match text.parse() {
            Ok(id) => self.node_leaf(id),
            Err(_) => PermutableHash::Hashed(stable_hash(&(3_u8, text))),
        }
    }

    fn hash(&self, tree: &PermutableHash, image: &[NodeId]) -> u64 {
        match tree {
            PermutableHash::Hashed(hash) => *hash,
            PermutableHash::Node(id) => {
                let index = self.nodes.iter().position(|other| other == id);
                node_id_hash(index.map_or(*id, |index| image[index]))
            }
            PermutableHash::List(items) => list_hash(items.iter().map(|item| self.hash(item, image))),
            PermutableHash::Bag(items) => bag_hash(items.iter().map(|item| self.hash(item, image))),
        }
    }
}

/// A partially hashed value in which node ids can still be permuted.
#[derive(Clone, Debug)]
pub(super) enum PermutableHash {
    /// The hash of a subtree that no permutation changes.
    Hashed(u64),
    /// The id of an interchangeable node.
    Node(NodeId),
    /// An ordered sequence.
    List(Vec<Self>),
    /// A multiset.
    Bag(Vec<Self>),
}

impl PermutableHash {
    pub(super) fn list(items: Vec<Self>) -> Self {
        match all_hashed(&items) {
            Some(hashes) => Self::Hashed(list_hash(hashes.into_iter())),
            None => Self::List(items),
        }
    }

    pub(super) fn bag(items: Vec<Self>) -> Self {
        match all_hashed(&items) {
            Some(hashes) => Self::Hashed(bag_hash(hashes.into_iter())),
            None => Self::Bag(items),
        }
    }

    pub(super) fn number(number: u64) -> Self {
        Self::Hashed(stable_hash(&(4_u8, number)))
    }
}

fn all_hashed(items: &[PermutableHash]) -> Option<Vec<u64>> {
    let hash =
        |item: &PermutableHash| if let PermutableHash::Hashed(hash) = item { Some(*hash) } else { None };
    items.iter().map(hash).collect()
}

fn node_id_hash(id: NodeId) -> u64 {
    stable_hash(&(5_u8, id.code()))
}

fn list_hash(items: impl Iterator<Item = u64>) -> u64 {
    let mut hasher = StableHasher::new(6);
    let count = items.map(|item| hasher.write_word(item)).count();
    hasher.write_word(count as u64);
    std::hash::Hasher::finish(&hasher)
}

/// Hashes a multiset by summing. Items are rehashed first so that nested sums do not merge.
fn bag_hash(items: impl Iterator<Item = u64>) -> u64 {
    let (sum, count) = items
        .fold((0_u64, 0_u64), |(sum, count), item| (sum.wrapping_add(stable_hash(&(7_u8, item))), count + 1));
    stable_hash(&(8_u8, sum, count))
}

fn is_node_id(value: &Value) -> bool {
    value.as_str().is_some_and(|text| text.parse::<NodeId>().is_ok())
}

fn check_symmetric<'a>(
    groups: &[Vec<NodeId>],
    world: &World,
    properties: impl Iterator<Item = &'a Property>,
) -> Result<(), SymmetryOffReason> {
    if !SYMMETRY_SUPPORTED {
        return Err(SymmetryOffReason::Browser);
    }
    if world.is_fifo() {
        return Err(SymmetryOffReason::FifoLinks);
    }
    if world.has_node_overrides() {
        return Err(SymmetryOffReason::NodeOverrides);
    }
    let role_and_zone = |id: NodeId| world.node(id).map(|node| (node.role(), node.zone));
    if groups.iter().any(|group| group.iter().any(|&id| role_and_zone(id) != role_and_zone(group[0]))) {
        return Err(SymmetryOffReason::DifferentRoles);
    }
    match properties.into_iter().find(|property| property.symmetry_json().is_none()) {
        Some(property) => Err(SymmetryOffReason::Property(property.id)),
        None => Ok(()),
    }
}

/// Returns the Cartesian product of the groups' permutations, each concatenated in group order.
fn group_permutations(groups: &[Vec<NodeId>]) -> Result<Vec<Vec<NodeId>>, SymmetryOffReason> {
    let mut images = vec![Vec::new()];
    for group in groups {
        let count = (1..=group.len()).try_fold(images.len(), usize::checked_mul);
        if count.is_none_or(|count| count > MAX_PERMUTATIONS) {
            return Err(SymmetryOffReason::TooManyPermutations);
        }
        let orders = permute(group);
        let extend = |image: &Vec<NodeId>| -> Vec<Vec<NodeId>> {
            orders.iter().map(|order| [image.as_slice(), order].concat()).collect()
        };
        images = images.iter().flat_map(extend).collect();
    }
    Ok(images)
}

/// Returns all permutations of `nodes`, starting with the given order.
fn permute(nodes: &[NodeId]) -> Vec<Vec<NodeId>> {
    if nodes.is_empty() {
        return vec![Vec::new()];
    }
    let starting_with = |index: usize| {
        let rest: Vec<NodeId> = [&nodes[..index], &nodes[index + 1..]].concat();
        permute(&rest).into_iter().map(move |order| [&[nodes[index]], order.as_slice()].concat())
    };
    (0..nodes.len()).flat_map(starting_with).collect()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use serde_json::json;

    use super::*;

    fn servers(count: u16) -> Vec<NodeId> {
        (1..=count).map(NodeId::server).collect()
    }

    fn permutations(groups: &[Vec<NodeId>]) -> Permutations {
        let images = group_permutations(groups).unwrap();
        Permutations {
            images,
            nodes: groups.concat(),
            serialize_state: |_| unreachable!("these tests hash only JSON"),
        }
    }

    fn hashes(value: &Value) -> Vec<u64> {
        let permutations = permutations(&[servers(3)]);
        permutations.hash_row(&permutations.tree(value))
    }

    #[test]
    fn enumerates_permutations_starting_with_identity() {
        let groups = [servers(3), vec![NodeId::client(1), NodeId::client(2)]];
        let images = group_permutations(&groups).unwrap();
        assert_eq!(images[0], groups.concat());
        assert_eq!(images.iter().collect::<BTreeSet<_>>().len(), 12);
        assert_eq!(group_permutations(&[servers(4)]).unwrap().len(), 24);
        assert_eq!(group_permutations(&[servers(5)]), Err(SymmetryOffReason::TooManyPermutations));
        assert_eq!(
            group_permutations(&[servers(4), servers(2)]),
            Err(SymmetryOffReason::TooManyPermutations)
        );
    }

    #[test]
    fn permuted_values_have_the_same_hash_set() {
        let (one, other) = (json!({"n1": 1, "n2": ["n3", 2]}), json!({"n3": 1, "n1": ["n2", 2]}));
        let sorted = |row: Vec<u64>| row.into_iter().collect::<BTreeSet<u64>>();
        assert_ne!(hashes(&one)[0], hashes(&other)[0]);
        assert_eq!(sorted(hashes(&one)), sorted(hashes(&other)));
        for inequivalent in [
            json!({"n1": 1, "n2": ["n1", 2]}),
            json!({"n1": 1, "n2": ["n2", 2]}),
            json!({"n1": 2, "n2": ["n3", 1]}),
            json!({"n1": 1, "n2": [2, "n3"]}),
            json!({"n1": 1, "n2": ["c1", 2]}),
            json!({"n1": 1, "n2": ["n31", 2]}),
        ] {
            assert!(sorted(hashes(&one)).is_disjoint(&sorted(hashes(&inequivalent))), "{inequivalent}");
        }
    }

    #[test]
    fn only_node_arrays_are_unordered() {
        assert_eq!(hashes(&json!(["n1", "c1"])), hashes(&json!(["c1", "n1"])));
        assert_ne!(hashes(&json!(["n1", 1])), hashes(&json!([1, "n1"])));
        assert_ne!(hashes(&json!(["n1"])), hashes(&json!(["n1", "n1"])));
        assert_ne!(hashes(&json!([])), hashes(&json!({"a": 1})));
    }

    #[test]
    fn distinct_scalars_hash_differently() {
        let values =
            [json!(null), json!(0), json!(1), json!(-1), json!(u64::MAX), json!(true), json!("1"), json!([])];
        let hashes: BTreeSet<u64> = values.iter().map(|value| hashes(value)[0]).collect();
        assert_eq!(hashes.len(), values.len());
    }
}
