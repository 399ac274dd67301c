//! Tests of the clocks lab.

mod commit_wait;
mod diagram;
mod happens_before;
mod logical;
mod narrator;
mod ntp;
mod skills;
mod snowflake;

faultscope_conformance::tests!(lab_clocks::LAB);
