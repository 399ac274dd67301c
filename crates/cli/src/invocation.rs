//! Parses the command line, and explains what is wrong with an invalid one.

use std::env;

use clap::{CommandFactory, FromArgMatches};

use crate::arguments::{Command, CommandLine};
use crate::prelude::*;
use crate::{suggestions, tools, unused_options};

/// The result of parsing the command line.
pub(crate) enum Invocation {
    /// Help or version text to print.
    Print(String),
    /// A subcommand to execute.
    Execute(Box<Command>),
}

/// Parses the process's arguments.
pub(crate) fn parse() -> Result<Invocation, CliError> {
    let mut args: Vec<String> =
        env::args_os().skip(1).map(|arg| arg.to_string_lossy().into_owned()).collect();
    if args.first().is_some_and(|arg| arg == "help") {
        // By convention, `help run` means `run --help`.
        args.remove(0);
        args.truncate(if args.first().is_some_and(|arg| arg == "tool") { 2 } else { 1 });
        args.push("--help".to_owned());
    }
    let program = CommandLine::command()
        .arg_required_else_help(false)
        .mut_subcommand("tool", |tool| tool.after_help(tools::help()));
    let parsed = suggestions::parse(&program, &args)
        .and_then(|matches| CommandLine::from_arg_matches(&matches).map(|line| (line.command, matches)));
    match parsed {
        Ok((command, matches)) => {
            let unused =
                matches.subcommand().and_then(|(_, sub_matches)| unused_options::find(&command, sub_matches));
            unused.map_or(Ok(Invocation::Execute(Box::new(command))), |unused| Err(CliError::Input(unused)))
        }
        Err(error) if !error.use_stderr() => Ok(Invocation::Print(error.render().to_string())),
        Err(error) => Err(CliError::Input(suggestions::explain(&error, &program, &args))),
    }
}
