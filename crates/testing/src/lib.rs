//! Test tiers, property-test configuration and WASI programs shared by the workspace's tests.

pub mod modules;

use proptest::test_runner::{Config, RngSeed};

/// The thoroughness of a test run, selected by `FAULTSCOPE_TIER=quick|full|exhaustive`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Tier {
    /// The tier of `cargo xtask test`: all golden runs and lessons, but few seeds and samples.
    Quick,
    /// The tier of `cargo xtask test --full`, and the default of plain `cargo test`.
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
            Some("quick") => Self::Quick,
            Some("full") => Self::Full,
            Some("exhaustive") => Self::Exhaustive,
            _ => panic!("FAULTSCOPE_TIER should be quick, full or exhaustive, not {name:?}"),
        }
    }
}

/// Returns the argument that corresponds to [`Tier::current`].
pub fn by_tier<T>(quick: T, full: T, exhaustive: T) -> T {
    match Tier::current() {
        Tier::Quick => quick,
        Tier::Full => full,
        Tier::Exhaustive => exhaustive,
    }
}

/// Returns a proptest configuration that runs `cases` cases in the full tier.
///
/// The seed is fixed, so failures reproduce without a regression file.
pub fn proptest_config(cases: u32) -> Config {
    Config {
        cases: by_tier(cases.div_ceil(4), cases, cases * 50),
        rng_seed: RngSeed::Fixed(1),
        failure_persistence: None,
        ..Config::default()
    }
}
