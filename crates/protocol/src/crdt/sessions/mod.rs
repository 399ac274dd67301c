//! Session guarantees and causal consistency in a store whose replicas all accept writes.
//!
//! Clients keep vectors of their reads and writes, as in Terry et al., *Session Guarantees for Weakly Consistent
//! Replicated Data* (1994). Replicas hold a write back until they have its dependencies, as in Lloyd et al., *Don't
//! Settle for Eventual* (2011). Each read chooses a [`Guarantee`].
//!
//! Each key has one writer, who counts upwards. Writes therefore never conflict, a value is its own version, and a
//! version vector has an entry per key instead of per replica.

mod client;
mod message;
mod params;
mod replica;

use faultscope_core::{Effects, Input, Protocol};

pub use self::client::{Client, Request};
pub use self::message::{Command, Message, Note, Operation, Reply, Timer, Write};
pub use self::params::{CLIENTS, Guarantee, Key, LOGGED_VERSIONS, Params, REPLICAS, Rule, Versions};
pub use self::replica::Replica;

/// The state of a node.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Sessions {
    /// A replica of all keys.
    Replica(Replica),
    /// A client with one session.
    Client(Client),
}

type Fx<'a> = Effects<'a, Sessions>;

impl Protocol for Sessions {
    type Message = Message;
    type Timer = Timer;
    type Command = Command;
    type Reply = Reply;
    type Note = Note;
    type Params = Params;
    type Stable = Option<Self>;

    fn boot(stable: Option<Self>, fx: &mut Fx<'_>) -> Self {
        let mut node = stable.unwrap_or_else(|| match REPLICAS.contains(&fx.id()) {
            true => Self::Replica(Replica::default()),
            false => Self::Client(Client::default()),
        });
        match &mut node {
            Self::Replica(_) => replica::schedule_pull(fx),
            Self::Client(client) => client.proceed(fx),
        }
        node
    }

    fn handle(&mut self, input: Input<Self>, fx: &mut Fx<'_>) {
        match self {
            Self::Replica(replica) => replica.handle(input, fx),
            Self::Client(client) => client.handle(input, fx),
        }
    }
}
