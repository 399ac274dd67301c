//! `cargo xtask screenshots`: captures every page in every viewport, language and theme.
//!
//! The smoke test in `tests/browser/smoke.rs` takes the screenshots.

use std::process::ExitCode;

use crate::console::{self, Result};
use crate::{chromium, dist, test, workspace};

/// Command-line options.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Options {
    /// Only take screenshots whose file name contains this text.
    only: Option<String>,
}

impl Options {
    /// Parses the arguments after the subcommand.
    pub(crate) fn parse(arguments: &[String]) -> Result<Self> {
        match arguments {
            [] => Ok(Self { only: None }),
            [flag, only] if flag == "--only" => Ok(Self { only: Some(only.clone()) }),
            _ => Err("screenshots: the only argument is `--only SUBSTRING`".into()),
        }
    }
}

/// Builds the site and takes the screenshots.
pub(crate) fn run(options: &Options) -> Result<ExitCode> {
    let chromium = chromium::ensure_installed()?;
    dist::build()?;
    let folder = workspace::root().join("shots");
    let mut command = test::browser_test_command();
    command.env("CHROME", chromium).env("FAULTSCOPE_SHOTS", &folder);
    if let Some(only) = &options.only {
        command.env("FAULTSCOPE_SHOTS_ONLY", only);
    }
    console::run(command.args(["--", "--exact", "smoke::every_page_opens_in_every_view", "--nocapture"]))?;
    println!("saved screenshots to shots/");
    Ok(ExitCode::SUCCESS)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_arguments() {
        let parse = |args: &[&str]| Options::parse(&args.iter().map(ToString::to_string).collect::<Vec<_>>());
        assert_eq!(parse(&[]), Ok(Options { only: None }));
        assert_eq!(parse(&["--only", "raft"]), Ok(Options { only: Some("raft".into()) }));
        assert!(parse(&["--only"]).is_err());
        assert!(parse(&["raft"]).is_err());
    }
}
