//! Splits the app into lazily loaded chunks, which `static/chunk-loader.js` fetches.
//!
//! `xtask/split` divides the linked module into a main module and many small *fragments*, one for each set
//! of chunks that share code. This module merges them into a few content-addressed files. Development and
//! single-file builds are not split, and use `static/chunk-loader-stub.js` instead.

mod import_names;
mod sections;

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::process::Command;

use anyhow::{Context, Result, anyhow};
use data_encoding::{BASE64, HEXLOWER};
use fs_err as fs;
use sha2::{Digest, Sha256};

use crate::console;
use crate::postprocess::minify_js;
use crate::site::APP_NAME;
use crate::workspace;

/// Directory of the chunk files within the site.
pub(crate) const CHUNK_DIR: &str = "chunks";

/// The import module of an unsplit build, which the splitter would otherwise replace.
const PLACEHOLDER_MODULE: &str = "__wasm_split_placeholder__";
/// The import module that supplies the main module's chunk loader.
const LOADER_MODULE: &str = "./__wasm_split.js";

/// Start of the chunk manifest that is prepended to the loader script.
const MANIFEST_PREFIX: &str = "const CHUNKS = { ";

/// The UI chunks. Every other chunk is a lab.
const UI_CHUNKS: [&str; 10] =
    ["home", "previews", "runs", "panels", "sheets", "editor", "history", "worker", "embed", "bench"];
/// UI chunks that the shell preloads, depending on the URL, before the app starts.
const PRELOADED_CHUNKS: [&str; 4] = ["home", "runs", "panels", "embed"];

/// Uncompressed size from which code shared by only some labs gets its own file.
const MIN_SHARED_FILE_BYTES: u64 = 20_000;

/// Files of which each lab needs only a part. Each is divided in two, so that the largest labs skip one half.
const MIXED_FILES: [&str; 2] = ["labs", "more"];
/// The number of labs that count as largest when dividing `MIXED_FILES`. Dividing the files further costs more in
/// compression than it saves.
const LARGEST_LAB_COUNT: usize = 2;

/// The fragments that each chunk needs.
type ChunkFragments = BTreeMap<String, Vec<String>>;

/// Splits a module into `main.wasm` and fragments in the directory `fragments`.
pub(crate) fn split(splitter: &Path, wasm: &Path, fragments: &Path) -> Result<ChunkFragments> {
    let output = console::read_stdout(Command::new(splitter).arg("split").arg(wasm).arg(fragments))?;
    let fields = output.lines().map(|line| line.split(' ').map(str::to_owned));
    Ok(fields.filter_map(|mut fields| Some((fields.next()?, fields.collect()))).collect())
}

/// Merges fragments into chunk files and adds the manifest and loader to the site's script. `site` must
/// already contain the main module.
pub(crate) fn bundle(
    splitter: &Path,
    chunk_fragments: &ChunkFragments,
    fragments: &Path,
    site: &Path,
) -> Result<()> {
    let mut files: BTreeMap<String, Vec<&str>> = BTreeMap::new();
    let mut file_of: BTreeMap<&str, String> = BTreeMap::new();
    let needed_by = chunks_by_fragment(chunk_fragments);
    let mut bytes: BTreeMap<&BTreeSet<&str>, u64> = BTreeMap::new();
    for (fragment, chunks) in &needed_by {
        let path = fragments.join(format!("{fragment}.wasm"));
        let file = fs::metadata(&path)?;
        *bytes.entry(chunks).or_default() += file.len();
    }
    let largest = largest_labs(&bytes);
    for (fragment, chunks) in &needed_by {
        let mut file = bundle_name(chunks, bytes[chunks] >= MIN_SHARED_FILE_BYTES);
        if MIXED_FILES.contains(&file.as_str()) && largest.iter().any(|lab| chunks.contains(lab)) {
            file.push_str("-largest");
        }
        files.entry(file.clone()).or_default().push(fragment);
        file_of.insert(fragment, file);
    }
    let folder = site.join(CHUNK_DIR);
    fs::create_dir_all(&folder)?;
    let mut urls = BTreeMap::new();
    for (file, names) in &files {
        let content = merge_fragments(splitter, fragments, names)?;
        let digest = Sha256::digest(&content);
        let url = format!("{CHUNK_DIR}/{file}-{}.wasm", &HEXLOWER.encode(&digest)[..8]);
        fs::write(site.join(&url), content)?;
        urls.insert(file.as_str(), [url, format!("sha256-{}", BASE64.encode(&digest))]);
    }
    let mut entries = Vec::new();
    for (chunk, fragments) in chunk_fragments {
        let files: BTreeSet<&str> =
            fragments.iter().map(|fragment| file_of[fragment.as_str()].as_str()).collect();
        let pairs: Vec<_> = files.into_iter().map(|file| &urls[file]).collect();
        entries.push(format!("{chunk}: {}", serde_json::to_string(&pairs)?));
    }
    let loader = fs::read_to_string(workspace::root().join("static").join("chunk-loader.js"))?;
    let loader = format!("{MANIFEST_PREFIX}{} }};\n{}", entries.join(",\n"), minify_js::minify(&loader));
    install_loader(site, LOADER_MODULE, &loader)?;
    import_names::replace_hashes(site)
}

/// Returns whether a chunk belongs to the UI rather than to a lab.
pub(crate) fn is_ui_chunk(chunk: &str) -> bool {
    UI_CHUNKS.contains(&chunk)
}

/// Parses the manifest in a release script into the `[URL, digest]` pairs of each chunk.
pub(crate) fn parse_manifest(script: &str) -> Result<BTreeMap<String, Vec<[String; 2]>>> {
    let list = script.split_once(MANIFEST_PREFIX).and_then(|(_, rest)| rest.split_once(" };"));
    let (list, _) = list.context("the app script has no chunk manifest")?;
    let parse_line = |line: &str| {
        let (chunk, files) = line.split_once(": ")?;
        let files = serde_json::from_str(files.trim_end_matches(',')).ok()?;
        Some((chunk.to_owned(), files))
    };
    list.lines()
        .map(|line| parse_line(line).with_context(|| format!("invalid chunk manifest line: {line}")))
        .collect()
}

/// Returns link tags for the files that `static/shell.js` may preload, each listing the chunks that need it.
/// An unsplit build has none.
pub(crate) fn preload_links(script: &str) -> Result<String> {
    if !script.contains(MANIFEST_PREFIX) {
        return Ok(String::new());
    }
    let mut chunks_by_file: BTreeMap<[String; 2], Vec<String>> = BTreeMap::new();
    for (chunk, files) in parse_manifest(script)? {
        for file in
            files.into_iter().filter(|_| PRELOADED_CHUNKS.contains(&chunk.as_str()) || !is_ui_chunk(&chunk))
        {
            chunks_by_file.entry(file).or_default().push(chunk.clone());
        }
    }
    let link = |([url, digest], chunks): ([String; 2], Vec<String>)| {
        let chunks = chunks.join(" ");
        format!("<link rel=\"chunk\" href=\"{url}\" integrity=\"{digest}\" data-for=\"{chunks}\">\n")
    };
    Ok(chunks_by_file.into_iter().map(link).collect())
}

/// Adds the stub loader to unsplit wasm-bindgen output.
pub(crate) fn install_stub_loader(folder: &Path) -> Result<()> {
    let code = fs::read_to_string(workspace::root().join("static").join("chunk-loader-stub.js"))?;
    install_loader(folder, PLACEHOLDER_MODULE, &minify_js::minify(&code))
}

/// Strips custom sections, exports the function table, and replaces the script's import of `module` with
/// `code`.
fn install_loader(folder: &Path, module: &str, code: &str) -> Result<()> {
    let (wasm, script) = (folder.join(format!("{APP_NAME}_bg.wasm")), folder.join(format!("{APP_NAME}.js")));
    let patched = sections::strip_and_export_table(&fs::read(&wasm)?)?;
    fs::write(&wasm, patched)?;
    let patched = replace_import(&fs::read_to_string(&script)?, module, code)?;
    Ok(fs::write(&script, patched)?)
}

fn chunks_by_fragment(chunk_fragments: &ChunkFragments) -> BTreeMap<&str, BTreeSet<&str>> {
    let mut needed: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    for (chunk, fragments) in chunk_fragments {
        for fragment in fragments {
            needed.entry(fragment).or_default().insert(chunk);
        }
    }
    needed
}

/// Returns the labs that need the most code, given the bytes that each set of chunks shares.
fn largest_labs<'a>(bytes: &BTreeMap<&BTreeSet<&'a str>, u64>) -> Vec<&'a str> {
    let mut totals: BTreeMap<&str, u64> = BTreeMap::new();
    for (chunks, size) in bytes {
        for lab in chunks.iter().filter(|chunk| !is_ui_chunk(chunk)) {
            *totals.entry(lab).or_default() += size;
        }
    }
    let mut labs: Vec<&str> = totals.keys().copied().collect();
    labs.sort_by_key(|lab| std::cmp::Reverse(totals[lab]));
    labs.truncate(LARGEST_LAB_COUNT);
    labs
}

/// Chooses the file for code shared by the given chunks, according to which of them loads first. Code shared
/// only by labs gets its own file if it is large.
fn bundle_name(chunks: &BTreeSet<&str>, is_large: bool) -> String {
    let has = |chunk: &str| chunks.contains(chunk);
    let labs: Vec<&str> = chunks.iter().copied().filter(|chunk| !is_ui_chunk(chunk)).collect();
    let file = match chunks.first() {
        Some(only) if chunks.len() == 1 => only,
        _ if has("home") => "common",
        // The other labs should not have to download code that the playground alone shares with the UI.
        _ if labs == ["playground"] && !has("runs") && has("panels") => "playground-panels",
        _ if labs == ["playground"] && !has("runs") => "playground-shared",
        _ if labs.len() == chunks.len() && is_large => return format!("few-{}", labs.join("-")),
        _ if labs.len() == chunks.len() => "labs",
        _ if has("runs") && labs.is_empty() && !has("previews") => "runs",
        _ if has("runs") => "shared",
        _ if !labs.is_empty() || has("previews") => "more",
        _ if has("embed") => "embed-shared",
        _ if has("panels") => "panels",
        _ => "rest",
    };
    file.to_owned()
}

/// Merges the named fragments into one module.
fn merge_fragments(splitter: &Path, folder: &Path, names: &[&str]) -> Result<Vec<u8>> {
    let file = folder.join("joined");
    console::run(Command::new(splitter).arg("join").arg(folder).arg(&file).args(names))?;
    Ok(fs::read(&file)?)
}

/// Replaces a wasm-bindgen script's import of `module` with `code`, which must define a JavaScript variable
/// named `chunkImports`.
fn replace_import(script: &str, module: &str, code: &str) -> Result<String> {
    let (import, member) = (format!(" from \"{module}\""), format!("\"{module}\": "));
    let mut out = format!("{code}\n");
    let mut is_replaced = false;
    for line in script.lines() {
        if line.starts_with("import ") && line.contains(&import) {
            continue;
        }
        if line.trim_start().starts_with(&member) {
            if !is_replaced {
                out.push_str(&format!("{member}chunkImports,\n"));
            }
            is_replaced = true;
            continue;
        }
        out.push_str(line);
        out.push('\n');
    }
    if is_replaced { Ok(out) } else { Err(anyhow!("the app script does not import `{module}`")) }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn assert_bundle(chunks: &[&str], file: &str) {
        assert_eq!(bundle_name(&chunks.iter().copied().collect(), false), file, "{chunks:?}");
    }

    #[test]
    fn code_loaded_together_shares_a_bundle() {
        assert_bundle(&["a"], "a");
        assert_bundle(&["panels"], "panels");
        assert_bundle(&["a", "b"], "labs");
        assert_eq!(bundle_name(&["b", "a"].into(), true), "few-a-b");
        assert_bundle(&["a", "home", "runs"], "common");
        assert_bundle(&["a", "runs"], "shared");
        assert_bundle(&["worker", "runs"], "runs");
        assert_bundle(&["panels", "sheets", "runs"], "runs");
        assert_bundle(&["a", "panels"], "more");
        assert_bundle(&["panels", "sheets"], "panels");
        assert_bundle(&["worker", "sheets"], "rest");
    }

    #[test]
    fn parses_manifest() {
        let script = "x;\nconst CHUNKS = { a: [[\"chunks/a.wasm\",\"sha\"]],\nb: [] };\nrest };";
        let manifest = parse_manifest(script).unwrap();
        assert_eq!(manifest["a"], [["chunks/a.wasm", "sha"]]);
        assert!(manifest["b"].is_empty() && parse_manifest("").is_err());
    }

    #[test]
    fn links_only_preloadable_chunks() {
        let file = "[[\"f\",\"sha\"]]";
        let script = format!("const CHUNKS = {{ a: {file},\nhome: {file},\nsheets: [[\"g\",\"sha\"]] }};");
        let link = "<link rel=\"chunk\" href=\"f\" integrity=\"sha\" data-for=\"a home\">\n";
        assert_eq!(preload_links(&script).unwrap(), link);
        assert_eq!(preload_links("in one piece").unwrap(), "");
    }

    #[test]
    fn replaces_import_with_inline_code() {
        let script = "import * as import1 from \"m\"\nimport * as import2 from \"m\"\nreturn {\n  \"m\": import1,\n  \"m\": import2,\n  \"n\": x,\n};\n";
        let replaced = replace_import(script, "m", "const chunkImports = 1;").unwrap();
        assert_eq!(replaced, "const chunkImports = 1;\nreturn {\n\"m\": chunkImports,\n  \"n\": x,\n};\n");
        assert!(replace_import(script, "other", "").is_err());
    }
}
