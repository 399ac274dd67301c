//! Downloads the npm package files that the build and the tests need, without npm or Node.
//!
//! Each archive is verified against a pinned hash, and no package scripts are run.

pub mod minify;
pub mod program;

use std::env;
use std::path::{Path, PathBuf};
use std::process::{self, Command};
use std::sync::{Mutex, PoisonError};

use anyhow::{Context, Result, anyhow, ensure};
use data_encoding::BASE64;
use flate2::read::GzDecoder;
use fs_err as fs;
use sha2::{Digest, Sha512};
use tar::Archive;

/// Domain of the default registry.
const PUBLIC_HOST: &str = "npmjs.org";

/// Mermaid and a page that loads it, used by the browser tests to parse exported diagrams.
pub const MERMAID: Package = Package {
    name: "mermaid",
    version: "13.0.0",
    integrity: "sha512-0Uk8PJOpT+swi1Pl+tuja0rpeBFNpC8KXNQwFqyBvggxR3ywmM6fA4JJDSJCTjFvPHSjlly7dsuedjHZR4GGIQ==",
    files: &[("dist/mermaid.min.js", "mermaid.min.js")],
    index_html: Some(
        "<!doctype html><meta charset=\"utf-8\"><title>Mermaid</title><link rel=\"icon\" href=\"data:,\">\
         <script src=\"mermaid.min.js\"></script>\n",
    ),
};

/// The axe accessibility checker.
pub const AXE: Package = Package {
    name: "axe-core",
    version: "4.14.2",
    integrity: "sha512-POyDiMUcBlYvKLxbdT37keTrHmXPypL5mdSbI3teL1D0hVD4WyRkz/qSZ8xgS+xnHf10W2cd1Ss6VzMWX7cVWA==",
    files: &[("axe.min.js", "axe.min.js")],
    index_html: None,
};

/// A SCORM run-time library, in which the browser tests run an assignment's package.
pub const SCORM_AGAIN: Package = Package {
    name: "scorm-again",
    version: "3.4.3",
    integrity: "sha512-Zbe+7ArMUbT1lVnqYxsbGRfI9JD9JVqEPzZLQdk0nfNmcDYJ404rMO9nbkQ0Hzwux5uACF9zKsvc29Q/ZzMOdg==",
    files: &[("dist/scorm12.min.js", "scorm12.min.js")],
    index_html: None,
};

/// The Dark Reader extension as a library, with which the browser tests darken pages.
pub const DARK_READER: Package = Package {
    name: "darkreader",
    version: "4.9.133",
    integrity: "sha512-d3dRGpVgoBnMXl9qfnTuRvrdtO/9e6puFbsDwxfycTwbRNFI+sNX+093h6qnNo4VosyHHUaIXyunDWvbEudTRQ==",
    files: &[("darkreader.js", "darkreader.js")],
    index_html: None,
};

/// Vue, and React with its dependencies, which hydrate a host page in the browser tests.
pub const FRAMEWORKS: [Package; 4] = [
    Package {
        name: "vue",
        version: "3.5.49",
        integrity: "sha512-J23BSeA2HLRetLV4H2Ed+fsR69h4OO519Nw12apESkst9B08fyK43p2keKD7yrXaPvvlezfi3IGm7xHi2d9aRw==",
        files: &[("dist/vue.runtime.esm-browser.prod.js", "vue.js")],
        index_html: None,
    },
    Package {
        name: "react",
        version: "19.3.1",
        integrity: "sha512-QNhWdt7nrgVWWQG58QuGsAR3jv3Hbe4mb4vz7w2csnHavciZJgda1CPNaldF6eVxv90ud3jUXpKlHL69gO38yw==",
        files: &[("cjs/react.production.js", "react.js")],
        index_html: None,
    },
    Package {
        name: "react-dom",
        version: "19.3.1",
        integrity: "sha512-Y0bARz53lhEC1NMCASs0/j+faB/zqt3R8hpvg1e8+61ZVJ4UL0UdC4cBbXfZMcIuhrfgeILTLe+ZeBCavQPtKQ==",
        files: &[
            ("cjs/react-dom.production.js", "react-dom.js"),
            ("cjs/react-dom-client.production.js", "react-dom-client.js"),
        ],
        index_html: None,
    },
    Package {
        name: "scheduler",
        version: "0.28.0",
        integrity: "sha512-juorfCmIkIw8tT+p5BXSm6PJjQF/ycEYmKyzURCIt/RaZIhL+PulbQ9Yu2z1HdOJDdqDTlxA1+xKBmHXJsczAw==",
        files: &[("cjs/scheduler.production.js", "scheduler.js")],
        index_html: None,
    },
];

/// The QuickJS-ng interpreter, compiled to WebAssembly. Another version may change the playground's runs.
pub const QUICKJS: Package = Package {
    name: "quickjs-wasi",
    version: "3.7.1",
    integrity: "sha512-AvvDOUb3vKb58DvoR3CdzbstkgKyJEnIbGWSACDfN/2KoSGIGnqEVC2/7XNF4erCPs3i6sHtJO9xFWzIMb8R/Q==",
    files: &[("quickjs.wasm", "quickjs.wasm"), ("LICENSE", "LICENSE")],
    index_html: None,
};

/// The CodeMirror editor, used by the playground.
pub const CODEMIRROR: Package = Package {
    name: "codemirror",
    version: "5.65.21",
    integrity: "sha512-6teYk0bA0nR3QP0ihGMoxuKzpl5W80FpnHpBJpgy66NK3cZv5b/d/HY8PnRvfSsCG1MTfr92u2WUl+wT0E40mQ==",
    files: &[
        ("lib/codemirror.js", "codemirror.js"),
        ("lib/codemirror.css", "codemirror.css"),
        ("mode/javascript/javascript.js", "javascript.js"),
        ("addon/comment/comment.js", "comment.js"),
        ("addon/edit/matchbrackets.js", "matchbrackets.js"),
        ("LICENSE", "LICENSE"),
    ],
    index_html: None,
};

/// Mediabunny, which puts the frames from the browser's video encoder into an MP4 or WebM file.
pub const MEDIABUNNY: Package = Package {
    name: "mediabunny",
    version: "1.66.10",
    integrity: "sha512-9T+6C7WsvhvXnhGOsEfMhR/AlW9TT7t3k/xTtYPLasWJoVxXQtPfaHrmom6cQzYtKn7MxhcDFXLHQpUGCyq2IA==",
    files: &[("dist/bundles/mediabunny.min.cjs", "mediabunny.js"), ("LICENSE", "LICENSE")],
    index_html: None,
};

/// The declarations of Node.js for TypeScript.
pub const NODE_TYPES: Package = Package {
    name: "@types/node",
    version: "26.6.13",
    integrity: "sha512-l6qJyZuwPMJlW/5niZzhnH9UW83NRSWXuEz3XsYuIzFVxIHuH0jiAS3MYjqazAndNeIQ8dcynx1RR413UOgn8A==",
    files: &[("", "node/")],
    index_html: None,
};

/// A pinned package and the files to extract from it.
pub struct Package {
    /// The name in the registry.
    pub name: &'static str,
    /// The exact version.
    pub version: &'static str,
    /// The archive's SHA-512 hash, in Subresource Integrity format.
    integrity: &'static str,
    /// Pairs of a path in the package and a destination. A destination that ends with `/` receives a whole folder.
    files: &'static [(&'static str, &'static str)],
    /// Contents of an `index.html` to write next to the files.
    index_html: Option<&'static str>,
}

impl Package {
    /// Returns the directory of the extracted files, downloading them if any is missing.
    ///
    /// # Errors
    /// Fails if the download fails, or the archive has another hash or lacks a file.
    pub fn ensure_installed(&self) -> Result<PathBuf> {
        // The threads of a process would share a temporary directory.
        static INSTALLING: Mutex<()> = Mutex::new(());
        let _guard = INSTALLING.lock().unwrap_or_else(PoisonError::into_inner);
        let Self { name, version, .. } = self;
        let install_dir = tools_dir()?.join(format!("{}-{version}", name.replace('/', "-")));
        if !self.is_installed(&install_dir) {
            eprintln!("fetching {name} {version} into {}", install_dir.display());
            self.fetch(&install_dir).with_context(|| format!("cannot fetch {name} {version}"))?;
        }
        Ok(install_dir)
    }

    fn is_installed(&self, install_dir: &Path) -> bool {
        let page = self.index_html.map(|_| "index.html");
        self.files.iter().map(|(_, name)| *name).chain(page).all(|name| install_dir.join(name).exists())
    }

    /// Downloads, verifies and extracts into a temporary directory, then renames it into place.
    fn fetch(&self, install_dir: &Path) -> Result<()> {
        let temp_dir = install_dir.with_file_name(format!("unfinished-{}", process::id()));
        fs::create_dir_all(&temp_dir)?;
        let archive = download(&self.tarball_url(&registry()), &temp_dir.join("package.tgz"))?;
        self.verify(&archive)?;
        self.unpack(&archive, &temp_dir).with_context(|| format!("cannot unpack {}", self.name))?;
        fs::remove_file(temp_dir.join("package.tgz"))?;
        // A parallel build may have installed the package in the meantime.
        if self.is_installed(install_dir) {
            return Ok(fs::remove_dir_all(temp_dir)?);
        }
        if install_dir.exists() {
            fs::remove_dir_all(install_dir)?;
        }
        Ok(fs::rename(&temp_dir, install_dir)?)
    }

    fn tarball_url(&self, registry: &str) -> String {
        let Self { name, version, .. } = self;
        let unscoped = name.split_once('/').map_or(*name, |(_, unscoped)| unscoped);
        format!("{}/{name}/-/{unscoped}-{version}.tgz", registry.trim_end_matches('/'))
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

    /// Returns where a file of the archive belongs, if it is required.
    fn destination(&self, path: &str) -> Option<String> {
        // The archive has one folder, which is usually named `package`.
        let (_, path) = path.split_once('/')?;
        self.files.iter().find_map(|(source, destination)| {
            let rest = path.strip_prefix(source)?;
            (rest.is_empty() || destination.ends_with('/')).then(|| format!("{destination}{rest}"))
        })
    }

    /// Extracts the required files into `folder`.
    fn unpack(&self, archive: &[u8], folder: &Path) -> Result<()> {
        for entry in Archive::new(GzDecoder::new(archive)).entries()? {
            let mut entry = entry?;
            let path = entry.path()?.to_string_lossy().into_owned();
            if let Some(destination) = self.destination(&path) {
                let destination = folder.join(destination);
                fs::create_dir_all(destination.parent().unwrap_or(folder))?;
                // This keeps a program's permission to execute.
                entry.unpack(destination)?;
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

/// Returns the tool cache: `FAULTSCOPE_TOOLS`, or `faultscope/tools` in the user's cache directory.
///
/// # Errors
/// Fails if neither is set.
fn tools_dir() -> Result<PathBuf> {
    let env_path = |name: &str| env::var_os(name).filter(|value| !value.is_empty()).map(PathBuf::from);
    if let Some(folder) = env_path("FAULTSCOPE_TOOLS") {
        return std::path::absolute(&folder).context("invalid FAULTSCOPE_TOOLS");
    }
    env_path("XDG_CACHE_HOME")
        .or_else(|| env_path("HOME").map(|home| home.join(".cache")))
        .or_else(|| env_path("LOCALAPPDATA"))
        .map(|cache| cache.join("faultscope").join("tools"))
        .context("no cache directory found: set FAULTSCOPE_TOOLS")
}

/// Downloads a URL to a file and returns its contents. Uses curl, which honours the system's proxy and
/// certificate settings.
fn download(url: &str, destination: &Path) -> Result<Vec<u8>> {
    let options = ["--fail", "--location", "--silent", "--show-error", "--retry", "3", "--output"];
    let status = Command::new("curl").args(options).arg(destination).arg(url).status();
    let status = status.context("cannot run curl; install it and try again")?;
    ensure!(status.success(), "cannot download {url}: curl failed ({status})");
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
            header.set_mode(0o644);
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
        let folder = env::temp_dir().join(format!("faultscope-npm-{}", process::id()));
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
    fn extracts_whole_folders() {
        let package = Package { files: &[("lib/", "types/"), ("toy", "bin")], ..TEST_PACKAGE };
        let paths = ["toy v1/lib/a/b.ts", "package/toy", "package/toy.js", "package/library.ts"];
        let destinations = paths.map(|path| package.destination(path).unwrap_or_default());
        assert_eq!(destinations, ["types/a/b.ts", "bin", "", ""]);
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
