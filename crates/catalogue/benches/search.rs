//! Compares the single-threaded throughput of Faultscope's search and Stateright's checker on the same state
//! machines.
//!
//! `cargo bench -p faultscope-catalogue --bench search` prints the state counts and states per second for each
//! model.

#[path = "../tests/catalogue/search/actors.rs"]
mod actors;
#[allow(dead_code, reason = "some models are used only by the tests")]
#[path = "../tests/catalogue/search/models.rs"]
mod models;

use std::time::Instant;

use actors::FaultModel;
use models::{ModelCase, NO_FAULTS, RAFT, TWO_PHASE, raft, two_phase};

/// Models sized to take about a second each.
const BENCHMARK_MODELS: &[ModelCase] = &[
    ModelCase {
        name: "2PC",
        spec: TWO_PHASE,
        depth: Some(18),
        faults: NO_FAULTS,
        count_with_stateright: two_phase,
    },
    ModelCase {
        name: "2PC, lossy",
        spec: TWO_PHASE,
        depth: Some(11),
        faults: FaultModel { drops: true, ..NO_FAULTS },
        count_with_stateright: two_phase,
    },
    ModelCase { name: "Raft", spec: RAFT, depth: Some(9), faults: NO_FAULTS, count_with_stateright: raft },
];

#[expect(clippy::disallowed_methods, reason = "benchmarks need the wall clock")]
fn main() {
    let name_filter = std::env::args().skip(1).find(|arg| !arg.starts_with('-'));
    println!(
        "{:<32} {:>9} {:>10} {:>12} {:>12} {:>7}",
        "model", "unique", "generated", "ours/s", "theirs/s", "ratio"
    );
    for model in BENCHMARK_MODELS
        .iter()
        .filter(|model| name_filter.as_ref().is_none_or(|arg| model.name.contains(arg)))
    {
        let start = Instant::now();
        let ours = models::count_with_faultscope(model);
        let ours_s = start.elapsed().as_secs_f64();
        let start = Instant::now();
        let (unique, generated) = models::count_with_stateright(model);
        let stateright_s = start.elapsed().as_secs_f64();
        assert_eq!(ours.unique, unique, "{}", model.name);
        let per_second = |seconds: f64| generated as f64 / seconds;
        println!(
            "{:<32} {unique:>9} {generated:>10} {:>12.0} {:>12.0} {:>7.2}",
            model.name,
            per_second(ours_s),
            per_second(stateright_s),
            stateright_s / ours_s
        );
    }
}
