//! Makes the moves of a figure's button.
//!
//! A press has a *plan* for each run: a list of moves, each with the position at which it is due. For example, a button may start a
//! request at once, and crash a server while that request is under way. Each frame makes the moves that have become due.

use faultscope_framework::run::session::{CursorPosition, Session};
use faultscope_lab::i18n::Lang;
use faultscope_lesson::block::{FigurePlan, ShownControl};
use faultscope_lesson::narrator::{Job, NarratedRun, PlannedMove, Refusal};

use super::{LiveFigure, MoveProgress};
use crate::handlers::editing;
use crate::state::SharedState;
use crate::state::embed::MAX_SEEK_STEPS;
use crate::strings;

/// A press whose plan needs further slices.
pub(super) struct PendingPress {
    pub(super) control: ShownControl,
    pub(super) plan: Job<FigurePlan>,
    /// Whether the figure has been reset for it, which a second time would not help.
    has_reset: bool,
}

impl LiveFigure {
    /// Presses the figure's button at `index`. A fault may first start a request, and wait for its moment.
    pub(super) fn press(&mut self, state: &mut SharedState, index: usize) {
        let perspective = self.figure.perspective_after(index, &state.run.read());
        if let Some(perspective) = perspective {
            state.close_menu();
            return state.set_perspective(perspective);
        }
        let was_repair = self.view.controls.iter().any(|control| control.index == index && control.is_repair);
        // An impatient reader still gets what they asked for before.
        let chosen = self.narrations(state).flat_map(NarratedRun::plan).filter(|planned| planned.is_chosen);
        if let Some(due_us) = chosen.map(|planned| planned.position.now_us).max() {
            self.make_planned_moves(state, due_us);
            state.play();
        }
        // If that was this button's fault, they have not yet seen it turn into the repair.
        let mut controls = self.shown_controls(state).into_iter();
        let Some(control) = controls.find(|it| it.index == index && it.is_repair == was_repair) else {
            return;
        };
        self.plan_press(state, control, false);
    }

    /// Starts to plan a press, and makes it at once if one slice is enough.
    fn plan_press(&mut self, state: &mut SharedState, control: ShownControl, has_reset: bool) {
        let second = state.comparison.as_ref().map(|comparison| comparison.handle.read());
        let mut plan = self.figure.plan_press(&control, &state.run.read(), second.as_deref());
        drop(second);
        plan.run_slice();
        let is_planned = plan.is_done();
        self.pending = Some(PendingPress { control, plan, has_reset });
        if is_planned {
            self.resume_press(state);
        }
    }

    /// Continues the pending press, whose slices have run.
    pub(super) fn resume_press(&mut self, state: &mut SharedState) {
        let Some(PendingPress { control, plan, has_reset }) = self.pending.take() else { return };
        let [main, second] = match plan.finish() {
            FigurePlan::Moves(moves) => moves,
            FigurePlan::NeedsReset if has_reset => Default::default(),
            FigurePlan::NeedsReset => {
                self.reset(state);
                return self.plan_press(state, control, true);
            }
        };
        let lang = state.environment.lang;
        let main = self.check_moves(main, &control, &state.run.read(), lang);
        let second = match &state.comparison {
            Some(comparison) => self.check_moves(second, &control, &comparison.handle.read(), lang),
            None => Ok(second),
        };
        state.moves.narrated.set_refusal(main.as_ref().err().cloned().map(Refusal::Gesture));
        self.second.narrated.set_refusal(second.as_ref().err().cloned().map(Refusal::Gesture));
        self.start_press(state, control.index, main.unwrap_or_default(), second.unwrap_or_default());
    }

    /// Returns the moves of a press in one run, or why there are none. A repair may have nothing to repair in one of two.
    fn check_moves(
        &self,
        moves: Vec<PlannedMove>,
        control: &ShownControl,
        session: &Session,
        lang: Lang,
    ) -> Result<Vec<PlannedMove>, String> {
        if let Some(reason) =
            moves.iter().find_map(|planned| self.figure.unnamed_join(&planned.actions, lang))
        {
            return Err(reason);
        }
        if moves.is_empty() && !control.is_repair {
            let reason = self.figure.refusal(control.index, session, lang);
            return Err(reason.unwrap_or_else(|| strings::NOTHING_TO_ACT_ON.get(lang).to_owned()));
        }
        Ok(moves)
    }

    /// Makes the first moves of a press of the button at `index`, given its plan in each run.
    fn start_press(
        &mut self,
        state: &mut SharedState,
        index: usize,
        main: Vec<PlannedMove>,
        second: Vec<PlannedMove>,
    ) {
        if main.is_empty() && second.is_empty() {
            return;
        }
        let label = self.figure.author_label(index);
        state.moves.narrated.press_with_plan(&state.run.read(), index, label.clone(), main);
        if let Some(comparison) = &state.comparison {
            self.second.narrated.press_with_plan(&comparison.handle.read(), index, label, second);
        }
        self.progress = MoveProgress::default();
        state.close_menu();
        state.run.is_edited = true;
        let now_us = state.run.read().now_us();
        self.make_planned_moves(state, now_us);
        state.play();
    }

    /// Makes the moves that are planned up to a virtual time, and brings both runs to that time.
    pub(super) fn make_planned_moves(&mut self, state: &mut SharedState, until_us: u64) {
        if self
            .narrations(state)
            .flat_map(NarratedRun::plan)
            .all(|planned| planned.position.now_us > until_us)
        {
            return;
        }
        // Both runs follow one clock, but have different steps.
        let reached = CursorPosition { step: u64::MAX, now_us: until_us };
        // An edit of the main run would be repeated in the second run, cancel its press, and close any menu that the reader has
        // opened since. All three are set aside meanwhile.
        let comparison = state.comparison.take();
        let second = std::mem::take(&mut self.second);
        let shows_popover = state.selection.shows_popover;
        let overlay = state.layout.overlay;
        loop {
            let Some(planned) = state.moves.narrated.due_move(&state.run.read(), reached) else { break };
            editing::make_planned_move(self, state, &planned);
        }
        state.selection.shows_popover = shows_popover;
        state.layout.overlay = overlay;
        state.comparison = comparison;
        self.second = second;
        while let Some(planned) =
            state.comparison.as_ref().and_then(|it| self.second.narrated.due_move(&it.handle.read(), reached))
        {
            self.edit_second_run(state, &|session| {
                session.go_to(planned.position, u64::MAX);
                session.apply_actions(&planned.actions)?;
                Ok(Some(planned.kind(session)))
            });
        }
        for run in state.comparison.iter().map(|comparison| &comparison.handle).chain([&state.run.handle]) {
            if run.read().now_us() < until_us {
                run.write(|session| session.advance(until_us, MAX_SEEK_STEPS));
            }
        }
        self.progress = MoveProgress { keeps_event: true, ..MoveProgress::default() };
    }
}
