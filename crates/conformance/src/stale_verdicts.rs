//! Tests that a liveness property does not stay *met* while later work is stalled.

use faultscope_framework::analysis::verdict::{self};
use faultscope_sim::Property;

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
