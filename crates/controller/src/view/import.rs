//! The validation of an imported run.

use faultscope_framework::run::import::ImportError;

/// Returns whether a file looks like a history, judging by its name and first bytes.
pub fn is_history(name: &str, start: &[u8]) -> bool {
    let contains = |word: &str| start.windows(word.len()).any(|window| window == word.as_bytes());
    name.ends_with(".edn") || [":invoke", "\"invoke\"", "\"call_us\"", "jepsen."].into_iter().any(contains)
}

/// Returns the run spec if it opens. Its lab must already be loaded.
pub fn validate_spec(text: String) -> Result<String, ImportError> {
    match faultscope_labs::open(&text) {
        Ok(_) => Ok(text),
        Err(error) => Err(ImportError::Run(error)),
    }
}

#[cfg(test)]
mod tests {
    use faultscope_framework::lab::i18n::Lang;
    use faultscope_framework::run::import;
    use faultscope_labs::LABS;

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
