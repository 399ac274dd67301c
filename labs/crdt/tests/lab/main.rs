//! Tests of the CRDT lab.

mod lessons;
mod libraries;
mod monitors;
mod sessions;
mod view;
