//! The clocks, and setting one by its hand. The selection is the number of the node whose clock is being set.

use faultscope_lab::prelude::*;
use faultscope_protocol::clocks::ntp::{Correction, LAPTOP, PHONE, SERVER};

use super::history::rounded_us;
use crate::ntp::strings::{self, command_name, millis, with_millis};
use crate::ntp::{MAX_ADJUSTMENT_MS, Node, World, query};

/// The smallest box whose own dial has room for ten targets.
const MIN_SETTABLE: (f64, f64) = (230.0, 132.0);

pub(super) fn name(id: NodeId) -> LocalizedText {
    match id {
        LAPTOP => strings::LAPTOP,
        PHONE => strings::PHONE,
        _ => strings::SERVER,
    }
}

pub(super) fn tint(id: NodeId) -> Tint {
    Tint::Owner(id.number() as u8)
}

fn turns(time_us: i64) -> f64 {
    time_us as f64 / 1e6
}

fn is_settable(world: World<'_>, id: NodeId) -> bool {
    id != SERVER && world.node(id).is_some_and(|node| node.status == Status::Up)
}

/// Draws a node as a box with its dial, reading and offset.
pub(super) fn draw(world: World<'_>, id: NodeId, rect: Rect, diagram: &mut Diagram<'_>) {
    let Some(node) = world.node(id) else { return };
    let wording = diagram.wording();
    let (lang, now_us) = (diagram.lang(), diagram.now_us());
    let [own_us, server_us] = [id, SERVER].map(|id| query::wall_us(world, id, now_us));
    let style = diagram.node_style(id, NodeShape::Box);
    let mut inside = diagram.node(id, rect, &style);
    let face = split_face(&mut inside);
    diagram.widgets(id).dial(face, turns(own_us), turns(server_us), tint(id));
    if is_settable(world, id) {
        let selection = vec![id.number().into()];
        let is_selected = diagram.selection() == selection;
        let toggle = Interaction::Select(if is_selected { Vec::new() } else { selection.clone() });
        let label = fill!(strings::SET_CLOCK, wording, node = name(id).get(lang));
        diagram.hotspot(id, face, Hotspot::new(label, toggle).draggable(selection));
        if is_selected && has_large_face(rect) {
            draw_targets(world, id, face, diagram);
        }
    }
    draw_readings(node, (own_us, server_us), inside, face.x >= inside.x, diagram);
}

fn draw_readings(
    node: Node<'_>,
    (own_us, server_us): (i64, i64),
    mut inside: Rect,
    is_centered: bool,
    diagram: &mut Diagram<'_>,
) {
    let (id, lang, now_us) = (node.id, diagram.lang(), diagram.now_us());
    let mut widgets = diagram.widgets(id).exact();
    if inside.width >= 100.0 && inside.height >= 40.0 {
        let row = inside.take_top((0.32 * inside.height).max(24.0));
        widgets.value(row, &time_of_day(own_us), 20.0, Anchor::Start, ColorToken::Ink);
    }
    let behind_us = rounded_us(server_us - own_us);
    let (long, short) = match id {
        SERVER => (strings::REFERENCE.get(lang).to_owned(), String::new()),
        _ => (strings::offset(behind_us, lang), format!("{:+} ms", -behind_us / 1_000).replace('-', "−")),
    };
    let color = if behind_us == 0 { ColorToken::InkSoft } else { ColorToken::Warn };
    let bold = if is_centered { font::BODY.bold().middle() } else { font::BODY.bold() };
    widgets.first_fitting(
        inside.take_top(20.0),
        &[&long, &short, short.trim_end_matches(" ms")],
        bold,
        color,
    );
    for line in details(node, now_us, lang) {
        widgets.first_fitting(inside.take_top(18.0), &[&line], font::BODY, ColorToken::InkSoft);
    }
}

/// Takes the dial's area from the top of a narrow box, or else from the left.
fn split_face(inside: &mut Rect) -> Rect {
    if inside.width < 160.0 && inside.height >= 60.0 {
        return inside.take_top(inside.height - 18.0);
    }
    let face = inside.take_left(inside.height.min(0.46 * inside.width));
    inside.take_left(0.06 * inside.width);
    face
}

fn has_large_face(node_box: Rect) -> bool {
    node_box.width >= MIN_SETTABLE.0 && node_box.height >= MIN_SETTABLE.1
}

/// Formats a reading of a clock that starts at noon.
fn time_of_day(wall_us: i64) -> String {
    let ms = (rounded_us(wall_us) / 1_000 + 43_200_000).rem_euclid(86_400_000);
    format!("{:02}:{:02}:{:02}.{:03}", ms / 3_600_000, ms / 60_000 % 60, ms / 1_000 % 60, ms % 1_000)
}

/// Describes a clock's drift and its latest correction.
fn details(node: Node<'_>, now_us: u64, lang: Lang) -> Vec<String> {
    if node.id == SERVER {
        return vec![strings::ONE_TURN.get(lang).to_owned()];
    }
    let clock = query::clock(node);
    let drift = if clock.drift_ppm < 0 { strings::LOSES } else { strings::GAINS };
    let mut lines = vec![with_millis(drift, 60 * clock.drift_ppm.abs(), lang)];
    let slew_us = clock.remaining_slew_us(node.clock.wall_us(now_us));
    let latest = node.machine().and_then(|machine| machine.latest);
    if slew_us != 0 {
        lines.push(with_millis(strings::SLEWING, slew_us.abs(), lang));
    } else if let Some(found) = latest.filter(|found| found.correction == Correction::Step) {
        lines.push(with_millis(strings::STEPPED, found.offset_us, lang));
    }
    lines
}

/// Draws the selected clock in `rect` if its own box is too small to set it, and returns whether it did.
pub(super) fn draw_enlarged(world: World<'_>, node_box: Rect, rect: Rect, diagram: &mut Diagram<'_>) -> bool {
    let is_selected =
        |id: &NodeId| diagram.selection() == [u32::from(id.number())] && is_settable(world, *id);
    let Some(id) = [LAPTOP, PHONE].into_iter().find(is_selected).filter(|_| !has_large_face(node_box)) else {
        return false;
    };
    let [own_us, server_us] = [id, SERVER].map(|id| query::wall_us(world, id, diagram.now_us()));
    let face = rect.inset(16.0, 16.0);
    diagram.widgets(None).dial(face, turns(own_us), turns(server_us), tint(id));
    draw_targets(world, id, face, diagram);
    true
}

/// Offers a position for the hand at every 100 ms from the server's.
fn draw_targets(world: World<'_>, id: NodeId, face: Rect, diagram: &mut Diagram<'_>) {
    let [own_us, server_us] = [id, SERVER].map(|id| query::wall_us(world, id, diagram.now_us()));
    let radius = face.width.min(face.height) / 2.0 - 4.0;
    for ahead_us in (-4..=5).map(|tenths| tenths * 100_000) {
        let by_ms = rounded_us(server_us + ahead_us - own_us) / 1_000;
        let verb = if by_ms < 0 { command_name::REWIND } else { command_name::ADVANCE };
        let command = format!("{verb}.{}", by_ms.unsigned_abs().min(MAX_ADJUSTMENT_MS));
        let hotspot =
            Hotspot::new(strings::offset(-ahead_us, diagram.lang()), Interaction::command(id, &command));
        let at = face.center().polar(radius, turns(server_us + ahead_us));
        if radius >= 70.0 {
            diagram.button(None, Rect::from_center(at, 42.0, 28.0), &millis(ahead_us), false, Ok(hotspot));
        } else {
            let target = Rect::from_center(at, 26.0, 26.0);
            let size = if diagram.is_hovered(target) { 7.0 } else { 4.0 };
            diagram.widgets(id).exact().pen().circle(at, size, Style::fill(ColorToken::Accent));
            diagram.hotspot(id, target, hotspot);
        }
    }
}
