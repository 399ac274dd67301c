//! Serves a folder over HTTP on the loopback interface.

use std::io::{self, Write};
use std::net::{Ipv4Addr, SocketAddr, TcpListener};
use std::path::{Component, Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread::JoinHandle;
use std::{fs, thread};

use percent_encoding::percent_decode_str;
use tiny_http::{Method, Request};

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

/// A running server, which stops when dropped.
pub struct Server {
    address: SocketAddr,
    http: Arc<tiny_http::Server>,
    handler: Arc<Handler>,
    dispatcher: Option<JoinHandle<()>>,
}

impl Server {
    /// Starts serving `root`. Files are read on each request, so they may change.
    ///
    /// # Errors
    /// Fails if the port cannot be bound.
    pub fn start(root: impl Into<PathBuf>, config: Config) -> io::Result<Self> {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, config.port))?;
        let address = listener.local_addr()?;
        let http = Arc::new(tiny_http::Server::from_listener(listener, None).map_err(io::Error::other)?);
        let handler = Arc::new(Handler {
            root: root.into(),
            config,
            placeholder: Mutex::default(),
            subscribers: Mutex::default(),
        });
        let dispatcher = thread::spawn({
            let (http, handler) = (Arc::clone(&http), Arc::clone(&handler));
            move || {
                for request in http.incoming_requests() {
                    let handler = Arc::clone(&handler);
                    // A browser may leave one response unread until it has read another. Writing fails only if
                    // it disconnects, which needs no handling.
                    thread::spawn(move || handler.handle(request));
                }
            }
        });
        Ok(Self { address, http, handler, dispatcher: Some(dispatcher) })
    }

    /// Returns the TCP port.
    pub fn port(&self) -> u16 {
        self.address.port()
    }

    /// Serves another folder in place of the site, with its `index.html` for every page. `None` restores the site.
    pub fn set_placeholder(&self, folder: Option<PathBuf>) {
        *self.handler.placeholder.lock().unwrap_or_else(PoisonError::into_inner) = folder;
    }

    /// Returns the scheme, host and port.
    pub fn origin(&self) -> String {
        format!("http://{}", self.address)
    }

    /// Returns the URL of the home page.
    pub fn url(&self) -> String {
        format!("{}{}", self.origin(), self.handler.config.base_path)
    }

    /// Sends an event to every page that listens for one, as `static/js/live-reload.js` does.
    pub fn notify_rebuilt(&self) {
        for request in self.handler.subscribers.lock().unwrap_or_else(PoisonError::into_inner).drain(..) {
            // The page may have been closed.
            let _ = respond(request, "200 OK", &[("Content-Type", "text/event-stream")], b"data: built\n\n");
        }
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        self.http.unblock();
        if let Some(dispatcher) = self.dispatcher.take() {
            // A panic in that thread has already been printed.
            let _ = dispatcher.join();
        }
    }
}

struct Handler {
    root: PathBuf,
    config: Config,
    /// The folder that is served in place of `root`.
    placeholder: Mutex<Option<PathBuf>>,
    /// Requests that wait for the next rebuild.
    subscribers: Mutex<Vec<Request>>,
}

impl Handler {
    fn handle(&self, request: Request) -> io::Result<()> {
        let (path, query) = request.url().split_once('?').unwrap_or((request.url(), ""));
        let relative = path.strip_prefix(self.config.base_path);
        if relative == Some(RELOAD_PATH) {
            self.subscribers.lock().unwrap_or_else(PoisonError::into_inner).push(request);
            return Ok(());
        }
        let plain_text = [("Content-Type", "text/plain; charset=utf-8")];
        let placeholder = self.placeholder.lock().unwrap_or_else(PoisonError::into_inner).clone();
        let file = relative.and_then(|relative| match &placeholder {
            Some(folder) => resolve(folder, if relative.ends_with(".html") { "" } else { relative }),
            None => resolve(&self.root, relative),
        });
        let Some(file) = file else {
            return respond(request, "404 Not Found", &plain_text, b"not found");
        };
        let is_page = file.extension().is_some_and(|extension| extension == "html");
        let is_immutable = self.config.cache_versioned && query.starts_with("v=") && !is_page;
        let cache_control = if is_immutable { "public, max-age=31536000, immutable" } else { "no-cache" };
        let headers = [("Content-Type", media_type(&file)), ("Cache-Control", cache_control)];
        match fs::read(&file) {
            Ok(body) => respond(request, "200 OK", &headers, &body),
            Err(error) => {
                respond(request, "500 Internal Server Error", &plain_text, error.to_string().as_bytes())
            }
        }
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

/// Sends a response and asks the client to close the connection.
///
/// `tiny_http::Response` cannot carry `Connection: close`. Without it, a burst of keep-alive connections can
/// occupy every thread of tiny_http's pool and leave the remaining connections queued indefinitely.
fn respond(request: Request, status: &str, headers: &[(&str, &str)], body: &[u8]) -> io::Result<()> {
    let mut response = Vec::new();
    write!(response, "HTTP/1.1 {status}\r\nContent-Length: {}\r\n", body.len())?;
    for (name, value) in headers {
        write!(response, "{name}: {value}\r\n")?;
    }
    response.extend(b"X-Content-Type-Options: nosniff\r\nConnection: close\r\n\r\n");
    if *request.method() != Method::Head {
        response.extend_from_slice(body);
    }
    let mut writer = request.into_writer();
    writer.write_all(&response)?;
    writer.flush()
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
    use std::io::Read;
    use std::net::TcpStream;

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
