//! The clocks lab: processes tell the time and order their events without a shared clock.
//!
//! The variants in this folder run [`faultscope_protocol::clocks::logical`]. Those on physical clocks have their own
//! state machines and subfolders.

mod assumptions;
mod commit_wait;
mod model;
mod ntp;
mod properties;
mod query;
mod skills;
mod snowflake;
mod strings;
mod view;

use faultscope_lab::prelude::*;
use faultscope_protocol::clocks::logical::{ClockKind, Process, Rule};

use self::assumptions::ASSUMPTIONS;
use self::model::LogicalModel;
pub use self::skills::SKILLS;
use self::strings::{property, variant};

type World<'a> = TypedWorld<'a, Process>;
type Node<'a> = TypedNode<'a, Process>;
type Step<'a> = TypedStep<'a, Process>;

/// The clocks lab.
pub static LAB: Lab = Lab {
    variants: VARIANTS,
    rule_counterexamples: faultscope_lab::embedded(include_str!("ablations.txt")),
    preview_spec: "clocks:vector;r1;s1;automatic=off;@10000do.n1.event;@15000do.n3.event;@20000do.n1.send.n2;\
        @35000do.n1.event;@40000do.n2.send.n3;@55000do.n3.send.n1",
    // Events are rare enough that timestamps still have one digit when the opening starts. The latency is left
    // alone, because a switch of variant keeps it, and NTP and commit wait need their own.
    opening: "clocks:vector;r1;s1;interval_us=200000-500000",
    hidden_variants: &["ignores-delay", "volatile-timestamp"],
    hidden_settings: &["max_counter", "overflow", "max_sequence"],
    ..strings::LAB
};

const CLAIMS: &[PropertyId] = &[property::CLOCK_CONDITION];
const STRONG_CLAIMS: &[PropertyId] = &[property::CLOCK_CONDITION, property::STRONG_CLOCK_CONDITION];

/// A's clock is ahead by more than the latency of its messages.
const FAST_CLOCK_RUN: &str = "clocks:wall-clock;r1;s1;@100000clock.n1.50000";
/// A message is sent at 2 and received at 1.
const EARLY_RECEIPT_RUN: &str = "clocks:no-maximum;r1;s1;automatic=off;@10000do.n1.event;@20000do.n1.send.n2";
/// C's event at 1 is concurrent with B's receipt at 2.
const CONCURRENT_EVENTS_RUN: &str =
    "clocks:lamport-causality;r1;s1;automatic=off;@10000do.n3.event;@20000do.n1.send.n2";

/// All variants, the default first.
static VARIANTS: &[&dyn Variant] = &[
    &variant::VECTOR.correct(ASSUMPTIONS, STRONG_CLAIMS).row(LogicalModel::new(ClockKind::Vector)),
    &variant::LAMPORT.correct(ASSUMPTIONS, CLAIMS).row(LogicalModel::new(ClockKind::Lamport)),
    &variant::HYBRID.correct(ASSUMPTIONS, CLAIMS).row(LogicalModel::new(ClockKind::Hybrid)),
    &ntp::NTP,
    &commit_wait::COMMIT_WAIT,
    &snowflake::SNOWFLAKE,
    &variant::WALL_CLOCK.naive(FAST_CLOCK_RUN, ASSUMPTIONS, CLAIMS).row(LogicalModel::new(ClockKind::Wall)),
    &variant::NO_MAXIMUM
        .naive(EARLY_RECEIPT_RUN, ASSUMPTIONS, CLAIMS)
        .row(LogicalModel::new(ClockKind::Lamport))
        .preset(&[without![Rule::Maximum]]),
    &variant::LAMPORT_CAUSALITY
        .naive(CONCURRENT_EVENTS_RUN, ASSUMPTIONS, &[property::STRONG_CLOCK_CONDITION])
        .row(LogicalModel { clock: ClockKind::Lamport, infers_causality: true }),
    &ntp::IGNORES_DELAY,
    &ntp::WALL_CLOCK_DURATION,
    &commit_wait::NO_COMMIT_WAIT,
    &snowflake::TRUSTED_CLOCK,
    &snowflake::VOLATILE_TIMESTAMP,
];
