//! A deterministic host for single-threaded WASI (preview 1) programs.
//!
//! [`Module::load`] checks a program and rewrites it to count its own work, so that every engine gives the same
//! results. An [`Instance`] runs until it waits for input or for time to pass. It has virtual clocks, seeded random
//! numbers and the three standard streams, but no files, network or environment variables.
//!
//! Go programs run on the browser's engine, Wasmtime or Wasmi, and can move between them. Other programs keep their
//! call stack in the engine, so they run only natively, on Wasmi.
//!
//! Two things are not deterministic: the bit pattern of a NaN, and whether a restarted Go program traps when `unsafe`
//! code accesses memory that it never allocated.
//!
//! The rewritten program counts its fuel and stack depth, and calls one host function for all of WASI and for memory
//! growth. One `Host` serves every engine. Go keeps its stacks in linear memory, so a Go program's whole state can be
//! copied. That restarts an instance without a new memory, and moves it from Wasmi to Wasmtime once a background thread
//! has compiled the module. Other programs need Wasmi's resumable calls.

mod engine;
mod error;
mod host;
mod image;
mod instance;
mod module;
mod state;
#[cfg(test)]
mod tests;

#[cfg(not(target_family = "wasm"))]
pub use engine::native::config as engines;
pub use error::{EngineError, ModuleError};
pub use instance::{Instance, Output};
pub use module::Module;
pub use state::State;

/// The size limit of a module's file.
pub const MAX_MODULE_BYTES: usize = 64 << 20;
/// The size limit of an instance's linear memory.
pub const MAX_MEMORY_BYTES: usize = 256 << 20;
/// The limit on standard output and standard error together, in one call of [`Instance::run`].
pub const MAX_OUTPUT_BYTES: usize = 8 << 20;

/// The size of a page of linear memory.
const PAGE_BYTES: u32 = 1 << 16;
const MAX_PAGES: u32 = MAX_MEMORY_BYTES as u32 / PAGE_BYTES;
/// The number of bytes that a bulk operation processes for one unit of fuel.
const BYTES_PER_FUEL: u32 = 64;
