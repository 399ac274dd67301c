//! Recognises cues that only repeat earlier ones.

use faultscope_core::collections::VecMap;

use super::cues::{Cue, CueKind};
use crate::run::session::CursorPosition;

/// The number of rounds of a long repetition that are shown in full.
const SHOWN_ROUNDS: u32 = 3;
/// The number of rounds from which a repetition counts as long.
const MIN_LONG_ROUNDS: u32 = 5;

/// The cues with one signature. Those that overlap, such as the messages of a broadcast, form one round.
#[derive(Clone, Copy)]
pub(super) struct Series {
    pub(super) rounds: u32,
    /// The virtual time at which the first round starts, in microseconds.
    pub(super) first_us: u64,
    /// The first cue of the latest round.
    pub(super) latest: Cue,
}

/// Returns the series by signature, and the one-based round of each cue. Cues must be ordered by their start.
pub(super) fn find_series(cues: &[Cue]) -> (VecMap<u64, Series>, Vec<u32>) {
    let mut all: VecMap<u64, Series> = VecMap::new();
    let mut round_of = |cue: &Cue| {
        let series = all.entry(cue.signature).or_insert(Series {
            rounds: 1,
            first_us: cue.start.now_us,
            latest: *cue,
        });
        // A message that was already under way has not been shown in full, so it is no round of its own.
        if series.latest.since_us < series.latest.start.now_us {
            series.latest = *cue;
        } else if cue.start > series.latest.end {
            (series.rounds, series.latest) = (series.rounds + 1, *cue);
        }
        series.rounds
    };
    let rounds = cues.iter().map(&mut round_of).collect();
    (all, rounds)
}

/// Marks the later rounds of each long repetition as accelerated, except for what happens at a waypoint. Counting
/// starts again after a fault.
pub(super) fn accelerate(cues: &mut [Cue], waypoints: &[CursorPosition]) {
    for passage in cues.chunk_by_mut(|_, next| next.kind != CueKind::Fault) {
        let (series, rounds) = find_series(passage);
        for (cue, round) in passage.iter_mut().zip(rounds) {
            let is_long = series.get(&cue.signature).is_some_and(|series| series.rounds >= MIN_LONG_ROUNDS);
            let is_awaited = |waypoint: &CursorPosition| {
                let arrival = CursorPosition { step: cue.end.step + 1, ..cue.end };
                *waypoint == cue.start || (cue.kind == CueKind::Message && *waypoint == arrival)
            };
            cue.is_accelerated = is_long && round > SHOWN_ROUNDS && !waypoints.iter().any(is_awaited);
        }
    }
}
