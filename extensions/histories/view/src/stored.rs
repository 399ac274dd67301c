//! Localised descriptions of the judgment of a stored Maelstrom run.

use faultscope_history::CompletionStatus;
use faultscope_history::isolation::Dependency;
use faultscope_history::stored::{
    Anomaly, AnomalyKind, Judgment, Obstacle, StoredOperation, StoredRun, Workload,
};
use faultscope_history::workload::transactions::Model;
use faultscope_lab::i18n::{Lang, LocalizedText, fill};

use crate::report::{MAX_LISTED, cut};
use crate::strings;

/// The maximum number of characters of a quoted operation or value.
const QUOTED_CHARS: usize = 120;

/// A stored run with its judgment, ready to be explained.
#[derive(Debug, PartialEq, Eq)]
pub struct StoredReport {
    /// The run.
    pub run: StoredRun,
    /// The judgment of that run.
    pub judgment: Judgment,
}

/// The description of an anomaly.
#[derive(Debug, PartialEq, Eq)]
pub struct AnomalyText {
    /// What is wrong.
    pub summary: String,
    /// The operations that show it, each with its line.
    pub operations: Vec<String>,
}

impl StoredReport {
    /// Returns the verdict in a few words.
    pub fn headline(&self) -> LocalizedText {
        match self.judgment.is_valid() {
            Some(true) if self.judgment.warnings.is_empty() => strings::VALID,
            Some(true) => strings::VALID_WITH_WARNINGS,
            Some(false) => strings::INVALID,
            None => strings::UNKNOWN,
        }
    }

    /// Returns the consistency model, if the workload has one.
    pub fn model(&self) -> Option<Model> {
        self.run.workload.has_model().then_some(self.run.model)
    }

    /// Returns Jepsen's workload, if it may be the reason why Maelstrom's final reads are missing.
    fn suggested_workload(&self) -> Option<Workload> {
        let [in_maelstrom, in_jepsen] = self.run.candidates?;
        (self.run.workload == in_maelstrom && self.judgment.obstacle == Some(Obstacle::NoFinalReads))
            .then_some(in_jepsen)
    }

    /// Formats the number of operations, in total and per outcome.
    pub fn counts(&self, lang: Lang) -> String {
        let count = |outcome| self.run.count(outcome).to_string();
        let values: [(&str, &str); 4] = [
            ("count", &self.run.operations().len().to_string()),
            ("ok", &count(CompletionStatus::Ok)),
            ("failed", &count(CompletionStatus::Failed)),
            ("unknown", &count(CompletionStatus::Unknown)),
        ];
        strings::STORED_COUNTS.fill(lang, &values)
    }

    /// Says what was checked, and what could not be.
    pub fn explanation(&self, lang: Lang) -> Vec<String> {
        let judgment = &self.judgment;
        let assumption = |line: u64| fill!(strings::ASSUMED_FINAL, lang, line);
        let is_valid = judgment.is_valid() == Some(true);
        let ignores_time = self.model().is_some_and(|model| model < Model::StrictSerializable);
        let sentences = [
            Some(fill!(strings::WORKLOAD, lang, workload = self.run.workload.id())),
            self.model().map(|model| fill!(strings::MODEL, lang, model = model.id())),
            is_valid.then(|| guarantee(self.run.workload).get(lang).to_owned()),
            (is_valid && ignores_time).then(|| strings::TIME_UNCHECKED.get(lang).to_owned()),
            judgment.obstacle.map(|obstacle| describe_obstacle(obstacle, lang)),
            self.suggested_workload().map(|it| fill!(strings::JEPSEN_WORKLOAD, lang, workload = it.id())),
            judgment.assumed_final_line.map(assumption),
        ];
        sentences.into_iter().flatten().collect()
    }

    /// Describes the anomalies, and then the warnings.
    pub fn anomalies(&self, lang: Lang) -> Vec<AnomalyText> {
        let anomalies = self.judgment.anomalies.iter().map(|anomaly| (anomaly, strings::ANOMALY));
        let warnings = self.judgment.warnings.iter().map(|warning| match warning.kind {
            AnomalyKind::Unavailable => (warning, strings::AVAILABILITY_WARNING),
            _ => (warning, strings::WARNING),
        });
        anomalies.chain(warnings).map(|(anomaly, frame)| self.describe(anomaly, frame, lang)).collect()
    }

    fn describe(&self, anomaly: &Anomaly, frame: LocalizedText, lang: Lang) -> AnomalyText {
        let operations = anomaly.operations.iter().map(|index| &self.run.operations()[*index]);
        let last = operations.clone().next_back();
        let details: Vec<_> = anomaly
            .details
            .iter()
            .map(|(name, value)| (*name, cut(&value.to_string(), 0, QUOTED_CHARS)))
            .chain(last.map(|operation| ("line", operation.line().to_string())))
            .collect();
        let details: Vec<(&str, &str)> = details.iter().map(|(name, text)| (*name, &**text)).collect();
        let mut text = template(anomaly, last.map(|operation| operation.outcome)).fill(lang, &details);
        let lines = operations.clone().map(|operation| operation.line().to_string());
        for ((from, to), edge) in
            lines.clone().zip(lines.cycle().skip(1)).zip(&anomaly.cycle).take(MAX_LISTED)
        {
            let sentence = match edge {
                Some((Dependency::WriteWrite, _)) => strings::WRITE_WRITE,
                Some((Dependency::WriteRead, _)) => strings::WRITE_READ,
                Some((Dependency::ReadWrite, _)) => strings::READ_WRITE,
                None => strings::REAL_TIME,
            };
            let key =
                edge.as_ref().map(|(_, key)| cut(&key.to_string(), 0, QUOTED_CHARS)).unwrap_or_default();
            text += if lang == Lang::En { " " } else { "" };
            text += &fill!(sentence, lang, from, to, key);
        }
        if anomaly.is_inferred {
            text += if lang == Lang::En { " " } else { "" };
            text += strings::INFERRED_ORDER.get(lang);
        }
        let ellipsis = (operations.len() > MAX_LISTED).then(|| "…".to_owned());
        AnomalyText {
            summary: fill!(frame, lang, name = anomaly.kind.id(), text, tool = self.run.workload.tool()),
            operations: operations
                .take(MAX_LISTED)
                .map(|operation| quote(operation, lang))
                .chain(ellipsis)
                .collect(),
        }
    }
}

/// Formats an operation in Jepsen's text format, after its line number.
fn quote(operation: &StoredOperation, lang: Lang) -> String {
    let kind = if operation.completed.is_some() { operation.outcome.id() } else { "invoke" };
    let text = format!("{} :{kind} :{} {}", operation.process, operation.function, operation.value());
    fill!(strings::ERROR_AT_LINE, lang, line = operation.line(), message = cut(&text, 0, QUOTED_CHARS))
}

fn describe_obstacle(obstacle: Obstacle, lang: Lang) -> String {
    let (sentence, text) = match obstacle {
        Obstacle::Truncated => (strings::TRUNCATED, String::new()),
        Obstacle::NoSuccess(function) => (strings::NO_SUCCESS, function.to_owned()),
        Obstacle::NoFinalReads => (strings::NO_FINAL_READS, String::new()),
        Obstacle::Unread(line) => (strings::UNREAD, line.to_string()),
        Obstacle::FailedFinalRead(line) => (strings::FAILED_FINAL_READ, line.to_string()),
        Obstacle::OmittedResult(line) => (strings::OMITTED_RESULT, line.to_string()),
        Obstacle::TooLarge => (strings::TOO_LARGE, String::new()),
    };
    fill!(sentence, lang, text)
}

const fn guarantee(workload: Workload) -> LocalizedText {
    match workload {
        Workload::Echo => strings::VALID_ECHO,
        Workload::UniqueIds => strings::VALID_IDS,
        Workload::Broadcast | Workload::GrowOnlySet | Workload::Set => strings::VALID_SET,
        Workload::GrowOnlyCounter | Workload::PositiveNegativeCounter => strings::VALID_COUNTER,
        Workload::Counter => strings::VALID_COUNTER_BOUNDS,
        Workload::Kafka => strings::VALID_KAFKA,
        Workload::Transactions | Workload::ListTransactions => strings::VALID_TRANSACTIONS,
    }
}

/// Returns the sentence for an anomaly, given the outcome of its last operation.
fn template(anomaly: &Anomaly, outcome: Option<CompletionStatus>) -> LocalizedText {
    let detail = |name| anomaly.details.iter().find(|(key, _)| *key == name).map(|(_, value)| value);
    match anomaly.kind {
        AnomalyKind::Unavailable if matches!(outcome, Some(CompletionStatus::Failed)) => {
            strings::REQUEST_FAILED
        }
        AnomalyKind::Unavailable => strings::REQUEST_UNANSWERED,
        AnomalyKind::WrongEcho => strings::WRONG_ECHO,
        AnomalyKind::DuplicateId => strings::DUPLICATE_ID,
        AnomalyKind::LostElement => strings::LOST_ELEMENT,
        AnomalyKind::UnexpectedElement => strings::UNEXPECTED_ELEMENT,
        AnomalyKind::FailedElement => strings::FAILED_ELEMENT,
        AnomalyKind::DuplicateElement => strings::DUPLICATE_ELEMENT,
        AnomalyKind::OutOfBounds => strings::OUT_OF_BOUNDS,
        AnomalyKind::ImpossibleSum => strings::IMPOSSIBLE_SUM,
        AnomalyKind::Diverged => strings::DIVERGED,
        AnomalyKind::GarbageRead => strings::GARBAGE_READ,
        AnomalyKind::AbortedRead => strings::ABORTED_READ,
        AnomalyKind::InconsistentOffsets => strings::INCONSISTENT_OFFSETS,
        AnomalyKind::DuplicateMessage => strings::DUPLICATE_MESSAGE,
        AnomalyKind::NonmonotonicSend => strings::NONMONOTONIC_SEND,
        AnomalyKind::NonmonotonicPoll => strings::NONMONOTONIC_POLL,
        AnomalyKind::PollSkip => strings::POLL_SKIP,
        AnomalyKind::LostWrite => strings::LOST_WRITE,
        AnomalyKind::Unseen => strings::UNSEEN,
        AnomalyKind::AlteredTransaction => strings::ALTERED_TRANSACTION,
        AnomalyKind::IntermediateRead => strings::INTERMEDIATE_READ,
        AnomalyKind::InternalRead if detail("value") == detail("other_value") => strings::EARLY_READ,
        AnomalyKind::InternalRead => strings::INTERNAL_READ,
        AnomalyKind::LostUpdate => strings::LOST_UPDATE,
        AnomalyKind::IncompatibleOrder => strings::INCOMPATIBLE_ORDER,
        AnomalyKind::MisplacedAppend => strings::MISPLACED_APPEND,
        AnomalyKind::Cycle(_) => strings::CYCLE,
    }
}

#[cfg(test)]
mod tests {
    use faultscope_history::{Contents, Reader};

    use super::*;

    /// Asserts that the first anomaly of operations such as `0 read nil > ok 3`, separated by semicolons, names a fact.
    /// The default completion is `ok`, and its default value is that of the invocation.
    #[track_caller]
    fn assert_names(operations: &str, fact: &str) {
        let expand = |operation: &str| {
            let (call, completion) = operation.split_once(" > ").unwrap_or((operation, "ok"));
            let (process, call) = call.split_once(' ').unwrap();
            let (function, argument) = call.split_once(' ').unwrap();
            let (kind, result) = completion.split_once(' ').unwrap_or((completion, argument));
            format!(
                "{process}\t:invoke\t:{function}\t{argument}\n{process}\t:{kind}\t:{function}\t{result}\n"
            )
        };
        let text: String = operations.split("; ").map(expand).collect();
        let mut reader = Reader::new(&text);
        let contents = std::iter::repeat_with(|| reader.advance()).find_map(Result::transpose).unwrap();
        let Ok(Contents::Workload(run)) = contents else { panic!("no workload in {text}") };
        let report = StoredReport { judgment: run.judge().unwrap(), run };
        let [english, chinese] = [Lang::En, Lang::Zh].map(|lang| report.anomalies(lang).remove(0).summary);
        assert!(english.contains(fact) && !chinese.contains('{'), "{english} {chinese}");
    }

    #[test]
    fn anomalies_name_the_values_that_conflict() {
        for (operations, fact) in [
            ("0 echo 1 > ok {:echo 2}", "echoes 2 instead of 1"),
            ("0 generate nil > ok 1; 0 generate nil > fail", "line 4 failed"),
            ("0 generate nil > ok 1; 0 generate nil > info", "line 4 timed out"),
            (
                "0 add 2; 1 add 4 > info; 0 read nil > ok 2; 3 read nil > ok 6",
                "one returned 2, and the other 6",
            ),
            (
                "0 txn [[:w 1 5] [:w 1 6]]; 1 txn [[:r 1 nil]] > ok [[:r 1 5]]",
                "5, which the writing transaction later replaced with 6",
            ),
            ("0 txn [[:w 1 5] [:r 1 nil]]", "nil, which contradicts the value 5"),
            (
                "0 txn [[:r 1 nil] [:w 1 5]] > ok [[:r 1 5] [:w 1 5]]",
                "5, which its own transaction writes only later",
            ),
        ] {
            assert_names(operations, fact);
        }
    }

    #[test]
    fn log_anomalies_name_the_missing_message() {
        let sends = "0 assign [9]; 1 send [[:send 9 5]] > ok [[:send 9 [0 5]]]; \
            1 send [[:send 9 6]] > ok [[:send 9 [1 6]]]; 1 send [[:send 9 7]] > ok [[:send 9 [2 7]]]";
        for (records, fact) in [
            ("[0 5] [2 7]", "skipped offset 1, which holds message 6"),
            ("[2 7]", "Message 5 was acknowledged at offset 0"),
            ("[0 5] [1 6]", "Message 7 was acknowledged at offset 2"),
        ] {
            assert_names(
                &format!("{sends}; 2 assign [9]; 2 poll [[:poll]] > ok [[:poll {{9 [{records}]}}]]"),
                fact,
            );
        }
    }
}
