//! Model checking tests: known counterexamples, exhaustive searches, symmetry reduction and state counts
//! compared with Stateright.

mod actors;
mod caches;
mod counterexamples;
mod counts;
mod differential;
mod models;
mod scenarios;
mod symmetry;
