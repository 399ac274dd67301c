//! A deterministic host for single-threaded WASI programs.
