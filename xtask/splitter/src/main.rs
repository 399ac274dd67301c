//! Splits a WebAssembly module for lazy loading, and merges the resulting fragments.
//!
//! `splitter split MODULE DIR` writes `main.wasm` and the fragments to a directory. For each chunk it prints
//! the fragments that it needs, as `CHUNK FRAGMENT…`.
//!
//! `splitter join DIR FILE FRAGMENT…` merges fragments from that directory into one module.

mod join;

use std::path::Path;
use std::process::ExitCode;

use wasm_split_cli_support::{Options, transform};

type Result<T> = std::result::Result<T, Box<dyn std::error::Error>>;

fn main() -> ExitCode {
    let args: Vec<String> = std::env::args().skip(1).collect();
    let result = match &args[..] {
        [subcommand, program, folder] if subcommand == "split" => split(Path::new(program), Path::new(folder)),
        [subcommand, folder, file, fragments @ ..] if subcommand == "join" => join(Path::new(folder), file, fragments),
        _ => Err("usage: splitter split MODULE DIR, or splitter join DIR FILE FRAGMENT…".into()),
    };
    result.inspect_err(|error| eprintln!("error: {error}")).map_or(ExitCode::FAILURE, |()| ExitCode::SUCCESS)
}

fn read(file: &Path) -> Result<Vec<u8>> {
    Ok(std::fs::read(file).map_err(|error| format!("{}: {error}", file.display()))?)
}

fn join(folder: &Path, file: &str, fragments: &[String]) -> Result<()> {
    let fragments = fragments.iter().map(|fragment| read(&folder.join(format!("{fragment}.wasm"))));
    let joined = join::join(&fragments.collect::<Result<Vec<_>>>()?)?;
    Ok(std::fs::write(file, joined).map_err(|error| format!("{file}: {error}"))?)
}

fn split(program: &Path, folder: &Path) -> Result<()> {
    let program = read(program)?;
    let main = folder.join("main.wasm");
    let mut options = Options::new(&program);
    options.output_dir = folder;
    options.main_out_path = &main;
    let split = transform(options).map_err(|error| format!("{error:#}"))?;
    let mut lines: Vec<String> =
        split.prefetch_map.iter().map(|(chunk, fragments)| format!("{chunk} {}", fragments.join(" "))).collect();
    lines.sort();
    println!("{}", lines.join("\n"));
    Ok(())
}
