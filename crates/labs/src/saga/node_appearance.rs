//! Node names, and the summaries shown outside the diagram. The tint identifies the order.

use faultscope_framework::lab::appearance::{NodeAppearance, Outline, Severity};
use faultscope_framework::lab::i18n::Lang;
use faultscope_protocol::saga::{Order, OrderService, Params, Saga, Service, StepAction};

use super::strings::{self, dollars};
use super::{Node, World, state};

/// Returns a node's name. Travellers are numbered if there are several.
pub(super) fn node_name(world: World<'_>, node: Node<'_>, lang: Lang) -> String {
    let name = match node.id.number() {
        _ if node.id.is_client() && world.clients().len() > 1 => strings::NUMBERED_TRAVELLER,
        _ if node.id.is_client() => strings::TRAVELLER,
        1 => strings::ORDER_SERVICE,
        2 => strings::PAYMENT,
        3 => strings::AIRLINE,
        4 => strings::HOTEL,
        5 => strings::CAR_RENTAL,
        _ => strings::TOUR_OPERATOR,
    };
    name.fill(lang, &[("number", &node.id.number().to_string())])
}

pub(super) fn appearance(world: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
    let mut appearance = NodeAppearance::default();
    let order = match (node.machine(), node.params()) {
        (Some(Saga::Orders(orders)), Some(params)) => describe_orders(&mut appearance, params, orders, lang),
        (Some(Saga::Service(service)), _) => describe_service(&mut appearance, world, service, lang),
        (Some(Saga::Client(client)), _) => {
            let text = if client.trips == 1 { strings::ONE_TRIP } else { strings::TRIPS };
            appearance.remark = text.fill(lang, &[("count", &client.trips.to_string())]);
            appearance.remark_is_input = true;
            client.open
        }
        _ => None,
    };
    if let Some(order) = order {
        appearance.epoch = order_epoch(order);
        appearance.epoch_label = order.to_string();
    }
    appearance
}

/// Summarises the order service and returns its newest open order.
fn describe_orders(
    appearance: &mut NodeAppearance,
    params: &Params,
    orders: &OrderService,
    lang: Lang,
) -> Option<Order> {
    if !state::is_event_driven(params.style) {
        appearance.outline = Outline::Thick;
    }
    let order = state::newest_open_order(orders)?;
    let progress = orders.open.get(&order)?;
    let step = state::pending_step(params, order, progress);
    let total = params.steps(order).len();
    let text = match progress.action {
        StepAction::Execute => strings::REQUESTS_STEP,
        StepAction::Compensate => strings::COMPENSATES_STEP,
        StepAction::Try => strings::RESERVED_COUNT,
        StepAction::Confirm => strings::CONFIRMED_COUNT,
        StepAction::Cancel => strings::CANCELLED_COUNT,
        StepAction::Publish => strings::WAITS_FOR_EVENTS,
    };
    let [step, done, all] =
        [step.unwrap_or(0), total - progress.pending.len(), total].map(|count| count.to_string());
    appearance.remark = text.fill(lang, &[("step", &step), ("done", &done), ("all", &all)]);
    if progress.action.is_rollback() {
        appearance.severity = Severity::Warn;
    }
    Some(order)
}

/// Summarises a service and returns the open order that it last acted on.
fn describe_service(
    appearance: &mut NodeAppearance,
    world: World<'_>,
    service: &Service,
    lang: Lang,
) -> Option<Order> {
    let text = if service.is_seller { strings::BALANCE_AND_STOCK } else { strings::BALANCE };
    appearance.remark =
        text.fill(lang, &[("balance", &dollars(service.balance)), ("stock", &service.stock.to_string())]);
    appearance.remark_is_input = true;
    // A reservation that outlives its order is never released.
    if service.holds.iter().any(|&order| !state::is_open(world, order)) {
        appearance.severity = Severity::Danger;
    } else if service.failures > 0 {
        appearance.severity = Severity::Warn;
    }
    let last = service.entries.last().map(|entry| entry.order);
    service.holds.last().copied().or(last).filter(|&order| state::is_open(world, order))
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
