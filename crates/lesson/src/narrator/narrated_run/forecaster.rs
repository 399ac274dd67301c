//! Keeps the story that suits the cursor, and the forecast of the next while that is under way.

use std::sync::Arc;

use faultscope_framework::run::move_log::MoveLog;
use faultscope_framework::run::session::Session;

use crate::narrator::judge::Judge;
use crate::narrator::planner::PlannedMove;
use crate::narrator::script::Script;
use crate::narrator::slices::{Job, Slices};
use crate::narrator::story::{Story, StoryKey};
use crate::narrator::told_moves::ToldMoves;

#[derive(Default)]
enum Progress {
    #[default]
    NotStarted,
    /// If the move has just been made, its acknowledgement stands in for the story.
    UnderWay {
        job: Box<Job<(Story, Vec<PlannedMove>)>>,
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
    /// The requests that follow the story's fault, until the press has taken them.
    pub(super) later_requests: Vec<PlannedMove>,
    /// Whether the next story is that of a move which the user is waiting to see acknowledged.
    pub(super) is_move_new: bool,
}

impl Clone for Forecaster {
    /// Copies a complete story. A forecast that is under way starts again in the copy.
    fn clone(&self) -> Self {
        let (key, progress) = match &self.progress {
            Progress::Complete(story) => (self.key, Progress::Complete(story.clone())),
            _ => (None, Progress::NotStarted),
        };
        Self { key, progress, later_requests: self.later_requests.clone(), is_move_new: self.is_move_new }
    }
}

impl Forecaster {
    pub(super) fn forget(&mut self) {
        self.key = None;
        self.progress = Progress::NotStarted;
    }

    /// Starts a forecast, unless the story suits the session's cursor. It also plans the requests that follow `fault`.
    pub(super) fn follow(
        &mut self,
        script: &Arc<Script>,
        (log, link): (&MoveLog, &ToldMoves),
        session: &Session,
        judge: Option<Box<dyn Judge>>,
        fault: Option<&PlannedMove>,
    ) {
        let key = StoryKey::new(log, link, session);
        if self.key.replace(key) == Some(key) {
            return;
        }
        let is_move_new = std::mem::take(&mut self.is_move_new);
        let acknowledged = is_move_new.then(|| Story::acknowledge(script, log, link, session));
        let (script, log, link, session) = (script.clone(), log.clone(), link.clone(), session.fork());
        let fault = fault.cloned();
        let job = Job::new(async move {
            let slices = Slices::of(&session);
            let story = Story::forecast(&script, &log, &link, &session, judge.as_deref(), &slices).await;
            let requests = match &fault {
                Some(fault) => script.plan_later_requests(&session, fault, &story, &slices).await,
                None => Vec::new(),
            };
            (story, requests)
        });
        self.progress = Progress::UnderWay { job: Box::new(job), acknowledged };
        // An opening needs no second slice, and so appears with its run.
        if !is_move_new {
            self.run_slice();
        }
    }

    pub(super) fn run_slice(&mut self) {
        let Progress::UnderWay { job, .. } = &mut self.progress else { return };
        job.run_slice();
        if job.is_done()
            && let Progress::UnderWay { job, .. } = std::mem::take(&mut self.progress)
        {
            let (story, requests) = job.finish();
            self.progress = Progress::Complete(story);
            self.later_requests = requests;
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
