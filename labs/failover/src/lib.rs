//! The disaster recovery lab: how much data is lost when one of two sites fails, and how long failover takes.
//!
//! All variants run [`faultscope_protocol::failover`]. They differ in whether failover is automatic and in
//! which rule is disabled.

mod assumptions;
mod experiments;
mod model;
mod properties;
mod query;
mod skills;
mod strings;
mod view;

use faultscope_lab::prelude::*;
use faultscope_protocol::failover::{Failover, FailoverTrigger, Rule};

use self::assumptions::ASSUMPTIONS;
pub use self::experiments::EXPERIMENTS;
use self::model::FailoverModel;
pub use self::skills::SKILLS;
use self::strings::{property, setting, variant};

type World<'a> = TypedWorld<'a, Failover>;
type Node<'a> = TypedNode<'a, Failover>;
type Step<'a> = TypedStep<'a, Failover>;

/// The disaster recovery lab.
pub static LAB: Lab = Lab {
    variants: VARIANTS,
    main_settings: &["decider", "beat_us", "detect_us", "decide_us", "start_us", "ttl_us"],
    experiments: experiments::strings::experiment::ALL,
    rule_counterexamples: faultscope_lab::embedded(include_str!("ablations.txt")),
    preview_spec: "failover:witness;r1;s1;think_us=80000-160000;@600000crash.z1",
    opening: "failover:witness;r1;s1;clients=1;think_us=20000-80000;latency_us=20000-25000",
    ..strings::LAB
};

/// Counterexample: write a1 has not been replicated when site 1 and its link fail.
const LOST_WRITE_RUN: &str = "failover:active-passive-async;r1;s1;clients=1;operations=0;latency_us=5000-5000;\
    disk_us=1000-1000;@300000cut.n1.n2;@301000do.c1.write;@400000crash.z1;@401000heal";

/// Counterexample: only the link between the sites fails, and each site presumes that the other is down.
const SPLIT_BRAIN_RUN: &str = "failover:two-sites;r1;s1;clients=2;operations=0;latency_us=5000-5000;\
    disk_us=1000-1000;@300000cut.n1.n2";

/// Automatic failover arbitrated by the witness.
static WITH_WITNESS: VariantRow<FailoverModel> =
    variant::WITNESS.correct(ASSUMPTIONS, CLAIMS).row(FailoverModel);

/// Asynchronous replication: the active site acknowledges before the standby has the write.
static ASYNC: VariantRow<FailoverModel> = variant::ACTIVE_PASSIVE_ASYNC
    .naive(LOST_WRITE_RUN, ASSUMPTIONS, &[property::ACKNOWLEDGED_SURVIVE])
    .row(FailoverModel)
    .preset(&[without![Rule::BothSites]]);

/// All variants. The first is the default.
static VARIANTS: &[&dyn Variant] = &[
    &WITH_WITNESS,
    &variant::SYNC
        .correct(ASSUMPTIONS, CLAIMS)
        .row(FailoverModel)
        .preset(&[setting::DECIDER.preset(FailoverTrigger::Person)]),
    &ASYNC,
    &variant::TWO_SITES
        .naive(SPLIT_BRAIN_RUN, ASSUMPTIONS, &[property::ONE_ACTIVE, property::ACKNOWLEDGED_SURVIVE])
        .row(FailoverModel)
        .preset(&[without![Rule::AskWitness]]),
];

const CLAIMS: &[PropertyId] = &[property::ACKNOWLEDGED_SURVIVE, property::ONE_ACTIVE, property::IN_SYNC];
