//! `cargo xtask serve`: a development server that rebuilds the site when sources change.

use std::net::{Ipv4Addr, TcpListener};
use std::process::{Command, Stdio};
use std::sync::mpsc::{Receiver, channel};
use std::thread;
use std::time::Duration;

use anyhow::{Context, Result, bail};
use faultscope_devserver::{Config, Server};
use notify::{Event, RecommendedWatcher, RecursiveMode, Watcher};

use crate::console::with_progress;
use crate::labs::{Cli, GeneratedContent};
use crate::site::{BuildMode, CompiledApp};
use crate::tools::Priority;
use crate::{dist, workspace};

const DEFAULT_PORT: u16 = 8080;

/// Time without further changes before a rebuild starts.
const DEBOUNCE: Duration = Duration::from_millis(200);

/// Command-line options.
#[derive(clap::Args, Debug)]
pub(crate) struct Options {
    /// Open the page in the default browser
    #[arg(long)]
    open: bool,
    /// Use this port instead of the first free one from 8080
    #[arg(long, value_parser = clap::value_parser!(u16).range(1..))]
    port: Option<u16>,
    /// Serve the release build, which takes longer to compile
    #[arg(long)]
    release: bool,
}

/// Builds and serves the site, rebuilding on changes until interrupted.
pub(crate) fn run(options: &Options) -> Result<()> {
    let port = match options.port {
        Some(port) if is_free(port) => port,
        Some(port) => bail!("serve: port {port} is in use; choose another with --port"),
        None => first_free_port(is_free)?,
    };
    let mode = if options.release { BuildMode::Release } else { BuildMode::Development };
    let folder = workspace::development_site();
    let (_watcher, changes) = watch_sources().context("cannot watch the sources")?;
    let publish = |app: &CompiledApp, generated: Option<&GeneratedContent>| {
        dist::build_and_replace(&folder, |site| app.write_site(site, generated))
    };
    // The generated content needs a native build of the labs. That starts in the gaps of the page's build, and ends
    // while the page is already being served.
    let build_page = |generated: Option<&GeneratedContent>| {
        with_progress("building the page", "5 min at first, seconds after a change", || {
            let (sender, cli) = channel();
            let app = CompiledApp::compile(mode, || {
                // Sending fails only if the page did not build, and then the CLI is not needed.
                thread::spawn(move || sender.send(Cli::build_unoptimized(Priority::Idle)).is_ok());
            })?;
            publish(&app, generated)?;
            Ok((app, cli))
        })
    };
    let build_extras =
        |app: &CompiledApp, cli: Receiver<Result<Cli>>, published: &mut Option<GeneratedContent>| {
            with_progress(
                "building the course, glossary, search index, posters and playground",
                "3 min at first",
                || {
                    let generated =
                        Some(GeneratedContent::load(&cli.recv().context("building the CLI panicked")??)?);
                    if generated != *published {
                        publish(app, generated.as_ref())?;
                        *published = generated;
                        eprintln!("    reload the page to see them");
                    }
                    Ok(())
                },
            )
        };

    let mut app = Ok(build_page(None)?);
    let server = Server::start(&folder, Config { port, ..Config::default() })
        .with_context(|| format!("cannot listen on port {port}"))?;
    println!("\n    Serving Faultscope at {} (Ctrl+C to stop)\n", server.url());
    if options.open {
        open_in_browser(&server.url());
    }
    let mut generated = None;
    loop {
        if let Err(error) = app.and_then(|(app, cli)| build_extras(&app, cli, &mut generated)) {
            // Keep serving the last successful build.
            eprintln!("error: {error:#}");
        }
        changes.recv().context("the file watcher stopped")?;
        // Debounce: files are often saved in bursts.
        while changes.recv_timeout(DEBOUNCE).is_ok() {}
        app = build_page(generated.as_ref()).inspect(|_| server.notify_rebuilt());
    }
}

/// Watches the sources. The channel receives a message per change until the watcher is dropped.
fn watch_sources() -> Result<(RecommendedWatcher, Receiver<()>)> {
    let (sender, changes) = channel();
    let mut watcher = notify::recommended_watcher(move |event: notify::Result<Event>| {
        // Ignore reads, or the build would trigger itself.
        if event.is_ok_and(|event| !event.kind.is_access()) {
            // Sending fails only during shutdown.
            let _ = sender.send(());
        }
    })?;
    for source in ["index.html", "locales", "src", "static", "crates", "Cargo.toml"] {
        watcher.watch(&workspace::root().join(source), RecursiveMode::Recursive)?;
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

fn is_free(port: u16) -> bool {
    TcpListener::bind((Ipv4Addr::LOCALHOST, port)).is_ok()
}

fn first_free_port(is_free: impl Fn(u16) -> bool) -> Result<u16> {
    let mut ports = DEFAULT_PORT..DEFAULT_PORT + 100;
    let last = ports.end - 1;
    ports
        .find(|port| is_free(*port))
        .with_context(|| format!("serve: no port from {DEFAULT_PORT} to {last} is free"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn skips_ports_in_use() {
        let taken = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
        assert!(!is_free(taken.local_addr().unwrap().port()));
        assert_eq!(first_free_port(|port| port > 8081).unwrap(), 8082);
        assert_eq!(
            first_free_port(|_| false).unwrap_err().to_string(),
            "serve: no port from 8080 to 8179 is free"
        );
    }
}
