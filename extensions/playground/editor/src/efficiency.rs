//! *Measure efficiency*: compares a program's messages and latency with its challenge's goals, in a worker.

use faultscope_lab::i18n::Lang;
use serde_json::Value;

use crate::request::Request;
use crate::strings;

/// The number of steps between two reports of progress.
const BATCH_STEPS: u64 = 500;

/// A measurement in progress, or its result.
pub struct EfficiencyCheck(State);

enum State {
    /// The worker has yet to open this run spec.
    Opening(String),
    /// The progress, in percent.
    Running(u64),
    Stopped,
    /// The lines of the report, or the worker's error.
    Finished(Vec<String>),
}

impl EfficiencyCheck {
    /// Starts measuring the program of a run.
    pub const fn new(run: String) -> Self {
        Self(State::Opening(run))
    }

    /// Ends the measurement without a result.
    pub fn stop(&mut self) {
        self.0 = State::Stopped;
    }

    /// Returns the next request, unless the measurement has ended.
    pub fn next_request(&self, lang: Lang) -> Option<Request> {
        match &self.0 {
            State::Opening(run) => Some(Request::OpenMeasurement { run: run.clone() }),
            State::Running(_) => Some(Request::RunMeasurement { steps: BATCH_STEPS, lang }),
            State::Stopped | State::Finished(_) => None,
        }
    }

    /// Records the response to the latest request.
    pub fn record(&mut self, response: Result<Value, String>) {
        self.0 = match response {
            Err(reason) => State::Finished(vec![reason]),
            Ok(response) => match response["report"].as_array() {
                Some(lines) => {
                    State::Finished(lines.iter().filter_map(Value::as_str).map(str::to_owned).collect())
                }
                None => State::Running(response["percent"].as_u64().unwrap_or_default()),
            },
        };
    }

    /// Returns the progress from 0 to 100, unless the measurement has ended.
    pub const fn percent(&self) -> Option<u64> {
        match self.0 {
            State::Opening(_) => Some(0),
            State::Running(percent) => Some(percent),
            State::Stopped | State::Finished(_) => None,
        }
    }

    /// Returns the lines to show.
    pub fn describe(&self, lang: Lang) -> Vec<String> {
        match &self.0 {
            State::Opening(_) | State::Running(_) => vec![strings::CODE_MEASURING.get(lang).to_owned()],
            State::Stopped => vec![strings::CODE_CHECK_STOPPED.get(lang).to_owned()],
            State::Finished(lines) => lines.clone(),
        }
    }
}
