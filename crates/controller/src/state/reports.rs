//! Descriptions of the run for screen readers, and warnings about a link's actions.

use faultscope_lesson::language::ignored_actions;

use super::SharedState;
use crate::lesson::LessonState;

/// The number of actions without effect that a notice names.
const MAX_WARNINGS: usize = 3;

/// Something to tell the user about the run.
#[derive(Clone, Copy)]
pub(crate) enum Report {
    /// The step at the cursor.
    Step,
    /// That step during playback, if there is time to hear it. Holds the frame's timestamp in milliseconds.
    StepDuringPlayback(f64),
    /// The playback that has just stopped.
    Summary,
    /// The actions of a link that have had no effect.
    IgnoredActions,
}

impl SharedState {
    pub(super) fn make_report(&mut self, report: Report) {
        let lang = self.environment.lang;
        match report {
            Report::Step => self.live_region.announce_step(&self.run.read(), lang),
            Report::StepDuringPlayback(now_ms) => {
                self.live_region.announce_throttled(&self.run.read(), now_ms, lang);
            }
            Report::Summary => self.live_region.announce_summary(&self.run.read(), lang),
            Report::IgnoredActions => report_ignored_actions(self),
        }
    }
}

/// Adds the first few of a link's actions that have no effect to the notice.
fn report_ignored_actions(state: &mut SharedState) {
    let session = state.run.read();
    // A lesson checks its own moves. A run without snapshots would block the page for a second replay.
    if state.lesson.state != LessonState::About || session.traits().restores_by_replay {
        return;
    }
    let run = session.run();
    let mut warnings = Vec::new();
    // Replaying each instant from its snapshot skips the steps between actions.
    for actions in run.actions().chunk_by(|one, next| one.time.at_us == next.time.at_us) {
        let at_us = actions[0].time.at_us;
        let start = at_us.checked_sub(1).map_or(0, |before_us| run.steps_until(before_us));
        warnings.extend(ignored_actions::warnings(
            run,
            start,
            run.steps_until(at_us),
            state.environment.lang,
        ));
        if warnings.len() > MAX_WARNINGS {
            warnings.truncate(MAX_WARNINGS);
            warnings.push("…".to_owned());
            break;
        }
    }
    if !warnings.is_empty() {
        warnings.extend(state.notice.as_ref().map(|notice| notice.message().to_owned()));
        state.notice = Some(warnings.join(" · ").into());
    }
}
