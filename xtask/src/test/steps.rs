//! The steps of `cargo xtask test` and their commands.

use std::ffi::OsString;
use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::path::Path;
use std::process::{Child, Command};
use std::time::Duration;
use std::{env, thread};

use anyhow::{Context, Result, ensure};
use clap::ValueEnum;
use faultscope_site_shared::paths::PLAYGROUND;

use super::runner::{Runner, Tier};
use super::{go, integration};
use crate::console::{self, Stopwatch};
use crate::programs::GENERATOR;
use crate::tools::{WASM_TARGET, ensure_target};
use crate::workspace::{self, PAGE_PACKAGE, cargo, cargo_test};
use crate::{chromium, labs};

const DENY_WARNINGS: [&str; 3] = ["--", "-D", "warnings"];
/// Enables Wasmtime, as in the published binaries.
const WITH_WASMTIME: &str = "--features=faultscope-cli/wasmtime";
/// Selects the page, in the profile that has already compiled its macros and build scripts for the release site.
const FOR_WASM: [&str; 5] = ["--package", PAGE_PACKAGE, "--target", WASM_TARGET, "--profile=page"];
/// Maximum start-up time of `trunk serve` once the page is compiled.
const TRUNK_TIMEOUT: Duration = Duration::from_secs(900);

/// The labs whose slow tests are in the first tier.
const MAIN_LABS: [&str; 4] = ["raft", "ring", "commit", "election"];

/// The labs of a partial build. Raft's essay has a figure of the cache lab. Paxos is not on the home page's cards, and has no
/// experiments or setups.
const SUBSET: [&str; 2] = ["raft", "paxos"];
const CLI_PACKAGE: &str = "faultscope-cli";

/// A part of the checks that every commit on the main branch must pass.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(super) enum CiTier {
    /// What `.ci/run` checks for every change
    #[value(name = "1")]
    First,
    /// The other labs' slow tests, the API documentation and the development site
    #[value(name = "2")]
    Second,
}

/// A check or test suite. Steps run in declaration order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(super) enum Step {
    /// Check formatting
    Format,
    /// Check project-specific source rules
    Tidy,
    /// Type-check the JavaScript, and check the lints and formatting of it and the CSS
    LintScripts,
    /// Run Clippy for the host
    Lint,
    /// Run `cargo test`
    Native,
    /// Run the slow tests, which `cargo test` ignores, of the shared crates and of Raft, the ring, 2PC and election
    Slow,
    /// Run the slow tests of the other labs, and the controller's sweeps over them (tier 2)
    SlowLabs,
    /// Run Clippy for WebAssembly
    LintWasm,
    /// Build the API documentation (tier 2)
    Docs,
    /// Build the page's API documentation (exhaustive)
    DocsWasm,
    /// Build the development site (tier 2)
    Site,
    /// Drive the main paths of every lab of the development site in Chromium (tier 2)
    MainPaths,
    /// Lint and build the development site with only some labs, and check its pages and links (tier 2)
    LabSubset,
    /// Do the same without the extensions, and run the command without them (tier 2)
    NoExtensions,
    /// Build the release site
    Dist,
    /// Check the transfer budgets of dist/
    Sizes,
    /// Run every end-to-end test of dist/ in Chromium
    Browser,
    /// Test the `copy` commands and the MkDocs and Sphinx plugins in the packages of dist/
    Packages,
    /// Install the packages of dist/ into the example projects and play their embeds (exhaustive)
    Hosts,
    /// Open dist/ in Firefox and WebKit and compare fingerprints with the CLI (exhaustive)
    Engines,
    /// Build the Go examples with two releases; check and time them in the CLI and in dist/ (exhaustive)
    Go,
    /// Lint and test the CLI with Wasmtime, and compare its fingerprints with Wasmi's (exhaustive)
    Wasmtime,
    /// Open the pages of `trunk build` and `trunk serve` (exhaustive)
    Trunk,
    /// Check dependency licences and sources with cargo-deny (exhaustive)
    Deny,
    /// Check security advisories with cargo-deny (exhaustive)
    Advisories,
    /// Lint the GitHub workflows (exhaustive)
    Actionlint,
}

impl Step {
    /// Returns the name that selects this step on the command line.
    pub(super) fn name(self) -> String {
        self.to_possible_value().unwrap_or_default().get_name().to_owned()
    }

    /// Returns the tier of CI that runs this step, or `None` if only `--exhaustive` does.
    pub(super) fn ci_tier(self) -> Option<CiTier> {
        match self {
            Self::Format
            | Self::Tidy
            | Self::LintScripts
            | Self::Lint
            | Self::LintWasm
            | Self::Native
            | Self::Slow
            | Self::Dist
            | Self::Sizes
            | Self::Browser
            | Self::Packages => Some(CiTier::First),
            Self::SlowLabs
            | Self::Docs
            | Self::Site
            | Self::MainPaths
            | Self::LabSubset
            | Self::NoExtensions => Some(CiTier::Second),
            Self::DocsWasm
            | Self::Hosts
            | Self::Engines
            | Self::Go
            | Self::Wasmtime
            | Self::Trunk
            | Self::Deny
            | Self::Advisories
            | Self::Actionlint => None,
        }
    }

    /// Returns the step that builds the site that this step writes or reads.
    pub(super) fn site_build(self) -> Option<Self> {
        match self {
            Self::Site | Self::MainPaths => Some(Self::Site),
            Self::LabSubset | Self::NoExtensions => Some(self),
            Self::Dist
            | Self::Browser
            | Self::Sizes
            | Self::Packages
            | Self::Hosts
            | Self::Engines
            | Self::Go => Some(Self::Dist),
            _ => None,
        }
    }

    /// Returns the programs that the user must install for this step.
    pub(super) fn external_tools(self) -> &'static [&'static str] {
        match self {
            Self::Packages => &["node", "python3"],
            Self::Hosts => &["node", "npm", "python3", "mdbook", "quarto"],
            Self::Engines => &["node", "npm", "firefox", "geckodriver", "WebKitWebDriver", "xvfb-run"],
            Self::Go => &["go"],
            Self::Trunk => &["trunk"],
            Self::Deny | Self::Advisories => &["cargo-deny"],
            Self::Actionlint => &["actionlint"],
            _ => &[],
        }
    }

    /// Installs the WebAssembly target that this step needs, if any. Fails early without a second Go release.
    pub(super) fn install_prerequisites(self) -> Result<()> {
        match self {
            Self::LintWasm
            | Self::DocsWasm
            | Self::Site
            | Self::LabSubset
            | Self::NoExtensions
            | Self::Dist
            | Self::Trunk => ensure_target(WASM_TARGET),
            Self::Go => go::find_old_release().and_then(|_| ensure_target(go::WASI_TARGET)),
            _ => Ok(()),
        }
    }

    pub(super) fn run(self, runner: &Runner) -> Result<()> {
        match self {
            Self::Format => runner.run(cargo().args(["fmt", "--all", "--check"])),
            Self::Tidy | Self::LintScripts | Self::Sizes => runner.run(&mut self.subcommand()?),
            Self::Site | Self::Dist => runner.run(self.subcommand()?.arg("--generator=test")),
            Self::Lint => {
                // `--all-targets` omits tests that do not run by default, even if `--test` names them.
                ["--all-targets", "--test=browser"]
                    .into_iter()
                    .try_for_each(|targets| runner.run(cargo().args(["clippy", targets]).args(DENY_WARNINGS)))
            }
            Self::Native => runner.run_tests(cargo_test().arg("--no-fail-fast")),
            Self::Slow => run_slow_tests(runner, CiTier::First),
            Self::SlowLabs => run_slow_tests(runner, CiTier::Second),
            Self::LintWasm => runner.run(cargo().arg("clippy").args(FOR_WASM).args(DENY_WARNINGS)),
            Self::Docs => build_docs(runner, &[]),
            Self::DocsWasm => build_docs(runner, &FOR_WASM),
            Self::MainPaths => {
                let mut tests = browser_test_command()?;
                tests.env("FAULTSCOPE_DIST", workspace::development_site()).env("FAULTSCOPE_MAIN_PATHS", "1");
                runner.with_tier(Tier::Full).run_tests(&mut tests)
            }
            Self::LabSubset => test_lab_subset(runner),
            Self::NoExtensions => test_without_extensions(runner),
            Self::Browser => runner.run_tests(
                browser_test_command()?
                    .env("FAULTSCOPE_MERMAID", faultscope_npm::MERMAID.ensure_installed()?)
                    .env("FAULTSCOPE_SCORM", faultscope_npm::SCORM_AGAIN.ensure_installed()?)
                    .env("FAULTSCOPE_FRAMEWORKS", install_frameworks()?)
                    .env("FAULTSCOPE_DARK_READER", faultscope_npm::DARK_READER.ensure_installed()?)
                    .env("FAULTSCOPE_AXE", faultscope_npm::AXE.ensure_installed()?),
            ),
            Self::Packages => integration::test_packages(runner),
            Self::Hosts => integration::test_hosts(runner),
            Self::Engines => integration::test_engines(runner),
            Self::Go => go::test(runner, browser_test_command()?),
            Self::Wasmtime => test_wasmtime(runner),
            Self::Trunk => test_trunk(runner),
            Self::Deny => runner.run(external_tool("cargo-deny").args([
                "--workspace",
                "check",
                "bans",
                "licenses",
                "sources",
            ])),
            Self::Advisories => {
                runner.run(external_tool("cargo-deny").args(["--workspace", "check", "advisories"]))
            }
            Self::Actionlint => runner.run(&mut external_tool("actionlint")),
        }
    }

    /// Returns the xtask command of the same name. It runs as a subprocess, so that its output reaches the log.
    fn subcommand(self) -> Result<Command> {
        let mut command = Command::new(env::args_os().next().context("cannot locate the xtask executable")?);
        command.arg(self.name());
        Ok(command)
    }
}

fn run_slow_tests(runner: &Runner, tier: CiTier) -> Result<()> {
    let swept_labs = lab_ids(tier)?.join(",");
    let run = |selection: &[String]| {
        let mut tests = cargo_test();
        tests.args(selection).args(["--no-fail-fast", "--", "--ignored"]);
        runner.run_tests(tests.env("FAULTSCOPE_SWEEP_LABS", &swept_labs))
    };
    let mut selection = slow_test_packages(tier)?;
    selection.push("--tests".to_owned());
    let packages = run(&selection);
    match tier {
        CiTier::First => packages,
        // The controller's sweeps over the labs are divided between the tiers too.
        CiTier::Second => packages.and(run(&["--test=controller".to_owned()])),
    }
}

/// Returns the ids of the labs whose slow tests a tier runs.
fn lab_ids(tier: CiTier) -> Result<Vec<String>> {
    let mut ids = labs::all_ids()?;
    ids.retain(|id| MAIN_LABS.contains(&id.as_str()) == (tier == CiTier::First));
    Ok(ids)
}

/// Returns Cargo's arguments for the packages whose slow tests a tier runs. The first tier excludes exactly what the
/// second selects, so a new crate or lab is always in one of them.
fn slow_test_packages(tier: CiTier) -> Result<Vec<String>> {
    let other_labs = lab_ids(CiTier::Second)?.into_iter();
    Ok(match tier {
        CiTier::First => {
            let exclusions = other_labs.map(|id| format!("--exclude=lab-{id}"));
            ["--workspace".to_owned()].into_iter().chain(exclusions).collect()
        }
        CiTier::Second => other_labs.map(|id| format!("--package=lab-{id}")).collect(),
    })
}

fn test_lab_subset(runner: &Runner) -> Result<()> {
    let features = labs::LabSelection::new(&SUBSET).cargo_args();
    runner.run(cargo().args(["clippy", "--bin", GENERATOR]).args(&features).args(DENY_WARNINGS))?;
    runner.run(cargo().arg("clippy").args(FOR_WASM).args(&features).args(DENY_WARNINGS))?;
    runner.run(Step::Site.subcommand()?.args(["--labs", &SUBSET.join(",")]))?;
    check_partial_site(runner, &[&SUBSET[..], &[PLAYGROUND]].concat())
}

fn test_without_extensions(runner: &Runner) -> Result<()> {
    let features = labs::LabSelection::new(&SUBSET).without_extensions().cargo_args();
    let native = ["--package", GENERATOR, "--package", CLI_PACKAGE];
    runner.run(cargo().arg("clippy").args(native).args(&features).args(DENY_WARNINGS))?;
    runner.run(cargo().arg("clippy").args(FOR_WASM).args(&features).args(DENY_WARNINGS))?;
    runner.run(Step::Site.subcommand()?.args(["--labs", &SUBSET.join(","), "--no-extensions"]))?;
    // This profile has just compiled most of the same crates for the generator.
    let mut command = cargo();
    command.args(["run", "--profile=tools", "--package", CLI_PACKAGE]).args(&features);
    runner.run(command.args(["--", "check", SUBSET[0], "--seeds", "0..2"]))?;
    check_partial_site(runner, &SUBSET)
}

/// Checks the development site, which has the labs with these ids. Only the playground comes with the other extensions.
fn check_partial_site(runner: &Runner, ids: &[&str]) -> Result<()> {
    let mut tests = browser_test_command()?;
    tests.env("FAULTSCOPE_DIST", workspace::development_site()).env("FAULTSCOPE_LABS", ids.join(","));
    runner.with_tier(Tier::Full).run_tests(&mut tests)
}

fn build_docs(runner: &Runner, selection: &[&str]) -> Result<()> {
    let mut rustdoc = cargo();
    rustdoc.args(["doc", "--no-deps", "--document-private-items"]).args(selection);
    runner.run(reuse_clippy_output(&mut rustdoc)?.env("RUSTDOCFLAGS", "-D warnings"))
}

/// Gives a command the environment that `cargo clippy` sets in the lint steps. `cargo doc` then finds each crate's
/// dependencies already checked. If a later Clippy sets another environment, they are only checked again.
fn reuse_clippy_output(cargo: &mut Command) -> Result<&mut Command> {
    let sysroot = console::read_stdout(Command::new("rustc").args(["--print", "sysroot"]))?;
    let driver = Path::new(&sysroot).join("bin").join(format!("clippy-driver{}", env::consts::EXE_SUFFIX));
    let args: String = DENY_WARNINGS[1..].iter().map(|arg| format!("{arg}__CLIPPY_HACKERY__")).collect();
    Ok(cargo.env("RUSTC_WORKSPACE_WRAPPER", driver).env("CLIPPY_ARGS", args))
}

/// Returns the directories of the frameworks that hydrate a host page, as a search path.
fn install_frameworks() -> Result<OsString> {
    let folders = faultscope_npm::FRAMEWORKS.iter().map(faultscope_npm::Package::ensure_installed);
    Ok(env::join_paths(folders.collect::<Result<Vec<_>>>()?)?)
}

/// Returns the browser test command, installing Chromium if necessary.
pub(crate) fn browser_test_command() -> Result<Command> {
    let mut command = cargo_test();
    command.args(["--test", "browser"]).env("CHROME", chromium::ensure_installed()?);
    Ok(command)
}

/// Returns a command for one of [`Step::external_tools`].
fn external_tool(name: &str) -> Command {
    let mut command = Command::new(name);
    command.current_dir(workspace::root());
    command
}

fn test_wasmtime(runner: &Runner) -> Result<()> {
    runner.run(cargo().args(["clippy", "--all-targets", WITH_WASMTIME]).args(DENY_WARNINGS))?;
    // Selecting the CLI as well enables Wasmtime in the WASI host, whose unit tests then compare both engines.
    runner.run_tests(cargo().args([
        "test",
        "-p",
        "faultscope-cli",
        "-p",
        "faultscope-wasi",
        WITH_WASMTIME,
        "--lib",
        "--test",
        "wasmtime",
    ]))
}

fn test_trunk(runner: &Runner) -> Result<()> {
    let runner = &runner.with_tier(Tier::Full);
    let mut smoke_test = browser_test_command()?;
    smoke_test.args(["--", "--exact", "smoke::site_opens_and_plays"]);
    runner.run(external_tool("trunk").arg("build"))?;
    runner.run_tests(smoke_test.env("FAULTSCOPE_DIST", workspace::root().join("target/trunk")))?;

    let port = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?.local_addr()?.port();
    let mut serve = external_tool("trunk");
    runner.configure(serve.args(["serve", "--port", &port.to_string()]))?;
    let mut server = serve.spawn()?;
    // Name a folder without a site, so that the test can pass only against the server.
    smoke_test.env("FAULTSCOPE_DIST", workspace::root().join("target/no-site"));
    smoke_test.env("FAULTSCOPE_ORIGIN", format!("http://127.0.0.1:{port}"));
    let result = wait_for_trunk(&mut server, port).and_then(|()| runner.run_tests(&mut smoke_test));
    server.kill()?;
    server.wait()?;
    result
}

/// Polls until `trunk serve` accepts connections, which it does after its first build.
fn wait_for_trunk(server: &mut Child, port: u16) -> Result<()> {
    let stopwatch = Stopwatch::start();
    while TcpStream::connect((Ipv4Addr::LOCALHOST, port)).is_err() {
        ensure!(server.try_wait()?.is_none(), "`trunk serve` exited");
        ensure!(stopwatch.elapsed() < TRUNK_TIMEOUT, "`trunk serve` did not open port {port}");
        thread::park_timeout(Duration::from_millis(200));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::workspace::tree_with_features;

    /// Otherwise a tier would compile again much of what `cargo test` has just compiled.
    #[test]
    fn slow_tests_use_the_features_of_the_workspace() {
        for edges in ["--edges=normal,dev,build", "--edges=normal,dev,no-proc-macro"] {
            let all = tree_with_features(&[edges]);
            for &tier in CiTier::value_variants() {
                let packages = slow_test_packages(tier).unwrap();
                let args: Vec<&str> = packages.iter().map(String::as_str).chain([edges]).collect();
                let own = tree_with_features(&args);
                let differing: Vec<&String> = own.difference(&all).collect();
                assert!(differing.is_empty(), "{tier:?}: {differing:?}");
            }
        }
    }
}
