//! The diagram of `look=services`: the coordinator above a card for each service, with its state and one line of status.

use faultscope_lab::i18n::status_label;
use faultscope_lab::prelude::*;
use faultscope_protocol::commit::{ACCEPTOR, PARTICIPANT};

use super::history::{Transfer, TransferHistory};
use super::participant::{Progress, Standing};
use super::{coordinator, gestures};
use crate::query::{EntryKind, TransactionStatus};
use crate::{Node, World, strings};

/// The width per card below which a narrow diagram has two columns instead of one row, in pixels.
const MIN_CARD_WIDTH: f64 = 100.0;
/// The width of the space between two columns of cards, through which messages travel, in pixels.
const GUTTER_WIDTH: f64 = 60.0;
/// The height of a status line, in pixels.
const LINE_HEIGHT: f64 = 15.0;
/// The distance from the top of a card to the bottom of its name, in pixels.
const NAME_HEIGHT: f64 = 24.0;

/// Draws the servers, and returns the space for the clients.
pub(super) fn draw(
    diagram: &mut Diagram<'_>,
    world: World<'_>,
    history: &TransferHistory,
    leader: Node<'_>,
) -> Rect {
    let with_role = |role| world.servers().filter(|node| node.role() == role).collect::<Vec<_>>();
    let (services, acceptors, focus) = (with_role(PARTICIPANT), with_role(ACCEPTOR), history.focus(world));
    let mut area = diagram.area().centered(860.0, 400.0);
    let footer = area.take_bottom(22.0);
    let mut top = area.take_top(if acceptors.is_empty() { 76.0 } else { 96.0 });

    let side_width = if diagram.is_wide() { (top.width - 210.0) / 2.0 } else { 0.23 * top.width };
    let clients = top.take_left(side_width).centered(side_width.min(130.0) - 6.0, top.height);
    let mut side = top.take_right(if acceptors.is_empty() { side_width } else { side_width.max(108.0) });
    let head = top.centered(210.0, 58.0);
    draw_coordinator(diagram, head, leader, focus);
    side.take_left(if diagram.is_wide() { 0.25 * side.width } else { 12.0 });
    for (index, &acceptor) in acceptors.iter().enumerate() {
        // The first acceptor receives the votes, so it goes in the row nearest the services.
        let cell = side.row(1 - index % 2, 2, 8.0).column(index / 2, acceptors.len().div_ceil(2), 4.0);
        draw_coordinator(diagram, cell, acceptor, focus);
    }

    let count = services.len();
    let is_row = area.width >= MIN_CARD_WIDTH * count as f64 || diagram.is_wide();
    let rows = if is_row { 1 } else { count.div_ceil(2) };
    let cards = area.take_bottom((92.0 * rows as f64).min(area.height - 12.0));
    for (index, &node) in services.iter().enumerate() {
        let start = head.at(0.5, 1.0);
        let (rect, path) = if is_row {
            let cell = cards.column(index, count, 6.0).centered(180.0, cards.height);
            let (start, end) = (head.column(index, count, 0.0).at(0.5, 1.0), cell.at(0.5, 0.0));
            (cell, [0.0, 1.0, 2.0, 3.0].map(|thirds| start + (end - start) * (thirds / 3.0)))
        } else {
            let cell = cards.row(index / 2, rows, 6.0).column(index % 2, 2, GUTTER_WIDTH);
            let end = cell.at(if index % 2 == 0 { 1.0 } else { 0.0 }, 0.5);
            (cell, [start, cards.at(0.5, 0.0), Point::new(cards.center().x, end.y), end])
        };
        diagram.route(leader.id, node.id, path);
        diagram.link(leader.id, node.id);
        diagram
            .part("banks", |diagram| draw_service(diagram, rect, Progress::new(world, node, history, focus)));
    }
    if focus.is_some_and(|transfer| transfer.has_conflict() || transfer.lacks_vote()) {
        let text = diagram.localize(strings::NOT_ATOMIC);
        diagram.part("headline", |diagram| {
            diagram.widgets(None).text(footer, text, font::TITLE.middle(), ColorToken::Danger);
        });
    }
    clients
}

fn draw_coordinator(diagram: &mut Diagram<'_>, mut rect: Rect, node: Node<'_>, focus: Option<&Transfer>) {
    let style = diagram.node_style(node.id, NodeShape::Card);
    diagram.node(node.id, rect, &style);
    rect.take_top(NAME_HEIGHT - 3.0);
    let ([long, short], tint) = coordinator::status_line(diagram, node, focus);
    let is_idle = focus.is_none_or(|transfer| !coordinator::knows_of(node, transfer));
    let texts: &[&str] = if is_idle && node.status != Status::Up { &[] } else { &[&long, &short] };
    let plate = rect.centered(font::TITLE.width_of(&long) + 16.0, Chip::HEIGHT);
    let is_stamped = node.status == Status::Up
        && coordinator::is_final(node, focus)
        && rect.inset(3.0, 1.0).contains_rect(plate)
        && !diagram.options.is_text_view;
    diagram.part("decision", |diagram| match is_stamped {
        true => diagram.widgets(node.id).stamp(plate, &long, font::TITLE, tint),
        false => draw_status(diagram, rect, node, texts, tint),
    });
}

fn draw_service(diagram: &mut Diagram<'_>, mut rect: Rect, progress: Progress<'_>) {
    let (node, lang) = (progress.node, diagram.lang());
    let mut style = progress.style(diagram, NodeShape::Card);
    let (state, tint) = state(progress);
    let is_locked = progress.lock_count() > 0;
    let labels: [LocalizedText; 2] = match progress.standing() {
        Standing::VotedYes if is_locked => {
            style.tint = Tint::Warn;
            style.status_tint = Tint::Warn;
            [strings::VOTED_YES_LOCKED, strings::LOCKED]
        }
        // The line must add to the chip.
        standing if standing == state => [if is_locked { strings::LOCKED } else { strings::NO_LOCKS }; 2],
        standing => standing.labels(),
    };
    diagram.node(node.id, rect, &style);
    if diagram.accepts_gestures() {
        let (hotspot, ..) = gestures::refusal_switch(diagram, node);
        diagram.menu_item(node.id, hotspot);
    }

    rect.take_top(NAME_HEIGHT);
    let mut inside = rect.centered(rect.width, (rect.height - 3.0).min(50.0));
    if inside.height >= 2.0 * LINE_HEIGHT {
        let labels = labels.map(|label| label.get(lang));
        let texts: &[&str] = if node.machine().is_some() { &labels } else { &[] };
        draw_status(diagram, inside.take_bottom(inside.height / 2.0), node, texts, style.status_tint);
    }
    let [name, _] = state.labels();
    let mut chip = Chip::new(name.get(lang).to_ascii_uppercase(), tint)
        .with_datum((node.id, name.get(Lang::En)))
        .pending_if(progress.record().is_some_and(|entry| !entry.is_durable));
    if progress.is_wrong() {
        chip.state = ChipState::Lost;
    }
    let slot = inside.centered((chip.width() + 8.0).max(88.0).min(inside.width - 8.0), Chip::HEIGHT);
    if chip.min_width() > slot.width {
        chip.label.make_ascii_lowercase();
    }
    diagram.part("logs", |diagram| diagram.widgets(node.id).chip(slot, &chip));
}

/// Returns a service's state and its colour: that of its latest record, unless that has been discarded.
fn state(progress: Progress<'_>) -> (Standing, Tint) {
    let is_busy = matches!(progress.standing(), Standing::InOtherTransfer | Standing::InOtherTransaction);
    match (progress.record().map(|entry| entry.kind), progress.status) {
        (Some(EntryKind::Committed), _) | (None, Some(TransactionStatus::Committed)) => {
            (Standing::Committed, Tint::Ok)
        }
        (kind, _) if kind == Some(EntryKind::Aborted) || progress.is_aborted() => {
            (Standing::Aborted, Tint::Neutral)
        }
        (Some(EntryKind::PreCommitted), _) => (Standing::PreCommitted, Tint::Epoch(1)),
        (Some(_), _) => (Standing::Prepared, Tint::Neutral),
        (None, None) if !is_busy => (Standing::Idle, Tint::Neutral),
        (None, _) => (Standing::Working, Tint::Neutral),
    }
}

/// Draws the node's fault, if any, and the first of `texts` that fits.
fn draw_status(diagram: &mut Diagram<'_>, rect: Rect, node: Node<'_>, texts: &[&str], tint: Tint) {
    // The text view states the fault by itself.
    let has_fault = node.status != Status::Up && !diagram.options.is_text_view;
    let fault = has_fault.then(|| diagram.localize(status_label(node.status)));
    let line = |detail: &&str| match fault {
        Some(fact) => fill!(strings::WITH_DETAIL, diagram.lang(), fact, detail),
        None => (*detail).to_owned(),
    };
    let (rect, mut lines) = (rect.inset(3.0, 0.0), texts.iter().map(line).chain(fault.map(str::to_owned)));
    let Some(line) =
        lines.find(|line| diagram.options.is_text_view || font::CAPTION.width_of(line) <= rect.width)
    else {
        return;
    };
    let tint = match node.status {
        Status::Up => tint,
        Status::Paused => Tint::Warn,
        Status::Down | Status::Absent => Tint::Danger,
    };
    diagram.widgets(node.id).text(rect, &line, font::BODY.middle(), tint.text());
}
