//! The model: settings, cluster, commands and workload.

use std::sync::Arc;

use faultscope_core::{Environment, NodeId};
use faultscope_framework::lab::ClusterSpec;
use faultscope_framework::lab::model::{LabAssumptions, LabModel, TypedCluster};
use faultscope_framework::lab::request_liveness::StallReason;
use faultscope_framework::lab::schema::{
    Argument, ArgumentKind, CommandSchema, CommandTarget, ParsedCommand, Setting, Settings,
    disabled_rules_setting, engine_settings,
};
use faultscope_protocol::saga::{Command, CoordinationStyle, ORDERS, PAYMENT, Params, Rule, SELLER, Saga};
use faultscope_sim::{ParseCommandError, Property, TypedFactory};

use super::strings::{argument, command, command_name, setting, stall};
use super::{World, properties, query};

pub(super) struct SagaModel {
    pub(super) style: CoordinationStyle,
}

pub(super) const MAX_STOCK: u64 = 99;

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

    const COMMANDS: &'static [CommandSchema] = COMMANDS;

    fn settings(&self) -> Vec<Setting> {
        let mut settings = vec![
            setting::SELLERS.schema(),
            setting::MONEY.schema(),
            setting::SEATS.schema(),
            setting::ROOMS.schema(),
            setting::CLIENTS.schema(),
            setting::ORDERS.schema(),
            setting::THINK_US.schema(),
            setting::RETRY_US.schema(),
        ];
        if self.style == CoordinationStyle::Tcc {
            settings.push(setting::TRY_TIMEOUT_US.schema());
        }
        if self.style == CoordinationStyle::Orchestrated {
            settings.push(setting::STEP_TIMEOUT_US.schema());
        }
        settings.push(disabled_rules_setting(Rule::SWITCHABLE));
        settings.extend(engine_settings((5_000, 15_000), (1_000, 3_000)));
        settings
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<Saga> {
        let sellers = settings.read(setting::SELLERS);
        let params = Params {
            style: self.style,
            without: settings.disabled_rule_mask(),
            sellers,
            money: settings.read(setting::MONEY),
            seats: settings.read(setting::SEATS),
            rooms: settings.read(setting::ROOMS),
            retry_us: settings.read(setting::RETRY_US),
            try_timeout_us: settings.read(setting::TRY_TIMEOUT_US),
            step_timeout_us: Some(settings.read(setting::STEP_TIMEOUT_US))
                .filter(|&timeout_us| timeout_us > 0),
        };
        let factory = TypedFactory {
            params: Arc::new(params),
            workload: Some(settings.workload(
                5_000..25_000,
                setting::THINK_US,
                settings.read(setting::ORDERS),
                next_command,
            )),
            parse_command,
        };
        let roles = [(1, ORDERS), (1, PAYMENT), (sellers, SELLER)];
        ClusterSpec::new(&roles, settings.read(setting::CLIENTS), factory)
    }

    fn stall_reason(&self, world: World<'_>, _: &Settings) -> Option<StallReason> {
        let order = query::newest_open_order(query::order_service(world)?)?;
        Some(stall::NotEnded { order: &order }.reason())
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::all(self.style, self.settle_time_us(settings))
    }
}
