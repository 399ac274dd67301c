//! Starts the departures of the marks that a new frame no longer has.
//!
//! Such a mark stays in the picture for a moment, as a *leaving* track. Most wait until the cause of the change has been
//! shown, and then fade out. [`Departures::start_leaving`] has the exceptions, each as a wait and a duration. All times
//! are in durations of a movement.

use faultscope_scene::{Mark, MarkRole, Rect, Shape};

use super::entrances::MessagePart;
use super::object::{Approach, Object, TrackedFrame};
use super::pairing::{Fate, Pairing};
use super::track::{Change, FADE, Track};

/// What decides when and how the marks of the previous frame leave.
pub(super) struct Departures<'a> {
    pub(super) old_objects: &'a [Object],
    pub(super) new: &'a TrackedFrame,
    pub(super) pairing: &'a Pairing,
    /// The messages that have been delivered since the previous frame.
    pub(super) arrived: &'a [MessagePart],
    /// The places to which data and votes are on their way.
    pub(super) destinations: &'a [Rect],
    /// Returns the time for which the changes of a mark wait.
    pub(super) wait_of: &'a dyn Fn(&Mark) -> f64,
}

impl Departures<'_> {
    /// Returns those of `old_tracks` that are leaving and still to be drawn, each with its order in the new frame.
    pub(super) fn start(&self, old_tracks: Vec<Track>, change: Change) -> Vec<Track> {
        let mut leaving = Vec::new();
        // A leaving mark is painted directly above the mark that preceded it.
        let mut order = 0;
        for (mut track, &fate) in old_tracks.into_iter().zip(&self.pairing.fates) {
            let is_drawn = match fate {
                Fate::Stays(successor) => {
                    order = self.new.tracks[successor].order + 1;
                    false
                }
                _ if track.is_leaving() => true,
                Fate::Vanishes => false,
                // What follows virtual time is redrawn in every frame, and would leave a trail if it faded.
                _ if change == Change::Time || track.follows_time => false,
                Fate::Fades | Fate::GivesWay => self.start_leaving(&mut track, fate),
            };
            if is_drawn {
                track.order = order;
                leaving.push(track);
            }
        }
        leaving
    }

    /// Makes one mark leave. Returns whether it is still to be drawn.
    fn start_leaving(&self, track: &mut Track, fate: Fate) -> bool {
        let mut place = track.mark.bounds();
        let mut is_whole_object = false;
        // The marks of an object leave together, from where it is drawn.
        if let Some(index) = track.object.take() {
            let object = &self.old_objects[index];
            object.displace(&mut track.mark, track.is_body);
            place = object.shown_body().bounds();
            is_whole_object = object.is_named && !self.pairing.is_kept[index];
        }
        let Mark { hit_target, identity, .. } = track.mark;
        let wait = (self.wait_of)(&track.mark);
        let is_at_destination = self.destinations.iter().any(|body| body.intersects(place));
        match identity.role {
            // A card that has been delivered moves into its recipient.
            MarkRole::Message(_, to) => {
                let is_delivered = self.arrived.iter().any(|part| part.message == hit_target);
                if is_delivered && let Some(recipient) = self.new.center_of(to) {
                    track.exit = recipient - place.center();
                }
                let duration = if is_whole_object { Approach::Delivery.duration() } else { 0.0 };
                track.leave(0.0, duration)
            }
            // An arc stays until its successor has swept over it.
            MarkRole::Extent if matches!(track.mark.shape, Shape::Arc { .. }) => {
                track.leave(Approach::Sweep.duration() - FADE / 2.0, FADE)
            }
            MarkRole::Extent | MarkRole::Coin if fate == Fate::Fades => track.leave(wait, 1.0),
            // What scrolls out of a list is gone before the next item reaches its place.
            _ if is_whole_object && self.new.time_to_clear(hit_target) > 0.0 => track.leave(0.0, FADE / 2.0),
            _ if fate == Fate::GivesWay => track.leave(wait, 0.0),
            // A placeholder stays until what replaces it has arrived.
            role if is_at_destination && role != MarkRole::Plain => track.leave(0.0, 1.0),
            _ => track.leave(wait, FADE),
        }
    }
}
