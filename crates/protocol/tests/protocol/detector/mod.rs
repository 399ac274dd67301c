//! Tests of when each detector suspects a peer and when it trusts it again.

mod monitor;

use faultscope_core::{DisabledRules, NodeId, Note as _};

use crate::test_cluster::{self, Chaos, ChaosStep, Network, n};
use faultscope_protocol::detector::*;

type Cluster = test_cluster::TestCluster<Member>;

const METHODS: [DetectionMethod; 4] =
    [DetectionMethod::Heartbeat, DetectionMethod::Ping, DetectionMethod::Phi, DetectionMethod::Swim];

fn new_cluster(method: DetectionMethod, members: u16, without: &[Rule]) -> Cluster {
    let without = DisabledRules(without.iter().fold(0, |mask, rule| mask | 1 << *rule as u64));
    let mut cluster = Cluster::new(Params { method, without, ..Params::default() }, &[(members, 0)], 0);
    cluster.network = Network { latency_us: 5_000, tail_latency_us: 10_000, ..Network::default() };
    cluster.advance_by(2_000_000);
    cluster
}

impl Cluster {
    /// Returns the status of `peer` according to `observer`.
    fn peer_status(&self, observer: u16, peer: u16) -> PeerStatus {
        self.node(n(observer)).peers[&n(peer)].status
    }

    /// Returns the running members that do not trust `peer`.
    fn accusers(&self, peer: u16) -> Vec<u16> {
        let observers = self.nodes_where(|node| node.machine.is_some()).into_iter().map(NodeId::number);
        observers
            .filter(|member| *member != peer && self.peer_status(*member, peer) != PeerStatus::Trusted)
            .collect()
    }
}

#[test]
fn every_method_suspects_crashed_member_until_restart() {
    for method in METHODS {
        let mut cluster = new_cluster(method, 4, &[]);
        assert_eq!(cluster.count_notes("suspects"), 0, "{method:?}");
        cluster.crash(n(3));
        cluster.advance_by(4_000_000);
        assert_eq!(cluster.accusers(3), [1, 2, 4], "{method:?}");
        assert_eq!(cluster.accusers(2), [0; 0], "{method:?}");
        cluster.restart(n(3));
        cluster.advance_by(8_000_000);
        assert_eq!(cluster.accusers(3), [0; 0], "{method:?}");
        let mistakes: u32 = cluster.node(n(1)).peers.values().map(|peer| peer.mistakes).sum();
        assert_eq!(mistakes, 0, "{method:?}: suspecting a crashed member is not a mistake");
    }
}

#[test]
fn false_suspicion_increases_timeout() {
    let mistakes = |without: &[Rule]| {
        let mut cluster = new_cluster(DetectionMethod::Heartbeat, 2, without);
        // Repeatedly cut one direction of the link for 700 ms.
        for _ in 0..4 {
            let until_us = cluster.now_us + 700_000;
            cluster.partitions.insert((n(2), n(1)), until_us);
            cluster.advance_by(2_000_000);
        }
        cluster.node(n(1)).peers[&n(2)].mistakes
    };
    assert_eq!((mistakes(&[Rule::LearnTimeout]), mistakes(&[])), (4, 1));
}

#[test]
fn tcp_check_misses_hung_process() {
    let accusers = |without: &[Rule]| {
        let mut cluster = new_cluster(DetectionMethod::Ping, 3, without);
        cluster.command(n(3), Command::Hang);
        cluster.advance_by(2_000_000);
        let accusers = cluster.accusers(3).len();
        cluster.command(n(3), Command::Wake);
        cluster.advance_by(4_000_000);
        assert_eq!(cluster.accusers(3), [0; 0], "the process should drain its buffer and recover");
        accusers
    };
    assert_eq!((accusers(&[]), accusers(&[Rule::ProcessAnswers])), (2, 0));
}

#[test]
fn send_only_check_detects_only_local_unplug() {
    let mut cluster = new_cluster(DetectionMethod::Ping, 3, &[Rule::AwaitAck]);
    cluster.crash(n(3));
    cluster.advance_by(2_000_000);
    assert_eq!(cluster.accusers(3), [0; 0]);
    cluster.command(n(1), Command::Unplug);
    cluster.advance_by(2_000_000);
    assert_eq!(
        (cluster.accusers(2), cluster.accusers(1)),
        (vec![1], vec![]),
        "the unplugged member should suspect its peers"
    );
}

#[test]
fn windowed_miss_count_detects_flapping() {
    let accusers = |without: &[Rule]| {
        let mut cluster = new_cluster(DetectionMethod::Ping, 2, without);
        for round in 0..12 {
            let until_us = cluster.now_us + if round % 3 == 0 { 0 } else { 200_000 };
            cluster.partitions.insert((n(2), n(1)), until_us);
            cluster.advance_by(200_000);
        }
        cluster.accusers(2).len()
    };
    assert_eq!((accusers(&[]), accusers(&[Rule::CountAll])), (1, 0));
}

/// The expected values follow from Hayashibara's formula with a mean of 1,000 ms and a deviation of 100 ms.
#[test]
fn phi_matches_normal_distribution() {
    for (silence_us, expected) in
        [(1_000, 301), (1_128, 1_000), (1_309, 3_000), (1_426, 5_000), (1_561, 8_000)]
    {
        let phi = phi(silence_us, 1_000, 100);
        assert!(phi.abs_diff(expected) < 30, "{silence_us}: {phi}, not {expected}");
    }
    assert_eq!(phi(1_000_000, 1_000, 100), phi(2_000_000, 1_000, 100), "phi should saturate");
    for threshold in (500..=20_000).step_by(100) {
        for deviation_us in [1, 999, 20_000, 1_000_000] {
            let margin_us = margin_us(threshold, deviation_us);
            assert!(phi(margin_us, 0, deviation_us) >= threshold, "{threshold}, {deviation_us}");
            assert!(phi(margin_us - 1, 0, deviation_us) < threshold, "{threshold}, {deviation_us}");
        }
    }
}

#[test]
fn indirect_probes_bypass_failed_link() {
    for (without, accusers) in [(&[][..], 0), (&[Rule::Indirect][..], 1)] {
        let mut cluster = new_cluster(DetectionMethod::Swim, 5, without);
        cluster.partitions.insert((n(3), n(1)), u64::MAX);
        cluster.advance_by(3_000_000);
        let has_accused = cluster.notes.iter().any(|(id, note)| *id == n(1) && note.name() == "suspects");
        assert_eq!(usize::from(has_accused), accusers, "{without:?}");
    }
}

#[test]
fn live_suspect_refutes_and_dead_one_becomes_faulty() {
    let mut cluster = new_cluster(DetectionMethod::Swim, 5, &[]);
    for other in [1, 2, 4, 5] {
        let until_us = cluster.now_us + 600_000;
        cluster.partitions.insert((n(3), n(other)), until_us);
    }
    cluster.advance_by(4_000_000);
    assert!(cluster.count_notes("refuted") > 0 && cluster.count_notes("faulty") == 0, "{:?}", cluster.notes);
    assert_eq!(cluster.accusers(3), [0; 0]);
    cluster.crash(n(3));
    cluster.advance_by(5_000_000);
    assert!([1, 2, 4, 5].iter().all(|member| cluster.peer_status(*member, 3) == PeerStatus::Faulty));
}

/// Two confirmations give the minimum timeout; an unconfirmed suspicion lasts six times as long.
#[test]
fn unconfirmed_suspicion_lasts_longer() {
    let faulty_after_us = |dead: &[u16]| {
        let mut cluster = new_cluster(DetectionMethod::Swim, 5, &[Rule::LocalHealth]);
        dead.iter().for_each(|member| cluster.crash(n(*member)));
        let since_us = cluster.now_us;
        while cluster.count_notes("faulty") == 0 {
            cluster.advance_by(50_000);
        }
        cluster.now_us - since_us
    };
    let (one, four) = (faulty_after_us(&[3]), faulty_after_us(&[2, 3, 4, 5]));
    assert!((800_000..2_600_000).contains(&one), "{one}");
    assert!((4_800_000..5_600_000).contains(&four), "{four}");
}

/// Gossip reaches every member well before the next round of pings.
#[test]
fn gossip_is_faster_than_pings() {
    let dissemination_us = |gossip_us| {
        let params =
            Params { method: DetectionMethod::Swim, interval_us: 1_000_000, gossip_us, ..Params::default() };
        let mut cluster = Cluster::new(params, &[(5, 0)], 0);
        cluster.network = Network { latency_us: 5_000, tail_latency_us: 10_000, ..Network::default() };
        cluster.advance_by(3_000_000);
        cluster.crash(n(3));
        let mut run_until = |accusers: usize| {
            while cluster.accusers(3).len() < accusers {
                cluster.advance_by(10_000);
            }
            cluster.now_us
        };
        let since_us = run_until(1);
        run_until(4) - since_us
    };
    let (gossip_us, pings_us) = (dissemination_us(50_000), dissemination_us(0));
    assert!(gossip_us < 150_000 && pings_us > 2 * gossip_us, "{gossip_us} {pings_us}");
}

const CHAOS: Chaos = Chaos {
    steps: 3_000,
    weights: &[
        (60, ChaosStep::NextEvent),
        (2, ChaosStep::FireTimer),
        (1, ChaosStep::Crash),
        (2, ChaosStep::Restart),
        (1, ChaosStep::Partition),
        (1, ChaosStep::Pause),
    ],
    network: Network { latency_us: 5_000, tail_latency_us: 400_000, loss_percent: 5, duplicate_percent: 5 },
    disk_us: 0,
};

#[test]
#[ignore = "slow"]
fn all_members_are_trusted_after_faults_heal() {
    for seed in 0..40 {
        let method = METHODS[seed as usize % 4];
        let mut cluster = new_cluster(method, 5, &[]);
        cluster.run_chaos(&CHAOS, seed, |_, _| {});
        cluster.clear_faults();
        cluster.advance_by(20_000_000);
        let accused: Vec<u16> = (1..=5).filter(|member| !cluster.accusers(*member).is_empty()).collect();
        assert_eq!(accused, [0; 0], "{seed} {method:?}");
    }
}
