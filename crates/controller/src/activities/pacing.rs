//! Decides how much real time playback takes after a move in *Play* or a figure.
//!
//! Playback goes from stop to stop. A *stop* is a position at which the narrator has something new to say, or a press has its next
//! move to make. The way to it is a *passage*. The result of a move should appear within [`RESULT_DUE_US`], so the passages share
//! that time: with three stops left and 3 s already played, the next usually takes at most (5.7 s − 3 s) / 3 = 0.9 s. It takes
//! longer if the stop would replace a sentence that cannot have been read yet.

use std::ops::RangeInclusive;

use faultscope_framework::run::pacing::TimeLimits;
use faultscope_framework::run::session::CursorPosition;
use faultscope_lesson::language::sentence::reading_us;

use crate::state::SharedState;

/// The least and the most real time from a move to its first consequence, in microseconds.
pub(super) const FIRST_STOP_US: RangeInclusive<u64> = 800_000..=2_700_000;
/// The least and the most real time from one event to the next, or to the situation, in microseconds.
const LATER_STOP_US: RangeInclusive<u64> = 1_500_000..=4_000_000;
/// The real time that the stops from a move in *Play* to its result share, in microseconds.
const RESULT_DUE_US: u64 = 5_700_000;
/// The least share of one stop, which is the time to read a label, in microseconds.
pub(super) const MIN_SHARE_US: u64 = 750_000;
/// The share that remains for a stop if earlier ones need more, in microseconds.
const MIN_BORROWED_SHARE_US: u64 = 600_000;
/// The number of stops that are expected after the last move of a press, before its story is known.
const EXPECTED_STOPS: usize = 2;

/// Makes playback reach the next stop, or `other_stop`, soon. A user who has chosen a speed gets exactly that.
pub(super) fn plan_passage(state: &mut SharedState, other_stop: Option<CursorPosition>) {
    let is_automatic = state.player.is_continuous() && state.player.is_paced();
    if !is_automatic || state.player.playback.is_at_decision() {
        return;
    }
    let session = state.run.read();
    // The story ignores the later actions of a link.
    if session.state().actions_applied() != session.run().actions().len() {
        return;
    }
    let Some(story) = state.moves.narrated.story() else { return };
    let stops = other_stop.into_iter().chain(state.moves.narrated.next_stop(&session));
    let Some(stop) = stops.min_by_key(|stop| (stop.now_us, stop.step)) else { return };
    if state.player.playback.passage_end(&session) != Some(stop) {
        let limits_us = if story.has_told_event(&session) { LATER_STOP_US } else { FIRST_STOP_US };
        let limits = time_limits(state, limits_us, story.stops_to_result(&session));
        state.player.playback.head_for(&session, stop, &limits);
    }
}

/// Skips the current passage if it takes no virtual time, and returns whether it has. A frame for each of several stops in one
/// instant would make the messages in flight falter.
pub(super) fn skip_empty_passage(state: &mut SharedState) -> bool {
    !state.waits_for_menu()
        && state.run.handle.write(|session| state.player.playback.skip_empty_passage(session))
}

/// Narrows the least and the most real time to the next stop, so that a result that is `story_stops` stops away comes
/// soon, but not before the move has been read.
fn time_limits(state: &SharedState, limits_us: RangeInclusive<u64>, story_stops: usize) -> TimeLimits {
    let (min_us, max_us) = limits_us.into_inner();
    let narrated = &state.moves.narrated;
    if state.is_figure {
        // Each stop has a sentence, which must be read.
        return TimeLimits::required(min_us..=max_us);
    }
    let (stops, replaces_sentence) = match narrated.plan().first() {
        Some(next) => (narrated.plan().len() + EXPECTED_STOPS, next.is_chosen),
        None => (story_stops, story_stops == 1),
    };
    if stops == 0 {
        return TimeLimits { usual_us: min_us..=max_us, ..TimeLimits::required(0..=max_us) };
    }
    // The time that the current sentence still needs to be read, if the next stop replaces it.
    let unread_us = match &state.narrator_view().sentence {
        Some(sentence) if replaces_sentence => {
            (narrated.waited_us() + reading_us(&sentence.text())).saturating_sub(narrated.played_us())
        }
        _ => 0,
    };
    let share_us = RESULT_DUE_US.saturating_sub(narrated.played_us()) / stops as u64;
    let usual_max_us = max_us.min(share_us.max(MIN_SHARE_US).max(unread_us));
    // A passage may borrow from the later ones rather than hurry its messages.
    let reserved_us = (stops as u64 - 1) * MIN_BORROWED_SHARE_US;
    let available_us = RESULT_DUE_US.saturating_sub(narrated.played_us() + reserved_us);
    TimeLimits {
        usual_us: min_us.max(unread_us).min(usual_max_us)..=usual_max_us,
        hurried_us: available_us.clamp(usual_max_us, max_us),
        with_stop_us: (stops > 1).then_some(available_us),
        required_us: unread_us.min(max_us)..=max_us,
    }
}
