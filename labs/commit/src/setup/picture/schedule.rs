//! Gives each event and each crash point a position along time.
//!
//! Positions are not to scale. The events are taken in order, and each is put just far enough behind those that it must follow
//! or could overlap. A crash point goes after its event, and pushes the victim's later events back to leave room for its band.

use super::{CRASH_RADIUS, PITCH, RECORD_SIZE};
use crate::setup::round::{Event, EventKind, Round};

/// The least distance along which a message travels.
const FLIGHT: f64 = 14.0;

/// The positions along time of a round's events and crashes, before scaling.
pub(super) struct Schedule {
    pub(super) events: Vec<f64>,
    pub(super) moments: Vec<f64>,
    pub(super) length: f64,
}

/// Places each event and moment as early as causality and their sizes allow.
pub(super) fn schedule(round: &Round, is_vertical: bool) -> Schedule {
    let crashes_at_start = round.crashes.iter().filter(|crash| crash.after.is_none()).count();
    let mut moments = vec![PITCH / 2.0; crashes_at_start];
    let mut events: Vec<f64> = Vec::new();
    let mut last_moment = moments.first().copied().unwrap_or(0.0);
    for (index, event) in round.events.iter().enumerate() {
        let is_victim = event.node == round.choices.victim.first();
        let mut along = PITCH / 2.0 + if is_victim { last_moment } else { 0.0 };
        for (earlier, &earlier_along) in round.events.iter().zip(&events) {
            if let Some(earliest) = earliest_after(event, earlier, earlier_along, is_vertical) {
                along = along.max(earliest);
            }
        }
        events.push(along);
        if round.crashes.iter().any(|crash| crash.after == Some(index)) {
            let clear_of_event = along + half_size(event) + CRASH_RADIUS + 4.0;
            last_moment = (last_moment + PITCH).max(clear_of_event);
            moments.push(last_moment);
        }
    }
    let length = events.iter().copied().fold(last_moment, f64::max) + PITCH / 2.0;
    Schedule { events, moments, length }
}

/// Returns the earliest position that an `earlier` event at `along` leaves for `event`, if it restricts that at all.
fn earliest_after(event: &Event, earlier: &Event, along: f64, is_vertical: bool) -> Option<f64> {
    let is_same_lane = earlier.node == event.node;
    let are_records = earlier.kind == EventKind::ForcedWrite && event.kind == EventKind::ForcedWrite;
    let is_its_receipt = matches!(event.kind, EventKind::Receipt(id) if earlier.kind == EventKind::Send(id));
    if is_same_lane && are_records && !is_vertical {
        // The names of the two records lie side by side.
        Some(along + PITCH)
    } else if is_same_lane {
        Some(along + half_size(earlier) + half_size(event))
    } else if is_its_receipt {
        Some(along + FLIGHT)
    } else if are_records && is_vertical {
        // A record can be wider than its lane.
        Some(along + RECORD_SIZE + 2.0)
    } else {
        None
    }
}

/// Returns how far an event's mark extends along time, on either side of its position.
fn half_size(event: &Event) -> f64 {
    if event.kind == EventKind::ForcedWrite { RECORD_SIZE / 2.0 } else { 1.5 }
}
