//! Compares the estimate behind the snapshot budget with the bytes that the allocator counts.
//!
//! The count covers the whole process, so this file must contain only one test.

use faultscope_framework::lab::Correctness;
use faultscope_labs::LABS;
use faultscope_labs::catalogue::OMITTED_LABS;
use faultscope_sim::IndexEntry;
use faultscope_testing::by_tier;

#[global_allocator]
static ALLOCATOR: cap::Cap<std::alloc::System> = cap::Cap::new(std::alloc::System, usize::MAX);

/// The acceptable size of a run's snapshots, as a percentage of the estimate. The smallest states are overestimated,
/// which is harmless because 512 of them fit the budget.
const ALLOCATED_PERCENT: std::ops::RangeInclusive<usize> = 33..=140;

/// The settings that give the largest states.
const LARGE_RUNS: [&str; 7] = [
    "ring:ring;r1;s1;keys=10000",
    "ring:ring;r1;s1;nodes=8;replication_factor=3;keys=10000",
    "detector:heartbeat;r1;s1;members=100",
    "detector:ping;r1;s1;members=100",
    "detector:phi;r1;s1;members=100",
    "detector:swim;r1;s1;members=100",
    "queue:acks-all;r1;s1;brokers=5;partitions=4;topics=3;producers=3;consumers=4",
];

#[test]
fn snapshot_estimate_matches_allocation() {
    let mut specs: Vec<String> = LARGE_RUNS.map(str::to_owned).into();
    specs.retain(|spec| !OMITTED_LABS.iter().any(|id| spec.starts_with(&format!("{id}:"))));
    for lab in LABS {
        let infos = lab.variants.iter().map(|variant| variant.info());
        let correct = infos.filter(|info| info.correctness == Correctness::Correct);
        specs.extend(correct.map(|info| format!("{}:{};r1;s1", lab.id, info.id)));
    }
    let mut problems = Vec::new();
    for spec in specs {
        let session = faultscope_labs::catalogue::open_at_start(&spec);
        let mut run = session.unwrap_or_else(|error| panic!("{spec}: {error}")).run().clone();
        let steps = run.play_until(u64::MAX, by_tier(20_000, 200_000));
        let (_, estimated) = run.snapshot_usage();
        // Keep the head alive, so that memory it shares with the snapshots is not counted.
        let _head = run.head().clone();
        let before = ALLOCATOR.allocated();
        drop(run);
        let allocated = before - ALLOCATOR.allocated() - steps as usize * size_of::<IndexEntry>();
        if !ALLOCATED_PERCENT.contains(&(allocated * 100 / estimated)) {
            problems.push(format!("{spec}: {allocated} bytes allocated, {estimated} estimated"));
        }
    }
    assert!(problems.is_empty(), "{problems:#?}");
}
