//! Gives the names in the sentences of lessons and the narrator the colours that they have in the diagram.

use faultscope_core::NodeId;
use faultscope_framework::render::diagram;
use faultscope_framework::render::diagram::SAMPLE_LAYOUT_SIZE;
use faultscope_framework::run::session::Session;
use faultscope_lab::appearance::RenderOptions;
use faultscope_scene::{HitTarget, Layer, Mark, Scene, Shape, Style};

use super::sentence::{MarkedText, Role, Sentence, Span, SpanKind};

/// The greatest height of the shape behind a datum's label, in pixels. A taller one is a panel or a node.
const MAX_DATUM_HEIGHT_PX: f64 = 48.0;

/// Looks up the names of a text in `scene`, which is rendered at the cursor when it is first needed.
pub(crate) fn color_names(
    text: &MarkedText,
    scene: &mut Option<Scene>,
    session: &Session,
    options: RenderOptions,
) -> Sentence {
    let (width, height) = SAMPLE_LAYOUT_SIZE;
    let options = RenderOptions { width, height, now_us: session.now_us(), ..options };
    let render = || diagram::render(session, &options);
    let mut spans = Vec::new();
    for (role, text) in &text.spans {
        let kind = match role {
            Role::Plain => SpanKind::Plain,
            Role::Emphasis => SpanKind::Emphasis,
            Role::Setting(index) => SpanKind::Setting(*index),
            Role::Datum | Role::Node(_) => name_style(scene.get_or_insert_with(render), *role, text)
                .map_or(SpanKind::Plain, SpanKind::Name),
        };
        spans.push(Span { text: text.clone(), kind });
    }
    Sentence { spans }
}

/// Returns the undimmed style of the node or datum that a span names, or `None` if it is not drawn.
pub(crate) fn name_style(scene: &Scene, role: Role, label: &str) -> Option<Style> {
    let style = match role {
        Role::Node(id) => node_style(scene, id)?,
        _ => datum_style(scene, label)?,
    };
    Some(Style { dimming: 0.0, opacity: 1.0, ..style })
}

/// Returns the style of a node's body, or `None` if it is not drawn.
pub fn node_style(scene: &Scene, id: NodeId) -> Option<Style> {
    let marks = scene.layer(Layer::Nodes).iter().filter(|mark| mark.hit_target == HitTarget::Node(id.code()));
    let mut shapes = marks.filter(|mark| !matches!(mark.shape, Shape::Text(_))).map(|mark| mark.style);
    shapes.clone().find(|style| style.stroke.is_some()).or_else(|| shapes.next())
}

/// Returns the style of the chip or cell that has `label`. A label without one gives an outline in its own colour.
pub fn datum_style(scene: &Scene, label: &str) -> Option<Style> {
    let marks: Vec<&Mark> = scene.marks().collect();
    let mut bare = None;
    for (index, mark) in marks.iter().enumerate() {
        if !matches!(&mark.shape, Shape::Text(text) if text.content == label) {
            continue;
        }
        let is_behind = |other: &&&Mark| {
            let bounds = other.bounds();
            matches!(other.shape, Shape::Rect { .. } | Shape::Circle { .. })
                && bounds.height <= MAX_DATUM_HEIGHT_PX
                && bounds.contains(mark.bounds().center())
        };
        if let Some(body) = marks[..index].iter().rfind(is_behind) {
            return Some(body.style);
        }
        bare = bare.or_else(|| mark.style.fill.map(|color| Style::stroke(color, 1.0)));
    }
    bare
}
