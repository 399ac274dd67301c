//! Ranks the events that could be told after a move, and chooses its outcome.
//!
//! A script lists its lines by importance, so of two events the one with the lower line number usually wins.

use std::cmp::Reverse;

use faultscope_core::NodeId;
use faultscope_core::collections::sort_by_key;
use faultscope_framework::run::move_log::Move;

use super::replay::{mark_replaced_requests, step_before_last_action};
use super::scan::scan;
use super::{Event, Prefix};
use crate::narrator::condition::{Line, Trigger};
use crate::narrator::forecast::{Forecast, is_repair};
use crate::narrator::general;

/// The maximum number of events that are told after a move, besides its outcomes.
const MAX_EVENTS: usize = 3;

/// All the events that could be told after a move.
pub(super) struct Candidates<'a> {
    pub(super) forecast: &'a Forecast<'a>,
    pub(super) lines: &'a [&'a Line],
    pub(super) events: Vec<Event>,
    /// The outcomes that later ones of the same line have replaced.
    pub(super) replaced: Vec<Event>,
    /// The events that would happen without the move.
    pub(super) unrelated: Vec<Event>,
    /// See [`Forecast::has_unanswered_request`].
    pub(super) has_unanswered_request: bool,
}

impl Candidates<'_> {
    /// Returns whether the move gives a node a command.
    pub(super) fn is_request(&self) -> bool {
        self.forecast.made().is_some_and(|made| general::has_command(made.actions()))
    }

    /// Sets [`Event::is_routine`].
    pub(super) fn mark_routine(&mut self) {
        let is_request = self.is_request();
        let has_consequence = self.events.iter().any(|event| !event.is_among(&self.unrelated));
        for event in &mut self.events {
            event.is_routine = if event.prefix == Some(Prefix::Replay) {
                event.step() <= step_before_last_action(self.forecast)
            } else if is_request {
                has_consequence && event.is_among(&self.unrelated)
            } else {
                self.unrelated.iter().any(|it| it.line == event.line)
            };
        }
    }

    /// Returns the consequences of the move whose lines are marked as an `outcome`.
    pub(super) fn outcomes(&self) -> Vec<&Event> {
        let is_marked =
            |event: &Event| self.lines.iter().any(|it| it.is_outcome && Some(it.number) == event.line);
        let is_consequence =
            |event: &Event| !event.is_among(&self.unrelated) && event.prefix != Some(Prefix::Replay);
        self.events.iter().filter(|it| is_marked(it) && is_consequence(it)).collect()
    }

    /// Returns an event to tell together with the outcome of `main_line`, if there is one.
    pub(super) async fn second_outcome(&self, main_line: Option<usize>) -> Option<Event> {
        if general::is_burst_with_request(self.forecast) {
            self.second_outcome_of_burst(main_line).await
        } else if self.is_request() {
            None
        } else {
            second_outcome_of_move(&self.outcomes(), main_line, self.forecast).cloned()
        }
    }

    /// Looks for it among the consequences of all the moves of a burst.
    async fn second_outcome_of_burst(&self, main_line: Option<usize>) -> Option<Event> {
        let session = self.forecast.session();
        let earlier_steps = self.forecast.rest_step()..self.forecast.before().world.steps();
        let mut earlier = scan(self.forecast, self.lines, session.run(), earlier_steps).await.events;
        mark_replaced_requests(&mut earlier, self.forecast, self.lines);
        let all = earlier.iter().chain(&self.replaced).chain(&self.events);
        let consequences: Vec<&Event> =
            all.filter(|it| !it.is_among(&self.unrelated) && !it.is_violation).collect();
        // A violation takes the place of the main outcome.
        let main = if self.events.iter().any(|event| event.is_violation) {
            None
        } else {
            self.outcomes().into_iter().find(|event| event.line == main_line)
        };
        second_result_of_burst(&consequences, main, self).cloned()
    }

    /// Returns, in order of time, the outcome and up to [`MAX_EVENTS`] others. The move's first consequence ranks highest, then
    /// violations, then further consequences, and among equals the earlier line.
    ///
    /// The `reasons` why a replayed request has ended differently displace all but violations and the outcome.
    pub(super) fn most_important(self, mut reasons: Vec<Event>) -> Vec<Event> {
        let Self { events, unrelated, .. } = self;
        let first_consequence =
            (0..events.len()).min_by_key(|&index| (events[index].is_among(&unrelated), events[index].step()));
        // The indices restore the order of the events at one step.
        let mut ranked: Vec<(usize, Event)> = events.into_iter().enumerate().collect();
        sort_by_key(&mut ranked, |(index, event)| {
            let is_first_consequence = Some(*index) == first_consequence;
            let is_consequence = !event.is_among(&unrelated);
            (Reverse(is_first_consequence), Reverse(event.is_violation), Reverse(is_consequence), event.line)
        });

        let violation_count = ranked.iter().filter(|(_, event)| event.is_violation).count();
        reasons.truncate(MAX_EVENTS.saturating_sub(violation_count));
        if !reasons.is_empty() {
            sort_by_key(&mut ranked, |(_, event)| Reverse(event.is_violation));
        }

        let room = MAX_EVENTS - reasons.len();
        let untold = ranked.split_off(ranked.len().min(room));
        ranked.extend(untold.into_iter().filter(|(_, event)| event.is_outcome));
        ranked.extend(reasons.into_iter().enumerate());
        sort_by_key(&mut ranked, |(index, event)| (event.step(), *index));
        ranked.into_iter().map(|(_, event)| event).collect()
    }
}

/// Returns the line of the outcome that answers a move. A request ends with its last. Otherwise each node's latest outcome
/// replaces its earlier ones, and the first in the file is the most important.
pub(super) fn main_outcome(outcomes: &[&Event], is_request: bool) -> Option<usize> {
    let is_replaced = |event: &Event| {
        outcomes.iter().any(|it| it.step() > event.step() && (is_request || it.node() == event.node()))
    };
    outcomes.iter().filter(|it| !is_replaced(it)).filter_map(|it| it.line).min()
}

/// Returns a burst's result besides `main`. That is the latest other outcome, preferably one about a request. If there is none,
/// it is an ordinary event about the request that `main` does not concern.
fn second_result_of_burst<'a>(
    consequences: &[&'a Event],
    main: Option<&Event>,
    candidates: &Candidates<'_>,
) -> Option<&'a Event> {
    let Candidates { forecast, lines, has_unanswered_request, .. } = candidates;
    let burst = forecast.burst();
    let (first_moves, last_move) = burst.split_at(burst.len().checked_sub(1)?);
    let line_of = |event: &Event| lines.iter().find(|line| Some(line.number) == event.line);
    let note_of = |event: &Event| match &line_of(event)?.trigger {
        Some(Trigger::Note(name)) => Some(name),
        _ => None,
    };
    let has_one_request = burst.iter().filter(|made| general::has_command(made.actions())).count() == 1;
    // Several nodes may emit the same note about one request, as when each learns the chosen value.
    let is_main = |event: &Event| {
        main.is_some_and(|main| {
            (event.line == main.line && event.step() == main.step())
                || (has_one_request && note_of(event).is_some() && note_of(event) == note_of(main))
        })
    };
    let others = consequences.iter().copied().filter(|event| !is_main(event));
    let all_requesters = requesters(&burst);
    let outcomes = others.clone().filter(|event| line_of(event).is_some_and(|line| line.is_outcome));
    let outcome = outcomes.max_by_key(|event| (event.involves(&all_requesters), event.step()));
    if outcome.is_some() || *has_unanswered_request {
        return outcome;
    }
    event_of_other_request(others, main, &requesters(first_moves), &requesters(last_move))
}

/// Returns the most important of `events` about the request that `main` does not concern, if the last move of a burst and
/// the earlier ones have given commands to different nodes.
fn event_of_other_request<'a>(
    events: impl Iterator<Item = &'a Event>,
    main: Option<&Event>,
    earlier_requesters: &[NodeId],
    last_requesters: &[NodeId],
) -> Option<&'a Event> {
    if earlier_requesters.iter().all(|node| last_requesters.contains(node)) {
        return None;
    }
    let is_about_last = |event: &Event| event.involves(last_requesters);
    let is_omitted = |event: &&Event| match main {
        None => !is_about_last(event),
        Some(main) if is_about_last(main) => !is_about_last(event) && event.step() < main.step(),
        Some(_) => is_about_last(event),
    };
    events.filter(is_omitted).min_by_key(|event| event.line)
}

/// Returns an outcome of a fault or a repair besides that of `main_line`, if one is worth telling.
fn second_outcome_of_move<'a>(
    outcomes: &[&'a Event],
    main_line: Option<usize>,
    forecast: &Forecast<'_>,
) -> Option<&'a Event> {
    // A server that wins an election and then commits a write has two outcomes, of which the first matters more.
    let more_important = outcomes.iter().filter(|it| it.line < main_line).min_by_key(|it| it.line);
    if more_important.is_some() {
        return more_important.copied();
    }
    // After a repair, the work that was held up may end later than the main outcome.
    if !forecast.made()?.actions().iter().any(|it| is_repair(&it.action)) {
        return None;
    }
    let main = outcomes.iter().find(|it| it.line == main_line)?;
    outcomes.iter().rfind(|it| it.step() > main.step()).copied()
}

/// Returns the nodes to which the moves have given commands.
fn requesters(moves: &[&Move]) -> Vec<NodeId> {
    let commands = moves.iter().flat_map(|made| made.actions()).filter(|it| general::is_command(it));
    commands.flat_map(|it| it.action.nodes()).collect()
}
