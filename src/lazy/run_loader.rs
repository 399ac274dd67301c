//! Implements the root component's interface for opening and displaying runs. Loaded with the first run.

use std::rc::Rc;

use faultscope_controller::intent::{ErasedValue, HistoryInput, Intent};
use faultscope_controller::session_handle::SessionHandle;
use faultscope_controller::url::HistoryEntry;
use faultscope_controller::view::import::{is_binary, is_history, missing_binary, validate_spec};
use faultscope_framework::analysis::assumptions;
use faultscope_framework::lab::i18n::Lang;
use faultscope_framework::run::import::ImportError;
use faultscope_framework::run::{import, lesson, link};
use faultscope_labs::catalogue;
use faultscope_sim::MAX_SPEC_BYTES;
use gloo::timers::future::TimeoutFuture;
use js_sys::Uint8Array;
use wasm_bindgen_futures::JsFuture;
use yew::prelude::*;

use crate::components::error_card::{InvalidRun, LoadFailure, invalid_run_card};
use crate::lazy::{
    BinaryProps, ImportFailure, ImportSource, LoadedRun, LocalBoxFuture, PageContext, RunError, RunLoader,
    SharedRun, SharedRunError,
};
use crate::pages::lab::LabPage;
use crate::pages::lab::lazy_panels::{LazyPanel, LazyView};
use crate::platform::route;
use crate::platform::route::UrlWriter;
use crate::strings;

/// The size of the first batch of steps when opening the initial run. Each later batch doubles.
const FIRST_BATCH_STEPS: u64 = 64;
/// The size of the last batch. The lab page simulates any remaining steps.
const MAX_BATCH_STEPS: u64 = 8_192;

/// The implementation of [`RunLoader`].
pub(crate) struct Loader;

impl RunLoader for Loader {
    fn unloaded_lab(&self, link: &str) -> Option<String> {
        catalogue::pending_lab(&import::resolve_link(link).ok()?.0)
    }

    fn needs_binary(&self, link: &str) -> bool {
        missing_binary(link).is_some()
    }

    fn binary_card(&self, props: BinaryProps) -> Html {
        html! { <LazyPanel view={LazyView::Binary(props)} /> }
    }

    fn open(&self, link: String) -> Result<SharedRun, SharedRunError> {
        let (link, user_lesson) = import::resolve_link(&link).map_err(import_error)?;
        match catalogue::open_lenient(&link) {
            Ok(mut session) => {
                session.set_user_lesson(user_lesson.map(Into::into));
                Ok(SessionHandle::new(session).into())
            }
            // Report the error against the lesson, which adds a line number.
            Err(error) if let Some(Ok(lesson)) = user_lesson.as_deref().map(lesson::Lesson::parse) => {
                Err(import_error(ImportError::Lesson(lesson.run_error(error))))
            }
            Err(error) => {
                // Error positions refer to the decompressed run spec.
                let text = link::decompress(&link).ok().flatten().unwrap_or(link);
                Err(Rc::new(InvalidRun { text, error: ImportError::Run(error) }))
            }
        }
    }

    fn open_incrementally(&self, link: String) -> LocalBoxFuture<Option<SharedRun>> {
        Box::pin(async move {
            let (link, user_lesson) = import::resolve_link(&link).ok()?;
            let mut session = catalogue::open_at_start(&link).ok()?;
            session.set_user_lesson(user_lesson.map(Into::into));
            session.prepare_for_display();
            let mut steps = FIRST_BATCH_STEPS;
            // Cold code is slow, so yield between batches to keep the page responsive.
            while steps <= MAX_BATCH_STEPS && !session.continue_loading(steps) {
                TimeoutFuture::new(0).await;
                steps *= 2;
            }
            route::restore_branches(&mut session);
            Some(SessionHandle::new(session).into())
        })
    }

    fn read(&self, source: ImportSource) -> LocalBoxFuture<Result<Intent, SharedRunError>> {
        Box::pin(async move { read(source).await.map_err(import_error) })
    }

    fn read_and_validate(&self, source: ImportSource) -> LocalBoxFuture<Result<Intent, ImportFailure>> {
        Box::pin(read_and_validate(source))
    }
}

/// Wraps an import error that has no source text to display.
fn import_error(error: ImportError) -> SharedRunError {
    Rc::new(InvalidRun { text: String::new(), error })
}

impl RunError for InvalidRun {
    fn message(&self, lang: Lang) -> String {
        self.error.message(lang)
    }

    fn card(&self, lang: Lang, dismiss: Callback<()>) -> Html {
        invalid_run_card(self, lang, &dismiss)
    }
}

impl From<SessionHandle> for SharedRun {
    fn from(handle: SessionHandle) -> Self {
        Self(Rc::new(handle))
    }
}

impl LoadedRun for SessionHandle {
    fn title(&self, lesson: Option<&str>, lang: Lang) -> String {
        let session = self.read();
        let lab = session.lab().title.get(lang);
        let variant = session.variant().info().title.get(lang);
        match lesson {
            Some(lesson) => format!("{lesson} · {lab} – Faultscope"),
            None if assumptions::violations(&session, session.now_us()).is_empty() => {
                format!("{lab} · {variant} – Faultscope")
            }
            None => format!("{lab} · {variant} ({}) – Faultscope", strings::OUTSIDE_ASSUMPTIONS.get(lang)),
        }
    }

    fn spec(&self) -> String {
        self.read().spec_without_cursor().to_string()
    }

    fn page(&self, context: PageContext) -> Html {
        let PageContext { lang, theme, resolved_theme, url_writer, on_intent, on_show_run, error_card } =
            context;
        let on_show_run = on_show_run.reform(SharedRun::from);
        html! { <LabPage opened={self.clone()} {lang} {theme} {resolved_theme} {url_writer} {on_show_run} {on_intent} {error_card} /> }
    }

    fn restore_branches(&self) {
        self.write(route::restore_branches);
    }

    fn push_history(&self) {
        route::push(&HistoryEntry::new(&self.read()));
    }

    fn flush_url(&self, url_writer: &UrlWriter) {
        url_writer.flush(&HistoryEntry::new(&self.read()));
    }
}

/// Returns the intent that opens the run, history or compiled program in a file or pasted text. A lesson file
/// becomes a link that carries it.
///
/// # Errors
/// Returns an [`ImportError`] if the input contains none of these.
async fn read(source: ImportSource) -> Result<Intent, ImportError> {
    let file = match source {
        ImportSource::Text(text) => return import::spec_from_text(&text).map(Intent::Open),
        ImportSource::File(file) => file,
    };
    let start = file.slice_with_i32_and_i32(0, MAX_SPEC_BYTES as i32).map_err(|_| ImportError::NotText)?;
    let buffer = JsFuture::from(start.array_buffer()).await.map_err(|_| ImportError::NotText)?;
    let bytes = Uint8Array::new(&buffer).to_vec();
    if is_binary(&file.name(), &bytes) {
        return Ok(Intent::OpenBinary(ErasedValue(Rc::new(file))));
    }
    let lesson = std::str::from_utf8(&bytes).ok().filter(|text| lesson::is_lesson(text));
    if lesson.is_none() && is_history(&file.name(), &bytes) {
        return Ok(Intent::History(Some(HistoryInput::File(ErasedValue(Rc::new(file))))));
    }
    import::check_size(file.size() as u64)?;
    lesson.map_or_else(|| import::spec_from_bytes(&bytes), import::link_for_lesson).map(Intent::Open)
}

/// Reads the input like [`read`]. For a run, also loads its lab and checks that it opens.
///
/// # Errors
/// Returns [`ImportFailure`] if any of these steps fails.
pub(crate) async fn read_and_validate(source: ImportSource) -> Result<Intent, ImportFailure> {
    let text = match read(source).await.map_err(import_failure)? {
        Intent::Open(text) => text,
        intent => return Ok(intent),
    };
    catalogue::load_lab_for(&text).await.map_err(|_| ImportFailure::LoadFailed(LoadFailure::last()))?;
    validate_spec(text).map(Intent::Open).map_err(import_failure)
}

fn import_failure(error: ImportError) -> ImportFailure {
    ImportFailure::Invalid(import_error(error))
}
