//! The validation of an imported run.

use faultscope_catalogue::binary;
use faultscope_lesson::import::{ImportError, resolve_link};

/// Returns whether a file looks like a history, judging by its name and first bytes.
pub fn is_history(name: &str, start: &[u8]) -> bool {
    let contains = |word: &str| start.windows(word.len()).any(|window| window == word.as_bytes());
    // No other kind of file that the page opens is compressed with gzip.
    name.ends_with(".edn")
        || start.starts_with(b"\x1f\x8b")
        || [":invoke", "\"invoke\"", "\"call_us\"", "jepsen."].into_iter().any(contains)
}

/// Returns whether a file looks like a compiled program, even one for the wrong target, which the loader explains.
pub fn is_binary(name: &str, start: &[u8]) -> bool {
    // WebAssembly, ELF, PE, Mach-O, universal Mach-O, and the archive that Go builds from a library package.
    let signatures: [&[u8]; 6] =
        [b"\0asm", b"\x7fELF", b"MZ", b"\xcf\xfa\xed\xfe", b"\xca\xfe\xba\xbe", b"!<arch>"];
    name.ends_with(".wasm") || signatures.iter().any(|signature| start.starts_with(signature))
}

/// Returns the digest of a binary that a link or its lesson names, if it is not loaded.
pub fn missing_binary(link: &str) -> Option<String> {
    binary::missing(&resolve_link(link).ok()?.0)
}

/// Returns the run spec if it opens, or if the page must first ask for its binary. Its lab must already be loaded.
pub fn validate_spec(text: String) -> Result<String, ImportError> {
    match faultscope_catalogue::open(&text) {
        Ok(_) => Ok(text),
        Err(_) if missing_binary(&text).is_some() => Ok(text),
        Err(error) => Err(ImportError::Run(error)),
    }
}

#[cfg(test)]
mod tests {
    use faultscope_catalogue::LABS;
    use faultscope_lab::i18n::Lang;
    use faultscope_lesson::import;

    use super::*;

    fn import_text(source: &str) -> Result<String, ImportError> {
        import::spec_from_text(source).and_then(validate_spec)
    }

    #[test]
    fn imports_run_from_url_or_spec() {
        for lab in LABS {
            let text = format!("{}:{}", lab.id, lab.variants[0].info().id);
            for source in
                [text.clone(), format!(" #{text}\n"), format!("https://example.org/a/?embed#{text}")]
            {
                assert_eq!(import_text(&source), Ok(text.clone()), "{source}");
            }
        }
    }

    #[test]
    fn invalid_input_has_error_in_every_language() {
        for source in ["", "  ", "#", "https://example.org/", "nowhere:x"] {
            let Err(failure) = import_text(source) else { panic!("{source:?} was opened") };
            for lang in Lang::ALL {
                assert!(!failure.message(lang).is_empty());
            }
        }
        assert_eq!(import_text(" # "), Err(ImportError::Empty));
    }
}
