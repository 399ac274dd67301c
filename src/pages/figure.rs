//! The page of a fenced block that the element cannot read by itself, which is usually a figure.

mod chart;

use faultscope_catalogue as catalogue;
use faultscope_controller::setup::block_fragment;
use faultscope_controller::url::{self, HOME_PREFIX, HistoryEntry, Route};
use faultscope_framework::run::lesson_link::{self, BLOCK_PREFIX, STATE_SEPARATOR};
use faultscope_framework::run::link;
use faultscope_lab::i18n::LocalizedString;
use faultscope_lesson::block::{BlockError, Embed};
use faultscope_lesson::import::ImportError;
use faultscope_lesson::narrator::Script;

use crate::components::block_view::mistake_card;
use crate::components::error_card::LoadFailure;
use crate::components::narrator_script::fetch_script;
use crate::page_context::{PageProps, PageRenderer};
use crate::pages::lab::figure::{FigurePage, FigureProps};
use crate::pages::lab::{LabPage, PageKind};
use crate::pages::{lazy_practice, lazy_runs};
use crate::platform::route::UrlWriter;
use crate::platform::styles;
use crate::prelude::*;

/// An open block.
#[derive(Clone)]
enum Content {
    Run(SessionHandle, &'static dyn PageKind, Option<FigureProps>),
    /// A setup, with the fragment that its page opens.
    Setup(PageRenderer, String),
    Chart(chart::Renderer),
}

/// Returns the function that writes a figure's saved state into the address of the home page, or else of the block's own.
fn address_writer(block: &str, lab: &Lab, url_writer: Rc<UrlWriter>) -> Callback<Option<String>> {
    let page =
        if route::current() == Route::Home { format!("{HOME_PREFIX}{}", lab.id) } else { block.to_owned() };
    Callback::from(move |saved_state: Option<String>| {
        let text = match saved_state {
            Some(state) => format!("{page}{STATE_SEPARATOR}{state}"),
            None if route::fragment_text().contains(STATE_SEPARATOR) => page.clone(),
            // An untouched figure leaves the address as it is.
            None => return url_writer.reset(),
        };
        url_writer.schedule(move || HistoryEntry { fragment: url::fragment(&text), state: String::new() });
    })
}

/// Loads what the block in a fragment needs, and opens it.
async fn open(fragment: &str, url_writer: Rc<UrlWriter>) -> Result<Content, LocalizedString> {
    let mistake = |error: BlockError| LocalizedString::from_fn(&|lang| error.message(lang));
    let not_loaded = || LocalizedString::from_fn(&|lang| LoadFailure::last().message().get(lang).to_owned());
    let (fragment, saved_state) = lesson_link::split_state(fragment);
    let text = fragment.strip_prefix(BLOCK_PREFIX).and_then(lesson_link::decode);
    let text =
        text.ok_or_else(|| LocalizedString::from_fn(&|lang| ImportError::DamagedLesson.message(lang)))?;
    if link::needs_codec(&text) || saved_state.is_some_and(link::needs_codec) {
        catalogue::load_link_codec().await.map_err(|_| not_loaded())?;
    }
    let block = catalogue::parse_block(&text).map_err(mistake)?;
    let lab = catalogue::load_lab(block.lab_id()).await.ok().flatten().ok_or_else(not_loaded)?;
    if block.is_setup() {
        let setup = block.open_setup(lab).map_err(mistake)?;
        let render = lazy_practice::load_practice_chunk().await.map_err(|_| not_loaded())?;
        return Ok(Content::Setup(render, block_fragment(&setup, saved_state)));
    }
    if block.is_experiment() {
        let open = chart::load(lab).await.map_err(|_| not_loaded())?;
        return open(&block, lab).map(Content::Chart).map_err(mistake);
    }
    let script = if block.is_figure() { fetch_script(lab.id).await? } else { Script::default() };
    Ok(match block.open(lab, script).map_err(mistake)? {
        Embed::Run(session) => {
            let loader = lazy_runs::load_runs().await.map_err(|_| not_loaded())?;
            Content::Run(SessionHandle::new(*session), loader.page_kind(), None)
        }
        Embed::Figure(figure) => {
            let on_change = (!host::is_embedded()).then(|| address_writer(fragment, lab, url_writer));
            let start = SessionHandle::new(figure.start.fork());
            Content::Run(start, &FigurePage, Some(FigureProps::new(*figure, saved_state, on_change)))
        }
    })
}

/// Shows a block, or its first mistake. Its key must be its fragment.
#[component]
pub(crate) fn BlockPage(props: &PageProps) -> Html {
    let PageProps { fragment, lang, theme, resolved_theme, on_intent, error_card, url_writer } =
        props.clone();
    let state = use_state(|| None);
    let set_state = state.setter();
    let writer = url_writer.clone();
    use_effect_with((), move |()| {
        styles::adopt("figure", include_str!("../../static/css/figure.css"));
        spawn_local(async move { set_state.set(Some(open(&fragment, writer).await)) });
    });
    match (*state).clone() {
        None => Html::default(),
        Some(Err(message)) => mistake_card(message.get(lang), lang),
        Some(Ok(Content::Setup(render, fragment))) => render(PageProps { fragment, ..props.clone() }),
        Some(Ok(Content::Chart(render))) => render(lang),
        Some(Ok(Content::Run(opened, kind, figure))) => {
            let on_show_run = callback!([figure], move |opened| state.set(Some(Ok(Content::Run(
                opened,
                kind,
                figure.clone()
            )))));
            // With an observer, the URL keeps the block.
            let observer = Callback::noop();
            html! { <LabPage {opened} {kind} {figure} {lang} {theme} {resolved_theme} {url_writer} {on_intent} {on_show_run} {error_card} {observer} /> }
        }
    }
}
