//! Runs a user's node deterministically, within limits, and without access to the host. Its [`Program`] is JavaScript
//! or a [binary].
//!
//! A [`Process`] is an immutable value: the inputs that a node has handled since it started. Handling an input
//! yields a new value, so the simulator can copy, rewind and branch it like any other state. Live interpreters are
//! only a cache. If none has the required state, the inputs are replayed in a fresh one. All of a program's state,
//! including module variables, closures and pending promises, therefore survives time travel.
//!
//! `runtime.js` implements the API that a program sees, and `docs/reference/playground.md` documents it. A Maelstrom
//! program for Node.js sees the folder `nodejs` instead, which `docs/reference/maelstrom.md` documents.
//!
//! The page runs the interpreter's module on the browser's engine. The CLI runs it on Wasmtime or, without that
//! feature, on Wasmi. The module meters itself, so all three give the same results, even when a program exceeds its CPU
//! or memory limit.
//!
//! # Examples
//!
//! ```
//! use faultscope_sandbox::{BootParams, Effect, Event, Program};
//!
//! let program = Program::new("let count = 0; export function onMessage(node) { node.log(++count); }");
//! let node_ids = &["n1".to_owned()];
//! let start = program.boot(0, &BootParams { id: "n1", node_ids, stored: None, seed: 1, retained_bytes: 0 });
//! let message = Event::Message { src: "c1", body: "{}" };
//! let second = start.handle(10, &message).handle(20, &message);
//! assert_eq!(second.effects(), [Effect::Log("2".into())]);
//! // The earlier value is unchanged.
//! assert_eq!(start.handle(30, &message).effects(), [Effect::Log("1".into())]);
//! ```

pub mod binary;
mod clock;
mod diagnosis;
mod effect;
mod entry;
mod instance;
mod interpreter;
mod limits;
mod nodejs;
mod pool;
mod process;
mod program;
mod runtime;
mod script;
mod stop;
mod streams;
#[cfg(test)]
mod tests;
mod wake_timer;

pub use clock::ClockReading;
pub use effect::{Effect, Failure, FailureKind, Role, Status, Unsupported};
pub use instance::{LoadError, load};
pub use limits::SERVICE_IDS;
pub use process::{BootParams, Event, Process};
pub use program::Program;
#[cfg(not(target_family = "wasm"))]
pub use runtime::web_module;
pub use wake_timer::WAKE_TIMER;
