//! One mark of a true frame, and how far it is from having reached its place, colours and opacity.

use faultscope_core::collections::VecMap;
use faultscope_scene::{
    HitTarget, Icon, Identity, Layer, Mark, MarkRole, Point, Scene, Segment, Shape, Style,
};

use super::{MAX_TRACKS, is_exact};

/// The distance above its place at which a coin enters and leaves, in pixels.
pub(super) const COIN_RISE: f64 = 30.0;
/// The distance beyond which a chip that moves may pass over other marks, in pixels.
const MAX_SHIFT: f64 = 12.0;

/// What happened between two frames.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Change {
    /// The cursor stood still.
    Redraw,
    /// Only virtual time passed.
    Time,
    /// The run took at least one step.
    Step,
}

/// The way in which a mark approaches its place.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Approach {
    /// From rest.
    Slide,
    /// At speed, because it was already moving.
    Redirect,
    /// From the message that delivered it, and sooner, because its effects wait for it.
    Delivery,
}

impl Approach {
    /// Returns the time that it takes, in durations of a movement.
    pub(super) const fn duration(self) -> f64 {
        if matches!(self, Self::Delivery) { 2.0 / 3.0 } else { 1.0 }
    }
}

/// A mark with its movements. Each progress runs from 0 to 1.
pub(super) struct Track {
    /// The mark as it is in the true frame, or as it was last drawn if it is leaving.
    pub(super) mark: Mark,
    /// The index of the mark in its scene or, if it is leaving, of the mark before which it is painted.
    pub(super) order: usize,
    /// The reference point of the mark, relative to the centre of its node if it has one.
    pub(super) place: Point,
    /// The position of the mark within its figure: 0 for the body of a chip or vote, and more for the marks on it.
    pub(super) part: u8,
    /// The shape from which the mark is moving, and its progress.
    origin: Option<(Shape, Approach, f64)>,
    /// Whether the mark is painted above all others while it moves, as part of a datum on its way to another place.
    pub(super) is_raised: bool,
    /// The style from which the mark is changing, and its progress.
    old_style: Option<(Style, f64)>,
    /// The progress of fading in.
    entered: f64,
    /// The progress of fading out, once the mark is no longer in the true frame.
    left: Option<f64>,
    /// Whether a leaving mark stays until whatever replaces it has nearly arrived.
    pub(super) lingers: bool,
    /// Whether the mark moved when only time last passed.
    follows_time: bool,
    /// The earlier looks that are still to be shown, the oldest first, each with the time until it ends in durations
    /// of a movement. `None` stands for the time before the mark appeared.
    held: Vec<(Option<Mark>, f64)>,
}

/// Returns a shape's reference point, and a vector that changes with its size.
pub(super) fn geometry(shape: &Shape) -> (Point, Point) {
    match *shape {
        Shape::Circle { center, radius }
        | Shape::Diamond { center, radius }
        | Shape::Glyph { at: center, size: radius, .. } => (center, Point::new(radius, 0.0)),
        Shape::Arc { center, radius, start, sweep } => {
            (center.polar(radius, start), Point::new(radius * sweep, 0.0))
        }
        Shape::Rect { rect, .. } => (Point::new(rect.x, rect.y), Point::new(rect.width, rect.height)),
        Shape::Line { from, to } => (from, to - from),
        Shape::Arrowhead { tip, direction, .. } => (tip, direction),
        Shape::Text(ref text) => (text.at, Point::default()),
        Shape::Path(ref segments) => {
            let mut ends = segments.iter().filter_map(|segment| match *segment {
                Segment::Move(to) | Segment::Line(to) | Segment::Cubic(_, _, to) => Some(to),
                Segment::Close => None,
            });
            let first = ends.next().unwrap_or_default();
            (first, ends.fold(Point::default(), |sum, end| sum + (end - first)))
        }
    }
}

/// Returns what a text or icon says.
fn content_of(shape: &Shape) -> (&str, Option<Icon>) {
    match shape {
        Shape::Text(text) => (&text.content, None),
        Shape::Glyph { icon, .. } => ("", Some(*icon)),
        _ => ("", None),
    }
}

/// Starts and ends gently.
pub(super) fn smoothstep(progress: f64) -> f64 {
    progress * progress * (3.0 - 2.0 * progress)
}

/// Starts at speed and ends gently.
fn ease_out(progress: f64) -> f64 {
    progress * (2.0 - progress)
}

impl Track {
    /// Returns a track at rest for each mark of `scene` that is not exact.
    pub(super) fn all_of(scene: &Scene) -> Vec<Self> {
        let mut centers: VecMap<u16, Point> = VecMap::new();
        for mark in scene.layer(Layer::Nodes) {
            if let HitTarget::Node(node) = mark.hit_target {
                centers.entry(node).or_insert_with(|| mark.bounds().center());
            }
        }
        let mut previous = (Identity::default(), HitTarget::None, 0_u8);
        let at_rest = |(order, mark): (usize, &Mark)| {
            let continues_figure = (mark.identity, mark.hit_target) == (previous.0, previous.1)
                && mark.identity.role != MarkRole::Plain
                && !matches!(mark.shape, Shape::Rect { .. });
            let part = if continues_figure { previous.2.saturating_add(1) } else { 0 };
            previous = (mark.identity, mark.hit_target, part);
            let center = match mark.hit_target {
                HitTarget::Node(node) => centers.get(&node).copied().unwrap_or_default(),
                _ => Point::default(),
            };
            Self {
                mark: mark.clone(),
                order,
                place: geometry(&mark.shape).0 - center,
                part,
                origin: None,
                is_raised: false,
                old_style: None,
                entered: 1.0,
                left: None,
                lingers: false,
                follows_time: false,
                held: Vec::new(),
            }
        };
        let mut tracks = Vec::with_capacity(scene.len().min(MAX_TRACKS));
        tracks.extend(scene.marks().enumerate().filter(|(_, mark)| !is_exact(mark)).map(at_rest));
        tracks
    }

    /// Advances every movement by a fraction of its duration. Returns whether the mark is still to be drawn.
    pub(super) fn age(&mut self, elapsed: f64) -> bool {
        if !self.is_moving() {
            return true;
        }
        // A held mark changes place with its neighbours, but everything else waits.
        let fraction = (elapsed - self.held.last().map_or(0.0, |(_, remaining)| *remaining)).max(0.0);
        let moved = if self.is_withheld() { fraction } else { elapsed };
        self.held.retain_mut(|(_, remaining)| {
            *remaining -= elapsed;
            *remaining > 0.0
        });
        self.origin.take_if(|(_, approach, progress)| {
            *progress += moved / approach.duration();
            *progress >= 1.0
        });
        let is_over = |progress: &mut f64| {
            *progress += fraction;
            *progress >= 1.0
        };
        self.old_style.take_if(|(_, progress)| is_over(progress));
        // Fading takes half as long as moving, so that a mark can be read while it moves.
        self.entered = (self.entered + 2.0 * fraction).min(1.0);
        self.is_held() || !self.left.as_mut().is_some_and(is_over)
    }

    pub(super) fn is_moving(&self) -> bool {
        self.is_displaced()
            || self.old_style.is_some()
            || self.entered < 1.0
            || self.is_leaving()
            || self.is_held()
    }

    /// Returns whether a change of the mark is waiting for a journey to end.
    pub(super) const fn is_held(&self) -> bool {
        !self.held.is_empty()
    }

    /// Returns whether the mark is waiting to appear.
    pub(super) fn is_withheld(&self) -> bool {
        matches!(self.held.first(), Some((None, _)))
    }

    /// Shows `look` instead of the mark for `wait` durations of a movement, after any looks that are already held.
    pub(super) fn hold(&mut self, look: Option<Mark>, wait: f64) {
        if wait > self.held.last().map_or(0.0, |(_, remaining)| *remaining) {
            if self.is_held() {
                // The mark will have been seen by then, so it must not fade in afterwards.
                self.entered = 1.0;
            }
            self.held.push((look, wait));
        }
    }

    pub(super) const fn is_displaced(&self) -> bool {
        self.origin.is_some()
    }

    pub(super) const fn is_traveling(&self) -> bool {
        self.is_raised && self.is_displaced()
    }

    pub(super) const fn is_leaving(&self) -> bool {
        self.left.is_some()
    }

    /// Starts to move the mark from `origin`.
    pub(super) fn start_from(&mut self, origin: Shape, approach: Approach) {
        self.origin = Some((origin, approach, 0.0));
    }

    pub(super) const fn fade_in(&mut self) {
        self.entered = 0.0;
    }

    /// Takes over from the same mark in the previous frame. A new look is shown after `wait` durations of a movement.
    pub(super) fn continue_from(&mut self, mut old: Self, change: Change, wait: f64) {
        let has_moved = geometry(&old.mark.shape) != geometry(&self.mark.shape);
        self.follows_time = if change == Change::Time { has_moved } else { old.follows_time };
        self.entered = old.entered;
        let (before, after) = (old.mark.style, self.mark.style);
        // Two copies of a text would be overprinted, so its colour changes at once.
        let is_restyled =
            Style { opacity: after.opacity, ..before } != after && !matches!(self.mark.shape, Shape::Text(_));
        self.old_style = if is_restyled { Some((before, 0.0)) } else { old.old_style };
        self.held = std::mem::take(&mut old.held);
        if wait > 0.0 && (before != after || content_of(&old.mark.shape) != content_of(&self.mark.shape)) {
            self.hold(Some(old.mark.clone()), wait);
        }
        if !has_moved {
            (self.is_raised, self.origin) = (old.is_raised, old.origin);
        } else if change == Change::Step && !self.follows_time {
            let approach = if old.is_displaced() { Approach::Redirect } else { Approach::Slide };
            self.start_from(old.shape(), approach);
            let is_datum = matches!(self.mark.identity.role, MarkRole::Chip | MarkRole::Datum);
            self.is_raised = old.is_traveling() || is_datum && self.offset().length() > MAX_SHIFT;
        }
    }

    /// Fades the mark out where it is, after `wait` durations of a movement. A mark that `is_replaced`, and a text
    /// that is no longer true, disappear at once instead. Returns whether the mark is still to be drawn.
    pub(super) fn leave(&mut self, is_replaced: bool, wait: f64) -> bool {
        let is_statement =
            self.mark.identity.role == MarkRole::Plain && matches!(self.mark.shape, Shape::Text(_));
        let is_sudden = is_replaced || is_statement;
        self.mark.shape = self.shape();
        self.mark.style = self.mark.style.faded(self.entered as f32);
        (self.origin, self.old_style, self.entered) = (None, None, 1.0);
        self.left = Some(if is_sudden { 1.0 } else { 0.0 });
        self.hold(Some(self.mark.clone()), wait);
        self.is_held() || !is_sudden
    }

    /// Returns the shape as it is drawn now.
    pub(super) fn shape(&self) -> Shape {
        let mut shape = self.mark.shape.clone();
        if let Some((origin, approach, progress)) = &self.origin {
            let done =
                if *approach == Approach::Redirect { ease_out(*progress) } else { smoothstep(*progress) };
            shape.move_towards(origin, 1.0 - done);
        }
        shape
    }

    /// Returns the shape that is shown now, which has an earlier content while the mark is held.
    pub(super) fn shown_shape(&self) -> Shape {
        let Some((Some(look), _)) = self.held.first() else { return self.shape() };
        let mut shape = look.shape.clone();
        shape.move_towards(&self.shape(), 1.0);
        shape
    }

    /// Returns the vector from the mark's true place to where it is drawn.
    pub(super) fn offset(&self) -> Point {
        match self.origin {
            Some(_) => geometry(&self.shape()).0 - geometry(&self.mark.shape).0,
            None => Point::default(),
        }
    }

    /// Adds the mark to `picture` as it is drawn now.
    pub(super) fn paint(&self, picture: &mut Scene) {
        let layer = if self.is_traveling() { Layer::Labels } else { self.mark.layer };
        let mut mark = Mark { shape: self.shown_shape(), layer, ..self.mark };
        if let Some((look, _)) = self.held.first() {
            if let Some(look) = look {
                picture.push(Mark { style: look.style, ..mark });
            }
            return;
        }
        let opacity = match (self.left, mark.identity.role, &mut mark.shape) {
            (None, ..) => self.entered,
            (Some(progress), MarkRole::Extent, Shape::Rect { rect, .. }) => {
                rect.width *= 1.0 - smoothstep(progress);
                1.0
            }
            (Some(progress), role, _)
                if self.lingers || matches!(role, MarkRole::Extent | MarkRole::Coin) =>
            {
                1.0 - progress * progress * progress
            }
            (Some(progress), ..) => 1.0 - (2.0 * progress).min(1.0),
        };
        if let (Some(progress), MarkRole::Coin) = (self.left, mark.identity.role) {
            mark.transform(1.0, Point::new(0.0, -COIN_RISE * smoothstep(progress)));
        }
        mark.style = mark.style.faded(opacity as f32);
        if let Some((style, progress)) = self.old_style {
            // The opacities add up to more than 1, so that the background does not show through.
            let done = smoothstep(progress);
            picture.push(Mark { style: style.faded((opacity * (1.0 - done * done)) as f32), ..mark.clone() });
            mark.style = mark.style.faded(ease_out(done) as f32);
        }
        if mark.style.opacity > 0.0 {
            picture.push(mark);
        }
    }
}
