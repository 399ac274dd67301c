//! Compares the figures behind the snapshot budget and a search's memory limit with the bytes that the allocator counts.
//!
//! The count covers the whole process, so this file must contain only one test.

use faultscope_catalogue::LABS;
use faultscope_lab::Correctness;
use faultscope_sim::{Bounds, IndexEntry, Search, StopCondition};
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
#[ignore = "slow"]
fn estimates_match_allocation() {
    assert_snapshot_estimates();
    assert_search_sizes();
}

fn assert_search_sizes() {
    const STATES: u64 = 40_000;
    for id in ["raft", "paxos", "commit"] {
        let lab = LABS.iter().find(|lab| lab.id == id).expect("the lab should exist");
        let spec = format!("{id}:{};r1;s1", lab.variants[0].info().id);
        let session = faultscope_catalogue::open_at_start(&spec).expect("the run spec should open");
        let bounds =
            Bounds { timers: Some(4), stop_condition: StopCondition::AllTriggered, ..Bounds::default() };
        let before = ALLOCATOR.allocated();
        let mut search = Search::new(session.run(), 0, bounds);
        while search.step(1_000).unique < STATES {
            assert!(!search.progress().is_done, "{spec}");
        }
        let (allocated, progress) = ((ALLOCATOR.allocated() - before) as u64, search.progress());
        assert!(
            (90..=110).contains(&(allocated * 100 / progress.bytes)),
            "{spec}: {allocated}, {progress:?}"
        );
        // A frontier of complete states would take about 3,000 bytes per state.
        assert!(allocated < 250 * progress.unique, "{spec}: {allocated}, {progress:?}");
    }
}

fn assert_snapshot_estimates() {
    let mut specs: Vec<String> = LARGE_RUNS.map(str::to_owned).into();
    for lab in LABS {
        let infos = lab.variants.iter().map(|variant| variant.info());
        let correct = infos.filter(|info| info.correctness == Correctness::Correct);
        specs.extend(correct.map(|info| format!("{}:{};r1;s1", lab.id, info.id)));
    }
    let mut problems = Vec::new();
    for spec in specs {
        let session = faultscope_catalogue::open_at_start(&spec);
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
