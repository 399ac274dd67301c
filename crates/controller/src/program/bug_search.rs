//! *Find a bug*: checks a program at each fault level in a worker, until a run violates a property.

use faultscope_framework::analysis::program::CheckPlan;
use faultscope_lab::code_setting;
use faultscope_lab::i18n::Lang;
use faultscope_lab::operation_cost::OperationCost;
use faultscope_sim::RunSpec;
use serde_json::Value;

use super::failure::Failure;
use crate::strings;
use crate::worker::request::Request;

/// A search in progress, or its result.
pub struct BugSearch {
    /// The run spec with the program and settings.
    run: String,
    /// The failing run of an earlier search, if the session still had its settings when this one began.
    earlier_failure: Option<RunSpec>,
    plan: CheckPlan,
    /// The number of runs that have passed, over all levels.
    passed_runs: u64,
    /// Whether the run after those has violated a property.
    has_violation: bool,
    /// The cost of the runs without faults.
    cost: OperationCost,
    /// The id of each violated rule that goes beyond the challenge, and the description of its first violation.
    remarks: Vec<(String, String)>,
    state: State,
}

enum State {
    Running,
    Stopped,
    Passed,
    Failed(Box<Failure>),
    Undecided,
    /// The worker failed, for this reason.
    Error(String),
}

/// The progress of a search at one fault level.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LevelStatus {
    /// An earlier level has not passed.
    NotStarted,
    /// So many seeds have passed, out of so many.
    Started(u64, u64),
    /// Every seed has passed.
    Passed,
    /// A seed has violated a property.
    Failed,
}

impl BugSearch {
    /// Starts a search of a run without actions.
    pub fn new(run: String, plan: CheckPlan) -> Self {
        Self {
            run,
            earlier_failure: None,
            plan,
            passed_runs: 0,
            has_violation: false,
            cost: OperationCost::default(),
            remarks: Vec::new(),
            state: State::Running,
        }
    }

    /// Takes the settings of the `previous` search if this one's are those of its failing run. The search chose them,
    /// not the user, so they must not keep it from trying other sizes and workloads.
    pub fn continue_from(&mut self, previous: &Self) {
        let shown = previous.failure().map(|failure| &failure.run).or(previous.earlier_failure.as_ref());
        let (Some(shown), Ok(run), Ok(mut original)) =
            (shown, self.run.parse::<RunSpec>(), previous.run.parse::<RunSpec>())
        else {
            return;
        };
        let is_code = |(key, _): &&(String, String)| key == code_setting::KEY;
        let others =
            |spec: &RunSpec| spec.settings.iter().filter(|it| !is_code(it)).cloned().collect::<Vec<_>>();
        if run.variant == shown.variant && others(&run) == others(shown) {
            original.settings = others(&original);
            original.settings.extend(run.settings.iter().find(is_code).cloned());
            (self.run, self.earlier_failure) = (original.to_string(), Some(shown.clone()));
        }
    }

    /// Returns whether a violation has been found, and is being shrunk.
    pub const fn is_shrinking(&self) -> bool {
        self.has_violation && matches!(self.state, State::Running)
    }

    /// Returns the failure, once it is shrunk.
    pub fn failure(&self) -> Option<&Failure> {
        if let State::Failed(failure) = &self.state { Some(failure) } else { None }
    }

    /// Ends the search without a result.
    pub fn stop(&mut self) {
        self.state = State::Stopped;
    }

    const fn passed_levels(&self) -> usize {
        (self.passed_runs / self.plan.seeds) as usize
    }

    /// Returns the next request, unless the search has ended.
    pub fn next_request(&self, lang: Lang) -> Option<Request> {
        let level = *self.plan.levels.get(self.passed_levels())? as usize;
        let (run, seed) = (self.run.clone(), self.passed_runs % self.plan.seeds);
        matches!(self.state, State::Running).then_some(Request::CheckProgram {
            run,
            level,
            seed,
            shrinks: self.has_violation,
            lang,
        })
    }

    /// Records the response to the latest request.
    pub fn record(&mut self, response: Result<Value, String>) {
        self.state = match response {
            Err(reason) => State::Error(reason),
            Ok(response) if self.has_violation => Failure::from_json(&response["failure"])
                .map_or(State::Undecided, |failure| State::Failed(Box::new(failure))),
            Ok(response) => self.record_run(&response),
        };
    }

    fn record_run(&mut self, response: &Value) -> State {
        for remark in response["remarks"].as_array().into_iter().flatten() {
            if let (Some(id), Some(text)) = (remark[0].as_str(), remark[1].as_str())
                && self.remarks.iter().all(|(known, _)| known != id)
            {
                self.remarks.push((id.to_owned(), text.to_owned()));
            }
        }
        if response["violated"] == true {
            self.has_violation = true;
            return State::Running;
        }
        if self.passed_levels() == 0 {
            let [operations, successes, messages, total_latency_us, max_latency_us] =
                std::array::from_fn(|index| response["cost"][index].as_u64().unwrap_or_default());
            self.cost.merge(&OperationCost {
                operations,
                successes,
                messages,
                total_latency_us,
                max_latency_us,
            });
        }
        if response["undecided"] == true || self.cost.successes == 0 {
            return State::Undecided;
        }
        self.passed_runs += 1;
        if self.passed_levels() == self.plan.levels.len() { State::Passed } else { State::Running }
    }

    /// Returns each level's title and status, in the order in which they are checked.
    pub fn levels(&self, lang: Lang) -> impl Iterator<Item = (String, LevelStatus)> {
        self.plan.levels.into_iter().enumerate().map(move |(index, level)| {
            let status = match self.passed_levels().checked_sub(index) {
                None => LevelStatus::NotStarted,
                Some(0) if self.has_violation => LevelStatus::Failed,
                Some(0) => LevelStatus::Started(self.passed_runs % self.plan.seeds, self.plan.seeds),
                Some(_) => LevelStatus::Passed,
            };
            (self.plan.title(level, lang), status)
        })
    }

    /// Returns whether every level that the challenge demands has passed.
    pub fn has_passed_challenge(&self) -> bool {
        !self.plan.levels.iter().skip(self.passed_levels()).any(|level| self.plan.is_required(*level))
    }

    /// Says that the challenge is passed, once only levels beyond it remain.
    pub fn describe_pass(&self, lang: Lang) -> Option<String> {
        self.plan.describe_pass(lang).filter(|_| self.has_passed_challenge())
    }

    /// Describes the result, or the shrinking that precedes it. Until then, the text is empty.
    pub fn describe(&self, lang: Lang) -> String {
        match &self.state {
            State::Running if self.has_violation => strings::CODE_SHRINKING.get(lang).to_owned(),
            State::Running => String::new(),
            State::Stopped => strings::CODE_CHECK_STOPPED.get(lang).to_owned(),
            State::Passed => {
                let passed = strings::CODE_PASSED.fill(lang, &[("count", &self.passed_runs.to_string())]);
                let [tried, not_tried] = self.plan.describe_coverage(&self.plan.levels, lang);
                format!("{passed} {tried} {not_tried}")
            }
            State::Failed(failure) => {
                let text =
                    self.describe_pass(lang).map_or(strings::CODE_FOUND, |_| strings::CODE_FOUND_BEYOND);
                text.fill(lang, &[("message", failure.message.trim_end_matches(['.', '。']))])
            }
            State::Undecided => strings::CODE_UNDECIDED.get(lang).to_owned(),
            State::Error(reason) => reason.clone(),
        }
    }

    /// Describes each violated rule that goes beyond the challenge.
    pub fn remarks(&self) -> impl Iterator<Item = &str> {
        self.remarks.iter().map(|(_, text)| text.as_str())
    }

    /// Describes the cost without faults, once that level has passed.
    pub fn describe_cost(&self, lang: Lang) -> Option<String> {
        let [messages, latency] = self.cost.describe(lang).filter(|_| self.passed_levels() > 0)?;
        Some(strings::CODE_COST.fill(lang, &[("messages", &messages), ("latency", &latency)]))
    }
}
