//! A check of the user's program in workers of its own, with its progress and result.
//!
//! *Stop* terminates the workers. The check outlives the panel, so it continues when the view or tab changes.

use std::cell::Ref;

use faultscope_editor::bug_search::{BugSearch, LevelStatus};
use faultscope_editor::efficiency::EfficiencyCheck;
use faultscope_editor::failure::Failure;
use faultscope_editor::request::Request;
use gloo::timers::callback::Timeout;
use serde_json::Value;

use crate::components::icons::icon;
use crate::prelude::*;
use crate::worker::JobWorker;

/// The most workers that share a search. Each has its own copy of the program and its runs in memory.
const MAX_WORKERS: usize = 4;
/// The shortest time between two reports of progress. Rendering the panel takes processor time from the workers.
const PROGRESS_INTERVAL_MS: u32 = 250;

/// What is checked, and the state of that check.
pub(super) enum Progress {
    Bugs(Box<BugSearch>),
    Efficiency(EfficiencyCheck),
}

/// A check in progress, or its result.
pub(super) struct Check {
    /// The variant and the text of the program.
    subject: (&'static str, String),
    progress: RefCell<Progress>,
    /// The workers, until the check ends.
    workers: RefCell<Vec<JobWorker>>,
    is_report_scheduled: Cell<bool>,
}

thread_local! {
    /// The latest check. It outlives the panel, which a change of view or tab unmounts.
    static LATEST: RefCell<Option<Rc<Check>>> = const { RefCell::new(None) };
    static OBSERVER: RefCell<Callback<()>> = RefCell::default();
}

/// Sets the callback that is told of a check's progress and of its end.
pub(super) fn observe(on_progress: Callback<()>) {
    OBSERVER.set(on_progress);
}

impl Check {
    /// Starts a check in place of the latest one.
    pub(super) fn start(subject: (&'static str, String), progress: Progress, lang: Lang) {
        let count = match progress {
            Progress::Bugs(_) => {
                (gloo::utils::window().navigator().hardware_concurrency() as usize).clamp(1, MAX_WORKERS)
            }
            Progress::Efficiency(_) => 1,
        };
        let workers = Vec::from_iter((0..count).map(|_| JobWorker::spawn())).into();
        let check =
            Rc::new(Self { subject, progress: progress.into(), workers, is_report_scheduled: false.into() });
        if let Some(previous) = LATEST.replace(Some(check.clone())) {
            if let (Progress::Bugs(search), Progress::Bugs(previous)) =
                (&mut *check.progress.borrow_mut(), &*previous.progress.borrow())
            {
                search.continue_from(previous);
            }
            previous.stop();
        }
        for worker in 0..count {
            spawn_local(check.clone().keep_busy(worker, lang));
        }
    }

    /// Sends requests to the worker with this index for as long as it is needed.
    async fn keep_busy(self: Rc<Self>, worker: usize, lang: Lang) {
        while let Some((number, request)) = self.assign(lang) {
            let Some(response) = self.workers.borrow().get(worker).map(|it| it.send(&request)) else {
                return;
            };
            let response = response.await;
            if !self.is_running() || !self.record(number, response, lang) {
                return;
            }
            self.clone().report();
        }
    }

    /// Tells the observer of a result at once, and of mere progress after a delay.
    fn report(self: Rc<Self>) {
        let emit = || OBSERVER.with_borrow(Callback::clone).emit(());
        if !self.is_running() || self.failure().is_some() {
            emit();
        } else if !self.is_report_scheduled.replace(true) {
            let timer = Timeout::new(PROGRESS_INTERVAL_MS, move || {
                self.is_report_scheduled.set(false);
                if self.is_running() {
                    emit();
                }
            });
            timer.forget();
        }
    }

    /// Returns the latest check, if it is of this program. Otherwise discards it, if it is still running.
    pub(super) fn of(variant: &str, text: &str) -> Option<Rc<Self>> {
        LATEST.with_borrow_mut(|latest| {
            let is_match = |check: &Rc<Self>| check.subject.0 == variant && check.subject.1 == text;
            if let Some(other) = latest.take_if(|check| check.is_running() && !is_match(check)) {
                other.stop();
            }
            latest.clone().filter(is_match)
        })
    }

    pub(super) fn is_running(&self) -> bool {
        !self.workers.borrow().is_empty()
    }

    pub(super) fn stop(&self) {
        self.workers.take();
        match &mut *self.progress.borrow_mut() {
            Progress::Bugs(search) => search.stop(),
            Progress::Efficiency(check) => check.stop(),
        }
    }

    pub(super) fn failure(&self) -> Option<Ref<'_, Failure>> {
        Ref::filter_map(self.progress.borrow(), |progress| match progress {
            Progress::Bugs(search) => search.failure(),
            Progress::Efficiency(_) => None,
        })
        .ok()
    }

    pub(super) fn has_passed_challenge(&self) -> bool {
        matches!(&*self.progress.borrow(), Progress::Bugs(search) if search.has_passed_challenge())
    }

    /// Returns the search that extends this one, if the program has passed.
    pub(super) fn longer(&self) -> Option<Progress> {
        let Progress::Bugs(search) = &*self.progress.borrow() else { return None };
        Some(Progress::Bugs(Box::new(search.longer()?)))
    }

    fn assign(&self, lang: Lang) -> Option<(u64, Request)> {
        match &mut *self.progress.borrow_mut() {
            Progress::Bugs(search) => search.assign(lang),
            Progress::Efficiency(check) => Some((0, check.next_request(lang)?)),
        }
    }

    /// Records a response, and ends the check if no request follows. Returns whether the response was needed.
    fn record(&self, number: u64, response: Result<Value, String>, lang: Lang) -> bool {
        let (is_needed, next) = match &mut *self.progress.borrow_mut() {
            Progress::Bugs(search) => (search.complete(number, response), search.next_request(lang)),
            Progress::Efficiency(check) => {
                check.record(response);
                (true, check.next_request(lang))
            }
        };
        if next.is_none() {
            self.workers.take();
        }
        is_needed
    }

    pub(super) fn view(&self, lang: Lang, on_longer: Callback<MouseEvent>) -> Html {
        let content = match &*self.progress.borrow() {
            Progress::Bugs(search) => search_view(search, lang, on_longer),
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
        html! {
            <div class="bug-search" data-running={self.is_running().to_string()}>
                { content }
                if !self.is_running() { <p class="help">{ strings::RESULT_NOT_IN_ADDRESS.get(lang) }</p> }
            </div>
        }
    }
}

/// Renders each level's status, and the result.
fn search_view(search: &BugSearch, lang: Lang, on_longer: Callback<MouseEvent>) -> Html {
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
                if let Some(coverage) = search.describe_coverage(lang) {
                    <p>{ coverage }{ " " }<button type="button" class="text-btn code-longer" onclick={on_longer}>{ strings::CODE_SEARCH_LONGER.get(lang) }</button></p>
                }
            </div>
            if let Some(percent) = search.shrinking_percent() { <progress max="100" value={percent.to_string()} aria-label={search.describe(lang)} /> }
            { for search.remarks().map(|remark| html! { <p class="muted">{ remark }</p> }) }
            <p class="muted">{ search.describe_cost(lang) }</p>
        </>
    }
}
