//! Test tiers, the sample of labs, property-test configuration and WASI programs shared by the workspace's tests.

pub mod modules;

use proptest::test_runner::{Config, RngSeed};

/// The ids of the labs for a test that is too slow to run on all: the three core labs, and one whose diagram has
/// hotspots. Whatever depends on the lab must also have a test that runs on every lab.
pub const SAMPLE_LABS: [&str; 4] = ["raft", "ring", "commit", "clocks"];

/// The thoroughness of a test run, selected by `FAULTSCOPE_TIER=full|exhaustive`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tier {
    /// The default, which CI runs.
    Full,
    /// More seeds and fuzz inputs, for releases.
    Exhaustive,
}

impl Tier {
    /// Reads the tier from the environment.
    ///
    /// # Panics
    /// Panics if `FAULTSCOPE_TIER` has an unknown value.
    pub fn current() -> Self {
        let Some(name) = std::env::var_os("FAULTSCOPE_TIER") else { return Self::Full };
        match name.to_str() {
            Some("full") => Self::Full,
            Some("exhaustive") => Self::Exhaustive,
            _ => panic!("FAULTSCOPE_TIER should be full or exhaustive, not {name:?}"),
        }
    }
}

/// Returns the argument that corresponds to [`Tier::current`].
pub fn by_tier<T>(full: T, exhaustive: T) -> T {
    match Tier::current() {
        Tier::Full => full,
        Tier::Exhaustive => exhaustive,
    }
}

/// Returns a proptest configuration that runs `cases` cases in the full tier.
///
/// The seed is fixed, so failures reproduce without a regression file.
pub fn proptest_config(cases: u32) -> Config {
    Config {
        cases: by_tier(cases, cases * 50),
        rng_seed: RngSeed::Fixed(1),
        failure_persistence: None,
        ..Config::default()
    }
}
