//! The running ring beside the placement that `hash(key) mod N` gives the same keys on the same servers.

use faultscope_lab::prelude::*;

use super::appearance::key_count;
use super::cluster::{Cluster, tint};
use super::hash_ring;
use super::ownership::KeyTable;
use super::panel;
use super::ring_geometry::RingGeometry;
use super::servers::NodePositions;
use crate::strings;

const HEADER_HEIGHT: f64 = 54.0;
/// The width of the column beside the ring on a phone, in pixels. Its headers take one more line.
const COLUMN_WIDTH: f64 = 112.0;
/// The smallest width at which two circles side by side leave the servers large enough to tap, in pixels.
const MIN_PAIR_WIDTH: f64 = 540.0;
/// The smallest radius at which servers are drawn inside the mod N circle, in pixels.
const MIN_SERVERS_RADIUS: f64 = 60.0;

pub(super) fn draw(cluster: &Cluster<'_>, diagram: &mut Diagram<'_>, mut area: Rect) {
    let mut has_phases = false;
    let (modulo_header, circle, ring_header) = if area.width > (1.25 * area.height).max(MIN_PAIR_WIDTH) {
        area = area.centered(2.0 * area.height + 40.0, area.height);
        if !diagram.is_short() {
            let mut footer = area.take_bottom(24.0);
            panel::draw_phases(cluster, diagram, footer.take_right(footer.width / 2.0).centered(260.0, 24.0));
            let legend =
                diagram.localize(if cluster.has_change() { strings::DOTS_MOVED } else { strings::DOTS });
            diagram.part("keys", |diagram| {
                diagram.widgets(None).text(footer, legend, font::CAPTION, ColorToken::Quiet)
            });
        }
        let mut left = area.column(0, 2, 28.0);
        area = area.column(1, 2, 28.0);
        has_phases = !diagram.is_short();
        (left.take_top(HEADER_HEIGHT), left, area.take_top(HEADER_HEIGHT))
    } else if area.width > area.height {
        let mut column = area.take_left(COLUMN_WIDTH.max(area.width - area.height - 8.0));
        area.take_left(4.0);
        let height = HEADER_HEIGHT + 18.0;
        let (top, bottom) = (column.take_top(height), column.take_bottom(height));
        column.take_bottom(24.0);
        let circle = column.take_top(column.width);
        let arrow = Point::new(column.right(), column.bottom() + 35.0);
        diagram.part("headline", |diagram| {
            diagram.widgets(None).arrow(arrow - Point::new(20.0, 0.0), arrow, ColorToken::InkSoft);
        });
        (top, circle, bottom)
    } else {
        let mut top = area.take_top(2.0 * HEADER_HEIGHT + 6.0);
        let circle = top.take_left(top.height);
        top.take_left(10.0);
        (top.take_top(HEADER_HEIGHT), circle, top.take_bottom(HEADER_HEIGHT))
    };
    hash_ring::draw(cluster, diagram, area, &|cluster, diagram| {
        let modulo = cluster.ownership.keys_under_mod_n(cluster.params);
        diagram.part("modulo", |diagram| {
            draw_header(cluster, diagram, modulo_header, strings::MOD_N_TITLE, modulo);
            draw_modulo(cluster, diagram, circle, modulo);
        });
        diagram.part("headline", |diagram| {
            draw_header(cluster, diagram, ring_header, strings::RING_TITLE, cluster.table);
        });
    });
    if !has_phases {
        panel::draw_compact_phases(cluster, diagram, area);
    }
}

/// Draws a scheme's name and the share of the keys that it moves.
fn draw_header(
    cluster: &Cluster<'_>,
    diagram: &mut Diagram<'_>,
    mut rect: Rect,
    title: LocalizedText,
    table: &KeyTable,
) {
    let (moved, all) = (table.moved(), (table.keys.len() as u64).max(1));
    let is_stacked = rect.height > HEADER_HEIGHT;
    let mut first = rect.take_top(if is_stacked { 44.0 } else { 26.0 });
    let (bar, mut last) = (rect.take_top(9.0).inset(0.0, 1.5), rect.take_top(17.0));
    let before = cluster.ownership.members_before().len().to_string();
    let after = cluster.ownership.members_after().len().to_string();
    let (percent, all_text) = (table.moved_percent().to_string(), key_count(all, diagram.lang()));
    let (share, servers, keys) = match cluster.has_change() {
        true => (
            fill!(strings::PERCENT_MOVE, diagram.lang(), percent),
            format!("N = {before} → {after}"),
            fill!(strings::SOME_OF_ALL, diagram.lang(), count = format_thousands(moved), all = all_text),
        ),
        false => (String::new(), format!("N = {before}"), all_text),
    };
    let title = diagram.localize(title);
    let mut widgets = diagram.widgets(None);
    let (heading, size, anchor) = match is_stacked {
        true => (first.take_top(21.0), 16.0, Anchor::Start),
        false => (first.take_left(first.width / 2.0), 19.0, Anchor::End),
    };
    widgets.value(heading.inset(1.0, 0.0), title, size, Anchor::Start, ColorToken::Ink);
    widgets.value(first.inset(1.0, 0.0), &share, 22.0, anchor, ColorToken::Ink);
    widgets.nested(title).bar(bar, moved as f64 / all as f64, 0.0, Tint::Neutral);
    if last.width >= font::BODY.width_of(&keys) + 76.0 {
        widgets.text(last.take_left(76.0), &servers, font::BODY, ColorToken::InkSoft);
    }
    widgets.text(last, &keys, font::BODY.anchored(anchor), ColorToken::InkSoft);
}

/// Draws the keys at the same places as on the ring, in the colours of their owners under mod N.
fn draw_modulo(cluster: &Cluster<'_>, diagram: &mut Diagram<'_>, bounds: Rect, table: &KeyTable) {
    let wording = diagram.wording();
    let geometry = RingGeometry::new(bounds, false);
    geometry.draw_dots(diagram, table, &table.keys, &|_| true);
    if geometry.radius < MIN_SERVERS_RADIUS {
        return;
    }
    let places = NodePositions::inside(cluster, geometry.center, geometry.inner_radius());
    RingGeometry::draw_flows(diagram, table, &places);
    let mut widgets = diagram.widgets(None);
    for disc in places.discs.iter().filter(|disc| cluster.ownership.involves(disc.server)) {
        let (tint, radius) = (tint(disc.server), places.diameter / 2.0 - 1.5);
        let mut widgets = widgets.nested(("modulo", disc.server));
        widgets.pen().circle(disc.center, radius, Style::fill(tint.fill()).with_stroke(tint.stroke(), 1.5));
        let inside = Rect::from_center(disc.center, 2.0 * radius, 2.0 * radius);
        widgets.first_fitting(
            inside,
            &[&wording.value(&cluster.params.server_name(disc.server)), &disc.server.number().to_string()],
            font::CAPTION.bold().middle(),
            ColorToken::Ink,
        );
    }
}
