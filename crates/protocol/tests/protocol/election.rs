//! Tests of the election algorithms. Messages are delivered in order, and timers fire only when none are
//! in flight. Expected message counts come from the literature.

use std::collections::BTreeMap;

use faultscope_core::{DisabledRules, Message as _, NodeId, Note as _};

use crate::test_cluster::{
    self, Chaos, ChaosStep, Network, TestOracle, TestRng, disable, for_each_disabled_rule, n,
};
use faultscope_protocol::election::*;

type Cluster = test_cluster::TestCluster<Election, MessageCounts>;

/// The number of messages sent, by message name.
#[derive(Default)]
struct MessageCounts(BTreeMap<&'static str, u32>);

impl TestOracle<Election> for MessageCounts {
    fn on_send(&mut self, _: NodeId, _: NodeId, body: &Message) {
        *self.0.entry(body.name()).or_default() += 1;
    }
}

impl Cluster {
    /// Creates a cluster whose nodes pop their random values from the end of `random_values`.
    fn with_scripted_random(params: Params, random_values: Vec<u64>) -> Self {
        let participants = params.participants;
        let mut cluster = Self::new(params, &[], 0);
        cluster.scripted_random = random_values;
        (1..=participants).for_each(|number| cluster.add_node(n(number), PARTICIPANT));
        cluster
    }

    fn elect(&mut self, id: NodeId) {
        self.command(id, Command::Elect);
    }

    fn leader_view(&self, number: u16) -> LeaderView {
        self.node(n(number)).leader_view().expect("the node should be a participant")
    }

    fn leaders(&self) -> Vec<u16> {
        let is_leader = |state: &Election| state.leader_view().is_some_and(|state| state.is_leader);
        let leaders = self.nodes_where(|node| node.machine.as_ref().is_some_and(is_leader));
        leaders.iter().map(|id| id.number()).collect()
    }

    fn sent_count(&self, name: &str) -> u32 {
        self.oracle.0.get(name).copied().unwrap_or(0)
    }
}

fn random_max_cluster(without: DisabledRules, participants: u16, numbers: &[u64]) -> Cluster {
    let params = Params { without, participants, numbers: 10, ..Params::default() };
    // Choices are 0-based, but the nodes' numbers start at 1.
    Cluster::with_scripted_random(params, numbers.iter().rev().map(|number| number - 1).collect())
}

#[test]
fn highest_number_wins_and_unbroken_tie_elects_two() {
    let mut cluster = random_max_cluster(disable!(Rule::TiesById), 3, &[4, 9, 2]);
    cluster.settle();
    assert_eq!(cluster.leaders(), [2]);
    assert_eq!(cluster.sent_count("NUMBER"), 3 * 2);
    assert!((1..=3).all(|number| cluster.leader_view(number).leader == Some(n(2))));
    let mut cluster = random_max_cluster(disable!(Rule::TiesById), 4, &[9, 3, 9, 1]);
    cluster.settle();
    assert_eq!(cluster.leaders(), [1, 3]);
    let mut cluster = random_max_cluster(DisabledRules(0), 4, &[9, 3, 9, 1]);
    cluster.settle();
    assert_eq!(cluster.leaders(), [3]);
}

#[test]
fn pairwise_comparison_depends_on_last_message() {
    // n2 receives the highest number first and the lowest last.
    let mut cluster = random_max_cluster(disable!(Rule::GreatestLeads), 3, &[9, 5, 1]);
    cluster.settle();
    assert_eq!(cluster.leaders(), [1, 2]);
    assert_eq!(cluster.leader_view(3).leader, Some(n(2)), "n3 should follow the last sender, n2");
}

#[test]
fn random_max_elects_leader_in_each_partition() {
    let mut cluster = random_max_cluster(DisabledRules(0), 5, &[1, 2, 3, 4, 5]);
    cluster.settle_dropping(|envelope| (envelope.from.number() <= 2) != (envelope.to.number() <= 2));
    cluster.fire_all(&Timer::Collect);
    assert_eq!(cluster.leaders(), [2, 5]);
}

#[test]
fn random_max_never_reelects() {
    let mut cluster = random_max_cluster(disable!(Rule::TiesById), 3, &[4, 9, 2]);
    cluster.settle();
    cluster.crash(n(2));
    cluster.fire_all(&Timer::Detect);
    cluster.settle();
    assert_eq!(cluster.leaders(), [0; 0]);
    assert!(cluster.notes.iter().any(|(_, note)| note.rules().ids() == [Rule::NobodyDrawsAgain.id()]));
    assert_eq!(cluster.sent_count("NUMBER"), 6);
}

fn bully_cluster_with_crashed_leader(participants: u16) -> Cluster {
    let params =
        Params { variant: Variant::Bully, participants, start: StartMode::Settled, ..Params::default() };
    let mut cluster = Cluster::with_scripted_random(params, Vec::new());
    cluster.settle();
    assert_eq!(cluster.leaders(), [participants]);
    cluster.crash(n(participants));
    cluster
}

#[test]
fn bully_message_counts_when_lowest_node_starts() {
    for participants in [2, 3, 5, 10, 20] {
        let mut cluster = bully_cluster_with_crashed_leader(participants);
        cluster.elect(n(1));
        cluster.settle();
        cluster.fire_all(&Timer::Answer);
        cluster.settle();
        let count = u32::from(participants);
        assert_eq!(cluster.leaders(), [participants - 1]);
        assert_eq!(cluster.sent_count("ELECTION"), count * (count - 1) / 2, "n = {count}");
        assert_eq!(cluster.sent_count("OK"), (count - 1) * (count - 2) / 2, "n = {count}");
        assert_eq!(cluster.sent_count("COORDINATOR"), count - 2, "n = {count}");
    }
}

#[test]
fn bully_message_counts_when_second_highest_node_starts() {
    for participants in [3, 5, 10] {
        let mut cluster = bully_cluster_with_crashed_leader(participants);
        cluster.elect(n(participants - 1));
        cluster.settle();
        cluster.fire_all(&Timer::Answer);
        cluster.settle();
        assert_eq!(cluster.leaders(), [participants - 1]);
        let counts = ["ELECTION", "OK", "COORDINATOR"].map(|name| cluster.sent_count(name));
        assert_eq!(counts, [1, 0, u32::from(participants) - 2]);
    }
}

/// A restarted node does not know the current epoch and must not lead in one that already has a leader.
#[test]
fn restarted_node_learns_epoch_before_electing() {
    let mut cluster = bully_cluster_with_crashed_leader(5);
    cluster.elect(n(1));
    cluster.settle();
    cluster.fire_all(&Timer::Answer);
    cluster.settle();
    assert_eq!((cluster.leaders(), cluster.leader_view(4).epoch), (vec![4], 2));
    cluster.restart(n(5));
    cluster.fire_all(&Timer::Heartbeat);
    cluster.settle();
    assert_eq!(cluster.leaders(), [4], "n5 listens");
    cluster.fire(n(5), Timer::Detect);
    cluster.settle();
    assert_eq!((cluster.leaders(), cluster.leader_view(5).epoch), (vec![5], 3));
    assert!((1..=5).all(|number| cluster.leader_view(number).leader == Some(n(5))));
}

#[test]
fn bully_elects_two_leaders_under_partition() {
    let params = Params { variant: Variant::Bully, start: StartMode::Elect, ..Params::default() };
    let mut cluster = Cluster::with_scripted_random(params, Vec::new());
    let crosses_partition = |envelope: &test_cluster::Envelope<Message>| {
        (envelope.from.number() <= 2) != (envelope.to.number() <= 2)
    };
    cluster.settle_dropping(crosses_partition);
    cluster.fire_all(&Timer::Answer);
    cluster.settle_dropping(crosses_partition);
    assert_eq!(cluster.leaders(), [2, 5]);
    assert_eq!(cluster.leader_view(2).epoch, cluster.leader_view(5).epoch);
}

/// Returns the number of `ELECTION` and `ELECTED` hops when all nodes start at once.
fn ring_hop_counts(participants: u16, order: RingOrder, random_values: Vec<u64>) -> (u32, u32) {
    let params = Params { variant: Variant::Ring, participants, order, ..Params::default() };
    let mut cluster = Cluster::with_scripted_random(params, random_values);
    cluster.settle();
    let [leader] = cluster.leaders()[..] else { panic!("{:?}", cluster.leaders()) };
    assert!((1..=participants).all(|number| cluster.leader_view(number).leader == Some(n(leader))));
    (cluster.sent_count("ELECTION"), cluster.sent_count("ELECTED"))
}

#[test]
fn ring_message_counts_match_chang_roberts() {
    for participants in [2, 3, 5, 10, 50] {
        let count = u32::from(participants);
        assert_eq!(
            ring_hop_counts(participants, RingOrder::Descending, vec![]),
            (count * (count + 1) / 2, count)
        );
        assert_eq!(ring_hop_counts(participants, RingOrder::Ascending, vec![]), (2 * count - 1, count));
    }
}

/// The expected number of hops is n times the nth harmonic number: 11.42 for five nodes and 29.29 for ten.
#[test]
fn random_ring_averages_n_times_harmonic_number_hops() {
    let mut rng = TestRng(1);
    for (participants, hundredths) in [(5_u16, 1_142_u32), (10, 2_929)] {
        let trials = 3_000;
        let mut hops = 0;
        for _ in 0..trials {
            let random_values = (0..participants).map(|_| rng.below(u64::MAX)).collect();
            hops += ring_hop_counts(participants, RingOrder::Random, random_values).0;
        }
        let measured = hops * 100 / trials;
        assert!(measured.abs_diff(hundredths) < hundredths / 50, "n = {participants}: {measured}/100");
    }
}

/// Every node that knew epoch 2 has restarted, so no heartbeat carries it. It must spread through `HELLO`.
#[test]
fn restarted_nodes_exchange_epochs() {
    let mut cluster = bully_cluster_with_crashed_leader(5);
    cluster.elect(n(1));
    cluster.settle();
    cluster.fire_all(&Timer::Answer);
    cluster.settle();
    (1..=4).for_each(|number| cluster.crash(n(number)));
    (1..=5).for_each(|number| cluster.restart(n(number)));
    cluster.settle();
    cluster.fire(n(5), Timer::Detect);
    cluster.settle();
    assert_eq!((cluster.leaders(), cluster.leader_view(5).epoch), (vec![5], 3));
}

const CHAOS: Chaos = Chaos {
    steps: 2_000,
    weights: &[
        (80, ChaosStep::NextEvent),
        (12, ChaosStep::FireTimer),
        (4, ChaosStep::SubmitCommand),
        (2, ChaosStep::Crash),
        (12, ChaosStep::Restart),
    ],
    network: Network { latency_us: 1_000, tail_latency_us: 20_000, loss_percent: 5, duplicate_percent: 5 },
    disk_us: 1_000,
};

#[test]
fn disabling_a_rule_never_panics() {
    for_each_disabled_rule(Rule::SWITCHABLE, 1, |without, seed| {
        for variant in
            [Variant::RandomMax, Variant::Bully, Variant::Ring, Variant::Znode, Variant::ZnodeSameWord]
        {
            let params = Params { variant, without, ..Params::default() };
            let service = if variant.uses_service() { params.service.count } else { 0 };
            let mut cluster = Cluster::new(params, &[(5, PARTICIPANT), (service, 0)], 0);
            cluster.run_chaos(&CHAOS, seed * 64 + u64::from(without.0.ilog2()), |cluster, step| {
                cluster.elect(n(1 + step % 5));
            });
        }
    });
}
