//! `cargo xtask audit`: runs Lighthouse on `dist/`, served with compression and caching, as a phone on a slow
//! network.
//!
//! Accessibility, Best Practices and SEO must score 100. Performance depends on the machine, so it is
//! measured several times and only printed. This task needs Node and npm.

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::{Mutex, PoisonError};

use anyhow::{Context, Result, bail, ensure};
use faultscope_devserver::{Config, Encoding, Server, find_program};
use faultscope_site_shared::paths;
use fs_err as fs;
use serde_json::Value;

use crate::console;
use crate::{brotli, chromium, html, workspace};

/// Lighthouse runs per page. The median performance is reported.
const RUNS: usize = 5;
/// The categories that must score 100.
const REQUIRED_CATEGORIES: [&str; 3] = ["accessibility", "best-practices", "seo"];
/// The audit ID and label of each printed performance metric.
const METRICS: [(&str, &str); 5] = [
    ("first-contentful-paint", "first paint"),
    ("largest-contentful-paint", "largest paint"),
    ("total-blocking-time", "blocked"),
    ("cumulative-layout-shift", "shift"),
    ("speed-index", "speed index"),
];
/// Chromium's flags. The sandbox is unavailable to root in a container.
const CHROMIUM_FLAGS: &str = "--headless=new --no-sandbox --disable-gpu --disable-dev-shm-usage --disable-quic --no-first-run \
                     --disable-background-networking --disable-component-update --disable-sync \
                     --disable-features=WebUIOmniboxPopup,WebUIOmniboxAimPopup,WebUIOmniboxFullPopup,AiModeOmniboxEntryPoint";

/// Audits the home page, a lab, and that lab's chapter in each language.
pub(crate) fn run() -> Result<()> {
    let dist = workspace::dist();
    let index = dist.join("index.html");
    if !index.is_file() {
        bail!("dist/index.html is missing: run `cargo xtask dist` first");
    }
    let lab = first_lab(&fs::read_to_string(&index)?)?;
    let chromium = chromium::ensure_installed()?;
    let lighthouse = ensure_lighthouse()?;
    let encoding = Some(Encoding { name: "br", read: read_compressed });
    let server = Server::start(dist, Config { cache_versioned: true, encoding, ..Config::default() })?;
    let mut failures = Vec::new();
    let chapters = ["en", "zh"].map(|language| paths::chapter(&lab, language));
    for path in [String::new(), format!("#{lab}")].into_iter().chain(chapters) {
        let url = format!("{}{path}", server.url());
        let mut reports = Vec::new();
        for round in 1..=RUNS {
            let description = format!("auditing {} ({round} of {RUNS})", page_label(&path));
            reports.push(console::with_progress(&description, "20 s", || {
                lighthouse_report(&lighthouse, &chromium, &url)
            })?);
        }
        print!("{}", format_summary(&path, &reports)?);
        failures.extend(reports.iter().flat_map(|report| find_failures(report, &path)));
    }
    failures.sort();
    failures.dedup();
    ensure!(failures.is_empty(), "the audit failed:\n{}", failures.join("\n"));
    Ok(())
}

/// Compresses a file once, so that later runs measure only its transfer.
fn read_compressed(file: &Path) -> io::Result<Vec<u8>> {
    static CACHE: Mutex<BTreeMap<PathBuf, Vec<u8>>> = Mutex::new(BTreeMap::new());
    let cache = || CACHE.lock().unwrap_or_else(PoisonError::into_inner);
    if let Some(content) = cache().get(file) {
        return Ok(content.clone());
    }
    let content = brotli::compress(file).map_err(io::Error::other)?;
    cache().insert(file.to_owned(), content.clone());
    Ok(content)
}

fn page_label(path: &str) -> &str {
    if path.is_empty() { "the home page" } else { path }
}

/// Returns the id of the first lab that the static page lists.
fn first_lab(page: &str) -> Result<String> {
    let links = html::attribute_values(page, "a.lab-card", "href")?;
    let lab = links.first().and_then(|url| url.strip_prefix('#'));
    lab.map(str::to_owned).context("dist/index.html has no link to a lab")
}

/// Installs the Lighthouse version pinned in `xtask/audit/package-lock.json` if needed, and returns its entry
/// script.
fn ensure_lighthouse() -> Result<PathBuf> {
    let manifest_dir = workspace::root().join("xtask").join("audit");
    let install_dir = faultscope_npm::tools_dir()?.join("audit");
    let entry = install_dir.join("node_modules").join("lighthouse").join("cli").join("index.js");
    let lock = "package-lock.json";
    let is_pinned = fs::read(install_dir.join(lock)).ok() == fs::read(manifest_dir.join(lock)).ok();
    if is_pinned && entry.is_file() {
        return Ok(entry);
    }
    if find_program("npm").is_none() || find_program("node").is_none() {
        bail!("Lighthouse needs Node and npm in PATH");
    }
    console::with_progress(
        &format!("installing Lighthouse into {}", install_dir.display()),
        "1 min, once",
        || {
            fs::create_dir_all(&install_dir)?;
            for file in ["package.json", lock] {
                fs::copy(manifest_dir.join(file), install_dir.join(file))?;
            }
            console::run(
                Command::new("npm")
                    .args(["ci", "--ignore-scripts", "--no-audit", "--no-fund"])
                    .current_dir(&install_dir),
            )
        },
    )?;
    Ok(entry)
}

/// Runs Lighthouse once and returns its JSON report.
fn lighthouse_report(lighthouse: &Path, chromium: &Path, url: &str) -> Result<Value> {
    let mut command = Command::new("node");
    command
        .arg(lighthouse)
        .arg(url)
        .args(["--output=json", "--quiet", "--form-factor=mobile"])
        .args(["--only-categories=performance,accessibility,best-practices,seo"])
        .arg(format!("--chrome-flags={CHROMIUM_FLAGS}"))
        .env("CHROME_PATH", chromium);
    let output = console::read_stdout(&mut command)?;
    let report: Value = output.parse().context("invalid JSON from Lighthouse")?;
    ensure!(report["runtimeError"].is_null(), "{url}: {}", report["runtimeError"]);
    Ok(report)
}

/// Returns a category's score, from 0 to 100.
fn score(report: &Value, category: &str) -> Result<f64> {
    report["categories"][category]["score"]
        .as_f64()
        .map(|score| (score * 100.0).round())
        .with_context(|| format!("the Lighthouse report has no score for {category}"))
}

/// Formats the scores and the metrics of the median run.
fn format_summary(path: &str, reports: &[Value]) -> Result<String> {
    let mut by_performance = Vec::new();
    for report in reports {
        by_performance.push((score(report, "performance")?, report));
    }
    by_performance.sort_by(|one, other| one.0.total_cmp(&other.0));
    let (median, median_report) = by_performance[by_performance.len() / 2];
    let all: Vec<String> = by_performance.iter().map(|(score, _)| score.to_string()).collect();
    let mut lines =
        format!("\n{}\n  performance {median} (median of {})\n", page_label(path), all.join(", "));
    for (id, name) in METRICS {
        let value = median_report["audits"][id]["displayValue"].as_str();
        lines += &format!("    {name:<14} {}\n", value.unwrap_or("-"));
    }
    for category in REQUIRED_CATEGORIES {
        lines += &format!("  {category} {}\n", score(&reports[0], category)?);
    }
    Ok(lines)
}

/// Lists the required categories that score below 100, and their failing audits.
fn find_failures(report: &Value, path: &str) -> Vec<String> {
    let mut failures = Vec::new();
    for category in REQUIRED_CATEGORIES {
        match score(report, category) {
            Ok(100.0) => continue,
            Ok(score) => {
                failures.push(format!("{}: {category} is {score} instead of 100", page_label(path)));
            }
            Err(error) => failures.push(error.to_string()),
        }
        let refs = report["categories"][category]["auditRefs"].as_array();
        for id in refs.into_iter().flatten().filter_map(|audit| audit["id"].as_str()) {
            let audit = &report["audits"][id];
            if audit["score"].as_f64().is_some_and(|score| score < 1.0) {
                let title = audit["title"].as_str().unwrap_or_default();
                failures.push(format!("{}: {category}: {id}: {title}", page_label(path)));
            }
        }
    }
    failures
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lighthouse_report(performance: f64, seo: f64) -> Value {
        format!(
            r#"{{ "categories": {{
                "performance": {{ "score": {performance}, "auditRefs": [] }},
                "accessibility": {{ "score": 1, "auditRefs": [] }},
                "best-practices": {{ "score": 1, "auditRefs": [] }},
                "seo": {{ "score": {seo}, "auditRefs": [{{ "id": "title" }}, {{ "id": "other" }}] }} }},
               "audits": {{
                "title": {{ "score": 0, "title": "There is no title" }},
                "other": {{ "score": 1, "title": "All is well" }},
                "speed-index": {{ "score": 1, "displayValue": "{performance} s" }} }} }}"#
        )
        .parse()
        .unwrap()
    }

    #[test]
    fn failing_audits_are_listed() {
        assert_eq!(find_failures(&lighthouse_report(0.5, 1.0), ""), [""; 0]);
        let failures = find_failures(&lighthouse_report(1.0, 0.92), "");
        let expected =
            ["the home page: seo is 92 instead of 100", "the home page: seo: title: There is no title"];
        assert_eq!(failures, expected);
    }

    #[test]
    fn summary_uses_median_run() {
        let text =
            format_summary("#a:b", &[0.9, 0.3, 0.7].map(|performance| lighthouse_report(performance, 1.0)))
                .unwrap();
        assert!(text.starts_with("\n#a:b\n  performance 70 (median of 30, 70, 90)\n"), "{text}");
        assert!(text.contains("speed index    0.7 s\n"), "{text}");
        assert!(text.ends_with("  seo 100\n"), "{text}");
    }

    #[test]
    fn finds_first_lab_of_the_shell() {
        assert_eq!(first_lab(r##"<a href="#">home</a>"##).ok(), None);
        // The generator's test `lists_labs_by_family` checks that the shell has this markup.
        let page =
            r##"<a href="#">home</a><a class="lab-card" href="#a"></a><a class="lab-card" href="#b"></a>"##;
        assert_eq!(first_lab(page).unwrap(), "a");
    }
}
