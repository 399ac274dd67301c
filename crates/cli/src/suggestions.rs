//! "Did you mean" suggestions that turn a mistyped invocation into a corrected command line.

use std::iter;
use std::ops::Range;

use clap::error::{ContextKind, ContextValue, ErrorKind};
use clap::{ArgMatches, Command, ValueEnum};
use faultscope_catalogue::LABS;
use faultscope_catalogue::experiment;
use faultscope_lab::Lab;
use faultscope_lab::cli_tool::one_line;
use faultscope_lab::i18n::closest_match;
use faultscope_lab::schema::Setting;
use faultscope_lab::units::parse_duration_us;

use crate::arguments::RunFormat;

/// Names that other tools use for each subcommand.
const SYNONYMS: [(&str, &[&str]); 6] = [
    ("labs", &["list", "ls", "lab", "variants", "settings"]),
    ("run", &["play", "start", "simulate", "sim", "open", "replay", "exec"]),
    ("check", &["test", "verify", "fuzz", "judge"]),
    ("explore", &["search", "find", "model-check"]),
    ("why", &["explain", "cause", "causes", "reason"]),
    ("lesson", &["lessons", "stories", "tutorial"]),
];

/// Describes a parse error and suggests a correction. `args` excludes the program name.
pub(crate) fn explain(error: &clap::Error, program: &Command, args: &[String]) -> String {
    let message = one_line(error);
    let name = args.first().map_or("", String::as_str);
    if let Some((arg, mut suggestion)) = correct_unknown_arg(error, program, args) {
        // Keep correcting, so that the suggestion does not contain the next mistake.
        for _ in args {
            let corrected = suggestion.as_ref().and_then(|suggestion| {
                correct_unknown_arg(&parse(program, suggestion).err()?, program, suggestion)?.1
            });
            suggestion = corrected.or(suggestion);
        }
        let is_negative =
            arg.strip_prefix('-').is_some_and(|rest| rest.starts_with(|first: char| first.is_ascii_digit()));
        let problem = match arg.starts_with('-') {
            _ if is_negative => return format!("“{arg}” is negative; numbers and times must be at least 0"),
            true => format!("unknown option {arg} for `{name}`"),
            false => format!("unexpected argument “{arg}”"),
        };
        return match suggestion {
            Some(suggestion) => format!("{problem}; did you mean {}?", format_invocation(&suggestion)),
            None => format!("{problem}; see `faultscope {name} --help`"),
        };
    }
    match error.kind() {
        ErrorKind::MissingRequiredArgument => {
            format!("{message}; try {} or see `faultscope {name} --help`", format_invocation(&example(name)))
        }
        ErrorKind::MissingSubcommand if name == "tool" => {
            "missing tool name; see `faultscope tool --help`".to_owned()
        }
        ErrorKind::MissingSubcommand => {
            let example = format_invocation(&example("run"));
            format!("missing subcommand; try {example} or see `faultscope --help`")
        }
        _ => message,
    }
}

/// Parses arguments that exclude the program name.
pub(crate) fn parse(program: &Command, args: &[String]) -> Result<ArgMatches, clap::Error> {
    program.clone().try_get_matches_from(iter::once(&"faultscope".to_owned()).chain(args))
}

/// Returns the first unrecognised argument and, if possible, a corrected argument list.
fn correct_unknown_arg(
    error: &clap::Error,
    program: &Command,
    args: &[String],
) -> Option<(String, Option<Vec<String>>)> {
    let context = |kind| match error.get(kind) {
        Some(ContextValue::String(arg)) if error.kind() == ErrorKind::UnknownArgument => Some(arg.as_str()),
        _ => None,
    };
    let arg = context(ContextKind::InvalidArg)?;
    let command = program.find_subcommand(args.first()?)?;
    // The same text may also occur earlier as a valid argument, so find the occurrence that clap rejects.
    let index = (1..args.len()).find(|&index| {
        (args[index].split('=').next() == Some(arg) || args[index] == arg)
            && parse(program, &args[..=index]).is_err_and(|error| error.kind() == ErrorKind::UnknownArgument)
    });
    let suggestion = index.and_then(|index| {
        if arg.starts_with('-') {
            let closest = context(ContextKind::SuggestedArg).map(|closest| closest.trim_start_matches('-'));
            correct_option(index, closest, args)
        } else {
            correct_positional(index, command, args)
        }
    });
    Some((arg.to_owned(), suggestion))
}

/// Suggests an invocation for a word that is neither a subcommand nor a tool.
pub(crate) fn suggest_command(arg: &str) -> Option<String> {
    let synonym = SYNONYMS.iter().find(|(_, others)| others.contains(&arg));
    let args = match synonym {
        Some((command, _)) => example(command),
        None if arg == "version" => vec!["--version".to_owned()],
        None => invocation_for(arg)?,
    };
    Some(format!("did you mean {}?", format_invocation(&args)))
}

/// Returns the invocation that opens the named lab, run, variant, lesson or experiment.
pub(crate) fn invocation_for(arg: &str) -> Option<Vec<String>> {
    let args = |args: &[&str]| Some(args.iter().map(|&arg| arg.to_owned()).collect());
    let name = arg.rsplit(['/', ':', ' ']).next().unwrap_or(arg);
    let labs = || LABS.iter().filter(|lab| arg == name || arg.starts_with(lab.id));
    let has_variant = |lab: &&&Lab| lab.variants.iter().any(|variant| variant.info().id == name);
    if faultscope_catalogue::lab(arg).is_some() || arg.contains(';') {
        return args(&["run", arg]);
    }
    if let Some(lab) = labs().find(has_variant) {
        return args(&["run", lab.id, "--variant", name]);
    }
    if let Some((lab, lesson)) = labs().find_map(|lab| Some((lab, lab.lesson(name)?))) {
        return args(&["lesson", &format!("{}/{}", lab.id, lesson.id)]);
    }
    experiment(arg).and_then(|_| args(&["experiment", arg]))
}

/// Formats a command line in backticks, eliding long arguments such as run specs.
pub(crate) fn format_invocation(args: &[String]) -> String {
    const MAX_ARG_CHARS: usize = 60;
    let is_shell_safe = |ch: char| ch.is_ascii_alphanumeric() || "-_./:=,%+@".contains(ch);
    let quoted = args.iter().map(|arg| match arg.chars().count() {
        MAX_ARG_CHARS.. => "…".to_owned(),
        1.. if arg.chars().all(is_shell_safe) => arg.clone(),
        _ => format!("'{arg}'"),
    });
    format!("`faultscope {}`", quoted.collect::<Vec<_>>().join(" "))
}

/// Returns an example invocation of a subcommand.
fn example(command: &str) -> Vec<String> {
    let lab = LABS.first().map_or("", |lab| lab.id);
    let lesson =
        LABS.iter().find_map(|lab| lab.lessons.first().map(|lesson| format!("{}/{}", lab.id, lesson.id)));
    let rest = match command {
        "run" | "check" | "explore" | "quiz" => Some(lab.to_owned()),
        "lesson" => lesson,
        _ => None,
    };
    [command.to_owned()].into_iter().chain(rest).collect()
}

/// Returns the arguments with `range` replaced.
fn replace_args(args: &[String], range: Range<usize>, replacement: &[&str]) -> Vec<String> {
    let mut args = args.to_vec();
    args.splice(range, replacement.iter().map(|&arg| arg.to_owned()));
    args
}

/// Corrects an unknown option to a setting or a similarly named option.
fn correct_option(index: usize, closest: Option<&str>, args: &[String]) -> Option<Vec<String>> {
    let (option, inline) = match args[index].split_once('=') {
        Some((option, value)) => (option, Some(value)),
        None => (args[index].as_str(), None),
    };
    let name = option.trim_start_matches('-');
    let key = name.replace('-', "_");
    let settings = available_settings(args);
    let keys = || settings.iter().map(|setting| setting.key);
    let next = args.get(index + 1).filter(|next| !next.starts_with('-'));
    let value = inline.or(next.map(String::as_str));
    let end = index + if inline.is_none() && next.is_some() { 2 } else { 1 };
    let setting = keys()
        .find(|candidate| candidate.strip_suffix("_us").unwrap_or(candidate) == key || *candidate == key);
    let setting = setting.or_else(|| if closest.is_none() { closest_match(&key, keys()) } else { None });
    if let (Some(key), Some(value)) = (setting, value) {
        let setting = settings.iter().find(|setting| setting.key == key)?;
        let value = setting.suggestion(value).unwrap_or_else(|| value.to_owned());
        return Some(replace_args(args, index..end, &["--set", &format!("{key}={value}")]));
    }
    let closest = format!("--{}", closest?);
    Some(match inline {
        Some(value) => replace_args(args, index..index + 1, &[&closest, value]),
        None => replace_args(args, index..index + 1, &[&closest]),
    })
}

/// Corrects a stray positional argument, usually by adding the option that it belongs to.
fn correct_positional(index: usize, command: &Command, args: &[String]) -> Option<Vec<String>> {
    let (name, arg, previous) = (command.get_name(), args[index].as_str(), args.get(index - 1)?.as_str());
    let has = |option: &str| command.get_arguments().any(|argument| argument.get_long() == Some(option));
    let option = |option: &str| {
        has(option).then(|| replace_args(args, index..index + 1, &[&format!("--{option}"), arg]))
    };
    if arg == "help" {
        return Some(vec![name.to_owned(), "--help".to_owned()]);
    }
    if matches!(&args[..index], [.., option, _] if option == "--set") && !previous.contains('=') {
        return Some(replace_args(args, index - 1..index + 1, &[&format!("{previous}={arg}")]));
    }
    let time = format!("{previous}{arg}");
    if arg.starts_with(char::is_alphabetic) && parse_duration_us(&time).is_some() {
        return Some(replace_args(args, index - 1..index + 1, &[&time]));
    }
    let joined = [format!("{previous}/{arg}"), format!("{previous}-{arg}")];
    if let Some(joined) = joined.iter().find(|joined| match name {
        "lesson" => LABS
            .iter()
            .any(|lab| lab.lessons.iter().any(|lesson| format!("{}/{}", lab.id, lesson.id) == **joined)),
        "experiment" => experiment(joined).is_some(),
        _ => false,
    }) {
        return Some(replace_args(args, index - 1..index + 1, &[joined]));
    }
    if arg.contains('=') {
        return option("set");
    }
    if arg.contains("..") {
        return option("seeds");
    }
    if let Ok(number) = arg.parse::<u64>() {
        let seeds = format!("0..{number}");
        return if has("seed") {
            option("seed")
        } else {
            has("seeds").then(|| replace_args(args, index..index + 1, &["--seeds", &seeds]))
        };
    }
    if parse_duration_us(arg).is_some() {
        return option("until");
    }
    if arg == "random" {
        return option("faults");
    }
    if name == "run" && RunFormat::from_str(arg, true).is_ok() {
        return option("format");
    }
    let variants = named_lab(args)?.variants.iter().map(|variant| variant.info().id);
    let closest = closest_match(arg, variants)?;
    has("variant").then(|| replace_args(args, index..index + 1, &["--variant", closest]))
}

/// Returns the lab named in the arguments.
fn named_lab(args: &[String]) -> Option<&'static Lab> {
    args.iter().find_map(|arg| faultscope_catalogue::lab(arg.split(':').next().unwrap_or_default()))
}

/// Returns the settings of the experiment or lab named in the arguments.
fn available_settings(args: &[String]) -> Vec<Setting> {
    if let Some(experiment) = args.iter().find_map(|arg| experiment(arg)) {
        return (experiment.settings)();
    }
    named_lab(args).into_iter().flat_map(|lab| lab.variants).flat_map(|variant| variant.settings()).collect()
}
