//! Tests that span labs, or that use a lab to test the framework, the state-space search or a conformance check.
//!
//! The tests of a single lab are in its own package.

mod board;
mod experiments;
mod explain;
mod faults;
mod fuzz;
mod goals;
mod golden;
mod layout;
mod legibility;
mod lesson_runs;
mod lessons_and_traces;
mod menus;
mod node_names;
mod opening;
mod overlays;
mod pacing;
mod products;
mod puzzles;
mod reported_runs;
mod request_liveness;
mod retired;
mod search;
mod settling;
mod skills;
mod sources;
mod stale_verdicts;
mod time_travel;
mod transitions;
mod translations;

use faultscope_lab::Lab;

/// Returns the lab on which lab-independent behaviour is tested.
fn reference_lab() -> &'static Lab {
    &lab_raft::LAB
}

/// Returns the lab that a plain run spec names.
fn lab_of(spec: &str) -> &'static Lab {
    spec.split(':')
        .next()
        .and_then(faultscope_catalogue::lab)
        .unwrap_or_else(|| panic!("{spec} names no lab"))
}
