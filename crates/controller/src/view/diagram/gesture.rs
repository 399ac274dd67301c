//! The state machine that tells taps from drags and partition lines.
//!
//! Every gesture begins as a [`Press`], which already knows what it would drag. If the pointer is released within a few pixels,
//! it was a tap. Otherwise [`Gesture::on_move`] turns it into the drag that its [`DragKind`] names.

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
    /// It is abandoned.
    None,
    /// It remains a tap on a message, whose menu says what can be done with it.
    Message,
    /// It draws a partition line.
    Line,
    /// It draws one if it starts sideways or after a hold, so that a vertical swipe still scrolls the page.
    Swipe,
    /// It pulls a node away from its centre.
    Node { node: NodeId, center: Point },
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

impl Press {
    /// Returns the distance from the press at which a pointer that is now `at` stops being a tap.
    fn drag_threshold_px(&self, at: Point) -> f64 {
        let is_on_hotspot = self.hotspot.as_ref().is_some_and(|placed| placed.reach(at, 0.0).is_some());
        if !is_on_hotspot {
            DRAG_THRESHOLD_PX
        } else if self.drag == DragKind::None {
            // A button stays pressed for as long as the pointer is on it.
            f64::INFINITY
        } else {
            INNER_DRAG_THRESHOLD_PX
        }
    }
}

/// The state of the gesture in progress.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) enum Gesture {
    #[default]
    Idle,
    Press(Press),
    /// Pulling a node away from its centre.
    Node {
        node: NodeId,
        center: Point,
    },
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
        let Self::Press(press) = &*self else { return false };
        let from = press.from;
        if from.distance(at) < press.drag_threshold_px(at) {
            return false;
        }
        let is_sideways = (at.x - from.x).abs() > (at.y - from.y).abs();
        let was_held = now_ms - press.at_ms >= HOLD_MS;
        *self = match press.drag {
            DragKind::None => Self::Abandoned,
            DragKind::Message => return false,
            DragKind::Line => Self::Line(from),
            DragKind::Swipe if is_sideways || was_held => Self::Line(from),
            DragKind::Swipe => Self::Scroll,
            DragKind::Node { node, center } => Self::Node { node, center },
            DragKind::Hotspot => {
                let selection =
                    press.hotspot.as_ref().and_then(|placed| placed.hotspot.drag_selection.clone());
                Self::Hotspot(selection.unwrap_or_default())
            }
        };
        true
    }

    pub(super) const fn is_dragging(&self) -> bool {
        matches!(self, Self::Line(_) | Self::Node { .. } | Self::Hotspot(_))
    }
}
