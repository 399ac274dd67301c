//! Tests of the broadcast lab.

mod cost;
mod diagram;
mod monitors;
mod skills;

faultscope_conformance::tests!(lab_broadcast::LAB);
