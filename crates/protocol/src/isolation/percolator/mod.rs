//! Snapshot isolation across servers, after Peng and Dabek, *Large-scale Incremental Processing Using Distributed
//! Transactions and Notifications* (2010), §2.2.
//!
//! Two servers each store one account, and start as in the paper's Figure 4. Clients coordinate their own two-phase
//! commits and keep no log, so whoever meets an abandoned lock finishes or undoes its transaction.
//!
//! Unlike in the paper, a lock counts as abandoned after a timeout alone, and requests are retried. A row therefore
//! remembers rollbacks, so that a late copy of a prewrite cannot restore a lock.

mod client;
mod message;
mod params;
mod row;

use faultscope_core::{Effects, Input, Protocol};

pub use self::client::{Client, Transaction};
pub use self::message::{Command, Ending, Lock, Message, Note, Reply, Timer, TransactionStatus};
pub use self::params::{CLIENTS, INITIAL_BALANCES, INITIAL_COMMIT_TS, ORACLE, Params, ROWS, Rule, Stage};
pub use self::row::Row;

/// The number of timestamps that the oracle reserves per disk write, so that retries cannot overload its disk.
const TIMESTAMP_RANGE: u64 = 100;

type Fx<'a> = Effects<'a, Percolator>;

/// The state of a node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Percolator {
    /// The server of one row.
    Row(Row),
    /// The timestamp oracle.
    Oracle {
        /// The latest timestamp issued, or skipped by a restart.
        latest_ts: u64,
        /// The end of the range that it may issue without another disk write. A restart continues from here.
        reserved_ts: u64,
    },
    /// A client.
    Client(Client),
}

impl Protocol for Percolator {
    type Message = Message;
    type Timer = Timer;
    type Command = Command;
    type Reply = Reply;
    type Note = Note;
    type Params = Params;
    type Stable = Option<Self>;

    fn boot(stable: Option<Self>, fx: &mut Fx<'_>) -> Self {
        match stable {
            Some(Self::Client(client)) => Self::Client(client.boot(fx)),
            Some(server) => server,
            None if fx.id() == ORACLE => {
                Self::Oracle { latest_ts: INITIAL_COMMIT_TS, reserved_ts: INITIAL_COMMIT_TS }
            }
            None if ROWS.contains(&fx.id()) => Self::Row(Row::initial(fx.id())),
            None => Self::Client(Client::default().boot(fx)),
        }
    }

    fn handle(&mut self, input: Input<Self>, fx: &mut Fx<'_>) {
        match (self, input) {
            (Self::Client(client), input) => client.handle(input, fx),
            (Self::Row(row), Input::Message { from, body }) => row.handle(from, body, fx),
            (
                Self::Oracle { latest_ts, reserved_ts },
                Input::Message { from, body: Message::GetTimestamp { request } },
            ) => {
                *latest_ts += 1;
                if latest_ts > reserved_ts {
                    *reserved_ts += TIMESTAMP_RANGE;
                    fx.persist_forced(Some(Self::Oracle {
                        latest_ts: *reserved_ts,
                        reserved_ts: *reserved_ts,
                    }));
                }
                fx.send(from, Message::Timestamp { request, ts: *latest_ts });
            }
            (_, Input::Command { op, .. }) => fx.reply(op, Reply::NotAClient),
            _ => {}
        }
    }
}
