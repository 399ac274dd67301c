//! Extracts a run spec from pasted text or a file.
//!
//! A run file holds the spec as one line of UTF-8. Parsing is lenient: it accepts a byte order mark, any line
//! endings, lines wrapped by a mail client, a leading `#` and a full URL.

use faultscope_framework::run::{lesson_link, link};
use faultscope_lab::i18n::{Lang, LocalizedText, excerpt, fill};
use faultscope_lab::open_error::OpenError;
use faultscope_sim::{MAX_SPEC_BYTES, RunSpec};

use crate::{Lesson, LessonError, puzzle, strings};

/// An error from importing a run.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{}", self.message(Lang::En))]
pub enum ImportError {
    /// The input is empty.
    Empty,
    /// The input exceeds the size limit. Holds its size in bytes.
    TooLarge(u64),
    /// The input is not UTF-8 text.
    NotText,
    /// The input is in another format. Holds the format and an excerpt.
    WrongFormat(DetectedFormat, String),
    /// The input is text, but not a valid run spec.
    Run(OpenError),
    /// The input is an invalid lesson.
    Lesson(LessonError),
    /// The lesson in a link is truncated or corrupt.
    DamagedLesson,
}

/// The apparent format of input that is not a run spec.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DetectedFormat {
    /// A URL without a run spec in its fragment.
    Url,
    /// JSON or JSON Lines.
    Json,
    /// An HTML page.
    Html,
    /// An SVG or raster image.
    Image,
    /// A PDF, an archive, or a compiled program.
    Binary,
    /// UTF-16 text.
    Utf16,
    /// A lesson file.
    Lesson,
    /// A script of actions.
    Script,
    /// Other multi-line text, such as a log, config or table.
    MultilineText,
    /// A diagram or a log that was exported from a run.
    Export,
}

impl DetectedFormat {
    /// Returns a description phrased to follow "looks like".
    const fn description(self) -> LocalizedText {
        match self {
            Self::Url => strings::IMPORT_URL,
            Self::Json => strings::IMPORT_JSON,
            Self::Html => strings::IMPORT_HTML,
            Self::Image => strings::IMPORT_IMAGE,
            Self::Binary => strings::IMPORT_BINARY,
            Self::Utf16 => strings::IMPORT_UTF16,
            Self::Lesson => strings::IMPORT_LESSON,
            Self::Script => strings::IMPORT_SCRIPT,
            Self::MultilineText => strings::IMPORT_MULTILINE,
            Self::Export => strings::IMPORT_EXPORT,
        }
    }

    /// Detects a format by its magic bytes.
    fn from_bytes(bytes: &[u8]) -> Option<Self> {
        const MAGIC_BYTES: [(&[u8], DetectedFormat); 11] = [
            (b"\x89PNG", DetectedFormat::Image),
            (b"GIF8", DetectedFormat::Image),
            (b"\xff\xd8\xff", DetectedFormat::Image),
            (b"RIFF", DetectedFormat::Image),
            (b"%PDF", DetectedFormat::Binary),
            (b"PK\x03\x04", DetectedFormat::Binary),
            (b"\x1f\x8b", DetectedFormat::Binary),
            (b"\x7fELF", DetectedFormat::Binary),
            (b"\0asm", DetectedFormat::Binary),
            (b"\xff\xfe", DetectedFormat::Utf16),
            (b"\xfe\xff", DetectedFormat::Utf16),
        ];
        MAGIC_BYTES.iter().find(|(start, _)| bytes.starts_with(start)).map(|&(_, detected)| detected)
    }

    /// Detects a format by features that no run spec has.
    fn from_text(text: &str) -> Option<Self> {
        let begins =
            |start: &str| text.get(..start.len()).is_some_and(|text| text.eq_ignore_ascii_case(start));
        let second = text.chars().skip(1).find(|ch| !ch.is_whitespace());
        // Line wrapping by a mail client never adds whitespace inside a line.
        let has_words = || text.lines().any(|line| line.trim().contains([' ', '\t', ',']));
        match text.chars().next()? {
            '{' => Some(Self::Json),
            '[' if second.is_some_and(|ch| "{[\"]-".contains(ch) || ch.is_ascii_digit()) => Some(Self::Json),
            '<' if begins("<svg") || begins("<?xml") => Some(Self::Image),
            '<' if !begins("<http") => Some(Self::Html),
            '@' => Some(Self::Script),
            '(' if begins("(?<") => Some(Self::Export),
            _ if begins("sequenceDiagram") => Some(Self::Export),
            _ if begins("lesson ") && text.lines().count() > 1 => Some(Self::Lesson),
            _ if text.lines().count() > 1 && has_words() => Some(Self::MultilineText),
            _ => None,
        }
    }
}

impl ImportError {
    /// Returns a localised error message.
    pub fn message(&self, lang: Lang) -> String {
        match self {
            Self::Empty => strings::IMPORT_EMPTY.get(lang).to_owned(),
            Self::TooLarge(bytes) => fill!(
                strings::IMPORT_TOO_LARGE,
                lang,
                size = bytes.div_ceil(1024),
                limit = MAX_SPEC_BYTES / 1024
            ),
            Self::NotText => strings::IMPORT_NOT_UTF8.get(lang).to_owned(),
            Self::WrongFormat(detected, start) => {
                fill!(strings::IMPORT_WRONG_FORMAT, lang, what = detected.description().get(lang), start)
            }
            Self::Run(error) => error.message(lang),
            Self::Lesson(error) => error.message(lang),
            Self::DamagedLesson => strings::LESSON_LINK_DAMAGED.get(lang).to_owned(),
        }
    }
}

/// Extracts a run spec from the contents of a file.
///
/// # Errors
/// Returns [`ImportError`] if the file is too large, empty or in another format.
pub fn spec_from_bytes(bytes: &[u8]) -> Result<String, ImportError> {
    check_size(bytes.len() as u64)?;
    if let Some(detected) = DetectedFormat::from_bytes(bytes) {
        return Err(ImportError::WrongFormat(
            detected,
            excerpt(&String::from_utf8_lossy(&bytes[..bytes.len().min(8)])),
        ));
    }
    let text = std::str::from_utf8(bytes).map_err(|_| ImportError::NotText)?;
    if text.contains('\0') { Err(ImportError::NotText) } else { spec_from_text(text) }
}

/// Checks a file's size. Call this before reading the file.
///
/// # Errors
/// Returns [`ImportError::TooLarge`] if it exceeds the limit for a run spec.
pub fn check_size(bytes: u64) -> Result<(), ImportError> {
    if bytes > MAX_SPEC_BYTES as u64 { Err(ImportError::TooLarge(bytes)) } else { Ok(()) }
}

/// Extracts a run spec from a full URL or from bare text with an optional `#`.
///
/// # Errors
/// Returns [`ImportError`] if the input is too long, empty or in another format.
pub fn spec_from_text(input: &str) -> Result<String, ImportError> {
    check_size(input.len() as u64)?;
    let input = input.trim_start_matches('\u{feff}').trim();
    let wrong_format = |detected| ImportError::WrongFormat(detected, excerpt(input));
    if let Some(detected) = DetectedFormat::from_text(input) {
        return Err(wrong_format(detected));
    }
    let joined: String = input.lines().map(str::trim).collect();
    let is_url = joined.contains("://");
    let fragment = match joined.rsplit_once('#') {
        Some((_, fragment)) => fragment,
        None if is_url => "",
        None => &joined,
    };
    let text = decode_fragment(fragment);
    let text = text.trim_start();
    if is_url && !text.contains(':') && !text.starts_with('z') {
        return Err(wrong_format(DetectedFormat::Url));
    }
    if text.is_empty() { Err(ImportError::Empty) } else { Ok(text.to_owned()) }
}

/// Returns the link that opens a lesson at its start.
///
/// # Errors
/// Returns [`ImportError::Lesson`] if the lesson cannot be parsed.
pub fn link_for_lesson(lesson: &str) -> Result<String, ImportError> {
    Ok(lesson_link::join(&run_of(lesson)?.to_string(), lesson))
}

/// Returns the link of the run to open, and the text of the attached lesson, if any.
///
/// # Errors
/// Returns [`ImportError`] if the lesson is truncated, or if it must supply the run and cannot be parsed.
pub fn resolve_link(link: &str) -> Result<(String, Option<String>), ImportError> {
    let (run, Some(encoded)) = lesson_link::split(link) else { return Ok((link.to_owned(), None)) };
    let lesson = lesson_link::decode(encoded).ok_or(ImportError::DamagedLesson)?;
    let run = if run.is_empty() { run_of(&lesson)?.to_string() } else { run.to_owned() };
    Ok((run, Some(lesson)))
}

/// Returns the run in which a lesson or a puzzle starts.
///
/// # Errors
/// Returns [`ImportError::Lesson`] if the text cannot be parsed.
pub fn run_of(text: &str) -> Result<RunSpec, ImportError> {
    let run =
        if puzzle::is_puzzle(text) { puzzle::run_spec(text) } else { Lesson::parse(text).map(|it| it.run) };
    run.map_err(ImportError::Lesson)
}

/// Returns the text of a link's fragment, given without its `#`, and without the punctuation of a sentence that it ends.
pub fn decode_fragment(fragment: &str) -> String {
    link::trim_punctuation(&percent_decode(fragment)).to_owned()
}

/// Decodes percent escapes. Invalid escapes are kept, so that the run spec parser can report their position.
pub fn percent_decode(fragment: &str) -> String {
    percent_encoding::percent_decode_str(fragment).decode_utf8_lossy().into_owned()
}

#[cfg(test)]
mod tests {
    use faultscope_sim::RunSpec;

    use super::*;

    fn parse(input: &str) -> Result<RunSpec, ImportError> {
        link::decode_link(&spec_from_text(input)?).map_err(ImportError::Run)
    }

    #[track_caller]
    fn check(input: &str, text: &str) {
        assert_eq!(spec_from_bytes(input.as_bytes()), Ok(text.to_owned()), "{input:?}");
    }

    #[test]
    fn extracts_spec_from_urls_and_wrapped_text() {
        let text = "a:b;r1;s42;@153200+1crash.n2";
        check(text, text);
        check(&format!("{text}\n"), text);
        check(&format!("\u{feff}{text}\r\n"), text);
        check(&format!("#{text}\r\n\r\n"), text);
        check(&format!("https://example.org/course/?embed#{text}"), text);
        check("a:b;r1;\r\n  s42;@153200\n+1crash.n2", text);
        check("#a:b;r1%3Bs42;@153200+1crash.n2", text);
    }

    #[test]
    fn rejects_empty_binary_and_oversized_input() {
        for empty in ["", " \r\n", "#", "# ", "\u{feff}"] {
            assert_eq!(spec_from_bytes(empty.as_bytes()), Err(ImportError::Empty), "{empty:?}");
        }
        assert_eq!(spec_from_bytes(b"a\xc3:b"), Err(ImportError::NotText));
        assert_eq!(spec_from_bytes(b"a:b\0"), Err(ImportError::NotText));
        let large = vec![b'a'; MAX_SPEC_BYTES + 1];
        let error = spec_from_bytes(&large).unwrap_err();
        assert!(error.message(Lang::En).contains("257 KB") && error.message(Lang::En).contains("256 KB"));
    }

    #[test]
    fn detects_other_formats() {
        for (input, detected) in [
            (&b"\x89PNG\r\n\x1a\n\0\0"[..], DetectedFormat::Image),
            (b"GIF89a\0\x01", DetectedFormat::Image),
            (b"%PDF-1.7\n", DetectedFormat::Binary),
            (b"\xff\xfea\0:\0b\0", DetectedFormat::Utf16),
            (b"{\"lab\": \"a\"}", DetectedFormat::Json),
            (b" [\n  1, 2]", DetectedFormat::Json),
            (b"<!DOCTYPE html>\n<a href='#a:b'>a run</a>", DetectedFormat::Html),
            (b"<svg xmlns='http://www.w3.org/2000/svg'/>", DetectedFormat::Image),
            (b"lesson x\ntitle\n  en: X\n", DetectedFormat::Lesson),
            (b"lesson x\ntitle\n  en: X\n", DetectedFormat::Lesson),
            (b"@153200 crash.n2\n@400ms heal\n", DetectedFormat::Script),
            (b"name,age\nada,36\n", DetectedFormat::MultilineText),
            (b"user:0\tn1\nuser:1\tn2\n", DetectedFormat::MultilineText),
            (
                b"2026-12-18T10:00:00Z INFO raft: leader\n2026-12-18T10:00:01Z WARN slow\n",
                DetectedFormat::MultilineText,
            ),
            (b"---\nlab: raft\n", DetectedFormat::MultilineText),
            (b"sequenceDiagram\n  n1->>n2: x", DetectedFormat::Export),
            (b"https://example.org/", DetectedFormat::Url),
            (b"https://example.org/readme#install", DetectedFormat::Url),
        ] {
            let error = spec_from_bytes(input).expect_err("the input should be rejected");
            assert!(matches!(&error, ImportError::WrongFormat(seen, _) if *seen == detected), "{error:?}");
        }
    }

    #[test]
    fn error_excerpts_are_short_and_printable() {
        for input in
            [format!("{{\"a\": \"\u{1b}[31m{}\"}}", "secret ".repeat(1_000)), "secret ".repeat(1_000)]
        {
            let error = parse(&input).expect_err("the input should be rejected");
            for lang in Lang::ALL {
                let message = error.message(lang);
                assert!(message.chars().count() < 400 && message.matches("secret").count() < 5, "{message}");
                assert!(!message.contains(char::is_control), "{message:?}");
            }
        }
    }

    #[test]
    fn every_error_is_one_line_in_every_language() {
        let errors = [
            ImportError::Empty,
            ImportError::TooLarge(300_000),
            ImportError::NotText,
            ImportError::WrongFormat(DetectedFormat::Lesson, "lesson x".to_owned()),
            ImportError::Run(OpenError::UnknownLab("nowhere".to_owned(), vec!["ball"])),
        ];
        for error in errors {
            for lang in Lang::ALL {
                let message = error.message(lang);
                assert!(!message.is_empty() && message.lines().count() == 1, "{message}");
            }
        }
    }

    const LESSON: &str = "run a:b;r1;s7\nstep\n  zh: 你好\n";

    #[test]
    fn lesson_survives_the_link() {
        let link = link_for_lesson(LESSON).unwrap();
        let expected = Ok(("a:b;r1;s7".to_owned(), Some(LESSON.to_owned())));
        for link in [&link, &format!("{link})."), link.strip_prefix("a:b;r1;s7&").unwrap()] {
            assert_eq!(resolve_link(link), expected, "{link}");
        }
        assert_eq!(resolve_link("a:b&vs=c"), Ok(("a:b&vs=c".to_owned(), None)));
    }

    #[test]
    fn truncated_lesson_is_an_error() {
        let link = link_for_lesson(LESSON).unwrap();
        for end in link.find('=').unwrap() + 1..link.len() {
            assert_eq!(resolve_link(&link[..end]), Err(ImportError::DamagedLesson), "{}", &link[..end]);
        }
    }
}
