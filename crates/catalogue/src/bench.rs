//! The standard workloads that `faultscope bench` and the web worker use to benchmark the simulator.
//!
//! This module never reads a clock; the caller measures elapsed time.

use faultscope_lab::config_builder::build_config;
use faultscope_lab::open_error::OpenError;
use faultscope_lab::schema::Settings;
use faultscope_sim::{KeyedRandom, Run};

/// A lab run used as a benchmark.
pub struct Workload {
    /// The name by which the workload is selected.
    pub name: &'static str,
    /// A one-sentence description.
    pub description: &'static str,
    /// The run spec.
    pub spec: &'static str,
}

/// The workloads of the labs with built-in protocols.
pub static WORKLOADS: &[Workload] = &[
    Workload {
        name: "raft",
        description: "five Raft servers, latency U[10,15) ms, election timeout U[100,200) ms, heartbeat 50 ms, \
                one command of one client each simulated second",
        spec: "raft:basic;r1;s1;servers=5;clients=1;election_timeout_us=100000-200000;heartbeat_us=50000;\
               latency_us=10000-15000;think_us=950000-950001",
    },
    Workload {
        name: "ring",
        description: "a ring of eight nodes and 10,000 keys, two clients",
        spec: "ring:ring;r1;s1;nodes=8;keys=10000;clients=2",
    },
];

/// The workload that exercises the JavaScript interpreter. It is too slow for benchmarks of a million steps.
pub static PROGRAM_WORKLOAD: Workload = Workload {
    name: "playground",
    description: "the reference broadcast program on five servers, ten requests each simulated second",
    spec: "playground:broadcast;r1;s1;code=solution",
};

impl Workload {
    /// Returns the workload called `name`, if any.
    pub fn by_name(name: &str) -> Option<&'static Self> {
        WORKLOADS.iter().chain([&PROGRAM_WORKLOAD]).find(|workload| workload.name == name)
    }

    /// Creates the run in its initial state, with or without the lab's properties.
    ///
    /// # Errors
    /// Returns [`OpenError`] if the run spec is not valid for its lab.
    pub fn run(&self, with_properties: bool) -> Result<Run, OpenError> {
        let session = crate::open(self.spec)?;
        let settings: &Settings = session.settings();
        let mut config = build_config(session.variant(), settings, session.seed(), false);
        if !with_properties {
            config.properties.clear();
        }
        Ok(Run::new(config.into(), session.run().actions().to_vec()))
    }
}

/// Returns `count` deterministic, uniformly distributed step numbers in `1..=steps`.
pub fn seek_positions(steps: u64, count: u64) -> impl Iterator<Item = u64> {
    (0..count)
        .map(move |index| KeyedRandom::new(1, "position", 0, index).in_range(&(1..steps.saturating_add(1))))
}
