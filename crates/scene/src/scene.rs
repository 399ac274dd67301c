//! The scene, which holds one list of marks per layer, and the pen that adds marks to it.

use std::borrow::Cow;

use crate::collision::text_collision_box;
use crate::script::is_ideographic;
use crate::{
    ColorToken, HitTarget, Icon, Identity, Layer, Mark, Point, Rect, Segment, Shape, Style, Text, TextStyle,
};

/// The layers in descending priority for keeping text that overlaps.
const TEXT_PRIORITY: [Layer; Layer::ALL.len()] = [
    Layer::Nodes,
    Layer::Strips,
    Layer::Selection,
    Layer::Labels,
    Layer::Partitions,
    Layer::Links,
    Layer::Messages,
];

/// A drawing with a size, an accessible label and marks in paint order.
///
/// Marks are stored per layer in insertion order, so painting needs no sorting.
///
/// # Examples
///
/// ```
/// use faultscope_scene::{ColorToken, HitTarget, Layer, Point, Scene, Style};
///
/// let mut scene = Scene::new(200.0, 120.0, "One server");
/// let center = Point::new(100.0, 60.0);
/// scene.pen(Layer::Nodes, HitTarget::Node(1)).circle(center, 30.0, Style::fill(ColorToken::Epoch(1)));
/// assert_eq!(scene.hit_test(center, 22.0), Some(HitTarget::Node(1)));
/// ```
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Scene {
    /// Width in pixels.
    pub width: f64,
    /// Height in pixels.
    pub height: f64,
    /// A one-sentence description for screen readers.
    pub label: String,
    /// The number of texts removed because they overlapped others.
    pub hidden_texts: usize,
    /// The texts that did not fit, each with what is drawn of it. One that overlapped another is drawn as nothing.
    pub shortened_texts: Vec<(String, String)>,
    /// The groups to which new pens add their marks, one for each bit. The caller chooses what a group means.
    pub groups: u32,
    layers: [Vec<Mark>; Layer::ALL.len()],
}

impl Scene {
    /// Creates an empty scene of the given size.
    #[must_use]
    pub fn new(width: f64, height: f64, label: impl Into<String>) -> Self {
        Self { width, height, label: label.into(), ..Self::default() }
    }

    /// Removes all marks, keeping the allocations for the next frame.
    pub fn clear(&mut self) {
        self.hidden_texts = 0;
        self.shortened_texts.clear();
        for layer in &mut self.layers {
            layer.clear();
        }
    }

    /// Removes overlapping texts. Node names have the highest priority, then strips, then other labels in
    /// insertion order. [Tokens](Mark::is_token) neither lose their texts nor displace others.
    pub fn remove_overlapping_texts(&mut self) {
        let mut occupied: Vec<Rect> = Vec::new();
        let hidden = &mut self.hidden_texts;
        for layer in TEXT_PRIORITY {
            self.layers[layer as usize].retain(|mark| {
                let Some(text_box) = text_collision_box(mark) else { return true };
                let is_free = !occupied.iter().any(|other| other.intersects(text_box));
                if is_free {
                    occupied.push(text_box);
                } else if let Shape::Text(text) = &mark.shape {
                    self.shortened_texts.push((text.content.to_string(), String::new()));
                    *hidden += 1;
                }
                is_free
            });
        }
    }

    /// Multiplies the opacity of every mark, except text, whose hit target is not highlighted.
    pub fn dim(&mut self, opacity: f32, is_highlighted: impl Fn(HitTarget) -> bool) {
        // Text keeps its contrast.
        let shapes = self.marks_mut().filter(|mark| !matches!(mark.shape, Shape::Text(_)));
        for mark in shapes.filter(|mark| !is_highlighted(mark.hit_target)) {
            mark.style = mark.style.faded(opacity);
        }
    }

    /// Returns the body of a node or message: the bounds of its first circle, diamond or rectangle, which for a
    /// node is on [`Layer::Nodes`].
    #[must_use]
    pub fn body_of(&self, target: HitTarget) -> Option<Rect> {
        let is_node = matches!(target, HitTarget::Node(_));
        let marks = self.marks().filter(|mark| mark.hit_target == target);
        marks.filter(|mark| !is_node || mark.layer == Layer::Nodes).find_map(|mark| match mark.shape {
            Shape::Circle { center, radius } | Shape::Diamond { center, radius } => {
                Some(Rect::from_center(center, 2.0 * radius, 2.0 * radius))
            }
            Shape::Rect { rect, .. } => Some(rect),
            _ => None,
        })
    }

    /// Returns all marks in paint order, for modification. A mark's layer must not be changed.
    pub fn marks_mut(&mut self) -> impl Iterator<Item = &mut Mark> {
        self.layers.iter_mut().flatten()
    }

    /// Removes the marks for which `keep` returns `false`.
    pub fn retain(&mut self, keep: &dyn Fn(&Mark) -> bool) {
        for layer in &mut self.layers {
            layer.retain(keep);
        }
    }

    /// Lets `keep` modify each mark, in paint order, and removes those for which it returns `false`. A mark's layer
    /// must not be changed.
    pub fn retain_mut(&mut self, keep: &mut dyn FnMut(&mut Mark) -> bool) {
        for layer in &mut self.layers {
            layer.retain_mut(&mut *keep);
        }
    }

    /// Adds one mark on top of its layer.
    pub fn push(&mut self, mark: Mark) {
        self.layers[mark.layer as usize].push(mark);
    }

    /// Returns a pen that adds marks to `layer` with the given hit target.
    pub fn pen(&mut self, layer: Layer, hit_target: HitTarget) -> Pen<'_> {
        let marks = &mut self.layers[layer as usize];
        Pen { marks, layer, hit_target, identity: Identity::default(), groups: self.groups }
    }

    /// Returns all marks in paint order.
    pub fn marks(&self) -> impl DoubleEndedIterator<Item = &Mark> {
        self.layers.iter().flatten()
    }

    /// Returns one layer's marks in paint order.
    #[must_use]
    pub fn layer(&self, layer: Layer) -> &[Mark] {
        &self.layers[layer as usize]
    }

    /// Returns the number of marks.
    #[must_use]
    pub fn len(&self) -> usize {
        self.layers.iter().map(Vec::len).sum()
    }

    /// Returns whether the scene has no marks.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Returns the visible area, from the origin to the scene's width and height.
    #[must_use]
    pub fn viewport(&self) -> Rect {
        Rect::new(0.0, 0.0, self.width, self.height)
    }

    /// Returns the bounding box of all visible marks, or `None` if there are none.
    #[must_use]
    pub fn bounds(&self) -> Option<Rect> {
        self.marks().filter(|mark| mark.style.is_visible()).map(Mark::bounds).reduce(Rect::union)
    }
}

/// A chainable builder that adds marks with one hit target to one layer.
#[derive(Debug)]
pub struct Pen<'scene> {
    marks: &'scene mut Vec<Mark>,
    layer: Layer,
    hit_target: HitTarget,
    identity: Identity,
    groups: u32,
}

impl Pen<'_> {
    /// Sets the identity of subsequent marks.
    pub fn identify(&mut self, identity: Identity) -> &mut Self {
        self.identity = identity;
        self
    }

    /// Sets the hit target for subsequent marks.
    pub fn target(&mut self, hit_target: HitTarget) -> &mut Self {
        self.hit_target = hit_target;
        self
    }

    /// Adds any shape.
    pub fn shape(&mut self, shape: Shape, style: Style) -> &mut Self {
        let Self { hit_target, layer, identity, groups, .. } = *self;
        self.marks.push(Mark { shape, style, hit_target, layer, identity, groups });
        self
    }

    /// Adds a disc or ring.
    pub fn circle(&mut self, center: Point, radius: f64, style: Style) -> &mut Self {
        self.shape(Shape::Circle { center, radius }, style)
    }

    /// Adds a diamond whose corners are `radius` from its centre.
    pub fn diamond(&mut self, center: Point, radius: f64, style: Style) -> &mut Self {
        self.shape(Shape::Diamond { center, radius }, style)
    }

    /// Adds an arc. `start` and `sweep` are in clockwise turns, with 0 at 12 o'clock.
    pub fn arc(&mut self, center: Point, radius: f64, start: f64, sweep: f64, style: Style) -> &mut Self {
        self.shape(Shape::Arc { center, radius, start, sweep }, style)
    }

    /// Adds a rectangle with corner radius `corner`.
    pub fn rect(&mut self, rect: Rect, corner: f64, style: Style) -> &mut Self {
        self.shape(Shape::Rect { rect, corner }, style)
    }

    /// Adds a straight line.
    pub fn line(&mut self, from: Point, to: Point, style: Style) -> &mut Self {
        self.shape(Shape::Line { from, to }, style)
    }

    /// Adds the head of an arrow from `from` to `tip`. Sizes are in pixels.
    pub fn arrowhead(&mut self, from: Point, tip: Point, length: f32, width: f32, style: Style) -> &mut Self {
        self.shape(Shape::Arrowhead { tip, direction: from.direction(tip), length, width }, style)
    }

    /// Adds a path of lines and curves.
    pub fn path(&mut self, segments: Vec<Segment>, style: Style) -> &mut Self {
        self.shape(Shape::Path(segments), style)
    }

    /// Adds a polyline, or a polygon if `closed`.
    pub fn polyline(&mut self, points: &[Point], closed: bool, style: Style) -> &mut Self {
        let mut segments = Vec::with_capacity(points.len() + 1);
        for (index, point) in points.iter().enumerate() {
            segments.push(if index == 0 { Segment::Move(*point) } else { Segment::Line(*point) });
        }
        if closed && !segments.is_empty() {
            segments.push(Segment::Close);
        }
        self.path(segments, style)
    }

    /// Adds text whose baseline passes through `at`. Chinese has no italics, so it is always upright.
    pub fn text(
        &mut self,
        at: Point,
        content: impl Into<Cow<'static, str>>,
        mut text_style: TextStyle,
        style: Style,
    ) -> &mut Self {
        let content: Cow<'static, str> = content.into();
        text_style.is_italic = text_style.is_italic && !content.contains(is_ideographic);
        self.shape(Shape::Text(Text { at, content, text_style }), style)
    }

    /// Adds an icon of `size` pixels centred on `at`. Lines use the stroke and closed parts the fill.
    pub fn glyph(&mut self, icon: Icon, at: Point, size: f64, style: Style) -> &mut Self {
        self.shape(Shape::Glyph { icon, at, size }, style)
    }

    /// Adds a message marker: a disc for kinds 1 to 4 and a diamond for 5 to 8. Responses are `hollow`.
    pub fn dot(&mut self, at: Point, kind: u8, hollow: bool) -> &mut Self {
        let color_token = ColorToken::Kind(kind);
        let style = if hollow {
            Style::fill(ColorToken::Sheet).with_stroke(color_token, 2.0)
        } else {
            Style::fill(color_token)
        };
        match (ColorToken::kind_is_diamond(kind), hollow) {
            (true, _) => self.diamond(at, 7.0, style),
            (false, true) => self.circle(at, 5.5, style),
            (false, false) => self.circle(at, 6.0, style),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn marks_are_ordered_by_layer_then_insertion() {
        let mut scene = Scene::new(100.0, 100.0, "");
        let style = Style::fill(ColorToken::Ink);
        for (layer, node) in [(Layer::Nodes, 1), (Layer::Links, 2), (Layer::Nodes, 3), (Layer::Messages, 4)] {
            scene.pen(layer, HitTarget::Node(node)).circle(Point::default(), 1.0, style);
        }
        let order: Vec<_> = scene.marks().map(|mark| mark.hit_target).collect();
        assert_eq!(order, [2, 4, 1, 3].map(HitTarget::Node));
        assert_eq!(scene.layer(Layer::Nodes).len(), 2);
        assert_eq!(scene.len(), 4);
        scene.clear();
        assert!(scene.is_empty() && scene.bounds().is_none());
    }

    #[test]
    fn layers_are_indexed_in_painting_order() {
        for (index, layer) in Layer::ALL.into_iter().enumerate() {
            assert_eq!(layer as usize, index);
        }
    }

    #[test]
    fn dots_differ_in_shape_by_kind() {
        let mut scene = Scene::new(100.0, 100.0, "");
        let at = Point::new(50.0, 50.0);
        scene
            .pen(Layer::Messages, HitTarget::Message(1))
            .dot(at, 2, false)
            .dot(at, 2, true)
            .dot(at, 6, false);
        let marks = scene.layer(Layer::Messages);
        assert!(matches!(marks[0].shape, Shape::Circle { radius: 6.0, .. }));
        assert!(marks[1].style.stroke == Some(ColorToken::Kind(2)));
        assert!(matches!(marks[2].shape, Shape::Diamond { .. }));
    }

    #[test]
    fn a_polyline_is_closed_on_demand() {
        let mut scene = Scene::new(100.0, 100.0, "");
        let points = [Point::default(), Point::new(1.0, 0.0), Point::new(0.0, 1.0)];
        scene
            .pen(Layer::Links, HitTarget::None)
            .polyline(&points, true, Style::default())
            .polyline(&points, false, Style::default())
            .polyline(&[], true, Style::default());
        let lengths: Vec<_> = scene
            .marks()
            .map(|mark| if let Shape::Path(segments) = &mark.shape { segments.len() } else { 99 })
            .collect();
        assert_eq!(lengths, [4, 3, 0]);
    }
}
