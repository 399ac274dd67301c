//! Tells Chinese characters from others, because they break into lines differently and have no italic form.

/// Returns whether a character is in the Unicode blocks of Chinese and its punctuation, or beyond them.
pub(crate) const fn is_ideographic(character: char) -> bool {
    character >= '\u{2E80}'
}
