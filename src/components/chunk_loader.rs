//! The stand-in for a component whose code has yet to load.

use gloo::events::EventListener;

use super::error_card::{LoadFailure, load_failure_card};
use crate::platform::lazy_code::Load;
use crate::prelude::*;

/// Properties of [`ChunkLoader`].
#[derive(PartialEq, Properties)]
pub(crate) struct ChunkLoaderProps {
    pub(crate) code: &'static dyn Load,
    pub(crate) lang: Lang,
    pub(crate) on_intent: Callback<Intent>,
    /// Renders what has loaded, for a parent that ignores [`Intent::PanelLoaded`].
    #[prop_or_default]
    pub(crate) content: Option<Callback<(), Option<Html>>>,
}

/// Loads a chunk and sends [`Intent::PanelLoaded`], or shows an error card with a retry button. It also tries again when the connection returns.
#[component]
pub(crate) fn ChunkLoader(props: &ChunkLoaderProps) -> Html {
    let load_error = use_state(|| None::<LoadFailure>);
    let refresh = use_force_update();
    let code = props.code;
    let lang = props.lang;
    let on_intent = &props.on_intent;
    let load = callback!([load_error = load_error.setter(), on_intent], move |()| {
        let load_error = load_error.clone();
        let refresh = refresh.clone();
        let on_intent = on_intent.clone();
        spawn_local(async move {
            match code.load().await {
                Ok(()) => {
                    refresh.force_update();
                    on_intent.emit(Intent::PanelLoaded);
                }
                Err(_) => load_error.set(Some(LoadFailure::last())),
            }
        });
    });
    let start = load.clone();
    use_effect_with(code, move |_| {
        start.emit(());
        let listener = EventListener::new(&gloo::utils::window(), "online", move |_| start.emit(()));
        move || drop(listener)
    });
    match (props.content.as_ref().and_then(|content| content.emit(())), *load_error) {
        (Some(content), _) => content,
        (None, None) => Html::default(),
        (None, Some(failure)) => {
            let dismiss = callback!([load_error = load_error.setter()], move |()| load_error.set(None));
            let refresh = load.reform(|()| ());
            load_failure_card(failure, lang, &refresh, &dismiss)
        }
    }
}
