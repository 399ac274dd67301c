//! Carries a user's lesson in a link, so that sharing it needs no server.
//!
//! ```text
//! raft:basic;r1;s42&lesson=57.dGl0bGUgT3Vy...   the run on screen, then the lesson
//! lesson=57.dGl0bGUgT3Vy...                     the lesson alone, which names its own run
//! ```
//!
//! The lesson is encoded as its length in bytes, a dot, and its UTF-8 text in unpadded base64url. The length makes
//! truncation detectable.

use base64ct::{Base64UrlUnpadded, Encoding};

/// The start of a link that consists of an [encoded](encode) fenced block.
pub const BLOCK_PREFIX: &str = "block=";
/// What precedes the saved state of a block, which takes the rest of its link.
pub const STATE_SEPARATOR: &str = "&state=";
const KEY: &str = "lesson=";
const SEPARATOR: &str = "&lesson=";

/// Appends a lesson's text to the link of a run.
pub fn join(run: &str, lesson: &str) -> String {
    format!("{run}{SEPARATOR}{}", encode(lesson))
}

/// Encodes the text of a lesson or a block.
pub fn encode(text: &str) -> String {
    format!("{}.{}", text.len(), Base64UrlUnpadded::encode_string(text.as_bytes()))
}

/// Splits a link into its run, which may be empty, and its encoded lesson.
pub fn split(link: &str) -> (&str, Option<&str>) {
    let parts = link.strip_prefix(KEY).map(|encoded| ("", encoded)).or_else(|| link.split_once(SEPARATOR));
    parts.map_or((link, None), |(run, encoded)| (run, Some(encoded)))
}

/// Splits a link into the part that names a block, and the block's saved state, if any.
pub fn split_state(link: &str) -> (&str, Option<&str>) {
    link.split_once(STATE_SEPARATOR).map_or((link, None), |(block, state)| (block, Some(state)))
}

/// Reverses [`encode`], unless the text is truncated or corrupt.
pub fn decode(encoded: &str) -> Option<String> {
    let (length, symbols) = encoded.split_once('.')?;
    // The length also separates the lesson from punctuation that was copied along with the link.
    let length = length.parse::<usize>().ok().filter(|length| *length <= symbols.len())?;
    let symbols = symbols.get(..length + length.div_ceil(3))?;
    String::from_utf8(Base64UrlUnpadded::decode_vec(symbols).ok()?).ok()
}
