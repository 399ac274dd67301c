//! Analysis of runs: verdicts, randomised checks, search, shrinking, explanations and experiments.

pub mod ablation;
pub mod assumptions;
pub mod check;
pub mod counterexample;
pub mod csv;
pub mod experiment;
pub mod explain;
pub mod explore;
pub mod shrink;
pub mod statistics;
pub mod swarm;
mod targeted_faults;
pub mod verdict;

/// The step limit of a trial, so that a variant that sends endlessly cannot stall a check.
pub const MAX_TRIAL_STEPS: u64 = 5_000_000;
