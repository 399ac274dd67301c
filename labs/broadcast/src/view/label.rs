//! The labels and colours of messages, which are the same everywhere in the diagram.

use faultscope_lab::prelude::*;
use faultscope_protocol::broadcast::{BroadcastId, Dependency, Stamp};

use crate::query::process_index;
use crate::strings;

pub(super) fn tint(id: BroadcastId) -> Tint {
    Tint::owner(process_index(id.sender))
}

pub(super) fn chip(id: BroadcastId, wording: Wording<'_>) -> Chip {
    Chip::new(wording.value(&strings::message_name(&id)), tint(id))
}

/// Gives a chip the first of `labels` that fits a bubble `width` pixels wide, if any. It remains the same datum in
/// playback.
pub(super) fn relabeled(chip: Chip, labels: &[String], width: f64) -> Chip {
    let fitting = labels.iter().find(|label| font::CAPTION.bold().width_of(label) + 16.0 <= width);
    let Some(label) = fitting.cloned() else { return chip };
    Chip { label, ..chip }.with_datum(chip.label)
}

pub(super) fn stamp(stamp: &Stamp, wording: Wording<'_>) -> Option<String> {
    Some(match stamp {
        Stamp::None => return None,
        Stamp::Vector(vector) => format!("{vector:?}"),
        Stamp::Position(number) => format!("seq={number}"),
        Stamp::Proposed(proposed) => wording.value(&strings::priority_pair(proposed)) + "?",
        Stamp::Agreed(agreed) => wording.value(&strings::priority_pair(agreed)),
    })
}

pub(super) fn dependency(dependency: Dependency, wording: Wording<'_>) -> String {
    match dependency {
        Dependency::Message(id) => wording.value(&strings::message_name(&id)),
        Dependency::Position(number) => format!("seq={number}"),
        Dependency::Number => strings::VIEW_OWN_NUMBER.get(wording.lang).to_owned(),
        Dependency::Majority => strings::VIEW_MAJORITY.get(wording.lang).to_owned(),
    }
}
