//! Protocol-independent framework for running, analysing and rendering labs.
//!
//! The crate builds on [`faultscope_lab`]. It has three layers, each of which depends only on those listed before it:
//!
//! - [`run`]: interactive runs: sessions, branches, links, predicates and pacing;
//! - [`analysis`]: verdicts, randomised checks, state-space search, explanations and experiments;
//! - [`render`]: the diagram, the space-time diagram and the event log.
//!
//! The crate only computes values. It does not depend on the lab catalogue, read the wall clock, open files
//! or draw on a canvas.

pub mod analysis;
pub mod examples;
pub mod phrases;
pub mod render;
pub mod run;
mod strings;
