//! The options that extensions add to the core's subcommands.
//!
//! They are listed apart from [`crate::extensions`], because the core's arguments contain them, while the rest of an
//! extension reads those arguments.

#[cfg(feature = "playground")]
#[path = "../../../extensions/playground/cli/options.rs"]
pub(crate) mod playground;

use clap::Args;

// The options of every subcommand that selects a run. A doc comment on this type or the next would appear in the help.
#[derive(Clone, Debug, Args)]
pub(crate) struct RunOptions {
    #[cfg(feature = "playground")]
    #[command(flatten)]
    pub(crate) playground: playground::ProgramOptions,
}

// The options of `check`.
#[derive(Debug, Args)]
pub(crate) struct CheckOptions {
    #[cfg(feature = "playground")]
    #[command(flatten)]
    pub(crate) playground: playground::LevelOptions,
}
