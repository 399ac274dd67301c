//! Opens what a release stored, from `tests/stored`: browser storage, a progress file, SCORM's saved state and links.
//!
//! The command's tests find the calls of `stored` in this file, to check that no stored file is left out.

use std::path::Path;

use faultscope_assignment::Assignment;
use tempfile::TempDir;

use super::assignments::{drop_js, reload};
use super::binaries::wait_for_text;
use super::harness::{serve, workspace_dir};
use super::learning_platforms::{launch, unpack_package};
use super::playground::wait_for_program;
use crate::prelude::*;

checks![
    Once(progress_in_storage_is_shown),
    Once(preferences_and_drafts_in_storage_are_shown),
    Once(programs_in_storage_keep_their_owners),
    Once(progress_file_is_imported),
    Once(platform_resumes_its_saved_state),
    Once(links_to_runs_open),
    Once(links_to_activities_open),
    Once(link_with_a_clock_set_ahead_says_that_it_differs),
    Once(retired_puzzle_opens_but_is_not_listed)
];

const VIEW: View = View { reduced_motion: true, ..View::TALL };

fn stored(path: &str) -> String {
    fs::read_to_string(workspace_dir().join("tests/stored/0.1.0").join(path)).unwrap()
}

fn storage() -> Value {
    serde_json::from_str(&stored("browser/local-storage.json")).unwrap()
}

/// Returns a link's fragment, without the `#`.
fn fragment(link: &str) -> &str {
    link.trim().split_once('#').map_or(link.trim(), |(_, fragment)| fragment)
}

/// Opens the site in a browser that has the stored `localStorage`.
fn open_with_storage() -> Page {
    let mut page = Page::open_in_new_context("", VIEW);
    page.eval(&format!("Object.assign(localStorage, {}), true", storage()));
    reload(&mut page);
    page
}

/// Loads the page anew at a link, as following it from elsewhere does.
fn follow(page: &mut Page, link: &str) {
    let site = page.eval("location.href.split('#')[0]");
    page.navigate_to_blank();
    page.navigate(&format!("{}#{}", site.as_str().unwrap(), fragment(link)));
    page.wait_for_app();
}

fn wait_for_element(page: &mut Page, selector: &str) {
    page.wait_for(&format!("document.querySelector({})", json!(selector)));
}

fn wait_for_value(page: &mut Page, selector: &str, value: &str) {
    page.wait_for(&format!("document.querySelector({})?.value === {}", json!(selector), json!(value)));
}

fn has_element(page: &mut Page, selector: &str) -> bool {
    page.eval(&format!("!!document.querySelector({})", json!(selector))) == true
}

/// Opens the assignment with every kind of item, and continues as one of its students.
fn continue_as(page: &mut Page, name: &str) {
    follow(page, &stored("assignments/every-kind/link.txt"));
    wait_for_element(page, ".known-name, .sign-out");
    if has_element(page, ".sign-out") {
        page.click(".sign-out");
    }
    let button = format!(
        "[...document.querySelectorAll('.known-name')].find(it => it.textContent.includes('{name}'))"
    );
    page.wait_for(&button);
    page.eval(&format!("{button}.click(), true"));
    wait_for_text(page, ".student-name", name);
}

/// Checks what both the storage and the progress file hold.
fn assert_progress(page: &mut Page) {
    follow(page, "ring");
    wait_for_element(page, "[data-lesson=hash-ring] .pass");

    follow(page, "practice:ring");
    wait_for_element(page, "a[href='#ring/two-owners'] .is-complete");
    let streaks = "['owner', 'join'].map(id => document.querySelectorAll(`a[href$='/${id}'] [data-state=right]`).length)";
    assert_eq!(page.eval(streaks), json!([3, 1]));

    follow(page, "assignments");
    wait_for_text(page, "a[href*=\"#assignments/assignment:\"]", "Week 1: 哈希环");

    for (name, score) in [("Ada Example", "7 / 7"), ("李明", "1 / 7")] {
        continue_as(page, name);
        page.fast_forward_until(&format!("document.querySelector('.total').textContent.endsWith('{score}')"));
    }
    // The second student has made one move in the puzzle.
    page.click(".item-list li:nth-child(4) a");
    wait_for_text(page, ".move-lines", "20");
}

fn progress_in_storage_is_shown() {
    let mut page = open_with_storage();
    assert_progress(&mut page);
    follow(&mut page, "play:raft");
    wait_for_text(&mut page, ".challenges .count", "1/3");
    page.finish();
}

fn preferences_and_drafts_in_storage_are_shown() {
    let mut page = open_with_storage();
    let root = page.eval("(root => [root.lang, root.dataset.theme])(document.documentElement)");
    assert_eq!(root, json!(["zh-CN", "dark"]));

    follow(&mut page, &stored("runs/raft.run"));
    wait_for_element(&mut page, ".inspect-handle[aria-expanded=true]");
    open_tab(&mut page, "events");
    wait_for_element(&mut page, ".statistics .collapse-btn[aria-expanded=true]");

    choose_from_menu(&mut page, ".share");
    page.click(".sheet .record");
    page.wait_for(&format!(
        "document.querySelector('#lesson-block')?.value.includes({})",
        json!(stored("authors/recorded.lesson").trim())
    ));

    follow(&mut page, "assignments");
    wait_for_value(&mut page, "#assignment-title", "Week 2");
    wait_for_element(&mut page, ".chosen li:nth-child(2):last-child");
    wait_for_value(&mut page, ".chosen li select", "skill.raft.votes.3");
    page.finish();
}

fn programs_in_storage_keep_their_owners() {
    let (mut page, storage) = (open_with_storage(), storage());
    let wait_for_stored = |page: &mut Page, key: &str| {
        wait_for_program(page, storage[format!("faultscope.code.{key}")].as_str().unwrap());
    };
    follow(&mut page, "playground:unique-ids");
    wait_for_stored(&mut page, "unique-ids");
    page.click(".restore-version");
    wait_for_stored(&mut page, "unique-ids.previous");

    for (name, owner) in [("李明", "李明"), ("Ada Example", "adaexample")] {
        continue_as(&mut page, name);
        page.click(".item-list li:nth-child(5) a");
        wait_for_stored(&mut page, &format!("echo@3797449931.{owner}"));
    }
    page.click(".restore-version");
    wait_for_stored(&mut page, "echo.previous@3797449931.adaexample");
    page.finish();
}

fn progress_file_is_imported() {
    let mut page = Page::open_in_new_context("#progress", VIEW);
    wait_for_element(&mut page, "#import-progress");
    page.eval(&drop_js(&[stored("browser/faultscope-progress.json")]));
    wait_for_element(&mut page, ".transfer-status:not(:empty)");
    assert_progress(&mut page);
    page.finish();
}

/// The teacher has replaced the package with one from this version, and the platform has kept the student's state.
fn platform_resumes_its_saved_state() {
    let saved: Value = serde_json::from_str(&stored("browser/scorm.json")).unwrap();
    let folder = TempDir::new().unwrap();
    unpack_package(&Assignment::parse(saved["assignment"].as_str().unwrap()).unwrap(), folder.path());
    let library = std::env::var_os("FAULTSCOPE_SCORM").expect("run `cargo xtask test browser`");
    fs::copy(Path::new(&library).join("scorm12.min.js"), folder.path().join("scorm12.min.js")).unwrap();
    let platform = include_str!("../../extensions/assignments/page/tests/learning_platform.html");
    fs::write(folder.path().join("platform.html"), platform).unwrap();
    let server = serve(folder.path().to_owned());
    let mut page = Page::open_url(&server.origin(), &format!("{}platform.html", server.url()), View::DESKTOP);

    page.eval(&format!("records.s17 = {{ cmi: {} }}, true", saved["cmi"]));
    launch(&mut page, "index.html", "s17", 2);
    let summary = page.eval("inBar('#exit').click(), summary(records.s17)");
    assert_eq!(summary, json!(["67", "incomplete", "suspend", true]));
    page.finish();
}

fn links_to_runs_open() {
    let mut page = Page::open_in_new_context("", VIEW);
    for (link, lab, step, shown) in [
        (stored("links/run.txt"), "commit", 40, "oslo"),
        (stored("links/compressed.txt"), "raft", 400, "n3"),
        (stored("links/comparison.txt"), "raft", 80, "n3"),
        (stored("links/playground.txt"), "playground", 60, "n1"),
    ] {
        follow(&mut page, &link);
        wait_for_lab(&mut page, lab);
        wait_for_step(&mut page, step);
        assert!(diagram_svg(&mut page).contains(shown), "{link}");
        let diagrams = page.eval("document.querySelectorAll('.diagram-canvas').length");
        assert_eq!(diagrams, if link.contains("&vs=") { 2 } else { 1 }, "{link}");
        assert!(!has_element(&mut page, ".notice span"), "{link}");
    }
    page.wait_for(
        "document.querySelector('.CodeMirror')?.CodeMirror.getValue().startsWith('// Shared by link')",
    );
    page.finish();
}

fn links_to_activities_open() {
    let mut page = Page::open_in_new_context("", VIEW);
    for link in [stored("links/lesson.txt"), stored("links/lesson-with-run.txt")] {
        follow(&mut page, &link);
        wait_for_element(&mut page, ".step-dots .current-step:nth-child(3)");
        wait_for_step(&mut page, 23);
        assert!(!has_element(&mut page, ".notice span"), "{link}");
    }

    follow(&mut page, &stored("links/own-lesson.txt"));
    wait_for_lesson_text(&mut page);
    wait_for_text(&mut page, ".narration", "Three servers have elected a leader.");
    follow(&mut page, &stored("links/own-puzzle.txt"));
    wait_for_text(&mut page, "#puzzle-title", "Elect two leaders in one term");
    follow(&mut page, &stored("links/puzzle-win.txt"));
    wait_for_element(&mut page, ".puzzle.won");

    follow(&mut page, &stored("links/setup.txt"));
    wait_for_value(&mut page, "[name=logs]", "1 1 3");

    // Only the first choice was right.
    follow(&mut page, &stored("links/practice.txt"));
    page.click(".figure-choice [data-choice='0']");
    page.click(".question-check");
    wait_for_element(&mut page, ".question-feedback.is-correct");
    page.finish();
}

fn link_with_a_clock_set_ahead_says_that_it_differs() {
    let link = stored("links/playground-clock-set-ahead.txt");
    let mut page = Page::open_in_new_context(&format!("#{}", fragment(&link)), VIEW);
    wait_for_lab(&mut page, "playground");
    wait_for_step(&mut page, 60);
    wait_for_text(&mut page, ".notice span", "the run differs");
    page.finish();
}

fn retired_puzzle_opens_but_is_not_listed() {
    let title = "Lose a write during a handover";
    let mut page = Page::open_in_new_context("#ring/lost-in-handover", VIEW);
    wait_for_text(&mut page, "#puzzle-title", title);
    follow(&mut page, &stored("links/retired-puzzle-win.txt"));
    wait_for_element(&mut page, ".puzzle.won");

    follow(&mut page, &stored("assignments/retired-puzzle/link.txt"));
    wait_for_element(&mut page, "#student-name");
    page.eval(&drop_js(&[stored("assignments/retired-puzzle/hand-ins/retired-puzzle.hand-in.json")]));
    page.click(".known-name");
    wait_for_text(&mut page, ".total", "2 / 4");
    page.click(".item-list li:nth-child(3) a");
    wait_for_text(&mut page, "#puzzle-title", title);

    for (link, list) in [("practice:ring", ".practice-overview"), ("assignments/ring", ".builder")] {
        follow(&mut page, link);
        wait_for_text(&mut page, list, "Retire a server");
        assert!(!text_content(&mut page, list).contains(title), "{link}");
    }
    follow(&mut page, "ring/unknown");
    wait_for_text(&mut page, ".lesson [role=alert]", "two-owners");
    assert!(!text_content(&mut page, ".lesson [role=alert]").contains("lost-in-handover"));
    page.finish();
}
