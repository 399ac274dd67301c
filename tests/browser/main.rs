//! End-to-end tests of the built site in a real browser: `cargo xtask test dist browser`.
//!
//! Each test opens a [`harness::Page`], simulates user input and ends with [`harness::Page::finish`], which
//! fails on any console error, failed request or cross-origin request. Tests are never skipped: without a
//! browser or `dist/` they fail and name what is missing.
//!
//! Each module lists its tests in `checks!`, with a [`harness::Scope`] that selects the labs. Filter by name to
//! run one module (`playback::`) or one lab (`::raft`).
#![allow(clippy::unwrap_used, reason = "a panic is a test failure")]

mod accessibility;
mod addresses;
#[path = "../../extensions/assignments/page/tests/assignments.rs"]
mod assignments;
mod axe;
mod benchmarks;
#[path = "../../extensions/playground/page/tests/binaries.rs"]
mod binaries;
mod chapters;
mod compare;
mod controls;
mod diagram;
mod embed;
mod embed_api;
mod embed_blocks;
mod embed_hosts;
mod exercises;
mod experiments;
mod explain;
mod exports;
mod faults;
mod figures;
mod fingerprints;
mod first_frames;
#[path = "../../extensions/playground/page/tests/go/mod.rs"]
mod go;
mod harness;
mod header;
#[path = "../../extensions/histories/page/tests/history.rs"]
mod history;
mod home;
mod hotspots;
mod hydration;
mod keyboard;
mod lab_page;
mod lab_subset;
mod lazy_loading;
#[path = "../../extensions/assignments/page/tests/learning_platforms.rs"]
mod learning_platforms;
mod legend;
mod lessons;
mod main_paths;
mod malformed_links;
mod memory;
mod missing_browser_features;
mod network_policy;
mod offline;
mod onboarding;
mod panels;
mod phone;
mod playback;
#[path = "../../extensions/playground/page/tests/playground.rs"]
mod playground;
mod practice;
mod prelude;
mod presses;
mod puzzles;
mod reader_colors;
mod responsive;
mod screen_reader;
mod selftest;
mod sheets;
mod shell;
mod single_file;
mod site_fixtures;
mod slow_downloads;
mod smoke;
mod spacetime;
mod stored;
#[path = "../../extensions/assignments/page/tests/stored_work.rs"]
mod stored_work;
mod time_travel;
mod translation;
mod user_lessons;

/// Simulations run 10 to 20% faster with this allocator than with glibc's.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> std::process::ExitCode {
    // These need Go, so they have a step of their own.
    if std::env::var_os(go::PROGRAMS_VARIABLE).is_some() {
        return harness::run(&[go::CHECKS]);
    }
    // These need a site that was built with `--labs`.
    if std::env::var_os(lab_subset::LABS_VARIABLE).is_some() {
        return harness::run(&[lab_subset::CHECKS]);
    }
    // Modules with long tests come first, so that all threads finish at about the same time.
    harness::run(&[
        axe::CHECKS,
        exports::CHECKS,
        memory::CHECKS,
        main_paths::CHECKS,
        accessibility::CHECKS,
        time_travel::CHECKS,
        translation::CHECKS,
        assignments::CHECKS,
        stored::CHECKS,
        stored_work::CHECKS,
        addresses::CHECKS,
        chapters::CHECKS,
        compare::CHECKS,
        controls::CHECKS,
        diagram::CHECKS,
        embed::CHECKS,
        embed_api::CHECKS,
        embed_blocks::CHECKS,
        embed_hosts::CHECKS,
        user_lessons::CHECKS,
        exercises::CHECKS,
        experiments::CHECKS,
        explain::CHECKS,
        faults::CHECKS,
        figures::CHECKS,
        fingerprints::CHECKS,
        first_frames::CHECKS,
        history::CHECKS,
        home::CHECKS,
        hotspots::CHECKS,
        hydration::CHECKS,
        keyboard::CHECKS,
        reader_colors::CHECKS,
        lazy_loading::CHECKS,
        learning_platforms::CHECKS,
        legend::CHECKS,
        lessons::CHECKS,
        malformed_links::CHECKS,
        missing_browser_features::CHECKS,
        offline::CHECKS,
        header::CHECKS,
        onboarding::CHECKS,
        panels::CHECKS,
        phone::CHECKS,
        playback::CHECKS,
        playground::CHECKS,
        binaries::CHECKS,
        practice::CHECKS,
        puzzles::CHECKS,
        network_policy::CHECKS,
        responsive::CHECKS,
        screen_reader::CHECKS,
        selftest::CHECKS,
        sheets::CHECKS,
        shell::CHECKS,
        single_file::CHECKS,
        slow_downloads::CHECKS,
        smoke::CHECKS,
        spacetime::CHECKS,
        benchmarks::CHECKS,
        presses::CHECKS,
    ])
}
