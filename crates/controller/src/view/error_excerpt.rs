//! Locates the error in an invalid run spec.

use faultscope_lab::open_error::{LinkError, OpenError};

/// The number of characters shown after an error's position. Twice as many are shown before it.
const CONTEXT_CHARS: usize = 32;

/// Returns the offset and length of the error in `text`, in characters, or `None` if the error has no
/// position or token.
pub fn error_span(error: &OpenError, text: &str) -> Option<(usize, usize)> {
    let token: &str = match error {
        OpenError::Syntax(error) => return Some((error.offset, 1)),
        OpenError::UnknownLab(token, _)
        | OpenError::UnknownVariant(token, _)
        | OpenError::UnknownSetting(token, _) => token,
        OpenError::BadSetting(_, value, _) => value,
        OpenError::BadSetup(key, _) => key,
        OpenError::UnknownNode(action, _)
        | OpenError::UnknownZone(action, _)
        | OpenError::Command(action, _) => action,
        OpenError::Link(LinkError::InvalidChar(at)) => return Some((*at, 1)),
        OpenError::Link(_) | OpenError::CursorTooFar(_) | OpenError::MissingBinary(_) => return None,
    };
    if token.is_empty() {
        return None;
    }
    let (before, _) = text.split_once(token)?;
    Some((before.chars().count(), token.chars().count()))
}

/// Returns the truncated text before, inside and after a span, which is an offset and a length in characters.
/// Without a span, the text is shown from its start.
pub fn excerpt(text: &str, span: Option<(usize, usize)>) -> [String; 3] {
    let chars: Vec<char> = text.chars().collect();
    let len = chars.len();
    let (at, length) = span.unwrap_or((len.min(2 * CONTEXT_CHARS), 0));
    let at = at.min(len);
    let span_end = at.saturating_add(length.min(CONTEXT_CHARS)).min(len);
    let from = at.saturating_sub(2 * CONTEXT_CHARS);
    let to = span_end.saturating_add(CONTEXT_CHARS).min(len);
    let slice = |from: usize, to: usize| chars.get(from..to).unwrap_or_default().iter().collect::<String>();
    let start = if from > 0 { "…" } else { "" };
    let end = if to < len { "…" } else { "" };
    [format!("{start}{}", slice(from, at)), slice(at, span_end), format!("{}{end}", slice(span_end, to))]
}

#[cfg(test)]
mod tests {
    use super::*;

    fn assert_excerpt(text: &str, span: Option<(usize, usize)>, expected: [&str; 3]) {
        assert_eq!(excerpt(text, span), expected.map(ToOwned::to_owned));
    }

    #[test]
    fn excerpt_marks_error_span() {
        assert_excerpt("lab:x;q9", Some((6, 1)), ["lab:x;", "q", "9"]);
        assert_excerpt("任期", Some((1, 1)), ["任", "期", ""]);
        assert_excerpt("lab:x", Some((5, 1)), ["lab:x", "", ""]);
        assert_excerpt("lab:x", Some((99, 1)), ["lab:x", "", ""]);
        assert_excerpt("", Some((0, 1)), ["", "", ""]);
        assert_excerpt("", None, ["", "", ""]);
    }

    #[test]
    fn long_excerpt_is_truncated_on_both_sides() {
        let text = "a".repeat(100) + "!" + &"b".repeat(100);
        let [before, at, after] = excerpt(&text, Some((100, 1)));
        assert_eq!((before.chars().count(), at.as_str(), after.chars().count()), (65, "!", 33));
        let [start, none, rest] = excerpt(&text, None);
        assert_eq!((start.len(), none.as_str(), rest.chars().count()), (64, "", 33));
    }

    #[test]
    fn unknown_token_is_located() {
        let span =
            |text: &str| faultscope_catalogue::open(text).err().and_then(|error| error_span(&error, text));
        assert_eq!(span("nowhere:x;r1"), Some((0, 7)));
        for lab in faultscope_catalogue::LABS {
            let (lab, variant) = (lab.id, lab.variants[0].info().id);
            let from = lab.chars().count() + 1;
            assert_eq!(span(&format!("{lab}:nothing;r1")), Some((from, 7)));
            let from = from + variant.len() + 4;
            assert_eq!(span(&format!("{lab}:{variant};r1;warp=9")), Some((from, 4)));
        }
    }
}
