//! Tests of the lab page's behaviour, which drive its controller on a virtual clock, without a browser.
#![allow(clippy::unwrap_used, reason = "a panic is a test failure")]

mod binaries;
mod branches;
mod driver;
mod effects;
mod exercise_feedback;
mod exercises;
mod failure_steps;
mod hotspots;
mod lesson_end;
mod lessons;
mod motion;
mod opening;
mod pacing;
#[path = "../../../labs/tests/conformance/pacing_recording.rs"]
mod pacing_recording;
mod practice;
mod undo;
mod user_lessons;
