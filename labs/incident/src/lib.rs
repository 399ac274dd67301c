//! The incident response lab: a fault's progress from detection to repair, and the on-call engineer's view of
//! it.
//!
//! All variants run [`faultscope_protocol::incident`]. One naive variant has no redundancy and the other
//! blames the wrong host. Times are far shorter than in production so that a whole incident can be watched.

mod assumptions;
mod experiments;
mod model;
mod properties;
mod query;
mod skills;
mod strings;
mod view;

use faultscope_lab::prelude::*;
use faultscope_protocol::incident::{IncidentNode, Rule};

use self::assumptions::ASSUMPTIONS;
pub use self::experiments::EXPERIMENTS;
use self::model::IncidentModel;
pub use self::skills::SKILLS;
use self::strings::{property, setting, variant};

type World<'a> = TypedWorld<'a, IncidentNode>;
type Node<'a> = TypedNode<'a, IncidentNode>;
type Step<'a> = TypedStep<'a, IncidentNode>;

/// The maximum number of requests per customer, which stands for an unbounded workload.
const MAX_REQUESTS: u64 = 1_000_000;

/// The incident response lab.
pub static LAB: Lab = Lab {
    variants: VARIANTS,
    main_settings: &["redundancy", "healer", "check_us", "check_timeout_us", "start_us", "call_us"],
    experiments: experiments::strings::experiment::ALL,
    rule_counterexamples: faultscope_lab::embedded(include_str!("ablations.txt")),
    preview_spec: "incident:whole;r1;s1;@1000000crash.n3;@5000000restart.n3",
    opening: "incident:whole;r1;s1;clients=3;think_us=1000-8000;latency_us=10000-12000;call_us=54000;check_us=250000",
    ..strings::LAB
};

const CLAIMS: &[PropertyId] =
    &[property::NO_LAST_ONE, property::MASKED, property::RIGHT_ONE, property::BACK_TO_N];

/// Counterexample: the only shop replica crashes.
const NO_REDUNDANCY_RUN: &str = "incident:no-redundancy;r1;s1;@1000000crash.n3";
/// Counterexample: a stock replica hangs, and the shop reports the errors.
const WRONG_BLAME_RUN: &str = "incident:blames-the-victim;r1;s1;@1000000do.n4.hang";

/// The variant with redundancy and all rules enabled.
static COMPLETE: VariantRow<IncidentModel> = variant::WHOLE.correct(ASSUMPTIONS, CLAIMS).row(IncidentModel);

/// All variants. The first is the default.
static VARIANTS: &[&dyn Variant] = &[
    &COMPLETE,
    &variant::NO_REDUNDANCY
        .naive(NO_REDUNDANCY_RUN, ASSUMPTIONS, &[property::NO_LAST_ONE, property::MASKED])
        .row(IncidentModel)
        .preset(&[setting::REDUNDANCY.preset(1), setting::STOCKS.preset(1)]),
    &variant::BLAMES_THE_VICTIM
        .naive(WRONG_BLAME_RUN, ASSUMPTIONS, &[property::RIGHT_ONE])
        .row(IncidentModel)
        .preset(&[without![Rule::FollowTraces]]),
];
