//! Keeps partitions and links from striking out text. A lab lays out its labels without knowing where these will run, so
//! each label that one passes gets a halo: an outline in the colour of its background, which interrupts the line.

use faultscope_scene::{ColorToken, HitTarget, Layer, Mark, Point, Rect, Scene, Shape, flatten};

/// Gives a halo to each text that a line passes through.
pub(super) fn add(scene: &mut Scene) {
    let edges = line_edges(scene);
    if edges.is_empty() {
        return;
    }
    let halos: Vec<Option<ColorToken>> = scene.marks().map(|mark| halo_of(scene, mark, &edges)).collect();
    // `retain_mut` visits the marks in the same order as `marks`.
    let mut halos = halos.into_iter();
    // A text in the layer of the links moves up, or else a line could be painted over its halo.
    let mut raised = Vec::new();
    scene.retain_mut(&mut |mark| {
        let Some(color) = halos.next().flatten() else { return true };
        mark.style.halo = Some(color);
        if mark.layer != Layer::Links {
            return true;
        }
        raised.push(Mark { layer: Layer::Strips, ..mark.clone() });
        false
    });
    for mark in raised {
        scene.push(mark);
    }
}

/// Returns the ends of the straight pieces of all links, partitions and guides.
fn line_edges(scene: &Scene) -> Vec<(Point, Point)> {
    let mut edges = Vec::new();
    let marks = scene.layer(Layer::Links).iter().chain(scene.layer(Layer::Partitions));
    for mark in marks.filter(|mark| is_line(mark)) {
        match &mark.shape {
            Shape::Line { from, to } => edges.push((*from, *to)),
            Shape::Path(segments) => flatten(segments, |from, to| edges.push((from, to))),
            Shape::Rect { rect, .. } => {
                let [a, b, c, d] = rect.corners();
                edges.extend([(a, b), (b, c), (c, d), (d, a)]);
            }
            _ => {}
        }
    }
    edges
}

fn is_line(mark: &Mark) -> bool {
    match mark.hit_target {
        HitTarget::Partition(_) | HitTarget::Link(..) => true,
        // An arrow or guide that a lab draws behind its nodes.
        HitTarget::None => mark.style.fill.is_none() && !matches!(mark.shape, Shape::Rect { .. }),
        _ => false,
    }
}

/// Returns the colour behind `mark`, if it is a text that one of `edges` would strike out.
fn halo_of(scene: &Scene, mark: &Mark, edges: &[(Point, Point)]) -> Option<ColorToken> {
    let Shape::Text(text) = &mark.shape else { return None };
    let bounds = text.bounds();
    if !edges.iter().any(|&(from, to)| touches(from, to, bounds)) {
        return None;
    }
    let is_opaque = |other: &&Mark| {
        other.style.fill.is_some() && other.style.opacity >= 1.0 && !matches!(other.shape, Shape::Text(_))
    };
    // A mark is under the text if it contains a point near each of its ends.
    let is_under = |other: &&Mark| [0.1, 0.9].iter().all(|&x| other.distance(bounds.at(x, 0.5)) == 0.0);
    match scene.marks().filter(is_opaque).rfind(is_under) {
        Some(backdrop) if backdrop.layer == Layer::Links => backdrop.style.fill,
        // A node or chip already covers the line.
        Some(_) => None,
        None => Some(ColorToken::Sheet),
    }
}

/// Returns whether a straight line passes through a rectangle. It does if their extents overlap on both axes, and the
/// rectangle has corners on both sides of the line.
pub(super) fn touches(from: Point, to: Point, rect: Rect) -> bool {
    let is_left = |at: Point| (to.x - from.x) * (at.y - from.y) < (to.y - from.y) * (at.x - from.x);
    // This runs for each text and each edge of a partition, so it avoids `min` and `max`, which are calls in WebAssembly.
    let overlaps = |a: f64, b: f64, low: f64, high: f64| (a > low || b > low) && (a < high || b < high);
    overlaps(from.y, to.y, rect.y - 0.5, rect.bottom() + 0.5)
        && overlaps(from.x, to.x, rect.x - 0.5, rect.right() + 0.5)
        && rect.corners().windows(2).any(|side| is_left(side[0]) != is_left(side[1]))
}
