//! The `faultscope` command-line tool, which runs the labs without a browser.
//!
//! Results go to stdout, and progress and errors to stderr. The exit code is 0 on success, 1 if a property is
//! violated or the result is inconclusive, and 2 for invalid input, with a one-line error. Only `history` and
//! `explore` exit with 3 if they are inconclusive. This crate is independent of any protocol: labs, variants,
//! tools and strings all come from the catalogue.

// Some of the core exists for the extensions, of which this one needs all others.
#![cfg_attr(not(feature = "assignments"), allow(dead_code))]

mod address;
mod arguments;
mod bench;
mod check;
mod command_line;
mod error;
mod exercise;
mod experiment;
mod explore;
mod extension_options;
mod extensions;
mod gif_export;
mod hooks;
mod input;
mod invocation;
mod lesson;
mod lesson_json;
mod lesson_pacing;
mod list;
mod narrator;
mod output;
mod prelude;
mod progress;
mod quiz;
mod rules;
mod run;
mod script;
mod search;
mod settings;
mod setup;
mod stills;
mod strings;
mod swarm;
mod tools;
mod unused_options;
mod why;

use std::io::{self, BufWriter, Write};
use std::process::ExitCode;

use arguments::{LessonFormat, RunFormat};
use command_line::{Command, ToolCall};
use error::{CliError, CliOutcome};
use invocation::Invocation;

/// The stack size for commands. A user's program may need most of 2 MiB, and on Windows the main thread has only 1 MiB.
const STACK_BYTES: usize = 8 << 20;

fn main() -> ExitCode {
    match std::thread::Builder::new().stack_size(STACK_BYTES).spawn(execute) {
        Ok(thread) => thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)),
        Err(error) => error::exit_code(Err(CliError::Input(format!("cannot start a thread: {error}")))),
    }
}

fn execute() -> ExitCode {
    let stdout = io::stdout();
    let mut out = BufWriter::with_capacity(1 << 16, stdout.lock());
    let result = match invocation::parse() {
        Ok(Invocation::Print(text)) => {
            out.write_all(text.as_bytes()).map_err(CliError::Output).map(|()| CliOutcome::Passed)
        }
        Ok(Invocation::Execute(command)) => dispatch(&command, &mut out),
        Err(error) => Err(error),
    };
    let result = result.and_then(|outcome| out.flush().map(|()| outcome).map_err(CliError::Output));
    // Discard the buffer so that dropping it does not write to a closed pipe again.
    let _ = out.into_parts();
    error::exit_code(result)
}

fn dispatch(command: &Command, out: &mut dyn Write) -> Result<CliOutcome, CliError> {
    for hooks in extensions::RUN_HOOKS {
        hooks.check_environment()?;
    }
    match command {
        Command::Labs(args) => list::execute(args, out),
        Command::Search(args) => search::execute(args, out),
        Command::Run(args) => {
            let binary_format = match args.format {
                RunFormat::Png => Some("png"),
                RunFormat::Gif => Some("gif"),
                _ => None,
            };
            output::redirect(args.output.as_deref(), binary_format, out, |out| run::execute(args, out))
        }
        Command::Check(args) => match swarm::whole_lab(args) {
            Some(lab) => swarm::execute(args, lab, out),
            None => check::execute(args, out),
        },
        Command::Explore(args) => explore::execute(args, out),
        Command::Rules(args) => rules::execute(args, out),
        Command::Why(args) => why::execute(args, out),
        Command::Lesson(args) => {
            let binary_format = (args.format == LessonFormat::Gif).then_some("gif");
            output::redirect(args.output.as_deref(), binary_format, out, |out| lesson::execute(args, out))
        }
        Command::Narrator(args) => narrator::execute(args, out),
        Command::Setup(args) => setup::execute(args, out),
        Command::Stills(args) => stills::execute(args, out),
        Command::Quiz(args) => quiz::execute(args, out),
        Command::Extension(command) => command.arguments().execute(out),
        Command::Bench(args) => bench::execute(args, out),
        Command::Experiment(args) => experiment::execute(args, out),
        Command::Tool(ToolCall::Words(words)) => tools::execute(words, out),
    }
}
