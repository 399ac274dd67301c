//! *Play*: starts its quiet run, makes the moves of a press, and keeps the narrator and playback in step.
//!
//! The user makes *moves*, such as crashing a server. After each, the run is simulated ahead to make a *story*: the events that the
//! narrator will tell, up to the result. A *stop* is a position at which it has something new to say. Moves that follow each other
//! too quickly for their results to be read are a *burst*.

mod press;

use faultscope_catalogue::places::Place;
use faultscope_framework::run::focus::Focus;
use faultscope_lab::interaction::Interaction;
use faultscope_sim::RunSpec;

use self::press::PendingPress;
use super::narration;
use super::pacing::{self, MIN_SHARE_US};
use crate::activity::{Activity, Event, FrameUse, PanelChange};
use crate::handlers::editing::{self, Edit};
use crate::handlers::{intents, playback};
use crate::input::Input;
use crate::intent::Intent;
use crate::state::SharedState;
use crate::state::moves::PendingStart;

/// The state of *Play*, besides the narration of its run.
#[derive(Default)]
pub(super) struct Play {
    /// Whether playback ran when the narrator last spoke.
    was_playing: bool,
    /// The real time for which the latest move had played when the label in the picture last changed, in microseconds.
    labeled_us: u64,
    pending: Option<PendingPress>,
}

impl Activity for Play {
    fn on_intent(&mut self, state: &mut SharedState, intent: Intent) {
        if playback::interrupt(self, state, &intent) {
            return;
        }
        match intent {
            Intent::Press(index) => return self.press(state, index),
            Intent::Restart => return self.start_again(state),
            Intent::SwitchActivity(Some(_)) => self.hasten_fault(state, &[]),
            Intent::RunTo(_) | Intent::RunUntil(_) => _ = state.moves.narrated.set_refusal(None),
            _ => {}
        }
        let is_refused_tap = matches!(intent, Intent::Interact { interaction: Interaction::Refuse(_), .. });
        intents::apply(self, state, intent);
        if is_refused_tap {
            let real_us = state.input_time_us();
            state.moves.narrated.note_refused_tap(real_us);
        }
    }

    fn on_input(&mut self, state: &mut SharedState, input: &Input) -> bool {
        if matches!(input, Input::ResumePress) {
            self.resume_press(state);
        }
        false
    }

    fn pending_press(&self) -> Option<usize> {
        self.pending.as_ref().map(|pending| pending.index)
    }

    fn has_work(&self, state: &SharedState) -> bool {
        match self.pending.as_ref().and_then(|pending| pending.plan.as_ref()) {
            Some(plan) => !plan.is_done(),
            None => state.moves.narrated.is_forecasting(),
        }
    }

    fn work(&mut self, state: &mut SharedState) {
        if let Some(plan) = self.pending.as_mut().and_then(|pending| pending.plan.as_mut()) {
            plan.run_slice();
        } else if let Some(code) = state.narrator_code {
            (code.forecast_slice)(&mut state.moves.narrated);
        }
    }

    fn refuse(&mut self, state: &mut SharedState, reason: String) {
        narration::refuse(state, reason);
    }

    fn on_event(&mut self, state: &mut SharedState, event: Event<'_>) {
        match event {
            Event::BeforeMove(actions) => self.hasten_fault(state, actions),
            Event::ViewLinked(view) => {
                state.run.handle.write(|session| state.moves.narrated.resume_linked_press(view, session));
                state.run.is_edited |= !state.moves.narrated.plan().is_empty();
            }
            Event::Closed => {
                schedule_pending_fault(state);
                end_edit_group(state);
                state.moves.narrated.close();
                self.update_label(state);
            }
            _ => narration::on_event(state, event),
        }
    }

    fn begin_frame(&mut self, state: &mut SharedState, _: u64) -> FrameUse {
        if self.pending.is_some() || (self.has_work(state) && state.player.is_continuous()) {
            return FrameUse::Wait;
        }
        pacing::plan_passage(state, None);
        while pacing::skip_empty_passage(state) {
            self.make_due_moves(state);
            pacing::plan_passage(state, None);
        }
        FrameUse::Playback
    }

    fn update(&mut self, state: &mut SharedState, is_frame: bool) -> PanelChange {
        state.request_narrator();
        // The plan of a pending press needs the run as it is, and its first move may end a group of edits.
        if self.pending.as_ref().is_none_or(|pending| pending.plan.is_none()) {
            self.open_pending_start(state);
            self.make_due_moves(state);
            end_edit_group(state);
        }
        let is_playing = state.player.playback.is_playing();
        let is_fresh = std::mem::replace(&mut self.was_playing, is_playing) == is_playing && is_frame;
        let has_changed = narration::update(state, is_fresh);
        self.update_label(state);
        PanelChange::text_if(has_changed)
    }
}

impl Play {
    /// Replaces a run that is not the user's own by the variant's start, once the narrator's file has arrived.
    fn open_pending_start(&self, state: &mut SharedState) {
        let Some(narrator) = &state.narrator.narrator else { return };
        let Some(pending) = state.moves.pending_start.take() else { return };
        let session = state.run.read();
        let lab = session.lab();
        let variant = session.variant().info().id;
        // Without its file, the panel has the error. A compiled program suits only the run for which it was opened.
        if narrator.script.start_spec(variant).is_none() || session.settings().needs_file() {
            return;
        }
        let mut start = narrator.script.open_start(lab, variant, Some(&session));
        if let Ok(start) = &mut start {
            start.set_perspective(session.perspective());
        }
        drop(session);
        match start {
            Ok(start) if pending == PendingStart::Push => state.push_run(start),
            Ok(start) => state.replace_run(start),
            Err(message) => return state.notice = Some(message.into()),
        }
        // The short link leads to one variant, without the user's names or program.
        let start = state.run.read().spec_at_cursor();
        let is_usual = lab.opening.parse::<RunSpec>().is_ok_and(|opening| opening.variant == start.variant);
        if is_usual && start.names.is_empty() && !state.run.read().traits().has_editor {
            state.opening = Some((Place::Play, start));
        }
        state.play_if_motion_is_welcome();
    }

    /// Returns to the variant's start. The user's own setup or compiled program stays, and loses only their moves.
    fn start_again(&mut self, state: &mut SharedState) {
        state.notice = None;
        state.layout.overlay = None;
        let is_own_setup = state.moves.narrated.log.is_own_setup;
        if !is_own_setup && !state.run.read().settings().needs_file() {
            state.moves.pending_start = Some(PendingStart::Push);
            return;
        }
        editing::edit(self, state, Edit::UndoAll);
        state.moves.narrated.log.is_own_setup = is_own_setup;
        state.play_if_motion_is_welcome();
    }

    /// Puts the label of the narrator's latest event into the picture.
    fn update_label(&mut self, state: &SharedState) {
        let narrated = &state.moves.narrated;
        let story = if narrated.plan().is_empty() { narrated.story() } else { None };
        let session = state.run.read();
        let label = story.and_then(|story| story.label(&session));
        let shown = session.focus().note.as_ref().filter(|note| note.is_label);
        // Events follow each other closely while messages are in flight, and their labels must not flicker.
        let shown_us = narrated.played_us().checked_sub(self.labeled_us);
        let is_unread = shown.is_some() && shown_us.is_some_and(|shown_us| shown_us < MIN_SHARE_US);
        let is_under_way = narrated.played_us() > 0
            && state.player.is_continuous()
            && !state.player.playback.is_at_decision()
            && (narrated.is_forecasting() || story.is_some_and(|story| story.next_stop(&session).is_some()));
        if label != shown && !(is_unread && is_under_way) {
            let focus = Focus { note: label.cloned(), ..session.focus().clone() };
            drop(session);
            state.run.handle.write(|session| session.set_focus(focus));
            self.labeled_us = narrated.played_us();
        }
    }
}

/// Adds a pending fault to the run at its own moment, because no other activity would make it.
fn schedule_pending_fault(state: &mut SharedState) {
    state.run.handle.write(|session| session.set_planned_actions(None));
    if state.moves.narrated.waiting_button().is_some() {
        let planned = state.moves.narrated.planned_run(&state.run.read());
        match planned {
            Ok(planned) => state.run.edit(|session| *session = planned),
            Err(error) => state.report_rejection(&error),
        }
        state.player.playback.reset_end_detection();
    }
}

/// Ends the input's group of edits, unless *Step by step* has yet to stop the clock as its last.
fn end_edit_group(state: &mut SharedState) {
    if !state.is_step_by_step() {
        state.end_edit_group();
    }
}
