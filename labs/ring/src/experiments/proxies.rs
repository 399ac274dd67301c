//! Experiments that reproduce measurements of HAProxy and nutcracker: key movement after a config change, and
//! the balance of numbered keys.

use faultscope_lab::prelude::*;
use faultscope_protocol::ring::placement::{Placement, PlacementScheme, moved};

use super::strings::{self, experiment};
use crate::model::{RingModel, product_scheme};
use crate::{BY_POSITION, RING, UNMIXED};

/// A typical HAProxy config without server IDs, from which the second server is removed.
const HAPROXY: ProductPreset = ProductPreset {
    name: "HAProxy 2.6.12, hash-type consistent",
    run: "ring:by-position;r1;s1;proxy=haproxy;nodes=4;virtual_nodes=16;replication_factor=1;join_after_us=0;\
          leave_after_us=0;@1000000do.n2.leave",
    experiment_id: experiment::RING_CONFIGURATION.id,
};
/// Like `HAPROXY`, but with an explicit `id` for each server.
const HAPROXY_ID: ProductPreset = ProductPreset {
    name: "HAProxy 2.6.12, hash-type consistent, id",
    run: "ring:ring;r1;s1;proxy=haproxy;nodes=4;virtual_nodes=16;replication_factor=1;join_after_us=0;leave_after_us=0;\
          @1000000do.n2.leave",
    experiment_id: experiment::RING_CONFIGURATION.id,
};
/// HAProxy with its default hash named explicitly, which disables mixing.
const HAPROXY_SDBM: ProductPreset = ProductPreset {
    name: "HAProxy 2.6.12, hash-type consistent sdbm",
    run: "ring:unmixed;r1;s1;proxy=haproxy-sdbm;nodes=4;virtual_nodes=16;keys=1000;replication_factor=1;join_after_us=0;\
          leave_after_us=0",
    experiment_id: experiment::RING_NUMBERED_KEYS.id,
};
const HAPROXY_DJB2: ProductPreset = ProductPreset {
    name: "HAProxy 2.6.12, hash-type consistent djb2",
    run: "ring:unmixed;r1;s1;proxy=haproxy-djb2;nodes=4;virtual_nodes=16;keys=1000;replication_factor=1;join_after_us=0;\
          leave_after_us=0",
    experiment_id: experiment::RING_NUMBERED_KEYS.id,
};
const NUTCRACKER: ProductPreset = ProductPreset {
    name: "nutcracker 0.5.0, ketama",
    run: "ring:unmixed;r1;s1;proxy=nutcracker;nodes=4;virtual_nodes=160;keys=1000;replication_factor=1;join_after_us=0;\
          leave_after_us=0",
    experiment_id: experiment::RING_NUMBERED_KEYS.id,
};
const NUTCRACKER_CRC32: ProductPreset = ProductPreset {
    name: "nutcracker 0.5.0, ketama, crc32",
    run: "ring:unmixed;r1;s1;proxy=nutcracker-crc32;nodes=4;virtual_nodes=160;keys=1000;replication_factor=1;\
          join_after_us=0;leave_after_us=0",
    experiment_id: experiment::RING_NUMBERED_KEYS.id,
};
/// The presets that model real products.
pub(crate) const PRODUCTS: &[ProductPreset] =
    &[HAPROXY, HAPROXY_ID, HAPROXY_SDBM, HAPROXY_DJB2, NUTCRACKER, NUTCRACKER_CRC32];

const KEYS: u32 = 1_000;
const SERVERS: [&str; 4] = ["n1", "n2", "n3", "n4"];

fn series(
    name: &str,
    measure: SampleUnit,
    (value, source): (f64, LocalizedText),
    trial: impl Fn(u64) -> f64 + Send + Sync + 'static,
) -> TrialSeries {
    let statistics = [ReportedStatistic::with_reference(Statistic::MEDIAN, value, source)];
    TrialSeries::new(name, measure, statistics, move |seed| TrialSample::Value(trial(seed)))
}

/// The fraction of keys that move when the server list changes.
pub(crate) static CONFIGURATION: Experiment =
    experiment::RING_CONFIGURATION.build(100, Vec::new, configuration_series);

fn configuration_series(_: &Settings) -> Result<Vec<TrialSeries>, LocalizedText> {
    let (by_position, by_id) = (product_scheme(&BY_POSITION, &HAPROXY), product_scheme(&RING, &HAPROXY_ID));
    let series = |name, reference, scheme, later: &'static [&str]| {
        series(name, SampleUnit::Fraction, (reference, strings::HAPROXY), move |seed| {
            moved_fraction(seed, scheme, later, None)
        })
    };
    let down = move |seed| moved_fraction(seed, by_id, &SERVERS[1..], Some(SERVERS[0]));
    Ok(vec![
        series("HAProxy, 1234 → 234", 0.88, by_position, &SERVERS[1..]),
        series("HAProxy, 1234 → 134", 0.60, by_position, &["n1", "n3", "n4"]),
        series("HAProxy, 1234 → 123", 0.28, by_position, &SERVERS[..3]),
        series("HAProxy, 1234 → 4321", 1.0, by_position, &["n4", "n3", "n2", "n1"]),
        series("HAProxy, id, 1234 → 234", 0.29, by_id, &SERVERS[1..]),
        // A server that is down keeps its list position.
        self::series("HAProxy, 1 DOWN", SampleUnit::Fraction, (0.0, strings::HAPROXY), down),
    ])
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

/// The ratio of maximum to mean load for keys that differ only in a numeric suffix.
pub(crate) static NUMBERED_KEYS: Experiment =
    experiment::RING_NUMBERED_KEYS.build(200, Vec::new, numbered_key_series);

fn numbered_key_series(_: &Settings) -> Result<Vec<TrialSeries>, LocalizedText> {
    let series = |name, value, source, variant: &VariantRow<RingModel>, product: &ProductPreset| {
        let scheme = product_scheme(variant, product);
        series(name, SampleUnit::Count, (value, source), move |seed| max_to_mean_load(seed, scheme))
    };
    Ok(vec![
        series("HAProxy", 1.2, strings::HAPROXY, &BY_POSITION, &HAPROXY),
        series("HAProxy, sdbm", 2.2, strings::HAPROXY, &UNMIXED, &HAPROXY_SDBM),
        series("HAProxy, djb2", 3.6, strings::HAPROXY, &UNMIXED, &HAPROXY_DJB2),
        series("nutcracker", 2.3, strings::NUTCRACKER, &UNMIXED, &NUTCRACKER),
        series("nutcracker, crc32", 4.0, strings::NUTCRACKER, &UNMIXED, &NUTCRACKER_CRC32),
    ])
}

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
