//! Downloads the npm package files that tests need, without npm or Node.
//!
//! Each archive is verified against a pinned hash, and no package scripts are run.

use std::env;
use std::io::Read;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, anyhow, bail};
use data_encoding::BASE64;
use faultscope_devserver::find_program;
use flate2::read::GzDecoder;
use fs_err as fs;
use sha2::{Digest, Sha512};
use tar::Archive;

use crate::console;
use crate::tools;

/// Domain of the default registry.
const PUBLIC_HOST: &str = "npmjs.org";

/// Mermaid and a page that loads it, used by the browser tests to parse exported diagrams.
pub(crate) const MERMAID: Package = Package {
    name: "mermaid",
    version: "12.3.0",
    integrity: "sha512-4113TdXeLAsMruJ79OpFL5O8+LTFXhQqZ260rF3tgUmiNAtRm4Uume04I+65PRN6yZ69J4f8rVYWW8zRk65UYw==",
    files: &[("dist/mermaid.min.js", "mermaid.min.js")],
    index_html: Some(
        "<!doctype html><meta charset=\"utf-8\"><title>Mermaid</title><link rel=\"icon\" href=\"data:,\">\
         <script src=\"mermaid.min.js\"></script>\n",
    ),
};

/// The axe accessibility checker.
pub(crate) const AXE: Package = Package {
    name: "axe-core",
    version: "4.14.1",
    integrity: "sha512-FHfa+lmNjQZfJz1q8wKqIDwC6DExcHt/pkjNQb09a3NPjCKg2rhu5qb2S4r76ASyFNNtuFooJpZe37OgudVGtQ==",
    files: &[("axe.min.js", "axe.min.js")],
    index_html: None,
};

/// A pinned package and the files to extract from it.
pub(crate) struct Package {
    pub(crate) name: &'static str,
    pub(crate) version: &'static str,
    /// The archive's SHA-512 hash, in Subresource Integrity format.
    integrity: &'static str,
    /// Pairs of a path in the package and a destination file name.
    files: &'static [(&'static str, &'static str)],
    /// Contents of an `index.html` to write next to the files.
    index_html: Option<&'static str>,
}

impl Package {
    /// Returns the directory of the extracted files, downloading them if any is missing.
    pub(crate) fn ensure_installed(&self) -> Result<PathBuf> {
        let install_dir = tools::tools_dir()?.join(format!("{}-{}", self.name, self.version));
        if !self.is_installed(&install_dir) {
            let description =
                format!("fetching {} {} into {}", self.name, self.version, install_dir.display());
            console::with_progress(&description, "10 s, once", || self.fetch(&install_dir))?;
        }
        Ok(install_dir)
    }

    fn is_installed(&self, install_dir: &Path) -> bool {
        let page = self.index_html.map(|_| "index.html");
        self.files.iter().map(|(_, name)| *name).chain(page).all(|name| install_dir.join(name).is_file())
    }

    /// Downloads, verifies and extracts into a temporary directory, then renames it into place.
    fn fetch(&self, install_dir: &Path) -> Result<()> {
        let temp_dir = install_dir.with_file_name(format!("unfinished-{}-{}", self.name, self.version));
        if temp_dir.exists() {
            fs::remove_dir_all(&temp_dir)?;
        }
        fs::create_dir_all(&temp_dir)?;
        let archive = download(&self.tarball_url(&registry()), &temp_dir.join("package.tgz"))?;
        self.verify(&archive)?;
        self.unpack(&archive, &temp_dir).with_context(|| format!("cannot unpack {}", self.name))?;
        fs::remove_file(temp_dir.join("package.tgz"))?;
        if install_dir.exists() {
            fs::remove_dir_all(install_dir)?;
        }
        Ok(fs::rename(&temp_dir, install_dir)?)
    }

    fn tarball_url(&self, registry: &str) -> String {
        format!("{}/{name}/-/{name}-{}.tgz", registry.trim_end_matches('/'), self.version, name = self.name)
    }

    /// Checks an archive against the pinned hash.
    fn verify(&self, archive: &[u8]) -> Result<()> {
        let actual = format!("sha512-{}", BASE64.encode(&Sha512::digest(archive)));
        if actual == self.integrity {
            return Ok(());
        }
        let Self { name, version, integrity, .. } = self;
        Err(anyhow!("{name} {version}: hash mismatch: got {actual}, expected {integrity}"))
    }

    /// Extracts the required files into `folder`.
    fn unpack(&self, archive: &[u8], folder: &Path) -> Result<()> {
        for entry in Archive::new(GzDecoder::new(archive)).entries()? {
            let mut entry = entry?;
            let path = entry.path()?.to_string_lossy().into_owned();
            if let Some((_, name)) =
                self.files.iter().find(|(required, _)| path.strip_prefix("package/") == Some(required))
            {
                let mut content = Vec::new();
                entry.read_to_end(&mut content)?;
                fs::write(folder.join(name), content)?;
            }
        }
        if let Some(page) = self.index_html {
            fs::write(folder.join("index.html"), page)?;
        }
        if self.is_installed(folder) {
            return Ok(());
        }
        Err(anyhow!("{} {}: a required file is missing from the package", self.name, self.version))
    }
}

/// Downloads a URL to a file and returns its contents. Uses curl, which honours the system's proxy and
/// certificate settings.
fn download(url: &str, destination: &Path) -> Result<Vec<u8>> {
    if find_program("curl").is_none() {
        bail!("cannot download {url}: curl is not in PATH");
    }
    let options = ["--fail", "--location", "--silent", "--show-error", "--retry", "3", "--output"];
    console::run(Command::new("curl").args(options).arg(destination).arg(url))?;
    Ok(fs::read(destination)?)
}

/// Returns the registry configured in the environment or the user's `.npmrc`, or else the default.
fn registry() -> String {
    let env_var = |name: &str| env::var(name).ok().filter(|value| !value.is_empty());
    let file = env::home_dir().map(|home| home.join(".npmrc"));
    env_var("npm_config_registry")
        .or_else(|| env_var("NPM_CONFIG_REGISTRY"))
        .or_else(|| parse_npmrc_registry(&fs::read_to_string(file?).ok()?))
        .unwrap_or_else(|| format!("https://registry.{PUBLIC_HOST}"))
}

/// Returns the unscoped registry setting of an `.npmrc` file.
fn parse_npmrc_registry(npmrc: &str) -> Option<String> {
    let pairs = npmrc.lines().filter_map(|line| line.split_once('='));
    let mut value = pairs.filter(|(key, _)| key.trim() == "registry").map(|(_, value)| value.trim());
    value.next_back().map(|value| value.trim_matches('"').to_owned())
}

#[cfg(test)]
mod tests {
    use flate2::Compression;
    use flate2::write::GzEncoder;

    use super::*;

    /// Builds a gzipped tar archive of the given files.
    fn archive(files: &[(&str, &str)]) -> Vec<u8> {
        let mut builder = tar::Builder::new(GzEncoder::new(Vec::new(), Compression::fast()));
        for (path, content) in files {
            let mut header = tar::Header::new_gnu();
            header.set_size(content.len() as u64);
            header.set_cksum();
            builder.append_data(&mut header, path, content.as_bytes()).unwrap();
        }
        builder.into_inner().unwrap().finish().unwrap()
    }

    const TEST_PACKAGE: Package = Package {
        name: "toy",
        version: "1.2.3",
        integrity: "sha512-z4PhNX7vuL3xVChQ1m2AB9Yg5AULVxXcg/SpIdNs6c5H0NE8XYXysP+DGNKHfuwvY7kxvUdBeoGlODJ6+SfaPg==",
        files: &[("dist/toy.js", "toy.js")],
        index_html: Some("<!doctype html>"),
    };

    #[test]
    fn rejects_hash_mismatch() {
        assert!(TEST_PACKAGE.verify(b"").is_ok(), "the pinned hash is that of empty input");
        let error = TEST_PACKAGE.verify(b"x").unwrap_err().to_string();
        assert!(error.starts_with("toy 1.2.3: hash mismatch"), "{error}");
    }

    #[test]
    fn extracts_only_required_files() {
        let folder = env::temp_dir().join(format!("faultscope-npm-{}", std::process::id()));
        fs::create_dir_all(&folder).unwrap();
        let error =
            TEST_PACKAGE.unpack(&archive(&[("package/other.js", "x")]), &folder).unwrap_err().to_string();
        assert_eq!(error, "toy 1.2.3: a required file is missing from the package");
        let complete = archive(&[("package/other.js", "x"), ("package/dist/toy.js", "toy()")]);
        TEST_PACKAGE.unpack(&complete, &folder).unwrap();
        assert_eq!(fs::read_to_string(folder.join("toy.js")).unwrap(), "toy()");
        assert_eq!(fs::read_dir(&folder).unwrap().count(), 2, "expected only toy.js and index.html");
        fs::remove_dir_all(&folder).unwrap();
    }

    #[test]
    fn reads_registry_from_npmrc() {
        let npmrc = "fund=false\n@mine:registry=https://a.example/\nregistry = \"https://b.example/npm/\"\n";
        assert_eq!(parse_npmrc_registry(npmrc).as_deref(), Some("https://b.example/npm/"));
        assert_eq!(parse_npmrc_registry("fund=false"), None);
        assert_eq!(
            TEST_PACKAGE.tarball_url("https://b.example/npm/"),
            "https://b.example/npm/toy/-/toy-1.2.3.tgz"
        );
    }
}
