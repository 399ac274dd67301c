//! Isolation levels, scenarios and the other parameters of a run.

use faultscope_core::{params, rules};
use serde::Serialize;

use super::schedule::Schedule;
use super::statement::Key;

rules! {
    /// The rules of concurrency control.
    switchable {
        ReadCommitted = "read-committed",
        Snapshot = "snapshot",
        FirstUpdaterWins = "first-updater-wins",
        DangerousStructure = "dangerous-structure",
        HoldReadLocks = "hold-read-locks",
        ResolveDeadlocks = "resolve-deadlocks",
        ForceCommit = "force-commit",
    }
    descriptive {
        Lock = "lock",
        Rollback = "rollback",
    }
}

/// The concurrency control of all transactions. At every level, a writer locks its row until it ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Level {
    /// A read returns the latest version, even if it is uncommitted.
    ReadUncommitted,
    /// A read returns the latest committed version.
    ReadCommitted,
    /// Snapshot isolation, as in PostgreSQL: the first statement takes a snapshot, and the first updater wins.
    RepeatableRead,
    /// Serializable snapshot isolation (SSI), as in PostgreSQL.
    Serializable,
    /// Strict two-phase locking: readers also hold shared locks until they end.
    TwoPhaseLocking,
    /// InnoDB's repeatable read: the first read takes a snapshot, and updates ignore it.
    MysqlRepeatableRead,
}

/// How deadlocks are handled. A transaction that retries a failed one inherits its age.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum DeadlockPolicy {
    /// A cycle in the wait-for graph aborts one of its transactions.
    Detect,
    /// An older requester waits, and a younger one aborts.
    WaitDie,
    /// An older requester aborts the holder, and a younger one waits.
    WoundWait,
}

/// The table and the programs that the sessions run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Scenario {
    /// Rows x and y are 1 while the doctors T1 and T2 are on call. Each reads both rows, leaves if both are on
    /// call, and returns if off call.
    Doctors,
    /// T1 and T2 each read the counter x, and write it back incremented.
    Counter,
    /// T1 reads the accounts x and y, and moves 100 from y to x, or back if x has more. T2 reads them in separate
    /// statements.
    Transfer,
    /// Every session reads and writes random rows.
    Random,
    /// The sessions run [`Params::schedule`].
    Schedule,
}

impl Scenario {
    /// Returns the rows that the scenario uses, unless a schedule names its own.
    pub const fn keys(self) -> &'static [Key] {
        match self {
            Self::Counter => &[Key::X],
            Self::Doctors | Self::Transfer => &[Key::X, Key::Y],
            Self::Random | Self::Schedule => &Key::ALL,
        }
    }

    /// Returns the initial value of a row.
    pub const fn initial_value(self, key: Key) -> i32 {
        match self {
            Self::Doctors => 1,
            Self::Counter => 42,
            Self::Transfer => 500,
            Self::Random | Self::Schedule => key.default_value(),
        }
    }
}

params! {
    /// Parameters shared by all nodes. Durations are in microseconds on the node's local clock.
    pub struct Params for Rule {
        /// The isolation level.
        level: Level = Level::RepeatableRead,
        /// How deadlocks are handled.
        deadlocks: DeadlockPolicy = DeadlockPolicy::Detect,
        /// What the sessions run.
        scenario: Scenario = Scenario::Doctors,
        /// The operations of [`Scenario::Schedule`].
        schedule: Schedule = Schedule::EMPTY,
        /// Whether statements run without commands. A schedule then plays once, and other scenarios repeat for ever.
        is_automatic: bool = true,
        /// The mean pause before an automatic statement.
        think_us: u64 = 20_000,
        /// The time after which an unanswered message is sent again.
        retry_us: u64 = 100_000,
        /// The time after which an idle transaction is aborted, unless the user or a schedule sets the pace.
        idle_timeout_us: u64 = 500_000,
    }
}

impl Params {
    /// Returns whether a schedule plays by itself. Nodes then ignore commands, so that it runs exactly as written.
    pub fn has_fixed_order(&self) -> bool {
        self.is_automatic && self.scenario == Scenario::Schedule
    }

    /// Returns the rows that the scenario or the schedule uses.
    pub fn keys(&self) -> &[Key] {
        if self.scenario == Scenario::Schedule { self.schedule.keys() } else { self.scenario.keys() }
    }

    /// Returns the number of sessions that the scenario needs.
    pub fn sessions(&self) -> u16 {
        match self.scenario {
            Scenario::Doctors | Scenario::Counter | Scenario::Transfer => 2,
            Scenario::Random => 3,
            Scenario::Schedule => self.schedule.sessions(),
        }
    }
}
