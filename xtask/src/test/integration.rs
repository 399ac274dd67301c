//! Runs the tests in `tests/packages` and `tests/integration`, which use real site generators and browser engines.

use std::path::PathBuf;
use std::process::Command;

use anyhow::Result;
use faultscope_devserver::{Config, Server};
use fs_err as fs;

use super::runner::Runner;
use crate::{chromium, package, programs, workspace};

/// The sub-path that the projects in `examples/embedding` are configured for.
const BASE_PATH: &str = "/handbook/";

/// Runs the packages' `copy` commands and plugins. Their dependencies stay installed in `target/`.
pub(super) fn test_packages(runner: &Runner) -> Result<()> {
    let packages = package::write_all()?;
    let tests = workspace::root().join("tests").join("packages");
    let environment = workspace::root().join("target").join("python");
    let python = environment.join(if cfg!(windows) { "Scripts" } else { "bin" }).join("python");
    runner.run(Command::new("python3").args(["-m", "venv"]).arg(&environment))?;
    runner.run(
        Command::new(&python)
            .args(["-m", "pip", "install", "--quiet", "--requirement", "requirements.txt"])
            .current_dir(&tests),
    )?;
    runner.run(
        // `-B` keeps Python's caches out of the source tree.
        Command::new(&python)
            .args(["-B", "-m", "unittest", "--verbose"])
            .current_dir(&tests)
            .env("FAULTSCOPE_PLAYER_ARCHIVE", packages.player)
            .env("FAULTSCOPE_NPM_TARBALL", packages.npm)
            .env("FAULTSCOPE_WHEEL", packages.wheel),
    )
}

/// Installs the packages into copies of the example projects, and plays their embeds in Chromium.
pub(super) fn test_hosts(runner: &Runner) -> Result<()> {
    let packages = package::write_all()?;
    let folder = install(runner)?;
    let output = folder.join("site");
    let server = Server::start(&output, Config { base_path: BASE_PATH, ..Config::default() })?;
    runner.run(
        Command::new("node")
            .arg(folder.join("hosts.test.mjs"))
            .env("CHROME", chromium::ensure_installed()?)
            .env("FAULTSCOPE_EXAMPLES", workspace::root().join("examples/embedding"))
            .env("FAULTSCOPE_SITE_ARCHIVE", packages.site)
            .env("FAULTSCOPE_PLAYER_ARCHIVE", packages.player)
            .env("FAULTSCOPE_CLI", programs::build_cli()?)
            .env("FAULTSCOPE_NPM_TARBALL", packages.npm)
            .env("FAULTSCOPE_WHEEL", packages.wheel)
            .env("FAULTSCOPE_OUTPUT", output)
            .env("FAULTSCOPE_URL", server.url()),
    )
}

/// Opens `dist/` in Firefox and WebKit, and compares its fingerprints with those of the CLI.
pub(super) fn test_engines(runner: &Runner) -> Result<()> {
    let cli = programs::build_cli()?;
    let folder = install(runner)?;
    let server = Server::start(workspace::dist(), Config { base_path: BASE_PATH, ..Config::default() })?;
    runner.run(
        // WebKitGTK has no headless mode.
        Command::new("xvfb-run")
            .args(["--auto-servernum", "--server-args=-screen 0 1400x1000x24", "node"])
            .arg(folder.join("engines.test.mjs"))
            .env("FAULTSCOPE_CLI", cli)
            .env("FAULTSCOPE_URL", server.url()),
    )
}

/// Copies the tests to `target/`, so that `node_modules` stays out of the source tree, and installs their
/// dependencies. Returns the copy's directory.
fn install(runner: &Runner) -> Result<PathBuf> {
    let sources = workspace::root().join("tests").join("integration");
    let folder = workspace::root().join("target").join("integration");
    fs::create_dir_all(&folder)?;
    for name in workspace::list_files(&sources)? {
        fs::copy(sources.join(&name), folder.join(&name))?;
    }
    let options = ["--ignore-scripts", "--no-audit", "--no-fund"];
    runner.run(Command::new("npm").arg("install").args(options).current_dir(&folder))?;
    Ok(folder)
}
