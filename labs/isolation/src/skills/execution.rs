//! Runs schedules on the database's engine. Most are unsuitable, so only the chosen one gets a whole simulation.

use faultscope_lab::text_setting;
use faultscope_practice::prelude::*;
use faultscope_protocol::isolation::{
    DATABASE, Engine, Isolation, Key, Level, Note, Params, Response, Scenario, Statement, TxnId,
};

use super::strings;

/// A session's number and its statement.
pub(super) type Operation = (u16, Statement);

pub(super) struct Execution {
    pub(super) engine: Engine,
    /// Each operation so far, and what it caused.
    pub(super) steps: Vec<(Operation, Vec<Note>)>,
    params: Params,
}

impl Execution {
    pub(super) fn new(params: Params) -> Self {
        Self { engine: Engine::new(Scenario::Schedule), steps: Vec::new(), params }
    }

    /// Runs a schedule, and rejects it if a statement waits or fails.
    pub(super) fn without_waits(level: Level, schedule: &[Operation]) -> Result<Self, Rejection> {
        let mut execution = Self::new(Params { level, ..Params::DEFAULT });
        for operation in schedule {
            let notes = execution.execute(operation.clone());
            let is_stopped =
                notes.iter().any(|note| matches!(note, Note::Waiting { .. } | Note::Aborted { .. }));
            require(!is_stopped || operation.1 == Statement::Abort)?;
        }
        Ok(execution)
    }

    pub(super) fn execute(&mut self, operation: Operation) -> Vec<Note> {
        let notes = self.engine.execute(TxnId::first(operation.0), operation.1.clone(), &self.params);
        self.steps.push((operation, notes.clone()));
        notes
    }

    /// Returns the schedule with a column for each transaction, and optionally the values that reads returned.
    pub(super) fn figure(&self, shows_results: bool) -> Figure {
        let row = |(step, ((session, statement), notes)): (u32, &(Operation, Vec<Note>))| {
            let label = match (statement, value_read(notes).filter(|_| shows_results)) {
                (Statement::Read(keys), Some(value)) => {
                    text!(strings::READ_VALUE, key = keys[0].to_string(), value)
                }
                (Statement::Read(keys), None) => text!(strings::READ, key = keys[0].to_string()),
                (Statement::Write(key, value), _) => text!(strings::WRITE, key = key.to_string(), value),
                (Statement::Commit, _) => text!(strings::COMMIT),
                (Statement::Abort, _) => text!(strings::ABORT),
            };
            let mut cells = vec![vec![Item::plain(step)]];
            cells.resize(usize::from(*session), Vec::new());
            cells.push(vec![Item::chip(label, Tint::owner(usize::from(session - 1)))]);
            cells
        };
        let sessions = self.steps.iter().map(|((session, _), _)| *session).max().unwrap_or(0);
        let mut headings = vec![text!(strings::STEP)];
        headings.extend((1..=sessions).map(|session| text!(strings::TRANSACTION, session)));
        Figure(vec![Part::Table(Table { headings, rows: (1..).zip(&self.steps).map(row).collect() })])
    }

    /// Plays the schedule in the lab. `spec` is a variant with its settings, and must give the same history.
    pub(super) fn replay(&self, generator: &mut Generator, spec: &str) -> Result<Replay, Rejection> {
        let words =
            Vec::from_iter(self.steps.iter().map(|((session, statement), _)| statement.notation(*session)));
        let spec = format!("{spec};schedule={}", text_setting::encode(&words.join(" ")));
        let mut run: Simulation<Isolation> = generator.simulate(&spec)?;
        let expected = Vec::from_iter(self.steps.iter().flat_map(|(_, notes)| notes.clone()));
        let (start, mut notes) = (run.position(), Vec::new());
        let is_same = run.run_until(1_000_000, |_, step| {
            notes.extend(step.notes().filter(|_| step.node == Some(DATABASE)).cloned());
            notes == expected
        })?;
        if !is_same {
            return Err(Rejection::Invalid(format!("`{spec}` has a different history")));
        }
        // The last result still has to reach its session.
        run.run_for(10_000)?;
        Ok(run.replay(start))
    }
}

/// Returns the result of a read, given its notes.
pub(super) fn value_read(notes: &[Note]) -> Option<i32> {
    let (_, Response::Rows(values)) = notes.last()?.response()? else { return None };
    values.first().copied()
}

/// Returns a read of `key`, or a write of a value that identifies the row and the session.
pub(super) fn access(session: u16, key: Key, is_write: bool) -> Operation {
    let value = Scenario::Schedule.initial_value(key) + i32::from(session);
    (session, if is_write { Statement::Write(key, value) } else { Statement::Read(vec![key]) })
}

/// Returns a uniformly chosen interleaving of `programs`.
pub(super) fn interleave(generator: &mut Generator, programs: &mut [Vec<Operation>]) -> Vec<Operation> {
    let mut turns = Vec::from_iter((0..programs.len()).flat_map(|index| vec![index; programs[index].len()]));
    generator.shuffle(&mut turns);
    turns.into_iter().map(|index| programs[index].remove(0)).collect()
}
