//! Rejects options that would have no effect and explains what they require.

use clap::parser::ValueSource;
use clap::{ArgMatches, ValueEnum};

use crate::arguments::{
    BenchArgs, CheckArgs, ExperimentArgs, ExperimentFormat, FaultsArg, LessonFormat, QuizFormat, RunArgs,
    RunFormat,
};
use crate::command_line::Command;
use crate::hooks::Rule;

const NEMESIS_OPTIONS: &[&str] = &["fault_rate", "fault_budget", "no_heal"];

/// Returns an error message for the first option that was given but has no effect.
pub(crate) fn find(command: &Command, matches: &ArgMatches) -> Option<String> {
    let rules = match command {
        Command::Run(args) => run_rules(args),
        Command::Check(args) => check_rules(args),
        Command::Extension(command) => command.arguments().option_rules(),
        Command::Bench(args) => bench_rules(args),
        Command::Experiment(args) => experiment_rules(args),
        Command::Rules(args) => {
            vec![(&["seeds"] as &[_], args.search, "without --search".to_owned())]
        }
        Command::Lesson(args) => lesson_rules(args.format),
        Command::Narrator(args) => vec![(&["lang"] as &[_], !args.quiet, "with --quiet".to_owned())],
        Command::Quiz(args) => vec![
            (&["json"] as &[_], args.format == QuizFormat::Text, "without --format text".to_owned()),
            (&["answers"], !args.json, "with --json, which always has the answers".to_owned()),
            (
                &["answers"],
                args.format == QuizFormat::Text,
                "without --format text; --format key has a worksheet's answers".to_owned(),
            ),
        ],
        Command::Explore(_)
        | Command::Labs(_)
        | Command::Search(_)
        | Command::Setup(_)
        | Command::Stills(_)
        | Command::Tool(_)
        | Command::Why(_) => Vec::new(),
    };
    let is_given = |option: &&str| matches.value_source(option) == Some(ValueSource::CommandLine);
    rules.into_iter().filter(|(_, has_effect, _)| !has_effect).find_map(|(options, _, explanation)| {
        let option = options.iter().copied().find(is_given)?.replace('_', "-");
        Some(format!("--{option} has no effect {explanation}"))
    })
}

fn run_rules(args: &RunArgs) -> Vec<Rule> {
    use RunFormat::{
        Animation, Events, Gif, History, Link, Mermaid, Png, Run, Shiviz, Spacetime, States, Summary, Svg,
    };
    let format = args.format;
    let name = format.to_possible_value().map(|value| value.get_name().to_owned()).unwrap_or_default();
    let with = |needs: &str| format!("with --format {name}; {needs}");
    let has_random_faults = args.faults == FaultsArg::Random;
    let is_spec = matches!(format, Link | Run);
    let is_localized = !is_spec && !matches!(format, Events | States | History) && !args.json;
    let needs_image = "use --format svg, png, spacetime, animation or gif";
    let without_faults = "without --faults random".to_owned();
    vec![
        (NEMESIS_OPTIONS, has_random_faults, without_faults.clone()),
        (&["nemesis_seed"], has_random_faults, without_faults),
        (&["json"], format == Summary, with("use --format summary")),
        (&["frames"], matches!(format, Animation | Gif), with("use --format animation or gif")),
        (&["cut"], format == Spacetime, with("use --format spacetime")),
        (
            &["size", "theme", "base_url"],
            matches!(format, Svg | Png | Spacetime | Animation | Gif),
            with(needs_image),
        ),
        (
            &["from"],
            matches!(format, Events | States | History | Shiviz | Mermaid | Spacetime | Animation | Gif),
            with("use events, states, history, shiviz, mermaid, spacetime, animation or gif"),
        ),
        (&["until"], !is_spec || has_random_faults, with("a run spec has no end time")),
        (
            &["lang"],
            is_localized,
            if args.json { "with --json".to_owned() } else { with("this format is not localised") },
        ),
    ]
}

fn lesson_rules(format: LessonFormat) -> Vec<Rule> {
    use LessonFormat::{Animation, FilmStrip, Gif, Svg};
    let without = |formats: &str| format!("without --format {formats}");
    vec![
        (
            &["step"],
            matches!(format, Svg | Animation | Gif | FilmStrip),
            without("svg, animation, gif or film-strip"),
        ),
        (&["base_url"], matches!(format, Animation | Gif), without("animation or gif")),
    ]
}

fn check_rules(args: &CheckArgs) -> Vec<Rule> {
    vec![(NEMESIS_OPTIONS, args.faults == FaultsArg::Random, "with --faults none".to_owned())]
}

fn bench_rules(args: &BenchArgs) -> Vec<Rule> {
    let (seeks, scales) = (args.selects("seek"), args.selects("scaling"));
    vec![
        (&["steps"], seeks || scales, "without the seek benchmark or the scaling benchmark".to_owned()),
        (&["positions"], seeks, "without the seek benchmark".to_owned()),
        (&["lab"], scales, "without the scaling benchmark".to_owned()),
    ]
}

fn experiment_rules(args: &ExperimentArgs) -> Vec<Rule> {
    use ExperimentFormat::{Svg, Table};
    let (is_named, format) = (args.name.is_some(), args.format);
    vec![
        (
            &["trials", "seed", "set", "format", "theme"],
            is_named,
            "without an experiment name; `faultscope experiment` lists them".to_owned(),
        ),
        (&["theme"], format == Svg, "without --format svg".to_owned()),
        (
            &["lang"],
            matches!(format, Table | Svg),
            "with --format json or csv; these formats are not localised".to_owned(),
        ),
    ]
}
