//! Draws the services, each with its most recently written keys and its latest stale read.

use faultscope_lab::prelude::*;

use super::LINE_HEIGHT;
use crate::protocol::service::Service;
use crate::protocol::{PlaygroundNode, abbreviate};
use crate::{Node, World, strings};

/// Draws the services at the right or the top of `area`, and removes their space from it.
pub(super) fn draw(world: World<'_>, diagram: &mut Diagram<'_>, area: &mut Rect) {
    let count = world.services().len();
    let cells = if count == 0 {
        return;
    } else if diagram.is_wide() {
        let column = area.take_right((area.width / 4.0).min(210.0));
        area.take_right(if diagram.is_short() { 24.0 } else { 60.0 });
        layout::lanes(column.inset(0.0, 2.0), count, 164.0, 6.0)
    } else {
        let row = area.take_top(if diagram.is_short() { 68.0 } else { 84.0 });
        area.take_top(if diagram.is_short() { 4.0 } else { 16.0 });
        (0..count).map(|index| row.column(index, count, 6.0).centered(220.0, row.height)).collect()
    };
    for (cell, node) in cells.into_iter().zip(world.services()) {
        draw_service(node.into(), diagram, cell);
    }
}

/// Summarises a service by its stale read, if it has one.
pub(super) fn appearance(node: Node<'_>, wording: Wording<'_>) -> NodeAppearance {
    let Some([remark, ..]) = describe_stale_read(node, wording) else { return NodeAppearance::default() };
    NodeAppearance { remark, severity: Severity::Warn, ..NodeAppearance::default() }
}

/// Describes a service's latest stale read in three lengths, the longest first.
fn describe_stale_read(node: Node<'_>, wording: Wording<'_>) -> Option<[String; 3]> {
    let read = node.machine()?.service()?.stale_read.as_ref()?;
    let reader = wording.value(&node.params()?.name_of(read.reader));
    let saw = |value: &str| fill!(strings::STALE_READ, wording.lang, node = reader, value);
    let entry = format!("{} = {}", read.key.trim_matches('"'), read.value);
    Some([saw(&entry), saw(&read.value), fill!(strings::STALE_READER, wording.lang, node = reader)])
}

fn draw_service(node: Node<'_>, diagram: &mut Diagram<'_>, cell: Rect) {
    let wording = diagram.wording();
    let (lang, service) = (diagram.lang(), node.machine().and_then(PlaygroundNode::service));
    let stale_read = describe_stale_read(node, wording);
    let mut style = diagram.node_style(node.id, NodeShape::Box);
    style.tint = if stale_read.is_some() { Tint::Warn } else { Tint::Neutral };
    style.status_tint = Tint::Neutral;
    style.status = match service.filter(|service| service.requests > 0) {
        Some(it) => fill!(strings::SERVICE_KEYS, lang, count = it.newest().entries.len()),
        None => strings::SERVICE_UNUSED.get(lang).to_owned(),
    };
    let mut content = diagram.node(node.id, cell, &style);
    let mut widgets = diagram.widgets(node.id);
    if let Some([long, medium, short]) = &stale_read {
        let line = content.take_bottom(LINE_HEIGHT);
        widgets.first_fitting(line, &[long, medium, short], font::BODY, Tint::Warn.text());
    }
    for line in service.map(|service| entry_lines(service, content)).unwrap_or_default() {
        widgets.text(content.take_top(LINE_HEIGHT), &line, font::BODY, ColorToken::Ink);
    }
}

/// Formats the most recently written entries that fit `rect`. They are in key order, so that a write moves none.
fn entry_lines(service: &Service, rect: Rect) -> Vec<String> {
    let store = service.newest();
    let mut clocks: Vec<u64> = store.entries.values().map(|(clock, _)| *clock).collect();
    sort_by_key(&mut clocks, |clock| u64::MAX - clock);
    clocks.truncate(((rect.height + 1.0) / LINE_HEIGHT) as usize);
    let recent = store.entries.iter().filter(|(_, (clock, _))| clocks.contains(clock));
    let line = |key: &str, value: &str| {
        let shortened =
            |chars| format!("{} = {}", abbreviate(key.trim_matches('"'), chars), abbreviate(value, chars));
        let fitting = (3..28).rev().map(shortened).find(|line| font::BODY.width_of(line) <= rect.width);
        fitting.unwrap_or_else(|| shortened(3))
    };
    recent.map(|(key, (_, value))| line(key, value)).collect()
}
