//! `cargo xtask package`: packs the site as two zip archives, an npm tarball and a Python wheel.
//!
//! The sources of the integrations are in `packages/`. Neither Node nor Python is needed, and equal inputs give
//! identical archives.

mod archive;
pub(crate) mod pages;
mod parts;
mod record;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, ensure};
use data_encoding::BASE64URL_NOPAD;
use faultscope_site_shared::paths::{CARDS_FOLDER, EMBED_FRAMES_FOLDER, FRAMES_FOLDER, SINGLE_FILE_PAGE};
use fs_err as fs;
use serde_json::{Map, Value};
use sha2::{Digest, Sha256};

use self::parts::{APP_SCRIPT, EMBED_PAGE, Parts};
use crate::programs::Profile;
use crate::{dist, html, licenses, workspace};

const VERSION: &str = env!("CARGO_PKG_VERSION");
const LICENSE_EXPRESSION: &str = env!("CARGO_PKG_LICENSE");
/// The Python module, and the distribution as file names spell it. `faultscope` is another project's name on PyPI.
const PYTHON_NAME: &str = "faultscope_embed";
/// The site's licence files, which each package also has in its conventional place.
const LICENSE_FILES: [&str; 3] = ["LICENSE-APACHE", "LICENSE-MIT", licenses::FILE_NAME];
/// The files of the site that the integrations refer to.
const ENTRY_POINTS: [&str; 4] = ["fault-scope.js", APP_SCRIPT, EMBED_PAGE, SINGLE_FILE_PAGE];

/// File contents keyed by `/`-separated relative path.
type Files = BTreeMap<String, Vec<u8>>;

/// The paths of the written packages.
pub(crate) struct Packages {
    pub(crate) site: PathBuf,
    pub(crate) player: PathBuf,
    pub(crate) npm: PathBuf,
    pub(crate) wheel: PathBuf,
}

/// Builds the site unless `no_build` is set, then writes the packages and prints their paths.
pub(crate) fn run(no_build: bool) -> Result<()> {
    if !no_build {
        dist::build(Profile::Tools, None)?;
    }
    let Packages { site, player, npm, wheel } = write_all()?;
    for path in [site, player, npm, wheel] {
        println!("wrote {}", path.display());
    }
    Ok(())
}

/// Packs `dist/` into `target/packages`, replacing any earlier packages.
pub(crate) fn write_all() -> Result<Packages> {
    let site = read_site(&workspace::dist()).context("dist/ is incomplete: run `cargo xtask dist`")?;
    let folder = workspace::root().join("target").join("packages");
    if folder.exists() {
        fs::remove_dir_all(&folder)?;
    }
    fs::create_dir_all(&folder)?;
    let packages = Packages {
        site: folder.join(format!("faultscope-site-{VERSION}.zip")),
        player: folder.join(format!("faultscope-player-{VERSION}.zip")),
        npm: folder.join(format!("faultscope-{VERSION}.tgz")),
        wheel: folder.join(format!("{PYTHON_NAME}-{}-py3-none-any.whl", python_version(VERSION))),
    };
    fs::write(&packages.site, archive::zip(&site_archive(&site))?)?;
    let mut site = without_cards(without_shell_frames(site)?);
    let paths = Vec::from_iter(site.keys().map(String::as_str));
    let parts = parts::divide(str::from_utf8(&site[APP_SCRIPT])?, &paths, &LICENSE_FILES)?;
    // The manifest describes the full site, which a copy may lack.
    let page = html::remove(str::from_utf8(&site[EMBED_PAGE])?, "link[rel=manifest]")?;
    site.insert(EMBED_PAGE.to_owned(), page.into_bytes());
    site.insert("parts.json".to_owned(), serde_json::to_vec(&parts)?);
    fs::write(&packages.player, archive::zip(&site_archive(&player(&site, &parts)?))?)?;
    fs::write(&packages.npm, npm_tarball(&site)?)?;
    fs::write(&packages.wheel, archive::zip(&wheel(&site)?)?)?;
    Ok(packages)
}

/// Returns the files of all parts, as the packages' `copy` commands write them by default.
fn player(site: &Files, parts: &Parts) -> Result<Files> {
    let mut files = Files::new();
    for path in parts.values().flatten() {
        files.insert(path.clone(), site.get(path).with_context(|| format!("{path} is missing"))?.clone());
    }
    let page = html::edit(str::from_utf8(&site[EMBED_PAGE])?, "html", |root| {
        Ok(root.set_attribute("data-site", "")?)
    })?;
    files.insert(EMBED_PAGE.to_owned(), page.into_bytes());
    Ok(files)
}

/// Reads a built site. Fails if it lacks a file that the packages depend on.
fn read_site(folder: &Path) -> Result<Files> {
    let site = read_files(folder, workspace::list_files(folder)?)?;
    for name in ENTRY_POINTS.into_iter().chain(LICENSE_FILES) {
        ensure!(site.contains_key(name), "{name} is missing");
    }
    Ok(site)
}

/// Removes the first frames that embeds do not show. They would add about 2,000 files to every documentation site.
fn without_shell_frames(mut site: Files) -> Result<Files> {
    site.retain(|path, _| {
        !Path::new(path).starts_with(FRAMES_FOLDER) || Path::new(path).starts_with(EMBED_FRAMES_FOLDER)
    });
    let page = site.get_mut("index.html").context("index.html is missing")?;
    // Without their index, the page requests no frames.
    *page = html::remove(str::from_utf8(page)?, "meta[name=faultscope-frames]")?.into_bytes();
    Ok(site)
}

/// Removes the social cards, which take 3 MB and only illustrate link previews.
fn without_cards(mut site: Files) -> Files {
    site.retain(|path, _| !Path::new(path).starts_with(CARDS_FOLDER));
    site
}

/// Reads the sources in `packages/NAME`, without the caches that Python and npm may have left there.
fn read_sources(name: &str) -> Result<Files> {
    let folder = workspace::root().join("packages").join(name);
    let mut paths = workspace::list_files(&folder)?;
    paths.retain(|path| !path.iter().any(|part| part == "__pycache__" || part == "node_modules"));
    read_files(&folder, paths)
}

fn read_files(folder: &Path, paths: Vec<PathBuf>) -> Result<Files> {
    let read = |path: PathBuf| {
        let name = path.to_str().with_context(|| format!("{} is not valid UTF-8", path.display()))?;
        Ok((name.replace(std::path::MAIN_SEPARATOR, "/"), fs::read(folder.join(&path))?))
    };
    paths.into_iter().map(read).collect()
}

/// Returns a copy of `files` inside `folder`.
fn nest(folder: &str, files: &Files) -> Files {
    files.iter().map(|(path, content)| (format!("{folder}/{path}"), content.clone())).collect()
}

fn license_files(site: &Files) -> Files {
    let licenses = site.iter().filter(|(path, _)| LICENSE_FILES.contains(&path.as_str()));
    licenses.map(|(path, content)| (path.clone(), content.clone())).collect()
}

/// Removes a text file from `files` and returns it.
fn take_text(files: &mut Files, path: &str) -> Result<String> {
    let content = files.remove(path).with_context(|| format!("{path} is missing from packages/"))?;
    String::from_utf8(content).with_context(|| format!("{path} is not valid UTF-8"))
}

/// Returns the site in a folder whose name has no version, so that a host's configuration survives updates. With its
/// record, a `copy` command can update that folder.
fn site_archive(site: &Files) -> Files {
    let mut files = site.clone();
    files.insert(record::FILE_NAME.to_owned(), record::of(site).into_bytes());
    nest("faultscope", &files)
}

fn npm_tarball(site: &Files) -> Result<Vec<u8>> {
    let mut files = read_sources("npm")?;
    let mut manifest: Map<String, Value> =
        serde_json::from_str(&take_text(&mut files, "package.json")?).context("invalid package.json")?;
    manifest.insert("version".to_owned(), VERSION.into());
    manifest.insert("license".to_owned(), LICENSE_EXPRESSION.into());
    files.insert("package.json".to_owned(), serde_json::to_vec_pretty(&manifest)?);
    files.extend(license_files(site));
    files.extend(nest("site", site));
    files.extend(record::of_unrecorded_copies()?);
    archive::tar_gz(&nest("package", &files))
}

/// Converts a pre-release version such as `1.0.0-rc.1` to PEP 440 syntax, since `-` separates the fields of a
/// wheel's file name.
fn python_version(version: &str) -> String {
    match version.split_once('-') {
        Some((release, pre_release)) => format!("{release}{}", pre_release.replace('.', "")),
        None => version.to_owned(),
    }
}

/// Returns the files of a wheel as specified by PEP 427, with the licence metadata of PEP 639.
fn wheel(site: &Files) -> Result<Files> {
    let version = python_version(VERSION);
    let mut files = read_sources("python")?;
    let mut metadata = take_text(&mut files, "METADATA")?;
    metadata += &format!("Version: {version}\nLicense-Expression: {LICENSE_EXPRESSION}\n");
    for name in LICENSE_FILES {
        metadata += &format!("License-File: {name}\n");
    }
    metadata += &format!("\n{}", take_text(&mut files, "README.md")?);

    let mut info = nest("licenses", &license_files(site));
    info.insert("METADATA".to_owned(), metadata.into_bytes());
    for name in ["WHEEL", "entry_points.txt"] {
        info.insert(name.to_owned(), take_text(&mut files, name)?.into_bytes());
    }
    let info_folder = format!("{PYTHON_NAME}-{version}.dist-info");
    files.extend(nest(&info_folder, &info));
    files.extend(nest(&format!("{PYTHON_NAME}/site"), site));
    files.extend(nest(PYTHON_NAME, &record::of_unrecorded_copies()?));

    let record_path = format!("{info_folder}/RECORD");
    let mut record = String::new();
    for (path, content) in &files {
        ensure!(!path.contains([',', '"', '\n']), "{path} would need quoting in RECORD: rename it");
        let digest = BASE64URL_NOPAD.encode(&Sha256::digest(content));
        record += &format!("{path},sha256={digest},{}\n", content.len());
    }
    record += &format!("{record_path},,\n");
    files.insert(record_path, record.into_bytes());
    Ok(files)
}

#[cfg(test)]
mod tests {
    use super::archive::tests::read_tar_gz;
    use super::*;

    /// Returns a site in which each file contains its own path.
    fn small_site() -> Files {
        let paths = ENTRY_POINTS
            .into_iter()
            .chain(LICENSE_FILES)
            .chain(["chunks/raft.wasm", "frames/embeds/raft/opening.wide.en.svg"]);
        paths.map(|path| (path.to_owned(), path.into())).collect()
    }

    fn assert_contains(files: &Files, expected: &Files) {
        for (path, content) in expected {
            assert_eq!(files.get(path), Some(content), "{path}");
        }
    }

    #[test]
    fn integrations_omit_the_frames_of_the_shell_and_their_index() {
        let mut site = small_site();
        let page = "<meta name=\"a\"><meta name=\"faultscope-frames\" content=\"1 raft\nraft basic\"><p>";
        site.insert("index.html".to_owned(), page.into());
        site.insert("frames/raft/default.wide.en.svg".to_owned(), Vec::new());
        let mut site = without_shell_frames(site).unwrap();
        assert_eq!(site.remove("index.html").unwrap(), b"<meta name=\"a\"><p>");
        assert_eq!(site, small_site());
    }

    #[test]
    fn integrations_keep_the_essays_but_omit_the_cards() {
        let mut expected = small_site();
        expected.insert("book/zh/raft.html".to_owned(), "essay".into());
        let mut site = expected.clone();
        site.insert("cards/raft.zh.png".to_owned(), Vec::new());
        assert_eq!(without_cards(site), expected);
    }

    #[test]
    fn site_archive_has_one_folder() {
        let files = site_archive(&small_site());
        assert_eq!(files.len(), small_site().len() + 1);
        assert!(files.contains_key("faultscope/faultscope-files.txt"));
        assert_eq!(files["faultscope/chunks/raft.wasm"], b"chunks/raft.wasm");
    }

    #[test]
    fn npm_tarball_has_what_its_manifest_names() {
        let files = read_tar_gz(&npm_tarball(&small_site()).unwrap());
        assert_contains(&files, &nest("package/site", &small_site()));
        let manifest: Value = serde_json::from_slice(&files["package/package.json"]).unwrap();
        assert_eq!(manifest["version"], VERSION);
        assert_eq!(manifest["license"], "MIT OR Apache-2.0");
        let exports = &manifest["exports"]["."];
        let entry_points = [&manifest["bin"]["faultscope"], &exports["types"], &exports["default"]];
        let entry_points = entry_points.map(|path| path.as_str().unwrap().trim_start_matches("./"));
        for path in entry_points.into_iter().chain(LICENSE_FILES).chain(["README.md"]) {
            assert!(files.contains_key(&format!("package/{path}")), "{path}");
        }
    }

    #[test]
    fn wheel_has_what_its_metadata_names() {
        let mut files = wheel(&small_site()).unwrap();
        assert_contains(&files, &nest("faultscope_embed/site", &small_site()));
        let version = python_version(VERSION);
        let info = format!("{PYTHON_NAME}-{version}.dist-info");
        // Anything else would be installed at the top level of `site-packages`.
        assert!(files.keys().all(|path| path.starts_with("faultscope_embed/") || path.starts_with(&info)));

        let metadata = take_text(&mut files, &format!("{info}/METADATA")).unwrap();
        let (headers, description) = metadata.split_once("\n\n").unwrap();
        assert!(description.starts_with("# Faultscope"), "{description}");
        let name = headers.lines().find_map(|line| line.strip_prefix("Name: ")).unwrap();
        assert_eq!(name.replace('-', "_"), PYTHON_NAME);
        assert!(headers.lines().any(|line| line == format!("Version: {version}")), "{headers}");
        for name in LICENSE_FILES {
            assert!(headers.contains(&format!("License-File: {name}")), "{name}");
            assert!(files.contains_key(&format!("{info}/licenses/{name}")), "{name}");
        }
        let entry_points = take_text(&mut files, &format!("{info}/entry_points.txt")).unwrap();
        let (module, _) = entry_points.split_once(" = ").unwrap().1.split_once(':').unwrap();
        assert!(files.contains_key(&format!("{}.py", module.replace('.', "/"))), "{module}");
    }

    #[test]
    fn wheel_records_every_file() {
        let mut site = small_site();
        site.insert("abc".to_owned(), "abc".into());
        let files = wheel(&site).unwrap();
        let (record_path, record) = files.iter().find(|(path, _)| path.ends_with("/RECORD")).unwrap();
        let record = String::from_utf8_lossy(record);
        let mut paths: Vec<&str> = record.lines().map(|line| line.split_once(',').unwrap().0).collect();
        paths.sort_unstable();
        assert_eq!(paths, files.keys().collect::<Vec<_>>());
        // The first test vector of FIPS 180.
        assert!(record.contains("/abc,sha256=ungWv48Bz-pBQUDeXa4iI7ADYaOWF3qctBD_YfIAFa0,3\n"), "{record}");
        assert!(record.ends_with(&format!("{record_path},,\n")), "{record}");

        site.insert("a,b".to_owned(), Vec::new());
        assert!(wheel(&site).is_err());
    }

    #[test]
    fn converts_pre_release_versions() {
        assert_eq!(["1.2.3", "1.2.3-rc.1"].map(python_version), ["1.2.3", "1.2.3rc1"]);
    }

    #[test]
    fn rejects_incomplete_site() {
        let error = read_site(&workspace::root().join("packages")).unwrap_err();
        assert_eq!(error.to_string(), "fault-scope.js is missing");
    }
}
