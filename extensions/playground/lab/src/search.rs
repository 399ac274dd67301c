//! What a check varies in each challenge, and the requests that it adds to the workload.

use faultscope_lab::coding_task::{Probe, ProbeKind, RoleChange, SearchSpace, Workload};
use faultscope_lab::prelude::*;

use super::Step;
use super::protocol::client::{MAX_DELTA, MAX_VALUE};
use super::protocol::kafka::LOG_COUNT;
use super::protocol::transactions::REGISTER_COUNT;
use super::protocol::{Challenge, Note, RaftPart};
use super::strings::{command_name, setting};

/// The key of a check's first item. The clients' own keys stay below it for three minutes.
const FIRST_KEY: u64 = 99;
/// The number of keys from there that a command can name.
const KEY_COUNT: u64 = 900;

const THREE: Preset = setting::SERVERS.preset(3);
const FOUR: Preset = setting::SERVERS.preset(4);
const FIVE: Preset = setting::SERVERS.preset(5);
/// Five servers allow a minority of two, and four a tie. Three take the least work.
const QUORUM_SIZES: &[Preset] = &[THREE, FIVE, THREE, FIVE, THREE, THREE, THREE, FOUR, THREE, FIVE, FIVE];
/// For the challenges whose runs are too short to make up for many large clusters.
const FEW_LARGE_SIZES: &[Preset] =
    &[THREE, FIVE, THREE, THREE, THREE, THREE, THREE, FOUR, THREE, THREE, FIVE];
/// With twelve servers, one's id is a prefix of another's.
const ID_SIZES: &[Preset] = &[THREE, THREE, FIVE, THREE, THREE, setting::SERVERS.preset(12), THREE];

const USUAL: Workload = Workload { presets: &[], duration_percent: 100 };
/// The log soon exceeds any batch of entries.
const BUSY: Workload = Workload { presets: &[], duration_percent: 150 };
/// Nearly all requests are the check's own. Logs stay short, and a reply still counts after several elections.
const SPARSE: Workload = Workload {
    presets: &[
        setting::CLIENTS.preset(1),
        setting::THINK_US.preset((1_000_000, 1_000_000)),
        setting::TIMEOUT_US.preset(5_000_000),
    ],
    duration_percent: 500,
};
const ONE_CLIENT: Workload = Workload { presets: &[setting::CLIENTS.preset(1)], duration_percent: 150 };
/// The last updates are the check's own, so that no later one repairs what a fault has damaged.
const FEW_UPDATES: &[Preset] = &[setting::UPDATE_WINDOW.preset(1)];
const CONVERGING: &[Workload] = &[
    Workload { presets: FEW_UPDATES, duration_percent: 150 },
    Workload { presets: FEW_UPDATES, duration_percent: 50 },
    USUAL,
    Workload { presets: FEW_UPDATES, duration_percent: 100 },
    Workload { presets: FEW_UPDATES, duration_percent: 150 },
];

/// Returns what a check of a challenge varies. A challenge with its own number of servers keeps it.
pub(super) const fn space(challenge: Challenge) -> SearchSpace {
    let (sizes, workloads): (&[Preset], &[Workload]) = match challenge {
        Challenge::Echo => (&[], &[]),
        Challenge::UniqueIds => (ID_SIZES, &[]),
        Challenge::Counter => (FEW_LARGE_SIZES, CONVERGING),
        Challenge::Broadcast | Challenge::Kafka | Challenge::Transactions => (&[], CONVERGING),
        Challenge::LeaderElection => (FEW_LARGE_SIZES, &[ONE_CLIENT, ONE_CLIENT, USUAL]),
        Challenge::KeyValue | Challenge::Raft => {
            (QUORUM_SIZES, &[SPARSE, SPARSE, SPARSE, SPARSE, SPARSE, SPARSE, BUSY])
        }
    };
    let is_raft = matches!(challenge, Challenge::Raft);
    SearchSpace {
        sizes,
        workloads,
        has_keys: is_raft || matches!(challenge, Challenge::KeyValue),
        is_election: matches!(challenge, Challenge::LeaderElection),
        needs_simultaneous_requests: matches!(challenge, Challenge::UniqueIds),
        // Many Raft servers send entries only with their next heartbeat.
        min_round_trip_us: if is_raft { 70_000 } else { 30_000 },
        role_change: if is_raft { Some(role_change) } else { None },
        needs_snapshots: |settings| settings.read_offered(setting::PART.into()) == Some(RaftPart::Snapshots),
        loads_snapshot: |step| Step::from(step).notes().any(|it| matches!(it, Note::Restored { index: 1.. })),
        only_leader_serves: is_raft,
    }
}

fn role_change(step: &faultscope_sim::Step) -> Option<RoleChange> {
    let mut changes = Step::from(step).notes().filter_map(|note| match note {
        Note::BecameCandidate { .. } => Some(RoleChange::Campaign),
        Note::BecameLeader { .. } => Some(RoleChange::Takeover),
        _ => None,
    });
    changes.next_back()
}

/// Returns whether a program must survive crashes. Only Raft has parts that need not.
pub(super) fn requires_crashes(settings: &Settings) -> bool {
    settings.read(setting::PART) >= RaftPart::Persistence
}

/// Returns the words of the command for a request that a check adds to the workload.
pub(super) fn probe(challenge: Challenge, probe: Probe, settings: &Settings) -> Vec<String> {
    use ProbeKind::{Conditional, Query, Update};
    let Probe { server, kind, item, version, is_alternative } = probe;
    let (key, values) = (FIRST_KEY + item % KEY_COUNT, u64::from(MAX_VALUE));
    let value = |age: u64| 1 + (version + values - age) % values;
    let (name, arguments) = match (challenge, kind) {
        (Challenge::Echo, _) => (command_name::ECHO, vec![]),
        (Challenge::UniqueIds, _) => (command_name::REGENERATE, vec![]),
        (Challenge::LeaderElection, _) => (command_name::LEADER, vec![]),
        (Challenge::Raft, _) if settings.read(setting::PART) == RaftPart::Elections => {
            (command_name::LEADER, vec![])
        }
        (Challenge::Broadcast, Update) => (command_name::BROADCAST, vec![]),
        (Challenge::Counter, Update) => {
            (command_name::ADD, vec![1 + (item + version) % u64::from(MAX_DELTA)])
        }
        (Challenge::Transactions, Update) => (command_name::TXN, vec![item % REGISTER_COUNT as u64]),
        (Challenge::Broadcast | Challenge::Counter | Challenge::Transactions, _) => {
            (command_name::READ, vec![])
        }
        (Challenge::Kafka, Update) => (command_name::SEND, vec![item % LOG_COUNT as u64]),
        (Challenge::Kafka, Conditional) => (command_name::CONSUME, vec![]),
        (Challenge::Kafka, Query) if is_alternative => (command_name::LIST, vec![]),
        (Challenge::Kafka, Query) => (command_name::POLL, vec![]),
        (Challenge::KeyValue | Challenge::Raft, Update) => (command_name::WRITE, vec![key, value(0)]),
        // The latest update may or may not have happened.
        (Challenge::KeyValue | Challenge::Raft, Conditional) => {
            (command_name::CAS, vec![key, value(1 + u64::from(is_alternative)), value(0)])
        }
        (Challenge::KeyValue | Challenge::Raft, Query) => (command_name::READ, vec![key]),
    };
    [name.to_owned(), server.to_string()].into_iter().chain(arguments.iter().map(u64::to_string)).collect()
}
