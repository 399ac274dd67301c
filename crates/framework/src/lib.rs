//! Protocol-independent framework for running, analysing and rendering labs.
//!
//! The crate has four layers, each of which depends only on those listed before it:
//!
//! - [`lab`]: the interface that a lab implements: variants, settings, appearance, properties and strings;
//! - [`run`]: interactive runs: sessions, branches, links, predicates and lessons;
//! - [`analysis`]: verdicts, randomised checks, state-space search, explanations and experiments;
//! - [`render`]: the diagram, the space-time diagram, the event log and exports.
//!
//! The crate only computes values. It does not depend on the lab catalogue, read the wall clock, open files
//! or draw on a canvas.

// Generated translation code names this crate by the same path here as in its dependents.
extern crate self as faultscope_framework;

pub mod analysis;
pub mod examples;
pub mod lab;
pub mod render;
pub mod run;
mod strings;
