//! Differential tests of the collections against the standard B-trees, under random updates.

use std::collections::hash_map::DefaultHasher;
use std::collections::{BTreeMap, BTreeSet};
use std::hash::{Hash, Hasher};

use faultscope_testing::proptest_config;
use proptest::collection::vec;
use proptest::proptest;

use super::*;

/// The length of the longest update sequence, enough to fill several branches of the persistent map.
const ROUNDS: usize = 30_000;

fn hash_of(value: &impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

/// Asserts that both maps return the same results as the reference `BTreeMap`.
fn assert_matches_btree(
    tree: &BTreeMap<u32, u32>,
    map: &VecMap<u32, u32>,
    persistent: &PersistentMap<u32, u32>,
    from: u32,
    end: u32,
) {
    assert!(tree.iter().eq(map) && tree.iter().eq(persistent));
    assert!(tree.iter().rev().eq(map.iter().rev()) && tree.iter().rev().eq(persistent.iter().rev()));
    assert_eq!((tree.len(), tree.len()), (map.len(), persistent.len()));
    assert_eq!((hash_of(tree), hash_of(tree)), (hash_of(map), hash_of(persistent)));
    assert!(
        tree.range(from..end).eq(map.range(from..end))
            && tree.range(from..end).eq(persistent.range(from..end))
    );
    assert!(tree.range(from..=end).rev().eq(persistent.range(from..=end).rev()));
    assert!(
        tree.range(..=end).rev().eq(map.range(..=end).rev())
            && tree.range(from..).eq(persistent.range(from..))
    );
    assert_eq!(tree.last_key_value(), persistent.last_key_value());
    assert_eq!(tree.get(&from), persistent.get(&from));
    assert_eq!(serde_json::json!(tree), serde_json::json!(map));
    assert_eq!(serde_json::json!(tree), serde_json::json!(persistent));
}

/// Applies `(key, value, roll)` updates to all three maps, and compares them on each `(start, width)` range in
/// turn. Early updates mostly insert, and late ones mostly remove.
fn check_updates(updates: &[(u32, u32, usize)], ranges: &[(u32, u32)]) {
    let (mut tree, mut map, mut persistent) = (BTreeMap::new(), VecMap::new(), PersistentMap::new());
    let interval = updates.len().div_ceil(ranges.len());
    for (round, &(key, value, roll)) in updates.iter().enumerate() {
        if roll % updates.len() >= round {
            let old = tree.insert(key, value);
            assert_eq!((old, old), (map.insert(key, value), persistent.insert(key, value)));
            assert_eq!(persistent.get(&key), Some(&value));
        } else {
            let removed = tree.remove(&key);
            assert_eq!((removed, removed), (map.remove(&key), persistent.remove(&key)));
        }
        if round % interval == 0 {
            let (from, width) = ranges[round / interval];
            assert_matches_btree(&tree, &map, &persistent, from, from + width);
        }
    }
}

#[test]
fn maps_match_btree_map() {
    // Short sequences come first, because they shrink to readable counterexamples.
    for (cases, len) in [(16, 1..=200), (1, ROUNDS..=ROUNDS)] {
        for keys in [8_u32, 60, 900, 30_000] {
            let updates = vec((0..keys, 0..100_u32, 0..ROUNDS), len.clone());
            proptest!(proptest_config(cases), |(updates in updates, ranges in vec((0..keys, 0..keys), 60))| {
                check_updates(&updates, &ranges);
            });
        }
    }
}

#[test]
fn unshared_bytes_grow_with_updates_but_not_with_appends() {
    let map: PersistentMap<u32, u32> = (0..10_000).map(|key| (key, key)).collect();
    let unshared_after = |keys: std::ops::Range<u32>| {
        let mut changed = map.clone();
        changed.extend(keys.map(|key| (key, 0)));
        map.unshared_bytes(&changed)
    };
    assert_eq!(unshared_after(0..0), 0);
    assert_eq!(unshared_after(10_000..10_001), unshared_after(10_000..11_000));
    assert!(unshared_after(10_000..11_000) < 1_000 && unshared_after(0..1_000) > 50_000);
}

#[test]
fn reversed_range_is_empty() {
    use std::ops::Bound::{Excluded, Included};
    let map: PersistentMap<u32, u32> = (0..10).map(|key| (key, key)).collect();
    for range in [(Included(5), Excluded(3)), (Excluded(5), Excluded(5)), (Included(5), Excluded(5))] {
        assert_eq!(map.range(range).next(), None, "{range:?}");
    }
}

#[test]
fn clone_is_unaffected_by_updates() {
    let mut map: PersistentMap<u32, u32> = (0..1000).map(|key| (key, 0)).collect();
    let before = map.clone();
    for key in 0..1000 {
        map.insert(key, 1);
        map.remove(&(key / 2));
        *map.get_mut(&999).expect("the last key should still be present") += 1;
    }
    assert!(before.iter().eq((0..1000).map(|key| (key, 0)).collect::<BTreeMap<_, _>>().iter()));
    assert_ne!(before, map);
}

#[test]
fn equality_ignores_insertion_order() {
    let ascending: PersistentMap<u32, u32> = (0..500).map(|key| (key, key)).collect();
    let descending: PersistentMap<u32, u32> = (0..500).rev().map(|key| (key, key)).collect();
    assert_eq!(ascending, descending);
    assert_eq!(hash_of(&ascending), hash_of(&descending));
}

#[test]
fn sets_match_btree_set() {
    proptest!(proptest_config(200), |(left in vec(0..40_u32, 0..30), right in vec(0..40_u32, 0..30))| {
        let trees: (BTreeSet<u32>, BTreeSet<u32>) =
            (left.iter().copied().collect(), right.iter().copied().collect());
        let sets: (VecSet<u32>, VecSet<u32>) = (left.into_iter().collect(), right.into_iter().collect());
        assert!(trees.0.iter().eq(&sets.0));
        assert!(trees.0.union(&trees.1).eq(sets.0.union(&sets.1)));
        assert!(trees.0.difference(&trees.1).eq(sets.0.difference(&sets.1)));
        assert!(trees.0.intersection(&trees.1).eq(sets.0.intersection(&sets.1)));
        assert_eq!(trees.0.is_subset(&trees.1), sets.0.is_subset(&sets.1));
        assert_eq!(hash_of(&trees.0), hash_of(&sets.0));
    });
}

#[test]
fn sorts_match_std_stable_sort() {
    for len in (0..60).chain([1_000]) {
        proptest!(proptest_config(4), |(keys in vec(0..9_u32, len))| check_sorts(keys));
    }
}

fn check_sorts(keys: Vec<u32>) {
    let mut items: Vec<(u32, u32)> = keys.into_iter().zip(0..).collect();
    let mut expected = items.clone();
    expected.sort_by_key(|item| item.0);
    sort_by_key(&mut items, |item| item.0);
    assert_eq!(items, expected);
    expected.sort_by(|left, right| right.cmp(left));
    sort_by(&mut items, |left, right| right.cmp(left));
    assert_eq!(items, expected);
    expected.sort();
    sort(&mut items);
    assert_eq!(items, expected);
}
