//! `faultscope tool`: dispatches to the labs' tools, and does their I/O.

use std::io::ErrorKind;
use std::process::Command;

use faultscope_catalogue::all_labs;
use faultscope_lab::cli_tool::{Host, Tool, ToolError, unknown_name_message};
use walkdir::WalkDir;

use crate::input::read_file;
use crate::prelude::*;

fn tools() -> impl Iterator<Item = &'static Tool> {
    all_labs().flat_map(|lab| lab.tools)
}

/// Returns the list of tools for `faultscope tool --help`.
pub(crate) fn help() -> String {
    let width = tools().map(|tool| tool.name.len()).max().unwrap_or(0);
    let line = |tool: &Tool| format!("  {:width$}  {}\n", tool.name, tool.about.get(Lang::En));
    format!(
        "Tools:\n{}\n`faultscope tool TOOL --help` lists a tool's options.",
        String::from_iter(tools().map(line))
    )
}

/// Runs the tool that the first word names, passing it the rest.
pub(crate) fn execute(words: &[String], out: &mut dyn Write) -> Result<CliOutcome, CliError> {
    let Some((name, arguments)) = words.split_first() else {
        return Err(CliError::Input("missing tool name; see `faultscope tool --help`".to_owned()));
    };
    let tool = tools().find(|tool| tool.name == name).ok_or_else(|| {
        CliError::Input(unknown_name_message("tool", name, &Vec::from_iter(tools().map(|tool| tool.name))))
    })?;
    match tool.run(arguments, &mut System, out) {
        Ok(()) => Ok(CliOutcome::Passed),
        Err(ToolError::Input(line)) => Err(CliError::Input(format!("{name}: {line}"))),
        Err(ToolError::Output(error)) => Err(CliError::Output(error)),
    }
}

/// The files and programs of this computer.
struct System;

impl Host for System {
    fn read(&mut self, path: &str) -> Result<String, ToolError> {
        read_file(path).map_err(|error| match error {
            CliError::Input(line) => ToolError::Input(line),
            CliError::Output(error) => ToolError::Output(error),
        })
    }

    fn contains_file(&mut self, folder: &str, name: &str) -> Result<bool, ToolError> {
        std::fs::metadata(folder).map_err(|error| ToolError::Input(format!("{folder}: {error}")))?;
        // A folder that cannot be read has no file that a tool could use.
        Ok(WalkDir::new(folder).into_iter().flatten().any(|entry| entry.file_name() == name))
    }

    fn run_go(&mut self, source: &str, arguments: &[&str]) -> Result<String, ToolError> {
        let cannot_write = |error| ToolError::Input(format!("cannot write a temporary file: {error}"));
        let folder = tempfile::tempdir().map_err(cannot_write)?;
        std::fs::write(folder.path().join("main.go"), source).map_err(cannot_write)?;
        // The user's settings may be for WebAssembly. Without a variable, Go would use the value saved by `go env -w`.
        let host = |name| run_to_end(Command::new("go").args(["env", name]).current_dir(folder.path()));
        let (os, architecture) = (host("GOHOSTOS")?, host("GOHOSTARCH")?);
        // `go run` would add a line of its own to the program's errors.
        let program = folder.path().join("main.exe");
        let mut build = Command::new("go");
        build.args(["build", "-o"]).arg(&program).arg("main.go").current_dir(folder.path());
        build.envs([
            ("GOOS", os.trim()),
            ("GOARCH", architecture.trim()),
            ("GOFLAGS", "-mod=mod"),
            ("GOWORK", "off"),
            ("GO111MODULE", "on"),
        ]);
        run_to_end(build.env("CGO_ENABLED", "0"))?;
        run_to_end(Command::new(program).args(arguments))
    }
}

/// Returns a command's standard output, or its standard error if it fails.
fn run_to_end(command: &mut Command) -> Result<String, ToolError> {
    let output = command.output().map_err(|error| {
        let program = command.get_program().display();
        ToolError::Input(match error.kind() {
            ErrorKind::NotFound => {
                format!("{program} is not in PATH; install Go 1.21 or later from https://go.dev/dl")
            }
            _ => format!("cannot run {program}: {error}"),
        })
    })?;
    match output.status.success() {
        true => Ok(String::from_utf8_lossy(&output.stdout).into_owned()),
        false => Err(ToolError::Input(String::from_utf8_lossy(&output.stderr).trim_end().to_owned())),
    }
}
