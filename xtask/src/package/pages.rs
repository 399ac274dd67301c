//! The published site, which has the newest release at its root, and every release in a folder such as `v1.2.0/`.
//!
//! Each release is packed once, with both its root and its folder. Assembling only unpacks, so an old release never
//! changes, and the workflow of a late patch needs to know nothing about newer releases.

use std::collections::BTreeMap;
use std::io::Read;
use std::path::{Component, Path, PathBuf};

use anyhow::{Context, Result, ensure};
use askama::Template;
use flate2::read::GzDecoder;
use fs_err as fs;
use semver::Version;

use super::{Files, archive, nest, read_site, take_text, without_shell_frames};
use crate::html::{self, Position, Tag};
use crate::staging::build_and_replace;
use crate::workspace;

/// The start of an archive's name. Must match `.github/workflows/pages.yml`.
const ARCHIVE_PREFIX: &str = "faultscope-pages-";
const ARCHIVE_SUFFIX: &str = ".tar.gz";
/// The folder of an archive that holds the files for the site's root.
const ROOT_FOLDER: &str = "root";
/// The size limit of a site on GitHub Pages.
const MAX_SITE_BYTES: usize = 1_000_000_000;

/// Packs `dist/` into `target/packages`, as the release `version`.
pub(crate) fn pack(version: &Version) -> Result<()> {
    let site = read_site(&workspace::dist()).context("dist/ is incomplete: run `cargo xtask dist`")?;
    let folder = workspace::root().join("target").join("packages");
    let path = folder.join(format!("{ARCHIVE_PREFIX}{version}{ARCHIVE_SUFFIX}"));
    fs::create_dir_all(&folder)?;
    fs::write(&path, release_archive(site, version)?)?;
    println!("wrote {}", path.display());
    Ok(())
}

/// Unpacks the archives in the folder `archives` into `target/pages`.
pub(crate) fn assemble(archives: &Path) -> Result<()> {
    let site = workspace::root().join("target").join("pages");
    build_and_replace(&site, |site| unpack_all(archives, site, MAX_SITE_BYTES))?;
    println!("wrote {}", site.display());
    Ok(())
}

fn release_archive(mut site: Files, version: &Version) -> Result<Vec<u8>> {
    let page = take_text(&mut site, "index.html")?;
    // The links name the root in every copy, so that search engines list each page once.
    let has_canonical_link = !html::start_tags(&page, "link[rel=canonical]")?.is_empty();
    ensure!(has_canonical_link, "dist/ has no canonical links: run `cargo xtask dist --base-url URL`");
    // The assignment pages read this tag. The service worker accepts additions to a page.
    let tag = Tag::Meta { name: "faultscope-version", content: &format!("v{version}") }.render()?;
    site.insert("index.html".to_owned(), html::insert(&page, Position::End, "head", &tag)?.into_bytes());
    let mut files = nest(ROOT_FOLDER, &site);
    // The frames only shorten the wait for a lab, and would take up much of the size limit.
    files.extend(nest(&format!("v{version}"), &without_shell_frames(site)?));
    archive::tar_gz(&files)
}

fn unpack_all(archives: &Path, site: &Path, max_bytes: usize) -> Result<()> {
    let releases = list_releases(archives)?;
    // A pre-release is at the root only until there is a release.
    let newest = releases.keys().max_by_key(|version| (version.pre.is_empty(), *version));
    let newest = newest.with_context(|| format!("{} has no archives", archives.display()))?;
    let mut bytes = 0;
    for (version, path) in &releases {
        let unpacked = unpack(path, site, version == newest);
        bytes += unpacked.with_context(|| format!("cannot unpack {}", path.display()))?;
        let page = site.join(format!("v{version}")).join("index.html");
        ensure!(page.is_file(), "{} does not contain v{version}", path.display());
    }
    println!("{} versions, with v{newest} at the root: {bytes} of {max_bytes} bytes", releases.len());
    ensure!(
        bytes <= max_bytes,
        "the site is too large for GitHub Pages: delete {ARCHIVE_PREFIX}VERSION{ARCHIVE_SUFFIX} from releases whose \
         assignments are over, and run the Pages workflow"
    );
    Ok(())
}

fn list_releases(archives: &Path) -> Result<BTreeMap<Version, PathBuf>> {
    let release = |name: PathBuf| {
        let version = name.to_str().and_then(|name| {
            name.strip_prefix(ARCHIVE_PREFIX)?.strip_suffix(ARCHIVE_SUFFIX)?.parse::<Version>().ok()
        });
        let path = archives.join(name);
        let error = || format!("{} is not named {ARCHIVE_PREFIX}VERSION{ARCHIVE_SUFFIX}", path.display());
        Ok((version.with_context(error)?, path))
    };
    workspace::list_files(archives)?.into_iter().map(release).collect()
}

/// Writes a release's folder into `site`, and also its root if it `is_newest`. Returns the number of bytes written.
fn unpack(archive: &Path, site: &Path, is_newest: bool) -> Result<usize> {
    let mut archive = tar::Archive::new(GzDecoder::new(fs::File::open(archive)?));
    let mut bytes = 0;
    for entry in archive.entries()? {
        let mut entry = entry?;
        let path = entry.path()?.into_owned();
        let is_inside = path.components().all(|part| matches!(part, Component::Normal(_)));
        ensure!(is_inside, "{} is outside the site", path.display());
        let target = match path.strip_prefix(ROOT_FOLDER) {
            Ok(path) if is_newest => site.join(path),
            Ok(_) => continue,
            Err(_) => site.join(&path),
        };
        let mut content = Vec::new();
        bytes += entry.read_to_end(&mut content)?;
        fs::create_dir_all(target.parent().unwrap_or(site))?;
        fs::write(target, content)?;
    }
    Ok(bytes)
}

#[cfg(test)]
mod tests {
    use super::super::read_files;
    use super::*;

    const PAGE: &str = "<head><link rel=\"canonical\" href=\"https://example.org/\"></head>";

    /// Assembles releases that each have a page, a frame and a file named after their version.
    fn publish(versions: &[&str], max_bytes: usize) -> Result<Files> {
        let folder = tempfile::tempdir()?;
        let (archives, site) = (folder.path().join("archives"), folder.path().join("site"));
        fs::create_dir_all(&archives)?;
        for &version in versions {
            let files = ["index.html", "frames/raft/a.svg", version].map(|path| (path.into(), PAGE.into()));
            let path = archives.join(format!("faultscope-pages-{version}.tar.gz"));
            fs::write(path, release_archive(files.into(), &version.parse()?)?)?;
        }
        unpack_all(&archives, &site, max_bytes)?;
        read_files(&site, workspace::list_files(&site)?)
    }

    #[test]
    fn root_has_the_highest_release_and_every_version_has_a_folder() {
        let cases: [(&[&str], &str); 4] = [
            (&["1.9.0", "1.10.0", "1.9.1"], "1.10.0"),
            (&["1.0.0", "2.0.0-rc.1"], "1.0.0"),
            (&["2.0.0-rc.1", "2.0.0"], "2.0.0"),
            (&["1.0.0-rc.10", "1.0.0-rc.9"], "1.0.0-rc.10"),
        ];
        for (versions, newest) in cases {
            let mut site = publish(versions, MAX_SITE_BYTES).unwrap();
            let folders = versions.iter().map(|&version| (format!("v{version}/"), version));
            for (folder, version) in folders.chain([(String::new(), newest)]) {
                let page = take_text(&mut site, &format!("{folder}index.html")).unwrap();
                assert!(page.contains(&format!("\"faultscope-version\" content=\"v{version}\"")), "{page}");
                assert!(page.contains("href=\"https://example.org/\""), "{page}");
                assert!(site.remove(&format!("{folder}{version}")).is_some(), "{folder}");
            }
            assert_eq!(Vec::from_iter(site.keys()), ["frames/raft/a.svg"]);
        }
    }

    #[test]
    fn rejects_a_site_that_is_empty_or_too_large() {
        assert!(publish(&[], MAX_SITE_BYTES).unwrap_err().to_string().ends_with("has no archives"));
        let bytes = publish(&["1.0.0"], MAX_SITE_BYTES).unwrap().values().map(Vec::len).sum();
        publish(&["1.0.0"], bytes).unwrap();
        assert!(publish(&["1.0.0"], bytes - 1).unwrap_err().to_string().contains("too large"));
    }

    #[test]
    fn rejects_a_site_without_canonical_links() {
        let site = Files::from([("index.html".to_owned(), "<head></head>".into())]);
        let error = release_archive(site, &Version::new(1, 0, 0)).unwrap_err();
        assert!(error.to_string().contains("--base-url"), "{error}");
    }
}
