//! Judges a stored Maelstrom or Jepsen run with the checkers of [`crate::workload`].
//!
//! An anomaly that Maelstrom does not look for is a warning, and leaves the run valid. A run that lacks the evidence
//! for a pass is unknown.

mod anomaly;
mod final_reads;
mod jepsen;
mod kafka;
mod lists;
mod replicas;
mod replies;
mod transactions;

use std::collections::BTreeMap;

pub use self::anomaly::{Anomaly, AnomalyKind, Judgment, Obstacle};
use crate::workload::transactions::{Access, Model};
use crate::{CompletionStatus, Event, ReadError, ReadErrorKind, Value};

/// The consistency model if neither the user nor the log names one: that of the last Gossip Glomers challenge.
pub const DEFAULT_MODEL: Model = Model::ReadCommitted;

/// A workload other than `lin-kv`, which is a [`crate::History`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Workload {
    /// Servers return a payload.
    Echo,
    /// Servers generate ids.
    UniqueIds,
    /// Servers spread messages.
    Broadcast,
    /// A set that only grows.
    GrowOnlySet,
    /// A counter that only grows.
    GrowOnlyCounter,
    /// A counter that also decreases.
    PositiveNegativeCounter,
    /// Append-only logs.
    Kafka,
    /// Transactions on registers.
    Transactions,
    /// Transactions on lists.
    ListTransactions,
    /// Jepsen's sets, one for each key.
    Set,
    /// Jepsen's counters, one for each key.
    Counter,
}

impl Workload {
    /// Returns the name in Maelstrom's `--workload`, or that of Jepsen's checker.
    pub const fn id(self) -> &'static str {
        match self {
            Self::Echo => "echo",
            Self::UniqueIds => "unique-ids",
            Self::Broadcast => "broadcast",
            Self::GrowOnlySet => "g-set",
            Self::GrowOnlyCounter => "g-counter",
            Self::PositiveNegativeCounter => "pn-counter",
            Self::Kafka => "kafka",
            Self::Transactions => "txn-rw-register",
            Self::ListTransactions => "txn-list-append",
            Self::Set => "set",
            Self::Counter => "counter",
        }
    }

    /// Returns the name of the tool that defines the workload.
    pub const fn tool(self) -> &'static str {
        if matches!(self, Self::Set | Self::Counter) { "Jepsen" } else { "Maelstrom" }
    }

    /// Returns whether the workload is judged against a consistency model.
    pub const fn has_model(self) -> bool {
        matches!(self, Self::Transactions | Self::ListTransactions)
    }

    /// Returns the functions of which a valid run has a success each.
    pub(crate) const fn functions(self) -> &'static [&'static str] {
        match self {
            Self::Echo => &["echo"],
            Self::UniqueIds => &["generate"],
            Self::Broadcast => &["broadcast", "read"],
            Self::GrowOnlySet
            | Self::GrowOnlyCounter
            | Self::PositiveNegativeCounter
            | Self::Set
            | Self::Counter => &["add", "read"],
            Self::Kafka => &["send", "poll", "assign"],
            Self::Transactions | Self::ListTransactions => &["txn"],
        }
    }
}

/// One operation of a stored run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StoredOperation {
    /// The process.
    pub process: Value,
    /// The function, such as `read`.
    pub function: String,
    /// The key, if the run has independent objects. It is not part of `argument` and `result`.
    pub key: Option<Value>,
    /// The value of the invocation.
    pub argument: Value,
    /// The value of the completion, which is meaningful only if the outcome is [`CompletionStatus::Ok`].
    pub result: Value,
    /// The completion status.
    pub outcome: CompletionStatus,
    /// The invocation.
    pub invoked: Event,
    /// The completion.
    pub completed: Option<Event>,
    /// Whether it was invoked after the final wait for recovery, if the file tells.
    pub(crate) is_final: Option<bool>,
    /// The time of the invocation, if the file has it.
    pub(crate) invoked_ns: Option<i64>,
}

impl StoredOperation {
    /// Returns the line of the completion, or else that of the invocation.
    pub fn line(&self) -> u64 {
        self.completed.unwrap_or(self.invoked).location
    }

    /// Returns the result of a successful operation, and otherwise the argument. With a key, returns `[key value]`.
    pub fn value(&self) -> Value {
        let value =
            if self.outcome == CompletionStatus::Ok { self.result.clone() } else { self.argument.clone() };
        match &self.key {
            Some(key) => Value::List(vec![key.clone(), value]),
            None => value,
        }
    }

    /// Returns the result of a counter's read. A client may read a counter that does not exist yet as `nil`.
    fn counter_value(&self) -> Option<i64> {
        if self.result == Value::Nil { Some(0) } else { self.result.integer() }
    }

    fn is_successful(&self, function: &str) -> bool {
        self.outcome == CompletionStatus::Ok && self.function == function
    }

    fn invalid_argument(&self) -> ReadError {
        ReadErrorKind::workload_value(&self.argument).at(self.invoked.location)
    }

    fn invalid_result(&self) -> ReadError {
        ReadErrorKind::workload_value(&self.result).at(self.line())
    }
}

/// The history of a Maelstrom or Jepsen run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StoredRun {
    /// The workload, as detected from the operations, or as [chosen](Self::choose).
    pub workload: Workload,
    /// Maelstrom's workload and Jepsen's, if both could have recorded these operations.
    pub candidates: Option<[Workload; 2]>,
    /// The consistency model against which transactions are checked.
    pub model: Model,
    pub(crate) operations: Vec<StoredOperation>,
    /// The operation index of each event in real-time order, and whether the event is a completion.
    pub(crate) events: Vec<(usize, bool)>,
    /// Whether the file is a log that ends before the run does.
    pub(crate) is_interrupted: bool,
}

impl StoredRun {
    /// Returns the operations, in order of invocation.
    pub fn operations(&self) -> &[StoredOperation] {
        &self.operations
    }

    /// Selects the [candidate](Self::candidates) or [consistency model](Self::model) with this id. Returns whether it
    /// applies to the run.
    pub fn choose(&mut self, id: &str) -> bool {
        let model = model_named(id).filter(|_| self.workload.has_model());
        let mut workloads = self.candidates.into_iter().flatten().chain([self.workload]);
        let workload = workloads.find(|workload| workload.id() == id);
        self.model = model.unwrap_or(self.model);
        self.workload = workload.unwrap_or(self.workload);
        model.is_some() || workload.is_some()
    }

    /// Counts the operations with this outcome.
    pub fn count(&self, outcome: CompletionStatus) -> usize {
        self.operations.iter().filter(|operation| operation.outcome == outcome).count()
    }

    /// Judges the run.
    ///
    /// # Errors
    /// Returns the first value that the workload cannot have recorded.
    pub fn judge(&self) -> Result<Judgment, ReadError> {
        let mut judge = Judge::new(self);
        loop {
            if let Some(judgment) = judge.advance()? {
                return Ok(judgment);
            }
        }
    }

    /// Returns whether several additions are followed by the only successful read, as in Jepsen. Maelstrom reads
    /// throughout a run, and finally from every client.
    pub(crate) fn has_single_final_read(&self) -> bool {
        let additions = self.operations.iter().take_while(|operation| operation.function == "add").count();
        let rest = &self.operations[additions..];
        let mut as_maelstrom = Judgment::default();
        final_reads::find(&self.operations, &mut as_maelstrom);
        additions > 1
            && rest.iter().all(|operation| operation.function == "read" && operation.is_final != Some(true))
            && rest.iter().filter(|read| read.outcome == CompletionStatus::Ok).count() == 1
            && as_maelstrom.obstacle == Some(Obstacle::NoFinalReads)
    }

    /// Returns a reason, common to all workloads, why the run cannot pass.
    fn obstacle(&self) -> Option<Obstacle> {
        // Maelstrom completes every operation, if only by a timeout.
        if self.is_interrupted || self.operations.iter().any(|operation| operation.completed.is_none()) {
            return Some(Obstacle::Truncated);
        }
        let has_success =
            |function| self.operations.iter().any(|operation| operation.is_successful(function));
        self.workload
            .functions()
            .iter()
            .copied()
            .find(|function| !has_success(*function))
            .map(Obstacle::NoSuccess)
    }
}

/// Returns the consistency model with this [id](Model::id).
pub fn model_named(id: &str) -> Option<Model> {
    Model::ALL.into_iter().find(|model| model.id() == id)
}

/// Returns the strongest supported consistency model among the test options in a `jepsen.log`.
pub fn logged_model(log: &str) -> Option<Model> {
    let (models, _) = log.split_once(":consistency-models")?.1.split_once([']', ')'])?;
    models.split(':').filter_map(|id| model_named(id.trim())).max()
}

/// Converts the operations of one workload for its checker. Operations are identified by their index.
trait Adapter {
    fn invoke(&mut self, _index: usize, _operation: &StoredOperation) -> Result<(), ReadError> {
        Ok(())
    }

    fn complete(
        &mut self,
        index: usize,
        operation: &StoredOperation,
        judgment: &mut Judgment,
    ) -> Result<(), ReadError>;

    /// Does a part of the work that needs the whole run. Returns whether that was the last part.
    fn finish(&mut self, _judgment: &mut Judgment) -> bool {
        true
    }
}

/// An incremental [`StoredRun::judge`], for callers that must not block.
pub struct Judge<'a> {
    run: &'a StoredRun,
    events: std::slice::Iter<'a, (usize, bool)>,
    adapter: Box<dyn Adapter>,
    judgment: Judgment,
}

impl<'a> Judge<'a> {
    /// Prepares to judge a run.
    pub fn new(run: &'a StoredRun) -> Self {
        let mut judgment = Judgment { obstacle: run.obstacle(), ..Judgment::default() };
        let adapter: Box<dyn Adapter> = match run.workload {
            Workload::Echo => Box::new(replies::Echo),
            Workload::UniqueIds => Box::<replies::UniqueIds>::default(),
            Workload::Broadcast | Workload::GrowOnlySet => {
                Box::new(replicas::Set::new(final_reads::find(&run.operations, &mut judgment)))
            }
            Workload::GrowOnlyCounter | Workload::PositiveNegativeCounter => {
                Box::new(replicas::Counter::new(final_reads::find(&run.operations, &mut judgment)))
            }
            Workload::Kafka => Box::<kafka::Kafka>::default(),
            Workload::Transactions => Box::new(transactions::Transactions::new(run.model, false)),
            Workload::ListTransactions => Box::new(transactions::Transactions::new(run.model, true)),
            Workload::Set | Workload::Counter => Box::new(jepsen::Objects::new(run, &mut judgment)),
        };
        Self { run, events: run.events.iter(), adapter, judgment }
    }

    /// Examines one event, one log or the graph of transactions. Returns the judgment once it is known; the judge must
    /// not be advanced after that.
    ///
    /// # Errors
    /// As for [`StoredRun::judge`].
    pub fn advance(&mut self) -> Result<Option<Judgment>, ReadError> {
        let (operations, judgment) = (&self.run.operations, &mut self.judgment);
        match self.events.next() {
            Some(&(index, false)) => self.adapter.invoke(index, &operations[index])?,
            Some(&(index, true)) => self.adapter.complete(index, &operations[index], judgment)?,
            None => return Ok(self.adapter.finish(judgment).then(|| std::mem::take(judgment))),
        }
        Ok(None)
    }
}

/// Numbers values from 0 in order of first use, because the checkers take integers.
#[derive(Default)]
struct Interner {
    numbers: BTreeMap<Value, usize>,
    values: Vec<Value>,
}

impl Interner {
    fn number(&mut self, value: &Value) -> u64 {
        self.numbers.get(value).copied().unwrap_or_else(|| {
            self.numbers.insert(value.clone(), self.values.len());
            self.values.push(value.clone());
            self.values.len() - 1
        }) as u64
    }

    fn value(&self, number: u64) -> Value {
        self.values[number as usize].clone()
    }

    /// Returns the value that an access read or wrote.
    fn accessed(&self, access: Access) -> Value {
        access.value.map_or(Value::Nil, |value| self.value(value as u64))
    }

    /// Adds the `key` and `value` of an access to an anomaly.
    fn with_access(&self, anomaly: Anomaly, access: Access) -> Anomaly {
        anomaly.with("key", self.value(access.key)).with("value", self.accessed(access))
    }
}
