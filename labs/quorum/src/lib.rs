//! The quorum lab: reads and writes that each reach a subset of a key's N replicas.
//!
//! All variants run [`faultscope_protocol::quorum`] with different settings or disabled rules.

mod assumptions;
mod experiments;
mod model;
mod properties;
mod query;
mod skills;
mod strings;
mod view;

use faultscope_lab::prelude::*;
use faultscope_protocol::quorum::{Quorum, Rule, Versioning};

use self::assumptions::ASSUMPTIONS;
pub use self::experiments::EXPERIMENTS;
use self::model::QuorumModel;
use self::properties::ConsistencyGuarantee;
pub use self::skills::SKILLS;
use self::strings::{property, setting, variant};

type World<'a> = TypedWorld<'a, Quorum>;
type Node<'a> = TypedNode<'a, Quorum>;
type Step<'a> = TypedStep<'a, Quorum>;

/// The largest value that a command accepts.
const MAX_VALUE: u64 = 9_999_999;

/// The quorum lab.
pub static LAB: Lab = Lab {
    variants: VARIANTS,
    main_settings: &["servers", "replicas", "read_quorum", "write_quorum", "versions", "anti_entropy_us"],
    experiments: experiments::strings::experiment::ALL,
    rule_counterexamples: faultscope_lab::embedded(include_str!("ablations.txt")),
    preview_spec: "quorum:strict;r1;s4;servers=5;replicas=5;read_quorum=3;write_quorum=3;commands=0;\
        @10000do.c1.write.1.4;@60000cut.c1.n4_n5;@70000do.c1.write.1.7;@110000heal;@120000crash.n1;\
        @120000latency.n2-c2.30000-30000;@130000do.c2.read.1;@250000restart.n1;@300000do.c1.write.1.9;\
        @400000do.c2.read.1;@500000crash.n4;@550000do.c1.write.1.3;@650000restart.n4;@700000do.c2.read.1;t70",
    opening: "quorum:strict;r1;s1;servers=5;replicas=5;read_quorum=3;write_quorum=3;think_us=100000-200000",
    opening_exceptions: &[("weak", OPENING_KEYS), ("sloppy", OPENING_KEYS)],
    ..strings::LAB
};

/// The keys of all the opening's settings.
const OPENING_KEYS: &[&str] = &["servers", "replicas", "read_quorum", "write_quorum", "think_us"];

/// Counterexample: only n1 has the second write, and n2 answers the read first.
const DISJOINT_QUORUMS: &str = "quorum:weak;r1;s1;commands=0;@10000do.c1.write.1.1;\
    @100000latency.c1-n2.80000-80000;@100000latency.c1-n3.80000-80000;@100000latency.n1-c2.30000-30000;\
    @101000do.c1.write.1.2;@140000do.c2.read.1";
/// Counterexample: fallbacks store the second write while n1 to n3 are partitioned away, and the read then
/// goes to n1 to n3.
const SLOPPY_WRITE: &str = "quorum:sloppy;r1;s1;commands=0;@10000do.c1.write.1.1;\
    @100000cut.n1_n2_n3.n4_n5_c1_c2;@110000do.c1.write.1.2;@350000heal;@351000do.c2.read.1";
/// Counterexample: c2's clock is behind, so its later write gets an older timestamp than c1's.
const SKEWED_CLOCK: &str = "quorum:lww;r1;s1;commands=0;@5000clock.c2.-1000000.0;\
    @2000000do.c1.write.1.1;@2200000do.c2.write.1.2;@2400000do.c1.read.1";

/// All variants. The first is the default.
static VARIANTS: &[&dyn Variant] = &[
    &STRICT,
    &variant::WEAK.naive(DISJOINT_QUORUMS, ASSUMPTIONS, &[property::FRESH]).row(STRICT.model).preset(&[
        without![Rule::WriteBack],
        setting::READ_QUORUM.preset(1),
        setting::WRITE_QUORUM.preset(1),
    ]),
    &variant::ABD
        .correct(ASSUMPTIONS, &[property::LINEARIZABLE, property::FRESH, property::CONVERGES])
        .row(QuorumModel { guarantee: ConsistencyGuarantee::Linearizable, ..STRICT.model }),
    &variant::SLOPPY
        .naive(SLOPPY_WRITE, ASSUMPTIONS, &[property::FRESH])
        .row(STRICT.model)
        .preset(&[setting::SERVERS.preset(5), without![Rule::OwnReplicas, Rule::WriteBack]]),
    &variant::LWW
        .naive(SKEWED_CLOCK, ASSUMPTIONS, &[property::FRESH, property::NO_UPDATE_LOST])
        .row(QuorumModel { has_carts: true, ..STRICT.model })
        .preset(&[setting::VERSIONS.preset(Versioning::Clock), without![Rule::WriteBack]]),
    &variant::SIBLINGS
        .correct(ASSUMPTIONS, &[property::NO_UPDATE_LOST, property::CONVERGES])
        .row(QuorumModel { guarantee: ConsistencyGuarantee::NoLostUpdates, has_carts: true })
        .preset(&[
            setting::SERVERS.preset(5),
            setting::VERSIONS.preset(Versioning::Vector),
            without![Rule::OwnReplicas, Rule::WriteBack],
        ]),
];

/// Strict quorums (R + W > N) without write-back.
const STRICT: VariantRow<QuorumModel> = variant::STRICT
    .correct(ASSUMPTIONS, &[property::FRESH, property::CONVERGES])
    .row(QuorumModel { guarantee: ConsistencyGuarantee::Fresh, has_carts: false })
    .preset(&[without![Rule::WriteBack]]);
