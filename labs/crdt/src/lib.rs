//! The CRDT lab: three devices edit their own replicas without coordination, and still converge.
//!
//! The variants in this folder run [`faultscope_protocol::crdt`]. A naive variant either diverges, or converges on a
//! value that its users did not intend.

mod assumptions;
mod model;
mod properties;
mod query;
mod sessions;
mod skills;
mod strings;
mod view;

use faultscope_lab::prelude::*;
use faultscope_protocol::crdt::{DataType, Replica, Rule};

use self::assumptions::ASSUMPTIONS;
use self::model::CrdtModel;
pub use self::skills::SKILLS;
use self::strings::property::{
    ADD_WINS, COUNTS_EVERY_UPDATE, EVENTUAL_DELIVERY, KEEPS_CONCURRENT_WRITES, LAST_WRITER_WINS,
    NO_INTERLEAVING, STRONG_CONVERGENCE,
};
use self::strings::{setting, variant};

type World<'a> = TypedWorld<'a, Replica>;
type Node<'a> = TypedNode<'a, Replica>;
type Step<'a> = TypedStep<'a, Replica>;

/// The CRDT lab.
pub static LAB: Lab = Lab {
    variants: VARIANTS,
    main_settings: &[
        "scenario",
        "guarantee",
        "staleness_us",
        "timestamps",
        "sync_us",
        "latency_us",
        "loss_ppm",
        "duplicate_ppm",
    ],
    rule_counterexamples: faultscope_lab::embedded(include_str!("ablations.txt")),
    preview_spec: "crdt:or-set;r1;s1;automatic=off;@10000do.n1.add.milk;@25000cut.n3;@30000do.n1.remove.milk;\
        @45000do.n3.add.milk;@70000heal;@75000do.n3.add.jam",
    opening: "crdt:or-set;r1;s1",
    ..strings::LAB
};

const CONVERGENT: &[PropertyId] = &[STRONG_CONVERGENCE, EVENTUAL_DELIVERY];
const SET: &[PropertyId] = &[STRONG_CONVERGENCE, ADD_WINS, EVENTUAL_DELIVERY];
const COUNTER: &[PropertyId] = &[STRONG_CONVERGENCE, COUNTS_EVERY_UPDATE, EVENTUAL_DELIVERY];
const LWW_REGISTER: &[PropertyId] = &[STRONG_CONVERGENCE, LAST_WRITER_WINS, EVENTUAL_DELIVERY];
const MV_REGISTER: &[PropertyId] = &[STRONG_CONVERGENCE, KEEPS_CONCURRENT_WRITES, EVENTUAL_DELIVERY];
const TEXT: &[PropertyId] = &[STRONG_CONVERGENCE, NO_INTERLEAVING, EVENTUAL_DELIVERY];

/// Carol removes the eggs while she is offline, and Alice's concurrent list brings them back.
const RETURNING_ITEM_RUN: &str = "crdt:union;r1;s1;automatic=off;@10000do.n2.add.eggs;@25000cut.n3;\
    @30000do.n3.remove.eggs;@40000do.n1.add.bread;@80000heal";
/// Alice's later list replaces the one to which Carol added jam.
const LOST_ITEM_RUN: &str = "crdt:newest-list;r1;s1;automatic=off;@5000cut.n3;@10000do.n3.add.jam;\
    @20000do.n1.add.bread;@40000heal";
/// Bob removes the milk, so Carol's concurrent add has no effect.
const SECOND_ADD_RUN: &str = "crdt:two-phase-set;r1;s1;automatic=off;@10000do.n1.add.milk;@25000cut.n3;\
    @30000do.n2.remove.milk;@40000do.n3.add.milk;@80000heal";
/// Bob's remove overtakes Alice's add on the way to Carol.
const EARLY_REMOVE_RUN: &str = "crdt:unordered-operations;r1;s1;automatic=off;@1000latency.n1-n3.45000;\
    @10000do.n1.add.milk;@25000do.n2.remove.milk";
/// Two concurrent increments count as one.
const LOST_INCREMENT_RUN: &str =
    "crdt:max-counter;r1;s1;automatic=off;@10000do.n1.increment;@15000do.n2.increment";
/// Bob's state includes Alice's increment, which she adds to her own.
const DOUBLE_COUNT_RUN: &str =
    "crdt:sum-counter;r1;s1;automatic=off;@10000do.n1.increment;@25000do.n2.increment";
/// Concurrent insertions at both ends of "bc" give "abdc" and "abcd".
const SHIFTED_INDEX_RUN: &str = "crdt:text-by-index;r1;s1;automatic=off;@10000do.n1.insert.0.b;\
    @15000do.n1.insert.1.c;@30000do.n1.insert.0.a;@35000do.n2.insert.2.d";
/// "hi" and "yo" become "hyio".
const INTERLEAVING_RUN: &str = "crdt:text-by-halving;r1;s1;automatic=off;@10000do.n1.insert.0.h;\
    @12000do.n1.insert.1.i;@14000do.n2.insert.0.y;@16000do.n2.insert.1.o";

/// All variants, the default first.
static VARIANTS: &[&dyn Variant] = &[
    &variant::OR_SET.correct(ASSUMPTIONS, SET).row(CrdtModel::new(DataType::OrSet, SET)),
    &variant::OR_SET_OPERATIONS.correct(ASSUMPTIONS, SET).row(CrdtModel::new(DataType::OrSetOperations, SET)),
    &variant::COUNTER.correct(ASSUMPTIONS, COUNTER).row(CrdtModel::new(DataType::Counter, COUNTER)),
    &variant::LWW_REGISTER
        .correct(ASSUMPTIONS, LWW_REGISTER)
        .row(CrdtModel::new(DataType::LwwRegister, LWW_REGISTER)),
    &variant::MV_REGISTER
        .correct(ASSUMPTIONS, MV_REGISTER)
        .row(CrdtModel::new(DataType::MvRegister, MV_REGISTER)),
    &variant::TEXT.correct(ASSUMPTIONS, TEXT).row(CrdtModel::new(DataType::Text, TEXT)),
    &sessions::SESSIONS,
    &sessions::CAUSAL,
    &sessions::BOUNDED_STALENESS,
    &variant::UNION
        .naive(RETURNING_ITEM_RUN, ASSUMPTIONS, &[ADD_WINS])
        .row(CrdtModel::new(DataType::Union, SET)),
    &variant::NEWEST_LIST
        .naive(LOST_ITEM_RUN, ASSUMPTIONS, &[ADD_WINS])
        .row(CrdtModel::new(DataType::NewestList, SET))
        .preset(&[setting::TIMESTAMPS.preset(true)]),
    &variant::TWO_PHASE_SET
        .naive(SECOND_ADD_RUN, ASSUMPTIONS, &[ADD_WINS])
        .row(CrdtModel::new(DataType::TwoPhaseSet, SET)),
    &variant::UNORDERED_OPERATIONS
        .naive(EARLY_REMOVE_RUN, ASSUMPTIONS, &[STRONG_CONVERGENCE])
        .row(CrdtModel::new(DataType::OrSetOperations, CONVERGENT))
        .preset(&[without![Rule::CausalDelivery]]),
    &variant::MAX_COUNTER
        .naive(LOST_INCREMENT_RUN, ASSUMPTIONS, &[COUNTS_EVERY_UPDATE])
        .row(CrdtModel::new(DataType::MaxCounter, COUNTER)),
    &variant::SUM_COUNTER
        .naive(DOUBLE_COUNT_RUN, ASSUMPTIONS, &[COUNTS_EVERY_UPDATE, STRONG_CONVERGENCE])
        .row(CrdtModel::new(DataType::SumCounter, COUNTER)),
    &variant::TEXT_BY_INDEX
        .naive(SHIFTED_INDEX_RUN, ASSUMPTIONS, &[STRONG_CONVERGENCE])
        .row(CrdtModel::new(DataType::TextByIndex, CONVERGENT)),
    &variant::TEXT_BY_HALVING
        .naive(INTERLEAVING_RUN, ASSUMPTIONS, &[NO_INTERLEAVING])
        .row(CrdtModel::new(DataType::TextByHalving, TEXT)),
    &sessions::EVENTUAL,
];
