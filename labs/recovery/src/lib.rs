//! The rollback recovery lab: bank branches that take checkpoints and restore them after a crash.
//!
//! All variants run [`faultscope_protocol::recovery`], each with a different checkpointing method or a
//! disabled rule.

mod assumptions;
mod experiments;
mod model;
mod properties;
mod query;
mod skills;
mod strings;
mod view;

use faultscope_lab::prelude::*;
use faultscope_protocol::recovery::{CheckpointMethod, RecoveryNode, Rule};

use self::assumptions::ASSUMPTIONS;
pub use self::experiments::EXPERIMENTS;
use self::model::RecoveryModel;
pub use self::skills::SKILLS;
use self::strings::{property, setting, variant};

type World<'a> = TypedWorld<'a, RecoveryNode>;
type Node<'a> = TypedNode<'a, RecoveryNode>;
type Step<'a> = TypedStep<'a, RecoveryNode>;

/// The recovery lab.
pub static LAB: Lab = Lab {
    variants: VARIANTS,
    main_settings: &["branches", "method", "interval_us", "latency_us", "loss_ppm", "fifo"],
    experiments: experiments::strings::experiment::ALL,
    rule_counterexamples: faultscope_lab::embedded(include_str!("ablations.txt")),
    preview_spec: "recovery:independent;r1;s4;clients=2;@450000crash.n2;@500000restart.n2;t70",
    opening: "recovery:coordinated;r1;s1;clients=2;interval_us=200000",
    ..strings::LAB
};

const CLAIMS: &[PropertyId] = &[
    property::CUT_CONSISTENT,
    property::MONEY_CONSERVED,
    property::NO_ORPHAN,
    property::PERMANENT_KEPT,
    property::ANSWERS_KEPT,
];

/// Counterexample: one crash orphans messages that other branches have received.
const DOMINO_RUN: &str = "recovery:independent;r1;s1;@1500000crash.n1;@1600000restart.n1";

/// Counterexample: n1 rolls back its transfers, but the receivers keep the money.
const ORPHAN_RUN: &str = "recovery:half-restored;r1;s2;@1270000crash.n1;@1370000restart.n1";

const COORDINATED: VariantRow<RecoveryModel> =
    variant::COORDINATED.correct(ASSUMPTIONS, CLAIMS).row(RecoveryModel);

const VARIANTS: &[&dyn Variant] = &[
    &COORDINATED,
    &variant::CHANDY_LAMPORT
        .correct(ASSUMPTIONS, CLAIMS)
        .row(RecoveryModel)
        .preset(&[setting::METHOD.preset(CheckpointMethod::Markers)]),
    &variant::MESSAGE_LOG
        .correct(ASSUMPTIONS, CLAIMS)
        .row(RecoveryModel)
        .preset(&[setting::METHOD.preset(CheckpointMethod::Log)]),
    &variant::INDEPENDENT
        .naive(DOMINO_RUN, ASSUMPTIONS, CLAIMS)
        .row(RecoveryModel)
        .preset(&[without![Rule::Together]]),
    &variant::HALF_RESTORED
        .naive(ORPHAN_RUN, ASSUMPTIONS, CLAIMS)
        .row(RecoveryModel)
        .preset(&[without![Rule::UndoOrphans]]),
];
