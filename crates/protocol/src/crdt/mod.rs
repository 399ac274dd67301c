//! Conflict-free replicated data types (CRDTs), and flawed alternatives to them.
//!
//! A [`Replica`] applies each edit locally without waiting for the others. It then sends either its whole [`State`],
//! which the recipient merges, or the [`Operation`], which the recipient applies once and in causal order. Periodic
//! anti-entropy repairs lost messages. A [`State`] can also be used alone, without a network.
//!
//! Sources: Shapiro, Preguiça, Baquero and Zawirski, "A Comprehensive Study of Convergent and Commutative Replicated
//! Data Types" (2011), §3; Kleppmann, Cambridge "Distributed Systems" notes (2025/26), §8; Roh et al., "Replicated
//! Abstract Data Types: Building Blocks for Collaborative Applications" (2011).

mod message;
mod note;
mod operation;
mod params;
mod replica;
pub mod sessions;
mod set;
mod state;
mod text;
mod version;

pub use message::{Message, Reply, Timer};
pub use note::Note;
pub use operation::{Command, Item, Operation, Refusal};
pub use params::{DataType, Kind, MAX_TEXT_LENGTH, Params, Rule, WINDOW};
pub use replica::Replica;
pub use set::{Element, TaggedSet};
pub use state::{Data, State, Value, Write};
pub use text::{Character, POSITION_SCALE, Text};
pub use version::{REPLICAS, Tag, Timestamp, VersionVector};
