//! Tests of the isolation lab.

mod checker;
mod monitors;
mod oracle;
mod percolator;
mod real_systems;
mod schedules;
mod skills;
mod view;

faultscope_conformance::tests!(lab_isolation::LAB);
