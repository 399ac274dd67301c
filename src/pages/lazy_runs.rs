//! Lazy loading of the code that opens runs. The root component and the home page reach it only through
//! [`RunLoader`], which keeps it out of their chunks.

mod run_loader;

use faultscope_catalogue::ChunkLoadError;
use wasm_split_helpers::wasm_split;

use crate::components::error_card::LoadFailure;
use crate::components::import::{ImportFailure, ImportSource, SharedRunError};
use crate::hooks::ProgramCardProps;
use crate::page_context::SharedRun;
use crate::pages::lab::PageKind;
use crate::platform::lazy_code::LocalBoxFuture;
use crate::prelude::*;

/// The interface to the chunk that opens runs.
pub(crate) trait RunLoader {
    /// Returns whether the code that a link needs has loaded.
    fn is_loaded(&self, link: &str) -> bool;
    /// Loads the code that a link needs.
    fn load(&self, link: String) -> LocalBoxFuture<Result<(), ChunkLoadError>>;
    /// Returns whether a link names a compiled program that is not loaded yet.
    fn needs_program(&self, link: &str) -> bool;
    /// Renders the card that loads a compiled program.
    fn program_card(&self, props: ProgramCardProps) -> Html;
    /// Returns [`FullPage`](crate::pages::lab::FullPage), for a chunk that seldom needs it.
    fn page_kind(&self) -> &'static dyn PageKind;
    /// Opens a link leniently, ignoring any parts that cannot be parsed.
    fn open(&self, link: String) -> Result<SharedRun, SharedRunError>;
    /// Opens a link incrementally, yielding to the browser. Returns `None` if it is invalid.
    fn open_incrementally(&self, link: String) -> LocalBoxFuture<Option<SharedRun>>;
}

/// The interface to the chunk that reads files and pasted text.
pub(crate) trait Importer {
    /// Returns the intent that opens the run or history in a file or pasted text.
    fn read(&self, source: ImportSource) -> LocalBoxFuture<Result<Intent, SharedRunError>>;
    /// Reads the input like `read`, and also checks that a run opens with nothing omitted.
    fn read_and_validate(&self, source: ImportSource) -> LocalBoxFuture<Result<Intent, ImportFailure>>;
}

thread_local! {
    static RUN_LOADER: Cell<Option<&'static dyn RunLoader>> = const { Cell::new(None) };
}

#[wasm_split(runs, fallible)]
fn load_runs_chunk() -> Result<&'static dyn RunLoader, ChunkLoadError> {
    Ok(&run_loader::Loader)
}

#[wasm_split(importer, fallible)]
fn load_importer_chunk() -> Result<&'static dyn Importer, ChunkLoadError> {
    Ok(&run_loader::Loader)
}

/// Loads the chunk that reads files and pasted text.
///
/// # Errors
/// Returns [`ChunkLoadError`] if the fetch fails. The call can be retried.
pub(crate) async fn load_importer() -> Result<&'static dyn Importer, ChunkLoadError> {
    // The card that opens a compiled program needs the run loader at once.
    load_runs().await?;
    load_importer_chunk().await
}

/// Returns the run loader, if it has loaded.
pub(crate) fn runs() -> Option<&'static dyn RunLoader> {
    RUN_LOADER.get()
}

/// Loads the chunk that handles runs.
///
/// # Errors
/// Returns [`ChunkLoadError`] if the fetch fails. The call can be retried.
pub(crate) async fn load_runs() -> Result<&'static dyn RunLoader, ChunkLoadError> {
    if runs().is_none() {
        RUN_LOADER.set(Some(load_runs_chunk().await?));
    }
    runs().ok_or(ChunkLoadError)
}

/// Returns the intent that opens the run or history in user input, and checks that a run opens.
///
/// # Errors
/// Returns [`ImportFailure`] if the input is invalid or a chunk fails to load.
pub(crate) async fn read_and_validate(source: ImportSource) -> Result<Intent, ImportFailure> {
    let loader = load_importer().await.map_err(|_| ImportFailure::LoadFailed(LoadFailure::last()))?;
    loader.read_and_validate(source).await
}
