//! `cargo xtask sizes`: reports raw and compressed file sizes, and checks the transfer budgets for the home
//! page, a lab, a puzzle, the playground, a figure, a chapter and an embed before it is clicked.
//!
//! The single-file build duplicates the site, so it is not measured. Nor are the social cards, which the app never loads.
//! The shell's first frames count only towards the live diagram.

use std::collections::{BTreeMap, BTreeSet};
use std::io::Write;
use std::path::Path;

use anyhow::{Context, Result, bail, ensure};
use faultscope_site_shared::paths::{
    BOOK_FOLDER, CARDS_FOLDER, EMBED_FRAMES_FOLDER, EMBED_PAGE, FRAMES_FOLDER, HOME_PAGE, PLAYGROUND,
    SINGLE_FILE_PAGE, STILL_WIDTHS, chapter_lab, still,
};
use flate2::Compression;
use flate2::write::GzEncoder;
use fs_err as fs;

use crate::workspace::APP_NAME;
use crate::{brotli, chunks, html, workspace};

/// For each entry point: its name, its page, the chunks it needs besides the main module, and its budget in
/// Brotli-compressed bytes. "LAB" stands for the chunk of any lab but the playground.
const TRANSFER_BUDGETS: [(&str, &str, &[&str], usize); 10] = [
    ("home", HOME_PAGE, &["home"], 200_000),
    ("lab, first render", HOME_PAGE, &["runs", "LAB"], 775_000),
    ("lab with panels", HOME_PAGE, &["runs", "panels", "LAB"], 972_000),
    ("puzzle", HOME_PAGE, &["runs", "puzzle", "LAB"], 935_000),
    ("step by step", HOME_PAGE, &["runs", "panels", "puzzle", "LAB"], 1_080_000),
    ("playground, first render", HOME_PAGE, &["runs", PLAYGROUND], 882_000),
    ("playground with panels", HOME_PAGE, &["runs", "panels", PLAYGROUND], 1_039_000),
    ("playground with a binary", HOME_PAGE, &["runs", "editor", chunks::BINARY_CHUNK, PLAYGROUND], 1_165_000),
    ("figure", EMBED_PAGE, &["figure", "embed", "LAB"], 742_000),
    ("playground figure", EMBED_PAGE, &["figure", "embed", PLAYGROUND], 819_000),
];

/// Budget for what a link to any lab but the playground receives before its diagram is live, after gzip compression.
const LIVE_DIAGRAM_BUDGET_BYTES: usize = 899_000;

/// Budget for the `<fault-scope>` script plus one poster or first frame, after Brotli compression.
const EMBED_BUDGET_BYTES: usize = 25_000;

/// Budget for what the first tap on a node of a figure downloads, after gzip compression.
const MENU_BUDGET_BYTES: usize = 21_000;

/// Budget for what a figure downloads to show only one node's knowledge, after gzip compression.
const OBSERVER_BUDGET_BYTES: usize = 18_000;

/// Budget for a chapter with its first still and the embeds' script, after gzip compression.
const CHAPTER_BUDGET_BYTES: usize = 50_000;

/// The number of embeds' first frames that are compressed to find the largest. There are hundreds.
const MEASURED_FRAME_COUNT: usize = 16;

/// The role of a file in `dist/`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum FileKind {
    Site,
    /// The script that embedding pages load.
    EmbedScript,
    /// A preview image for embedding pages.
    Poster,
    SingleFile,
}

impl FileKind {
    fn from_name(name: &str) -> Self {
        match name {
            "fault-scope.js" => Self::EmbedScript,
            SINGLE_FILE_PAGE => Self::SingleFile,
            poster if poster.starts_with("posters/") => Self::Poster,
            _ => Self::Site,
        }
    }
}

/// The sizes of a file or a set of files, in bytes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Sizes {
    raw: usize,
    gzip: usize,
    brotli: usize,
}

/// Prints the report, and fails if a budget is exceeded.
pub(crate) fn run() -> Result<()> {
    let dist = workspace::dist();
    if !dist.join("index.html").is_file() {
        bail!("dist/index.html is missing: run `cargo xtask dist` first");
    }
    let mut rows = Vec::new();
    for file in workspace::list_files(&dist)? {
        let name = file.to_string_lossy().replace('\\', "/");
        let is_listed = ![FRAMES_FOLDER, CARDS_FOLDER, BOOK_FOLDER].iter().any(|it| file.starts_with(it));
        if FileKind::from_name(&name) != FileKind::SingleFile && is_listed {
            rows.push((name, measure(&dist.join(file))?));
        }
    }
    let rows_of_kind =
        |kind: FileKind| rows.iter().filter(move |(name, _)| FileKind::from_name(name) == kind);
    let total = rows_of_kind(FileKind::Site).fold(Sizes::default(), |sum, (_, sizes)| sum.plus(*sizes));
    let script: usize = rows_of_kind(FileKind::EmbedScript).map(|(_, sizes)| sizes.brotli).sum();
    let poster = rows_of_kind(FileKind::Poster).map(|(_, sizes)| sizes.brotli).max().unwrap_or_default();
    let picture = poster.max(largest_frame_bytes(&dist.join(EMBED_FRAMES_FOLDER))?);
    let shown: Vec<_> =
        rows.iter().filter(|(name, _)| FileKind::from_name(name) != FileKind::Poster).cloned().collect();
    print!("{}", format_table(&shown, total));
    let file_sizes = rows.iter().map(|(name, sizes)| (name.as_str(), sizes.brotli)).collect();
    let manifest = chunks::parse_manifest(&fs::read_to_string(dist.join(format!("{APP_NAME}.js")))?)?;
    let mut is_within_budget = script + picture <= EMBED_BUDGET_BYTES;
    for (name, page, needed, budget) in TRANSFER_BUDGETS {
        let initial = initial_files(page, &fs::read_to_string(dist.join(page))?)?;
        for chunk in needed {
            ensure!(*chunk == "LAB" || manifest.contains_key(*chunk), "the site has no chunk `{chunk}`");
        }
        let brotli = transfer_bytes(&initial, &manifest, needed, &file_sizes);
        println!("{name}: {brotli}, {}", format_budget(brotli, budget));
        is_within_budget &= brotli <= budget;
    }
    let gzip_sizes = rows.iter().map(|(name, sizes)| (name.as_str(), sizes.gzip)).collect();
    let gzip = |needed: &[&str]| transfer_bytes(&BTreeSet::new(), &manifest, needed, &gzip_sizes);
    for (chunk, budget) in [("menu", MENU_BUDGET_BYTES), ("observer", OBSERVER_BUDGET_BYTES)] {
        ensure!(manifest.contains_key(chunk), "the site has no chunk `{chunk}`");
        let added = gzip(&["figure", chunk]) - gzip(&["figure"]);
        println!("a figure's {chunk}: {added} of {budget} bytes of gzip");
        is_within_budget &= added <= budget;
    }
    let (live, lab) = largest_live_diagram(&dist, &manifest)?;
    println!("the largest live diagram, {lab}: {live} of {LIVE_DIAGRAM_BUDGET_BYTES} bytes of gzip");
    is_within_budget &= live <= LIVE_DIAGRAM_BUDGET_BYTES;
    println!("{}", format_embed_budget(script, picture));
    let (chapter, name) = largest_chapter(&dist)?;
    println!("the largest chapter, {name}: {chapter} of {CHAPTER_BUDGET_BYTES} bytes of gzip");
    is_within_budget &= chapter <= CHAPTER_BUDGET_BYTES;
    ensure!(is_within_budget, "a transfer budget is exceeded");
    Ok(())
}

/// Returns the page `name`, and the scripts, style sheets and main module that it loads directly.
fn initial_files(name: &str, page: &str) -> Result<BTreeSet<String>> {
    let links = "link[rel=stylesheet], link[rel=figure-styles], link[rel=modulepreload], link[rel=preload]";
    let urls = [html::attribute_values(page, links, "href")?, html::attribute_values(page, "script", "src")?]
        .concat();
    let file = |url: &String| url.split('?').next().unwrap_or(url).trim_start_matches("./").to_owned();
    Ok(urls.iter().map(file).chain([name.to_owned(), format!("{APP_NAME}_bg.wasm")]).collect())
}

/// Returns the bytes needed to load the given chunks, substituting the largest lab for "LAB".
fn transfer_bytes(
    initial: &BTreeSet<String>,
    manifest: &BTreeMap<String, Vec<[String; 2]>>,
    needed: &[&str],
    file_sizes: &BTreeMap<&str, usize>,
) -> usize {
    let total_for_lab = |lab: &str| {
        let chunks = needed.iter().map(|chunk| if *chunk == "LAB" { lab } else { chunk });
        let files = chunks.filter_map(|chunk| manifest.get(chunk)).flatten().map(|[url, _]| url);
        let files: BTreeSet<&String> = initial.iter().chain(files).collect();
        files.into_iter().filter_map(|file| file_sizes.get(file.as_str())).sum()
    };
    manifest
        .keys()
        .filter(|chunk| chunks::is_lab_chunk(chunk) && *chunk != PLAYGROUND)
        .map(|lab| total_for_lab(lab))
        .max()
        .unwrap_or_else(|| total_for_lab(""))
}

/// Returns the most gzip-compressed bytes that precede a lab's live diagram, and that lab. They include the largest of its
/// first frames and single lessons.
fn largest_live_diagram(
    dist: &Path,
    manifest: &BTreeMap<String, Vec<[String; 2]>>,
) -> Result<(usize, String)> {
    let files_of = |chunk: &str| manifest.get(chunk).into_iter().flatten().map(|[url, _]| url.clone());
    let size = |file: &Path| gzip_bytes(&fs::read(dist.join(file))?);
    let mut shared = initial_files(HOME_PAGE, &fs::read_to_string(dist.join(HOME_PAGE))?)?;
    shared.extend(files_of("runs"));
    let shared_bytes = shared.iter().map(|file| size(Path::new(file))).sum::<Result<usize>>()?;
    let mut sizes = Vec::new();
    for lab in manifest.keys().filter(|chunk| chunks::is_lab_chunk(chunk) && *chunk != PLAYGROUND) {
        let own = files_of(lab).filter(|file| !shared.contains(file));
        let mut bytes = shared_bytes + own.map(|file| size(Path::new(&file))).sum::<Result<usize>>()?;
        let folder = dist.join(FRAMES_FOLDER).join(lab);
        let frames = workspace::list_files(&folder)?;
        for extension in ["svg", "json"] {
            let mut files = frames.iter().filter(|file| file.extension().is_some_and(|it| it == extension));
            bytes += files.try_fold(0, |largest, file| size(&folder.join(file)).map(|it| it.max(largest)))?;
        }
        sizes.push((bytes, lab.clone()));
    }
    sizes.into_iter().max().context("the site has no lab")
}

/// Returns the greatest Brotli-compressed size among the longest files in `folder`.
fn largest_frame_bytes(folder: &Path) -> Result<usize> {
    let mut files = Vec::new();
    for file in workspace::list_files(folder)? {
        let path = folder.join(file);
        files.push((fs::metadata(&path)?.len(), path));
    }
    files.sort();
    let mut longest = files.iter().rev().take(MEASURED_FRAME_COUNT);
    longest.try_fold(0, |largest, (_, path)| Ok(brotli::compress(path)?.len().max(largest)))
}

fn format_embed_budget(script: usize, picture: usize) -> String {
    let total = script + picture;
    let verdict = if total <= EMBED_BUDGET_BYTES { "within" } else { "OVER" };
    format!(
        "an embed before a click: script {script} + largest picture {picture} = {total}, {verdict} its budget of {EMBED_BUDGET_BYTES}"
    )
}

/// Returns the gzip-compressed size and the name of the largest chapter, with its first still in each width and the
/// script that its text waits for.
fn largest_chapter(dist: &Path) -> Result<(usize, String)> {
    let (folder, mut sizes) = (dist.join(BOOK_FOLDER), Vec::new());
    let script_bytes = gzip_bytes(&fs::read(dist.join("fault-scope.js"))?)?;
    for file in workspace::list_files(&folder)? {
        let Some(lab) = file.file_name().and_then(|name| chapter_lab(name.to_str()?)) else {
            continue;
        };
        let page = folder.join(&file);
        let mut bytes = script_bytes + gzip_bytes(&fs::read(&page)?)?;
        for width in STILL_WIDTHS {
            bytes += gzip_bytes(&fs::read(page.with_file_name(still(lab, 1, width)))?)?;
        }
        sizes.push((bytes, file.display().to_string()));
    }
    sizes.into_iter().max().context("the site has no chapter")
}

fn gzip_bytes(content: &[u8]) -> Result<usize> {
    let mut gzip = GzEncoder::new(Vec::new(), Compression::best());
    gzip.write_all(content)?;
    Ok(gzip.finish()?.len())
}

fn measure(file: &Path) -> Result<Sizes> {
    let content = fs::read(file)?;
    let gzip = gzip_bytes(&content)?;
    let brotli = brotli::compress(file)?.len();
    Ok(Sizes { raw: content.len(), gzip, brotli })
}

impl Sizes {
    fn plus(self, other: Self) -> Self {
        Self { raw: self.raw + other.raw, gzip: self.gzip + other.gzip, brotli: self.brotli + other.brotli }
    }
}

fn format_table(rows: &[(String, Sizes)], total: Sizes) -> String {
    let width = rows.iter().map(|(name, _)| name.len()).chain([17]).max().unwrap_or_default();
    let line = |name: &str, raw: &str, gzip: &str, brotli: &str| {
        format!("{name:<width$} {raw:>12} {gzip:>12} {brotli:>12}\n")
    };
    let size_row = |name: &str, sizes: Sizes| {
        line(name, &sizes.raw.to_string(), &sizes.gzip.to_string(), &sizes.brotli.to_string())
    };
    let head = line("file (bytes)", "raw", "gzip 9", "brotli 11");
    let body: String = rows.iter().map(|(name, sizes)| size_row(name, *sizes)).collect();
    format!("{head}{body}{}", size_row("total of the site", total))
}

fn format_budget(brotli: usize, budget: usize) -> String {
    match budget.checked_sub(brotli) {
        Some(left) => format!("within its budget of {budget} bytes of brotli: {left} left"),
        None => format!("OVER its budget of {budget} bytes of brotli by {}", brotli - budget),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn compression_is_measured() {
        let file = tempfile::NamedTempFile::new().unwrap();
        fs::write(file.path(), "the same words ".repeat(1000)).unwrap();
        let sizes = measure(file.path()).unwrap();
        assert_eq!(sizes.raw, 15_000);
        assert!((20..200).contains(&sizes.gzip), "{sizes:?}");
        assert!((10..sizes.gzip).contains(&sizes.brotli), "{sizes:?}");
    }

    #[test]
    fn embed_has_separate_budget() {
        assert!(format_embed_budget(19_000, 6_000).contains("within"));
        assert!(format_embed_budget(19_000, 6_001).contains("OVER"));
        let kinds = ["index.html", "fault-scope.js", "posters/a.dark.svg", "faultscope.html"]
            .map(FileKind::from_name);
        assert_eq!(kinds, [FileKind::Site, FileKind::EmbedScript, FileKind::Poster, FileKind::SingleFile]);
    }

    #[test]
    fn budget_is_inclusive() {
        assert_eq!(format_budget(350, 350), "within its budget of 350 bytes of brotli: 0 left");
        assert_eq!(format_budget(351, 350), "OVER its budget of 350 bytes of brotli by 1");
    }

    #[test]
    fn shared_files_are_counted_once() {
        let page = r#"<link rel="stylesheet" href="./a.css?v=1"><link rel="icon" href="i"><script src="b.js"></script>"#;
        let initial = initial_files(HOME_PAGE, page).unwrap();
        assert_eq!(
            initial.iter().collect::<Vec<_>>(),
            ["a.css", "b.js", "faultscope-page_bg.wasm", "index.html"]
        );
        let files =
            |names: &[&str]| names.iter().map(|name| [(*name).to_owned(), String::new()]).collect::<Vec<_>>();
        let manifest =
            [("runs", files(&["s", "shared"])), ("one", files(&["1"])), ("two", files(&["2", "shared"]))];
        let manifest = manifest.map(|(chunk, files)| (chunk.to_owned(), files)).into();
        let file_sizes =
            [("index.html", 1), ("a.css", 2), ("s", 10), ("shared", 20), ("1", 100), ("2", 200)].into();
        assert_eq!(transfer_bytes(&initial, &manifest, &[], &file_sizes), 3);
        assert_eq!(transfer_bytes(&initial, &manifest, &["runs", "LAB"], &file_sizes), 233);
    }

    #[test]
    fn playground_is_counted_separately() {
        let sizes = [("a", 100), (PLAYGROUND, 130), ("b", 110)];
        let manifest =
            sizes.map(|(name, _)| (name.to_owned(), vec![[name.to_owned(), String::new()]])).into();
        assert_eq!(transfer_bytes(&BTreeSet::new(), &manifest, &["LAB"], &sizes.into()), 110);
        assert_eq!(transfer_bytes(&BTreeSet::new(), &manifest, &[PLAYGROUND], &sizes.into()), 130);
    }

    #[test]
    fn table_ends_with_total() {
        let sizes = Sizes { raw: 30, gzip: 20, brotli: 10 };
        let text = format_table(&[("a.js".into(), sizes)], sizes.plus(sizes));
        let columns = |line: &str| line.split_whitespace().map(str::to_owned).collect::<Vec<_>>();
        let lines: Vec<_> = text.lines().map(columns).collect();
        assert_eq!(lines[1], ["a.js", "30", "20", "10"]);
        assert_eq!(lines[2], ["total", "of", "the", "site", "60", "40", "20"]);
    }
}
