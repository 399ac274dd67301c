//! Lazy loading of the pages, the code that handles runs, the history checker and the worker's request handlers.
//!
//! The program is split into chunks at functions marked `wasm_split`, and `static/chunk-loader.js` fetches them.
//! Anything reachable without such a function lands in the initial chunk, so the root component accesses runs
//! only through the traits below.

pub(crate) mod run_loader;

use std::cell::Cell;
use std::pin::Pin;
use std::rc::Rc;

use faultscope_controller::intent::{ErasedValue, Intent, ThemeChoice};
use faultscope_controller::worker::handlers;
use faultscope_framework::lab::i18n::Lang;
use faultscope_labs::catalogue::ChunkLoadError;
use faultscope_practice::PracticeLink;
use faultscope_scene::Theme;
use wasm_split_helpers::wasm_split;
use web_sys::{File, FileList};
use yew::prelude::*;

use crate::components::diagram::bench::BenchPage;
use crate::components::error_card::LoadFailure;
use crate::components::history_dialog::{HistoryDialog, HistoryProps};
use crate::pages::assignments::AssignmentsPage;
use crate::pages::home::{Home, HomeProps};
use crate::pages::practice::PracticePage;
use crate::platform::binary_store;
use crate::platform::route::UrlWriter;

/// A boxed future that need not be `Send`.
pub(crate) type LocalBoxFuture<T> = Pin<Box<dyn Future<Output = T>>>;

/// The interface to the chunk that opens and imports runs.
pub(crate) trait RunLoader {
    /// Returns the id of the lab that a link needs, if it is not loaded yet.
    fn unloaded_lab(&self, link: &str) -> Option<String>;
    /// Returns whether a link names a compiled program that is not loaded yet.
    fn needs_binary(&self, link: &str) -> bool;
    /// Renders the card that loads a compiled program.
    fn binary_card(&self, props: BinaryProps) -> Html;
    /// Opens a link leniently, ignoring any parts that cannot be parsed.
    fn open(&self, link: String) -> Result<SharedRun, SharedRunError>;
    /// Opens a link incrementally, yielding to the browser. Returns `None` if it is invalid.
    fn open_incrementally(&self, link: String) -> LocalBoxFuture<Option<SharedRun>>;
    /// Returns the intent that opens the run or history in a file or pasted text.
    fn read(&self, source: ImportSource) -> LocalBoxFuture<Result<Intent, SharedRunError>>;
    /// Reads the input like `read`, and also checks that a run opens with nothing omitted.
    fn read_and_validate(&self, source: ImportSource) -> LocalBoxFuture<Result<Intent, ImportFailure>>;
}

/// The root component's interface to an open run.
pub(crate) trait LoadedRun {
    /// Returns the document title, including the open lesson's title if any.
    fn title(&self, lesson: Option<&str>, lang: Lang) -> String;
    /// Returns the run spec, without a cursor.
    fn spec(&self) -> String;
    /// Renders the run's lab page.
    fn page(&self, context: PageContext) -> Html;
    /// Restores the branches stored in the current history entry.
    fn restore_branches(&self);
    /// Pushes a history entry for the run.
    fn push_history(&self);
    /// Writes the run to the URL immediately, before navigating away.
    fn flush_url(&self, url_writer: &UrlWriter);
}

/// The context that the root component passes to a lab page.
pub(crate) struct PageContext {
    pub(crate) lang: Lang,
    /// The user's theme preference.
    pub(crate) theme: ThemeChoice,
    /// The resolved theme in which the diagram is painted.
    pub(crate) resolved_theme: Theme,
    /// Keeps the URL in sync with the run.
    pub(crate) url_writer: Rc<UrlWriter>,
    /// Receives intents that affect the whole application.
    pub(crate) on_intent: Callback<Intent>,
    /// Displays another run.
    pub(crate) on_show_run: Callback<SharedRun>,
    /// The rendered error card, if any.
    pub(crate) error_card: Html,
}

/// A compiled program to load. Nothing is requested while both fields are `None`.
#[derive(Clone, Default, PartialEq)]
pub(crate) struct BinaryRequest {
    /// The link that cannot open without the program.
    pub(crate) link: Option<String>,
    /// The `File` that the user has chosen or dropped.
    pub(crate) file: Option<ErasedValue>,
}

/// Properties of the card that loads a compiled program.
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct BinaryProps {
    pub(crate) request: BinaryRequest,
    /// The displayed run, if any.
    pub(crate) run: Option<SharedRun>,
    pub(crate) lang: Lang,
    /// Receives intents that affect the whole application.
    pub(crate) on_intent: Callback<Intent>,
    pub(crate) dismiss: Callback<()>,
}

/// A type-erased open run, compared by identity.
#[derive(Clone)]
pub(crate) struct SharedRun(pub(crate) Rc<dyn LoadedRun>);

impl PartialEq for SharedRun {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

/// A displayable error from opening or importing a run.
pub(crate) trait RunError {
    /// Formats the error as one sentence.
    fn message(&self, lang: Lang) -> String;
    /// Renders the error as a card.
    fn card(&self, lang: Lang, dismiss: Callback<()>) -> Html;
}

/// A type-erased [`RunError`].
pub(crate) type SharedRunError = Rc<dyn RunError>;

/// User input from which to import a run.
pub(crate) enum ImportSource {
    /// Typed or pasted text.
    Text(String),
    /// A chosen or dropped file.
    File(File),
}

impl ImportSource {
    /// Takes the first file, if any. Call this before resetting a file input, which empties its list.
    pub(crate) fn first_file(files: Option<FileList>) -> Option<Self> {
        files.and_then(|files| files.get(0)).map(Self::File)
    }
}

/// The reason an import failed.
#[derive(Clone)]
pub(crate) enum ImportFailure {
    /// The input contains no valid run.
    Invalid(SharedRunError),
    /// A required chunk failed to load.
    LoadFailed(LoadFailure),
}

impl ImportFailure {
    /// Formats the failure for the user.
    pub(crate) fn message(&self, lang: Lang) -> String {
        match self {
            Self::Invalid(error) => error.message(lang),
            Self::LoadFailed(failure) => failure.message().get(lang).to_owned(),
        }
    }
}

/// A page with a chunk of its own, which interprets its URL fragment and sets the document's title.
#[derive(Clone, Copy)]
pub(crate) enum LazyPage {
    Bench,
    Practice,
    Assignments,
}

impl LazyPage {
    /// Returns the page of a fragment without its `#`, or `None` if the fragment should be a run.
    pub(crate) fn from_fragment(fragment: &str) -> Option<Self> {
        let prefixes = [
            ("bench:", Self::Bench),
            (PracticeLink::PREFIX, Self::Practice),
            ("assignment", Self::Assignments),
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
            Self::Practice => load_practice_chunk().await,
            Self::Assignments => load_assignments_chunk().await,
        }?;
        PAGES.with(|pages| pages[self as usize].set(Some(renderer)));
        Ok(())
    }
}

/// Properties of a [`LazyPage`].
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct PageProps {
    /// The decoded fragment of the latest navigation, without its `#`.
    pub(crate) fragment: String,
    pub(crate) lang: Lang,
    /// The user's theme preference.
    pub(crate) theme: ThemeChoice,
    /// The resolved theme in which diagrams are painted.
    pub(crate) resolved_theme: Theme,
    /// Receives intents that affect the whole application.
    pub(crate) on_intent: Callback<Intent>,
    /// The rendered error card, if any.
    pub(crate) error_card: Html,
    /// Keeps the URL in sync with a run.
    pub(crate) url_writer: Rc<UrlWriter>,
}

type HomeRenderer = fn(HomeProps) -> Html;
type PageRenderer = fn(PageProps) -> Html;
type HistoryRenderer = fn(HistoryProps) -> Html;
type RequestHandler = fn(String) -> LocalBoxFuture<String>;

thread_local! {
    static HOME: Cell<Option<HomeRenderer>> = const { Cell::new(None) };
    static PAGES: [Cell<Option<PageRenderer>>; 3] = const { [const { Cell::new(None) }; 3] };
    static HISTORY: Cell<Option<HistoryRenderer>> = const { Cell::new(None) };
    static RUN_LOADER: Cell<Option<&'static dyn RunLoader>> = const { Cell::new(None) };
}

#[wasm_split(home, fallible)]
fn load_home_chunk() -> Result<HomeRenderer, ChunkLoadError> {
    Ok(|props| html! { <Home ..props /> })
}

#[wasm_split(bench, fallible)]
fn load_bench_chunk() -> Result<PageRenderer, ChunkLoadError> {
    Ok(|props| html! { <BenchPage ..props /> })
}

#[wasm_split(practice, fallible)]
fn load_practice_chunk() -> Result<PageRenderer, ChunkLoadError> {
    Ok(|props| html! { <PracticePage ..props /> })
}

#[wasm_split(assignments, fallible)]
fn load_assignments_chunk() -> Result<PageRenderer, ChunkLoadError> {
    Ok(|props| html! { <AssignmentsPage ..props /> })
}

#[wasm_split(history, fallible)]
fn load_history_chunk() -> Result<HistoryRenderer, ChunkLoadError> {
    Ok(|props| html! { <HistoryDialog ..props /> })
}

#[wasm_split(runs, fallible)]
fn load_runs_chunk() -> Result<&'static dyn RunLoader, ChunkLoadError> {
    Ok(&run_loader::Loader)
}

#[wasm_split(worker, fallible)]
fn load_handlers_chunk() -> Result<RequestHandler, ChunkLoadError> {
    Ok(|request| Box::pin(handlers::load_and_handle(request, binary_store::read)))
}

/// Returns the home page's renderer, if it has loaded.
pub(crate) fn home_renderer() -> Option<HomeRenderer> {
    HOME.get()
}

/// Returns the run loader, if it has loaded.
pub(crate) fn runs() -> Option<&'static dyn RunLoader> {
    RUN_LOADER.get()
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
    let loader = load_runs().await.map_err(|_| ImportFailure::LoadFailed(LoadFailure::last()))?;
    loader.read_and_validate(source).await
}

/// Loads the worker's request handlers and handles one request.
pub(crate) async fn handle_request(request: String) -> String {
    match load_handlers_chunk().await {
        Ok(handler) => handler(request).await,
        Err(_) => "error failed to load the request handlers".to_owned(),
    }
}
