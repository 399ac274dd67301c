//! The lab's variants: four coordination styles, and three naive variants that each disable a rule.

use std::sync::Arc;

use faultscope_core::{Environment, NodeId};
use faultscope_framework::lab::appearance::NodeAppearance;
use faultscope_framework::lab::control::Control;
use faultscope_framework::lab::diagram::{Diagram, MessageStyle};
use faultscope_framework::lab::i18n::Lang;
use faultscope_framework::lab::model::{Formatters, LabModel, StateFn, TypedCluster, VariantRow};
use faultscope_framework::lab::request_liveness::StallReason;
use faultscope_framework::lab::schema::{
    Argument, ArgumentKind, CommandSchema, CommandTarget, DISABLED_RULES_KEY, MAX_DURATION_US, ParsedCommand,
    Setting, Settings, disabled_rules_setting, engine_settings,
};
use faultscope_framework::lab::{
    Assumptions, ClusterSpec, CommandConstraint, Correctness, LabFault, MIN_SETTLE_TIME_US,
    SettingConstraint, Variant,
};
use faultscope_protocol::saga::{
    Command, CoordinationStyle, Message, ORDER_SERVICE, ORDERS, PAYMENT, Params, Rule, SELLER, Saga, price,
};
use faultscope_sim::{FaultKind, ParseCommandError, Property, TypedFactory};

use super::diagram_history::OrderHistory;
use super::strings::{self, argument, command, command_name, setting, variant};
use super::{Node, World, diagram, node_appearance, properties, state};

struct SagaModel {
    style: CoordinationStyle,
}

/// Allows every crash-recovery fault: money in transit may be delayed but eventually arrives.
const ASSUMPTIONS: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    max_down_percent: 100,
    other: &[strings::ALL_COME_BACK, strings::CAN_BE_UNDONE],
};

/// Without compensation, no later step may be rejected.
const OUTBOX_ASSUMPTIONS: Assumptions =
    Assumptions { other: &[strings::ALL_COME_BACK, strings::NOBODY_REFUSES], ..ASSUMPTIONS };

const CLAIMS: &[&str] = &["money-conserved", "all-or-nothing", "order-ends"];
const TCC_CLAIMS: &[&str] = &["money-conserved", "all-or-nothing", "order-ends", "no-hold-left"];

/// Lost responses cause duplicate requests.
const DUPLICATE_REQUEST_RUN: &str = "saga:no-idempotence;r1;s10;@400000loss.285605";
/// Variable latency lets a Cancel overtake its Try.
const LATE_TRY_RUN: &str = "saga:suspended-try;r1;s1;@1100000latency.exponential.9409-106059";

/// An event is lost while the airline is partitioned and is never resent.
const LOST_EVENT_RUN: &str = "saga:dual-write;r1;s1;@500000cut.n3;@700000heal";

/// All variants, the default first.
pub(super) static ALL: &[&dyn Variant] = &[
    &VariantRow {
        info: &variant::ORCHESTRATED.correct(ASSUMPTIONS, CLAIMS),
        preset: &[],
        model: SagaModel { style: CoordinationStyle::Orchestrated },
    },
    &VariantRow {
        info: &variant::CHOREOGRAPHED.correct(ASSUMPTIONS, CLAIMS),
        preset: &[],
        model: SagaModel { style: CoordinationStyle::Choreographed },
    },
    &VariantRow {
        info: &variant::TCC.correct(ASSUMPTIONS, TCC_CLAIMS),
        preset: &[],
        model: SagaModel { style: CoordinationStyle::Tcc },
    },
    &VariantRow {
        info: &variant::OUTBOX.correct(OUTBOX_ASSUMPTIONS, CLAIMS),
        preset: &[(setting::ROOMS.key, "3")],
        model: SagaModel { style: CoordinationStyle::Outbox },
    },
    &VariantRow {
        info: &variant::NO_IDEMPOTENCE.naive(
            DUPLICATE_REQUEST_RUN,
            ASSUMPTIONS,
            &["money-conserved", "all-or-nothing"],
        ),
        preset: &[(DISABLED_RULES_KEY, "idempotence")],
        model: SagaModel { style: CoordinationStyle::Orchestrated },
    },
    &VariantRow {
        info: &variant::DUAL_WRITE.naive(LOST_EVENT_RUN, ASSUMPTIONS, &["order-ends"]),
        preset: &[(DISABLED_RULES_KEY, "outbox")],
        model: SagaModel { style: CoordinationStyle::Choreographed },
    },
    &VariantRow {
        info: &variant::SUSPENDED_TRY.naive(LATE_TRY_RUN, ASSUMPTIONS, &["no-hold-left"]),
        preset: &[(DISABLED_RULES_KEY, "late-try")],
        model: SagaModel { style: CoordinationStyle::Tcc },
    },
];

const MAX_STOCK: u64 = 99;

const STOCK_ARGUMENTS: &[Argument] =
    &[argument::COUNT.argument(ArgumentKind::Number { min: 0, max: MAX_STOCK, default: 0 })];
const FAIL_ARGUMENTS: &[Argument] =
    &[argument::COUNT.argument(ArgumentKind::Number { min: 0, max: MAX_STOCK, default: 2 })];

const COMMANDS: &[CommandSchema] = &[
    command::BOOK.targeting(CommandTarget::Client, &[]),
    command::RETURN.targeting(CommandTarget::Client, &[]),
    command::READ.targeting(CommandTarget::Server, &[]),
    command::PLACES.targeting(CommandTarget::Role(SELLER), STOCK_ARGUMENTS),
    command::FAIL.targeting(CommandTarget::Server, FAIL_ARGUMENTS),
];

fn parse_command(tokens: &[&str]) -> Result<Command, ParseCommandError> {
    let parsed = ParsedCommand::parse(COMMANDS, tokens)?;
    Ok(match parsed.name {
        command_name::BOOK => Command::Book,
        command_name::RETURN => Command::Return,
        command_name::READ => Command::Read,
        command_name::PLACES => Command::Places { count: parsed.number(0) as u32 },
        _ => Command::Fail { count: parsed.number(0) as u32 },
    })
}

/// Alternates bookings and returns so that the money never runs out.
fn next_command(_: &Params, _: NodeId, number: u64, _: &mut dyn Environment) -> Command {
    if number.is_multiple_of(2) { Command::Book } else { Command::Return }
}

impl LabModel for SagaModel {
    type Machine = Saga;
    type History = OrderHistory;

    const FORMATTERS: Formatters<Saga> =
        Formatters::new(strings::message, strings::note, command, strings::reply);
    const STATE: StateFn<Saga> = state::state;
    const COMMANDS: &'static [CommandSchema] = COMMANDS;

    fn settings(&self) -> Vec<Setting> {
        let defaults = Params::default();
        let mut settings = vec![
            setting::SELLERS.number(1..=4, u64::from(defaults.sellers)),
            setting::MONEY.number(0..=1_000_000, defaults.money as u64),
            setting::SEATS.number(0..=MAX_STOCK, defaults.seats as u64),
            setting::ROOMS.number(0..=MAX_STOCK, defaults.rooms as u64),
            setting::CLIENTS.number(0..=4, 3),
            setting::ORDERS.number(0..=1_000_000, 1_000_000),
            setting::THINK_US.range((10_000, 40_000)),
            setting::RETRY_US.micros(defaults.retry_us),
        ];
        if self.style == CoordinationStyle::Tcc {
            settings.push(setting::TRY_TIMEOUT_US.micros(defaults.try_timeout_us));
        }
        if self.style == CoordinationStyle::Orchestrated {
            settings.push(setting::STEP_TIMEOUT_US.micros(0).within(0..=MAX_DURATION_US));
        }
        settings.push(disabled_rules_setting(Rule::SWITCHABLE));
        settings.extend(engine_settings((5_000, 15_000), (1_000, 3_000)));
        settings
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<Saga> {
        let defaults = Params::default();
        let sellers = settings.number(setting::SELLERS) as u16;
        let params = Params {
            style: self.style,
            without: settings.disabled_rule_mask(),
            sellers,
            money: settings.number(setting::MONEY) as i32,
            seats: settings.number(setting::SEATS) as i32,
            rooms: settings.number(setting::ROOMS) as i32,
            retry_us: settings.number(setting::RETRY_US),
            try_timeout_us: match self.style {
                CoordinationStyle::Tcc => settings.number(setting::TRY_TIMEOUT_US),
                _ => defaults.try_timeout_us,
            },
            step_timeout_us: match self.style {
                CoordinationStyle::Orchestrated => {
                    Some(settings.number(setting::STEP_TIMEOUT_US)).filter(|&timeout_us| timeout_us > 0)
                }
                _ => None,
            },
        };
        let factory = TypedFactory {
            params: Arc::new(params),
            workload: Some(settings.workload(
                5_000..25_000,
                setting::THINK_US,
                settings.number(setting::ORDERS),
                next_command,
            )),
            parse_command,
        };
        let roles = [(1, ORDERS), (1, PAYMENT), (sellers, SELLER)];
        ClusterSpec::new(&roles, settings.number(setting::CLIENTS) as u16, factory)
    }

    /// Allows for a rollback, which visits every service twice, with a retry at each step.
    fn settle_time_us(&self, settings: &Settings) -> u64 {
        let steps = 2 * (settings.number(setting::SELLERS) + 2);
        (2 * steps * (settings.number(setting::RETRY_US) + settings.round_trip_us())).max(MIN_SETTLE_TIME_US)
    }

    fn setting_constraints(&self, _: Correctness) -> &'static [SettingConstraint] {
        match self.style {
            CoordinationStyle::Tcc => &[SettingConstraint {
                description: strings::LONG_TRY_TIMEOUT,
                holds: |settings| settings.number(setting::TRY_TIMEOUT_US) > settings.round_trip_us(),
            }],
            CoordinationStyle::Outbox => &[
                SettingConstraint {
                    description: strings::ENOUGH_SEATS,
                    holds: |settings| settings.number(setting::SEATS) >= affordable_trips(settings),
                },
                SettingConstraint {
                    description: strings::ENOUGH_ROOMS,
                    holds: |settings| settings.number(setting::ROOMS) >= affordable_trips(settings),
                },
            ],
            CoordinationStyle::Orchestrated | CoordinationStyle::Choreographed => &[],
        }
    }

    fn stall_reason(&self, world: World<'_>, _: &Settings) -> Option<StallReason> {
        let order = state::newest_open_order(state::order_service(world)?)?;
        Some(StallReason::new(strings::NOT_ENDED, &[("order", &order)]))
    }

    fn command_constraints(&self) -> &'static [CommandConstraint] {
        match self.style {
            CoordinationStyle::Outbox => &[CommandConstraint {
                command: command_name::PLACES,
                description: strings::STOCK_UNCHANGED,
                holds: |_, _| false,
            }],
            _ => &[],
        }
    }

    fn lab_faults(&self, node: Node<'_>, _: &Settings) -> Vec<LabFault> {
        let can_compensate = matches!(node.role(), PAYMENT | SELLER);
        can_compensate.then(|| LabFault::unrepaired("fail.2")).into_iter().collect()
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::all(self.style, self.settle_time_us(settings))
    }

    fn appearance(&self, world: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
        node_appearance::appearance(world, node, lang)
    }

    fn node_name(&self, world: World<'_>, node: Node<'_>, lang: Lang) -> String {
        node_appearance::node_name(world, node, lang)
    }

    fn draw(&self, world: World<'_>, history: &OrderHistory, diagram: &mut Diagram<'_>) {
        diagram::draw(world, history, diagram);
    }

    fn message_style(
        &self,
        world: World<'_>,
        (_, to): (NodeId, NodeId),
        message: &Message,
        lang: Lang,
    ) -> MessageStyle {
        diagram::message_style(world, to, message, lang)
    }

    fn controls(&self, world: World<'_>, _: &Settings) -> Vec<Control> {
        let is_free =
            |node: &Node<'_>| matches!(node.machine(), Some(Saga::Client(client)) if client.open.is_none());
        let traveller = world.clients().find(is_free).or_else(|| world.clients().next());
        let hotel = world.node(NodeId::server(4));
        let (label, command) = match hotel.and_then(Node::machine) {
            Some(Saga::Service(hotel)) if hotel.stock <= 0 => (strings::CONTROL_FREE_ROOM, "places.1"),
            _ => (strings::CONTROL_FILL_HOTEL, "places.0"),
        };
        vec![
            Control::command(
                strings::CONTROL_BOOK,
                &world,
                traveller.map(|node| node.id),
                command_name::BOOK,
            ),
            Control::command(label, &world, hotel.map(|node| node.id), command),
            Control::crash(strings::CONTROL_CRASH, &world, Some(ORDER_SERVICE)),
            Control::heal(&world),
        ]
    }

    fn timeline_epoch(&self, world: World<'_>) -> u64 {
        state::order_service(world).and_then(state::newest_open_order).map_or(0, node_appearance::order_epoch)
    }

    fn epoch_label(&self, epoch: u64) -> String {
        node_appearance::epoch_label(epoch)
    }
}

fn affordable_trips(settings: &Settings) -> u64 {
    settings.number(setting::MONEY) / price(settings.number(setting::SELLERS) as u16) as u64
}
