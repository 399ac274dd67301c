//! The distributed lock lab: clients increment a shared counter under various locks, correct and flawed.
//!
//! Every variant runs [`faultscope_protocol::lock`].

mod assumptions;
mod model;
mod properties;
mod query;
mod skills;
mod strings;
mod view;

use faultscope_lab::prelude::*;
use faultscope_protocol::lock::{Fsync, Lock, Rule, Variant as LockKind};

use self::assumptions::{ASSUMPTIONS, FENCED_ASSUMPTIONS, REDLOCK_ASSUMPTIONS, SERVICE_ASSUMPTIONS};
use self::model::LockModel;
pub use self::skills::SKILLS;
use self::strings::{property, setting, variant};

type World<'a> = TypedWorld<'a, Lock>;
type Node<'a> = TypedNode<'a, Lock>;
type Step<'a> = TypedStep<'a, Lock>;

/// The distributed lock lab.
pub static LAB: Lab = Lab {
    variants: VARIANTS,
    main_settings: &[
        "clients",
        "work_us",
        "ttl_us",
        "session_timeout_us",
        "fencing",
        "masters",
        "replicas",
        "watches",
        "latency_us",
    ],
    rule_counterexamples: faultscope_lab::embedded(include_str!("ablations.txt")),
    preview_spec: "lock:ttl-fenced;r1;s1;clients=2;work_us=150000;@100000pause.c1;@600000resume.c1",
    opening: "lock:ttl-fenced;r1;s1;clients=2;work_us=150000",
    hidden_settings: &["session_least_us", "session_tick_us"],
    ..strings::LAB
};

/// c1 crashes while holding the lock and restarts unaware of it.
const ORPHANED_KEY_RUN: &str = "lock:setnx;r1;s1;@18000crash.c1;@50000restart.c1";

/// c1 crashes while holding a persistent znode and restarts unaware of it.
const ORPHANED_ZNODE_RUN: &str = "lock:znode-persistent;r1;s1;increments=0;work_us=500000;\
    @800000do.c1.increment;@1000000crash.c1;@1050000restart.c1;@1100000do.c2.increment";

/// c1 pauses between its read and its write while c2 increments.
const REDLOCK_PAUSE_RUN: &str = "lock:redlock;r1;s1;increments=0;clients=2;latency_us=2000-2000;\
    work_us=100000;ttl_us=1000000;@10000do.c1.increment;@60000pause.c1;@1100000do.c2.increment;@1500000resume.c1";

/// The same pause as [`REDLOCK_PAUSE_RUN`], with a single store.
const TTL_PAUSE_RUN: &str = "lock:ttl;r1;s1;increments=0;clients=2;latency_us=2000-2000;\
    work_us=100000;ttl_us=1000000;@10000do.c1.increment;@60000pause.c1;@1100000do.c2.increment;@1500000resume.c1";

/// All responses are lost, so clients release expired locks and thereby delete those of others.
const UNSAFE_DELETE_RUN: &str = "lock:ttl-plain-del;r1;s41;@400000oneway.n1_n2.c1_c2_c3";

/// All variants, the default first. A lock without a queue is unfair: the same client can lose every race for it.
static VARIANTS: &[&dyn Variant] = &[
    &variant::TTL_FENCED
        .correct(
            FENCED_ASSUMPTIONS,
            &[
                property::SERVICE_EXCLUSIVE,
                property::NO_LOST_INCREMENT,
                property::NO_STALE_WRITE,
                property::TOKENS_RISE,
                property::LOCK_GRANTED,
            ],
        )
        .unfair()
        .row(LockModel { protocol: LockKind::Store }),
    &variant::ZNODE
        .correct(
            SERVICE_ASSUMPTIONS,
            &[
                property::SERVICE_EXCLUSIVE,
                property::NO_LOST_INCREMENT,
                property::NO_STALE_WRITE,
                property::TOKENS_RISE,
                property::FIFO,
                property::LOCK_GRANTED,
            ],
        )
        .row(LockModel { protocol: LockKind::Znode }),
    &variant::CHUBBY
        .correct(
            SERVICE_ASSUMPTIONS,
            &[
                property::SERVICE_EXCLUSIVE,
                property::NO_LOST_INCREMENT,
                property::NO_STALE_WRITE,
                property::TOKENS_RISE,
                property::LOCK_GRANTED,
            ],
        )
        .unfair()
        .row(LockModel { protocol: LockKind::Chubby })
        .preset(&[setting::SERVERS.preset(5)]),
    &variant::TTL
        .naive(TTL_PAUSE_RUN, ASSUMPTIONS, &[property::NO_LOST_INCREMENT, property::NO_STALE_WRITE])
        .unfair()
        .row(LockModel { protocol: LockKind::Store })
        .preset(&[without![Rule::Fence]]),
    &variant::TTL_PLAIN_DEL
        .naive(
            UNSAFE_DELETE_RUN,
            ASSUMPTIONS,
            &[property::SERVICE_EXCLUSIVE, property::NO_LOST_INCREMENT, property::NO_STALE_WRITE],
        )
        .unfair()
        .row(LockModel { protocol: LockKind::Store })
        .preset(&[without![Rule::Release, Rule::Fence]]),
    &variant::REDLOCK
        .naive(
            REDLOCK_PAUSE_RUN,
            REDLOCK_ASSUMPTIONS,
            &[property::NO_LOST_INCREMENT, property::NO_STALE_WRITE],
        )
        .unfair()
        .row(LockModel { protocol: LockKind::Redlock })
        .preset(&[setting::FSYNC.preset(Fsync::EverySecond)]),
    &variant::ZNODE_PERSISTENT
        .naive(
            ORPHANED_ZNODE_RUN,
            SERVICE_ASSUMPTIONS,
            &[property::LOCK_GRANTED, property::SERVICE_EXCLUSIVE],
        )
        .row(LockModel { protocol: LockKind::ZnodePersistent }),
    &variant::SETNX
        .naive(ORPHANED_KEY_RUN, ASSUMPTIONS, &[property::LOCK_GRANTED])
        .unfair()
        .row(LockModel { protocol: LockKind::Store })
        .preset(&[without![Rule::Release, Rule::Expiry, Rule::Fence]]),
    &variant::SETEX_FIRST
        .naive(
            "lock:setex-first;r1;s0",
            ASSUMPTIONS,
            &[property::SERVICE_EXCLUSIVE, property::NO_LOST_INCREMENT],
        )
        .unfair()
        .row(LockModel { protocol: LockKind::SetExFirst }),
    &variant::LOCAL_MUTEX
        .naive(
            "lock:local-mutex;r1;s0",
            ASSUMPTIONS,
            &[property::SERVICE_EXCLUSIVE, property::NO_LOST_INCREMENT],
        )
        .row(LockModel { protocol: LockKind::LocalMutex }),
    &variant::NONE
        .naive("lock:none;r1;s0", ASSUMPTIONS, &[property::NO_LOST_INCREMENT])
        .row(LockModel { protocol: LockKind::None }),
];
