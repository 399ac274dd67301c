//! Byzantine agreement with oral messages, OM(m), and signed messages, SM(m), after Lamport, Shostak and Pease,
//! *The Byzantine Generals Problem* (1982).
//!
//! Each order of the commander starts an instance of m + 1 rounds, which are timed by synchronised clocks. Where the
//! paper has a lieutenant relay "retreat" in place of a missing message, it sends nothing, which counts the same.

mod general;
mod instance;
mod message;
mod note;
mod params;
pub mod pbft;
pub mod two_generals;

pub use self::general::{General, Timer};
pub use self::instance::Instance;
pub use self::message::{Command, InstanceId, Message, Order, Reply, Report, Tactic};
pub use self::note::Note;
pub use self::params::{COMMANDER, Params, Rule};
