//! The model: settings, cluster, commands and workload.

use std::sync::Arc;

use faultscope_lab::prelude::*;
use faultscope_protocol::ring::{
    Command, FIRST_ORDER, KeyPrefix, MAX_ORDER, OrderKey, Orders, Params, Ring, Rule,
};
use faultscope_sim::ClientWorkload;

use super::properties;
use super::strings::command::Parsed;
use super::strings::{command, setting};
use crate::model::{default_workload, slow_workload};
use crate::{COORDINATOR, STORE};

/// The number of servers that own a range at the start. One more is spare.
const MEMBERS: u16 = 3;
/// The number of preloaded orders.
const PRELOADED_ORDERS: u32 = 12;
/// The number of orders that the random workload inserts. It then overwrites them, which bounds the state.
const INSERTED_ORDERS: u64 = 120;
/// The greatest number of orders in one of its scans.
const MAX_SCAN_ORDERS: u32 = 30;
/// The interval between splits under the random workload, in microseconds.
pub(super) const SPLIT_EVERY_US: u64 = 700_000;

pub(crate) struct RangeModel;

fn parse_command(tokens: &[&str]) -> Result<Command, ParseCommandError> {
    let orders =
        |first: u32, count: u32, prefix| Orders { first, last: (first + count - 1).min(MAX_ORDER), prefix };
    Ok(match command::parse_listed(tokens)? {
        Parsed::Insert { order, count, prefix } => Command::Insert { orders: orders(order, count, prefix) },
        Parsed::Scan { order, count, prefix } => Command::Scan { orders: orders(order, count, prefix) },
        // The first option is `none`.
        Parsed::Split { order, digit, node } => {
            Command::Split { at: OrderKey { prefix: digit.checked_sub(1), number: order }.id(), node }
        }
    })
}

/// Generates a command. Every other one inserts an order, and most of the rest scan up to the newest orders.
fn random_command(_: &Params, client: NodeId, number: u64, env: &mut dyn Environment) -> Command {
    // The two clients insert the even and the odd orders.
    let inserted = (number - number % 2 + u64::from(client.number() % 2)) % INSERTED_ORDERS;
    let newest = FIRST_ORDER + PRELOADED_ORDERS + inserted as u32;
    if number.is_multiple_of(2) {
        return Command::Put { key: KeyPrefix::None.key(newest), value: number };
    }
    let first = FIRST_ORDER + env.choose("order", newest - FIRST_ORDER + 1);
    match env.choose("operation", 4) {
        0 => Command::Get { key: KeyPrefix::None.key(first) },
        _ => {
            let last = first + env.choose("length", MAX_SCAN_ORDERS);
            Command::Scan { orders: Orders { first, last, prefix: KeyPrefix::None } }
        }
    }
}

impl LabModel for RangeModel {
    type Machine = Ring;

    const COMMANDS: &'static [CommandSchema] = command::ALL;

    fn settings(&self) -> Vec<Setting> {
        setting::all().with_rules(Rule::SWITCHABLE).with_engine((8_000, 20_000), (0, 2_000))
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<Ring> {
        let (workload, split_every_us) = match settings.read(setting::READS) {
            setting::Reads::Spread => (
                Some(ClientWorkload { make: Box::new(random_command), ..default_workload() }),
                SPLIT_EVERY_US,
            ),
            setting::Reads::Slow => (Some(slow_workload()), 0),
            setting::Reads::None => (None, 0),
        };
        let params = Params {
            by_range: true,
            split_every_us,
            members: MEMBERS.into(),
            keys: PRELOADED_ORDERS,
            replication_factor: 1,
            named_servers: true,
            join_after_us: 0,
            leave_after_us: 0,
            ..setting::params(settings)
        };
        let machine = TypedFactory { params: Arc::new(params), workload, parse_command };
        let roles = [(1, COORDINATOR), (MEMBERS, STORE)];
        ClusterSpec {
            writeback_delay_us: 0,
            ..ClusterSpec::new(&roles, settings.read(setting::CLIENTS), machine)
        }
    }

    fn properties(&self, _: &Settings) -> Vec<Property> {
        properties::all()
    }
}
