//! The model: settings, cluster, commands and workload.

use faultscope_lab::prelude::*;
use faultscope_protocol::saga::{Command, CoordinationStyle, ORDERS, PAYMENT, Params, Rule, SELLER, Saga};
use faultscope_sim::ParseCommandError;

use super::strings::{command, order_name, setting, stall};
use super::{UNLIMITED, World, properties, query};

pub(super) struct SagaModel {
    pub(super) style: CoordinationStyle,
}

/// Alternates bookings and returns so that the money, if there is any, never runs out.
fn next_command(params: &Params, _: NodeId, number: u64, _: &mut dyn Environment) -> Command {
    if number.is_multiple_of(2) || !query::is_travel(Some(params)) { Command::Book } else { Command::Return }
}

/// Parses a command for `look=services`, where availability is on or off. Off is a stock so far below zero that no
/// compensation turns it on again.
fn parse_for_services(words: &[&str]) -> Result<Command, ParseCommandError> {
    Ok(match command::parse_listed(words)? {
        Command::Places { count: 0 } => Command::Places { count: (-UNLIMITED).cast_unsigned() },
        Command::Places { .. } => Command::Places { count: UNLIMITED.cast_unsigned() },
        other => other,
    })
}

impl LabModel for SagaModel {
    type Machine = Saga;

    const COMMANDS: &'static [CommandSchema] = command::ALL;

    fn settings(&self) -> Vec<Setting> {
        setting::all()
            .only_if(self.style == CoordinationStyle::Tcc, &[setting::TRY_TIMEOUT_US.key])
            .only_if(self.style == CoordinationStyle::Orchestrated, &[setting::STEP_TIMEOUT_US.key])
            .with_rules(Rule::SWITCHABLE)
            .with_engine((5_000, 15_000), (1_000, 3_000))
    }

    fn unused_names(&self) -> Vec<&'static str> {
        let mut names = Vec::new();
        if self.style != CoordinationStyle::Tcc {
            names.extend([
                "Try",
                "Confirm",
                "Cancel",
                "reserved",
                "all reserved",
                "confirmed",
                "cancelled",
                "empty cancel",
                "late try",
            ]);
        }
        if self.style != CoordinationStyle::Orchestrated {
            names.extend(["Execute", "Compensate"]);
        }
        if matches!(self.style, CoordinationStyle::Orchestrated | CoordinationStyle::Tcc) {
            names.extend(["StepDone", "StepUndone"]);
        }
        names
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<Saga> {
        let mut params = Params {
            style: self.style,
            step_timeout_us: Some(settings.read(setting::STEP_TIMEOUT_US))
                .filter(|&timeout_us| timeout_us > 0),
            ..setting::params(settings)
        };
        let is_travel = settings.read(setting::LOOK);
        if !is_travel {
            params.money = UNLIMITED;
            params.seats = UNLIMITED;
            params.rooms = UNLIMITED;
        }
        let parse = if is_travel { command::parse_listed } else { parse_for_services };
        let roles = [(1, ORDERS), (1, PAYMENT), (params.sellers, SELLER)];
        let workload =
            settings.workload(5_000..25_000, setting::THINK_US, settings.read(setting::ORDERS), next_command);
        let factory = TypedFactory::new(params, parse).with_workload(workload);
        ClusterSpec {
            coordinator: Some(NodeId::server(1)),
            per_server_keys: &[setting::STEPS.key, setting::COMPENSATIONS.key],
            ..ClusterSpec::new(&roles, settings.read(setting::CLIENTS), factory)
                .with_main_roles(&[PAYMENT, SELLER])
        }
    }

    fn stall_reason(&self, world: World<'_>, _: &Settings) -> Option<StallReason> {
        let order = query::newest_open_order(query::order_service(world)?)?;
        Some(stall::NotEnded { order: &order_name(&order) }.reason())
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::all(self.style, settings.read(setting::LOOK), self.settle_time_us(settings))
    }
}
