//! Builds the example programs with two Go releases and with Rust, and tests them in the installed CLI and in `dist/`.

use std::env;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, ensure};
use faultscope_devserver::find_program;
use fs_err as fs;

use super::runner::{Runner, Tier};
use crate::{console, workspace};

/// The target of the Rust example.
pub(super) const WASI_TARGET: &str = "wasm32-wasip1";
/// The oldest release with a WASI port, under the name that `golang.org/dl` gives it.
const OLD_GO: &str = "go1.21.13";

/// Returns the `go` command of the older release.
pub(super) fn find_old_release() -> Result<PathBuf> {
    find_program(env::var_os("FAULTSCOPE_OLD_GO").unwrap_or_else(|| OLD_GO.into())).with_context(|| {
        format!("the step `go` needs a second Go release: put {OLD_GO} in PATH, or set FAULTSCOPE_OLD_GO to its absolute path")
    })
}

/// Runs the tests in `extensions/playground/page/tests/go` with `browser_tests`.
pub(super) fn test(runner: &Runner, mut browser_tests: Command) -> Result<()> {
    let programs = workspace::root().join("target").join("programs");
    let new_version = build_go(runner, Path::new("go"), &programs.join("new"))?;
    let old_version = build_go(runner, &find_old_release()?, &programs.join("old"))?;
    ensure!(new_version != old_version, "both Go commands are the same release: {new_version}");
    runner.run(
        Command::new("rustc")
            .args(["--edition", "2024", "-O", "-D", "warnings", "--target", WASI_TARGET, "-o"])
            .arg(programs.join("rust-unique-ids"))
            .arg(workspace::root().join("examples/rust/unique_ids.rs")),
    )?;
    // The benchmark is of the CLI that the playground's guides install.
    let release = ["build", "--release", "--package", "faultscope-cli", "--features", "wasmtime"];
    let cli = workspace::build_executable(workspace::cargo().args(release), "faultscope", &[])?;
    // With one thread, no test competes with the benchmarks.
    browser_tests.args(["--", "--test-threads=1", "go::"]);
    browser_tests.env("FAULTSCOPE_PROGRAMS", programs).env("FAULTSCOPE_CLI", cli);
    runner.with_tier(Tier::Exhaustive).run_tests(&mut browser_tests)
}

/// Vets `examples/go` and the Raft adapter, and builds each example into `output`. Returns the version of `go`.
fn build_go(runner: &Runner, go: &Path, output: &Path) -> Result<String> {
    let command = || {
        let mut command = Command::new(go);
        command.current_dir(workspace::root().join("examples/go")).env_remove("GOROOT");
        command.envs([
            ("GOOS", "wasip1"),
            ("GOARCH", "wasm"),
            ("CGO_ENABLED", "0"),
            ("GOTOOLCHAIN", "local"),
        ]);
        command
    };
    fs::create_dir_all(output)?;
    runner.run(command().args(["vet", "./..."]))?;
    let adapter = workspace::root().join("extensions/playground/lab/src/adapter");
    for packages in ["./...", "build.go"] {
        runner.run(command().current_dir(&adapter).args(["vet", packages]))?;
    }
    runner.run(command().args(["build", "-trimpath", "-buildvcs=false", "-o"]).arg(output).arg("./..."))?;
    console::read_stdout(command().arg("version"))
}
