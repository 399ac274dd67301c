//! The options that the playground adds to the core's subcommands.

use clap::Args;
use faultscope_program_check::FaultLevel;

#[derive(Clone, Debug, Args)]
pub(crate) struct ProgramOptions {
    /// Program for the playground's servers: JavaScript, or a Maelstrom program for Node.js or WASI (.wasm).
    #[arg(long, value_name = "FILE")]
    pub(crate) node: Option<String>,
}

#[derive(Debug, Args)]
pub(crate) struct LevelOptions {
    /// Fault level of the playground: none, loss, partitions or crashes (may be repeated; default: all).
    #[arg(long, value_parser = parse_level)]
    #[arg(conflicts_with_all = ["swarm", "faults", "fault_rate", "fault_budget", "no_heal"])]
    pub(crate) level: Vec<FaultLevel>,
    /// Measure a broadcast program against the goals of Gossip Glomers 3d and 3e, under their conditions.
    #[arg(long, conflicts_with_all = ["level", "no_shrink", "seeds", "until", "swarm", "faults", "fault_rate", "fault_budget", "no_heal"])]
    pub(crate) efficiency: bool,
}

pub(crate) fn parse_level(text: &str) -> Result<FaultLevel, String> {
    let expected = || format!("expected {}", FaultLevel::ALL.map(FaultLevel::id).join(", "));
    FaultLevel::ALL.into_iter().find(|level| level.id() == text).ok_or_else(expected)
}
