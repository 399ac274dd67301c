//! Scripted tests of the replicated log, followed by randomised runs with crashes, message loss and
//! duplication.

mod work_queue;

use std::collections::{BTreeMap, BTreeSet};

use crate::test_cluster::{self, Chaos, ChaosStep, Network, TestOracle, c, disable, n};
use faultscope_core::{DisabledRules, NodeId};
use faultscope_protocol::queue::*;

/// The controller n1, the brokers n2 to n4, a producer c1, and consumers.
type Cluster = test_cluster::TestCluster<Queue, ProcessedRecords>;

/// The values that consumers processed at each partition and offset.
#[derive(Default)]
struct ProcessedRecords {
    processed: BTreeMap<(TopicPartition, u64), Vec<u32>>,
}

impl TestOracle<Queue> for ProcessedRecords {
    fn on_note(&mut self, _: NodeId, note: &Note) {
        if let Note::Processed { partition, offset, value, .. } = *note {
            self.processed.entry((partition, offset)).or_default().push(value);
        }
    }
}

const SOLE_PARTITION: TopicPartition = TopicPartition::new(0, 1);

const SEND: Command = Command::Send { value: 1, count: 1 };

impl Cluster {
    fn for_queue(params: Params, consumers: u16) -> Self {
        let (brokers, clients) = (params.brokers, params.producers + consumers);
        let mut cluster = Self::new(params, &[(1, CONTROLLER), (brokers, BROKER)], clients);
        cluster.settle();
        cluster
    }

    fn broker(&self, number: u16) -> &Broker {
        match self.node(n(number)) {
            Queue::Broker(broker) => broker,
            other => panic!("{other:?}"),
        }
    }

    fn partition(&self) -> &Partition {
        match self.node(n(1)) {
            Queue::Controller(controller) => &controller.partitions[0],
            other => panic!("{other:?}"),
        }
    }

    /// Returns the values in a broker's log of the first partition.
    fn log(&self, number: u16) -> Vec<u32> {
        self.broker(number).replicas[0].log.iter_from(0).map(|(_, record)| record.value).collect()
    }

    /// Fires a follower's lag timer while the follower is isolated.
    fn expire_lag(&mut self, follower: u16) {
        self.fire_all(&Timer::Lag(SOLE_PARTITION, n(follower)));
        self.settle_dropping(|envelope| envelope.to == n(follower) || envelope.from == n(follower));
    }
}

#[test]
fn record_is_acked_once_whole_isr_has_it() {
    let mut cluster = Cluster::for_queue(Params::default(), 0);
    let op = cluster.command(c(1), SEND);
    let held = cluster.settle_dropping(|envelope| envelope.from == n(4) && envelope.to == n(2));
    assert_eq!((cluster.log(2), cluster.log(3), cluster.log(4)), (vec![1], vec![1], vec![1]));
    assert_eq!(cluster.replies.get(&op), None, "the leader does not know yet that n4 has it");
    held.into_iter().for_each(|envelope| cluster.deliver(envelope));
    cluster.settle();
    assert_eq!(cluster.replies.get(&op), Some(&Reply::Stored));
    assert_eq!(cluster.broker(2).replicas[0].high_watermark, 1);
}

#[test]
fn writes_are_rejected_below_min_isr() {
    let mut cluster = Cluster::for_queue(Params::default(), 0);
    let op = cluster.command(c(1), SEND);
    cluster.settle_dropping(|envelope| envelope.to == n(4));
    cluster.expire_lag(4);
    assert_eq!(cluster.replies.get(&op), Some(&Reply::Stored), "two of three are enough");
    let op = cluster.command(c(1), Command::Send { value: 2, count: 1 });
    cluster.settle_dropping(|envelope| [n(3), n(4)].contains(&envelope.to));
    cluster.expire_lag(3);
    assert_eq!(cluster.partition().isr.len(), 1);
    assert_eq!(cluster.partition().elr.iter().copied().collect::<Vec<_>>(), [n(3)]);
    assert_eq!(cluster.replies.get(&op), None);
    assert_eq!(cluster.broker(2).replicas[0].high_watermark, 1, "nothing commits below min.insync.replicas");
    cluster.fire(c(1), Timer::Request);
    cluster.settle_dropping(|envelope| [n(3), n(4)].contains(&envelope.to));
    assert!(cluster.has_note(n(2), Note::NotEnoughReplicas { client: c(1), value: 2, in_sync: 1 }));
}

/// KIP-966: the last in-sync replica loses its log tail in a crash.
#[test]
fn truncated_replica_leads_only_without_elr() {
    for (without, is_lost) in [(DisabledRules(0), false), (disable!(Rule::EligibleLeader), true)] {
        let mut cluster = Cluster::for_queue(Params { without, ..Params::default() }, 0);
        // Writes are instant here; the loss of the page cache is simulated below by truncating the log.
        cluster.disk_us = 0;
        let op = cluster.command(c(1), SEND);
        cluster.settle();
        assert_eq!(cluster.replies.get(&op), Some(&Reply::Stored));
        cluster.command(c(1), Command::Send { value: 2, count: 1 });
        cluster.settle_dropping(|envelope| [n(3), n(4)].contains(&envelope.to));
        cluster.expire_lag(4);
        cluster.settle_dropping(|envelope| [n(3), n(4)].contains(&envelope.to));
        cluster.expire_lag(3);
        assert_eq!(cluster.partition().isr.len(), 1);
        cluster.crash(n(2));
        let disk = &mut cluster.nodes.get_mut(&n(2)).expect("n2").disk;
        let Stable::Broker { logs, .. } = disk else { panic!("{disk:?}") };
        logs[0].0.truncate(0);
        cluster.restart(n(2));
        cluster.settle();
        for _ in 0..3 {
            cluster.fire_all(&Timer::Heartbeat);
            cluster.settle();
            cluster.fire_all(&Timer::Fetch(SOLE_PARTITION));
            cluster.settle();
        }
        let leader = cluster.partition().leader.expect("a leader should be elected");
        assert_eq!(leader == n(2), is_lost, "{leader}");
        assert_eq!(cluster.log(leader.number()).first() == Some(&1), !is_lost);
    }
}

#[test]
fn leader_with_an_empty_disk_is_replaced() {
    let mut cluster = Cluster::for_queue(Params::default(), 0);
    cluster.crash(n(2));
    cluster.nodes.get_mut(&n(2)).expect("n2").disk = Stable::Blank;
    cluster.restart(n(2));
    cluster.settle();
    cluster.fire(n(2), Timer::Heartbeat);
    cluster.settle();
    assert_eq!(cluster.partition().leader, Some(n(3)));
}

#[test]
fn idempotence_deduplicates_retries() {
    for idempotence in [true, false] {
        let mut cluster = Cluster::for_queue(Params { idempotence, ..Params::default() }, 0);
        cluster.command(c(1), SEND);
        cluster.settle_dropping(|envelope| {
            envelope.to == c(1) && matches!(envelope.body, Message::ProduceResponse { .. })
        });
        cluster.fire(c(1), Timer::Request);
        cluster.settle();
        assert_eq!(cluster.log(2).len(), if idempotence { 1 } else { 2 });
    }
}

/// KIP-890: without an epoch bump, a record that arrives after the abort opens a transaction that never ends.
#[test]
fn late_record_does_not_open_a_transaction() {
    for (without, hangs) in [(DisabledRules(0), false), (disable!(Rule::EpochPerTransaction), true)] {
        let params = Params { transactions: true, read_committed: true, without, ..Params::default() };
        let mut cluster = Cluster::for_queue(params, 0);
        let op = cluster.command(c(1), SEND);
        let late = cluster.settle_dropping(|envelope| matches!(envelope.body, Message::Produce { .. }));
        assert_eq!(late.len(), 1);
        cluster.fire(c(1), Timer::Delivery);
        cluster.settle();
        assert_eq!(cluster.replies.get(&op), Some(&Reply::Aborted));
        late.into_iter().for_each(|envelope| cluster.deliver(envelope));
        cluster.settle();
        let is_open =
            cluster.broker(2).replicas[0].producers.values().any(|producer| producer.open.is_some());
        assert_eq!(is_open, hangs);
    }
}

/// KAFKA-17754: without an epoch bump, a delayed copy of a commit or abort request ends the next transaction.
#[test]
fn late_end_txn_does_not_end_the_next_transaction() {
    let abort = Command::Abort { value: 1, count: 1 };
    for (without, is_ended) in [(DisabledRules(0), false), (disable!(Rule::EpochPerTransaction), true)] {
        for (first, marker) in [(SEND, RecordKind::Commit), (abort, RecordKind::Abort)] {
            let params = Params { transactions: true, without, ..Params::default() };
            let mut cluster = Cluster::for_queue(params, 0);
            let op = cluster.command(c(1), first);
            let late = cluster.settle_dropping(|envelope| matches!(envelope.body, Message::EndTxn { .. }));
            cluster.fire(c(1), Timer::Request);
            cluster.settle();
            assert!(cluster.replies.contains_key(&op));
            cluster.command(c(1), Command::Send { value: 2, count: 1 });
            cluster.settle_dropping(|envelope| matches!(envelope.body, Message::ProduceResponse { .. }));
            late.into_iter().for_each(|envelope| cluster.deliver(envelope));
            cluster.settle();
            let log = &cluster.broker(2).replicas[0].log;
            let kinds: Vec<RecordKind> = log.iter_from(2).map(|(_, record)| record.kind).collect();
            assert_eq!(kinds[0], RecordKind::Transactional);
            assert_eq!(kinds.get(1), is_ended.then_some(&marker), "{first:?}");
        }
    }
}

/// The coordinator and the producer crash when only one of two topics has its marker.
#[test]
fn transaction_stays_atomic_across_coordinator_crash() {
    for (without, is_split) in [(DisabledRules(0), false), (disable!(Rule::AtomicCommit), true)] {
        let params = Params { topics: 2, partitions: 2, transactions: true, without, ..Params::default() };
        let mut cluster = Cluster::for_queue(params, 0);
        cluster.command(c(1), Command::Send { value: 10, count: 2 });
        cluster.settle_dropping(|envelope| {
            envelope.to == n(3) && matches!(envelope.body, Message::WriteTxnMarkers { .. })
        });
        cluster.crash(c(1));
        cluster.restart(n(1));
        cluster.fire(n(1), Timer::Transaction(c(1)));
        cluster.fire(n(1), Timer::Markers);
        cluster.settle();
        let marker = |leader: u16, index: usize| {
            let log = &cluster.broker(leader).replicas[index].log;
            log.iter_from(0).map(|(_, record)| record.kind).next_back()
        };
        let markers = [marker(2, 0), marker(3, 1)];
        assert_eq!(
            markers,
            [Some(RecordKind::Commit), Some(if is_split { RecordKind::Abort } else { RecordKind::Commit })]
        );
    }
}

#[test]
fn consumer_is_assigned_only_subscribed_topics() {
    let params = Params { topics: 2, partitions: 4, one_topic_each: true, ..Params::default() };
    let mut cluster = Cluster::for_queue(params, 2);
    for client in [c(2), c(3)] {
        cluster.command(client, Command::Poll);
        cluster.settle();
    }
    let owned = |client| match cluster.node(client) {
        Queue::Consumer(consumer) => consumer.owned.keys().map(ToString::to_string).collect::<Vec<_>>(),
        other => panic!("{other:?}"),
    };
    assert_eq!(
        (owned(c(2)), owned(c(3))),
        (
            vec!["orders-0".to_owned(), "orders-1".to_owned()],
            vec!["payments-0".to_owned(), "payments-1".to_owned()]
        )
    );
}

#[test]
fn partition_is_reassigned_only_after_release() {
    let mut cluster = Cluster::for_queue(Params { partitions: 2, ..Params::default() }, 2);
    cluster.command(c(2), Command::Poll);
    cluster.settle();
    let owned = |cluster: &Cluster, client| match cluster.node(client) {
        Queue::Consumer(consumer) => consumer.owned.keys().map(|it| usize::from(*it)).collect::<Vec<_>>(),
        other => panic!("{other:?}"),
    };
    assert_eq!(owned(&cluster, c(2)), [0, 1]);
    cluster.command(c(3), Command::Poll);
    cluster.settle();
    assert_eq!(owned(&cluster, c(3)), [0; 0], "c2 has not released its partition yet");
    for client in [c(2), c(3)] {
        cluster.fire(client, Timer::GroupHeartbeat);
        cluster.settle();
    }
    assert_eq!((owned(&cluster, c(2)), owned(&cluster, c(3))), (vec![0], vec![1]));
}

const CHAOS: Chaos = Chaos {
    steps: 12_000,
    weights: &[
        (1_000, ChaosStep::NextEvent),
        (3, ChaosStep::FireTimer),
        (1, ChaosStep::CrashServer),
        (8, ChaosStep::Restart),
        (2, ChaosStep::Partition),
        (2, ChaosStep::Pause),
        (15, ChaosStep::SubmitCommand),
    ],
    network: Network { latency_us: 3_000, tail_latency_us: 90_000, loss_percent: 2, duplicate_percent: 2 },
    disk_us: 2_000,
};

/// With durable disks and arbitrary faults, no acknowledged record is lost or duplicated, and the group
/// processes all of them.
#[test]
#[ignore = "slow"]
fn random_runs_lose_no_acknowledged_record() {
    let mut acked = 0;
    for seed in 0..60 {
        let transactions = seed % 3 == 0;
        let without = if seed % 2 == 0 { DisabledRules(0) } else { disable!(Rule::EligibleLeader) };
        let params = Params {
            partitions: 2,
            flushes: true,
            transactions,
            read_committed: true,
            without,
            ..Params::default()
        };
        let mut cluster = Cluster::for_queue(params, 2);
        let mut sent: BTreeMap<u64, u32> = BTreeMap::new();
        cluster.run_chaos(&CHAOS, seed, |cluster, _| {
            let value = sent.len() as u32 * 2;
            sent.insert(cluster.command(c(1), Command::Send { value, count: 2 }), value);
            for consumer in [c(2), c(3)] {
                if !cluster.nodes[&consumer].pending_commands.values().any(|it| *it == Command::Poll) {
                    cluster.command(consumer, Command::Poll);
                }
            }
        });
        cluster.clear_faults();
        for _ in 0..40 {
            cluster.advance_by(100_000);
            for consumer in [c(2), c(3)] {
                if cluster.nodes[&consumer].pending_commands.is_empty() {
                    cluster.command(consumer, Command::Poll);
                }
            }
        }
        let values: Vec<u32> = cluster.oracle.processed.values().map(|values| values[0]).collect();
        let unique: BTreeSet<u32> = values.iter().copied().collect();
        assert_eq!(unique.len(), values.len(), "seed {seed}: duplicate record");
        assert!(
            cluster.oracle.processed.values().all(|at_offset| at_offset.iter().all(|it| *it == at_offset[0])),
            "seed {seed}"
        );
        for (op, value) in &sent {
            match cluster.replies.get(op) {
                Some(Reply::Stored | Reply::Committed) => {
                    acked += 1;
                    assert!(
                        unique.contains(value) && unique.contains(&(value + 1)),
                        "seed {seed}: {value} is lost"
                    );
                }
                Some(Reply::Aborted) => assert!(!unique.contains(value), "seed {seed}: {value} was aborted"),
                other => panic!("seed {seed}: {value}: {other:?}"),
            }
        }
    }
    assert!(acked > 2_000, "{acked}");
}
