//! A browser-independent state machine for taps, node drags and partition lines on the diagram.

use faultscope_scene::{HitTarget, Point};

use crate::intent::{Intent, Tool};

/// The distance after which a press becomes a drag.
pub(super) const DRAG_THRESHOLD_PX: f64 = 6.0;
/// The minimum length of a partition line. Shorter ones are treated as accidental.
const MIN_LINE_LENGTH_PX: f64 = 40.0;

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
        /// The code of the pressed node, if any, and the pointer's offset from its centre.
        grab_offset: Option<(u16, Point)>,
        /// Whether dragging draws a partition line.
        draws_line: bool,
    },
    /// Dragging a node.
    Drag {
        /// The node's code.
        node: u16,
        /// The pointer's offset from the node's centre.
        grab_offset: Point,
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
    /// The partition line or the hovered hotspot changed.
    Repaint,
    /// The node with this code was dragged to a position.
    Move(u16, Point),
    /// A node drag ended.
    Dropped,
    /// A subject was clicked or tapped.
    Tap(HitTarget),
    /// The hovered subject changed.
    Hover(HitTarget),
    /// A partition line was completed.
    Cut(Point, Point),
    /// A hotspot was tapped or dragged.
    Hotspot(Intent),
}

impl Gesture {
    /// Starts a gesture on `subject`. `center` is its centre if it is a node.
    pub fn press(at: Point, subject: HitTarget, center: Option<Point>, tool: Option<Tool>) -> Self {
        let grab_offset = match subject {
            HitTarget::Node(node) => center.map(|center| (node, at - center)),
            _ => None,
        };
        Self::Press { from: at, subject, grab_offset, draws_line: tool == Some(Tool::Cut) }
    }

    /// Handles a pointer move.
    pub fn on_move(&mut self, at: Point) -> GestureEvent {
        match *self {
            Self::Press { from, .. } if from.distance(at) < DRAG_THRESHOLD_PX => {
                return GestureEvent::Nothing;
            }
            Self::Press { from, draws_line: true, .. } => *self = Self::Line { from, to: at },
            Self::Press { grab_offset: Some((node, grab_offset)), .. } => {
                *self = Self::Drag { node, grab_offset }
            }
            Self::Press { .. } => *self = Self::Abandoned,
            Self::Line { from, .. } => *self = Self::Line { from, to: at },
            Self::Idle | Self::Drag { .. } | Self::Abandoned => {}
        }
        match *self {
            Self::Drag { node, grab_offset } => GestureEvent::Move(node, at - grab_offset),
            Self::Line { .. } => GestureEvent::Repaint,
            _ => GestureEvent::Nothing,
        }
    }

    /// Ends the gesture.
    pub fn on_release(&mut self) -> GestureEvent {
        match std::mem::take(self) {
            Self::Press { subject, .. } => GestureEvent::Tap(subject),
            Self::Line { from, to } if from.distance(to) >= MIN_LINE_LENGTH_PX => GestureEvent::Cut(from, to),
            Self::Line { .. } => GestureEvent::Repaint,
            Self::Drag { .. } => GestureEvent::Dropped,
            Self::Idle | Self::Abandoned => GestureEvent::Nothing,
        }
    }

    /// Returns the endpoints of the line being drawn.
    pub fn line(&self) -> Option<(Point, Point)> {
        match *self {
            Self::Line { from, to } => Some((from, to)),
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NODE: HitTarget = HitTarget::Node(3);

    fn at(x: f64, y: f64) -> Point {
        Point::new(x, y)
    }

    #[test]
    fn press_within_threshold_is_tap() {
        let mut gesture = Gesture::press(at(10.0, 10.0), NODE, Some(at(12.0, 12.0)), None);
        assert_eq!(gesture.on_move(at(13.0, 12.0)), GestureEvent::Nothing);
        assert_eq!(gesture.on_release(), GestureEvent::Tap(NODE));
        assert_eq!(gesture, Gesture::Idle);
        assert_eq!(gesture.on_release(), GestureEvent::Nothing);
    }

    #[test]
    fn drag_preserves_grab_offset() {
        let mut gesture = Gesture::press(at(10.0, 10.0), NODE, Some(at(12.0, 14.0)), None);
        assert_eq!(gesture.on_move(at(50.0, 10.0)), GestureEvent::Move(3, at(52.0, 14.0)));
        assert_eq!(gesture.on_move(at(51.0, 20.0)), GestureEvent::Move(3, at(53.0, 24.0)));
        assert_eq!(gesture.on_release(), GestureEvent::Dropped, "a drag should not end in a tap");
    }

    #[test]
    fn cut_tool_draws_line_from_any_subject() {
        for subject in [NODE, HitTarget::None, HitTarget::Link(1, 2)] {
            let mut gesture = Gesture::press(at(10.0, 10.0), subject, Some(at(12.0, 12.0)), Some(Tool::Cut));
            assert_eq!(gesture.on_move(at(10.0, 40.0)), GestureEvent::Repaint);
            assert_eq!(gesture.line(), Some((at(10.0, 10.0), at(10.0, 40.0))));
            gesture.on_move(at(10.0, 90.0));
            assert_eq!(gesture.on_release(), GestureEvent::Cut(at(10.0, 10.0), at(10.0, 90.0)));
            assert_eq!(gesture.line(), None);
        }
    }

    #[test]
    fn short_line_is_discarded() {
        let mut gesture = Gesture::press(at(10.0, 10.0), HitTarget::None, None, Some(Tool::Cut));
        gesture.on_move(at(30.0, 10.0));
        assert_eq!(gesture.on_release(), GestureEvent::Repaint, "the line should be discarded");
    }

    #[test]
    fn dragging_non_node_does_nothing() {
        let mut gesture = Gesture::press(at(10.0, 10.0), HitTarget::Message(4), None, None);
        assert_eq!(gesture.on_move(at(60.0, 10.0)), GestureEvent::Nothing);
        assert_eq!(gesture.on_move(at(10.0, 10.0)), GestureEvent::Nothing);
        assert_eq!(gesture.on_release(), GestureEvent::Nothing);
    }
}
