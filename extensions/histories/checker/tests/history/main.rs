//! Tests the readers on each format, and the checker against an exhaustive search.
#![allow(clippy::unwrap_used, reason = "a panic is a test failure")]

mod checking;
mod generate;
mod kafka;
mod models;
mod reading;
mod stored;
mod transactions;
