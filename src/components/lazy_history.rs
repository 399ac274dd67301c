//! Lazy loading of the history checker and its dialog.

use faultscope_catalogue::ChunkLoadError;
use wasm_split_helpers::wasm_split;

use super::history_dialog::{HistoryDialog, HistoryProps};
use crate::prelude::*;

type HistoryRenderer = fn(HistoryProps) -> Html;

thread_local! {
    static HISTORY: Cell<Option<HistoryRenderer>> = const { Cell::new(None) };
}

#[wasm_split(history, fallible)]
fn load_history_chunk() -> Result<HistoryRenderer, ChunkLoadError> {
    Ok(|props| html! { <HistoryDialog ..props /> })
}

/// Returns the history dialog's renderer, if it has loaded.
pub(crate) fn history_renderer() -> Option<HistoryRenderer> {
    HISTORY.get()
}

/// Loads the chunk that checks histories.
///
/// # Errors
/// Returns [`ChunkLoadError`] if the fetch fails. The call can be retried.
pub(crate) async fn load_history() -> Result<(), ChunkLoadError> {
    HISTORY.set(Some(load_history_chunk().await?));
    Ok(())
}
