//! What the playground adds to the command: the option `--node`, and checks of a program at each fault level.

mod engine_advice;
pub(super) mod file;
pub(super) mod levels;

use faultscope_lab::Variant;
use faultscope_wasi::engines::Choice;
use indicatif::ProgressBar;

use crate::arguments::{CheckArgs, RunSelection};
use crate::hooks::RunHooks;
use crate::prelude::*;

pub(super) struct Playground;

impl RunHooks for Playground {
    fn check_environment(&self) -> Result<(), CliError> {
        // During a run, an invalid choice would look like a failure of the user's program.
        Choice::from_environment().map(drop).map_err(CliError::Input)
    }

    /// A program solves only one challenge.
    fn selects_variant(&self, selection: &RunSelection) -> bool {
        selection.extensions.playground.node.is_some()
    }

    fn apply_options(
        &self,
        selection: &RunSelection,
        original: &RunSpec,
        spec: &mut RunSpec,
    ) -> Result<(), CliError> {
        let node = &selection.extensions.playground.node;
        if let Some(file) = node {
            file::set_node(spec, file)?;
        }
        file::check_action_targets(original.clone(), spec, node.is_some())
    }

    fn check(
        &self,
        args: &CheckArgs,
        session: &Session,
        out: &mut dyn Write,
    ) -> Result<Option<CliOutcome>, CliError> {
        if args.extensions.playground.efficiency {
            return levels::measure(args, session, out).map(Some);
        }
        match levels::requested_levels(args, session)? {
            Some(requested) => levels::check(args, session, &requested, out).map(Some),
            None => Ok(None),
        }
    }

    fn on_check_progress(&self, variant: &dyn Variant, bar: &ProgressBar) {
        engine_advice::give_if_slow(variant, bar);
    }
}
