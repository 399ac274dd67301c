//! Oracles for the skills of failure detection.

use faultscope_conformance::skills::{Shown, check_lab, label, numbers};
use faultscope_practice::Response;
use lab_detector::{LAB, SKILLS};

/// A peer is suspected when the time since its last heartbeat exceeds the timeout.
fn heartbeat_timeout(shown: &Shown<'_>) -> Response {
    let [_, seconds, tenths, end_s] = numbers(shown.prompt)[..] else { panic!("unexpected prompt") };
    shown.select(|peer| {
        let events = shown
            .timeline()
            .lanes
            .iter()
            .filter(|lane| label(&lane.name) == peer)
            .flat_map(|lane| &lane.events);
        let arrivals = events.filter(|(.., item)| label(item) == "HB").map(|(at_s, ..)| *at_s);
        let times = Vec::from_iter([0].into_iter().chain(arrivals).chain([end_s]));
        times.windows(2).any(|pair| 10 * (pair[1] - pair[0]) > 10 * seconds + tenths)
    })
}

/// A probe succeeds if at most two links, between live members, lead to its target.
fn indirect_probe(shown: &Shown<'_>) -> Response {
    let answers = |to: &str, from: &str| {
        let mut live = shown.table(0).rows.iter().filter(|row| !row[0][0].is_down);
        live.any(|row| label(&row[0][0]) == to && row[1].iter().any(|item| label(item) == from))
    };
    shown.select(|target| {
        !answers(target, "n1")
            && !shown.choices.iter().any(|helper| answers(helper, "n1") && answers(target, helper))
    })
}

#[test]
fn answers_follow_the_textbook() {
    check_lab(&LAB, SKILLS, &[("heartbeat-timeout", heartbeat_timeout), ("indirect-probe", indirect_probe)]);
}
