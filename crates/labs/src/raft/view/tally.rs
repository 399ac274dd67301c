//! What a candidate or leader is counting towards a majority: first votes, then the replicas of its newest entry.

use faultscope_framework::lab::prelude::*;
use faultscope_protocol::raft::{MemberSet, Message, Role, Server, Value};

use super::history::{RaftHistory, Subject, supporters};
use crate::raft::World;
use crate::raft::strings::{self, format_op_short};

/// The tally of a candidate or leader.
pub(super) struct Tally<'a> {
    id: NodeId,
    server: &'a Server,
    pub(super) subject: Subject,
    /// What the server itself is counting, whether or not it is cut off.
    supported: Subject,
    /// The servers that count.
    pub(super) counted: MemberSet,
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
        let receives = |other: NodeId| {
            let is_up = world.node(other).is_some_and(|node| node.status == Status::Up);
            other == id || is_up && !world.is_partitioned(id, other)
        };
        let is_reachable = |other: NodeId| other == id || receives(other) && !world.is_partitioned(other, id);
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
        Some(Self { id, server, subject, supported, counted, is_stuck })
    }

    /// Returns the number of voters that count, and the number of all voters.
    pub(super) fn score(&self) -> (usize, usize) {
        let voters = self.server.config.voters();
        (voters.iter().filter(|&voter| self.counted.contains(voter)).count(), voters.len() as usize)
    }

    /// Returns whether the leader has an entry that it cannot commit until a fault ends.
    pub(super) fn cannot_commit(&self) -> bool {
        self.is_stuck && self.subject == Subject::Replicas
    }

    /// Returns the tally in a few words, such as "2 of 5: cannot commit".
    pub(super) fn status(&self, lang: Lang) -> (String, Severity) {
        let (server, last_index) = (self.server, self.server.log.last_index());
        let text = match self.subject {
            Subject::Votes if server.role == Role::Leader => strings::ELECTED,
            Subject::Votes if server.role == Role::PreCandidate => strings::PRE_VOTES,
            Subject::Votes => strings::VOTES,
            Subject::Reachable => strings::REACHES,
            Subject::Heard => strings::HEARS,
            Subject::Replicas if self.is_stuck => strings::CANNOT_COMMIT,
            Subject::Replicas if server.commit_index >= last_index => strings::ENTRY_COMMITTED,
            Subject::Replicas if server.blocked_commit_index() == Some(last_index) => strings::NEEDS_OWN_TERM,
            Subject::Replicas => strings::ENTRY_REPLICAS,
        };
        let entry = server.log.get(last_index);
        let entry = entry.map_or_else(|| format!("#{last_index}"), |entry| format_op_short(&entry.op));
        let (count, voters) = self.score();
        (
            fill!(text, lang, entry, n = count, m = voters, t = server.current_term),
            if self.is_stuck { Severity::Warn } else { Severity::Normal },
        )
    }

    /// Draws one row of seats for each configuration that must agree. `arrivals` are the supporters in the order
    /// in which they responded, and `double_voters` have also voted for another leader in this term.
    pub(super) fn draw(
        &self,
        diagram: &mut Diagram<'_>,
        (arrivals, double_voters): (&[NodeId], MemberSet),
        row: Rect,
        mut caption: Rect,
    ) {
        // A double vote stays in view even if its leader has been cut off.
        let subject = if double_voters.is_empty() { self.subject } else { self.supported };
        let (noun, voters): (LocalizedText, Vec<NodeId>) = match subject {
            Subject::Votes => (strings::TALLY_VOTES, arrivals.to_vec()),
            Subject::Replicas => (strings::TALLY_REPLICAS, arrivals.to_vec()),
            Subject::Reachable => (strings::TALLY_REACHABLE, self.counted.iter().collect()),
            Subject::Heard => (strings::TALLY_HEARD, self.counted.iter().collect()),
        };
        let seat = |voter: NodeId| Vote {
            label: voter.to_string(),
            state: match subject {
                Subject::Reachable | Subject::Heard => VoteState::Missing,
                Subject::Votes if double_voters.contains(voter) => VoteState::No,
                _ => VoteState::Yes,
            },
            tint: Tint::Epoch(self.server.current_term),
        };
        let mut configs = vec![self.server.config.outgoing, self.server.config.members];
        configs.retain(|members| !members.is_empty());
        let [noun, label] = [noun, strings::MAJORITY].map(|text| diagram.localize(text));
        let is_hidden = diagram.options.is_question_open;
        let mut widgets = diagram.widgets(self.id);
        let used = widgets.text(caption, noun, font::CAPTION, ColorToken::InkSoft);
        caption.take_left(used + 6.0);
        for (index, members) in configs.iter().enumerate() {
            let seated = voters.iter().copied().filter(|&voter| members.contains(voter));
            let mut seats: Vec<Vote> = seated.map(seat).collect();
            seats.resize(members.len() as usize, Vote::default());
            let (rect, majority) = (row.column(index, configs.len(), 6.0), seats.len() / 2 + 1);
            let width = widgets.tally(rect, &seats, if is_hidden { 0 } else { majority });
            if configs.len() == 1 && !is_hidden {
                let x = rect.x + width * majority as f64 / seats.len() as f64;
                let center = Point::new(x, caption.center().y);
                let bounds = Rect::from_center(center, 52.0, caption.height).moved_into(caption);
                widgets.text(bounds, label, font::CAPTION.middle(), ColorToken::InkSoft);
            }
        }
    }
}
