//! Adds up a program's runs at one fault level.

use faultscope_lab::operation_cost::OperationCost;
use faultscope_practice::{Text, text};

use crate::{LevelRun, strings};

/// The totals of a program's runs at one fault level.
#[derive(Default)]
pub struct LevelTotals {
    /// The number of runs.
    pub runs: u64,
    /// The number of runs without a violation in which a property was not decided.
    pub undecided_runs: u64,
    /// The messages and latencies of all runs.
    pub cost: OperationCost,
}

impl LevelTotals {
    /// Counts a run.
    pub fn add(&mut self, run: &LevelRun) {
        self.runs += 1;
        self.undecided_runs += u64::from(run.is_undecided && run.violation.is_none());
        self.cost.merge(&run.cost);
    }

    /// Returns the reason why the runs prove nothing even without a violation, if there is one.
    pub fn inconclusive_reason(&self) -> Option<Text> {
        match self.undecided_runs {
            0 => (self.cost.successes == 0).then(|| text!(strings::PROGRAM_UNTESTED)),
            count => Some(text!(strings::PROGRAM_UNDECIDED, count)),
        }
    }
}
