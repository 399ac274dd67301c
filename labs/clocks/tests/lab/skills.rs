//! The rules of physical and logical clocks.

use faultscope_conformance::skills::{Shown, check_lab, label, numbers};
use faultscope_practice::Response;
use faultscope_practice::figure::Timeline;
use lab_clocks::{LAB, SKILLS};

#[test]
fn answers_follow_the_rules() {
    check_lab(
        &LAB,
        SKILLS,
        &[("lamport", lamport), ("concurrent", concurrent), ("ntp", ntp), ("hybrid", hybrid)],
    );
}

fn ntp(shown: &Shown<'_>) -> Response {
    let [t1, t2, t3, t4] = [0, 1, 2, 3].map(|row| numbers(label(&shown.table(0).rows[row][1][0]))[0]);
    Response::Number(if shown.prompt.contains("behind") {
        (t2 + t3 - t1 - t4) / 2
    } else {
        t2 + t4 - t1 - t3
    })
}

fn lamport(shown: &Shown<'_>) -> Response {
    let asked = shown.timeline().lanes.iter().enumerate().find_map(|(index, lane)| {
        lane.events.iter().find(|event| shown.prompt.contains(label(&event.2))).map(|event| (index, event.0))
    });
    Response::Number(longest_chain(shown.timeline(), asked.expect("the event should be drawn")))
}

/// Returns the number of events in the longest causal chain that ends at an event.
fn longest_chain(timeline: &Timeline, (lane, at): (usize, u64)) -> u64 {
    let local = timeline.lanes[lane].events.iter().rfind(|event| event.0 < at).map(|event| (lane, event.0));
    let sends = timeline.arrows.iter().filter(|arrow| arrow.to == (lane, at)).map(|arrow| arrow.from);
    1 + sends.chain(local).map(|cause| longest_chain(timeline, cause)).max().unwrap_or(0)
}

fn concurrent(shown: &Shown<'_>) -> Response {
    // The first number is part of the event's name.
    let given = &numbers(shown.prompt)[1..];
    let exceeds = |one: &[u64], other: &[u64]| one.iter().zip(other).any(|(one, other)| one > other);
    shown.select(|name| {
        shown.table(0).rows.iter().any(|row| {
            let vector = numbers(label(&row[1][0]));
            label(&row[0][0]) == name && exceeds(&vector, given) && exceeds(given, &vector)
        })
    })
}

fn hybrid(shown: &Shown<'_>) -> Response {
    let [wall, own, sent] = [0, 1, 2].map(|row| numbers(label(&shown.table(0).rows[row][1][0])));
    let limit_ms = numbers(shown.assumptions).pop().expect("the limit should be stated");
    if sent[0] > wall[0] + limit_ms {
        return shown.select(|choice| choice.contains("refuses"));
    }
    let time_ms = wall[0].max(own[0]).max(sent[0]);
    let counter = match (time_ms == own[0], time_ms == sent[0]) {
        (true, true) => own[1].max(sent[1]) + 1,
        (true, false) => own[1] + 1,
        (false, true) => sent[1] + 1,
        (false, false) => 0,
    };
    shown.select(|choice| numbers(choice) == [time_ms, counter])
}
