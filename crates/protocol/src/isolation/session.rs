//! A client's session, and the programs that it runs.

use faultscope_core::{Input, signed_us};

use super::message::{Command, Message, Timer};
use super::note::Note;
use super::params::Scenario;
use super::statement::{DATABASE, Key, Response, Statement, TxnId};
use super::{Isolation, NodeEffects};
use crate::stepping::Reply;

/// The interval between the automatic transactions of a story, in think times. Sessions begin at its multiples, so
/// that their transactions overlap.
const ROUND_THINK_TIMES: u64 = 12;
/// The factor by which a waiting query is repeated less often. It is repeated only in case its result was lost.
const WAITING_BACKOFF: u64 = 4;
const MAX_QUEUED_COMMANDS: usize = 64;
const TRANSFER_AMOUNT: i32 = 100;

/// A statement that a session has sent.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Step {
    /// The statement.
    pub statement: Statement,
    /// The latest response, if any.
    pub response: Option<Response>,
    /// Whether the database reported that the statement had to wait.
    pub has_waited: bool,
}

/// A client that runs one transaction at a time, and one statement at a time.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Session {
    /// The current transaction.
    pub txn: TxnId,
    /// The statements that it has sent.
    pub steps: Vec<Step>,
    /// Its next statement, or `None` while one is pending and after the last.
    pub next: Option<Statement>,
    /// Whether the session runs statements without commands.
    pub is_automatic: bool,
    /// The commands that arrived while a statement was pending.
    queued: Vec<Command>,
}

impl Session {
    /// Returns whether the latest statement has no result yet.
    pub fn is_pending(&self) -> bool {
        self.steps.last().is_some_and(|step| matches!(step.response, None | Some(Response::Waiting)))
    }

    /// Returns whether the session knows that its transaction has committed or aborted.
    pub fn has_ended(&self) -> bool {
        self.steps.last().and_then(|step| step.response.as_ref()).is_some_and(Response::ends_transaction)
    }

    pub(super) fn boot(fx: &mut NodeEffects<'_>) -> Self {
        let (txn, is_automatic) = (TxnId::first(fx.id().number()), fx.params().is_automatic);
        let mut session = Self { txn, steps: Vec::new(), next: None, is_automatic, queued: Vec::new() };
        session.plan(fx);
        session
    }

    pub(super) fn handle(&mut self, input: Input<Isolation>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Message { body, .. } => self.on_message(body, fx),
            Input::Timer(Timer::Next) if self.has_ended() => self.restart_after(self.txn, fx),
            Input::Timer(Timer::Next) => self.send_next(fx),
            Input::Timer(Timer::Retry) => self.send_latest(fx),
            Input::Timer(Timer::Idle(_)) => {}
            Input::Command { op, body } => {
                let reply = self.on_command(body, fx);
                fx.reply(op, reply);
            }
        }
    }

    fn on_message(&mut self, message: Message, fx: &mut NodeEffects<'_>) {
        let is_latest = |index| usize::from(index) + 1 == self.steps.len();
        let is_awaited = |txn, index| txn == self.txn && is_latest(index) && self.is_pending();
        match message {
            Message::Result { txn, index, response } if is_awaited(txn, index) => {
                self.on_response(response, fx);
            }
            Message::Stale { txn, index, latest } if is_awaited(txn, index) => self.restart_after(latest, fx),
            Message::Turn { index } if usize::from(index) >= self.steps.len() => self.send_next(fx),
            // The database may have forgotten the latest statements in a crash.
            Message::Turn { .. } if !self.is_pending() => self.send_latest(fx),
            _ => {}
        }
    }

    fn on_command(&mut self, command: Command, fx: &mut NodeEffects<'_>) -> Reply {
        match command {
            _ if fx.params().has_fixed_order() => return Reply::Ignored,
            Command::Next | Command::Abort | Command::Retry
                if self.is_pending() && self.queued.len() < MAX_QUEUED_COMMANDS =>
            {
                self.queued.push(command);
            }
            Command::Next if self.next.is_some() => self.send_next(fx),
            Command::Abort if !self.is_pending() && !self.has_ended() => {
                self.next = Some(Statement::Abort);
                self.send_next(fx);
            }
            Command::Retry if self.has_ended() => self.restart_after(self.txn, fx),
            Command::Next | Command::Abort | Command::Retry => return Reply::Ignored,
            Command::Manual | Command::Automatic => {
                self.is_automatic = command == Command::Automatic;
                self.reset_think_timer(fx);
            }
            Command::Reset => {
                self.queued.clear();
                self.begin_after(self.txn, fx);
            }
        }
        Reply::Accepted
    }

    fn on_response(&mut self, response: Response, fx: &mut NodeEffects<'_>) {
        let Some(step) = self.steps.last_mut() else { return };
        match *step.response.insert(response) {
            Response::Waiting => {
                step.has_waited = true;
                return fx.set_timer(Timer::Retry, fx.params().retry_us.saturating_mul(WAITING_BACKOFF));
            }
            Response::Committed(ts) => fx.note(Note::Acknowledged { txn: self.txn, commit_ts: Some(ts) }),
            Response::Aborted(_) => fx.note(Note::Acknowledged { txn: self.txn, commit_ts: None }),
            Response::Rows(_) | Response::Updated => {}
        }
        self.plan(fx);
        for command in std::mem::take(&mut self.queued) {
            self.on_command(command, fx);
        }
    }

    fn begin_after(&mut self, previous: TxnId, fx: &mut NodeEffects<'_>) {
        self.txn.number = previous.number.saturating_add(1);
        self.steps.clear();
        self.plan(fx);
    }

    fn restart_after(&mut self, previous: TxnId, fx: &mut NodeEffects<'_>) {
        self.begin_after(previous, fx);
        self.send_next(fx);
    }

    fn send_next(&mut self, fx: &mut NodeEffects<'_>) {
        let Some(statement) = self.next.take() else { return };
        self.steps.push(Step { statement, response: None, has_waited: false });
        fx.cancel_timer(Timer::Next);
        self.send_latest(fx);
    }

    fn send_latest(&self, fx: &mut NodeEffects<'_>) {
        let Some((step, earlier)) = self.steps.split_last() else { return };
        fx.send(
            DATABASE,
            Message::Query { txn: self.txn, index: earlier.len() as u16, statement: step.statement.clone() },
        );
        if self.is_pending() {
            fx.set_timer(Timer::Retry, fx.params().retry_us);
        }
    }

    /// Chooses the next statement, now that none is pending.
    fn plan(&mut self, fx: &mut NodeEffects<'_>) {
        fx.cancel_timer(Timer::Retry);
        self.next = match fx.params().scenario {
            _ if self.has_ended() => None,
            Scenario::Schedule => {
                fx.params().schedule.statements(self.txn.session).nth(self.steps.len()).cloned()
            }
            Scenario::Random => Some(self.random_statement(fx)),
            story => Some(self.story_statement(story)),
        };
        self.reset_think_timer(fx);
    }

    fn reset_think_timer(&self, fx: &mut NodeEffects<'_>) {
        let (scenario, think_us) = (fx.params().scenario, fx.params().think_us.max(1));
        if !self.is_automatic || scenario == Scenario::Schedule {
            return fx.cancel_timer(Timer::Next);
        }
        let mut delay_us = fx.delay_us("think time", 1..2 * think_us);
        if self.has_ended() && scenario != Scenario::Random {
            let round_us = ROUND_THINK_TIMES * think_us;
            delay_us += round_us - fx.now_us().rem_euclid(signed_us(round_us)).unsigned_abs();
        }
        fx.set_timer(Timer::Next, delay_us);
    }

    /// Returns the next statement of a story, which depends on what the first one read.
    fn story_statement(&self, story: Scenario) -> Statement {
        let values = match self.steps.first() {
            Some(Step { response: Some(Response::Rows(values)), .. }) => values.as_slice(),
            _ => &[],
        };
        let amount = |x, y| if x > y { -TRANSFER_AMOUNT } else { TRANSFER_AMOUNT };
        match (story, self.txn.session, self.steps.len(), values) {
            (Scenario::Transfer, 2, index @ 0..2, _) => Statement::Read(vec![Key::ALL[index]]),
            (_, _, 0, _) => Statement::Read(story.keys().to_vec()),
            (Scenario::Transfer, 1, 1, &[x, y]) => Statement::Write(Key::X, x.saturating_add(amount(x, y))),
            (Scenario::Transfer, 1, 2, &[x, y]) => Statement::Write(Key::Y, y.saturating_sub(amount(x, y))),
            (Scenario::Counter, _, 1, &[count]) => Statement::Write(Key::X, count.wrapping_add(1)),
            (Scenario::Doctors, 1, 1, [1, 1]) => Statement::Write(Key::X, 0),
            (Scenario::Doctors, 2, 1, [1, 1]) => Statement::Write(Key::Y, 0),
            (Scenario::Doctors, 1, 1, [0, _]) => Statement::Write(Key::X, 1),
            (Scenario::Doctors, 2, 1, [_, 0]) => Statement::Write(Key::Y, 1),
            _ => Statement::Commit,
        }
    }

    /// Returns the next of two to four reads and writes, and then a commit or, one time in eight, a rollback.
    fn random_statement(&self, fx: &mut NodeEffects<'_>) -> Statement {
        let index = self.steps.len() as u32;
        if index >= 2 + fx.choose("length", 3) {
            return if fx.choose("rollback", 8) == 7 { Statement::Abort } else { Statement::Commit };
        }
        let key = Key::ALL[fx.choose("row", 3) as usize];
        // Values differ between all recent writes, so that a value identifies its version.
        let value = u32::from(self.txn.session) * 100 + self.txn.number % 25 * 4 + index;
        if fx.choose("write", 2) == 1 {
            Statement::Write(key, value as i32)
        } else {
            Statement::Read(vec![key])
        }
    }
}
