//! The rules of rollback propagation and of Chandy–Lamport snapshots.

use faultscope_conformance::skills::{Shown, check_lab, label, numbers};
use faultscope_practice::Response;
use lab_recovery::{LAB, SKILLS};

#[test]
fn answers_follow_the_rules() {
    check_lab(&LAB, SKILLS, &[("recovery-line", recovery_line), ("channel-state", channel_state)]);
}

fn recovery_line(shown: &Shown<'_>) -> Response {
    let (lanes, arrows) = (&shown.timeline().lanes, &shown.timeline().arrows);
    let checkpoint_before = |(lane, time): (usize, u64)| {
        lanes[lane]
            .events
            .iter()
            .map(|event| event.0)
            .filter(|&at| at < time)
            .max()
            .expect("C1 should come first")
    };
    let mut cut = Vec::from_iter(lanes.iter().enumerate().map(|(index, lane)| {
        let crash = lane.events.iter().find(|event| label(&event.2) == "crash");
        crash.map_or(u64::MAX, |crash| checkpoint_before((index, crash.0)))
    }));
    while let Some(orphan) =
        arrows.iter().find(|arrow| arrow.from.1 > cut[arrow.from.0] && arrow.to.1 < cut[arrow.to.0])
    {
        cut[orphan.to.0] = checkpoint_before(orphan.to);
    }
    Response::Choices(
        lanes
            .iter()
            .zip(cut)
            .filter_map(|(lane, at)| lane.events.iter().find(|event| event.0 == at)?.2.choice)
            .collect(),
    )
}

fn channel_state(shown: &Shown<'_>) -> Response {
    let (mut closed, mut recorded) = (Vec::new(), Vec::new());
    for row in &shown.table(0).rows {
        let channel = row.len() - 1;
        match label(&row[channel][0]) {
            "marker" => closed.push(channel),
            amount if !closed.is_empty() && !closed.contains(&channel) => recorded.push(numbers(amount)),
            _ => {}
        }
    }
    assert_eq!(closed.len(), 3, "every channel should have one marker");
    shown.select(|transfer| recorded.contains(&numbers(transfer)))
}
