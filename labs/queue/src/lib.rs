//! The message queue lab: a replicated log with producers and a consumer group.
//!
//! Most variants run [`faultscope_protocol::queue`], and each flawed one changes a single setting or rule seen
//! in real deployments. The variants in `work_queue` are work queues, which deliver each message to one worker.

mod assumptions;
mod model;
mod properties;
mod query;
mod skills;
mod strings;
mod view;
mod work_queue;

use faultscope_lab::prelude::*;
use faultscope_protocol::queue::{Acks, Queue, Rule};

use self::assumptions::{
    ANY_CRASHES, FLUSHED_CONSTRAINTS, ONE_CRASH_AT_A_TIME, REPLICATED_CONSTRAINTS, TRANSACTIONAL_CONSTRAINTS,
};
use self::model::QueueModel;
pub use self::skills::SKILLS;
use self::strings::{property, setting, timer_name, variant};

type World<'a> = TypedWorld<'a, Queue>;
type Node<'a> = TypedNode<'a, Queue>;
type Step<'a> = TypedStep<'a, Queue>;

/// The largest value that a command accepts.
const MAX_VALUE: u64 = 999_999;

/// Returns a value above those in `batches`, each of which is a first value and a count. After [`MAX_VALUE`] comes 1.
fn next_value(batches: impl Iterator<Item = (u32, u32)>) -> u64 {
    let last_values = batches.map(|(first, count)| (u64::from(first) + u64::from(count)).saturating_sub(1));
    last_values.max().unwrap_or(0) % MAX_VALUE + 1
}

/// The message queue lab.
pub static LAB: Lab = Lab {
    variants: VARIANTS,
    main_settings: &[
        "brokers",
        "partitions",
        "consumers",
        "acks",
        "min_isr",
        "unclean",
        "workers",
        "prefetch",
        "delivery_limit",
        "poison",
        "work_us",
    ],
    rule_counterexamples: faultscope_lab::embedded(include_str!("ablations.txt")),
    preview_spec: "queue:eligible-leader-replicas;r1;s4;partitions=2;consumers=2;think_us=60000-100000;\
        @900000crash.n2;@1600000restart.n2",
    opening: "queue:eligible-leader-replicas;r1;s1;think_us=60000-100000",
    hidden_settings: &["ahead", "refused", "duplicates_us", "idle_us"],
    unnamed_timeouts: &[timer_name::BROKER_SESSION, timer_name::GROUP_SESSION, work_queue::WORKER_SESSION],
    ..strings::LAB
};

/// Counterexample: with n3 and n4 partitioned away, n2 alone acknowledges a record and then loses it.
const SOLE_REPLICA_LOST: &str = "queue:min-isr-1;r1;s1;sends=0;consumers=0;latency_us=2000-2000;\
    @50000cut.n2_n1_c1.n3_n4;@500000do.c1.send.1.1;@512000crash.n2;@600000restart.n2;@700000heal";

/// Counterexample: n2 acknowledges a record and crashes before it is replicated.
const UNREPLICATED_ACK: &str = "queue:acks-1;r1;s1;sends=0;consumers=0;latency_us=2000-2000;\
    @50000cut.n2.n3_n4;@60000do.c1.send.1.1;@70000crash.n2;@100000heal";

/// Counterexample: the lagging n4 becomes leader while the others are down.
const LAGGING_LEADER: &str = "queue:unclean-election;r1;s1;sends=0;consumers=0;latency_us=2000-2000;\
    @50000cut.n4;@500000do.c1.send.1.1;@600000crash.n2;@600000crash.n3;@700000heal";

/// Counterexample: a lost acknowledgement makes c1 retry.
const SENT_TWICE: &str = "queue:no-idempotence;r1;s1;sends=0;consumers=0;latency_us=2000-2000;\
    @50000do.c1.send.1.1;@51000oneway.n2.c1;@90000heal";

/// Counterexample: the first record is lost and the second arrives.
const LOST_SEND: &str = "queue:fire-and-forget;r1;s1;sends=0;consumers=0;latency_us=2000-2000;\
    @50000cut.c1;@51000do.c1.send.1.1;@60000heal;@70000do.c1.send.2.1";

/// Counterexample: the consumer first polls after two records were produced.
const LATE_JOIN: &str = "queue:joins-late;r1;s1;sends=0;consumers=1;latency_us=2000-2000;\
    @50000do.c1.send.1.2;@150000do.c2.poll;@250000do.c1.send.3.1;@300000do.c2.poll;@400000do.c2.poll";

/// Counterexample: the response to a commit times out.
const COMMITTED_TWICE: &str = "queue:commit-then-abort;r1;s1;sends=0;consumers=0;latency_us=2000-2000;\
    @50000do.c1.send.1.1;@75000oneway.n1.c1;@700000heal";

const NAIVE: QueueModel = QueueModel { setting_constraints: &[] };

/// All variants. The first is the default.
static VARIANTS: &[&dyn Variant] = &[
    &variant::ELIGIBLE_LEADER_REPLICAS
        .correct(
            ONE_CRASH_AT_A_TIME,
            &[
                property::COMMITTED_KEPT,
                property::IN_ORDER,
                property::NO_DUPLICATE,
                property::NO_GAP,
                property::ONE_OWNER,
                property::NONE_SKIPPED,
                property::GROUP_ADVANCES,
            ],
        )
        .row(QueueModel { setting_constraints: REPLICATED_CONSTRAINTS }),
    &variant::ACKS_ALL
        .correct(
            ANY_CRASHES,
            &[
                property::COMMITTED_KEPT,
                property::IN_ORDER,
                property::NO_DUPLICATE,
                property::NO_GAP,
                property::ONE_OWNER,
                property::NONE_SKIPPED,
                property::GROUP_ADVANCES,
            ],
        )
        .row(QueueModel { setting_constraints: FLUSHED_CONSTRAINTS })
        .preset(&[setting::FLUSHES.preset(true), without![Rule::EligibleLeader]]),
    &variant::TRANSACTIONAL
        .correct(
            ONE_CRASH_AT_A_TIME,
            &[
                property::COMMITTED_KEPT,
                property::IN_ORDER,
                property::NO_DUPLICATE,
                property::ONE_OWNER,
                property::NONE_SKIPPED,
                property::GROUP_ADVANCES,
                property::ATOMIC,
                property::NO_HANGING_TRANSACTION,
                property::ABORTED_UNREAD,
            ],
        )
        .row(QueueModel { setting_constraints: TRANSACTIONAL_CONSTRAINTS })
        .preset(&[
            setting::TRANSACTIONS.preset(true),
            setting::READ_COMMITTED.preset(true),
            setting::TOPICS.preset(2),
            setting::PARTITIONS.preset(2),
        ]),
    &variant::ACKS_1
        .naive(UNREPLICATED_ACK, ONE_CRASH_AT_A_TIME, &[property::COMMITTED_KEPT])
        .row(NAIVE)
        .preset(&[setting::ACKS.preset(Acks::One)]),
    &variant::MIN_ISR_1
        .naive(SOLE_REPLICA_LOST, ONE_CRASH_AT_A_TIME, &[property::COMMITTED_KEPT])
        .row(NAIVE)
        .preset(&[setting::MIN_ISR.preset(1)]),
    &variant::UNCLEAN_ELECTION
        .naive(LAGGING_LEADER, ONE_CRASH_AT_A_TIME, &[property::COMMITTED_KEPT])
        .row(NAIVE)
        .preset(&[setting::UNCLEAN.preset(true), without![Rule::EligibleLeader]]),
    &variant::NO_IDEMPOTENCE
        .naive(SENT_TWICE, ONE_CRASH_AT_A_TIME, &[property::IN_ORDER, property::NO_DUPLICATE])
        .row(NAIVE)
        .preset(&[setting::IDEMPOTENCE.preset(false)]),
    &variant::FIRE_AND_FORGET
        .naive(LOST_SEND, ONE_CRASH_AT_A_TIME, &[property::NO_GAP])
        .row(NAIVE)
        .preset(&[setting::ACKS.preset(Acks::Zero), setting::IDEMPOTENCE.preset(false)]),
    &variant::JOINS_LATE
        .naive(LATE_JOIN, ONE_CRASH_AT_A_TIME, &[property::NONE_SKIPPED])
        .row(NAIVE)
        .preset(&[setting::FROM_LATEST.preset(true)]),
    &variant::READ_UNCOMMITTED
        .naive("queue:read-uncommitted;r1;s1", ONE_CRASH_AT_A_TIME, &[property::ABORTED_UNREAD])
        .row(NAIVE)
        .preset(&[
            setting::TRANSACTIONS.preset(true),
            setting::READ_COMMITTED.preset(false),
            setting::TOPICS.preset(2),
            setting::PARTITIONS.preset(2),
        ]),
    &variant::COMMIT_THEN_ABORT
        .naive(COMMITTED_TWICE, ONE_CRASH_AT_A_TIME, &[property::NO_DUPLICATE])
        .row(NAIVE)
        .preset(&[
            setting::TRANSACTIONS.preset(true),
            setting::READ_COMMITTED.preset(true),
            setting::TOPICS.preset(2),
            setting::PARTITIONS.preset(2),
            without![Rule::CommitIsRetried],
        ]),
    &work_queue::WORK_QUEUE,
    &work_queue::CONFIRMS,
    &work_queue::AUTO_ACK,
    &work_queue::PERSISTENT_ONLY,
];
