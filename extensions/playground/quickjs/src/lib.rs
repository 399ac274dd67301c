//! The QuickJS-ng JavaScript interpreter, as a metered WebAssembly module.
//!
//! The page runs this module on the browser's engine and the CLI on its own. Both therefore execute the same
//! instructions, and reach a limit at the same point.
//!
//! The build script downloads a pinned `quickjs-wasi` package and changes its module as follows:
//!
//! - It has no imports, so it cannot reach a clock, a file or the network.
//! - Each loop iteration, and each 64 bytes of a bulk memory operation, costs one unit of *fuel*. This also bounds
//!   built-in functions, such as regular expression matching. Without fuel, the module traps.
//! - It traps if functions call themselves more than 2,000 deep, which is before any engine would.
//! - Its memory has a limit and can be rewound, so that an instance can be reused.
//!
//! It exports its `memory`, a part of the package's C API, and these functions, whose values are all `i32`:
//!
//! | Function | Effect |
//! |---|---|
//! | `set_fuel(fuel)` | Sets the fuel. When it is used up, QuickJS raises an error with a stack trace. A small reserve allows for that before the trap. |
//! | `get_fuel()` | Returns the remaining fuel, which is negative while the reserve is in use. |
//! | `get_pages()` | Returns the size of the memory in use, in pages of 64 KiB. |
//! | `rewind(pages)` | Empties the stack and sets the memory in use. The caller then restores its contents. |
//! | `get_rejection()` | Returns the reason of the latest promise rejection that is still unhandled, or else 0. |
//! | `drop_rejection()` | Forgets that rejection, and frees its reason. |

/// The WebAssembly module.
pub const MODULE: &[u8] = include_bytes!(concat!(env!("OUT_DIR"), "/quickjs.wasm"));
