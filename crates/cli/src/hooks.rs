//! The ways in which an extension adds to the command. [`crate::extensions`] lists those that are built.

use faultscope_lab::Variant;
use indicatif::ProgressBar;

use crate::arguments::{CheckArgs, RunSelection};
use crate::prelude::*;

/// Option names, whether they take effect in this invocation, and the explanation if they do not.
pub(crate) type Rule = (&'static [&'static str], bool, String);

/// The parsed arguments of a subcommand that an extension adds.
pub(crate) trait ExtensionCommand {
    /// Runs the subcommand, and writes its results to `out`.
    fn execute(&self, out: &mut dyn Write) -> Result<CliOutcome, CliError>;

    /// Returns the conditions under which its options have an effect.
    fn option_rules(&self) -> Vec<Rule>;
}

/// What an extension changes in the core's subcommands.
pub(crate) trait RunHooks: Sync {
    /// Checks the environment variables that it reads, before any subcommand starts.
    fn check_environment(&self) -> Result<(), CliError>;

    /// Returns whether its options suit only one variant, so that `check --swarm` must not try them all.
    fn selects_variant(&self, selection: &RunSelection) -> bool;

    /// Applies its options to `spec`, which is the `original` run after the core's options.
    fn apply_options(
        &self,
        selection: &RunSelection,
        original: &RunSpec,
        spec: &mut RunSpec,
    ) -> Result<(), CliError>;

    /// Runs `check` in its own way, or returns `None` to leave it to the core.
    fn check(
        &self,
        args: &CheckArgs,
        session: &Session,
        out: &mut dyn Write,
    ) -> Result<Option<CliOutcome>, CliError>;

    /// Sees the progress of the core's `check` after each run.
    fn on_check_progress(&self, variant: &dyn Variant, bar: &ProgressBar);
}
