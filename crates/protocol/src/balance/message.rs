//! Messages, timers, commands and replies of the load balancing protocol.

use faultscope_core::{NodeId, Outcome};
use serde::Serialize;
use strum::IntoStaticStr;

/// The HTTP-style status of a response.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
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
}

impl Status {
    /// Returns the HTTP status code.
    pub const fn code(self) -> u16 {
        match self {
            Self::Ok => 200,
            Self::Error => 500,
            Self::Unavailable => 503,
            Self::Timeout => 504,
        }
    }
}

/// A message between clients, balancers, servers and the registry.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, IntoStaticStr)]
pub enum Message {
    /// A request from a client to a balancer, or from a balancer to a server.
    Request {
        /// The request number, assigned by the sender.
        number: u64,
        /// Whether the request has the slow service time.
        is_slow: bool,
    },
    /// The response to a request.
    Response {
        /// The number of the request.
        number: u64,
        /// The outcome of the request.
        status: Status,
    },
    /// An active health check from a balancer.
    Check {
        /// The number of the check.
        number: u64,
    },
    /// A server's response to a health check.
    Healthy {
        /// The number of the check.
        number: u64,
    },
    /// An announcement that the sender holds the virtual address.
    Advertise,
    /// A server's renewal of its registry lease.
    Renew,
    /// A balancer's request for the registry's server list.
    Fetch {
        /// The number of the fetch.
        number: u64,
    },
    /// The registry's response to a fetch.
    List {
        /// The number of the fetch.
        number: u64,
        /// The servers with an unexpired lease.
        servers: Vec<NodeId>,
    },
    /// An acknowledgement that a server accepted the connection. Sent only if the balancer has a connect
    /// timeout or does not retry accepted requests.
    Accepted {
        /// The number of the request.
        number: u64,
    },
}

impl faultscope_core::Message for Message {
    fn name(&self) -> &'static str {
        self.into()
    }

    fn is_reply(&self) -> bool {
        matches!(
            self,
            Self::Response { .. } | Self::Healthy { .. } | Self::List { .. } | Self::Accepted { .. }
        )
    }
}

/// A timer of a client, server, registry or balancer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Timer {
    /// The client's timeout for the request with this number.
    Patience(u64),
    /// The next open-loop request is due.
    Arrival,
    /// The back-off of closed-loop users ends after a rejected request.
    Again,
    /// A server finishes a request, identified by its balancer and request number.
    Work(NodeId, u64),
    /// A server renews its lease.
    Renew,
    /// A server's lease expires.
    Lease(NodeId),
    /// The registry has been up for one lease period, so its list is complete.
    Complete,
    /// A balancer's next health check of a server is due.
    Check(NodeId),
    /// A health check times out.
    CheckTimeout(NodeId),
    /// The balancer's timeout for the request with this number.
    Server(u64),
    /// A server's ejection ends.
    Eject(NodeId),
    /// A server's slow start advances one step.
    Warm(NodeId),
    /// A balancer polls the registry.
    Fetch,
    /// The active balancer sends its next advertisement.
    Advertise,
    /// The standby times out waiting for an advertisement.
    Takeover,
    /// The open circuit breaker closes.
    Breaker,
    /// A server's scattered failures are forgotten.
    Failures(NodeId),
}

impl faultscope_core::Timer for Timer {
    fn name(&self) -> &'static str {
        match self {
            Self::Patience(_) => "client timeout",
            Self::Arrival => "next request",
            Self::Failures(_) => "failure count",
            Self::Again => "try again",
            Self::Work(..) => "work",
            Self::Renew => "renewal",
            Self::Lease(_) => "lease",
            Self::Complete => "registry warm-up",
            Self::Check(_) => "check",
            Self::CheckTimeout(_) => "check timeout",
            Self::Server(_) => "server timeout",
            Self::Eject(_) => "ejection",
            Self::Warm(_) => "slow start",
            Self::Fetch => "fetch",
            Self::Advertise => "advertisement",
            Self::Takeover => "takeover",
            Self::Breaker => "circuit breaker",
        }
    }
}

/// A command for a client or a server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Command {
    /// Makes a client send one request.
    Get {
        /// Whether the request has the slow service time.
        is_slow: bool,
    },
    /// Sets a client's closed-loop load: each user sends a request as soon as the previous one completes.
    Users {
        /// The number of users.
        count: u32,
    },
    /// Sets a client's open-loop load, which is independent of responses.
    Rate {
        /// The number of requests per second.
        per_second: u32,
    },
    /// Makes a server fail every request immediately, or restores normal service.
    Answer {
        /// Whether to respond with errors.
        errors: bool,
    },
    /// Makes a server hang: its host accepts connections, but the process does not respond.
    Hang,
}

impl faultscope_core::Command for Command {
    fn name(&self) -> &'static str {
        match self {
            Self::Get { .. } => "get",
            Self::Users { .. } => "users",
            Self::Rate { .. } => "rate",
            Self::Answer { .. } | Self::Hang => "answer",
        }
    }
}

/// The result of a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Reply {
    /// The request completed with this status.
    Ended(Status),
    /// The setting was applied.
    Set,
    /// The command does not apply to this node's role.
    WrongRole,
}

impl faultscope_core::Reply for Reply {
    fn outcome(&self) -> Outcome {
        match self {
            Self::Ended(Status::Ok) | Self::Set => Outcome::Ok,
            // A server may still be processing the request.
            Self::Ended(Status::Timeout) => Outcome::Info,
            Self::Ended(Status::Error | Status::Unavailable) | Self::WrongRole => Outcome::Fail,
        }
    }
}
