//! Node appearance and the money overlay.
//!
//! The tint identifies the order. A service's cells are its account entries, dashed while they may still be
//! undone. The order service's cells are the completed steps.

use faultscope_core::NodeId;
use faultscope_framework::lab::appearance::{Cell, Edge, NodeAppearance, ScreenClass, Severity};
use faultscope_framework::lab::i18n::{Lang, LocalizedText};
use faultscope_protocol::saga::{Client, Order, OrderService, Params, Saga, Service, StepAction, Style};
use faultscope_scene::{ColorToken, HitTarget, Point, Rect, TextStyle};

use super::state::{self, Money};
use super::strings::{self, signed};
use super::{Node, World};

/// Maximum number of account entries drawn per service.
const ENTRIES_SHOWN: usize = 4;

pub(super) fn appearance(world: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
    let Some(params) = node.params() else { return NodeAppearance::default() };
    match node.machine() {
        Some(Saga::Orders(orders)) => order_service_appearance(params, orders, lang),
        Some(Saga::Service(service)) => service_appearance(world, (node, params), service, lang),
        Some(Saga::Client(client)) => client_appearance(client, lang),
        None => NodeAppearance::default(),
    }
}

fn set_tint(appearance: &mut NodeAppearance, order: Order) {
    appearance.epoch = order_epoch(order);
    appearance.epoch_label = order.to_string();
}

fn order_service_appearance(params: &Params, orders: &OrderService, lang: Lang) -> NodeAppearance {
    let is_orchestrator = matches!(params.style, Style::Orchestrated | Style::Tcc);
    let mut appearance = NodeAppearance {
        edge: if is_orchestrator { Edge::Thick } else { Edge::Plain },
        role: strings::ORDERS.get(lang).to_owned(),
        ..NodeAppearance::default()
    };
    let open = state::newest_open_order(orders).and_then(|order| Some((order, orders.open.get(&order)?)));
    let Some((order, progress)) = open else { return appearance };
    set_tint(&mut appearance, order);
    let step = state::pending_step(params, order, progress);
    let total = params.steps(order).len();
    let done = total - progress.pending.len();
    let text = match progress.action {
        StepAction::Execute => strings::ASKS_FOR_STEP,
        StepAction::Compensate => strings::TAKES_BACK,
        StepAction::Try => strings::RESERVED,
        StepAction::Confirm => strings::CONFIRMED,
        StepAction::Cancel => strings::CANCELLED,
        StepAction::Publish => strings::WAITS_FOR_EVENTS,
    };
    let counts = [step.unwrap_or(0), done, total].map(|count| count.to_string());
    appearance.remark = text.fill(lang, &[("step", &counts[0]), ("done", &counts[1]), ("all", &counts[2])]);
    appearance.timer_arc = Some(if progress.action == StepAction::Try { "try timeout" } else { "retry" });
    if progress.action.is_rollback() {
        appearance.severity = Severity::Warn;
    }
    if let (Some(step), true) = (step, params.style == Style::Orchestrated) {
        // Show the completed steps, followed by the pending one.
        let completed = if progress.action == StepAction::Compensate { step } else { step - 1 };
        let cell = |label: String, is_tentative| Cell { label, epoch: order_epoch(order), is_tentative };
        let prefix = if progress.action == StepAction::Compensate { 'C' } else { 'T' };
        appearance.cells = (1..=completed).map(|index| cell(format!("T{index}"), false)).collect();
        appearance.cells.push(cell(format!("{prefix}{step}"), true));
    }
    appearance
}

fn service_appearance(
    world: World<'_>,
    (node, params): (Node<'_>, &Params),
    service: &Service,
    lang: Lang,
) -> NodeAppearance {
    let held = state::reserved_amount(params, node, service);
    let text = match (service.is_seller, held) {
        _ if service.failures > 0 => strings::CANNOT_UNDO,
        (false, 0) => strings::HAS,
        (false, _) => strings::HAS_AND_HOLDS,
        (true, _) if service.stock <= 0 => strings::HAS_AND_IS_FULL,
        (true, _) => strings::HAS_AND_SELLS,
    };
    let counts = [service.balance, held, service.stock].map(|count| count.to_string());
    let values = [("balance", &*counts[0]), ("held", &*counts[1]), ("places", &*counts[2])];
    // A reservation that outlives its order is never released.
    let has_leaked_hold = service.holds.iter().any(|&order| !state::is_open(world, order));
    let cell = |order: Order, label: String, is_tentative: bool| Cell {
        label,
        epoch: order_epoch(order),
        is_tentative,
    };
    let entries = service
        .entries
        .iter()
        .map(|entry| cell(entry.order, signed(&entry.amount), state::is_open(world, entry.order)));
    let holds = service
        .holds
        .iter()
        .map(|&order| cell(order, params.amount(order, node.id).unsigned_abs().to_string(), true));
    let cells: Vec<Cell> = entries.chain(holds).collect();
    let earlier = cells.len().saturating_sub(ENTRIES_SHOWN);
    let mut appearance = NodeAppearance {
        role: service_label(node.id).get(lang).to_owned(),
        remark: text.fill(lang, &values),
        // Keep balances visible: many lessons refer to them and none asks the reader to predict one.
        remark_is_input: true,
        severity: match has_leaked_hold {
            true => Severity::Danger,
            false if service.failures > 0 => Severity::Warn,
            false => Severity::Normal,
        },
        earlier_cells: earlier,
        cells: cells.into_iter().skip(earlier).collect(),
        timer_arc: (!service.outbox.is_empty()).then_some("retry"),
        ..NodeAppearance::default()
    };
    let last = service.entries.last().map(|entry| entry.order);
    if let Some(order) = service.holds.last().copied().or(last).filter(|&order| state::is_open(world, order))
    {
        set_tint(&mut appearance, order);
    }
    appearance
}

fn service_label(id: NodeId) -> LocalizedText {
    match id.number() {
        2 => strings::PAYMENT,
        3 => strings::FLIGHT,
        4 => strings::HOTEL,
        5 => strings::CAR,
        _ => strings::TOUR,
    }
}

fn client_appearance(client: &Client, lang: Lang) -> NodeAppearance {
    let text = if client.trips == 1 { strings::ONE_TRIP } else { strings::TRIPS };
    let mut appearance = NodeAppearance {
        role: strings::TRAVELLER.get(lang).to_owned(),
        remark: text.fill(lang, &[("count", &client.trips.to_string())]),
        remark_is_input: true,
        ..NodeAppearance::default()
    };
    if let Some(order) = client.open {
        set_tint(&mut appearance, order);
    }
    appearance
}

/// Offset, among the eight tints, between equal order numbers of consecutive clients.
const TINT_SHIFT: u64 = 3;

/// Encodes an order as a non-zero timeline epoch, which selects its tint.
pub(super) fn order_epoch(order: Order) -> u64 {
    let client = u64::from(order.client.number()) - 1;
    (client << 32) + u64::from(order.number) + TINT_SHIFT * client
}

/// Formats the order ID encoded by [`order_epoch`].
pub(super) fn epoch_label(epoch: u64) -> String {
    let client = epoch >> 32;
    format!("c{}.{}", client + 1, (epoch & u64::from(u32::MAX)).saturating_sub(TINT_SHIFT * client))
}
