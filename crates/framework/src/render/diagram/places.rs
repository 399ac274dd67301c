//! Lists the places near a subject at which a label can stand.

use std::ops::Range;

use faultscope_scene::{Point, Rect, unit_vector};

/// The number of directions that are tried at each distance.
const DIRECTIONS: u8 = 16;
/// The step between two distances, in pixels.
const DISTANCE_STEP: usize = 8;
/// The space between a label and the edge of the view, in pixels.
const MARGIN: f64 = 4.0;

/// Returns a rectangle of `size` around `center`, moved into `view` if necessary.
pub(super) fn at(center: Point, (width, height): (f64, f64), view: Rect) -> Rect {
    Rect::from_center(center, width, height).moved_into(view.inset(MARGIN, MARGIN))
}

/// Returns the centres that [`at`] does not move.
pub(super) fn centers((width, height): (f64, f64), view: Rect) -> Rect {
    view.inset(MARGIN + width / 2.0, MARGIN + height / 2.0)
}

/// Returns rectangles of `size` in `view` that are roughly `distances` pixels from `subject`: the nearest first, and
/// among those the ones closest to the direction `turn`. Near a corner or an edge, they may touch the subject.
pub(super) fn around(
    subject: Rect,
    size: (f64, f64),
    view: Rect,
    turn: f64,
    distances: Range<u16>,
) -> impl Iterator<Item = Rect> {
    let (width, height) = size;
    distances.step_by(DISTANCE_STEP).flat_map(move |distance| {
        (1..=DIRECTIONS).map(move |index| {
            // The directions alternate around `turn`: 0, -1, 1, -2, 2 and so on.
            let steps = f64::from(index / 2) * if index.is_multiple_of(2) { -1.0 } else { 1.0 };
            let outwards = unit_vector(turn + steps / f64::from(DIRECTIONS));
            let apart =
                Point::new(outwards.x * (subject.width + width), outwards.y * (subject.height + height));
            at(subject.center() + apart * 0.5 + outwards * f64::from(distance), size, view)
        })
    })
}
