//! Legibility checks for tests: overlapping text and marks outside the viewport.

use crate::collision::{TOLERANCE, visible_text};
use crate::{Mark, Rect, Scene, Shape, Text};

/// Returns every pair of visible texts whose bounds overlap, in paint order. [Tokens](Mark::is_token) are exempt.
#[must_use]
pub fn overlaps(scene: &Scene) -> Vec<(String, String)> {
    let mut texts: Vec<(usize, Rect, &Text)> = visible_texts(scene)
        .enumerate()
        .map(|(index, text)| (index, text.bounds().inflated(-TOLERANCE / 2.0), text))
        .collect();
    texts.sort_by(|one, other| one.1.x.total_cmp(&other.1.x));
    let mut found = Vec::new();
    for (position, (index, bounds, text)) in texts.iter().enumerate() {
        // The texts are sorted by left edge, so stop at the first that starts past this one's right edge.
        let candidates = texts.iter().skip(position + 1).take_while(|other| other.1.x < bounds.right());
        for (other_index, other_bounds, other) in candidates {
            if bounds.intersects(*other_bounds) {
                found.push(if index < other_index {
                    (*index, *other_index, *text, *other)
                } else {
                    (*other_index, *index, *other, *text)
                });
            }
        }
    }
    found.sort_by_key(|(first, second, ..)| (*first, *second));
    found.into_iter().map(|(_, _, one, other)| (one.content.to_string(), other.content.to_string())).collect()
}

/// Describes every visible mark that extends outside the viewport.
#[must_use]
pub fn out_of_view(scene: &Scene) -> Vec<String> {
    let view = scene.viewport().inflated(TOLERANCE);
    scene
        .marks()
        .filter(|mark| mark.style.is_visible() && !view.contains_rect(mark.bounds()))
        .map(describe)
        .collect()
}

fn visible_texts(scene: &Scene) -> impl Iterator<Item = &Text> {
    scene.marks().filter_map(visible_text)
}

fn describe(mark: &Mark) -> String {
    let bounds = mark.bounds();
    let name = match &mark.shape {
        Shape::Text(text) => return format!("text {:?} at {:.0}, {:.0}", text.content, text.at.x, text.at.y),
        Shape::Circle { .. } => "circle",
        Shape::Diamond { .. } => "diamond",
        Shape::Arc { .. } => "arc",
        Shape::Rect { .. } => "rect",
        Shape::Line { .. } => "line",
        Shape::Arrowhead { .. } => "head",
        Shape::Path(_) => "path",
        Shape::Glyph { .. } => "glyph",
    };
    let Rect { x, y, width, height } = bounds;
    format!("{name} of {} at {x:.0}, {y:.0}, {width:.0} by {height:.0}", mark.hit_target)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{ColorToken, HitTarget, Layer, Point, Style, TextStyle};

    fn scene_with_texts(labels: &[(f64, f64, &'static str)]) -> Scene {
        let mut scene = Scene::new(200.0, 100.0, "");
        for (x, y, content) in labels {
            scene.pen(Layer::Labels, HitTarget::None).text(
                Point::new(*x, *y),
                *content,
                TextStyle::sans(12.0),
                Style::fill(ColorToken::Ink),
            );
        }
        scene
    }

    #[test]
    fn reports_overlaps_in_paint_order() {
        let scene =
            scene_with_texts(&[(60.0, 50.0, "second"), (40.0, 52.0, "leader"), (40.0, 80.0, "apart")]);
        assert_eq!(overlaps(&scene), [("second".to_owned(), "leader".to_owned())]);
    }

    #[test]
    fn adjacent_texts_do_not_overlap() {
        assert_eq!(
            overlaps(&scene_with_texts(&[(0.0, 50.0, "leader"), (0.0, 66.0, "commit 4"), (60.0, 50.0, "x")])),
            []
        );
    }

    #[test]
    fn invisible_text_does_not_overlap() {
        let mut scene = scene_with_texts(&[(0.0, 50.0, "leader"), (0.0, 50.0, " ")]);
        scene.pen(Layer::Labels, HitTarget::None).text(
            Point::new(0.0, 50.0),
            "faded",
            TextStyle::sans(12.0),
            Style::fill(ColorToken::Ink).faded(0.0),
        );
        assert_eq!(overlaps(&scene), []);
    }

    #[test]
    fn overlap_removal_keeps_higher_priority_text() {
        let mut scene =
            scene_with_texts(&[(60.0, 50.0, "first"), (40.0, 52.0, "later"), (40.0, 80.0, "apart")]);
        let style = Style::fill(ColorToken::Ink);
        let mut add = |layer, at, content| {
            scene.pen(layer, HitTarget::None).text(at, content, TextStyle::sans(12.0), style);
        };
        add(Layer::Nodes, Point::new(72.0, 50.0), "n1");
        add(Layer::Messages, Point::new(42.0, 82.0), "vote");
        add(Layer::Messages, Point::new(120.0, 82.0), "ok");
        scene.remove_overlapping_texts();
        assert_eq!(scene.hidden_texts, 2, "n1 overlaps first, and vote overlaps apart");
        assert_eq!(overlaps(&scene), []);
        let remaining: Vec<&str> = visible_texts(&scene).map(|text| &*text.content).collect();
        assert_eq!(remaining, ["ok", "n1", "later", "apart"]);
        scene.remove_overlapping_texts();
        assert_eq!(scene.hidden_texts, 2, "a second pass should remove nothing");
    }

    /// A node's name and epoch are stacked vertically, as in the diagram.
    #[test]
    fn node_name_and_epoch_do_not_overlap() {
        let mut scene = Scene::new(200.0, 100.0, "");
        let style = Style::fill(ColorToken::Ink);
        scene
            .pen(Layer::Nodes, HitTarget::Node(1))
            .text(Point::new(50.0, 49.0), "S1", TextStyle::sans(17.0).bold().middle(), style)
            .text(Point::new(50.0, 66.0), "T2", TextStyle::sans(12.0).bold().middle(), style);
        assert_eq!(overlaps(&scene), []);
    }

    #[test]
    fn reports_marks_outside_viewport() {
        let mut scene = scene_with_texts(&[(190.0, 50.0, "too long"), (10.0, 50.0, "fits")]);
        scene
            .pen(Layer::Nodes, HitTarget::Node(3))
            .circle(Point::new(20.0, 20.0), 34.0, Style::fill(ColorToken::Sheet))
            .circle(Point::new(20.0, 20.0), 34.0, Style::default());
        assert_eq!(
            out_of_view(&scene),
            ["circle of node-3 at -14, -14, 68 by 68", "text \"too long\" at 190, 50"]
        );
    }
}
