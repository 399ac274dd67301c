//! Tests of the CRDT lab.

mod lessons;
mod libraries;
mod monitors;
mod real_systems;
mod sessions;
mod skills;
mod view;

faultscope_conformance::tests!(lab_crdt::LAB);
