//! A browser-independent state machine for taps and partition lines on the diagram.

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
        /// Whether dragging draws a partition line.
        draws_line: bool,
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
    /// Starts a gesture on `subject`.
    pub fn press(at: Point, subject: HitTarget, tool: Option<Tool>) -> Self {
        Self::Press { from: at, subject, draws_line: tool == Some(Tool::Cut) }
    }

    /// Handles a pointer move.
    pub fn on_move(&mut self, at: Point) -> GestureEvent {
        match *self {
            Self::Press { from, .. } if from.distance(at) < DRAG_THRESHOLD_PX => {
                return GestureEvent::Nothing;
            }
            Self::Press { from, draws_line: true, .. } => *self = Self::Line { from, to: at },
            Self::Press { .. } => *self = Self::Abandoned,
            Self::Line { from, .. } => *self = Self::Line { from, to: at },
            Self::Idle | Self::Abandoned => {}
        }
        match *self {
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
        let mut gesture = Gesture::press(at(10.0, 10.0), NODE, None);
        assert_eq!(gesture.on_move(at(13.0, 12.0)), GestureEvent::Nothing);
        assert_eq!(gesture.on_release(), GestureEvent::Tap(NODE));
        assert_eq!(gesture, Gesture::Idle);
        assert_eq!(gesture.on_release(), GestureEvent::Nothing);
    }

    #[test]
    fn cut_tool_draws_line_from_any_subject() {
        for subject in [NODE, HitTarget::None, HitTarget::Link(1, 2)] {
            let mut gesture = Gesture::press(at(10.0, 10.0), subject, Some(Tool::Cut));
            assert_eq!(gesture.on_move(at(10.0, 40.0)), GestureEvent::Repaint);
            assert_eq!(gesture.line(), Some((at(10.0, 10.0), at(10.0, 40.0))));
            gesture.on_move(at(10.0, 90.0));
            assert_eq!(gesture.on_release(), GestureEvent::Cut(at(10.0, 10.0), at(10.0, 90.0)));
            assert_eq!(gesture.line(), None);
        }
    }

    #[test]
    fn short_line_is_discarded() {
        let mut gesture = Gesture::press(at(10.0, 10.0), HitTarget::None, Some(Tool::Cut));
        gesture.on_move(at(30.0, 10.0));
        assert_eq!(gesture.on_release(), GestureEvent::Repaint, "the line should be discarded");
    }

    #[test]
    fn drag_without_a_tool_does_nothing() {
        let mut gesture = Gesture::press(at(10.0, 10.0), NODE, None);
        assert_eq!(gesture.on_move(at(60.0, 10.0)), GestureEvent::Nothing);
        assert_eq!(gesture.on_move(at(10.0, 10.0)), GestureEvent::Nothing);
        assert_eq!(gesture.on_release(), GestureEvent::Nothing);
    }
}
