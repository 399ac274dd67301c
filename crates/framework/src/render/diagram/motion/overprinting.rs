//! Keeps the texts of a moving picture from being printed over each other.

use faultscope_scene::{Mark, Rect, Scene, Shape};

/// The opacity from which a body hides what is behind it.
const MIN_COVERING_OPACITY: f32 = 0.95;

/// The order in which texts get their places. Of two that collide, the later one is left out.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Precedence {
    /// The mark is where the true frame has it.
    InPlace,
    Moving,
    Leaving,
}

/// Adds `marks` to `picture` in order, except for the texts that would be printed over others. A text on an opaque body
/// may pass over another, because the body covers it.
pub(super) fn paint_legibly(marks: Vec<(Mark, Precedence)>, picture: &mut Scene) {
    let mut is_hidden = vec![false; marks.len()];
    let mut taken: Vec<(usize, Rect)> = Vec::new();
    for precedence in [Precedence::InPlace, Precedence::Moving, Precedence::Leaving] {
        for (index, (mark, _)) in marks.iter().enumerate().filter(|(_, (_, own))| *own == precedence) {
            let Shape::Text(text) = &mark.shape else { continue };
            if mark.is_token() {
                continue;
            }
            let bounds = text.bounds().inflated(-0.25);
            let collides = |&(other, other_bounds): &(usize, Rect)| {
                other_bounds.intersects(bounds) && !is_one_covered(&marks, index, other)
            };
            // The texts of a true frame do not overlap.
            is_hidden[index] = precedence != Precedence::InPlace && taken.iter().any(collides);
            if !is_hidden[index] {
                taken.push((index, bounds));
            }
        }
    }
    for ((mark, _), is_hidden) in marks.into_iter().zip(is_hidden) {
        if !is_hidden {
            picture.push(mark);
        }
    }
}

/// Returns whether the upper of two texts stands on an opaque body that is painted over the lower one.
fn is_one_covered(marks: &[(Mark, Precedence)], one: usize, other: usize) -> bool {
    let mark = |index: usize| {
        let (mark, _) = &marks[index];
        mark
    };
    let depth = |index: usize| (mark(index).layer, index);
    let (lower, upper) = if depth(one) < depth(other) { (one, other) } else { (other, one) };
    let center = mark(upper).bounds().center();
    marks.iter().enumerate().any(|(index, (body, _))| {
        (depth(lower)..depth(upper)).contains(&depth(index))
            && matches!(body.shape, Shape::Rect { .. } | Shape::Circle { .. })
            && body.style.fill.is_some()
            && body.style.opacity >= MIN_COVERING_OPACITY
            && body.bounds().contains(center)
    })
}
