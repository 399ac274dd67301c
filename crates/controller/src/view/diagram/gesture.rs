//! The state machine that tells taps from drags and partition lines.

use faultscope_core::NodeId;
use faultscope_lab::interaction::PlacedHotspot;
use faultscope_scene::{HitTarget, Point};

/// The distance after which a press becomes a drag.
const DRAG_THRESHOLD_PX: f64 = 6.0;
/// That distance while the pointer is still on the hotspot that it pressed.
const INNER_DRAG_THRESHOLD_PX: f64 = 14.0;
/// The time for which a finger must rest before it can draw a line that starts vertically, in milliseconds.
const HOLD_MS: f64 = 350.0;

/// What a press does if it becomes a drag.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum DragKind {
    None,
    /// It remains a tap on a message, whose menu says what can be done with it.
    Message,
    /// It draws a partition line.
    Line,
    /// It draws one if it starts sideways or after a hold, so that a vertical swipe still scrolls the page.
    Swipe,
    /// It pulls this node away from its centre, which is also given.
    Node(NodeId, Point),
    /// It drags the pressed hotspot.
    Hotspot,
}

/// A press that is still within the drag threshold.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Press {
    pub(super) from: Point,
    pub(super) at_ms: f64,
    pub(super) subject: HitTarget,
    /// A copy of the pressed hotspot, because playback may move it before the release.
    pub(super) hotspot: Option<PlacedHotspot>,
    pub(super) drag: DragKind,
}

/// The state of the gesture in progress.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) enum Gesture {
    #[default]
    Idle,
    Press(Press),
    /// Dragging this node, whose centre is also given.
    Node(NodeId, Point),
    /// Drawing a partition line from this point.
    Line(Point),
    /// Dragging a hotspot, with this selection.
    Hotspot(Vec<u32>),
    /// Swiping vertically, which is left to the browser.
    Scroll,
    /// Moved too far for a tap, with nothing to drag.
    Abandoned,
}

impl Gesture {
    /// Handles a pointer move at a time in milliseconds. Returns whether that has ended a press.
    pub(super) fn on_move(&mut self, at: Point, now_ms: f64) -> bool {
        let Self::Press(Press { from, at_ms, ref hotspot, drag, .. }) = *self else { return false };
        let threshold_px = match hotspot.as_ref().and_then(|it| it.reach(at, 0.0)) {
            None => DRAG_THRESHOLD_PX,
            Some(_) if drag == DragKind::None => f64::INFINITY,
            Some(_) => INNER_DRAG_THRESHOLD_PX,
        };
        if from.distance(at) < threshold_px {
            return false;
        }
        let is_sideways = (at.x - from.x).abs() > (at.y - from.y).abs();
        *self = match drag {
            DragKind::Message => return false,
            DragKind::Line => Self::Line(from),
            DragKind::Swipe if is_sideways || now_ms - at_ms >= HOLD_MS => Self::Line(from),
            DragKind::Node(node, center) => Self::Node(node, center),
            DragKind::Hotspot => Self::Hotspot(
                hotspot.as_ref().and_then(|it| it.hotspot.drag_selection.clone()).unwrap_or_default(),
            ),
            DragKind::Swipe => Self::Scroll,
            DragKind::None => Self::Abandoned,
        };
        true
    }

    pub(super) const fn is_dragging(&self) -> bool {
        matches!(self, Self::Line(_) | Self::Node(..) | Self::Hotspot(_))
    }
}
