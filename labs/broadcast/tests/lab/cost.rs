//! Tests that extreme settings cause no needless work, counted in steps and timers.

use faultscope_conformance::testing::observe;
use faultscope_core::NodeId;
use faultscope_protocol::broadcast::Process;
use lab_broadcast::LAB;

/// Returns the number of steps in the first two seconds of uniform broadcast.
fn steps(settings: &str) -> u64 {
    observe(&LAB, &format!("broadcast:uniform;r1;s1;{settings}"), 2_000_000, |_, _| {}).len()
}

#[test]
fn retransmissions_back_off_behind_a_slow_disk_or_link() {
    for delay in ["disk_us", "latency_us"] {
        let steps = steps(&format!("automatic=off;retry_us=1000;{delay}=300000-300000;@1000do.n1.broadcast"));
        assert!(steps < 250, "{delay}: {steps} steps");
    }
}

#[test]
fn a_full_window_is_not_polled() {
    let steps = steps("interval_us=1000-1000;disk_us=10000000-10000000");
    assert!(steps < 250, "{steps} steps");
}

#[test]
fn retry_timers_end_with_their_messages() {
    // Bob's relays never reach Carol, so he discards them only when Alice's window advances.
    let spec = "broadcast:reliable;r1;s1;interval_us=10000-10000;@1000oneway.n2.n3";
    let run = observe(&LAB, spec, 900_000, |_, _| {});
    let bob = run.head().world.node(NodeId::server(2)).expect("Bob should exist");
    let process = bob.machine::<Process>().expect("Bob should be running");
    assert_eq!(bob.timers().len(), process.unacknowledged.len() + 1);
}
