//! `cargo xtask serve`: a development server that rebuilds the site when sources change.
//!
//! It listens from the start, and shows a [`StatusPage`] until the site is built and whenever the page fails to
//! compile.

mod status_page;

use std::net::{Ipv4Addr, TcpListener};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::mpsc::{Sender, channel};
use std::thread;
use std::time::Duration;

use anyhow::{Context, Result, bail};
use faultscope_devserver::{Config, Server};
use faultscope_site_shared::paths::CHAPTER_CHECKS_FILE;
use notify::{RecommendedWatcher, RecursiveMode, Watcher};
use status_page::StatusPage;

use crate::console::with_progress;
use crate::content::{self, GeneratedContent};
use crate::postprocess::BuildMode;
use crate::site::{self, CompiledApp, ContentStart};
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
    #[arg(long)]
    release: bool,
    #[command(flatten)]
    content: content::Options,
}

/// Builds and serves the site, rebuilding on changes until interrupted.
pub(crate) fn run(options: &Options) -> Result<()> {
    let port = match options.port {
        Some(port) if is_free(port) => port,
        Some(port) => bail!("serve: port {port} is in use; choose another with --port"),
        None => first_free_port(is_free)?,
    };
    let mode = if options.release { BuildMode::Release } else { BuildMode::Development };
    let (sender, events) = channel();
    let _watcher = watch_sources(sender.clone()).context("cannot watch the sources")?;
    let server = Server::start(workspace::development_site(), Config { port, ..Config::default() })
        .with_context(|| format!("cannot listen on port {port}"))?;
    let status = StatusPage::show(&server)?;
    println!("\n    Serving Faultscope at {} (Ctrl+C to stop)\n", server.url());
    if options.open {
        open_in_browser(&server.url());
    }
    let publish = |app: &CompiledApp, generated: Option<&GeneratedContent>| {
        staging::build_and_replace(&workspace::development_site(), |site| app.write_site(site, generated))
    };
    // The build will fail for the same reason, and must be able to show that on the page.
    let total = site::count_packages(&options.content.labs)
        .inspect_err(|error| eprintln!("warning: {error:#}"))
        .unwrap_or(0);
    let mut published = None;
    for build in 0.. {
        // Neither the page nor the next build waits for the generated content, which needs a native build of the labs.
        let (content_start, usual_time) = match build {
            0 => (ContentStart::WithApp, "4 to 6 min in a fresh clone"),
            _ => (ContentStart::AfterApp, "under a minute"),
        };
        let app = with_progress("building the page", usual_time, || {
            // The last unit of progress is running wasm-bindgen.
            let on_built = |built: usize| status.set_progress(built.min(total), total + 1);
            let (app, content) = site::build(mode, &options.content, content_start, &on_built);
            let sender = sender.clone();
            // Sending fails only during shutdown.
            thread::spawn(move || {
                sender.send(Event::Generated { build, content: content.wait().map(Box::new) }).is_ok()
            });
            app.and_then(|app| publish(&app, published.as_ref()).map(|()| app))
        });
        match &app {
            Ok(_) => status.show_site(),
            Err(error) => status.show_error(error)?,
        }
        if app.is_ok() {
            eprintln!(
                "==> checking the lessons, and generating the home page, essays, pictures and search (usually {})",
                if published.is_none() { "2 to 4 min" } else { "under a minute" }
            );
        }
        while let Event::Generated { build: origin, content } = events.recv()? {
            // Without a page, the content is of no use.
            let Some(app) = app.as_ref().ok().filter(|_| origin == build) else { continue };
            let result = content.and_then(|content| {
                if published.as_ref() == Some(&*content) {
                    eprintln!("    the generated content is unchanged");
                } else {
                    publish(app, Some(&content))?;
                    published = Some(*content);
                    eprintln!("    the generated content is ready; reload the page to see it");
                }
                Ok(())
            });
            // The page stays, because the usual cause is a changed rule whose effect the user is watching there.
            if let Err(error) = result {
                eprintln!("error: {error:#}");
                eprintln!(
                    "    the page has your change, but its essays, pictures and search were not updated"
                );
                eprintln!(
                    "    if you changed a protocol, undo that or update the lesson, puzzle or essay that relied on it"
                );
            }
        }
        // Debounce: files are often saved in bursts.
        while events.recv_timeout(DEBOUNCE).is_ok() {}
    }
    Ok(())
}

/// Something that the server waits for.
enum Event {
    SourceChanged,
    /// The content of the build with this 0-based number is ready.
    Generated {
        build: u64,
        content: Result<Box<GeneratedContent>>,
    },
}

/// Reports each change to the sources until the watcher is dropped.
fn watch_sources(sender: Sender<Event>) -> Result<RecommendedWatcher> {
    let mut watcher = notify::recommended_watcher(move |event: notify::Result<notify::Event>| {
        // Ignore reads, or the build would trigger itself.
        if event
            .is_ok_and(|event| !event.kind.is_access() && !is_only_tests(&workspace::root(), &event.paths))
        {
            // Sending fails only during shutdown.
            let _ = sender.send(Event::SourceChanged);
        }
    })?;
    for source in ["index.html", "locales", "src", "static", "crates", "extensions", "labs", "Cargo.toml"] {
        watcher.watch(&workspace::root().join(source), RecursiveMode::Recursive)?;
    }
    Ok(watcher)
}

/// Returns whether there are `paths`, and all are tests that the site does not use.
fn is_only_tests(root: &Path, paths: &[PathBuf]) -> bool {
    let is_test =
        |path: &Path| path.iter().any(|name| name == "tests") && !path.ends_with(CHAPTER_CHECKS_FILE);
    !paths.is_empty() && paths.iter().all(|path| path.strip_prefix(root).is_ok_and(is_test))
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
    fn tests_and_their_data_cause_no_build() {
        let root = Path::new("tests/clone");
        let is_ignored =
            |names: &[&str]| is_only_tests(root, &Vec::from_iter(names.iter().map(|it| root.join(it))));
        assert!(is_ignored(&["labs/ring/tests/data/golden.txt"]));
        assert!(!is_ignored(&["labs/ring/tests/data/golden.txt", "labs/ring/src/lib.rs"]));
        // An event without a path means that changes may have been missed.
        assert!(!is_ignored(&[]));
    }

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
