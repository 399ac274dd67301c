//! Runs whose outcome is known from a real system or a public bug report.

use faultscope_conformance::testing::{all_series, run_for};
use lab_queue::LAB;

/// The settings of dpkp/kafka-python#1285, with Kafka's default `max.poll.interval.ms`.
#[test]
fn product_defaults_are_accepted() {
    run_for(
        &LAB,
        "queue:eligible-leader-replicas;r1;s1;session_us=39000000;heartbeat_us=7000000;work_us=25000000;\
         poll_interval_us=300000000",
        1,
    );
}

/// Measured with RabbitMQ 3.10.8: the messages that are requeued after a crash, and dropped with a poison message.
#[test]
fn redeliveries_match_measurements() {
    let mut compared = 0;
    for series in all_series(&LAB, "redeliveries", &[]) {
        for reference in series.statistics.iter().filter_map(|statistic| statistic.reference) {
            assert_eq!((series.trial)(1).lower_bound(), Some(reference.value), "{}", series.name);
            compared += 1;
        }
    }
    assert!(compared >= 2, "only {compared} series have a measurement");
}
