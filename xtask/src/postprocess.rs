//! Post-processes a built site. Trunk runs this through `cargo xtask postprocess` (see `Trunk.toml`).
//!
//! - Bundles each lab's lessons into one file, which the app fetches on demand.
//! - Merges the style sheets, minifies scripts and puts the generated lists into the static shell.
//! - Appends a content hash (`?v=`) to asset URLs, so that browsers can cache them indefinitely without
//!   mixing versions. File names stay fixed because the worker loads the app's script and shares its compiled
//!   WebAssembly. Only `index.html` needs revalidation, which static hosts do by default.
//! - Adds the pages and data files that `crates/site` generates.
//! - Writes the page that embeds load, the video encoder, and the playground's editor.
//! - Adds each page's title and description, the Content Security Policy and the service worker's manifest.

pub(crate) mod csp;
pub(crate) mod css;
pub(crate) mod embed;
pub(crate) mod metadata;
pub(crate) mod offline;
pub(crate) mod playground;
pub(crate) mod video;

use std::collections::BTreeMap;
use std::env;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result};
use askama::Template;
use faultscope_npm::minify;
use faultscope_site_shared::Fragments;
use faultscope_site_shared::featured::{self, FeaturedRun};
use faultscope_site_shared::paths::{self, BOOK_FOLDER, EMBED_PAGE, HOME_PAGE, TEACHERS_PAGE};
use flate2::Crc;
use fs_err as fs;

use self::csp::Deployment;
use crate::content::{self, GeneratedContent};
use crate::html::{self, InlineCode, Position, Tag};
use crate::labs::LabSelection;
use crate::workspace::APP_NAME;
use crate::{chunks, workspace};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum BuildMode {
    /// Optimised for size and cached for offline use.
    Release,
    /// Optimised for fast local rebuilds.
    Development,
}

/// The home page of `serve` until the generated content is ready.
#[derive(Template)]
#[template(path = "shell/home-pending.html")]
struct PendingHome {
    featured: Vec<FeaturedRun>,
}

/// Post-processes the site in Trunk's staging directory.
pub(crate) fn run() -> Result<()> {
    let site = env::var_os("TRUNK_STAGING_DIR")
        .map(PathBuf::from)
        .context("postprocess: TRUNK_STAGING_DIR is not set; outside Trunk, use `cargo xtask dist`")?;
    let is_release = env::var("TRUNK_PROFILE").is_ok_and(|profile| profile == "release");
    let mode = if is_release { BuildMode::Release } else { BuildMode::Development };
    chunks::install_stub_loader(&site)?;
    let page = fs::read_to_string(site.join(HOME_PAGE))?;
    let options = content::Options::default();
    let generated = GeneratedContent::generate(&options)?;
    finish_site(&site, &page, mode, &options.labs, Some(&generated))?;
    generated.write_pictures(&site)
}

/// Runs every post-processing step and writes `index.html`.
///
/// Development builds are not cached for offline use, since that would hide changes.
pub(crate) fn finish_site(
    site: &Path,
    page: &str,
    mode: BuildMode,
    labs: &LabSelection,
    generated: Option<&GeneratedContent>,
) -> Result<()> {
    for lab in crate::labs::all_ids()? {
        write_lessons(&lab, &workspace::root().join(paths::lab_folder(&lab)), site)?;
    }
    let mut page = minify_inline_code(&css::bundle(site, page)?)?;
    let links = chunks::preload_links(&fs::read_to_string(site.join(format!("{APP_NAME}.js")))?)?;
    page = html::insert(&page, Position::End, "head", &links)?;
    if mode == BuildMode::Release {
        let tag = Tag::Meta { name: "faultscope-offline", content: &format!("./{}", offline::FILE_NAME) };
        page = html::insert(&page, Position::Before, "title", &tag.render()?)?;
    }
    embed::write_host_script(site)?;
    if let Some(content) = generated {
        content.write_data(site)?;
        if labs.contains(paths::PLAYGROUND) {
            playground::write(site)?;
        }
        video::write(site)?;
        embed::add_lab_titles(site, &content.fragments.lab_titles)?;
        page = fill_shell(&page, &content.fragments).context(HOME_PAGE)?;
    } else {
        let mut home = PendingHome { featured: featured::load(&workspace::root())? };
        home.featured.retain(|run| labs.contains(&run.lab));
        page = html::fill_placeholder(&page, "home", &home.render()?)?;
    }
    // This must follow `add_lab_titles`, which looks for a line of the source.
    for name in ["worker.js", "fault-scope.js"] {
        let path = site.join(name);
        let minified = minify::script(&fs::read_to_string(&path)?)?;
        fs::write(&path, minified)?;
    }
    page = version_asset_urls(site, page)?;
    let mut embed_page = version_asset_urls(site, embed::write_assets(site, &page)?)?;
    if let Some(GeneratedContent { fragments, pages, .. }) = generated {
        page = metadata::with_head_tags(&page, &fragments.home_tags)?;
        embed_page = metadata::with_head_tags(&embed_page, &fragments.embed_tags)?;
        for (path, source) in pages {
            let finished = finish_generated_page(site, path, source, mode).with_context(|| path.clone())?;
            workspace::write_file(&site.join(path), finished.as_bytes())?;
        }
    }
    let deployment = match mode {
        BuildMode::Release => Deployment::StaticHost,
        BuildMode::Development => Deployment::Development,
    };
    fs::write(site.join(EMBED_PAGE), csp::with_policy(&embed_page, deployment)?)?;
    fs::write(site.join(HOME_PAGE), csp::with_policy(&page, deployment)?)?;
    if mode == BuildMode::Development {
        return Ok(());
    }
    let pages = page + &embed_page;
    offline::write_manifest(site, |name, content| asset_url(&pages, name, content))
}

/// Replaces the placeholders of `index.html`, and adds the `help` link from which the app learns of the other pages.
fn fill_shell(page: &str, fragments: &Fragments) -> Result<String> {
    let help = Tag::Link { relation: "help", file: TEACHERS_PAGE }.render()?;
    let mut page = html::insert(page, Position::Before, "title", &help)?;
    for (name, markup) in
        [("header", &fragments.header), ("frames", &fragments.frame_index), ("home", &fragments.home)]
    {
        page = html::fill_placeholder(&page, name, markup)?;
    }
    Ok(page)
}

/// Post-processes the generated page that belongs at `path` in the site.
fn finish_generated_page(site: &Path, path: &str, source: &str, mode: BuildMode) -> Result<String> {
    let mut page = minify_inline_code(source)?;
    if !Path::new(path).starts_with(BOOK_FOLDER) {
        return csp::with_policy(&version_asset_urls(site, page)?, Deployment::StaticHost);
    }
    if mode == BuildMode::Release {
        let worker = paths::root_from(path) + offline::FILE_NAME;
        page = html::edit(&page, "html", |root| Ok(root.set_attribute("data-service-worker", &worker)?))?;
    }
    csp::with_policy(&page, Deployment::Chapter)
}

/// Returns whether `code` is the reload script of `trunk serve`. Its server fills in the address only in HTML, and only
/// where the placeholder is in single quotes or backquotes, which a minifier replaces.
fn is_trunk_script(code: &str) -> bool {
    code.contains("{{__TRUNK_ADDRESS__}}")
}

/// Minifies the inline scripts and style sheets, except the start-up module.
fn minify_inline_code(page: &str) -> Result<String> {
    html::edit_inline_code(page, |kind, code| match kind {
        InlineCode::Script if is_trunk_script(&code) => Ok(code),
        InlineCode::Script => minify::script(&code),
        InlineCode::Style => minify::style_sheet(&code),
        InlineCode::Module => Ok(code),
    })
}

/// Returns the URL by which the page requests a file.
fn asset_url(page: &str, name: &str, content: &[u8]) -> String {
    let versioned = versioned_url(name, content);
    match name {
        HOME_PAGE => "./".to_owned(),
        _ if page.contains(&versioned) => versioned,
        _ => format!("./{name}"),
    }
}

/// Writes a JSON file that maps the names of a lab's lessons to their sources. This compresses a third better than
/// separate files, and later lessons need no further request. The lab's narrator is a file of its own, since *Play*
/// needs no lesson, and so are its rules' counterexamples.
fn write_lessons(lab: &str, package: &Path, site: &Path) -> Result<()> {
    let mut lessons = BTreeMap::new();
    let folder = site.join("lessons");
    fs::create_dir_all(&folder)?;
    for file in workspace::list_files(package)? {
        if let Some(name) = lesson_name(&file) {
            lessons.insert(name.to_owned(), fs::read_to_string(package.join(&file))?);
        } else if file == Path::new("lessons").join(format!("{lab}.narrator")) {
            // Hosts compress only the types that they know.
            fs::write(folder.join(format!("{lab}-narrator.txt")), fs::read(package.join(&file))?)?;
        } else if file == Path::new("src/ablations.txt") {
            fs::write(folder.join(format!("{lab}-rules.txt")), fs::read(package.join(&file))?)?;
        }
    }
    if !lessons.is_empty() {
        fs::write(folder.join(format!("{lab}.json")), serde_json::to_string(&lessons)?)?;
    }
    Ok(())
}

/// Returns the name of the lesson or puzzle in a file, given its path within the lab's package.
fn lesson_name(file: &Path) -> Option<&str> {
    let components: Vec<&str> = file.iter().map(|component| component.to_str()).collect::<Option<_>>()?;
    match components[..] {
        ["lessons" | "puzzles", name] => name.strip_suffix(".lesson"),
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
        let lesson = |path| lesson_name(Path::new(path));
        assert_eq!(lesson("puzzles/prevote.lesson"), Some("prevote"));
        assert_eq!(lesson("lessons/prevote.lesson"), Some("prevote"));
        assert_eq!(lesson("lessons/notes.md"), None);
        assert_eq!(lesson("prevote.lesson"), None);
        assert_eq!(lesson("mod.rs"), None);
    }

    #[test]
    fn bundles_lessons_per_lab() {
        let temporary = tempfile::tempdir().unwrap();
        let root = temporary.path();
        let folder = root.join("labs").join("a").join("lessons");
        fs::create_dir_all(&folder).unwrap();
        fs::write(folder.join("one.lesson"), "say \"one\"\n").unwrap();
        fs::write(folder.join("two.lesson"), "二").unwrap();
        fs::write(folder.join("a.narrator"), "lab a").unwrap();
        write_lessons("a", &root.join("labs/a"), root).unwrap();
        assert_eq!(fs::read_to_string(root.join("lessons").join("a-narrator.txt")).unwrap(), "lab a");
        let bundle = fs::read_to_string(root.join("lessons").join("a.json")).unwrap();
        let bundle: serde_json::Value = bundle.parse().unwrap();
        assert_eq!(bundle["one"].as_str(), Some("say \"one\"\n"));
        assert_eq!(bundle["two"].as_str(), Some("二"));
    }

    #[test]
    fn trunk_script_keeps_its_quotes() {
        let page = "<script>console.log('{{__TRUNK_ADDRESS__}}');</script>";
        assert_eq!(minify_inline_code(page).unwrap(), page);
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
