//! Dispatches to lab-specific tools.

use faultscope_framework::lab::cli_tool;
use faultscope_framework::lab::cli_tool::ToolError;
use faultscope_labs::LABS;

use crate::input::read_file;
use crate::invocation::subcommands;
use crate::prelude::*;
use crate::suggestions;

/// Runs the tool named by the first argument, passing it the rest.
pub(crate) fn run(argv: &[String], out: &mut dyn Write) -> Result<CliOutcome, CliError> {
    let Some((name, arguments)) = argv.split_first() else {
        return Err(CliError::Input("missing subcommand; see `faultscope --help`".to_owned()));
    };
    let mut tools = LABS.iter().flat_map(|lab| lab.tools);
    let Some(found) = tools.clone().find(|tool| tool.name == name) else {
        if let Some(suggestion) = suggestions::suggest_command(name) {
            return Err(CliError::Input(format!("unknown command “{name}”; {suggestion}")));
        }
        let mut known = subcommands();
        known.extend(tools.by_ref().map(|tool| tool.name.to_owned()));
        let known: Vec<&str> = known.iter().map(String::as_str).collect();
        return Err(CliError::Input(cli_tool::unknown_name_message("command", name, &known)));
    };
    if arguments.iter().any(|arg| arg == "--help" || arg == "-h") {
        let description = found.about.get(Lang::En);
        writeln!(out, "{description}\n\nUsage: faultscope {} {}", found.name, found.usage)?;
        return Ok(CliOutcome::Passed);
    }
    let mut read = |path: &str| match read_file(path) {
        Ok(text) => Ok(text),
        Err(CliError::Input(line)) => Err(ToolError::Input(line)),
        Err(CliError::Output(error)) => Err(ToolError::Output(error)),
    };
    match (found.run)(arguments, &mut read, out) {
        Ok(()) => Ok(CliOutcome::Passed),
        Err(ToolError::Input(line)) => Err(CliError::Input(format!("{name}: {line}"))),
        Err(ToolError::Output(error)) => Err(CliError::Output(error)),
    }
}
