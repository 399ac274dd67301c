//! Marks, each consisting of a shape, a style, a hit target and a layer.

use std::fmt;

use crate::{ColorToken, Icon, Identity, MarkRole, Point, Rect, Segment, Text, Theme, theme};

/// The object that is selected by clicking a mark.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum HitTarget {
    /// Not selectable.
    #[default]
    None,
    /// A node.
    Node(u16),
    /// A message, by its id in the run.
    Message(u64),
    /// The link between two nodes.
    Link(u16, u16),
    /// A network partition.
    Partition(u32),
    /// A part of a node, such as one entry of its log.
    Part {
        /// The node.
        node: u16,
        /// The lab-defined index of the part.
        part: u16,
    },
    /// A key of a store or a ring.
    Key(u32),
}

impl fmt::Display for HitTarget {
    /// Formats the target for use in attributes and selectors: `node-3`, `message-17`, `link-1-2`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::None => f.write_str("none"),
            Self::Node(node) => write!(f, "node-{node}"),
            Self::Message(message) => write!(f, "message-{message}"),
            Self::Link(from, to) => write!(f, "link-{from}-{to}"),
            Self::Partition(id) => write!(f, "cut-{id}"),
            Self::Part { node, part } => write!(f, "part-{node}-{part}"),
            Self::Key(key) => write!(f, "key-{key}"),
        }
    }
}

/// A layer of a scene, in paint order from bottom to top.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Layer {
    /// Links between nodes, and other background marks.
    Links,
    /// Network partitions.
    Partitions,
    /// Messages in flight.
    Messages,
    /// Nodes with their rings, arcs and badges.
    Nodes,
    /// Logs, queues, shards and panels.
    Strips,
    /// Labels that must not be covered.
    Labels,
    /// The selection highlight.
    Selection,
}

impl Layer {
    /// All layers, from bottom to top.
    pub const ALL: [Self; 7] = [
        Self::Links,
        Self::Partitions,
        Self::Messages,
        Self::Nodes,
        Self::Strips,
        Self::Labels,
        Self::Selection,
    ];
}

/// The geometry of a mark.
#[derive(Clone, Debug, PartialEq)]
pub enum Shape {
    /// A disc, or a ring if it is only stroked.
    Circle {
        /// The centre.
        center: Point,
        /// Radius in pixels.
        radius: f64,
    },
    /// A square rotated by 45 degrees.
    Diamond {
        /// The centre.
        center: Point,
        /// The distance from the centre to a corner, in pixels.
        radius: f64,
    },
    /// A stroked circular arc; see [`arc_sweep`] for how the sweep is clamped.
    Arc {
        /// The centre of the circle.
        center: Point,
        /// Radius in pixels.
        radius: f64,
        /// The start angle, in turns clockwise from 12 o'clock.
        start: f64,
        /// The clockwise extent, in turns.
        sweep: f64,
    },
    /// A rectangle.
    Rect {
        /// The position and size.
        rect: Rect,
        /// Radius of its corners in pixels.
        corner: f64,
    },
    /// A straight line.
    Line {
        /// One end.
        from: Point,
        /// The other end.
        to: Point,
    },
    /// A triangular arrowhead.
    Arrowhead {
        /// The position of the tip.
        tip: Point,
        /// The unit vector along which it points.
        direction: Point,
        /// The distance from tip to base, in pixels.
        length: f32,
        /// Width of the base, in pixels.
        width: f32,
    },
    /// Lines and curves.
    Path(Vec<Segment>),
    /// A line of text.
    Text(Text),
    /// An icon.
    Glyph {
        /// The icon to draw.
        icon: Icon,
        /// The centre.
        at: Point,
        /// The width and height of the icon's box in pixels. The natural size is 16.
        size: f64,
    },
}

impl Shape {
    /// Returns the corners of a diamond, clockwise from the top.
    #[must_use]
    pub fn diamond_corners(center: Point, radius: f64) -> [Point; 4] {
        [
            Point::new(center.x, center.y - radius),
            Point::new(center.x + radius, center.y),
            Point::new(center.x, center.y + radius),
            Point::new(center.x - radius, center.y),
        ]
    }

    /// Returns the corners of an arrowhead: the tip, then both ends of the base.
    #[must_use]
    pub fn arrowhead_corners(tip: Point, direction: Point, length: f32, width: f32) -> [Point; 3] {
        let base = tip - direction * f64::from(length);
        let half = direction.perpendicular() * (f64::from(width) / 2.0);
        [tip, base + half, base - half]
    }
}

/// The normalised extent of an arc.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum ArcSweep {
    /// Nothing is drawn: the sweep is not positive or is NaN.
    Nothing,
    /// A sweep in turns, of at least half a degree and less than a full circle.
    Part(f64),
    /// The whole circle, which no arc command can draw.
    Whole,
}

/// The minimum sweep, half a degree. The endpoints of a smaller arc would round to the same point, which
/// renderers either drop or draw as a full circle.
const MIN_ARC_SWEEP: f64 = 0.5 / 360.0;

/// Normalises a sweep in turns so that all renderers draw the same arc.
#[must_use]
pub fn arc_sweep(sweep: f64) -> ArcSweep {
    if sweep.is_nan() || sweep <= 0.0 {
        ArcSweep::Nothing
    } else if sweep > 1.0 - MIN_ARC_SWEEP {
        ArcSweep::Whole
    } else {
        ArcSweep::Part(sweep.max(MIN_ARC_SWEEP))
    }
}

/// Width in pixels of the halo around a text.
pub const HALO_WIDTH: f64 = 4.0;
/// Distance in pixels between the lines of a hatch, which run at 45 degrees.
pub const HATCH_PITCH: f64 = 6.0;
/// Width in pixels of the lines of a hatch.
pub const HATCH_WIDTH: f64 = 1.5;
/// The share of its colours that a dimmed mark keeps.
const DIMMED_OPACITY: f32 = 0.4;

/// The colours, stroke and opacity of a mark. Shapes are painted in the order fill, hatching, stroke, and text in
/// the order halo, fill.
///
/// A mark with no fill, hatching or stroke is invisible but is hit-tested as if filled, which makes it usable
/// as a touch target.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Style {
    /// The fill or text colour.
    pub fill: Option<ColorToken>,
    /// The stroke colour.
    pub stroke: Option<ColorToken>,
    /// The colour of the halo around text, [`HALO_WIDTH`] wide.
    pub halo: Option<ColorToken>,
    /// Width of the stroke in pixels.
    pub width: f32,
    /// The opacity, from 0 (transparent) to 1.
    pub opacity: f32,
    /// The dash and gap lengths in pixels.
    pub dash: Option<(f32, f32)>,
    /// Whether hatching in [`ColorToken::Hatch`] covers the fill.
    pub hatch: bool,
    /// Whether strokes have round caps, which turn dashes of length 1 into dots.
    pub round: bool,
    /// How far the colours are mixed with the background, from 0 to the 1 of [`Style::dimmed`].
    pub dimming: f32,
}

impl Default for Style {
    fn default() -> Self {
        Self {
            fill: None,
            stroke: None,
            halo: None,
            width: 1.0,
            opacity: 1.0,
            dash: None,
            hatch: false,
            round: false,
            dimming: 0.0,
        }
    }
}

impl Style {
    /// Creates a fill-only style.
    #[must_use]
    pub fn fill(color_token: ColorToken) -> Self {
        Self { fill: Some(color_token), ..Self::default() }
    }

    /// Creates a stroke-only style, `width` pixels wide.
    #[must_use]
    pub fn stroke(color_token: ColorToken, width: f32) -> Self {
        Self { stroke: Some(color_token), width, ..Self::default() }
    }

    /// Creates the hatched style of a crashed node.
    #[must_use]
    pub fn down() -> Self {
        Self { hatch: true, ..Self::fill(ColorToken::NodeDown) }.with_stroke(ColorToken::Hatch, 1.5)
    }

    /// Sets the fill.
    #[must_use]
    pub fn with_fill(self, color_token: ColorToken) -> Self {
        Self { fill: Some(color_token), ..self }
    }

    /// Sets the stroke and its width in pixels.
    #[must_use]
    pub fn with_stroke(self, color_token: ColorToken, width: f32) -> Self {
        Self { stroke: Some(color_token), width, ..self }
    }

    /// Sets the text halo.
    #[must_use]
    pub fn with_halo(self, color_token: ColorToken) -> Self {
        Self { halo: Some(color_token), ..self }
    }

    /// Sets dashes of `on` pixels with gaps of `off`. Dashes denote tentative or non-durable state.
    #[must_use]
    pub fn dashed(self, on: f32, off: f32) -> Self {
        Self { dash: Some((on, off)), ..self }
    }

    /// Uses round line caps.
    #[must_use]
    pub fn rounded(self) -> Self {
        Self { round: true, ..self }
    }

    /// Multiplies the opacity by a factor between 0 and 1.
    #[must_use]
    pub fn faded(self, opacity: f32) -> Self {
        Self { opacity: self.opacity * opacity, ..self }
    }

    /// Keeps 40% of each colour. Unlike a [faded](Self::faded) shape, a dimmed one still covers what is behind it.
    #[must_use]
    pub fn dimmed(self) -> Self {
        Self { dimming: 1.0, ..self }
    }

    /// Returns whether the style is dimmed at all.
    #[must_use]
    pub fn is_dimmed(&self) -> bool {
        self.dimming > 0.0
    }

    /// Returns the styles in which a renderer paints a shape, from the bottom up. None of them is dimmed.
    pub fn passes(self) -> impl Iterator<Item = Self> {
        let plain = Self { dimming: 0.0, ..self };
        let is_opaque = |fill| theme::color(fill, Theme::Light).alpha == u8::MAX;
        let backing = (self.is_dimmed() && self.fill.is_some_and(is_opaque))
            .then(|| Self::fill(ColorToken::Sheet).faded(self.opacity));
        backing.into_iter().chain([plain.faded(1.0 - self.dimming + DIMMED_OPACITY * self.dimming)])
    }

    /// Adds hatching over the fill.
    #[must_use]
    pub fn hatched(self) -> Self {
        Self { hatch: true, ..self }
    }

    /// Returns whether the style paints anything.
    #[must_use]
    pub fn is_visible(&self) -> bool {
        self.opacity > 0.0 && (self.fill.is_some() || self.hatch || self.stroke_width() > 0.0)
    }

    /// Returns the stroke width in pixels, or 0 if there is no stroke.
    #[must_use]
    pub fn stroke_width(&self) -> f64 {
        if self.stroke.is_some() { f64::from(self.width).max(0.0) } else { 0.0 }
    }

    /// Returns whether the interior counts in hit tests.
    pub(crate) fn is_solid(&self) -> bool {
        self.fill.is_some() || self.hatch || self.stroke.is_none()
    }
}

/// A drawable element of a scene.
#[derive(Clone, Debug, PartialEq)]
pub struct Mark {
    /// The geometry and position.
    pub shape: Shape,
    /// The colours, stroke and opacity.
    pub style: Style,
    /// The object that a click selects.
    pub hit_target: HitTarget,
    /// The layer on which the mark is painted.
    pub layer: Layer,
    /// The identity by which the mark is recognised in another scene.
    pub identity: Identity,
    /// The groups to which the mark belongs, one for each bit; see [`Scene::groups`](crate::Scene::groups).
    pub groups: u32,
}

impl Mark {
    /// Returns whether the mark is part of the token of a message in flight, which may pass over other marks. The card
    /// of a waiting message has a name, and is no token.
    #[must_use]
    pub const fn is_token(&self) -> bool {
        matches!(self.identity.role, MarkRole::Message(..) | MarkRole::MessageSymbol)
            && self.identity.name == 0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn mark_size_is_bounded() {
        // Thousands of marks are built per frame, so guard against accidental growth.
        let bytes = size_of::<Mark>();
        assert!(bytes <= 168, "a mark has grown to {bytes} bytes");
    }

    #[test]
    fn arc_sweep_is_clamped() {
        assert_eq!(arc_sweep(0.0), ArcSweep::Nothing);
        assert_eq!(arc_sweep(-0.2), ArcSweep::Nothing);
        assert_eq!(arc_sweep(f64::NAN), ArcSweep::Nothing);
        assert_eq!(arc_sweep(1e-9), ArcSweep::Part(0.5 / 360.0));
        assert_eq!(arc_sweep(0.3), ArcSweep::Part(0.3));
        assert_eq!(arc_sweep(0.9999), ArcSweep::Whole);
        assert_eq!(arc_sweep(7.0), ArcSweep::Whole);
    }

    #[test]
    fn hit_targets_format_uniquely() {
        let targets = [
            HitTarget::Node(3),
            HitTarget::Message(3),
            HitTarget::Link(1, 2),
            HitTarget::Partition(3),
            HitTarget::Part { node: 1, part: 2 },
            HitTarget::Key(3),
        ];
        let names: std::collections::BTreeSet<_> = targets.iter().map(HitTarget::to_string).collect();
        assert_eq!(names.len(), targets.len());
        assert!(names.contains("part-1-2"));
    }

    #[test]
    fn empty_style_is_invisible_but_solid() {
        assert!(!Style::default().is_visible() && Style::default().is_solid());
        assert!(
            Style::stroke(ColorToken::Ink, 1.0).is_visible()
                && !Style::stroke(ColorToken::Ink, 1.0).is_solid()
        );
        assert!(!Style::fill(ColorToken::Ink).faded(0.0).is_visible());
    }

    #[test]
    fn dimmed_shape_covers_what_it_covered_before() {
        let passes = |style: Style| style.passes().collect::<Vec<_>>();
        let (body, wash) = (Style::fill(ColorToken::Ink), Style::fill(ColorToken::Wash));
        assert_eq!(passes(body), [body]);
        assert_eq!(passes(body.dimmed()), [Style::fill(ColorToken::Sheet), body.faded(0.4)]);
        assert_eq!(passes(wash.dimmed()), [wash.faded(0.4)]);
    }

    #[test]
    fn arrowhead_follows_direction() {
        let corners = Shape::arrowhead_corners(Point::new(10.0, 0.0), Point::new(1.0, 0.0), 10.0, 8.0);
        assert_eq!(corners, [Point::new(10.0, 0.0), Point::new(0.0, 4.0), Point::new(0.0, -4.0)]);
    }
}
