//! Connects the displayed run's [`NarratedRun`](faultscope_lesson::narrator::NarratedRun) to the page, for *Play* and figures.

use faultscope_framework::run::move_log::MoveKind;
use faultscope_lesson::narrator::{Refusal, Script};

use crate::activity::Event;
use crate::effect::Effect;
use crate::narrator::Advice;
use crate::state::SharedState;

/// Tells the user why a gesture was impossible.
pub(super) fn refuse(state: &mut SharedState, reason: String) {
    if state.player.is_idle {
        state.play();
    }
    if state.script().is_none() {
        state.notice = Some(reason.into());
        return;
    }
    state.moves.narrated.set_refusal(Some(Refusal::Gesture(reason)));
    state.close_menu();
}

/// Shows why the lab's button at `index` cannot act, while the narrator's file has yet to arrive.
pub(super) fn report_refused_press(state: &mut SharedState, index: usize) {
    if state.script().is_none() {
        let reason = Script::default().refusal(&state.run.read(), index, state.environment.lang);
        state.notice = reason.map(|reason| reason.text().into());
    }
}

/// Follows the user's edits, and the time for which they play.
pub(super) fn on_event(state: &mut SharedState, event: Event<'_>) {
    match event {
        Event::Acted if !state.is_inspecting() => state.close_menu(),
        Event::Edited(kind) => on_edit(state, kind),
        Event::Played(real_us, _) => state.moves.narrated.play(real_us),
        _ => {}
    }
}

/// Starts to follow the edit that has just been recorded. A move's effects play unless the user has paused.
fn on_edit(state: &mut SharedState, kind: Option<&MoveKind>) {
    if kind.is_some() && state.player.is_idle {
        state.play();
    }
    if let Some(narrator) = &mut state.narrator.narrator
        && matches!(kind, Some(MoveKind::Actions(..) | MoveKind::Automatic { .. }))
        && narrator.view.is_finished
        && matches!(narrator.view.advice, Some(Advice::Suggestion(_)))
    {
        narrator.ignored_suggestions = narrator.ignored_suggestions.saturating_add(1);
    }
    let real_us = state.input_time_us();
    state.moves.narrated.follow(&state.run.read(), kind, real_us, state.environment.lang);
    // A notice about the moves that the change has left out would cover the picture.
    if matches!(kind, Some(MoveKind::Change(..))) && state.script().is_some() {
        let omission = state.notice.take().map(|notice| Refusal::Earlier(notice.message().to_owned()));
        state.moves.narrated.set_refusal(omission);
    }
}

/// Brings the narrator and the run's link to the cursor, and returns whether the narrator's panel has changed. `is_fresh` tells
/// whether only the cursor can have moved since the last call.
pub(super) fn update(state: &mut SharedState, is_fresh: bool) -> bool {
    let narrated = &mut state.moves.narrated;
    if state.run.is_edited || narrated.plan().is_empty() {
        state.run.handle.write(|session| narrated.link_plan(session));
    }
    let (Some(narrator), Some(code)) = (&mut state.narrator.narrator, state.narrator_code) else {
        return false;
    };
    let session = state.run.read();
    if session.is_loading() {
        narrated.forget_story();
        return false;
    }
    if is_fresh && narrated.is_up_to_date(&session) {
        return false;
    }
    let (met, had_plan) = (narrator.met.clone(), !narrated.plan().is_empty());
    let has_changed = (code.update)(
        narrator,
        narrated,
        &session,
        state.player.playback.is_playing(),
        state.environment.lang,
    );
    drop(session);
    // The end of a forecast may add the requests that follow a fault.
    if !had_plan && !narrated.plan().is_empty() {
        state.run.edit(|session| narrated.link_plan(session));
    }
    if narrator.met != met && !state.is_figure {
        state.effects.push(Effect::StoreMetChallenges(narrator.met.clone()));
    }
    has_changed
}
