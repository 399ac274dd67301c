//! The variants without a log: a work queue after RabbitMQ, by a machine of its own, [`faultscope_protocol::queue::jobs`].

mod properties;
mod words;

use std::sync::Arc;

use faultscope_protocol::ordered::SharedMap;
use faultscope_protocol::queue::jobs::{BROKER, Command, Item, Rule, Setup, Stable, WORKER, Work};
use faultscope_protocol::{Door, NodeId};
use faultscope_sim::{BadCommand, FaultKind, Node, Property, Status, TypedFactory, World};
use serde_json::{Map, Value, json};

use self::words::{argument, command, setting, variant};
use super::words::{DISKS_KEEP, setting as shared};
use crate::answered::Cause;
use crate::lab::{About, Assumptions, Blueprint, SettingRule, Variant, fields};
use crate::look::{Arrangement, Cell, Edge, Look, Tone};
use crate::schema::{
    Argument, ArgumentKind, CommandSchema, Given, Setting, Settings, Taker, engine_settings, preset, without,
};
use crate::words::Lang;

/// A variant of the work queue.
pub(super) struct WorkQueue {
    about: &'static About,
    /// Its settings, where they differ from the others'.
    preset: &'static str,
    assumes_of_settings: &'static [SettingRule],
}

const ASSUMES: Assumptions =
    Assumptions { faults: &FaultKind::CRASH_RECOVERY, most_down_percent: 100, words: &[DISKS_KEEP] };

/// n2 dies with three messages in its hands.
const FORGOTTEN: &str = "queue:auto-ack;r1;s1;publishes=0;workers=1;latency_us=2000-2000;\
    @50000do.c1.publish.1.3;@60000crash.n2;@200000restart.n2";

/// The broker dies before it has written anything.
const UNWRITTEN: &str = "queue:persistent-only;r1;s1;publishes=0;latency_us=2000-2000;\
    @50000do.c1.publish.1.3;@60000crash.n1;@100000restart.n1";

const KEPT: &str = "confirmed-kept";
const DONE: &str = "work-done";

pub(super) static WORK_QUEUE: WorkQueue = WorkQueue {
    about: &variant::WORK_QUEUE.right(ASSUMES, &[KEPT, DONE]),
    preset: "",
    assumes_of_settings: &[SettingRule {
        words: words::NEVER_DROPPED,
        holds: |settings| settings.number("delivery_limit") == 0,
    }],
};
pub(super) static AUTO_ACK: WorkQueue = WorkQueue {
    about: &variant::AUTO_ACK.naive(FORGOTTEN, ASSUMES, &[DONE]),
    preset: "without=acknowledge",
    assumes_of_settings: &[],
};
pub(super) static CONFIRMS: WorkQueue = WorkQueue {
    about: &variant::CONFIRMS.right(ASSUMES, &[KEPT]),
    preset: "workers=1;publishers=2;work_us=200000",
    // It does not claim that all work gets done.
    assumes_of_settings: &[],
};
pub(super) static PERSISTENT_ONLY: WorkQueue = WorkQueue {
    about: &variant::PERSISTENT_ONLY.naive(UNWRITTEN, ASSUMES, &[KEPT]),
    preset: "workers=1;publishers=2;work_us=200000;without=confirm;flush_us=1000000",
    assumes_of_settings: &[],
};

const VALUE_MAX: u64 = 999_999;
const COUNT_MAX: u64 = 50;

const ARGUMENTS: &[Argument] = &[
    argument::VALUE.of(ArgumentKind::Number { min: 1, max: VALUE_MAX, default: 1 }),
    argument::COUNT.of(ArgumentKind::Number { min: 1, max: COUNT_MAX, default: 1 }),
];
static COMMANDS: &[CommandSchema] = &[command::PUBLISH.taken_by(Taker::Client, ARGUMENTS)];

fn read_command(words: &[&str]) -> Result<Command, BadCommand> {
    let given = Given::read(COMMANDS, words)?;
    Ok(Command::Publish { value: given.number(0) as u32, count: given.number(1) as u32 })
}

fn next_command(_: &Setup, _: NodeId, number: u64, _: &mut dyn Door) -> Command {
    Command::Publish { value: (number % (VALUE_MAX / 2)) as u32 * 2 + 1, count: 2 }
}

/// What the broker has, in memory or on its disk.
fn items(node: &Node) -> Option<&SharedMap<u64, Item>> {
    match (node.machine::<Work>(), node.durable::<Stable>()) {
        (Some(Work::Broker(broker)), _) => Some(&broker.items),
        (None, Some(Stable::Broker(items, _))) => Some(items),
        _ => None,
    }
}

impl Variant for WorkQueue {
    fn about(&self) -> &'static About {
        self.about
    }

    fn settings(&self) -> Vec<Setting> {
        let defaults = Setup::default();
        let mut settings = vec![
            setting::PUBLISHERS.number(0..=3, 1),
            setting::WORKERS.number(0..=5, 3),
            setting::PUBLISHES.number(0..=1_000_000, 1_000_000),
            setting::PREFETCH.number(1..=20, u64::from(defaults.prefetch)),
            setting::DELIVERY_LIMIT.number(0..=20, 0),
            setting::POISON.number(0..=VALUE_MAX, 0),
            setting::DUPLICATES_US.micros(0).within(0..=600_000_000),
            setting::IDLE_US.micros(0).within(0..=60_000_000),
            shared::WORK_US.micros(defaults.work_us).within(0..=10_000_000),
            shared::FLUSH_US.micros(200_000).within(0..=60_000_000),
            shared::HEARTBEAT_US.micros(defaults.heartbeat_us),
            shared::SESSION_US.micros(defaults.session_us),
            shared::REQUEST_US.micros(defaults.request_us),
            shared::THINK_US.range((30_000, 50_000)),
            without(Rule::DEMANDS),
        ];
        settings.extend(engine_settings((1_000, 3_000), (500, 1_500)));
        preset(preset(settings, "fifo=kept"), self.preset)
    }

    fn commands(&self) -> &'static [CommandSchema] {
        COMMANDS
    }

    fn blueprint(&self, settings: &Settings) -> Blueprint {
        let setup = Setup {
            without: settings.without(),
            prefetch: settings.number("prefetch") as u16,
            delivery_limit: settings.number("delivery_limit") as u32,
            poison: settings.number("poison") as u32,
            duplicates_us: settings.number("duplicates_us"),
            idle_us: settings.number("idle_us"),
            work_us: settings.number("work_us"),
            heartbeat_us: settings.number("heartbeat_us"),
            session_us: settings.number("session_us"),
            request_us: settings.number("request_us"),
        };
        let machine = TypedFactory::<Work> {
            setup: Arc::new(setup),
            load: Some(settings.load(5_000..15_000, settings.number("publishes"), next_command)),
            command: read_command,
        };
        let roles = [(1, BROKER), (settings.number("workers") as u16, WORKER)];
        let clients = settings.number("publishers") as u16;
        Blueprint { lazy_us: settings.number("flush_us"), ..Blueprint::of(&roles, clients, machine) }
    }

    fn assumes_of_settings(&self) -> &'static [SettingRule] {
        self.assumes_of_settings
    }

    fn unanswered(&self, world: &World, _: &Settings) -> Option<Cause> {
        let is_up = world.servers().next()?.status == Status::Up;
        (!is_up).then(|| Cause::new(words::BROKER_DOWN, &[]))
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::all(settings)
    }

    fn state(&self, node: &Node) -> Map<String, Value> {
        let value = match node.machine::<Work>() {
            Some(Work::Worker(worker)) => json!({
                "role": "worker",
                "held": worker.held.iter().map(|it| it.2).collect::<Vec<_>>(),
                "processed": worker.processed,
                "connection": worker.connection,
            }),
            Some(Work::Publisher(publisher)) => json!({
                "role": "publisher",
                "unconfirmed": publisher.unconfirmed.iter().map(|it| it.1).collect::<Vec<_>>(),
            }),
            broker => json!({
                "role": "broker",
                "queue": items(node).map(|items| items.values().map(|item| item.value).collect::<Vec<_>>()),
                "dropped": if let Some(Work::Broker(broker)) = broker { broker.dropped } else { 0 },
            }),
        };
        fields([value])
    }

    crate::lab::say_by_words!();

    fn arrangement(&self, world: &World) -> Arrangement {
        Arrangement::Star(world.servers().next().map_or(NodeId::server(1), |node| node.id))
    }

    fn look(&self, _: &World, node: &Node, lang: Lang) -> Look {
        look(node, lang)
    }

    fn links(&self, world: &World) -> Vec<(NodeId, NodeId)> {
        let ids: Vec<NodeId> = world.servers().map(|node| node.id).collect();
        ids.iter().skip(1).map(|worker| (ids[0], *worker)).collect()
    }

    fn era(&self, _: &World) -> u64 {
        0
    }

    fn era_words(&self, _: u64) -> String {
        String::new()
    }
}

/// At the most so many cells: the first ones and the last, and a gap where some are left out.
fn ends(mut all: impl DoubleEndedIterator<Item = Cell>, most: usize) -> Vec<Cell> {
    let mut cells: Vec<Cell> = all.by_ref().take(most - 1).collect();
    let Some(last) = all.next_back() else { return cells };
    if all.next().is_some() {
        cells.pop();
        cells.push(Cell { words: "…".to_owned(), ..last.clone() });
    }
    cells.push(last);
    cells
}

/// The broker shows what it keeps, dashed while a worker has it; a worker what it has in hand.
fn look(node: &Node, lang: Lang) -> Look {
    let cell = |value: u32, is_tentative| Cell { words: value.to_string(), epoch: 0, is_tentative };
    let say = |text: crate::words::Text, count: u64| match count {
        0 => String::new(),
        count => text.fill(lang, &[("count", &count.to_string())]),
    };
    match node.machine::<Work>() {
        Some(Work::Worker(worker)) => Look {
            role: words::WORKER.get(lang).to_owned(),
            remark: say(words::IN_HAND, worker.held.len() as u64),
            cells: ends(worker.held.iter().map(|it| cell(it.2, false)), 3),
            arc: Some("work"),
            ..Look::default()
        },
        Some(Work::Publisher(publisher)) => Look {
            role: words::PUBLISHER.get(lang).to_owned(),
            cells: publisher.unconfirmed.iter().take(2).map(|it| cell(it.1, true)).collect(),
            ..Look::default()
        },
        broker => {
            let Some(items) = items(node) else { return Look::default() };
            let (mut is_out, mut dropped) = (SharedMap::new(), 0);
            if let Some(Work::Broker(broker)) = broker {
                let places = broker.channels.values().flat_map(|channel| channel.unacked.iter());
                is_out.extend(places.map(|place| (*place, ())));
                dropped = broker.dropped;
            }
            Look {
                role: words::BROKER.get(lang).to_owned(),
                edge: Edge::Thick,
                remark: if dropped > 0 {
                    say(words::DROPPED, dropped)
                } else {
                    say(words::QUEUED, items.len() as u64)
                },
                tone: if dropped > 0 { Tone::Danger } else { Tone::Calm },
                cells: ends(
                    items.iter().map(|(place, item)| cell(item.value, is_out.contains_key(place))),
                    5,
                ),
                ..Look::default()
            }
        }
    }
}
