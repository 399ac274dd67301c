//! Conformance tests: lab-independent checks that every lab and variant in the catalogue must pass.
//!
//! Tests are named `module::check::lab`, so `cargo test-native --test conformance ::raft` checks one lab.
//! `FAULTSCOPE_TIER` sets the number of seeds and samples. A failure prints its run spec, which opens in the
//! web app and the CLI.

mod clock_faults;
mod controls;
mod determinism;
mod disks;
mod experiments;
mod explain;
mod exports;
mod faults;
mod first_write;
mod focus;
mod fuzz;
mod goals;
mod golden;
mod harness;
mod layout;
mod legibility;
mod lesson_runs;
mod lessons_and_traces;
mod narrator;
mod opening;
mod pacing;
mod pacing_recording;
mod prelude;
#[cfg(all_labs)]
mod products;
mod properties;
mod real_systems;
mod reported_runs;
mod request_liveness;
mod rules;
mod settling;
mod sources;
mod stability;
mod stale_verdicts;
mod statistics;
mod time_travel;
mod timers;
mod transitions;
mod translations;

use std::process::ExitCode;

use faultscope_core::NodeId;
use faultscope_framework::analysis::check::{FaultPlan, Trial};
use faultscope_framework::lab::schema::Settings;
use faultscope_framework::lab::{Lab, Variant};
use faultscope_sim::KeyedRandom;

const REFERENCE_LAB_ID: &str = "raft";

/// Simulations run 10 to 20% faster with this allocator than with glibc's.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    harness::run(&[
        clock_faults::CHECKS,
        controls::CHECKS,
        determinism::CHECKS,
        disks::CHECKS,
        experiments::CHECKS,
        explain::CHECKS,
        exports::CHECKS,
        faults::CHECKS,
        first_write::CHECKS,
        fuzz::CHECKS,
        goals::CHECKS,
        golden::CHECKS,
        layout::CHECKS,
        legibility::CHECKS,
        lesson_runs::CHECKS,
        lessons_and_traces::CHECKS,
        narrator::CHECKS,
        pacing::CHECKS,
        opening::CHECKS,
        #[cfg(all_labs)]
        products::CHECKS,
        properties::CHECKS,
        real_systems::CHECKS,
        reported_runs::CHECKS,
        request_liveness::CHECKS,
        rules::CHECKS,
        settling::CHECKS,
        sources::CHECKS,
        stability::CHECKS,
        stale_verdicts::CHECKS,
        statistics::CHECKS,
        time_travel::CHECKS,
        timers::CHECKS,
        transitions::CHECKS,
        focus::CHECKS,
        translations::CHECKS,
    ])
}

fn variants(lab: &Lab) -> impl Iterator<Item = &'static dyn Variant> {
    lab.variants.iter().copied()
}

/// Returns a seed below 1,000 that differs between labs, and does not depend on which other labs are built.
fn lab_seed(lab: &Lab) -> u64 {
    KeyedRandom::new(0, lab.id, 0, 0).below(1_000).into()
}

/// Returns the lab on which lab-independent behaviour is tested.
fn reference_lab() -> &'static Lab {
    faultscope_labs::lab(REFERENCE_LAB_ID).expect("the catalogue should contain Raft")
}

/// Returns whether `lab` is the [`reference_lab`]. A check that has nothing to examine in some labs, such as
/// those without clients, must show on this one that it is not vacuous.
fn is_reference(lab: &Lab) -> bool {
    lab.id == REFERENCE_LAB_ID
}

/// Returns a trial with default settings that uses `seed` for both the run and its faults.
fn trial(lab: &'static Lab, variant: &'static dyn Variant, seed: u64, until_us: u64) -> Trial {
    let settings = Settings::defaults(&variant.settings());
    Trial { lab, variant, settings, seed, faults: FaultPlan::Random(seed), until_us }
}

/// Returns `lab:variant`, for use in messages.
fn qualified_name(lab: &Lab, variant: &dyn Variant) -> String {
    format!("{}:{}", lab.id, variant.info().id)
}

/// Returns the second server or, if the variant has only one, the first client.
fn second_node(variant: &dyn Variant) -> NodeId {
    let cluster = variant.cluster_spec(&Settings::defaults(&variant.settings()));
    let server = NodeId::server(2);
    if cluster.nodes.iter().any(|node| node.id == server) { server } else { NodeId::client(1) }
}

/// Returns whether a variant's clients generate a workload.
fn has_workload(variant: &dyn Variant) -> bool {
    let cluster = variant.cluster_spec(&Settings::defaults(&variant.settings()));
    cluster.factory.workload_delay_us(0).is_some()
}
