//! Objects: the groups of marks that have one identity, and move as one piece. A chip, for example, is a rectangle and
//! the text on it.
//!
//! The first mark of an object is its *body*, which changes its size on the way. The other marks keep their places on
//! it. An object always holds its true place, and a [`Movement`] records from where it approaches that. All times are in
//! durations of a movement.

use std::mem::discriminant;

use faultscope_core::collections::VecMap;
use faultscope_scene::{HitTarget, Identity, Layer, Mark, MarkRole, Point, Rect, Scene, Shape, digest};

use super::track::{Change, Track, ease_out, smoothstep};

/// The distance beyond which a chip that moves may pass over other marks, in pixels.
const MAX_SHIFT: f64 = 12.0;
/// The distance from a node's body up to which its data moves with it, in pixels.
const NODE_MARGIN: f64 = 12.0;
/// The progress of a slide by which the place from which it started is clear.
const CLEARING_PROGRESS: f64 = 0.7;

/// The marks of one frame that are not exact, and the objects that they form.
#[derive(Default)]
pub(super) struct TrackedFrame {
    /// The marks, in paint order.
    pub(super) tracks: Vec<Track>,
    pub(super) objects: Vec<Object>,
}

/// The way in which an object approaches its place.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Approach {
    /// From nearby or from a smaller size, because it is new.
    Entrance,
    /// From its previous place, where it was at rest.
    Slide,
    /// At speed, because it was already moving.
    Redirect,
    /// From another place at which its owner held its datum.
    Transfer,
    /// From the message that delivered it, and sooner, because its effects wait for it.
    Delivery,
    /// From another stack or tray, by way of the lower of the two levels. That keeps a coin away from the paths of messages.
    Crossing,
    /// Along its own arc, over the arc that it replaces.
    Sweep,
}

impl Approach {
    /// Returns the time that it takes.
    pub(super) const fn duration(self) -> f64 {
        match self {
            Self::Delivery => 2.0 / 3.0,
            Self::Crossing | Self::Sweep => 1.6,
            Self::Entrance | Self::Slide | Self::Redirect | Self::Transfer => 1.0,
        }
    }
}

#[derive(Clone)]
struct Movement {
    /// The body at the start.
    origin: Shape,
    /// The size of the other marks at the start, as a fraction of their own.
    scale: f64,
    approach: Approach,
    /// The progress from 0 to 1. It is negative while the object waits.
    progress: f64,
    /// Whether the object is painted above all others, because it passes over them.
    is_raised: bool,
}

impl Movement {
    /// Returns the fraction of the way that lies ahead.
    fn ahead(&self) -> f64 {
        let progress = self.progress.max(0.0);
        1.0 - if self.approach == Approach::Redirect { ease_out(progress) } else { smoothstep(progress) }
    }

    /// Returns the present size of the marks other than the body, as a fraction of their own.
    fn scale(&self) -> f64 {
        1.0 + (self.scale - 1.0) * self.ahead()
    }
}

/// A node, a widget, or the marks that share a name.
pub(super) struct Object {
    /// What the same object has in every frame.
    pub(super) key: u32,
    /// The first mark, as it is in the true frame.
    pub(super) body: Mark,
    /// Whether the key comes from a name that no other object has. If not, it comes from the place, and so the
    /// object never moves.
    pub(super) is_named: bool,
    has_text: bool,
    /// Whether the object moved when only time last passed.
    follows_time: bool,
    movement: Option<Movement>,
}

/// Returns the rectangle that places a shape. That of a text is its anchor, so that it does not depend on the content.
fn extent(shape: &Shape) -> Rect {
    match shape {
        Shape::Text(text) => Rect::from_center(text.at, 0.0, 0.0),
        _ => shape.bounds(),
    }
}

/// Returns the key by which an object is recognised in another frame.
fn key_of(identity: Identity, target: HitTarget) -> u32 {
    // The target of a link is its ends, one of which may change.
    digest((identity, if matches!(target, HitTarget::Link(..)) { HitTarget::None } else { target }))
}

/// Returns whether `mark` lies on the widget that `previous` is part of. Only a new widget has a second body.
fn continues_widget(previous: &Mark, mark: &Mark) -> bool {
    previous.identity == mark.identity
        && previous.hit_target == mark.hit_target
        && matches!(mark.shape, Shape::Circle { .. } | Shape::Text(_) | Shape::Glyph { .. })
}

impl TrackedFrame {
    /// Returns the marks and objects of `scene`, at rest.
    pub(super) fn of(scene: &Scene, is_exact: &dyn Fn(&Mark) -> bool) -> Self {
        let marks = scene.marks().enumerate().filter(|(_, mark)| !is_exact(mark));
        let tracks = marks.map(|(order, mark)| Track::new(mark.clone(), order)).collect();
        let mut frame = Self { tracks, objects: Vec::new() };
        let mut objects_by_key: VecMap<u32, usize> = VecMap::new();
        // Nodes come first, because their marks can be below their bodies.
        frame.add_nodes(&mut objects_by_key);
        for index in 0..frame.tracks.len() {
            let object = frame.object_of(index, &mut objects_by_key);
            frame.tracks[index].object = object;
            if let (Some(object), Shape::Text(_)) = (object, &frame.tracks[index].mark.shape) {
                frame.objects[object].has_text = true;
            }
        }
        // An object without a name of its own can only be recognised by its place.
        for object in frame.objects.iter_mut().filter(|object| !object.is_named) {
            let Rect { x, y, width, height } = extent(&object.body.shape);
            object.key = digest((object.key, [x, y, width, height].map(f64::to_bits)));
        }
        frame
    }

    /// Adds an object for each node. Its body is the node's first mark in the layer of the nodes that has no identity.
    fn add_nodes(&mut self, objects_by_key: &mut VecMap<u32, usize>) {
        for index in 0..self.tracks.len() {
            let Mark { identity, hit_target, layer, .. } = self.tracks[index].mark;
            if identity == Identity::default()
                && layer == Layer::Nodes
                && matches!(hit_target, HitTarget::Node(_))
            {
                objects_by_key.entry(key_of(identity, hit_target)).or_insert_with(|| self.add_object(index));
            }
        }
    }

    /// Returns the object of the track at `index`, after adding it if the track is its body.
    fn object_of(&mut self, index: usize, objects_by_key: &mut VecMap<u32, usize>) -> Option<usize> {
        let mark = &self.tracks[index].mark;
        let key = key_of(mark.identity, mark.hit_target);
        // A mark without an identity moves with its node, if it lies on that.
        if mark.identity == Identity::default() {
            return objects_by_key.get(&key).copied().filter(|&node| self.objects[node].carries(mark));
        }
        // All plain marks with one name form one object.
        if mark.identity.role == MarkRole::Plain {
            return Some(*objects_by_key.entry(key).or_insert_with(|| self.add_object(index)));
        }
        // Any other mark is part of a widget, whose marks are consecutive.
        if index > 0 && continues_widget(&self.tracks[index - 1].mark, mark) {
            return self.tracks[index - 1].object;
        }
        let object = self.add_object(index);
        // Two widgets with the same name, such as two equal chips, cannot be told apart by it.
        if let Some(namesake) = objects_by_key.insert(key, object) {
            self.objects[namesake].is_named = false;
            self.objects[object].is_named = false;
        }
        Some(object)
    }

    /// Adds an object whose body is the track at `index`, and returns the object's index.
    fn add_object(&mut self, index: usize) -> usize {
        self.tracks[index].is_body = true;
        let body = self.tracks[index].mark.clone();
        self.objects.push(Object {
            key: key_of(body.identity, body.hit_target),
            is_named: body.identity.name != 0 || body.identity == Identity::default(),
            body,
            has_text: false,
            follows_time: false,
            movement: None,
        });
        self.objects.len() - 1
    }

    /// Returns the time until the labelled objects of `owner` that slide, as in a list that scrolls, have cleared their
    /// old places.
    pub(super) fn time_to_clear(&self, owner: HitTarget) -> f64 {
        let own = self.objects.iter().filter(|object| object.body.hit_target == owner);
        own.map(Object::time_to_clear).fold(0.0, f64::max)
    }

    /// Returns the centre of the node with this code, if it is drawn.
    pub(super) fn center_of(&self, node: u16) -> Option<Point> {
        let object = self
            .objects
            .iter()
            .find(|object| object.is_node() && object.body.hit_target == HitTarget::Node(node))?;
        Some(object.body.bounds().center())
    }

    /// Inserts a leaving track of an earlier frame: after others that leave at its place in the paint order, and before
    /// the mark of this frame that has that place.
    pub(super) fn insert_leaving(&mut self, track: Track) {
        let is_below =
            |other: &Track| other.order < track.order || (other.order == track.order && other.is_leaving());
        let index = self.tracks.partition_point(is_below);
        self.tracks.insert(index, track);
    }

    /// Lets time pass.
    pub(super) fn age(&mut self, elapsed: f64) {
        self.tracks.retain_mut(|track| track.age(elapsed));
        for object in &mut self.objects {
            let Some(movement) = &mut object.movement else { continue };
            movement.progress += elapsed / movement.approach.duration();
            if movement.progress >= 1.0 {
                object.movement = None;
            }
        }
    }
}

impl Object {
    pub(super) fn is_node(&self) -> bool {
        self.body.identity == Identity::default()
    }

    /// Returns whether this node takes along a mark that has no name of its own.
    pub(super) fn carries(&self, mark: &Mark) -> bool {
        mark.hit_target == self.body.hit_target
            && (mark.layer == Layer::Nodes
                || extent(&self.body.shape).inflated(NODE_MARGIN).contains(extent(&mark.shape).center()))
    }

    pub(super) const fn is_displaced(&self) -> bool {
        self.movement.is_some()
    }

    pub(super) fn is_raised(&self) -> bool {
        self.movement.as_ref().is_some_and(|movement| movement.is_raised)
    }

    /// Returns whether the object is on its way from a message or from another of its owner's places.
    pub(super) fn is_arriving(&self) -> bool {
        let approach = self.movement.as_ref().map(|movement| movement.approach);
        matches!(approach, Some(Approach::Transfer | Approach::Delivery))
    }

    fn time_to_clear(&self) -> f64 {
        match self.movement {
            Some(Movement { approach: Approach::Slide | Approach::Redirect, progress, .. })
                if self.has_text && !self.is_node() =>
            {
                (CLEARING_PROGRESS - progress).max(0.0)
            }
            _ => 0.0,
        }
    }

    /// Returns whether the body can take the shape that it had in `old`.
    pub(super) fn can_follow(&self, old: &Self) -> bool {
        match (&self.body.shape, &old.body.shape) {
            (Shape::Path(own), Shape::Path(other)) => own.len() == other.len(),
            (own, other) => discriminant(own) == discriminant(other),
        }
    }

    /// Starts to move the object after `delay`, from where its body is `origin` and its other marks have `scale`
    /// times their size.
    pub(super) fn start_from(&mut self, origin: Shape, scale: f64, approach: Approach, delay: f64) {
        let is_raised = matches!(approach, Approach::Transfer | Approach::Delivery | Approach::Crossing);
        self.movement = Some(Movement { origin, scale, approach, progress: -delay, is_raised });
    }

    /// Takes over from the same object in the previous frame. Returns whether it has moved or is still moving.
    pub(super) fn continue_from(&mut self, old: &Self, change: Change, may_move: bool) -> bool {
        let center = extent(&self.body.shape).center();
        let has_moved = may_move && center.distance(extent(&old.body.shape).center()) > 1e-6;
        // What moves without a step, such as a marker on a time axis, is drawn in its true place, so that it never lags.
        self.follows_time = if change == Change::Time { has_moved } else { old.follows_time };
        if !has_moved {
            self.movement.clone_from(&old.movement);
        } else if !self.follows_time {
            let origin = old.shown_body();
            let is_chip = matches!(self.body.identity.role, MarkRole::Chip | MarkRole::Datum);
            let is_far = center.distance(extent(&origin).center()) > MAX_SHIFT;
            self.movement = Some(Movement {
                is_raised: old.is_raised() || (is_chip && is_far),
                origin,
                scale: old.movement.as_ref().map_or(1.0, Movement::scale),
                approach: if old.is_displaced() { Approach::Redirect } else { Approach::Slide },
                progress: 0.0,
            });
        }
        has_moved || self.is_displaced()
    }

    /// Returns the body where it is drawn now.
    pub(super) fn shown_body(&self) -> Shape {
        let mut shape = self.body.shape.clone();
        let Some(movement) = &self.movement else { return shape };
        let ahead = movement.ahead();
        shape.move_towards(&movement.origin, ahead);
        if movement.approach != Approach::Crossing {
            return shape;
        }
        // A crossing leaves the straight line to stay at the lower level: it rises late, or descends early.
        let rise = movement.origin.bounds().y - self.body.shape.bounds().y;
        let behind = 1.0 - ahead;
        let rise_ahead = if rise > 0.0 { 1.0 - behind.powi(6) } else { ahead.powi(6) };
        let mut mark = Mark { shape, ..self.body.clone() };
        mark.transform(1.0, Point::new(0.0, rise * (rise_ahead - ahead)));
        mark.shape
    }

    /// Moves one of the object's marks from its true place to where it is drawn now.
    pub(super) fn displace(&self, mark: &mut Mark, is_body: bool) {
        let Some(movement) = &self.movement else { return };
        if is_body {
            mark.shape = self.shown_body();
            return;
        }
        // The mark follows the nearest point of the body, so a badge stays at its corner while the body grows.
        let body = extent(&self.body.shape);
        let center = extent(&mark.shape).center();
        let fraction =
            |offset: f64, length: f64| if length > 0.0 { (offset / length).clamp(0.0, 1.0) } else { 0.5 };
        let x = fraction(center.x - body.x, body.width);
        let y = fraction(center.y - body.y, body.height);
        let shown = center + (extent(&self.shown_body()).at(x, y) - body.at(x, y));
        mark.transform(movement.scale(), shown - center * movement.scale());
    }
}
