//! Tests of the transaction checker on one history per anomaly, and on simulated databases.

use std::collections::BTreeMap;

use faultscope_history::CompletionStatus;
use faultscope_history::workload::transactions::{Access, Model, TooLarge, Transaction, check};
use faultscope_testing::by_tier;

/// Parses consecutive transactions such as `wx1 ry_, rx1`. One that ends in `!` failed, and one in `?` timed out.
fn history(text: &str) -> Vec<Transaction> {
    let access = |word: &str| Access {
        is_write: word.starts_with('w'),
        key: word.as_bytes()[1].into(),
        value: word[2..3].parse().ok(),
    };
    let transaction = |(text, id): (&str, u64)| {
        let outcome = match text.chars().last() {
            Some('!') => CompletionStatus::Failed,
            Some('?') => CompletionStatus::Unknown,
            _ => CompletionStatus::Ok,
        };
        let accesses = text.split_whitespace().map(access).collect();
        Transaction { id, outcome, invoked: 2 * id, completed: 2 * id + 1, accesses }
    };
    text.split(',').zip(0..).map(transaction).collect()
}

#[test]
fn each_anomaly_is_forbidden_from_its_model_on() {
    for (text, weakest, name) in [
        ("rx1", Model::ReadUncommitted, "garbage-read"),
        ("wx1 rx_", Model::ReadUncommitted, "internal"),
        ("wx1 wx2 rx1", Model::ReadUncommitted, "internal"),
        ("rx1 wx1", Model::ReadUncommitted, "internal"),
        ("wx1 ry1 wy2, wy1 rx1 wx2", Model::ReadUncommitted, "G0"),
        ("wx1!, rx1", Model::ReadCommitted, "G1a"),
        ("wx1 wx2?, rx1", Model::ReadCommitted, "G1b"),
        ("wx1 ry1, wy1 rx1", Model::ReadCommitted, "G1c"),
        ("wx1, rx_ rx1", Model::SnapshotIsolation, "internal"),
        ("rx_ wx1, rx_ wx2", Model::SnapshotIsolation, "G-single"),
        ("wx1 wy1?, rx1 ry_", Model::SnapshotIsolation, "G-single"),
        ("wx1, rx1 wx2 wy1, rx1 ry1", Model::SnapshotIsolation, "G-single"),
        ("wx1, wy1, rx1 ry_, ry1 rx_", Model::SnapshotIsolation, "G2-item"),
        ("rx_ wy1, ry_ wx1", Model::Serializable, "G2-item"),
        ("wx1 wy1, wx2 wy2, rx1 ry2", Model::SnapshotIsolation, "G-single"),
        ("wx1, wx2, rx1", Model::StrictSerializable, "realtime"),
        ("wx1?, wx2?, rx1, rx2, rx1", Model::StrictSerializable, "realtime"),
        ("wx1, wy1, rx_", Model::StrictSerializable, "realtime"),
        ("rx1, wx1?", Model::StrictSerializable, "realtime"),
    ] {
        for model in Model::ALL {
            let found = check(&history(text), model).unwrap().map(|anomaly| anomaly.kind.name());
            assert_eq!(found, (model >= weakest).then_some(name), "{text} under {model:?}");
        }
    }
}

#[test]
fn concurrent_blind_writes_conflict_under_snapshot_isolation() {
    let found = check(&history("wx1 wz1 ry_, wx2 wy1 rz_"), Model::SnapshotIsolation).unwrap().unwrap();
    assert_eq!((found.kind.name(), found.is_inferred), ("G-single", true));
}

#[test]
fn later_reads_of_a_register_also_order_its_writes() {
    for (text, model, name) in [
        ("wx1 ry_ ry1 wy2, wy1 rx1 wx2", Model::ReadUncommitted, Some("G0")),
        ("wx1 rx2, wx2 rx1", Model::ReadUncommitted, Some("G0")),
        ("wx1 rx2, wx2", Model::ReadUncommitted, Some("internal")),
        ("wx1 wy1 rx2 ry2 wy3, wx2 wy2?", Model::ReadUncommitted, Some("internal")),
        ("wx1 rx2, wx2", Model::ReadCommitted, Some("G1c")),
        ("wx1 ry_ ry1, wy1 rx1", Model::ReadCommitted, Some("G1c")),
    ] {
        let found = check(&history(text), model).unwrap();
        assert_eq!(found.as_ref().map(|anomaly| anomaly.kind.name()), name, "{text}");
        assert!(found.is_none_or(|anomaly| !anomaly.is_checked_by_maelstrom(model)), "{text}");
    }
}

#[test]
fn unknown_outcome_may_take_effect_late_or_never() {
    for text in ["wx1?, rx_, rx1", "rx_ wx1?, rx_ wx2", "wx1!, rx_", "rx7?"] {
        assert_eq!(check(&history(text), Model::StrictSerializable), Ok(None), "{text}");
    }
}

/// Runs random transactions on snapshots that miss up to `lag` earlier ones. The first committer wins.
fn snapshot_database(count: u64, lag: u64) -> Vec<Transaction> {
    let mut random = fastrand::Rng::with_seed(1);
    let mut versions: BTreeMap<(u64, u64), i64> = BTreeMap::new();
    let run = |id: u64| {
        let (snapshot, mut own) = (id.saturating_sub(random.u64(0..=lag)), BTreeMap::new());
        let access = |index| {
            let (is_write, key) = (random.bool(), id / 16 + random.u64(0..4));
            own.extend(is_write.then_some((key, 4 * id as i64 + index)));
            let stored = versions.range((key, 0)..(key, snapshot)).next_back().map(|(_, value)| value);
            Access { is_write, key, value: own.get(&key).or(stored).copied() }
        };
        let accesses = (0..4).map(access).collect();
        let commits = own.keys().all(|&key| versions.range((key, snapshot)..(key, id)).next().is_none());
        versions.extend(own.into_iter().filter(|_| commits).map(|(key, value)| ((key, id), value)));
        let known = if commits { CompletionStatus::Ok } else { CompletionStatus::Failed };
        let outcome = if random.u8(0..10) == 0 { CompletionStatus::Unknown } else { known };
        Transaction { id, outcome, invoked: id, completed: id + random.u64(0..4), accesses }
    };
    (0..count).map(run).collect()
}

#[test]
fn long_histories_satisfy_exactly_the_model_of_their_database() {
    let count = by_tier(20_000, 100_000);
    assert_eq!(check(&snapshot_database(count, 0), Model::StrictSerializable), Ok(None));
    let concurrent = snapshot_database(count, 3);
    assert_eq!(check(&concurrent, Model::SnapshotIsolation), Ok(None));
    assert_eq!(check(&concurrent, Model::Serializable).unwrap().unwrap().kind.name(), "G2-item");
}

#[test]
fn one_stale_read_is_found_in_a_long_history() {
    let mut transactions = snapshot_database(5_000, 0);
    for (mut transaction, id) in history("wx1, wx2, rx1").into_iter().zip(5_000..) {
        transaction.id = id;
        transaction.invoked = 2 * id - 8_000;
        transaction.completed = 2 * id - 7_999;
        transaction.accesses[0].key = u64::MAX;
        transactions.push(transaction);
    }
    assert_eq!(check(&transactions, Model::Serializable), Ok(None));
    assert_eq!(
        check(&transactions, Model::StrictSerializable).unwrap().unwrap().transactions,
        [5_001, 5_002]
    );
}

#[test]
fn too_many_dependencies_are_not_a_pass() {
    let mut transactions = history(&["rx_, wx1"; 1_500].join(","));
    for transaction in &mut transactions {
        let value = &mut transaction.accesses[0].value;
        *value = value.and(Some(transaction.id as i64));
    }
    assert_eq!(check(&transactions, Model::Serializable), Err(TooLarge));
}
