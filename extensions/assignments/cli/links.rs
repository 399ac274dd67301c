//! Finds the link in a file that also has other text: a note, a quoted mail, a platform's HTML or TextEdit's RTF.
//!
//! A line break or a tag may end a link, or merely interrupt it. Each is therefore tried as its end, and the link's own
//! grammar or checksum decides.

use std::fs;

use faultscope_assignment::{Assignment, Error, MAX_FILE_BYTES};
use faultscope_framework::run::link;
use faultscope_lab::i18n::fill;
use faultscope_lesson::import::{self, DetectedFormat, ImportError};
use html5gum::{Token, Tokenizer};
use rtf_grimoire::tokenizer::{self as rtf, Token as RtfToken};

use crate::input::read_bytes;
use crate::prelude::*;
use crate::strings;

/// The start of a compressed link: its format's version, and the first symbol of zlib's header.
const COMPRESSED_START: &str = "z1.e";
const FINGERPRINT_FIELD: &str = ";f";
const FINGERPRINT_DIGITS: usize = 16;
/// The number of line breaks, or of other possible ends of one kind, that are tried for a link. Each costs a parse.
const MAX_ENDS: usize = 1_000;

/// Reads the one run that a file links to, or says why there is none.
pub(super) fn read_run(path: &Path, lang: Lang) -> Result<RunSpec, String> {
    let size = fs::metadata(path).map_err(|error| error.to_string())?.len();
    if size > MAX_FILE_BYTES as u64 {
        return Err(Error::TooLarge.message(lang));
    }
    let bytes = read_bytes(path, MAX_FILE_BYTES as u64).map_err(|error| error.to_string())?;
    match find_run(&bytes, lang) {
        Some(run) => run,
        None => import_run(&bytes, lang),
    }
}

/// Reads a file as the page does, which also takes a link to a lesson alone, and names other formats.
fn import_run(bytes: &[u8], lang: Lang) -> Result<RunSpec, String> {
    let no_link = || strings::NO_LINK.get(lang).to_owned();
    match import::spec_from_bytes(bytes).and_then(|text| import::resolve_link(&text)) {
        Ok((run, _)) if !run.contains(char::is_whitespace) => {
            link::decode_link(&run).map_err(|error| error.message(lang))
        }
        Ok(_) | Err(ImportError::WrongFormat(DetectedFormat::Html | DetectedFormat::MultilineText, _)) => {
            Err(no_link())
        }
        Err(_) if is_rtf(bytes) => Err(no_link()),
        Err(error) => Err(error.message(lang)),
    }
}

/// Returns the run that a text links to, or an error if its link is damaged or it has several. Returns `None` if it has none.
pub(super) fn find_run(bytes: &[u8], lang: Lang) -> Option<Result<RunSpec, String>> {
    // These formats may hold only a part of a link as plain text.
    if bytes.contains(&0) || bytes.starts_with(b"%PDF") {
        return None;
    }
    let lab_starts = Vec::from_iter(faultscope_catalogue::all_labs().map(|lab| format!("{}:", lab.id)));
    let starts_link = |text: &str| {
        // Without a field, `lock:setnx` only names the exercise.
        let has_field = |rest: &str| rest.trim_start_matches(is_word_char).starts_with(';');
        text.starts_with(COMPRESSED_START)
            || lab_starts.iter().any(|start| text.strip_prefix(start).is_some_and(has_field))
    };
    let found = Document::new(bytes).parse_links(starts_link, link::decode_link);
    let mut runs = Vec::from_iter(found.iter().flatten());
    // The page's links have a fingerprint, unlike a shortened label or a part that the student quotes.
    if runs.iter().any(|run| run.fingerprint.is_some()) {
        runs.retain(|run| run.fingerprint.is_some());
    }
    let without_view =
        |run: &&RunSpec| RunSpec { cursor: None, panels: Vec::new(), fingerprint: None, ..(*run).clone() };
    let Some(first) = runs.first() else {
        return found.into_iter().next().map(|damaged| damaged.map_err(|error| error.message(lang)));
    };
    if runs.iter().any(|run| without_view(run) != without_view(first)) {
        return Some(Err(fill!(strings::SEVERAL_LINKS, lang, count = runs.len())));
    }
    Some(Ok((*first).clone()))
}

/// Returns the one assignment that a text links to.
pub(super) fn find_assignment(text: &str) -> Result<Assignment, String> {
    let starts_link = |text: &str| {
        let id = text.strip_prefix(Assignment::PREFIX);
        id.is_some_and(|id| id.starts_with(|ch: char| ch.is_ascii_hexdigit()))
    };
    let found = Document::new(text.as_bytes()).parse_links(starts_link, Assignment::parse);
    let mut assignments = found.iter().flatten();
    let Some(first) = assignments.next() else {
        return found.into_iter().next().unwrap_or(Err(Error::Link)).map_err(|error| error.to_string());
    };
    match assignments.find(|other| *other != first) {
        Some(other) => Err(format!(
            "there are links to several assignments, such as “{}” and “{}”; keep only one",
            first.title(),
            other.title()
        )),
        None => Ok(first.clone()),
    }
}

/// The text of a file, with its lines joined.
struct Document {
    text: String,
    /// The byte offsets at which lines ended, in ascending order.
    breaks: Vec<usize>,
}

impl Document {
    fn new(bytes: &[u8]) -> Self {
        // Links are ASCII, so the encoding of the text around them does not matter.
        let source = String::from_utf8_lossy(bytes);
        let is_html = ["</", "<br", "<meta ", "<a "].iter().any(|tag| source.contains(tag));
        let source = if is_rtf(bytes) {
            rtf_text(bytes)
        } else if is_html {
            html_text(&source)
        } else {
            source.into_owned()
        };
        let mut document = Self { text: String::new(), breaks: Vec::new() };
        for line in source.split(['\n', '\r']) {
            let line = line.trim_start_matches(|ch: char| ch == '>' || ch.is_whitespace()).trim_end();
            if !line.is_empty() {
                // Editors add a soft hyphen or a zero-width space where a long word may wrap.
                document.text += &import::percent_decode(line).replace(['\u{AD}', '\u{200B}'], "");
                document.breaks.push(document.text.len());
            }
        }
        document
    }

    /// Parses each link, which starts where `starts_link` holds for the rest of the text.
    fn parse_links<T, E>(
        &self,
        starts_link: impl Fn(&str) -> bool,
        parse: impl Fn(&str) -> Result<T, E>,
    ) -> Vec<Result<T, E>> {
        let mut starts = Vec::new();
        for (at, _) in self.text.char_indices() {
            let follows_word = self.text[..at].ends_with(|ch: char| ch.is_ascii_alphanumeric());
            if (!follows_word || self.breaks.binary_search(&at).is_ok()) && starts_link(&self.text[at..]) {
                starts.push(at);
            }
        }
        let mut links = Vec::new();
        for (index, &start) in starts.iter().enumerate() {
            let limit = starts.get(index + 1).copied().unwrap_or(self.text.len());
            let mut link = None;
            for end in self.possible_ends(start, limit) {
                if link.insert(parse(&self.text[start..end])).is_ok() {
                    break;
                }
            }
            links.extend(link);
        }
        links
    }

    /// Returns the offsets up to `limit` at which the link at `start` may end, the last one first.
    fn possible_ends(&self, start: usize, limit: usize) -> Vec<usize> {
        let is_link_char = |ch: char| is_word_char(ch) || ":;@.,+=".contains(ch);
        let link = self.text[start..limit].split(|ch| !is_link_char(ch)).next().unwrap_or_default();
        let last = start + link.len();
        // A sentence may go on after a semicolon or a colon.
        let mut ends = vec![last, start + link.trim_end_matches([';', ':']).len()];
        let later_breaks = &self.breaks[self.breaks.partition_point(|&at| at <= start)..];
        ends.extend(later_breaks.iter().take_while(|&&at| at < last).take(MAX_ENDS));
        ends.extend(link.match_indices(',').map(|(at, _)| start + at).take(MAX_ENDS));
        let fingerprints = link.match_indices(FINGERPRINT_FIELD).take(MAX_ENDS);
        ends.extend(fingerprints.map(|(at, field)| last.min(start + at + field.len() + FINGERPRINT_DIGITS)));
        faultscope_core::collections::sort(&mut ends);
        ends.dedup();
        ends.reverse();
        ends
    }
}

const fn is_word_char(ch: char) -> bool {
    ch.is_ascii_alphanumeric() || ch == '-' || ch == '_'
}

fn is_rtf(bytes: &[u8]) -> bool {
    bytes.starts_with(br"{\rtf")
}

/// Returns the text of an RTF file and the targets of its links, with a line break for each control word and group.
fn rtf_text(bytes: &[u8]) -> String {
    let Ok((_, tokens)) = rtf::read_token_stream(bytes) else { return String::new() };
    let mut text = String::new();
    for token in tokens {
        match token {
            RtfToken::Text(part) => text += &String::from_utf8_lossy(&part),
            _ => text.push('\n'),
        }
    }
    text
}

/// Returns the text of an HTML file with a line break for each tag, and then the targets of its links.
fn html_text(html: &str) -> String {
    let (mut text, mut targets) = (String::new(), String::new());
    for token in Tokenizer::new(html).flatten() {
        match token {
            Token::String(part) => text += &String::from_utf8_lossy(&part),
            Token::StartTag(tag) => {
                if let Some(target) = tag.attributes.get(b"href".as_slice()) {
                    targets += &format!("\n\"{}\"", String::from_utf8_lossy(target));
                }
                text.push('\n');
            }
            _ => text.push('\n'),
        }
    }
    text + &targets
}
