//! The `MapReduce` lab: a distributed word count that must stay correct when workers crash.
//!
//! All variants run [`faultscope_protocol::mapreduce`]. They differ in where the output goes and which rule
//! is disabled.

#![cfg_attr(
    target_family = "wasm",
    allow(dead_code, reason = "the page lacks the tool, which uses some items")
)]

mod assumptions;
mod experiments;
mod model;
mod properties;
mod query;
mod skills;
mod strings;
#[cfg(not(target_family = "wasm"))]
mod tool;
mod view;

use faultscope_lab::prelude::*;
use faultscope_protocol::mapreduce::{MapReduce, OutputDestination, Rule};

use self::assumptions::ASSUMPTIONS;
pub use self::experiments::EXPERIMENTS;
use self::model::MapReduceModel;
pub use self::skills::SKILLS;
use self::strings::{property, setting, variant};

type World<'a> = TypedWorld<'a, MapReduce>;
type Node<'a> = TypedNode<'a, MapReduce>;
type Step<'a> = TypedStep<'a, MapReduce>;

/// The `MapReduce` lab.
pub static LAB: Lab = Lab {
    variants: VARIANTS,
    main_settings: &["text", "blocks", "workers", "reducers", "dead_us", "backup_us"],
    #[cfg(not(target_family = "wasm"))]
    tools: &[tool::TOOL],
    experiments: experiments::strings::experiment::ALL,
    rule_counterexamples: faultscope_lab::embedded(include_str!("ablations.txt")),
    preview_spec: "mapreduce:mapreduce;r1;s1;pause_us=120000;latency_us=8000-16000",
    opening: "mapreduce:mapreduce;r1;s1;pause_us=120000;latency_us=8000-16000",
    hidden_variants: &["keep-dead-maps"],
    hidden_settings: &["max_failures"],
    ..strings::LAB
};

/// Counterexample: n3 crashes after its map task completes but before the output is fetched.
const LOST_MAP_OUTPUT: &str =
    "mapreduce:keep-dead-maps;r1;s1;jobs=1;latency_us=5000-5000;@255000crash.n3;@1500000restart.n3";

/// Counterexample: n5 reduces slowly, and its backup appends the same counts to the same file.
const TWO_WRITERS: &str =
    "mapreduce:no-atomic-rename;r1;s1;jobs=1;latency_us=5000-5000;@290000processor.n5.100000-100000";

/// Counterexample: the initial placement is already a violation.
const ONE_RACK: &str = "mapreduce:one-rack;r1;s1";

/// Counterexample: the counts are wrong without any fault.
const LINES_NOT_WORDS: &str = "mapreduce:lines-not-words;r1;s1";

const CLAIMS: &[PropertyId] = &[
    property::SEQUENTIAL,
    property::COUNTED_ONCE,
    property::TEXT_KEPT,
    property::RACKS,
    property::COPIES,
    property::FINISHES,
];

static MAPREDUCE: VariantRow<MapReduceModel> =
    variant::MAPREDUCE.correct(ASSUMPTIONS, CLAIMS).row(MapReduceModel);

/// All variants. The first is the default.
static VARIANTS: &[&dyn Variant] = &[
    &MAPREDUCE,
    &variant::LINEAGE
        .correct(ASSUMPTIONS, CLAIMS)
        .row(MapReduceModel)
        .preset(&[setting::OUTPUT.preset(OutputDestination::Memory)]),
    &variant::KEEP_DEAD_MAPS
        .naive(LOST_MAP_OUTPUT, ASSUMPTIONS, &[property::FINISHES])
        .row(MapReduceModel)
        .preset(&[without![Rule::MapAgain]]),
    &variant::NO_ATOMIC_RENAME
        .naive(TWO_WRITERS, ASSUMPTIONS, &[property::SEQUENTIAL, property::COUNTED_ONCE])
        .row(MapReduceModel)
        .preset(&[without![Rule::AtomicRename]]),
    &variant::ONE_RACK
        .naive(ONE_RACK, ASSUMPTIONS, &[property::RACKS])
        .row(MapReduceModel)
        .preset(&[without![Rule::TwoRacks]]),
    &variant::LINES_NOT_WORDS
        .naive(LINES_NOT_WORDS, ASSUMPTIONS, &[property::SEQUENTIAL, property::COUNTED_ONCE])
        .row(MapReduceModel)
        .preset(&[without![Rule::FlatMap]]),
];
