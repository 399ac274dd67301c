//! Finds the events that explain a change of a setting or of the variant.
//!
//! Such a move replays the whole run, so its effects lie before it. If a write that had succeeded now fails, for
//! example, the events of that write are told.

use faultscope_framework::run::move_log::{MoveKind, Request, VARIANT_KEY};
use faultscope_sim::Action;

use super::scan::scan;
use super::{Event, Prefix};
use crate::narrator::condition::{Line, Role};
use crate::narrator::forecast::Forecast;
use crate::narrator::script::Script;

/// Returns the events since the request that a switch of variant has [replayed](replayed_request), if there is one.
pub(super) async fn replayed_events(script: &Script, forecast: &Forecast<'_>, lines: &[&Line]) -> Vec<Event> {
    let Some(request_step) = replayed_request(script, forecast) else { return Vec::new() };
    let session = forecast.session();
    let mut events = scan(forecast, lines, session.run(), request_step..session.step()).await.events;
    for event in &mut events {
        event.prefix.get_or_insert(Prefix::Replay);
    }
    events
}

/// Returns the step before the user's latest command, if the move has replayed that in another variant and the run is over.
/// Only those events can explain why the picture has changed.
fn replayed_request(script: &Script, forecast: &Forecast<'_>) -> Option<u64> {
    let session = forecast.session();
    let made = forecast.made().filter(|it| matches!(it.kind, MoveKind::Change(VARIANT_KEY, _)))?;
    let index = made.history.iter().rposition(|it| matches!(it.action, Action::Command { .. }))?;
    (index >= script.start_actions(session) && session.world().is_quiescent())
        .then(|| session.run().common_prefix_len(&made.history[..index]))
}

/// Returns the events before the move that tell how a replayed request ended: the most important one while it was open, and
/// its reply.
pub(super) async fn explain(forecast: &Forecast<'_>, lines: &[&Line], request: &Request) -> Vec<Event> {
    let session = forecast.session();
    let move_step = forecast.move_step();
    let reply_step = request.reply_step.filter(|&step| step <= move_step);
    let open_steps = request.step - 1..reply_step.map_or(move_step, |step| step - 1);
    let while_open = scan(forecast, lines, session.run(), open_steps).await.events;
    let mut events = Vec::from_iter(while_open.into_iter().min_by_key(|event| event.line));
    if let Some(step) = reply_step {
        events.extend(scan(forecast, lines, session.run(), step - 1..step).await.events.into_iter().next());
    }
    mark_replaced_requests(&mut events, forecast, lines);
    for event in &mut events {
        event.is_routine = request.step <= step_before_last_action(forecast);
        event.prefix.get_or_insert(Prefix::Replay);
    }
    events
}

/// Marks the events from before the latest request in a lab with `scope` lines, whose picture shows only that request.
pub(super) fn mark_replaced_requests(events: &mut [Event], forecast: &Forecast<'_>, lines: &[&Line]) {
    if !lines.iter().any(|line| line.role == Role::Scope) {
        return;
    }
    let history = forecast.made().map_or(&[][..], |made| &made.history);
    let is_request = |action: &Action| {
        matches!(action, Action::Command { .. }) && action.nodes().iter().any(|node| node.is_client())
    };
    let latest = history.iter().rposition(|it| is_request(&it.action));
    let latest_step = latest.map_or(0, |index| forecast.session().run().common_prefix_len(&history[..index]));
    for event in events.iter_mut().filter(|event| event.step() <= latest_step) {
        event.prefix = Some(Prefix::ReplacedRequest);
    }
}

/// Returns the step before the run's last action. The picture shows what followed that, so nothing earlier in a replay is its
/// result.
pub(in crate::narrator) fn step_before_last_action(forecast: &Forecast<'_>) -> u64 {
    let earlier = forecast.made().and_then(|made| made.history.split_last());
    earlier.map_or(0, |(_, earlier)| forecast.session().run().common_prefix_len(earlier))
}
