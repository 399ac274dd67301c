//! Keeps the story that suits the cursor, and the forecast of the next while that is under way.

use std::pin::Pin;
use std::sync::Arc;

use faultscope_framework::run::move_log::MoveLog;
use faultscope_framework::run::session::Session;

use super::SLICE_STEPS;
use crate::narrator::script::Script;
use crate::narrator::slices::{Slices, run_slice};
use crate::narrator::story::{Story, StoryKey};
use crate::narrator::told_moves::ToldMoves;

#[derive(Default)]
enum Progress {
    #[default]
    NotStarted,
    /// If the move has just been made, its acknowledgement stands in for the story.
    UnderWay {
        work: Pin<Box<dyn Future<Output = Story>>>,
        acknowledged: Option<Story>,
    },
    Complete(Story),
}

/// The story of a run's latest move.
#[derive(Default)]
pub(super) struct Forecaster {
    /// The key of the story in `progress`.
    key: Option<StoryKey>,
    progress: Progress,
    /// Whether the next story is that of a move which the user is waiting to see acknowledged.
    pub(super) is_move_new: bool,
}

impl Clone for Forecaster {
    /// Copies a complete story. A forecast that is under way starts again in the copy.
    fn clone(&self) -> Self {
        match &self.progress {
            Progress::Complete(story) => Self { progress: Progress::Complete(story.clone()), ..*self },
            _ => Self { key: None, progress: Progress::NotStarted, ..*self },
        }
    }
}

impl Forecaster {
    pub(super) fn forget(&mut self) {
        self.key = None;
        self.progress = Progress::NotStarted;
    }

    /// Starts a forecast, unless the story suits the session's cursor.
    pub(super) fn follow(
        &mut self,
        script: &Arc<Script>,
        (log, link): (&MoveLog, &ToldMoves),
        session: &Session,
        is_met: &dyn Fn(&str) -> bool,
    ) {
        let key = StoryKey::new(log, link, session);
        if self.key.replace(key) == Some(key) {
            return;
        }
        let is_move_new = std::mem::take(&mut self.is_move_new);
        let acknowledged = is_move_new.then(|| Story::acknowledge(script, log, link, session));
        let met: Vec<String> =
            script.challenges(session).map(|it| it.id.clone()).filter(|id| is_met(id)).collect();
        let (script, log, link, session) = (script.clone(), log.clone(), link.clone(), session.fork());
        let work = Box::pin(async move {
            let slices = Slices::new(session.step_budget(SLICE_STEPS));
            let is_met = |id: &str| met.iter().any(|met| met == id);
            Story::forecast(&script, &log, &link, &session, &is_met, &slices).await
        });
        self.progress = Progress::UnderWay { work, acknowledged };
        // An opening needs no second slice, and so appears with its run.
        if !is_move_new {
            self.run_slice();
        }
    }

    pub(super) fn run_slice(&mut self) {
        if let Progress::UnderWay { work, .. } = &mut self.progress
            && let Some(story) = run_slice(work.as_mut())
        {
            self.progress = Progress::Complete(story);
        }
    }

    pub(super) const fn is_busy(&self) -> bool {
        matches!(self.progress, Progress::UnderWay { .. })
    }

    /// Returns the story, once it is complete.
    pub(super) const fn story(&self) -> Option<&Story> {
        match &self.progress {
            Progress::Complete(story) => Some(story),
            _ => None,
        }
    }

    /// Returns the story, or what stands in for it.
    pub(super) const fn told_story(&self) -> Option<&Story> {
        match &self.progress {
            Progress::UnderWay { acknowledged, .. } => acknowledged.as_ref(),
            _ => self.story(),
        }
    }
}
