//! Scripted and randomised tests of the work queue.

use std::collections::BTreeMap;

use crate::test_cluster::{self, Chaos, ChaosStep, Network, TestOracle, c, disable, n};
use faultscope_core::{DisabledRules, NodeId};
use faultscope_protocol::queue::work_queue::*;

/// The broker n1, workers n2 and n3, and a publisher c1.
type Cluster = test_cluster::TestCluster<WorkQueueNode, ProcessedCounts>;

/// The number of times each value was processed.
#[derive(Default)]
struct ProcessedCounts(BTreeMap<u32, u32>);

impl TestOracle<WorkQueueNode> for ProcessedCounts {
    fn on_note(&mut self, _: NodeId, note: &Note) {
        if let Note::Processed { value, .. } = *note {
            *self.0.entry(value).or_default() += 1;
        }
    }
}

fn new_cluster(params: Params) -> Cluster {
    let mut cluster = Cluster::new(params, &[(1, BROKER), (2, WORKER)], 1);
    cluster.settle();
    cluster
}

#[test]
fn dead_workers_messages_are_redelivered_in_order() {
    for (without, remaining) in [(DisabledRules(0), 3), (disable!(Rule::Acknowledge), 0)] {
        let mut cluster = new_cluster(Params { without, ..Params::default() });
        cluster.crash(n(3));
        cluster.fire(n(1), Timer::Session(n(3)));
        cluster.command(c(1), Command::Publish { value: 1, count: 3 });
        cluster.settle();
        cluster.restart(n(2));
        cluster.settle();
        let WorkQueueNode::Worker(worker) = cluster.node(n(2)) else { panic!("n2 should be a worker") };
        let values: Vec<(u32, u32)> = worker.held.iter().map(|it| (it.2, it.3)).collect();
        assert_eq!(values, [(1, 2), (2, 2), (3, 2)][..remaining]);
    }
}

/// Matches RabbitMQ: messages prefetched with a poison message are dropped without ever being processed.
#[test]
fn delivery_limit_counts_unprocessed_deliveries() {
    let mut cluster = new_cluster(Params { prefetch: 10, delivery_limit: 3, poison: 1, ..Params::default() });
    cluster.crash(n(3));
    cluster.fire(n(1), Timer::Session(n(3)));
    cluster.command(c(1), Command::Publish { value: 1, count: 10 });
    cluster.settle();
    for _ in 0..4 {
        let WorkQueueNode::Broker(broker) = cluster.node(n(1)) else { panic!("n1 should be the broker") };
        assert_eq!(broker.dropped, 0, "a limit of 3 should allow three redeliveries");
        cluster.fire(n(2), Timer::Work);
        cluster.settle();
    }
    let WorkQueueNode::Broker(broker) = cluster.node(n(1)) else { panic!("n1 should be the broker") };
    assert_eq!((broker.dropped, broker.items.len(), cluster.oracle.0.len()), (10, 0, 0));
}

/// A retried publish can enqueue one record twice, and the broker awaits an acknowledgement for each copy.
#[test]
fn worker_holds_each_copy_of_a_record() {
    let mut cluster = new_cluster(Params::default());
    cluster.crash(n(3));
    cluster.fire(n(1), Timer::Session(n(3)));
    cluster.command(c(1), Command::Publish { value: 1, count: 1 });
    cluster.settle();
    let held = |cluster: &Cluster| match cluster.node(n(2)) {
        WorkQueueNode::Worker(worker) => worker.held.iter().copied().collect::<Vec<_>>(),
        _ => panic!("n2 should be a worker"),
    };
    let (position, stamp, value, times) = held(&cluster)[0];
    for place in [position, position + 1] {
        cluster.inject_message(n(1), n(2), Message::Deliver { place, stamp, value, times });
    }
    assert_eq!(held(&cluster).len(), 2);
}

/// Matches the measured behaviour of NATS.
#[test]
fn restart_forgets_ids_of_processed_messages() {
    let mut cluster = new_cluster(Params { duplicates_us: 120_000_000, ..Params::default() });
    let seen_ids = |cluster: &Cluster| match cluster.node(n(1)) {
        WorkQueueNode::Broker(broker) => broker.seen_ids.len(),
        _ => panic!("n1 should be the broker"),
    };
    cluster.command(c(1), Command::Publish { value: 1, count: 2 });
    cluster.settle();
    cluster.fire(n(2), Timer::Work);
    cluster.settle();
    assert_eq!(seen_ids(&cluster), 2);
    cluster.crash(n(1));
    cluster.restart(n(1));
    assert_eq!(seen_ids(&cluster), 1);
}

/// Matches RabbitMQ: under steady load, a classic queue writes nothing that needs no confirm.
#[test]
fn unconfirmed_writes_wait_until_idle() {
    let mut cluster =
        new_cluster(Params { idle_us: 200_000, without: disable!(Rule::Confirm), ..Params::default() });
    let remaining = |cluster: &mut Cluster| {
        cluster.crash(n(1));
        cluster.restart(n(1));
        match cluster.node(n(1)) {
            WorkQueueNode::Broker(broker) => broker.items.len(),
            _ => panic!("n1 should be the broker"),
        }
    };
    cluster.command(c(1), Command::Publish { value: 1, count: 2 });
    cluster.settle();
    assert_eq!(remaining(&mut cluster), 0);
    cluster.command(c(1), Command::Publish { value: 3, count: 2 });
    cluster.settle();
    cluster.fire(n(1), Timer::Idle);
    cluster.settle();
    assert_eq!(remaining(&mut cluster), 2);
}

const CHAOS: Chaos = Chaos {
    steps: 8_000,
    weights: &[
        (1_000, ChaosStep::NextEvent),
        (3, ChaosStep::FireTimer),
        (3, ChaosStep::CrashServer),
        (8, ChaosStep::Restart),
        (2, ChaosStep::Partition),
        (2, ChaosStep::Pause),
        (15, ChaosStep::SubmitCommand),
    ],
    network: Network { latency_us: 3_000, tail_latency_us: 90_000, loss_percent: 2, duplicate_percent: 2 },
    disk_us: 2_000,
};

#[test]
fn random_runs_process_every_message() {
    let mut duplicates = 0;
    for seed in 0..40 {
        let mut cluster = new_cluster(Params::default());
        let mut published = 0;
        cluster.run_chaos(&CHAOS, seed, |cluster, _| {
            cluster.command(c(1), Command::Publish { value: published, count: 1 });
            published += 1;
        });
        cluster.clear_faults();
        cluster.advance_by(20_000_000);
        let done = &cluster.oracle.0;
        assert!(published > 50 && (0..published).all(|value| done.contains_key(&value)), "seed {seed}");
        duplicates += done.values().filter(|times| **times > 1).count();
    }
    assert!(duplicates > 0, "some message should have been processed twice");
}
