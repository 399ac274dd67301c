//! The tokens of servers that have a few each, and the clockwise walk that chooses a key's replicas. Lengths are in pixels.

use faultscope_lab::prelude::*;
use faultscope_protocol::ring::placement::VirtualNode;

use super::cluster::{Cluster, KeyLookup, tint};
use super::parts::owned_by;
use super::ring_geometry::RingGeometry;
use crate::strings;

/// The most tokens that are named, as in the editor.
const MAX_NAMED_TOKENS: usize = 18;
/// The diameter from which a token also has its position.
const NUMBERED_DIAMETER: f64 = 30.0;
/// The radius of the smallest ring that has room for both tokens and servers.
const MIN_RING_RADIUS: f64 = 80.0;
/// The radius from which labels are longer and larger.
const LARGE_RING_RADIUS: f64 = 150.0;

/// Returns the diameter of a named token, or `None` if there are too many, or the ring is too small.
pub(super) fn diameter(cluster: &Cluster<'_>, geometry: RingGeometry) -> Option<f64> {
    let has_room =
        cluster.placement().points().len() <= MAX_NAMED_TOKENS && geometry.radius >= MIN_RING_RADIUS;
    let least = if has_chosen_positions(cluster) { NUMBERED_DIAMETER } else { 22.0 };
    (has_room && cluster.params.algorithm.has_virtual_nodes())
        .then(|| (geometry.radius / 6.0).clamp(least, 36.0))
}

fn has_chosen_positions(cluster: &Cluster<'_>) -> bool {
    !cluster.params.layout.tokens.is_empty()
}

fn server_of(cluster: &Cluster<'_>, token: &VirtualNode) -> Option<NodeId> {
    cluster.members().get(token.node as usize).copied()
}

fn name_of(cluster: &Cluster<'_>, diagram: &Diagram<'_>, server: NodeId) -> String {
    diagram.wording().value(&cluster.params.server_name(server))
}

/// Draws each token as a disc with its server's name, and with its position if the user has chosen that. One that would cover
/// another is a diamond with its name beside it.
pub(super) fn draw(cluster: &Cluster<'_>, diagram: &mut Diagram<'_>, geometry: RingGeometry, diameter: f64) {
    let mut crowded = Vec::new();
    let mut discs: Vec<Point> = Vec::new();
    for token in cluster.placement().points() {
        let Some(server) = server_of(cluster, token) else { continue };
        let turn = cluster.ownership.turn(token.position);
        let center = geometry.center.polar(geometry.radius, turn);
        let name = name_of(cluster, diagram, server);
        let position = has_chosen_positions(cluster).then(|| cluster.position_of(token.position).to_string());
        let color = if cluster.is_down(server) { Tint::Neutral } else { tint(server) };
        let style = Style::fill(color.fill()).with_stroke(color.stroke(), 1.5);
        if discs.iter().any(|other| other.distance(center) < diameter) {
            crowded.push((turn, center, style, [Some(name), position]));
            continue;
        }
        discs.push(center);
        owned_by(diagram, server, false, &mut |diagram| {
            let mut widgets = diagram.widgets(None).named(("token", token.position));
            widgets.pen().circle(center, diameter / 2.0, style);
            widgets.reserve(Rect::from_center(center, 0.8 * diameter, 0.8 * diameter));
            let mut lines = Rect::from_center(center, diameter, if position.is_some() { 26.0 } else { 15.0 });
            if let Some(position) = &position {
                widgets.first_fitting(
                    lines.take_bottom(13.0),
                    &[position],
                    font::CAPTION.middle(),
                    ColorToken::Ink,
                );
            }
            // A host name such as `cache-3` is known by its number.
            let short = name.rsplit('-').next().unwrap_or(&name);
            widgets.first_fitting(lines, &[&name, short], font::CAPTION.bold().middle(), ColorToken::Ink);
        });
    }
    for (turn, center, style, words) in crowded {
        diagram.widgets(None).behind().pen().diamond(center, geometry.width + 2.0, style);
        let text = Vec::from_iter(words.into_iter().flatten()).join(" ");
        geometry.draw_inner_label(diagram, turn, diameter / 2.0, &text, (font::CAPTION, ColorToken::Ink));
    }
}

/// Writes at each arc that changes hands from which server it comes.
pub(super) fn draw_transfers(cluster: &Cluster<'_>, diagram: &mut Diagram<'_>, geometry: RingGeometry) {
    for arc in cluster.ownership.arcs(cluster.params).iter().filter(|arc| arc.before != arc.after) {
        let text = fill!(strings::ARC_FROM, diagram.lang(), server = name_of(cluster, diagram, arc.before));
        draw_label(
            diagram,
            geometry,
            (arc.start + arc.sweep / 2.0, 2.0 * geometry.width),
            &text,
            ColorToken::InkSoft,
        );
    }
}

/// A token that the walk passes.
struct Stop {
    /// Its angle, in turns.
    turn: f64,
    /// The one-based number of the copy that its server gets, or `None` if that already has one.
    copy: Option<usize>,
}

/// Walks clockwise from a key until it has met as many servers as the key has copies.
fn walk(cluster: &Cluster<'_>, lookup: &KeyLookup) -> Vec<Stop> {
    let placement = cluster.placement();
    let replicas = match lookup.key {
        Some(key) => cluster.replicas(key),
        None => {
            let indices = placement.replicas(lookup.position, cluster.params.replication_factor as usize);
            indices.into_iter().filter_map(|index| cluster.members().get(index as usize).copied()).collect()
        }
    };
    let tokens = placement.points().iter().cycle().skip(placement.successor(lookup.position));
    let (mut stops, mut copies) = (Vec::new(), 0);
    for token in tokens.take(placement.points().len()) {
        let Some(server) = server_of(cluster, token).filter(|_| copies < replicas.len()) else { break };
        let turn = cluster.ownership.turn(token.position);
        if replicas[copies] == server {
            copies += 1;
            stops.push(Stop { turn, copy: Some(copies) });
        } else if replicas[..copies].contains(&server) {
            stops.push(Stop { turn, copy: None });
        }
    }
    stops
}

/// Continues a lookup clockwise from the key's owner. It numbers the copies, and marks each token that is skipped. `diameter` is
/// that of the tokens or servers on the ring.
pub(super) fn draw_walk(
    cluster: &Cluster<'_>,
    diagram: &mut Diagram<'_>,
    geometry: RingGeometry,
    lookup: &KeyLookup,
    diameter: f64,
) {
    let stops = walk(cluster, lookup);
    let copies = Vec::from_iter(stops.iter().filter(|stop| stop.copy.is_some()).map(|stop| stop.turn));
    if copies.len() < 2 {
        return;
    }
    let radius = geometry.radius - geometry.width - 10.0;
    let rim = geometry.turns(if cluster.has_single_points() { diameter / 2.0 + 8.0 } else { 3.0 });
    for pair in copies.windows(2) {
        let (start, sweep) = (pair[0] + rim, (pair[1] - pair[0]).rem_euclid(1.0) - 2.0 * rim);
        if sweep > geometry.turns(10.0) {
            let ends = [start + sweep - geometry.turns(8.0), start + sweep];
            let [from, tip] = ends.map(|turn| geometry.center.polar(radius, turn));
            let mut widgets = diagram.widgets(None).behind();
            let mut pen = widgets.pen();
            let stroke = Style::stroke(ColorToken::Accent, 1.5);
            pen.arc(geometry.center, radius, start, sweep - geometry.turns(4.0), stroke);
            pen.arrowhead(from, tip, 8.0, 7.0, Style::fill(ColorToken::Accent));
        }
    }
    for Stop { turn, copy } in stops {
        let lang = diagram.lang();
        let (text, color) = match copy {
            Some(number) => (fill!(strings::COPY_NUMBER, lang, number), ColorToken::Accent),
            // On a small ring, a long label would reach the next token.
            None if geometry.radius < LARGE_RING_RADIUS => {
                (strings::SKIPPED.get(lang).to_owned(), ColorToken::InkSoft)
            }
            None => (strings::SAME_SERVER_SKIPPED.get(lang).to_owned(), ColorToken::InkSoft),
        };
        draw_label(diagram, geometry, (turn, diameter / 2.0 + 3.0), &text, color);
    }
}

/// Writes a label beside the ring, preferably outside, near an angle in turns and at least at a distance from the ring's centre
/// line. It is left out if there is no room.
fn draw_label(
    diagram: &mut Diagram<'_>,
    geometry: RingGeometry,
    (turn, distance): (f64, f64),
    text: &str,
    color: ColorToken,
) {
    let font = if geometry.radius >= LARGE_RING_RADIUS { font::TITLE } else { font::CAPTION.bold() };
    let (width, height) = (font.width_of(&diagram.with_custom_names(text, font, geometry.radius)), 15.0);
    let place = |(side, shift): (f64, f64)| {
        let outwards = Point::default().polar(1.0, turn + geometry.turns(shift));
        let reach = (outwards.x.abs() * width + outwards.y.abs() * height) / 2.0;
        let center = geometry.center + outwards * (geometry.radius + side * (distance + reach));
        Rect::from_center(center, width, height).moved_into(geometry.bounds)
    };
    let places = [(1.0, 0.0), (-1.0, 0.0), (1.0, 20.0), (1.0, -20.0), (-1.0, 24.0), (-1.0, -24.0)];
    let free = places.into_iter().map(place).find(|rect| diagram.is_free(*rect));
    if let Some(rect) = free {
        diagram.widgets(None).text(rect, text, font.middle(), color);
    }
}
