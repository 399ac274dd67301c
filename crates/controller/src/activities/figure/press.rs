//! Makes the moves of a figure's button.
//!
//! A press has a *plan* for each run: a list of moves, each with the position at which it is due. For example, a button may start a
//! request at once, and crash a server while that request is under way. Each frame makes the moves that have become due.

use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::Lang;
use faultscope_lesson::block::ShownControl;
use faultscope_lesson::narrator::PlannedMove;

use super::LiveFigure;
use super::progress::{MoveProgress, RunProgress};
use crate::handlers::editing;
use crate::narrator::Refusal;
use crate::state::SharedState;
use crate::state::embed::MAX_SEEK_STEPS;
use crate::strings;

impl LiveFigure {
    /// Presses the figure's button at `index`. A fault may first start a request, and wait for its moment.
    pub(super) fn press(&mut self, state: &mut SharedState, index: usize) {
        let was_repair = self.view.controls.iter().any(|control| control.index == index && control.is_repair);
        // An impatient reader still gets what they asked for before.
        let chosen = self.progress.planned_moves().filter(|planned| planned.is_chosen);
        if let Some(due_us) = chosen.map(|planned| planned.position.now_us).max() {
            self.make_planned_moves(state, due_us);
            state.play();
        }
        // If that was this button's fault, they have not yet seen it turn into the repair.
        let mut controls = self.shown_controls(state).into_iter();
        let Some(control) = controls.find(|it| it.index == index && it.is_repair == was_repair) else {
            return;
        };
        if self.figure.needs_reset(&control, &state.run.read()) {
            self.reset(state);
        }
        let lang = state.environment.lang;
        let main = self.plan_press(&control, &state.run.read(), lang);
        let second = match &state.comparison {
            Some(comparison) => self.plan_press(&control, &comparison.handle.read(), lang),
            None => Ok(Vec::new()),
        };
        self.play.refusal = main.as_ref().err().cloned().map(Refusal::Gesture);
        self.second.refusal = second.as_ref().err().cloned();
        self.start_press(state, index, main.unwrap_or_default(), second.unwrap_or_default());
    }

    /// Returns the moves of a press in one run, or why there are none. A repair may have nothing to repair in one of two.
    fn plan_press(
        &self,
        control: &ShownControl,
        session: &Session,
        lang: Lang,
    ) -> Result<Vec<PlannedMove>, String> {
        let moves = self.figure.plan(control, session);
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
        let now_us = state.run.read().now_us();
        let has_two_at_once =
            |plan: &[PlannedMove]| plan.get(1).is_some_and(|next| next.position.now_us <= now_us);
        let is_main_combined = has_two_at_once(&main);
        let is_second_combined = has_two_at_once(&second);
        self.progress = MoveProgress {
            main: RunProgress::new(main, now_us),
            second: RunProgress::new(second, now_us),
            pressed: index,
            ..MoveProgress::default()
        };
        state.close_menu();
        self.make_planned_moves(state, now_us);
        self.progress.main.is_combined = is_main_combined || self.progress.main.keeps_sentence;
        self.progress.second.is_combined = is_second_combined || self.progress.second.keeps_sentence;
        state.play();
    }

    /// Makes the moves that are planned up to a virtual time, and brings both runs to that time.
    pub(super) fn make_planned_moves(&mut self, state: &mut SharedState, until_us: u64) {
        if self.progress.planned_moves().all(|planned| planned.position.now_us > until_us) {
            return;
        }
        // An edit of the main run would cancel the press, be repeated in the second run, and close any menu that the reader has
        // opened since. All three are set aside meanwhile.
        let MoveProgress { mut main, mut second, pressed, .. } = std::mem::take(&mut self.progress);
        let comparison = state.comparison.take();
        let shows_popover = state.selection.shows_popover;
        let overlay = state.layout.overlay;
        for planned in main.take_due_moves(until_us) {
            editing::make_planned_move(self, state, &planned);
        }
        state.selection.shows_popover = shows_popover;
        state.layout.overlay = overlay;
        state.comparison = comparison;
        for planned in second.take_due_moves(until_us) {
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
        self.progress = MoveProgress { main, second, pressed, keeps_event: true, ..MoveProgress::default() };
    }
}
