//! Finds the situation in a state, and the step at which a run comes to rest.
//!
//! The situation is the first of the script's `situation` lines that holds. A run with heartbeats never stops, so it
//! counts as resting once its events have been told and its situation no longer changes.

use faultscope_framework::run::move_log::{Move, MoveKind};
use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::LocalizedString;
use faultscope_sim::SimState;

use super::condition::{Context, Role};
use super::evaluator::Evaluator;
use super::event::{Event, step_before_last_action};
use super::forecast::Forecast;
use super::remark::nodes_in;
use super::script::Script;
use super::slices::Slices;
use super::working_copy;

/// A situation that holds in some state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Situation {
    /// The one-based line of the script.
    pub(super) line: usize,
    clause: LocalizedString,
}

/// Finds the script's situation in the states of one run.
pub(super) struct Situations<'a> {
    script: &'a Script,
    evaluator: Evaluator<'a>,
    slices: &'a Slices,
}

impl<'a> Situations<'a> {
    pub(super) const fn new(script: &'a Script, session: &'a Session, slices: &'a Slices) -> Self {
        Self { script, evaluator: Evaluator::new(session), slices }
    }

    /// Returns the first situation that holds in `state`.
    pub(super) fn in_state(&self, state: &SimState) -> Option<Situation> {
        let mut lines = self.script.lines(Role::Situation, self.evaluator.session);
        lines.find_map(|line| {
            let clause = Context::new(&self.evaluator, state).apply(line)?;
            Some(Situation { line: line.number, clause })
        })
    }

    /// Returns the first situation that holds after `step`.
    pub(super) async fn after(&self, step: u64) -> Option<Situation> {
        let state = self.slices.state_after(self.evaluator.session.run(), step).await;
        self.slices.spend_on_situation().await;
        self.in_state(&state)
    }

    /// Returns the event from which `situation` holds at each of the remaining `events`, if it holds at the last.
    pub(super) async fn first_event_in<'e>(
        &self,
        situation: Option<&Situation>,
        events: &'e [Event],
    ) -> Option<&'e Event> {
        let mut first = None;
        for event in events.iter().rev() {
            if self.after(event.step()).await.as_ref() != situation {
                break;
            }
            first = Some(event);
        }
        first
    }

    /// Returns the step at which the run rests: the first, from `told_step` on, that has the same situation as the cursor,
    /// which must be at the end of the move's effects. If no situation lasts, that is `told_step`.
    pub(super) async fn rest_step(&self, told_step: u64) -> u64 {
        let last = self.after(self.evaluator.session.step()).await;
        if let Some(step) = self.first_lasting_step(told_step, &|it| it == last).await {
            return step;
        }
        // The words may change for longer than the line does, as when it lists the nodes that are suspected.
        let last_line = last.map(|it| it.line);
        self.first_lasting_step(told_step, &|it| it.map(|it| it.line) == last_line).await.unwrap_or(told_step)
    }

    /// Finds by bisection the step between `from_step` and the cursor from which the situation `is_final`. Returns `None` if that is
    /// in the second half and the run goes on, because then the situation is probably one of many that alternate.
    async fn first_lasting_step(
        &self,
        from_step: u64,
        is_final: &dyn Fn(Option<Situation>) -> bool,
    ) -> Option<u64> {
        let session = self.evaluator.session;
        let mut early = from_step;
        let mut late = session.step();
        if early >= late || is_final(self.after(early).await) {
            return Some(from_step);
        }
        while early + 1 < late {
            let middle = early.midpoint(late);
            if is_final(self.after(middle).await) {
                late = middle;
            } else {
                early = middle;
            }
        }
        let is_lasting = session.world().is_quiescent() || late <= from_step.midpoint(session.step());
        is_lasting.then_some(late)
    }
}

/// Makes routine events of the outcomes that have been undone, such as the election of a leader that has since stepped down.
/// That shows in its node having done more, and the situation having ceased to name it.
pub(super) async fn demote_undone_outcomes(events: &mut [Event], situations: &Situations<'_>) {
    let last_step = situations.evaluator.session.step();
    for event in events.iter_mut().filter(|it| it.is_outcome && it.superseded_step.is_some()) {
        let node = event.node();
        let is_named = |situation: Option<Situation>| {
            situation.is_some_and(|it| node.is_none_or(|node| nodes_in(&it.clause).any(|it| it == node)))
        };
        if is_named(situations.after(event.step()).await) && !is_named(situations.after(last_step).await) {
            event.is_outcome = false;
            event.is_routine = true;
        }
    }
}

/// Marks the violations of a replay that came before the run's last action, and in another situation than `at_rest`. Their
/// words, such as "Both sites are active", would otherwise contradict the picture.
pub(super) async fn mark_past_violations(
    events: &mut [Event],
    situations: &Situations<'_>,
    at_rest: Option<&Situation>,
    forecast: &Forecast<'_>,
) {
    let last_step = step_before_last_action(forecast);
    for event in events.iter_mut().filter(|it| it.is_violation && it.step() <= last_step) {
        if situations.after(event.step()).await.as_ref() != at_rest {
            event.mark_as_past();
        }
    }
}

/// Returns the situation just before a move or its burst, if that is known.
pub(super) async fn earlier_situation(
    script: &Script,
    forecast: &Forecast<'_>,
    made: &Move,
) -> Option<Situation> {
    if forecast.has_lost_rest() {
        return None;
    }
    match made.kind {
        MoveKind::Actions(..) | MoveKind::Automatic { .. } => {
            Situations::new(script, forecast.session(), forecast.slices).after(forecast.rest_step()).await
        }
        MoveKind::Change(..) => {
            let previous = working_copy(forecast.session().before_reopening()?, false);
            Situations::new(script, &previous, forecast.slices).in_state(previous.state())
        }
        MoveKind::Reschedule | MoveKind::Undo(..) => None,
    }
}
