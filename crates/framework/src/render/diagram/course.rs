//! The position of a token on its route.
//!
//! A token covers equal distances in equal virtual times, from just outside its sender to just outside its recipient.
//! If a partition is going to drop it, it travels only as far as the cut.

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
/// The fraction of its flight after which the simulator drops a message.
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
    /// The fraction of the flight that had passed when the partition began, unless it began earlier.
    progress_at_cut: Option<f64>,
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
            return Some(Self { crossing: 0.5, progress_at_cut: None });
        };
        let since_us = partition.since_us();
        let progress_at_cut = (since_us >= message.sent_us).then(|| progress_at(message, since_us));
        Some(Self { crossing: partition.crossing(route), progress_at_cut })
    }
}

/// The way of one token. Distances are in pixels along the route, from its start.
pub(super) struct Course {
    pub(super) route: Route,
    /// The distance to the end of each piece, after a 0.
    distances: [f64; PIECES + 1],
    /// The token's width and height.
    size: (f64, f64),
    queue: QueuePosition,
    barrier: Option<Barrier>,
}

/// Returns the fraction of a message's flight that has passed at `now_us`, from 0 to 1.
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

    /// Returns the fraction of the route at which the token is after this fraction of its flight. Returns `None` if
    /// a partition drops it that began when it had no room left before the cut. Beyond the cut, it would seem to get through.
    pub(super) fn fraction(&self, progress: f64) -> Option<f64> {
        let (start, end) = self.ends_before(1.0);
        let unhindered = |progress: f64| start + (end - start) * progress;
        let Some(Barrier { crossing, progress_at_cut }) = self.barrier else {
            return Some(self.fraction_at(unhindered(progress)));
        };
        let (short_start, stop) = self.ends_before(crossing);
        let at_cut = self.distance_at(crossing);
        // A token that was in flight when the partition began continues from where it was, so that it does not jump.
        // One that was sent at that very instant does so only if it has room before the cut.
        let (from, progress_at_cut) = match progress_at_cut {
            Some(progress) if progress > 0.0 || start + MIN_WAY_PX <= at_cut => {
                (unhindered(progress), progress)
            }
            // Close to the cut, it starts within its sender.
            _ => (short_start.min(stop - MIN_WAY_PX), 0.0),
        };
        let stop = stop.max(from.midpoint(at_cut)).max(from + MIN_WAY_PX);
        if stop > at_cut || progress_at_cut >= DROP_PROGRESS {
            return None;
        }
        let share = ((progress - progress_at_cut) / (DROP_PROGRESS - progress_at_cut)).clamp(0.0, 1.0);
        Some(self.fraction_at(from + (stop - from) * share))
    }

    /// Returns the distances at which the token's centre starts and ends, if it has the route up to `fraction`.
    fn ends_before(&self, fraction: f64) -> (f64, f64) {
        let length = self.distance_at(fraction);
        let at_end = self.reach(fraction).min(MAX_TRIMMED_SHARE * length);
        let at_start = self.reach(0.0).min(MAX_TRIMMED_SHARE * length);
        let excess = (at_start + at_end - MAX_TRIMMED_SHARE * length).max(0.0);
        // Where there is little room, the token may overlap the nodes, but not a cut.
        let start_share = if fraction < 1.0 { 1.0 } else { at_start / (at_start + at_end).max(1e-9) };
        let start = at_start - excess * start_share;
        let end = length - at_end + excess * (1.0 - start_share);

        let QueuePosition { ahead, behind } = self.queue;
        let max_pitch = MAX_TRIMMED_SHARE * (end - start) / (ahead + behind).max(1) as f64;
        let pitch = (2.0 * self.reach(0.5) + QUEUE_GAP_PX).min(max_pitch);
        (start + behind as f64 * pitch, end - ahead as f64 * pitch)
    }

    /// Returns the distance from the token's centre to its edge, in the direction that the route has at `fraction`.
    fn reach(&self, fraction: f64) -> f64 {
        let Point { x, y } = self.route.heading(fraction);
        let (width, height) = self.size;
        // A token has round ends, so it is a line that is thickened by half its height.
        (width - height).max(0.0) / 2.0 * x.abs() + height / 2.0 * x.abs().max(y.abs())
    }

    fn distance_at(&self, fraction: f64) -> f64 {
        let position = fraction * PIECES as f64;
        let piece = (position as usize).min(PIECES - 1);
        self.distances[piece]
            + (self.distances[piece + 1] - self.distances[piece]) * (position - piece as f64)
    }

    fn fraction_at(&self, distance: f64) -> f64 {
        let piece = self.distances[1..PIECES].partition_point(|&end| end < distance);
        let length = (self.distances[piece + 1] - self.distances[piece]).max(1e-9);
        let share = (distance - self.distances[piece]) / length;
        if self.route.is_straight || share < 0.0 {
            return (piece as f64 + share) / PIECES as f64;
        }
        // A curve's points are not evenly spaced, least of all near an end that has its control point close by.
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
