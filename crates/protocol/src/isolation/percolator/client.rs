//! A client, which reads snapshots, coordinates transfers and cleans up the locks that block its reads.

use std::ops::Range;

use faultscope_core::{Input, NodeId};

use super::message::{Command, Ending, Lock, Message, Note, Reply, Timer, TransactionStatus};
use super::params::{CLIENTS, ORACLE, Params, ROWS, Rule, Stage};
use super::{Fx, Percolator};

/// The time between a client's automatic transactions.
const IDLE_US: Range<u64> = 20_000..200_000;
/// The dollars that each client transfers. They differ so that concurrent transfers write different balances.
const AMOUNTS: [u64; 2] = [7, 4];

/// A read of both rows, optionally followed by a transfer from the larger balance to the smaller.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Transaction {
    /// Whether it only reads.
    pub is_read_only: bool,
    /// The number of [`Params::stages`] completed.
    pub stages_done: u8,
    /// The timestamp of its snapshot.
    pub start_ts: Option<u64>,
    /// The timestamp of its write records.
    pub commit_ts: Option<u64>,
    /// The balances read so far, in dollars.
    pub balances: [Option<u64>; 2],
    /// The lock that blocks its current read.
    pub blocker: Option<Lock>,
    /// How it ended.
    pub ending: Option<Ending>,
}

impl Transaction {
    /// Returns the stage that is running or runs next, or `None` after the end.
    pub fn stage(&self, params: &Params) -> Option<Stage> {
        params.stages().get(usize::from(self.stages_done)).copied().filter(|_| self.ending.is_none())
    }

    /// Returns the index of the row being read.
    fn unread(&self) -> usize {
        usize::from(self.balances[0].is_some())
    }

    /// Returns the index of the row that pays, which is the primary.
    fn payer(&self) -> usize {
        usize::from(self.balances[1] > self.balances[0])
    }

    /// Returns the next request of `stage` with its recipient, or `None` if a timestamp is needed first.
    fn request(&self, stage: Stage, client: NodeId) -> Option<(NodeId, Message)> {
        let (start_ts, payer) = (self.start_ts?, self.payer());
        let is_primary = matches!(stage, Stage::PrewritePrimary | Stage::CommitPrimary);
        let row = if is_primary { payer } else { 1 - payer };
        Some(match stage {
            Stage::Read => (ROWS[self.unread()], Message::Get { start_ts }),
            Stage::PrewritePrimary | Stage::PrewriteSecondary => {
                let balances = self.balances.map(Option::unwrap_or_default);
                let amount = AMOUNTS[usize::from(client != CLIENTS[0])].min(balances[payer]);
                let balance = if is_primary { balances[row] - amount } else { balances[row] + amount };
                (ROWS[row], Message::Prewrite { lock: Lock { start_ts, primary: ROWS[payer] }, balance })
            }
            Stage::CommitPrimary | Stage::CommitSecondary => {
                (ROWS[row], Message::Commit { start_ts, commit_ts: self.commit_ts?, is_primary })
            }
        })
    }
}

/// The state of a client. Only its incarnation is durable.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Client {
    /// The number of restarts, which keeps it from accepting a timestamp requested before a crash.
    incarnation: u64,
    timestamp_requests: u64,
    /// The current or latest transaction, or the default before the first.
    pub transaction: Transaction,
    /// The unanswered request, with its recipient.
    pub pending: Option<(NodeId, Message)>,
}

impl Client {
    /// Returns whether a stage is running.
    pub const fn is_busy(&self) -> bool {
        self.pending.is_some() || self.transaction.blocker.is_some()
    }

    /// Returns whether `command` can start now.
    pub fn accepts(&self, command: Command) -> bool {
        !self.is_busy() && (command == Command::Next || !self.is_transferring())
    }

    const fn is_transferring(&self) -> bool {
        self.transaction.stages_done > 0 && self.transaction.ending.is_none()
    }

    pub(super) fn boot(mut self, fx: &mut Fx<'_>) -> Self {
        if fx.is_restart() {
            self.incarnation += 1;
            fx.persist_forced(Some(Percolator::Client(self.clone())));
        }
        schedule_transaction(fx);
        self
    }

    pub(super) fn handle(&mut self, input: Input<Percolator>, fx: &mut Fx<'_>) {
        match input {
            Input::Command { op, body } if self.accepts(body) => {
                fx.reply(op, Reply::Started);
                self.start(body, fx);
            }
            Input::Command { op, .. } => fx.reply(op, Reply::Busy),
            Input::Timer(Timer::NextTransaction) => {
                let is_read_only = fx.choose("transaction type", 3) == 0;
                self.start(if is_read_only { Command::Read } else { Command::Next }, fx);
            }
            Input::Timer(Timer::LockTimeout) => self.run_stage(fx),
            Input::Timer(Timer::Retry) => {
                if let Some((to, request)) = self.pending {
                    self.send(to, request, fx);
                }
            }
            Input::Message { from, body } => {
                if self.pending.take_if(|(to, request)| *to == from && answers(body, *request)).is_some() {
                    fx.cancel_timer(Timer::Retry);
                    self.on_response(from, body, fx);
                }
            }
        }
    }

    fn start(&mut self, command: Command, fx: &mut Fx<'_>) {
        fx.cancel_timer(Timer::NextTransaction);
        if !self.is_transferring() {
            self.transaction =
                Transaction { is_read_only: command == Command::Read, ..Transaction::default() };
        }
        self.run_stage(fx);
    }

    /// Sends the next request of the current stage.
    fn run_stage(&mut self, fx: &mut Fx<'_>) {
        let Some(stage) = self.transaction.stage(fx.params()) else { return };
        let (to, request) = self.transaction.request(stage, fx.id()).unwrap_or_else(|| {
            self.timestamp_requests += 1;
            (ORACLE, Message::GetTimestamp { request: (self.incarnation, self.timestamp_requests) })
        });
        self.send(to, request, fx);
    }

    fn send(&mut self, to: NodeId, request: Message, fx: &mut Fx<'_>) {
        self.pending = Some((to, request));
        fx.send(to, request);
        fx.set_timer(Timer::Retry, fx.params().retry_us);
    }

    fn on_response(&mut self, from: NodeId, response: Message, fx: &mut Fx<'_>) {
        let transaction = &mut self.transaction;
        match response {
            Message::Timestamp { ts, .. } => {
                match transaction.start_ts {
                    None => transaction.start_ts = Some(ts),
                    Some(_) => transaction.commit_ts = Some(ts),
                }
                self.run_stage(fx);
            }
            Message::Value { start_ts, balance } => {
                transaction.blocker = None;
                transaction.balances[transaction.unread()] = Some(balance);
                let [Some(bob), Some(joe)] = transaction.balances else { return self.run_stage(fx) };
                fx.note(Note::SnapshotRead { start_ts, balances: [bob, joe] });
                self.finish_stage(start_ts, fx);
            }
            Message::Locked { lock, .. } => self.on_locked(lock, fx),
            Message::TooOld { start_ts } => self.end(start_ts, Ending::TooOld, fx),
            Message::PrewriteOk { start_ts } => self.finish_stage(start_ts, fx),
            Message::Conflict { start_ts } => {
                let primary = ROWS[transaction.payer()];
                // This is not retried: if it is lost, the next reader removes the lock.
                if from != primary {
                    fx.send(primary, Message::Cleanup { start_ts });
                }
                self.end(start_ts, Ending::Conflict, fx);
            }
            Message::Status { start_ts, status } if transaction.blocker.is_some() => {
                self.on_cleaned_up(from, start_ts, status, fx);
            }
            Message::Status { start_ts, status } => self.on_commit_result(start_ts, status, fx),
            _ => {}
        }
    }

    /// Waits for a new lock, and starts at the primary to clean up one that has outlasted the wait.
    fn on_locked(&mut self, lock: Lock, fx: &mut Fx<'_>) {
        let has_waited = self.transaction.blocker.replace(lock) == Some(lock);
        if has_waited && fx.params().is_enabled(Rule::CleanUpLocks) {
            return self.send(lock.primary, Message::Cleanup { start_ts: lock.start_ts }, fx);
        }
        fx.note(Note::Blocked { lock });
        fx.set_timer(Timer::LockTimeout, fx.params().lock_timeout_us);
    }

    /// Applies the primary's decision to the locked row, and then reads that row again.
    fn on_cleaned_up(&mut self, from: NodeId, start_ts: u64, status: TransactionStatus, fx: &mut Fx<'_>) {
        let locked_row = ROWS[self.transaction.unread()];
        match status {
            _ if from == locked_row => self.run_stage(fx),
            TransactionStatus::Committed { commit_ts } => {
                fx.note(Note::RollingForward { start_ts });
                self.send(locked_row, Message::Commit { start_ts, commit_ts, is_primary: false }, fx);
            }
            _ => self.send(locked_row, Message::Cleanup { start_ts }, fx),
        }
    }

    fn on_commit_result(&mut self, start_ts: u64, status: TransactionStatus, fx: &mut Fx<'_>) {
        // The first commit decides the outcome.
        let is_decided = usize::from(self.transaction.stages_done) + 1 == fx.params().stages().len();
        match status {
            TransactionStatus::RolledBack if !is_decided => self.end(start_ts, Ending::RolledBack, fx),
            TransactionStatus::Unknown if !is_decided => self.end(start_ts, Ending::Unknown, fx),
            _ => self.finish_stage(start_ts, fx),
        }
    }

    fn finish_stage(&mut self, start_ts: u64, fx: &mut Fx<'_>) {
        self.transaction.stages_done += 1;
        if self.transaction.is_read_only {
            self.end(start_ts, Ending::Read, fx);
        } else if self.transaction.stage(fx.params()).is_none() {
            self.end(start_ts, Ending::Committed, fx);
        } else if fx.params().is_automatic {
            self.run_stage(fx);
        }
    }

    fn end(&mut self, start_ts: u64, ending: Ending, fx: &mut Fx<'_>) {
        self.transaction.ending = Some(ending);
        self.transaction.blocker = None;
        fx.note(Note::Ended { start_ts, ending });
        schedule_transaction(fx);
    }
}

fn schedule_transaction(fx: &mut Fx<'_>) {
    if fx.params().is_automatic {
        let delay_us = fx.delay_us("idle time", IDLE_US);
        fx.set_timer(Timer::NextTransaction, delay_us);
    }
}

/// Returns whether `response` answers `request` or an earlier copy of it.
fn answers(response: Message, request: Message) -> bool {
    match response {
        Message::Timestamp { request: id, .. } => request == Message::GetTimestamp { request: id },
        Message::Value { start_ts, .. } | Message::Locked { start_ts, .. } | Message::TooOld { start_ts } => {
            request == Message::Get { start_ts }
        }
        Message::PrewriteOk { start_ts } | Message::Conflict { start_ts } => {
            matches!(request, Message::Prewrite { lock, .. } if lock.start_ts == start_ts)
        }
        Message::Status { start_ts: ts, .. } => {
            matches!(request, Message::Commit { start_ts, .. } | Message::Cleanup { start_ts } if start_ts == ts)
        }
        _ => false,
    }
}
