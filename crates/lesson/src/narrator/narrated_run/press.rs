//! The moves of a button.
//!
//! A press has a *plan*, because its fault may need something to disturb. *Crash the coordinator* first starts a transfer, which is
//! a request that the user did not choose, and crashes the coordinator once playback has reached the banks' votes.
//!
//! Any other edit would invalidate the plan. So if the user of *Play* moves again before then, the fault is *hastened*: it is made at
//! once, before their move.

use std::sync::Arc;

use faultscope_framework::run::move_log::{MoveKind, applied_actions};
use faultscope_framework::run::session::{CursorPosition, Session};
use faultscope_lab::i18n::{Lang, fill};
use faultscope_lab::open_error::OpenError;
use faultscope_sim::Action;

use super::NarratedRun;
use crate::narrator::planner::PlannedMove;
use crate::narrator::remark::Remark;
use crate::narrator::script::Script;
use crate::narrator::slices::Job;
use crate::strings;

/// A press of a button, which may take several moves.
#[derive(Clone, Default)]
pub(super) struct Press {
    /// The index of the button among the controls.
    pub(super) button: usize,
    /// The moves that have yet to be made.
    pub(super) plan: Vec<PlannedMove>,
    /// The move that its owner is applying.
    pub(super) taken: Option<PlannedMove>,
    urgency: Urgency,
    /// Its fault, if that has been made and the requests after it have yet to be planned.
    unfinished: Option<PlannedMove>,
    /// Whether a link's author made the press.
    pub(super) is_linked: bool,
    /// The label of a figure's button, if it is the author's.
    pub(super) label: Option<String>,
    /// What a figure says until the first event of the latest move.
    pub(super) lead: Lead,
    /// The virtual time in microseconds up to which that is [`Lead::Button`], if it ever is.
    names_button_until_us: Option<u64>,
    /// Whether it gives several commands, which the reader has not given one by one.
    pub(super) is_series: bool,
    /// Whether it makes moves at several times, such as the steps of a load test.
    pub(super) has_steps: bool,
}

/// Which moves of a plan are due before the cursor has reached them.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum Urgency {
    #[default]
    None,
    /// The first. The cursor skips to it.
    First,
    /// All up to the fault. The cursor skips to each.
    Fault,
    /// All up to the fault, at the cursor.
    FaultAtCursor,
}

/// What a figure says between a move and its first event.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Lead {
    /// The move.
    #[default]
    Move,
    /// The button, which has begun with several moves at once or with a series of commands.
    Button,
    /// What it said before, because the move is a further command of a series.
    Earlier,
}

impl Press {
    /// Creates the rest of a press that a link's author has made.
    pub(super) fn linked(button: usize, plan: Vec<PlannedMove>) -> Self {
        Self { button, plan, is_linked: true, ..Self::default() }
    }

    /// Returns whether it has started its request, but has yet to make its fault.
    fn has_pending_fault(&self) -> bool {
        self.plan.iter().any(|planned| planned.is_chosen)
    }

    /// Returns its fault, if that is the latest move before the cursor and the requests after it have yet to be planned.
    pub(super) fn unfinished_fault(&self, session: &Session) -> Option<&PlannedMove> {
        self.unfinished.as_ref().filter(|_| is_after_last_action(session))
    }

    /// Returns the sentence that the reader has pressed the button, if its label is the author's.
    pub(super) fn name_button(&self, lang: Lang) -> Option<Remark> {
        let clause = fill!(strings::NARRATOR_PRESSED, lang, label = self.label.as_ref()?);
        Some(Remark::of_move(&fill!(strings::NARRATOR_SENTENCE, lang, clause)))
    }
}

fn is_after_last_action(session: &Session) -> bool {
    applied_actions(session).len() == session.run().actions().len()
}

fn is_chosen_command(planned: &PlannedMove) -> bool {
    planned.is_chosen && planned.actions.iter().all(|it| matches!(it, Action::Command { .. }))
}

impl NarratedRun {
    /// Returns whether a press of the lab's button at `index` in *Play* must wait for the forecast. Whether the button makes its
    /// requests depends on the story, and must not on how far the forecast has come.
    pub fn press_needs_story(&self, script: &Script, session: &Session, index: usize) -> bool {
        self.is_forecasting() && self.press.plan.is_empty() && script.has_requests(session, index)
    }

    /// Prepares a press of the lab's button at `index` in *Play*, and returns whether it only repeats the one whose fault is still to
    /// strike. In any case, that fault is [hastened](Self::hasten).
    pub fn prepare_press(&mut self, session: &Session, index: usize) -> bool {
        let is_repeated = self.press.has_pending_fault() && self.press.button == index;
        self.hasten(session, &[]);
        is_repeated
    }

    /// Starts to find the moves of that press. Nothing may edit the run until they are [made](Self::press).
    pub fn plan_press(&self, script: &Arc<Script>, session: &Session, index: usize) -> Job<Vec<PlannedMove>> {
        script.plan_press(session, index, self.telling.is_finished)
    }

    /// Presses the lab's button at `index` in *Play*, and returns whether its `plan` has a move. The first is then
    /// [due](Self::due_move). `real_us` is the real time, in microseconds from an arbitrary start.
    pub fn press(&mut self, index: usize, plan: Vec<PlannedMove>, real_us: u64) -> bool {
        if plan.is_empty() {
            self.refuse_press(index, real_us);
            return false;
        }
        self.cancel_press();
        self.press = Press { button: index, plan, urgency: Urgency::First, ..Press::default() };
        true
    }

    /// Presses the figure's button at `index`, which has this plan in the session. `label` is its author's, if any.
    pub fn press_with_plan(
        &mut self,
        session: &Session,
        index: usize,
        label: Option<String>,
        plan: Vec<PlannedMove>,
    ) {
        let now_us = session.now_us();
        let starts_now =
            |index: usize| plan.get(index).is_some_and(|planned| planned.position.now_us <= now_us);
        let is_series = starts_now(0) && plan.iter().filter(|planned| is_chosen_command(planned)).count() > 1;
        let names_button = starts_now(1) || (is_series && is_chosen_command(&plan[0]));
        let mut times_us = plan.iter().filter(|it| it.is_chosen).map(|it| it.position.now_us);
        let first_us = times_us.next();
        let has_steps = times_us.any(|time_us| Some(time_us) != first_us);
        self.cancel_press();
        let names_button_until_us = names_button.then_some(now_us);
        self.press = Press {
            button: index,
            plan,
            label,
            names_button_until_us,
            is_series,
            has_steps,
            ..Press::default()
        };
    }

    /// Drops the moves that the latest press has yet to make.
    pub fn cancel_press(&mut self) {
        self.press = Press::default();
        self.played_us = 0;
        self.waited_us = 0;
        self.told_step = None;
    }

    /// Returns the moves that the latest press has yet to make.
    pub fn plan(&self) -> &[PlannedMove] {
        &self.press.plan
    }

    /// Returns the index of the button whose fault is still to strike, if any.
    pub fn waiting_button(&self) -> Option<usize> {
        self.press.has_pending_fault().then_some(self.press.button)
    }

    /// Returns whether the latest press has yet to make its first move, which begins an edit that the others extend.
    pub fn is_press_new(&self) -> bool {
        self.press.urgency == Urgency::First
    }

    /// Takes the next move of the latest press, if playback has `reached` it or it cannot wait. The caller must apply it at its
    /// position, [record](Self::record) it, and ask again.
    pub fn due_move(&mut self, session: &Session, reached: CursorPosition) -> Option<PlannedMove> {
        let press = &mut self.press;
        press.taken = None;
        let due = press.plan.first()?.position;
        if press.urgency == Urgency::None && (reached.step < due.step || reached.now_us < due.now_us) {
            return None;
        }
        let mut next = press.plan.remove(0);
        if press.urgency == Urgency::FaultAtCursor {
            next.position = session.cursor_position();
        }
        if press.urgency == Urgency::First || !press.has_pending_fault() {
            press.urgency = Urgency::None;
        }
        press.lead = if press.names_button_until_us >= Some(due.now_us) {
            Lead::Button
        } else if press.is_series && is_chosen_command(&next) {
            Lead::Earlier
        } else {
            Lead::Move
        };
        press.unfinished = next.unfinished_button.map(|_| next.clone());
        press.taken = Some(next.clone());
        Some(next)
    }

    /// Takes over the requests that follow the press's fault, once that has been forecast.
    pub(super) fn add_later_requests(&mut self, session: &Session) {
        if self.forecaster.story().is_some() && self.press.unfinished_fault(session).is_some() {
            self.press.unfinished = None;
            self.press.plan = std::mem::take(&mut self.forecaster.later_requests);
        }
    }

    /// Makes a pending fault due, before the user's next move in *Play*, which has `actions`, could cancel it. The cursor will skip
    /// to the fault's moment, unless the move is on a message or timer, which might be gone by then.
    pub fn hasten(&mut self, session: &Session, actions: &[Action]) {
        use Action::{Delay, Deliver, Drop, Duplicate, Fire, Hold};
        let is_own_move = self.press.taken.is_some();
        // A user who has gone back in time is choosing another future.
        if is_own_move || !is_after_last_action(session) || !self.press.has_pending_fault() {
            return;
        }
        self.hastened.push((session.spec_at_cursor(), self.press.clone()));
        self.press.urgency = match actions {
            [Drop(_) | Hold(_) | Deliver(_) | Duplicate(_) | Delay { .. } | Fire { .. }] => {
                Urgency::FaultAtCursor
            }
            _ => Urgency::Fault,
        };
    }

    /// Returns whether a fault has been [hastened](Self::hasten), and has yet to be made. One undo should take back both it and the
    /// user's next move.
    pub const fn has_hastened_fault(&self) -> bool {
        matches!(self.press.urgency, Urgency::Fault | Urgency::FaultAtCursor)
    }

    /// Counts a passage that has been skipped as played for at least `real_us` microseconds, so that the rest comes sooner.
    pub fn skip_passage(&mut self, real_us: u64) {
        self.played_us = self.played_us.max(real_us);
    }

    /// Makes a hastened fault pending again, if an undo has returned to the moment before that.
    pub(super) fn resume_hastened_press(&mut self, session: &Session) {
        let now = session.spec_at_cursor();
        let Some((_, press)) = self.hastened.iter().rfind(|(run, _)| *run == now) else { return };
        self.press = Press { is_linked: false, ..press.clone() };
        // The sentence must not say that the fault was taken back.
        self.log.record(Some(MoveKind::Undo(Vec::new(), None)), session);
    }

    /// Returns a copy of `session` that has the planned moves in its future.
    ///
    /// # Errors
    /// Returns why the run rejects one of them.
    pub fn planned_run(&self, session: &Session) -> Result<Session, OpenError> {
        let mut planned = session.fork();
        for next in &self.press.plan {
            planned.go_to(next.position, u64::MAX);
            planned.extend_edit(&next.actions)?;
        }
        planned.go_to(session.cursor_position(), u64::MAX);
        Ok(planned)
    }
}
