//! The Paxos lab: a majority of acceptors chooses one value per instance, despite competing proposers and
//! crashes.
//!
//! The `multi` variant has its own state machine. The others run [`faultscope_protocol::paxos`], and each
//! naive one disables a single rule.

mod assumptions;
mod model;
mod multi;
mod properties;
mod query;
mod search;
mod skills;
mod strings;
mod view;

use faultscope_lab::prelude::*;
use faultscope_protocol::paxos::{Paxos, Rule};

use self::assumptions::ASSUMPTIONS;
use self::model::PaxosModel;
use self::multi::MULTI_PAXOS;
pub use self::skills::SKILLS;
use self::strings::{property, variant};

type World<'a> = TypedWorld<'a, Paxos>;
type Node<'a> = TypedNode<'a, Paxos>;
type Step<'a> = TypedStep<'a, Paxos>;

/// The maximum number of proposers, and so the number of epochs per round.
const MAX_PROPOSERS: u64 = 5;
/// The highest instance that a command accepts.
const MAX_INSTANCE: u64 = 1_000_000;
/// The highest value that a command accepts.
const MAX_VALUE: u64 = 9_999_999;

/// The Paxos lab.
pub static LAB: Lab = Lab {
    variants: VARIANTS,
    main_settings: &["proposers", "acceptors", "phase_timeout_us", "backoff", "latency_us", "loss_ppm"],
    rule_counterexamples: faultscope_lab::embedded(include_str!("ablations.txt")),
    preview_spec: "paxos:single;r1;s3;think_us=300000-300000;@400000crash.n5;@900000restart.n5;t45",
    opening: "paxos:single;r1;s3;think_us=1000000-1000000",
    ..strings::LAB
};

/// A run in which n3 and n4 choose 7, n4 forgets it in a crash, and n4 and n5 then choose 8.
const FORGETFUL_ACCEPTOR_RUN: &str = "paxos:forgetful-acceptor;r1;s1;clients=0;latency_us=10000-10000;disk_us=0-0;\
    @1000do.n1.propose.1.7;@1500cut.n5;@60000crash.n4;@70000restart.n4;@80000heal;@81000cut.n3;\
    @90000do.n2.propose.1.8;@200000heal";

/// A run in which n3 accepts 7 in ballot 1.n1, n5 accepts 8 in 1.n2, and n4 accepts 7 in 2.n1. n1 wrongly
/// learns 7, and 8 is then chosen.
const CROSS_BALLOT_COUNT_RUN: &str = "paxos:counts-across-ballots;r1;s1;clients=0;latency_us=10000-10000;disk_us=0-0;\
    phase_timeout_us=100000;backoff_us=10000-10000;@1000do.n1.propose.1.7;@25000cut.n4;@25001cut.n5;@35000heal;\
    @41000do.n2.propose.1.8;@41001cut.n3;@65000cut.n4;@75000heal;@135000cut.n5;@153000cut.n3;@172000heal;\
    @172001cut.n4";

/// All variants. The first is the default.
static VARIANTS: &[&dyn Variant] = &[
    &variant::SINGLE
        .correct(
            ASSUMPTIONS,
            &[
                property::AGREEMENT,
                property::VALIDITY,
                property::LEARNED_IS_CHOSEN,
                property::PROMISE_KEPT,
                property::VALUE_LEARNED,
            ],
        )
        .row(PaxosModel)
        .search(&search::TWO_PROPOSALS),
    &MULTI_PAXOS,
    &variant::FORGETFUL_ACCEPTOR
        .naive(FORGETFUL_ACCEPTOR_RUN, ASSUMPTIONS, &[property::AGREEMENT, property::PROMISE_KEPT])
        .row(PaxosModel)
        .preset(&[without![Rule::StableStorage]])
        .search(&search::RESTART),
    &variant::IGNORES_ACCEPTED
        .naive("paxos:ignores-accepted;r1;s0", ASSUMPTIONS, &[property::AGREEMENT])
        .row(PaxosModel)
        .preset(&[without![Rule::Phase2aBound]])
        .search(&search::TWO_PROPOSALS),
    &variant::COUNTS_ACROSS_BALLOTS
        .naive(CROSS_BALLOT_COUNT_RUN, ASSUMPTIONS, &[property::LEARNED_IS_CHOSEN])
        .row(PaxosModel)
        .preset(&[without![Rule::Chosen]])
        .search(&search::TWO_BALLOTS),
];
