//! Oracles for the skills of disaster recovery.

use faultscope_conformance::skills::{Shown, check_lab, label, numbers};
use faultscope_practice::Response;
use lab_failover::{LAB, SKILLS};

/// Returns the time of the earliest event with this label, in seconds.
fn time_s(shown: &Shown<'_>, event: &str) -> u64 {
    let events = shown.timeline().lanes.iter().flat_map(|lane| &lane.events);
    events
        .filter(|(.., item)| label(item) == event)
        .map(|(at_s, ..)| *at_s)
        .min()
        .expect("the event should be shown")
}

/// The recovery point lies one replication lag before the first failure.
fn data_loss(shown: &Shown<'_>) -> Response {
    let lag_s = numbers(shown.prompt)[1];
    shown.select(|write| time_s(shown, write) + lag_s > time_s(shown, "fails"))
}

/// Service resumes once the standby has started and the client has looked up the changed record.
fn recovery_time(shown: &Shown<'_>) -> Response {
    let [detect_s, decide_s, start_s, ttl_s] =
        [0, 1, 2, 3].map(|column| numbers(label(&shown.table(0).rows[0][column][0]))[0]);
    let changed_s = time_s(shown, "fails") + detect_s + decide_s;
    let lookup_s = time_s(shown, "DNS lookup");
    let redirected_s = lookup_s + (changed_s - lookup_s).next_multiple_of(ttl_s);
    Response::Number(redirected_s.max(changed_s + start_s) - time_s(shown, "fails"))
}

#[test]
fn answers_follow_the_textbook() {
    check_lab(&LAB, SKILLS, &[("recovery-time", recovery_time), ("data-loss", data_loss)]);
}
