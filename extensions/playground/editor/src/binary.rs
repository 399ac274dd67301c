//! Loads a user's binary, so that the runs that name its digest can be opened.
//!
//! A run's setting holds only the digest, so the file must be loaded before the run opens. In the page, all WASI code
//! is in the chunk `binary`, which this module loads.

use std::pin::Pin;

use faultscope_catalogue::ChunkLoadError;
use faultscope_framework::run::{comparison, link};
use faultscope_lab::code_setting;
use faultscope_lab::i18n::{Lang, LocalizedString, LocalizedText, excerpt};
use faultscope_lesson::import::resolve_link;
use faultscope_sandbox::binary::{self, MAX_MEMORY_BYTES, ModuleError};
pub use faultscope_sandbox::binary::{MAX_MODULE_BYTES as MAX_BYTES, is_loaded};

use crate::strings;

/// The error returned when a file cannot be loaded.
// It holds the finished text, so that the strings stay in the chunk of `load`.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{}", .0.get(Lang::En))]
pub struct BinaryError(LocalizedString);

impl BinaryError {
    fn new(text: LocalizedText, values: &[(&str, &str)]) -> Self {
        Self(LocalizedString::from_fn(&|lang| text.fill(lang, values)))
    }

    /// Says what is wrong with the file and what to do, in whole sentences.
    pub fn message(&self, lang: Lang) -> String {
        self.0.get(lang).to_owned()
    }
}

impl From<ModuleError> for BinaryError {
    fn from(error: ModuleError) -> Self {
        let (text, detail): (_, &str) = match &error {
            ModuleError::NativeExecutable(system) => (strings::NATIVE, system),
            ModuleError::SourceText => (strings::SOURCE, ""),
            ModuleError::NotWebAssembly => (strings::NOT_WEBASSEMBLY, ""),
            ModuleError::Invalid => (strings::INVALID, ""),
            ModuleError::TooLarge => (strings::TOO_LARGE, &(MAX_BYTES >> 20).to_string()),
            ModuleError::TooMuchMemory => (strings::TOO_MUCH_MEMORY, &(MAX_MEMORY_BYTES >> 20).to_string()),
            ModuleError::Component => (strings::COMPONENT, ""),
            ModuleError::GoJs => (strings::GO_JS, ""),
            ModuleError::NotWasi => (strings::NOT_WASI, ""),
            ModuleError::NoStart => (strings::NO_START, ""),
            ModuleError::UnknownImport(name) => (strings::UNKNOWN_IMPORT, name),
            ModuleError::Threads => (strings::THREADS, ""),
            ModuleError::Python => (strings::PYTHON, ""),
            ModuleError::UnsupportedFeature(name) => (strings::FEATURE, name),
            ModuleError::UnexpectedGoRuntime => (strings::GO_RUNTIME, ""),
            ModuleError::NotGo => (strings::NOT_GO, ""),
            ModuleError::TooLargeForBrowser => (strings::TOO_LARGE_FOR_BROWSER, ""),
            ModuleError::Engine(error) => (strings::ENGINE, &error.0),
        };
        let detail: String = detail.chars().filter(|ch| !ch.is_control()).take(200).collect();
        let (go, rust) = (
            "GOOS=wasip1 GOARCH=wasm go build -o solution.wasm",
            "cargo build --release --target wasm32-wasip1",
        );
        Self::new(text, &[("detail", &detail), ("go", go), ("rust", rust)])
    }
}

/// Returns whether a file looks like a compiled program, even one for the wrong target, which the loader explains.
pub fn is_binary(name: &str, start: &[u8]) -> bool {
    // WebAssembly, ELF, PE, Mach-O, universal Mach-O, and the archive that Go builds from a library package.
    let signatures: [&[u8]; 6] =
        [b"\0asm", b"\x7fELF", b"MZ", b"\xcf\xfa\xed\xfe", b"\xca\xfe\xba\xbe", b"!<arch>"];
    name.ends_with(".wasm") || signatures.iter().any(|signature| start.starts_with(signature))
}

/// Returns whether a file's name is that of JavaScript, or of TypeScript, whose run says how to compile it.
pub fn is_script(file_name: &str) -> bool {
    [".js", ".mjs", ".cjs", ".ts", ".mts", ".cts"].iter().any(|extension| file_name.ends_with(extension))
}

/// Returns the value of the code setting for a file of JavaScript, which travels in the link instead of being loaded.
///
/// # Errors
/// Returns [`BinaryError`] if the program is too large for that.
pub fn encode_script(source: &str) -> Result<String, BinaryError> {
    // Match the web app's editor, whose text has neither a byte order mark nor carriage returns.
    let source = source.trim_start_matches('\u{feff}').replace("\r\n", "\n");
    code_setting::encode(&source).ok_or_else(|| {
        BinaryError::new(strings::SCRIPT_TOO_LARGE, &[("max", &code_setting::MAX_SOURCE_BYTES.to_string())])
    })
}

type Loading = Pin<Box<dyn Future<Output = Result<String, BinaryError>>>>;

#[wasm_split_helpers::wasm_split(binary, fallible)]
fn start_loading(bytes: Vec<u8>, expected_digest: Option<String>) -> Result<Loading, ChunkLoadError> {
    Ok(Box::pin(async move {
        if let Some(expected) = expected_digest {
            let actual = binary::digest(&bytes);
            if actual != expected {
                let digests = [("expected", &*excerpt(&expected)), ("actual", &*excerpt(&actual))];
                return Err(BinaryError::new(strings::DIFFERENT, &digests));
            }
        }
        Ok(binary::load(&bytes).await?)
    }))
}

/// Checks and compiles a file, and returns its digest. Only the last few binaries used stay loaded.
///
/// # Errors
/// Returns [`BinaryError`] if the file cannot be run, if its digest is not the expected one, or if the WASI host cannot
/// be downloaded.
pub async fn load(bytes: Vec<u8>, expected_digest: Option<&str>) -> Result<String, BinaryError> {
    let loading = start_loading(bytes, expected_digest.map(str::to_owned)).await;
    loading.map_err(|_| BinaryError::new(strings::OFFLINE, &[]))?.await
}

/// Calls [`load`], which natively has nothing to wait for.
///
/// # Errors
/// See [`load`].
///
/// # Panics
/// Panics in a browser.
pub fn load_blocking(bytes: Vec<u8>, expected_digest: Option<&str>) -> Result<String, BinaryError> {
    use std::task::{Context, Poll, Waker};
    match std::pin::pin!(load(bytes, expected_digest)).poll(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(result) => result,
        Poll::Pending => unreachable!("only a browser loads asynchronously"),
    }
}

/// Returns the digest of a binary that `link` or its comparison names, and that is not loaded.
pub fn missing(link: &str) -> Option<String> {
    let (first, second) = comparison::split(link);
    [first, second.unwrap_or_default()].into_iter().find_map(|part| {
        // The rest of the link need not parse, because the page skips invalid fields.
        let unpacked = link::decompress(part).ok().flatten().or_else(|| link::decompress_prefix(part));
        let mut digests = unpacked
            .as_deref()
            .unwrap_or(part)
            .split([';', '=', '&'])
            .filter_map(code_setting::binary_digest);
        // A run has one program. Loading every digest of a damaged link could displace the first.
        digests.next().filter(|digest| !is_loaded(digest)).map(str::to_owned)
    })
}

/// Returns the digest of a binary that a link or its lesson names, if it is not loaded.
pub fn missing_binary(link: &str) -> Option<String> {
    missing(&resolve_link(link).ok()?.0)
}
