//! `cargo xtask test`: runs the lints and the tests. Without options, it runs both tiers of CI.
//!
//! The site is built and tested in parallel with the native steps, because both have long single-threaded
//! phases. Each step's output is written to `target/test-logs/STEP.log` as it is produced.

mod go;
mod integration;
mod report;
mod runner;
mod steps;

use std::thread;

use anyhow::{Result, anyhow, ensure};
use clap::{Args, ValueEnum};
use faultscope_devserver::find_program;
use report::StepReport;
use runner::{Runner, Tier};
pub(crate) use steps::browser_test_command;
use steps::{CiTier, Step};

use crate::console::{Stopwatch, format_duration};
use crate::workspace;

/// Command-line options.
#[derive(Args, Debug)]
pub(crate) struct Options {
    /// Run every step, with fuzzing and every lab in every browser test; needs other tools (see docs/exhaustive-tests.md)
    #[arg(long)]
    exhaustive: bool,
    /// Run only one tier of CI, instead of both
    #[arg(long, conflicts_with_all = ["exhaustive", "steps"])]
    tier: Option<CiTier>,
    /// Leave out these steps
    #[arg(long, value_name = "STEPS", value_delimiter = ',', conflicts_with = "steps")]
    skip: Vec<Step>,
    /// Run only these steps
    #[arg(value_name = "STEP")]
    steps: Vec<Step>,
}

/// Runs the selected steps. Continues after a failure so that one run reports everything.
pub(crate) fn run(options: &Options) -> Result<()> {
    let stopwatch = Stopwatch::start();
    let tier = if options.exhaustive { Tier::Exhaustive } else { Tier::Full };
    let steps = options.selected_steps();
    check_external_tools(&steps, |tool| find_program(tool).is_some())?;
    for step in &steps {
        step.install_prerequisites()?;
    }
    let (site_steps, native_steps): (Vec<Step>, Vec<Step>) =
        steps.iter().partition(|step| step.site_build().is_some());
    let (native, site) = thread::scope(|scope| {
        let site = scope.spawn(|| run_in_order(&site_steps, tier));
        (run_in_order(&native_steps, tier), site.join())
    });
    let mut outcomes = native?;
    outcomes.extend(site.map_err(|_| anyhow!("a step panicked"))??);
    print!("{}", report::format_summary(&outcomes, stopwatch.elapsed()));
    ensure!(
        outcomes.iter().all(|outcome| outcome.tally.failed == 0),
        "some steps failed; see target/test-logs"
    );
    Ok(())
}

impl Options {
    /// Returns the steps to run, in execution order.
    fn selected_steps(&self) -> Vec<Step> {
        let steps = Step::value_variants().iter().copied();
        steps.filter(|&step| self.includes(step) && !self.skip.contains(&step)).collect()
    }

    fn includes(&self, step: Step) -> bool {
        if !self.steps.is_empty() {
            self.steps.contains(&step)
        } else if self.tier.is_some() {
            step.ci_tier() == self.tier
        } else {
            self.exhaustive || step.ci_tier().is_some()
        }
    }
}

/// Fails with one error that lists every missing tool.
fn check_external_tools(steps: &[Step], is_installed: impl Fn(&str) -> bool) -> Result<()> {
    let mut report = String::new();
    for step in steps {
        let missing: Vec<&str> =
            step.external_tools().iter().copied().filter(|tool| !is_installed(tool)).collect();
        if !missing.is_empty() {
            report += &format!("\n  {} needs {}", step.name(), missing.join(", "));
        }
    }
    ensure!(
        report.is_empty(),
        "some tools are not in PATH; docs/exhaustive-tests.md says where to get them{report}"
    );
    Ok(())
}

fn run_in_order(steps: &[Step], tier: Tier) -> Result<Vec<StepReport>> {
    let logs = workspace::root().join("target").join("test-logs");
    fs_err::create_dir_all(&logs)?;
    let mut outcomes = Vec::new();
    for &step in steps {
        let name = step.name();
        eprintln!("==> {name} (target/test-logs/{name}.log)");
        let stopwatch = Stopwatch::start();
        let runner = Runner::new(logs.join(format!("{name}.log")), tier)?;
        let result = check_site_built(step, &outcomes).and_then(|()| step.run(&runner));
        let output = runner.output()?;
        if let Err(error) = &result {
            eprintln!("{output}error: {name}: {error:#}");
        }
        let outcome = StepReport::new(name, result.is_ok(), &output, stopwatch.elapsed());
        let status = if outcome.tally.failed == 0 { "ok" } else { "FAILED" };
        eprintln!("    {}: {status}: {}, {}", outcome.name, outcome.tally, format_duration(outcome.time));
        outcomes.push(outcome);
    }
    Ok(outcomes)
}

/// Fails if the step would test a stale site.
fn check_site_built(step: Step, earlier: &[StepReport]) -> Result<()> {
    let Some(build) = step.site_build().map(Step::name) else { return Ok(()) };
    let has_failed = earlier.iter().any(|outcome| outcome.name == build && outcome.tally.failed > 0);
    ensure!(!has_failed, "not run, because `{build}` failed");
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use clap::Parser;

    use super::*;

    fn select(args: &[&str]) -> Vec<Step> {
        #[derive(Parser)]
        struct Command {
            #[command(flatten)]
            options: Options,
        }
        Command::parse_from(["test"].iter().chain(args)).options.selected_steps()
    }

    #[test]
    fn steps_are_chosen_by_tier_or_name() {
        let full = select(&[]);
        assert!(full.starts_with(&[Step::Format, Step::Tidy]) && !full.contains(&Step::Trunk));
        for step in Step::value_variants().iter().filter(|step| step.external_tools().is_empty()) {
            assert_eq!(full.contains(step), !matches!(step, Step::DocsWasm | Step::Wasmtime), "{step:?}");
        }
        assert_eq!(select(&["--exhaustive"]), Step::value_variants());
        assert_eq!(select(&["deny", "format"]), [Step::Format, Step::Deny]);
    }

    #[test]
    fn each_step_of_ci_is_in_one_tier() {
        let (first, second) = (select(&["--tier=1"]), select(&["--tier=2"]));
        let full = select(&[]);
        assert_eq!(first.len() + second.len(), full.len());
        for step in full {
            assert_ne!(first.contains(&step), second.contains(&step), "{step:?}");
            let build_tier = step.site_build().map_or(step.ci_tier(), Step::ci_tier);
            assert_eq!(build_tier, step.ci_tier(), "{step:?} would test a site that its tier does not build");
        }
    }

    #[test]
    fn only_the_packages_and_exhaustive_steps_need_external_tools() {
        assert!(check_external_tools(&select(&["--skip=packages"]), |_| false).is_ok());
        assert!(select(&["--tier=1"]).contains(&Step::Packages));
        let is_installed = |tool: &str| !["python3", "mdbook", "trunk"].contains(&tool);
        let error = check_external_tools(Step::value_variants(), is_installed).unwrap_err().to_string();
        assert!(
            error.ends_with("\n  packages needs python3\n  hosts needs python3, mdbook\n  trunk needs trunk"),
            "{error}"
        );
    }

    #[test]
    fn stale_site_is_not_tested() {
        let dist = |succeeded| [StepReport::new("dist".to_owned(), succeeded, "", Duration::ZERO)];
        assert!(check_site_built(Step::Browser, &dist(true)).is_ok());
        assert!(check_site_built(Step::Browser, &dist(false)).is_err());
        assert!(check_site_built(Step::MainPaths, &dist(false)).is_ok());
    }
}
