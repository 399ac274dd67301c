//! Scripted quorum tests, followed by randomised runs with crashes, partitions and message loss.

use std::collections::{BTreeMap, BTreeSet};

use faultscope_core::{DisabledRules, NodeId, Note as _, Outcome, Reply as _};

use crate::test_cluster::{
    self, Chaos, ChaosStep, Network, TestOracle, c, disable, for_each_disabled_rule, n,
};
use faultscope_protocol::quorum::*;

/// Five servers and two clients. The replicas of k1 are n1, n2 and n3.
type Cluster = test_cluster::TestCluster<Quorum, StaleReadOracle>;

/// An oracle that detects stale reads. Time is measured in steps.
#[derive(Default)]
struct StaleReadOracle {
    step: u64,
    /// The start and, if it completed, the end of each write, by value.
    writes: BTreeMap<u32, (u64, Option<u64>)>,
    /// The latest start of any completed write. Writes that ended before it are overwritten.
    newest: u64,
    /// The value of `newest` when each client's pending read began.
    reads: BTreeMap<NodeId, u64>,
    completed: u64,
    stale: Vec<String>,
}

impl TestOracle<Quorum> for StaleReadOracle {
    fn on_step(&mut self, _: NodeId, _: &Quorum) {
        self.step += 1;
    }

    fn on_reply(&mut self, node: NodeId, command: &Command, reply: &Reply) {
        self.completed += u64::from(reply.outcome() == Outcome::Ok);
        match (command, reply) {
            (Command::Write { value, .. }, Reply::Written { .. }) => {
                if let Some(write) = self.writes.get_mut(value) {
                    write.1 = Some(self.step);
                    self.newest = self.newest.max(write.0);
                }
            }
            (Command::Read { .. }, Reply::Value { records, .. }) => {
                let newest = self.reads.remove(&node).unwrap_or(0);
                let ended = |value: &u32| self.writes.get(value).and_then(|write| write.1);
                let is_overwritten = |value: &u32| ended(value).is_some_and(|ended| ended < newest);
                let values = items(records);
                if newest > 0 && values.iter().all(is_overwritten) {
                    self.stale.push(format!("{node} reads {values:?} at {}", self.step));
                }
            }
            _ => drop(self.reads.remove(&node)),
        }
    }
}

const ALL_RULES: DisabledRules = DisabledRules(0);
/// Dynamo's configuration: sloppy quorums and no write-back.
const DYNAMO: DisabledRules = DisabledRules(1 << Rule::OwnReplicas as u64 | 1 << Rule::WriteBack as u64);

impl Cluster {
    fn for_quorum(without: DisabledRules, versions: Versioning) -> Self {
        Self::new(Params { without, versions, ..Params::default() }, &[(5, 0)], 2)
    }

    /// Runs a command whose messages reach only `servers`.
    fn execute_on(&mut self, client: u16, command: Command, servers: &[u16]) -> Option<Reply> {
        let op = self.command(c(client), command);
        self.settle_dropping(|envelope| {
            let server = if envelope.to.is_client() { envelope.from } else { envelope.to };
            !servers.contains(&server.number())
        });
        self.replies.get(&op).cloned()
    }

    fn write(&mut self, client: u16, value: u32, servers: &[u16]) -> Option<Reply> {
        self.execute_on(client, Command::Write { key: 1, value }, servers)
    }

    fn read(&mut self, client: u16, servers: &[u16]) -> Vec<u32> {
        match self.execute_on(client, Command::Read { key: 1 }, servers) {
            Some(Reply::Value { records, .. }) => items(&records),
            other => panic!("{other:?}"),
        }
    }

    fn stored(&self, server: u16) -> Vec<u32> {
        self.nodes[&n(server)].disk.store.get(&1).map_or(Vec::new(), items)
    }
}

#[test]
fn stale_replica_is_outvoted_and_repaired() {
    for (without, read) in [(ALL_RULES, 2), (disable!(Rule::NewestVersion), 1)] {
        let mut cluster = Cluster::for_quorum(without, Versioning::Number);
        cluster.write(1, 1, &[1, 2, 3]);
        cluster.write(1, 2, &[2, 3]);
        assert_eq!((cluster.stored(1), cluster.stored(2)), (vec![1], vec![2]));
        for _ in 0..6 {
            assert_eq!(cluster.read(2, &[1, 2]), [read], "{without:?}");
        }
        assert_eq!(cluster.stored(1), [read]);
    }
}

#[test]
fn timeout_fails_reads_and_leaves_writes_indeterminate() {
    let mut cluster = Cluster::for_quorum(ALL_RULES, Versioning::Number);
    cluster.command(c(1), Command::Read { key: 1 });
    cluster.in_flight.clear();
    cluster.fire(c(1), Timer::Timeout);
    assert_eq!(cluster.replies[&1], Reply::Unavailable);
    cluster.command(c(1), Command::Write { key: 1, value: 1 });
    cluster.deliver_matching(|envelope| !matches!(envelope.body, Message::Put { .. }));
    cluster.fire(c(1), Timer::Timeout);
    assert_eq!(cluster.replies[&2], Reply::Unknown);
    cluster.settle();
    assert_eq!(cluster.stored(3), [1], "the timed-out write should still take effect");
}

/// Without write-back, one read can see a write in progress and a later read can miss it.
#[test]
fn write_back_prevents_read_inversion() {
    for (without, second) in [(ALL_RULES, 2), (disable!(Rule::WriteBack), 1)] {
        let mut cluster = Cluster::for_quorum(without, Versioning::Number);
        cluster.write(1, 1, &[1, 2, 3]);
        cluster.command(c(1), Command::Write { key: 1, value: 2 });
        cluster.deliver_matching(|envelope| !matches!(envelope.body, Message::Put { .. }));
        cluster.deliver_matching(|envelope| envelope.to == n(1));
        cluster.in_flight.clear();
        // Drop the read repair that follows the read.
        let op = cluster.command(c(2), Command::Read { key: 1 });
        cluster.deliver_matching(|envelope| {
            !matches!(envelope.body, Message::Repair { .. })
                && [envelope.from, envelope.to].iter().all(|&it| it != n(3))
        });
        cluster.in_flight.clear();
        assert!(matches!(&cluster.replies[&op], Reply::Value { records, .. } if items(records) == [2]));
        assert_eq!(cluster.read(2, &[2, 3]), [second], "{without:?}");
    }
}

#[test]
fn fallback_stores_hint_and_hands_it_off() {
    let mut cluster = Cluster::for_quorum(DYNAMO, Versioning::Number);
    cluster.command(c(1), Command::Write { key: 1, value: 7 });
    for _ in 0..2 {
        cluster.settle_dropping(|envelope| !envelope.to.is_client() && envelope.to.number() < 4);
        cluster.fire(c(1), Timer::Patience);
    }
    cluster.settle_dropping(|envelope| !envelope.to.is_client() && envelope.to.number() < 4);
    assert!(matches!(cluster.replies[&1], Reply::Written { .. }));
    assert_eq!((cluster.stored(1), cluster.nodes[&n(4)].disk.hints.len()), (vec![], 1));
    cluster.fire_all(&Timer::Handoff);
    cluster.settle();
    assert_eq!((cluster.stored(1), cluster.stored(2), cluster.stored(4)), (vec![7], vec![7], vec![]));
    assert!(cluster.nodes.values().all(|node| node.disk.hints.is_empty()));
    assert!(cluster.has_note(n(4), Note::HandedOver { key: 1, owner: n(1) }));
}

/// Concurrently updated carts remain siblings until a client that has seen both writes.
#[test]
fn vector_clocks_keep_concurrent_writes() {
    for (versions, seen) in [(Versioning::Vector, vec![6, 7]), (Versioning::Number, vec![7])] {
        let mut cluster = Cluster::for_quorum(DYNAMO, versions);
        cluster.command(c(1), Command::Add { key: 1, value: 6 });
        cluster.command(c(2), Command::Add { key: 1, value: 7 });
        cluster.deliver_matching(|envelope| {
            matches!(envelope.body, Message::Get { .. } | Message::Found { .. })
        });
        cluster.settle();
        assert_eq!(cluster.read(1, &[1, 2, 3]), seen, "{versions:?}");
        cluster.execute_on(2, Command::Add { key: 1, value: 8 }, &[1, 2, 3]);
        let all: Vec<u32> = seen.into_iter().chain([8]).collect();
        assert_eq!(cluster.read(1, &[1, 2, 3]), all);
        assert_eq!(cluster.nodes[&n(1)].disk.store[&1].len(), 1, "the siblings should be merged");
    }
}

#[test]
fn merkle_tree_finds_the_differing_key() {
    let mut cluster =
        Cluster::new(Params { without: disable!(Rule::ReadRepair), ..Params::default() }, &[(3, 0)], 1);
    for key in 1..=MAX_KEYS {
        cluster.execute_on(1, Command::Write { key, value: u32::from(key) }, &[1, 2, 3]);
    }
    cluster.execute_on(1, Command::Write { key: 6, value: 60 }, &[2, 3]);
    cluster.notes.clear();
    cluster.fire(n(1), Timer::AntiEntropy);
    cluster.settle();
    let compared: Vec<String> = cluster.notes.iter().map(|(node, note)| format!("{node} {note:?}")).collect();
    let count = |needle: &str| compared.iter().filter(|line| line.contains(needle)).count();
    assert_eq!((count("OtherBranch"), count("SameBranch"), count("Synced")), (4, 3, 1), "{compared:#?}");
    assert!(cluster.has_note(n(1), Note::Synced { key: 6, with: n(2) }));
    cluster.fire(n(1), Timer::AntiEntropy);
    cluster.settle();
    assert!(cluster.has_note(n(3), Note::SameBranch { branch: Subtree::ROOT, with: n(1) }));
    assert_eq!(Subtree::ROOT.to_string(), "k1–k8");
}

#[test]
fn deleted_value_reappears_without_tombstones() {
    for (without, read) in [(ALL_RULES, vec![]), (disable!(Rule::Tombstone), vec![7])] {
        let mut cluster = Cluster::for_quorum(without, Versioning::Number);
        cluster.write(1, 7, &[1, 2, 3]);
        cluster.execute_on(1, Command::Delete { key: 1 }, &[1, 2]);
        assert_eq!(cluster.read(2, &[2, 3]), read, "{without:?}");
        assert_eq!((cluster.stored(2), cluster.stored(3)), (read.clone(), read));
    }
}

#[test]
fn every_rule_has_a_note() {
    let (key, replica, items) = (1, n(1), vec![1]);
    let (owner, with, branch) = (n(1), n(1), Subtree::ROOT);
    let notes = [
        Note::Read { key, items: items.clone(), siblings: 1 },
        Note::Read { key, items: items.clone(), siblings: 2 },
        Note::PassedOn { key, replica },
        Note::Writes { key, items, replaces: vec![] },
        Note::WroteBack { key },
        Note::Repaired { key, replica },
        Note::AskedAgain { key },
        Note::AskedStandIn { key, silent: n(1), stand_in: n(4) },
        Note::GaveUp { key },
        Note::KeptHint { key, owner },
        Note::HandedOver { key, owner },
        Note::Forgot { key },
        Note::SameBranch { branch, with },
        Note::OtherBranch { branch, with },
        Note::Synced { key, with },
    ];
    let named: BTreeSet<&str> = notes.iter().flat_map(|note| note.rules().ids()).copied().collect();
    let all: BTreeSet<&str> = Rule::ALL.iter().copied().collect();
    assert_eq!(all.difference(&named).copied().collect::<Vec<_>>(), ["stable-storage"]);
}

const CHAOS: Chaos = Chaos {
    steps: 1_499,
    weights: &[
        (100, ChaosStep::NextEvent),
        (1, ChaosStep::FireTimer),
        (6, ChaosStep::SubmitCommand),
        (1, ChaosStep::Crash),
        (1, ChaosStep::Partition),
        (1, ChaosStep::Pause),
        (6, ChaosStep::Restart),
    ],
    network: Network { latency_us: 5_000, tail_latency_us: 60_000, loss_percent: 10, duplicate_percent: 5 },
    disk_us: 1_000,
};

/// Runs two clients that write and read one key under random faults.
fn random_run(params: Params, seed: u64) -> Cluster {
    let mut cluster = Cluster::new(params, &[(5, 0)], 2);
    cluster.run_chaos(&CHAOS, seed, |cluster, step| {
        let client = c(1 + (cluster.rng.below(2)) as u16);
        // Issue one command at a time, or a read's start would include its time in the queue.
        if !matches!(&cluster.nodes[&client].machine, Some(Quorum::Client(client)) if client.call.is_none()) {
            return;
        }
        let (key, value) = (1, 1 + u32::from(step));
        if cluster.rng.one_in(2) {
            cluster.oracle.writes.insert(value, (cluster.oracle.step, None));
            cluster.command(client, Command::Write { key, value });
        } else {
            cluster.oracle.reads.insert(client, cluster.oracle.newest);
            cluster.command(client, Command::Read { key });
        }
    });
    cluster
}

#[test]
#[ignore = "slow"]
fn overlapping_quorums_prevent_stale_reads() {
    let runs = |params: &Params| {
        let params = params.clone();
        (0..60).map(move |seed| random_run(params.clone(), seed))
    };
    for without in [ALL_RULES, disable!(Rule::WriteBack), disable!(Rule::AntiEntropy)] {
        let params = Params { without, ..Params::default() };
        let mut completed = 0;
        for cluster in runs(&params) {
            assert_eq!(cluster.oracle.stale, Vec::<String>::new(), "{without:?}");
            completed += cluster.oracle.completed;
        }
        assert!(completed > 1_000, "{completed}");
    }
    let defaults = Params::default();
    let naive = [
        Params { read_quorum: 1, write_quorum: 1, ..defaults.clone() },
        Params { without: disable!(Rule::NewestVersion), ..defaults.clone() },
        Params { without: disable!(Rule::StableStorage), ..defaults.clone() },
        Params { without: DYNAMO, ..defaults },
    ];
    for params in naive {
        assert!(runs(&params).any(|cluster| !cluster.oracle.stale.is_empty()), "{params:?}");
    }
}

#[test]
#[ignore = "slow"]
fn disabling_a_rule_never_panics() {
    for_each_disabled_rule(Rule::SWITCHABLE, 5, |without, seed| {
        for versions in [Versioning::Number, Versioning::Clock, Versioning::Vector] {
            let params = Params { without, versions, ..Params::default() };
            random_run(params, seed);
        }
    });
}
