//! The hash ring's rules: its arcs cover it, and a key has the colour of the next server clockwise.

use faultscope_lab::diagram::Tint;
use faultscope_scene::{ColorToken, HitTarget, Layer, Mark, MarkRole, Point, Scene, Shape};

use crate::prelude::*;
use crate::screen::DESKTOP;

/// The radius up to which a circle on the ring is a key, in pixels.
const MAX_KEY_RADIUS: f64 = 7.0;
/// The distance from the nearest mark at which a point of the ring is in a hole, in pixels.
const MAX_GAP: f64 = 4.0;

/// A place on the ring at which a server is drawn.
struct Stop {
    at: Point,
    color: Option<ColorToken>,
    /// Whether it is drawn as a running member. Any other may or may not own the keys before it.
    is_solid: bool,
}

pub(super) fn problems(session: &Session, scene: &Scene) -> Vec<String> {
    let circles = scene.marks().filter_map(|mark| match mark.shape {
        Shape::Arc { center, radius, .. } if mark.identity.role == MarkRole::Extent => Some((center, radius)),
        _ => None,
    });
    let Some((center, radius)) = circles.max_by(|one, other| one.1.total_cmp(&other.1)) else {
        // Only the variants with a ring have this setting.
        return Vec::from_iter(session.settings().get("compare").map(|_| "the ring has no arcs".to_owned()));
    };
    let is_on_ring = |at: Point| (at.distance(center) - radius).abs() < 1.0;
    let (mut cover, mut keys, mut stops) =
        (Vec::new(), Vec::new(), server_stops(session, scene, &is_on_ring));
    for mark in scene.marks() {
        match (&mark.shape, mark.layer) {
            (&Shape::Arc { radius: own, .. }, _) if own == radius => cover.push(mark),
            (Shape::Arrowhead { .. }, Layer::Links) | (Shape::Circle { .. }, Layer::Nodes) => {
                cover.push(mark);
            }
            (&Shape::Circle { center: at, radius }, Layer::Links) if is_on_ring(at) => {
                match radius <= MAX_KEY_RADIUS {
                    true => keys.push((at, mark.style.stroke)),
                    false => stops.push(Stop { at, color: mark.style.stroke, is_solid: true }),
                }
            }
            // A key on the rim of a server's disc. The badge of a missing key is as small, but has no outline.
            (&Shape::Circle { center: at, radius: own }, Layer::Strips)
                if own <= MAX_KEY_RADIUS
                    && mark.hit_target == HitTarget::None
                    && mark.style.stroke.is_some() =>
            {
                keys.push((center.polar(radius, center.turn_to(at)), mark.style.stroke));
            }
            _ => {}
        }
    }
    let mut points = (0..200).map(|step| center.polar(radius, f64::from(step) / 200.0));
    let hole = points.find(|&at| cover.iter().all(|mark| mark.distance(at) > MAX_GAP));
    // Under bounded loads a key passes full servers, which have at least the mean load. One dot may be a key that is not stored.
    let may_be_full = |color: Option<ColorToken>| {
        let load = keys.iter().filter(|key| key.1 == color).count();
        session.variant().info().id == "bounded-load"
            && load * session.world().servers().len() + 1 >= keys.len()
    };
    let is_miscolored = |&(at, color): &(Point, Option<ColorToken>)| {
        if stops.is_empty() {
            // Servers with virtual nodes are on the ring only as arcs, which are dashed while they are down.
            let mut arcs = cover.iter().filter(|mark| mark.distance(at) <= MAX_GAP);
            return !arcs.any(|arc| {
                arc.style.stroke == color || arc.style.dash.is_some() || may_be_full(arc.style.stroke)
            });
        }
        let ahead = |stop: &Stop| (center.turn_to(stop.at) - center.turn_to(at)).rem_euclid(1.0);
        let reach = stops
            .iter()
            .filter(|stop| stop.is_solid && !may_be_full(stop.color))
            .map(ahead)
            .fold(1.0, f64::min);
        !stops.iter().any(|stop| ahead(stop) <= reach && stop.color == color)
    };
    let wrong = keys.iter().copied().find(is_miscolored);
    let hole = hole.map(|at| format!("the ring has a hole\n{at:.0?}"));
    hole.into_iter()
        .chain(wrong.map(|(at, _)| format!("a key lacks the next server's colour\n{at:.0?}")))
        .collect()
}

/// Returns the servers that stand on the ring, or are joined to it by a line.
fn server_stops(session: &Session, scene: &Scene, is_on_ring: &dyn Fn(Point) -> bool) -> Vec<Stop> {
    let stop = |id: NodeId| {
        let body =
            scene.layer(Layer::Nodes).iter().find(|mark| mark.hit_target == HitTarget::Node(id.code()))?;
        let center = body.bounds().center();
        let ends = scene.layer(Layer::Links).iter().filter_map(|mark| match mark.shape {
            Shape::Line { from, to } if from.distance(center) < 1.0 => Some(to),
            _ => None,
        });
        let at = std::iter::once(center).chain(ends).find(|&at| is_on_ring(at))?;
        let color = Some(Tint::owner(usize::from(id.number() - 1)).stroke());
        Some(Stop { at, color, is_solid: body.style.stroke == color && body.style.dash.is_none() })
    };
    session.world().servers().filter_map(|node| stop(node.id)).collect()
}

#[test]
fn server_that_moves_without_its_arc_breaks_both_rules() {
    let screen = Screen::open("ring", DESKTOP, Lang::En);
    let (session, mut scene) = (screen.page.session(), screen.surface.scene.clone());
    assert_eq!(problems(&session, &scene), [""; 0]);
    for Mark { shape, hit_target, .. } in scene.marks_mut() {
        if let (Shape::Circle { center, .. }, true) =
            (shape, *hit_target == HitTarget::Node(NodeId::server(2).code()))
        {
            *center = screen.center(NodeId::server(3));
        }
    }
    assert_eq!(problems(&session, &scene).len(), 2);
}
