//! The stampede and the cold cache.

use faultscope_conformance::testing::{is_triggered, notes_of, session_at, state_of};
use faultscope_protocol::cache::{Note, PRIMARY};
use lab_cache::LAB;

use super::summary;

/// A fetch takes 100 ms with the network, during which 20 requests arrive.
#[test]
fn leases_cut_twenty_queries_to_one() {
    for (variant, expected) in [("write-delete", 20), ("lease", 1)] {
        let settings = "workload=hot-key;readers=3;writers=0;query_us=99000;latency_us=200-200";
        let spec = format!("cache:{variant};r1;s1;{settings};@1002000do.n1.evict");
        let notes = notes_of::<Note>(&LAB, &spec, 3_000_000);
        assert_eq!(notes.iter().filter(|note| matches!(note.2, Note::Read { .. })).count(), expected);
        assert!(!notes.iter().any(|note| note.2 == Note::Failed));
        assert_eq!(summary(&session_at(&LAB, &spec, 3_000_000), "burst"), expected);
    }
}

#[test]
fn cold_cache_recovers_only_if_the_queue_is_short() {
    let warm = "cache:write-delete;r1;s1;workload=many-keys;ttl_us=60000000";
    let cold = format!("{warm};@12000000crash.n1;@12000001restart.n1");
    let hit_percent = |session: &_| summary(session, "hit_percent").as_u64().unwrap();
    assert!((88..=96).contains(&hit_percent(&session_at(&LAB, warm, 12_000_000))));
    let stuck = session_at(&LAB, &cold, 75_000_000);
    assert!(hit_percent(&stuck) <= 5 && is_triggered(&stuck, "recovers"), "{}", hit_percent(&stuck));
    assert!(state_of(&stuck, PRIMARY)["queued"].as_u64() <= Some(1_000));
    let mut shed = session_at(&LAB, &format!("{cold};@15000000do.n2.limit.30"), 45_000_000);
    assert!(hit_percent(&shed) >= 88, "{}", hit_percent(&shed));
    shed.advance(75_000_000, u64::MAX);
    assert!(!is_triggered(&shed, "recovers"));
}

#[test]
fn jitter_and_negative_caching_spare_the_database() {
    let peak = |settings: &str, remedy: &str| {
        let spec = format!("cache:write-delete;r1;s1;{settings};@1do.n1.remedy.{remedy};@2do.n1.preload");
        let mut session = session_at(&LAB, &spec, 800_000);
        let queued = (80..260).map(|hundredths| {
            session.advance(hundredths * 10_000, u64::MAX);
            state_of(&session, PRIMARY)["queued"].as_u64().unwrap()
        });
        queued.max().unwrap()
    };
    let (avalanche, penetration) = ("workload=many-keys;keys=12;ttl_us=2000000", "workload=missing-keys");
    assert!(peak(avalanche, "none") >= 30 && peak(avalanche, "jitter") <= 12);
    assert!(peak(penetration, "jitter") > 100 && peak(penetration, "not-found") == 0);
}
