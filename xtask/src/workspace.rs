//! Workspace paths, file utilities and the Cargo command.

use std::collections::BTreeSet;
use std::io::{self, BufRead, BufReader, IsTerminal};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::{fmt, thread};

use anyhow::{Context, Result, anyhow, ensure};
use cargo_metadata::{Message, Metadata, MetadataCommand};
use fs_err as fs;

use crate::console;

/// The package of the web app, which is built only for WebAssembly.
pub(crate) const PAGE_PACKAGE: &str = "faultscope";

/// Name of the app's Cargo binary, and the stem of its output files.
pub(crate) const APP_NAME: &str = "faultscope-page";

/// Returns the workspace root.
///
/// Prefers the run-time `CARGO_MANIFEST_DIR`, because the compile-time value may belong to another checkout
/// that shares the target directory.
pub(crate) fn root() -> PathBuf {
    let runtime_dir = std::env::var_os("CARGO_MANIFEST_DIR").map(PathBuf::from);
    let manifest = runtime_dir.unwrap_or_else(|| PathBuf::from(env!("CARGO_MANIFEST_DIR")));
    manifest.parent().map_or_else(|| manifest.clone(), Path::to_path_buf)
}

/// Returns the output directory of the static site.
pub(crate) fn dist() -> PathBuf {
    root().join("dist")
}

/// Returns the output directory of the site that `cargo xtask serve` shows.
pub(crate) fn development_site() -> PathBuf {
    root().join("target").join("site")
}

/// Returns a command for the Cargo that started this program, set to run in the workspace root.
pub(crate) fn cargo() -> Command {
    let mut command = Command::new(std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    command.current_dir(root());
    command
}

/// Returns `cargo test` for the default members. With one selection of packages, everything is compiled once.
pub(crate) fn cargo_test() -> Command {
    let mut command = cargo();
    command.arg("test");
    command
}

/// Runs `cargo metadata` with the given arguments.
pub(crate) fn metadata(args: &[&str]) -> Result<Metadata> {
    let json = console::read_stdout(cargo().args(["metadata", "--format-version", "1"]).args(args))?;
    Ok(MetadataCommand::parse(json)?)
}

/// Runs a Cargo build command, with `trailing_args` last, and returns the path of the binary `name`.
pub(crate) fn build_executable(cargo: &mut Command, name: &str, trailing_args: &[&str]) -> Result<PathBuf> {
    build_observed(cargo, name, trailing_args, &|_| ())
}

/// Like [`build_executable`], and tells `on_built` the number of packages that are up to date so far.
///
/// A failure carries Cargo's output as [`Diagnostics`].
pub(crate) fn build_observed(
    cargo: &mut Command,
    name: &str,
    trailing_args: &[&str],
    on_built: &dyn Fn(usize),
) -> Result<PathBuf> {
    let color = if io::stderr().is_terminal() { "--color=always" } else { "--color=never" };
    cargo.args(["--message-format=json-render-diagnostics", color]).args(trailing_args);
    let child = cargo.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn();
    let mut child = child.context("cannot start Cargo")?;
    let (stdout, stderr) = child.stdout.take().zip(child.stderr.take()).context("Cargo has no output")?;
    let echo = thread::spawn(move || {
        let lines = BufReader::new(stderr).split(b'\n').map_while(Result::ok);
        let lines = lines.map(|line| String::from_utf8_lossy(&line).into_owned());
        lines.inspect(|line| eprintln!("{line}")).collect::<Vec<_>>().join("\n")
    });
    let (mut packages, mut executable) = (BTreeSet::new(), None);
    for message in Message::parse_stream(BufReader::new(stdout)) {
        let Message::CompilerArtifact(artifact) = message? else { continue };
        packages.extend((!artifact.target.is_custom_build()).then_some(artifact.package_id));
        on_built(packages.len());
        executable = artifact.executable.filter(|_| artifact.target.name == name).or(executable);
    }
    let status = child.wait()?;
    let output = echo.join().map_err(|_| anyhow!("printing Cargo's output panicked"))?;
    ensure!(status.success(), Diagnostics { binary: name.to_owned(), output });
    executable.map(PathBuf::from).with_context(|| format!("Cargo did not build `{name}`"))
}

/// The error of a failed Cargo build.
#[derive(Debug)]
pub(crate) struct Diagnostics {
    binary: String,
    /// What Cargo printed, possibly with terminal colours. It has already been shown in the terminal.
    pub(crate) output: String,
}

impl fmt::Display for Diagnostics {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "cannot build `{}`; see Cargo's messages above", self.binary)
    }
}

/// Writes a file, and creates its directory if necessary.
pub(crate) fn write_file(path: &Path, content: &[u8]) -> Result<()> {
    path.parent().map_or(Ok(()), fs::create_dir_all)?;
    Ok(fs::write(path, content)?)
}

/// Lists all files under `folder` recursively, as sorted relative paths.
pub(crate) fn list_files(folder: &Path) -> Result<Vec<PathBuf>> {
    let mut files = Vec::new();
    let mut folders = vec![folder.to_path_buf()];
    while let Some(next) = folders.pop() {
        let entries = fs::read_dir(&next)?;
        for entry in entries {
            let path = entry?.path();
            if path.is_dir() {
                folders.push(path);
            } else if let Ok(relative) = path.strip_prefix(folder) {
                files.push(relative.to_path_buf());
            }
        }
    }
    files.sort();
    Ok(files)
}

/// Returns the packages that `cargo tree` lists, each with its features.
#[cfg(test)]
pub(crate) fn tree_with_features(selection: &[&str]) -> BTreeSet<String> {
    let mut tree = cargo();
    tree.args(["tree", "--prefix=none", "--format={p} {f}"]).args(selection);
    let tree = console::read_stdout(&mut tree).unwrap();
    tree.lines().map(|line| line.trim_end_matches(" (*)").trim_end().to_owned()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn root_contains_workspace_manifest() {
        assert!(fs::read_to_string(root().join("Cargo.toml")).unwrap().contains("[workspace]"));
        assert!(list_files(&root().join("xtask")).unwrap().contains(&PathBuf::from("src/main.rs")));
    }

    /// A build script and a program share a library only if it and all its dependencies have equal features in both.
    #[test]
    fn walrus_is_compiled_once() {
        let all = tree_with_features(&["--edges=no-dev"]);
        for package in tree_with_features(&["--edges=normal,no-proc-macro", "--package=walrus"]) {
            let id = Vec::from_iter(package.split(' ').take(2));
            let builds = Vec::from_iter(all.iter().filter(|it| it.split(' ').take(2).eq(id.iter().copied())));
            assert_eq!(builds.len(), 1, "give {builds:?} equal features in crates/conformance/Cargo.toml");
        }
    }

    /// Cargo would otherwise compile a dependency, and all that use it, again for `cargo test -p LAB`.
    #[test]
    fn labs_use_the_features_of_the_workspace() {
        // Macros and build scripts have features of their own, which could hide a difference in the other code.
        for edges in ["--edges=normal,dev,build", "--edges=normal,dev,no-proc-macro"] {
            let all = tree_with_features(&[edges]);
            for id in crate::labs::all_ids().unwrap() {
                let name = format!("lab-{id}");
                let own = tree_with_features(&[edges, "--package", &name]);
                let differing = Vec::from_iter(own.difference(&all));
                assert!(
                    differing.is_empty(),
                    "{name}: enable the workspace's other features of {differing:?} in crates/conformance/Cargo.toml"
                );
            }
        }
    }
}
