//! Tests of a small cluster under message loss, duplication, delay and reordering, partitions, pauses and
//! crashes during writes. Every reply is checked, as is the final placement.

mod placement;
mod range;

use std::collections::{BTreeMap, BTreeSet};

use faultscope_core::{NodeId, Outcome, Reply as _};

use crate::test_cluster::{
    self, ChaosStep, Network, TestOracle, TestRng, c, disable, for_each_disabled_rule, n,
};
use faultscope_protocol::ring::placement::Algorithm;
use faultscope_protocol::ring::*;

type Cluster = test_cluster::TestCluster<Ring, ReadOracle>;

/// An oracle that records client replies and key transfers.
#[derive(Default)]
struct ReadOracle {
    /// The number of preloaded keys.
    preloaded_keys: u32,
    /// For each client, the highest serial acknowledged for its key when its operation began.
    min_serials: BTreeMap<NodeId, Option<u64>>,
    acknowledged: BTreeMap<u32, u64>,
    written: BTreeMap<u32, BTreeMap<u64, u64>>,
    answered: u64,
    reads_of_new_keys: u64,
    misses: Vec<u32>,
    stale: Vec<u32>,
    transfers: Vec<(NodeId, NodeId, u32)>,
}

impl TestOracle<Ring> for ReadOracle {
    fn on_send(&mut self, from: NodeId, to: NodeId, body: &Message) {
        if let Message::Transfer { items, .. } = body {
            self.transfers.extend(items.iter().map(|&(key, _)| (from, to, key)));
        }
    }

    fn on_reply(&mut self, node: NodeId, command: &Command, reply: &Reply) {
        if !node.is_client() {
            return;
        }
        let acknowledged = self.min_serials[&node];
        self.answered += u64::from(reply.outcome() == Outcome::Ok);
        match *reply {
            Reply::Stored { key, stamp } => {
                let Command::Put { value, .. } = *command else {
                    panic!("{command:?} answered by {reply:?}")
                };
                self.acknowledged.insert(key, stamp.serial);
                self.written.entry(key).or_default().insert(stamp.serial, value);
            }
            Reply::Value { key, item } => {
                assert_eq!(*command, Command::Get { key });
                self.reads_of_new_keys += u64::from(key >= self.preloaded_keys);
                if Some(item.stamp.serial) < acknowledged {
                    self.stale.push(key);
                }
                let known = self.written.get(&key).and_then(|values| values.get(&item.stamp.serial));
                assert!(
                    known.is_none_or(|&value| value == item.value),
                    "read a value that was never written"
                );
            }
            Reply::NotFound { key } if key < self.preloaded_keys || acknowledged.is_some() => {
                self.misses.push(key);
            }
            Reply::NotFound { .. } | Reply::Unavailable { .. } => {}
            Reply::Queued | Reply::Changed { .. } | Reply::Refused { .. } | Reply::Scanned { .. } => {
                panic!("{command:?} answered by {reply:?}")
            }
        }
    }
}

const RELIABLE: Network =
    Network { latency_us: 20_000, tail_latency_us: 20_000, loss_percent: 0, duplicate_percent: 0 };
/// A lossy network that delays one message in ten long enough for it to arrive in a later view.
const FAULTY: Network =
    Network { tail_latency_us: 1_500_000, loss_percent: 8, duplicate_percent: 8, ..RELIABLE };
/// Step weights that generate client load but no faults. A step is taken every 10 ms.
const NO_FAULTS: &[(u64, ChaosStep)] = &[(1, ChaosStep::SubmitCommand)];
const RANDOM_FAULTS: &[(u64, ChaosStep)] = &[
    (55, ChaosStep::SubmitCommand),
    (1, ChaosStep::Crash),
    (2, ChaosStep::Restart),
    (1, ChaosStep::Partition),
    (1, ChaosStep::Pause),
];

impl Cluster {
    fn for_ring(params: Params, seed: u64, servers: u16, clients: u16) -> Self {
        let old_keys = params.keys;
        let mut cluster = Self::new(params, &[(servers, 0)], clients);
        cluster.oracle.preloaded_keys = old_keys;
        cluster.rng = TestRng(seed);
        cluster.network = RELIABLE;
        cluster.disk_us = 3_000;
        cluster
    }

    fn submit(&mut self, client: NodeId, body: Command) {
        let (Command::Get { key } | Command::Put { key, .. }) = body else { panic!("{body:?}") };
        self.oracle.min_serials.insert(client, self.oracle.acknowledged.get(&key).copied());
        self.command(client, body);
    }

    /// Makes each idle client read any key or write one of its own. The key range extends a quarter beyond
    /// the preloaded keys.
    fn generate_load(&mut self) {
        let clients = self.nodes_where(|_| true).into_iter().filter(|id| id.is_client()).collect::<Vec<_>>();
        for (&client, index) in clients.iter().zip(0..) {
            if !self.is_up(client) || !self.nodes[&client].pending_commands.is_empty() {
                continue;
            }
            let keys = u64::from(self.params.keys);
            let any = self.rng.below(keys + keys / 4);
            let body = if self.rng.one_in(3) {
                let own = any - any % clients.len() as u64 + index;
                Command::Put { key: own as u32, value: self.rng.below(1 << 30) }
            } else {
                Command::Get { key: any as u32 }
            };
            self.submit(client, body);
        }
    }

    /// Runs the workload with the given step weights.
    fn run_workload(&mut self, duration_us: u64, weights: &[(u64, ChaosStep)]) {
        let end_us = self.now_us + duration_us;
        while self.now_us < end_us {
            if self.chaos_step(weights) {
                self.generate_load();
            }
            self.advance_by(10_000);
        }
    }

    /// Heals all faults, except permanently dead nodes.
    fn heal(&mut self) {
        self.clear_faults();
        self.network = RELIABLE;
    }

    fn store(&self, node: NodeId) -> &Store {
        self.node(node).as_store().expect("the node should be a store")
    }

    fn coordinator(&self) -> &Store {
        self.store(n(1))
    }

    /// Runs until no membership change is pending.
    fn run_until_stable(&mut self) {
        for _ in 0..200 {
            self.run_workload(100_000, NO_FAULTS);
            let coordinator = self.coordinator();
            let queue = coordinator.coordinator().expect("the node should be the coordinator").queue();
            if coordinator.view().change().is_none() && queue.is_empty() {
                self.advance_by(4_000_000);
                return;
            }
        }
        panic!(
            "the change did not complete: {:?} {:?}",
            self.coordinator().view(),
            self.coordinator().coordinator()
        );
    }

    /// Asserts that every member has the coordinator's view and holds exactly the keys assigned to it.
    fn check_placement(&self, members: &[NodeId]) {
        assert_eq!(self.env_calls, 0, "the ring should use neither the clock nor randomness");
        let view = self.coordinator().view();
        let now: BTreeSet<_> = view.members().iter().copied().collect();
        assert_eq!(now, members.iter().copied().collect(), "members");
        for (&node, slot) in &self.nodes {
            let Some(store) = slot.machine.as_ref().and_then(Ring::as_store) else { continue };
            if members.contains(&node) {
                assert_eq!(store.view(), view, "{node}");
                for &key in store.items().keys() {
                    assert!(view.replicas(key).contains(&node), "{node} holds {key} but is not its replica");
                }
            }
        }
        let preloaded = (0..self.params.keys).map(|key| (key, 0));
        let acknowledged = self.oracle.acknowledged.iter().map(|(&key, &serial)| (key, serial));
        for (key, serial) in preloaded.chain(acknowledged) {
            let replicas: BTreeSet<_> = view.replicas(key).into_iter().collect();
            assert_eq!(replicas.len(), members.len().min(self.params.replication_factor as usize));
            for node in replicas {
                let held = self.store(node).items().get(&key).map(|item| item.stamp.serial);
                assert!(held >= Some(serial), "{key} on {node}: {held:?}, acknowledged {serial}");
            }
        }
    }

    fn finished_changes(&self) -> Vec<(ChangeKind, NodeId)> {
        let finish = |(_, note): &(NodeId, Note)| match *note {
            Note::ChangeFinished { kind, node } => Some((kind, node)),
            _ => None,
        };
        self.notes.iter().filter_map(finish).collect()
    }
}

/// Returns parameters without scheduled membership changes, so that each test makes its own.
fn test_params() -> Params {
    Params {
        members: 0,
        join_after_us: 0,
        leave_after_us: 0,
        batch_keys: 40,
        retry_us: 100_000,
        ..Params::default()
    }
}

fn small_params(algorithm: Algorithm) -> Params {
    Params { algorithm, keys: 160, batch_keys: 7, virtual_nodes: 8, ..test_params() }
}

#[test]
fn fault_free_ring_serves_1000_commands_per_minute() {
    for algorithm in Algorithm::ALL.into_iter().filter(|algorithm| algorithm.copies_first()) {
        let mut cluster = Cluster::for_ring(small_params(algorithm), 1, 5, 2);
        cluster.run_workload(60_000_000, NO_FAULTS);
        assert!(cluster.oracle.answered >= 1000, "{}", cluster.oracle.answered);
        assert!(cluster.oracle.reads_of_new_keys > 0);
        assert_eq!(
            (cluster.oracle.misses.len(), cluster.oracle.stale.len(), cluster.oracle.transfers.len()),
            (0, 0, 0)
        );
        cluster.run_until_stable();
        cluster.check_placement(&[n(1), n(2), n(3), n(4), n(5)]);
    }
}

#[test]
fn join_moves_keys_only_to_the_new_node() {
    for (algorithm, replication_factor) in
        [(Algorithm::Ring, 1), (Algorithm::Ring, 3), (Algorithm::Ketama, 2), (Algorithm::Slots, 1)]
    {
        let mut cluster =
            Cluster::for_ring(Params { replication_factor, ..small_params(algorithm) }, 2, 5, 2);
        cluster.add_node(n(9), 0);
        let op = cluster.command(n(9), Command::Join);
        cluster.run_until_stable();
        cluster.check_placement(&[n(1), n(2), n(3), n(4), n(5), n(9)]);
        assert!(matches!(cluster.replies[&op], Reply::Changed { view: 4 }), "{:?}", cluster.replies);
        assert!(
            !cluster.oracle.transfers.is_empty()
                && cluster.oracle.transfers.iter().all(|&(_, to, _)| to == n(9))
        );
        assert_eq!((cluster.oracle.misses.len(), cluster.oracle.stale.len()), (0, 0));
        assert_eq!(cluster.finished_changes(), [(ChangeKind::Join, n(9))]);
    }
}

#[test]
fn leave_moves_only_the_leavers_keys() {
    let mut cluster = Cluster::for_ring(small_params(Algorithm::Ring), 3, 5, 2);
    let op = cluster.command(n(4), Command::Leave);
    cluster.run_until_stable();
    cluster.check_placement(&[n(1), n(2), n(3), n(5)]);
    assert!(matches!(cluster.replies[&op], Reply::Changed { view: 4 }), "{:?}", cluster.replies);
    assert!(
        !cluster.oracle.transfers.is_empty()
            && cluster.oracle.transfers.iter().all(|&(from, ..)| from == n(4))
    );
    assert!(cluster.store(n(4)).items().is_empty());
    let op = cluster.command(n(4), Command::Join);
    cluster.advance_by(10_000);
    assert_eq!(cluster.replies[&op], Reply::Refused { why: RejectReason::Retired });
    assert_eq!((cluster.oracle.misses.len(), cluster.oracle.stale.len()), (0, 0));
}

#[test]
fn standbys_hold_no_keys_until_they_join() {
    let mut cluster = Cluster::for_ring(Params { members: 3, ..small_params(Algorithm::Ring) }, 4, 5, 1);
    assert!(cluster.store(n(4)).items().is_empty());
    cluster.command(n(5), Command::Join);
    cluster.command(n(4), Command::Join);
    cluster.run_until_stable();
    cluster.check_placement(&[n(1), n(2), n(3), n(4), n(5)]);
    assert_eq!(cluster.finished_changes().len(), 2);
}

/// A queued leave is also rejected if another node joins first, so that the leaving node is no longer last.
#[test]
fn jump_lets_only_the_last_node_leave() {
    let rejected = Reply::Refused { why: RejectReason::NotTheLast };
    let mut cluster = Cluster::for_ring(small_params(Algorithm::Jump), 6, 5, 2);
    let ops = [cluster.command(n(4), Command::Leave), cluster.command(n(1), Command::Remove { node: n(4) })];
    cluster.advance_by(10_000);
    assert!(ops.iter().all(|op| cluster.replies[op] == rejected), "{:?}", cluster.replies);
    cluster.add_node(n(9), 0);
    cluster.command(n(9), Command::Join);
    cluster.advance_by(1_000);
    let late = cluster.command(n(5), Command::Leave);
    cluster.run_until_stable();
    assert_eq!(cluster.replies[&late], rejected);
    cluster.check_placement(&[n(1), n(2), n(3), n(4), n(5), n(9)]);
    assert!(cluster.oracle.transfers.iter().all(|&(_, to, _)| to == n(9)));
    cluster.crash(n(9));
    cluster.command(n(1), Command::Remove { node: n(9) });
    cluster.run_until_stable();
    cluster.command(n(5), Command::Leave);
    cluster.run_until_stable();
    cluster.check_placement(&[n(1), n(2), n(3), n(4)]);
    assert_eq!((cluster.oracle.misses.len(), cluster.oracle.stale.len()), (0, 0));
}

/// A scheduled change survives a crash once it has started, but is cancelled by an earlier crash.
#[test]
fn scheduled_changes_run_without_a_command() {
    let planned = Params {
        members: 4,
        join_after_us: 300_000,
        leave_after_us: 900_000,
        ..small_params(Algorithm::Ring)
    };
    let mut cluster = Cluster::for_ring(planned.clone(), 5, 5, 2);
    cluster.run_workload(330_000, NO_FAULTS);
    assert!(cluster.coordinator().view().change().is_some());
    cluster.crash(n(5));
    cluster.restart(n(5));
    cluster.run_workload(3_000_000, NO_FAULTS);
    cluster.run_until_stable();
    assert_eq!(cluster.finished_changes(), [(ChangeKind::Join, n(5)), (ChangeKind::Leave, n(4))]);
    cluster.check_placement(&[n(1), n(2), n(3), n(5)]);
    assert_eq!((cluster.oracle.misses.len(), cluster.oracle.stale.len()), (0, 0));

    let mut cluster = Cluster::for_ring(planned, 5, 5, 2);
    cluster.run_workload(200_000, NO_FAULTS);
    cluster.crash(n(5));
    cluster.restart(n(5));
    cluster.run_workload(3_000_000, NO_FAULTS);
    assert_eq!(cluster.finished_changes(), [(ChangeKind::Leave, n(4))]);
}

/// Keys that move between existing nodes are also copied before reads switch, and no node exceeds its bound.
#[test]
fn bounded_loads_stay_bounded_and_no_read_misses() {
    let mut cluster =
        Cluster::for_ring(Params { replication_factor: 1, ..small_params(Algorithm::BoundedLoad) }, 8, 5, 2);
    let max_load = |cluster: &Cluster| {
        let mut loads = BTreeMap::new();
        for owner in (0..160).filter_map(|key| cluster.coordinator().view().owner(key)) {
            *loads.entry(owner).or_insert(0) += 1;
        }
        loads.into_values().max()
    };
    assert_eq!(max_load(&cluster), Some(40));
    cluster.add_node(n(9), 0);
    cluster.command(n(9), Command::Join);
    cluster.run_until_stable();
    cluster.check_placement(&[n(1), n(2), n(3), n(4), n(5), n(9)]);
    assert_eq!(max_load(&cluster), Some(34));
    assert!(cluster.oracle.transfers.iter().any(|&(_, to, _)| to != n(9)), "some move between old nodes");
    cluster.command(n(2), Command::Leave);
    cluster.run_until_stable();
    cluster.check_placement(&[n(1), n(3), n(4), n(5), n(9)]);
    assert_eq!((cluster.oracle.misses.len(), cluster.oracle.stale.len()), (0, 0));
}

/// Choosing the next points instead of the next distinct nodes leaves some keys with a single copy.
#[test]
fn next_points_can_collapse_to_one_replica() {
    let params = Params { without: disable!(Rule::DistinctNodes), ..small_params(Algorithm::Ring) };
    let mut cluster = Cluster::for_ring(params, 6, 5, 2);
    cluster.run_until_stable();
    let view = cluster.store(n(1)).view().clone();
    let unreplicated: Vec<u32> = (0..160).filter(|&key| view.replicas(key).len() == 1).collect();
    assert!(!unreplicated.is_empty() && unreplicated.len() < 80, "{}", unreplicated.len());
    for key in unreplicated {
        let holders = (1..=5).filter(|&node| cluster.store(n(node)).items().contains_key(&key)).count();
        assert_eq!(holders, 1);
    }
}

#[test]
fn removed_nodes_keys_are_rereplicated() {
    let mut cluster = Cluster::for_ring(small_params(Algorithm::Ring), 5, 5, 2);
    cluster.crash(n(3));
    cluster.run_workload(500_000, NO_FAULTS);
    let op = cluster.command(n(1), Command::Remove { node: n(3) });
    cluster.run_until_stable();
    cluster.check_placement(&[n(1), n(2), n(4), n(5)]);
    assert_eq!(cluster.finished_changes(), [(ChangeKind::Remove, n(3))]);
    assert!(matches!(cluster.replies[&op], Reply::Changed { .. }));
    assert_eq!((cluster.oracle.misses.len(), cluster.oracle.stale.len()), (0, 0));
}

#[test]
fn invalid_commands_are_rejected() {
    let mut cluster = Cluster::for_ring(small_params(Algorithm::Ring), 6, 3, 1);
    cluster.add_node(n(7), 0);
    let cases = [
        (n(1), Command::Leave, RejectReason::Coordinator),
        (n(1), Command::Join, RejectReason::AlreadyAMember),
        (n(2), Command::Join, RejectReason::AlreadyAMember),
        (n(7), Command::Leave, RejectReason::NotAMember),
        (n(1), Command::Remove { node: n(1) }, RejectReason::Coordinator),
        (n(1), Command::Remove { node: n(7) }, RejectReason::NotAMember),
        (n(2), Command::Remove { node: n(3) }, RejectReason::WrongNode),
        (n(2), Command::Get { key: 1 }, RejectReason::WrongNode),
    ];
    for (node, body, reason) in cases {
        let op = cluster.command(node, body);
        cluster.advance_by(10_000);
        assert_eq!(cluster.replies.get(&op), Some(&Reply::Refused { why: reason }), "{node} {body:?}");
    }
}

#[test]
fn disabling_a_rule_never_panics() {
    for_each_disabled_rule(Rule::SWITCHABLE, 6, |without, seed| {
        let params = Params { without, keys: 80, ..small_params(Algorithm::Ring) };
        let mut cluster = Cluster::for_ring(params, seed, 5, 3);
        cluster.network = FAULTY;
        cluster.add_node(n(8), 0);
        for (node, body) in [(n(8), Command::Join), (n(2), Command::Leave), (n(3), Command::Leave)] {
            cluster.command(node, body);
            cluster.run_workload(300_000, RANDOM_FAULTS);
        }
        cluster.command(n(1), Command::Remove { node: n(4) });
        cluster.run_workload(1_000_000, RANDOM_FAULTS);
    });
}

/// Runs a join, a leave and up to `replication_factor − 1` permanent failures under random faults.
#[test]
#[ignore = "slow"]
fn reads_never_miss_under_random_faults() {
    let (mut answered, mut finished, mut aborted, mut new_keys) = (0, 0, 0, 0);
    for seed in 0..300 {
        let algorithm =
            [Algorithm::Ketama, Algorithm::Ring, Algorithm::Ring, Algorithm::Slots][seed as usize % 4];
        let replication_factor = 1 + (seed % 3) as u32;
        let params = Params { replication_factor, keys: 80, ..small_params(algorithm) };
        let mut cluster = Cluster::for_ring(params, seed, 5, 3);
        cluster.network = FAULTY;
        cluster.run_workload(500_000, RANDOM_FAULTS);
        cluster.add_node(n(8), 0);
        cluster.command(n(8), Command::Join);
        let pause = cluster.rng.below(1_500_000);
        cluster.run_workload(pause, RANDOM_FAULTS);
        cluster.command(n(2), Command::Leave);
        let pause = cluster.rng.below(1_500_000);
        cluster.run_workload(pause, RANDOM_FAULTS);
        // Kill some nodes permanently, possibly in the middle of their join or leave.
        let mut dead = Vec::new();
        for candidate in [n(8), n(2), n(3), n(5)] {
            if dead.len() as u32 + 1 < replication_factor && cluster.rng.one_in(2) {
                cluster.nodes.remove(&candidate);
                dead.push(candidate);
            }
        }
        cluster.run_workload(300_000, RANDOM_FAULTS);
        for &node in &dead {
            cluster.command(n(1), Command::Remove { node });
        }
        cluster.run_workload(2_000_000, RANDOM_FAULTS);
        cluster.heal();
        // Reissue commands that a crash may have lost. Completed ones are rejected.
        cluster.run_workload(1_000_000, NO_FAULTS);
        for &node in &dead {
            cluster.command(n(1), Command::Remove { node });
        }
        for (node, body) in [(n(8), Command::Join), (n(2), Command::Leave)] {
            cluster.command(node, body);
        }
        cluster.run_until_stable();
        let mut members = vec![n(1), n(3), n(4), n(5), n(8)];
        members.retain(|node| !dead.contains(node));
        cluster.check_placement(&members);
        assert_eq!((&cluster.oracle.misses, &cluster.oracle.stale), (&vec![], &vec![]), "seed {seed}");
        answered += cluster.oracle.answered;
        finished += cluster.finished_changes().len();
        new_keys += cluster.oracle.reads_of_new_keys;
        aborted += cluster.count_notes("join aborted");
    }
    // Guard against a vacuous pass: there was load, changes completed and some joins were aborted.
    assert!(answered > 40_000, "{answered}");
    assert!(finished > 600 && aborted > 0 && new_keys > 1000, "{finished} {aborted} {new_keys}");
}

/// A partitioned node that was declared dead may return stale values, but never causes a miss.
#[test]
fn falsely_removed_node_causes_no_misses() {
    for seed in 0..40 {
        let mut cluster =
            Cluster::for_ring(Params { keys: 80, ..small_params(Algorithm::Ring) }, 1000 + seed, 5, 3);
        cluster.network = FAULTY;
        for server in [n(1), n(2), n(4), n(5)] {
            cluster.partitions.insert((n(3), server), 3_000_000);
            cluster.partitions.insert((server, n(3)), 3_000_000);
        }
        cluster.run_workload(200_000, RANDOM_FAULTS);
        if !cluster.is_up(n(1)) {
            cluster.restart(n(1));
        }
        cluster.command(n(1), Command::Remove { node: n(3) });
        cluster.run_workload(4_000_000, RANDOM_FAULTS);
        cluster.heal();
        cluster.run_workload(1_000_000, NO_FAULTS);
        cluster.command(n(1), Command::Remove { node: n(3) });
        cluster.run_until_stable();
        cluster.check_placement(&[n(1), n(2), n(4), n(5)]);
        assert!(cluster.oracle.misses.is_empty(), "seed {seed}: {:?}", cluster.oracle.misses);
    }
}

/// One miss is not conclusive: here a client with a stale view asks a removed replica that is still running.
#[test]
fn not_found_requires_a_miss_from_every_replica() {
    let mut cluster = Cluster::for_ring(small_params(Algorithm::Ring), 9, 5, 2);
    let view = cluster.coordinator().view().clone();
    let key = (160..).find(|&key| view.owner(key) == Some(n(3))).unwrap();
    cluster.crash(n(3));
    cluster.command(n(1), Command::Remove { node: n(3) });
    cluster.advance_by(5_000_000);
    cluster.submit(c(2), Command::Put { key, value: 7 });
    cluster.advance_by(5_000_000);
    assert!(cluster.oracle.acknowledged.contains_key(&key));
    cluster.restart(n(3));
    cluster.submit(c(1), Command::Get { key });
    cluster.advance_by(1_000_000);
    assert!(cluster.nodes[&c(1)].pending_commands.is_empty(), "answered");
    assert_eq!((cluster.oracle.misses, cluster.oracle.reads_of_new_keys), (vec![], 1));
}

#[test]
fn dead_nodes_are_excluded_from_reads_writes_and_transfers() {
    let params = Params { members: 5, replication_factor: 3, ..small_params(Algorithm::Ring) };
    let mut cluster = Cluster::for_ring(params, 1, 5, 0);
    // The latest removal goes first.
    for node in [n(4), n(3)] {
        cluster.crash(node);
        cluster.command(n(1), Command::Remove { node });
    }
    for phase in [Phase::Copy, Phase::Switch] {
        let change = MembershipChange { kind: ChangeKind::Remove, node: n(3), phase };
        while cluster.node(n(1)).view().change() != Some(change) {
            assert!(cluster.next_event() && cluster.now_us < 60_000_000, "{change:?} should be reached");
        }
        let view = cluster.node(n(1)).view();
        assert!(view.members().len() == 5 && view.dead().iter().eq(&[n(3), n(4)]));
        for key in 0..160 {
            let (reads, writes) = (view.read_set(key), view.write_set(key));
            assert!(!reads.is_empty() && reads.iter().all(|node| writes.contains(node)));
            assert!(writes.iter().all(|node| ![n(3), n(4)].contains(node)));
            for transfer in view.key_transfers(key) {
                assert!(view.replicas(key).contains(&transfer.from) && writes.contains(&transfer.from));
                assert!(view.replicas_next(key).contains(&transfer.to) && writes.contains(&transfer.to));
            }
        }
        assert!(!view.all_transfers().is_empty());
    }
}

/// Under the same checks, naive placement causes misses and moves keys between existing nodes.
#[test]
fn naive_placement_moves_most_keys_and_causes_misses() {
    for algorithm in [Algorithm::ModN, Algorithm::Mod360, Algorithm::OffByRing] {
        let mut cluster = Cluster::for_ring(Params { keys: 1600, ..small_params(algorithm) }, 7, 5, 8);
        cluster.add_node(n(9), 0);
        cluster.command(n(9), Command::Join);
        cluster.run_until_stable();
        cluster.check_placement(&[n(1), n(2), n(3), n(4), n(5), n(9)]);
        assert!(!cluster.oracle.misses.is_empty(), "{}: no read missed", algorithm.name());
        assert!(cluster.oracle.transfers.iter().any(|&(_, to, _)| to != n(9)), "{}", algorithm.name());
        let keys: BTreeSet<u32> = cluster.oracle.transfers.iter().map(|&(.., key)| key).collect();
        assert!(keys.len() * 10 >= 1600 * 7, "{}: {} of 1600 keys moved", algorithm.name(), keys.len());
    }
}

#[test]
fn views_report_migration_progress() {
    let mut cluster = Cluster::for_ring(Params { keys: 2000, ..test_params() }, 8, 8, 0);
    let before = cluster.coordinator().view().clone();
    cluster.add_node(n(9), 0);
    cluster.command(n(9), Command::Join);
    let is_copying =
        |cluster: &Cluster| (1..=8).all(|number| cluster.store(n(number)).view().change().is_some());
    while cluster.store(n(9)).items().is_empty() || !is_copying(&cluster) {
        assert!(cluster.next_event());
    }
    let view = newest_view(cluster.nodes.values().filter_map(|slot| slot.machine.as_ref())).unwrap().clone();
    let transfers = view.all_transfers();
    assert!(transfers.iter().all(|transfer| transfer.to == n(9)));
    let missing = transfers.iter().filter(|it| !cluster.store(n(9)).items().contains_key(&it.key)).count();
    assert!((1..transfers.len()).contains(&missing), "{missing} of {}", transfers.len());
    assert_eq!(view.placement_next().points().len(), 90);
    let to_send: u32 =
        cluster.nodes.values().filter_map(|slot| slot.machine.as_ref()?.as_store()).fold(0, |sum, store| {
            sum + store.outgoing().values().map(|outgoing| outgoing.waiting().len() as u32).sum::<u32>()
        });
    assert!(to_send as usize >= missing);
    cluster.run_until_stable();
    let changed = before.owners_changed(cluster.coordinator().view());
    assert!(!changed.is_empty() && changed.iter().all(|moved| moved.to == n(9)));
    assert_eq!(format!("{before:?}").matches("position").count(), 0, "tables are not printed");
}
