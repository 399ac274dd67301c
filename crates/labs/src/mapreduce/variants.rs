//! The variants: one machine, with its counts in files or in memory, and with a rule left out in the naive ones.

use std::sync::Arc;

use faultscope_protocol::NodeId;
use faultscope_protocol::mapreduce::{Command, Lines, MASTER, MapReduce, Output, Rule, Setup, WORKER};
use faultscope_sim::{BadCommand, FaultKind, Node, Property, TypedFactory, World};
use serde_json::{Map, Value};

use super::words::{self, command, setting, variant};
use super::{looks, program, properties, state};
use crate::lab::{About, Assumptions, Blueprint, SettingRule, Standing, Variant};
use crate::look::{Arrangement, Look, Stage};
use crate::schema::{CommandSchema, Given, Setting, Settings, Taker, engine_settings, preset, without};
use crate::words::Lang;

/// A variant of the machine.
pub(super) struct MapReduceVariant {
    about: &'static About,
    /// Its settings, where they differ from the others'.
    preset: &'static str,
}

/// There are no clients.
const ASSUMES: Assumptions = Assumptions {
    faults: &FaultKind::WITHOUT_CLIENTS,
    most_down_percent: 100,
    words: &[words::DISKS_KEEP, words::ONE_MASTER, words::SAME_WORDS],
};

const ASSUMES_OF_SETTINGS: &[SettingRule] = &[
    SettingRule {
        words: words::TIMING,
        holds: |settings| settings.number("dead_us") > settings.number("heartbeat_us") + settings.round_us(),
    },
    SettingRule {
        words: words::TWO_RACKS,
        holds: |settings| settings.number("zones") > 1 && settings.number("replicas") > 1,
    },
];

/// n3 dies when it is through with its map task, and nobody has fetched its words yet.
pub(super) const KEPT_DEAD: &str =
    "mapreduce:keep-dead-maps;r1;s1;jobs=1;latency_us=5000-5000;@255000crash.n3;@1500000restart.n3";

/// n5 is slow when it counts: its backup writes the same words into the same file.
pub(super) const TWO_WRITERS: &str =
    "mapreduce:no-atomic-rename;r1;s1;jobs=1;latency_us=5000-5000;@290000processor.n5.100000-100000";

/// Nothing happens at all.
pub(super) const ONE_RACK: &str = "mapreduce:one-rack;r1;s1";

/// Nothing happens at all.
pub(super) const LINES: &str = "mapreduce:lines-not-words;r1;s1";

const CLAIMS: &[&str] = &["sequential", "counted-once", "text-kept", "racks", "copies", "finishes"];

pub(super) static MAPREDUCE: MapReduceVariant =
    MapReduceVariant { about: &variant::MAPREDUCE.right(ASSUMES, CLAIMS), preset: "zones=2" };

pub(super) static LINEAGE: MapReduceVariant =
    MapReduceVariant { about: &variant::LINEAGE.right(ASSUMES, CLAIMS), preset: "zones=2;output=memory" };

/// The variants; the first is opened first.
pub(super) static ALL: &[&dyn Variant] = &[
    &MAPREDUCE,
    &LINEAGE,
    &MapReduceVariant {
        about: &variant::KEEP_DEAD_MAPS.naive(KEPT_DEAD, ASSUMES, &["finishes"]),
        preset: "zones=2;without=map-again",
    },
    &MapReduceVariant {
        about: &variant::NO_ATOMIC_RENAME.naive(TWO_WRITERS, ASSUMES, &["sequential", "counted-once"]),
        preset: "zones=2;without=atomic-rename",
    },
    &MapReduceVariant {
        about: &variant::ONE_RACK.naive(ONE_RACK, ASSUMES, &["racks"]),
        preset: "zones=2;without=two-racks",
    },
    &MapReduceVariant {
        about: &variant::LINES_NOT_WORDS.naive(LINES, ASSUMES, &["sequential", "counted-once"]),
        preset: "zones=2;without=flat-map",
    },
];

static COMMANDS: &[CommandSchema] = &[command::COUNT.taken_by(Taker::Role(MASTER), &[])];

fn read_command(words: &[&str]) -> Result<Command, BadCommand> {
    Given::read(COMMANDS, words).map(|_| Command::Count)
}

/// What is counted if nobody says otherwise: a song by Terry Sullivan, 1908.
const SONG: &str = "she sells sea shells\nby the sea shore\nthe shells she sells\nare sea shells for sure";
/// The most words of a text in a link.
const WORDS_MAX: u64 = 200;

impl Variant for MapReduceVariant {
    fn about(&self) -> &'static About {
        self.about
    }

    fn settings(&self) -> Vec<Setting> {
        let defaults = Setup::default();
        let mut settings = vec![
            setting::TEXT.passage(WORDS_MAX, SONG),
            setting::BLOCKS.number(1..=8, 4),
            setting::WORKERS.number(2..=8, 6),
            setting::REPLICAS.number(1..=5, 3).at_most("workers"),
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
            without(Rule::DEMANDS),
        ];
        settings.extend(engine_settings((2_000, 5_000), (1_000, 2_000)));
        preset(settings, self.preset)
    }

    fn commands(&self) -> &'static [CommandSchema] {
        COMMANDS
    }

    fn blueprint(&self, settings: &Settings) -> Blueprint {
        let setup = setup(settings);
        let roles = [(1, MASTER), (setup.workers, WORKER)];
        let machine = TypedFactory::<MapReduce> { setup: Arc::new(setup), load: None, command: read_command };
        Blueprint::of(&roles, 0, machine)
    }

    /// Workers are missed, their tasks run again, and in the worst case one worker is left for all of them.
    fn settles_us(&self, settings: &Settings) -> u64 {
        let setup = setup(settings);
        let lines: usize = setup.text.iter().map(|lines| lines.len() + 1).sum();
        let waits_us = setup.dead_us + setup.pause_us + setup.backup_us + setup.retry_us;
        let tasks_us = lines as u64 * setup.map_us + u64::from(setup.reducers) * 3 * setup.reduce_us;
        (waits_us.saturating_mul(4) + tasks_us.saturating_mul(2)).max(crate::lab::QUIET_US)
    }

    fn assumes_of_settings(&self) -> &'static [SettingRule] {
        match self.about.standing {
            Standing::Right => ASSUMES_OF_SETTINGS,
            Standing::Naive { .. } => &[],
        }
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::all(self.settles_us(settings))
    }

    fn state(&self, node: &Node) -> Map<String, Value> {
        state::state(node)
    }

    crate::lab::say_by_words!();

    fn arrangement(&self, _: &World) -> Arrangement {
        Arrangement::Star(state::MASTER)
    }

    fn look(&self, _: &World, node: &Node, lang: Lang) -> Look {
        looks::look(node, lang)
    }

    fn height_below(&self) -> f64 {
        program::HEIGHT
    }

    fn draw_beside(&self, world: &World, stage: &mut Stage<'_>) {
        program::draw(world, stage);
    }

    fn links(&self, world: &World) -> Vec<(NodeId, NodeId)> {
        world.servers().skip(1).map(|worker| (state::MASTER, worker.id)).collect()
    }

    fn era(&self, world: &World) -> u64 {
        state::master(world).map_or(0, |master| u64::from(master.turn))
    }

    fn era_words(&self, era: u64) -> String {
        looks::job_words(era)
    }
}

fn setup(settings: &Settings) -> Setup {
    let small = |key: &str| settings.number(key) as u16;
    Setup {
        without: settings.without(),
        text: blocks(settings.passage("text"), small("blocks")),
        workers: small("workers"),
        racks: small("zones"),
        replicas: small("replicas"),
        reducers: small("reducers"),
        output: if settings.choice("output") == "memory" { Output::Memory } else { Output::Files },
        max_failures: small("max_failures"),
        jobs: settings.number("jobs") as u32,
        pause_us: settings.number("pause_us"),
        map_us: settings.number("map_us"),
        reduce_us: settings.number("reduce_us"),
        heartbeat_us: settings.number("heartbeat_us"),
        dead_us: settings.number("dead_us"),
        backup_us: settings.number("backup_us"),
        retry_us: settings.number("retry_us"),
    }
}

/// A text in so many blocks, with the same number of words in each, more or less. A line may go on in the next block.
fn blocks(text: &str, count: u16) -> Arc<[Lines]> {
    let (count, all) = (usize::from(count.max(1)), text.split_whitespace().count());
    let mut blocks = vec![Vec::new(); count];
    let mut place = 0;
    for line in text.lines() {
        let words: Vec<&str> = line.split_whitespace().collect();
        let mut rest = &words[..];
        while !rest.is_empty() {
            // The last block that begins here or before, and how many words it has still room for.
            let block = (0..count).rfind(|block| block * all / count <= place).unwrap_or(0);
            let here = ((block + 1) * all / count - place).min(rest.len());
            blocks[block].push(Arc::from(rest[..here].join(" ")));
            place += here;
            rest = &rest[here..];
        }
    }
    blocks.into_iter().map(Lines::from).collect()
}
