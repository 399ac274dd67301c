//! Scaling and translation of marks.

use crate::{Mark, Point, Rect, Shape};

impl Mark {
    /// Scales the mark about the origin, including its stroke and font, and then translates it by `offset`.
    pub fn transform(&mut self, scale: f64, offset: Point) {
        let map = |point: &mut Point| *point = *point * scale + offset;
        let factor = scale as f32;
        self.style.width *= factor;
        self.style.dash = self.style.dash.map(|(on, off)| (on * factor, off * factor));
        match &mut self.shape {
            Shape::Circle { center, radius }
            | Shape::Diamond { center, radius }
            | Shape::Arc { center, radius, .. }
            | Shape::Glyph { at: center, size: radius, .. } => {
                map(center);
                *radius *= scale;
            }
            Shape::Rect { rect, corner } => {
                *rect = Rect::new(rect.x * scale, rect.y * scale, rect.width * scale, rect.height * scale)
                    .translated(offset);
                *corner *= scale;
            }
            Shape::Line { from, to } => {
                map(from);
                map(to);
            }
            Shape::Arrowhead { tip, length, width, .. } => {
                map(tip);
                *length *= factor;
                *width *= factor;
            }
            Shape::Path(segments) => {
                for segment in segments {
                    *segment = segment.transformed(scale, offset);
                }
            }
            Shape::Text(text) => {
                map(&mut text.at);
                text.text_style.size *= factor;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::{ColorToken, HitTarget, Icon, Layer, Point, Rect, Scene, Style, TextStyle};

    #[test]
    fn bounds_follow_the_transform() {
        let mut scene = Scene::new(100.0, 100.0, "");
        let (a, b, style) =
            (Point::new(20.0, 30.0), Point::new(60.0, 50.0), Style::stroke(ColorToken::Ink, 2.0));
        let mut pen = scene.pen(Layer::Nodes, HitTarget::None);
        pen.circle(a, 8.0, style).rect(Rect::from_corners(a, b), 2.0, style).line(a, b, style);
        pen.arrowhead(a, b, 8.0, 6.0, style).polyline(&[a, b], false, style).glyph(Icon::Key, a, 16.0, style);
        pen.text(a, "text", TextStyle::sans(12.0), style);
        for mark in scene.marks_mut() {
            let before = mark.bounds();
            mark.transform(2.0, Point::new(5.0, 7.0));
            let after = mark.bounds();
            assert!(after.center().distance(before.center() * 2.0 + Point::new(5.0, 7.0)) < 1e-6, "{mark:?}");
            assert!((after.area() - 4.0 * before.area()).abs() < 1e-6, "{mark:?}");
        }
    }
}
