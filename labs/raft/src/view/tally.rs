//! What a candidate or leader is counting towards a majority: first votes, then the replicas of its newest entry.

use faultscope_lab::prelude::*;
use faultscope_lab_shared::raft_diagram::strings::VOTES;
use faultscope_protocol::raft::{MemberSet, Message, Role, Server, Value};

use super::history::{RaftHistory, Subject, supporters};
use super::log::entry_name;
use crate::World;
use crate::strings;

/// Returns whether `to` is `from`, or else is running and receives its messages.
fn can_deliver(world: World<'_>, from: NodeId, to: NodeId) -> bool {
    let is_up = world.node(to).is_some_and(|node| node.status == Status::Up);
    to == from || is_up && !world.is_partitioned(from, to)
}

/// Returns whether `to` is `from`, or else can answer its messages.
pub(super) fn is_reachable(world: World<'_>, from: NodeId, to: NodeId) -> bool {
    to == from || can_deliver(world, from, to) && !world.is_partitioned(to, from)
}

/// The tally of a candidate or leader.
pub(super) struct Tally<'a> {
    server: &'a Server,
    /// The name of the newest entry.
    entry: String,
    subject: Subject,
    /// What the server itself is counting, whether or not it is cut off.
    pub(super) supported: Subject,
    /// The servers that count.
    counted: MemberSet,
    /// Whether the servers that count, with all that the leader can still reach, are too few for a majority.
    is_stuck: bool,
}

impl<'a> Tally<'a> {
    /// Returns the tally of a server, or `None` for a follower. With an empty history, a new leader counts the
    /// replicas of an entry even if an earlier leader has committed it.
    pub(super) fn new(
        world: World<'_>,
        history: &RaftHistory,
        id: NodeId,
        server: &'a Server,
    ) -> Option<Self> {
        if server.role == Role::Follower {
            return None;
        }
        let receives = |other: NodeId| can_deliver(world, id, other);
        let is_reachable = |other: NodeId| is_reachable(world, id, other);
        let (mut subject, mut counted) = supporters(history, id, server);
        let supported = subject;
        // The replicas that committed a write stay in view until the client knows, even if some have crashed.
        let is_confirming = || {
            world.messages_in_flight().any(|message| {
                message.from == id
                    && matches!(message.body, Message::ClientReply { value: Some(Value::Written), .. })
            })
        };
        let is_pending = subject == Subject::Replicas
            && (server.commit_index < server.log.last_index() || is_confirming());
        let may_count = |other: NodeId| is_reachable(other) || is_pending && counted.contains(other);
        let is_stuck = server.role == Role::Leader && !server.config.is_majority(may_count);
        if is_stuck && !is_pending {
            subject = if server.config.is_majority(receives) { Subject::Heard } else { Subject::Reachable };
            counted = server.config.voters().iter().filter(|&other| is_reachable(other)).collect();
        }
        let last_index = server.log.last_index();
        let entry = entry_name(world.params(), last_index, server.log.get(last_index));
        Some(Self { server, entry, subject, supported, counted, is_stuck })
    }

    /// Returns the number of voters that count, and the number of all voters.
    pub(super) fn score(&self) -> (usize, usize) {
        let voters = self.server.config.voters();
        (voters.iter().filter(|&voter| self.counted.contains(voter)).count(), voters.len() as usize)
    }

    /// Returns why the leader cannot commit, in full and in short, if more acknowledgements are not all that it needs.
    pub(super) fn obstacle(&self, lang: Lang) -> Option<[String; 2]> {
        let is_blocked = self.subject == Subject::Replicas
            && self.server.blocked_commit_index() == Some(self.server.log.last_index());
        (self.is_stuck || is_blocked)
            .then(|| [self.status(lang).0, strings::CANNOT_COMMIT_SHORT.get(lang).to_owned()])
    }

    /// Returns the tally in a few words, such as "2 of 5: cannot commit".
    pub(super) fn status(&self, lang: Lang) -> (String, Severity) {
        let (server, last_index) = (self.server, self.server.log.last_index());
        let text = match self.subject {
            Subject::Votes if server.role == Role::Leader => strings::ELECTED,
            Subject::Votes if server.role == Role::PreCandidate => strings::PRE_VOTES,
            Subject::Votes => VOTES,
            Subject::Reachable => strings::REACHES,
            Subject::Heard => strings::HEARS,
            Subject::Replicas if self.is_stuck => strings::CANNOT_COMMIT,
            Subject::Replicas if server.commit_index >= last_index => strings::ENTRY_COMMITTED,
            Subject::Replicas if server.blocked_commit_index() == Some(last_index) => strings::NEEDS_OWN_TERM,
            Subject::Replicas => strings::ENTRY_REPLICAS,
        };
        let (count, voters) = self.score();
        (
            fill!(text, lang, entry = &self.entry, n = count, m = voters, t = server.current_term),
            if self.is_stuck { Severity::Warn } else { Severity::Normal },
        )
    }
}
