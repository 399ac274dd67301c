//! Raft's elections and heartbeats, for both Stateright models. Without clients, logs stay empty, so servers and messages
//! have only the fields that change.

/// The number of servers, whose ids start at 0.
pub(super) const SERVERS: u8 = 3;
/// The number of terms that a [`History`] has room for.
const TERMS: usize = 10;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Message {
    term: u8,
    kind: Kind,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Kind {
    RequestVote,
    VoteGranted,
    VoteDenied,
    AppendEntries,
    AppendAccepted,
    AppendRejected,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
enum Role {
    #[default]
    Follower,
    Candidate,
    Leader,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Server {
    role: Role,
    term: u8,
    voted_for: Option<u8>,
    leader: Option<u8>,
    /// The servers that granted their vote, one bit each.
    votes: u8,
}

impl Server {
    /// Handles the server's only timer: a leader sends heartbeats, and any other server starts an election.
    pub(super) fn on_timeout(&mut self, id: u8, send: impl FnMut(u8, Message)) {
        if self.role == Role::Leader {
            return self.broadcast(id, Kind::AppendEntries, send);
        }
        *self = Self {
            role: Role::Candidate,
            term: self.term + 1,
            voted_for: Some(id),
            leader: None,
            votes: 1 << id,
        };
        self.broadcast(id, Kind::RequestVote, send);
    }

    /// Returns whether a message would have no effect.
    pub(super) fn ignores(self, message: Message) -> bool {
        match message.kind {
            Kind::RequestVote | Kind::AppendEntries => false,
            Kind::VoteGranted if self.role == Role::Candidate => message.term < self.term,
            _ => message.term <= self.term,
        }
    }

    pub(super) fn on_message(
        &mut self,
        id: u8,
        from: u8,
        message: Message,
        mut send: impl FnMut(u8, Message),
    ) {
        if message.term > self.term {
            *self = Self { term: message.term, ..Self::default() };
        }
        let is_current = message.term == self.term;
        let reply = match message.kind {
            Kind::RequestVote if is_current && self.voted_for.is_none_or(|vote| vote == from) => {
                self.voted_for = Some(from);
                Kind::VoteGranted
            }
            Kind::RequestVote => Kind::VoteDenied,
            Kind::AppendEntries if is_current && self.role != Role::Leader => {
                *self = Self { role: Role::Follower, leader: Some(from), votes: 0, ..*self };
                Kind::AppendAccepted
            }
            Kind::AppendEntries => Kind::AppendRejected,
            // With the candidate's own vote, this makes a majority of three.
            Kind::VoteGranted if is_current && self.role == Role::Candidate => {
                *self = Self { role: Role::Leader, leader: Some(id), votes: self.votes | 1 << from, ..*self };
                return self.broadcast(id, Kind::AppendEntries, send);
            }
            _ => return,
        };
        send(from, Message { term: self.term, kind: reply });
    }

    fn broadcast(self, id: u8, kind: Kind, mut send: impl FnMut(u8, Message)) {
        for peer in (0..SERVERS).filter(|&peer| peer != id) {
            send(peer, Message { term: self.term, kind });
        }
    }
}

/// The history variables of the property and the bounds. As an `ActorModel` requires, they follow from the messages sent.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct History {
    /// The servers that have led each term, one bit each.
    leaders: [u8; TERMS],
    /// The number of timers that have fired.
    pub(super) timeouts: u8,
}

impl History {
    /// Returns the history after a message is sent, if that changes it.
    pub(super) fn after(mut self, from: u8, to: u8, message: Message) -> Option<Self> {
        // Count each broadcast once.
        if to != (from + 1) % SERVERS {
            return None;
        }
        let term = usize::from(message.term);
        match message.kind {
            Kind::AppendEntries if self.leaders[term] & 1 << from == 0 => self.leaders[term] |= 1 << from,
            Kind::AppendEntries | Kind::RequestVote => self.timeouts += 1,
            _ => return None,
        }
        Some(self)
    }

    /// Returns whether no term has had two leaders.
    pub(super) fn has_election_safety(&self) -> bool {
        self.leaders.iter().all(|leaders| leaders.count_ones() <= 1)
    }
}
