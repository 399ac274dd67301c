//! Tests of the protocols through their public interfaces, in one module per protocol.
//!
//! They form one integration test because unit tests would compile the library a second time.

// The labs that a build omits use the rest of the shared code.
#![cfg_attr(not(all_labs), allow(unused))]

#[cfg(lab = "balance")]
mod balance;
#[cfg(lab = "broadcast")]
mod broadcast;
#[cfg(lab = "byzantine")]
mod byzantine;
#[cfg(lab = "commit")]
mod commit;
#[cfg(any(lab = "election", lab = "lock"))]
mod coordination;
#[cfg(lab = "crdt")]
mod crdt;
#[cfg(lab = "detector")]
mod detector;
#[cfg(lab = "election")]
mod election;
#[cfg(lab = "failover")]
mod failover;
#[cfg(lab = "incident")]
mod incident;
#[cfg(lab = "isolation")]
mod isolation;
#[cfg(lab = "lock")]
mod lock;
#[cfg(lab = "mapreduce")]
mod mapreduce;
#[cfg(lab = "paxos")]
mod paxos;
#[cfg(lab = "queue")]
mod queue;
#[cfg(lab = "quorum")]
mod quorum;
#[cfg(lab = "raft")]
mod raft;
#[cfg(lab = "recovery")]
mod recovery;
#[cfg(lab = "replication")]
mod replication;
#[cfg(lab = "ring")]
mod ring;
#[cfg(lab = "saga")]
mod saga;
mod test_cluster;
