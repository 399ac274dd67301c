//! A static file server. In production mode it compresses with Brotli; in development mode it sends files
//! uncompressed and notifies open pages of rebuilds. Versioned URLs are cached indefinitely, and everything
//! else is revalidated.

use std::collections::BTreeMap;
use std::io::{self, BufRead, BufReader, Write};
use std::net::{Ipv4Addr, SocketAddr, TcpListener, TcpStream};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::{fs, thread};

/// Typical precompression settings: maximum quality and a standard window size.
const BROTLI_QUALITY: u32 = 11;
const BROTLI_WINDOW_BITS: u32 = 22;
const BUFFER_BYTES: usize = 1 << 16;

/// Path of the server-sent event stream that announces rebuilds.
pub(crate) const RELOAD_PATH: &str = "news";

/// A running server. It stops when the process exits.
pub(crate) struct Server {
    address: SocketAddr,
    state: Arc<ServerState>,
}

/// State shared by all connection threads.
struct ServerState {
    folder: PathBuf,
    /// Compressed contents by path, or `None` in development mode, where files change.
    compressed: Option<Mutex<BTreeMap<PathBuf, Arc<Vec<u8>>>>>,
    /// Number of rebuilds so far.
    builds: Mutex<u64>,
    rebuilt: Condvar,
}

impl Server {
    /// Serves a finished site on a free port, with compression.
    pub(crate) fn production(folder: PathBuf) -> io::Result<Self> {
        Self::serve(folder, 0, Some(Mutex::default()))
    }

    /// Serves a site that may be rebuilt, without compression.
    pub(crate) fn development(folder: PathBuf, port: u16) -> io::Result<Self> {
        Self::serve(folder, port, None)
    }

    fn serve(
        folder: PathBuf,
        port: u16,
        compressed: Option<Mutex<BTreeMap<PathBuf, Arc<Vec<u8>>>>>,
    ) -> io::Result<Self> {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, port))?;
        let address = listener.local_addr()?;
        let state =
            Arc::new(ServerState { folder, compressed, builds: Mutex::default(), rebuilt: Condvar::new() });
        let shared = Arc::clone(&state);
        thread::spawn(move || {
            for stream in listener.incoming().map_while(Result::ok) {
                let state = Arc::clone(&shared);
                thread::spawn(move || {
                    // The browser may disconnect mid-response, which is not an error.
                    let _ = handle_connection(&stream, &state);
                });
            }
        });
        Ok(Self { address, state })
    }

    /// Makes open pages reload.
    pub(crate) fn notify_rebuilt(&self) {
        *lock(&self.state.builds) += 1;
        self.state.rebuilt.notify_all();
    }

    /// Returns the URL of the home page.
    pub(crate) fn url(&self) -> String {
        format!("http://{}/", self.address)
    }
}

/// Serves the requests of one keep-alive connection.
fn handle_connection(stream: &TcpStream, state: &ServerState) -> io::Result<()> {
    stream.set_nodelay(true)?;
    let mut lines = BufReader::new(stream).lines();
    while let Some(request_line) = lines.next().transpose()? {
        for line in lines.by_ref() {
            if line?.is_empty() {
                break;
            }
        }
        let target = request_line.split(' ').nth(1).unwrap_or_default();
        let (path, query) = target.split_once('?').unwrap_or((target, ""));
        if path.strip_prefix('/') == Some(RELOAD_PATH) {
            return send_reload_event(stream, state);
        }
        match resolve_file(path, &state.folder)
            .and_then(|file| response_body(&file, state).ok().map(|it| (file, it)))
        {
            Some((file, content)) => {
                let encoding = if state.compressed.is_some() { "Content-Encoding: br\r\n" } else { "" };
                send_response(
                    stream,
                    "200 OK",
                    media_type(&file),
                    encoding,
                    cache_control(&file, query),
                    &content,
                )?;
            }
            None => send_response(stream, "404 Not Found", "text/plain; charset=utf-8", "", "no-cache", &[])?,
        }
    }
    Ok(())
}

/// Blocks until the next rebuild, then sends an event.
fn send_reload_event(mut stream: &TcpStream, state: &ServerState) -> io::Result<()> {
    stream.write_all(
        b"HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\nCache-Control: no-cache\r\n\r\n",
    )?;
    let initial = *lock(&state.builds);
    let mut builds = lock(&state.builds);
    while *builds == initial {
        builds = state.rebuilt.wait(builds).unwrap_or_else(PoisonError::into_inner);
    }
    stream.write_all(b"data: built\n\n")
}

fn lock<T>(shared: &Mutex<T>) -> MutexGuard<'_, T> {
    shared.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Maps a URL path such as `/app.css` to an existing file.
fn resolve_file(path: &str, folder: &Path) -> Option<PathBuf> {
    let relative = path.strip_prefix('/').filter(|relative| !relative.contains(".."))?;
    Some(folder.join(if relative.is_empty() { "index.html" } else { relative })).filter(|file| file.is_file())
}

fn response_body(file: &Path, state: &ServerState) -> io::Result<Arc<Vec<u8>>> {
    let Some(compressed) = &state.compressed else { return fs::read(file).map(Arc::new) };
    if let Some(content) = lock(compressed).get(file) {
        return Ok(Arc::clone(content));
    }
    let mut brotli =
        brotli::CompressorWriter::new(Vec::new(), BUFFER_BYTES, BROTLI_QUALITY, BROTLI_WINDOW_BITS);
    brotli.write_all(&fs::read(file)?)?;
    let content = Arc::new(brotli.into_inner());
    lock(compressed).insert(file.to_path_buf(), Arc::clone(&content));
    Ok(content)
}

/// Returns the `Cache-Control` value: immutable for versioned assets, and `no-cache` otherwise.
fn cache_control(file: &Path, query: &str) -> &'static str {
    let is_page = file.extension().is_some_and(|extension| extension == "html");
    match query.starts_with("v=") && !is_page {
        true => "public, max-age=31536000, immutable",
        false => "no-cache",
    }
}

fn send_response(
    mut stream: &TcpStream,
    status: &str,
    content_type: &str,
    encoding: &str,
    cache_control: &str,
    content: &[u8],
) -> io::Result<()> {
    let head = format!(
        "HTTP/1.1 {status}\r\nContent-Type: {content_type}\r\nContent-Length: {}\r\n{encoding}Cache-Control: {cache_control}\r\n\
         Vary: Accept-Encoding\r\nX-Content-Type-Options: nosniff\r\n\r\n",
        content.len()
    );
    stream.write_all(head.as_bytes())?;
    stream.write_all(content)
}

/// Returns the media type for a file's extension.
fn media_type(file: &Path) -> &'static str {
    match file.extension().and_then(|extension| extension.to_str()) {
        Some("html") => "text/html; charset=utf-8",
        Some("js") => "text/javascript; charset=utf-8",
        Some("css") => "text/css; charset=utf-8",
        Some("wasm") => "application/wasm",
        Some("svg") => "image/svg+xml",
        Some("png") => "image/png",
        Some("json") => "application/json",
        Some("webmanifest") => "application/manifest+json",
        Some("txt" | "story") => "text/plain; charset=utf-8",
        _ => "application/octet-stream",
    }
}

#[cfg(test)]
mod tests {
    use std::io::Read;

    use super::*;

    /// Sends a GET request and returns the response's head and body.
    fn http_get(server: &Server, path: &str) -> (String, Vec<u8>) {
        let mut stream = TcpStream::connect(server.address).unwrap();
        stream.write_all(format!("GET {path} HTTP/1.1\r\n\r\n").as_bytes()).unwrap();
        stream.shutdown(std::net::Shutdown::Write).unwrap();
        let mut response = Vec::new();
        stream.read_to_end(&mut response).unwrap();
        let end = response.windows(4).position(|it| it == b"\r\n\r\n").unwrap();
        (String::from_utf8(response[..end].to_vec()).unwrap(), response[end + 4..].to_vec())
    }

    #[test]
    fn production_server_compresses_and_sets_cache_headers() {
        let folder = std::env::temp_dir().join(format!("faultscope-host-{}", std::process::id()));
        fs::create_dir_all(&folder).unwrap();
        fs::write(folder.join("app.css"), "p{}".repeat(100)).unwrap();
        let server = Server::production(folder.clone()).unwrap();
        let get = |path: &str| http_get(&server, path);
        let (head, body) = get("/app.css?v=1");
        assert!(head.starts_with("HTTP/1.1 200 OK\r\nContent-Type: text/css"), "{head}");
        assert!(head.contains("Content-Encoding: br") && head.contains("immutable"), "{head}");
        let mut text = String::new();
        brotli::Decompressor::new(&body[..], 4096).read_to_string(&mut text).unwrap();
        assert_eq!(text, "p{}".repeat(100));
        assert!(get("/app.css").0.contains("no-cache"));
        assert!(get("/../app.css").0.starts_with("HTTP/1.1 404"));
        assert!(get("/nothing").0.starts_with("HTTP/1.1 404"));
        fs::remove_dir_all(&folder).unwrap();
    }
    #[test]
    fn development_server_serves_changes_and_reload_events() {
        let folder = std::env::temp_dir().join(format!("faultscope-workshop-{}", std::process::id()));
        fs::create_dir_all(&folder).unwrap();
        let server = Server::development(folder.clone(), 0).unwrap();
        for text in ["one", "two"] {
            fs::write(folder.join("a.js"), text).unwrap();
            let (head, body) = http_get(&server, "/a.js");
            assert!(!head.contains("Content-Encoding"), "{head}");
            assert_eq!(body, text.as_bytes());
        }
        thread::scope(|scope| {
            let page = scope.spawn(|| http_get(&server, "/news"));
            while !page.is_finished() {
                server.notify_rebuilt();
                thread::yield_now();
            }
            assert_eq!(page.join().unwrap().1, b"data: built\n\n");
        });
        fs::remove_dir_all(&folder).unwrap();
    }
}
