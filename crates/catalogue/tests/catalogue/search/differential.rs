//! Tests the search against timed runs: it never reports that a property holds within bounds that contain a run which
//! violates it.
//!
//! Few whole runs are short enough to search, so each search starts some steps before the violation, with the budgets that
//! those steps use. The start moves back until the search is too large, or the steps include an action that it never tries.

use std::collections::BTreeSet;

use faultscope_catalogue::{LABS, open_at_start};
use faultscope_framework::analysis::check::{FaultPlan, Trial};
use faultscope_framework::analysis::counterexample::known_violation;
use faultscope_lab::schema::Settings;
use faultscope_lab::{Correctness, Lab, Variant};
use faultscope_sim::{
    Action, Bounds, DiskModel, IncompleteReason, PropertyKind, Run, RunSpec, Search, SearchVerdict, Step,
    StepKind, World,
};
use faultscope_testing::by_tier;

/// The numbers of steps before a violation at which a search starts.
const LEADS: [u64; 9] = [1, 2, 3, 4, 6, 9, 14, 22, 40];
const RANDOM_RUN_US: u64 = 3_000_000;

/// The numbers of searches by their result.
#[derive(Debug, Default)]
struct Tally {
    /// The violations with at least one search that ended.
    violations: usize,
    found: usize,
    /// The searches that would be wrong passes if dependence on time were not detected.
    time_dependent: usize,
    /// The searches that reported a limit, such as a node's clock.
    limited: usize,
    wrong_passes: Vec<String>,
}

#[test]
#[ignore = "slow"]
fn violations_in_runs_never_hold_in_a_search() {
    let mut tally = Tally::default();
    for lab in LABS {
        let earlier = tally.violations;
        let naive = lab.variants.iter().filter(|variant| variant.info().correctness != Correctness::Correct);
        for (spec, until_us) in naive.clone().flat_map(|&variant| runs(lab, variant)) {
            compare_run(&spec, until_us, by_tier(1_000, 10_000), &mut tally);
        }
        println!("{}: {} violations", lab.id, tally.violations - earlier);
        assert!(tally.violations > earlier || naive.count() == 0, "{}: nothing was compared", lab.id);
    }
    // Few naive variants miss a deadline, so these runs add a flapping member and a dead one.
    for spec in [
        "detector:ping;r1;s1;latency_us=2000-2000;without=count-all;@1000000crash.n3;@1450000restart.n3;\
         @1600000crash.n3;@2050000restart.n3;@2200000crash.n3;@2650000restart.n3;@2800000crash.n3;@3250000restart.n3",
        "detector:send-only;members=2;misses=1;@10000crash.n2",
    ] {
        let spec = spec.parse().expect("the run should parse");
        compare_run(&spec, 5_000_000, by_tier(1_000, 10_000), &mut tally);
    }
    println!("{tally:#?}");
    assert!(tally.wrong_passes.is_empty());
    assert!(tally.violations >= 200 && tally.found >= 800 && tally.time_dependent >= 5);
}

/// With two members, a search can start well before the deadline that the run misses.
#[test]
fn missed_deadline_never_holds_in_a_search() {
    let spec = "detector:send-only;members=2;misses=1;@10000crash.n2".parse().expect("the run should parse");
    let mut tally = Tally::default();
    compare_run(&spec, 1_000_000, 50_000, &mut tally);
    assert!(tally.wrong_passes.is_empty() && tally.violations == 1 && tally.time_dependent > 0, "{tally:?}");
}

/// A monitor that looks at the time only after a fault would otherwise pass any search without faults.
#[test]
#[ignore = "slow"]
fn property_that_depends_on_time_holds_within_no_bounds() {
    let with_verdict = |run: &Run, start, bounds, verdict| {
        let mut search = Search::new(run, start, Bounds { symmetry: false, ..bounds });
        search.step(if verdict == SearchVerdict::Exhausted { 3_000 } else { 100 });
        let results = search.results().into_iter().filter(|it| it.kind == PropertyKind::Always);
        Vec::from_iter(results.filter(|it| it.verdict == verdict).map(|it| it.id))
    };
    let (mut timed_count, mut wrong_passes) = (0, BTreeSet::new());
    for lab in LABS {
        for &variant in lab.variants.iter().filter(|it| it.coding_task().is_none()) {
            let open =
                |spec: &RunSpec| open_at_start(&spec.to_string()).expect("the run should open").run().clone();
            let mut timed = BTreeSet::new();
            for (spec, until_us) in runs(lab, variant) {
                let mut run = open(&spec);
                run.play_until(until_us, 2_000);
                for start in (1..=4).map(|quarter| run.len() * quarter / 4) {
                    timed.extend(with_verdict(&run, start, Bounds::default(), SearchVerdict::TimeDependent));
                }
            }
            timed_count += timed.len();
            let run = open(&RunSpec::new(lab.id, variant.info().id));
            for (timers, commands) in [(0, 1), (1, 0), (2, 1)].into_iter().filter(|_| !timed.is_empty()) {
                let bounds = Bounds { timers: Some(timers), commands: Some(commands), ..Bounds::default() };
                let held = with_verdict(&run, 0, bounds, SearchVerdict::Exhausted).into_iter();
                wrong_passes.extend(held.filter(|id| timed.contains(id)).map(|id| (lab.id, id)));
            }
        }
    }
    assert!(wrong_passes.is_empty() && timed_count >= 30, "{timed_count}: {wrong_passes:?}");
}

/// Returns runs with random faults, and the stored counterexample for flaws that those seldom find, with their durations.
fn runs(lab: &'static Lab, variant: &'static dyn Variant) -> impl Iterator<Item = (RunSpec, u64)> {
    let random = (0..by_tier(2, 8)).map(move |seed| {
        let settings = Settings::defaults(&variant.settings());
        let trial =
            Trial { lab, variant, settings, seed, faults: FaultPlan::Mixed(seed), until_us: RANDOM_RUN_US };
        (RunSpec { seed, actions: trial.actions(), ..RunSpec::new(lab.id, variant.info().id) }, RANDOM_RUN_US)
    });
    random.chain(known_violation(lab, variant).map(|known| (known.run, known.at_us)))
}

fn compare_run(spec: &RunSpec, until_us: u64, max_states: u64, tally: &mut Tally) {
    let mut run = open_at_start(&spec.to_string()).expect("the run should open").run().clone();
    run.play_until(until_us, 100_000);
    for property in run.head().properties.iter().filter(|property| property.is_violated()) {
        let (last, _) = property.status.step_and_time().expect("a violation should have a step");
        for lead in LEADS.into_iter().take_while(|&lead| lead < last) {
            let start = last - lead;
            let Some(bounds) = containing_bounds(&run, start, last) else { break };
            let mut search = Search::new(&run, start, Bounds { properties: vec![property.id], ..bounds });
            if !search.step(max_states).is_done {
                break;
            }
            tally.violations += usize::from(lead == 1);
            match search.results().remove(0).verdict {
                SearchVerdict::Triggered { .. } | SearchVerdict::AlreadyTriggered(_) => tally.found += 1,
                _ if search.limits().iter().any(|limit| *limit != IncompleteReason::Depth) => {
                    tally.limited += 1;
                }
                SearchVerdict::TimeDependent => tally.time_dependent += 1,
                _ => tally
                    .wrong_passes
                    .push(format!("{} after {lead} steps from {spec};t{start}", property.id)),
            }
        }
    }
}

/// Returns bounds that contain the steps after `start` up to `last`, or `None` if no search takes those steps.
fn containing_bounds(run: &Run, start: u64, last: u64) -> Option<Bounds> {
    let pending_writes = |world: &World| world.nodes().map(|node| node.pending_writes().len()).sum::<usize>();
    let mut earlier_writes = pending_writes(&run.state_after(start).world);
    let (mut steps, mut duplicates, mut depth) = (Vec::new(), 0, 0);
    run.replay(start + 1, last, |state, step| {
        let copies = |id| state.world.messages_in_flight().filter(|message| message.id == id).count();
        duplicates += step.sent.iter().filter(|sent| copies(sent.id) > 1).count();
        // A step can complete several writes, each of which is a transition.
        let writes = pending_writes(&state.world);
        depth += earlier_writes.saturating_sub(writes).max(1);
        earlier_writes = writes;
        steps.push(step.clone());
    });
    let count = |kind| Some(steps.iter().filter(|step| step.kind == kind).count() as u32);
    steps.iter().all(is_tried).then(|| Bounds {
        crashes: count(StepKind::Crash),
        max_down: u32::MAX,
        drops: count(StepKind::Lost),
        duplicates: Some(duplicates as u32),
        pauses: count(StepKind::Pause),
        timers: count(StepKind::Timer),
        commands: count(StepKind::Command),
        depth: Some((depth + duplicates) as u32),
        disks: DiskModel::Pending,
        ..Bounds::default()
    })
}

fn is_tried(step: &Step) -> bool {
    !matches!(step.kind, StepKind::Boot | StepKind::Fault)
        && !matches!(step.action, Some(Action::Command { .. }))
}
