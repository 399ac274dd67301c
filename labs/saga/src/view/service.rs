//! The box of a payment service or seller: its balance and stock, and its ledger for one order.
//! With `look=services`, it has only the ledger, without amounts.

use faultscope_lab::prelude::*;
use faultscope_protocol::saga::{CoordinationStyle, Message, PAYMENT, Params, Rule, Saga, Service, State};
use faultscope_scene::Style as Stroke;

use super::history::OrderRecord;
use super::steps::{draw_named_step, draw_step};
use super::{BACKWARD, FORWARD, is_rolling_back, step_names};
use crate::strings::{self, dollars, signed_dollars};
use crate::{Node, World, query};

/// How long an order must stall before the service that awaits a lost event is marked, in microseconds.
const STALL_US: u64 = 100_000;

/// The kind of an entry in a service's ledger.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Entry {
    NothingToUndo,
    Duplicate,
    TooLate,
    Done,
    Compensated,
    Charged,
    Refunded,
    Booked,
    Cancelled,
    RepeatIgnored,
    Reserved,
    Released,
    Rejected,
    NotCompensated,
    DirtyRead,
    WasRead,
    InOutbox,
    EventMissing,
    NeverReleased,
}

impl Entry {
    const fn label(self) -> LocalizedText {
        match self {
            Self::NothingToUndo => strings::NOTHING_TO_UNDO,
            Self::Duplicate => strings::DUPLICATE,
            Self::TooLate => strings::TOO_LATE,
            Self::Done => strings::DONE,
            Self::Compensated => strings::COMPENSATED,
            Self::Charged => strings::CHARGED,
            Self::Refunded => strings::REFUNDED,
            Self::Booked => strings::BOOKED,
            Self::Cancelled => strings::CANCELLED,
            Self::RepeatIgnored => strings::REPEAT_IGNORED,
            Self::Reserved => strings::RESERVED,
            Self::Released => strings::RELEASED,
            Self::Rejected => strings::REJECTED,
            Self::NotCompensated => strings::NOT_COMPENSATED,
            Self::DirtyRead => strings::DIRTY_READ,
            Self::WasRead => strings::WAS_READ,
            Self::InOutbox => strings::IN_OUTBOX,
            Self::EventMissing => strings::EVENT_MISSING,
            Self::NeverReleased => strings::NEVER_RELEASED,
        }
    }

    /// Returns the long and short labels for a ledger that is drawn without amounts.
    const fn plain_labels(self) -> [LocalizedText; 2] {
        match self {
            Self::Compensated => [strings::COMPENSATED, strings::UNDONE],
            Self::Duplicate => [strings::APPLIED_TWICE, strings::TWICE],
            Self::NotCompensated => [strings::NOT_COMPENSATED, strings::LEFT_OVER],
            Self::NeverReleased => [strings::NEVER_RELEASED, strings::LEFT_OVER],
            Self::NothingToUndo => [strings::NOTHING_TO_UNDO, strings::IGNORED],
            Self::RepeatIgnored => [strings::REPEAT_IGNORED, strings::IGNORED],
            Self::EventMissing => [strings::EVENT_LOST, strings::LOST],
            Self::InOutbox => [strings::EVENT_IN_OUTBOX, strings::EVENT],
            Self::WasRead => [strings::READ; 2],
            _ => [self.label(); 2],
        }
    }
}

fn service(node: Node<'_>) -> Option<&Service> {
    if let Saga::Service(service) = query::current_state(node)? { Some(service) } else { None }
}

/// Returns a service's balance and stock. These are the initial values if it crashed before its first write.
pub(super) fn holdings(node: Node<'_>) -> (i32, i32) {
    match (service(node), node.params()) {
        (Some(service), _) => (service.balance, service.stock),
        (None, Some(params)) if node.role() == PAYMENT => (params.money, 0),
        (None, Some(params)) => (0, if node.id.number() == 4 { params.rooms } else { params.seats }),
        (None, None) => (0, 0),
    }
}

pub(super) fn draw(
    diagram: &mut Diagram<'_>,
    rect: Rect,
    world: World<'_>,
    node: Node<'_>,
    focus: Option<&OrderRecord>,
) {
    let (lang, Some(params)) = (diagram.lang(), node.params()) else { return };
    let lines = service(node)
        .map(|service| lines(world, (node, service), params, focus, diagram.now_us(), lang))
        .unwrap_or_default();
    let is_travel = query::is_travel(Some(params));
    let is_wrong = lines.iter().any(|(_, chip)| chip.state == ChipState::Lost);
    let mut style = diagram.node_style(node.id, NodeShape::Box);
    style.tint = if is_wrong { Tint::Danger } else { Tint::Neutral };
    (style.status, style.status_tint) = match focus {
        _ if service(node).is_some_and(|service| service.failures > 0) => {
            (strings::FAILING.get(lang).to_owned(), Tint::Warn)
        }
        Some(record) if is_travel && record.rejected.contains(&node.id) => {
            (strings::REJECTED.get(lang).to_owned(), Tint::Danger)
        }
        _ => (String::new(), Tint::Neutral),
    };
    let mut inside = diagram.node(node.id, rect, &style);
    if !is_travel {
        if service(node).is_some_and(query::is_rejecting) {
            let labels = [strings::FAILS_STEPS, strings::FAILING].map(|text| text.get(lang));
            diagram.widgets(node.id).first_fitting(
                inside.take_bottom(15.0),
                &labels,
                font::BODY.middle(),
                ColorToken::Warn,
            );
        }
        diagram.part("ledgers", |diagram| {
            draw_plain_ledger(diagram, node.id, inside, &lines, params.style);
        });
        return;
    }

    let (balance, stock) = holdings(node);
    let (icon, caption) = match node.id.number() {
        2 => (Icon::Card, strings::TRAVELLER_FUNDS),
        3 => (Icon::Plane, strings::SEATS_FREE),
        4 => (Icon::Bed, strings::ROOMS_FREE),
        5 => (Icon::Key, strings::STOCK_FREE),
        _ => (Icon::Star, strings::STOCK_FREE),
    };
    let (wording, mut widgets) = (diagram.wording(), diagram.widgets(node.id));
    let mut top = inside.take_top((0.46 * inside.height).max(34.0));
    if (80.0..115.0).contains(&top.width) {
        // A narrow box has too little padding to clear the hatched border of a crashed node.
        top = top.inset(4.0, 0.0);
    }
    let is_payment = node.role() == PAYMENT;
    let captions = [caption, if is_payment { caption } else { strings::FREE_SHORT }]
        .map(|text| fill!(text, wording, count = stock));
    let color = if stock <= 0 && !is_payment { ColorToken::Warn } else { ColorToken::InkSoft };
    widgets.first_fitting(
        top.take_bottom(15.0),
        &captions.each_ref().map(String::as_str),
        font::BODY.end(),
        color,
    );
    if top.width >= 70.0 {
        widgets.icon(top.take_left((0.28 * top.width).min(52.0)).inset(1.0, 1.0), icon, ColorToken::InkSoft);
    }
    if top.width >= 115.0 && top.height >= 40.0 {
        let held = service(node).map_or(0, |service| query::reserved_amount(params, node, service));
        let amount = (balance + held).max(0);
        let stack = top.take_left(44.0).inset(5.0, 0.0);
        // The scale is fixed, with room for a duplicate refund, so that more money is never fewer coins.
        let full = 4 * u64::from(params.money.unsigned_abs()) / 3;
        widgets.coins(stack, amount.unsigned_abs().into(), (-held).into(), full);
    }
    // A shorter balance must not be drawn larger than its neighbours.
    let size = (top.width / TextStyle::sans(1.0).width_of(&dollars(params.money))).floor().min(28.0) as f32;
    // The total changes at once, so its terms must not wait for a chip that is still moving.
    widgets.nested(()).exact().value(top, &dollars(balance), size, Anchor::End, ColorToken::Ink);

    let rule = inside.take_top((0.1 * inside.height).max(3.0));
    widgets.pen().line(rule.at(0.0, 0.5), rule.at(1.0, 0.5), Stroke::stroke(ColorToken::Hair, 1.0));
    diagram.part("ledgers", |diagram| draw_ledger(&mut diagram.widgets(node.id), inside, &lines, lang));
}

/// Draws the latest entries of a ledger as labels without amounts.
fn draw_plain_ledger(
    diagram: &mut Diagram<'_>,
    id: NodeId,
    mut inside: Rect,
    lines: &[(Entry, Chip)],
    style: CoordinationStyle,
) {
    let lang = diagram.lang();
    // Without an orchestrator, no other box shows the names.
    let [name, undo_name] =
        if query::is_event_driven(style) { step_names::of(diagram.settings(), id) } else { [None; 2] };
    let outline = [(Entry::Done, Chip::new("", FORWARD).with_state(ChipState::Absent))];
    let lines = if lines.is_empty() && name.is_some() { &outline[..] } else { lines };
    let pitch = (inside.height / lines.len().max(1) as f64).clamp(20.0, 32.0);
    let hidden = lines.len().saturating_sub((inside.height / pitch + 0.01) as usize);
    for (entry, chip) in lines.iter().skip(hidden) {
        let labels = entry.plain_labels().map(|text| text.get(lang));
        let blank = Chip { label: String::new(), ..chip.clone() };
        let rect = inside.take_top(pitch).inset(0.0, 2.0);
        match (entry, name, undo_name) {
            (Entry::Done, Some(name), _) | (Entry::Compensated, _, Some(name)) => {
                draw_named_step(diagram, id, rect, name, blank);
            }
            _ => draw_step(&mut diagram.widgets(id), rect, labels, blank),
        }
    }
}

/// Draws as many of the latest entries of a ledger as fit `inside`.
fn draw_ledger(widgets: &mut WidgetPainter<'_>, mut inside: Rect, lines: &[(Entry, Chip)], lang: Lang) {
    // A narrow box puts each label above its amount if it has the height.
    let share = inside.height / lines.len().max(2) as f64;
    // A violation's label must fit, even if that hides earlier entries.
    let is_cramped = lines.last().is_some_and(|(entry, chip)| {
        chip.state == ChipState::Lost
            && font::BODY.width_of(entry.label().get(lang)) + chip.width() > inside.width
    });
    let is_stacked = (inside.width < 120.0 && share >= 29.0) || (is_cramped && inside.height >= 29.0);
    let pitch = if is_stacked { share.clamp(29.0, 38.0) } else { share.clamp(15.0, 27.0) };
    let hidden = lines.len().saturating_sub((inside.height / pitch + 0.01) as usize);
    for (entry, chip) in lines.iter().skip(hidden) {
        let mut row =
            inside.take_top(pitch).inset(0.0, (pitch - 14.0).min(if is_stacked { 1.0 } else { 4.0 }) / 2.0);
        let color = if chip.state == ChipState::Lost { ColorToken::Danger } else { ColorToken::InkSoft };
        let slot = if is_stacked {
            row.take_bottom(row.height - 14.0).take_left(chip.width())
        } else {
            row.take_right(chip.width())
        };
        widgets.chip(slot, chip);
        widgets.first_fitting(
            row,
            &[entry.label().get(lang)],
            if row.width < 70.0 { font::CAPTION } else { font::BODY },
            color,
        );
    }
}

/// Returns the labelled entries of a service's ledger for the order in focus, and any leaked reservations.
fn lines(
    world: World<'_>,
    (node, service): (Node<'_>, &Service),
    params: &Params,
    focus: Option<&OrderRecord>,
    now_us: u64,
    lang: Lang,
) -> Vec<(Entry, Chip)> {
    let mut lines = Vec::new();
    let is_travel = query::is_travel(Some(params));
    let reservation = |order| Chip::new(dollars(params.amount(order, node.id).abs()), FORWARD);
    if let Some(record) = focus {
        let order = record.order;
        let (step_state, is_open) = (service.state(order), query::is_open(world, order));
        let is_compensated_early = record.compensated_early == Some(node.id);
        if is_compensated_early {
            lines.push((Entry::NothingToUndo, Chip::new(dollars(0), BACKWARD)));
        }
        for (amount, is_duplicate) in query::ledger(service, order) {
            let tint = if amount == params.amount(order, node.id) { FORWARD } else { BACKWARD };
            let chip = Chip::new(signed_dollars(amount), tint);
            lines.push(match (service.is_seller, amount < 0) {
                _ if is_duplicate => (Entry::Duplicate, chip.with_state(ChipState::Lost)),
                _ if is_compensated_early && tint == FORWARD => {
                    (Entry::TooLate, chip.with_state(ChipState::Lost))
                }
                _ if !is_travel && tint == FORWARD => (Entry::Done, chip),
                _ if !is_travel => (Entry::Compensated, chip),
                (false, true) => (Entry::Charged, chip),
                (false, false) => (Entry::Refunded, chip),
                (true, false) => (Entry::Booked, chip),
                (true, true) => (Entry::Cancelled, chip),
            });
        }
        // A later entry matters more, and a low box has room for only two.
        if lines.len() == 1 && record.repeated.contains(&node.id) && step_state == Some(State::Done) {
            lines.push((Entry::RepeatIgnored, Chip::new(dollars(0), Tint::Neutral)));
        }
        match step_state {
            Some(State::Held) if is_open => {
                lines.push((Entry::Reserved, reservation(order).with_state(ChipState::Pending)));
            }
            Some(State::Undone)
                if params.style == CoordinationStyle::Tcc && record.applied.contains(&node.id) =>
            {
                lines.push((Entry::Released, reservation(order).with_state(ChipState::Absent)));
            }
            Some(State::Undone) if !is_travel && record.rejected.contains(&node.id) => {
                lines.push((Entry::Rejected, Chip::new("", FORWARD).with_state(ChipState::Lost)));
            }
            Some(State::Done) if !is_travel && !is_open && is_rolling_back(world, record) => {
                lines.push((Entry::NotCompensated, Chip::new("", BACKWARD).with_state(ChipState::Lost)));
            }
            _ => {}
        }
        if let Some((_, balance)) = record.read.filter(|&(id, _)| id == node.id) {
            let chip = Chip::new(dollars(balance), Tint::Neutral);
            let is_dirty = step_state == Some(State::Undone);
            lines.push(if is_dirty {
                (Entry::DirtyRead, chip.with_state(ChipState::Lost))
            } else {
                (Entry::WasRead, chip)
            });
        }
        let event = |tint| Chip::new(strings::EVENT.get(lang), tint);
        if let Some(pending) = service.outbox.get(&order) {
            let tint = if pending.is_done { FORWARD } else { BACKWARD };
            lines.push((Entry::InOutbox, event(tint).with_state(ChipState::Pending)));
        }
        let has_stalled = is_open && now_us > record.progress_us + STALL_US;
        if has_stalled && awaits_lost_event(world, node, params, record) {
            lines.push((Entry::EventMissing, event(FORWARD).with_state(ChipState::Lost)));
        }
    }
    for &order in service.holds.iter().filter(|&&order| !query::is_open(world, order)) {
        // A traveller's retry can reopen a forgotten order.
        let entry = if query::is_forgotten(world, order) { Entry::Reserved } else { Entry::NeverReleased };
        lines.push((entry, reservation(order).with_state(ChipState::Lost)));
    }
    lines
}

/// Returns whether the order's next event was meant for this service, and is neither in flight nor going to be
/// resent.
fn awaits_lost_event(world: World<'_>, node: Node<'_>, params: &Params, record: &OrderRecord) -> bool {
    let order = record.order;
    let is_sent_once = query::is_event_driven(params.style) && !params.is_enabled(Rule::Outbox);
    let events = [Message::StepDone { order }, Message::StepUndone { order }];
    // The event may be in a frozen node's inbox, or wait for its sender's disk.
    let may_delay =
        |node: Node<'_>| node.status == Status::Paused || node.pending_writes().any(|write| write.force);
    if !is_sent_once
        || world.servers().any(may_delay)
        || world.messages_in_flight().any(|message| events.contains(message.body))
    {
        return false;
    }
    let state_at = |id: &_| world.node(*id).and_then(service).and_then(|service| service.state(order));
    let steps = params.steps(order);
    let next = match record.rejected.is_empty() {
        true => steps.iter().find(|id| state_at(id).is_none()),
        false => steps.iter().rfind(|id| state_at(id) == Some(State::Done)),
    };
    next == Some(&node.id)
}
