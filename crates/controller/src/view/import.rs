//! The validation of an imported run.

use faultscope_lesson::import::ImportError;

/// Returns the run spec if it opens. Its lab must already be loaded.
pub fn validate_spec(text: String) -> Result<String, ImportError> {
    match faultscope_catalogue::open(&text) {
        Ok(_) => Ok(text),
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
