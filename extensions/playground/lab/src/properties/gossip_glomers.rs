//! The conditions and goals of the original challenges (<https://fly.io/dist-sys>).

use faultscope_lab::coding_task::{EfficiencyGoal, EfficiencyTest, MaelstromTest};
use faultscope_lab::prelude::*;

use super::program_kind::uses_stdio;
use super::stable_latency::stable_latencies_ms;
use crate::protocol::Challenge;
use crate::strings::{self, property, setting};

/// The properties that are checked under Maelstrom's conventions, although Maelstrom accepts their violation.
const BEYOND_CHALLENGE: &[PropertyId] =
    &[property::VALID_READS, property::EVERY_FINAL_READ, property::OFFSETS_LISTED, property::OWN_SOURCE];

/// Returns whether a run follows Maelstrom's conventions.
pub(crate) fn is_maelstrom(settings: &Settings) -> bool {
    // Raft does not offer the setting, because its rules are the same for every kind of program.
    settings.read_offered(setting::CONVENTIONS.into()).is_some_and(|is_set| is_set || uses_stdio(settings))
}

/// Lists the defaults of a Gossip Glomers challenge. Maelstrom's links keep order and have no latency of their own, and
/// solutions choose their timeouts accordingly.
macro_rules! presets {
    (servers: $servers:expr, requests: $requests:expr, max_think_us: $think_us:expr) => {{
        const PRESETS: &[Preset] = &[
            setting::SERVERS.preset($servers),
            setting::CLIENTS.preset(3),
            setting::UPDATE_WINDOW.preset($requests),
            setting::THINK_US.preset((1_000, $think_us)),
            setting::TIMEOUT_US.preset(5_000_000),
            engine::LATENCY_US.preset((1_000, 3_000)),
            engine::FIFO.preset(true),
        ];
        PRESETS
    }};
}

/// Returns how a challenge is checked under Maelstrom's conventions.
pub(crate) const fn maelstrom_test(challenge: Challenge) -> MaelstromTest {
    // Short think times make requests overlap, as they do at the challenges' rates of 100 to 1,000 per second.
    let (has_partitions, presets): (bool, &[Preset]) = match challenge {
        Challenge::Echo => (false, presets!(servers: 1, requests: 10, max_think_us: 300_000)),
        Challenge::UniqueIds => (true, presets!(servers: 3, requests: 50, max_think_us: 3_000)),
        Challenge::Broadcast => (true, presets!(servers: 5, requests: 15, max_think_us: 300_000)),
        Challenge::Counter => (true, presets!(servers: 3, requests: 25, max_think_us: 60_000)),
        Challenge::Kafka => (false, presets!(servers: 2, requests: 30, max_think_us: 20_000)),
        Challenge::Transactions => (true, presets!(servers: 2, requests: 50, max_think_us: 6_000)),
        Challenge::LeaderElection | Challenge::KeyValue | Challenge::Raft => (true, &[]),
    };
    MaelstromTest {
        is_selected: is_maelstrom,
        presets,
        has_partitions,
        is_finite: challenge.is_gossip_glomers(),
        stricter: BEYOND_CHALLENGE,
    }
}

/// Returns a challenge's efficiency goals.
pub(crate) const fn efficiency_test(challenge: Challenge) -> Option<&'static EfficiencyTest> {
    if matches!(challenge, Challenge::Broadcast) { Some(&BROADCAST_EFFICIENCY) } else { None }
}

/// Challenges 3d and 3e: `--node-count 25 --time-limit 20 --rate 100 --latency 100`.
const BROADCAST_EFFICIENCY: EfficiencyTest = EfficiencyTest {
    conditions: strings::EFFICIENCY_CONDITIONS,
    presets: &[
        setting::CONVENTIONS.preset(true),
        setting::SERVERS.preset(25),
        setting::CLIENTS.preset(25),
        setting::UPDATE_WINDOW.preset(80),
        setting::RATE.preset(100),
        setting::THINK_US.preset((1_000, 1_000)),
        engine::LATENCY_US.preset((100_000, 100_000)),
    ],
    requests: 25 * 80 + 25,
    goals: &[
        EfficiencyGoal { id: "3d", messages_per_operation: 30, median_latency_ms: 400, max_latency_ms: 600 },
        EfficiencyGoal {
            id: "3e",
            messages_per_operation: 20,
            median_latency_ms: 1_000,
            max_latency_ms: 2_000,
        },
    ],
    stable_latencies_ms,
};
