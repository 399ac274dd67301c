//! Tests that symmetry reduction visits fewer states with the same verdicts, and that declared symmetries are
//! real.

use faultscope_catalogue::LABS;
use faultscope_core::NodeId;
use faultscope_framework::analysis::explore::{ExploredProperty, Explorer};
use faultscope_framework::run::session::Session;
use faultscope_sim::{
    Action, Bounds, DiskModel, KeyedRandom, Search, SearchVerdict, StopCondition, Symmetry,
    SymmetryOffReason, count_symmetry_classes,
};

use super::models::{RAFT, RING, TWO_PHASE, TWO_PHASE_ORDERED};

const COMMIT_LOAD: &str =
    "commit:2pc;r1;s1;participants=2;clients=1;transfers=1;accounts=1;prepare_work_us=0;disk_us=0-0";
/// Two of the four participants are not involved in the transfer.
const FOUR_PARTICIPANTS: &str = "commit:2pc;r1;s1;participants=4;clients=1;transfers=0;prepare_work_us=0;disk_us=0-0;\
    @0+6do.c1.transfer.10.n2.n3";
const THREE_PARTICIPANTS: &str = "commit:2pc;r1;s1;participants=3;clients=1;transfers=0;prepare_work_us=0;disk_us=0-0;\
    @0+5do.c1.transfer.10.n2.n3.n4";

fn booted_session(spec: &str) -> Session {
    let mut session = faultscope_catalogue::open(spec).unwrap_or_else(|error| panic!("{spec}: {error:?}"));
    // Execute the boots and commands, which all occur at time 0.
    session.seek_time(0);
    session
}

fn explore(spec: &str, bounds: &Bounds, symmetry: bool) -> (Explorer, Vec<ExploredProperty>) {
    let mut explorer = Explorer::new(&booted_session(spec), Bounds { symmetry, ..bounds.clone() });
    while !explorer.run(10_000).is_done {}
    let explored = explorer.results();
    (explorer, explored)
}

fn verdict_key(verdict: &SearchVerdict) -> (u8, u32) {
    match verdict {
        SearchVerdict::Triggered { depth, .. } => (0, *depth),
        SearchVerdict::AlreadyTriggered(_) => (1, 0),
        SearchVerdict::Exhausted => (2, 0),
        SearchVerdict::Incomplete => (3, 0),
        SearchVerdict::LimitExceeded => (4, 0),
        SearchVerdict::NotChecked => (5, 0),
        SearchVerdict::Vacuous => (6, 0),
        SearchVerdict::TimeDependent => (7, 0),
    }
}

/// Asserts that symmetry reduction preserves the verdicts and visits at most `percent` per cent of the
/// states.
fn assert_same_verdicts(spec: &str, bounds: &Bounds, percent: u64) {
    let (with, reduced_results) = explore(spec, bounds, true);
    let (without, full_results) = explore(spec, bounds, false);
    let (reduced, full) = (with.progress(), without.progress());
    println!("{spec}: {} of {} states, {:?}", reduced.unique, full.unique, with.symmetry());
    assert!(matches!(with.symmetry(), Symmetry::On { .. }));
    assert_eq!(without.symmetry(), Symmetry::Off(SymmetryOffReason::Disabled));
    assert_eq!((with.is_exhausted(), with.limits()), (without.is_exhausted(), without.limits()));
    for (one, other) in reduced_results.iter().zip(&full_results) {
        println!("  {}: {:?}", one.id, one.verdict);
        assert_eq!((one.id, verdict_key(&one.verdict)), (other.id, verdict_key(&other.verdict)), "{spec}");
        if let Some(found) = &one.run {
            assert!(found.is_reproduced, "{}", found.spec);
            let reopened =
                faultscope_catalogue::open(&found.spec.to_string()).expect("the counterexample should open");
            let property = reopened
                .properties()
                .iter()
                .find(|property| property.id == one.id)
                .expect("the property should exist");
            assert_eq!(
                property.status.step_and_time().map(|(step, _)| step),
                Some(reopened.step()),
                "{}",
                found.spec
            );
        }
    }
    if bounds.stop_condition == StopCondition::AllTriggered {
        assert_eq!(reduced.depth, full.depth);
        assert!(reduced.unique * 100 <= full.unique * percent, "{} of {}", reduced.unique, full.unique);
    }
}

fn exhaustive_bounds() -> Bounds {
    Bounds {
        stop_condition: StopCondition::AllTriggered,
        states: 3_000_000,
        bytes: 4 << 30,
        ..Bounds::default()
    }
}

#[test]
fn symmetry_reduces_raft_states_with_same_verdicts() {
    let crashing = Bounds { crashes: Some(1), timers: Some(2), depth: Some(8), ..exhaustive_bounds() };
    assert_same_verdicts(RAFT, &crashing, 25);
    assert_same_verdicts(
        RAFT,
        &Bounds { disks: DiskModel::Pending, timers: Some(1), depth: Some(7), ..crashing.clone() },
        30,
    );
    let first = Bounds {
        stop_condition: StopCondition::FirstViolation,
        depth: None,
        properties: vec!["election-safety"],
        ..crashing
    };
    assert_same_verdicts(&RAFT.replace("basic", "forget-vote"), &first, 100);
}

#[test]
fn symmetry_reduces_commit_states_with_same_verdicts() {
    let bounds = Bounds { timers: Some(1), crashes: Some(1), depth: Some(6), ..exhaustive_bounds() };
    for variant in ["2pc", "impatient", "silence-is-consent", "forgetful-coordinator"] {
        assert_same_verdicts(&FOUR_PARTICIPANTS.replace("2pc", variant), &bounds, 90);
    }
    let first = Bounds {
        stop_condition: StopCondition::FirstViolation,
        depth: None,
        crashes: Some(0),
        properties: vec!["ac1"],
        ..bounds
    };
    assert_same_verdicts(&FOUR_PARTICIPANTS.replace("2pc", "impatient"), &first, 100);
}

/// The reduced search visits one state per equivalence class, and the permuted hash distinguishes all states.
#[test]
fn every_class_of_states_is_visited_once() {
    let no_properties = Bounds { properties: vec!["nothing"], ..exhaustive_bounds() };
    let checked = ["ac1", "ac3", "ac4", "money-conserved", "blocked", "long-locks"].to_vec();
    for (spec, bounds) in [
        (RAFT, Bounds { crashes: Some(1), depth: Some(5), properties: Vec::new(), ..exhaustive_bounds() }),
        (
            RAFT,
            Bounds {
                drops: Some(1),
                pauses: Some(1),
                depth: Some(4),
                disks: DiskModel::Pending,
                ..no_properties.clone()
            },
        ),
        (
            FOUR_PARTICIPANTS,
            Bounds { crashes: Some(1), depth: Some(5), properties: checked, ..exhaustive_bounds() },
        ),
        (
            THREE_PARTICIPANTS,
            Bounds { crashes: Some(1), depth: Some(5), disks: DiskModel::Pending, ..no_properties },
        ),
    ] {
        let session = booted_session(spec);
        let found = count_symmetry_classes(session.run(), session.step(), &bounds).expect("symmetry");
        let (explorer, _) = explore(spec, &bounds, true);
        println!("{spec}: {found:?}");
        assert_eq!(found.identity_hashes, found.states, "{spec}");
        assert_eq!(explorer.progress().unique, found.classes, "{spec}");
    }
}

/// Applies a permutation to the node ids in an action or run spec.
fn permute_node_ids(spec: &str, permutation: impl Fn(NodeId) -> NodeId) -> String {
    let mut out = String::new();
    for word in spec.split_inclusive(['.', '-', '_', ';', '@']) {
        let end = word.len() - usize::from(word.ends_with(['.', '-', '_', ';', '@']));
        match word[..end].parse() {
            Ok(id) => out.push_str(&permutation(id).to_string()),
            Err(_) => out.push_str(&word[..end]),
        }
        out.push_str(&word[end..]);
    }
    out
}

fn new_search(spec: &str, disks: DiskModel) -> (Search, Vec<Vec<NodeId>>) {
    let session = booted_session(spec);
    let bounds = Bounds {
        crashes: None,
        drops: None,
        duplicates: None,
        pauses: None,
        timers: None,
        commands: Some(0),
        disks,
        ..Bounds::default()
    };
    let declared = session.run().config().symmetry.clone().expect("the run should declare symmetry");
    (Search::new(session.run(), session.step(), bounds), declared.groups)
}

/// Plays random paths with and without two symmetric nodes swapped, and counts those whose canonical keys
/// differ.
fn count_asymmetric_paths(spec: &str, disks: DiskModel) -> u32 {
    let (search, groups) = new_search(spec, disks);
    assert!(matches!(search.symmetry(), Symmetry::On { .. }), "{spec}: {:?}", search.symmetry());
    let mut mismatches = 0;
    for seed in 0..40 {
        let mut draw_count = 0;
        let mut draw = |choices: u32| {
            draw_count += 1;
            KeyedRandom::new(seed, "path", 0, draw_count).below(choices)
        };
        let group = &groups[draw(groups.len() as u32) as usize];
        let (one, other) =
            (group[draw(group.len() as u32) as usize], group[draw(group.len() as u32) as usize]);
        let swap = |id: NodeId| match id {
            id if id == one => other,
            id if id == other => one,
            id => id,
        };
        let path = search.random_walk(draw, 25);
        let action_text = path.iter().map(|action| permute_node_ids(&action.to_string(), swap));
        let exchanged: Vec<Action> = action_text
            .map(|action_text| Action::parse(&action_text).unwrap_or_else(|_| panic!("{action_text}")))
            .collect();
        let (mirror, _) = new_search(&permute_node_ids(spec, swap), disks);
        mismatches += u32::from(search.hash_after(&path) != mirror.hash_after(&exchanged));
    }
    mismatches
}

#[test]
#[ignore = "slow"]
fn declared_symmetries_hold_on_random_paths() {
    for disks in [DiskModel::Immediate, DiskModel::Pending] {
        for spec in [RAFT, TWO_PHASE, THREE_PARTICIPANTS, FOUR_PARTICIPANTS] {
            let lab = faultscope_catalogue::open(spec).expect("the run spec should open").lab();
            for variant in lab.variants {
                let id = variant.info().id;
                let base_id =
                    faultscope_catalogue::open(spec).expect("the run spec should open").variant().info().id;
                // With a single acceptor, the same number of nodes boot before the command as in 2PC.
                let faults = if id == "paxos-commit" { ";s1;faults=0" } else { ";s1" };
                let spec = spec.replacen(base_id, id, 1).replacen(";s1", faults, 1);
                let declares = faultscope_catalogue::open(&spec)
                    .expect("the run spec should open")
                    .run()
                    .config()
                    .symmetry
                    .is_some();
                // Three-phase commit picks the first live node as its backup, and the other two commit the nodes in
                // order. Both break symmetry.
                assert_eq!(declares, !["3pc", "one-phase", "rollback-on-error"].contains(&id), "{spec}");
                if declares {
                    assert_eq!(count_asymmetric_paths(&spec, disks), 0, "{spec}: {disks:?}");
                }
            }
        }
    }
}

/// The test above must cover every lab that declares symmetry. The simulator's tests show that a false
/// declaration is caught.
#[test]
fn all_symmetric_labs_are_covered() {
    let declaring: Vec<&str> = LABS
        .iter()
        .filter(|lab| {
            lab.variants.iter().any(|variant| {
                let declares = |spec: &str| {
                    faultscope_catalogue::open(spec).map(|session| session.run().config().symmetry.is_some())
                };
                let name = format!("{}:{};r1;s1", lab.id, variant.info().id);
                let bare = declares(&format!("{name};clients=0")).or_else(|_| declares(&name));
                bare.is_ok_and(|is_declared| is_declared)
            })
        })
        .map(|lab| lab.id)
        .collect();
    assert_eq!(declaring, ["raft", "commit"]);
}

#[test]
fn asymmetric_runs_report_why_reduction_is_off() {
    let symmetry_of =
        |spec: &str| explore(spec, &Bounds { depth: Some(1), ..exhaustive_bounds() }, true).0.symmetry();
    assert_eq!(symmetry_of(RING), Symmetry::Off(SymmetryOffReason::Undeclared));
    assert_eq!(symmetry_of(TWO_PHASE_ORDERED), Symmetry::Off(SymmetryOffReason::FifoLinks));
    assert_eq!(symmetry_of(&format!("{RAFT};@0+3cut.n1")), Symmetry::Off(SymmetryOffReason::NodeOverrides));
    assert_eq!(
        symmetry_of(&RAFT.replace("servers=3", "servers=7")),
        Symmetry::Off(SymmetryOffReason::TooManyPermutations)
    );
    assert_eq!(
        symmetry_of(&RAFT.replace("clients=0", "clients=0;zones=2")),
        Symmetry::Off(SymmetryOffReason::DifferentRoles)
    );
    assert_eq!(symmetry_of(COMMIT_LOAD), Symmetry::Off(SymmetryOffReason::PendingWorkload));
    assert_eq!(symmetry_of(RAFT), Symmetry::On { permutations: 6 });
}
