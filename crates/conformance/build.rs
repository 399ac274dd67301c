//! Makes Cargo apply the features of the build dependencies; see `Cargo.toml`.

// Cargo would report these as unused.
use bitflags as _;
use fnv as _;
use indexmap as _;
use log as _;
use semver as _;
use serde as _;
use smallvec as _;
use stable_deref_trait as _;
use syn2 as _;

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
}
