//! Reads the run in a file or pasted text, or passes the file to an extension.

use faultscope_catalogue as catalogue;
use faultscope_controller::view::import::validate_spec;
use faultscope_lesson::import;
use faultscope_lesson::import::ImportError;
use faultscope_sim::MAX_SPEC_BYTES;
use js_sys::Uint8Array;
use wasm_bindgen_futures::JsFuture;
use web_sys::File;

use super::error_card::{InvalidRun, LoadFailure, invalid_run_card};
use crate::extensions;
use crate::prelude::*;

/// User input from which to import a run.
pub(crate) enum ImportSource {
    /// Typed or pasted text.
    Text(String),
    /// A chosen or dropped file.
    File(File),
}

impl ImportSource {
    /// Takes the first file, if any.
    pub(crate) fn first_file(files: Vec<File>) -> Option<Self> {
        files.into_iter().next().map(Self::File)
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

impl RunError for InvalidRun {
    fn message(&self, lang: Lang) -> String {
        self.error.message(lang)
    }

    fn card(&self, lang: Lang, dismiss: Callback<()>) -> Html {
        invalid_run_card(self, lang, &dismiss)
    }
}

/// Wraps an import error that has no source text to display.
pub(crate) fn import_error(error: ImportError) -> SharedRunError {
    Rc::new(InvalidRun { text: String::new(), error })
}

/// Returns the intent that opens a file or pasted text. A lesson file
/// becomes a link that carries it.
///
/// # Errors
/// Returns an [`ImportError`] if the input is of no known kind.
pub(crate) async fn read(source: ImportSource) -> Result<Intent, ImportError> {
    let file = match source {
        ImportSource::Text(text) => return import::spec_from_text(&text).map(Intent::Open),
        ImportSource::File(file) => file,
    };
    let start = file.slice_with_i32_and_i32(0, MAX_SPEC_BYTES as i32).map_err(|_| ImportError::NotText)?;
    let buffer = JsFuture::from(start.array_buffer()).await.map_err(|_| ImportError::NotText)?;
    let bytes = Uint8Array::new(&buffer).to_vec();
    if let Some(intent) = extensions::FILE_IMPORTERS.iter().find_map(|import| import(&file, &bytes)) {
        return Ok(intent);
    }
    let lesson = std::str::from_utf8(&bytes).ok().filter(|text| faultscope_lesson::is_lesson(text));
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
    catalogue::load_for_link(&text).await.map_err(|_| ImportFailure::LoadFailed(LoadFailure::last()))?;
    if needs_program(&text) {
        // The page goes on to ask for the file.
        return Ok(Intent::Open(text));
    }
    validate_spec(text).map(Intent::Open).map_err(import_failure)
}

/// Returns whether a link names a compiled program that is not loaded yet.
pub(crate) fn needs_program(link: &str) -> bool {
    extensions::PROGRAM_SUPPORT.iter().any(|support| support.is_missing(link))
}

fn import_failure(error: ImportError) -> ImportFailure {
    ImportFailure::Invalid(import_error(error))
}
