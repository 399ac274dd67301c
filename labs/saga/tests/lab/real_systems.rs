//! Runs whose outcome is known from a real system or a public bug report.

use faultscope_conformance::prelude::*;
use faultscope_conformance::testing::{run_for, state_of, violates};
use faultscope_sim::Payload;
use lab_saga::LAB;

/// Measured with Temporal 1.31.0: when a charge that takes 5 s timed out, the refund ran first and the charge then
/// completed.
#[test]
fn compensation_overtakes_a_timed_out_step() {
    for (without, late_note, balance) in [("without=late-step;", "executed", 600), ("", "late step", 900)] {
        let spec = format!(
            "saga:orchestrated;r1;s1;clients=1;orders=0;retry_us=2000000;step_timeout_us=1000000;\
             latency_us=10000-10000;disk_us=1000-1000;{without}@20000do.c1.book;@33000hold.n1-n2.1;\
             @5033000release.n1-n2.1"
        );
        let session = run_for(&LAB, &spec, 10);
        let mut notes = Vec::new();
        session.run().replay(1, session.step(), |_, step| notes.extend(step.notes.iter().map(Payload::name)));
        assert_eq!(notes, ["began", "step timed out", "empty compensation", "ended", late_note], "{spec}");
        assert_eq!(state_of(&session, NodeId::server(2))["balance"], balance, "{spec}");
        assert_eq!(violates(&session, "money-conserved"), balance != 900, "{spec}");
    }
}

/// See apache/incubator-seata-go#685.
#[test]
fn cancel_without_try_needs_its_rule() {
    for (without, is_stuck) in [("without=empty-cancel;", true), ("", false)] {
        let spec = format!(
            "saga:tcc;r1;s1;clients=1;orders=0;latency_us=10000-10000;disk_us=1000-1000;{without}\
             @20000do.c1.book;@35000drop.n1-n2.1"
        );
        assert_eq!(violates(&run_for(&LAB, &spec, 30), "order-ends"), is_stuck, "{spec}");
    }
}
