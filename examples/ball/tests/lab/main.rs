//! The conformance checks, and the lab's own tests.

mod skills;

faultscope_conformance::tests!(lab_ball::LAB);
