//! Reads the fields of the entries in `static/content/*.i18n`.

use anyhow::{Context, Result};
use faultscope_i18n::Entry;

use crate::Bilingual;

/// Returns a required child of an entry.
///
/// # Errors
/// Fails with the entry's line number if no child starts with `keyword`.
pub fn field<'a>(entry: &'a Entry<'a>, keyword: &str) -> Result<&'a Entry<'a>> {
    let child = entry.children.iter().find(|child| child.keyword == keyword);
    child.with_context(|| format!("line {}: `{}` lacks `{keyword}`", entry.line, entry.keyword))
}

/// Returns the children of an entry that start with `keyword`.
pub fn fields<'a>(entry: &'a Entry<'a>, keyword: &'a str) -> impl Iterator<Item = &'a Entry<'a>> {
    entry.children.iter().filter(move |child| child.keyword == keyword)
}

/// Reads an entry's `en:` and `zh:` children.
///
/// # Errors
/// Fails if either is missing.
pub fn bilingual(entry: &Entry<'_>) -> Result<Bilingual> {
    Ok(Bilingual { en: field(entry, "en:")?.text(), zh: field(entry, "zh:")?.text() })
}
