//! Splits the page's WebAssembly module into chunks. `cargo xtask` runs these subcommands:
//!
//! - `split MODULE DIR` writes `main.wasm` and the lazily loaded fragments. For each chunk it prints the
//!   fragments that it needs, as `CHUNK FRAGMENT…`.
//! - `join DIR FILE FRAGMENT…` merges fragments from that directory into one module.

mod join;

use std::collections::BTreeMap;
use std::path::Path;

use anyhow::{Context, Result, anyhow, bail};
use wasm_split_cli_support::{Options, transform};

fn main() -> Result<()> {
    let args: Vec<String> = std::env::args().skip(1).collect();
    match args.iter().map(String::as_str).collect::<Vec<_>>().as_slice() {
        ["split", module, folder] => split(Path::new(module), Path::new(folder)),
        ["join", folder, file, fragments @ ..] => join(Path::new(folder), file, fragments),
        _ => bail!("expected the arguments `split MODULE DIR` or `join DIR FILE FRAGMENT…`"),
    }
}

fn split(module: &Path, folder: &Path) -> Result<()> {
    let module = read(module)?;
    let main = folder.join("main.wasm");
    let mut options = Options::new(&module);
    options.output_dir = folder;
    options.main_out_path = &main;
    let split = transform(options).map_err(|error| anyhow!("{error:#}"))?;
    for (chunk, fragments) in BTreeMap::from_iter(split.prefetch_map) {
        println!("{chunk} {}", fragments.join(" "));
    }
    Ok(())
}

fn join(folder: &Path, file: &str, fragments: &[&str]) -> Result<()> {
    let fragments = fragments.iter().map(|fragment| read(&folder.join(format!("{fragment}.wasm"))));
    let joined = join::join(&fragments.collect::<Result<Vec<_>>>()?)?;
    std::fs::write(file, joined).with_context(|| format!("cannot write {file}"))
}

fn read(file: &Path) -> Result<Vec<u8>> {
    std::fs::read(file).with_context(|| format!("cannot read {}", file.display()))
}
