//! Verdicts on a typed schedule that its run does not give: on the operations as written, and on how the unfinished
//! transactions would end.

use faultscope_protocol::isolation::{AbortReason, Key, Note, Operation, Schedule, Statement, TxnId};

use crate::World;
use crate::checker::{Dependency, Edge, Graph, History, TransactionId};
use crate::query::{self, checker_id, txn_id};

/// Returns a conflict-equivalent serial order of the schedule as written, or else a cycle of its precedence graph,
/// whose steps are positions in the schedule, starting at 1.
///
/// Transactions that abort are left out, and unfinished ones are assumed to commit. See Bernstein et al., *Concurrency
/// Control and Recovery in Database Systems* (1987), §2.3.
pub(crate) fn judge_as_written(schedule: &Schedule) -> Result<Vec<TransactionId>, Vec<Edge>> {
    let id = |operation: &Operation| checker_id(TxnId::first(operation.session));
    let is_kept =
        |operation: &Operation| schedule.statements(operation.session).last() != Some(&Statement::Abort);
    let operations =
        Vec::from_iter((1..).zip(&schedule.operations).filter(|(_, operation)| is_kept(operation)));
    let mut graph: Graph = Graph::default();
    for (index, &(to_step, second)) in operations.iter().enumerate() {
        let to = id(second);
        graph.nodes.extend((second.index == 0).then_some(to));
        for &(from_step, first) in &operations[..index] {
            let from = id(first);
            if let Some((kind, key)) = conflict(&first.statement, &second.statement)
                && from != to
                && graph.edges.iter().all(|edge| (edge.from, edge.to) != (from, to))
            {
                graph.edges.push(Edge { from, to, kind, key: key.index, from_step, to_step });
            }
        }
    }
    graph.verdict().map_err(|finding| finding.edges)
}

/// Returns how two statements conflict and on which row, if both access it and at least one writes it.
fn conflict(first: &Statement, second: &Statement) -> Option<(Dependency, Key)> {
    let key = *first.keys().iter().find(|key| second.keys().contains(key))?;
    match (first, second) {
        (Statement::Write(..), Statement::Write(..)) => Some((Dependency::WriteWrite, key)),
        (Statement::Write(..), _) => Some((Dependency::WriteRead, key)),
        (_, Statement::Write(..)) => Some((Dependency::ReadWrite, key)),
        _ => None,
    }
}

/// Lists transactions, such as `T2, T1`.
pub(crate) fn format_order(order: &[TransactionId]) -> String {
    Vec::from_iter(order.iter().map(|&id| txn_id(id).to_string())).join(", ")
}

/// What happens if every unfinished transaction runs its remaining statements and then tries to commit.
pub(crate) struct Completion {
    /// What the database would do, in order.
    notes: Vec<Note>,
    /// The transactions that would wait for ever, because nothing resolves their deadlock.
    pub(crate) blocked: Vec<TxnId>,
}

impl Completion {
    /// Plays the rest on a copy of the database, as if the missing commits were appended in the order of their numbers.
    /// Returns `None` if no transaction is unfinished, or the schedule can still advance by itself.
    pub(crate) fn new(world: World<'_>) -> Option<Self> {
        let (schedule, engine) = (&world.params()?.schedule, query::engine(world)?);
        if schedule.operations.is_empty() || engine.active.is_empty() {
            return None;
        }
        let mut remaining = Vec::new();
        for operation in &schedule.operations {
            let session = query::session(world.node(TxnId::first(operation.session).node())?)?;
            let is_unsent = usize::from(operation.index) >= session.steps.len() && !session.has_ended();
            if (is_unsent || session.is_pending()) && !engine.is_waiting(session.txn) {
                return None;
            }
            remaining.extend(is_unsent.then(|| (session.txn, operation.statement.clone())));
        }
        remaining.extend(engine.active.keys().map(|&txn| (txn, Statement::Commit)));
        let (mut engine, mut notes) = (engine.clone(), Vec::new());
        while let Some(index) =
            remaining.iter().position(|(txn, _)| engine.active.contains_key(txn) && !engine.is_waiting(*txn))
        {
            let (txn, statement) = remaining.remove(index);
            notes.extend(engine.execute(txn, statement, world.params()?));
        }
        Some(Self { notes, blocked: engine.active.keys().copied().collect() })
    }

    /// Returns the transactions that the database would abort, and why.
    pub(crate) fn failures(&self) -> impl Iterator<Item = (TxnId, AbortReason)> {
        self.notes.iter().filter_map(|note| match *note {
            Note::Aborted { txn, reason, .. } if reason != AbortReason::Rollback => Some((txn, reason)),
            _ => None,
        })
    }

    /// Appends the operations to `history`, whose last step is `step`.
    pub(crate) fn extend_history(&self, history: &mut History, mut step: u64) {
        for note in &self.notes {
            record(history, note, &mut step);
        }
    }
}

/// Adds a note to `history`, and advances `step` if it is the outcome of a statement.
pub(crate) fn record(history: &mut History, note: &Note, step: &mut u64) {
    *step += u64::from(note.response().is_some());
    match *note {
        Note::Read { txn, ref versions } => {
            for version in versions {
                history.read(checker_id(txn), version.key.index, version.writer.map(checker_id), *step);
            }
        }
        Note::Wrote { txn, version } => history.write(checker_id(txn), version.key.index, *step),
        Note::Committed { txn, .. } => history.commit(checker_id(txn)),
        Note::Aborted { txn, .. } => history.abort(checker_id(txn)),
        _ => {}
    }
}
