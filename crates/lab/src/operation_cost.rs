//! The cost of client operations, summed over the steps of one or more runs.

use faultscope_core::Outcome;
use faultscope_sim::{Payload, Step, StepKind};

use crate::i18n::{Lang, fill};
use crate::strings;
use crate::units::format_time;

/// The messages and time that client operations took.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct OperationCost {
    /// The number of operations that ended, whether or not they succeeded.
    pub operations: u64,
    /// The number of operations that succeeded.
    pub successes: u64,
    /// The number of messages between servers.
    pub messages: u64,
    /// The sum of the successful operations' latencies, in microseconds.
    pub total_latency_us: u64,
    /// The highest latency of a successful operation, in microseconds.
    pub max_latency_us: u64,
}

impl OperationCost {
    /// Counts a step's messages and reply.
    pub fn record(&mut self, step: &Step) {
        if step.node.is_some_and(|node| !node.is_client()) {
            self.messages += step.sent.iter().filter(|sent| !sent.to.is_client()).count() as u64;
        }
        if step.kind != StepKind::Reply {
            return;
        }
        self.operations += 1;
        if step.body.as_ref().and_then(Payload::outcome) == Some(Outcome::Ok) {
            let latency_us = step.at_us - step.called_us.unwrap_or(step.at_us);
            self.successes += 1;
            self.total_latency_us += latency_us;
            self.max_latency_us = self.max_latency_us.max(latency_us);
        }
    }

    /// Adds the cost of another run.
    pub fn merge(&mut self, other: &Self) {
        self.operations += other.operations;
        self.successes += other.successes;
        self.messages += other.messages;
        self.total_latency_us += other.total_latency_us;
        self.max_latency_us = self.max_latency_us.max(other.max_latency_us);
    }

    /// Returns the mean latency of successful operations in microseconds, if there are any.
    pub fn mean_latency_us(&self) -> Option<u64> {
        self.total_latency_us.checked_div(self.successes)
    }

    /// Formats the messages per operation and the latency, or returns `None` if no operation has succeeded.
    pub fn describe(&self, lang: Lang) -> Option<[String; 2]> {
        let round = |us: u64| format_time((us + 500) / 1_000 * 1_000);
        let (mean, max) = (round(self.mean_latency_us()?), round(self.max_latency_us));
        let tenths = (10 * self.messages + self.operations / 2) / self.operations;
        Some([
            fill!(strings::COST_MESSAGES, lang, count = format!("{}.{}", tenths / 10, tenths % 10)),
            fill!(strings::COST_LATENCY, lang, mean, max),
        ])
    }
}
