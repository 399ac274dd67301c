//! The checkers of [Maelstrom's workloads](https://github.com/jepsen-io/maelstrom/blob/main/doc/workloads.md).
//!
//! They know neither files nor the simulator. The playground's
//! monitors and the checker of stored runs both call them.

pub mod counter;
pub mod echo;
pub mod kafka;
pub mod set;
pub mod transactions;
pub mod unique_ids;
