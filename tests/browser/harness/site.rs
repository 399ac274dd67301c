//! A local static file server. It serves under a sub-path so that absolute URLs in the site fail.

use std::io::{self, BufRead, BufReader, Write};
use std::net::{Ipv4Addr, SocketAddr, TcpListener, TcpStream};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};
use std::{fs, thread};

/// The URL prefix of the site.
const SUB_PATH: &str = "/some/course/faultscope/";

/// A directory served over HTTP. The server stops on drop.
pub(crate) struct Site {
    address: SocketAddr,
    is_stopped: Arc<AtomicBool>,
}

impl Site {
    /// Returns the shared server for the built site: `FAULTSCOPE_DIST`, or `dist/` by default.
    ///
    /// # Panics
    /// Panics if the site has not been built.
    pub(crate) fn built() -> &'static Self {
        static SITE: OnceLock<Site> = OnceLock::new();
        SITE.get_or_init(|| {
            // Cargo runs tests in the package directory.
            let folder = std::env::var_os("FAULTSCOPE_DIST").map_or_else(|| "dist".into(), PathBuf::from);
            let index = folder.join("index.html");
            assert!(index.is_file(), "{}: missing; build it with `cargo xtask dist`", index.display());
            Self::serve(folder)
        })
    }

    /// Serves a directory on a free loopback port.
    pub(crate) fn serve(folder: PathBuf) -> Self {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).expect("a loopback port should be free");
        let address = listener.local_addr().expect("a bound listener should have an address");
        let is_stopped = Arc::new(AtomicBool::new(false));
        let site = Self { address, is_stopped: Arc::clone(&is_stopped) };
        let folder: Arc<Path> = folder.into();
        thread::spawn(move || {
            for stream in listener.incoming().map_while(Result::ok) {
                if is_stopped.load(Ordering::Relaxed) {
                    return;
                }
                let folder = Arc::clone(&folder);
                // Use a thread per connection: a browser may leave one response unread until it has read
                // another.
                thread::spawn(move || {
                    // The browser may close a page mid-response, which is not an error.
                    let _ = handle_connection(&stream, &folder);
                });
            }
        });
        site
    }

    /// Returns the URL of the home page.
    pub(crate) fn url(&self) -> String {
        format!("{}{SUB_PATH}", self.origin())
    }

    /// Returns the scheme, host and port.
    pub(crate) fn origin(&self) -> String {
        format!("http://{}", self.address)
    }
}

impl Drop for Site {
    fn drop(&mut self) {
        self.is_stopped.store(true, Ordering::Relaxed);
        // Connect once more so that the listener wakes up and sees the flag.
        let _ = TcpStream::connect(self.address);
    }
}

/// Serves one request.
fn handle_connection(stream: &TcpStream, folder: &Path) -> io::Result<()> {
    let mut request = BufReader::new(stream).lines();
    let request_line = request.next().transpose()?.unwrap_or_default();
    for line in request {
        if line?.is_empty() {
            break;
        }
    }
    let found = requested_file(&request_line, folder)
        .and_then(|file| Some((media_type(&file), fs::read(file).ok()?)));
    match found {
        Some((content_type, content)) => send_response(stream, "200 OK", content_type, &content),
        None => send_response(stream, "404 Not Found", "text/plain", b"not found"),
    }
}

/// Maps a request line, such as `GET /some/course/faultscope/app.css?v=1 HTTP/1.1`, to a file.
fn requested_file(request_line: &str, folder: &Path) -> Option<PathBuf> {
    let url = request_line.split(' ').nth(1)?;
    let path = url.split('?').next()?;
    let relative = path.strip_prefix(SUB_PATH).filter(|relative| !relative.contains(".."))?;
    let index_file = if relative.is_empty() || relative.ends_with('/') { "index.html" } else { "" };
    Some(folder.join(format!("{relative}{index_file}")))
}

fn send_response(mut stream: &TcpStream, status: &str, content_type: &str, content: &[u8]) -> io::Result<()> {
    let length = content.len();
    let head = format!(
        "HTTP/1.1 {status}\r\nContent-Type: {content_type}\r\nContent-Length: {length}\r\nConnection: close\r\n\r\n"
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
