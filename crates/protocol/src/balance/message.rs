//! Messages, timers, commands and replies of the load balancing protocol.

use faultscope_core::{NodeId, Outcome, Shaped};
use serde::Serialize;

use super::limiter::LimiterKind;

/// The HTTP-style status of a response.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
#[serde(rename_all = "lowercase")]
pub enum Status {
    /// 200: the request succeeded.
    Ok,
    /// 500: the server returned an error.
    Error,
    /// 503: no server accepted the request.
    Unavailable,
    /// 504: no response arrived in time.
    Timeout,
    /// 429: the rate limiter rejected the request.
    Limited,
}

impl Status {
    /// Returns the HTTP status code.
    pub const fn code(self) -> u16 {
        match self {
            Self::Ok => 200,
            Self::Error => 500,
            Self::Unavailable => 503,
            Self::Timeout => 504,
            Self::Limited => 429,
        }
    }
}

/// A message between clients, balancers, servers and the registry.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Message)]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Message {
    /// A request from a client to a balancer, or from a balancer to a server.
    Request {
        /// The request number, assigned by the sender.
        number: u64,
        /// Whether the request has the slow service time.
        is_slow: bool,
    },
    /// The response to a request.
    #[message(reply)]
    Response { number: u64, status: Status },
    /// An active health check from a balancer.
    Check { number: u64 },
    /// A server's response to a health check.
    #[message(reply)]
    Healthy { number: u64 },
    /// An announcement that the sender holds the virtual address.
    Advertise,
    /// A server's renewal of its registry lease.
    Renew,
    /// A balancer's request for the registry's server list.
    Fetch { number: u64 },
    /// The registry's response to a fetch.
    #[message(reply)]
    List {
        number: u64,
        /// The servers with an unexpired lease.
        servers: Vec<NodeId>,
    },
    /// An acknowledgement that a server accepted the connection. Sent only if the balancer has a connect
    /// timeout or does not retry accepted requests.
    #[message(reply)]
    Accepted { number: u64 },
}

/// A timer of a client, server, registry or balancer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, faultscope_core::Timer)]
pub enum Timer {
    /// The client's timeout for the request with this number.
    #[timer(name = "client timeout")]
    Patience(u64),
    /// The next open-loop request is due.
    #[timer(name = "next request")]
    Arrival,
    /// The back-off of closed-loop users ends after a rejected request.
    #[timer(name = "try again")]
    Again,
    /// A server finishes a request, identified by its balancer and request number.
    Work(NodeId, u64),
    /// A server renews its lease.
    #[timer(name = "renewal")]
    Renew,
    /// A server's lease expires.
    Lease(NodeId),
    /// The registry has been up for one lease period, so its list is complete.
    #[timer(name = "registry warm-up")]
    Complete,
    /// A balancer's next health check of a server is due.
    Check(NodeId),
    /// A health check times out.
    CheckTimeout(NodeId),
    /// The balancer's timeout for the request with this number.
    #[timer(name = "server timeout")]
    Server(u64),
    /// A server's ejection ends.
    #[timer(name = "ejection")]
    Eject(NodeId),
    /// A server's slow start advances one step.
    #[timer(name = "slow start")]
    Warm(NodeId),
    /// A balancer polls the registry.
    Fetch,
    /// The active balancer sends its next advertisement.
    #[timer(name = "advertisement")]
    Advertise,
    /// The standby times out waiting for an advertisement.
    Takeover,
    /// The open circuit breaker closes.
    #[timer(name = "circuit breaker")]
    Breaker,
    /// A server's scattered failures are forgotten.
    #[timer(name = "failure count")]
    Failures(NodeId),
}

/// A command for a client, a server or a balancer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Command)]
#[serde(rename_all = "lowercase")]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Command {
    /// Makes a client send one request.
    Get {
        /// Whether the request has the slow service time.
        is_slow: bool,
    },
    /// Sets a client's closed-loop load: each user sends a request as soon as the previous one completes.
    Users { count: u32 },
    /// Sets a client's open-loop load, which is independent of responses.
    Rate { per_second: u32 },
    /// Makes a server fail every request immediately, or restores normal service.
    Answer { errors: bool },
    /// Makes a server hang: its host accepts connections, but the process does not respond.
    #[command(name = "answer")]
    Hang,
    /// Makes a client send several requests at once.
    Burst { count: u32 },
    /// Replaces a balancer's rate limiter, if it has one, by a new one until the balancer restarts.
    Limit {
        /// The algorithm of the new limiter.
        kind: LimiterKind,
    },
}

/// The result of a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Reply)]
#[serde(rename_all = "snake_case")]
pub enum Reply {
    /// The request completed with this status.
    #[reply(outcome = status_outcome(*_0))]
    Ended(Status),
    /// The setting was applied.
    #[reply(ok)]
    Set,
    /// The command does not apply to this node's role.
    #[reply(fail)]
    WrongRole,
}

/// Returns the outcome of a request that ended with this status.
fn status_outcome(status: Status) -> Outcome {
    match status {
        Status::Ok => Outcome::Ok,
        // A server may still be processing the request.
        Status::Timeout => Outcome::Info,
        Status::Error | Status::Unavailable | Status::Limited => Outcome::Fail,
    }
}
