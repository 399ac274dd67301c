//! The model: settings, cluster, commands and workload.

use std::sync::Arc;

use faultscope_core::{Environment, NodeId};
use faultscope_framework::lab::impact::ImpactMeter;
use faultscope_framework::lab::model::{LabModel, TypedCluster};
use faultscope_framework::lab::request_liveness::StallReason;
use faultscope_framework::lab::schema::{
    Argument, ArgumentKind, CommandSchema, CommandTarget, ParsedCommand, Setting, Settings,
    disabled_rules_setting, engine, engine_settings, with_presets,
};
use faultscope_framework::lab::{ClusterSpec, SettingConstraint};
use faultscope_protocol::queue::{
    BROKER, CONSUMER, CONTROLLER, Command, MAX_POLL_RECORDS, PRODUCER, Params, Queue, Rule,
};
use faultscope_sim::{ParseCommandError, Property, TypedFactory};

use super::properties::{self, impact};
use super::strings::{argument, command, command_name, setting};
use super::{World, query};

pub(super) struct QueueModel {
    pub(super) setting_constraints: &'static [SettingConstraint],
}

pub(super) const MAX_VALUE: u64 = 999_999;
const MAX_COUNT: u64 = 50;

const ARGUMENTS: &[Argument] = &[
    argument::VALUE.argument(ArgumentKind::Number { min: 0, max: MAX_VALUE, default: 1 }),
    argument::COUNT.argument(ArgumentKind::Number { min: 1, max: MAX_COUNT, default: 1 }),
];

const COMMANDS: &[CommandSchema] = &[
    command::SEND.targeting(CommandTarget::ClientRole(PRODUCER), ARGUMENTS),
    command::ABORT.targeting(CommandTarget::ClientRole(PRODUCER), ARGUMENTS),
    command::POLL.targeting(CommandTarget::ClientRole(CONSUMER), &[]),
    command::SEEK.targeting(
        CommandTarget::ClientRole(CONSUMER),
        &[argument::OFFSET.argument(ArgumentKind::Number { min: 0, max: MAX_VALUE, default: 0 })],
    ),
];

fn parse_command(args: &[&str]) -> Result<Command, ParseCommandError> {
    let parsed = ParsedCommand::parse(COMMANDS, args)?;
    Ok(match parsed.name {
        command_name::SEND => {
            Command::Send { value: parsed.number(0) as u32, count: parsed.number(1) as u32 }
        }
        command_name::ABORT => {
            Command::Abort { value: parsed.number(0) as u32, count: parsed.number(1) as u32 }
        }
        command_name::POLL => Command::Poll,
        _ => Command::Seek { offset: parsed.number(0) },
    })
}

/// The number of records per workload command. It exceeds one so that several records can be in flight.
const RECORDS_PER_SEND: u32 = 2;

/// Generates the workload: producers send and consumers poll. Every fourth transaction is aborted.
fn next_command(params: &Params, client: NodeId, number: u64, _: &mut dyn Environment) -> Command {
    let value = (number % (MAX_VALUE / 4)) as u32 * RECORDS_PER_SEND + 1;
    match params.is_producer(client) {
        true if params.transactions && number % 4 == 3 => Command::Abort { value, count: RECORDS_PER_SEND },
        true => Command::Send { value, count: RECORDS_PER_SEND },
        false => Command::Poll,
    }
}

impl LabModel for QueueModel {
    type Machine = Queue;

    const COMMANDS: &'static [CommandSchema] = COMMANDS;

    fn settings(&self) -> Vec<Setting> {
        let mut settings = vec![
            setting::BROKERS.schema(),
            setting::PARTITIONS.schema(),
            setting::TOPICS.schema(),
            setting::PRODUCERS.schema(),
            setting::CONSUMERS.schema(),
            setting::ONE_TOPIC_EACH.schema(),
            setting::SENDS.schema(),
            setting::ACKS.schema(),
            setting::MIN_ISR.schema(),
            setting::UNCLEAN.schema(),
            setting::FLUSHES.schema(),
            setting::FLUSH_US.schema(),
            setting::IDEMPOTENCE.schema(),
            setting::IN_FLIGHT.schema(),
            setting::AHEAD.schema(),
            setting::REFUSED.schema(),
            setting::TRANSACTIONS.schema(),
            setting::READ_COMMITTED.schema(),
            setting::FROM_LATEST.schema(),
            setting::OFFSET_COMMIT.schema(),
            setting::WORK_US.schema(),
            setting::HEARTBEAT_US.schema(),
            setting::SESSION_US.schema(),
            setting::LAG_US.schema(),
            setting::FETCH_US.schema(),
            setting::REQUEST_US.schema(),
            setting::DELIVERY_US.schema(),
            setting::TRANSACTION_US.schema(),
            setting::POLL_INTERVAL_US.schema(),
            setting::THINK_US.schema(),
            disabled_rules_setting(Rule::SWITCHABLE),
        ];
        settings.extend(engine_settings((1_000, 3_000), (500, 1_500)));
        // Connections deliver in order.
        with_presets(settings, &[engine::FIFO.preset(true)])
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<Queue> {
        let params = params(settings);
        let producers = params.producers;
        let clients = producers + settings.read(setting::CONSUMERS);
        let roles = [(1, CONTROLLER), (params.brokers, BROKER)];
        let machine = TypedFactory {
            params: Arc::new(params),
            workload: Some(settings.workload(
                5_000..15_000,
                setting::THINK_US,
                settings.read(setting::SENDS),
                next_command,
            )),
            parse_command,
        };
        let mut cluster = ClusterSpec::new(&roles, clients, machine);
        for node in cluster.nodes.iter_mut().filter(|node| node.id.is_client()) {
            node.role = if node.id.number() <= producers { PRODUCER } else { CONSUMER };
        }
        ClusterSpec { writeback_delay_us: settings.read(setting::FLUSH_US), ..cluster }
    }

    fn stall_reason(&self, world: World<'_>, settings: &Settings) -> Option<StallReason> {
        query::stall_reason(world, u64::from(settings.read(setting::MIN_ISR)))
    }

    fn impact_meter(&self) -> Option<Box<dyn ImpactMeter>> {
        Some(Box::new(impact::QueueImpactMeter::default()))
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::all(settings)
    }
}

fn params(settings: &Settings) -> Params {
    Params {
        without: settings.disabled_rule_mask(),
        brokers: settings.read(setting::BROKERS),
        topics: settings.read(setting::TOPICS).min(settings.read(setting::PARTITIONS)),
        partitions: settings.read(setting::PARTITIONS),
        one_topic_each: settings.read(setting::ONE_TOPIC_EACH),
        producers: settings.read(setting::PRODUCERS),
        acks: settings.read(setting::ACKS),
        min_isr: settings.read(setting::MIN_ISR),
        unclean: settings.read(setting::UNCLEAN),
        flushes: settings.read(setting::FLUSHES),
        idempotence: settings.read(setting::IDEMPOTENCE) || settings.read(setting::TRANSACTIONS),
        in_flight: settings.read(setting::IN_FLIGHT),
        prepared_requests: settings.read(setting::AHEAD),
        rejected_value: settings.read(setting::REFUSED),
        transactions: settings.read(setting::TRANSACTIONS),
        read_committed: settings.read(setting::READ_COMMITTED),
        from_latest: settings.read(setting::FROM_LATEST),
        commits: settings.read(setting::OFFSET_COMMIT),
        heartbeat_us: settings.read(setting::HEARTBEAT_US),
        session_us: settings.read(setting::SESSION_US),
        lag_us: settings.read(setting::LAG_US),
        fetch_us: settings.read(setting::FETCH_US),
        request_us: settings.read(setting::REQUEST_US),
        delivery_us: settings.read(setting::DELIVERY_US),
        transaction_us: settings.read(setting::TRANSACTION_US),
        poll_interval_us: settings.read(setting::POLL_INTERVAL_US),
        work_us: work_us(settings),
    }
}

/// Returns the time that a consumer spends on each record, in microseconds.
///
/// A simulated node's messages wait for all of its forced writes, whereas Kafka sends heartbeats from another thread.
/// If a batch's queued writes could hold them back until the session expires, the consumer keeps to its disk's pace.
fn work_us(settings: &Settings) -> u64 {
    let disk_us = settings.read(engine::DISK_US).1;
    let silence_us =
        settings.read(setting::HEARTBEAT_US) + settings.round_trip_us() + MAX_POLL_RECORDS as u64 * disk_us;
    let work_us = settings.read(setting::WORK_US);
    if silence_us < settings.read(setting::SESSION_US) { work_us } else { work_us.max(disk_us) }
}
