//! Lazy loading of the pages.
//!
//! The program is split into chunks at functions marked `wasm_split`, and `static/js/chunk-loader.js` fetches them.
//! Anything reachable without such a function lands in the initial chunk.
//!
//! The other such functions are in the catalogue, the other `lazy_*`
//! modules, `src/worker.rs`, `src/pages/figure/chart.rs`,
//! `src/pages/lab/embedded.rs` and `src/components/panels/animation_files.rs`.
//! `cargo xtask sizes` checks each chunk's budget.
//!
//! `PageKind` keeps figures and other pages out of each other's downloads. *Inspect*, the exercises and the SVG writer arrive
//! after the diagram is live, and puzzles when one opens. In `index.html`, each style sheet's `data-embeds` says whether a
//! `figure` and the `player`, which is any other embed, include it.

use std::cell::Cell;

use faultscope_catalogue::ChunkLoadError;
use faultscope_catalogue::places::SEARCH_FRAGMENT;
use faultscope_framework::run::lesson_link::BLOCK_PREFIX;
use faultscope_practice::{PracticeLink, setup};
use wasm_split_helpers::wasm_split;
use yew::prelude::*;

use crate::components::diagram::bench::BenchPage;
use crate::page_context::PageRenderer;
use crate::pages::assignments::AssignmentsPage;
use crate::pages::home::Home;
use crate::pages::lazy_figure::load_figure_chunk;
use crate::pages::lazy_practice::load_practice_chunk;
use crate::pages::programmers::ProgrammersPage;
use crate::pages::search::SearchPage;

/// A page with a chunk of its own, which interprets its URL fragment and sets the document's title.
#[derive(Clone, Copy)]
pub(crate) enum LazyPage {
    Bench,
    Search,
    Programmers,
    Practice,
    Assignments,
    Block,
}

impl LazyPage {
    /// Returns the page of a fragment without its `#`, or `None` if the fragment should be a run.
    pub(crate) fn from_fragment(fragment: &str) -> Option<Self> {
        let prefixes = [
            ("bench:diagram", Self::Bench),
            (SEARCH_FRAGMENT, Self::Search),
            ("programmers", Self::Programmers),
            (PracticeLink::PREFIX, Self::Practice),
            (setup::LINK_PREFIX, Self::Practice),
            ("assignment", Self::Assignments),
            (BLOCK_PREFIX, Self::Block),
        ];
        prefixes.iter().find(|(prefix, _)| fragment.starts_with(prefix)).map(|(_, page)| *page)
    }

    /// Returns the page's renderer, if it has loaded.
    pub(crate) fn renderer(self) -> Option<PageRenderer> {
        PAGES.with(|pages| pages[self as usize].get())
    }

    /// Loads the page's chunk.
    ///
    /// # Errors
    /// Returns [`ChunkLoadError`] if the fetch fails. The call can be retried.
    pub(crate) async fn load(self) -> Result<(), ChunkLoadError> {
        let renderer = match self {
            Self::Bench => load_bench_chunk().await,
            Self::Programmers => load_programmers_chunk().await,
            Self::Search => load_search_chunk().await,
            Self::Practice => load_practice_chunk().await,
            Self::Assignments => load_assignments_chunk().await,
            Self::Block => load_figure_chunk().await,
        }?;
        PAGES.with(|pages| pages[self as usize].set(Some(renderer)));
        Ok(())
    }
}

thread_local! {
    static HOME: Cell<Option<PageRenderer>> = const { Cell::new(None) };
    static PAGES: [Cell<Option<PageRenderer>>; 6] = const { [const { Cell::new(None) }; 6] };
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

#[wasm_split(programmers, fallible)]
fn load_programmers_chunk() -> Result<PageRenderer, ChunkLoadError> {
    Ok(|props| html! { <ProgrammersPage ..props /> })
}

#[wasm_split(assignments, fallible)]
fn load_assignments_chunk() -> Result<PageRenderer, ChunkLoadError> {
    Ok(|props| html! { <AssignmentsPage ..props /> })
}

/// Returns the home page's renderer, if it has loaded.
pub(crate) fn home_renderer() -> Option<PageRenderer> {
    HOME.get()
}

/// Loads the home page chunk.
///
/// # Errors
/// Returns [`ChunkLoadError`] if the fetch fails. The call can be retried.
pub(crate) async fn load_home() -> Result<(), ChunkLoadError> {
    if home_renderer().is_none() {
        HOME.set(Some(load_home_chunk().await?));
    }
    Ok(())
}
