//! The model: settings, cluster, commands and workload.

use std::sync::Arc;

use faultscope_framework::lab::ClusterSpec;
use faultscope_framework::lab::model::{LabAssumptions, LabModel, TypedCluster};
use faultscope_framework::lab::schema::{
    CommandSchema, CommandTarget, ParsedCommand, Setting, Settings, disabled_rules_setting, engine,
    engine_settings, with_presets,
};
use faultscope_protocol::mapreduce::{Command, Lines, MASTER, MapReduce, Params, Rule, WORKER};
use faultscope_sim::{ParseCommandError, Property, TypedFactory};

use super::properties;
use super::strings::{command, setting};

pub(super) struct MapReduceModel;

const COMMANDS: &[CommandSchema] = &[command::COUNT.targeting(CommandTarget::Role(MASTER), &[])];

fn parse_command(args: &[&str]) -> Result<Command, ParseCommandError> {
    ParsedCommand::parse(COMMANDS, args).map(|_| Command::Count)
}

impl LabModel for MapReduceModel {
    type Machine = MapReduce;

    const COMMANDS: &'static [CommandSchema] = COMMANDS;

    fn settings(&self) -> Vec<Setting> {
        let mut settings = vec![
            setting::TEXT.schema(),
            setting::BLOCKS.schema(),
            setting::WORKERS.schema(),
            setting::REPLICAS.schema(),
            setting::REDUCERS.schema(),
            setting::OUTPUT.schema(),
            setting::MAX_FAILURES.schema(),
            setting::JOBS.schema(),
            setting::PAUSE_US.schema(),
            setting::MAP_US.schema(),
            setting::REDUCE_US.schema(),
            setting::HEARTBEAT_US.schema(),
            setting::DEAD_US.schema(),
            setting::BACKUP_US.schema(),
            setting::RETRY_US.schema(),
            disabled_rules_setting(Rule::SWITCHABLE),
        ];
        settings.extend(engine_settings((2_000, 5_000), (1_000, 2_000)));
        with_presets(settings, &[engine::ZONES.preset(Params::DEFAULT_RACKS)])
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
        text: split_into_blocks(settings.read(setting::TEXT), settings.read(setting::BLOCKS)),
        workers: settings.read(setting::WORKERS),
        racks: settings.read(engine::ZONES),
        replicas: settings.read(setting::REPLICAS),
        reducers: settings.read(setting::REDUCERS),
        output: settings.read(setting::OUTPUT),
        max_failures: settings.read(setting::MAX_FAILURES),
        jobs: settings.read(setting::JOBS),
        pause_us: settings.read(setting::PAUSE_US),
        map_us: settings.read(setting::MAP_US),
        reduce_us: settings.read(setting::REDUCE_US),
        heartbeat_us: settings.read(setting::HEARTBEAT_US),
        dead_us: settings.read(setting::DEAD_US),
        backup_us: settings.read(setting::BACKUP_US),
        retry_us: settings.read(setting::RETRY_US),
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
