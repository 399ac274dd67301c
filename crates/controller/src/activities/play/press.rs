//! Makes the moves of a button in *Play*.
//!
//! A press has a *plan*, because its fault may need something to disturb. *Crash the coordinator* first starts a transfer, which is
//! a request that the user did not choose, and crashes the coordinator once playback has reached the banks' votes.
//!
//! Any other edit would invalidate the plan. So if the user moves again before then, the fault is *hastened*: it is made at once,
//! before their move.

use faultscope_framework::run::move_log::MoveKind;
use faultscope_framework::run::session::MAX_LINK_CURSOR;
use faultscope_lesson::narrator::{PlannedMove, Script};
use faultscope_sim::Action;

use super::pacing::FIRST_STOP_US;
use super::{Play, is_result_pending};
use crate::handlers::editing::{self, Edit};
use crate::narrator::Refusal;
use crate::state::SharedState;

/// A press of a button, which may take several moves. *Crash the coordinator* starts a transfer, and crashes the coordinator
/// only once the banks have voted.
#[derive(Clone, Default)]
pub(super) struct Press {
    /// The index of the button among the lab's controls.
    button: usize,
    /// The moves that have yet to be made.
    pub(super) plan: Vec<PlannedMove>,
}

impl Press {
    /// Returns whether the press has started its request, but has yet to make its fault.
    fn has_pending_fault(&self) -> bool {
        self.plan.iter().any(|planned| planned.is_chosen)
    }
}

impl Play {
    /// Presses the button at `index` among the lab's controls. A fault also makes the requests that it needs.
    pub(super) fn press(&mut self, state: &mut SharedState, index: usize) {
        let is_repeated = self.press.has_pending_fault() && self.press.button == index;
        self.hasten_fault(state, &[]);
        if is_repeated {
            // The passage that has been skipped counts as played, so that the rest comes sooner.
            self.played_us = self.played_us.max(*FIRST_STOP_US.end());
            return state.play();
        }
        let omission = self.start_missing_traffic(state, index);
        let general = Script::default();
        let script = state.script().unwrap_or(&general);
        let mut plan = script.plan_press(&state.run.read(), index, state.narrator_view().is_finished);
        if plan.is_empty() {
            return self.refuse_press(state, index);
        }
        editing::make_planned_move(self, state, &plan.remove(0));
        self.press = Press { button: index, plan };
        if omission.is_some() {
            self.refusal = omission;
        }
        if let Some(narrator) = &mut state.narrator.narrator
            && narrator.view.suggested_control == Some(index)
        {
            narrator.ignored_suggestions = 0;
        }
    }

    /// Says that the button at `index` cannot act, without hiding a result that has only just appeared.
    pub(crate) fn refuse_press(&mut self, state: &mut SharedState, index: usize) {
        if state.script().is_none() {
            let reason = Script::default().refusal(&state.run.read(), index, state.environment.lang);
            state.notice = reason.map(|reason| reason.text().into());
            return;
        }
        self.refused_ms = Some(state.environment.input_time_ms);
        self.hides_result = is_result_pending(state);
        let has_unread_result = !self.hides_result && self.has_just_moved(state);
        self.refusal = Some(Refusal::Press { index, is_aside: has_unread_result });
    }

    /// Turns the traffic on if the button at `index` needs it. Returns the earlier moves that this has left out, if any.
    fn start_missing_traffic(&mut self, state: &mut SharedState, index: usize) -> Option<Refusal> {
        let traffic = state.script()?.missing_traffic(&state.run.read(), index)?;
        let now_us = state.run.read().now_us();
        state.begin_edit_group();
        editing::edit(self, state, Edit::Setting(traffic.key, &traffic.other_value));
        // A long run would otherwise reach the time of the press only in later frames. Without latency, it may never do so.
        state.run.edit(|session| session.advance(now_us, MAX_LINK_CURSOR));
        self.refusal.take()
    }

    /// Makes the moves of the latest press that the cursor has reached.
    pub(super) fn continue_press(&mut self, state: &mut SharedState) {
        while let Some(due) = self.press.plan.first().map(|next| next.position) {
            let now = state.run.read().cursor_position();
            // Playback may run out of events just before the move's time.
            let has_run_out = state.player.is_idle && !state.player.is_held;
            if now.step < due.step || (now.now_us < due.now_us && !has_run_out) {
                return;
            }
            self.make_next_move(state);
        }
    }

    /// Makes a pending fault before the user's next move, which has `actions`, could cancel it. The cursor skips to the fault's
    /// moment, unless the move is on a message or timer, which might be gone by then.
    pub(super) fn hasten_fault(&mut self, state: &mut SharedState, actions: &[Action]) {
        use Action::{Delay, Deliver, Drop, Duplicate, Fire, Hold};
        let stays =
            matches!(actions, [Drop(_) | Hold(_) | Deliver(_) | Duplicate(_) | Delay { .. } | Fire { .. }]);
        // A user who has gone back in time is choosing another future.
        let is_current = state.run.read().state().actions_applied() == state.run.read().run().actions().len();
        if !is_current || !self.press.has_pending_fault() {
            return;
        }
        state.begin_edit_group();
        self.hastened.push((state.run.read().spec_at_cursor(), self.press.clone()));
        while self.press.has_pending_fault() {
            if stays {
                self.press.plan[0].position = state.run.read().cursor_position();
            }
            self.make_next_move(state);
        }
    }

    /// Makes a hastened fault pending again, if an undo has returned to the moment before that.
    pub(super) fn resume_press(&mut self, state: &mut SharedState) {
        let now = state.run.read().spec_at_cursor();
        let Some((_, press)) = self.hastened.iter().rfind(|(run, _)| *run == now).cloned() else { return };
        // The sentence must not say that the fault was taken back.
        let kind = MoveKind::Undo(Vec::new(), None);
        state.record_move(Some(kind.clone()));
        self.begin_story(state, Some(&kind));
        self.press = press;
    }

    /// Makes the first move of the plan, which must have one. The rest of the plan and the time played outlast that edit.
    fn make_next_move(&mut self, state: &mut SharedState) {
        let mut plan = std::mem::take(&mut self.press.plan);
        let next = plan.remove(0);
        let played_us = self.played_us;
        let waited_us = if next.is_chosen { played_us } else { self.waited_us };
        editing::edit(self, state, Edit::ContinuePress(&next));
        self.press.plan = plan;
        self.played_us = played_us;
        self.waited_us = waited_us;
    }
}
