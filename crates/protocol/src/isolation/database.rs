//! The database server: executes each query once, makes commits durable, and paces a schedule.

use faultscope_core::Input;
use faultscope_core::collections::VecMap;

use super::engine::Engine;
use super::message::{Command, Message, Timer};
use super::note::Note;
use super::params::{Rule, Scenario};
use super::schedule::Operation;
use super::statement::{AbortReason, DATABASE, Response, Statement, TxnId};
use super::{Isolation, NodeEffects};
use crate::stepping::Reply;

/// The number of commits by others after which an idle transaction is aborted even without a timeout. This bounds
/// the versions and dependencies that are retained for it.
const MAX_IDLE_COMMITS: u64 = 32;

/// The latest query of a session.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Connection {
    txn: TxnId,
    index: u16,
    statement: Statement,
    response: Response,
    /// The timestamp of the latest commit when the response was produced.
    responded_ts: u64,
    /// Why the transaction was aborted. If it was idle, its next statement reports that.
    abort_reason: Option<AbortReason>,
}

/// The database server. It doubles as the durable state, and recovery aborts the transactions that are open in it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Database {
    /// The table and its concurrency control.
    pub engine: Engine,
    /// Whether the database plays the schedule or, in other scenarios, times out idle transactions.
    pub is_automatic: bool,
    connections: VecMap<u16, Connection>,
}

impl Database {
    pub(super) fn boot(stable: Option<Self>, fx: &mut NodeEffects<'_>) -> Self {
        let mut database = stable.unwrap_or_else(|| Self {
            engine: Engine::with_keys(fx.params().scenario, fx.params().schedule.keys()),
            is_automatic: fx.params().is_automatic,
            connections: VecMap::new(),
        });
        if fx.is_restart() {
            let committed = database.connections.values().filter_map(|last| match last.response {
                Response::Committed(commit_ts) => Some((last.txn, commit_ts)),
                _ => None,
            });
            fx.note(Note::Recovered { commit_ts: database.engine.commit_ts, committed: committed.collect() });
            database.abort_where(|_| true, AbortReason::Crash, fx);
        }
        database.announce_turn(fx);
        database
    }

    pub(super) fn handle(&mut self, input: Input<Isolation>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Message { body: Message::Query { txn, index, statement }, .. } => {
                self.on_query(txn, index, statement, fx);
            }
            Input::Timer(Timer::Next) => self.announce_turn(fx),
            Input::Timer(Timer::Idle(txn)) if self.is_automatic => {
                self.abort_where(|last| last.txn == txn, AbortReason::Disconnected, fx);
            }
            Input::Command { op, body } => {
                let reply = self.on_command(body, fx);
                fx.reply(op, reply);
            }
            Input::Message { .. } | Input::Timer(_) => {}
        }
    }

    fn on_command(&mut self, command: Command, fx: &mut NodeEffects<'_>) -> Reply {
        match command {
            _ if fx.params().has_fixed_order() => return Reply::Ignored,
            Command::Next | Command::Abort | Command::Retry => return Reply::Ignored,
            Command::Manual | Command::Automatic => {
                self.is_automatic = command == Command::Automatic;
                self.engine.active.keys().for_each(|&txn| self.reset_idle_timer(txn, fx));
                self.announce_turn(fx);
            }
            Command::Reset => {
                self.abort_where(|_| true, AbortReason::Rollback, fx);
                let scenario = fx.params().scenario;
                let txn = TxnId {
                    session: 0,
                    number: self.connections.get(&0).map_or(1, |last| last.txn.number + 1),
                };
                let keys = fx.params().keys().to_vec();
                let writes = keys.into_iter().map(|key| Statement::Write(key, scenario.initial_value(key)));
                for (index, statement) in (0..).zip(writes.chain([Statement::Commit])) {
                    self.execute(txn, index, statement, fx);
                }
            }
        }
        Reply::Accepted
    }

    fn on_query(&mut self, txn: TxnId, index: u16, statement: Statement, fx: &mut NodeEffects<'_>) {
        match self.connections.get(&txn.session) {
            Some(last) if (txn, index, &statement) == (last.txn, last.index, &last.statement) => {
                fx.send(txn.node(), Message::Result { txn, index, response: last.response.clone() });
            }
            Some(last) if (txn, index) <= (last.txn, last.index) => {
                fx.send(txn.node(), Message::Stale { txn, index, latest: last.txn });
            }
            _ => {
                let commit_ts = self.engine.commit_ts;
                let is_abandoned = |last: &Connection| {
                    let is_idle = last.response != Response::Waiting
                        && commit_ts - last.responded_ts > MAX_IDLE_COMMITS;
                    last.txn != txn && (last.txn.session == txn.session || is_idle)
                };
                self.abort_where(is_abandoned, AbortReason::Disconnected, fx);
                self.execute(txn, index, statement, fx);
                if self.is_automatic && fx.params().scenario == Scenario::Schedule {
                    fx.set_timer(Timer::Next, fx.params().think_us);
                }
            }
        }
    }

    fn execute(&mut self, txn: TxnId, index: u16, statement: Statement, fx: &mut NodeEffects<'_>) {
        let is_open = index == 0 || self.engine.active.contains_key(&txn);
        let known_reason = self.connections.get(&txn.session).and_then(|last| last.abort_reason);
        let abort_reason = (!is_open).then_some(known_reason.unwrap_or(AbortReason::Crash));
        let response = abort_reason.map_or(Response::Waiting, Response::Aborted);
        let notes = if is_open {
            self.engine.execute(txn, statement.clone(), fx.params())
        } else {
            fx.send(txn.node(), Message::Result { txn, index, response: response.clone() });
            Vec::new()
        };
        let responded_ts = self.engine.commit_ts;
        self.connections
            .insert(txn.session, Connection { txn, index, statement, response, responded_ts, abort_reason });
        self.publish(notes, fx);
    }

    fn abort_where(
        &mut self,
        predicate: impl Fn(&Connection) -> bool,
        reason: AbortReason,
        fx: &mut NodeEffects<'_>,
    ) {
        let txns: Vec<TxnId> =
            self.connections.values().filter(|last| predicate(last)).map(|last| last.txn).collect();
        let notes = self.engine.abort(&txns, reason, fx.params());
        self.publish(notes, fx);
    }

    /// Persists what the engine did, and then reports it.
    fn publish(&mut self, notes: Vec<Note>, fx: &mut NodeEffects<'_>) {
        let mut results = Vec::new();
        for note in &notes {
            if let Note::Aborted { txn, reason, .. } = *note
                && let Some(last) = self.connections.get_mut(&txn.session)
            {
                last.abort_reason = Some(reason);
            }
            if let Some((txn, response)) = note.response()
                && let Some(last) = self.connections.get_mut(&txn.session)
            {
                last.response = response.clone();
                last.responded_ts = self.engine.commit_ts;
                results.push((txn, Message::Result { txn, index: last.index, response }));
            }
        }
        // Beginnings are durable too, or a duplicate query could begin a transaction again after a crash.
        if notes
            .iter()
            .any(|note| matches!(note, Note::Began { .. } | Note::Aborted { .. } | Note::Committed { .. }))
        {
            fx.persist(Some(self.clone()), fx.params().is_enabled(Rule::ForceCommit));
        }
        notes.into_iter().for_each(|note| fx.note(note));
        for (txn, result) in results.into_iter().filter(|(txn, _)| txn.node() != DATABASE) {
            self.reset_idle_timer(txn, fx);
            fx.send(txn.node(), result);
        }
    }

    fn reset_idle_timer(&self, txn: TxnId, fx: &mut NodeEffects<'_>) {
        let is_idle = self.engine.active.contains_key(&txn) && !self.engine.is_waiting(txn);
        if is_idle && self.is_automatic && fx.params().scenario != Scenario::Schedule {
            fx.set_timer(Timer::Idle(txn), fx.params().idle_timeout_us);
        } else {
            fx.cancel_timer(Timer::Idle(txn));
        }
    }

    /// Asks for the earliest unplayed operation of the schedule whose transaction is not waiting.
    fn announce_turn(&self, fx: &mut NodeEffects<'_>) {
        let params = fx.params();
        let is_playable = |operation: &&Operation| {
            self.connections.get(&operation.session).is_none_or(|last| {
                operation.index > last.index && matches!(last.response, Response::Rows(_) | Response::Updated)
            })
        };
        if self.is_automatic
            && params.scenario == Scenario::Schedule
            && let Some(operation) = params.schedule.operations.iter().find(is_playable)
        {
            fx.send(TxnId::first(operation.session).node(), Message::Turn { index: operation.index });
            fx.set_timer(Timer::Next, params.retry_us);
        }
    }
}
