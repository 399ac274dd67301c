//! Replicated text, with three ways to place an insertion: after a character, at a position or at an index.

use faultscope_core::Shaped;
use serde::Serialize;

use super::operation::{Operation, Refusal};
use super::params::{DataType, MAX_TEXT_LENGTH, Params, Rule};
use super::version::{Tag, Timestamp, VersionVector};

/// The denominator of a [`Character::position`]. After 31 halvings of one gap, positions are equal.
pub const POSITION_SCALE: u32 = 1 << 31;

/// An inserted character.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
pub struct Character {
    /// The character itself.
    pub value: char,
    /// The time and tag of its insertion.
    pub timestamp: Timestamp,
    /// Under [`DataType::TextByHalving`], its position in `0..POSITION_SCALE`.
    pub position: Option<u32>,
    /// The deletion that made it a tombstone. Only [`DataType::Text`] has tombstones.
    pub deleted_by: Option<Tag>,
}

/// A sequence of characters.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Shaped)]
pub struct Text {
    /// The characters and tombstones, in reading order.
    pub characters: Vec<Character>,
}

impl Text {
    /// Returns the characters that have not been deleted.
    pub fn visible(&self) -> impl Iterator<Item = &Character> {
        self.characters.iter().filter(|character| character.deleted_by.is_none())
    }

    pub(super) fn get(&self, index: u8) -> Result<&Character, Refusal> {
        self.visible().nth(index.into()).ok_or(Refusal::NotFound)
    }

    /// Returns the character before the gap at `index`, and the position in the middle of the gap.
    pub(super) fn gap(&self, index: u8) -> Result<(Option<Tag>, u32), Refusal> {
        if self.visible().count() >= MAX_TEXT_LENGTH {
            return Err(Refusal::TextFull);
        }
        let left = index.checked_sub(1).map(|index| self.get(index)).transpose()?;
        let low = left.and_then(|left| left.position).unwrap_or(0);
        let high =
            self.visible().nth(index.into()).and_then(|right| right.position).unwrap_or(POSITION_SCALE);
        Ok((left.map(|left| left.timestamp.tag), low.midpoint(high)))
    }

    pub(super) fn insert(&mut self, index: u8, value: char, operation: &Operation, params: &Params) {
        let (timestamp, position) = (operation.timestamp(), operation.position);
        let index = match params.data_type {
            DataType::TextByIndex => self.characters.len().min(index.into()),
            DataType::TextByHalving => self
                .characters
                .partition_point(|other| (other.position, other.timestamp.tag) < (position, operation.tag)),
            _ => {
                // The target can also be missing if a rule is disabled or a disk was lost.
                let start = self.find_target(operation).map_or(0, |index| index + 1);
                // Later insertions at the same place come first, each with what was typed after it, which is later still.
                let following = self.characters.iter().skip(start);
                start + following.take_while(|other| params.is_later(other.timestamp, timestamp)).count()
            }
        };
        self.characters.insert(index, Character { value, timestamp, position, deleted_by: None });
    }

    pub(super) fn delete(&mut self, index: u8, operation: &Operation, params: &Params) {
        for (place, character) in self.characters.iter_mut().enumerate() {
            let is_target = match params.data_type {
                DataType::TextByIndex => place == usize::from(index),
                _ => operation.targets.contains(&character.timestamp.tag),
            };
            if is_target {
                character.deleted_by = character.deleted_by.max(Some(operation.tag));
            }
        }
        if params.data_type != DataType::Text || !params.is_enabled(Rule::Tombstones) {
            self.characters.retain(|character| character.deleted_by.is_none());
        }
    }

    /// Drops the tombstones that no longer matter, given updates that happened before every operation still to come.
    ///
    /// No insertion will name a tombstone whose deletion is stable. One may still stop in front of it, so the next
    /// character must be stable too, and thus old enough to stop that insertion instead.
    pub(super) fn collect_tombstones(&mut self, stable: VersionVector) {
        for index in (0..self.characters.len()).rev() {
            if self.characters[index].deleted_by.is_some_and(|tag| stable.contains(tag))
                && self.characters.get(index + 1).is_none_or(|next| stable.contains(next.timestamp.tag))
            {
                self.characters.remove(index);
            }
        }
    }

    fn find_target(&self, operation: &Operation) -> Option<usize> {
        self.characters.iter().position(|character| operation.targets.contains(&character.timestamp.tag))
    }
}
