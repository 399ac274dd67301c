//! Runs whose outcome is known from a real system or a public bug report.

use faultscope_conformance::testing::{run_for, violates};
use lab_queue::LAB;

/// See KIP-966. The in-sync replica set shrinks to the leader, which then loses its page cache.
#[test]
fn last_in_sync_replica_loses_records_unless_others_are_eligible() {
    for (variant, is_lost) in [("acks-all", true), ("eligible-leader-replicas", false)] {
        let spec = format!(
            "queue:{variant};r1;s1;sends=0;consumers=0;flush=os;flush_us=60000000;latency_us=2000-2000;\
             @50000do.c1.send.1.1;@100000cut.n4;@450000cut.n3;@800000crash.n2;@800000heal;@1500000restart.n2"
        );
        assert_eq!(violates(&run_for(&LAB, &spec, 3), "committed-kept"), is_lost, "{spec}");
    }
}

/// See KIP-890. A record arrives after its transaction has been aborted.
#[test]
fn delayed_record_hangs_a_transaction_unless_the_epoch_changes() {
    for (without, hangs) in [("without=epoch-per-transaction;", true), ("", false)] {
        let spec = format!(
            "queue:transactional;r1;s1;partitions=1;sends=0;consumers=0;latency_us=2000-2000;{without}\
             @50000latency.c1-n2.1500000-1500000;@50001do.c1.send.1.1"
        );
        assert_eq!(violates(&run_for(&LAB, &spec, 3), "no-hanging-transaction"), hangs, "{spec}");
    }
}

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
