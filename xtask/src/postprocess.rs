//! Post-processes a built site. Trunk runs this through `cargo xtask postprocess` (see `Trunk.toml`).
//!
//! - Bundles each lab's lessons into one file, which the app fetches on demand.
//! - Merges the style sheets, minifies scripts and lists the labs and their first frames in the static shell.
//! - Appends a content hash (`?v=`) to asset URLs, so that browsers can cache them indefinitely without
//!   mixing versions. File names stay fixed because the worker loads the app's script and shares its compiled
//!   WebAssembly. Only `index.html` needs revalidation, which static hosts do by default.
//! - Generates the chapters and the course, glossary and tutorials pages, and adds the search index.
//! - Writes the page that embeds load, the video encoder, and the playground's interpreter, editor and builder.
//! - Adds each page's title and description, the Content Security Policy and the service worker's manifest.

mod book;
mod course;
pub(crate) mod csp;
pub(crate) mod css;
mod embed;
pub(crate) mod first_frames;
mod glossary;
pub(crate) mod html;
pub(crate) mod metadata;
pub(crate) mod offline;
pub(crate) mod playground;
pub(crate) mod shell;
mod static_page;
pub(crate) mod text;
mod textbooks;
mod tutorials;
pub(crate) mod video;

use std::collections::BTreeMap;
use std::env;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result};
use faultscope_npm::minify;
use flate2::Crc;
use fs_err as fs;

use self::metadata::{Metadata, Page};
use self::text::Labels;
use crate::content::{GeneratedContent, SEARCH_INDEX_FILE};
use crate::lab_selection::LabSelection;
use crate::labs::CliProfile;
use crate::workspace::APP_NAME;
use crate::{chunks, featured, workspace};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum BuildMode {
    /// Optimised for size and cached for offline use.
    Release,
    /// Optimised for fast local rebuilds.
    Development,
}

/// Post-processes the site in Trunk's staging directory.
pub(crate) fn run() -> Result<()> {
    let site = env::var_os("TRUNK_STAGING_DIR")
        .map(PathBuf::from)
        .context("postprocess: TRUNK_STAGING_DIR is not set; outside Trunk, use `cargo xtask dist`")?;
    let is_release = env::var("TRUNK_PROFILE").is_ok_and(|profile| profile == "release");
    let mode = if is_release { BuildMode::Release } else { BuildMode::Development };
    chunks::install_stub_loader(&site)?;
    let page = fs::read_to_string(site.join("index.html"))?;
    let selection = LabSelection::default();
    let generated = GeneratedContent::generate(CliProfile::Tools, &selection, false)?;
    finish_site(&site, &page, mode, &selection, Some(&generated), &Metadata::default())?;
    generated.write_pictures(&site)
}

/// Runs every post-processing step and writes `index.html`.
///
/// Development builds are not cached for offline use, since that would hide changes.
pub(crate) fn finish_site(
    site: &Path,
    page: &str,
    mode: BuildMode,
    selection: &LabSelection,
    generated: Option<&GeneratedContent>,
    metadata: &Metadata,
) -> Result<()> {
    write_lessons(&workspace::root(), site)?;
    let mut featured = featured::load()?;
    featured.retain(|run| selection.contains(&run.lab));
    let mut page = shell::with_featured_runs(&minify_inline_scripts(&css::bundle(site, page)?)?, &featured)?;
    let links = chunks::preload_links(&fs::read_to_string(site.join(format!("{APP_NAME}.js")))?)?;
    page = page.replacen("</head>", &format!("{links}</head>"), 1);
    if let Some(content @ GeneratedContent { labs, coding_labs, search_index, interpreter, .. }) = generated {
        playground::write(site, interpreter)?;
        fs::write(site.join(playground::BUILDER_FILE), &content.raft_builder)?;
        video::write(site)?;
        page = first_frames::with_index(&shell::with_labs(&page, labs)?, content, &featured)?;
        embed::add_lab_titles(site, labs.iter().chain(coding_labs))?;
        fs::write(site.join(SEARCH_INDEX_FILE), search_index)?;
    }
    // This must follow `add_lab_titles`, which looks for a line of the source.
    for name in ["worker.js", "fault-scope.js"] {
        let path = site.join(name);
        let minified = minify::script(&fs::read_to_string(&path)?)?;
        fs::write(&path, minified)?;
    }
    if mode == BuildMode::Release {
        page = page.replacen(
            "<title>",
            &format!("<meta name=\"faultscope-offline\" content=\"./{}\">\n<title>", offline::FILE_NAME),
            1,
        );
    }
    page = version_asset_urls(site, page)?;
    // These pages refer to every lab.
    if let Some(content @ GeneratedContent { labs, .. }) = generated.filter(|_| selection.is_all()) {
        book::write(site, content, mode, metadata)?;
        course::write(site, labs, metadata)?;
        glossary::write(site, labs, metadata)?;
        tutorials::write(site, labs, metadata)?;
        page = shell::with_course_links(&page, course::FILE_NAME)?;
    }
    let deployment = match mode {
        BuildMode::Release => csp::Deployment::StaticHost,
        BuildMode::Development => csp::Deployment::Development,
    };
    let embed_page = version_asset_urls(site, embed::write_scripts(site, &page)?)?;
    let labels = Labels::load()?;
    let embed_page =
        metadata.with_head_tags(&embed_page, &Page::bilingual(embed::FILE_NAME, "embed", &labels)?)?;
    let page = metadata.with_head_tags(&page, &Page::bilingual("index.html", "home", &labels)?)?;
    fs::write(site.join(embed::FILE_NAME), csp::with_policy(&embed_page, deployment))?;
    fs::write(site.join("index.html"), csp::with_policy(&page, deployment))?;
    if mode == BuildMode::Development {
        return Ok(());
    }
    let pages = page + &embed_page;
    offline::write_manifest(site, |name, content| asset_url(&pages, name, content))
}

/// Minifies the inline scripts, except the start-up module.
fn minify_inline_scripts(page: &str) -> Result<String> {
    let mut out = String::with_capacity(page.len());
    let mut from = 0;
    for (tag, content) in html::inline_scripts(page) {
        if html::attribute(&page[tag], "type").is_none() {
            out.push_str(&page[from..content.start]);
            out.push_str(&minify::script(&page[content.clone()])?);
            from = content.end;
        }
    }
    out.push_str(&page[from..]);
    Ok(out)
}

/// Returns the URL by which the page requests a file.
fn asset_url(page: &str, name: &str, content: &[u8]) -> String {
    let versioned = versioned_url(name, content);
    match name {
        "index.html" => "./".to_owned(),
        _ if page.contains(&versioned) => versioned,
        _ => format!("./{name}"),
    }
}

/// Writes one JSON file per lab that maps lesson names to their sources. This compresses a third better than
/// separate files, and later lessons need no further request. Each lab's narrator is a file of its own, since *Play*
/// needs no lesson.
fn write_lessons(root: &Path, site: &Path) -> Result<()> {
    let labs = root.join("crates").join("labs").join("src");
    let mut bundles: BTreeMap<String, BTreeMap<String, String>> = BTreeMap::new();
    let folder = site.join("lessons");
    fs::create_dir_all(&folder)?;
    for file in workspace::list_files(&labs)? {
        if let Some((lab, name)) = parse_lesson_path(&file) {
            let text = fs::read_to_string(labs.join(&file))?;
            bundles.entry(lab).or_default().insert(name, text);
        } else if let Some(lab) = file.file_name().and_then(|name| name.to_str()?.strip_suffix(".narrator")) {
            // Hosts compress only the types that they know.
            fs::write(folder.join(format!("{lab}-narrator.txt")), fs::read(labs.join(&file))?)?;
        }
    }
    for (lab, lessons) in bundles {
        let target = folder.join(format!("{lab}.json"));
        let bundle = serde_json::to_string(&lessons)?;
        fs::write(&target, bundle)?;
    }
    Ok(())
}

/// Returns the lab and lesson names if the path is that of a lesson file.
fn parse_lesson_path(file: &Path) -> Option<(String, String)> {
    let components: Vec<&str> = file.iter().map(|component| component.to_str()).collect::<Option<_>>()?;
    match components[..] {
        [lab, "lessons", name] => Some((lab.to_owned(), name.strip_suffix(".lesson")?.to_owned())),
        _ => None,
    }
}

/// Adds a content hash to every asset URL except those of pages and the service worker, which must never change.
fn version_asset_urls(site: &Path, mut page: String) -> Result<String> {
    for file in workspace::list_files(site)? {
        let name = file.to_string_lossy().replace('\\', "/");
        let path = site.join(&file);
        if name != offline::FILE_NAME && !name.ends_with(".html") && page.contains(&name) {
            let content = fs::read(&path)?;
            page = version_asset_url(&page, &name, &content);
        }
    }
    Ok(page)
}

/// Rewrites every quoted "./FILE" as "./FILE?v=HASH".
fn version_asset_url(page: &str, name: &str, content: &[u8]) -> String {
    let versioned = versioned_url(name, content);
    ['\'', '"'].iter().fold(page.to_owned(), |text, quote| {
        text.replace(&format!("{quote}./{name}{quote}"), &format!("{quote}{versioned}{quote}"))
    })
}

/// Returns a file's URL with its version.
fn versioned_url(name: &str, content: &[u8]) -> String {
    format!("./{name}?v={}", version(content))
}

/// Returns the CRC-32 of `content` in hexadecimal.
fn version(content: &[u8]) -> String {
    let mut checksum = Crc::new();
    checksum.update(content);
    format!("{:08x}", checksum.sum())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn recognizes_only_lesson_paths() {
        let lesson = |path: &str| parse_lesson_path(Path::new(path));
        let name = ("raft".to_owned(), "prevote".to_owned());
        assert_eq!(lesson("raft/lessons/prevote.lesson"), Some(name));
        assert_eq!(lesson("raft/lessons/notes.md"), None);
        assert_eq!(lesson("raft/prevote.lesson"), None);
        assert_eq!(lesson("raft/mod.rs"), None);
    }

    #[test]
    fn bundles_lessons_per_lab() {
        let root = env::temp_dir().join(format!("faultscope-lessons-{}", std::process::id()));
        let folder = root.join("crates").join("labs").join("src").join("a").join("lessons");
        fs::create_dir_all(&folder).unwrap();
        fs::write(folder.join("one.lesson"), "say \"one\"\n").unwrap();
        fs::write(folder.join("two.lesson"), "二").unwrap();
        fs::write(folder.with_file_name("a.narrator"), "lab a").unwrap();
        write_lessons(&root, &root).unwrap();
        assert_eq!(fs::read_to_string(root.join("lessons").join("a-narrator.txt")).unwrap(), "lab a");
        let bundle = fs::read_to_string(root.join("lessons").join("a.json")).unwrap();
        let bundle: serde_json::Value = bundle.parse().unwrap();
        assert_eq!(bundle["one"].as_str(), Some("say \"one\"\n"));
        assert_eq!(bundle["two"].as_str(), Some("二"));
        fs::remove_dir_all(&root).unwrap();
    }

    #[test]
    fn version_depends_on_content() {
        let page = r#"<link href="./a.css"><script>import './a.js'; './other/a.js'</script>"#;
        let first = version_asset_url(page, "a.js", b"one");
        assert_eq!(first, page.replace("'./a.js'", "'./a.js?v=7a6c86f1'"));
        assert_ne!(first, version_asset_url(page, "a.js", b"two"));
        assert!(version_asset_url(page, "a.css", b"").contains(r#"href="./a.css?v=00000000""#));
        assert_eq!(version_asset_url(page, "b.js", b"one"), page);
    }
}
