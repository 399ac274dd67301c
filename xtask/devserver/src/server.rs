//! Serves a folder over HTTP on the loopback interface.

use std::io;
use std::net::{Ipv4Addr, SocketAddr};
use std::path::{Component, Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

use axum::Router;
use axum::extract::State;
use axum::http::header::{CACHE_CONTROL, CONTENT_TYPE, X_CONTENT_TYPE_OPTIONS};
use axum::http::{StatusCode, Uri};
use axum::response::{IntoResponse, Response};
use percent_encoding::percent_decode_str;
use tokio::net::TcpListener;
use tokio::runtime::{self, Runtime};
use tokio::sync::Notify;

/// Path, relative to the site, of the server-sent event stream that announces rebuilds.
const RELOAD_PATH: &str = "live-reload";

/// Server options. The default serves files from `/` on a free port.
#[derive(Clone, Copy, Debug)]
pub struct Config {
    /// The TCP port, or 0 for any free port.
    pub port: u16,
    /// The site's URL prefix, which starts and ends with `/`.
    pub base_path: &'static str,
    /// Lets browsers cache versioned assets (`?v=…`) indefinitely.
    pub cache_versioned: bool,
}

impl Default for Config {
    fn default() -> Self {
        Self { port: 0, base_path: "/", cache_versioned: false }
    }
}

/// A running server. Dropping it closes the port and every connection, so that requests fail as they do offline.
pub struct Server {
    address: SocketAddr,
    site: Arc<Site>,
    /// Owns the tasks, and through them the sockets.
    _runtime: Runtime,
}

impl Server {
    /// Starts serving `root`. Files are read on each request, so they may change.
    ///
    /// # Errors
    /// Fails if the port cannot be bound.
    pub fn start(root: impl Into<PathBuf>, config: Config) -> io::Result<Self> {
        let runtime = runtime::Builder::new_multi_thread().worker_threads(1).enable_all().build()?;
        let listener = runtime.block_on(TcpListener::bind((Ipv4Addr::LOCALHOST, config.port)))?;
        let address = listener.local_addr()?;
        let site = Arc::new(Site {
            root: root.into(),
            config,
            placeholder: Mutex::default(),
            rebuilt: Notify::new(),
        });
        let router = Router::new().fallback(respond).with_state(Arc::clone(&site));
        runtime.spawn(axum::serve(listener, router).into_future());
        Ok(Self { address, site, _runtime: runtime })
    }

    /// Returns the TCP port.
    pub fn port(&self) -> u16 {
        self.address.port()
    }

    /// Serves another folder in place of the site, with its `index.html` for every page. `None` restores the site.
    pub fn set_placeholder(&self, folder: Option<PathBuf>) {
        *self.site.placeholder.lock().unwrap_or_else(PoisonError::into_inner) = folder;
    }

    /// Returns the scheme, host and port.
    pub fn origin(&self) -> String {
        format!("http://{}", self.address)
    }

    /// Returns the URL of the home page.
    pub fn url(&self) -> String {
        format!("{}{}", self.origin(), self.site.config.base_path)
    }

    /// Sends an event to every page that listens for one, as `static/js/live-reload.js` does.
    pub fn notify_rebuilt(&self) {
        self.site.rebuilt.notify_waiters();
    }
}

/// What the server shares with the tasks that answer requests.
struct Site {
    root: PathBuf,
    config: Config,
    /// The folder that is served in place of `root`.
    placeholder: Mutex<Option<PathBuf>>,
    /// Wakes the requests that wait for the next rebuild.
    rebuilt: Notify,
}

async fn respond(State(site): State<Arc<Site>>, uri: Uri) -> Response {
    let relative = uri.path().strip_prefix(site.config.base_path);
    if relative == Some(RELOAD_PATH) {
        site.rebuilt.notified().await;
        return ([(CONTENT_TYPE, "text/event-stream")], "data: built\n\n").into_response();
    }
    let placeholder = site.placeholder.lock().unwrap_or_else(PoisonError::into_inner).clone();
    let file = relative.and_then(|relative| match &placeholder {
        Some(folder) => resolve(folder, if relative.ends_with(".html") { "" } else { relative }),
        None => resolve(&site.root, relative),
    });
    let Some(file) = file else {
        return (StatusCode::NOT_FOUND, "not found").into_response();
    };
    let is_page = file.extension().is_some_and(|extension| extension == "html");
    let is_versioned = uri.query().is_some_and(|query| query.starts_with("v="));
    let is_immutable = site.config.cache_versioned && is_versioned && !is_page;
    let cache_control = if is_immutable { "public, max-age=31536000, immutable" } else { "no-cache" };
    let headers = [
        (CONTENT_TYPE, media_type(&file)),
        (CACHE_CONTROL, cache_control),
        (X_CONTENT_TYPE_OPTIONS, "nosniff"),
    ];
    match tokio::fs::read(&file).await {
        Ok(body) => (headers, body).into_response(),
        Err(error) => (StatusCode::INTERNAL_SERVER_ERROR, error.to_string()).into_response(),
    }
}

/// Maps a relative URL path to an existing file inside `root`.
fn resolve(root: &Path, url_path: &str) -> Option<PathBuf> {
    let decoded = percent_decode_str(url_path).decode_utf8().ok()?;
    let relative = Path::new(&*decoded);
    // Besides `..`, this rejects absolute paths and drive prefixes, for which `join` would discard `root`.
    if !relative.components().all(|component| matches!(component, Component::Normal(_))) {
        return None;
    }
    let mut file = root.join(relative);
    if decoded.is_empty() || decoded.ends_with('/') {
        file.push("index.html");
    }
    file.is_file().then_some(file)
}

fn media_type(file: &Path) -> &'static str {
    match file.extension().and_then(|extension| extension.to_str()) {
        Some("html") => "text/html; charset=utf-8",
        Some("js" | "mjs") => "text/javascript; charset=utf-8",
        Some("css") => "text/css; charset=utf-8",
        Some("wasm") => "application/wasm",
        Some("svg") => "image/svg+xml",
        Some("png") => "image/png",
        Some("json") => "application/json",
        Some("webmanifest") => "application/manifest+json",
        Some("txt" | "lesson") => "text/plain; charset=utf-8",
        _ => "application/octet-stream",
    }
}

#[cfg(test)]
mod tests {
    use std::io::{Read, Write};
    use std::net::TcpStream;
    use std::time::Duration;
    use std::{fs, thread};

    use super::*;

    /// A server for `site/` inside a temporary folder.
    struct Fixture {
        server: Server,
        folder: tempfile::TempDir,
    }

    impl Fixture {
        fn new(config: Config) -> Self {
            let folder = tempfile::tempdir().unwrap();
            fs::create_dir_all(folder.path().join("site")).unwrap();
            for file in ["outside.txt", "site/index.html", "site/a b.css"] {
                fs::write(folder.path().join(file), file).unwrap();
            }
            Self { server: Server::start(folder.path().join("site"), config).unwrap(), folder }
        }

        fn get(&self, path: &str) -> String {
            let mut stream = TcpStream::connect(self.server.address).unwrap();
            write!(stream, "GET {path} HTTP/1.1\r\nConnection: close\r\n\r\n").unwrap();
            let mut response = String::new();
            stream.read_to_string(&mut response).unwrap();
            response
        }
    }

    #[test]
    fn paths_cannot_escape_the_root() {
        let site = Fixture::new(Config::default());
        let absolute = site.folder.path().join("outside.txt").display().to_string().replace(' ', "%20");
        let encoded = absolute.replace('/', "%2f");
        for path in [&absolute, &encoded, "../outside.txt", "%2e%2e/outside.txt", "..%5coutside.txt"] {
            assert!(site.get(&format!("/{path}")).starts_with("HTTP/1.1 404"), "{path}");
        }
    }

    #[test]
    fn serves_current_files_under_the_base_path() {
        let site = Fixture::new(Config { base_path: "/course/", ..Config::default() });
        assert!(site.get("/course/").ends_with("\r\n\r\nsite/index.html"));
        fs::write(site.folder.path().join("site/index.html"), "changed").unwrap();
        assert!(site.get("/course/").ends_with("\r\n\r\nchanged"));
        let response = site.get("/course/a%20b.css?v=1");
        assert!(response.contains("text/css") && response.contains("no-cache"), "{response}");
        for missing in ["/index.html", "/course/missing"] {
            assert!(site.get(missing).starts_with("HTTP/1.1 404"), "{missing}");
        }
    }

    #[test]
    fn caches_versioned_assets() {
        let site = Fixture::new(Config { cache_versioned: true, ..Config::default() });
        let response = site.get("/a%20b.css?v=1");
        for expected in ["200 OK", "immutable", "site/a b.css"] {
            assert!(response.contains(expected), "{response}");
        }
        assert!(site.get("/a%20b.css").contains("no-cache") && site.get("/?v=1").contains("no-cache"));
    }

    /// Browsers open connections before they need them. One that outlived the server would make a page hang.
    #[test]
    fn stopping_closes_idle_connections() {
        let site = Fixture::new(Config::default());
        let mut idle = TcpStream::connect(site.server.address).unwrap();
        // Connections are accepted in order, so the server has the idle one once it has answered the next.
        site.get("/");
        drop(site);
        // The timeout only keeps a failure from hanging.
        idle.set_read_timeout(Some(Duration::from_secs(60))).unwrap();
        assert_eq!(idle.read(&mut [0]).map_err(|error| error.kind()), Ok(0));
    }

    #[test]
    fn announces_rebuilds() {
        let site = Fixture::new(Config::default());
        thread::scope(|scope| {
            let page = scope.spawn(|| site.get("/live-reload"));
            while !page.is_finished() {
                site.server.notify_rebuilt();
                thread::yield_now();
            }
            assert!(page.join().unwrap().ends_with("\r\n\r\ndata: built\n\n"));
        });
    }
}
