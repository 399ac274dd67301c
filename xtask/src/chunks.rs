//! Splits the app into lazily loaded chunks, which `static/js/chunk-loader.js` fetches.
//!
//! `xtask/split` divides the linked module into a main module and many small *fragments*, one for each set
//! of chunks that share code. This module merges them into a few content-addressed, [packed](packing) files.
//! Development and single-file builds are not split, and use `static/js/chunk-loader-stub.js` instead.
//!
//! A lab's file has its own copy of the code that it shares with other labs, so a link to one lab downloads nothing for
//! the others. The chunk `LAB_experiments` has only what its lab's chunk lacks.

mod import_names;
mod packing;
mod sections;

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::process::Command;

use anyhow::{Context, Result, anyhow, ensure};
use askama::Template;
use data_encoding::{BASE64, HEXLOWER};
use faultscope_npm::minify;
use fs_err as fs;
use sha2::{Digest, Sha256};

use crate::html::Tag;
use crate::workspace;
use crate::workspace::APP_NAME;
use crate::{console, dom_calls};

/// Directory of the chunk files within the site.
pub(crate) const CHUNK_DIR: &str = "chunks";

/// The import module of an unsplit build, which the splitter would otherwise replace.
const PLACEHOLDER_MODULE: &str = "__wasm_split_placeholder__";
/// The import module that supplies the main module's chunk loader.
const LOADER_MODULE: &str = "./__wasm_split.js";

/// Start of the chunk manifest that is prepended to the loader script.
const MANIFEST_PREFIX: &str = "const CHUNKS = { ";

/// The chunk that loads and runs a user's compiled program.
pub(crate) const BINARY_CHUNK: &str = "binary";

/// What follows a lab's id in the name of the chunk of its experiments.
pub(crate) const EXPERIMENTS_SUFFIX: &str = "_experiments";

/// The UI chunks. Every other chunk is a lab or its experiments.
const UI_CHUNKS: [&str; 23] = [
    "home",
    "programmers",
    "progress",
    "runs",
    "panels",
    "sheets",
    "puzzle",
    "editor",
    BINARY_CHUNK,
    "gif",
    "zlib",
    "history",
    "importer",
    "worker",
    "embed",
    "figure",
    "menu",
    "observer",
    "chart",
    "bench",
    "search",
    "practice",
    "assignments",
];
/// UI chunks that the shell preloads, depending on the URL, before the app starts.
const PRELOADED_CHUNKS: [&str; 5] = ["home", "runs", "panels", "embed", "figure"];

/// UI chunks that, like the labs, have their own copy of the code that they share with any chunk but `runs`. Each is
/// needed for some first picture or tap, and a file shared with other chunks would mostly hold code that it does not use.
const SELF_CONTAINED_CHUNKS: [&str; 12] = [
    "home",
    "programmers",
    "progress",
    "embed",
    "figure",
    "menu",
    "observer",
    "chart",
    "importer",
    "search",
    "zlib",
    BINARY_CHUNK,
];

/// UI chunks that generate questions. What both need is in one file that no other chunk loads, and like the labs they
/// have their own copy of other shared code.
const QUESTION_CHUNKS: [&str; 2] = ["practice", "assignments"];

/// The statement with which wasm-bindgen's script downloads the main module.
const FETCH_STATEMENT: &str = "module_or_path = fetch(module_or_path);";

/// A piece of the program, and the chunks that share it.
pub(crate) struct Fragment {
    name: String,
    /// Whether it initialises mutable memory, so that loading a second copy would reset that memory.
    is_stateful: bool,
    chunks: Vec<String>,
}

/// Splits a module into `main.wasm` and fragments in the directory `folder`.
pub(crate) fn split(splitter: &Path, wasm: &Path, folder: &Path) -> Result<Vec<Fragment>> {
    let output = console::read_stdout(Command::new(splitter).arg("split").arg(wasm).arg(folder))?;
    let parse = |line: &str| {
        let mut fields = line.split(' ').map(str::to_owned);
        Some(Fragment {
            name: fields.next()?,
            is_stateful: fields.next()? != "stateless",
            chunks: without_redundant_experiments(&Vec::from_iter(fields)),
        })
    };
    output.lines().map(|line| parse(line).with_context(|| format!("invalid fragment: {line}"))).collect()
}

/// Returns the chunks that need a copy of a fragment that these share. Experiments are loaded only after their lab.
fn without_redundant_experiments(chunks: &[String]) -> Vec<String> {
    let is_listed = |lab: &str| chunks.iter().any(|chunk| chunk == lab);
    chunks
        .iter()
        .filter(|chunk| !chunk.strip_suffix(EXPERIMENTS_SUFFIX).is_some_and(is_listed))
        .cloned()
        .collect()
}

/// Merges fragments into chunk files and adds the manifest and loader to the site's script. `site` must
/// already contain the main module.
pub(crate) fn bundle(splitter: &Path, fragments: &[Fragment], folder: &Path, site: &Path) -> Result<()> {
    let mut fragments_by_file: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    let mut files_by_chunk: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    for fragment in fragments {
        for chunk in &fragment.chunks {
            let file = bundle_name(fragment, chunk);
            fragments_by_file.entry(file).or_default().insert(&fragment.name);
            files_by_chunk.entry(chunk).or_default().insert(file);
        }
    }
    fs::create_dir_all(site.join(CHUNK_DIR))?;
    let mut urls = BTreeMap::new();
    for (file, names) in &fragments_by_file {
        let content = packing::pack(&merge_fragments(splitter, folder, names)?)?;
        let digest = Sha256::digest(&content);
        // Hosts compress files with this extension.
        let url = format!("{CHUNK_DIR}/{file}-{}.wasm", &HEXLOWER.encode(&digest)[..8]);
        fs::write(site.join(&url), content)?;
        urls.insert(file, [url, format!("sha256-{}", BASE64.encode(&digest))]);
    }
    let mut entries = Vec::new();
    for (chunk, files) in &files_by_chunk {
        let pairs: Vec<_> = files.iter().map(|file| &urls[file]).collect();
        entries.push(format!("{chunk}: {}", serde_json::to_string(&pairs)?));
    }
    let loader = fs::read_to_string(workspace::root().join("static/js/chunk-loader.js"))?;
    install_loader(site, LOADER_MODULE, &(packing::decoder_constants() + &loader))?;
    pack_main_module(site, &format!("{MANIFEST_PREFIX}{} }};\n", entries.join(",\n")))
}

/// Packs the site's main module, makes the script unpack it, and minifies the script and the names of the imports.
/// The chunk manifest is prepended as it is, so that [`parse_manifest`] can read it.
fn pack_main_module(site: &Path, manifest: &str) -> Result<()> {
    let (wasm, script) = (site.join(format!("{APP_NAME}_bg.wasm")), site.join(format!("{APP_NAME}.js")));
    let source = fs::read_to_string(&script)?;
    ensure!(source.contains(FETCH_STATEMENT), "the app script lacks `{FETCH_STATEMENT}`");
    let source = source.replace(FETCH_STATEMENT, "module_or_path = fetchMainModule(module_or_path);");
    let source = format!("{manifest}{}", minify::script(&source)?);
    let (mut source, mut module) = (source.into_bytes(), fs::read(&wasm)?);
    import_names::renumber(&mut source, &mut module);
    fs::write(script, source)?;
    Ok(fs::write(&wasm, packing::pack(&module)?)?)
}

/// Returns whether a chunk belongs to the UI rather than to a lab.
fn is_ui_chunk(chunk: &str) -> bool {
    UI_CHUNKS.contains(&chunk)
}

/// Returns whether a chunk is that of a lab, which a link to a run may need.
pub(crate) fn is_lab_chunk(chunk: &str) -> bool {
    !is_ui_chunk(chunk) && !chunk.ends_with(EXPERIMENTS_SUFFIX)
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

/// Returns link tags for the files that `static/js/shell.js` may preload, each listing the chunks that need it.
/// An unsplit build has none.
pub(crate) fn preload_links(script: &str) -> Result<String> {
    if !script.contains(MANIFEST_PREFIX) {
        return Ok(String::new());
    }
    let mut chunks_by_file: BTreeMap<[String; 2], Vec<String>> = BTreeMap::new();
    for (chunk, files) in parse_manifest(script)? {
        for file in
            files.into_iter().filter(|_| PRELOADED_CHUNKS.contains(&chunk.as_str()) || is_lab_chunk(&chunk))
        {
            chunks_by_file.entry(file).or_default().push(chunk.clone());
        }
    }
    let link =
        |([url, digest], chunks): (&[String; 2], &Vec<String>)| Tag::Chunk { url, digest, chunks }.render();
    Ok(chunks_by_file.iter().map(link).collect::<Result<_, _>>()?)
}

/// Adds the stub loader to unsplit wasm-bindgen output.
pub(crate) fn install_stub_loader(folder: &Path) -> Result<()> {
    let code = fs::read_to_string(workspace::root().join("static/js/chunk-loader-stub.js"))?;
    install_loader(folder, PLACEHOLDER_MODULE, &code)
}

/// Strips custom sections, exports the function table, replaces the script's import of `module` with `code`, and
/// [redirects](dom_calls) its changes to the document.
fn install_loader(folder: &Path, module: &str, code: &str) -> Result<()> {
    let (wasm, script) = (folder.join(format!("{APP_NAME}_bg.wasm")), folder.join(format!("{APP_NAME}.js")));
    let patched = sections::strip_and_export_table(&fs::read(&wasm)?)?;
    fs::write(&wasm, patched)?;
    let patched = replace_import(&dom_calls::redirect(&fs::read_to_string(&script)?)?, module, code)?;
    Ok(fs::write(&script, patched)?)
}

/// Chooses the file from which `chunk` gets a fragment, according to which of the chunks that share it loads first.
fn bundle_name<'a>(fragment: &Fragment, chunk: &'a str) -> &'a str {
    let has = |name: &str| fragment.chunks.iter().any(|chunk| chunk == name);
    let is_self_contained = |chunk: &str| {
        !is_ui_chunk(chunk) || SELF_CONTAINED_CHUNKS.contains(&chunk) || QUESTION_CHUNKS.contains(&chunk)
    };
    let is_for_questions = QUESTION_CHUNKS.contains(&chunk) && QUESTION_CHUNKS.into_iter().all(has);
    let sharers = fragment.chunks.iter().filter(|chunk| !is_self_contained(chunk)).count();
    let is_in_lab = !fragment.chunks.iter().all(|chunk| is_ui_chunk(chunk));
    let is_shared_state = fragment.is_stateful && fragment.chunks.len() > 1;
    let is_in_figure = is_in_lab || has("figure") || has("embed");
    match (has("runs"), has("home")) {
        // A figure loads `common`, but has no use for code such as the header's.
        (true, true) if !is_in_figure && !fragment.is_stateful => {
            if SELF_CONTAINED_CHUNKS.contains(&chunk) {
                chunk
            } else {
                "runs"
            }
        }
        (true, true) => "common",
        (true, false) if is_in_lab => "shared",
        (true, false) if has("figure") || has("embed") => "player",
        // These load after a figure, and without `runs`.
        (true, false) if (has("menu") || has("observer")) && fragment.is_stateful => "player",
        (true, false) if matches!(chunk, "menu" | "observer") => chunk,
        (true, false) => "runs",
        _ if is_for_questions
            && (!fragment.is_stateful || fragment.chunks.len() == QUESTION_CHUNKS.len()) =>
        {
            "questions"
        }
        _ if is_shared_state && is_in_lab => "state",
        _ if is_shared_state => "tools",
        _ if chunk == "menu" && has("figure") => "figure",
        _ if is_self_contained(chunk) || sharers == 1 => chunk,
        // A puzzle, and the worker that finds its hints, must not wait for *Inspect*.
        _ if chunk == "puzzle" || (chunk == "worker" && has("panels")) => chunk,
        _ if has("panels") => "panels",
        _ => "rest",
    }
}

/// Merges the named fragments into one module.
fn merge_fragments(splitter: &Path, folder: &Path, names: &BTreeSet<&str>) -> Result<Vec<u8>> {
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

    fn bundles(chunks: &str, is_stateful: bool) -> String {
        let names = chunks.split(' ');
        let fragment =
            Fragment { name: String::new(), is_stateful, chunks: names.clone().map(str::to_owned).collect() };
        names.map(|chunk| bundle_name(&fragment, chunk)).collect::<Vec<_>>().join(" ")
    }

    #[test]
    fn code_loaded_together_shares_a_bundle() {
        assert_eq!(bundles("home panels runs", false), "home runs runs");
        assert_eq!(bundles("home runs", true), "common common");
        assert_eq!(bundles("a home runs", false), "common common common");
        assert_eq!(bundles("a runs", false), "shared shared");
        assert_eq!(bundles("panels runs", false), "runs runs");
        assert_eq!(bundles("panels sheets", false), "panels panels");
        assert_eq!(bundles("sheets worker", false), "rest rest");
    }

    #[test]
    fn puzzle_and_worker_need_no_file_of_the_panels() {
        assert_eq!(bundles("puzzle sheets worker", false), "puzzle rest rest");
        assert_eq!(bundles("panels puzzle sheets worker", false), "panels puzzle panels worker");
    }

    #[test]
    fn figure_needs_no_file_of_the_other_layouts() {
        assert_eq!(bundles("figure panels runs", false), "player player player");
        assert_eq!(bundles("embed runs", false), "player player");
        assert_eq!(bundles("figure panels sheets", false), "figure panels panels");
        assert_eq!(bundles("menu panels runs", false), "menu runs runs");
        assert_eq!(bundles("menu runs", true), "player player");
        assert_eq!(bundles("figure menu panels", false), "figure figure panels");
    }

    #[test]
    fn labs_get_copies_of_shared_code_but_not_of_shared_state() {
        assert_eq!(bundles("a b home sheets", false), "a b home sheets");
        assert_eq!(bundles("a panels sheets", false), "a panels panels");
        assert_eq!(bundles("a b panels", true), "state state state");
        assert_eq!(bundles("editor worker", true), "tools tools");
        assert_eq!(bundles("a", true), "a");
        assert_eq!(bundles("binary worker", false), "binary worker");
    }

    #[test]
    fn experiments_do_not_repeat_their_lab() {
        let chunks = ["a", "a_experiments", "b_experiments", "panels"].map(str::to_owned);
        assert_eq!(without_redundant_experiments(&chunks), ["a", "b_experiments", "panels"]);
    }

    #[test]
    fn questions_add_nothing_to_the_files_of_other_chunks() {
        assert_eq!(bundles("assignments practice", true), "questions questions");
        assert_eq!(bundles("a assignments practice sheets", false), "a questions questions sheets");
        assert_eq!(bundles("panels practice", false), "panels practice");
        assert_eq!(bundles("a assignments practice", true), "state state state");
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
