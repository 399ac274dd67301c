//! The replication lab: a primary, its standbys, and which acknowledged writes survive a failover.
//!
//! All variants run [`faultscope_protocol::replication`]. They differ in how many standbys confirm a write,
//! how many are consulted before a promotion, and which rule is disabled.

mod assumptions;
mod experiments;
mod model;
mod properties;
mod query;
mod skills;
mod strings;
mod view;

use faultscope_lab::prelude::*;
use faultscope_protocol::replication::{Replication, ReplicationMode, Rule};

use self::assumptions::ASSUMPTIONS;
pub use self::experiments::EXPERIMENTS;
use self::model::ReplicationModel;
pub use self::skills::SKILLS;
use self::strings::{property, setting, variant};

type World<'a> = TypedWorld<'a, Replication>;
type Node<'a> = TypedNode<'a, Replication>;
type Step<'a> = TypedStep<'a, Replication>;

/// The replication lab.
pub static LAB: Lab = Lab {
    variants: VARIANTS,
    main_settings: &["standbys", "wait_for", "confirm", "ask", "detect_us", "latency_us"],
    experiments: experiments::strings::experiment::ALL,
    rule_counterexamples: faultscope_lab::embedded(include_str!("ablations.txt")),
    preview_spec: "replication:quorum-ack;r1;s1;clients=1;latency_us=5000-15000;apply_us=20000;\
        @900000crash.n1;@2000000restart.n1",
    opening: "replication:quorum-ack;r1;s1;clients=1;latency_us=5000-15000;apply_us=20000",
    hidden_settings: &["named", "busy_one_in"],
    ..strings::LAB
};

/// Counterexample: the partitioned n1 acknowledges a1 without replicating it, then crashes.
const LOST_WRITE: &str = "replication:async;r1;s1;clients=1;operations=0;latency_us=5000-5000;disk_us=1000-1000;\
    @300000cut.n1.n2_n3;@301000do.c1.write;@400000crash.n1;@401000heal";

/// Counterexample: the only standby is down past the semi-synchronous timeout, and the primary crashes after
/// acknowledging alone.
const DEGRADED: &str = "replication:semi-sync;r1;s1;clients=1;operations=0;latency_us=5000-5000;\
    disk_us=1000-1000;@300000crash.n2;@301000do.c1.write;@1500000crash.n1;@1501000restart.n2";

/// Counterexample: n1 is partitioned from the manager but not from its client, so two servers accept writes.
const TWO_WRITERS: &str = "replication:no-fencing;r1;s1;clients=2;operations=0;latency_us=5000-5000;\
    disk_us=1000-1000;@300000cut.n1_c1.n2_n3_n4_c2;@1200000do.c1.write;@1200000do.c2.write";

/// Counterexample: a temporary partition makes the standbys stop replicating, and the primary later crashes.
const FALSE_SUSPICION: &str = "replication:pull-copy;r1;s1;clients=1;operations=30;@1500000cut.n1.n2_n3;\
    @4000000heal;@6000000crash.n1;@7000000restart.n1";

/// Writes are acknowledged without confirmation.
static ASYNC: VariantRow<ReplicationModel> = variant::ASYNC
    .naive(LOST_WRITE, ASSUMPTIONS, &[property::ACKNOWLEDGED_SURVIVE])
    .row(ReplicationModel)
    .preset(&[setting::WAIT_FOR.preset(0)]);

/// All variants. The first is the default.
static VARIANTS: &[&dyn Variant] = &[
    &variant::QUORUM_ACK.correct(ASSUMPTIONS, CLAIMS).row(ReplicationModel),
    &variant::SYNC
        .correct(ASSUMPTIONS, CLAIMS)
        .row(ReplicationModel)
        .preset(&[setting::WAIT_FOR.preset(4), setting::ASK.preset(1)]),
    &ASYNC,
    &variant::SEMI_SYNC
        .naive(DEGRADED, ASSUMPTIONS, &[property::ACKNOWLEDGED_SURVIVE])
        .row(ReplicationModel)
        .preset(&[setting::STANDBYS.preset(1), setting::ASK.preset(1), without![Rule::KeepWaiting]]),
    &variant::NO_FENCING
        .naive(
            TWO_WRITERS,
            ASSUMPTIONS,
            &[property::ONE_WRITER, property::ACKNOWLEDGED_SURVIVE, property::LOG_PREFIX],
        )
        .row(ReplicationModel)
        .preset(&[setting::WAIT_FOR.preset(0), without![Rule::Fence]]),
    &variant::PULL_COPY
        .naive(FALSE_SUSPICION, ASSUMPTIONS, &[property::CAUGHT_UP, property::ACKNOWLEDGED_SURVIVE])
        .row(ReplicationModel)
        .preset(&[
            setting::WAIT_FOR.preset(0),
            setting::COPYING.preset(ReplicationMode::Pull),
            without![Rule::PullAgain],
        ]),
];

const CLAIMS: &[PropertyId] = &[
    property::ACKNOWLEDGED_SURVIVE,
    property::LOG_PREFIX,
    property::ONE_WRITER,
    property::PRIMARY_READS,
    property::CAUGHT_UP,
];
