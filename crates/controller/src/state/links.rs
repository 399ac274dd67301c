//! The panels, the lesson and the view that a run's link records.

use faultscope_framework::run::link;
use faultscope_framework::run::view::View;
use faultscope_sim::RunSpec;

use super::SharedState;
use crate::lesson::RECORDER_PARAM;
use crate::panel_params;

impl SharedState {
    /// Restores the panels named in the run's link, leaving unspecified ones unchanged.
    pub(crate) fn restore_panels(&mut self) {
        let lab = self.run.read().lab();
        let (tab, overlay) = panel_params::parse(lab, self.run.read().panels());
        if let Some(Err(error)) = panel_params::experiment_index(lab, self.run.read().panels()) {
            self.notice = Some(error.message(self.environment.lang).into());
        }
        self.layout.tab = tab.unwrap_or(self.layout.tab);
        if overlay.is_some() && !self.environment.is_embedded {
            self.layout.overlay = overlay;
        }
        self.layout.is_recording |= self.run.read().panels().iter().any(|panel| panel == RECORDER_PARAM);
        self.store_panels();
    }

    /// Stores the visible panels and the lesson in the run's link.
    pub(crate) fn store_panels(&mut self) {
        let mut params = panel_params::encode(self.run.read().lab(), self.layout.tab, self.layout.overlay);
        params.extend(self.lesson.state.url_param());
        if let Some(id) = self.switched_activity() {
            params.push(id.to_owned());
        }
        if self.layout.is_recording {
            params.push(RECORDER_PARAM.to_owned());
        }
        self.run.handle.write(|session| session.set_panels(params));
        self.store_lesson_link();
    }

    /// Stores the view and the user's lesson in the link, and the shorter link that the address bar shows for a lesson's step,
    /// a puzzle or the opening scenario, if any.
    pub(crate) fn store_lesson_link(&mut self) {
        let view = self.current_view();
        let link = self.short_link(&view);
        self.run.handle.write(|session| {
            session.set_view(view);
            session.set_scenario_link(link);
            session.set_user_lesson(self.lesson.user_text.clone());
        });
    }

    /// Implements [`Self::short_link`].
    pub(super) fn find_short_link(&mut self, view: &View) -> Option<String> {
        let link = self.short_lesson_link(view).or_else(|| self.scenario_link(view));
        link.or(self.opening_link(view))
    }

    /// Returns the run of the open puzzle's position, with what the page shows of its ending.
    pub(crate) fn puzzle_position(&self) -> Option<String> {
        let (spec, view) = self.puzzle_link.as_ref()?;
        let mut spec = spec.clone();
        view.append_to(&mut spec.panels);
        Some(spec.to_string())
    }

    /// Returns the link to a lesson's step or a puzzle's position, if the displayed run must not stand for that.
    fn scenario_link(&self, view: &View) -> Option<String> {
        let mut spec: RunSpec = match &self.puzzle_link {
            Some((spec, _)) => spec.clone(),
            None => self.lesson.state.active()?.scenario_link()?.parse().ok()?,
        };
        view.append_to(&mut spec.panels);
        Some(link::encode_link(&spec))
    }
}
