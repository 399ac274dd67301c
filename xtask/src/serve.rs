//! `cargo xtask serve`: the page on this machine, built again after every change.

use std::net::{Ipv4Addr, TcpListener};
use std::path::Path;
use std::process::{Command, ExitCode, Stdio};
use std::sync::mpsc::{Receiver, channel};
use std::time::Duration;

use notify::{Event, RecommendedWatcher, RecursiveMode, Watcher};

use crate::console::{Result, Stopwatch};
use crate::host::Host;
use crate::site::{self, Purpose};
use crate::{dist, tools, workspace};

/// The port where people look first.
const USUAL_PORT: u16 = 8080;

/// So long nothing more must have changed before the page is built again.
const QUIET: Duration = Duration::from_millis(200);

/// How the page is served.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Options {
    /// Open the page in the user's browser.
    open: bool,
    /// Serve on this port, or fail; without it, on the first free one from [`USUAL_PORT`] on.
    port: Option<u16>,
    /// Build what would be published, instead of what builds fast.
    release: bool,
}

impl Options {
    /// Reads the arguments behind `serve`.
    pub(crate) fn parse(arguments: &[String]) -> Result<Self> {
        let mut options = Self { open: false, port: None, release: false };
        let mut words = arguments.iter();
        while let Some(word) = words.next() {
            match word.as_str() {
                "--open" => options.open = true,
                "--release" => options.release = true,
                "--port" => options.port = Some(parse_port(words.next())?),
                unknown => return Err(format!("serve: unknown argument `{unknown}`")),
            }
        }
        Ok(options)
    }
}

/// Builds the page, serves it until the program is stopped, and builds it again whenever its sources have changed.
pub(crate) fn run(options: &Options) -> Result<ExitCode> {
    let port = match options.port {
        Some(port) if is_free(port) => port,
        Some(port) => return Err(format!("serve: port {port} is taken; choose another with --port")),
        None => first_free_port(is_free)?,
    };
    tools::wasm_bindgen()?;
    let purpose = if options.release { Purpose::Published } else { Purpose::Workshop };
    let folder = workspace::root().join("target").join("site");
    let (_watcher, changes) = watch()?;
    eprintln!("==> building the page (usually 3 to 4 min the first time, seconds after a change)");
    build(&folder, purpose)?;
    let host = Host::of_workshop(folder.clone(), port).map_err(|error| format!("port {port}: {error}"))?;
    println!("\n    Faultscope is served at {} until Ctrl+C\n", host.url());
    if options.open {
        open(&host.url());
    }
    while changes.recv().is_ok() {
        // Whoever saves one file often saves some more.
        while changes.recv_timeout(QUIET).is_ok() {}
        match build(&folder, purpose) {
            Ok(()) => host.tell_news(),
            // The page that was built last stays where it is until the next change.
            Err(error) => eprintln!("error: {error}"),
        }
    }
    Err("serve: nobody tells any more when a file changes".into())
}

fn build(folder: &Path, purpose: Purpose) -> Result<()> {
    let stopwatch = Stopwatch::start();
    dist::put(folder, |site| site::build(site, purpose, None))?;
    eprintln!("    built in {}", stopwatch.reading());
    Ok(())
}

/// Tells whenever a source of the page has changed, as long as the watcher lives.
fn watch() -> Result<(RecommendedWatcher, Receiver<()>)> {
    let failed = |error: notify::Error| format!("the sources cannot be watched: {error}");
    let (changed, changes) = channel();
    let mut watcher = notify::recommended_watcher(move |event: notify::Result<Event>| {
        // The build itself reads every file.
        if event.is_ok_and(|event| !event.kind.is_access()) {
            // Nobody listens any more only when the program ends.
            let _ = changed.send(());
        }
    })
    .map_err(failed)?;
    for source in ["index.html", "src", "static", "crates", "Cargo.toml"] {
        watcher.watch(&workspace::root().join(source), RecursiveMode::Recursive).map_err(failed)?;
    }
    Ok((watcher, changes))
}

/// Shows the address in the user's browser.
fn open(address: &str) {
    let mut opener = match std::env::consts::OS {
        "macos" => Command::new("open"),
        "windows" => Command::new("explorer"),
        _ => Command::new("xdg-open"),
    };
    let opened = opener.arg(address).stdout(Stdio::null()).stderr(Stdio::null()).spawn();
    if opened.is_err() {
        eprintln!("    there is no {} here: open the address yourself", opener.get_program().display());
    }
}

fn parse_port(word: Option<&String>) -> Result<u16> {
    let word = word.ok_or("serve: --port needs a number")?;
    match word.parse() {
        Ok(port) if port > 0 => Ok(port),
        _ => Err(format!("serve: --port needs a number from 1 to 65535, but got `{word}`")),
    }
}

fn is_free(port: u16) -> bool {
    TcpListener::bind((Ipv4Addr::LOCALHOST, port)).is_ok()
}

fn first_free_port(is_free: impl Fn(u16) -> bool) -> Result<u16> {
    let mut ports = USUAL_PORT..USUAL_PORT + 100;
    let last = ports.end - 1;
    ports
        .find(|port| is_free(*port))
        .ok_or_else(|| format!("serve: no port from {USUAL_PORT} to {last} is free"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(line: &str) -> Result<Options> {
        Options::parse(&line.split_whitespace().map(str::to_owned).collect::<Vec<_>>())
    }

    #[test]
    fn arguments_are_read() {
        assert_eq!(parse(""), Ok(Options { open: false, port: None, release: false }));
        assert_eq!(
            parse("--open --port 9000 --release"),
            Ok(Options { open: true, port: Some(9000), release: true })
        );
    }

    #[test]
    fn wrong_arguments_are_named() {
        assert_eq!(parse("--prot 1"), Err("serve: unknown argument `--prot`".into()));
        assert_eq!(parse("--port"), Err("serve: --port needs a number".into()));
        for port in ["0", "65536", "x"] {
            let message = format!("serve: --port needs a number from 1 to 65535, but got `{port}`");
            assert_eq!(parse(&format!("--port {port}")), Err(message));
        }
    }

    #[test]
    fn a_taken_port_is_passed_over() {
        let taken = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
        assert!(!is_free(taken.local_addr().unwrap().port()));
        assert_eq!(first_free_port(|port| port > 8081), Ok(8082));
        assert_eq!(first_free_port(|_| false), Err("serve: no port from 8080 to 8179 is free".into()));
    }
}
