//! The list of subcommands.

use clap::{Parser, Subcommand};

use crate::arguments::{
    BenchArgs, CheckArgs, ExperimentArgs, ExploreArgs, LabsArgs, LessonArgs, NarratorArgs, QuizArgs,
    RulesArgs, RunArgs, SearchArgs, SetupArgs, StillsArgs, WhyArgs,
};
use crate::extensions;

const EXAMPLES: &str = "Examples:
  faultscope labs raft                            List a lab's variants and settings
  faultscope run raft --set servers=3 --until 2s  Simulate one run
  faultscope explore raft:forget-vote             Find a shortest counterexample";

/// Simulate, test and model-check fault-tolerant distributed protocols.
#[derive(Debug, Parser)]
#[command(name = "faultscope", version, disable_help_subcommand = true, after_help = EXAMPLES)]
pub(crate) struct CommandLine {
    #[command(subcommand)]
    pub(crate) command: Command,
}

/// The available subcommands.
#[derive(Debug, Subcommand)]
pub(crate) enum Command {
    /// List the labs, or one lab's variants, lessons, puzzles, skills and settings.
    Labs(LabsArgs),
    /// Find labs, lessons and glossary terms.
    Search(SearchArgs),
    /// Simulate one run and print a summary, trace or diagram.
    Run(Box<RunArgs>),
    /// Check all properties over many runs with random faults.
    Check(CheckArgs),
    /// Model-check within bounds and find a shortest counterexample.
    #[command(after_help = "Exit codes: 0 passed, 1 violated, 2 invalid input, 3 inconclusive.")]
    Explore(ExploreArgs),
    /// Explain a property violation, verifying each cause by replay.
    Why(WhyArgs),
    /// Show what fails when each protocol rule is disabled.
    Rules(RulesArgs),
    /// Print and check lessons, puzzles and the blocks in documents.
    Lesson(LessonArgs),
    /// Draw the picture that each block in a folder shows while it loads.
    Stills(StillsArgs),
    /// Check a lab's narrator file and its challenges, and print its sentences.
    #[command(hide = true)]
    Narrator(NarratorArgs),
    /// Answer your own case, such as a Chord ring or Raft logs.
    Setup(SetupArgs),
    /// Generate practice questions as text, a worksheet or Moodle XML.
    Quiz(QuizArgs),
    #[command(flatten)]
    Extension(extensions::Command),
    /// Benchmark throughput, seek latency and the cost of long runs.
    #[command(hide = true)]
    Bench(BenchArgs),
    /// Compare many runs with a published figure, a formula or a measured product.
    Experiment(ExperimentArgs),
    /// Run one of the labs' tools on your own input.
    #[command(subcommand, subcommand_value_name = "TOOL", arg_required_else_help = false)]
    Tool(ToolCall),
}

/// A tool's name and arguments, which the tool parses itself.
#[derive(Debug, Subcommand)]
pub(crate) enum ToolCall {
    #[command(external_subcommand)]
    Words(Vec<String>),
}
