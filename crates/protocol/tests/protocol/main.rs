//! Tests of the protocols through their public interfaces, in one module per protocol.
//!
//! They form one integration test because unit tests would compile the library a second time.

mod balance;
mod broadcast;
mod byzantine;
mod commit;
mod coordination;
mod crdt;
mod detector;
mod election;
mod failover;
mod incident;
mod isolation;
mod lock;
mod mapreduce;
mod paxos;
mod queue;
mod quorum;
mod raft;
mod recovery;
mod replication;
mod ring;
mod saga;
mod test_cluster;
