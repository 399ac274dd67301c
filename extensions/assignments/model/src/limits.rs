//! Limits on the size and the characters of what users supply.

/// The size of the largest file that is read, in bytes.
pub const MAX_FILE_BYTES: usize = 2_000_000;
/// The greatest number of items in an assignment.
pub const MAX_ITEMS: usize = 30;
/// The greatest number of generated questions, over all items.
pub(crate) const MAX_QUESTIONS: usize = 100;
/// The greatest length of a name, in characters.
pub(crate) const MAX_NAME_CHARS: usize = 100;

/// Collapses white space, and removes the characters that are invisible or reorder the text around them. Joiners
/// stay, because Persian and Indic spelling needs them.
pub(crate) fn printable(text: &str) -> String {
    let is_hidden = |ch: char| {
        (ch.is_control() && !ch.is_whitespace())
            || "\u{AD}\u{34F}\u{61C}\u{115F}\u{1160}\u{180E}\u{200B}\u{200E}\u{200F}\u{3164}\u{FEFF}"
                .contains(ch)
            || matches!(ch as u32, 0x202A..=0x202E | 0x2060..=0x206F | 0xFE00..=0xFE0F | 0xE0000..=0xE0FFF)
    };
    Vec::from_iter(text.replace(is_hidden, "").split_whitespace()).join(" ")
}
