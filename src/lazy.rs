//! Lazy loading of the pages.
//!
//! The program is split into chunks at functions marked `wasm_split`, and `static/js/chunk-loader.js` fetches them.
//! Anything reachable without such a function lands in the initial chunk.
//!
//! The other such functions are in the catalogue, the extensions, the other `lazy_*`
//! modules, `src/worker.rs`, `src/pages/figure/chart.rs`,
//! `src/pages/lab/embedded.rs` and `src/components/panels/animation_files.rs`.
//! `cargo xtask sizes` checks each chunk's budget.
//!
//! `PageKind` and the controller's `LabCode` keep figures and other pages out of each other's downloads. *Inspect*, the exercises and the
//! SVG writer arrive after the diagram is live, and puzzles or one node's view when they open. In `index.html`, each style sheet's `data-embeds` says whether a
//! `figure` and the `player`, which is any other embed, include it.

use faultscope_catalogue::ChunkLoadError;
use faultscope_catalogue::places::SEARCH_FRAGMENT;
use faultscope_framework::run::lesson_link::BLOCK_PREFIX;
use faultscope_practice::{PracticeLink, setup};
use wasm_split_helpers::wasm_split;
use yew::prelude::*;

use crate::components::diagram::bench::BenchPage;
use crate::extensions;
use crate::hooks::LazyPage;
use crate::page_context::PageRenderer;
use crate::pages::home::Home;
use crate::pages::lazy_figure::load_figure_chunk;
use crate::pages::lazy_practice::load_practice_chunk;
use crate::pages::programmers::ProgrammersPage;
use crate::pages::progress::ProgressPage;
use crate::pages::search::SearchPage;
use crate::platform::lazy_code::LazyCode;

/// The home page.
pub(crate) static HOME: LazyCode<PageRenderer> = LazyCode::new(|| Box::pin(load_home_chunk()));

/// The core's other pages, apart from the lab page.
static PAGES: [LazyPage; 6] = [
    LazyPage { prefixes: &["bench:diagram"], code: LazyCode::new(|| Box::pin(load_bench_chunk())) },
    LazyPage { prefixes: &[SEARCH_FRAGMENT], code: LazyCode::new(|| Box::pin(load_search_chunk())) },
    LazyPage { prefixes: &["programmers"], code: LazyCode::new(|| Box::pin(load_programmers_chunk())) },
    LazyPage { prefixes: &["progress"], code: LazyCode::new(|| Box::pin(load_progress_chunk())) },
    LazyPage {
        prefixes: &[PracticeLink::PREFIX, setup::LINK_PREFIX],
        code: LazyCode::new(|| Box::pin(load_practice_chunk())),
    },
    LazyPage { prefixes: &[BLOCK_PREFIX], code: LazyCode::new(|| Box::pin(load_figure_chunk())) },
];

/// Returns the page of a fragment without its `#`, or `None` if the fragment should be a run.
pub(crate) fn page_of(fragment: &str) -> Option<&'static LazyPage> {
    let mut pages = PAGES.iter().chain(extensions::PAGES.iter().copied());
    pages.find(|page| page.prefixes.iter().any(|prefix| fragment.starts_with(prefix)))
}

#[wasm_split(home, fallible)]
fn load_home_chunk() -> Result<PageRenderer, ChunkLoadError> {
    Ok(|props| html! { <Home ..props /> })
}

#[wasm_split(bench, fallible)]
fn load_bench_chunk() -> Result<PageRenderer, ChunkLoadError> {
    Ok(|props| html! { <BenchPage ..props /> })
}

#[wasm_split(search, fallible)]
fn load_search_chunk() -> Result<PageRenderer, ChunkLoadError> {
    Ok(|props| html! { <SearchPage key={props.fragment.clone()} ..props.clone() /> })
}

#[wasm_split(progress, fallible)]
fn load_progress_chunk() -> Result<PageRenderer, ChunkLoadError> {
    Ok(|props| html! { <ProgressPage ..props /> })
}

#[wasm_split(programmers, fallible)]
fn load_programmers_chunk() -> Result<PageRenderer, ChunkLoadError> {
    Ok(|props| html! { <ProgrammersPage ..props /> })
}
