//! Parses a tool's arguments with clap, which the page does not link.

use std::io::Write;

use clap::builder::{PossibleValuesParser, TypedValueParser};
use clap::error::{ContextKind, ContextValue, ErrorKind};
use clap::{Arg, ArgMatches, Command};

use super::{Host, Tool, ToolError};
use crate::i18n::{Lang, LocalizedText, closest_match};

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
        let mut command = self.command();
        match command.try_get_matches_from_mut(words) {
            Ok(matches) => (self.entry_points.run)(&matches, host, out),
            Err(error) if error.kind() == ErrorKind::DisplayHelp => Ok(write!(out, "{}", error.render())?),
            Err(error) if error.kind() == ErrorKind::MissingRequiredArgument => Err(ToolError::Input(
                format!("{}; see `faultscope tool {} --help`", one_line(&error), self.name),
            )),
            Err(error) => Err(ToolError::Input(one_line(&with_suggestion(error, &command)))),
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

/// Adds the closest subcommand, option or value of `command` to an error that suggests none. clap's own measure of
/// similarity misses swapped letters in a short word.
pub fn with_suggestion(mut error: clap::Error, command: &Command) -> clap::Error {
    let (invalid, suggested, known) = match (error.kind(), error.get(ContextKind::ValidValue)) {
        (ErrorKind::InvalidSubcommand, _) => {
            let names = command.get_subcommands().map(ToString::to_string);
            (ContextKind::InvalidSubcommand, ContextKind::SuggestedSubcommand, names.collect())
        }
        (ErrorKind::UnknownArgument, _) => {
            let options = command.get_arguments().filter_map(Arg::get_long).map(|name| format!("--{name}"));
            (ContextKind::InvalidArg, ContextKind::SuggestedArg, options.collect())
        }
        (ErrorKind::InvalidValue, Some(ContextValue::Strings(values))) => {
            (ContextKind::InvalidValue, ContextKind::SuggestedValue, values.clone())
        }
        _ => return error,
    };
    let word = error.get(invalid).map(ToString::to_string).unwrap_or_default();
    // A word of two letters is within two edits of every short name.
    if word.trim_start_matches('-').len() > 2
        && error.get(suggested).is_none()
        && let Some(closest) = closest_match(&word, known.iter().map(String::as_str))
    {
        error.insert(suggested, ContextValue::String(closest.to_owned()));
    }
    error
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
