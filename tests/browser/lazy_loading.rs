//! Lazy loading of WebAssembly chunks. A missing or corrupt chunk must not lose the user's run.

use std::path::{Path, PathBuf};

use faultscope_framework::run::link;

use super::embed::EmbedFixture;
use super::harness::{Server, dist_dir, serve, workspace_dir};
use super::lab_page::load_home_figure;
use super::site_fixtures::site_copy;
use crate::prelude::*;

checks![
    Once(chunks_name_no_directory_of_the_builder),
    Once(offline_navigation_resumes_when_back_online),
    Once(chunk_from_another_build_is_rejected),
    Once(failed_sheet_load_can_be_retried),
    Once(failed_experiments_load_can_be_retried),
    Once(only_long_links_load_the_codec),
    Once(figure_opens_a_compressed_link),
    Once(lesson_opens_its_challenge),
    Once(figures_load_only_their_own_code_and_only_once),
    Once(puzzles_do_not_load_the_panels),
    Once(embed_starts_although_the_one_that_was_loading_is_removed),
    Once(embed_starts_after_the_one_that_was_loading_is_removed),
    Once(home_loads_one_lab_when_idle)
];

/// Returns the file names of the chunks requested so far.
fn requested_chunks(page: &mut Page) -> Vec<String> {
    let names = page.requests().into_iter().filter_map(|url| Some(url.split_once("/chunks/")?.1.to_owned()));
    names.collect()
}

fn chunk_path(folder: &Path, chunk: &str) -> PathBuf {
    let mut files = fs::read_dir(folder.join("chunks")).unwrap().map(|file| file.unwrap().path());
    let prefix = format!("{chunk}-");
    files.find(|file| file.file_name().unwrap().to_string_lossy().starts_with(&prefix)).unwrap()
}

fn set_offline(page: &mut Page, offline: bool) {
    let conditions =
        json!({"offline": offline, "latency": 0, "downloadThroughput": -1, "uploadThroughput": -1});
    page.call("Network.emulateNetworkConditions", conditions);
}

/// Opens the first lab at step 40.
fn open_first_lab(site: &Server) -> Page {
    let url = format!("{}#{}", site.url(), spec_at_step(raft(), 40));
    let mut page = Page::open_url(&site.origin(), &url, View::DESKTOP);
    page.wait_for_app();
    wait_for_lab(&mut page, "raft");
    page
}

const ERROR_CARD_JS: &str = "document.querySelector('.error-card[role=alert]')";

fn chunks_name_no_directory_of_the_builder() {
    let target_dir = workspace_dir().join("target");
    for file in fs::read_dir(dist_dir().join("chunks")).unwrap() {
        let path = file.unwrap().path();
        let content = String::from_utf8_lossy(&fs::read(&path).unwrap()).into_owned();
        for directory in [target_dir.to_str().unwrap(), ".cargo/registry"] {
            assert!(!content.contains(directory), "{} contains {directory}", path.display());
        }
    }
}

fn offline_navigation_resumes_when_back_online() {
    let folder = site_copy();
    let site = serve(folder.path().to_owned());
    let mut page = open_first_lab(&site);
    let next = paxos();
    set_offline(&mut page, true);
    page.eval(&format!("location.hash = '{}', true", next.preview_spec));
    page.wait_for(ERROR_CARD_JS);
    assert_eq!(page.eval(&format!("{ERROR_CARD_JS}.querySelector('[data-recovery]')")), json!(null));
    assert_eq!(current_step(&mut page), 40, "the run should be unchanged");
    set_offline(&mut page, false);
    wait_for_lab(&mut page, next.id);
    assert_eq!(page.eval(ERROR_CARD_JS), json!(null));
    drop(page.close()); // Network errors are expected while offline.
}

fn chunk_from_another_build_is_rejected() {
    let folder = site_copy();
    let site = serve(folder.path().to_owned());
    let mut page = open_first_lab(&site);
    let next = paxos();
    let file = chunk_path(folder.path(), next.id);
    let content = fs::read(&file).unwrap();
    let mut corrupted = content.clone();
    *corrupted.last_mut().unwrap() ^= 1;
    fs::write(&file, corrupted).unwrap();
    page.eval(&format!("location.hash = '{}', true", next.preview_spec));
    page.wait_for(&format!("{ERROR_CARD_JS}?.querySelector('[data-recovery=reload]')"));
    assert_eq!(current_step(&mut page), 40, "the run should be unchanged");

    fs::remove_file(&file).unwrap();
    page.click(".error-card button");
    page.wait_for(&format!("{ERROR_CARD_JS}?.querySelector('[data-recovery=reload]')"));

    fs::write(&file, content).unwrap();
    page.click(".error-card button");
    wait_for_lab(&mut page, next.id);
    drop(page.close()); // The rejected chunks cause expected console errors.
}

fn failed_sheet_load_can_be_retried() {
    assert_sheet_opens_after_retry("sheets", "f");
}

fn failed_experiments_load_can_be_retried() {
    assert_sheet_opens_after_retry("raft_experiments", "e");
}

/// Presses the key of a sheet while a chunk that it needs is missing, and retries once the chunk is back.
fn assert_sheet_opens_after_retry(chunk: &str, key: &str) {
    let folder = site_copy();
    let site = serve(folder.path().to_owned());
    let file = chunk_path(folder.path(), chunk);
    let backup = file.with_extension("aside");
    fs::rename(&file, &backup).unwrap();
    let mut page = open_first_lab(&site);
    page.key(key);
    page.wait_for(ERROR_CARD_JS);
    assert_eq!(page.eval("document.querySelector('.sheet')"), json!(null));
    assert_eq!(current_step(&mut page), 40, "the run should be unchanged");

    fs::rename(&backup, &file).unwrap();
    page.click(".error-card button");
    page.wait_for("document.querySelector('.sheet')");
    assert_eq!(page.eval(ERROR_CARD_JS), json!(null));
    drop(page.close()); // The missing chunk causes an expected console error.
}

/// Returns a run spec that is too long for a plain link, and its compressed link.
fn long_run() -> (String, String) {
    let spec = format!("raft:basic;r1;s1{}", ";@900000heal".repeat(200));
    let compressed = link::encode_link(&spec.parse().unwrap());
    (spec, compressed)
}

fn only_long_links_load_the_codec() {
    let (spec, compressed) = long_run();
    for (link, is_long) in [("raft:basic;r1;s1", false), (spec.as_str(), true), (compressed.as_str(), true)] {
        let mut page = Page::open(&format!("#{link}"), View::DESKTOP);
        wait_for_lab(&mut page, "raft");
        page.key("ArrowRight");
        wait_for_url(&mut page, if is_long { "z1." } else { ";t" }, true);
        assert_eq!(
            requested_chunks(&mut page).iter().any(|file| file.starts_with("zlib-")),
            is_long,
            "{link}"
        );
        page.finish();
    }
}

fn figure_opens_a_compressed_link() {
    let (_, link) = long_run();
    let block = format!("<pre><code class=language-faultscope>run {link}\ncontrol crash-leader</code></pre>");
    let fixture = EmbedFixture::new();
    let mut page = fixture.open_html(&block, View::DESKTOP);
    page.wait_for("inside('fault-scope')?.querySelector('canvas[data-painted]')");
    page.finish();
}

fn lesson_opens_its_challenge() {
    let mut page = Page::open("#playground:echo", View::DESKTOP);
    page.wait_for("document.querySelector('.code-task .text-btn')");
    page.click(".code-task .text-btn");
    wait_for_url(&mut page, "playground:broadcast", true);
    page.finish();
}

fn figures_load_only_their_own_code_and_only_once() {
    let block = "<pre><code class=language-faultscope>lab commit\ncontrol crash-coordinator</code></pre>";
    let fixture = EmbedFixture::new();
    let mut page = fixture.open_html(&block.repeat(2), View::DESKTOP);
    page.wait_for(
        "[1, 2].every(n => inside(`fault-scope:nth-of-type(${n})`)?.querySelector('canvas[data-painted]'))",
    );
    let files = requested_chunks(&mut page);
    let mut names: Vec<&str> = files.iter().map(|file| file.split_once('-').unwrap().0).collect();
    names.sort_unstable();
    assert_eq!(names, ["commit", "common", "embed", "figure", "player", "shared"]);
    page.eval("inside('fault-scope').querySelector('.diagram-list button').click(), true");
    page.wait_for("inside('fault-scope').querySelector('.popover .context-action')");
    let added = requested_chunks(&mut page).split_off(files.len());
    assert!(matches!(&added[..], [file] if file.starts_with("menu-")), "{added:?}");
    page.finish();
}

fn puzzles_do_not_load_the_panels() {
    let assert_no_panels = |mut page: Page| {
        let files = requested_chunks(&mut page);
        assert!(files.iter().any(|file| file.starts_with("puzzle-")), "{files:?}");
        assert!(!files.iter().any(|file| file.starts_with("panels-")), "{files:?}");
        page.finish();
    };
    let use_puzzle = |page: &mut Page, document: &str| {
        let find = |selector: &str| format!("{document}?.querySelector('{selector}')");
        page.wait_for(&find("canvas[data-painted]"));
        page.eval(&format!("{}.click(), true", find(".diagram-list button")));
        page.wait_for(&find(".diagram-list [aria-pressed=true]"));
        page.eval(&format!("{}.click(), true", find(".ask-hint")));
        page.wait_for(&format!(
            "{} && {}",
            find(".puzzle-note p:not(.first-instruction)"),
            find(".ask-hint:not([aria-disabled])")
        ));
    };
    let fixture = EmbedFixture::new();
    let source = raft().puzzles.iter().find(|puzzle| puzzle.id == "two-leaders").unwrap();
    for block in ["raft/two-leaders", &source.text.replace('<', "&lt;")] {
        let mut page = fixture.open_html(&format!("<pre class=faultscope>{block}</pre>"), View::DESKTOP);
        use_puzzle(&mut page, "inside('fault-scope')");
        assert_no_panels(page);
    }
    let url = format!("{}faultscope/#raft/two-leaders", fixture.site.url());
    let mut page = Page::open_url(&fixture.site.origin(), &url, View::DESKTOP);
    use_puzzle(&mut page, "document");
    assert_no_panels(page);
}

/// Opens a page with the embeds `first`, whose downloads never end, and `second`. Neither has started to load.
fn open_with_stalled_embed(fixture: &EmbedFixture) -> Page {
    let html = "<fault-scope id=first lab=raft></fault-scope><fault-scope id=second lab=raft></fault-scope>";
    let mut page = fixture.open_cards(html, View::DESKTOP);
    let stall =
        "if (frameElement?.getRootNode().host.id === 'first') window.fetch = () => new Promise(() => {})";
    page.call("Page.addScriptToEvaluateOnNewDocument", json!({ "source": stall }));
    page
}

/// Plays an embed, and waits until it is waiting for a download.
fn start_loading(page: &mut Page, id: &str) {
    page.eval(&format!("{id}.play().catch(() => {{}}), true"));
    page.wait_for(&format!(
        "inside('#{id}')?.querySelector('#loading') && inside('#{id}').readyState === 'complete'"
    ));
}

fn embed_starts_although_the_one_that_was_loading_is_removed() {
    let fixture = EmbedFixture::new();
    let mut page = open_with_stalled_embed(&fixture);
    start_loading(&mut page, "first");
    start_loading(&mut page, "second");
    page.eval("first.remove(), true");
    page.wait_for("inside('#second').querySelector('canvas[data-painted]')");
    page.finish();
}

/// Hydration removes an embed's frame, and only then creates another.
fn embed_starts_after_the_one_that_was_loading_is_removed() {
    let fixture = EmbedFixture::new();
    let mut page = open_with_stalled_embed(&fixture);
    start_loading(&mut page, "first");
    page.eval("first.remove(), true");
    page.eval("second.play().catch(() => {}), true");
    page.wait_for("inside('#second').querySelector('canvas[data-painted]')");
    page.finish();
}

fn home_loads_one_lab_when_idle() {
    let mut page = Page::open("", View::DESKTOP);
    page.settle();
    let is_lab = |name: &String| LABS.iter().any(|lab| name.starts_with(&format!("{}-", lab.id)));
    assert_eq!(requested_chunks(&mut page).iter().filter(|name| is_lab(name)).count(), 0);
    load_home_figure(&mut page);
    assert_eq!(requested_chunks(&mut page).iter().filter(|name| is_lab(name)).count(), 1);
    page.finish();
}
