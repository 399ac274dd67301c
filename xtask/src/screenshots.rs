//! `cargo xtask screenshots`: captures every page in every viewport, language and theme.
//!
//! The smoke tests in `tests/browser/smoke.rs` take the screenshots.

use anyhow::Result;

use crate::console;
use crate::programs::Profile;
use crate::{dist, test, workspace};

/// Builds the site and takes the screenshots.
pub(crate) fn run(only: Option<&str>) -> Result<()> {
    dist::build(Profile::Test, None)?;
    let folder = workspace::root().join("shots");
    let mut command = test::browser_test_command()?;
    command.env("FAULTSCOPE_SHOTS", &folder);
    if let Some(only) = only {
        command.env("FAULTSCOPE_SHOTS_ONLY", only);
    }
    console::run(command.args(["--", "opens_in_every_view", "--nocapture"]))?;
    println!("saved screenshots to shots/");
    Ok(())
}
