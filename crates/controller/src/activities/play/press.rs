//! Makes the moves of a lab's button in *Play*.
//!
//! Most presses act at the cursor, and are planned at once. One that must look ahead is *pending* while further slices plan it.

use faultscope_framework::run::session::MAX_LINK_CURSOR;
use faultscope_lesson::narrator::{Job, PlannedMove, Refusal, Script};
use faultscope_sim::Action;

use super::Play;
use crate::activities::narration;
use crate::activities::pacing::FIRST_STOP_US;
use crate::handlers::editing::{self, Edit};
use crate::handlers::intents;
use crate::intent::Intent;
use crate::state::SharedState;

/// A press whose moves are not known yet.
pub(super) struct PendingPress {
    /// The index of its button among the lab's controls.
    pub(super) index: usize,
    /// `None` while it waits for the story of the previous move.
    pub(super) plan: Option<Job<Vec<PlannedMove>>>,
    /// The earlier moves that turning on the traffic for it has left out, if any.
    omission: Option<Refusal>,
}

impl Play {
    /// Presses the button at `index` among the lab's controls. A fault also makes the requests that it needs.
    pub(super) fn press(&mut self, state: &mut SharedState, index: usize) {
        let Some(plan_press) = state.narrator_code.and_then(|code| code.plan_press) else {
            return intents::apply(self, state, Intent::Press(index));
        };
        let script = state.narrator().map(|narrator| narrator.script.clone()).unwrap_or_default();
        if state.moves.narrated.press_needs_story(&script, &state.run.read(), index) {
            self.pending = Some(PendingPress { index, plan: None, omission: None });
            return;
        }
        let is_repeated = state.moves.narrated.prepare_press(&state.run.read(), index);
        self.make_due_moves(state);
        if is_repeated {
            state.moves.narrated.skip_passage(*FIRST_STOP_US.end());
            return state.play();
        }
        let omission = self.start_missing_traffic(state, &script, index);
        let mut plan = plan_press(&state.moves.narrated, &script, &state.run.read(), index);
        plan.run_slice();
        let is_planned = plan.is_done();
        self.pending = Some(PendingPress { index, plan: Some(plan), omission });
        if is_planned {
            self.resume_press(state);
        }
    }

    /// Continues the pending press, whose slices have run.
    pub(super) fn resume_press(&mut self, state: &mut SharedState) {
        let Some(PendingPress { index, plan, omission }) = self.pending.take() else { return };
        let Some(plan) = plan else { return self.press(state, index) };
        let real_us = state.input_time_us();
        if !state.moves.narrated.press(index, plan.finish(), real_us) {
            return narration::report_refused_press(state, index);
        }
        self.make_due_moves(state);
        if omission.is_some() {
            state.moves.narrated.set_refusal(omission);
        }
        if let Some(narrator) = &mut state.narrator.narrator
            && narrator.view.suggested_control == Some(index)
        {
            narrator.ignored_suggestions = 0;
        }
    }

    /// Turns the traffic on if the button at `index` needs it. Returns the earlier moves that this has left out, if any.
    fn start_missing_traffic(
        &mut self,
        state: &mut SharedState,
        script: &Script,
        index: usize,
    ) -> Option<Refusal> {
        let traffic = script.missing_traffic(&state.run.read(), index)?;
        let now_us = state.run.read().now_us();
        state.begin_edit_group();
        editing::edit(self, state, Edit::Setting(traffic.key, &traffic.other_value));
        // A long run would otherwise reach the time of the press only in later frames. Without latency, it may never do so.
        state.run.edit(|session| session.advance(now_us, MAX_LINK_CURSOR));
        state.moves.narrated.set_refusal(None)
    }

    /// Makes a pending fault before the user's next move, which has `actions`.
    pub(super) fn hasten_fault(&mut self, state: &mut SharedState, actions: &[Action]) {
        state.moves.narrated.hasten(&state.run.read(), actions);
        if state.moves.narrated.has_hastened_fault() {
            self.make_due_moves(state);
        }
    }

    /// Makes the moves of the latest press that are due.
    pub(super) fn make_due_moves(&mut self, state: &mut SharedState) {
        if state.moves.narrated.has_hastened_fault() {
            state.begin_edit_group();
        }
        loop {
            let mut reached = state.run.read().cursor_position();
            // Playback may run out of events just before the move's time.
            if state.player.is_idle && !state.player.is_held && state.moves.narrated.played_us() > 0 {
                reached.now_us = u64::MAX;
            }
            let is_first = state.moves.narrated.is_press_new();
            let Some(planned) = state.moves.narrated.due_move(&state.run.read(), reached) else { return };
            if is_first {
                editing::make_planned_move(self, state, &planned);
            } else {
                editing::edit(self, state, Edit::ContinuePress(&planned));
            }
        }
    }
}
