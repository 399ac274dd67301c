//! The failure detection lab.
//!
//! Most variants run [`faultscope_protocol::detector`] with different methods, and the naive ones disable a
//! rule. The variants in `monitor` use pull-based monitoring instead. Times are at most a fifth of product
//! defaults so that a run is easy to follow; the tests of products use their real values.

mod assumptions;
mod experiments;
mod model;
mod monitor;
mod properties;
mod query;
mod skills;
mod strings;
mod view;

use faultscope_lab::prelude::*;
use faultscope_protocol::detector::{DetectionMethod, Member, Rule};

use self::assumptions::ASSUMPTIONS;
pub use self::experiments::EXPERIMENTS;
use self::model::DetectorModel;
pub use self::skills::SKILLS;
use self::strings::{property, setting, variant};

type World<'a> = TypedWorld<'a, Member>;
type Node<'a> = TypedNode<'a, Member>;
type Step<'a> = TypedStep<'a, Member>;

/// The failure detection lab.
pub static LAB: Lab = Lab {
    variants: VARIANTS,
    main_settings: &[
        "method",
        "members",
        "interval_us",
        "timeout_us",
        "scrape_us",
        "scrape_timeout_us",
        "hold_us",
        "latency_us",
        "loss_ppm",
    ],
    experiments: experiments::strings::experiment::ALL,
    rule_counterexamples: faultscope_lab::embedded(include_str!("ablations.txt")),
    preview_spec: "detector:heartbeat;r1;s1;latency_us=40000-50000;@1000000crash.n3;@3000000restart.n3",
    opening: "detector:heartbeat;r1;s1;latency_us=40000-50000",
    opening_exceptions: &[
        ("ping", &["latency_us"]),
        ("swim", &["latency_us"]),
        ("tcp-check", &["latency_us"]),
        ("scrape", &["latency_us"]),
        ("locate-by-trace", &["latency_us"]),
        ("suspicion", &["latency_us"]),
        ("locate-by-count", &["latency_us"]),
    ],
    hidden_variants: &["eager"],
    hidden_settings: &[
        "alone_us",
        "rules_us",
        "lookback_us",
        "stale_rounds",
        "group_wait_us",
        "group_interval_us",
        "resolve_us",
    ],
    ..strings::LAB
};

const CLAIMS: &[PropertyId] = &[property::COMPLETENESS, property::ACCURACY, property::RESTART_NOTICED];

/// Counterexample: a process hangs while its kernel accepts connections.
const HUNG_PROCESS_RUN: &str = "detector:tcp-check;r1;s1;@1182000do.n3.hang";
const DEAD_MEMBER_RUN: &str = "detector:send-only;r1;s1;@1182000crash.n3";
const EAGER_TIMEOUT_RUN: &str = "detector:eager;r1;s1";

/// All variants. The first is the default.
static VARIANTS: &[&dyn Variant] = &[
    &HEARTBEAT,
    &variant::PING
        .correct(
            ASSUMPTIONS,
            &[property::COMPLETENESS, property::ACCURACY, property::RESTART_NOTICED, property::FLAPPING_SEEN],
        )
        .row(DetectorModel)
        .preset(&[setting::METHOD.preset(DetectionMethod::Ping)]),
    &PHI,
    &SWIM,
    &variant::EAGER
        .naive(EAGER_TIMEOUT_RUN, ASSUMPTIONS, &[property::ACCURACY])
        .row(DetectorModel)
        .preset(&[setting::TIMEOUT_US.preset(202_000), without![Rule::LearnTimeout]]),
    &variant::TCP_CHECK
        .naive(HUNG_PROCESS_RUN, ASSUMPTIONS, &[property::COMPLETENESS])
        .row(DetectorModel)
        .preset(&[setting::METHOD.preset(DetectionMethod::Ping), without![Rule::ProcessAnswers]]),
    &variant::SEND_ONLY
        .naive(DEAD_MEMBER_RUN, ASSUMPTIONS, &[property::COMPLETENESS])
        .row(DetectorModel)
        .preset(&[setting::METHOD.preset(DetectionMethod::Ping), without![Rule::AwaitAck]]),
    &monitor::SCRAPE,
    &monitor::BY_TRACE,
    &monitor::BY_SUSPICION,
    &monitor::BY_COUNT,
];

static HEARTBEAT: VariantRow<DetectorModel> =
    variant::HEARTBEAT.correct(ASSUMPTIONS, CLAIMS).row(DetectorModel);
static PHI: VariantRow<DetectorModel> = variant::PHI
    .correct(ASSUMPTIONS, CLAIMS)
    .row(DetectorModel)
    .preset(&[setting::METHOD.preset(DetectionMethod::Phi)]);
static SWIM: VariantRow<DetectorModel> = variant::SWIM
    .correct(ASSUMPTIONS, CLAIMS)
    .row(DetectorModel)
    .preset(&[setting::METHOD.preset(DetectionMethod::Swim), setting::MEMBERS.preset(5)]);
