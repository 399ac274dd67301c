//! Cache-aside: application servers keep a cache in front of a database, and must keep the two consistent.
//!
//! A reader gets a key from the cache's [`Store`]. On a miss, it reads the [`Database`] and sets what it read. A writer
//! runs the program of its [`Strategy`]. Both are an [`App`]. A lagging replica may serve the reads, and a
//! [`Follower`] of the database's log may delete the entry after each commit. Only the key [`PRICE`] is ever written.
//!
//! Each operation is one request and its reply. It runs either by itself or on [`Command::Next`], and [`orders`] tries
//! every order of them.
//!
//! Sources: Nishtala et al., "Scaling Memcache at Facebook" (2013), §3.2.1, §4.1 and §5; Bronson et al., "Metastable
//! Failures in Distributed Systems" (2021), §2.2.

mod app;
mod database;
mod follower;
mod message;
mod note;
pub mod orders;
mod params;
mod store;

pub use crate::stepping::Reply;
pub use app::{App, Request};
pub use database::{Database, Query};
use faultscope_core::collections::VecSet;
use faultscope_core::{Effects, Input, NodeId, Protocol};
pub use follower::Follower;
pub use message::{Command, Message, Timer};
pub use note::Note;
pub use params::{
    ABSENT_KEYS, CACHE, Key, Operation, PRICE, PRIMARY, Params, Remedy, Role, Rule, Strategy, Version,
    Workload, price,
};
pub use store::{Content, Entry, Store};

/// The state machine of one node.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct CacheAside {
    /// The state of the node's role.
    pub state: State,
    /// The delays of the steps that [`Command::Schedule`] has requested, in milliseconds.
    scheduled_ms: VecSet<u32>,
    /// The number of steps that the user asked for while an earlier one awaited its reply.
    queued_steps: u8,
}

/// The state of a node, by role.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum State {
    /// The cache server.
    Store(Store),
    /// The primary or the replica.
    Database(Database),
    /// The follower of the log.
    Follower(Follower),
    /// A reader or a writer.
    App(App),
}

type Commits = [(u64, Version); Params::MAX_WRITERS as usize];

/// What a node keeps on its disk. Each role uses only some fields.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Stable {
    /// Whether the node has ever started. If not, the parameters decide `is_automatic`.
    has_started: bool,
    /// Whether operations run without commands.
    is_automatic: bool,
    /// How often the cache or an application server has restarted.
    pub restarts: u32,
    /// The newest version that a replica or follower has received.
    pub received: Version,
    /// The newest version that a database has committed or applied, or that a follower has deleted the entry for.
    pub version: Version,
    /// Each writer's latest commit on the primary, as its request and its version.
    pub commits: Commits,
}

impl Stable {
    fn is_behind(&self) -> bool {
        self.version < self.received
    }

    /// Stores and acknowledges a log that ends with `version`. Returns whether any of it is new.
    fn receive_log(&mut self, from: NodeId, version: Version, fx: &mut NodeEffects<'_>) -> bool {
        let is_new = version > self.received;
        if is_new {
            self.received = version;
            fx.persist_forced(*self);
        }
        fx.send(from, Message::LogAck { version });
        is_new
    }
}

type NodeEffects<'a> = Effects<'a, CacheAside>;

/// Returns the first of the ids that a node may use in this incarnation. No earlier one has used it or any later id.
fn first_id(stable: &mut Stable, fx: &mut NodeEffects<'_>) -> u64 {
    if !fx.is_restart() {
        return 1;
    }
    stable.restarts = stable.restarts.saturating_add(1);
    fx.persist_forced(*stable);
    u64::from(stable.restarts) << u32::BITS | 1
}

/// Returns the pause before an automatic operation, in microseconds.
fn think_us(fx: &mut NodeEffects<'_>) -> u64 {
    let (low_us, high_us) = fx.params().think_us;
    fx.delay_us("think time", low_us..high_us)
}

impl CacheAside {
    /// Returns whether operations run without commands.
    pub const fn is_automatic(&self) -> bool {
        let (State::Store(Store { stable, .. })
        | State::Database(Database { stable, .. })
        | State::Follower(Follower { stable, .. })
        | State::App(App { stable, .. })) = &self.state;
        stable.is_automatic
    }

    /// Returns the operation that [`Command::Next`] would run, or `None` if the node has none or awaits a reply.
    pub fn next_operation(&self) -> Option<Operation> {
        match &self.state {
            State::Store(_) => None,
            State::Database(database) => database.stable.is_behind().then_some(Operation::Apply),
            State::Follower(follower) => {
                (follower.stable.is_behind() && !follower.is_pending).then_some(Operation::Delete)
            }
            State::App(app) => app.next_operation(),
        }
    }

    /// Returns whether the node has work left that may change the cache or a database.
    pub fn is_busy(&self) -> bool {
        match &self.state {
            State::Store(_) => false,
            State::Database(database) => database.stable.is_behind() || database.is_publishing(),
            State::Follower(follower) => follower.stable.is_behind(),
            State::App(app) => !app.requests.is_empty(),
        }
    }

    /// Handles the commands that all roles share, and passes on the rest. Returns whether the command applies.
    fn on_command(&mut self, command: Command, fx: &mut NodeEffects<'_>) -> bool {
        match command {
            Command::Next
            | Command::Schedule { .. }
            | Command::Manual
            | Command::Automatic
            | Command::Reset
                if fx.params().workload.is_open_loop() =>
            {
                return false;
            }
            Command::Schedule { after_ms } => {
                self.scheduled_ms.insert(after_ms);
                fx.set_timer(Timer::Scheduled(after_ms), u64::from(after_ms) * 1_000);
                return true;
            }
            // An automatic operation cannot be hurried, so that its timing depends only on the settings.
            Command::Next if self.is_automatic() && self.is_busy() => return false,
            Command::Next if self.next_operation().is_none() => {
                let is_pending = self.is_busy() && !matches!(self.state, State::Database(_));
                self.queued_steps = self.queued_steps.saturating_add(is_pending.into());
                return is_pending;
            }
            Command::Manual | Command::Automatic => {
                let (State::Store(Store { stable, .. })
                | State::Database(Database { stable, .. })
                | State::Follower(Follower { stable, .. })
                | State::App(App { stable, .. })) = &mut self.state;
                stable.is_automatic = command == Command::Automatic;
                fx.persist_forced(*stable);
            }
            _ => {}
        }
        if matches!(command, Command::Reset | Command::Automatic) {
            self.queued_steps = 0;
            while let Some(after_ms) = self.scheduled_ms.pop_first() {
                fx.cancel_timer(Timer::Scheduled(after_ms));
            }
        }
        match &mut self.state {
            State::Store(store) => store.on_command(command, fx),
            State::Database(database) => database.on_command(command, fx),
            State::Follower(follower) => follower.on_command(command, fx),
            State::App(app) => app.on_command(command, fx),
        }
    }
}

impl Protocol for CacheAside {
    type Message = Message;
    type Timer = Timer;
    type Command = Command;
    type Reply = Reply;
    type Note = Note;
    type Params = Params;
    type Stable = Stable;

    fn boot(mut stable: Stable, fx: &mut NodeEffects<'_>) -> Self {
        let params = fx.params();
        if !stable.has_started {
            stable.has_started = true;
            stable.is_automatic = params.is_automatic || params.workload.is_open_loop();
        }
        let state = match params.role(fx.id()) {
            Role::Cache => State::Store(Store::boot(stable, fx)),
            Role::Primary | Role::Replica => State::Database(Database::boot(stable, fx)),
            Role::Follower => State::Follower(Follower::boot(stable, fx)),
            Role::Reader | Role::Writer => State::App(App::boot(stable, fx)),
        };
        Self { state, scheduled_ms: VecSet::new(), queued_steps: 0 }
    }

    fn handle(&mut self, input: Input<Self>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Command { op, body } => {
                let is_accepted = self.on_command(body, fx);
                fx.reply(op, if is_accepted { Reply::Accepted } else { Reply::Ignored });
            }
            Input::Timer(Timer::Scheduled(after_ms)) => {
                self.scheduled_ms.remove(&after_ms);
                self.on_command(Command::Next, fx);
            }
            Input::Timer(timer) => match &mut self.state {
                State::Store(store) => store.on_expiry_timer(fx),
                State::Database(database) => database.on_timer(timer, fx),
                State::Follower(follower) => follower.send_delete(fx),
                State::App(app) => app.on_timer(timer, fx),
            },
            Input::Message { from, body } => match &mut self.state {
                State::Store(store) => store.on_message(from, body, fx),
                State::Database(database) => database.on_message(from, body, fx),
                State::Follower(follower) => follower.on_message(from, body, fx),
                State::App(app) => app.on_message(body, fx),
            },
        }
        if self.queued_steps > 0 && (self.next_operation().is_some() || !self.is_busy()) {
            self.queued_steps -= 1;
            self.on_command(Command::Next, fx);
        }
    }

    fn unshared_bytes(&self, _: &Self) -> usize {
        match &self.state {
            State::Store(store) => store.entries.len() * size_of::<(Key, Entry)>(),
            State::Database(database) => database.queue.len() * size_of::<Query>(),
            State::Follower(_) => 0,
            State::App(app) => app.requests.len() * size_of::<(u64, Request)>(),
        }
    }
}
