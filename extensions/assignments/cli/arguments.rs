//! The arguments of `faultscope grade`.

use clap::{Args, ValueEnum};
use faultscope_program_check::FaultLevel;

use crate::arguments::LangArg;
use crate::extension_options::playground::parse_level;
use crate::hooks::Rule;

#[derive(Debug, Args)]
pub(crate) struct GradeArgs {
    /// Directory of submissions, each a hand-in, a run spec, a URL or a program (.js or .wasm). If omitted, print the starting links.
    pub(crate) directory: Option<String>,
    /// Lesson whose goal to reach (LAB/ID or a file), naive variant to break, or playground challenge to solve
    /// (LAB:VARIANT).
    #[arg(long, value_name = "GOAL")]
    pub(crate) goal: Option<String>,
    /// Link of the assignment whose hand-ins to grade, or a file containing it.
    #[arg(long, value_name = "LINK", conflicts_with_all = ["goal", "level", "seeds"])]
    pub(crate) assignment: Option<String>,
    /// Output format.
    #[arg(long, value_enum, default_value_t = GradeFormat::Text)]
    pub(crate) format: GradeFormat,
    /// Student who submitted to Gradescope. The hand-in, or a line of --seeds, must have this name. Repeat it for
    /// each member of a group.
    #[arg(long, value_name = "NAME")]
    pub(crate) student: Vec<String>,
    /// Hardest fault level that a program must pass: none, loss, partitions or crashes (default: crashes, or for a
    /// compiled program the last that its challenge demands).
    #[arg(long, value_parser = parse_level)]
    pub(crate) level: Option<FaultLevel>,
    /// Give each student in FILE their own seed. Each line has a name and optionally a seed, typed or as CSV.
    #[arg(long, value_name = "FILE")]
    pub(crate) seeds: Option<String>,
    /// Output JSON Lines.
    #[arg(long)]
    pub(crate) json: bool,
    /// Output language.
    #[arg(long, value_enum, default_value_t = LangArg::En)]
    pub(crate) lang: LangArg,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum GradeFormat {
    /// One line per submission.
    Text,
    /// An assignment's table of grades.
    Csv,
    /// Treat the directory as one student's submission, and write results.json in the current directory.
    Gradescope,
}

/// Returns the conditions under which the options have an effect.
pub(super) fn option_rules(args: &GradeArgs) -> Vec<Rule> {
    let (is_gradescope, has_assignment) = (args.format == GradeFormat::Gradescope, args.assignment.is_some());
    vec![
        (&["format"], args.directory.is_some(), "without a directory of submissions".to_owned()),
        (
            &["format"],
            args.format != GradeFormat::Csv || has_assignment,
            "here: csv needs --assignment".to_owned(),
        ),
        (&["json"], args.format == GradeFormat::Text, "without --format text".to_owned()),
        (&["student"], is_gradescope, "without --format gradescope".to_owned()),
        (&["student"], has_assignment || args.seeds.is_some(), "without --assignment or --seeds".to_owned()),
        (
            &["seeds"],
            !is_gradescope || !args.student.is_empty(),
            "with --format gradescope unless --student is given".to_owned(),
        ),
    ]
}
