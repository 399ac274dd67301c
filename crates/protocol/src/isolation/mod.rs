//! Transaction isolation in one database: multi-version concurrency control, serializable snapshot isolation
//! and two-phase locking.
//!
//! Each [`Session`] runs one transaction at a time, and sends its statements to the [`Database`]. The database
//! handles retries, durability and timeouts, and leaves concurrency control to its [`Engine`].
//!
//! Sources: Berenson et al., "A Critique of ANSI SQL Isolation Levels" (1995); Ports and Grittner, "Serializable
//! Snapshot Isolation in PostgreSQL" (2012); Rosenkrantz et al., "System Level Concurrency Control for
//! Distributed Database Systems" (1978).

mod database;
mod engine;
mod message;
mod note;
mod params;
pub mod percolator;
mod schedule;
mod session;
mod statement;

pub use crate::stepping::Reply;
pub use database::Database;
pub use engine::{Conflicts, Engine, Lock, LockMode, LockTable, Transaction};
use faultscope_core::{Effects, Input, Protocol};
pub use message::{Command, Message, Timer};
pub use note::Note;
pub use params::{DeadlockPolicy, Level, Params, Rule, Scenario};
pub use schedule::{Expected, Operation, Schedule, ScheduleError};
pub use session::{Session, Step};
pub use statement::{AbortReason, DATABASE, Key, Response, Statement, TxnId, Version};

/// The state machine of one node, by role.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Isolation {
    /// The database server.
    Database(Database),
    /// A client's session, which has no durable state.
    Session(Session),
}

type NodeEffects<'a> = Effects<'a, Isolation>;

impl Protocol for Isolation {
    type Message = Message;
    type Timer = Timer;
    type Command = Command;
    type Reply = Reply;
    type Note = Note;
    type Params = Params;
    type Stable = Option<Database>;

    fn boot(stable: Option<Database>, fx: &mut NodeEffects<'_>) -> Self {
        if fx.id().is_client() {
            Self::Session(Session::boot(fx))
        } else {
            Self::Database(Database::boot(stable, fx))
        }
    }

    fn handle(&mut self, input: Input<Self>, fx: &mut NodeEffects<'_>) {
        match self {
            Self::Database(database) => database.handle(input, fx),
            Self::Session(session) => session.handle(input, fx),
        }
    }
}
