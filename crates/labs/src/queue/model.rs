//! The model: settings, cluster, commands and workload.

use std::sync::Arc;

use faultscope_core::{Environment, NodeId};
use faultscope_framework::lab::impact::ImpactMeter;
use faultscope_framework::lab::model::{LabModel, TypedCluster};
use faultscope_framework::lab::request_liveness::StallReason;
use faultscope_framework::lab::schema::{
    Argument, ArgumentKind, CommandSchema, CommandTarget, MAX_DURATION_US, ParsedCommand, Setting, Settings,
    disabled_rules_setting, engine, engine_settings, preset,
};
use faultscope_framework::lab::{ClusterSpec, SettingConstraint};
use faultscope_protocol::queue::{
    Acks, BROKER, CONSUMER, CONTROLLER, Command, CommitMode, PRODUCER, Params, Queue, Rule, TOPICS,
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
        let defaults = Params::default();
        let mut settings = vec![
            setting::BROKERS.number(1..=5, 3),
            setting::PARTITIONS.number(1..=4, 1),
            setting::TOPICS.number(1..=TOPICS.len() as u64, 1).at_most(setting::PARTITIONS),
            setting::PRODUCERS.number(0..=3, 1),
            setting::CONSUMERS.number(0..=4, 1),
            setting::SUBSCRIPTION.choice(),
            setting::SENDS.number(0..=1_000_000, 1_000_000),
            setting::ACKS.choice(),
            setting::MIN_ISR.number(1..=5, 2).at_most(setting::BROKERS),
            setting::UNCLEAN.choice(),
            setting::FLUSH.choice(),
            setting::FLUSH_US.micros(10_000).within(0..=MAX_DURATION_US),
            setting::IDEMPOTENCE.choice(),
            setting::IN_FLIGHT.number(1..=5, u64::from(defaults.in_flight)),
            setting::AHEAD.number(0..=5, u64::from(defaults.prepared_requests)),
            setting::REFUSED.number(0..=MAX_VALUE, 0),
            setting::TRANSACTIONS.choice(),
            setting::ISOLATION.choice(),
            setting::OFFSET_RESET.choice(),
            setting::OFFSET_COMMIT.choice(),
            setting::WORK_US.micros(defaults.work_us).within(0..=MAX_DURATION_US),
            setting::HEARTBEAT_US.micros(defaults.heartbeat_us),
            setting::SESSION_US.micros(defaults.session_us),
            setting::LAG_US.micros(defaults.lag_us),
            setting::FETCH_US.micros(defaults.fetch_us),
            setting::REQUEST_US.micros(defaults.request_us),
            setting::DELIVERY_US.micros(defaults.delivery_us),
            setting::TRANSACTION_US.micros(defaults.transaction_us),
            setting::POLL_INTERVAL_US.micros(defaults.poll_interval_us),
            setting::THINK_US.range((30_000, 50_000)),
            disabled_rules_setting(Rule::SWITCHABLE),
        ];
        settings.extend(engine_settings((1_000, 3_000), (500, 1_500)));
        // Connections deliver in order.
        preset(settings, &[(engine::FIFO.key, engine::Fifo::Kept.id())])
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<Queue> {
        let params = params(settings);
        let producers = params.producers;
        let clients = producers + settings.number(setting::CONSUMERS) as u16;
        let roles = [(1, CONTROLLER), (params.brokers, BROKER)];
        let machine = TypedFactory {
            params: Arc::new(params),
            workload: Some(settings.workload(
                5_000..15_000,
                setting::THINK_US,
                settings.number(setting::SENDS),
                next_command,
            )),
            parse_command,
        };
        let mut cluster = ClusterSpec::new(&roles, clients, machine);
        for node in cluster.nodes.iter_mut().filter(|node| node.id.is_client()) {
            node.role = if node.id.number() <= producers { PRODUCER } else { CONSUMER };
        }
        ClusterSpec { writeback_delay_us: settings.number(setting::FLUSH_US), ..cluster }
    }

    fn stall_reason(&self, world: World<'_>, settings: &Settings) -> Option<StallReason> {
        query::stall_reason(world, settings.number(setting::MIN_ISR))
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
        brokers: settings.number(setting::BROKERS) as u16,
        topics: settings.number(setting::TOPICS).min(settings.number(setting::PARTITIONS)) as u8,
        partitions: settings.number(setting::PARTITIONS) as u8,
        one_topic_each: settings.choice(setting::SUBSCRIPTION) == setting::Subscription::One,
        producers: settings.number(setting::PRODUCERS) as u16,
        acks: match settings.choice(setting::ACKS) {
            setting::Acks::Value1 => Acks::One,
            setting::Acks::Value0 => Acks::Zero,
            _ => Acks::All,
        },
        min_isr: settings.number(setting::MIN_ISR) as u8,
        unclean: settings.choice(setting::UNCLEAN) == setting::Unclean::True,
        flushes: settings.choice(setting::FLUSH) == setting::Flush::Each,
        idempotence: settings.choice(setting::IDEMPOTENCE) == setting::Idempotence::True
            || settings.choice(setting::TRANSACTIONS) == setting::Transactions::On,
        in_flight: settings.number(setting::IN_FLIGHT) as u8,
        prepared_requests: settings.number(setting::AHEAD) as u8,
        rejected_value: settings.number(setting::REFUSED) as u32,
        transactions: settings.choice(setting::TRANSACTIONS) == setting::Transactions::On,
        read_committed: settings.choice(setting::ISOLATION) == setting::Isolation::ReadCommitted,
        from_latest: settings.choice(setting::OFFSET_RESET) == setting::OffsetReset::Latest,
        commits: match settings.choice(setting::OFFSET_COMMIT) {
            setting::OffsetCommit::Before => CommitMode::Before,
            setting::OffsetCommit::Together => CommitMode::Together,
            _ => CommitMode::After,
        },
        heartbeat_us: settings.number(setting::HEARTBEAT_US),
        session_us: settings.number(setting::SESSION_US),
        lag_us: settings.number(setting::LAG_US),
        fetch_us: settings.number(setting::FETCH_US),
        request_us: settings.number(setting::REQUEST_US),
        delivery_us: settings.number(setting::DELIVERY_US),
        transaction_us: settings.number(setting::TRANSACTION_US),
        poll_interval_us: settings.number(setting::POLL_INTERVAL_US),
        work_us: settings.number(setting::WORK_US),
    }
}
