//! Sets that tag each add: the observed-remove set and the two-phase set.

use faultscope_core::Shaped;
use serde::Serialize;

use super::operation::Item;
use super::params::{DataType, Params, Rule};
use super::version::Tag;

/// One add of an item.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
pub struct Element {
    /// The added item.
    pub item: Item,
    /// The tag of the add.
    pub tag: Tag,
    /// Whether the element is a tombstone.
    pub is_removed: bool,
}

/// A set of tagged items, each of which is present while it has an element that is not a tombstone.
///
/// Only a replica's latest add of an item is kept, which bounds the size. The earlier ones cannot matter, because any
/// remove that observes the latest add also follows them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Shaped)]
pub struct TaggedSet {
    /// The elements, ordered by item and replica.
    pub elements: Vec<Element>,
}

impl TaggedSet {
    /// Returns the tags of `item` that have not been removed.
    pub fn live_tags(&self, item: Item) -> impl Iterator<Item = Tag> {
        self.elements
            .iter()
            .filter(move |element| element.item == item && !element.is_removed)
            .map(|element| element.tag)
    }

    /// Merges one element. A later add replaces an earlier one, and a tombstone replaces its own add.
    pub(super) fn insert(&mut self, new: Element, params: &Params) {
        let is_removed_for_ever = params.data_type == DataType::TwoPhaseSet
            && self
                .elements
                .iter()
                .chain([&new])
                .any(|element| element.item == new.item && element.is_removed);
        let key = |element: &Element| (element.item, element.tag.replica);
        match self.elements.binary_search_by_key(&key(&new), key) {
            Ok(index) => self.elements[index] = self.elements[index].max(new),
            Err(index) => self.elements.insert(index, new),
        }
        if is_removed_for_ever {
            self.elements.iter_mut().for_each(|element| element.is_removed |= element.item == new.item);
        }
    }

    pub(super) fn remove(&mut self, item: Item, tags: &[Tag], params: &Params) {
        for element in &mut self.elements {
            element.is_removed |= element.item == item && tags.contains(&element.tag);
        }
        if params.data_type.is_operation_based() || !params.is_enabled(Rule::Tombstones) {
            self.elements.retain(|element| !element.is_removed);
        }
    }
}
