//! Makes the moves of a button in *Play*.
//!
//! A press has a *plan*, because its fault may need something to disturb. *Crash the coordinator* first starts a transfer, which is
//! a request that the user did not choose, and crashes the coordinator once playback has reached the banks' votes.
//!
//! Any other edit would invalidate the plan. So if the user moves again before then, the fault is *hastened*: it is made at once,
//! before their move. The run's link has the planned moves as ordinary actions, and so has the run itself once *Play* closes.

use faultscope_framework::run::move_log::MoveKind;
use faultscope_framework::run::session::{MAX_LINK_CURSOR, Session};
use faultscope_framework::run::view::View;
use faultscope_lab::i18n::fill;
use faultscope_lab::open_error::OpenError;
use faultscope_lesson::narrator::{PlannedMove, Script};
use faultscope_sim::Action;

use super::pacing::FIRST_STOP_US;
use super::{Play, is_result_pending};
use crate::handlers::editing::{self, Edit};
use crate::narrator::{Refusal, control_label};
use crate::state::SharedState;
use crate::state::linked_view::PRESSED;
use crate::strings;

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

    /// Returns a copy of `session` that has the planned moves in its future.
    fn planned_run(&self, session: &Session) -> Result<Session, OpenError> {
        let mut planned = session.fork();
        for next in &self.plan {
            planned.go_to(next.position, u64::MAX);
            planned.extend_edit(&next.actions)?;
        }
        planned.go_to(session.cursor_position(), u64::MAX);
        Ok(planned)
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

    /// Returns whether the latest press has another move to make. That of a link is among the run's own actions.
    pub(super) fn has_next_move(&self, state: &SharedState) -> bool {
        let session = state.run.read();
        let applied = session.state().actions_applied();
        let is_linked = state.moves.planned_after.is_some_and(|count| count <= applied as u64)
            && applied < session.run().actions().len();
        is_linked || !self.press.plan.is_empty()
    }

    /// Keeps the moves that have yet to be made in the run's link.
    pub(super) fn link_planned_moves(&self, state: &mut SharedState) {
        if !self.press.plan.is_empty() {
            state.moves.planned_after = Some(state.run.read().run().actions().len() as u64);
        }
        if self.press.plan.is_empty() || state.is_figure {
            state.run.handle.write(|session| session.set_planned_run(None));
        } else if state.run.is_edited {
            // An impossible move is reported when it is due.
            let planned = self.press.planned_run(&state.run.read()).ok();
            state.run.handle.write(|session| session.set_planned_run(planned.as_ref()));
        }
    }

    /// Notes for the link which button's fault is still to strike, and stops announcing a link's once it has.
    pub(super) fn follow_pending_fault(&mut self, state: &mut SharedState) {
        let session = state.run.read();
        if self.is_press_linked {
            if state
                .moves
                .pending_press
                .is_some_and(|[_, count]| count > session.state().actions_applied() as u64)
            {
                return;
            }
            self.is_press_linked = false;
            self.refusal.take_if(|refusal| matches!(refusal, Refusal::Earlier(_)));
        }
        state.moves.pending_press =
            self.press.plan.iter().rposition(|planned| planned.is_chosen).map(|fault| {
                let planned: usize =
                    self.press.plan[..=fault].iter().map(|planned| planned.actions.len()).sum();
                [self.press.button as u64, (session.run().actions().len() + planned) as u64]
            });
    }

    /// Names the button whose fault the link has after its cursor, if any.
    pub(super) fn announce_linked_press(&mut self, state: &mut SharedState, view: &View) {
        let Some(&[button, count]) = view.get(PRESSED) else { return };
        let (session, lang) = (state.run.read(), state.environment.lang);
        let label = usize::try_from(button).ok().and_then(|index| control_label(&session, index, lang));
        if let Some(label) = label.filter(|_| count <= session.run().actions().len() as u64) {
            state.moves.pending_press = Some([button, count]);
            state.moves.linked.add_planned_moves(&session, button as usize, count as usize);
            self.is_press_linked = true;
            self.refusal = Some(Refusal::Earlier(fill!(strings::STILL_TO_STRIKE, lang, label)));
        }
    }

    /// Adds a pending fault to the run at its own moment, because no other activity would make it.
    pub(super) fn schedule_pending_fault(&self, state: &mut SharedState) {
        state.run.handle.write(|session| session.set_planned_run(None));
        if self.press.has_pending_fault() {
            let planned = self.press.planned_run(&state.run.read());
            match planned {
                Ok(planned) => state.run.edit(|session| *session = planned),
                Err(error) => state.report_rejection(&error),
            }
            state.player.playback.reset_end_detection();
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
