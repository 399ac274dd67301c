//! A zoomed-out view for windows with too many steps to draw individually: lane states and a message
//! histogram. It uses sampling, so a million steps cost no more than ten thousand.

use faultscope_core::NodeId;
use faultscope_core::collections::VecMap;
use faultscope_lab::i18n::Lang;
use faultscope_sim::{IndexEntry, StepEntries, StepKind};

use super::model::{Lane, LaneSegment, intervention_for, lane_segment, same_appearance};
use super::{Intervention, TimeWindow};
use crate::run::session::Session;

/// The approximate number of steps sampled per column.
const SAMPLES_PER_COLUMN: usize = 512;

/// The data for a zoomed-out window.
#[derive(Clone, Debug)]
pub struct MessageDensity {
    /// The time range covered.
    pub window: TimeWindow,
    /// Lane states, sampled from snapshots. A change may therefore appear slightly late.
    pub lanes: Vec<Lane>,
    /// Incoming messages per node and column, scaled to 0..=1 by the overall maximum.
    pub columns: VecMap<NodeId, Vec<f64>>,
    /// The interventions in the window.
    pub faults: Vec<Intervention>,
}

/// Summarises `window` in the given number of columns.
pub fn density(session: &Session, window: TimeWindow, columns: usize, lang: Lang) -> MessageDensity {
    MessageDensity {
        window,
        lanes: sampled_lanes(session, window, columns, lang),
        columns: message_histogram(session, window, columns),
        faults: faults(session, window, lang),
    }
}

/// Yields the end time of each column, in microseconds.
fn column_ends(window: TimeWindow, columns: usize) -> impl Iterator<Item = u64> {
    let length_us = u128::from(window.length_us());
    let columns = columns.max(1) as u128;
    (1..=columns).map(move |column| window.from_us + (length_us * column / columns) as u64)
}

fn sampled_lanes(session: &Session, window: TimeWindow, columns: usize, lang: Lang) -> Vec<Lane> {
    let run = session.run();
    let mut lanes: VecMap<NodeId, Vec<LaneSegment>> = VecMap::new();
    let mut from_us = window.from_us;
    let mut previous_step = None;
    for until_us in column_ends(window, columns) {
        let sim_state = run.nearest_snapshot(run.steps_until(until_us));
        let is_same_snapshot =
            previous_step.replace(sim_state.world.steps()) == Some(sim_state.world.steps());
        for node in sim_state.world.nodes() {
            let segments = lanes.entry(node.id).or_default();
            match segments.last_mut() {
                Some(last) if is_same_snapshot => last.until_us = until_us,
                last => {
                    let next = lane_segment(session, &sim_state.world, node.id, (from_us, until_us), lang);
                    match (last, next) {
                        (Some(last), Some(next)) if same_appearance(last, &next) => last.until_us = until_us,
                        (_, next) => segments.extend(next),
                    }
                }
            }
        }
        from_us = until_us;
    }
    lanes.into_iter().map(|(node, segments)| Lane { node, segments }).collect()
}

fn message_histogram(session: &Session, window: TimeWindow, columns: usize) -> VecMap<NodeId, Vec<f64>> {
    let index = session.run().index();
    let mut rest = index.skip(index.partition_point(|entry| entry.at_us < window.from_us));
    let mut histogram: VecMap<NodeId, Vec<f64>> = VecMap::new();
    for (bucket, until_us) in column_ends(window, columns).enumerate() {
        let count = rest.partition_point(|entry| entry.at_us <= until_us);
        let entries = rest.range(0..count);
        rest = rest.skip(count);
        let stride = entries.len().div_ceil(SAMPLES_PER_COLUMN).max(1);
        for node in sampled(entries, stride).filter(|entry| is_message(entry)).filter_map(IndexEntry::node) {
            histogram.entry(node).or_insert_with(|| vec![0.0; columns])[bucket] += stride as f64;
        }
    }
    let max = histogram.values().flatten().copied().fold(1.0, f64::max);
    histogram.values_mut().flatten().for_each(|count| *count /= max);
    histogram
}

fn is_message(entry: &IndexEntry) -> bool {
    matches!(entry.kind, StepKind::Deliver | StepKind::Lost)
}

/// Samples one step per `stride`, at a varying offset to avoid aliasing with periodic protocols.
pub fn sampled(steps: StepEntries<'_>, stride: usize) -> impl Iterator<Item = &IndexEntry> {
    (0..steps.len()).step_by(stride).enumerate().filter_map(move |(bucket, first)| {
        let length = stride.min(steps.len() - first);
        steps.get(first + jitter(bucket) % length)
    })
}

/// Returns a deterministic pseudo-random number.
fn jitter(bucket: usize) -> usize {
    let mixed = (bucket as u64 + 1).wrapping_mul(0x9E37_79B9_7F4A_7C15);
    // Multiplication alone would still be periodic, so mix the bits.
    ((mixed ^ (mixed >> 32)).wrapping_mul(0xD6E8_FEB8_6659_FD93) >> 40) as usize
}

fn faults(session: &Session, window: TimeWindow, lang: Lang) -> Vec<Intervention> {
    let actions = session.run().actions();
    let from = actions.partition_point(|scheduled| scheduled.time.at_us < window.from_us);
    let until_us = window.until_us.min(session.end_us());
    let within = actions[from..].iter().take_while(|scheduled| scheduled.time.at_us <= until_us);
    within
        .filter_map(|scheduled| intervention_for(session, &scheduled.action, scheduled.time.at_us, lang))
        .collect()
}

#[cfg(test)]
mod tests {
    use faultscope_sim::{Action, Status};

    use super::*;
    use crate::examples::open;

    fn simulate(text: &str, until_us: u64) -> Session {
        let mut session = open(text).unwrap();
        session.play_ahead(until_us, 200_000);
        session
    }

    #[test]
    fn histogram_approximates_message_counts() {
        let session =
            simulate("ball:again;r1;s7;players=2;hold_us=1000;latency_us=1000-1000;disk_us=0-0", 20_000_000);
        let window = TimeWindow { from_us: 1_000_000, until_us: 19_000_000 };
        let columns = 6;
        let summary = density(&session, window, columns, Lang::En);
        let index = session.run().index();
        let mut exact: VecMap<NodeId, Vec<f64>> = VecMap::new();
        for entry in index.iter().filter(|entry| is_message(entry)) {
            let Some(bucket) = column_ends(window, columns).position(|until_us| entry.at_us <= until_us)
            else {
                continue;
            };
            if entry.at_us >= window.from_us {
                exact.entry(entry.node().unwrap()).or_insert_with(|| vec![0.0; columns])[bucket] += 1.0;
            }
        }
        let busiest = exact.values().map(|counts| counts[1]).sum::<f64>();
        assert!(
            busiest > 2.0 * SAMPLES_PER_COLUMN as f64,
            "{busiest} messages are too few to exercise sampling"
        );
        let max = exact.values().flatten().copied().fold(1.0, f64::max);
        assert_eq!(summary.columns.keys().collect::<Vec<_>>(), exact.keys().collect::<Vec<_>>());
        for (node, counts) in &exact {
            for (fraction, count) in summary.columns[node].iter().zip(counts) {
                assert!((fraction - count / max).abs() < 0.2, "{node}: {fraction} for {count} of {max}");
            }
        }
    }

    #[test]
    fn lanes_cover_the_window_and_show_crashes() {
        let mut session = simulate("ball:again;r1;s7", 0);
        session.seek_time(0);
        session.play_ahead(2_000_000, 100_000);
        session.seek_time(2_000_000);
        session.apply_action(Action::Crash { node: NodeId::server(2), keep: 0 }).unwrap();
        session.play_ahead(60_000_000, 200_000);
        let window = TimeWindow { from_us: 0, until_us: session.end_us() };
        let summary = density(&session, window, 200, Lang::En);
        for lane in &summary.lanes {
            assert_eq!(lane.segments.first().map(|first| first.from_us), Some(0), "{}", lane.node);
            assert_eq!(
                lane.segments.last().map(|last| last.until_us),
                Some(window.until_us),
                "{}",
                lane.node
            );
            assert!(lane.segments.windows(2).all(|pair| pair[0].until_us == pair[1].from_us));
            let is_down = lane.segments.last().is_some_and(|last| last.status == Status::Down);
            assert_eq!(is_down, lane.node == NodeId::server(2), "{}", lane.node);
        }
        assert_eq!(summary.faults.len(), 1);
        assert!(summary.faults[0].label.contains("n2"), "{}", summary.faults[0].label);
        let later = TimeWindow { from_us: 3_000_000, ..window };
        assert!(density(&session, later, 200, Lang::En).faults.is_empty());
    }
}
