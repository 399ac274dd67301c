//! The second run, which is shown beside the displayed one.

use faultscope_framework::run::perspective::Perspective;
use faultscope_sim::Action;

use super::SharedState;
use crate::comparison::ComparisonRun;
use crate::strings;
use crate::view_mode::ViewMode;

impl SharedState {
    /// Opens the comparison that the run's link requests, or closes it if there is none. A notice explains a
    /// failure.
    pub(crate) fn open_comparison(&mut self) {
        self.comparison = None;
        let Some(versus) = self.run.read().comparison().cloned() else { return };
        let opened = ComparisonRun::open(&self.run.read(), versus);
        self.run.edit(|session| session.set_comparison(opened.as_ref().ok().map(ComparisonRun::versus)));
        match opened {
            Ok(mut comparison) => {
                comparison.follows_time = self.is_figure;
                comparison.handle.write(|second| second.set_perspective(self.run.read().perspective()));
                self.comparison = Some(comparison);
                if self.layout.view_mode != ViewMode::Presentation {
                    self.layout.view_mode = ViewMode::Inspect;
                }
            }
            Err(error) => {
                let lang = self.environment.lang;
                self.notice =
                    Some(strings::COMPARISON_FAILED.fill(lang, &[("reason", &error.message(lang))]).into());
            }
        }
    }

    /// Changes how both runs are looked at.
    pub(crate) fn set_perspective(&mut self, perspective: Perspective) {
        self.run.edit(|session| session.set_perspective(perspective));
        if let Some(comparison) = &self.comparison {
            comparison.handle.write(|second| second.set_perspective(perspective));
        }
    }

    /// Mirrors actions to the comparison run. Returns an error message if they do not apply there.
    pub(crate) fn mirror_actions(&mut self, actions: &[Action]) -> Option<String> {
        let comparison = self.comparison.as_mut()?;
        let lang = self.environment.lang;
        let failure = comparison.mirror_actions(actions).err();
        self.run.edit(|session| session.set_comparison(Some(comparison.versus())));
        let description = failure?.message(lang);
        let [_, name] = comparison.summary(&self.run.read(), lang).names;
        Some(strings::NOT_APPLICABLE.fill(lang, &[("second", &name), ("what", &description)]))
    }
}
