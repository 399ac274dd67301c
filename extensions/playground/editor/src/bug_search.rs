//! *Find a bug*: checks a program at each fault level until a run violates a property.
//!
//! Several workers can share the runs. Their results count in order, so the verdict does not depend on which is faster.

use std::ops::Range;

use faultscope_lab::code_setting;
use faultscope_lab::i18n::Lang;
use faultscope_lab::operation_cost::OperationCost;
use faultscope_program_check::{CheckPlan, Situations};
use faultscope_sim::RunSpec;
use serde_json::Value;

use super::failure::Failure;
use crate::request::Request;
use crate::strings;

/// A search in progress, or its result.
pub struct BugSearch {
    /// The run spec with the program and settings.
    run: String,
    /// The failing run of an earlier search, if the session still had its settings when this one began.
    earlier_failure: Option<RunSpec>,
    plan: CheckPlan,
    /// The seeds of each level. Never empty.
    seeds: Range<u64>,
    /// The number of runs that have passed, over all levels.
    passed_runs: u64,
    /// The same for the searches that this one [extends](Self::longer).
    earlier_runs: u64,
    /// The situations of all those runs.
    situations: Situations,
    /// The number of runs that have been [assigned](Self::assign).
    assigned_runs: u64,
    /// The responses that wait for that of an earlier run, each with the number of its own.
    early_responses: Vec<(u64, Result<Value, String>)>,
    /// The shortest known failure of the run after those.
    failure: Option<Failure>,
    /// The cost of the runs without faults.
    cost: OperationCost,
    /// The id of each violated rule that goes beyond the challenge, and the description of its first violation.
    remarks: Vec<(String, String)>,
    state: State,
}

enum State {
    Running,
    /// The failure is being shrunk, with this progress in percent.
    Shrinking(u64),
    Stopped,
    /// Every run has passed, or the failure is shrunk.
    Finished,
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
            seeds: 0..plan.seeds,
            passed_runs: 0,
            earlier_runs: 0,
            situations: Situations::default(),
            assigned_runs: 0,
            early_responses: Vec::new(),
            failure: None,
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
            self.run = original.to_string();
            self.earlier_failure = Some(shown.clone());
        }
    }

    /// Returns a search with more and other seeds, if this one has ended and the program has passed the challenge.
    pub fn longer(&self) -> Option<Self> {
        self.has_ended_with_pass().then(|| Self {
            earlier_failure: self.failure().map(|it| &it.run).or(self.earlier_failure.as_ref()).cloned(),
            seeds: self.plan.seeds_after(&self.seeds),
            earlier_runs: self.earlier_runs + self.passed_runs,
            situations: self.situations,
            remarks: self.remarks.clone(),
            ..Self::new(self.run.clone(), self.plan)
        })
    }

    fn has_ended_with_pass(&self) -> bool {
        !matches!(self.state, State::Running | State::Shrinking(_)) && self.has_passed_challenge()
    }

    /// Returns the progress in percent, while a failure is being shrunk.
    pub const fn shrinking_percent(&self) -> Option<u64> {
        if let State::Shrinking(percent) = self.state { Some(percent) } else { None }
    }

    /// Returns the failure, once shrinking has ended or was stopped.
    pub fn failure(&self) -> Option<&Failure> {
        self.failure.as_ref().filter(|_| self.shrinking_percent().is_none())
    }

    /// Ends the search. It keeps any failure that it has found.
    pub fn stop(&mut self) {
        self.state = State::Stopped;
    }

    const fn seed_count(&self) -> u64 {
        self.seeds.end - self.seeds.start
    }

    const fn passed_levels(&self) -> usize {
        (self.passed_runs / self.seed_count()) as usize
    }

    /// Returns the request whose response is needed next, unless the search has ended.
    pub fn next_request(&self, lang: Lang) -> Option<Request> {
        self.request(self.passed_runs, lang)
    }

    fn request(&self, number: u64, lang: Lang) -> Option<Request> {
        let level = *self.plan.levels.get((number / self.seed_count()) as usize)? as usize;
        let run = self.run.clone();
        let seed = self.seeds.start + number % self.seed_count();
        match self.state {
            State::Running => Some(Request::CheckProgram { run, level, seed, lang }),
            State::Shrinking(_) => Some(Request::ShrinkFailure { run, level, seed, lang }),
            _ => None,
        }
    }

    /// Returns a request for an idle worker, with the number of its run, or `None` if that worker is no longer needed.
    pub fn assign(&mut self, lang: Lang) -> Option<(u64, Request)> {
        let is_running = matches!(self.state, State::Running);
        let number = if is_running { self.assigned_runs } else { self.passed_runs };
        self.assigned_runs += u64::from(is_running);
        Some((number, self.request(number, lang)?))
    }

    /// Records the response to an [assigned](Self::assign) request. Returns whether its worker should ask for another:
    /// only one goes on to shrink a failure.
    pub fn complete(&mut self, number: u64, response: Result<Value, String>) -> bool {
        match self.state {
            State::Running => self.early_responses.push((number, response)),
            State::Shrinking(_) if number == self.passed_runs => self.record(response),
            _ => return false,
        }
        while let Some(index) = self.early_responses.iter().position(|(own, _)| *own == self.passed_runs) {
            let (_, response) = self.early_responses.swap_remove(index);
            self.record(response);
        }
        true
    }

    /// Records the response to the [next request](Self::next_request).
    pub fn record(&mut self, response: Result<Value, String>) {
        self.state = response.map_or_else(State::Error, |response| {
            if !response["failure"].is_null() {
                let Some(failure) = Failure::from_json(&response["failure"]) else { return State::Undecided };
                self.failure = Some(failure);
            }
            match response["percent"].as_u64() {
                None => self.record_run(&response),
                Some(100) => State::Finished,
                Some(percent) => State::Shrinking(percent),
            }
        });
    }

    fn record_run(&mut self, response: &Value) -> State {
        for remark in response["remarks"].as_array().into_iter().flatten() {
            if let (Some(id), Some(text)) = (remark[0].as_str(), remark[1].as_str())
                && self.remarks.iter().all(|(known, _)| known != id)
            {
                self.remarks.push((id.to_owned(), text.to_owned()));
            }
        }
        if self.failure.is_some() {
            return State::Shrinking(0);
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
        let [relevant, seen] = [0, 1].map(|index| response["situations"][index].as_u64().unwrap_or_default());
        self.situations.merge(Situations { relevant, seen });
        self.passed_runs += 1;
        if self.passed_levels() == self.plan.levels.len() { State::Finished } else { State::Running }
    }

    /// Returns each level's title and status, in the order in which they are checked.
    pub fn levels(&self, lang: Lang) -> impl Iterator<Item = (String, LevelStatus)> {
        self.plan.levels.into_iter().enumerate().map(move |(index, level)| {
            let status = match self.passed_levels().checked_sub(index) {
                None => LevelStatus::NotStarted,
                Some(0) if self.failure.is_some() => LevelStatus::Failed,
                Some(0) => LevelStatus::Started(self.passed_runs % self.seed_count(), self.seed_count()),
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

    /// Describes a failure as soon as it is found, or why the search has ended early. Otherwise the text is empty.
    pub fn describe(&self, lang: Lang) -> String {
        match (&self.state, &self.failure) {
            (State::Error(reason), _) => reason.clone(),
            (state, Some(failure)) => {
                let text = match state {
                    State::Shrinking(_) => strings::CODE_SHRINKING,
                    _ if self.has_passed_challenge() => strings::CODE_FOUND_BEYOND,
                    _ => strings::CODE_FOUND,
                };
                text.fill(lang, &[("message", failure.message.trim_end_matches(['.', '。']))])
            }
            (State::Stopped, None) => strings::CODE_CHECK_STOPPED.get(lang).to_owned(),
            (State::Undecided, None) => strings::CODE_UNDECIDED.get(lang).to_owned(),
            (_, None) => String::new(),
        }
    }

    /// Describes what the passing runs have and have not shown, whenever a [longer](Self::longer) search is possible.
    pub fn describe_coverage(&self, lang: Lang) -> Option<String> {
        let passed = self.plan.levels.get(..self.passed_levels()).filter(|_| self.has_ended_with_pass())?;
        let runs = self.earlier_runs + self.passed_runs;
        let [reached, not_tried] = self.plan.describe_coverage(passed, runs, self.situations, lang);
        Some(format!("{reached} {not_tried}"))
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
