//! Commands to clients and traitors, and their replies.

use faultscope_core::{NodeId, Shaped};
use serde::Serialize;

/// What a traitor tells one replica.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Shaped)]
#[serde(rename_all = "kebab-case")]
pub enum PeerTactic {
    /// As the primary, it proposes the request in its own log.
    #[default]
    Truth,
    /// It sends no message of any kind.
    Nothing,
    /// As the primary, it proposes this client's request.
    #[serde(untagged)]
    Propose(NodeId),
}

/// How a traitor votes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Shaped)]
#[serde(rename_all = "kebab-case")]
pub enum VoteTactic {
    /// It sends each replica votes for whatever that replica has accepted, and so may vote both ways.
    #[default]
    Send,
    /// It sends such prepares, but no commits.
    Withhold,
    /// It sends enough copies of each vote and reply to fill a quorum.
    Repeat,
}

/// How a traitor answers clients.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Shaped)]
#[serde(rename_all = "kebab-case")]
pub enum ReplyTactic {
    /// It sends the true result.
    #[default]
    Send,
    /// It sends nothing.
    Withhold,
    /// It promises ticket 1 as soon as it sees a request.
    Lie,
}

/// What a traitor claims about the past, in view changes and checkpoints.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Shaped)]
#[serde(rename_all = "kebab-case")]
pub enum ProofTactic {
    /// It reports what it has prepared.
    #[default]
    Send,
    /// It claims to have prepared nothing.
    Withhold,
    /// It makes up certificates and checkpoints, which only it has signed. As a new primary, it replaces the
    /// prepared requests with null requests.
    Lie,
}

/// An operation that the user or the workload submits. A tactic lasts until another replaces it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Command)]
pub enum Command {
    /// Makes a client buy the next ticket.
    Buy,
    /// Sets what a traitor tells one replica.
    Tell(NodeId, PeerTactic),
    /// Sets how a traitor votes.
    Votes(VoteTactic),
    /// Sets how a traitor answers clients.
    Replies(ReplyTactic),
    /// Sets what a traitor claims about the past.
    Proofs(ProofTactic),
    /// Makes a traitor send nothing to anyone.
    Silence,
    /// Restores a traitor's default tactics.
    Cooperate,
    /// Makes a traitor keep choosing random tactics.
    Randomize,
}

/// The response to a [`Command`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Reply)]
pub enum Reply {
    /// The client has bought this ticket.
    #[reply(ok)]
    Ticket(u64),
    /// The traitor has changed its tactics.
    #[reply(ok)]
    Done,
    /// Only clients buy, and only traitors lie.
    #[reply(fail)]
    WrongRole,
}
