//! Tests of the Byzantine faults lab.

mod flp;
mod generals;
mod generals_oracle;
mod generals_view;
mod narrator;
mod pbft;
mod pbft_oracle;
mod pbft_view;
mod real_systems;
mod skills;
mod two_generals;

faultscope_conformance::tests!(lab_byzantine::LAB);
