//! `cargo xtask serve`: a development server that rebuilds the site when sources change.

use std::net::{Ipv4Addr, TcpListener};
use std::path::Path;
use std::process::{Command, ExitCode, Stdio};
use std::sync::mpsc::{Receiver, channel};
use std::time::Duration;

use notify::{Event, RecommendedWatcher, RecursiveMode, Watcher};

use crate::console::{Result, Stopwatch};
use crate::server::Server;
use crate::site::{self, BuildMode};
use crate::{dist, tools, workspace};

const DEFAULT_PORT: u16 = 8080;

/// Time without further changes before a rebuild starts.
const DEBOUNCE: Duration = Duration::from_millis(200);

/// Command-line options.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Options {
    /// Open the page in the user's browser.
    open: bool,
    /// The exact port to use. Defaults to the first free port from [`DEFAULT_PORT`].
    port: Option<u16>,
    /// Use the release build instead of the faster development build.
    release: bool,
}

impl Options {
    /// Parses the arguments after the subcommand.
    pub(crate) fn parse(arguments: &[String]) -> Result<Self> {
        let mut options = Self { open: false, port: None, release: false };
        let mut args = arguments.iter();
        while let Some(arg) = args.next() {
            match arg.as_str() {
                "--open" => options.open = true,
                "--release" => options.release = true,
                "--port" => options.port = Some(parse_port(args.next())?),
                unknown => return Err(format!("serve: unknown argument `{unknown}`")),
            }
        }
        Ok(options)
    }
}

/// Builds and serves the site, rebuilding on changes until interrupted.
pub(crate) fn run(options: &Options) -> Result<ExitCode> {
    let port = match options.port {
        Some(port) if is_free(port) => port,
        Some(port) => return Err(format!("serve: port {port} is in use; choose another with --port")),
        None => first_free_port(is_free)?,
    };
    tools::ensure_wasm_bindgen()?;
    let mode = if options.release { BuildMode::Release } else { BuildMode::Development };
    let folder = workspace::root().join("target").join("site");
    let (_watcher, changes) = watch_sources()?;
    eprintln!("==> building the page (usually 3 to 4 min the first time, seconds after a change)");
    build(&folder, mode)?;
    let server =
        Server::development(folder.clone(), port).map_err(|error| format!("port {port}: {error}"))?;
    println!("\n    Serving Faultscope at {} (Ctrl+C to stop)\n", server.url());
    if options.open {
        open_in_browser(&server.url());
    }
    while changes.recv().is_ok() {
        // Debounce: files are often saved in bursts.
        while changes.recv_timeout(DEBOUNCE).is_ok() {}
        match build(&folder, mode) {
            Ok(()) => server.notify_rebuilt(),
            // Keep serving the last successful build.
            Err(error) => eprintln!("error: {error}"),
        }
    }
    Err("serve: the file watcher stopped".into())
}

fn build(folder: &Path, mode: BuildMode) -> Result<()> {
    let stopwatch = Stopwatch::start();
    dist::build_and_replace(folder, |site| site::build(site, mode, None))?;
    eprintln!("    built in {}", stopwatch.format_elapsed());
    Ok(())
}

/// Watches the sources. The channel receives a message per change until the watcher is dropped.
fn watch_sources() -> Result<(RecommendedWatcher, Receiver<()>)> {
    let describe_error = |error: notify::Error| format!("cannot watch the sources: {error}");
    let (sender, changes) = channel();
    let mut watcher = notify::recommended_watcher(move |event: notify::Result<Event>| {
        // Ignore reads, or the build would trigger itself.
        if event.is_ok_and(|event| !event.kind.is_access()) {
            // Sending fails only during shutdown.
            let _ = sender.send(());
        }
    })
    .map_err(describe_error)?;
    for source in ["index.html", "src", "static", "crates", "Cargo.toml"] {
        watcher.watch(&workspace::root().join(source), RecursiveMode::Recursive).map_err(describe_error)?;
    }
    Ok((watcher, changes))
}

fn open_in_browser(url: &str) {
    let mut opener = match std::env::consts::OS {
        "macos" => Command::new("open"),
        "windows" => Command::new("explorer"),
        _ => Command::new("xdg-open"),
    };
    let opened = opener.arg(url).stdout(Stdio::null()).stderr(Stdio::null()).spawn();
    if opened.is_err() {
        eprintln!("    cannot run {}; open the URL manually", opener.get_program().display());
    }
}

fn parse_port(arg: Option<&String>) -> Result<u16> {
    let arg = arg.ok_or("serve: --port needs a number")?;
    match arg.parse() {
        Ok(port) if port > 0 => Ok(port),
        _ => Err(format!("serve: --port needs a number from 1 to 65535, but got `{arg}`")),
    }
}

fn is_free(port: u16) -> bool {
    TcpListener::bind((Ipv4Addr::LOCALHOST, port)).is_ok()
}

fn first_free_port(is_free: impl Fn(u16) -> bool) -> Result<u16> {
    let mut ports = DEFAULT_PORT..DEFAULT_PORT + 100;
    let last = ports.end - 1;
    ports
        .find(|port| is_free(*port))
        .ok_or_else(|| format!("serve: no port from {DEFAULT_PORT} to {last} is free"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(line: &str) -> Result<Options> {
        Options::parse(&line.split_whitespace().map(str::to_owned).collect::<Vec<_>>())
    }

    #[test]
    fn parses_arguments() {
        assert_eq!(parse(""), Ok(Options { open: false, port: None, release: false }));
        assert_eq!(
            parse("--open --port 9000 --release"),
            Ok(Options { open: true, port: Some(9000), release: true })
        );
    }

    #[test]
    fn rejects_invalid_arguments() {
        assert_eq!(parse("--prot 1"), Err("serve: unknown argument `--prot`".into()));
        assert_eq!(parse("--port"), Err("serve: --port needs a number".into()));
        for port in ["0", "65536", "x"] {
            let message = format!("serve: --port needs a number from 1 to 65535, but got `{port}`");
            assert_eq!(parse(&format!("--port {port}")), Err(message));
        }
    }

    #[test]
    fn skips_ports_in_use() {
        let taken = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
        assert!(!is_free(taken.local_addr().unwrap().port()));
        assert_eq!(first_free_port(|port| port > 8081), Ok(8082));
        assert_eq!(first_free_port(|_| false), Err("serve: no port from 8080 to 8179 is free".into()));
    }
}
