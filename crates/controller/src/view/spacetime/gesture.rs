//! Recognises tap, pan and pinch gestures on the space-time diagram.

use faultscope_scene::Point;

/// The distance after which a press becomes a drag.
const DRAG_THRESHOLD_PX: f64 = 4.0;

/// The least distance between two fingers that a pinch assumes, so that its factor stays finite.
const MIN_SPREAD_PX: f64 = 8.0;

/// The active pointers and whether they have moved.
#[derive(Default)]
pub struct GestureTracker {
    /// The id and the latest position of each pressed pointer.
    pressed: Vec<(i32, Point)>,
    /// The position of the latest press.
    start: Point,
    /// Whether the gesture can no longer be a tap, because it has panned or has had a second pointer.
    has_moved: bool,
}

/// A recognised gesture.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Gesture {
    /// No gesture.
    Nothing,
    /// A pointer moved without being pressed.
    Hover(Point),
    /// A press without a drag, and whether it came from a touch or pen.
    Tap(Point, bool),
    /// A drag by this many pixels to the right.
    Pan(f64),
    /// A pinch: the x position of its centre, and a scale factor that is above 1 when the fingers move
    /// together.
    Pinch(f64, f64),
}

impl GestureTracker {
    /// Forgets all pointers, whose release may have been missed.
    pub fn release_all(&mut self) {
        self.pressed.clear();
    }

    /// Records a pressed pointer.
    pub fn press(&mut self, id: i32, at: Point) {
        self.pressed.retain(|(pointer_id, _)| *pointer_id != id);
        self.pressed.push((id, at));
        self.start = at;
        self.has_moved = self.pressed.len() > 1;
    }

    /// Moves a pointer and returns the gesture that it makes.
    pub fn drag(&mut self, id: i32, at: Point) -> Gesture {
        let Some(index) = self.pressed.iter().position(|(pointer_id, _)| *pointer_id == id) else {
            return Gesture::Nothing;
        };
        let previous = std::mem::replace(&mut self.pressed[index].1, at);
        match self.pressed[..] {
            [_] if self.has_moved => Gesture::Pan(at.x - previous.x),
            [_] if at.distance(self.start) > DRAG_THRESHOLD_PX => {
                self.has_moved = true;
                Gesture::Pan(at.x - self.start.x)
            }
            [(_, first), (_, second)] => {
                let other = if index == 0 { second } else { first };
                let spread = |to: Point| other.distance(to).max(MIN_SPREAD_PX);
                Gesture::Pinch(f64::midpoint(first.x, second.x), spread(previous) / spread(at))
            }
            _ => Gesture::Nothing,
        }
    }

    /// Releases a pointer. Returns its position if the gesture was a tap.
    pub fn release(&mut self, id: i32) -> Option<Point> {
        let index = self.pressed.iter().position(|(pointer_id, _)| *pointer_id == id)?;
        let (_, at) = self.pressed.remove(index);
        (!self.has_moved && self.pressed.is_empty()).then_some(at)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(x: f64) -> Point {
        Point::new(x, 20.0)
    }

    #[test]
    fn drag_threshold_separates_tap_from_pan() {
        let mut tracker = GestureTracker::default();
        tracker.press(1, at(100.0));
        assert_eq!(tracker.drag(1, at(102.0)), Gesture::Nothing);
        assert_eq!(tracker.release(1), Some(at(102.0)));
        tracker.press(1, at(100.0));
        assert_eq!(tracker.drag(1, at(110.0)), Gesture::Pan(10.0));
        assert_eq!(tracker.drag(1, at(107.0)), Gesture::Pan(-3.0));
        assert_eq!(tracker.release(1), None);
        assert_eq!(tracker.drag(1, at(0.0)), Gesture::Nothing, "a released pointer should not pan");
    }

    #[test]
    fn two_pointers_pinch_without_tapping() {
        let mut tracker = GestureTracker::default();
        tracker.press(1, at(100.0));
        tracker.press(2, at(200.0));
        assert_eq!(tracker.drag(2, at(300.0)), Gesture::Pinch(200.0, 0.5));
        assert_eq!(tracker.drag(1, at(200.0)), Gesture::Pinch(250.0, 2.0));
        assert_eq!(tracker.release(2), None);
        assert_eq!(tracker.drag(1, at(190.0)), Gesture::Pan(-10.0));
        assert_eq!(tracker.release(1), None);
    }
}
