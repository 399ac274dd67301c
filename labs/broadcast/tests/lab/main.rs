//! Tests of the broadcast lab.

mod cost;
mod diagram;
mod monitors;
