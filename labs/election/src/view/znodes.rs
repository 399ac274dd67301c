//! Elections through ZooKeeper: the queue of znodes and its servers, above the candidates.
//!
//! A candidate that is not next in the queue is never notified of a new leader, so here a follower is not coloured
//! by its leader. Each candidate keeps the colour of its own znode, and only a leader is filled with it.

use faultscope_lab::prelude::*;
use faultscope_lab_shared::coordination::view::{Ensemble, ZOOKEEPER, queue, znode_label};
use faultscope_protocol::coordination::{Server, Timer as ServiceTimer};
use faultscope_protocol::election::{Candidate, Election, PARENT_PATH, PARTICIPANT, Timer};

use super::common;
use super::history::History;
use crate::query::{leader_view, participants};
use crate::strings::property;
use crate::{Node, World, strings};

/// The smallest distance between two candidates' boxes, in pixels.
const MIN_PITCH: f64 = 52.0;

fn as_server(node: Node<'_>) -> Option<&Server> {
    if let Election::Service(server) = node.machine()? { Some(server) } else { None }
}

fn as_candidate(node: Node<'_>) -> Option<&Candidate> {
    if let Election::Candidate(candidate) = node.machine()? { Some(candidate) } else { None }
}

pub(super) fn draw(world: World<'_>, diagram: &mut Diagram<'_>, mut area: Rect) {
    let servers = || world.servers().filter(|node| node.role() != PARTICIPANT);
    let served = servers().filter_map(|node| as_server(node)?.serving_state()).max_by_key(|state| state.zxid);
    let durable = servers().filter_map(|node| Some(&node.durable()?.service.as_ref()?.state));
    let service = Ensemble {
        terms: &ZOOKEEPER,
        root: PARENT_PATH,
        servers: servers().map(|node| (*node, as_server(node))).collect(),
        clients: participants(world)
            .filter_map(|node| Some((node.id, &as_candidate(node)?.client)))
            .collect(),
        state: served.or_else(|| durable.max_by_key(|state| state.zxid)),
        tint: &|id| common::own_tint(world, id),
        session_timer: |session| json!(Timer::Service(ServiceTimer::Session(session))),
    };
    area.take_top(4.0);
    let height = area.height;
    let head =
        service.draw(diagram, area.take_top((0.42 * height).clamp(108.0, 180.0)).centered(760.0, height));
    let leads = |node: Node<'_>| leader_view(node).is_some_and(|view| view.is_leader);
    // The first znode can outlive its owner's leadership.
    let first = service.state.and_then(|state| queue(state, PARENT_PATH).into_iter().next());
    if let Some(first) = first.filter(|first| world.node(first.owner).is_some_and(leads)) {
        let style = NodeStyle {
            outline: Outline::Thick,
            tint: common::own_tint(world, first.owner),
            ..NodeStyle::default()
        };
        let crown = Rect::new(head.x, head.bottom() - 34.0, head.width - 6.0, 24.0);
        common::draw_crown(&mut diagram.widgets(None), crown, &style);
    }
    let count = participants(world).count();
    if area.width < MIN_PITCH * count as f64 {
        area.take_top(0.2 * area.height);
        let tint =
            |node: Node<'_>| if leads(node) { common::own_tint(world, node.id) } else { Tint::Neutral };
        return common::draw_as_discs(world, diagram, area, &tint);
    }
    let row = area.take_bottom((area.height - 44.0).min(132.0)).centered(200.0 * count as f64, height);
    for (index, node) in participants(world).enumerate() {
        let session = as_candidate(node).and_then(|candidate| candidate.client.session());
        let has_expired = session.zip(served).is_some_and(|(id, state)| !state.sessions.contains_key(&id));
        let rect = row.column(index, count, 12.0).centered(150.0, row.height);
        draw_candidate(world, diagram, node, rect, has_expired);
    }
}

/// Draws a candidate. If `has_expired`, the service has ended the session that the candidate still uses.
fn draw_candidate(
    world: World<'_>,
    diagram: &mut Diagram<'_>,
    node: Node<'_>,
    rect: Rect,
    has_expired: bool,
) {
    let tint = common::own_tint(world, node.id);
    let mut style = NodeStyle { tint, ..diagram.node_style(node.id, NodeShape::Box) };
    let mut status = std::mem::take(&mut style.status);
    if has_expired && style.outline == Outline::Thick && diagram.is_violated(property::RENEWAL_EXTENDS) {
        let text = if rect.width < 110.0 { strings::EXPIRED } else { strings::LEASE_EXPIRED };
        status = diagram.localize(text).to_owned();
        style.status_tint = Tint::Danger;
    }
    let omitted_role = (rect.width < 110.0).then(|| std::mem::take(&mut style.name));
    let mut inside = diagram.node(node.id, rect, &style);
    diagram.describe(node.id, || omitted_role.unwrap_or_default());
    let Some(candidate) = as_candidate(node) else { return };
    let session = diagram.localize(strings::SESSION);
    let mut widgets = diagram.widgets(node.id);
    if style.outline == Outline::Thick {
        let panel = Rect { x: rect.x + 4.0, width: rect.width - 8.0, height: inside.height + 2.0, ..inside };
        widgets.pen().rect(panel, 3.0, Style::fill(tint.fill()));
    }
    let mut bar = inside.take_bottom(14.0);
    if bar.width >= 100.0 {
        let label = bar.take_left(font::CAPTION.width_of(session) + 4.0);
        widgets.text(label, session, font::CAPTION, ColorToken::InkSoft);
    }
    // Shortening would leave only the number of "watches #2".
    let height = if font::CAPTION.width_of(&status) > rect.width - 6.0 { 30.0 } else { 16.0 };
    let lines = Rect { x: rect.x + 3.0, width: rect.width - 6.0, ..inside.take_bottom(height) };
    widgets.paragraph(lines, &status, font::CAPTION.middle(), style.status_tint.text());
    let mut top = inside.centered(inside.width, 34.0);
    if style.outline == Outline::Thick {
        let crown = if candidate.znode.is_some() { top.take_left(top.width / 2.0) } else { top };
        common::draw_crown(&mut widgets, crown.inset(3.0, 3.0), &style);
    }
    if let Some(znode) = &candidate.znode {
        let chip = Chip::new(znode_label(znode), tint).pending_if(style.outline != Outline::Thick);
        widgets.chip(top.centered(48.0, 26.0), &chip);
    }
    common::draw_timeout(diagram, node, bar.inset(2.0, 4.0), &style);
}

/// Draws the number of candidates that the last deletion woke, which is more than one under the herd effect.
/// If renewed leases expire, draws the number of elections instead.
pub(super) fn draw_remark(history: &History, diagram: &mut Diagram<'_>, rect: Rect) {
    let (text, color) = match history.woken.len() {
        _ if diagram.is_violated(property::RENEWAL_EXTENDS) => (strings::LEASES_EXPIRE, ColorToken::Danger),
        _ if diagram.is_masked("woken") => return,
        0 => return,
        1 => (strings::WOKE_ONE, ColorToken::InkSoft),
        _ => (strings::WOKE_MANY, ColorToken::Danger),
    };
    let (znode, count) = (znode_label(&history.deleted_path), history.woken.len().to_string());
    let text = fill!(text, diagram.lang(), znode, count, elections = history.leaderships);
    let anchor = if diagram.is_wide() { Anchor::End } else { Anchor::Start };
    diagram.widgets(None).text(rect, &text, font::BODY.bold().anchored(anchor), color);
}
