//! The second run of a figure that shows two side by side.
//!
//! Its session is the shared state's comparison. It has a [`NarratedRun`] of its own, like the main run.

use faultscope_framework::run::comparison::ComparisonSpec;
use faultscope_framework::run::move_log::MoveKind;
use faultscope_framework::run::session::{CursorPosition, Session};
use faultscope_lab::open_error::OpenError;
use faultscope_lesson::block::Figure;
use faultscope_lesson::narrator::{NarratedRun, Presentation, Refusal};
use faultscope_sim::ScheduledAction;

use super::{LiveFigure, sentence_of};
use crate::comparison::open_counterpart;
use crate::state::SharedState;
use crate::state::embed::MAX_SEEK_STEPS;

/// What the figure keeps about its second run.
#[derive(Default)]
pub(super) struct SecondRun {
    pub(super) narrated: NarratedRun,
    /// Its actions after the latest move that has been recorded.
    actions: Vec<ScheduledAction>,
    /// The next position of the main run at which the second has a move to make, or more to say.
    pub(super) stop: Option<CursorPosition>,
}

impl SecondRun {
    /// Creates the state of a run in which the reader has made no move.
    pub(super) fn new(narrated: NarratedRun, session: &Session) -> Self {
        Self { narrated, actions: session.run().actions().to_vec(), stop: None }
    }

    fn record(&mut self, kind: Option<MoveKind>, session: &Session, state: &SharedState) {
        self.narrated.record(session, kind.clone());
        self.narrated.follow(session, kind.as_ref(), state.input_time_us(), state.environment.lang);
        self.actions = session.run().actions().to_vec();
    }
}

impl LiveFigure {
    pub(super) fn open_second_run(&mut self, state: &mut SharedState) -> Result<(), OpenError> {
        let Figure { start, script, is_lab_start, .. } = &*self.figure;
        let Some(versus) = start.comparison() else { return Ok(()) };
        let mut second = open_counterpart(start, versus, Some(script))?.session;
        self.second = SecondRun::new(NarratedRun::new(Presentation::Figure), &second);
        state.run.edit(|main| {
            if *is_lab_start && script.warm_up(&mut second).is_ok() && second.now_us() > main.now_us() {
                main.advance(second.now_us(), MAX_SEEK_STEPS);
            }
            main.set_comparison(Some(ComparisonSpec::Run(Box::new(second.spec_without_cursor()))));
        });
        state.open_comparison();
        Ok(())
    }

    /// Makes a move in the second run, if there is one.
    pub(super) fn edit_second_run(
        &mut self,
        state: &mut SharedState,
        edit: &dyn Fn(&mut Session) -> Result<Option<MoveKind>, OpenError>,
    ) {
        let Some(comparison) = &state.comparison else { return };
        match comparison.handle.write(edit) {
            Ok(kind) => self.second.record(kind, &comparison.handle.read(), state),
            Err(error) => {
                let refusal = Refusal::Gesture(error.message(state.environment.lang));
                self.second.narrated.set_refusal(Some(refusal));
            }
        }
        state.run.edit(|main| main.set_comparison(Some(comparison.versus())));
    }

    /// Returns the sentence on the second run, if there is one, and notes when playback must next stop for it.
    pub(super) fn narrate_second_run(&mut self, state: &mut SharedState, is_frame: bool) -> Option<String> {
        let second = &mut self.second;
        state.comparison.as_mut()?.follow(&state.run.read(), false);
        let handle = &state.comparison.as_ref()?.handle;
        if let Some(gesture) = MoveKind::edit(&second.actions, &handle.read()) {
            second.record(Some(gesture), &handle.read(), state);
        }
        if state.run.is_edited {
            handle.write(|session| second.narrated.link_plan(session));
        }
        let session = handle.read();
        second.narrated.hold_event(self.progress.keeps_event);
        if !is_frame || !second.narrated.is_up_to_date(&session) {
            second.narrated.update(&self.figure.script, &session, state.environment.lang);
        }
        // Playback follows the main run, so the stop must be a position in that.
        second.stop = second.narrated.next_stop(&session).map(|CursorPosition { now_us, .. }| {
            state.run.handle.write(|main| {
                main.play_ahead(now_us, MAX_SEEK_STEPS);
                CursorPosition { step: main.run().steps_until(now_us), now_us }
            })
        });
        Some(sentence_of(&second.narrated))
    }
}
