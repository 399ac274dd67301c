//! Tests that the presets reproduce measurements of RabbitMQ 3.10.8, NATS 2.9.10 and librdkafka 2.16.0.

use std::collections::BTreeSet;

use faultscope_conformance::testing::{product_run, random_us, sent_messages, step_notes};
use faultscope_core::NodeId;
use faultscope_protocol::queue::work_queue::{Message, Note, Stable};
use faultscope_protocol::queue::{Queue, TopicPartition};
use faultscope_sim::KeyedRandom;
use lab_queue::LAB;

/// With a prefetch count of 10, a crash requeued ten messages, and nine were dropped along with a poison message.
#[test]
fn redeliveries_match_measurements() {
    // The worker crashes halfway through its fourth message.
    let actions = "@50000do.c1.publish.1.20;@231000crash.n2;@1000000restart.n2";
    let (mut requeued, mut redelivered) = (0, 0);
    product_run(&LAB, "RabbitMQ 3.10.8", 1, actions).play_with_observer(1_050_000, u64::MAX, |_, step| {
        for note in step_notes(step) {
            if let &Note::Requeued { count, .. } = note {
                requeued += count;
            }
        }
        // A timer's retransmission is not a separate delivery.
        if step.timer.is_none() {
            redelivered +=
                sent_messages(step).filter(|it| matches!(it, Message::Deliver { times: 2.., .. })).count();
        }
    });
    assert_eq!((requeued, redelivered), (10, 10));

    let mut run =
        product_run(&LAB, "RabbitMQ 3.10.8, quorum, delivery-limit=3", 1, "@50000do.c1.publish.1.10");
    let mut dropped = 0;
    run.play_with_observer(1_050_000, u64::MAX, |_, step| {
        // The poison message has the value 1.
        dropped += step_notes(step).filter(|note| matches!(note, Note::Dropped { value: 2.., .. })).count();
    });
    assert_eq!(dropped, 9);
}

/// Returns the fraction of supposedly stored messages that are on disk when the broker crashes `idle_us` after a minute
/// of 200 messages per second.
fn surviving_fraction(preset: &str, idle_us: u64, seed: u64) -> f64 {
    let crash_us = 60_000_000 + idle_us - random_us(seed, "crash", 100_000);
    let mut run = product_run(&LAB, preset, seed, &format!("publishes=6000;@{crash_us}crash.n1"));
    let (mut published, mut confirmed) = (BTreeSet::new(), BTreeSet::new());
    run.play_with_observer(crash_us, u64::MAX, |_, step| {
        for message in sent_messages::<Message>(step) {
            match message {
                Message::Publish { stamp, .. } => published.insert(*stamp),
                Message::Confirm { stamp } => confirmed.insert(*stamp),
                _ => false,
            };
        }
    });
    let stored = if confirmed.is_empty() { published } else { confirmed };
    let surviving = match run.head().world.node(NodeId::server(1)).and_then(|node| node.durable()) {
        Some(Stable::Broker(items, _)) => items.values().filter(|item| stored.contains(&item.stamp)).count(),
        _ => 0,
    };
    surviving as f64 / stored.len() as f64
}

/// Returns how many of ten messages NATS recognises after a restart, when lost confirms cause all to be republished.
fn recognized_duplicates(workers: u16, seed: u64) -> usize {
    let fields = format!(
        "workers={workers};work_us=1000;prefetch=10;@10000do.c1.publish.1.10;@10001oneway.n1.c1;@90000crash.n1;\
         @91000restart.n1"
    );
    let mut run = product_run(&LAB, "NATS 2.9.10, WorkQueuePolicy", seed, &fields);
    let mut duplicates = 0;
    run.play_with_observer(180_000, u64::MAX, |_, step| {
        duplicates += step_notes(step).filter(|note| matches!(note, Note::Duplicate { .. })).count();
    });
    duplicates
}

#[test]
fn restart_durability_matches_measurements() {
    for seed in 0..3 {
        // RabbitMQ writes unconfirmed messages only once it is idle.
        assert_eq!(surviving_fraction("RabbitMQ 3.10.8, persistent", 0, seed), 0.0);
        assert_eq!(surviving_fraction("RabbitMQ 3.10.8, persistent", 1_500_000, seed), 1.0);
        assert!(surviving_fraction("RabbitMQ 3.10.8, persistent, confirm.select", 0, seed) >= 1.0);
        // NATS remembers only the ids of messages that no worker has finished.
        assert_eq!(recognized_duplicates(1, seed), 0);
        assert_eq!(recognized_duplicates(0, seed), 10);
    }
}

/// Returns whether the leader's log is out of order after it rejects one record once.
fn is_reordered(preset: &str, settings: &str, seed: u64) -> bool {
    // Records are sent in pairs. Reject the first of a pair so that the second can overtake it.
    let rejected = 2 * KeyedRandom::new(seed, "refused", 0, 0).below(10) + 1;
    let mut run = product_run(&LAB, preset, seed, &format!("{settings}refused={rejected}"));
    run.play_until(1_000_000, u64::MAX);
    let leader = run.head().world.servers().find_map(|node| {
        let Queue::Broker(broker) = node.machine()? else { return None };
        broker.replicas.get(usize::from(TopicPartition::new(0, 1))).filter(|it| it.leader == Some(node.id))
    });
    !leader.expect("a leader").log.iter_from(0).map(|(_, record)| record.value).is_sorted()
}

#[test]
fn rejected_record_reorders_without_idempotence() {
    const LIBRDKAFKA: &str = "librdkafka 2.16.0, max.in.flight=1";
    for seed in 0..3 {
        assert!(is_reordered(LIBRDKAFKA, "in_flight=5;", seed));
        assert!(is_reordered(LIBRDKAFKA, "", seed));
        // According to its documentation, the Java client prepares no request ahead.
        assert!(!is_reordered(LIBRDKAFKA, "ahead=0;", seed));
        assert!(!is_reordered("librdkafka 2.16.0, enable.idempotence", "", seed));
    }
}
