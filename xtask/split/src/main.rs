//! Splits the page's WebAssembly module into chunks. `cargo xtask` runs these subcommands:
//!
//! - `split MODULE DIR` writes `main.wasm` and the lazily loaded fragments. For each fragment it prints
//!   `FRAGMENT KIND CHUNK…`, with the chunks that need it. The kind is `stateful` if the fragment initialises mutable
//!   memory, and otherwise `stateless`.
//! - `join DIR FILE FRAGMENT…` merges fragments from that directory into one module.

mod join;

use std::collections::BTreeMap;
use std::ops::Range;
use std::path::Path;

use anyhow::{Context, Result, anyhow, bail};
use wasm_split_cli_support::{Options, transform};
use wasmparser::{DataKind, Operator, Parser, Payload};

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
    let mut chunks_by_fragment: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for (chunk, fragments) in BTreeMap::from_iter(split.prefetch_map) {
        for fragment in fragments {
            chunks_by_fragment.entry(fragment).or_default().push(chunk.clone());
        }
    }
    // The linker writes one segment of constants, followed by those of mutable statics.
    let constants = data_ranges(&module)?.into_iter().next().context("the module has no data")?;
    for (fragment, chunks) in chunks_by_fragment {
        let ranges = data_ranges(&read(&folder.join(format!("{fragment}.wasm")))?)?;
        let is_stateless = ranges.iter().all(|range| constants.contains(&range.start));
        println!("{fragment} {} {}", if is_stateless { "stateless" } else { "stateful" }, chunks.join(" "));
    }
    Ok(())
}

/// Returns the memory addresses that each non-empty data segment of a module initialises.
fn data_ranges(module: &[u8]) -> Result<Vec<Range<usize>>> {
    let mut ranges = Vec::new();
    for payload in Parser::new(0).parse_all(module) {
        let Payload::DataSection(segments) = payload? else { continue };
        for segment in segments {
            let segment = segment?;
            let DataKind::Active { offset_expr, .. } = segment.kind else {
                bail!("unsupported passive data segment")
            };
            let Operator::I32Const { value } = offset_expr.get_operators_reader().read()? else {
                bail!("non-constant offset of a data segment");
            };
            let start = usize::try_from(value)?;
            ranges.extend((!segment.data.is_empty()).then_some(start..start + segment.data.len()));
        }
    }
    Ok(ranges)
}

fn join(folder: &Path, file: &str, fragments: &[&str]) -> Result<()> {
    let fragments = fragments.iter().map(|fragment| read(&folder.join(format!("{fragment}.wasm"))));
    let joined = join::join(&fragments.collect::<Result<Vec<_>>>()?)?;
    std::fs::write(file, joined).with_context(|| format!("cannot write {file}"))
}

fn read(file: &Path) -> Result<Vec<u8>> {
    std::fs::read(file).with_context(|| format!("cannot read {}", file.display()))
}
