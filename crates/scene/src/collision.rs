//! The area in which a text collides with another.

use crate::{Mark, Rect, Shape, Text};

/// The overlap in pixels that is ignored, since text bounds are already conservative.
pub(crate) const TOLERANCE: f64 = 0.5;

/// Returns the text of a mark, unless it is invisible or travels on a token.
pub(crate) fn visible_text(mark: &Mark) -> Option<&Text> {
    if mark.is_token() {
        return None;
    }
    match &mark.shape {
        Shape::Text(text) if mark.style.is_visible() && !text.content.trim().is_empty() => Some(text),
        _ => None,
    }
}

/// Returns the box used for overlap checks, if the mark is visible text.
pub(crate) fn text_collision_box(mark: &Mark) -> Option<Rect> {
    visible_text(mark).map(|text| text.bounds().inflated(-TOLERANCE / 2.0))
}
