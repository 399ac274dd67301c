//! The steps of an order in the orchestrator's box: forward in the upper row, and back in the lower. In TCC the
//! upper row is Try and the lower is Confirm or Cancel. While the order is open, a step is drawn as done only once
//! the orchestrator knows that it is.

use faultscope_lab::prelude::*;
use faultscope_protocol::saga::{
    CoordinationStyle as SagaStyle, ORDER_SERVICE, Order, PAYMENT_SERVICE, Params, Saga, State, StepAction,
};

use super::history::OrderRecord;
use super::{BACKWARD, FORWARD, is_rolling_back, step_names};
use crate::strings::{self, dollars};
use crate::{World, query};

/// The height of one line of a wrapped name, in pixels.
const LINE_HEIGHT_PX: f64 = 13.0;
/// The width of the narrowest step that has room for its number.
const MIN_NUMBERED_WIDTH: f64 = 56.0;

pub(super) fn draw(
    diagram: &mut Diagram<'_>,
    rect: Rect,
    world: World<'_>,
    params: &Params,
    focus: Option<&OrderRecord>,
) {
    let lang = diagram.lang();
    // Before the first order, the steps of a booking are outlined.
    let order =
        focus.map_or(Order { client: NodeId::client(1), number: 0, is_return: false }, |record| record.order);
    let progress = query::order_service(world).and_then(|orders| orders.open.get(&order));
    let is_backward = focus.is_some_and(|record| is_rolling_back(world, record));
    let is_tcc = params.style == SagaStyle::Tcc;
    let is_travel = query::is_travel(Some(params));
    let steps = params.steps(order);
    let gap = (0.24 * rect.width / steps.len() as f64).max(12.0);
    let rows = rect.inset(
        if rect.width > 400.0 { gap / 2.0 - 10.0 } else { 0.0 },
        if rect.height > 80.0 { 6.0 } else { 0.0 },
    );
    let cell = |service: NodeId, row: usize| {
        let column = rows.column(usize::from(service.number().saturating_sub(2)), steps.len(), gap);
        column.row(row, 2, 0.22 * rows.height).centered(220.0, 38.0)
    };

    for (index, &id) in steps.iter().enumerate() {
        let [name, undo_name] = step_names::of(diagram.settings(), id);
        let step_state = world.node(id).and_then(query::current_state).and_then(|saga| match saga {
            Saga::Service(service) => service.state(order),
            _ => None,
        });
        let was_applied = focus.is_some_and(|record| record.applied.contains(&id)) && step_state.is_some();
        let is_rejected = focus.is_some_and(|record| record.rejected.contains(&id));
        let is_compensated_early = focus.is_some_and(|record| record.compensated_early == Some(id));
        let requested = progress.filter(|progress| match progress.action.is_parallel() {
            true => progress.pending.contains(&id),
            false => progress.pending.first() == Some(&id),
        });
        let requested = requested.map(|progress| progress.action);
        let awaited =
            progress.filter(|progress| progress.pending.contains(&id)).map(|progress| progress.action);
        let (upper, lower, amount) = (cell(id, 0), cell(id, 1), params.amount(order, id));

        let forward = match requested {
            Some(StepAction::Execute | StepAction::Try) => ChipState::Pending,
            _ if awaited == Some(StepAction::Execute) => ChipState::Absent,
            _ if was_applied && is_compensated_early => ChipState::Lost,
            _ if was_applied => ChipState::Stored,
            _ if is_rejected => ChipState::Lost,
            _ => ChipState::Absent,
        };
        let [long, short] = forward_labels(params, (index + 1, id), amount, upper.width, lang);
        draw_cell(diagram, upper, name, [&long, &short], Chip::new("", FORWARD).with_state(forward));

        let previous =
            index.checked_sub(1).and_then(|index| steps.get(index)).filter(|&&previous| previous < id);
        if is_tcc {
            let (label, tint) = if is_backward { ("Cancel", BACKWARD) } else { ("Confirm", FORWARD) };
            let second = match requested {
                Some(StepAction::Confirm | StepAction::Cancel) => ChipState::Pending,
                _ if focus.is_none()
                    || query::is_forgotten(world, order)
                        && matches!(step_state, None | Some(State::Held))
                    || progress.is_some_and(|progress| progress.action == StepAction::Try) =>
                {
                    ChipState::Absent
                }
                _ => ChipState::Stored,
            };
            draw_cell(
                diagram,
                lower,
                undo_name.filter(|_| is_backward),
                [label, label],
                Chip::new("", tint).with_state(second),
            );
            let color = if second == ChipState::Absent { ColorToken::Link } else { tint.stroke() };
            diagram.widgets(ORDER_SERVICE).arrow(upper.at(0.5, 1.0), lower.at(0.5, 0.0), color);
            continue;
        }
        if let Some(&previous) = previous {
            let color = if forward == ChipState::Absent { ColorToken::Link } else { FORWARD.stroke() };
            diagram.widgets(ORDER_SERVICE).arrow(cell(previous, 0).at(1.0, 0.5), upper.at(0.0, 0.5), color);
        }
        // Unless it can time out, the last step needs no compensation, because nothing can fail after it.
        let can_time_out = params.step_timeout_us.is_some();
        let has_compensation = match is_backward {
            true => was_applied || is_compensated_early || can_time_out && requested.is_some(),
            false => index + 1 < steps.len() || can_time_out,
        };
        if has_compensation {
            let backward = match requested {
                Some(StepAction::Compensate) => ChipState::Pending,
                _ if awaited.is_some() => ChipState::Absent,
                _ if is_compensated_early || was_applied && step_state == Some(State::Undone) => {
                    ChipState::Stored
                }
                _ => ChipState::Absent,
            };
            let [long, short] = match is_travel {
                true => labels(id, -amount, false, lang),
                false => [strings::COMPENSATE, strings::UNDO].map(|text| text.get(lang).to_owned()),
            };
            let chip = Chip::new("", BACKWARD).with_state(backward);
            diagram
                .part("compensations", |diagram| draw_cell(diagram, lower, undo_name, [&long, &short], chip));
        }
        if let Some(&previous) = previous.filter(|_| is_backward && (has_compensation || is_rejected)) {
            let mut widgets = diagram.widgets(ORDER_SERVICE);
            let mut from = lower.at(0.0, 0.5);
            if !has_compensation {
                draw_turn(&mut widgets, upper, lower, gap, lang);
                from.x += 1.0;
            }
            widgets.arrow(from, cell(previous, 1).at(1.0, 0.5), BACKWARD.stroke());
        }
    }
}

/// Draws a step or compensation with the author's name for it, or else with one of the default labels.
fn draw_cell(diagram: &mut Diagram<'_>, rect: Rect, name: Option<&str>, labels: [&str; 2], chip: Chip) {
    match name {
        Some(name) => draw_named_step(diagram, ORDER_SERVICE, rect, name, chip),
        None => draw_step(&mut diagram.widgets(ORDER_SERVICE), rect, labels, chip),
    }
}

/// Draws the line from the rejected step at `upper` back through `lower`, where it has no compensation.
fn draw_turn(widgets: &mut WidgetPainter<'_>, upper: Rect, lower: Rect, gap: f64, lang: Lang) {
    let from = lower.at(0.0, 0.5);
    let corner = Point::new(lower.x + 0.85 * lower.width, from.y);
    let turn = [Point::new(corner.x, upper.bottom()), corner, from];
    widgets.pen().polyline(&turn, false, Style::stroke(BACKWARD.stroke(), 1.5).rounded());
    let caption = Rect::new(lower.x - gap / 2.0, from.y - 17.0, corner.x - lower.x + gap / 2.0 - 4.0, 15.0);
    widgets.first_fitting(
        caption,
        &[strings::COMPENSATE_IN_REVERSE.get(lang)],
        font::CAPTION.end(),
        ColorToken::InkSoft,
    );
}

/// Returns the long and short label of the action that changes a service's balance by `amount`.
pub(super) const fn action_labels(is_payment: bool, amount: i32) -> (LocalizedText, LocalizedText) {
    match (is_payment, amount < 0) {
        (true, true) => (strings::PAY, strings::PAY_SHORT),
        (true, false) => (strings::REFUND, strings::REFUND_SHORT),
        (false, true) => (strings::CANCEL, strings::CANCEL_SHORT),
        (false, false) => (strings::BOOK, strings::BOOK_SHORT),
    }
}

/// Returns the long and short default label of a step, given its number and service.
fn forward_labels(
    params: &Params,
    (step, service): (usize, NodeId),
    amount: i32,
    width: f64,
    lang: Lang,
) -> [String; 2] {
    let is_tcc = params.style == SagaStyle::Tcc;
    match query::is_travel(Some(params)) {
        true if is_tcc || width < MIN_NUMBERED_WIDTH => labels(service, amount, is_tcc, lang),
        true => labels(service, amount, false, lang).map(|label| format!("{step}. {label}")),
        false if is_tcc => ["Try"; 2].map(str::to_owned),
        false => [fill!(strings::STEP, lang, step), step.to_string()],
    }
}

fn labels(service: NodeId, amount: i32, is_try: bool, lang: Lang) -> [String; 2] {
    let item = match service.number() {
        2 => dollars(amount.abs()),
        3 => strings::FLIGHT.get(lang).to_owned(),
        4 => strings::ROOM.get(lang).to_owned(),
        5 => strings::CAR.get(lang).to_owned(),
        _ => strings::TOUR.get(lang).to_owned(),
    };
    let (long, short) = action_labels(service == PAYMENT_SERVICE, amount);
    let (long, short) = match is_try {
        true => (strings::RESERVE, "Try"),
        false if service != PAYMENT_SERVICE && amount > 0 => (long, item.as_str()),
        false => (long, short.get(lang)),
    };
    [fill!(long, lang, item), short.to_owned()]
}

/// Draws a step as a blank chip with the first label that fits, and a tick once it has committed.
pub(super) fn draw_step(widgets: &mut WidgetPainter<'_>, rect: Rect, labels: [&str; 2], chip: Chip) {
    let mut inside = rect.inset(1.0, 0.0);
    let (font, color) = match chip.state {
        _ if rect.width < 110.0 => (font::CAPTION, ColorToken::Ink),
        ChipState::Absent => (font::BODY, ColorToken::Quiet),
        _ => (font::BODY.bold(), ColorToken::Ink),
    };
    if chip.state == ChipState::Lost {
        let label = labels.into_iter().find(|label| font::CAPTION.width_of(label) <= inside.width);
        return widgets.chip(rect, &Chip { label: label.unwrap_or_default().to_owned(), ..chip });
    }
    widgets.chip(rect, &chip);
    if chip.state == ChipState::Stored && inside.width >= font.width_of(labels[0]) + 22.0 {
        widgets.icon(inside.take_right(20.0).inset(1.0, 0.0), Icon::Tick, ColorToken::Ok);
    }
    if widgets.first_fitting(inside, &labels, font.middle(), color) == 0.0 && chip.state == ChipState::Stored
    {
        widgets.icon(inside.centered(18.0, 18.0), Icon::Tick, ColorToken::Ok);
    }
}

/// Draws a named step on a blank chip. A name that is too wide takes two lines if there is room, and is then shortened.
pub(super) fn draw_named_step(
    diagram: &mut Diagram<'_>,
    owner: NodeId,
    mut rect: Rect,
    name: &str,
    chip: Chip,
) {
    let needed_width = font::BODY.bold().width_of(name) + 4.0;
    if diagram.options.is_text_view {
        // The name is read in one piece, with the state of its chip.
        rect.width = needed_width;
    }
    let mut widgets = diagram.widgets(owner);
    if rect.width >= needed_width {
        return draw_step(&mut widgets, rect, [name; 2], chip);
    }
    // A blank lost chip would put its cross under the name.
    let is_lost = chip.state == ChipState::Lost;
    widgets.chip(
        rect,
        &if is_lost { Chip::new("", Tint::Danger).with_state(ChipState::Emphasized) } else { chip },
    );
    let width = rect.width - 2.0;
    let lines = match font::CAPTION.wrap(name, width).split_first() {
        Some((first, rest)) if !rest.is_empty() && rect.height >= 2.0 * LINE_HEIGHT_PX => {
            vec![first.clone(), rest.concat()]
        }
        _ => vec![name.to_owned()],
    };
    let mut inside = rect.centered(width, LINE_HEIGHT_PX * lines.len() as f64);
    for line in lines {
        widgets.text(inside.take_top(LINE_HEIGHT_PX), line.trim(), font::CAPTION.middle(), ColorToken::Ink);
    }
}
