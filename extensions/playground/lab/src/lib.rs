//! The playground: the servers run a JavaScript program that the user writes, and built-in clients test it.
//!
//! Each variant is a challenge, with a workload, properties, and a starter and a solution in `programs`.
//! The messages follow Maelstrom's protocol (`doc/workloads.md` in jepsen-io/maelstrom),
//! except for leader election, which Maelstrom does not have. In the Raft challenge, servers also report their roles and
//! entries, and `tool` adapts a Go library to it.
//!
//! The program travels in the link as a setting. A Maelstrom program, or the setting `conventions`, selects the task's
//! `MaelstromTest`, which has other defaults, weaker properties and a finite workload. A `WorkloadGate` holds back its
//! final reads until the world is quiet. They are therefore not actions, and shrinking keeps them.
//!
//! The playground is not in `LABS`, which lists the labs that the course and the conformance tests cover in full.

#![cfg_attr(
    target_family = "wasm",
    allow(dead_code, reason = "the page lacks the tool, which uses some items")
)]

mod assumptions;
mod model;
mod properties;
mod protocol;
mod search;
mod strings;
#[cfg(not(target_family = "wasm"))]
mod tool;
mod view;

use faultscope_lab::coding_task::{Builder, CodingTask};
use faultscope_lab::prelude::*;
use faultscope_lab::{VariantInfo, VariantTraits};

use self::assumptions::ASSUMPTIONS;
use self::model::{ChallengeModel, handler_call, parse};
use self::properties::gossip_glomers;
pub use self::properties::program_kind::is_maelstrom_program;
use self::protocol::{Challenge, PlaygroundNode};
use self::strings::{command, property, setting, variant};
#[cfg(not(target_family = "wasm"))]
pub use self::tool::source as raft_builder_source;

type World<'a> = TypedWorld<'a, PlaygroundNode>;
type Node<'a> = TypedNode<'a, PlaygroundNode>;
type Step<'a> = TypedStep<'a, PlaygroundNode>;

/// The playground lab. On the web, its runs need [`faultscope_sandbox::load`].
pub static LAB: Lab = Lab {
    variants: VARIANTS,
    main_settings: &["part", "servers", "clients", "consistency", "timeout_us", "latency_us", "loss_ppm"],
    preview_spec: "playground:broadcast;r1;s1;code=solution;t60",
    opening: "playground:echo;r1;s1",
    #[cfg(not(target_family = "wasm"))]
    tools: &[tool::TOOL],
    ..strings::LAB
};

const BUILDER: Builder = Builder {
    title: strings::BUILDER_TITLE,
    description: strings::BUILDER_DESCRIPTION,
    file_name: "build-raft.go",
    tool_command: "faultscope tool build-raft LAB_FOLDER",
    command: "go run build-raft.go LAB_FOLDER",
};

/// Returns the builder of a challenge's compiled programs, if it has one.
const fn builder(challenge: Challenge) -> Option<&'static Builder> {
    if matches!(challenge, Challenge::Raft) { Some(&BUILDER) } else { None }
}

const TRAITS: VariantTraits = VariantTraits {
    has_editor: true,
    is_untested: true,
    restores_by_replay: true,
    has_display_ids: true,
    monitors_requests: true,
};

/// Defines a challenge's variant. Its programs are `programs/ID.starter.js` and `programs/ID.solution.js`, which is
/// followed by any `common` file.
macro_rules! challenge {
    (
        $challenge:ident, $strings:ident, $id:literal, $statement:ident, $messages:literal,
        $(common: $common:literal,)?
        claims: [$($claim:ident),*],
        commands: [$($command:ident),*],
        preset: $preset:expr $(,)?
    ) => {{
        const COMMANDS: &[CommandSchema] = &[$(command::$command),*];
        static TASK: CodingTask = CodingTask {
            lab: &LAB,
            statement: strings::$statement,
            messages: $messages,
            starter: include_str!(concat!("programs/", $id, ".starter.js")),
            solution: concat!(include_str!(concat!("programs/", $id, ".solution.js")) $(, include_str!($common))?),
            has_binary: faultscope_sandbox::binary::is_loaded,
            uses_stdio: properties::program_kind::uses_stdio,
            handler_call,
            trace_failure: |run, property, last, wording| {
                view::trace_failure(Challenge::$challenge, run, property, last, wording)
            },
            probe: |probe, settings| search::probe(Challenge::$challenge, probe, settings),
            search: search::space(Challenge::$challenge),
            requires_crashes: search::requires_crashes,
            builder: builder(Challenge::$challenge),
            maelstrom: gossip_glomers::maelstrom_test(Challenge::$challenge),
            efficiency: gossip_glomers::efficiency_test(Challenge::$challenge),
        };
        const INFO: VariantInfo = VariantInfo {
            traits: TRAITS,
            ..variant::$strings.correct(ASSUMPTIONS, &[property::NO_ERRORS, property::VALID_REPLIES, $(property::$claim),*])
        };
        &INFO.row(ChallengeModel {
                challenge: Challenge::$challenge,
                task: &TASK,
                commands: COMMANDS,
                parse_command: |words| parse(COMMANDS, words),
            }).preset($preset)
    }};
}

/// All challenges, the easiest first.
static VARIANTS: &[&dyn Variant] = &[
    challenge!(
        Echo, ECHO, "echo", TASK_ECHO, "echo {echo} → echo_ok {echo}",
        claims: [AVAILABLE, RESPONSIVE],
        commands: [ECHO],
        preset: &[],
    ),
    challenge!(
        UniqueIds, UNIQUE_IDS, "unique-ids", TASK_UNIQUE_IDS, "generate → generate_ok {id}",
        claims: [AVAILABLE, UNIQUE, RESPONSIVE, MAJORITY_SERVES],
        commands: [GENERATE, REGENERATE],
        // Requests must sometimes arrive in the same millisecond, or timestamps would pass as ids.
        preset: &[setting::CLIENTS.preset(3), setting::THINK_US.preset((10_000, 60_000))],
    ),
    challenge!(
        Broadcast, BROADCAST, "broadcast", TASK_BROADCAST,
        "broadcast {message} → broadcast_ok\nread → read_ok {messages}\ntopology {topology: {n1: [\"n2\", …], …}}",
        claims: [AVAILABLE, INTEGRITY, DELIVERED, MAJORITY_SERVES, MONOTONIC_MESSAGES],
        commands: [BROADCAST, READ_MESSAGES],
        preset: &[setting::SERVERS.preset(5)],
    ),
    challenge!(
        Counter, G_COUNTER, "g-counter", TASK_G_COUNTER, "add {delta} → add_ok\nread → read_ok {value}",
        claims: [AVAILABLE, NO_OVERCOUNT, CONVERGES, MAJORITY_SERVES, MONOTONIC_VALUE],
        commands: [ADD, READ_COUNTER],
        preset: &[],
    ),
    challenge!(
        Kafka, KAFKA, "kafka", TASK_KAFKA,
        "send {key, msg} → send_ok {offset}\npoll {offsets: {key: offset}} → poll_ok {msgs: {key: [[offset, msg], …]}}\n\
        commit_offsets {offsets} → commit_offsets_ok\nlist_committed_offsets {keys} → list_committed_offsets_ok {offsets}",
        claims: [VALID_LOGS, VALID_COMMITS, POLLED, COMMITS_KEPT, MAJORITY_SERVES, MONOTONIC_OFFSETS],
        commands: [SEND, POLL, CONSUME, LIST],
        preset: &[setting::SERVERS.preset(2), setting::CLIENTS.preset(4)],
    ),
    challenge!(
        Transactions, TXN_RW_REGISTER, "txn-rw-register", TASK_TXN_RW_REGISTER,
        "txn {txn: [[\"r\", key, null], [\"w\", key, value], …]} → txn_ok {txn}",
        claims: [ISOLATED, REPLICATED, TOTAL_AVAILABILITY, MAJORITY_SERVES],
        commands: [TXN, READ_REGISTERS],
        preset: &[setting::SERVERS.preset(2), setting::CLIENTS.preset(4)],
    ),
    challenge!(
        LeaderElection, LEADER_ELECTION, "leader-election", TASK_LEADER_ELECTION, "leader → leader_ok {term, leader}",
        claims: [AVAILABLE, ONE_LEADER, FAILOVER, AGREEMENT, MAJORITY_ELECTS, MONOTONIC_TERM],
        commands: [LEADER],
        preset: &[setting::THINK_US.preset((20_000, 80_000))],
    ),
    challenge!(
        KeyValue, LIN_KV, "lin-kv", TASK_LIN_KV,
        "read {key} → read_ok {value}\nwrite {key, value} → write_ok\ncas {key, from, to} → cas_ok\n… → error {code}",
        common: "programs/raft.common.js",
        claims: [LINEARIZABLE, PROGRESS, MAJORITY_SERVES, SAME_ENTRIES],
        commands: [WRITE, READ, CAS],
        preset: &[setting::CLIENTS.preset(3), setting::THINK_US.preset((40_000, 160_000))],
    ),
    challenge!(
        Raft, RAFT, "raft", TASK_RAFT,
        "read {key} → read_ok {value}\nwrite {key, value} → write_ok\ncas {key, from, to} → cas_ok\n\
        leader → leader_ok {term, leader}\n… → error {code}",
        common: "programs/raft.common.js",
        claims: [REPORTED, ELECTION_SAFETY, SAME_ENTRIES, IN_ORDER, LINEARIZABLE, PROGRESS, MAJORITY_SERVES],
        commands: [WRITE, READ, CAS, LEADER],
        // Solutions that were written for a network without latency may give up on a call after 50 ms.
        preset: &[engine::LATENCY_US.preset((5_000, 15_000))],
    ),
];
