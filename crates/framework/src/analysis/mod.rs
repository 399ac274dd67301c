//! Analysis of runs: verdicts, randomised checks, search, shrinking, explanations and experiments.

pub mod assumptions;
pub mod check;
pub mod counterexample_lessons;

pub mod ablation;
mod adversary;
pub mod efficiency;
pub mod exercise_trials;
pub mod experiment;
pub mod explain;
pub mod explore;
pub mod failure_report;
pub mod fault_level;
pub mod grade;
pub mod random_stream;
pub mod shrink;
pub mod statistics;
pub mod swarm;
mod targeted_faults;
pub mod verdict;
