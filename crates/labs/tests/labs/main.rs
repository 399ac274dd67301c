//! Tests that are specific to one lab, in one module per lab, and tests of the state-space search.
//!
//! They use the labs as the front ends do: through run specs, node states, diagrams and experiments. They form one
//! integration test because unit tests would compile the library a second time. Checks that apply to every lab
//! are in `tests/conformance`.

mod balance;
mod broadcast;
mod byzantine;
mod clocks;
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
mod overlays;
mod paxos;
mod playground;
mod queue;
mod quorum;
mod raft;
mod recovery;
mod replication;
mod ring;
mod saga;
mod search;
mod testing;

/// Simulations run 10 to 20% faster with this allocator than with glibc's.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
