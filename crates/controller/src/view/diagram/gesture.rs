//! A browser-independent state machine for taps, node drags and partition lines on the diagram.

use faultscope_core::NodeId;
use faultscope_scene::{HitTarget, Point};

use crate::intent::Intent;

/// The distance after which a press becomes a drag.
pub(super) const DRAG_THRESHOLD_PX: f64 = 6.0;
/// The minimum length of a partition line. Shorter ones are treated as accidental.
const MIN_LINE_LENGTH_PX: f64 = 40.0;
/// The distance by which a node must be dragged to be isolated.
const ISOLATING_DRAG_PX: f64 = 56.0;
/// The time for which a finger must rest before it can draw a line that starts vertically, in milliseconds.
const HOLD_MS: f64 = 350.0;

/// What a press does if it becomes a drag.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum DragKind {
    /// Nothing.
    None,
    /// It draws a partition line.
    Line,
    /// It draws one if it starts sideways or after a hold, so that a vertical swipe still scrolls the page. Holds the time of
    /// the press, in milliseconds.
    Swipe(f64),
    /// It pulls this node away from its centre, which is also given.
    Node(NodeId, Point),
}

/// The state of the gesture in progress.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub enum Gesture {
    /// Nothing is pressed.
    #[default]
    Idle,
    /// Pressed, and still within the drag threshold.
    Press {
        /// The position of the press.
        from: Point,
        /// The item under the pointer.
        subject: HitTarget,
        /// What a drag would do.
        kind: DragKind,
    },
    /// Dragging a node.
    Drag {
        /// The dragged node.
        node: NodeId,
        /// The node's centre.
        from: Point,
        /// The position of the pointer.
        to: Point,
    },
    /// Drawing a partition line.
    Line {
        /// The start of the line.
        from: Point,
        /// The position of the pointer.
        to: Point,
    },
    /// Moved too far for a tap, with nothing to drag.
    Abandoned,
}

/// The result of a pointer event.
#[derive(Clone, Debug, PartialEq)]
pub enum GestureEvent {
    /// Nothing changed.
    Nothing,
    /// The drag or the hovered hotspot changed.
    Repaint,
    /// A node's drag ended, and whether that was far enough from its place to isolate it.
    Dropped(NodeId, bool),
    /// A subject was clicked or tapped.
    Tap(HitTarget),
    /// The hovered subject changed.
    Hover(HitTarget),
    /// A partition line was completed.
    Cut(Point, Point),
    /// A hotspot was tapped or dragged.
    Hotspot(Intent),
}

/// Returns whether a drag from a node's centre is long enough to isolate it.
pub fn is_isolating(from: Point, to: Point) -> bool {
    from.distance(to) >= ISOLATING_DRAG_PX
}

impl Gesture {
    /// Handles a pointer move at a time in milliseconds.
    pub fn on_move(&mut self, at: Point, now_ms: f64) -> GestureEvent {
        *self = match *self {
            Self::Press { from, .. } if from.distance(at) < DRAG_THRESHOLD_PX => {
                return GestureEvent::Nothing;
            }
            Self::Press { from, kind: DragKind::Swipe(pressed_ms), .. }
                if (at.x - from.x).abs() > (at.y - from.y).abs() || now_ms - pressed_ms >= HOLD_MS =>
            {
                Self::Line { from, to: at }
            }
            Self::Press { from, kind: DragKind::Line, .. } | Self::Line { from, .. } => {
                Self::Line { from, to: at }
            }
            Self::Press { kind: DragKind::Node(node, from), .. } | Self::Drag { node, from, .. } => {
                Self::Drag { node, from, to: at }
            }
            Self::Press { .. } | Self::Abandoned => Self::Abandoned,
            Self::Idle => Self::Idle,
        };
        if self.is_dragging() { GestureEvent::Repaint } else { GestureEvent::Nothing }
    }

    /// Ends the gesture.
    pub fn on_release(&mut self) -> GestureEvent {
        match std::mem::take(self) {
            Self::Press { subject, .. } => GestureEvent::Tap(subject),
            Self::Line { from, to } if from.distance(to) >= MIN_LINE_LENGTH_PX => GestureEvent::Cut(from, to),
            Self::Line { .. } => GestureEvent::Repaint,
            Self::Drag { node, from, to } => GestureEvent::Dropped(node, is_isolating(from, to)),
            Self::Idle | Self::Abandoned => GestureEvent::Nothing,
        }
    }

    /// Returns whether a line is being drawn or a node dragged, so that the page must not scroll.
    pub const fn is_dragging(&self) -> bool {
        matches!(self, Self::Line { .. } | Self::Drag { .. })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SUBJECT: HitTarget = HitTarget::Node(3);
    const FROM: Point = Point::new(10.0, 10.0);

    /// Presses at time 0, moves by each offset at `now_ms`, and releases.
    fn drag(kind: DragKind, offsets: &[(f64, f64)], now_ms: f64) -> GestureEvent {
        let mut gesture = Gesture::Press { from: FROM, subject: SUBJECT, kind };
        for &(x, y) in offsets {
            gesture.on_move(FROM + Point::new(x, y), now_ms);
        }
        let event = gesture.on_release();
        assert_eq!(gesture.on_release(), GestureEvent::Nothing);
        event
    }

    #[test]
    fn press_within_threshold_is_tap() {
        assert_eq!(drag(DragKind::Line, &[(3.0, 2.0)], 10.0), GestureEvent::Tap(SUBJECT));
    }

    #[test]
    fn line_cuts_unless_it_is_short() {
        let to = Point::new(10.0, 90.0);
        assert_eq!(drag(DragKind::Line, &[(0.0, 30.0), (0.0, 80.0)], 10.0), GestureEvent::Cut(FROM, to));
        assert_eq!(drag(DragKind::Line, &[(20.0, 0.0)], 10.0), GestureEvent::Repaint);
    }

    #[test]
    fn swipe_cuts_only_if_it_starts_sideways_or_after_a_hold() {
        let cut = GestureEvent::Cut(FROM, Point::new(10.0, 90.0));
        for (first, now_ms, expected) in [
            ((8.0, 2.0), 10.0, cut.clone()),
            ((2.0, 8.0), HOLD_MS, cut),
            ((2.0, 8.0), 10.0, GestureEvent::Nothing),
        ] {
            assert_eq!(drag(DragKind::Swipe(0.0), &[first, (0.0, 80.0)], now_ms), expected, "{first:?}");
        }
    }

    #[test]
    fn node_is_isolated_only_if_it_is_dropped_far_away() {
        let node = NodeId::server(3);
        for (last, is_far) in [((0.0, 80.0), true), ((0.0, 2.0), false)] {
            let event = drag(DragKind::Node(node, FROM), &[(90.0, 0.0), last], 10.0);
            assert_eq!(event, GestureEvent::Dropped(node, is_far));
        }
    }

    #[test]
    fn drag_that_does_nothing_is_no_tap() {
        assert_eq!(drag(DragKind::None, &[(50.0, 0.0), (0.0, 0.0)], 10.0), GestureEvent::Nothing);
    }
}
