//! Parses the command line, and explains what is wrong with an invalid one.

use std::{env, iter};

use clap::error::{ContextKind, ErrorKind};
use clap::{CommandFactory, FromArgMatches};
use faultscope_lab::cli_tool::{one_line, with_suggestion};

use crate::command_line::{Command, CommandLine};
use crate::prelude::*;
use crate::{tools, unused_options};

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
    let mut program = CommandLine::command()
        .arg_required_else_help(false)
        .mut_subcommand("tool", |tool| tool.after_help(tools::help()));
    let parsed = program
        .try_get_matches_from_mut(iter::once("faultscope").chain(args.iter().map(String::as_str)))
        .and_then(|matches| CommandLine::from_arg_matches(&matches).map(|line| (line.command, matches)));
    match parsed {
        Ok((command, matches)) => {
            let unused =
                matches.subcommand().and_then(|(_, sub_matches)| unused_options::find(&command, sub_matches));
            unused.map_or(Ok(Invocation::Execute(Box::new(command))), |unused| Err(CliError::Input(unused)))
        }
        Err(error) if !error.use_stderr() => Ok(Invocation::Print(error.render().to_string())),
        Err(error) => {
            let subcommand = args.first().and_then(|name| program.find_subcommand(name));
            let error = with_suggestion(error, subcommand.unwrap_or(&program));
            Err(CliError::Input(describe_error(&error, subcommand)))
        }
    }
}

/// Describes a parse error in one line, with its suggestion if it has one.
fn describe_error(error: &clap::Error, subcommand: Option<&clap::Command>) -> String {
    let message = one_line(error);
    let arg = error.get(ContextKind::InvalidArg).map(ToString::to_string).unwrap_or_default();
    match (error.kind(), subcommand) {
        (ErrorKind::InvalidValue | ErrorKind::ValueValidation, _) => message,
        // clap takes a negative number for an unknown option.
        _ if matches!(arg.as_bytes(), [b'-', b'0'..=b'9', ..]) => {
            format!("“{arg}” is negative; numbers and times must be at least 0")
        }
        (_, Some(subcommand)) => format!("{message}; see `faultscope {subcommand} --help`"),
        (_, None) => format!("{message}; see `faultscope --help`"),
    }
}
