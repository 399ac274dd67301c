//! The RabbitMQ-style work queue variants, which run [`faultscope_protocol::queue::work_queue`].

mod diagram;
mod diagram_history;
mod properties;
pub(super) mod strings;

use std::sync::Arc;

use faultscope_core::collections::PersistentMap;
use faultscope_core::{Environment, NodeId};
use faultscope_framework::lab::appearance::NodeAppearance;
use faultscope_framework::lab::control::Control;
use faultscope_framework::lab::diagram::{Diagram, MessageStyle};
use faultscope_framework::lab::i18n::Lang;
use faultscope_framework::lab::model::{Formatters, LabModel, StateFn, TypedCluster, VariantRow};
use faultscope_framework::lab::request_liveness::StallReason;
use faultscope_framework::lab::schema::{
    Argument, ArgumentKind, CommandSchema, CommandTarget, DISABLED_RULES_KEY, MAX_DURATION_US, ParsedCommand,
    Setting, Settings, disabled_rules_setting, engine, engine_settings, preset,
};
use faultscope_framework::lab::{Assumptions, ClusterSpec, Correctness, SettingConstraint, merge_fields};
use faultscope_protocol::queue::work_queue::{
    BROKER, Command, Message, Params, QueuedMessage, Rule, Stable, WORKER, WorkQueueNode,
};
use faultscope_sim::{
    FaultKind, ParseCommandError, Property, Status, TypedFactory, TypedNode, TypedStep, TypedWorld,
};
use serde_json::{Map, Value, json};

use self::diagram_history::WorkQueueHistory;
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
    type History = WorkQueueHistory;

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
            setting::DUPLICATES_US.micros(0).within(0..=MAX_DURATION_US),
            setting::IDLE_US.micros(0).within(0..=MAX_DURATION_US),
            shared::WORK_US.micros(defaults.work_us).within(0..=MAX_DURATION_US),
            shared::FLUSH_US.micros(200_000).within(0..=MAX_DURATION_US),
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

    fn node_name(&self, _: World<'_>, node: Node<'_>, lang: Lang) -> String {
        node_name(node, lang)
    }

    fn draw(&self, world: World<'_>, history: &WorkQueueHistory, diagram: &mut Diagram<'_>) {
        diagram::draw(world, history, diagram);
    }

    fn message_style(
        &self,
        _: World<'_>,
        ends: (NodeId, NodeId),
        message: &Message,
        lang: Lang,
    ) -> MessageStyle {
        diagram::message_style(ends.1, message, lang)
    }

    fn controls(&self, world: World<'_>, _: &Settings) -> Vec<Control> {
        let broker = world.servers().next();
        let worker = world.servers().find(|node| node.role() == WORKER && node.status == Status::Up);
        let newest = broker.and_then(queued_messages).and_then(|items| items.values().next_back());
        let value = newest.map_or(0, |item| u64::from(item.value)) % MAX_VALUE + 1;
        let publisher = world.clients().next().map(|node| node.id);
        vec![
            Control::command(strings::PUBLISH_FIVE, &world, publisher, &format!("publish.{value}.5")),
            Control::crash(strings::CRASH_WORKER, &world, worker.map(|node| node.id)),
            Control::crash(strings::CRASH_BROKER, &world, broker.map(|node| node.id)),
            Control::heal(&world),
        ]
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

fn appearance(node: Node<'_>, lang: Lang) -> NodeAppearance {
    let (text, count) = match node.machine() {
        Some(WorkQueueNode::Worker(worker)) => (strings::DONE, worker.processed),
        Some(WorkQueueNode::Publisher(publisher)) => {
            (strings::UNCONFIRMED, publisher.unconfirmed.len() as u64)
        }
        Some(WorkQueueNode::Broker(broker)) => (strings::QUEUED, broker.items.len() as u64),
        None => return NodeAppearance::default(),
    };
    let remark = text.fill(lang, &[("count", &count.to_string())]);
    NodeAppearance { role: node_name(node, lang), remark, ..NodeAppearance::default() }
}

fn node_name(node: Node<'_>, lang: Lang) -> String {
    let name = match node.role() {
        _ if node.id.is_client() => strings::PUBLISHER,
        BROKER => strings::BROKER,
        _ => strings::WORKER,
    };
    name.get(lang).to_owned()
}
