//! Tests that a liveness property does not stay *met* while later work is stalled.

use faultscope_framework::analysis::verdict;
use faultscope_sim::{Property, PropertyKind};

use crate::prelude::*;

pub fn play(lab: &'static Lab, spec: &str, until_us: u64) -> Session {
    let mut session = open_at_start(lab, spec).expect(spec);
    session.advance(until_us, u64::MAX);
    session
}

/// If a property never holds again soon after a crash, and its monitor later reports it, it was not met in between.
pub fn work_that_becomes_overdue_is_not_met_before(lab: &'static Lab) {
    let mut problems = Vec::new();
    for variant in variants(lab).filter(|variant| variant.info().correctness == Correctness::Correct) {
        let nodes = variant.cluster_spec(&Settings::defaults(&variant.settings())).nodes;
        for node in nodes.iter().take(2) {
            let spec = format!("{};r1;s1;@1000000crash.{}", qualified_name(lab, variant), node.id);
            let mut session = play(lab, &spec, 3_000_000);
            let is_met = |property: &&Property| verdict::for_session(&session, property).is_satisfied();
            let met = Vec::from_iter(session.properties().iter().filter(is_met).map(|property| property.id));
            session.advance(7_000_000, u64::MAX);
            // Work that begins later, such as the ring's scheduled departure, is reported as progress.
            let is_stalled = |it: &&Property| it.is_due() && it.held_us.max(it.progress_us) < 2_000_000;
            let stalled = session.properties().iter().filter(is_stalled);
            problems.extend(stalled.filter(|it| met.contains(&it.id)).map(|it| format!("{}: {spec}", it.id)));
        }
    }
    assert!(problems.is_empty(), "{problems:#?}");
}

/// The liveness properties that describe a state of the running nodes, which the crash of another node can bring about.
const STATE_PROPERTIES: [&str; 1] = ["leader-elected"];

/// A crash that loses the first request does not make a property about requests met.
pub fn crash_completes_no_work(lab: &'static Lab) {
    let mut problems = BTreeSet::new();
    for variant in variants(lab).filter(|variant| variant.info().correctness == Correctness::Correct) {
        let nodes = variant.cluster_spec(&Settings::defaults(&variant.settings())).nodes;
        let spec = format!("{};r1;s1", qualified_name(lab, variant));
        for at_us in (1..=10).map(|turn| turn * 15_000) {
            let before = play(lab, &spec, at_us);
            for node in &nodes {
                let crashed = format!("{spec};@{at_us}crash.{}", node.id);
                let after = play(lab, &crashed, at_us);
                for (old, new) in before.properties().iter().zip(after.properties()) {
                    let is_about_work =
                        new.kind == PropertyKind::Eventually && !STATE_PROPERTIES.contains(&new.id);
                    if is_about_work && old.premise_count == 0 && new.premise_count > 0 {
                        problems.insert(format!("{}: {crashed}", new.id));
                    }
                }
            }
        }
    }
    assert!(problems.is_empty(), "{problems:#?}");
}

/// A property that is undecided during a fault is not met after the repair until its monitor has seen it hold again.
pub fn repair_alone_does_not_make_stalled_work_met(lab: &'static Lab) {
    let mut problems = BTreeSet::new();
    for variant in variants(lab).filter(|variant| variant.info().correctness == Correctness::Correct) {
        let nodes = variant.cluster_spec(&Settings::defaults(&variant.settings())).nodes;
        // The last node is usually a client.
        let ids: BTreeSet<NodeId> = nodes.iter().take(2).chain(nodes.last()).map(|node| node.id).collect();
        let faults = ids.iter().flat_map(|id| {
            [(format!("crash.{id}"), format!("restart.{id}")), (format!("cut.{id}"), "heal".to_owned())]
        });
        for (fault, repair) in faults {
            let faulty = format!("{};r1;s1;@1000000{fault}", qualified_name(lab, variant));
            let repaired = format!("{faulty};@2000000{repair}");
            let [before, after] = [&faulty, &repaired].map(|spec| play(lab, spec, 2_000_000));
            for (old, new) in before.properties().iter().zip(after.properties()) {
                let became_met = verdict::for_session(&before, old).is_undecided()
                    && verdict::for_session(&after, new).is_satisfied();
                if became_met && old.premise_count == new.premise_count {
                    problems.insert(format!("{}: {repaired}", new.id));
                }
            }
        }
    }
    assert!(problems.is_empty(), "{problems:#?}");
}
