//! What the host needs from a WebAssembly engine.
//!
//! Every instrumented module has the same interface. It imports one function, [`HOST`], which is [`Host::call`]. It
//! exports [`RUN`], [`MEMORY`] and its mutable globals, whose names are consecutive numbers.

#[cfg(not(target_family = "wasm"))]
pub(crate) mod native;
#[cfg(target_family = "wasm")]
mod web;

#[cfg(not(target_family = "wasm"))]
pub(crate) use native::{Code, is_valid};
#[cfg(target_family = "wasm")]
pub(crate) use web::{Code, is_valid};

use crate::host::{Host, Memory};
use crate::{EngineError, State};

/// The module and the name of the import.
pub(crate) const HOST: &str = "host";
/// The reply that makes the module repeat its call to the host. Any other negative reply makes it trap.
pub(crate) const RETRY: i32 = -2;

pub(crate) const MEMORY: &str = "memory";
/// The function that runs the program. It takes [`START`] or, for Go, the call in which the program blocked.
pub(crate) const RUN: &str = "run";
pub(crate) const START: i32 = -1;

/// The global with the remaining fuel. It is negative once that has run out.
pub(crate) const FUEL: usize = 0;
/// The global with the remaining stack space. It is negative once that has run out.
pub(crate) const STACK: usize = 1;
/// The number of globals that precede the program's own.
pub(crate) const COUNTERS: usize = 2;

/// An engine's instance of an instrumented module.
pub(crate) trait Machine {
    fn memory(&mut self) -> Box<dyn Memory + '_>;

    /// Calls [`RUN`], or resumes that call if the engine suspended it. Returns what the engine can tell of the outcome,
    /// which is [`State::Trapped`] if the host or a counter stopped the program.
    fn run(&mut self, host: &mut Host, entry: i32) -> State;

    /// Returns the value of an integer global.
    fn global(&mut self, index: usize) -> i64;

    fn set_global(&mut self, index: usize, value: i64);
}

fn missing_export() -> EngineError {
    EngineError::new("an export is missing")
}
