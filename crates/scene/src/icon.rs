//! Diagram icons, defined as outlines in a 16×16 box centred on the origin.

use crate::{Point, Segment};

/// A built-in icon.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Icon {
    /// A padlock for a held lock, 9×12 pixels at size 16.
    Lock,
    /// A cylinder for a disk or a forced write.
    Cylinder,
    /// A snowflake for a paused process or a held message.
    Frozen,
    /// A clock face for clock skew.
    Clock,
    /// A cross for a loss, crash or violation.
    Cross,
    /// A tick for a property that holds.
    Tick,
    /// A star for a note.
    Star,
    /// An hourglass for a slow processor.
    Processor,
    /// A person for a client.
    User,
    /// Two stacked units for a server.
    Server,
    /// An eye for a monitor or controller.
    Eye,
    /// A branching line for a load balancer.
    FanOut,
    /// A key for a lock holder or fencing token.
    Key,
    /// A payment card.
    Card,
    /// An aeroplane for a flight booking.
    Plane,
    /// A bed for a hotel booking.
    Bed,
    /// A sword for the order to attack.
    Sword,
    /// A flag for the order to retreat.
    Flag,
    /// A mask for a Byzantine node.
    Mask,
}

/// The paint mode of one part of an icon, which determines how the mark's colours apply to it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum IconPaint {
    /// Only stroked.
    Stroke,
    /// Filled with the fill colour, if any, and then stroked.
    FillAndStroke,
    /// Filled with the stroke colour.
    Solid,
}

/// One part of an icon. Strokes have round caps.
#[derive(Clone, Copy, Debug)]
pub struct IconPart {
    /// The paint mode.
    pub paint: IconPaint,
    /// The outline, in a 16×16 box centred on the origin; see [`Segment::transformed`].
    pub outline: &'static [Segment],
}

/// The width and height of the outlines' coordinate box.
pub(crate) const ICON_BOX: f64 = 16.0;

impl Icon {
    /// All icons.
    pub const ALL: [Self; 19] = [
        Self::Lock,
        Self::Cylinder,
        Self::Frozen,
        Self::Clock,
        Self::Cross,
        Self::Tick,
        Self::Star,
        Self::Processor,
        Self::User,
        Self::Server,
        Self::Eye,
        Self::FanOut,
        Self::Key,
        Self::Card,
        Self::Plane,
        Self::Bed,
        Self::Sword,
        Self::Flag,
        Self::Mask,
    ];

    /// Returns the icon's parts in paint order.
    #[must_use]
    pub fn parts(self) -> &'static [IconPart] {
        match self {
            Self::Lock => LOCK,
            Self::Cylinder => CYLINDER,
            Self::Frozen => FROZEN,
            Self::Clock => CLOCK,
            Self::Cross => CROSS,
            Self::Tick => TICK,
            Self::Star => STAR,
            Self::Processor => PROCESSOR,
            Self::User => USER,
            Self::Server => SERVER,
            Self::Eye => EYE,
            Self::FanOut => FAN_OUT,
            Self::Key => KEY,
            Self::Card => CARD,
            Self::Plane => PLANE,
            Self::Bed => BED,
            Self::Sword => SWORD,
            Self::Flag => FLAG,
            Self::Mask => MASK,
        }
    }

    /// Returns a part's segments, scaled to `size` pixels and centred on `at`.
    pub fn transformed_outline(part: &IconPart, at: Point, size: f64) -> impl Iterator<Item = Segment> {
        part.outline.iter().map(move |segment| segment.transformed(size / ICON_BOX, at))
    }
}

const fn move_to(x: f64, y: f64) -> Segment {
    Segment::Move(Point::new(x, y))
}

const fn line_to(x: f64, y: f64) -> Segment {
    Segment::Line(Point::new(x, y))
}

const fn curve_to(x1: f64, y1: f64, x2: f64, y2: f64, x: f64, y: f64) -> Segment {
    Segment::Cubic(Point::new(x1, y1), Point::new(x2, y2), Point::new(x, y))
}

const fn stroke(outline: &'static [Segment]) -> IconPart {
    IconPart { paint: IconPaint::Stroke, outline }
}

const fn solid(outline: &'static [Segment]) -> IconPart {
    IconPart { paint: IconPaint::Solid, outline }
}

const fn filled(outline: &'static [Segment]) -> IconPart {
    IconPart { paint: IconPaint::FillAndStroke, outline }
}

static LOCK: &[IconPart] = &[
    stroke(&[
        move_to(-2.8, -1.0),
        line_to(-2.8, -3.0),
        curve_to(-2.8, -4.55, -1.55, -5.8, 0.0, -5.8),
        curve_to(1.55, -5.8, 2.8, -4.55, 2.8, -3.0),
        line_to(2.8, -1.0),
    ]),
    solid(&[move_to(-4.5, -1.0), line_to(4.5, -1.0), line_to(4.5, 6.0), line_to(-4.5, 6.0), Segment::Close]),
];

static CYLINDER: &[IconPart] = &[
    filled(&[
        move_to(-5.0, -4.0),
        line_to(-5.0, 4.0),
        curve_to(-5.0, 5.4, -2.8, 6.5, 0.0, 6.5),
        curve_to(2.8, 6.5, 5.0, 5.4, 5.0, 4.0),
        line_to(5.0, -4.0),
    ]),
    filled(&[
        move_to(-5.0, -4.0),
        curve_to(-5.0, -5.22, -2.76, -6.2, 0.0, -6.2),
        curve_to(2.76, -6.2, 5.0, -5.22, 5.0, -4.0),
        curve_to(5.0, -2.78, 2.76, -1.8, 0.0, -1.8),
        curve_to(-2.76, -1.8, -5.0, -2.78, -5.0, -4.0),
        Segment::Close,
    ]),
];

static FROZEN: &[IconPart] = &[stroke(&[
    move_to(0.0, -5.5),
    line_to(0.0, 5.5),
    move_to(-4.76, -2.75),
    line_to(4.76, 2.75),
    move_to(-4.76, 2.75),
    line_to(4.76, -2.75),
])];

static CLOCK: &[IconPart] = &[
    filled(&[
        move_to(0.0, -4.0),
        curve_to(2.76, -4.0, 5.0, -1.76, 5.0, 1.0),
        curve_to(5.0, 3.76, 2.76, 6.0, 0.0, 6.0),
        curve_to(-2.76, 6.0, -5.0, 3.76, -5.0, 1.0),
        curve_to(-5.0, -1.76, -2.76, -4.0, 0.0, -4.0),
        Segment::Close,
    ]),
    stroke(&[
        move_to(0.0, -1.5),
        line_to(0.0, 1.0),
        line_to(2.0, 1.0),
        move_to(-2.0, -6.5),
        line_to(2.0, -6.5),
    ]),
];

static CROSS: &[IconPart] =
    &[stroke(&[move_to(-3.2, -3.2), line_to(3.2, 3.2), move_to(3.2, -3.2), line_to(-3.2, 3.2)])];

static TICK: &[IconPart] = &[stroke(&[move_to(-4.0, 0.5), line_to(-1.2, 3.3), line_to(4.2, -3.3)])];

static STAR: &[IconPart] = &[solid(&[
    move_to(0.0, -6.0),
    line_to(1.5, -2.1),
    line_to(5.7, -1.9),
    line_to(2.4, 0.8),
    line_to(3.5, 4.9),
    line_to(0.0, 2.6),
    line_to(-3.5, 4.9),
    line_to(-2.4, 0.8),
    line_to(-5.7, -1.9),
    line_to(-1.5, -2.1),
    Segment::Close,
])];

static PROCESSOR: &[IconPart] = &[
    stroke(&[move_to(-4.5, -6.0), line_to(4.5, -6.0), move_to(-4.5, 6.0), line_to(4.5, 6.0)]),
    stroke(&[move_to(-3.2, -6.0), line_to(3.2, 6.0), move_to(3.2, -6.0), line_to(-3.2, 6.0)]),
    solid(&[move_to(0.0, 1.2), line_to(2.6, 6.0), line_to(-2.6, 6.0), Segment::Close]),
];

static USER: &[IconPart] = &[
    stroke(&[
        move_to(0.0, -5.8),
        curve_to(1.55, -5.8, 2.8, -4.55, 2.8, -3.0),
        curve_to(2.8, -1.45, 1.55, -0.2, 0.0, -0.2),
        curve_to(-1.55, -0.2, -2.8, -1.45, -2.8, -3.0),
        curve_to(-2.8, -4.55, -1.55, -5.8, 0.0, -5.8),
        Segment::Close,
    ]),
    stroke(&[move_to(-5.5, 6.0), curve_to(-5.5, 0.8, 5.5, 0.8, 5.5, 6.0)]),
];

static SERVER: &[IconPart] = &[stroke(&[
    move_to(-6.0, -5.5),
    line_to(6.0, -5.5),
    line_to(6.0, -1.0),
    line_to(-6.0, -1.0),
    Segment::Close,
    move_to(-6.0, 1.0),
    line_to(6.0, 1.0),
    line_to(6.0, 5.5),
    line_to(-6.0, 5.5),
    Segment::Close,
    move_to(-3.5, -3.25),
    line_to(-2.5, -3.25),
    move_to(-3.5, 3.25),
    line_to(-2.5, 3.25),
])];

static EYE: &[IconPart] = &[
    stroke(&[
        move_to(-6.5, 0.0),
        curve_to(-3.5, -5.5, 3.5, -5.5, 6.5, 0.0),
        curve_to(3.5, 5.5, -3.5, 5.5, -6.5, 0.0),
        Segment::Close,
    ]),
    stroke(&[
        move_to(0.0, -1.8),
        curve_to(0.99, -1.8, 1.8, -0.99, 1.8, 0.0),
        curve_to(1.8, 0.99, 0.99, 1.8, 0.0, 1.8),
        curve_to(-0.99, 1.8, -1.8, 0.99, -1.8, 0.0),
        curve_to(-1.8, -0.99, -0.99, -1.8, 0.0, -1.8),
        Segment::Close,
    ]),
];

static FAN_OUT: &[IconPart] = &[stroke(&[
    move_to(-6.0, 0.0),
    line_to(6.0, 0.0),
    move_to(-2.0, 0.0),
    curve_to(1.0, 0.0, 1.0, -5.0, 6.0, -5.0),
    move_to(-2.0, 0.0),
    curve_to(1.0, 0.0, 1.0, 5.0, 6.0, 5.0),
])];

static KEY: &[IconPart] = &[
    stroke(&[
        move_to(-3.5, -2.8),
        curve_to(-1.95, -2.8, -0.7, -1.55, -0.7, 0.0),
        curve_to(-0.7, 1.55, -1.95, 2.8, -3.5, 2.8),
        curve_to(-5.05, 2.8, -6.3, 1.55, -6.3, 0.0),
        curve_to(-6.3, -1.55, -5.05, -2.8, -3.5, -2.8),
        Segment::Close,
    ]),
    stroke(&[move_to(-0.7, 0.0), line_to(6.3, 0.0), line_to(6.3, 3.0), move_to(3.5, 0.0), line_to(3.5, 2.4)]),
];

static CARD: &[IconPart] = &[stroke(&[
    move_to(-6.3, -4.5),
    line_to(6.3, -4.5),
    line_to(6.3, 4.5),
    line_to(-6.3, 4.5),
    Segment::Close,
    move_to(-6.3, -1.5),
    line_to(6.3, -1.5),
    move_to(-4.0, 2.0),
    line_to(-1.5, 2.0),
])];

static PLANE: &[IconPart] = &[stroke(&[
    move_to(6.5, 0.0),
    line_to(5.0, -1.1),
    line_to(1.5, -1.1),
    line_to(-1.5, -6.0),
    line_to(-3.0, -6.0),
    line_to(-1.5, -1.1),
    line_to(-4.3, -1.1),
    line_to(-5.5, -2.8),
    line_to(-6.5, -2.8),
    line_to(-5.7, 0.0),
    line_to(-6.5, 2.8),
    line_to(-5.5, 2.8),
    line_to(-4.3, 1.1),
    line_to(-1.5, 1.1),
    line_to(-3.0, 6.0),
    line_to(-1.5, 6.0),
    line_to(1.5, 1.1),
    line_to(5.0, 1.1),
    Segment::Close,
])];

static BED: &[IconPart] = &[
    stroke(&[
        move_to(-6.3, -4.5),
        line_to(-6.3, 5.0),
        move_to(-6.3, 2.5),
        line_to(6.3, 2.5),
        move_to(-1.0, 2.5),
        line_to(-1.0, -2.0),
        line_to(4.0, -2.0),
        curve_to(5.5, -2.0, 6.3, -1.0, 6.3, 0.5),
        line_to(6.3, 5.0),
    ]),
    stroke(&[
        move_to(-3.6, -1.6),
        curve_to(-2.88, -1.6, -2.3, -1.02, -2.3, -0.3),
        curve_to(-2.3, 0.42, -2.88, 1.0, -3.6, 1.0),
        curve_to(-4.32, 1.0, -4.9, 0.42, -4.9, -0.3),
        curve_to(-4.9, -1.02, -4.32, -1.6, -3.6, -1.6),
        Segment::Close,
    ]),
];

static SWORD: &[IconPart] = &[
    filled(&[
        move_to(-3.4, 1.2),
        line_to(3.4, -5.6),
        line_to(6.2, -6.2),
        line_to(5.6, -3.4),
        line_to(-1.2, 3.4),
    ]),
    stroke(&[move_to(-5.0, -0.4), line_to(0.4, 5.0), move_to(-2.3, 2.3), line_to(-6.0, 6.0)]),
];

static FLAG: &[IconPart] = &[stroke(&[
    move_to(-4.5, 6.5),
    line_to(-4.5, -5.5),
    line_to(5.5, -5.5),
    line_to(3.0, -2.5),
    line_to(5.5, 0.5),
    line_to(-4.5, 0.5),
])];

// The eyes wind in the opposite direction to the outline, which leaves them unfilled.
static MASK: &[IconPart] = &[solid(&[
    move_to(-8.0, -3.0),
    curve_to(-5.0, -4.5, -2.0, -4.0, 0.0, -3.0),
    curve_to(2.0, -4.0, 5.0, -4.5, 8.0, -3.0),
    curve_to(8.0, 5.0, 3.0, 5.0, 0.0, 2.0),
    curve_to(-3.0, 5.0, -8.0, 5.0, -8.0, -3.0),
    Segment::Close,
    move_to(-6.0, -1.5),
    curve_to(-5.5, 1.5, -3.0, 1.5, -1.8, 0.5),
    curve_to(-2.5, -1.5, -4.0, -2.0, -6.0, -1.5),
    Segment::Close,
    move_to(6.0, -1.5),
    curve_to(4.0, -2.0, 2.5, -1.5, 1.8, 0.5),
    curve_to(3.0, 1.5, 5.5, 1.5, 6.0, -1.5),
    Segment::Close,
])];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_outline_starts_with_a_move_and_stays_in_its_box() {
        for icon in Icon::ALL {
            for part in icon.parts() {
                assert!(matches!(part.outline.first(), Some(Segment::Move(_))), "{icon:?}");
                for segment in part.outline {
                    let (Segment::Move(end) | Segment::Line(end) | Segment::Cubic(_, _, end)) = segment
                    else {
                        continue;
                    };
                    assert!(end.x.abs() <= ICON_BOX / 2.0 && end.y.abs() <= ICON_BOX / 2.0, "{icon:?}");
                }
            }
        }
    }

    #[test]
    fn outline_is_scaled_and_translated() {
        let segments: Vec<_> = Icon::transformed_outline(&CROSS[0], Point::new(10.0, 20.0), 40.0).collect();
        assert_eq!(segments[0], Segment::Move(Point::new(2.0, 12.0)));
        assert_eq!(segments.len(), CROSS[0].outline.len());
    }
}
