//! The choice of the two events that are compared.

use faultscope_lab::diagram::Diagram;
use faultscope_protocol::clocks::logical::Comparison;

use super::history::Entry;
use super::layout::{Layout, Placed};
use crate::strings::{property, setting};

/// Starts a selection that continues with the ids of the selected event and, optionally, the compared one.
pub(super) const EVENTS: u32 = 0;

#[derive(Clone, Copy)]
pub(super) struct Focus<'a> {
    pub(super) selected: Placed<'a>,
    pub(super) compared: Option<Placed<'a>>,
}

impl<'a> Focus<'a> {
    /// Returns the first that is in view of the user's choice, that of the settings, a violation and an example.
    pub(super) fn choose(diagram: &Diagram<'_>, layout: &Layout<'a>) -> Option<Self> {
        let find = |id| layout.events().find(|(entry, _)| entry.id == id);
        let pair =
            |id, other| Some(Self { selected: find(id)?, compared: find(other).filter(|_| other != id) });
        let chosen = match *diagram.selection() {
            [EVENTS, id] => pair(id, id),
            [EVENTS, id, other] => pair(id, other),
            _ => None,
        };
        let violation = |selected: Placed<'a>| {
            let compared = layout
                .events()
                .rfind(|other| other.1 < selected.1 && is_violation(diagram, other.0, selected.0));
            compared.map(|_| Self { selected, compared })
        };
        let settings = diagram.settings();
        chosen
            .or_else(|| pair(settings.read(setting::SELECTED), settings.read(setting::COMPARED)))
            .or_else(|| layout.events().rev().find_map(violation))
            .or_else(|| Self::example(layout).filter(|_| settings.read(setting::AUTOMATIC)))
    }

    /// Selects an event near the middle, and keeps it for several events so that there is time to read.
    fn example(layout: &Layout<'a>) -> Option<Self> {
        let middle = layout.entries.get(layout.entries.len() / 2)?.0.id;
        let selected = layout.events().min_by_key(|(entry, _)| entry.id.abs_diff(middle / 6 * 6 + 2))?;
        let others = layout.events().filter(|(entry, _)| entry.id != selected.0.id);
        let compared = others.min_by_key(|(entry, _)| {
            (!entry.is_concurrent_with(selected.0), entry.id.abs_diff(selected.0.id))
        });
        Some(Self { selected, compared })
    }
}

/// Returns whether two events, in either order, contradict a property that the run has violated.
pub(super) fn is_violation(diagram: &Diagram<'_>, one: &Entry, other: &Entry) -> bool {
    [(one, other), (other, one)].into_iter().any(|(first, second)| {
        let is_smaller = first.event.timestamp.compare(&second.event.timestamp) == Comparison::Before;
        let property = if is_smaller { property::STRONG_CLOCK_CONDITION } else { property::CLOCK_CONDITION };
        is_smaller != first.happened_before(second) && diagram.is_violated(property)
    })
}
