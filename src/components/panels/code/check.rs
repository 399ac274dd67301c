//! A check of the user's program in a worker of its own, with its progress and result.

use faultscope_controller::view::bug_search::{BugSearch, LevelStatus};
use faultscope_controller::view::efficiency::EfficiencyCheck;
use faultscope_controller::view::failure::Failure;
use faultscope_controller::view::icon::Icon;
use faultscope_framework::lab::i18n::Lang;
use serde_json::Value;
use yew::prelude::*;

use crate::components::icons::icon;
use crate::strings;
use crate::worker::JobWorker;

/// What is checked, and the state of that check.
pub(super) enum Progress {
    Bugs(BugSearch),
    Efficiency(EfficiencyCheck),
}

/// A check in progress, or its result. Dropping it stops the work.
pub(super) struct Check {
    progress: Progress,
    /// The worker, until the check ends.
    worker: Option<JobWorker>,
}

impl Check {
    pub(super) fn start(progress: Progress) -> Self {
        Self { progress, worker: Some(JobWorker::spawn()) }
    }

    pub(super) const fn is_running(&self) -> bool {
        self.worker.is_some()
    }

    pub(super) fn stop(&mut self) {
        self.worker = None;
        match &mut self.progress {
            Progress::Bugs(search) => search.stop(),
            Progress::Efficiency(check) => check.stop(),
        }
    }

    pub(super) fn failure(&self) -> Option<&Failure> {
        if let Progress::Bugs(search) = &self.progress { search.failure() } else { None }
    }

    /// Sends the next request, or ends the check if there is none.
    pub(super) fn send_next(
        &mut self,
        lang: Lang,
    ) -> Option<impl Future<Output = Result<Value, String>> + use<>> {
        let request = match &self.progress {
            Progress::Bugs(search) => search.next_request(lang),
            Progress::Efficiency(check) => check.next_request(lang),
        };
        self.worker.take_if(|_| request.is_none());
        Some(self.worker.as_ref()?.send(&request?))
    }

    pub(super) fn record(&mut self, response: Result<Value, String>) {
        match &mut self.progress {
            Progress::Bugs(search) => search.record(response),
            Progress::Efficiency(check) => check.record(response),
        }
    }

    pub(super) fn view(&self, lang: Lang) -> Html {
        let content = match &self.progress {
            Progress::Bugs(search) => search_view(search, lang),
            Progress::Efficiency(check) => {
                let label = strings::CODE_MEASURE.get(lang);
                html! {
                    <>
                        <div role="status">{ for check.describe(lang).into_iter().map(|line| html! { <p>{ line }</p> }) }</div>
                        { check.percent().map(|percent| html! { <progress max="100" value={percent.to_string()} aria-label={label} /> }) }
                    </>
                }
            }
        };
        html! { <div class="bug-search" data-running={self.is_running().to_string()}>{ content }</div> }
    }
}

/// Renders each level's status, and the result.
fn search_view(search: &BugSearch, lang: Lang) -> Html {
    let level = |(title, status): (String, LevelStatus)| {
        let (class, mark, status) = match status {
            LevelStatus::Passed => ("pass", icon(Icon::Check), strings::CODE_LEVEL_PASSED.get(lang)),
            LevelStatus::Failed => ("fail", icon(Icon::Cross), strings::CODE_LEVEL_FAILED.get(lang)),
            LevelStatus::Started(passed, seeds) => ("current", format!("{passed}/{seeds} ").into(), ""),
            LevelStatus::NotStarted => ("", Html::default(), ""),
        };
        html! { <li {class}>{ mark }{ title }<span class="visually-hidden">{ status }</span></li> }
    };
    html! {
        <>
            <ol>{ for search.levels(lang).map(level) }</ol>
            <div role="status">
                <p class="challenge-passed">{ search.describe_pass(lang) }</p>
                <p class={classes!(search.failure().map(|_| "found"))}>{ search.describe(lang) }</p>
            </div>
            if search.is_shrinking() { <progress aria-label={search.describe(lang)} /> }
            <p class="muted">{ search.describe_cost(lang) }</p>
        </>
    }
}
