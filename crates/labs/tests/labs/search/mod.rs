//! Model checking tests: known counterexamples, exhaustive searches, symmetry reduction and state counts
//! compared with Stateright.

mod actors;
mod counterexamples;
mod counts;
mod models;
mod symmetry;
