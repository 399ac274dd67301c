//! Reads and validates the labelled texts of a catalogue entry.

use super::error::CodegenError;
use crate::Entry;

/// The labels that introduce each translation of a string.
pub(super) const LANGUAGES: &[&str] = &["en:", "zh:"];
pub(super) const LENGTHS: &[&str] = &["short:", "long:"];
const ALL: &[&str] = &["all:"];

/// The keyword that exempts placeholders from appearing in every language.
pub(super) const OPTIONAL: &str = "optional";

pub(crate) const TEXT_TYPE: &str = "faultscope_lab::i18n::LocalizedText";

pub(super) fn child<'e, 'a>(block: &'e Entry<'a>, word: &str) -> Option<&'e Entry<'a>> {
    block.children.iter().find(|child| child.keyword == word)
}

pub(super) fn required_child<'e, 'a>(
    block: &'e Entry<'a>,
    word: &str,
) -> Result<&'e Entry<'a>, CodegenError> {
    child(block, word).ok_or_else(|| CodegenError::new(block.line, format!("“{word}” is missing")))
}

/// Generates a localised text expression for each of the named children.
pub(super) fn text_exprs<const N: usize>(
    block: &Entry<'_>,
    keywords: [&str; N],
) -> Result<[String; N], CodegenError> {
    let mut texts = [const { String::new() }; N];
    for (slot, word) in texts.iter_mut().zip(keywords) {
        *slot = text_expr(required_child(block, word)?)?;
    }
    Ok(texts)
}

/// Generates the localised text expression for an entry.
pub(super) fn text_expr(entry: &Entry<'_>) -> Result<String, CodegenError> {
    let unescape = |text: &str| text.replace("\\{", "{");
    match labeled_texts(entry)? {
        (LENGTHS, _) => Err(CodegenError::new(entry.line, "expected en: and zh:")),
        (_, texts) => Ok(format!(
            "{TEXT_TYPE}::new({:?}, {:?})",
            unescape(&texts[0]),
            unescape(&texts[texts.len() - 1])
        )),
    }
}

/// Returns the text between a line's keyword and its first label.
pub(super) fn heading(entry: &Entry<'_>) -> String {
    let label =
        [LANGUAGES, LENGTHS, ALL].into_iter().filter_map(|labels| find_label(labels[0], entry.rest)).min();
    entry.rest[..label.unwrap_or(entry.rest.len())].trim().to_owned()
}

/// Returns a block's id, which is its first word, and the name of its constant, which comes from the last word of its
/// heading.
pub(super) fn id_and_constant<'a>(entry: &Entry<'a>) -> (&'a str, String) {
    let name = heading(entry).split(' ').next_back().unwrap_or_default().to_uppercase().replace('-', "_");
    (entry.rest.split_whitespace().next().unwrap_or_default(), name)
}

/// Returns the byte offset of a label that starts a word in `line`.
fn find_label(label: &str, line: &str) -> Option<usize> {
    let mut offsets = line.match_indices(label).map(|(offset, _)| offset);
    offsets.find(|&offset| offset == 0 || line[..offset].ends_with(' '))
}

/// Returns an entry's labels and the text for each, given inline or as child lines.
pub(super) fn labeled_texts(
    entry: &Entry<'_>,
) -> Result<(&'static [&'static str], Vec<String>), CodegenError> {
    let has_child_labels = |labels: &&[&str]| child(entry, labels[0]).is_some();
    let sets = [LANGUAGES, LENGTHS, ALL];
    let error = |message: &str| CodegenError::new(entry.line, message);
    let (labels, texts) = if let Some(labels) = sets.into_iter().find(has_child_labels) {
        let texts = labels.iter().map(|label| required_child(entry, label).map(Entry::text));
        (labels, texts.collect::<Result<Vec<String>, CodegenError>>()?)
    } else {
        let first = sets.into_iter().filter_map(|labels| Some((find_label(labels[0], entry.rest)?, labels)));
        let (start, labels) =
            first.min_by_key(|(offset, _)| *offset).ok_or_else(|| error("expected a labelled text"))?;
        let mut texts = Vec::new();
        let mut rest = &entry.rest[start + labels[0].len()..];
        for next in &labels[1..] {
            let end = find_label(next, rest).ok_or_else(|| error(&format!("“{next}” is missing")))?;
            texts.push(rest[..end].trim().to_owned());
            rest = &rest[end + next.len()..];
        }
        texts.push(rest.trim().to_owned());
        (labels, texts)
    };
    if texts.iter().any(String::is_empty) {
        return Err(error("a text is empty"));
    }
    // Proper names may be identical in both languages. Any other ASCII-only Chinese text is probably
    // untranslated.
    if labels == LANGUAGES && texts[0] != texts[1] && texts[1].is_ascii() {
        return Err(error("this zh: is neither Chinese nor equal to en:"));
    }
    if labels == LANGUAGES {
        check_placeholders(entry, &texts)?;
    }
    Ok((labels, texts))
}

/// Returns the contents of each unescaped `{…}` in `text`.
pub(crate) fn placeholders(text: &str) -> impl Iterator<Item = &str> {
    text.match_indices('{')
        .filter(|(start, _)| !text[..*start].ends_with('\\'))
        .filter_map(|(start, _)| Some(text[start + 1..].split_once('}')?.0))
}

/// Checks that placeholders are plain names, and that each is in every translation unless marked optional.
pub(crate) fn check_placeholders(entry: &Entry<'_>, translations: &[String]) -> Result<(), CodegenError> {
    let error = |message| Err(CodegenError::new(entry.line, message));
    let optional = child(entry, OPTIONAL);
    let exempt: Vec<&str> = optional.iter().flat_map(|line| line.rest.split_whitespace()).collect();
    let mut differing = Vec::new();
    for name in translations.iter().flat_map(|text| placeholders(text)) {
        if name.is_empty() || !name.chars().all(|ch| ch.is_ascii_alphanumeric() || ch == '_') {
            return error(format!(
                "“{{{name}}}” is not a placeholder name; use `let`, or `\\{{` for a brace"
            ));
        }
        let lacks_name = |text: &String| placeholders(text).all(|other| other != name);
        let Some(index) = translations.iter().position(lacks_name) else { continue };
        if !exempt.contains(&name) {
            let label = LANGUAGES[index];
            return error(format!(
                "“{{{name}}}” is missing from {label} (if intended, add `optional {name}`)"
            ));
        }
        differing.push(name);
    }
    match optional.zip(exempt.iter().find(|name| !differing.contains(name))) {
        Some((optional, name)) => {
            Err(CodegenError::new(optional.line, format!("“{name}” does not differ between languages")))
        }
        None => Ok(()),
    }
}

/// Returns a comment with the entry's file and line, to appear in compiler errors.
pub(super) fn location_comment(file: &str, entry: &Entry<'_>) -> String {
    format!("/* {file}:{} */ ", entry.line)
}
