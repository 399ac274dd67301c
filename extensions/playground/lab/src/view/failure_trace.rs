//! Selects the steps that led to a failure: the replies that conflict, and the losses and crashes between them.
//!
//! A program's messages have no known meaning, so each step is described by what happened in it, and none is
//! claimed to be the cause.

mod anomalies;
mod raft;

use faultscope_lab::failure_trace::{FailureTrace, TracedStep};
use faultscope_lab::linearizability::{CallOutcome, KeyHistories};
use faultscope_lab::prelude::*;
use faultscope_sim::MonitorStatus;

use super::transcript::{Application, Exchange, Moment, Transcript, Transfer};
use super::{describe_answer, describe_message};
use crate::properties::monotonic::Progress;
use crate::protocol::{Answer, Challenge, Note, Operation, abbreviate, is_same_json, message_id};
use crate::strings::{self, property};

/// The maximum number of crashes listed.
const MAX_CRASHES: usize = 3;
/// The maximum number of stale reads listed.
const MAX_STALE_READS: usize = 3;

/// A property that has failed.
struct Failure<'a> {
    property: &'a Property,
    /// Whether an invariant is violated. Otherwise a goal is unmet.
    is_violated: bool,
    evidence: Option<Evidence>,
    /// The request whose result the client reported in the last step.
    exchange: Option<&'a Exchange>,
}

impl Failure<'_> {
    fn is_any(&self, ids: &[PropertyId]) -> bool {
        ids.iter().any(|id| self.property.id == id.as_str())
    }

    fn field(&self, name: &str) -> Option<&str> {
        self.evidence.as_ref()?.iter().find(|(key, _)| *key == name).map(|(_, value)| value)
    }

    fn node(&self) -> Option<NodeId> {
        self.field("node")?.parse().ok()
    }

    fn message(&self) -> Option<u64> {
        self.field("message")?.parse().ok()
    }
}

/// Finds the steps that led to the failure of `property` at the step `last`.
pub(crate) fn trace_failure(
    challenge: Challenge,
    run: &Run,
    property: &Property,
    last: u64,
    wording: Wording<'_>,
) -> FailureTrace {
    let transcript = Transcript::new(run, property, last);
    let mut tracer = Tracer { transcript: &transcript, wording, trace: FailureTrace::default() };
    // Under Maelstrom's conventions, a final read violates these as invariants.
    let is_goal = [property::DELIVERED, property::CONVERGES].iter().any(|id| property.id == id.as_str());
    let failure = Failure {
        property,
        is_violated: property.is_violated() && !is_goal,
        evidence: match &property.status {
            MonitorStatus::Triggered { evidence, .. } => Some(evidence.clone()),
            _ => property.obligation(),
        },
        exchange: transcript.latest(&|exchange| exchange.end() == last),
    };
    // Some failures are specific to a challenge.
    let is_traced = match challenge {
        Challenge::Echo | Challenge::UniqueIds | Challenge::KeyValue => false,
        Challenge::Broadcast => tracer.regression(&failure) || tracer.undelivered(&failure),
        Challenge::Counter | Challenge::LeaderElection => tracer.regression(&failure),
        Challenge::Kafka => tracer.log_anomaly(&failure) || tracer.regression(&failure),
        Challenge::Transactions => tracer.isolation_anomaly(&failure),
        Challenge::Raft => tracer.wrong_report(&failure),
    };
    match failure.exchange {
        _ if is_traced => {}
        _ if failure.is_any(&[property::SAME_ENTRIES]) => tracer.different_entries(),
        Some(exchange) if failure.is_violated => tracer.wrong_reply(exchange),
        _ if failure.is_violated => {
            tracer.faults_since(0, None);
            tracer.add(transcript.last, strings::TRACE_VIOLATED, &[]);
        }
        _ => tracer.unmet_goal(&run.config().servers, failure.node(), failure.field("operation")),
    }
    tracer.stale_reads();
    tracer.trace
}

struct Tracer<'a> {
    transcript: &'a Transcript,
    wording: Wording<'a>,
    trace: FailureTrace,
}

impl Tracer<'_> {
    fn fill(&self, text: LocalizedText, values: &[(&str, &str)]) -> String {
        let values = values.iter().map(|(name, value)| (*name, value as &dyn std::fmt::Display));
        text.fill_display(self.wording, &Vec::from_iter(values))
    }

    /// Inserts a step in order, unless it is already listed.
    fn add(&mut self, (number, at_us): Moment, text: LocalizedText, values: &[(&str, &str)]) {
        let step = TracedStep { number, at_us, text: self.fill(text, values) };
        if !self.trace.steps.contains(&step) {
            let index = self.trace.steps.partition_point(|other| other.number <= number);
            self.trace.steps.insert(index, step);
        }
    }

    /// Returns the server, the request and the answer as text.
    fn describe(&self, exchange: &Exchange) -> [String; 3] {
        let answer =
            exchange.answer().map(|answer| describe_answer(answer, self.wording.lang)).unwrap_or_default();
        let server = match exchange.answer() {
            Some(Answer::Timeout) | None => exchange.request.server,
            Some(_) => exchange.responder,
        };
        let request = match exchange.request.operation {
            Operation::Send { key } => {
                fill!(strings::TRACE_SEND, self.wording.lang, message = message_id(exchange.op), key)
            }
            operation => strings::operation(&operation, self.wording.lang),
        };
        [server.to_string(), request, answer]
    }

    /// Adds the step in which the server answered or, if the client got no answer, received the request.
    fn exchange(&mut self, exchange: &Exchange) {
        let (at, text) = match (exchange.answer(), exchange.answered, exchange.received) {
            (Some(Answer::Timeout) | None, _, Some(at)) => (at, strings::TRACE_UNANSWERED),
            (Some(Answer::Timeout) | None, ..) | (_, None, _) => {
                (exchange.called, strings::TRACE_NOT_RECEIVED)
            }
            (_, Some(at), _) => (at, strings::TRACE_ANSWERS),
        };
        let [node, request, answer] = self.describe(exchange);
        self.add(at, text, &[("node", &node), ("request", &request), ("answer", &answer)]);
    }

    fn transfer(&mut self, transfer: &Transfer) {
        let text = match transfer {
            Transfer { is_lost: true, .. } => strings::TRACE_LOST,
            Transfer { is_late: true, .. } => strings::TRACE_RECEIVES_LATE,
            _ => strings::TRACE_RECEIVES,
        };
        let (from, to) = (transfer.from.to_string(), transfer.to.to_string());
        self.add(
            transfer.at,
            text,
            &[
                ("from", &from),
                ("to", &to),
                ("message", &describe_message(&transfer.message, true, Wording::default())),
            ],
        );
    }

    /// Adds the last stale reads that servers made while they handled the listed requests, or else the last of all.
    fn stale_reads(&mut self) {
        let transcript = self.transcript;
        let is_listed = |at: Moment| self.trace.steps.iter().any(|step| step.number == at.0);
        let listed: Vec<&Exchange> =
            transcript.exchanges.iter().filter(|it| it.answered.is_some_and(is_listed)).collect();
        let mut reads: Vec<_> = transcript.stale_reads.iter().collect();
        reads.retain(|(at, _, read)| {
            listed.iter().any(|it| it.responder == read.reader && it.called < *at && Some(*at) < it.answered)
        });
        if reads.is_empty() {
            reads.extend(&transcript.stale_reads);
        }
        for (at, service, read) in reads.into_iter().rev().take(MAX_STALE_READS) {
            let note = strings::note(&Note::StaleRead { read: read.clone() }, self.wording.lang.into());
            self.add(*at, strings::TRACE_SERVICE, &[("node", &service.to_string()), ("note", &note)]);
        }
    }

    /// Adds the last crashes after a step.
    fn crashes_since(&mut self, since: u64, filter: &dyn Fn(NodeId) -> bool) {
        let crashes = self.transcript.crashes.iter().rev().filter(|(at, node)| at.0 > since && filter(*node));
        for (at, node) in crashes.take(MAX_CRASHES) {
            self.add(*at, strings::TRACE_CRASHES, &[("node", &node.to_string())]);
        }
    }

    /// Adds the crashes after a step, and the first message lost after it, preferably on its way to `to`.
    fn faults_since(&mut self, since: u64, to: Option<NodeId>) {
        let lost = || self.transcript.transfers.iter().filter(|it| it.is_lost && it.at.0 > since);
        if let Some(transfer) = lost().find(|it| Some(it.to) == to).or_else(|| lost().next()) {
            self.transfer(transfer);
        }
        self.crashes_since(since, &|_| true);
    }

    /// Traces a reply that violates an invariant back to the earlier reply that it contradicts, if there is one.
    fn wrong_reply(&mut self, wrong: &Exchange) {
        let (transcript, server) = (self.transcript, wrong.request.server);
        let contradicts = |other: &Exchange| match (wrong.answer(), other.answer()) {
            _ if other.op == wrong.op => false,
            (Some(Answer::Id(id)), Some(Answer::Id(earlier))) => id == earlier,
            (
                Some(Answer::Leader { term, leader }),
                Some(Answer::Leader { term: other, leader: named @ Some(_) }),
            ) => term == other && leader != named,
            _ => false,
        };
        self.exchange(wrong);
        if !transcript.history.is_empty() {
            self.unordered(wrong);
        } else if let Some(earlier) = transcript.latest(&contradicts) {
            self.exchange(earlier);
            if matches!(wrong.answer(), Some(Answer::Id(_))) {
                self.crashes_since(earlier.called.0, &|node| {
                    node == server || node == earlier.request.server
                });
            } else {
                self.faults_since(0, Some(server));
            }
        } else if let Some(Answer::Value(_) | Answer::Messages(_)) = wrong.answer() {
            // A value that is too large came with the last message, or with one before it.
            let read = wrong.answered.unwrap_or(transcript.last);
            if let Some(transfer) =
                transcript.transfers.iter().rfind(|it| it.to == server && !it.is_lost && it.at <= read)
            {
                self.transfer(transfer);
            }
            self.crashes_since(0, &|node| node == server);
        } else {
            let ignored =
                transcript.ignored.iter().find(|(at, client)| *at > wrong.called && *client == wrong.client);
            if let Some((at, client)) = ignored {
                self.add(*at, strings::TRACE_IGNORED, &[("node", &client.to_string())]);
            }
            self.faults_since(0, Some(server));
        }
    }

    /// Traces a violation of monotonicity. Returns whether the failure is one.
    fn regression(&mut self, failure: &Failure<'_>) -> bool {
        let is_monotonic = failure.is_any(&[
            property::MONOTONIC_MESSAGES,
            property::MONOTONIC_VALUE,
            property::MONOTONIC_TERM,
            property::MONOTONIC_OFFSETS,
        ]);
        let Some(wrong) = failure.exchange.filter(|_| is_monotonic) else { return false };
        self.regressed_reply(wrong);
        true
    }

    /// Traces a reply back to the earlier reply of the same server, part of which it has lost.
    fn regressed_reply(&mut self, wrong: &Exchange) {
        let server = wrong.request.server;
        let is_ahead = |other: &Exchange| {
            let is_earlier = other.request.server == server && other.end() < wrong.called.0;
            other.answer().zip(wrong.answer()).filter(|_| is_earlier).is_some_and(|(earlier, later)| {
                let mut progress = Progress::default();
                progress.record(other.request, earlier);
                progress.regression(wrong.request, later).is_some()
            })
        };
        self.exchange(wrong);
        if let Some(earlier) = self.transcript.latest(&is_ahead) {
            self.exchange(earlier);
            self.faults_since(earlier.called.0, Some(server));
        }
    }

    /// Traces the first entry that differs from an earlier one at its index to the steps that applied the two.
    fn different_entries(&mut self) {
        let applications = &self.transcript.applications;
        let mut latest = applications.iter().filter(|it| it.at == self.transcript.last);
        let conflict = latest.find_map(|later| {
            let first = applications.iter().find(|it| it.index == later.index)?;
            (!is_same_json(&first.value, &later.value)).then_some([first, later])
        });
        let Some([first, later]) = conflict else { return };
        self.application(first);
        self.application(later);
        self.leaders_since(first.at);
        self.faults_since(0, Some(later.node));
    }

    fn application(&mut self, Application { at, node, index, value }: &Application) {
        let (node, index, value) = (node.to_string(), index.to_string(), abbreviate(value, 80));
        self.add(*at, strings::TRACE_APPLIES, &[("node", &node), ("index", &index), ("value", &value)]);
    }

    /// Traces a key-value operation that cannot be ordered to the writes of the values involved.
    fn unordered(&mut self, wrong: &Exchange) {
        let transcript = self.transcript;
        let (key, written) = access(wrong);
        let [node, request, answer] = self.describe(wrong);
        let mut values = vec![("node", &*node), ("request", &request), ("answer", &answer)];
        if let Some(Answer::Error(_)) = wrong.answer() {
            // The history was linearizable only while this update could still take effect.
            let saw_it =
                |other: &Exchange| access(other).0 == key && written.is_some() && observed(other) == written;
            if let Some(witness) = transcript.latest(&saw_it) {
                self.exchange(witness);
            }
            self.trace.detail = Some(self.fill(strings::TRACE_REFUSED, &values));
            return self.faults_since(wrong.called.0, None);
        }
        let writes = transcript.exchanges.iter().filter(|it| access(it).0 == key && it.op != wrong.op);
        let mut possible = vec![None];
        for value in writes.clone().map(|it| access(it).1) {
            if let Err(index) = possible.binary_search(&value) {
                possible.insert(index, value);
            }
        }
        possible.retain(|&value| could_read(transcript, wrong, value));
        let source = |value: Option<u64>| {
            let wrote = |it: &&Exchange| {
                value.is_some() && access(it).1 == value && it.answer() != Some(&Answer::Mismatch)
            };
            let is_done = |it: &&Exchange| it.answer() == Some(&Answer::Done);
            // A possible value is best explained by a write that succeeded.
            let done = writes.clone().filter(wrote).rfind(is_done).filter(|_| possible.contains(&value));
            done.or_else(|| writes.clone().rfind(wrote))
        };
        for write in possible.iter().copied().chain([observed(wrong)]).filter_map(source) {
            self.exchange(write);
        }
        let since = possible.iter().filter_map(|&value| source(value)).map(|write| write.called.0).min();
        self.faults_since(since.unwrap_or(0), Some(wrong.responder));
        let name = |value: &Option<u64>| value.map_or_else(|| "∅".to_owned(), |value| value.to_string());
        let list = possible.iter().map(name).collect::<Vec<_>>().join(", ");
        values.push(("values", &list));
        let text = match possible.len() {
            // Only a compare-and-set can fail to fit although it found a possible value.
            _ if observed(wrong).is_some() && possible.contains(&observed(wrong)) => strings::TRACE_CONFLICT,
            1 => strings::TRACE_ONLY_VALUE,
            _ => strings::TRACE_POSSIBLE_VALUES,
        };
        self.trace.detail = (!possible.is_empty()).then(|| self.fill(text, &values));
    }

    /// Traces an unmet goal of delivery. Returns whether the failure is one.
    fn undelivered(&mut self, failure: &Failure<'_>) -> bool {
        let missing = failure.node().zip(failure.message()).filter(|_| !failure.is_violated);
        let Some((node, message)) = missing else { return false };
        self.missing_message(node, message);
        true
    }

    /// Traces an acknowledged broadcast that `node` does not return.
    fn missing_message(&mut self, node: NodeId, message: u64) {
        let transcript = self.transcript;
        let Some(broadcast) = transcript.latest(&|exchange| exchange.msg_id == Some(message)) else {
            return;
        };
        let (origin, number) = (broadcast.responder, message.to_string());
        let values = [("node", &*origin.to_string()), ("message", &number)];
        self.add(broadcast.answered.unwrap_or(broadcast.called), strings::TRACE_ACKNOWLEDGES, &values);
        let carries = |it: &&Transfer| {
            it.at > broadcast.called
                && serde_json::from_str(&it.message.json).is_ok_and(|body| contains(&body, message))
        };
        let carriers: Vec<&Transfer> = transcript.transfers.iter().filter(carries).collect();
        let mut relevant: Vec<&Transfer> = carriers.iter().copied().filter(|it| it.to == node).collect();
        let values = [("node", &*node.to_string()), ("message", &number)];
        if relevant.is_empty() {
            if node != origin {
                self.trace.detail = Some(self.fill(strings::TRACE_NEVER_SENT, &values));
            }
            // It may have been lost on its way to a server that would have passed it on.
            relevant.extend(carriers.iter().filter(|it| it.is_lost));
        }
        let lost = || relevant.iter().filter(|it| it.is_lost);
        for transfer in
            [lost().next(), lost().next_back(), relevant.iter().find(|it| !it.is_lost)].into_iter().flatten()
        {
            self.transfer(transfer);
        }
        if carriers.is_empty() {
            // The program encodes its messages in some other way.
            self.faults_since(broadcast.called.0, Some(node));
        }
        self.crashes_since(broadcast.called.0, &|crashed| crashed == node || crashed == origin);
        let is_read =
            |it: &Exchange| it.request.server == node && it.request.operation == Operation::ReadMessages;
        match transcript.latest(&is_read) {
            Some(Exchange { answered: Some(at), result: Some((_, Answer::Messages(_))), .. }) => {
                self.add(*at, strings::TRACE_LACKS, &values);
            }
            Some(read) => self.exchange(read),
            None => {}
        }
    }

    /// Adds the point at which a server stopped answering before the request `last`, as after it fails to release a mutex:
    /// its last answer, and the next request.
    fn first_unanswered(&mut self, last: &Exchange) {
        let received = self
            .transcript
            .exchanges
            .iter()
            .filter(|it| it.request.server == last.request.server && it.received <= last.received);
        let answered = received.clone().filter(|it| it.answered.is_some()).max_by_key(|it| it.received);
        let since = answered.and_then(|it| it.received);
        let unanswered = received.filter(|it| it.received > since).min_by_key(|it| it.received);
        for exchange in answered.into_iter().chain(unanswered) {
            self.exchange(exchange);
        }
    }

    /// Traces a liveness failure to the latest answers: of `node`, to requests of this `kind`, or else of every
    /// server.
    fn unmet_goal(&mut self, servers: &[NodeId], node: Option<NodeId>, kind: Option<&str>) {
        let transcript = self.transcript;
        let latest = |&server: &NodeId| {
            transcript.latest(&|it| {
                it.request.server == server && kind.is_none_or(|kind| it.request.operation.kind() == kind)
            })
        };
        let answers: Vec<&Exchange> =
            servers.iter().filter(|&&id| node.is_none_or(|node| node == id)).filter_map(latest).collect();
        for exchange in &answers {
            self.exchange(exchange);
        }
        if let Some(unanswered) = answers.iter().find(|it| it.received.is_some() && it.answered.is_none()) {
            self.first_unanswered(unanswered);
        }
        let counts = answers.iter().filter(|it| it.request.operation == Operation::ReadCounter);
        let behind = counts.min_by_key(|it| observed(it)).map(|it| it.request.server);
        self.faults_since(0, behind.or(node));
        // Name the addition that the sender of the first lost message had just received.
        if let Some(lost) = transcript.transfers.iter().find(|it| it.is_lost && Some(it.to) == behind)
            && let Some(add) = transcript.latest(&|it| {
                let is_add = matches!(it.request.operation, Operation::Add { .. });
                is_add && it.request.server == lost.from && it.received.is_some_and(|at| at < lost.at)
            })
        {
            self.exchange(add);
        }
    }
}

/// Returns the key of a key-value operation, and the value that it would write.
const fn access(exchange: &Exchange) -> (Option<u64>, Option<u64>) {
    match exchange.request.operation {
        Operation::ReadKey { key } => (Some(key), None),
        Operation::Write { key, value } | Operation::CompareAndSet { key, to: value, .. } => {
            (Some(key), Some(value))
        }
        _ => (None, None),
    }
}

/// Returns the value that a successful read or compare-and-set found.
fn observed(exchange: &Exchange) -> Option<u64> {
    match (exchange.request.operation, exchange.answer()?) {
        (_, &Answer::Value(value)) | (Operation::CompareAndSet { from: value, .. }, Answer::Done) => {
            Some(value)
        }
        _ => None,
    }
}

/// Returns whether the history would be linearizable if its last operation had been a read of `value`.
fn could_read(transcript: &Transcript, last: &Exchange, value: Option<u64>) -> bool {
    let mut keys = KeyHistories::default();
    for (op, client, (call, outcome)) in &transcript.history {
        if let Some((key, operation)) = call {
            keys.call(
                *op,
                *client,
                key.clone(),
                if *op == last.op { KeyOperation::Read } else { *operation },
            );
        }
        if let Some(outcome) = outcome.filter(|_| *op != last.op) {
            keys.complete(*op, &outcome);
        }
    }
    matches!(keys.complete(last.op, &CallOutcome::Completed(KeyResult::Found(value))), Observation::Held)
}

/// Returns whether a message has a number among its values or keys, other than as the id of a message.
fn contains(body: &Value, number: u64) -> bool {
    match body {
        Value::Array(items) => items.iter().any(|item| contains(item, number)),
        Value::Object(fields) => fields.iter().any(|(key, value)| {
            key.parse() == Ok(number)
                || (!matches!(key.as_str(), "msg_id" | "in_reply_to") && contains(value, number))
        }),
        Value::String(text) => text.parse() == Ok(number),
        other => other.as_u64() == Some(number),
    }
}
