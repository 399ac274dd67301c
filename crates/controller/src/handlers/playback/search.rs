//! Runs to the next event or condition. Playback searches one batch per frame, so the page stays responsive.

use faultscope_framework::run::playback::{CursorTransition, Pace, PlaybackTarget};
use faultscope_framework::run::session::{Breakpoint, ForwardSearch, Session, StopAt};
use faultscope_lab::units::format_thousands;

use super::{advance_playback, play_animation};
use crate::activity::Activity;
use crate::notice::Notice;
use crate::state::SharedState;
use crate::state::player::PendingSearch;
use crate::strings;

/// The maximum number of steps that one search examines.
const MAX_STEPS: u64 = 100_000;
/// That number for *Next event*, which must answer quickly when only heartbeats are left.
const MAX_NEXT_EVENT_STEPS: u64 = 5_000;

/// Runs to the next event of a kind.
pub(crate) fn run_to(activity: &mut dyn Activity, state: &mut SharedState, breakpoint: Breakpoint) {
    let lang = state.environment.lang;
    let description = strings::stop_label(breakpoint, state.run.read().wording(lang));
    start_search(activity, state, StopAt::Breakpoint(breakpoint), description);
}

/// Runs until a condition given as text.
pub(crate) fn run_until(activity: &mut dyn Activity, state: &mut SharedState, text: String) {
    let predicate = state.run.read().parse_predicate(&text);
    match predicate {
        Ok(predicate) => start_search(activity, state, StopAt::Predicate(predicate), text),
        Err(error) => state.on_cursor_moved(Some(error.message(state.environment.lang).into())),
    }
}

fn start_search(activity: &mut dyn Activity, state: &mut SharedState, stop: StopAt, description: String) {
    let breakpoint = if let StopAt::Breakpoint(breakpoint) = stop { Some(breakpoint) } else { None };
    let from = state.run.read().cursor_position();
    state.player.pending_search = Some(PendingSearch { from, breakpoint, description });
    state.notice = None;
    let max_steps = if breakpoint == Some(Breakpoint::Foreground) { MAX_NEXT_EVENT_STEPS } else { MAX_STEPS };
    let search = ForwardSearch::new(&state.run.read(), stop, max_steps);
    state.player.playback.set_target(PlaybackTarget::Search(search));
    advance_playback(activity, state, 0);
}

/// Animates the run to the match, or reports that there is none.
pub(crate) fn on_search_end(activity: &mut dyn Activity, state: &mut SharedState, is_found: bool) {
    let Some(PendingSearch { from, breakpoint, description }) = state.player.pending_search.take() else {
        return;
    };
    let is_next_event = breakpoint == Some(Breakpoint::Foreground);
    if is_next_event && !is_found {
        state.on_cursor_moved(None);
        return activity.refuse(state, strings::NO_NEXT_EVENT.get(state.environment.lang).to_owned());
    }
    // Seeking to a node's next step skips the animation.
    if is_found && !matches!(breakpoint, Some(Breakpoint::StepAt(_))) {
        let animation = state.run.handle.write(|session| {
            if is_next_event {
                let_messages_leave(session);
            }
            let end = session.cursor_position();
            session.go_to(from, 0);
            CursorTransition::new(session, from, &[end], Pace::Quick)
        });
        return play_animation(activity, state, animation);
    }
    let notice = (!is_found).then(|| {
        let lang = state.environment.lang;
        let steps = format_thousands(MAX_STEPS);
        let message = strings::NOT_FOUND.fill(lang, &[("what", &description), ("steps", &steps)]);
        if breakpoint == Some(Breakpoint::Violation) {
            Notice::no_violation(message, &state.run.read())
        } else {
            Notice::not_found(message)
        }
    });
    state.on_cursor_moved(notice);
}

/// Goes on halfway to the next arrival if a message has just been sent, so that it can be seen and tapped.
fn let_messages_leave(session: &mut Session) {
    let world = session.world();
    let now_us = session.now_us();
    let has_sent = world.messages_in_flight().any(|message| message.sent_us == now_us);
    let arrival_us =
        world.messages_in_flight().map(|message| message.arrives_us).filter(|at_us| *at_us > now_us).min();
    if let Some(arrival_us) = arrival_us.filter(|_| has_sent) {
        session.advance(now_us.midpoint(arrival_us), MAX_NEXT_EVENT_STEPS);
    }
}
