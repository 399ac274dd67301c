//! `faultscope tool commit-costs`: prints the measured cost of a commit beside the published formulas.

use std::io::Write;

use faultscope_lab::cli_tool::{Host, Tool, ToolArguments, ToolError};

use super::experiments::costs::{CostLine, costs};
use super::strings;

pub(super) const TOOL: Tool = Tool::new::<Arguments>("commit-costs", strings::COSTS);

#[derive(clap::Args)]
struct Arguments {
    /// Number of participants in the transaction.
    #[arg(long, value_name = "N", allow_negative_numbers = true)]
    participants: u64,
    /// Number of faults that Paxos Commit tolerates, with 2F + 1 acceptors.
    #[arg(long, value_name = "F", default_value_t = 1, allow_negative_numbers = true)]
    faults: u64,
    /// Output JSON.
    #[arg(long)]
    json: bool,
}

impl ToolArguments for Arguments {
    fn run(self, _: &mut dyn Host, out: &mut dyn Write) -> Result<(), ToolError> {
        let lines =
            costs(self.participants, self.faults).map_err(|error| ToolError::Input(error.to_string()))?;
        if self.json {
            return Ok(writeln!(out, "{}", serde_json::json!(lines))?);
        }
        for line in lines {
            let CostLine { protocol, accounting, measure, counted, formula, formula_text } = line;
            writeln!(out, "{protocol}\t{accounting}\t{measure}\t{counted}\t{formula_text} = {formula}")?;
        }
        Ok(())
    }
}
