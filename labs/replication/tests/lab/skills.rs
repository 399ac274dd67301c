//! Oracles for the skills of primary–backup replication.

use faultscope_conformance::skills::{Shown, check_lab, label, numbers};
use faultscope_practice::Response;
use faultscope_practice::figure::Item;
use lab_replication::{LAB, SKILLS};

fn confirmations_needed(shown: &Shown<'_>, standbys: usize) -> usize {
    match shown.caption(0) {
        policy if policy.contains("asynchronous") => 0,
        policy if policy.contains("every standby") => standbys,
        policy => numbers(policy)[0] as usize,
    }
}

/// A primary that needs k confirmations waits for the k-th fastest live standby.
fn commit_latency(shown: &Shown<'_>) -> Response {
    let rows = &shown.table(0).rows;
    let ms = |cell: &[Item]| numbers(label(&cell[0]))[0];
    let mut times =
        Vec::from_iter(rows.iter().filter(|row| !row[0][0].is_down).map(|row| 2 * ms(&row[1]) + ms(&row[2])));
    times.sort_unstable();
    Response::Number(times[confirmations_needed(shown, rows.len()) - 1])
}

/// An acknowledged write is on enough standbys, and is lost if all of them fail.
fn lost_writes(shown: &Shown<'_>) -> Response {
    let standbys = &shown.table(0).rows[1..];
    shown.select(|write| {
        let holders =
            Vec::from_iter(standbys.iter().filter(|row| row.iter().any(|cell| label(&cell[0]) == write)));
        holders.len() >= confirmations_needed(shown, standbys.len())
            && holders.iter().all(|row| row[0][0].is_down)
    })
}

#[test]
fn answers_follow_the_textbook() {
    check_lab(&LAB, SKILLS, &[("lost-writes", lost_writes), ("commit-latency", commit_latency)]);
}
