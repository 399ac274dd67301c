//! Navigation between steps, along a lane or a message.

use faultscope_core::NodeId;
use faultscope_sim::{IndexEntry, StepKind};

use super::model::{MessageOutcome, SpacetimeChart};
use crate::run::session::Session;

/// The maximum number of steps scanned for a neighbour.
const MAX_SCAN_STEPS: usize = 200_000;

/// Returns whether a step belongs to one of `nodes`. A loss does not belong to the receiver.
fn is_on_lane(entry: &IndexEntry, nodes: &[NodeId]) -> bool {
    entry.kind != StepKind::Lost && entry.node().is_some_and(|node| nodes.contains(&node))
}

/// Returns the next or previous step on a lane.
pub fn adjacent_step(session: &Session, nodes: &[NodeId], step: u64, forward: bool) -> Option<u64> {
    let index = session.run().index();
    let offset = (step as usize).min(index.len());
    if forward {
        let next =
            index.skip(offset).iter().take(MAX_SCAN_STEPS).position(|entry| is_on_lane(entry, nodes))?;
        return Some((offset + next) as u64 + 1);
    }
    let before = index.range(0..offset.saturating_sub(1));
    let back = before.iter().rev().take(MAX_SCAN_STEPS).position(|entry| is_on_lane(entry, nodes))?;
    Some((before.len() - back) as u64)
}

/// Returns the lane's step nearest to `at_us` within `from_us..=until_us`.
pub fn nearest_step(
    session: &Session,
    nodes: &[NodeId],
    at_us: u64,
    (from_us, until_us): (u64, u64),
) -> Option<u64> {
    let index = session.run().index();
    let first = index.partition_point(|entry| entry.at_us < from_us);
    let last = index.partition_point(|entry| entry.at_us <= until_us).max(first);
    let candidates =
        index.range(first..last).iter().enumerate().filter(|(_, entry)| is_on_lane(entry, nodes));
    candidates
        .min_by_key(|(_, entry)| entry.at_us.abs_diff(at_us))
        .map(|(offset, _)| (first + offset) as u64 + 1)
}

/// Returns the step that sent the message received at `step`, if it is in the chart.
pub fn sending_step(chart: &SpacetimeChart, step: u64) -> Option<u64> {
    let is_match = |outcome: MessageOutcome| matches!(outcome, MessageOutcome::Received { step: received, .. } if received == step);
    chart.arrows.iter().find(|arrow| is_match(arrow.outcome)).and_then(|arrow| arrow.sent_step)
}

/// Returns the first step that received a message sent at `step`.
pub fn receiving_step(chart: &SpacetimeChart, step: u64) -> Option<u64> {
    let sent = chart.arrows.iter().filter(|arrow| arrow.sent_step == Some(step));
    let received = sent.filter_map(|arrow| match arrow.outcome {
        MessageOutcome::Received { step, .. } => Some(step),
        _ => None,
    });
    received.min()
}

#[cfg(test)]
mod tests {
    use faultscope_lab::i18n::Lang;

    use super::super::{TimeWindow, chart};
    use super::*;
    use crate::examples::open;

    fn session() -> Session {
        let mut session = open("ball:again;r1;s7;hold_us=20000").unwrap();
        session.play_ahead(2_000_000, 100_000);
        session
    }

    #[test]
    fn lane_navigation_visits_each_step_once() {
        let session = session();
        let lane = [NodeId::server(2)];
        let index = session.run().index();
        let expected: Vec<u64> = (1..)
            .zip(index.iter())
            .filter(|(_, entry)| is_on_lane(entry, &lane))
            .map(|(step, _)| step)
            .collect();
        let mut visited = Vec::new();
        let mut at = 0;
        while let Some(next) = adjacent_step(&session, &lane, at, true) {
            visited.push(next);
            at = next;
        }
        assert_eq!(visited, expected);
        let mut back = vec![at];
        while let Some(before) = adjacent_step(&session, &lane, at, false) {
            back.push(before);
            at = before;
        }
        back.reverse();
        assert_eq!(back, expected);
        assert_eq!(adjacent_step(&session, &lane, expected[0], false), None);
    }

    #[test]
    fn finds_nearest_step_within_range() {
        let session = session();
        let lane = [NodeId::server(1)];
        let at_us = 1_000_000;
        let step = nearest_step(&session, &lane, at_us, (0, 2_000_000)).unwrap();
        let near = session.run().index()[step as usize - 1].at_us.abs_diff(at_us);
        let all = session.run().index().iter().filter(|entry| is_on_lane(entry, &lane));
        assert_eq!(all.map(|entry| entry.at_us.abs_diff(at_us)).min(), Some(near));
        assert_eq!(nearest_step(&session, &lane, at_us, (at_us, at_us)).is_some(), near == 0);
    }

    #[test]
    fn message_navigation_links_send_and_receive() {
        let session = session();
        let chart = chart(&session, TimeWindow { from_us: 500_000, until_us: 1_000_000 }, Lang::En).unwrap();
        let mut walks = 0;
        for arrow in &chart.arrows {
            if let (Some(sent), MessageOutcome::Received { step, .. }) = (arrow.sent_step, arrow.outcome) {
                assert_eq!(sending_step(&chart, step), Some(sent));
                assert!(receiving_step(&chart, sent).is_some_and(|effect| effect > sent));
                walks += 1;
            }
        }
        assert!(walks > 10, "{walks}");
    }
}
