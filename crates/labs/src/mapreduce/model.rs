//! The model: settings, cluster, commands and workload.

use std::sync::Arc;

use faultscope_framework::lab::ClusterSpec;
use faultscope_framework::lab::model::{LabAssumptions, LabModel, TypedCluster};
use faultscope_framework::lab::schema::{
    CommandSchema, CommandTarget, ParsedCommand, Setting, Settings, disabled_rules_setting, engine,
    engine_settings,
};
use faultscope_protocol::mapreduce::{
    Command, Lines, MASTER, MapReduce, OutputDestination, Params, Rule, WORKER,
};
use faultscope_sim::{ParseCommandError, Property, TypedFactory};

use super::properties;
use super::strings::{command, setting};

pub(super) struct MapReduceModel;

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

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::all(self.settle_time_us(settings))
    }
}

pub(super) fn params(settings: &Settings) -> Params {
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
