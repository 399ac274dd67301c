//! Finds where the token of a message is on its route at a given time.
//!
//! A token covers equal distances in equal virtual times, from just outside its sender to just outside its recipient.
//! If a partition is going to drop it, it travels only as far as the *cut*, the partition's border.
//!
//! Three measures are used, and converted in this order:
//!
//! - *Progress* is the share of the message's flight time that has passed, from 0 to 1.
//! - *Distance* is measured in pixels along the route, from its start.
//! - *Fraction* is the parameter of the route's curve, from 0 to 1. On a bent route, it is not proportional to distance.

use faultscope_scene::Point;
use faultscope_sim::{DeliveryOutcome, InFlightMessage};

use super::partitions::PartitionShape;
use super::route::Route;

/// The number of straight pieces by which a curved route is measured.
const PIECES: usize = 16;
/// The number of times that a piece is halved to find a point on it.
const BISECTIONS: u8 = 10;
/// The largest share of its way that a token gives up in order to stay clear of the nodes, or of tokens in its queue.
const MAX_TRIMMED_SHARE: f64 = 0.5;
/// The space between the tokens of a queue, in pixels.
const QUEUE_GAP_PX: f64 = 4.0;
/// The shortest way on which a token is seen to move towards a cut, in pixels.
const MIN_WAY_PX: f64 = 12.0;
/// The progress at which the simulator drops a message, which is halfway through its flight.
const DROP_PROGRESS: f64 = 0.5;

/// A message's position among those that would otherwise be drawn in the same place.
#[derive(Clone, Copy, Default)]
pub(super) struct QueuePosition {
    /// The number of messages ahead of it.
    pub(super) ahead: usize,
    /// The number of messages behind it.
    pub(super) behind: usize,
}

/// The partition that will drop a message.
struct Barrier {
    /// The fraction of the route at which it meets the cut.
    crossing: f64,
    /// The progress of the message when the partition began, or `None` if the message was sent after that.
    progress_at_onset: Option<f64>,
}

impl Barrier {
    /// Returns the barrier on the route of `message`, if a partition drops it.
    fn of(message: &InFlightMessage, route: &Route, partitions: &[PartitionShape]) -> Option<Self> {
        if message.outcome != DeliveryOutcome::Partitioned {
            return None;
        }
        let Some(partition) = partitions.iter().find(|partition| partition.blocks(message.from, message.to))
        else {
            // The cross of a lost message may outlast its partition.
            return Some(Self { crossing: 0.5, progress_at_onset: None });
        };
        let since_us = partition.since_us();
        let progress_at_onset = (since_us >= message.sent_us).then(|| progress_at(message, since_us));
        Some(Self { crossing: partition.crossing(route), progress_at_onset })
    }
}

/// The stretch of a route that the centre of a token covers, as two distances.
#[derive(Clone, Copy)]
struct Way {
    start: f64,
    end: f64,
}

impl Way {
    /// Returns the distance after this share of the way.
    fn at(self, share: f64) -> f64 {
        self.start + (self.end - self.start) * share
    }
}

/// The movement of one token along its route.
pub(super) struct Course {
    pub(super) route: Route,
    /// The distance to the end of each piece, after a 0.
    distances: [f64; PIECES + 1],
    /// The token's width and height.
    size: (f64, f64),
    queue: QueuePosition,
    barrier: Option<Barrier>,
}

/// Returns the progress of a message at `now_us`, from 0 to 1.
pub(super) fn progress_at(message: &InFlightMessage, now_us: u64) -> f64 {
    let flight_us = message.arrives_us.saturating_sub(message.sent_us).max(1);
    now_us.saturating_sub(message.sent_us).min(flight_us) as f64 / flight_us as f64
}

impl Course {
    /// Plans the way of a token with this width and height.
    pub(super) fn new(
        message: &InFlightMessage,
        route: Route,
        size: (f64, f64),
        queue: QueuePosition,
        partitions: &[PartitionShape],
    ) -> Self {
        let mut distances = [0.0; PIECES + 1];
        let straight_px = route.span() / PIECES as f64;
        for piece in 0..PIECES {
            let at = |piece: usize| route.at(piece as f64 / PIECES as f64);
            let length = if route.is_straight { straight_px } else { at(piece).distance(at(piece + 1)) };
            distances[piece + 1] = distances[piece] + length;
        }
        let barrier = Barrier::of(message, &route, partitions);
        Self { route, distances, size, queue, barrier }
    }

    /// Returns the fraction of the route at which a partition ends the way, if one does.
    pub(super) fn crossing(&self) -> Option<f64> {
        self.barrier.as_ref().map(|barrier| barrier.crossing)
    }

    /// Returns the fraction of the route at which the token is at this `progress`.
    ///
    /// Returns `None` if a partition drops the message, but began when the token had no room left before the cut. Drawn
    /// beyond the cut, it would seem to get through.
    pub(super) fn fraction(&self, progress: f64) -> Option<f64> {
        let distance = match &self.barrier {
            None => self.way_up_to(1.0).at(progress),
            Some(barrier) => self.distance_before_barrier(barrier, progress)?,
        };
        Some(self.fraction_at(distance))
    }

    /// Returns the distance of a token that moves so as to reach the cut at the moment when its message is dropped.
    fn distance_before_barrier(&self, barrier: &Barrier, progress: f64) -> Option<f64> {
        let whole_way = self.way_up_to(1.0);
        let way_to_cut = self.way_up_to(barrier.crossing);
        let cut = self.distance_at(barrier.crossing);
        // A token that was in flight when the partition began continues from where it was, so that it does not jump.
        // One that was sent at that very instant does so only if it has room before the cut.
        let has_room_before_cut = whole_way.start + MIN_WAY_PX <= cut;
        let (start, start_progress) = match barrier.progress_at_onset {
            Some(onset) if onset > 0.0 || has_room_before_cut => (whole_way.at(onset), onset),
            // Close to the cut, it starts within its sender.
            _ => (way_to_cut.start.min(way_to_cut.end - MIN_WAY_PX), 0.0),
        };
        // To be seen to move, the token goes at least halfway to the cut, and at least the shortest way.
        let end = way_to_cut.end.max(start.midpoint(cut)).max(start + MIN_WAY_PX);
        let has_room = end <= cut;
        let has_time = start_progress < DROP_PROGRESS;
        if !has_room || !has_time {
            return None;
        }
        let share = ((progress - start_progress) / (DROP_PROGRESS - start_progress)).clamp(0.0, 1.0);
        Some(Way { start, end }.at(share))
    }

    /// Returns the token's way, if it may use the route up to `fraction`.
    fn way_up_to(&self, fraction: f64) -> Way {
        self.shifted_in_queue(self.trimmed_way(fraction))
    }

    /// Returns the route up to `fraction`, shortened at both ends so that the token covers neither its sender nor what
    /// it stops at.
    fn trimmed_way(&self, fraction: f64) -> Way {
        let length = self.distance_at(fraction);
        let max_trim = MAX_TRIMMED_SHARE * length;
        let end_trim = self.reach(fraction).min(max_trim);
        let start_trim = self.reach(0.0).min(max_trim);
        // On a short route, the two ends give back what they trim too much. The token may then overlap the nodes, but
        // not a cut, so before a cut the start gives back all of it.
        let excess = (start_trim + end_trim - max_trim).max(0.0);
        let ends_at_cut = fraction < 1.0;
        let start_share = if ends_at_cut { 1.0 } else { start_trim / (start_trim + end_trim).max(1e-9) };
        Way {
            start: start_trim - excess * start_share,
            end: length - end_trim + excess * (1.0 - start_share),
        }
    }

    /// Leaves room on `way` for the tokens behind this one at the start, and for those ahead of it at the end.
    fn shifted_in_queue(&self, way: Way) -> Way {
        let QueuePosition { ahead, behind } = self.queue;
        let max_spacing = MAX_TRIMMED_SHARE * (way.end - way.start) / (ahead + behind).max(1) as f64;
        let spacing = (2.0 * self.reach(0.5) + QUEUE_GAP_PX).min(max_spacing);
        Way { start: way.start + behind as f64 * spacing, end: way.end - ahead as f64 * spacing }
    }

    /// Returns the distance from the token's centre to its edge, in the direction that the route has at `fraction`.
    fn reach(&self, fraction: f64) -> f64 {
        let Point { x, y } = self.route.heading(fraction);
        let (width, height) = self.size;
        // A token has round ends, so it is a line that is thickened by half its height.
        (width - height).max(0.0) / 2.0 * x.abs() + height / 2.0 * x.abs().max(y.abs())
    }

    /// Converts a fraction of the route to a distance.
    fn distance_at(&self, fraction: f64) -> f64 {
        let position = fraction * PIECES as f64;
        let piece = (position as usize).min(PIECES - 1);
        self.distances[piece]
            + (self.distances[piece + 1] - self.distances[piece]) * (position - piece as f64)
    }

    /// Converts a distance to a fraction of the route.
    fn fraction_at(&self, distance: f64) -> f64 {
        let piece = self.distances[1..PIECES].partition_point(|&end| end < distance);
        let length = (self.distances[piece + 1] - self.distances[piece]).max(1e-9);
        let share = (distance - self.distances[piece]) / length;
        if self.route.is_straight || share < 0.0 {
            return (piece as f64 + share) / PIECES as f64;
        }
        // A curve's points are not evenly spaced, least of all near an end that has its control point close by,
        // so the point within the piece is found by bisection.
        let mut before = piece as f64 / PIECES as f64;
        let mut after = (piece + 1) as f64 / PIECES as f64;
        let start = self.route.at(before);
        for _ in 0..BISECTIONS {
            let middle = before.midpoint(after);
            if self.route.at(middle).distance(start) < share * length {
                before = middle;
            } else {
                after = middle;
            }
        }
        before.midpoint(after)
    }
}
