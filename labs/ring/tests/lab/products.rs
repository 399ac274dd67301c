//! Tests that the presets reproduce measurements of HAProxy 2.6.12 and nutcracker 0.5.0.

use faultscope_conformance::open_at_start;
use faultscope_conformance::testing::{median_over_seeds, product};
use faultscope_protocol::ring::Params;
use faultscope_protocol::ring::placement::{Placement, PlacementScheme, moved};
use faultscope_sim::KeyedRandom;
use lab_ring::LAB;

const KEYS: u32 = 1_000;
const SERVERS: [&str; 4] = ["n1", "n2", "n3", "n4"];

fn scheme_of(preset: &str) -> PlacementScheme {
    let session = open_at_start(&LAB, product(&LAB, preset).run).expect(preset);
    session
        .world()
        .servers()
        .find_map(|node| node.params::<Params>())
        .expect("the ring's parameters")
        .scheme()
}

/// Returns the fraction of keys that move when the four servers become `later`, ignoring keys owned by
/// `excluded`.
fn moved_fraction(seed: u64, scheme: PlacementScheme, later: &[&str], excluded: Option<&str>) -> f64 {
    let keys: Vec<String> = (0..KEYS).map(|key| format!("{seed:x}/{key}")).collect();
    let build_placement = |servers: &[&str]| Placement::new(scheme, servers.iter().copied());
    let (before, after) = (build_placement(&SERVERS), build_placement(later));
    let before = before.place(keys.iter().map(String::as_str));
    let after = after.place(keys.iter().map(String::as_str));
    let is_counted = |from: &str| excluded != Some(from);
    let moves = moved(&before, &after).iter().filter(|moved| is_counted(moved.from)).count();
    moves as f64 / before.values().filter(|from| is_counted(from)).count() as f64
}

/// The ring is identical to HAProxy's; only the keys differ from the measurement.
#[test]
fn key_movement_matches_measurements() {
    let by_position = scheme_of("HAProxy 2.6.12, hash-type consistent");
    let by_id = scheme_of("HAProxy 2.6.12, hash-type consistent, id");
    for (scheme, later, excluded, measured) in [
        (by_position, &["n2", "n3", "n4"][..], None, 0.88),
        (by_position, &["n1", "n3", "n4"], None, 0.60),
        (by_position, &["n1", "n2", "n3"], None, 0.28),
        (by_position, &["n4", "n3", "n2", "n1"], None, 1.0),
        (by_id, &["n2", "n3", "n4"], None, 0.29),
        // A server that is down keeps its position in the list.
        (by_id, &["n2", "n3", "n4"], Some("n1"), 0.0),
    ] {
        let median = median_over_seeds(9, |seed| moved_fraction(seed, scheme, later, excluded));
        assert!((median - measured).abs() < 0.04, "{later:?}: {median}, expected {measured}");
    }
}

/// Returns the ratio of maximum to mean load for keys that differ only in a numeric suffix.
fn max_to_mean_load(seed: u64, scheme: PlacementScheme) -> f64 {
    let prefix = random_prefix(seed);
    let placement = Placement::new(scheme, SERVERS);
    let mut loads = [0_u32; SERVERS.len()];
    for key in 0..KEYS {
        let position = scheme.position(&format!("{prefix}{key}"), 0);
        let load = placement.owner(position).and_then(|owner| loads.get_mut(owner as usize));
        load.into_iter().for_each(|load| *load += 1);
    }
    f64::from(loads.into_iter().max().unwrap_or(0) * SERVERS.len() as u32) / f64::from(KEYS)
}

/// Returns a random key prefix: one to eight letters and an optional separator.
fn random_prefix(seed: u64) -> String {
    let sample = |purpose, index, count| KeyedRandom::new(seed, purpose, index, 0).below(count);
    let letters =
        (0..=sample("length", 0, 8)).map(|index| char::from(b'a' + sample("letter", index.into(), 26) as u8));
    let separator = ["", ":", "-", "/"][sample("sign", 0, 4) as usize];
    letters.collect::<String>() + separator
}

/// With one prefix each, the measured ratios were 1.2, 2.2, 3.6, 2.3 and 4.0.
#[test]
fn only_mixing_hashes_balance_numbered_keys() {
    let presets = [
        "HAProxy 2.6.12, hash-type consistent",
        "HAProxy 2.6.12, hash-type consistent sdbm",
        "HAProxy 2.6.12, hash-type consistent djb2",
        "nutcracker 0.5.0, ketama",
        "nutcracker 0.5.0, ketama, crc32",
    ];
    let medians =
        presets.map(scheme_of).map(|scheme| median_over_seeds(15, |seed| max_to_mean_load(seed, scheme)));
    assert!(medians[0] < 1.3 && medians[1] > 2.0 && medians[2] > 3.0, "{medians:?}");
    assert!(medians[3] > 1.3 && medians[4] == 4.0, "{medians:?}");
}
