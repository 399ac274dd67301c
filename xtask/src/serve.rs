//! `cargo xtask serve`: a development server that rebuilds the site when sources change.
//!
//! It listens from the start, and shows a [`StatusPage`] until the site is built and whenever a build fails.

mod status_page;

use std::net::{Ipv4Addr, TcpListener};
use std::process::{Command, Stdio};
use std::sync::mpsc::{Receiver, channel};
use std::time::Duration;

use anyhow::{Context, Result, bail};
use faultscope_devserver::{Config, Server};
use notify::{Event, RecommendedWatcher, RecursiveMode, Watcher};
use status_page::StatusPage;

use crate::console::with_progress;
use crate::content::GeneratedContent;
use crate::postprocess::BuildMode;
use crate::site::{self, CompiledApp};
use crate::{staging, workspace};

const DEFAULT_PORT: u16 = 8080;

/// Time without further changes before a rebuild starts.
const DEBOUNCE: Duration = Duration::from_millis(200);

/// Command-line options.
#[derive(clap::Args, Debug)]
#[group(skip)]
pub(crate) struct Options {
    /// Open the page in the default browser
    #[arg(long)]
    open: bool,
    /// Use this port instead of the first free one from 8080
    #[arg(long, value_parser = clap::value_parser!(u16).range(1..))]
    port: Option<u16>,
    /// Serve the release build, which takes longer to compile
    #[arg(long, conflicts_with = "labs")]
    release: bool,
    #[command(flatten)]
    site: site::Options,
}

/// Builds and serves the site, rebuilding on changes until interrupted.
pub(crate) fn run(options: &Options) -> Result<()> {
    let port = match options.port {
        Some(port) if is_free(port) => port,
        Some(port) => bail!("serve: port {port} is in use; choose another with --port"),
        None => first_free_port(is_free)?,
    };
    let mode = if options.release { BuildMode::Release } else { BuildMode::Development };
    let (_watcher, changes) = watch_sources().context("cannot watch the sources")?;
    let server = Server::start(workspace::development_site(), Config { port, ..Config::default() })
        .with_context(|| format!("cannot listen on port {port}"))?;
    let status = StatusPage::show(&server)?;
    println!("\n    Serving Faultscope at {} (Ctrl+C to stop)\n", server.url());
    if options.open {
        open_in_browser(&server.url());
    }
    let mut published = None;
    loop {
        rebuild(mode, &options.site, &status, &mut published)?;
        changes.recv().context("the file watcher stopped")?;
        // Debounce: files are often saved in bursts.
        while changes.recv_timeout(DEBOUNCE).is_ok() {}
    }
}

/// Builds the site once, and shows it or the build's error. `published` is the generated content that the site has.
fn rebuild(
    mode: BuildMode,
    options: &site::Options,
    status: &StatusPage<'_>,
    published: &mut Option<GeneratedContent>,
) -> Result<()> {
    let publish = |app: &CompiledApp, generated: Option<&GeneratedContent>| {
        staging::build_and_replace(&workspace::development_site(), |site| app.write_site(site, generated))
    };
    // The page does not wait for the generated content, which needs a native build of the labs.
    let mut content = None;
    let app = with_progress("building the page", "3 min at first, seconds after a change", || {
        let total = site::count_packages()?;
        let (app, pending) = site::build(mode, options, &|built| status.set_progress(built, total));
        content = Some(pending);
        app.and_then(|app| publish(&app, published.as_ref()).map(|()| app))
    });
    match &app {
        Ok(_) => status.show_site(),
        Err(error) => status.show_error(error)?,
    }
    let Some(content) = content else { return Ok(()) };
    let description = "building the course, glossary, search index, posters and playground";
    let result = with_progress(description, "2 min at first", || {
        let generated = content.wait();
        // Without a page, the content is of no use, and its errors would repeat those of the page.
        let Ok(app) = &app else { return Ok(()) };
        let generated = Some(generated?);
        if generated != *published {
            publish(app, generated.as_ref())?;
            *published = generated;
            eprintln!("    reload the page to see them");
        }
        Ok(())
    });
    result.or_else(|error| status.show_error(&error))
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
