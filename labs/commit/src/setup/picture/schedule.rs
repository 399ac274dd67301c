//! Gives each event and each crash point a position along time.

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
    let half_size =
        |event: &Event| if event.kind == EventKind::ForcedWrite { RECORD_SIZE / 2.0 } else { 1.5 };
    let mut moment = moments.first().copied().unwrap_or(0.0);
    for (index, event) in round.events.iter().enumerate() {
        let mut along = PITCH / 2.0 + if event.node == round.choices.victim.first() { moment } else { 0.0 };
        for (earlier, &at) in round.events.iter().zip(&events) {
            let are_records = [earlier.kind, event.kind] == [EventKind::ForcedWrite; 2];
            if earlier.node == event.node && are_records && !is_vertical {
                along = along.max(at + PITCH);
            } else if earlier.node == event.node {
                along = along.max(at + half_size(earlier) + half_size(event));
            } else if matches!(event.kind, EventKind::Receipt(id) if earlier.kind == EventKind::Send(id)) {
                along = along.max(at + FLIGHT);
            } else if are_records && is_vertical {
                // A record can be wider than its lane.
                along = along.max(at + RECORD_SIZE + 2.0);
            }
        }
        events.push(along);
        if round.crashes.iter().any(|crash| crash.after == Some(index)) {
            moment = (moment + PITCH).max(along + half_size(event) + CRASH_RADIUS + 4.0);
            moments.push(moment);
        }
    }
    let length = events.iter().copied().fold(moment, f64::max) + PITCH / 2.0;
    Schedule { events, moments, length }
}
