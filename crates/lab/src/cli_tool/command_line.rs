//! Parses a tool's arguments with clap, which the page does not link.

use std::io::Write;

use clap::builder::{PossibleValuesParser, TypedValueParser};
use clap::error::ErrorKind;
use clap::{Arg, ArgMatches, Command};

use super::{Host, Tool, ToolError};
use crate::i18n::{Lang, LocalizedText};

/// The parsed arguments of a tool. Derive [`clap::Args`] to declare them.
pub trait ToolArguments: clap::Args {
    /// Runs the tool.
    ///
    /// # Errors
    /// Fails if the arguments or files are invalid, or if the output cannot be written.
    fn run(self, host: &mut dyn Host, out: &mut dyn Write) -> Result<(), ToolError>;
}

/// A [`ToolArguments`] type, with the type erased.
#[derive(Clone, Copy, Debug)]
pub(super) struct EntryPoints {
    declare: fn(Command) -> Command,
    run: fn(&ArgMatches, &mut dyn Host, &mut dyn Write) -> Result<(), ToolError>,
}

impl Tool {
    /// Creates the tool that takes the arguments `A`.
    pub const fn new<A: ToolArguments>(name: &'static str, about: LocalizedText) -> Self {
        let entry_points = EntryPoints {
            declare: A::augment_args,
            run: |matches, host, out| {
                let arguments = A::from_arg_matches(matches);
                arguments.map_err(|error| ToolError::Input(one_line(&error)))?.run(host, out)
            },
        };
        Self { name, about, entry_points }
    }

    /// Parses the words that follow the tool's name, and runs the tool or prints its help.
    ///
    /// # Errors
    /// See [`ToolArguments::run`].
    pub fn run(&self, words: &[String], host: &mut dyn Host, out: &mut dyn Write) -> Result<(), ToolError> {
        match self.command().try_get_matches_from(words) {
            Ok(matches) => (self.entry_points.run)(&matches, host, out),
            Err(error) if error.kind() == ErrorKind::DisplayHelp => Ok(write!(out, "{}", error.render())?),
            Err(error) if error.kind() == ErrorKind::MissingRequiredArgument => Err(ToolError::Input(
                format!("{}; see `faultscope tool {} --help`", one_line(&error), self.name),
            )),
            Err(error) => Err(ToolError::Input(one_line(&error))),
        }
    }

    /// Returns the text that `--help` prints.
    pub fn help(&self) -> String {
        self.command().render_help().to_string()
    }

    /// Lists every argument on one line, such as `--text <FILE> [--json]`.
    pub fn synopsis(&self) -> String {
        let mut command = self.command().disable_help_flag(true);
        command.build();
        // An optional positional argument has its own brackets.
        let format = |arg: &Arg| match arg.is_required_set() || arg.is_positional() {
            true => arg.to_string(),
            false => format!("[{arg}]"),
        };
        Vec::from_iter(command.get_arguments().map(format)).join(" ")
    }

    fn command(&self) -> Command {
        (self.entry_points.declare)(Command::new(self.name))
            .about(self.about.get(Lang::En))
            .bin_name(format!("faultscope tool {}", self.name))
            .no_binary_name(true)
    }
}

/// Returns a parser that accepts the name of one of the `choices`.
pub fn one_of<T: Copy + Send + Sync + 'static>(
    choices: impl IntoIterator<Item = T>,
    name_of: fn(T) -> &'static str,
) -> impl TypedValueParser<Value = T> {
    let choices: Vec<T> = choices.into_iter().collect();
    PossibleValuesParser::new(choices.iter().copied().map(name_of))
        .try_map(move |name| choices.iter().copied().find(|&it| name_of(it) == name).ok_or("unknown name"))
}

/// Reduces a clap error to one line, without the usage text.
pub fn one_line(error: &clap::Error) -> String {
    let text = error.render().to_string();
    let is_trailer = |line: &&str| line.starts_with("Usage:") || line.starts_with("For more information");
    let lines: Vec<&str> = text
        .lines()
        .map(str::trim)
        .take_while(|line| !is_trailer(line))
        // No positional argument starts with a hyphen, so the tip about escaping one would mislead.
        .filter(|line| !line.is_empty() && !line.starts_with("tip: to pass"))
        .collect();
    let line = lines.join(" ").replace(" tip: ", "; ");
    line.strip_prefix("error: ").unwrap_or(&line).to_owned()
}
