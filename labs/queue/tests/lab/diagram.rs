//! Tests that the diagrams of the log and of the work queue agree with the nodes' states.

use faultscope_conformance::testing::{
    any_contains, assert_shows, diagram_at, marks_of, node_labels, session_at, state_of, texts_at, texts_of,
    visit_forwards_and_backwards,
};
use faultscope_core::NodeId;
use faultscope_lab::i18n::Lang;
use faultscope_protocol::queue::Queue;
use faultscope_scene::{Mark, MarkRole};
use faultscope_sim::TypedWorld;
use lab_queue::LAB;
use serde_json::Value;

#[test]
fn logs_totals_and_lag_match_the_nodes() {
    let spec = "queue:eligible-leader-replicas;r1;s1;@200000crash.c2;@400000crash.n2;@900000restart.c2;\
        @1000000restart.n2";
    let mut lags = 0;
    visit_forwards_and_backwards(&LAB, spec, 1_500_000, |session| {
        let consumer = state_of(session, NodeId::client(2));
        match consumer["sum"].as_u64().unwrap_or(0) {
            0 => assert!(!any_contains(&node_labels(session, NodeId::client(2)), "Total")),
            sum => assert_shows(session, NodeId::client(2), &format!("Total ${sum}")),
        }
        for id in (2..=4).map(NodeId::server) {
            let broker = state_of(session, id);
            if broker["role"] != "leader" {
                continue;
            }
            let log = broker["log"].as_array().expect("a leader should have a log");
            for record in log.iter().rev().take(3).filter_map(Value::as_str) {
                assert_shows(session, id, &record.replace('a', "#"));
            }
            let committed = state_of(session, NodeId::server(1))["offsets"]["0"].as_u64();
            if let (Some(offset), Value::Null) = (committed, &consumer["role"]) {
                let high_watermark =
                    broker["high_watermark"].as_u64().expect("a leader has a high watermark");
                let label = format!("next: offset {offset}, lag {}", high_watermark - offset);
                assert!(node_labels(session, None).contains(&label), "{label}");
                lags += 1;
            }
        }
    });
    assert!(lags > 0, "no sample fell while the consumer was down");
}

#[test]
fn lost_record_is_marked_at_the_new_leader() {
    let mut session = session_at(
        &LAB,
        "queue:acks-1;r1;s1;sends=0;consumers=0;latency_us=2000-2000;@50000cut.n2.n3_n4;@60000do.c1.send.1.1;\
         @70000crash.n2;@100000heal",
        1_000_000,
    );
    assert_shows(&session, NodeId::server(3), "#1");
    for text in ["#1 acknowledged but lost", "1 sent, 1 lost"] {
        assert!(any_contains(&node_labels(&session, None), text), "{text}");
    }
    session.seek_time(69_000);
    assert!(node_labels(&session, NodeId::server(3)).iter().all(|label| !label.contains("#1")));
}

/// A follower learns the high watermark a round trip after the leader.
#[test]
fn committed_record_is_solid_in_every_log() {
    let spec = "queue:eligible-leader-replicas;r1;s1;sends=0;latency_us=2000-2000;@50000do.c1.send.1.1";
    let mut unaware_followers = 0;
    for at_us in (56_000..80_000).step_by(1_000) {
        let session = session_at(&LAB, spec, at_us);
        let is_committed = state_of(&session, NodeId::server(2))["high_watermark"] == 1;
        for id in (2..=4).map(NodeId::server) {
            let node = session.world().node(id).expect("the broker should exist");
            let appearance = session.variant().appearance(session.world(), node, Lang::En.into());
            assert!(appearance.cells.iter().all(|cell| cell.is_tentative != is_committed), "{id} at {at_us}");
            unaware_followers += usize::from(is_committed && state_of(&session, id)["high_watermark"] == 0);
        }
    }
    assert!(unaware_followers > 0, "no sample fell before the followers learnt of the commit");
}

#[test]
fn producer_shows_only_the_acknowledgements_that_it_received() {
    let spec = "queue:eligible-leader-replicas;r1;s1;sends=0;latency_us=2000-2000;@50000do.c1.send.1.1;\
        @100000do.c1.send.2.1;@103000crash.c1;@200000restart.c1";
    let session = session_at(&LAB, spec, 300_000);
    assert_shows(&session, NodeId::server(2), "#2");
    assert_shows(&session, NodeId::client(1), "#1");
    assert!(!node_labels(&session, NodeId::client(1)).contains(&"#2".to_owned()));
}

#[test]
fn work_queue_matches_the_nodes() {
    let spec = "queue:work-queue;r1;s1;work_us=100000;@300000crash.n2;@900000restart.n2";
    visit_forwards_and_backwards(&LAB, spec, 1_500_000, |session| {
        let broker = state_of(session, NodeId::server(1));
        let queue = broker["queue"].as_array().expect("the broker should have a queue");
        assert_shows(session, NodeId::server(1), &format!("{} queued", queue.len()));
        queue.iter().take(5).for_each(|value| assert_shows(session, NodeId::server(1), &value.to_string()));
        let worker = state_of(session, NodeId::server(3));
        assert_shows(session, NodeId::server(3), &format!("{} done", worker["processed"]));
    });
}

#[test]
fn crash_of_the_broker_leaves_what_was_shown_on_its_disk() {
    let spec =
        "queue:work-queue;r1;s1;workers=2;publishes=0;work_us=200000;@50000do.c1.publish.1.5;@300000crash.n1";
    for (at_us, counts) in
        [(299_000, "0 ready · 3 unacked · 5 on disk"), (301_000, "5 ready · 0 unacked · 5 on disk")]
    {
        assert_shows(&session_at(&LAB, spec, at_us), NodeId::server(1), counts);
    }
}

#[test]
fn long_value_keeps_its_label_when_a_short_one_follows() {
    for (spec, command, labels) in [
        ("queue:acks-all;r1;s1;sends=0;consumers=0", "send", ["#999999", "#1"]),
        ("queue:work-queue;r1;s1;publishes=0;work_us=900000", "publish", ["999999", "1"]),
    ] {
        let spec = format!("{spec};@50000do.c1.{command}.999999.1;@100000do.c1.{command}.1.1");
        let scene = diagram_at(&session_at(&LAB, &spec, 300_000), (344.0, 454.0));
        let cells = texts_of(scene.marks().filter(|mark| mark.identity.role == MarkRole::Cell));
        let [long, short] = labels.map(|label| cells.iter().filter(|cell| *cell == label).count());
        assert!(long == short && short > 0, "{cells:?} in {spec}");
    }
}

#[test]
fn auto_acknowledged_messages_are_lost_with_their_worker() {
    let spec = "queue:auto-ack;r1;s1;publishes=0;workers=1;latency_us=2000-2000;@50000do.c1.publish.7.3;\
        @60000crash.n2";
    let session = session_at(&LAB, spec, 70_000);
    for label in ["Lost without being processed", "7", "8", "9"] {
        assert_shows(&session, NodeId::server(1), label);
    }
}

#[test]
fn small_diagrams_show_each_partitions_offset() {
    let session = session_at(&LAB, "queue:acks-all;r1;s1;partitions=2;consumers=2", 1_500_000);
    let world: TypedWorld<'_, Queue> = session.world().into();
    for (width, height) in [(346.0, 400.0), (420.0, 300.0), (390.0, 480.0)] {
        let texts = texts_at(&session, (width, height));
        for partition in world.params().expect("the run should have a broker").all_partitions() {
            let offset = world.clients().find_map(|node| {
                let Queue::Consumer(consumer) = node.machine()? else { return None };
                let position = *consumer.owned.get(&partition)?;
                let batch = consumer.batch.as_ref().filter(|batch| batch.partition == partition);
                Some(batch.and_then(|batch| batch.records.front()).map_or(position, |(offset, _)| *offset))
            });
            let offset = offset.expect("a consumer should own the partition");
            let label = format!("offset {offset}");
            assert!(any_contains(&texts, &label), "{label} at {width} × {height}");
        }
    }
}

#[test]
fn phone_diagram_of_one_partition_has_no_abbreviations() {
    let session = session_at(&LAB, "queue:eligible-leader-replicas;r1;s1", 300_000);
    for (width, height) in [(390.0, 400.0), (344.0, 320.0), (344.0, 220.0)] {
        let texts = texts_at(&session, (width, height));
        let shows = |part| any_contains(&texts, part);
        assert!(shows("sync") && !shows("ISR") && !shows("P0"), "{width} × {height}");
    }
}

#[test]
fn events_that_change_no_log_leave_a_mark() {
    let late = "queue:joins-late;r1;s1;sends=0;@50000do.c1.send.10.1;@200000do.c2.poll";
    assert_shows(&session_at(&LAB, late, 400_000), NodeId::client(2), "polled nothing");
    let drained = "queue:acks-all;r1;s1;sends=0;think_us=60000-100000;@50000do.c1.send.10.1;@400000do.c2.poll;@1000000do.c2.poll";
    assert_shows(&session_at(&LAB, drained, 1_600_000), NodeId::client(2), "got nothing after");

    let slow =
        "queue:eligible-leader-replicas;r1;s1;sends=0;work_us=300000;@50000do.c1.send.10.1;@200000do.c2.poll";
    for label in ["processing", "#10"] {
        assert_shows(&session_at(&LAB, slow, 400_000), NodeId::client(2), label);
    }

    let retried =
        "queue:eligible-leader-replicas;r1;s1;sends=0;@200000latency.n2-c1.90000-90000;@201000do.c1.send.1.1";
    assert!(any_contains(&node_labels(&session_at(&LAB, retried, 900_000), None), "duplicate #1 ignored"));

    let poisoned =
        "queue:work-queue;r1;s1;publishes=0;workers=1;delivery_limit=3;poison=1;@50000do.c1.publish.1.1";
    assert_shows(&session_at(&LAB, poisoned, 900_000), NodeId::server(2), "crashed 4×");
}

#[test]
fn headline_counts_records_rather_than_retries_or_offsets() {
    let retry = "@50000do.c1.send.1.1;@51000oneway.n2.c1;@90000heal;@400000do.c2.poll";
    let equal_values = "@50000do.c1.send.1.1;@90000do.c1.send.1.1;@400000do.c2.poll";
    for (variant, actions, headline) in [
        ("acks-all", retry, "1 sent, 1 processed, none twice"),
        ("no-idempotence", retry, "1 sent, 1 processed, 1 again"),
        ("acks-all", equal_values, "2 sent, 2 processed, none twice"),
    ] {
        let spec = format!("queue:{variant};r1;s1;sends=0;latency_us=2000-2000;{actions}");
        let texts = texts_at(&session_at(&LAB, &spec, 600_000), (360.0, 340.0));
        assert!(any_contains(&texts, headline), "{headline}: {texts:?}");
    }
}

#[test]
fn consumers_stripe_and_bar_are_clear_of_its_records() {
    let spec =
        "queue:eligible-leader-replicas;r1;s1;sends=0;work_us=300000;@50000do.c1.send.10.1;@200000do.c2.poll";
    let session = session_at(&LAB, spec, 400_000);
    for size in [(390.0, 400.0), (360.0, 376.0), (800.0, 560.0)] {
        let scene = diagram_at(&session, size);
        let marks = || marks_of(&scene, NodeId::client(2));
        let chips = Vec::from_iter(marks().filter(|it| it.identity.role == MarkRole::Chip).map(Mark::bounds));
        let lines =
            Vec::from_iter(marks().map(Mark::bounds).filter(|it| it.height <= 4.0 && it.width > 40.0));
        assert!(!chips.is_empty() && lines.len() >= 2, "{size:?}");
        for line in lines {
            let is_clear = chips.iter().all(|it| (it.y - line.bottom()).max(line.y - it.bottom()) >= 2.0);
            assert!(is_clear, "{size:?}: {line:?}, {chips:?}");
        }
    }
}
