//! The page's program in parts that come when they are needed: `static/parts.js` brings them.
//!
//! `xtask/splitter` cuts the linked program into a main part and many small pieces, one for each set of parts that need
//! it. Here they are joined into few modules, named by their content. Where the program stays whole, on the workshop's page
//! and in the page that is one file, `static/whole.js` answers in their place.

mod sections;

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;
use std::process::Command;

use data_encoding::{BASE64, HEXLOWER};
use sha2::{Digest, Sha256};
use tinyjson::JsonValue;

use crate::console::{self, Result};
use crate::site::PROGRAM;
use crate::stage::script;
use crate::{tools, workspace};

/// Where the files stand in the site.
pub(crate) const FOLDER: &str = "parts";

/// The module from which a program that is whole imports what the splitter would replace.
const PLACEHOLDER: &str = "__wasm_split_placeholder__";
/// The module from which the main part imports what brings the others.
const LOADER: &str = "./__wasm_split.js";

/// How the list of parts begins that stands before `static/parts.js`.
const PACKS: &str = "const PACKS = { ";

/// The parts of the page itself; every other part is a lab.
const VIEWS: [&str; 6] = ["home", "minis", "stage", "panels", "sheets", "answers"];
/// Those that the address asks for: the page asks for them before there is a program.
const EARLY: [&str; 3] = ["home", "stage", "panels"];

/// From how many bytes on, before they are compressed, what only some labs need is worth a file of its own.
const WORTH_BYTES: u64 = 20_000;

/// Which pieces each part needs.
type Needs = BTreeMap<String, Vec<String>>;

/// The splitter, about to do this.
fn splitter(verb: &str) -> Result<Command> {
    let mut cargo = workspace::cargo();
    cargo.args(["run", "--quiet", "--locked", "--manifest-path", "xtask/splitter/Cargo.toml"]);
    cargo.arg("--target-dir").arg(tools::folder()?.join("splitter")).args(["--", verb]);
    Ok(cargo)
}

/// Cuts a program into pieces: `main.wasm` and others, in a folder.
pub(crate) fn split(program: &Path, pieces: &Path) -> Result<Needs> {
    let told = console::read(splitter("split")?.arg(program).arg(pieces))?;
    let words = told.lines().map(|line| line.split(' ').map(str::to_owned));
    Ok(words.filter_map(|mut words| Some((words.next()?, words.collect()))).collect())
}

/// Packs the pieces into files of a site that has the main part, and lets its script bring them.
pub(crate) fn pack(needs: &Needs, pieces: &Path, site: &Path) -> Result<()> {
    let mut files: BTreeMap<String, Vec<&str>> = BTreeMap::new();
    let mut file_of: BTreeMap<&str, String> = BTreeMap::new();
    let needed_by = needed_by(needs);
    let mut bytes: BTreeMap<&BTreeSet<&str>, u64> = BTreeMap::new();
    for (piece, parts) in &needed_by {
        let path = pieces.join(format!("{piece}.wasm"));
        let file = fs::metadata(&path).map_err(|error| format!("{}: {error}", path.display()))?;
        *bytes.entry(parts).or_default() += file.len();
    }
    for (piece, parts) in &needed_by {
        let file = file_for(parts, bytes[parts] >= WORTH_BYTES);
        files.entry(file.clone()).or_default().push(piece);
        file_of.insert(piece, file);
    }
    let folder = site.join(FOLDER);
    fs::create_dir_all(&folder).map_err(|error| format!("{}: {error}", folder.display()))?;
    let mut addresses = BTreeMap::new();
    for (file, names) in &files {
        let content = joined(pieces, names)?;
        let digest = Sha256::digest(&content);
        let address = format!("{FOLDER}/{file}-{}.wasm", &HEXLOWER.encode(&digest)[..8]);
        fs::write(site.join(&address), content).map_err(|error| format!("{address}: {error}"))?;
        addresses.insert(file.as_str(), [address, format!("sha256-{}", BASE64.encode(&digest))]);
    }
    let of_part = |pieces: &Vec<String>| -> JsonValue {
        let files: BTreeSet<&str> = pieces.iter().map(|piece| file_of[piece.as_str()].as_str()).collect();
        let pair = |file: &str| JsonValue::from(addresses[file].clone().map(JsonValue::from).to_vec());
        files.into_iter().map(pair).collect::<Vec<_>>().into()
    };
    let mut lists = Vec::new();
    for (part, pieces) in needs {
        lists.push(format!("{part}: {}", of_part(pieces).stringify().map_err(|error| error.to_string())?));
    }
    let loader = workspace::read_text(&workspace::root().join("static").join("parts.js"))?;
    let loader = format!("{PACKS}{} }};\n{}", lists.join(",\n"), script::minified(&loader));
    finish(site, LOADER, &loader)
}

/// Whether a part belongs to the page itself; every other one is a lab.
pub(crate) fn is_view(part: &str) -> bool {
    VIEWS.contains(&part)
}

/// The files of each part, each by its address and its digest, as the script of a published site lists them.
pub(crate) fn packs(script: &str) -> Result<BTreeMap<String, Vec<[String; 2]>>> {
    let list = script.split_once(PACKS).and_then(|(_, rest)| rest.split_once(" };"));
    let (list, _) = list.ok_or("the page's script has no list of parts")?;
    let read = |line: &str| {
        let (part, files) = line.split_once(": ")?;
        let files: JsonValue = files.trim_end_matches(',').parse().ok()?;
        let pair = |pair: &JsonValue| match &pair.get::<Vec<JsonValue>>()?[..] {
            [address, digest] => Some([address.get::<String>()?.clone(), digest.get::<String>()?.clone()]),
            _ => None,
        };
        let files = files.get::<Vec<JsonValue>>()?.iter().map(pair).collect::<Option<_>>()?;
        Some((part.to_owned(), files))
    };
    list.lines().map(|line| read(line).ok_or_else(|| format!("no list of files: {line}"))).collect()
}

/// Links to the files of the parts that an address may ask for, each with these parts, for `static/shell.js`. A program in
/// one piece has none.
pub(crate) fn links(script: &str) -> Result<String> {
    if !script.contains(PACKS) {
        return Ok(String::new());
    }
    let mut parts_of: BTreeMap<[String; 2], Vec<String>> = BTreeMap::new();
    for (part, files) in packs(script)? {
        for file in files.into_iter().filter(|_| EARLY.contains(&part.as_str()) || !is_view(&part)) {
            parts_of.entry(file).or_default().push(part.clone());
        }
    }
    let link = |([address, digest], parts): ([String; 2], Vec<String>)| {
        let parts = parts.join(" ");
        format!("<link rel=\"part\" href=\"{address}\" integrity=\"{digest}\" data-for=\"{parts}\">\n")
    };
    Ok(parts_of.into_iter().map(link).collect())
}

/// Lets a program that is whole, as wasm-bindgen left it in a folder, find its parts in itself.
pub(crate) fn make_whole(folder: &Path) -> Result<()> {
    let code = workspace::read_text(&workspace::root().join("static").join("whole.js"))?;
    finish(folder, PLACEHOLDER, &script::minified(&code))
}

/// Takes names and other notes out of a program, lets its script reach its table of functions, and puts code in place
/// of a module that the script imports.
fn finish(folder: &Path, module: &str, code: &str) -> Result<()> {
    let (program, script) = (folder.join(format!("{PROGRAM}_bg.wasm")), folder.join(format!("{PROGRAM}.js")));
    let failed = |error: std::io::Error| format!("{}: {error}", folder.display());
    let finished = sections::finished(&fs::read(&program).map_err(failed)?)?;
    fs::write(&program, finished).map_err(failed)?;
    let finished = with_module(&workspace::read_text(&script)?, module, code)?;
    fs::write(&script, finished).map_err(failed)
}

fn needed_by(needs: &Needs) -> BTreeMap<&str, BTreeSet<&str>> {
    let mut needed: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    for (part, pieces) in needs {
        for piece in pieces {
            needed.entry(piece).or_default().insert(part);
        }
    }
    needed
}

/// The file for what these parts need, by which of them comes first. What only some labs need has a file of its own if it
/// is worth one.
fn file_for(parts: &BTreeSet<&str>, is_worth_one: bool) -> String {
    let has = |part: &str| parts.contains(part);
    let labs: Vec<&str> = parts.iter().copied().filter(|part| !is_view(part)).collect();
    let file = match parts.first() {
        Some(only) if parts.len() == 1 => only,
        _ if has("home") => "common",
        _ if labs.len() == parts.len() && is_worth_one => return format!("few-{}", labs.join("-")),
        _ if labs.len() == parts.len() => "labs",
        _ if has("stage") && labs.is_empty() && !has("minis") => "stage",
        _ if has("stage") => "shared",
        _ if !labs.is_empty() || has("minis") => "more",
        _ if has("panels") => "panels",
        _ => "rest",
    };
    file.to_owned()
}

/// These pieces of a folder as one module.
fn joined(folder: &Path, names: &[&str]) -> Result<Vec<u8>> {
    let file = folder.join("joined");
    console::run(splitter("join")?.arg(folder).arg(&file).args(names))?;
    fs::read(&file).map_err(|error| format!("{}: {error}", file.display()))
}

/// A script of wasm-bindgen with `code`, which makes `parts`, in place of a module that it would import.
fn with_module(script: &str, module: &str, code: &str) -> Result<String> {
    let (import, member) = (format!(" from \"{module}\""), format!("\"{module}\": "));
    let mut out = format!("{code}\n");
    let mut is_given = false;
    for line in script.lines() {
        if line.starts_with("import ") && line.contains(&import) {
            continue;
        }
        if line.trim_start().starts_with(&member) {
            if !is_given {
                out.push_str(&format!("{member}parts,\n"));
            }
            is_given = true;
            continue;
        }
        out.push_str(line);
        out.push('\n');
    }
    if is_given { Ok(out) } else { Err(format!("the page's script imports nothing from `{module}`")) }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check_file(parts: &[&str], file: &str) {
        assert_eq!(file_for(&parts.iter().copied().collect(), false), file, "{parts:?}");
    }

    #[test]
    fn what_is_needed_together_lies_together() {
        check_file(&["a"], "a");
        check_file(&["panels"], "panels");
        check_file(&["a", "b"], "labs");
        assert_eq!(file_for(&["b", "a"].into(), true), "few-a-b");
        check_file(&["a", "home", "stage"], "common");
        check_file(&["a", "stage"], "shared");
        check_file(&["answers", "stage"], "stage");
        check_file(&["panels", "sheets", "stage"], "stage");
        check_file(&["a", "panels"], "more");
        check_file(&["panels", "sheets"], "panels");
        check_file(&["answers", "sheets"], "rest");
    }

    #[test]
    fn the_list_of_parts_can_be_read() {
        let script = "x;\nconst PACKS = { a: [[\"parts/a.wasm\",\"sha\"]],\nb: [] };\nrest };";
        let packs = packs(script).unwrap();
        assert_eq!(packs["a"], [["parts/a.wasm", "sha"]]);
        assert!(packs["b"].is_empty() && super::packs("").is_err());
    }

    #[test]
    fn the_page_links_what_an_address_may_ask_for() {
        let file = "[[\"f\",\"sha\"]]";
        let script = format!("const PACKS = {{ a: {file},\nhome: {file},\nsheets: [[\"g\",\"sha\"]] }};");
        let link = "<link rel=\"part\" href=\"f\" integrity=\"sha\" data-for=\"a home\">\n";
        assert_eq!(links(&script).unwrap(), link);
        assert_eq!(links("in one piece").unwrap(), "");
    }

    #[test]
    fn a_module_is_replaced_by_code() {
        let script = "import * as import1 from \"m\"\nimport * as import2 from \"m\"\nreturn {\n  \"m\": import1,\n  \"m\": import2,\n  \"n\": x,\n};\n";
        let replaced = with_module(script, "m", "const parts = 1;").unwrap();
        assert_eq!(replaced, "const parts = 1;\nreturn {\n\"m\": parts,\n  \"n\": x,\n};\n");
        assert!(with_module(script, "other", "").is_err());
    }
}
