//! Lazy loading of the home page's previews. Their code loads when the page is idle or a card is hovered;
//! until then placeholders are shown.

use faultscope_catalogue::{self as catalogue, ChunkLoadError};
use gloo::events::EventListener;
use wasm_split_helpers::wasm_split;

use super::preview::{Preview, PreviewProps};
use crate::prelude::*;

type Renderer = fn(PreviewProps) -> Html;

thread_local! {
    static RENDERER: Cell<Option<Renderer>> = const { Cell::new(None) };
}

#[wasm_split(previews, fallible)]
fn load_previews_chunk() -> Result<Renderer, ChunkLoadError> {
    Ok(|props| html! { <Preview ..props /> })
}

/// A preview, or its placeholder while loading.
#[component]
pub(super) fn LazyPreview(props: &PreviewProps) -> Html {
    let placeholder = use_node_ref();
    let is_hovered = use_state(|| false);
    let rerender = use_force_update();
    {
        let (placeholder, is_hovered) = (placeholder.clone(), is_hovered.setter());
        let eager_lab = props.load_eagerly.then_some(props.run.lab);
        use_effect_with((), move |()| {
            let load = move || {
                let rerender = rerender.clone();
                async move {
                    // A failed load is retried when the card is hovered.
                    if let Ok(render) = load_previews_chunk().await {
                        RENDERER.set(Some(render));
                        rerender.force_update();
                    }
                }
            };
            let card =
                placeholder.cast::<Element>().and_then(|placeholder| placeholder.closest("a").ok().flatten());
            let listeners: Vec<EventListener> = (card.iter())
                .flat_map(|card| ["pointerenter", "focus"].map(|event| (card, event)))
                .map(|(card, event)| {
                    let (load, is_hovered) = (load.clone(), is_hovered.clone());
                    EventListener::new(card, event, move |_| {
                        is_hovered.set(true);
                        spawn_local(load());
                    })
                })
                .collect();
            spawn_local(async move {
                host::wait_for_idle().await;
                if let Some(lab) = eager_lab {
                    // Download the lab alongside the previews' code. If that fails, the preview tries again.
                    spawn_local(async move {
                        let _ = catalogue::load_lab(lab).await;
                    });
                }
                load().await;
            });
            move || drop(listeners)
        });
    }
    match RENDERER.get() {
        Some(render) => {
            render(PreviewProps { load_eagerly: props.load_eagerly || *is_hovered, ..props.clone() })
        }
        None => html! { <div class="preview" ref={placeholder} /> },
    }
}
