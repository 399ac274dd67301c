//! Lets a build compile only some labs, as `cargo xtask serve --labs ring,raft` does.
//!
//! The protocols, labs and skills mark each lab's module with `#[cfg(lab = "ID")]`, and code that needs every lab with
//! `#[cfg(all_labs)]`. Cargo features would have to be listed and forwarded by every crate in between.

use std::{env, fs};

/// The environment variable that lists the ids of the selected labs, separated by commas. Without it, all are selected.
pub const VARIABLE: &str = "FAULTSCOPE_LABS";

/// Sets `lab = "ID"` for each selected lab or, without a selection, `all_labs` and `lab = "NAME"` for each module in the
/// current crate's `src`. Call it from a build script.
///
/// # Panics
/// Panics if `src` cannot be read.
pub fn configure() {
    println!("cargo::rerun-if-changed=src");
    println!("cargo::rerun-if-env-changed={VARIABLE}");
    let entries = fs::read_dir("src").expect("the source directory should be readable");
    let paths = entries.map(|entry| entry.expect("the directory entry should be readable").path());
    let modules: Vec<String> =
        paths.filter_map(|path| Some(path.file_stem()?.to_str()?.to_owned())).collect();
    let selection = env::var(VARIABLE).ok();
    let values: Vec<String> = modules.iter().map(|name| format!("{name:?}")).collect();
    println!("cargo::rustc-check-cfg=cfg(all_labs)");
    println!("cargo::rustc-check-cfg=cfg(lab, values({}))", values.join(", "));
    if selection.is_none() {
        println!("cargo::rustc-cfg=all_labs");
    }
    for name in modules {
        if selection.as_ref().is_none_or(|ids| ids.split(',').any(|id| id == name)) {
            println!("cargo::rustc-cfg=lab={name:?}");
        }
    }
}
