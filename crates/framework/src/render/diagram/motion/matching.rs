//! Pairs the marks of two consecutive frames.
//!
//! Each round pairs marks with equal keys, and later rounds see only what earlier ones left over. Marks are only
//! ever paired within one layer, hit target and kind of shape, except that a link may change one of its ends.

use faultscope_scene::{HitTarget, MarkRole, Point, Shape, digest};

use super::track::{Track, geometry};

/// The greatest distance over which a mark without a name is taken to have moved, in pixels.
const MAX_UNNAMED_DISTANCE: f64 = 80.0;
/// The number of old marks among which an unchanged one is sought before keys are used.
const MAX_SKIPPED: usize = 16;
/// The number of buckets into which keys are hashed.
const BUCKETS: usize = 256;

/// The correspondence between old and new tracks, by index.
pub(super) struct Pairing {
    /// The new track that continues each old one.
    pub(super) successors: Vec<Option<usize>>,
    /// Whether each old track has given way to a new one at once, and so does not fade out.
    pub(super) is_replaced: Vec<bool>,
    /// Whether each new track has a predecessor or has started its entrance.
    pub(super) is_explained: Vec<bool>,
}

/// Returns a key for a point that ignores rounding errors.
fn point_key(point: Point) -> u32 {
    digest(((point.x * 8.0 + 0.37) as i32, (point.y * 8.0 + 0.37) as i32))
}

/// Returns a key for everything about a mark except its geometry and opacity.
fn appearance_key(track: &Track) -> u32 {
    let style = track.mark.style;
    let content = match &track.mark.shape {
        Shape::Text(text) => digest((&*text.content, text.text_style.anchor as u8)),
        Shape::Glyph { icon, .. } => *icon as u32,
        _ => 0,
    };
    digest((style.fill, style.stroke, style.dash.is_some(), content))
}

impl Pairing {
    /// Pairs marks with equal identities: first those that are in the same place, then the nearest named ones.
    pub(super) fn by_identity(old: &[Track], new: &[Track]) -> Self {
        let mut pairing = Self {
            successors: vec![None; old.len()],
            is_replaced: vec![false; old.len()],
            is_explained: vec![false; new.len()],
        };
        pairing.add_unchanged(old, new);
        pairing.add(old, new, &|track| {
            Some(digest((
                track.mark.identity,
                point_key(track.place),
                point_key(geometry(&track.mark.shape).1),
            )))
        });
        pairing.add(old, new, &|track| {
            (track.mark.identity.name != 0).then(|| digest((track.mark.identity, track.part)))
        });
        pairing
    }

    /// Pairs the marks that look exactly as they did, which most do. They are in the same order, so this needs no keys.
    fn add_unchanged(&mut self, old: &[Track], new: &[Track]) {
        let mut next = 0;
        for (index, track) in new.iter().enumerate() {
            let is_same = |other: &Track| other.mark == track.mark && !other.is_leaving();
            if let Some(skipped) = old[next..].iter().take(MAX_SKIPPED).position(is_same) {
                next += skipped + 1;
                (self.successors[next - 1], self.is_explained[index]) = (Some(index), true);
            }
        }
    }

    /// Pairs marks that are in the same place, then unnamed ones that look alike and are near each other.
    pub(super) fn add_by_appearance(&mut self, old: &[Track], new: &[Track]) {
        self.add(old, new, &|track| {
            let class = match (track.mark.identity.role, &track.mark.shape) {
                (MarkRole::Plain, _) => 0,
                (MarkRole::Chip | MarkRole::Datum, _) => 1,
                (MarkRole::Extent, Shape::Rect { .. }) => 2,
                _ => return None,
            };
            Some(point_key(track.place) ^ class)
        });
        self.add(old, new, &|track| (track.mark.identity.name == 0).then(|| appearance_key(track)));
    }

    /// Returns whether an old track is in the previous true frame and has no counterpart so far.
    pub(super) fn is_left_over(&self, old: &[Track], index: usize) -> bool {
        self.successors[index].is_none() && !self.is_replaced[index] && !old[index].is_leaving()
    }

    /// Pairs each unexplained new track with the nearest left-over old track that has the same key.
    fn add(&mut self, old: &[Track], new: &[Track], key: &dyn Fn(&Track) -> Option<u32>) {
        if !self.is_explained.contains(&false) {
            return;
        }
        // Each bucket is a linked list of old tracks in paint order.
        let mut heads = [None; BUCKETS];
        let mut links: Vec<(u32, Option<usize>)> = vec![(0, None); old.len()];
        for index in (0..old.len()).rev().filter(|&index| self.is_left_over(old, index)) {
            if let Some(key) = key(&old[index]) {
                links[index] = (key, heads[key as usize % BUCKETS].replace(index));
            }
        }
        for (index, track) in new.iter().enumerate() {
            let Some(key) = (!self.is_explained[index]).then(|| key(track)).flatten() else { continue };
            let is_anywhere = track.mark.identity.name != 0
                || matches!(track.mark.hit_target, HitTarget::Link(..) | HitTarget::Partition(_));
            let mut best = (if is_anywhere { f64::INFINITY } else { MAX_UNNAMED_DISTANCE }, None);
            for candidate in std::iter::successors(heads[key as usize % BUCKETS], |&other| links[other].1) {
                if links[candidate].0 == key && self.successors[candidate].is_none() {
                    let distance = distance(&old[candidate], track);
                    best = if distance < best.0 { (distance, Some(candidate)) } else { best };
                }
            }
            if let Some(predecessor) = best.1 {
                (self.successors[predecessor], self.is_explained[index]) = (Some(index), true);
            }
        }
    }
}

/// Returns how far a mark would have moved, by itself or with its node, or infinity if the two cannot be paired.
fn distance(old: &Track, new: &Track) -> f64 {
    let class = |track: &Track| (track.mark.layer, std::mem::discriminant(&track.mark.shape));
    if class(old) != class(new) {
        return f64::INFINITY;
    }
    match (old.mark.hit_target, new.mark.hit_target) {
        (before, after) if before == after => {}
        // Any link between the same two nodes is nearer.
        (HitTarget::Link(a, b), HitTarget::Link(c, d)) if a == c || b == d => return f64::MAX,
        _ => return f64::INFINITY,
    }
    old.place.distance(new.place).min(geometry(&old.mark.shape).0.distance(geometry(&new.mark.shape).0))
}
