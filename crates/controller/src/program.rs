//! The logic of the code panel: running a user's program, and checking it in a worker.

pub mod binary;
pub mod bug_search;
pub mod efficiency;
pub mod failure;
