//! Tests that the experiments reproduce the measurements of real brokers and clients.

use faultscope_conformance::testing::{named_series, trial_values};
use lab_queue::LAB;

/// Runs three trials of the series whose name starts with `name`.
fn samples(experiment: &str, name: &str) -> Vec<f64> {
    trial_values(&named_series(&LAB, experiment, &[], name), 3)
}

#[test]
fn restart_durability_matches_measurements() {
    assert_eq!(samples("broker-restart", "RabbitMQ, persistent:"), [0.0; 3]);
    assert_eq!(samples("broker-restart", "RabbitMQ, persistent, then idle"), [1.0; 3]);
    assert!(samples("broker-restart", "RabbitMQ, confirmed").iter().all(|share| *share >= 1.0));
    assert_eq!(samples("broker-restart", "NATS, worked on"), [0.0; 3]);
    assert_eq!(samples("broker-restart", "NATS, still waiting"), [1.0; 3]);
}

#[test]
fn rejected_record_reorders_without_idempotence() {
    assert_eq!(samples("partition-order", "librdkafka, 5"), [1.0; 3]);
    assert_eq!(samples("partition-order", "librdkafka, 1"), [1.0; 3]);
    assert_eq!(samples("partition-order", "Java, 1"), [0.0; 3]);
    assert_eq!(samples("partition-order", "librdkafka, idempotent"), [0.0; 3]);
}
