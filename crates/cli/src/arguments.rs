//! The arguments of the core's subcommands, and their value parsers.

use std::ops::Range;

use clap::{Args, ValueEnum};
use faultscope_export::MAX_ANIMATION_FRAMES;
use faultscope_framework::analysis::check::{FaultPlan, NemesisOptions};
use faultscope_lab::units::parse_duration_us;
use faultscope_scene::Theme;

use crate::extension_options;
use crate::prelude::*;

#[derive(Debug, Args)]
pub(crate) struct StillsArgs {
    /// Folder of documents with `faultscope` blocks.
    pub(crate) folder: String,
    /// Write `faultscope-stills` in DIR instead of FOLDER.
    #[arg(long, value_name = "DIR")]
    pub(crate) output: Option<String>,
}

#[derive(Debug, Args)]
pub(crate) struct LabsArgs {
    /// Show only this lab, including its settings and commands.
    pub(crate) lab: Option<String>,
    /// Output JSON.
    #[arg(long)]
    pub(crate) json: bool,
}

#[derive(Debug, Args)]
pub(crate) struct SearchArgs {
    /// Words to find, in English or Chinese.
    #[arg(required_unless_present = "index")]
    pub(crate) query: Vec<String>,
    /// Print the index that the web app searches.
    #[arg(long, conflicts_with_all = ["query", "lang"])]
    pub(crate) index: bool,
    /// Output language.
    #[arg(long, value_enum, default_value_t = LangArg::En)]
    pub(crate) lang: LangArg,
}

#[derive(Debug, Args)]
pub(crate) struct SetupArgs {
    /// Editor, such as ring or raft/times, or the URL of a case.
    pub(crate) editor: String,
    /// Fill in a field as on the page (may be repeated). The output lists the fields.
    #[arg(long, value_name = "FIELD=TEXT")]
    pub(crate) set: Vec<String>,
    /// Output language.
    #[arg(long, value_enum, default_value_t = LangArg::En)]
    pub(crate) lang: LangArg,
}

#[derive(Debug, Args)]
pub(crate) struct RulesArgs {
    /// Lab whose rules to show.
    pub(crate) lab: String,
    /// Search for new counterexamples in every correct variant, with the faults of `check`.
    #[arg(long)]
    pub(crate) search: bool,
    /// Number of seeds to search per variant.
    #[arg(long, value_name = "N", default_value_t = 300)]
    pub(crate) seeds: u64,
    /// Output JSON.
    #[arg(long)]
    pub(crate) json: bool,
}

/// The arguments that select a run.
#[derive(Clone, Debug, Args)]
pub(crate) struct RunSelection {
    /// Lab name, run spec, URL, or file containing a run spec ('-' for stdin).
    pub(crate) lab: String,
    /// Protocol variant (default: the lab's first).
    #[arg(long)]
    pub(crate) variant: Option<String>,
    /// Override a setting, such as servers=3 or latency=10ms (may be repeated).
    #[arg(long, value_name = "KEY=VALUE")]
    pub(crate) set: Vec<String>,
    #[command(flatten)]
    pub(crate) extensions: extension_options::RunOptions,
}

/// The arguments that configure random faults. Any of them restricts faults to random times.
#[derive(Debug, Args)]
pub(crate) struct NemesisArgs {
    /// Mean faults per second, 0.001 to 1000 (default: varies with the seed).
    #[arg(long, value_name = "PER_SECOND", value_parser = parse_rate)]
    pub(crate) fault_rate: Option<u32>,
    /// Maximum number of faults per run.
    #[arg(long, value_name = "N", value_parser = parse_u32)]
    pub(crate) fault_budget: Option<u32>,
    /// Do not repair faults that outlast the fault window.
    #[arg(long)]
    pub(crate) no_heal: bool,
}

impl NemesisArgs {
    /// Returns the plan for generating random faults from `seed`.
    pub(crate) fn faults(&self, seed: u64) -> FaultPlan {
        if self.fault_rate.is_none() && self.fault_budget.is_none() && !self.no_heal {
            return FaultPlan::Mixed(seed);
        }
        FaultPlan::Custom(NemesisOptions {
            seed,
            rate_per_thousand_s: self.fault_rate,
            budget: self.fault_budget.unwrap_or(u32::MAX),
            heals: !self.no_heal,
        })
    }
}

#[derive(Debug, Args)]
pub(crate) struct RunArgs {
    #[command(flatten)]
    pub(crate) selection: RunSelection,
    /// Random seed for the run.
    #[arg(long, value_parser = parse_u64)]
    pub(crate) seed: Option<u64>,
    /// Virtual time to stop at, e.g. 10s, 500ms, 20us (default: the latest of 10s, 1s after the last action, and
    /// the run spec's cursor).
    #[arg(long, value_name = "TIME", value_parser = parse_duration)]
    pub(crate) until: Option<u64>,
    /// Virtual time to start the output at, e.g. 10s, 500ms, 20us (default: 0).
    #[arg(long, value_name = "TIME", value_parser = parse_duration)]
    pub(crate) from: Option<u64>,
    /// Read actions from FILE, one per line, e.g. `@153200 crash.n2` ('-' for stdin).
    #[arg(long, value_name = "FILE")]
    pub(crate) script: Option<String>,
    /// Faults to inject.
    #[arg(long, value_enum, default_value_t = FaultsArg::None)]
    pub(crate) faults: FaultsArg,
    /// Random seed for faults (default: the run's seed).
    #[arg(long, value_name = "SEED", value_parser = parse_u64)]
    pub(crate) nemesis_seed: Option<u64>,
    #[command(flatten)]
    pub(crate) nemesis: NemesisArgs,
    /// Output format.
    #[arg(long, value_enum, default_value_t = RunFormat::Summary)]
    pub(crate) format: RunFormat,
    /// Write the result to FILE instead of stdout.
    #[arg(long, value_name = "FILE")]
    pub(crate) output: Option<String>,
    /// Number of animation frames [default: twelve for each second that the animation lasts].
    #[arg(long, value_name = "N")]
    #[arg(value_parser = clap::value_parser!(u32).range(2..=i64::from(MAX_ANIMATION_FRAMES)))]
    pub(crate) frames: Option<u32>,
    /// Draw a cut across the space-time diagram, e.g. n1=30ms,n2=50ms.
    ///
    /// Unlisted nodes use the first time given. A description of the cut is printed to stderr.
    #[arg(long, value_name = "NODE=TIME", value_delimiter = ',', value_parser = parse_node_time)]
    pub(crate) cut: Vec<(String, u64)>,
    /// Output the summary as JSON.
    #[arg(long)]
    pub(crate) json: bool,
    /// Image size in pixels (default: 760x520, or 800x520 for a GIF). Space-time diagrams ignore the height.
    #[arg(long, value_name = "WIDTHxHEIGHT", value_parser = parse_size)]
    pub(crate) size: Option<(u32, u32)>,
    /// Address of your copy of the site, to which the export refers.
    #[arg(long, value_name = "URL", value_parser = parse_base_url)]
    pub(crate) base_url: Option<String>,
    /// Colour theme for images.
    #[arg(long, value_enum, default_value_t = ThemeArg::Light)]
    pub(crate) theme: ThemeArg,
    /// Output language.
    #[arg(long, value_enum, default_value_t = LangArg::En)]
    pub(crate) lang: LangArg,
}

#[derive(Debug, Args)]
pub(crate) struct CheckArgs {
    #[command(flatten)]
    pub(crate) selection: RunSelection,
    /// Seeds to check, one run each, as FIRST..END (END is exclusive; default: 0..1000, or 0..40 per fault level,
    /// or 0..8 under Maelstrom's conventions).
    #[arg(long, value_name = "RANGE", value_parser = parse_seed_range)]
    pub(crate) seeds: Option<Range<u64>>,
    #[command(flatten)]
    pub(crate) extensions: extension_options::CheckOptions,
    /// Faults to inject, within the variant's fault model.
    #[arg(long, value_enum, default_value_t = FaultsArg::Random)]
    pub(crate) faults: FaultsArg,
    #[command(flatten)]
    pub(crate) nemesis: NemesisArgs,
    /// Also vary settings, fault kinds and commands between runs. Checks every correct variant unless one is
    /// named. A violated assumption excuses only the properties that need it.
    #[arg(long, conflicts_with_all = ["faults", "fault_rate", "fault_budget", "no_heal"])]
    pub(crate) swarm: bool,
    /// Minimum virtual time of each run, e.g. 20s, 500ms. Faults start in the first three quarters, and the run
    /// continues until liveness can be decided (default: 20s). Fault levels scale it to each run's workload (default: 6s).
    #[arg(long, value_name = "TIME", value_parser = parse_duration)]
    pub(crate) until: Option<u64>,
    /// Report a failing run as it was found, without shrinking it.
    #[arg(long)]
    pub(crate) no_shrink: bool,
    /// Output JSON.
    #[arg(long)]
    pub(crate) json: bool,
}

impl CheckArgs {
    /// Returns the seeds to check when the playground's fault levels are not in use.
    pub(crate) fn seeds(&self) -> Range<u64> {
        self.seeds.clone().unwrap_or(0..1_000)
    }

    /// Returns the minimum duration of a run in microseconds, when the playground's fault levels are not in use.
    pub(crate) fn until_us(&self) -> u64 {
        self.until.unwrap_or(20_000_000)
    }
}

fn parse_base_url(text: &str) -> Result<String, &'static str> {
    let rest = text.strip_prefix("https://").or_else(|| text.strip_prefix("http://"));
    rest.filter(|rest| !rest.is_empty() && !rest.contains(['?', '#', ' ']))
        .map(|_| text.to_owned())
        .ok_or("expected a URL such as https://example.org/faultscope/, without a query or fragment")
}

#[derive(Debug, Args)]
pub(crate) struct ExploreArgs {
    #[command(flatten)]
    pub(crate) selection: RunSelection,
    /// Step to search from (default: the start of the variant's scenario, or the run spec's cursor or last action).
    #[arg(long, value_name = "STEP", value_parser = parse_u64)]
    pub(crate) at: Option<u64>,
    /// Maximum crashes per path, or 'any' (default: the variant's, or 0).
    #[arg(long, value_name = "N", value_parser = parse_budget)]
    pub(crate) crashes: Option<TransitionBudget>,
    /// Maximum number of nodes down at once (default: 1).
    #[arg(long, value_name = "N", value_parser = parse_u32)]
    pub(crate) max_down: Option<u32>,
    /// Maximum dropped messages per path, or 'any' (default: 0).
    #[arg(long, value_name = "N", value_parser = parse_budget)]
    pub(crate) drops: Option<TransitionBudget>,
    /// Maximum duplicated messages per path, or 'any' (default: 0).
    #[arg(long, value_name = "N", value_parser = parse_budget)]
    pub(crate) duplicates: Option<TransitionBudget>,
    /// Maximum node pauses per path, or 'any' (default: 0).
    #[arg(long, value_name = "N", value_parser = parse_budget)]
    pub(crate) pauses: Option<TransitionBudget>,
    /// Maximum timer firings per path, or 'any' (default: the variant's, or 2).
    #[arg(long, value_name = "N", value_parser = parse_budget)]
    pub(crate) timers: Option<TransitionBudget>,
    /// Maximum client commands per path, or 'any' (default: the variant's, or 1).
    #[arg(long, value_name = "N", value_parser = parse_budget)]
    pub(crate) commands: Option<TransitionBudget>,
    /// Maximum transitions per path.
    #[arg(long, value_name = "N", value_parser = parse_u32)]
    pub(crate) max_depth: Option<u32>,
    /// Maximum number of messages in flight.
    #[arg(long, value_name = "N", value_parser = parse_u32)]
    pub(crate) max_in_flight: Option<u32>,
    /// Maximum number of unique states (default: 10000000).
    #[arg(long, value_name = "N", value_parser = parse_u64)]
    pub(crate) max_states: Option<u64>,
    /// Memory limit in MB.
    #[arg(long, value_name = "MB", default_value_t = 1024, value_parser = parse_u64)]
    pub(crate) max_memory: u64,
    /// Durability model for disk writes (default: the variant's, or immediate).
    #[arg(long, value_enum)]
    pub(crate) disks: Option<DisksArg>,
    /// Check only this property, which shrinks the state space (may be repeated).
    #[arg(long, value_name = "ID")]
    pub(crate) property: Vec<String>,
    /// Disable symmetry reduction.
    #[arg(long)]
    pub(crate) no_symmetry: bool,
    /// Continue after the first violation.
    #[arg(long)]
    pub(crate) all: bool,
    /// Output JSON.
    #[arg(long)]
    pub(crate) json: bool,
}

/// A per-path limit on one kind of transition.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TransitionBudget {
    AtMost(u32),
    Unlimited,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum DisksArg {
    /// Writes are durable immediately.
    Immediate,
    /// Writes complete in a separate step; a crash may keep or lose pending ones.
    Pending,
}

#[derive(Debug, Args)]
pub(crate) struct WhyArgs {
    #[command(flatten)]
    pub(crate) selection: RunSelection,
    /// Property to explain (default: the failing property, if there is only one).
    pub(crate) property: Option<String>,
    /// Random seed for the run.
    #[arg(long)]
    pub(crate) seed: Option<u64>,
    /// Virtual time to stop at, e.g. 10s, 500ms, 20us (default: 10s, or 1s after the last action).
    #[arg(long, value_name = "TIME", value_parser = parse_duration)]
    pub(crate) until: Option<u64>,
    /// Output JSON.
    #[arg(long)]
    pub(crate) json: bool,
    /// Output language.
    #[arg(long, value_enum, default_value_t = LangArg::En)]
    pub(crate) lang: LangArg,
}

#[derive(Debug, Args)]
pub(crate) struct LessonArgs {
    /// Lesson files, documents (.md, .rst, .adoc, .html) with `faultscope` blocks, or LAB/ID for a built-in lesson.
    #[arg(required = true, value_name = "LESSON")]
    pub(crate) lessons: Vec<String>,
    /// Output format.
    #[arg(long, value_enum, default_value_t = LessonFormat::Text)]
    pub(crate) format: LessonFormat,
    /// Write the result to FILE instead of stdout.
    #[arg(long, value_name = "FILE")]
    pub(crate) output: Option<String>,
    /// Try each exercise with its solution and with plausible wrong moves, and each puzzle by search and at random.
    #[arg(long, conflicts_with = "format")]
    pub(crate) moves: bool,
    /// Output JSON: one line for each lesson, with the text and timing of its beats.
    #[arg(long, conflicts_with_all = ["format", "moves"])]
    pub(crate) json: bool,
    /// Step to show, from 1: its last frame as a still, or five frames a second as a film strip. An animation also
    /// takes a range, such as 2-4.
    #[arg(long, value_name = "N")]
    pub(crate) step: Option<String>,
    /// Take the `check` lines of a Markdown file's blocks from FILE.
    #[arg(long, value_name = "FILE")]
    pub(crate) checks: Option<String>,
    /// Use only this `faultscope` block of a Markdown file, from 1.
    #[arg(long, value_name = "N")]
    pub(crate) block: Option<usize>,
    /// Size of the diagram in pixels (default: 760x520, or 800x520 for a GIF).
    #[arg(long, value_name = "WIDTHxHEIGHT", value_parser = parse_size)]
    pub(crate) size: Option<(u32, u32)>,
    /// Address of your copy of the site, to which the export refers.
    #[arg(long, value_name = "URL", value_parser = parse_base_url)]
    pub(crate) base_url: Option<String>,
    /// Colour theme for images.
    #[arg(long, value_enum, default_value_t = ThemeArg::Light)]
    pub(crate) theme: ThemeArg,
    /// Output language.
    #[arg(long, value_enum, default_value_t = LangArg::En)]
    pub(crate) lang: LangArg,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum LessonFormat {
    /// Each step's beats, time, question and goal.
    Text,
    /// The first frame of a lesson or block as SVG, for an embed's `poster`.
    Svg,
    /// Animated SVG with the lesson's text as captions.
    Animation,
    /// The same animation as GIF, drawn with the installed fonts.
    Gif,
    /// SVG contact sheet of each beat's sentence with its middle and last frames, or of one step as it plays.
    FilmStrip,
    /// URL fragment that carries the lesson or block.
    Link,
}

#[derive(Debug, Args)]
pub(crate) struct NarratorArgs {
    /// The narrator file, such as labs/LAB/lessons/LAB.narrator.
    pub(crate) file: String,
    /// Check only this variant (may be repeated).
    #[arg(long, value_name = "ID")]
    pub(crate) variant: Vec<String>,
    /// Only narrate these moves, such as "press heal; wait; until time >= 2s; do crash.n1".
    #[arg(long, value_name = "MOVES")]
    pub(crate) moves: Option<String>,
    /// Only narrate games of ten random moves, one for each seed in FIRST..END (END is exclusive).
    #[arg(long, value_name = "RANGE", value_parser = parse_seed_range, conflicts_with = "moves")]
    pub(crate) random: Option<Range<u64>>,
    /// Only check the file, without printing sentences.
    #[arg(long, conflicts_with_all = ["moves", "random"])]
    pub(crate) quiet: bool,
    /// Output language.
    #[arg(long, value_enum, default_value_t = LangArg::En)]
    pub(crate) lang: LangArg,
}

#[derive(Debug, Args)]
pub(crate) struct QuizArgs {
    /// Lab whose skills to ask about.
    pub(crate) lab: String,
    /// Seeds, each giving one question per skill, as FIRST..END (END is exclusive).
    #[arg(long, value_name = "RANGE", default_value = "0..1", value_parser = parse_seed_range)]
    pub(crate) seeds: Range<u64>,
    /// Ask only about this skill (may be repeated). `faultscope labs LAB` lists them.
    #[arg(long, value_name = "ID")]
    pub(crate) skill: Vec<String>,
    /// Output format.
    #[arg(long, value_enum, default_value_t = QuizFormat::Text)]
    pub(crate) format: QuizFormat,
    /// Include the answers and their explanations in the text.
    #[arg(long)]
    pub(crate) answers: bool,
    /// Output JSON.
    #[arg(long)]
    pub(crate) json: bool,
    /// Output language.
    #[arg(long, value_enum, default_value_t = LangArg::En)]
    pub(crate) lang: LangArg,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum QuizFormat {
    /// Each question with its choices and a description of its picture.
    Text,
    /// Printable HTML file without answers.
    Worksheet,
    /// Printable HTML file with the worksheet's answers and explanations.
    Key,
    /// Moodle XML question bank with pictures and feedback.
    Moodle,
}

#[derive(Debug, Args)]
pub(crate) struct BenchArgs {
    /// Benchmarks to run (default: all).
    #[arg(value_name = "BENCHMARK", value_parser = ["speed", "large", "seek", "scaling"])]
    pub(crate) benchmarks: Vec<String>,
    /// Run length in steps (default: 1,000,000 for seek and 400,000 for scaling).
    #[arg(long, value_name = "N")]
    #[arg(value_parser = clap::value_parser!(u64).range(1..=50_000_000))]
    pub(crate) steps: Option<u64>,
    /// Restrict the scaling benchmark to one lab.
    #[arg(long, value_name = "LAB")]
    pub(crate) lab: Option<String>,
    /// Number of seeks to measure.
    #[arg(long, value_name = "N", default_value_t = 1_000)]
    #[arg(value_parser = clap::value_parser!(u64).range(1..=1_000_000))]
    pub(crate) positions: u64,
    /// Output JSON.
    #[arg(long)]
    pub(crate) json: bool,
}

impl BenchArgs {
    /// Returns whether the benchmark with this name is to be run.
    pub(crate) fn selects(&self, name: &str) -> bool {
        self.benchmarks.is_empty() || self.benchmarks.iter().any(|benchmark| benchmark == name)
    }
}

#[derive(Debug, Args)]
pub(crate) struct ExperimentArgs {
    /// Experiment to run. If omitted, list all experiments and their settings.
    pub(crate) name: Option<String>,
    /// Number of trials per series.
    #[arg(long, value_name = "N", value_parser = parse_u64)]
    pub(crate) trials: Option<u64>,
    /// Random seed for the trials.
    #[arg(long, default_value_t = 1, value_parser = parse_u64)]
    pub(crate) seed: u64,
    /// Override a setting (may be repeated).
    #[arg(long, value_name = "KEY=VALUE")]
    pub(crate) set: Vec<String>,
    /// Output format.
    #[arg(long, value_enum, default_value_t = ExperimentFormat::Table)]
    pub(crate) format: ExperimentFormat,
    /// Colour theme for the chart.
    #[arg(long, value_enum, default_value_t = ThemeArg::Light)]
    pub(crate) theme: ThemeArg,
    /// Output language.
    #[arg(long, value_enum, default_value_t = LangArg::En)]
    pub(crate) lang: LangArg,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum ExperimentFormat {
    /// Plain-text table.
    Table,
    /// JSON.
    Json,
    /// CSV with one row per statistic.
    Csv,
    /// SVG chart.
    Svg,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum FaultsArg {
    /// Seeded random faults from the variant's fault model.
    Random,
    /// Only the faults in the run spec and script.
    None,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum RunFormat {
    /// JSON Lines, one per step.
    Events,
    /// JSON Lines, one per node state change.
    States,
    /// JSON Lines of commands and their replies.
    History,
    /// ShiViz log for its default parser: an event line, then host and vector clock.
    Shiviz,
    /// Mermaid sequence diagram, limited to the length that Mermaid can render.
    Mermaid,
    /// SVG diagram at the run spec's cursor, or at the end of the run.
    Svg,
    /// The same diagram as PNG, drawn with the installed fonts.
    Png,
    /// SVG space-time diagram (400ms unless --from or --until is given).
    Spacetime,
    /// Animated SVG diagram (400ms unless --from or --until is given).
    Animation,
    /// The same animation as GIF, drawn with the installed fonts.
    Gif,
    /// Statistics and property verdicts.
    Summary,
    /// Run spec as a URL fragment.
    Link,
    /// Run spec as a file for `run FILE` or the web app.
    Run,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum ThemeArg {
    /// Dark on light.
    Light,
    /// Light on dark.
    Dark,
}

impl From<ThemeArg> for Theme {
    fn from(arg: ThemeArg) -> Self {
        match arg {
            ThemeArg::Light => Self::Light,
            ThemeArg::Dark => Self::Dark,
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum LangArg {
    /// English.
    En,
    /// Simplified Chinese.
    Zh,
}

impl From<LangArg> for Lang {
    fn from(arg: LangArg) -> Self {
        match arg {
            LangArg::En => Self::En,
            LangArg::Zh => Self::Zh,
        }
    }
}

/// Parses `--set` values into key-value pairs, rejecting duplicate keys.
pub(crate) fn parse_settings(set: &[String]) -> Result<Vec<(String, String)>, CliError> {
    let mut pairs: Vec<(String, String)> = Vec::new();
    for arg in set {
        // A second `=` suggests a second setting, unless it is part of a text such as `w1(x=11)`.
        let pair = arg.split_once('=').filter(|(_, value)| !value.contains('=') || value.contains('('));
        let (key, value) = pair.ok_or_else(|| {
            CliError::Input(format!("--set {arg}: expected KEY=VALUE; repeat --set for each setting"))
        })?;
        if pairs.iter().any(|(existing, _)| existing == key) {
            return Err(CliError::Input(format!(
                "--set {key} was given more than once; keep only one value"
            )));
        }
        pairs.push((key.trim().to_owned(), value.trim().to_owned()));
    }
    Ok(pairs)
}

/// Parses a duration into microseconds. A unit is required, because a bare number is rarely meant as
/// microseconds.
pub(crate) fn parse_duration(text: &str) -> Result<u64, String> {
    match (text.parse::<u64>(), parse_duration_us(text)) {
        (Ok(0), _) => Ok(0),
        (Ok(number), _) => {
            let unit = match number {
                ..1_000 => "s",
                1_000..100_000 => "ms",
                _ => "us",
            };
            Err(format!("missing time unit; did you mean {number}{unit}?"))
        }
        (_, Some(us)) => Ok(us),
        _ => Err("expected an integer with a unit, such as 10s, 500ms or 20us (at most ten days)".to_owned()),
    }
}

fn parse_u64(text: &str) -> Result<u64, String> {
    text.parse().map_err(|_| "expected a non-negative integer, such as 7".to_owned())
}

fn parse_u32(text: &str) -> Result<u32, String> {
    text.parse().map_err(|_| "expected a non-negative integer, such as 7".to_owned())
}

/// Parses faults per second into faults per 1,000 seconds.
fn parse_rate(text: &str) -> Result<u32, String> {
    let invalid = || "expected faults per second from 0.001 to 1000, such as 5 or 0.2".to_owned();
    let (whole, fraction) = text.split_once('.').unwrap_or((text, ""));
    let is_digits = |digits: &str, max_len: usize| {
        digits.len() <= max_len && digits.bytes().all(|digit| digit.is_ascii_digit())
    };
    if whole.is_empty() || !is_digits(whole, 4) || !is_digits(fraction, 3) {
        return Err(invalid());
    }
    let rate = format!("{whole}{fraction:0<3}").parse::<u32>().map_err(|_| invalid())?;
    if (1..=1_000_000).contains(&rate) { Ok(rate) } else { Err(invalid()) }
}

fn parse_budget(text: &str) -> Result<TransitionBudget, String> {
    match text {
        "any" => Ok(TransitionBudget::Unlimited),
        number => {
            number.parse().map(TransitionBudget::AtMost).map_err(|_| "expected a number or 'any'".to_owned())
        }
    }
}

fn parse_seed_range(text: &str) -> Result<Range<u64>, String> {
    let invalid = || "expected FIRST..END, such as 0..1000".to_owned();
    if let Ok(number) = text.parse::<u64>() {
        return Err(format!("expected FIRST..END; did you mean 0..{number}, or {number}..={number}?"));
    }
    let (first, end) = text.split_once("..").ok_or_else(invalid)?;
    let first = first.parse::<u64>().map_err(|_| invalid())?;
    let end = match end.strip_prefix('=') {
        Some(last) => last.parse::<u64>().ok().and_then(|last| last.checked_add(1)),
        None => end.parse().ok(),
    };
    let seeds = first..end.ok_or_else(invalid)?;
    if seeds.is_empty() {
        Err("the range is empty; END must be greater than FIRST".to_owned())
    } else {
        Ok(seeds)
    }
}

fn parse_node_time(text: &str) -> Result<(String, u64), String> {
    let (node, time) = text.split_once('=').ok_or("expected NODE=TIME, such as n1=30ms")?;
    Ok((node.to_owned(), parse_duration(time)?))
}

fn parse_size(text: &str) -> Result<(u32, u32), String> {
    let invalid = || "expected WIDTHxHEIGHT between 100 and 4000, such as 760x520".to_owned();
    let (width, height) = text.split_once('x').ok_or_else(invalid)?;
    let side = |text: &str| text.parse::<u32>().ok().filter(|side| (100..=4000).contains(side));
    Ok((side(width).ok_or_else(invalid)?, side(height).ok_or_else(invalid)?))
}
