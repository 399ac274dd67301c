//! The leader election lab: naive tutorial algorithms, the classic algorithms and ZooKeeper's recipe.
//!
//! All variants run [`faultscope_protocol::election`]. Four of them elect through the servers of
//! [`faultscope_protocol::coordination`].

mod assumptions;
mod experiments;
mod model;
mod properties;
mod query;
mod setup;
mod skills;
mod strings;
mod view;

use faultscope_lab::prelude::*;
use faultscope_protocol::coordination::Rule as ServiceRule;
use faultscope_protocol::election::{Election, Rule, Variant as Algorithm};

use self::assumptions::{BULLY_ASSUMPTIONS, RING_ASSUMPTIONS, SERVICE_ASSUMPTIONS, TUTORIAL_ASSUMPTIONS};
pub use self::experiments::EXPERIMENTS;
use self::model::ElectionModel;
pub use self::setup::EDITORS;
pub use self::skills::SKILLS;
use self::strings::{property, setting, timer_name, variant};

type World<'a> = TypedWorld<'a, Election>;
type Node<'a> = TypedNode<'a, Election>;
type Step<'a> = TypedStep<'a, Election>;

/// The election lab.
pub static LAB: Lab = Lab {
    variants: VARIANTS,
    main_settings: &[
        "participants",
        "start",
        "order",
        "heartbeat_us",
        "detect_us",
        "session_timeout_us",
        "latency_us",
        "loss_ppm",
    ],
    experiments: experiments::strings::experiment::ALL,
    rule_counterexamples: faultscope_lab::embedded(include_str!("ablations.txt")),
    preview_spec: "election:bully;r1;s4;start=settled;@50000cut.n1_n2_n3;@900000heal;@1300000crash.n5;@2000000restart.n5",
    opening: "election:bully;r1;s1;start=elect",
    hidden_variants: &["lease-not-extended"],
    hidden_settings: &["service_heartbeat_us", "service_election_us"],
    unnamed_timeouts: &[
        timer_name::COLLECT_TIMEOUT,
        timer_name::ANSWER_TIMEOUT,
        timer_name::COORDINATOR_TIMEOUT,
    ],
    ..strings::LAB
};

const GUARANTEES: &[PropertyId] =
    &[property::ONE_LEADER_AN_EPOCH, property::SAME_LEADER, property::LEADER_ELECTED];
const SAFETY: &[PropertyId] = &[property::ONE_LEADER_AN_EPOCH, property::SAME_LEADER];

/// A fault-free run in which two of five nodes tie for the highest number.
const TIE_RUN: &str = "election:random-max;r1;s1";

/// A fault-free run in which pairwise comparison elects several leaders.
const PAIRWISE_RUN: &str = "election:random-pairwise;r1;s2";

/// A run that is partitioned from the start, so that each side elects a leader.
const PARTITION_RUN: &str = "election:unique-max;r1;s1;@1000cut.n1_n2";

/// A fault-free run in which several candidates read "master" and become leader.
const SINGLE_ZNODE_RUN: &str = "election:znode-same-word;r1;s1";

/// A run in which the leader's crash wakes every other candidate.
const HERD_RUN: &str = "election:znode-herd;r1;s1;@1500000crash.n3";

/// A fault-free run in which every lease expires, and the old leader finds out only after its successor leads.
const UNEXTENDED_LEASE_RUN: &str = "election:lease-not-extended;r1;s1";

static BULLY: VariantRow<ElectionModel> =
    variant::BULLY.correct(BULLY_ASSUMPTIONS, GUARANTEES).row(ElectionModel { algorithm: Algorithm::Bully });

static RING: VariantRow<ElectionModel> = variant::RING
    .correct(RING_ASSUMPTIONS, GUARANTEES)
    .row(ElectionModel { algorithm: Algorithm::Ring })
    .preset(&[setting::DETECT_US.preset(1_000_000)]);

static RANDOM_MAX: VariantRow<ElectionModel> = variant::RANDOM_MAX
    .naive(TIE_RUN, TUTORIAL_ASSUMPTIONS, SAFETY)
    .row(ElectionModel { algorithm: Algorithm::RandomMax })
    .preset(&[without![Rule::TiesById]]);

/// All variants. The first is the default.
static VARIANTS: &[&dyn Variant] = &[
    &BULLY,
    &RING,
    &variant::ZNODE
        .correct(
            SERVICE_ASSUMPTIONS,
            &[
                property::ONE_LEADER_AN_EPOCH,
                property::SAME_LEADER,
                property::LEADER_ELECTED,
                property::WAKES_ONE,
                property::RENEWAL_EXTENDS,
            ],
        )
        .row(ElectionModel { algorithm: Algorithm::Znode }),
    &RANDOM_MAX,
    &variant::RANDOM_PAIRWISE
        .naive(PAIRWISE_RUN, TUTORIAL_ASSUMPTIONS, SAFETY)
        .row(ElectionModel { algorithm: Algorithm::RandomMax })
        .preset(&[without![Rule::GreatestLeads]]),
    &variant::UNIQUE_MAX
        .naive(PARTITION_RUN, TUTORIAL_ASSUMPTIONS, SAFETY)
        .row(ElectionModel { algorithm: Algorithm::RandomMax }),
    &variant::ZNODE_SAME_WORD
        .naive(SINGLE_ZNODE_RUN, TUTORIAL_ASSUMPTIONS, SAFETY)
        .row(ElectionModel { algorithm: Algorithm::ZnodeSameWord }),
    &variant::ZNODE_HERD
        .naive(HERD_RUN, TUTORIAL_ASSUMPTIONS, &[property::WAKES_ONE])
        .row(ElectionModel { algorithm: Algorithm::Znode })
        .preset(&[without![Rule::ZnodeWatch]]),
    &variant::LEASE_NOT_EXTENDED
        .naive(UNEXTENDED_LEASE_RUN, SERVICE_ASSUMPTIONS, &[property::RENEWAL_EXTENDS])
        .row(ElectionModel { algorithm: Algorithm::Znode })
        // As in mongo-leader, a lease is renewed about twice, so its holder is slow to notice that it has expired.
        .preset(&[
            without![ServiceRule::SessionRenewed],
            setting::SESSION_TIMEOUT_US.preset(1_000_000),
            setting::PING_US.preset(450_000),
        ]),
];
