//! Trace notes of the failover protocol and the rules that they cite.

use faultscope_core::NodeId;
use serde::Serialize;

use super::Rule;
use crate::replication::Write;

/// An event reported by a site, the witness or a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Note)]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Note {
    /// The active site acknowledged a write.
    #[note(decision, cites(BothSites, FlushFirst))]
    Acknowledged {
        write: Write,
        /// Whether the write is also durable on the standby.
        is_on_both: bool,
    },
    /// A site timed out waiting to hear from its peer.
    #[note(cites(Detect))]
    Missed { site: NodeId },
    /// The witness probed the active site before deciding.
    #[note(cites(SecondLook))]
    Asked {
        /// The active site.
        site: NodeId,
    },
    /// The witness allowed a site to continue alone.
    #[note(decision, cites(AskWitness, UpToDate))]
    Decided {
        /// The site that is active in the new view.
        site: NodeId,
        epoch: u32,
    },
    /// The standby became active and is starting the service.
    #[note(cites(NewEpoch))]
    TakesOver { epoch: u32 },
    /// The active site continues without the standby.
    #[note(cites(NewEpoch))]
    Alone { epoch: u32 },
    /// The service has started and accepts writes.
    #[note(decision, cites(Start))]
    Started { epoch: u32 },
    /// The standby caught up and was readmitted.
    #[note(cites(Rejoin))]
    Rejoined { epoch: u32 },
    /// A site learned that it is no longer active.
    #[note(cites(NewEpoch))]
    SteppedDown {
        /// The epoch of the newer view.
        epoch: u32,
    },
    /// A site truncated records that the active site does not have.
    #[note(cites(Rejoin))]
    Dropped {
        /// The number of records removed.
        records: u64,
        /// The active site.
        active: NodeId,
    },
    /// The active site retransmitted unacknowledged records.
    #[note(cites(Resend))]
    Resent,
    /// A client's cached address expired.
    #[note(cites(LookUpAgain))]
    AddressExpired,
    /// A client timed out and retried.
    #[note(cites(ClientRetry))]
    ClientRetried,
}
