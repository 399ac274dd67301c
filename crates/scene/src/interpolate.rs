//! Linear interpolation between two shapes.

use crate::{Rect, Segment, Shape};

impl Shape {
    /// Moves the shape back towards `origin` by `fraction`: 0 leaves it as it is, and 1 gives it the geometry of
    /// `origin`. A text keeps its content and an icon its picture.
    ///
    /// Does nothing if the shapes are of different kinds, or are paths with different numbers of segments.
    pub fn move_towards(&mut self, origin: &Self, fraction: f64) {
        let mix = |own: f64, other: f64| own + (other - own) * fraction;
        match (self, origin) {
            (Self::Circle { center, radius }, Self::Circle { center: at, radius: size })
            | (Self::Diamond { center, radius }, Self::Diamond { center: at, radius: size })
            | (Self::Glyph { at: center, size: radius, .. }, Self::Glyph { at, size, .. }) => {
                *center = center.lerp(*at, fraction);
                *radius = mix(*radius, *size);
            }
            (
                Self::Arc { center, radius, start, sweep },
                Self::Arc { center: at, radius: size, start: from, sweep: extent },
            ) => {
                *center = center.lerp(*at, fraction);
                *radius = mix(*radius, *size);
                // The middle of the arc takes the shorter way round.
                let turns = (from + extent / 2.0 - *start - *sweep / 2.0).round_ties_even();
                *start = mix(*start, from - turns);
                *sweep = mix(*sweep, *extent);
            }
            (Self::Rect { rect, corner }, Self::Rect { rect: from, corner: radius }) => {
                let (width, height) = (mix(rect.width, from.width), mix(rect.height, from.height));
                *rect = Rect::new(mix(rect.x, from.x), mix(rect.y, from.y), width, height);
                *corner = mix(*corner, *radius);
            }
            (Self::Line { from, to }, Self::Line { from: start, to: end }) => {
                *from = from.lerp(*start, fraction);
                *to = to.lerp(*end, fraction);
            }
            (Self::Arrowhead { tip, direction, .. }, Self::Arrowhead { tip: at, direction: heading, .. }) => {
                *tip = tip.lerp(*at, fraction);
                *direction = tip.direction(*tip + direction.lerp(*heading, fraction));
            }
            (Self::Path(segments), Self::Path(from)) if segments.len() == from.len() => {
                for (segment, from) in segments.iter_mut().zip(from) {
                    segment.move_towards(*from, fraction);
                }
            }
            (Self::Text(text), Self::Text(from)) => {
                text.at = text.at.lerp(from.at, fraction);
                text.text_style.size = mix(text.text_style.size.into(), from.text_style.size.into()) as f32;
            }
            _ => {}
        }
    }
}

impl Segment {
    fn move_towards(&mut self, origin: Self, fraction: f64) {
        match (self, origin) {
            (Self::Move(to), Self::Move(from)) | (Self::Line(to), Self::Line(from)) => {
                *to = to.lerp(from, fraction);
            }
            (Self::Cubic(a, b, c), Self::Cubic(d, e, f)) => {
                *a = a.lerp(d, fraction);
                *b = b.lerp(e, fraction);
                *c = c.lerp(f, fraction);
            }
            _ => {}
        }
    }
}
