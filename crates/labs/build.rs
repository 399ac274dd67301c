//! Generates Rust code from the labs' localised string files, and selects the labs to compile.

use std::env;
use std::path::Path;

use faultscope_i18n::lab_selection::{self, VARIABLE};

fn main() {
    faultscope_i18n::codegen::build();
    lab_selection::configure();
    // The other crates that select labs have no module for some of them, and so cannot detect a misspelt id.
    for id in env::var(VARIABLE).iter().flat_map(|ids| ids.split(',')) {
        if !Path::new("src").join(id).join("mod.rs").is_file() {
            println!(
                "cargo::error=unknown lab {id:?} in the environment variable {VARIABLE}: list labs of crates/labs/src, such as ring,raft, or unset it"
            );
        }
    }
}
