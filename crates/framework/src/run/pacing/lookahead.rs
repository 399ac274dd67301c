//! Paces playback that has no destination. The future is simulated on a copy of the run, so the timeline does
//! not reveal it.
//!
//! Until the user chooses a speed, continuous playback plans one *passage* at a time. A passage covers the effects of
//! the action just taken or of starting a user's program, or else the next hundred or so steps. Users' programs and
//! runs with more than 64 nodes look less far ahead.

use faultscope_lab::liveness_timeout_us;
use faultscope_sim::Run;

use super::cues::{Cue, CueKind, MAX_FOLLOWED_MESSAGES, Source};
use super::repetition::{Series, find_series};
use super::{CursorTransition, Pace, schedule};
use crate::run::session::{CursorPosition, Session};

/// The maximum number of steps searched for an action's effects.
const MAX_EFFECT_STEPS: u64 = 6_000;
/// The maximum virtual time for which continuous playback follows an action's effects, in microseconds.
const MAX_EFFECT_US: u64 = 15_000_000;
/// The number of steps before the cursor from which routine traffic is recognised.
const HISTORY_STEPS: u64 = 500;
/// The number of rounds from which a series may be routine traffic.
const MIN_ROUTINE_ROUNDS: u32 = 3;
/// The number of steps in a passage of continuous playback.
const PASSAGE_STEPS: u64 = 128;
/// The number of steps searched for a foreground event when a passage has none.
const QUIET_PASSAGE_STEPS: u64 = 1_024;
/// The longest real time between two cues of continuous playback, in microseconds.
const MAX_GAP_US: u64 = 2_000_000;
/// The node count above which steps are costly to simulate, and events too many to be shown one after another.
const MAX_UNCROWDED_NODES: usize = 64;
/// The number of steps in a passage of a crowded run.
const CROWDED_PASSAGE_STEPS: u64 = 512;
/// The maximum number of steps searched for an action's effects in a run that is crowded or restores by replay.
const MAX_COSTLY_EFFECT_STEPS: u64 = 1_500;
/// The budget of steps for looking ahead. It limits only runs with slow steps.
const LOOKAHEAD_BUDGET_STEPS: u64 = 48_000;

/// Returns the position of the last foreground effect after the cursor, or the cursor's own if there is none.
///
/// Routine traffic, which goes on repeating, is no effect unless an action caused it or it is of a new kind. The
/// search covers at most `limit_us` of virtual time and 6,000 steps.
pub fn last_effect(session: &Session, limit_us: u64) -> CursorPosition {
    let mut run = session.run().clone();
    let horizon = look_ahead(session, &mut run, limit_us, MAX_EFFECT_STEPS);
    find_last_effect(source(session, &run), session.cursor_position(), horizon)
}

/// Plans the next few seconds of continuous playback: the effects of the action just taken or of starting an
/// untested protocol, if any, and otherwise whatever comes next. Returns `None` if the run has ended or is scheduled manually.
///
/// See [`CursorTransition::towards`] for `entry_speed`. If the run `is_narrated`, an action's effects are left to the narrator.
pub(in crate::run) fn next_passage(
    session: &Session,
    entry_speed: Option<f64>,
    is_narrated: bool,
) -> Option<CursorTransition> {
    Some(plan_passage(session, is_narrated)?.into_passage(entry_speed))
}

fn plan_passage(session: &Session, is_narrated: bool) -> Option<CursorTransition> {
    let (world, from) = (session.world(), session.cursor_position());
    if world.is_manual() {
        return None;
    }
    let traits = session.traits();
    let is_crowded = world.nodes().nth(MAX_UNCROWDED_NODES).is_some()
        || world.messages_in_flight().nth(MAX_FOLLOWED_MESSAGES).is_some();
    let mut run = session.run().clone();
    let last_step = from.step.checked_sub(1).and_then(|index| run.index().get(index as usize));
    let has_acted = last_step.is_some_and(|entry| entry.is_action() && entry.at_us == from.now_us);
    // A narrator ignores the later actions of a link.
    let is_told = is_narrated && session.state().actions_applied() == run.actions().len();
    if (has_acted && !is_told) || (traits.is_untested && from.now_us == 0) {
        let limit_us = (2 * liveness_timeout_us(session.variant(), session.settings())).min(MAX_EFFECT_US);
        let max_steps =
            if traits.restores_by_replay || is_crowded { MAX_COSTLY_EFFECT_STEPS } else { MAX_EFFECT_STEPS };
        let horizon = look_ahead(session, &mut run, limit_us, max_steps);
        let source = source(session, &run);
        let last = find_last_effect(source, from, horizon);
        let end = source.position_at(last.now_us + source.latency_us()).min(horizon);
        if end > from {
            return Some(CursorTransition::plan(source, from, &[last], end, Pace::Unlimited));
        }
    }
    // Background traffic is worth following only if nothing else is going to happen.
    let attempts: &[_] = if is_crowded {
        &[(CROWDED_PASSAGE_STEPS, false)]
    } else {
        &[(PASSAGE_STEPS, false), (QUIET_PASSAGE_STEPS, false), (2 * PASSAGE_STEPS, true)]
    };
    attempts.iter().find_map(|&(steps, includes_background)| {
        let horizon = look_ahead(session, &mut run, u64::MAX, steps);
        let source = source(session, &run);
        let cues = source.cues(from, horizon, includes_background);
        let is_usable = is_crowded || includes_background || !cues.is_empty();
        let end = if is_crowded { horizon } else { passage_end(&cues, from, horizon) };
        (is_usable && end > from).then(|| {
            let mut segments = schedule::segments(&cues, from, end, source.latency_us(), MAX_GAP_US);
            // In a crowd, some change is always recent, so every passage would end in a pause. The changes stay
            // visible in the next passage instead.
            segments.retain(|segment| !is_crowded || segment.from < end);
            CursorTransition::from_segments(&run, segments, from, end, source.latency_us())
        })
    })
}

fn source<'a>(session: &'a Session, run: &'a Run) -> Source<'a> {
    Source { variant: session.variant(), focus: session.focus(), run }
}

/// Simulates `run` up to `limit_us` or `max_steps` beyond the cursor, and returns the position reached. Without a
/// time limit, that is a step.
fn look_ahead(session: &Session, run: &mut Run, limit_us: u64, max_steps: u64) -> CursorPosition {
    let max_steps = max_steps.min(session.step_budget(LOOKAHEAD_BUDGET_STEPS));
    let (until_us, last_step) = (session.now_us().saturating_add(limit_us), session.step() + max_steps);
    run.play_until(until_us, last_step.saturating_sub(run.len()));
    let source = source(session, run);
    let at_limit = source.position_at(until_us);
    if at_limit.step < last_step && until_us < u64::MAX {
        return at_limit;
    }
    source.position_after(at_limit.step.min(last_step)).max(session.cursor_position())
}

/// Returns the latest end of a cue at which no change is still being shown, so that the next passage owes nothing
/// to this one.
fn passage_end(cues: &[Cue], from: CursorPosition, horizon: CursorPosition) -> CursorPosition {
    let is_clear = |end: &CursorPosition| {
        !cues.iter().any(|cue| cue.kind != CueKind::Message && (cue.start..cue.end).contains(end))
    };
    let mut ends = cues.iter().rev().map(|cue| cue.end).filter(|&end| from < end && end <= horizon);
    ends.find(is_clear).unwrap_or(horizon)
}

fn find_last_effect(source: Source<'_>, from: CursorPosition, horizon: CursorPosition) -> CursorPosition {
    let history_start = source.position_after(from.step.saturating_sub(HISTORY_STEPS));
    let cues = source.cues(history_start, horizon, false);
    let (past, future) = cues.split_at(cues.partition_point(|cue| cue.start <= from));
    let ((known, _), (series, rounds)) = (find_series(past), find_series(future));
    let is_continuing = |series: &Series| {
        let (latest_us, rounds) = (series.latest.start.now_us, series.rounds);
        let period_us = (latest_us - series.first_us) / u64::from(rounds.max(2) - 1);
        let silence_us = horizon.now_us.saturating_sub(latest_us);
        rounds >= MIN_ROUTINE_ROUNDS && silence_us <= (3 * period_us).max((horizon.now_us - from.now_us) / 4)
    };
    let is_effect = |(cue, round): &(&Cue, u32)| {
        let is_new = *round == 1 && !known.contains_key(&cue.signature);
        cue.is_consequence || is_new || !series.get(&cue.signature).is_some_and(is_continuing)
    };
    future.iter().zip(rounds).rfind(is_effect).map_or(from, |(cue, _)| cue.start)
}
