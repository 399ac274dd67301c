//! The link of a session: its run with the moves that are still to come, its cursor, its panels and its view.

use faultscope_sim::{MAX_TIME_US, RunSpec, ScheduledAction};

use super::{CursorPosition, MAX_LOOKAHEAD_STEPS, Session};
use crate::run::view::View;
use crate::run::{comparison, link};

/// The fact that gives the cursor's virtual time in microseconds, if that is later than its step.
pub(super) const TIME_FACT: &str = "at";

impl Session {
    /// Returns the full run spec, including any [planned moves](Self::set_planned_actions), the cursor, the panels and a
    /// fingerprint for detecting behaviour changes.
    pub fn spec(&self) -> RunSpec {
        let mut spec = self.spec_without_fingerprint();
        if let Some(planned) = &self.planned {
            let (step, fingerprint) =
                planned.initial_span_end(self.initial_span_end_us(planned), MAX_LOOKAHEAD_STEPS);
            // Up to the cursor, both runs are the same.
            let is_within_span = self.link_cursor() <= step;
            spec.fingerprint = Some(if is_within_span { fingerprint } else { self.end_fingerprint() });
        } else if !self.is_loading() {
            spec.fingerprint = Some(self.end_fingerprint());
        }
        spec
    }

    /// Like [`Self::spec`], but without the fingerprint, so that it simulates nothing.
    pub fn spec_without_fingerprint(&self) -> RunSpec {
        let mut spec = RunSpec { panels: self.panels.clone(), ..self.spec_at_cursor() };
        if let Some(planned) = &self.planned {
            spec.actions = planned.run.actions().to_vec();
        }
        spec
    }

    /// Returns the link for this run, with its view, its comparison and the user's lesson, if any. Long runs are compressed.
    pub fn link(&self) -> String {
        let link = link::encode_link(&self.spec_with_view(self.view.clone()));
        self.with_user_lesson(match &self.comparison {
            Some(comparison) => comparison::join(&link, comparison),
            None => link,
        })
    }

    /// Returns the [full run spec](Self::spec) with the facts of `view`, the perspective and the cursor's time.
    pub fn spec_with_view(&self, view: View) -> RunSpec {
        let mut spec = self.spec();
        self.with_own_facts(view).append_to(&mut spec.panels);
        spec
    }

    /// Like [`Self::spec_with_view`], but has no fingerprint until that [is prepared](Self::is_link_prepared).
    pub fn known_spec_with_view(&self, view: View) -> RunSpec {
        let mut spec = if self.is_link_prepared() { self.spec() } else { self.spec_without_fingerprint() };
        self.with_own_facts(view).append_to(&mut spec.panels);
        spec
    }

    /// Returns whether [`Self::link`] has room for the whole view.
    pub fn link_holds_view(&self) -> bool {
        self.with_own_facts(self.view.clone()).append_to(&mut self.panels.clone())
    }

    /// Adds the perspective, and the cursor's time.
    fn with_own_facts(&self, mut view: View) -> View {
        self.perspective.add_to(&mut view);
        let is_between_steps =
            self.link_cursor() == self.step() && self.cursor_position() != self.position_after(self.step());
        let now_us = self.loading.map_or(is_between_steps.then(|| self.now_us()), |loading| loading.now_us);
        if let Some(now_us) = now_us {
            view.add(TIME_FACT, &[now_us]);
        }
        view
    }

    /// Returns what the link says about the screen, apart from the perspective and the cursor's time.
    pub const fn view(&self) -> &View {
        &self.view
    }

    /// Sets what the link says about the screen.
    pub fn set_view(&mut self, view: View) {
        self.view = view;
    }

    /// Makes the link name these actions, which differ from the run's only after the cursor. A fault that is still to strike is
    /// then part of the link. `None` returns to the session's own actions. This simulates nothing ahead.
    pub fn set_planned_actions(&mut self, actions: Option<&[ScheduledAction]>) {
        if actions != self.planned.as_ref().map(|planned| planned.run.actions()) {
            self.planned = actions.map(|actions| Box::new(self.active.with_actions(actions.to_vec())));
        }
    }

    /// Returns whether the link can be written without simulating ahead. Its fingerprint is that of a step at least a second after
    /// the last action.
    pub fn is_link_prepared(&self) -> bool {
        self.is_loading() || self.planned.as_deref().unwrap_or(&self.active).knows_initial_span_end()
    }

    /// Simulates at most `max_steps` further steps for the link's fingerprint, on a copy of the run. `max_steps` must be positive.
    pub fn prepare_link(&mut self, max_steps: u64) {
        let until_us = self.initial_span_end_us(self.planned.as_deref().unwrap_or(&self.active));
        let linked = self.planned.as_deref_mut().unwrap_or(&mut self.active);
        linked.approach_initial_span_end(until_us, MAX_LOOKAHEAD_STEPS, max_steps);
    }

    /// Lets the cursor's time pass until `now_us`, in microseconds, but not beyond that of the next step.
    pub fn wait_before_next_step(&mut self, now_us: u64) {
        let (step, now_us) = (self.step(), now_us.min(MAX_TIME_US));
        if step == self.len() {
            self.play_ahead(now_us, 1);
        }
        let next_us = if step < self.len() { self.position_after(step + 1).now_us } else { now_us };
        self.active.set_position(CursorPosition { step, now_us: now_us.min(next_us) });
    }
}
