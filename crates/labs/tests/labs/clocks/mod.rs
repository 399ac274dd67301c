//! Tests of the clocks lab.

mod commit_wait;
mod ntp;
