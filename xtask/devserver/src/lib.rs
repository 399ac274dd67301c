//! A static file server and Chromium lookup, shared by `cargo xtask` and the browser tests.

mod executables;
mod server;

pub use executables::{find_chromium, find_program};
pub use server::{Config, Server};
