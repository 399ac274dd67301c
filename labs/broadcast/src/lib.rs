//! The broadcast lab: members of a group chat deliver each other's messages reliably and in order.
//!
//! Every variant runs [`faultscope_protocol::broadcast`]. A naive variant disables a rule, or claims more than its
//! algorithm guarantees.

mod assumptions;
mod model;
mod properties;
mod query;
mod skills;
mod strings;
mod view;

use faultscope_lab::prelude::*;
use faultscope_protocol::broadcast::{Order, Process, Reliability, Rule};

use self::assumptions::{ASSUMPTIONS, MAJORITY_ASSUMPTIONS};
use self::model::BroadcastModel;
pub use self::skills::SKILLS;
use self::strings::property::{
    AGREEMENT, CAUSAL_ORDER, FIFO_ORDER, INTEGRITY, TOTAL_ORDER, UNIFORM_AGREEMENT, VALIDITY,
};
use self::strings::variant;

type World<'a> = TypedWorld<'a, Process>;
type Node<'a> = TypedNode<'a, Process>;
type Step<'a> = TypedStep<'a, Process>;

/// The size of the largest group.
const MAX_PROCESSES: usize = 4;

/// The broadcast lab.
pub static LAB: Lab = Lab {
    variants: VARIANTS,
    main_settings: &["processes", "relay", "retry_us", "latency_us", "loss_ppm", "fifo"],
    rule_counterexamples: faultscope_lab::embedded(include_str!("ablations.txt")),
    preview_spec: "broadcast:causal;r1;s1;automatic=off;@1000latency.n1-n3.45000;@10000do.n1.broadcast;\
        @25000do.n2.broadcast;@60000do.n3.broadcast",
    // With this seed, Bob's answer is about to overtake Alice's question on the way to Carol. The retry
    // interval just exceeds the longest round trip, so only a lost message is sent again.
    opening: "broadcast:causal;r1;s186;interval_us=500000-1300000;retry_us=1500000;latency_us=60000-700000",
    hidden_variants: &["no-retransmission"],
    ..strings::LAB
};

const RELIABLE: &[PropertyId] = &[AGREEMENT, INTEGRITY, VALIDITY];
const UNIFORM: &[PropertyId] = &[UNIFORM_AGREEMENT, AGREEMENT, INTEGRITY, VALIDITY];
const FIFO: &[PropertyId] = &[FIFO_ORDER, INTEGRITY, VALIDITY];
const CAUSAL: &[PropertyId] = &[CAUSAL_ORDER, FIFO_ORDER, INTEGRITY, VALIDITY];
const TOTAL: &[PropertyId] = &[TOTAL_ORDER, INTEGRITY, VALIDITY];
const CAUSAL_TOTAL: &[PropertyId] = &[TOTAL_ORDER, CAUSAL_ORDER, FIFO_ORDER, INTEGRITY, VALIDITY];

/// Alice reaches only Bob, and then crashes.
const CRASHED_SENDER_RUN: &str = "broadcast:best-effort;r1;s1;automatic=off;@5000cut.n3;@10000do.n1.broadcast;\
    @35000heal;@40000crash.n1";
/// Bob's reply overtakes Alice's question on the way to Carol.
const EARLY_REPLY_RUN: &str = "broadcast:fifo-replies;r1;s1;automatic=off;@1000latency.n1-n3.45000;\
    @10000do.n1.broadcast;@25000do.n2.broadcast";
/// Carol misses Alice's question, and holds back Bob's reply for ever.
const LOST_QUESTION_RUN: &str = "broadcast:no-retransmission;r1;s1;automatic=off;@5000cut.n3;\
    @10000do.n1.broadcast;@35000heal;@40000do.n2.broadcast";

/// All variants, the default first.
static VARIANTS: &[&dyn Variant] = &[
    &variant::CAUSAL.correct(ASSUMPTIONS, CAUSAL).row(BroadcastModel::new(Order::Causal, CAUSAL)),
    &variant::FIFO.correct(ASSUMPTIONS, FIFO).row(BroadcastModel::new(Order::Fifo, FIFO)),
    &variant::RELIABLE
        .correct(ASSUMPTIONS, RELIABLE)
        .row(BroadcastModel::new(Order::Unordered, RELIABLE).with_reliability(Reliability::Eager)),
    &variant::UNIFORM
        .correct(MAJORITY_ASSUMPTIONS, UNIFORM)
        .row(BroadcastModel::new(Order::Unordered, UNIFORM).with_reliability(Reliability::Uniform)),
    &variant::TOTAL
        .correct(ASSUMPTIONS, CAUSAL_TOTAL)
        .row(BroadcastModel::new(Order::Sequencer, CAUSAL_TOTAL)),
    &variant::ISIS
        .correct(ASSUMPTIONS, TOTAL)
        .row(BroadcastModel::new(Order::Isis, TOTAL).with_reliability(Reliability::BestEffort)),
    &variant::BEST_EFFORT
        .naive(CRASHED_SENDER_RUN, ASSUMPTIONS, &[AGREEMENT])
        .row(BroadcastModel::new(Order::Unordered, RELIABLE)),
    &variant::FIFO_REPLIES
        .naive(EARLY_REPLY_RUN, ASSUMPTIONS, &[CAUSAL_ORDER])
        .row(BroadcastModel::new(Order::Fifo, CAUSAL)),
    &variant::NO_RETRANSMISSION
        .naive(LOST_QUESTION_RUN, ASSUMPTIONS, &[VALIDITY])
        .row(BroadcastModel::new(Order::Causal, CAUSAL))
        .preset(&[without![Rule::Retransmit]]),
];
