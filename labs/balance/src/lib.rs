//! The load balancing lab: how a balancer spreads requests over servers and reacts when one fails.
//!
//! All variants run [`faultscope_protocol::balance`] with different settings; the naive ones disable checks
//! or rules. Times and rates are far below product defaults so that a run is easy to follow. The tests and
//! lessons that quote a measurement use the products' values where they matter.

mod assumptions;
mod experiments;
mod model;
mod properties;
mod query;
mod skills;
mod strings;
mod view;

use faultscope_lab::prelude::*;
use faultscope_protocol::balance::{Algorithm, Balance, HealthChecking, LimiterKind, Rule};

use self::assumptions::{ASSUMPTIONS, RATE_LIMIT_ASSUMPTIONS};
pub use self::experiments::EXPERIMENTS;
use self::model::BalanceModel;
pub use self::skills::SKILLS;
use self::strings::{property, setting, variant};

type World<'a> = TypedWorld<'a, Balance>;
type Node<'a> = TypedNode<'a, Balance>;
type Step<'a> = TypedStep<'a, Balance>;

/// The maximum request rate per second, number of users or size of a burst of a client.
const MAX_LOAD: u64 = 1_000;

/// The load balancing lab.
pub static LAB: Lab = Lab {
    variants: VARIANTS,
    main_settings: &["algorithm", "servers", "checks", "retries", "breaker", "limiter"],
    experiments: experiments::strings::experiment::ALL,
    rule_counterexamples: faultscope_lab::embedded(include_str!("ablations.txt")),
    preview_spec: "balance:round-robin;r1;s4;requests=0;workers=2;service_us=60000;@5000do.c1.rate.45;\
        @10000do.c2.rate.40;@700000crash.n3;@2000000restart.n3",
    opening: "balance:round-robin;r1;s1;requests=0;workers=6;service_us=100000;latency_us=40000-50000;check_timeout_us=110000;\
        server_timeout_us=450000;client_timeout_us=1500000;@1000do.c1.rate.30;@17000do.c2.rate.30",
    opening_exceptions: &[(
        "retry-storm",
        &[
            "workers",
            "service_us",
            "latency_us",
            "check_timeout_us",
            "server_timeout_us",
            "client_timeout_us",
        ],
    )],
    hidden_settings: &["check_for", "eject_on", "retry_on", "failures", "slow_start_us"],
    ..strings::LAB
};

const CLAIMS: &[PropertyId] = &[
    property::DOWN_GETS_NONE,
    property::ANSWERED_ONCE,
    property::LITTLES_LAW,
    property::DEAD_LEFT_OUT,
    property::UP_STAYS_UP,
    property::HEALTHY_ANSWERS,
];

const RATE_LIMIT_CLAIMS: &[PropertyId] = &[
    property::DOWN_GETS_NONE,
    property::ANSWERED_ONCE,
    property::LITTLES_LAW,
    property::DEAD_LEFT_OUT,
    property::UP_STAYS_UP,
    property::HEALTHY_ANSWERS,
    property::WITHIN_LIMIT,
];

const DEAD_SERVER_RUN: &str = "balance:no-checks;r1;s1;@1000000crash.n3";
/// Counterexample: one server is down for two seconds, and requests still fail ten seconds later.
const RETRY_STORM_RUN: &str = "balance:retry-storm;r1;s1;requests=0;@100000do.c1.rate.42;@3000000crash.n2;@5000000restart.n2;\
    @15176500do.c1.get.usual";

/// All variants. The first is the default.
static VARIANTS: &[&dyn Variant] = &[
    &ROUND_ROBIN,
    &variant::RANDOM
        .correct(ASSUMPTIONS, CLAIMS)
        .row(BalanceModel)
        .preset(&[setting::ALGORITHM.preset(Algorithm::Random)]),
    &variant::WEIGHTED
        .correct(ASSUMPTIONS, CLAIMS)
        .row(BalanceModel)
        .preset(&[setting::FIRST_WEIGHT.preset(5)]),
    &variant::LEAST_CONNECTIONS
        .correct(ASSUMPTIONS, CLAIMS)
        .row(BalanceModel)
        .preset(&[setting::ALGORITHM.preset(Algorithm::LeastConnections)]),
    &variant::TWO_CHOICES
        .correct(ASSUMPTIONS, CLAIMS)
        .row(BalanceModel)
        .preset(&[setting::ALGORITHM.preset(Algorithm::TwoChoices)]),
    &variant::REGISTRY
        .correct(ASSUMPTIONS, CLAIMS)
        .row(BalanceModel)
        .preset(&[setting::CHECKS.preset(HealthChecking::Registry)]),
    &variant::RATE_LIMIT
        .correct(RATE_LIMIT_ASSUMPTIONS, RATE_LIMIT_CLAIMS)
        .row(BalanceModel)
        .preset(&[setting::LIMITER.preset(Some(LimiterKind::TokenBucket))]),
    &variant::NO_CHECKS
        .naive(DEAD_SERVER_RUN, ASSUMPTIONS, &[property::DEAD_LEFT_OUT])
        .row(BalanceModel)
        .preset(&[setting::CHECKS.preset(HealthChecking::None)]),
    &variant::RETRY_STORM
        .naive(RETRY_STORM_RUN, ASSUMPTIONS, &[property::HEALTHY_ANSWERS])
        .row(BalanceModel)
        .preset(&[
            setting::WORKERS.preset(1),
            setting::SERVICE_US.preset(50_000),
            setting::RETRIES.preset(2),
            without![Rule::RetryBudget],
        ]),
];

static ROUND_ROBIN: VariantRow<BalanceModel> =
    variant::ROUND_ROBIN.correct(ASSUMPTIONS, CLAIMS).row(BalanceModel);
