//! The isolation lab: concurrent transactions on one database, at each of the common isolation levels.
//!
//! A weak level is a correct variant that claims less. A naive variant disables a rule, or claims more than its
//! level guarantees.

#![cfg_attr(
    target_family = "wasm",
    allow(dead_code, reason = "the page lacks the tool, which uses some items")
)]

mod assumptions;
mod model;
mod percolator;
mod properties;
mod query;
mod skills;
mod strings;
#[cfg(not(target_family = "wasm"))]
mod tool;
mod view;

use faultscope_lab::prelude::*;
use faultscope_protocol::isolation::{Isolation, Level, Rule, Scenario};
pub use faultscope_serializability as checker;

use self::assumptions::ASSUMPTIONS;
use self::model::IsolationModel;
pub use self::skills::SKILLS;
use self::strings::property::{
    DURABLE, NO_DIRTY_READS, SERIALIZABLE, SNAPSHOT_ISOLATION, TRANSACTIONS_FINISH,
};
use self::strings::{setting, variant};

type World<'a> = TypedWorld<'a, Isolation>;
type Node<'a> = TypedNode<'a, Isolation>;
type Step<'a> = TypedStep<'a, Isolation>;

/// The isolation lab.
pub static LAB: Lab = Lab {
    variants: VARIANTS,
    #[cfg(not(target_family = "wasm"))]
    tools: &[tool::TOOL],
    rule_counterexamples: faultscope_lab::embedded(include_str!("ablations.txt")),
    preview_spec: "isolation:repeatable-read;r1;s1;automatic=off;@10000do.c1.next;@15000do.c2.next;\
        @30000do.c1.next;@35000do.c2.next;@50000do.c1.next;@55000do.c2.next",
    opening: "isolation:repeatable-read;r1;s1",
    hidden_variants: &["secondary-first"],
    hidden_settings: &["idle_timeout_us"],
    ..strings::LAB
};

const UNCOMMITTED: &[PropertyId] = &[DURABLE, TRANSACTIONS_FINISH];
const COMMITTED: &[PropertyId] = &[NO_DIRTY_READS, DURABLE, TRANSACTIONS_FINISH];
const SNAPSHOT: &[PropertyId] = &[SNAPSHOT_ISOLATION, NO_DIRTY_READS, DURABLE, TRANSACTIONS_FINISH];
const SERIAL: &[PropertyId] = &[SERIALIZABLE, NO_DIRTY_READS, DURABLE, TRANSACTIONS_FINISH];

/// The run spec in which both transactions read, then both write, and then both commit.
macro_rules! interleaved_run {
    ($variant:literal) => {
        concat!(
            "isolation:",
            $variant,
            ";r1;s1;automatic=off;@10000do.c1.next;@30000do.c2.next;@50000do.c1.next;@70000do.c2.next;\
            @90000do.c1.next;@110000do.c2.next"
        )
    };
}

/// All variants, the default first.
static VARIANTS: &[&dyn Variant] = &[
    &variant::REPEATABLE_READ
        .correct(ASSUMPTIONS, SNAPSHOT)
        .row(IsolationModel::new(Level::RepeatableRead, SNAPSHOT)),
    &variant::READ_UNCOMMITTED
        .correct(ASSUMPTIONS, UNCOMMITTED)
        .row(IsolationModel::new(Level::ReadUncommitted, UNCOMMITTED)),
    &variant::READ_COMMITTED
        .correct(ASSUMPTIONS, COMMITTED)
        .row(IsolationModel::new(Level::ReadCommitted, COMMITTED)),
    &variant::SERIALIZABLE.correct(ASSUMPTIONS, SERIAL).row(IsolationModel::new(Level::Serializable, SERIAL)),
    &variant::TWO_PHASE_LOCKING
        .correct(ASSUMPTIONS, SERIAL)
        .row(IsolationModel::new(Level::TwoPhaseLocking, SERIAL)),
    &variant::MYSQL_REPEATABLE_READ
        .correct(ASSUMPTIONS, COMMITTED)
        .row(IsolationModel::new(Level::MysqlRepeatableRead, COMMITTED)),
    &percolator::PERCOLATOR,
    &variant::WRITE_SKEW
        .naive(interleaved_run!("write-skew"), ASSUMPTIONS, &[SERIALIZABLE])
        .row(IsolationModel::new(Level::RepeatableRead, SERIAL)),
    &variant::LOST_UPDATE
        .naive(interleaved_run!("lost-update"), ASSUMPTIONS, &[SNAPSHOT_ISOLATION])
        .row(IsolationModel::new(Level::RepeatableRead, SNAPSHOT))
        .preset(&[setting::SCENARIO.preset(Scenario::Counter), without![Rule::FirstUpdaterWins]]),
    &variant::EARLY_UNLOCK
        .naive(interleaved_run!("early-unlock"), ASSUMPTIONS, &[SERIALIZABLE])
        .row(IsolationModel::new(Level::TwoPhaseLocking, SERIAL))
        .preset(&[setting::SCENARIO.preset(Scenario::Counter), without![Rule::HoldReadLocks]]),
    &variant::NO_DEADLOCK_HANDLING
        .naive(interleaved_run!("no-deadlock-handling"), ASSUMPTIONS, &[TRANSACTIONS_FINISH])
        .row(IsolationModel::new(Level::TwoPhaseLocking, SERIAL))
        .preset(&[without![Rule::ResolveDeadlocks]]),
    &percolator::SECONDARY_FIRST,
];
