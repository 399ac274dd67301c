//! Builds the programs that link the labs, which xtask itself must not: the CLI and the site generator.

use std::path::PathBuf;

use anyhow::Result;

use crate::labs::LabSelection;
use crate::{tools, workspace};

/// The name of the site generator's package and executable.
pub(crate) const GENERATOR: &str = "faultscope-site";

/// A way to build the site generator.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, clap::ValueEnum)]
pub(crate) enum Profile {
    /// Unoptimised, which is quickest to build.
    #[default]
    Tools,
    /// Optimised and with every feature, which costs nothing if the tests are built anyway.
    Test,
}

/// Builds the site generator, and returns its path.
pub(crate) fn build_generator(profile: Profile, labs: &LabSelection, has_cards: bool) -> Result<PathBuf> {
    match profile {
        Profile::Tools => {
            let mut features = Vec::from(labs.cargo_args());
            if has_cards {
                features.push(format!("--features={GENERATOR}/cards"));
            }
            tools::build_in_background(GENERATOR, &features)
        }
        Profile::Test => build_for_test(GENERATOR, "generator"),
    }
}

/// Builds the CLI as the tests do, and returns its path.
pub(crate) fn build_cli() -> Result<PathBuf> {
    build_for_test("faultscope", "command")
}

/// Builds an executable through a test of its package. Features are then resolved as for all tests, so the labs are
/// compiled once.
fn build_for_test(executable: &str, test: &str) -> Result<PathBuf> {
    workspace::build_executable(workspace::cargo_test().args(["--no-run", "--test", test]), executable, &[])
}
