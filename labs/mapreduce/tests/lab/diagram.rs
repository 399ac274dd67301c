//! Tests that the diagram shows the data that the nodes hold.

use faultscope_conformance::testing::{play, session_at, texts_at};
use faultscope_core::NodeId;
use faultscope_framework::run::session::Session;
use faultscope_protocol::mapreduce::MapReduce;
use lab_mapreduce::LAB;
use serde_json::Value;

fn with_crash(variant: &str) -> Session {
    let spec = format!("mapreduce:{variant};r1;s1;jobs=1;latency_us=5000-5000;@255000crash.n3");
    play(&LAB, &spec, 1_500_000)
}

#[test]
fn words_and_counts_match_node_state() {
    for variant in ["mapreduce", "lineage"] {
        let (mut session, mut checked) = (with_crash(variant), 0);
        for at_us in [1_500_000, 700_000, 400_000, 250_000] {
            session.seek_time(at_us);
            for size in [(860.0, 520.0), (390.0, 480.0)] {
                let texts = texts_at(&session, size);
                for state in session.world().servers().map(|node| session.variant().state(node)) {
                    let outputs = ["map_output", "counts"]
                        .into_iter()
                        .filter_map(|field| state.get(field)?.as_object());
                    let items =
                        outputs.flat_map(|tasks| tasks.values()).filter_map(Value::as_array).flatten();
                    for item in items.filter_map(Value::as_str) {
                        assert!(texts.iter().any(|text| text == item), "{item} at {at_us} in {texts:?}");
                        checked += 1;
                    }
                }
            }
        }
        assert!(checked > 100, "{checked}");
    }
}

#[test]
fn map_output_is_lost_from_the_crash_until_it_is_recomputed() {
    let mut session = with_crash("mapreduce");
    for (at_us, is_lost) in [(1_500_000, false), (300_000, true), (250_000, false)] {
        session.seek_time(at_us);
        let texts = texts_at(&session, (860.0, 520.0));
        assert_eq!(texts.iter().any(|text| text == "lost with n3"), is_lost, "{at_us}: {texts:?}");
    }
}

#[test]
fn reassigned_task_shows_its_new_worker() {
    // n3 is cut off after its map task, and still holds the output when the task runs again elsewhere.
    let spec = "mapreduce:mapreduce;r1;s1;jobs=1;latency_us=5000-5000;@255000cut.n3";
    let (mut session, mut checked) = (session_at(&LAB, spec, 255_000), 0);
    for at_us in (260_000..1_500_000).step_by(10_000) {
        session.advance(at_us, 100_000);
        let master = session.world().node(NodeId::server(1)).and_then(|node| node.machine());
        let Some(MapReduce::Master(master)) = master else { panic!("the master should be up") };
        let texts = texts_at(&session, (1_000.0, 560.0));
        for (split, state) in master.maps.iter().enumerate().filter(|(_, state)| state.attempts > 1) {
            let [attempt] = &state.runs[..] else { continue };
            let title = format!("Map {}", split + 1);
            let detail = texts.iter().skip_while(|text| **text != title).nth(1);
            assert_eq!(detail, Some(&format!("on {}", attempt.worker)), "{title} at {at_us}");
            checked += 1;
        }
    }
    assert!(checked > 0);
}

#[test]
fn card_shows_a_backup_and_then_the_ignored_duplicate() {
    let spec = "mapreduce:mapreduce;r1;s1;jobs=1;latency_us=5000-5000;disk_us=1000-1000;dead_us=2000000;\
        @195000processor.n2.150000-150000";
    let mut session = session_at(&LAB, spec, 2_000_000);
    let (mut has_backup, mut has_ignored) = (false, false);
    for at_us in (20..200).map(|index| index * 10_000) {
        session.seek_time(at_us);
        let texts = texts_at(&session, (390.0, 400.0));
        assert!(!texts.iter().any(|text| text == "rerun"), "at {at_us} µs: {texts:?}");
        has_backup |= texts.iter().any(|text| text == "backup");
        has_ignored |= texts.iter().any(|text| text == "n2 ignored");
    }
    assert!(has_backup && has_ignored);
}

#[test]
fn worker_is_marked_only_once_the_master_presumes_it_dead() {
    let mut session = with_crash("mapreduce");
    for (at_us, is_marked) in [(1_500_000, true), (300_000, false)] {
        session.seek_time(at_us);
        for size in [(870.0, 511.0), (390.0, 354.0)] {
            let texts = texts_at(&session, size);
            assert_eq!(texts.iter().any(|text| text.ends_with("dead")), is_marked, "{at_us}: {texts:?}");
        }
    }
}

#[test]
fn master_names_every_missing_block() {
    let session =
        session_at(&LAB, "mapreduce:one-rack;r1;s1;jobs=1;latency_us=5000-5000;@100000crash.z2", 1_000_000);
    let texts = texts_at(&session, (870.0, 511.0));
    assert!(texts.iter().any(|text| text == "missing: 2, 4"), "{texts:?}");
}

#[test]
fn numbers_of_blocks_stay_apart_on_a_phone() {
    let session = session_at(&LAB, "mapreduce:mapreduce;r1;s1;jobs=1;replicas=5;blocks=4", 3_000_000);
    let texts = texts_at(&session, (360.0, 400.0));
    assert!(texts.contains(&"1–4".to_owned()) && !texts.contains(&"1234".to_owned()), "{texts:?}");
}

#[test]
fn count_keeps_the_start_of_a_long_word() {
    let spec = "mapreduce:mapreduce;r1;s1;jobs=1;text=dog+dog+internationalization+cat";
    let texts = texts_at(&session_at(&LAB, spec, 1_500_000), (760.0, 520.0));
    assert!(texts.iter().any(|text| text.starts_with("inter") && text.ends_with("… 1")), "{texts:?}");
}

#[test]
fn wiping_a_running_node_keeps_its_drawn_data() {
    let texts = |spec| texts_at(&session_at(&LAB, spec, 1_500_001), (760.0, 520.0));
    assert_eq!(texts("mapreduce:mapreduce;r1;s1;@1500000wipe.n2"), texts("mapreduce:mapreduce;r1;s1"));
}

#[test]
fn discarded_attempt_stays_hidden_once_the_master_has_crashed() {
    let workers = |faults: &str| {
        let spec = format!("mapreduce:mapreduce;r1;s1;jobs=1;latency_us=5000-5000;@255000pause.n3{faults}");
        let mut texts = texts_at(&session_at(&LAB, &spec, 3_000_000), (1_000.0, 560.0));
        texts.retain(|text| text.starts_with("on n"));
        texts
    };
    let accepted = workers("");
    assert!(accepted.len() >= 4 && !accepted.contains(&"on n3".into()), "{accepted:?}");
    assert_eq!(workers(";@2000000crash.n1"), accepted);
    assert_eq!(workers(";@2000000crash.n1;@2100000restart.n1"), accepted);
}
