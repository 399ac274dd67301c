//! Starts the movements of marks that have no predecessor: from where their datum was, or in their own place.

use std::ops::Range;

use faultscope_scene::{HitTarget, MarkRole, Point, Rect, Scene, Shape};

use super::matching::Pairing;
use super::track::{Approach, COIN_RISE, Track};

/// The size at which a chip or vote appears, as a fraction of its own.
const INITIAL_SCALE: f64 = 0.5;
/// The greatest distance over which an entry slides into a log, in pixels.
const MAX_SLIDE: f64 = 48.0;

/// The body or payload of a message in flight.
pub(super) struct MessagePart {
    pub(super) message: HitTarget,
    pub(super) sender: HitTarget,
    recipient: HitTarget,
    /// The digest of the payload, or 0 for a body.
    datum: u32,
    bounds: Rect,
}

impl MessagePart {
    pub(super) fn all_of(scene: &Scene) -> Vec<Self> {
        let parts = scene.marks().filter_map(|mark| match (mark.identity.role, &mark.shape) {
            (MarkRole::Message(from, to), Shape::Rect { .. } | Shape::Circle { .. }) => Some(Self {
                message: mark.hit_target,
                sender: HitTarget::Node(from),
                recipient: HitTarget::Node(to),
                datum: mark.identity.datum,
                bounds: mark.bounds(),
            }),
            _ => None,
        });
        parts.collect()
    }
}

/// A datum or vote on its way to its place.
#[derive(Clone, Copy)]
pub(super) struct Journey {
    /// The node that receives it, or `HitTarget::None` if it becomes shared data.
    pub(super) owner: HitTarget,
    pub(super) is_vote: bool,
    /// The time until it lands, in durations of a movement.
    pub(super) remaining: f64,
}

/// Returns the figures among `tracks`. A figure is the body of one chip, vote or the like, and the marks on it.
fn figures(tracks: &[Track]) -> Vec<Range<usize>> {
    let mut end = 0;
    let range = |marks: &[Track]| {
        end += marks.len();
        end - marks.len()..end
    };
    tracks.chunk_by(|_, next| next.part > 0).map(range).collect()
}

/// Starts a figure from the middle of `from`, at `scale` times its size.
fn start_figure(figure: &mut [Track], from: Point, scale: f64, approach: Approach) {
    let Some(center) = figure.first().map(|body| body.mark.bounds().center()) else { return };
    for track in figure {
        let mut origin = track.mark.clone();
        origin.transform(scale, from - center * scale);
        track.start_from(origin.shape, approach);
    }
}

/// Makes new data travel from the messages that have `arrived`, or from their previous holders. Returns the
/// journeys that have started.
pub(super) fn start_journeys(
    new: &mut [Track],
    old: &[Track],
    pairing: &mut Pairing,
    arrived: &[MessagePart],
) -> Vec<Journey> {
    let mut journeys = Vec::new();
    let mut claimed: Vec<HitTarget> = Vec::new();
    // Votes and data with the same key as a payload claim their messages, before log entries share the others.
    for is_sharing in [false, true] {
        for figure in figures(new) {
            let body = &new[figure.start].mark;
            let (datum, role) = (body.identity.datum, body.identity.role);
            if datum == 0 || pairing.is_explained[figure.start] {
                continue;
            }
            let has_delivered = |part: &&MessagePart| match role {
                MarkRole::Datum if body.hit_target == HitTarget::None => part.datum == datum,
                _ if part.recipient != body.hit_target => false,
                MarkRole::Vote => !claimed.contains(&part.message),
                MarkRole::Cell if is_sharing => part.datum != 0 && !claimed.contains(&part.message),
                _ => part.datum == datum,
            };
            let from = match arrived.iter().rfind(has_delivered) {
                Some(part) => {
                    claimed.extend((!is_sharing).then_some(part.message));
                    Some((part.bounds, Approach::Delivery))
                }
                None if role == MarkRole::Datum && is_sharing => {
                    take_from_holder(old, pairing, datum).map(|from| (from, Approach::Slide))
                }
                None => None,
            };
            if let Some((from, approach)) = from {
                let is_vote = role == MarkRole::Vote;
                journeys.push(Journey { owner: body.hit_target, is_vote, remaining: approach.duration() });
                let scale = (from.height / body.bounds().height.max(1.0)).clamp(INITIAL_SCALE, 1.25);
                pairing.is_explained[figure.clone()].fill(true);
                new[figure.clone()].iter_mut().for_each(|track| track.is_raised = true);
                start_figure(&mut new[figure], from.center(), scale, approach);
            }
        }
    }
    journeys
}

/// Returns where a datum was drawn, preferring a holder that no longer has it. That holder's chip does not fade out.
fn take_from_holder(old: &[Track], pairing: &mut Pairing, datum: u32) -> Option<Rect> {
    let mut holders = figures(old);
    holders.retain(|figure| {
        let identity = old[figure.start].mark.identity;
        (identity.role, identity.datum) == (MarkRole::Datum, datum)
    });
    let given_up = holders.iter().find(|figure| pairing.is_left_over(old, figure.start));
    if let Some(figure) = given_up {
        pairing.is_replaced[figure.clone()].fill(true);
    }
    given_up.or(holders.first()).map(|figure| old[figure.start].mark.bounds())
}

/// Starts the entrance of every new mark that is still unexplained.
pub(super) fn start_in_place(new: &mut [Track], old: &[Track], pairing: &mut Pairing) {
    for figure in figures(new) {
        let body = &mut new[figure.start];
        if !pairing.is_explained[figure.start] {
            let bounds = body.mark.bounds();
            let (offset, scale) = match body.mark.identity.role {
                MarkRole::Extent => {
                    body.start_from(collapsed(&body.mark.shape), Approach::Slide);
                    continue;
                }
                MarkRole::Cell => (Point::new(bounds.width.min(MAX_SLIDE), 0.0), 1.0),
                MarkRole::Coin => (Point::new(0.0, -COIN_RISE), 1.0),
                MarkRole::Chip | MarkRole::Datum | MarkRole::Vote => (Point::default(), INITIAL_SCALE),
                _ => (Point::default(), 1.0),
            };
            if (offset, scale) != (Point::default(), 1.0) {
                start_figure(&mut new[figure.clone()], bounds.center() + offset, scale, Approach::Slide);
            }
        }
        for index in figure {
            let track = &mut new[index];
            if !pairing.is_explained[index] && (track.is_displaced() || !replaces_text(track, old, pairing)) {
                track.fade_in();
            }
        }
    }
}

/// Returns a bar of no width at its left end, or an arc of no length at its clockwise end.
fn collapsed(shape: &Shape) -> Shape {
    match *shape {
        Shape::Arc { center, radius, start, sweep } => {
            Shape::Arc { center, radius, start: start + sweep, sweep: 0.0 }
        }
        Shape::Rect { rect, corner } => Shape::Rect { rect: Rect { width: 0.0, ..rect }, corner },
        _ => shape.clone(),
    }
}

/// Returns whether a new text takes the place of old ones, which then give way at once so that it never blinks.
fn replaces_text(track: &Track, old: &[Track], pairing: &mut Pairing) -> bool {
    let Shape::Text(text) = &track.mark.shape else { return false };
    let (bounds, mut replaces) = (text.bounds(), false);
    for (index, other) in old.iter().enumerate() {
        if pairing.successors[index].is_none()
            && matches!(&other.mark.shape, Shape::Text(other) if other.bounds().intersects(bounds))
        {
            (pairing.is_replaced[index], replaces) = (true, true);
        }
    }
    replaces
}
