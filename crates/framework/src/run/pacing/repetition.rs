//! Recognises cues that only repeat earlier ones.

use faultscope_core::collections::VecMap;

use super::cues::{Cue, CueKind};
use crate::run::session::CursorPosition;

/// The part of a repetition that is shown in full.
#[derive(Clone, Copy)]
pub(super) struct Detail {
    /// The number of rounds of a long repetition that are shown.
    shown_rounds: u32,
    /// The number of rounds from which a repetition counts as long.
    min_long_rounds: u32,
    /// Whether [minor](Cue::is_minor) changes get time of their own.
    shows_minor: bool,
    /// Whether counting starts again after a fault.
    restarts: bool,
    /// Whether playback [stops](CueKind::Decision) at deciding events.
    pauses: bool,
}

impl Detail {
    /// The detail of a transition that has time to spare.
    pub(super) const AMPLE: Self = Self { pauses: true, ..Self::FULL };
    /// The detail of a transition that just fits its time limit.
    pub(super) const FULL: Self =
        Self { shown_rounds: 3, min_long_rounds: 5, shows_minor: true, restarts: true, pauses: false };
    /// The least detail that shows three rounds of every repetition.
    const BRIEF: Self = Self { min_long_rounds: 4, shows_minor: false, restarts: false, ..Self::FULL };
    /// The details to try in turn for a transition that does not fit. Each shows every kind of message and of role.
    pub(super) const REDUCED: [Self; 5] = [
        Self { min_long_rounds: 4, ..Self::FULL },
        Self { restarts: true, ..Self::BRIEF },
        Self::BRIEF,
        Self { shown_rounds: 2, min_long_rounds: 3, ..Self::BRIEF },
        Self { shown_rounds: 1, min_long_rounds: 2, ..Self::BRIEF },
    ];

    pub(super) const fn shows_all_rounds(self) -> bool {
        self.shown_rounds == Self::FULL.shown_rounds
    }
}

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
            series.rounds += 1;
            series.latest = *cue;
        }
        series.rounds
    };
    let rounds = cues.iter().map(&mut round_of).collect();
    (all, rounds)
}

/// Marks the later rounds of each long repetition as accelerated, except for what happens at a waypoint.
pub(super) fn accelerate(cues: &mut [Cue], waypoints: &[CursorPosition], detail: Detail) {
    for passage in cues.chunk_by_mut(|_, next| next.kind != CueKind::Fault || !detail.restarts) {
        let (series, rounds) = find_series(passage);
        for (cue, round) in passage.iter_mut().zip(rounds) {
            let is_long =
                series.get(&cue.signature).is_some_and(|series| series.rounds >= detail.min_long_rounds);
            let is_awaited = |waypoint: &CursorPosition| {
                let arrival = CursorPosition { step: cue.end.step + 1, ..cue.end };
                *waypoint == cue.start || (cue.kind == CueKind::Message && *waypoint == arrival)
            };
            let is_repeat = is_long && round > detail.shown_rounds && cue.kind != CueKind::Fault;
            let is_omitted = is_repeat || (cue.is_minor && !detail.shows_minor);
            cue.is_accelerated = (is_omitted && !waypoints.iter().any(is_awaited))
                || (matches!(cue.kind, CueKind::Decision(_)) && !detail.pauses);
        }
    }
}
