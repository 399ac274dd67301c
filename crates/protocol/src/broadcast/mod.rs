//! Reliable and ordered broadcast in a fixed group of processes.
//!
//! A process *receives* a message from the network, keeps it in a hold-back queue until the [`Order`] allows it,
//! and then *delivers* it to the application. [`Reliability`] decides what happens if the sender crashes.
//!
//! The textbook algorithms assume reliable links. Here, acknowledgements, retransmission and durable state
//! provide them, and a [`WINDOW`] bounds every buffer.
//!
//! Sources: Kleppmann, Cambridge "Distributed Systems" notes (2025/26), §4; Birman and Joseph, "Reliable
//! Communication in the Presence of Failures" (1987); Cachin, Guerraoui and Rodrigues, "Introduction to Reliable and
//! Secure Distributed Programming" (2011).

mod message;
mod note;
mod params;
mod process;
mod queue;

pub use message::{BroadcastId, Command, Message, Priority, Reply, Stamp, Timer};
pub use note::{Dependency, Note};
pub use params::{Order, Params, Reliability, Rule, SEQUENCER, WINDOW};
pub use process::{Process, Transmission};
pub use queue::HoldBackQueue;
