//! Tests that the check of opening scenarios rejects unfit ones.

use faultscope_conformance::opening::find_problem;

use crate::lab_of;

#[test]
fn unfit_openings_are_rejected() {
    for (spec, problem) in [
        ("raft:forget-vote", "the variant is flawed"),
        ("raft:basic;@5000000crash.n1", "it has scheduled actions or a cursor"),
        ("commit:2pc;r1;s5;clients=1;transfers=1", "it opens without traffic"),
        ("raft:basic;r1;s1;clients=1;commands=15;think_us=150000-250000", "its traffic ends"),
    ] {
        assert_eq!(find_problem(lab_of(spec), spec).as_deref(), Some(problem), "{spec}");
    }
}
