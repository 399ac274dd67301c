//! Tests that a search finds the same with its caches as when it runs every transition and monitor.

use faultscope_catalogue::LABS;
use faultscope_catalogue::open_at_start;
use faultscope_sim::{Bounds, DiskModel, Progress, Search, StopCondition};
use faultscope_testing::by_tier;

/// This also detects a protocol or a monitor whose hash leaves out part of its state.
#[test]
#[ignore = "slow"]
fn cached_results_match_executed_ones_in_every_variant() {
    let at_start = Bounds {
        crashes: Some(1),
        states: by_tier(400, 20_000),
        stop_condition: StopCondition::AllTriggered,
        ..Bounds::default()
    };
    let later = Bounds { drops: Some(1), duplicates: Some(1), disks: DiskModel::Pending, ..at_start.clone() };
    for lab in LABS {
        for (index, variant) in lab.variants.iter().enumerate() {
            let spec = format!("{}:{};r1;s1", lab.id, variant.info().id);
            let mut run =
                open_at_start(&spec).unwrap_or_else(|error| panic!("{spec}: {error}")).run().clone();
            // A lab's variants share most of their code, so they take turns.
            let (steps, bounds) = if index % 2 == 0 { (60, &later) } else { (0, &at_start) };
            run.play_until(u64::MAX, steps);
            let new_search = || Search::new(&run, run.len(), bounds.clone());
            let [cached, uncached] = [new_search(), new_search().without_cache()]
                .map(|mut search| (Progress { bytes: 0, ..search.step(u64::MAX) }, search.results()));
            assert_eq!(cached, uncached, "{spec}");
        }
    }
}
