//! The lab's variants: file or in-memory output, and flawed variants that each disable one rule.

use std::sync::Arc;

use faultscope_core::NodeId;
use faultscope_framework::lab::appearance::NodeAppearance;
use faultscope_framework::lab::control::{Control, ControlKind};
use faultscope_framework::lab::diagram::{Diagram, MessageStyle};
use faultscope_framework::lab::i18n::Lang;
use faultscope_framework::lab::model::{Formatters, LabModel, StateFn, TypedCluster, VariantRow};
use faultscope_framework::lab::schema::{
    CommandSchema, CommandTarget, DISABLED_RULES_KEY, ParsedCommand, Setting, Settings,
    disabled_rules_setting, engine, engine_settings,
};
use faultscope_framework::lab::{Assumptions, ClusterSpec, Correctness, SettingConstraint, Variant};
use faultscope_protocol::mapreduce::{
    Command, Lines, MASTER, MapReduce, Message, OutputDestination, Params, Rule, WORKER,
};
use faultscope_sim::{FaultKind, ParseCommandError, Property, TypedFactory};

use super::strings::{self, command, command_name, setting, variant};
use super::tasks::TaskHistory;
use super::{Node, World, diagram, node_appearance, properties, state};

pub(super) struct MapReduceModel;

/// The fault model, which omits client faults because the lab has no clients.
const ASSUMPTIONS: Assumptions = Assumptions {
    faults: &FaultKind::WITHOUT_CLIENTS,
    max_down_percent: 100,
    other: &[strings::DISKS_KEEP, strings::ONE_MASTER, strings::SAME_WORDS],
};

const SETTING_CONSTRAINTS: &[SettingConstraint] = &[
    SettingConstraint {
        description: strings::TIMING,
        holds: |settings| {
            settings.number(setting::DEAD_US)
                > settings.number(setting::HEARTBEAT_US) + settings.round_trip_us()
        },
    },
    SettingConstraint {
        description: strings::TWO_RACKS,
        holds: |settings| settings.number(engine::ZONES) > 1,
    },
    SettingConstraint {
        description: strings::TWO_REPLICAS,
        holds: |settings| settings.number(setting::REPLICAS) > 1,
    },
    SettingConstraint {
        description: strings::UNLIMITED_ATTEMPTS,
        holds: |settings| settings.number(setting::MAX_FAILURES) == 0,
    },
];

/// Counterexample: n3 crashes after its map task completes but before the output is fetched.
pub(super) const LOST_MAP_OUTPUT: &str =
    "mapreduce:keep-dead-maps;r1;s1;jobs=1;latency_us=5000-5000;@255000crash.n3;@1500000restart.n3";

/// Counterexample: n5 reduces slowly, and its backup appends the same counts to the same file.
pub(super) const TWO_WRITERS: &str =
    "mapreduce:no-atomic-rename;r1;s1;jobs=1;latency_us=5000-5000;@290000processor.n5.100000-100000";

/// Counterexample: the initial placement is already a violation.
pub(super) const ONE_RACK: &str = "mapreduce:one-rack;r1;s1";

/// Counterexample: the counts are wrong without any fault.
pub(super) const LINES_NOT_WORDS: &str = "mapreduce:lines-not-words;r1;s1";

const CLAIMS: &[&str] = &["sequential", "counted-once", "text-kept", "racks", "copies", "finishes"];

pub(super) static MAPREDUCE: VariantRow<MapReduceModel> = VariantRow {
    info: &variant::MAPREDUCE.correct(ASSUMPTIONS, CLAIMS),
    preset: &[(engine::ZONES.key, "2")],
    model: MapReduceModel,
};

pub(super) static LINEAGE: VariantRow<MapReduceModel> = VariantRow {
    info: &variant::LINEAGE.correct(ASSUMPTIONS, CLAIMS),
    preset: &[(engine::ZONES.key, "2"), (setting::OUTPUT.key, setting::Output::Memory.id())],
    model: MapReduceModel,
};

/// All variants. The first is the default.
pub(super) static ALL: &[&dyn Variant] = &[
    &MAPREDUCE,
    &LINEAGE,
    &VariantRow {
        info: &variant::KEEP_DEAD_MAPS.naive(LOST_MAP_OUTPUT, ASSUMPTIONS, &["finishes"]),
        preset: &[(engine::ZONES.key, "2"), (DISABLED_RULES_KEY, "map-again")],
        model: MapReduceModel,
    },
    &VariantRow {
        info: &variant::NO_ATOMIC_RENAME.naive(TWO_WRITERS, ASSUMPTIONS, &["sequential", "counted-once"]),
        preset: &[(engine::ZONES.key, "2"), (DISABLED_RULES_KEY, "atomic-rename")],
        model: MapReduceModel,
    },
    &VariantRow {
        info: &variant::ONE_RACK.naive(ONE_RACK, ASSUMPTIONS, &["racks"]),
        preset: &[(engine::ZONES.key, "2"), (DISABLED_RULES_KEY, "two-racks")],
        model: MapReduceModel,
    },
    &VariantRow {
        info: &variant::LINES_NOT_WORDS.naive(LINES_NOT_WORDS, ASSUMPTIONS, &["sequential", "counted-once"]),
        preset: &[(engine::ZONES.key, "2"), (DISABLED_RULES_KEY, "flat-map")],
        model: MapReduceModel,
    },
];

const COMMANDS: &[CommandSchema] = &[command::COUNT.targeting(CommandTarget::Role(MASTER), &[])];

fn parse_command(args: &[&str]) -> Result<Command, ParseCommandError> {
    ParsedCommand::parse(COMMANDS, args).map(|_| Command::Count)
}

/// The default input, from a 1908 song by Terry Sullivan.
const DEFAULT_TEXT: &str =
    "she sells sea shells\nby the sea shore\nthe shells she sells\nare sea shells for sure";
/// The word limit for a text embedded in a URL.
const MAX_WORDS: u64 = 200;

impl LabModel for MapReduceModel {
    type Machine = MapReduce;
    type History = TaskHistory;

    const FORMATTERS: Formatters<MapReduce> =
        Formatters::new(strings::message, strings::note, command, strings::reply);
    const STATE: StateFn<MapReduce> = state::state;
    const COMMANDS: &'static [CommandSchema] = COMMANDS;

    fn settings(&self) -> Vec<Setting> {
        let defaults = Params::default();
        let mut settings = vec![
            setting::TEXT.free_text(MAX_WORDS, DEFAULT_TEXT),
            setting::BLOCKS.number(1..=8, 4),
            setting::WORKERS.number(2..=8, 6),
            setting::REPLICAS.number(1..=5, 3).at_most(setting::WORKERS),
            setting::REDUCERS.number(1..=4, 3),
            setting::OUTPUT.choice(),
            setting::MAX_FAILURES.number(0..=10, 0),
            setting::JOBS.number(0..=1_000_000, 1_000_000),
            setting::PAUSE_US.micros(defaults.pause_us),
            setting::MAP_US.micros(defaults.map_us),
            setting::REDUCE_US.micros(defaults.reduce_us),
            setting::HEARTBEAT_US.micros(defaults.heartbeat_us),
            setting::DEAD_US.micros(defaults.dead_us),
            setting::BACKUP_US.micros(defaults.backup_us),
            setting::RETRY_US.micros(defaults.retry_us),
            disabled_rules_setting(Rule::SWITCHABLE),
        ];
        settings.extend(engine_settings((2_000, 5_000), (1_000, 2_000)));
        settings
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<MapReduce> {
        let params = params(settings);
        let roles = [(1, MASTER), (params.workers, WORKER)];
        let machine = TypedFactory { params: Arc::new(params), workload: None, parse_command };
        ClusterSpec::new(&roles, 0, machine)
    }

    /// Allows time to detect dead workers and, in the worst case, rerun every task on one worker.
    fn settle_time_us(&self, settings: &Settings) -> u64 {
        let params = params(settings);
        let lines: usize = params.text.iter().map(|lines| lines.len() + 1).sum();
        let waits_us = params.dead_us + params.pause_us + params.backup_us + params.retry_us;
        let tasks_us = lines as u64 * params.map_us + u64::from(params.reducers) * 3 * params.reduce_us;
        (waits_us.saturating_mul(4) + tasks_us.saturating_mul(2))
            .max(faultscope_framework::lab::MIN_SETTLE_TIME_US)
    }

    fn setting_constraints(&self, correctness: Correctness) -> &'static [SettingConstraint] {
        match correctness {
            Correctness::Correct => SETTING_CONSTRAINTS,
            Correctness::Naive { .. } => &[],
        }
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::all(self.settle_time_us(settings))
    }

    fn appearance(&self, _: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
        node_appearance::appearance(node, lang)
    }

    fn node_name(&self, _: World<'_>, node: Node<'_>, lang: Lang) -> String {
        if node.id == state::MASTER { strings::MASTER.get(lang) } else { "" }.to_owned()
    }

    fn draw(&self, world: World<'_>, history: &TaskHistory, diagram: &mut Diagram<'_>) {
        diagram::draw(world, history, diagram);
    }

    fn message_style(&self, _: World<'_>, _: (NodeId, NodeId), message: &Message, _: Lang) -> MessageStyle {
        diagram::message_style(message)
    }

    fn controls(&self, world: World<'_>, _: &Settings) -> Vec<Control> {
        // Crash the worker with the most task outputs and running tasks, so that the most work is lost.
        let work_held = |node: Node<'_>| {
            let worker = state::as_worker(node)?;
            Some((worker.maps.len() + worker.reduced.len() + state::running_tasks(worker).count(), node.id))
        };
        let victim = world.servers().filter_map(work_held).max().map(|(_, id)| id);
        vec![
            Control::command(command::COUNT.title, &world, Some(state::MASTER), command_name::COUNT),
            Control::crash(strings::CRASH_WORKER, &world, victim),
            Control::heal(&world),
            Control { label: setting::TEXT.title, kind: ControlKind::TextField(setting::TEXT.key) },
        ]
    }

    fn timeline_epoch(&self, world: World<'_>) -> u64 {
        state::master(world).map_or(0, |master| u64::from(master.jobs_started))
    }

    fn epoch_label(&self, epoch: u64) -> String {
        node_appearance::job_label(epoch)
    }
}

fn params(settings: &Settings) -> Params {
    Params {
        without: settings.disabled_rule_mask(),
        text: split_into_blocks(settings.free_text(setting::TEXT), settings.number(setting::BLOCKS) as u16),
        workers: settings.number(setting::WORKERS) as u16,
        racks: settings.number(engine::ZONES) as u16,
        replicas: settings.number(setting::REPLICAS) as u16,
        reducers: settings.number(setting::REDUCERS) as u16,
        output: if settings.choice(setting::OUTPUT) == setting::Output::Memory {
            OutputDestination::Memory
        } else {
            OutputDestination::Files
        },
        max_failures: settings.number(setting::MAX_FAILURES) as u16,
        jobs: settings.number(setting::JOBS) as u32,
        pause_us: settings.number(setting::PAUSE_US),
        map_us: settings.number(setting::MAP_US),
        reduce_us: settings.number(setting::REDUCE_US),
        heartbeat_us: settings.number(setting::HEARTBEAT_US),
        dead_us: settings.number(setting::DEAD_US),
        backup_us: settings.number(setting::BACKUP_US),
        retry_us: settings.number(setting::RETRY_US),
    }
}

/// Splits `text` into `count` blocks with nearly equal word counts. A line may span blocks.
fn split_into_blocks(text: &str, count: u16) -> Arc<[Lines]> {
    let (count, total) = (usize::from(count.max(1)), text.split_whitespace().count());
    let mut blocks = vec![Vec::new(); count];
    let mut index = 0;
    for line in text.lines() {
        let words: Vec<&str> = line.split_whitespace().collect();
        let mut rest = &words[..];
        while !rest.is_empty() {
            // Find the block that contains this word, and its remaining capacity.
            let block = (0..count).rfind(|block| block * total / count <= index).unwrap_or(0);
            let taken = ((block + 1) * total / count - index).min(rest.len());
            blocks[block].push(Arc::from(rest[..taken].join(" ")));
            index += taken;
            rest = &rest[taken..];
        }
    }
    blocks.into_iter().map(Lines::from).collect()
}
