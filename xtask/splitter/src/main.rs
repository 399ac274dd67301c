//! `splitter split PROGRAM FOLDER` writes a linked program to a folder as `main.wasm` and the pieces that come later, and
//! prints which of them each part needs: a line `PART PIECE PIECE …` for each.
//!
//! `splitter join FOLDER FILE PIECE…` writes pieces of that folder to a file, as one module.

mod join;

use std::path::Path;
use std::process::ExitCode;

use wasm_split_cli_support::{Options, transform};

type Result<T> = std::result::Result<T, Box<dyn std::error::Error>>;

fn main() -> ExitCode {
    let words: Vec<String> = std::env::args().skip(1).collect();
    let done = match &words[..] {
        [verb, program, folder] if verb == "split" => split(Path::new(program), Path::new(folder)),
        [verb, folder, file, pieces @ ..] if verb == "join" => join(Path::new(folder), file, pieces),
        _ => Err("usage: splitter split PROGRAM FOLDER, or splitter join FOLDER FILE PIECE…".into()),
    };
    done.inspect_err(|error| eprintln!("error: {error}")).map_or(ExitCode::FAILURE, |()| ExitCode::SUCCESS)
}

fn read(file: &Path) -> Result<Vec<u8>> {
    Ok(std::fs::read(file).map_err(|error| format!("{}: {error}", file.display()))?)
}

fn join(folder: &Path, file: &str, pieces: &[String]) -> Result<()> {
    let pieces = pieces.iter().map(|piece| read(&folder.join(format!("{piece}.wasm"))));
    let joined = join::join(&pieces.collect::<Result<Vec<_>>>()?)?;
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
        split.prefetch_map.iter().map(|(part, pieces)| format!("{part} {}", pieces.join(" "))).collect();
    lines.sort();
    println!("{}", lines.join("\n"));
    Ok(())
}
