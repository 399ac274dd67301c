//! The command's list of extensions. Their modules are private, so the rest of the command cannot name them.

#[cfg(feature = "assignments")]
#[path = "../../../extensions/assignments/cli/mod.rs"]
mod assignments;
#[cfg(feature = "histories")]
#[path = "../../../extensions/histories/cli/mod.rs"]
mod histories;
#[cfg(feature = "playground")]
#[path = "../../../extensions/playground/cli/mod.rs"]
mod playground;

use clap::Subcommand;

use crate::hooks::{ExtensionCommand, RunHooks};

/// The extensions that change the core's subcommands.
pub(crate) static RUN_HOOKS: &[&dyn RunHooks] = &[
    #[cfg(feature = "playground")]
    &playground::Playground,
];

// The subcommands that extensions add. A doc comment on this type would appear in the help.
#[derive(Debug, Subcommand)]
pub(crate) enum Command {
    /// Judge a stored Maelstrom run, or check a Jepsen history or a run for linearizability.
    #[cfg(feature = "histories")]
    #[command(after_help = "Exit codes: 0 valid or linearizable, 1 violated, 2 invalid input, 3 undecided.")]
    History(histories::HistoryArgs),
    /// Grade an assignment's hand-ins, or submitted runs or programs.
    #[cfg(feature = "assignments")]
    Grade(assignments::GradeArgs),
}

impl Command {
    pub(crate) fn arguments(&self) -> &dyn ExtensionCommand {
        match *self {
            #[cfg(feature = "histories")]
            Self::History(ref args) => args,
            #[cfg(feature = "assignments")]
            Self::Grade(ref args) => args,
        }
    }
}
