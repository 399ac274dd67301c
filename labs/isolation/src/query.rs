//! Typed reads of the nodes' state, and the ids under which the checker knows transactions.

use faultscope_lab::prelude::{Lang, fill};
use faultscope_lab::schema::Settings;
use faultscope_protocol::isolation::{
    DATABASE, Engine, Isolation, Scenario, Schedule, ScheduleError, Session, TxnId, Version,
};

use super::strings::{self, setting};
use super::{Node, World};

/// Returns the database's engine, or `None` while it is down.
pub(super) fn engine(world: World<'_>) -> Option<&Engine> {
    match world.node(DATABASE)?.machine()? {
        Isolation::Database(database) => Some(&database.engine),
        Isolation::Session(_) => None,
    }
}

/// Returns the state of a session that is running.
pub(super) fn session(node: Node<'_>) -> Option<&Session> {
    match node.machine()? {
        Isolation::Session(session) => Some(session),
        Isolation::Database(_) => None,
    }
}

/// Returns whether all running nodes execute one transaction after another without commands.
pub(super) fn repeats(world: World<'_>) -> bool {
    world.params().is_some_and(|params| params.scenario != Scenario::Schedule)
        && world.nodes().filter_map(Node::machine).all(|machine| match machine {
            Isolation::Database(database) => database.is_automatic,
            Isolation::Session(session) => session.is_automatic,
        })
}

/// Returns the checker's id of a transaction.
pub(super) fn checker_id(txn: TxnId) -> u64 {
    u64::from(txn.number) << 16 | u64::from(txn.session)
}

/// The inverse of [`checker_id`].
pub(super) const fn txn_id(id: u64) -> TxnId {
    TxnId { session: id as u16, number: (id >> 16) as u32 }
}

/// Returns the error in the typed schedule, if there is one.
pub(super) fn schedule_error(settings: &Settings) -> Option<ScheduleError> {
    let text = settings.read(setting::SCHEDULE);
    text.parse::<Schedule>().err().filter(|_| !text.is_empty())
}

/// Describes where a schedule is malformed, and what was expected there.
pub(super) fn describe_error(error: &ScheduleError, lang: Lang) -> String {
    let expected = strings::expected(&error.expected, lang);
    fill!(strings::MALFORMED, lang, position = error.position, expected)
}

/// Returns the writer of `version` if reading it is a dirty read for `reader`.
pub(super) fn dirty_writer(reader: TxnId, version: &Version) -> Option<TxnId> {
    version.writer.filter(|&writer| writer != reader && version.commit_ts.is_none())
}
