//! The view, whose diagram shows the order service with the steps and compensations of one order, above the
//! services with their ledgers and the total. Without an orchestrator, the arrows join the services instead.

mod appearance;
mod fields;
mod history;
mod service;
mod step_names;
mod steps;

use faultscope_lab::appearance::LegendSymbol;
use faultscope_lab::prelude::*;
use faultscope_protocol::saga::{
    CoordinationStyle as SagaStyle, Message, ORDER_SERVICE, PAYMENT_SERVICE, Params, Saga, State, price,
};

use self::appearance::{TINT_SHIFT, describe_orders, describe_service, order_epoch};
use self::history::{OrderHistory, OrderRecord};
use super::model::SagaModel;
use super::query::{self, MoneyBreakdown};
use super::strings::{self, command, command_name, dollars, setting, signed_dollars};
use super::{Node, World};

/// The colour of an order's steps.
const FORWARD: Tint = Tint::owner(0);
/// The colour of compensations and cancellations.
const BACKWARD: Tint = Tint::owner(1);

impl LabView for SagaModel {
    type History = OrderHistory;

    const FORMATTERS: Formatters<Saga> =
        Formatters::new(strings::message, strings::note, command, strings::reply);
    const STATE: StateFn<Saga> = fields::state;
    const FIELDS: &'static [FieldGroup] = strings::FIELDS;
    const PARTS: &'static [&'static str] = &["compensations", "ledgers", "total"];
    /// Formats the order ID encoded by [`order_epoch`].
    const EPOCH_LABEL: fn(u64) -> String = |epoch| {
        let client = epoch >> 32;
        format!("c{}.{}", client + 1, (epoch & u64::from(u32::MAX)).saturating_sub(TINT_SHIFT * client))
    };

    fn legend_text(&self, symbol: LegendSymbol, settings: &Settings) -> Option<LocalizedText> {
        let is_travel = settings.read(setting::LOOK);
        (!is_travel && matches!(symbol, LegendSymbol::Cell)).then_some(strings::COMMITTED_STEP_LEGEND)
    }

    fn draws_symbol(&self, symbol: LegendSymbol, settings: &Settings) -> bool {
        let is_travel = settings.read(setting::LOOK);
        is_travel || !matches!(symbol, LegendSymbol::Coins)
    }

    /// Returns a node's name. Travellers are numbered if there are several.
    fn node_name(&self, world: World<'_>, node: Node<'_>, lang: Lang) -> String {
        let is_travel = query::is_travel(world.params());
        let name = match node.id.number() {
            _ if !is_travel && node.id.is_client() && world.clients().len() > 1 => strings::NUMBERED_CLIENT,
            _ if !is_travel && node.id.is_client() => strings::CLIENT,
            _ if node.id.is_client() && world.clients().len() > 1 => strings::NUMBERED_TRAVELLER,
            _ if node.id.is_client() => strings::TRAVELLER,
            1 if !is_travel => strings::COORDINATOR,
            1 => strings::ORDER_SERVICE,
            number if !is_travel => return fill!(strings::SERVICE, lang, step = number - 1),
            2 => strings::PAYMENT,
            3 => strings::AIRLINE,
            4 => strings::HOTEL,
            5 => strings::CAR_RENTAL,
            _ => strings::TOUR_OPERATOR,
        };
        fill!(name, lang, number = node.id.number())
    }

    fn appearance(&self, world: World<'_>, node: Node<'_>, wording: Wording<'_>) -> NodeAppearance {
        let lang = wording.lang;
        let mut appearance = NodeAppearance::default();
        let order = match (node.machine(), node.params()) {
            (Some(Saga::Orders(orders)), Some(params)) => {
                describe_orders(&mut appearance, params, orders, lang)
            }
            (Some(Saga::Service(service)), _) => describe_service(&mut appearance, world, service, lang),
            (Some(Saga::Client(client)), _) => {
                let text = match (query::is_travel(world.params()), client.trips) {
                    (true, 1) => strings::ONE_TRIP,
                    (true, _) => strings::TRIPS,
                    (false, _) => strings::ORDER_COUNT,
                };
                appearance.remark = fill!(text, lang, count = client.trips);
                appearance.remark_is_input = true;
                client.open
            }
            _ => None,
        };
        if let Some(order) = order {
            appearance.epoch = order_epoch(order);
            appearance.epoch_label = wording.value(&order);
        }
        appearance
    }

    fn draw(&self, world: World<'_>, history: &OrderHistory, diagram: &mut Diagram<'_>) {
        let Some(params) = world.params() else { return };
        let (is_wide, is_short) = (diagram.is_wide(), diagram.is_short());
        let is_event_driven = query::is_event_driven(params.style);
        let services: Vec<Node<'_>> = world.servers().skip(1).collect();
        let focus = history.focus();
        let is_travel = query::is_travel(Some(params));

        let mut area = diagram.area().centered(1_000.0, if is_travel { 560.0 } else { 380.0 });
        if is_travel {
            let applied = focus.map_or(0, |record| applied_steps(world, record));
            let text = fill!(strings::HEADLINE, diagram.lang(), applied, steps = services.len());
            let tint = if (1..services.len()).contains(&applied) { Tint::Warn } else { Tint::Neutral };
            diagram.optional_headline(&mut area, &text, tint);
        }
        let footer = is_travel.then(|| area.take_bottom(if is_short { 18.0 } else { 24.0 }));
        area.take_bottom(if is_short { 4.0 } else { 10.0 });
        // A named step may need two lines.
        let has_names = services.iter().any(|node| step_names::of(diagram.settings(), node.id) != [None; 2]);
        let min_height = if has_names { 116.0 } else { 96.0 };
        let mut top = area.take_top(if is_event_driven {
            84.0
        } else {
            (0.32 * area.height).max(min_height).min(150.0)
        });
        // Messages travel between the two rows, which gets whatever height the ledgers can spare.
        let spacing = if is_short { (area.height - 170.0).clamp(44.0, 76.0) } else { 76.0 };
        let mut row = area.take_bottom((area.height - spacing).min(if is_travel { 210.0 } else { 136.0 }));
        let margin = match world.clients().len() {
            0 => 0.0,
            _ if is_wide => (0.19 * top.width).min(170.0),
            _ => 0.19 * top.width,
        };
        let clients = top.take_left(margin).take_left((0.94 * margin).min(84.0));
        if is_event_driven {
            top = top.centered(300.0_f64.min(top.width - 16.0), 44.0);
        } else if is_wide && services.len() <= 3 {
            // Each service stands below its step.
            row.take_left(margin);
        }

        draw_clients(diagram, clients, world);
        let mut style = diagram.node_style(ORDER_SERVICE, NodeShape::Box);
        let order_state = focus.map(|record| order_state(world, params, record, top.width, diagram.lang()));
        (style.status, style.status_tint) = order_state.unwrap_or_default();
        let inside = diagram.node(ORDER_SERVICE, top, &style);
        if !is_event_driven {
            steps::draw(diagram, inside, world, params, focus);
        }

        let share = if is_event_driven { 0.3 } else { 0.1 };
        let gap = if is_wide {
            share * row.width / services.len() as f64
        } else if is_event_driven {
            14.0
        } else {
            6.0
        };
        // An event leaves a node at this point, in this vertical direction.
        let mut exit = (ORDER_SERVICE, top.at(0.15, 1.0), 1.0);
        for (index, &node) in services.iter().enumerate() {
            let rect = row.column(index, services.len(), gap);
            service::draw(diagram, rect, world, node, focus);
            if is_event_driven {
                draw_event_path(diagram, exit, (node.id, rect.at(0.3, 0.0), -1.0));
                exit = (node.id, rect.at(0.7, 0.0), -1.0);
            }
        }
        if is_event_driven {
            draw_event_path(diagram, exit, (ORDER_SERVICE, top.at(0.85, 1.0), 1.0));
        }
        if let Some(footer) = footer {
            diagram.part("total", |diagram| draw_total(diagram, footer, world));
        }
    }

    /// Returns the `price` of a trip, the `total` of all money and the part of it that is `in_transit`, in dollars.
    /// Also lists the services that are `unreachable` for the order service, and the servers that were `erased`, losing
    /// both memory and disk; an empty list is `null`. `erased_client` is whether a traveller was.
    /// `requests` counts the travellers' unanswered commands, including queued ones.
    /// With `look=services`, `rejecting` lists the services that fail their steps. `steps` and `compensations` map services
    /// to the author's names for them.
    fn summary(&self, world: World<'_>, history: &OrderHistory, settings: &Settings) -> Map<String, Value> {
        let money = MoneyBreakdown::from_world(world);
        let price = world.params().map_or(0, |params| price(params.sellers));
        let servers = |test: &dyn Fn(Node<'_>) -> bool| {
            let ids: Vec<NodeId> = world.servers().filter(|&node| test(node)).map(|node| node.id).collect();
            if ids.is_empty() { Value::Null } else { json!(ids) }
        };
        let is_unreachable =
            |node: Node<'_>| node.status != Status::Up || !world.is_connected(ORDER_SERVICE, node.id);
        let is_rejecting = |node: Node<'_>| matches!(query::current_state(node), Some(Saga::Service(it)) if query::is_rejecting(it));
        merge_fields([json!({
            "price": price,
            "total": money.sum(),
            "in_transit": money.in_transit,
            "requests": world.live_commands().filter(|it| it.node.is_client()).count() as u64,
            "unreachable": servers(&|node| node.id != ORDER_SERVICE && is_unreachable(node)),
            "rejecting": servers(&|node| !query::is_travel(node.params()) && is_rejecting(node)),
            "erased": servers(&|node| history.erased.contains(&node.id)),
            "steps": step_names::by_service(world, settings.read(setting::STEPS)),
            "compensations": step_names::by_service(world, settings.read(setting::COMPENSATIONS)),
            "erased_client": history.erased.iter().any(|id| id.is_client()),
        })])
    }

    /// Labels a message with its action and the change that it makes to the balance of its recipient.
    fn message_style(
        &self,
        world: World<'_>,
        sent: InFlight<'_, Message>,
        wording: Wording<'_>,
    ) -> MessageStyle {
        let lang = wording.lang;
        let order = sent.body.order();
        let amount = world.params().map_or(0, |params| params.amount(order, sent.to));
        let with_amount = |label: &str, amount, tint| {
            MessageStyle::labeled(label).with_payload(Chip::new(signed_dollars(amount), tint))
        };
        let action = |amount: i32| steps::action_labels(sent.to == PAYMENT_SERVICE, amount).1.get(lang);
        let bare = |label: &str, tint| MessageStyle::default().with_payload(Chip::new(label, tint));
        let is_travel = query::is_travel(world.params());
        match sent.body {
            // A traveller repeats the request until the order ends, which changes nothing.
            Message::Begin { .. } if query::is_open(world, order) => MessageStyle::background(),
            Message::Ended { is_done: true, .. } if query::is_open(world, order) => {
                MessageStyle::labeled(strings::CONFIRMED_EARLY.get(lang))
            }
            Message::Begin { .. } if !is_travel => MessageStyle::labeled(
                if order.is_return { strings::RETURN_SHORT } else { strings::ORDER_SHORT }.get(lang),
            ),
            Message::Execute { step, .. } if !is_travel => bare(&fill!(strings::STEP, lang, step), FORWARD),
            Message::Compensate { .. } if !is_travel => bare(strings::COMPENSATE.get(lang), BACKWARD),
            Message::Try { .. } if !is_travel => bare("Try", FORWARD),
            Message::Begin { order } if !order.is_return => {
                MessageStyle::labeled(strings::BOOK_SHORT.get(lang))
            }
            Message::Begin { .. } => MessageStyle::labeled(strings::REFUND_SHORT.get(lang)),
            Message::Ended { is_done, .. } => MessageStyle::labeled(
                if *is_done { strings::COMPLETED } else { strings::ROLLED_BACK }.get(lang),
            ),
            Message::Execute { .. } => with_amount(action(amount), amount, FORWARD),
            Message::Compensate { .. } => with_amount(action(-amount), -amount, BACKWARD),
            Message::Try { .. } => with_amount("Try", amount, FORWARD),
            Message::Confirm { .. } => bare("Confirm", FORWARD),
            Message::Cancel { .. } => bare("Cancel", BACKWARD),
            Message::Done { .. } => MessageStyle::labeled("OK"),
            Message::Refused { .. } => bare(strings::REJECTED.get(lang), Tint::Danger),
            Message::Failed { .. } => bare(strings::ERROR.get(lang), Tint::Danger),
            Message::StepDone { .. } => bare(strings::EVENT.get(lang), FORWARD),
            Message::StepUndone { .. } => bare(strings::UNDO_EVENT.get(lang), BACKWARD),
            Message::Ack { .. } => MessageStyle::background(),
        }
    }

    fn controls(&self, world: World<'_>, settings: &Settings) -> Vec<Control> {
        let is_free =
            |node: &Node<'_>| matches!(node.machine(), Some(Saga::Client(client)) if client.open.is_none());
        let traveller = world.clients().find(is_free).or_else(|| world.clients().next());
        let (target, [order, fail, repair, crash]) = match query::is_travel(world.params()) {
            true => (
                world.node(NodeId::server(4)),
                [
                    strings::CONTROL_BOOK,
                    strings::CONTROL_FILL_HOTEL,
                    strings::CONTROL_FREE_ROOM,
                    strings::CONTROL_CRASH,
                ],
            ),
            false => (
                world
                    .servers()
                    .take(usize::from(settings.read(setting::FAILING_STEP)) + 1)
                    .max_by_key(|node| node.id),
                [
                    strings::CONTROL_ORDER,
                    strings::CONTROL_FAIL_STEP,
                    strings::CONTROL_REPAIR_STEP,
                    strings::CONTROL_CRASH_COORDINATOR,
                ],
            ),
        };
        let (id, label, command) = match target.and_then(Node::machine) {
            Some(Saga::Service(service)) if query::is_rejecting(service) => {
                ("repair-step", repair, "places.1")
            }
            _ => ("fail-step", fail, "places.0"),
        };
        vec![
            Control::command("order", order, &world, traveller.map(|node| node.id), command_name::BOOK),
            Control::command(id, label, &world, target.map(|node| node.id), command),
            Control::crash("crash-order-service", crash, &world, Some(ORDER_SERVICE)),
            Control::heal(&world),
        ]
    }

    fn timeline_epoch(&self, world: World<'_>) -> u64 {
        query::order_service(world).and_then(query::newest_open_order).map_or(0, order_epoch)
    }
}

/// Draws the arrow along which events travel. Each end is a node, a point on its edge, and the side on which the
/// path lies: -1 for above and 1 for below.
fn draw_event_path(
    diagram: &mut Diagram<'_>,
    (from, start, start_side): (NodeId, Point, f64),
    (to, end, end_side): (NodeId, Point, f64),
) {
    let controls = [start + Point::new(0.0, 44.0 * start_side), end + Point::new(0.0, 44.0 * end_side)];
    diagram.route(from, to, [start, controls[0], controls[1], end]);
    diagram.styled_link(from, to, Style::stroke(FORWARD.stroke(), 1.5));
    diagram.widgets(to).arrow(end + Point::new(0.0, 8.0 * end_side), end, FORWARD.stroke());
}

fn draw_clients(diagram: &mut Diagram<'_>, rect: Rect, world: World<'_>) {
    let count = world.clients().len();
    for (index, node) in world.clients().enumerate() {
        let style = NodeStyle {
            tint: Tint::Neutral,
            subtitle: String::new(),
            ..diagram.node_style(node.id, NodeShape::Disc)
        };
        let mut cell = rect.row(index, count, 2.0).centered(rect.width, 72.0);
        if count == 1 {
            // Align the disc, rather than the disc and its caption, with the order service.
            cell.y += 16.0;
        }
        diagram.captioned_disc(node.id, cell, &style);
    }
}

/// Returns whether an order is being, or has been, rolled back.
fn is_rolling_back(world: World<'_>, record: &OrderRecord) -> bool {
    match query::order_service(world).and_then(|orders| orders.open.get(&record.order)) {
        Some(progress) => progress.action.is_rollback(),
        None if query::is_forgotten(world, record.order) => {
            query::services(world).any(|(_, service)| service.state(record.order) == Some(State::Undone))
        }
        // A step that a service has lost with its disk was not rolled back.
        None if query::last_outcome(world, record.order) == Some((record.order.number, true)) => false,
        None => query::services(world).any(|(_, service)| service.state(record.order) != Some(State::Done)),
    }
}

/// Returns the number of an order's steps that have committed and have not been undone.
fn applied_steps(world: World<'_>, record: &OrderRecord) -> usize {
    query::services(world).filter(|(_, service)| service.state(record.order) == Some(State::Done)).count()
}

/// Returns the text and colour of an order's status, for a header that is `width` pixels wide.
fn order_state(
    world: World<'_>,
    params: &Params,
    record: &OrderRecord,
    width: f64,
    lang: Lang,
) -> (String, Tint) {
    let order = record.order;
    let is_confirmed = query::last_outcome(world, order) == Some((order.number, true));
    let applied = applied_steps(world, record);
    let (text, tint) = match (query::is_open(world, order), is_rolling_back(world, record)) {
        (true, true) if params.style == SagaStyle::Tcc => (strings::CANCELLING, Tint::Warn),
        (true, true) => (strings::COMPENSATING, Tint::Warn),
        (true, false) if is_confirmed => (strings::CONFIRMED_EARLY, Tint::Warn),
        (true, false) => (strings::IN_PROGRESS, Tint::Neutral),
        (false, _) if (1..params.steps(order).len()).contains(&applied) => {
            (strings::PARTLY_APPLIED, Tint::Danger)
        }
        (false, false) if applied == 0 => (strings::RECORD_LOST, Tint::Warn),
        (false, true) => (strings::ROLLED_BACK, Tint::Neutral),
        (false, false) => (strings::COMPLETED, Tint::Ok),
    };
    if width < 400.0 || !query::is_travel(Some(params)) {
        return (text.get(lang).to_owned(), tint);
    }
    let template = if order.is_return { strings::RETURNING } else { strings::BOOKING };
    (fill!(template, lang, price = dollars(price(params.sellers)), state = text.get(lang)), tint)
}

/// Draws the sum of the balances, reservations and money in transit.
fn draw_total(diagram: &mut Diagram<'_>, rect: Rect, world: World<'_>) {
    let (lang, money) = (diagram.lang(), MoneyBreakdown::from_world(world));
    let mut rest = String::new();
    for (text, amount) in
        [(strings::AMOUNT_RESERVED, money.held), (strings::AMOUNT_IN_TRANSIT, money.in_transit)]
    {
        if amount != 0 {
            rest += if amount < 0 { " − " } else { " + " };
            rest += &fill!(text, lang, amount = dollars(amount.abs()));
        }
    }
    let (total, icon, color, ink) = if money.sum() == money.initial {
        (dollars(money.initial), Icon::Tick, ColorToken::Ok, ColorToken::Ink)
    } else {
        (
            fill!(strings::WRONG_TOTAL, lang, sum = dollars(money.sum()), expected = dollars(money.initial)),
            Icon::Cross,
            ColorToken::Danger,
            ColorToken::Danger,
        )
    };
    let balances: Vec<String> =
        world.servers().skip(1).map(|node| dollars(service::holdings(node).0)).collect();
    let choices = [
        format!("{}{rest} = {total}", balances.join(" + ")),
        if rest.is_empty() { total.clone() } else { format!("{}{rest} = {total}", dollars(money.accounts)) },
        total,
    ]
    .map(|sum| fill!(strings::TOTAL, lang, sum));
    let font = TextStyle::sans(if diagram.is_wide() { 15.0 } else { 12.0 }).end();
    let Some(text) = choices.iter().find(|text| font.width_of(text) + 22.0 <= rect.width) else { return };
    let mut row = rect.centered(font.width_of(text) + 22.0, 18.0);
    // The icon ends a text whose width changes at once, so it must not slide.
    let mut widgets = diagram.widgets(None).exact();
    widgets.icon(row.take_right(21.0), icon, color);
    widgets.text(row, text, font, ink);
}
