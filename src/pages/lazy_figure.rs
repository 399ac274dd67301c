//! Lazy loading of the page of a block, which embeds and the home page show.

use faultscope_catalogue::ChunkLoadError;
use wasm_split_helpers::wasm_split;
use yew::prelude::*;

use crate::page_context::PageRenderer;
use crate::pages::figure::BlockPage;

/// Loads the page, and returns its renderer.
#[wasm_split(figure, fallible)]
pub(crate) fn load_figure_chunk() -> Result<PageRenderer, ChunkLoadError> {
    Ok(|props| html! { <BlockPage key={props.fragment.clone()} ..props.clone() /> })
}
