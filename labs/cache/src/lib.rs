//! The cache lab: nine ways to keep a cache consistent with its database, and what misses do to that database.
//!
//! Four variants keep the cache fresh under their assumptions. The other five fail if a reader is merely slow.

#![cfg_attr(
    target_family = "wasm",
    allow(dead_code, reason = "the page lacks the tool, which uses some items")
)]

mod assumptions;
mod model;
mod properties;
mod query;
mod skills;
mod strings;
#[cfg(not(target_family = "wasm"))]
mod tool;
mod view;

use faultscope_lab::prelude::*;
use faultscope_protocol::cache::{CacheAside, Strategy};

use self::assumptions::{ANY_FAULT, BOUNDED_DELAYS, SURVIVING_CACHE, SURVIVING_WRITER};
use self::model::CacheModel;
pub use self::skills::SKILLS;
use self::strings::property::{EVENTUALLY_FRESH, READ_YOUR_WRITES};
use self::strings::variant;

type World<'a> = TypedWorld<'a, CacheAside>;
type Node<'a> = TypedNode<'a, CacheAside>;
type Step<'a> = TypedStep<'a, CacheAside>;

/// The cache lab.
pub static LAB: Lab = Lab {
    variants: VARIANTS,
    main_settings: &["workload", "readers", "writers", "ttl_us", "delay_us", "replica", "lag_us"],
    #[cfg(not(target_family = "wasm"))]
    tools: &[tool::TOOL],
    rule_counterexamples: faultscope_lab::embedded(include_str!("ablations.txt")),
    preview_spec: "cache:write-delete;r1;s1;automatic=off;@10000do.c1.next;@20000do.c1.next;@30000do.c2.next;\
        @40000do.c2.next;@50000do.c1.next",
    opening: "cache:lease;r1;s1",
    hidden_variants: &["in-transaction"],
    ..strings::LAB
};

const FRESH: &[PropertyId] = &[EVENTUALLY_FRESH];
const FRESH_WHEN_ACKNOWLEDGED: &[PropertyId] = &[EVENTUALLY_FRESH, READ_YOUR_WRITES];

/// The run spec in which the given nodes take one step each, at the given times in milliseconds.
macro_rules! stepped_run {
    ($variant:literal, $($at_ms:literal $node:ident),*) => {
        concat!("cache:", $variant, ";r1;s1;automatic=off", $(";@", $at_ms, "000do.", stringify!($node), ".next"),*)
    };
}

/// All variants, the default first.
static VARIANTS: &[&dyn Variant] = &[
    &variant::LEASE.correct(SURVIVING_WRITER, FRESH_WHEN_ACKNOWLEDGED).row(CacheModel(Strategy::Lease)),
    &variant::LOG_LEASE.correct(ANY_FAULT, FRESH).row(CacheModel(Strategy::LogLease)),
    &variant::VERSIONED
        .correct(SURVIVING_CACHE, FRESH_WHEN_ACKNOWLEDGED)
        .row(CacheModel(Strategy::Versioned)),
    &variant::DOUBLE_DELETE.correct(BOUNDED_DELAYS, FRESH).row(CacheModel(Strategy::DoubleDelete)),
    &variant::DELETE_WRITE
        .naive(stepped_run!("delete-write", 10 c2, 20 c1, 30 c1, 40 c1, 50 c2), SURVIVING_WRITER, FRESH)
        .row(CacheModel(Strategy::DeleteWrite)),
    &variant::WRITE_DELETE
        .naive(stepped_run!("write-delete", 10 c1, 20 c1, 30 c2, 40 c2, 50 c1), SURVIVING_WRITER, FRESH)
        .row(CacheModel(Strategy::WriteDelete)),
    &variant::WRITE_SET
        .naive(stepped_run!("write-set", 10 c1, 20 c1, 30 c2, 40 c2, 50 c1), SURVIVING_WRITER, FRESH)
        .row(CacheModel(Strategy::WriteSet)),
    &variant::IN_TRANSACTION
        .naive(
            stepped_run!("in-transaction", 10 c2, 20 c2, 30 c1, 40 c1, 50 c1, 60 c2),
            SURVIVING_WRITER,
            FRESH,
        )
        .row(CacheModel(Strategy::InTransaction)),
    &variant::LOG
        .naive(stepped_run!("log", 10 c1, 20 c1, 30 c2, 40 n3, 50 c1), ANY_FAULT, FRESH)
        .row(CacheModel(Strategy::Log)),
];
