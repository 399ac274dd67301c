//! Draws nodes: discs, rings, timer arcs, badges, labels and log strips.

use faultscope_scene::{Anchor, ColorToken, HitTarget, Icon, Layer, Pen, Point, Rect, Style, TextStyle};
use faultscope_sim::{ArmedTimer, Node, Status, World};

use super::large_cluster;
use crate::lab::appearance::{
    BLOCKED_RING_OFFSET, Cell, Diagram, Edge, MAX_RIM, MIN_LABELED_RADIUS, NodeAppearance, NodePlacement,
    ScreenClass, Severity, Side,
};
use crate::lab::{Variant, i18n};

/// The remaining fraction of a timer below which its arc turns red, in thousandths.
const URGENT_PERMILLE: u64 = 150;

pub(super) fn draw(diagram: &mut Diagram<'_>, variant: &dyn Variant, world: &World) {
    let is_small = |position: &NodePlacement| position.radius < MIN_LABELED_RADIUS;
    if diagram.placements.len() > 9
        && diagram.options.class != ScreenClass::Miniature
        && diagram.placements.iter().all(is_small)
    {
        large_cluster::draw_discs(diagram, variant, world);
        if let Some(position) = diagram.options.selected.and_then(|id| diagram.placement(id)) {
            draw_selection(diagram, position);
        }
        return;
    }
    let has_dragged_nodes = !diagram.options.dragged.is_empty();
    for position in diagram.placements.clone() {
        // After a drag, labels can land anywhere, so reserve space for badges too.
        let margin = if has_dragged_nodes { MAX_RIM } else { 4.0 };
        diagram.reserve(disc_bounds(position.center, position.radius + margin));
    }
    if has_dragged_nodes {
        super::layout::reserve_overlay_areas(diagram);
    }
    for position in diagram.placements.clone() {
        let Some(node) = world.node(position.id) else { continue };
        let appearance = variant.appearance(world, node, diagram.options.lang);
        draw_disc(diagram, position, node, &appearance);
        draw_arc(diagram, position, node, &appearance);
        draw_badges(diagram, position, node);
        if diagram.options.selected == Some(position.id) {
            draw_selection(diagram, position);
        }
        draw_labels(diagram, position, node, &appearance);
    }
}

fn disc_bounds(center: Point, radius: f64) -> Rect {
    Rect::new(center.x - radius, center.y - radius, 2.0 * radius, 2.0 * radius)
}

fn draw_disc(diagram: &mut Diagram<'_>, placement: NodePlacement, node: &Node, appearance: &NodeAppearance) {
    let is_mini = diagram.options.class == ScreenClass::Miniature;
    let mut pen = diagram.scene.pen(Layer::Nodes, HitTarget::Node(placement.id.code()));
    paint_disc(&mut pen, placement, node.status, appearance, is_mini);
    if !is_mini {
        draw_name(diagram, placement, node, appearance);
    }
}

/// Draws a node's disc without its name.
pub(super) fn paint_disc(
    pen: &mut Pen<'_>,
    placement: NodePlacement,
    status: Status,
    appearance: &NodeAppearance,
    is_mini: bool,
) {
    let NodePlacement { center, radius, .. } = placement;
    // Draw the ring underneath so that it does not alter the epoch tint.
    if appearance.is_blocked && status == Status::Up {
        let margin = if is_mini { 4.0 } else { placement.rim() + BLOCKED_RING_OFFSET };
        pen.circle(
            center,
            radius + margin,
            Style::fill(ColorToken::WarnWash).with_stroke(ColorToken::Warn, 2.0),
        );
    }
    match (status, appearance.edge) {
        (Status::Down | Status::Absent, _) => {
            pen.circle(center, radius, Style::down());
        }
        (_, Edge::Thick) => {
            let width = if is_mini { 3.0 } else { 5.0 };
            pen.circle(center, radius, Style::fill(fill_color(appearance)).with_stroke(ColorToken::Ink, 1.0));
            pen.circle(center, radius + 2.0 + f64::from(width) / 2.0, Style::stroke(ColorToken::Ink, width));
        }
        (_, Edge::Tentative) => {
            let style = Style::fill(fill_color(appearance))
                .with_stroke(outline_color(appearance), if is_mini { 2.0 } else { 3.0 });
            pen.circle(center, radius, if is_mini { style.dashed(4.0, 3.0) } else { style.dashed(7.0, 5.0) });
        }
        (_, Edge::Plain) => {
            pen.circle(
                center,
                radius,
                Style::fill(fill_color(appearance)).with_stroke(outline_color(appearance), 1.5),
            );
        }
    }
}

fn fill_color(appearance: &NodeAppearance) -> ColorToken {
    if appearance.epoch == 0 { ColorToken::Sheet } else { ColorToken::Epoch(appearance.epoch) }
}

fn outline_color(appearance: &NodeAppearance) -> ColorToken {
    if appearance.epoch == 0 { ColorToken::Control } else { ColorToken::EpochInk(appearance.epoch) }
}

fn draw_name(diagram: &mut Diagram<'_>, placement: NodePlacement, node: &Node, appearance: &NodeAppearance) {
    let NodePlacement { center, radius, .. } = placement;
    let target = HitTarget::Node(placement.id.code());
    let is_down = matches!(node.status, Status::Down | Status::Absent);
    let name = placement.id.to_string();
    // A small disc fits only a short epoch label, below a smaller name.
    let is_tight = radius < 22.0;
    let has_epoch =
        !appearance.epoch_label.is_empty() && !is_down && (!is_tight || appearance.epoch_label.len() <= 3);
    let size = match radius {
        radius if radius >= 33.0 => 17.0,
        radius if radius >= 24.0 => 15.0,
        radius if radius < 16.0 => return,
        _ if is_tight && has_epoch => 11.0,
        _ => 13.0,
    };
    let (above, below) = if is_tight { (-2.0, 11.0) } else { (-1.0, 15.0) };
    let baseline = if has_epoch { above } else { f64::from(size) * 0.36 };
    let font = TextStyle::sans(size).bold().middle();
    let at = Point::new(center.x, center.y + baseline);
    let mut pen = diagram.scene.pen(Layer::Nodes, target);
    if is_down {
        let width = font.width_of(&name) + 12.0;
        let height = f64::from(size) + 8.0;
        let plate = Rect::new(center.x - width / 2.0, center.y - height / 2.0, width, height);
        pen.rect(plate, 2.0, Style::fill(ColorToken::NodeDown));
    }
    pen.text(at, name, font, Style::fill(if is_down { ColorToken::InkSoft } else { ColorToken::Ink }));
    if has_epoch {
        let small = TextStyle::sans(if radius >= 28.0 { 12.0 } else { 11.0 }).bold().middle();
        let color =
            if appearance.epoch == 0 { ColorToken::Quiet } else { ColorToken::EpochInk(appearance.epoch) };
        pen.text(
            Point::new(center.x, center.y + below),
            appearance.epoch_label.clone(),
            small,
            Style::fill(color),
        );
    }
}

/// Draws the remaining time of the timer that the lab selected.
fn draw_arc(diagram: &mut Diagram<'_>, placement: NodePlacement, node: &Node, appearance: &NodeAppearance) {
    let Some(timer) = arc_timer(node, appearance) else { return };
    if diagram.options.class == ScreenClass::Miniature || placement.radius < 16.0 {
        return;
    }
    let total_us = (timer.fires_us - timer.set_us).max(1);
    let remaining_us = timer.fires_us.saturating_sub(diagram.options.now_us).min(total_us);
    let is_urgent = remaining_us * 1000 / total_us < URGENT_PERMILLE;
    let mut pen = diagram.scene.pen(Layer::Nodes, HitTarget::Node(placement.id.code()));
    paint_arc(&mut pen, placement, remaining_us as f64 / total_us as f64, is_urgent);
}

/// Draws a timer arc with the given fraction remaining.
pub(super) fn paint_arc(pen: &mut Pen<'_>, placement: NodePlacement, remaining: f64, is_urgent: bool) {
    let radius = placement.radius + placement.rim();
    let style = if is_urgent {
        Style::stroke(ColorToken::Danger, 3.0)
    } else {
        Style::stroke(ColorToken::Quiet, 2.0)
    };
    pen.circle(placement.center, radius, Style::stroke(ColorToken::Hair, 1.0));
    pen.arc(placement.center, radius, 0.0, remaining, style);
    let (inner, outer) =
        (placement.center.polar(radius - 4.0, remaining), placement.center.polar(radius + 4.0, remaining));
    pen.line(inner, outer, style);
}

fn arc_timer<'a>(node: &'a Node, appearance: &NodeAppearance) -> Option<&'a ArmedTimer> {
    let name = appearance.timer_arc?;
    node.timers().find(|timer| node.timer_name(timer) == name)
}

/// Draws badges for a paused node, a busy or wiped (red) disk, clock skew and a slow processor.
fn draw_badges(diagram: &mut Diagram<'_>, placement: NodePlacement, node: &Node) {
    if diagram.options.class == ScreenClass::Miniature || placement.radius < 16.0 {
        return;
    }
    let is_writing = node.status != Status::Down && node.pending_writes().any(|write| write.force);
    let is_skewed = node.clock.is_skewed();
    let is_slow = node.status == Status::Up && node.slow_processor_us().is_some();
    let badges = [
        (node.status == Status::Paused, Icon::Frozen, ColorToken::InkSoft),
        (is_writing, Icon::Cylinder, ColorToken::InkSoft),
        (node.has_lost_disk(), Icon::Cylinder, ColorToken::Danger),
        (is_skewed, Icon::Clock, ColorToken::InkSoft),
        (is_slow, Icon::Processor, ColorToken::InkSoft),
    ];
    let scale = placement.radius / 34.0;
    let candidates = [(30.0, -26.0), (-30.0, -26.0), (30.0, 26.0), (-30.0, 26.0)];
    let shown = badges.into_iter().filter(|(is_shown, ..)| *is_shown).map(|(_, icon, color)| (icon, color));
    for ((icon, color), (x, y)) in shown.zip(candidates) {
        let at = Point::new(placement.center.x + x * scale, placement.center.y + y * scale);
        paint_badge(
            &mut diagram.scene.pen(Layer::Strips, HitTarget::Node(placement.id.code())),
            at,
            icon,
            color,
        );
    }
}

pub(super) fn paint_badge(pen: &mut Pen<'_>, at: Point, icon: Icon, color: ColorToken) {
    pen.circle(at, 10.0, Style::fill(ColorToken::Sheet).with_stroke(ColorToken::Control, 1.0));
    pen.glyph(icon, at, 12.0, Style::fill(ColorToken::Sheet).with_stroke(color, 1.5));
}

fn draw_selection(diagram: &mut Diagram<'_>, placement: NodePlacement) {
    let mut pen = diagram.scene.pen(Layer::Selection, HitTarget::Node(placement.id.code()));
    for corner in 0..4 {
        let start = 0.125 + f64::from(corner) / 4.0 - 1.0 / 24.0;
        pen.arc(
            placement.center,
            placement.radius + placement.rim() + 8.0,
            start,
            1.0 / 12.0,
            Style::stroke(ColorToken::Accent, 2.0),
        );
    }
}

/// Returns a node's role, remark and remark colour. The node's status overrides the protocol's text.
fn node_labels(
    diagram: &Diagram<'_>,
    node: &Node,
    appearance: &NodeAppearance,
) -> (String, String, ColorToken) {
    let lang = diagram.options.lang;
    if node.status == Status::Up && diagram.options.masked_nodes.contains(&node.id) {
        return (String::new(), String::new(), ColorToken::InkSoft);
    }
    match node.status {
        Status::Down | Status::Absent => {
            (i18n::status_label(node.status).get(lang).to_owned(), String::new(), ColorToken::Danger)
        }
        Status::Paused => (
            appearance.role.clone(),
            i18n::status_label(Status::Paused).get(lang).to_owned(),
            ColorToken::Warn,
        ),
        Status::Up => {
            let color = match appearance.severity {
                Severity::Normal => ColorToken::InkSoft,
                Severity::Warn => ColorToken::Warn,
                Severity::Danger => ColorToken::Danger,
            };
            let is_hidden = diagram.options.is_question_open
                && !appearance.remark_is_input
                && contains_number(&appearance.remark);
            (
                appearance.role.clone(),
                if is_hidden { String::new() } else { appearance.remark.clone() },
                color,
            )
        }
    }
}

/// Returns whether a remark contains a standalone number, as in `1 of 3 votes` or `commit 4`.
fn contains_number(remark: &str) -> bool {
    let mut words = remark.split(|ch: char| !ch.is_ascii_alphanumeric());
    words.any(|word| !word.is_empty() && word.bytes().all(|ch| ch.is_ascii_digit()))
}

fn draw_labels(
    diagram: &mut Diagram<'_>,
    placement: NodePlacement,
    node: &Node,
    appearance: &NodeAppearance,
) {
    let mut labels = node_labels(diagram, node, appearance);
    if diagram.has_zones {
        // The separator stops the zone from being read as that of a node named in the role.
        let separator = if labels.0.is_empty() { "" } else { " · " };
        labels.0 = format!("{}{separator}z{}", labels.0, node.zone + 1);
    }
    match placement.side {
        Side::Hidden => draw_mini_strip(diagram, placement, appearance),
        _ if diagram.options.dragged.is_empty() => {
            draw_labels_at_side(diagram, placement, appearance, &labels);
        }
        _ => draw_labels_on_best_side(diagram, placement, appearance, labels),
    }
}

fn draw_labels_at_side(
    diagram: &mut Diagram<'_>,
    placement: NodePlacement,
    appearance: &NodeAppearance,
    labels: &(String, String, ColorToken),
) {
    match placement.side {
        Side::Left | Side::Right => draw_labels_beside(diagram, placement, appearance, labels),
        Side::Above | Side::Below => draw_labels_stacked(diagram, placement, appearance, labels),
        Side::Hidden => {}
    }
}

/// Draws labels on the side where most of them fit, since dragged nodes may be in the way. If no side fits,
/// drops the remark and badges, then the strip, then the role.
fn draw_labels_on_best_side(
    diagram: &mut Diagram<'_>,
    placement: NodePlacement,
    appearance: &NodeAppearance,
    mut labels: (String, String, ColorToken),
) {
    let [mut first, mut last] = [(Side::Left, Side::Right), (Side::Above, Side::Below)];
    if matches!(placement.side, Side::Above | Side::Below) {
        std::mem::swap(&mut first, &mut last);
    }
    let flipped =
        |(one, other): (Side, Side), is_other: bool| if is_other { [other, one] } else { [one, other] };
    let first = flipped(first, placement.side == first.1);
    let last = flipped(last, placement.center.y > diagram.center.y);
    let mut appearance = appearance.clone();
    for fallback in 0..3 {
        let mut best: Option<(usize, Side)> = None;
        for side in first.into_iter().chain(last) {
            let (scene_lengths, occupied_len) = (diagram.scene.layer_lengths(), diagram.occupied.len());
            let candidate = NodePlacement { side, ..placement };
            let count =
                diagram.draw_if_free(|diagram| draw_labels_at_side(diagram, candidate, &appearance, &labels));
            diagram.scene.truncate_layers(scene_lengths);
            diagram.occupied.truncate(occupied_len);
            if let Some(count) = count.filter(|count| best.is_none_or(|(max, _)| *count > max)) {
                best = Some((count, side));
            }
        }
        if let Some((_, side)) = best {
            return draw_labels_at_side(diagram, NodePlacement { side, ..placement }, &appearance, &labels);
        }
        match fallback {
            0 => {
                labels.1.clear();
                appearance.badges.clear();
            }
            _ => appearance.cells.clear(),
        }
    }
}

/// Draws the role and remark above the strip, beside the disc. Used in wide diagrams and for clients. Text
/// wraps to two lines if necessary, and is omitted rather than overlap the disc.
fn draw_labels_beside(
    diagram: &mut Diagram<'_>,
    placement: NodePlacement,
    appearance: &NodeAppearance,
    labels: &(String, String, ColorToken),
) {
    let (role, remark, remark_color) = labels;
    let is_left = placement.side == Side::Left;
    let (role_style, remark_style) = (TextStyle::sans(13.0).bold(), TextStyle::sans(12.0));
    let (role_width, remark_width) = (role_style.width_of(role), remark_style.width_of(remark));
    // In a short diagram, side labels are close to other nodes, so omit those that collide.
    let is_tight = !diagram.options.is_wide() && !placement.id.is_client();
    let margin = placement.radius + if is_tight || placement.id.is_client() { MAX_RIM + 6.0 } else { 30.0 };
    let inner = if is_left { placement.center.x - margin } else { placement.center.x + margin };
    let space = if is_left {
        inner - diagram.servers_left - 6.0
    } else {
        right_limit(diagram, placement) - 6.0 - inner
    };
    let strip = Strip::beside(diagram, appearance, space);
    let in_one_line = remark.is_empty() || role_width + 10.0 + remark_width <= space;
    let text_width = match (remark.is_empty(), in_one_line) {
        (true, _) => role_width,
        (_, true) => role_width + 10.0 + remark_width,
        (_, false) => role_width.max(remark_width),
    };
    let width = strip.width().max(text_width);
    let left = if is_left { inner - width } else { inner };
    let has_strip = !appearance.cells.is_empty();
    let baseline = placement.center.y + if has_strip { -8.0 } else { 4.0 };
    let target = HitTarget::Node(placement.id.code());
    let role_baseline = match (in_one_line, has_strip) {
        (true, _) => baseline,
        (false, true) => baseline - 15.0,
        (false, false) => baseline - 7.0,
    };
    let fits = |diagram: &Diagram<'_>, at: Point, content: &str, font: TextStyle| {
        font.width_of(content) <= space
            && (!is_tight || content.is_empty() || diagram.is_free(font.bounds_of(at, content)))
    };
    let role_at = Point::new(left, role_baseline);
    if fits(diagram, role_at, role, role_style) {
        diagram.draw_label(role_at, role, role_style, ColorToken::Ink, target);
    }
    if !remark.is_empty() {
        let at = if in_one_line {
            Point::new(left + role_width + 10.0, baseline)
        } else {
            Point::new(left, role_baseline + 15.0)
        };
        if fits(diagram, at, remark, remark_style) {
            diagram.draw_label(at, remark, remark_style, *remark_color, target);
        }
    }
    let mut badges_at = Point::new(left, baseline + 20.0);
    if has_strip {
        let at = Point::new(if is_left { left + width - strip.width() } else { left }, baseline + 12.0);
        let bounds = Rect::new(
            at.x,
            at.y - strip.bar_overhang(),
            strip.width(),
            strip.cell_height + strip.bar_overhang(),
        );
        if !is_tight || diagram.is_free(bounds) {
            strip.draw(diagram, placement, at);
        }
        badges_at = at + Point::new(0.0, strip.cell_height + 18.0);
    }
    if !is_tight {
        draw_lab_badges(diagram, placement, appearance, badges_at);
    }
}

/// Returns the right limit for a node's labels: the next client in its row, or the diagram's edge.
fn right_limit(diagram: &Diagram<'_>, placement: NodePlacement) -> f64 {
    let is_beside = |other: &&NodePlacement| {
        placement.id.is_client()
            && other.id.is_client()
            && other.center.x > placement.center.x
            && (other.center.y - placement.center.y).abs() < placement.radius
    };
    let starts =
        diagram.placements.iter().filter(is_beside).map(|other| other.center.x - other.radius - MAX_RIM);
    starts.fold(diagram.options.width, f64::min)
}

fn draw_lab_badges(
    diagram: &mut Diagram<'_>,
    placement: NodePlacement,
    appearance: &NodeAppearance,
    from: Point,
) {
    let font = TextStyle::sans(12.0);
    let color = if appearance.is_blocked { ColorToken::Warn } else { ColorToken::Ink };
    let mut at = from;
    for (icon, label) in appearance.badges.iter().take(2) {
        diagram.scene.pen(Layer::Strips, HitTarget::Node(placement.id.code())).glyph(
            *icon,
            Point::new(at.x + 6.0, at.y - 4.0),
            12.0,
            Style::fill(color).with_stroke(color, 1.2),
        );
        diagram.draw_label(
            Point::new(at.x + 15.0, at.y),
            label,
            font,
            ColorToken::InkSoft,
            HitTarget::Node(placement.id.code()),
        );
        // Stack vertically when space is short.
        if diagram.is_compact {
            at.y += 18.0;
        } else {
            at.x += 15.0 + font.width_of(label) + 12.0;
        }
    }
}

/// Draws labels centred above or below the disc. Used in narrow diagrams and for hubs and clients.
fn draw_labels_stacked(
    diagram: &mut Diagram<'_>,
    placement: NodePlacement,
    appearance: &NodeAppearance,
    labels: &(String, String, ColorToken),
) {
    let (role, remark, remark_color) = labels;
    let is_wide = diagram.options.is_wide();
    let strip = match is_wide {
        true => Strip::beside(diagram, appearance, f64::MAX),
        false => Strip::narrow(appearance, f64::MAX),
    };
    let (role_style, remark_style) =
        (TextStyle::sans(if is_wide { 13.0 } else { 12.0 }).bold().middle(), TextStyle::sans(12.0).middle());
    // In a wide diagram, the role and remark share a line.
    let text_width = role_style.width_of(role)
        + if remark.is_empty() { 0.0 } else { 10.0 + remark_style.width_of(remark) };
    let lines = if is_wide || remark.is_empty() { 14.0 } else { 28.0 };
    let strip_height = if appearance.cells.is_empty() { 0.0 } else { strip.cell_height + 6.0 };
    let reach = placement.radius + MAX_RIM + if is_wide { 8.0 } else { 4.0 };
    let top = match placement.side {
        Side::Above => placement.center.y - reach - lines - strip_height,
        _ => placement.center.y + reach,
    };
    let widest_text =
        if is_wide { text_width } else { role_style.width_of(role).max(remark_style.width_of(remark)) };
    let widest = widest_text.max(strip.width());
    let outward_shift = match placement.center.x - diagram.center.x {
        off if !diagram.shifts_labels_outward || placement.id.is_client() || off.abs() < placement.radius => {
            0.0
        }
        off => (widest / 2.0 - placement.radius).max(0.0) * off.signum(),
    };
    let x = (placement.center.x + outward_shift)
        .clamp(widest / 2.0 + 4.0, (diagram.options.width - widest / 2.0 - 4.0).max(widest / 2.0 + 4.0));
    let target = HitTarget::Node(placement.id.code());
    if !appearance.cells.is_empty() {
        let strip_top = if placement.side == Side::Above { top + lines + 6.0 } else { top + 2.0 };
        // Omit the strip rather than clip it.
        let at = Point::new(x - strip.width() / 2.0, strip_top);
        let bounds = Rect::new(
            at.x,
            at.y - strip.bar_overhang(),
            strip.width(),
            strip.cell_height + strip.bar_overhang(),
        );
        if bounds.y >= 0.0
            && bounds.bottom() <= diagram.options.height
            && (is_wide || diagram.is_free(bounds))
        {
            strip.draw(diagram, placement, at);
        }
    }
    let mut text_top = if placement.side == Side::Above { top } else { top + strip_height };
    let mut remark = remark.as_str();
    let is_clipped = !role.is_empty() && role_style.bounds_of(Point::new(x, text_top + 11.0), role).y < 0.0;
    if !is_wide && placement.side == Side::Above && !remark.is_empty() && is_clipped {
        // If the role would be clipped, it replaces the remark.
        (remark, text_top) = ("", text_top + 14.0);
    }
    let fits = |diagram: &Diagram<'_>, at: Point, content: &str, font: TextStyle| {
        let bounds = font.bounds_of(at, content);
        bounds.bottom() <= diagram.options.height && bounds.y >= 0.0 && (is_wide || diagram.is_free(bounds))
    };
    let half_remark = (text_width - role_style.width_of(role)) / 2.0;
    let role_at = Point::new(if is_wide { x - half_remark } else { x }, text_top + 11.0);
    if !role.is_empty() && fits(diagram, role_at, role, role_style) {
        diagram.draw_label(role_at, role, role_style, ColorToken::Ink, target);
    }
    let remark_at = if is_wide {
        Point::new(x + (text_width - remark_style.width_of(remark)) / 2.0, text_top + 11.0)
    } else {
        Point::new(x, text_top + 26.0)
    };
    if !remark.is_empty()
        && fits(diagram, remark_at, remark, remark_style)
        && diagram.is_free(remark_style.bounds_of(remark_at, remark))
    {
        diagram.draw_label(remark_at, remark, remark_style, *remark_color, target);
    }
    if is_wide {
        draw_lab_badges_outside(diagram, placement, appearance);
    }
}

/// Draws up to two stacked badges on the side facing away from the centre.
fn draw_lab_badges_outside(diagram: &mut Diagram<'_>, placement: NodePlacement, appearance: &NodeAppearance) {
    let is_left = placement.center.x < diagram.center.x - 1.0;
    let outwards = if is_left { -1.0 } else { 1.0 };
    let font =
        TextStyle { anchor: if is_left { Anchor::End } else { Anchor::Start }, ..TextStyle::sans(12.0) };
    let color = if appearance.is_blocked { ColorToken::Warn } else { ColorToken::Ink };
    let target = HitTarget::Node(placement.id.code());
    let edge = placement.center.x + outwards * (placement.radius + MAX_RIM + 10.0);
    let rows = appearance.badges.len().min(2);
    for (row, (icon, label)) in appearance.badges.iter().take(2).enumerate() {
        let y = placement.center.y + (row as f64 - (rows as f64 - 1.0) / 2.0) * 20.0;
        let style = Style::fill(color).with_stroke(color, 1.2);
        diagram.scene.pen(Layer::Strips, target).glyph(*icon, Point::new(edge, y), 12.0, style);
        diagram.draw_label(
            Point::new(edge + outwards * 9.0, y + 4.0),
            label,
            font,
            ColorToken::InkSoft,
            target,
        );
    }
}

fn draw_mini_strip(diagram: &mut Diagram<'_>, placement: NodePlacement, appearance: &NodeAppearance) {
    if diagram.options.class != ScreenClass::Miniature || appearance.cells.is_empty() {
        return;
    }
    let strip = Strip::unlabeled(appearance, 7.0, 8.0, 4);
    let is_left = placement.center.x < diagram.center.x - 1.0;
    let left = if is_left {
        placement.center.x - placement.radius - 6.0 - strip.width()
    } else {
        placement.center.x + placement.radius + 6.0
    };
    strip.draw(diagram, placement, Point::new(left, placement.center.y - 4.0));
}

/// The newest cells of a node's log.
struct Strip<'a> {
    cells: &'a [Cell],
    /// The width of each cell.
    widths: Vec<f64>,
    hidden: usize,
    commit_bar: Option<usize>,
    cell_height: f64,
    has_labels: bool,
}

const MAX_LABELED_CELLS: usize = 6;
/// The minimum width of a labelled cell and the maximum width of its strip.
const LABELED_WIDTHS: (f64, f64) = (24.0, 148.0);
/// The minimum cell width and maximum strip width in a narrow diagram.
const NARROW_WIDTHS: (f64, f64) = (14.0, 84.0);

impl<'a> Strip<'a> {
    /// Chooses the strip style for the diagram's size. A narrow strip is limited to `space`.
    fn beside(diagram: &Diagram<'_>, appearance: &'a NodeAppearance, space: f64) -> Self {
        match diagram.is_compact {
            _ if !diagram.options.is_wide() => Self::narrow(appearance, space),
            true => Self::unlabeled(appearance, 12.0, 16.0, 6),
            false => Self::labeled(appearance),
        }
    }

    /// Builds a narrow strip: the newest cells with labels if those are short, or else more cells without.
    fn narrow(appearance: &'a NodeAppearance, space: f64) -> Self {
        let (min, max) = (NARROW_WIDTHS.0, NARROW_WIDTHS.1.min(space - 6.0));
        let newest = appearance.cells.last().map_or(0.0, |cell| cell_font().width_of(&cell.label));
        if newest == 0.0 || (newest + 4.0).max(min) > max {
            return Self::unlabeled(appearance, 11.0, 13.0, (max / 11.0).clamp(1.0, 6.0) as usize);
        }
        Self::new(appearance, Self::labeled_widths(appearance, (min, max), 4.0), 15.0, true)
    }

    /// Builds a labelled strip for a wide diagram.
    fn labeled(appearance: &'a NodeAppearance) -> Self {
        Self::new(appearance, Self::labeled_widths(appearance, LABELED_WIDTHS, 10.0), 24.0, true)
    }

    /// Sizes cells to their labels, newest first, until the strip reaches its maximum width.
    fn labeled_widths(appearance: &NodeAppearance, (min, max): (f64, f64), margin: f64) -> Vec<f64> {
        let width_of = |cell: &Cell| (cell_font().width_of(&cell.label) + margin).clamp(min, max);
        let mut widths: Vec<f64> = Vec::new();
        for cell in appearance.cells.iter().rev().take(MAX_LABELED_CELLS) {
            let width = width_of(cell);
            if !widths.is_empty() && widths.iter().sum::<f64>() + width > max {
                break;
            }
            widths.push(width);
        }
        widths.reverse();
        widths
    }

    /// Builds a strip of up to `max` equal, unlabelled cells.
    fn unlabeled(appearance: &'a NodeAppearance, cell_width: f64, cell_height: f64, max: usize) -> Self {
        Self::new(appearance, vec![cell_width; appearance.cells.len().min(max)], cell_height, false)
    }

    fn new(appearance: &'a NodeAppearance, widths: Vec<f64>, cell_height: f64, has_labels: bool) -> Self {
        let folded = appearance.cells.len() - widths.len();
        let hidden = appearance.earlier_cells + folded;
        Self {
            cells: &appearance.cells[folded..],
            widths,
            hidden,
            commit_bar: appearance.commit_bar,
            cell_height,
            has_labels,
        }
    }

    /// Returns the x offset of a cell's left edge, or of the strip's end.
    fn edge(&self, cell: usize) -> f64 {
        self.leading_gap() + self.widths[..cell].iter().sum::<f64>()
    }

    fn leading_gap(&self) -> f64 {
        if self.hidden > 0 { 6.0 } else { 0.0 }
    }

    fn width(&self) -> f64 {
        self.edge(self.widths.len())
    }

    /// Returns the distance by which the commit bar extends above and below the cells.
    fn bar_overhang(&self) -> f64 {
        if self.cell_height > 20.0 { 4.0 } else { 2.0 }
    }

    fn draw(&self, diagram: &mut Diagram<'_>, position: NodePlacement, at: Point) {
        let target = HitTarget::Node(position.id.code());
        let margin = self.bar_overhang();
        diagram.reserve(Rect::new(
            at.x - 2.0,
            at.y - margin,
            self.width() + 4.0,
            self.cell_height + 2.0 * margin,
        ));
        for step in 0..self.hidden.min(2) {
            // Short lines indicate that older entries are omitted.
            let x = at.x + 3.0 * step as f64;
            let (top, bottom) = (Point::new(x, at.y + 3.0), Point::new(x, at.y + self.cell_height - 3.0));
            diagram.scene.pen(Layer::Strips, target).line(
                top,
                bottom,
                Style::stroke(ColorToken::Control, 1.0),
            );
        }
        for (position, (cell, &width)) in self.cells.iter().zip(&self.widths).enumerate() {
            let rect = Rect::new(at.x + self.edge(position), at.y, width, self.cell_height);
            draw_cell(&mut diagram.scene.pen(Layer::Strips, target), rect, cell, self.has_labels);
        }
        let bar = self.commit_bar.map(|bar| bar.saturating_sub(self.hidden).min(self.cells.len()));
        if let Some(bar) = bar.filter(|_| !self.cells.is_empty()) {
            let x = at.x + self.edge(bar);
            let edge =
                Rect::new(x, at.y - self.bar_overhang(), 0.0, self.cell_height + 2.0 * self.bar_overhang());
            draw_commit_bar(&mut diagram.scene.pen(Layer::Strips, target), edge);
        }
    }
}

pub(super) fn draw_commit_bar(pen: &mut Pen<'_>, edge: Rect) {
    let (top, bottom) = (Point::new(edge.x, edge.y), Point::new(edge.x, edge.bottom()));
    pen.line(top, bottom, Style::stroke(ColorToken::Ink, 2.0));
}

pub(super) fn draw_cell(pen: &mut Pen<'_>, rect: Rect, cell: &Cell, has_labels: bool) {
    let color = if cell.epoch == 0 { ColorToken::Control } else { ColorToken::EpochInk(cell.epoch) };
    let style = if cell.is_tentative {
        Style::fill(ColorToken::Sheet).with_stroke(color, 1.5).dashed(4.0, 3.0)
    } else {
        let fill = if cell.epoch == 0 { ColorToken::Sunk } else { ColorToken::Epoch(cell.epoch) };
        Style::fill(fill).with_stroke(color, 1.0)
    };
    pen.rect(rect, 0.0, style);
    let font = cell_font();
    if has_labels && font.width_of(&cell.label) <= rect.width - 2.0 {
        let at = Point::new(rect.center().x, rect.center().y + 4.0);
        pen.text(at, cell.label.clone(), font, Style::fill(ColorToken::Ink));
    }
}

fn cell_font() -> TextStyle {
    TextStyle::sans(11.0).middle()
}

#[cfg(test)]
mod tests {
    use super::contains_number;

    #[test]
    fn distinguishes_numbers_from_node_names() {
        assert!(["1 of 3 votes", "1/3 票", "commit 0"].into_iter().all(contains_number));
        assert!(!["", "voted n3", "follows n1", "T3"].into_iter().any(contains_number));
    }
}
