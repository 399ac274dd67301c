//! Implements the root component's interface for opening and displaying runs. Loaded with the first run.

use faultscope_catalogue as catalogue;
use faultscope_controller::url::HistoryEntry;
use faultscope_framework::analysis::assumptions;
use faultscope_framework::run::link;
use faultscope_lesson::import;
use faultscope_lesson::import::ImportError;
use gloo::timers::future::TimeoutFuture;

use crate::components::error_card::InvalidRun;
use crate::components::import::{
    ImportFailure, ImportSource, SharedRunError, import_error, needs_program, read, read_and_validate,
};
use crate::extensions;
use crate::hooks::ProgramCardProps;
use crate::page_context::{LoadedRun, PageContext, SharedRun};
use crate::pages::lab::{FullPage, LabPage, PageKind};
use crate::pages::lazy_runs::{Importer, RunLoader};
use crate::platform::lazy_code::LocalBoxFuture;
use crate::platform::route::UrlWriter;
use crate::prelude::*;

/// The size of the first batch of steps when opening the initial run. Each later batch doubles.
const FIRST_BATCH_STEPS: u64 = 64;
/// The size of the last batch. The lab page simulates any remaining steps.
const MAX_BATCH_STEPS: u64 = 8_192;

/// The implementation of [`RunLoader`] and [`Importer`].
pub(crate) struct Loader;

impl RunLoader for Loader {
    fn is_loaded(&self, link: &str) -> bool {
        import::resolve_link(link).ok().is_none_or(|(link, _)| catalogue::is_loaded_for_link(&link))
    }

    fn load(&self, link: String) -> LocalBoxFuture<Result<(), catalogue::ChunkLoadError>> {
        Box::pin(async move {
            // `open` reports an invalid link.
            let Ok((link, _)) = import::resolve_link(&link) else { return Ok(()) };
            catalogue::load_for_link(&link).await
        })
    }

    fn needs_program(&self, link: &str) -> bool {
        needs_program(link)
    }

    fn program_card(&self, props: ProgramCardProps) -> Html {
        extensions::PROGRAM_SUPPORT.first().map(|support| support.card(props)).unwrap_or_default()
    }

    fn page_kind(&self) -> &'static dyn PageKind {
        &FullPage
    }

    fn open(&self, link: String) -> Result<SharedRun, SharedRunError> {
        let (link, user_lesson) = import::resolve_link(&link).map_err(import_error)?;
        match catalogue::open_lenient(&link) {
            Ok(mut session) => {
                session.set_user_lesson(user_lesson.map(Into::into));
                Ok(SessionHandle::new(session).into())
            }
            // Report the error against the lesson, which adds a line number.
            Err(error)
                if let Some(Ok(lesson)) = user_lesson.as_deref().map(faultscope_lesson::Lesson::parse) =>
            {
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
            route::restore_state(&mut session);
            Some(SessionHandle::new(session).into())
        })
    }
}

impl Importer for Loader {
    fn read(&self, source: ImportSource) -> LocalBoxFuture<Result<Intent, SharedRunError>> {
        Box::pin(async move { read(source).await.map_err(import_error) })
    }

    fn read_and_validate(&self, source: ImportSource) -> LocalBoxFuture<Result<Intent, ImportFailure>> {
        Box::pin(read_and_validate(source))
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
        html! { <LabPage opened={self.clone()} kind={&FullPage as &dyn PageKind} {lang} {theme} {resolved_theme} {url_writer} {on_show_run} {on_intent} {error_card} /> }
    }

    fn restore_state(&self) {
        self.write(route::restore_state);
    }

    fn push_history(&self) {
        route::push(&HistoryEntry::new(&self.read()));
    }

    fn flush_url(&self, url_writer: &UrlWriter) {
        url_writer.flush(&HistoryEntry::new(&self.read()));
    }
}
