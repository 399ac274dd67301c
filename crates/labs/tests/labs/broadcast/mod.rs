//! Tests of the broadcast lab.

mod monitors;
