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

#[test]
fn wiping_a_running_node_keeps_its_drawn_data() {
    use faultscope_conformance::testing::{session_at, texts_at};

    let texts = |spec| texts_at(&session_at(&lab_isolation::LAB, spec, 1_500_001), (760.0, 520.0));
    assert_eq!(texts("isolation:percolator;r1;s1;@1500000wipe.n2"), texts("isolation:percolator;r1;s1"));
}
