//! The RabbitMQ-style work queue variants, which run [`faultscope_protocol::queue::jobs`].

mod properties;
pub(super) mod strings;

use std::sync::Arc;

use faultscope_core::collections::PersistentMap;
use faultscope_core::{Environment, NodeId};
use faultscope_framework::lab::appearance::{Cell, Edge, NodeAppearance, Severity};
use faultscope_framework::lab::i18n::Lang;
use faultscope_framework::lab::model::{Formatters, LabModel, StateFn, TypedCluster, VariantRow};
use faultscope_framework::lab::request_liveness::StallReason;
use faultscope_framework::lab::schema::{
    Argument, ArgumentKind, CommandSchema, CommandTarget, DISABLED_RULES_KEY, ParsedCommand, Setting,
    Settings, disabled_rules_setting, engine, engine_settings, preset,
};
use faultscope_framework::lab::{Assumptions, ClusterSpec, Correctness, SettingConstraint, merge_fields};
use faultscope_protocol::queue::jobs::{
    BROKER, Command, Params, QueuedMessage, Rule, Stable, WORKER, WorkQueueNode,
};
use faultscope_sim::{
    FaultKind, ParseCommandError, Property, Status, TypedFactory, TypedNode, TypedStep, TypedWorld,
};
use serde_json::{Map, Value, json};

use self::strings::{argument, command, setting, variant};
use super::strings::{DISKS_KEEP, setting as shared};

pub(super) type World<'a> = TypedWorld<'a, WorkQueueNode>;
pub(super) type Node<'a> = TypedNode<'a, WorkQueueNode>;
pub(super) type Step<'a> = TypedStep<'a, WorkQueueNode>;

pub(super) struct WorkQueueModel {
    setting_constraints: &'static [SettingConstraint],
}

const ASSUMPTIONS: Assumptions =
    Assumptions { faults: &FaultKind::CRASH_RECOVERY, max_down_percent: 100, other: &[DISKS_KEEP] };

/// Counterexample: n2 crashes while holding three auto-acknowledged messages.
const LOST_AFTER_AUTO_ACK: &str = "queue:auto-ack;r1;s1;publishes=0;workers=1;latency_us=2000-2000;\
    @50000do.c1.publish.1.3;@60000crash.n2;@200000restart.n2";

/// Counterexample: the broker crashes before writing anything.
const LOST_BEFORE_FLUSH: &str = "queue:persistent-only;r1;s1;publishes=0;latency_us=2000-2000;\
    @50000do.c1.publish.1.3;@60000crash.n1;@100000restart.n1";

const CONFIRMED_KEPT: &str = "confirmed-kept";
const WORK_DONE: &str = "work-done";

pub(super) static WORK_QUEUE: VariantRow<WorkQueueModel> = VariantRow {
    info: &variant::WORK_QUEUE.correct(ASSUMPTIONS, &[CONFIRMED_KEPT, WORK_DONE]),
    preset: &[],
    model: WorkQueueModel {
        setting_constraints: &[SettingConstraint {
            description: strings::NEVER_DROPPED,
            holds: |settings| settings.number(setting::DELIVERY_LIMIT) == 0,
        }],
    },
};
pub(super) static AUTO_ACK: VariantRow<WorkQueueModel> = VariantRow {
    info: &variant::AUTO_ACK.naive(LOST_AFTER_AUTO_ACK, ASSUMPTIONS, &[WORK_DONE]),
    preset: &[(DISABLED_RULES_KEY, "acknowledge")],
    model: WorkQueueModel { setting_constraints: &[] },
};
pub(super) static CONFIRMS: VariantRow<WorkQueueModel> = VariantRow {
    info: &variant::CONFIRMS.correct(ASSUMPTIONS, &[CONFIRMED_KEPT]),
    preset: &[(setting::WORKERS.key, "1"), (setting::PUBLISHERS.key, "2"), (shared::WORK_US.key, "200000")],
    model: WorkQueueModel {
        // A delivery limit is allowed, since this variant does not claim `work-done`.
        setting_constraints: &[],
    },
};
pub(super) static PERSISTENT_ONLY: VariantRow<WorkQueueModel> = VariantRow {
    info: &variant::PERSISTENT_ONLY.naive(LOST_BEFORE_FLUSH, ASSUMPTIONS, &[CONFIRMED_KEPT]),
    preset: &[
        (setting::WORKERS.key, "1"),
        (setting::PUBLISHERS.key, "2"),
        (shared::WORK_US.key, "200000"),
        (DISABLED_RULES_KEY, "confirm"),
        (shared::FLUSH_US.key, "1000000"),
    ],
    model: WorkQueueModel { setting_constraints: &[] },
};

const MAX_VALUE: u64 = 999_999;
const MAX_COUNT: u64 = 50;

const ARGUMENTS: &[Argument] = &[
    argument::VALUE.argument(ArgumentKind::Number { min: 1, max: MAX_VALUE, default: 1 }),
    argument::COUNT.argument(ArgumentKind::Number { min: 1, max: MAX_COUNT, default: 1 }),
];
const COMMANDS: &[CommandSchema] = &[command::PUBLISH.targeting(CommandTarget::Client, ARGUMENTS)];

fn parse_command(args: &[&str]) -> Result<Command, ParseCommandError> {
    let parsed = ParsedCommand::parse(COMMANDS, args)?;
    Ok(Command::Publish { value: parsed.number(0) as u32, count: parsed.number(1) as u32 })
}

fn next_command(_: &Params, _: NodeId, number: u64, _: &mut dyn Environment) -> Command {
    Command::Publish { value: (number % (MAX_VALUE / 2)) as u32 * 2 + 1, count: 2 }
}

/// Returns the broker's queue, from disk if the broker is down.
fn queued_messages(node: Node<'_>) -> Option<&PersistentMap<u64, QueuedMessage>> {
    match (node.machine(), node.durable()) {
        (Some(WorkQueueNode::Broker(broker)), _) => Some(&broker.items),
        (None, Some(Stable::Broker(items, _))) => Some(items),
        _ => None,
    }
}

impl LabModel for WorkQueueModel {
    type Machine = WorkQueueNode;
    type History = ();

    const FORMATTERS: Formatters<WorkQueueNode> =
        Formatters::new(strings::message, strings::note, command, strings::reply);
    const STATE: StateFn<WorkQueueNode> = state;
    const COMMANDS: &'static [CommandSchema] = COMMANDS;

    fn settings(&self) -> Vec<Setting> {
        let defaults = Params::default();
        let mut settings = vec![
            setting::PUBLISHERS.number(0..=3, 1),
            setting::WORKERS.number(0..=5, 3),
            setting::PUBLISHES.number(0..=1_000_000, 1_000_000),
            setting::PREFETCH.number(1..=20, u64::from(defaults.prefetch)),
            setting::DELIVERY_LIMIT.number(0..=20, 0),
            setting::POISON.number(0..=MAX_VALUE, 0),
            setting::DUPLICATES_US.micros(0).within(0..=600_000_000),
            setting::IDLE_US.micros(0).within(0..=60_000_000),
            shared::WORK_US.micros(defaults.work_us).within(0..=10_000_000),
            shared::FLUSH_US.micros(200_000).within(0..=60_000_000),
            shared::HEARTBEAT_US.micros(defaults.heartbeat_us),
            shared::SESSION_US.micros(defaults.session_us),
            shared::REQUEST_US.micros(defaults.request_us),
            shared::THINK_US.range((30_000, 50_000)),
            disabled_rules_setting(Rule::SWITCHABLE),
        ];
        settings.extend(engine_settings((1_000, 3_000), (500, 1_500)));
        preset(settings, &[(engine::FIFO.key, engine::Fifo::Kept.id())])
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<WorkQueueNode> {
        let params = Params {
            without: settings.disabled_rule_mask(),
            prefetch: settings.number(setting::PREFETCH) as u16,
            delivery_limit: settings.number(setting::DELIVERY_LIMIT) as u32,
            poison: settings.number(setting::POISON) as u32,
            duplicates_us: settings.number(setting::DUPLICATES_US),
            idle_us: settings.number(setting::IDLE_US),
            work_us: settings.number(shared::WORK_US),
            heartbeat_us: settings.number(shared::HEARTBEAT_US),
            session_us: settings.number(shared::SESSION_US),
            request_us: settings.number(shared::REQUEST_US),
        };
        let machine = TypedFactory {
            params: Arc::new(params),
            workload: Some(settings.workload(
                5_000..15_000,
                shared::THINK_US,
                settings.number(setting::PUBLISHES),
                next_command,
            )),
            parse_command,
        };
        let roles = [(1, BROKER), (settings.number(setting::WORKERS) as u16, WORKER)];
        let clients = settings.number(setting::PUBLISHERS) as u16;
        ClusterSpec {
            writeback_delay_us: settings.number(shared::FLUSH_US),
            ..ClusterSpec::new(&roles, clients, machine)
        }
    }

    fn setting_constraints(&self, _: Correctness) -> &'static [SettingConstraint] {
        self.setting_constraints
    }

    fn stall_reason(&self, world: World<'_>, _: &Settings) -> Option<StallReason> {
        let is_up = world.servers().next()?.status == Status::Up;
        (!is_up).then(|| StallReason::new(strings::BROKER_DOWN, &[]))
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::all(settings)
    }

    fn appearance(&self, _: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
        appearance(node, lang)
    }

}

fn state(node: Node<'_>) -> Map<String, Value> {
    let value = match node.machine() {
        Some(WorkQueueNode::Worker(worker)) => json!({
            "role": "worker",
            "held": worker.held.iter().map(|it| it.2).collect::<Vec<_>>(),
            "processed": worker.processed,
            "connection": worker.connection,
        }),
        Some(WorkQueueNode::Publisher(publisher)) => json!({
            "role": "publisher",
            "unconfirmed": publisher.unconfirmed.iter().map(|it| it.1).collect::<Vec<_>>(),
        }),
        broker => json!({
            "role": "broker",
            "queue": queued_messages(node).map(|items| items.values().map(|item| item.value).collect::<Vec<_>>()),
            "dropped": if let Some(WorkQueueNode::Broker(broker)) = broker { broker.dropped } else { 0 },
        }),
    };
    merge_fields([value])
}

/// Returns at most `max_cells` cells: the first ones and the last, with an ellipsis for any omitted.
fn elide_middle(mut all: impl DoubleEndedIterator<Item = Cell>, max_cells: usize) -> Vec<Cell> {
    let mut cells: Vec<Cell> = all.by_ref().take(max_cells - 1).collect();
    let Some(last) = all.next_back() else { return cells };
    if all.next().is_some() {
        cells.pop();
        cells.push(Cell { label: "…".to_owned(), ..last.clone() });
    }
    cells.push(last);
    cells
}

/// Shows the broker's queue, with unacknowledged deliveries dashed, or the messages that a worker or
/// publisher holds.
fn appearance(node: Node<'_>, lang: Lang) -> NodeAppearance {
    let cell = |value: u32, is_tentative| Cell { label: value.to_string(), epoch: 0, is_tentative };
    let count_label = |text: faultscope_framework::lab::i18n::LocalizedText, count: u64| match count {
        0 => String::new(),
        count => text.fill(lang, &[("count", &count.to_string())]),
    };
    match node.machine() {
        Some(WorkQueueNode::Worker(worker)) => NodeAppearance {
            role: strings::WORKER.get(lang).to_owned(),
            remark: count_label(strings::IN_HAND, worker.held.len() as u64),
            cells: elide_middle(worker.held.iter().map(|it| cell(it.2, false)), 3),
            timer_arc: Some("work"),
            ..NodeAppearance::default()
        },
        Some(WorkQueueNode::Publisher(publisher)) => NodeAppearance {
            role: strings::PUBLISHER.get(lang).to_owned(),
            cells: publisher.unconfirmed.iter().take(2).map(|it| cell(it.1, true)).collect(),
            ..NodeAppearance::default()
        },
        broker => {
            let Some(items) = queued_messages(node) else { return NodeAppearance::default() };
            let (mut unacked, mut dropped) = (PersistentMap::new(), 0);
            if let Some(WorkQueueNode::Broker(broker)) = broker {
                let positions = broker.channels.values().flat_map(|channel| channel.unacked.iter());
                unacked.extend(positions.map(|position| (*position, ())));
                dropped = broker.dropped;
            }
            NodeAppearance {
                role: strings::BROKER.get(lang).to_owned(),
                edge: Edge::Thick,
                remark: if dropped > 0 {
                    count_label(strings::DROPPED, dropped)
                } else {
                    count_label(strings::QUEUED, items.len() as u64)
                },
                severity: if dropped > 0 { Severity::Danger } else { Severity::Normal },
                cells: elide_middle(
                    items.iter().map(|(position, item)| cell(item.value, unacked.contains_key(position))),
                    5,
                ),
                ..NodeAppearance::default()
            }
        }
    }
}
