//! Serves sites under a sub-path, so that absolute URLs in them fail.

use std::path::{Path, PathBuf};
use std::sync::OnceLock;

use faultscope_devserver::{Config, Server};

/// Returns the root of the repository.
pub(crate) fn workspace_dir() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR")).ancestors().nth(2).unwrap()
}

/// Returns the directory of the built site: `FAULTSCOPE_DIST` or `dist`, relative to the repository.
pub(crate) fn dist_dir() -> PathBuf {
    workspace_dir().join(std::env::var_os("FAULTSCOPE_DIST").unwrap_or_else(|| "dist".into()))
}

/// Returns the shared server for the built site. Panics if the site has not been built.
pub(crate) fn built_site() -> &'static Server {
    static SERVER: OnceLock<Server> = OnceLock::new();
    SERVER.get_or_init(|| {
        let index = dist_dir().join("index.html");
        assert!(index.is_file(), "{}: missing; build it with `cargo xtask dist`", index.display());
        start(dist_dir(), true)
    })
}

/// Serves a directory whose files may change, until the server is dropped.
pub(crate) fn serve(folder: PathBuf) -> Server {
    start(folder, false)
}

fn start(folder: PathBuf, cache_versioned: bool) -> Server {
    let config = Config { base_path: "/some/course/faultscope/", cache_versioned, ..Config::default() };
    Server::start(folder, config).expect("a loopback port should be free")
}
