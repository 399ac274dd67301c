//! Summaries and differences of JSON values from node state and messages.

use faultscope_lab::i18n::Lang;
use faultscope_lab::units::format_thousands;
use serde_json::Value;

use crate::strings;

const MAX_COLUMNS: usize = 4;

/// The maximum length of an inline array summary.
const MAX_SUMMARY_CHARS: usize = 28;

/// Summarises a value. Long or nested collections are reduced to their length.
pub fn summarize(value: &Value, lang: Lang) -> String {
    match value {
        Value::Array(items) => format_inline(items, lang).unwrap_or_else(|| format_count(items.len(), lang)),
        Value::Object(map) => format_count(map.len(), lang),
        scalar => format_scalar(scalar, lang),
    }
}

/// Lists an array's items, as in `1, 2, 3`. Returns `None` if it is empty, nested or too long.
fn format_inline(items: &[Value], lang: Lang) -> Option<String> {
    if items.is_empty() || !items.iter().all(is_scalar) {
        return None;
    }
    let text = items.iter().map(|item| format_scalar(item, lang)).collect::<Vec<_>>().join(", ");
    (text.chars().count() <= MAX_SUMMARY_CHARS).then_some(text)
}

/// Formats the length of a collection.
pub fn format_count(length: usize, lang: Lang) -> String {
    match length {
        0 => strings::EMPTY.get(lang).to_owned(),
        1 => strings::ONE_ENTRY.get(lang).to_owned(),
        _ => strings::ENTRIES.fill(lang, &[("count", &format_thousands(length as u64))]),
    }
}

/// Returns whether a value is neither an array nor an object.
pub fn is_scalar(value: &Value) -> bool {
    !matches!(value, Value::Array(_) | Value::Object(_))
}

/// Formats a scalar or an empty collection.
pub fn format_scalar(value: &Value, lang: Lang) -> String {
    match value {
        Value::Null => strings::NONE.get(lang).to_owned(),
        Value::Bool(true) => strings::YES.get(lang).to_owned(),
        Value::Bool(false) => strings::NO.get(lang).to_owned(),
        Value::String(text) if text.is_empty() => strings::EMPTY.get(lang).to_owned(),
        Value::String(text) => text.clone(),
        Value::Array(_) | Value::Object(_) => strings::EMPTY.get(lang).to_owned(),
        Value::Number(number) => number.to_string(),
    }
}

/// The status of an array item in a diff.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ItemDiff {
    /// In both arrays.
    Unchanged,
    /// Only in the new array.
    Added,
    /// Only in the old array.
    Removed,
}

/// Diffs two arrays, treating their common prefix and suffix as unchanged.
///
/// From `[1, 2, 3, 9]` to `[1, 4, 9]`, the result is 1, removed 2, removed 3, added 4, and 9.
pub fn diff_items<'a>(items: &'a [Value], old: Option<&'a Vec<Value>>) -> Vec<(ItemDiff, &'a Value)> {
    let Some(old) = old else { return items.iter().map(|item| (ItemDiff::Unchanged, item)).collect() };
    let prefix_len = items.iter().zip(old).take_while(|(current, previous)| current == previous).count();
    let (prefix, new_rest) = items.split_at(prefix_len);
    let old_rest = &old[prefix_len..];
    let pairs_from_end = new_rest.iter().rev().zip(old_rest.iter().rev());
    let suffix_len = pairs_from_end.take_while(|(current, previous)| current == previous).count();
    let (added, suffix) = new_rest.split_at(new_rest.len() - suffix_len);
    let removed = &old_rest[..old_rest.len() - suffix_len];

    let mut diff = Vec::new();
    for (change, part) in [
        (ItemDiff::Unchanged, prefix),
        (ItemDiff::Removed, removed),
        (ItemDiff::Added, added),
        (ItemDiff::Unchanged, suffix),
    ] {
        diff.extend(part.iter().map(|item| (change, item)));
    }
    diff
}

/// Returns the shared keys if the values can form a table: two or more objects with the same few scalar
/// fields.
pub fn table_columns<'a>(mut rows: impl Iterator<Item = &'a Value>) -> Option<Vec<&'a str>> {
    let first = rows.next()?;
    // A single row is more compact as a line.
    let second = rows.next()?;
    let columns: Vec<&str> = first.as_object()?.keys().map(String::as_str).collect();
    if columns.is_empty() || columns.len() > MAX_COLUMNS {
        return None;
    }
    let has_columns = |row: &Value| {
        let Value::Object(row) = row else { return false };
        row.len() == columns.len() && columns.iter().all(|key| row.get(*key).is_some_and(is_scalar))
    };
    let is_uniform = has_columns(first) && has_columns(second) && rows.all(has_columns);
    is_uniform.then_some(columns)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn long_array_is_summarized_by_length() {
        assert_eq!(summarize(&json!([1, 2, 3]), Lang::En), "1, 2, 3");
        let long: Vec<u64> = (1_000_000..1_000_050).collect();
        assert_eq!(summarize(&json!(long), Lang::En), "50 entries");
        assert_eq!(summarize(&json!([[1, "x"], [2, "y"]]), Lang::En), "2 entries");
        assert_eq!(summarize(&json!([[1, "x"]]), Lang::En), "1 entry");
    }

    #[test]
    fn empty_values_have_labels() {
        for lang in Lang::ALL {
            for value in [json!(null), json!(""), json!([]), json!({})] {
                assert!(!summarize(&value, lang).is_empty(), "{value} {lang:?}");
            }
        }
    }

    #[test]
    fn diff_marks_added_and_removed_items() {
        let diff = |current: Value, previous: Value| -> String {
            let (Value::Array(current), Value::Array(previous)) = (current, previous) else {
                panic!("both values should be arrays")
            };
            let format_change = |(change, item): &(ItemDiff, &Value)| match change {
                ItemDiff::Unchanged => item.to_string(),
                ItemDiff::Added => format!("+{item}"),
                ItemDiff::Removed => format!("-{item}"),
            };
            diff_items(&current, Some(&previous)).iter().map(format_change).collect::<Vec<_>>().join(" ")
        };
        assert_eq!(diff(json!([1, 2, 3]), json!([1, 2])), "1 2 +3");
        assert_eq!(diff(json!([1, 4]), json!([1, 2, 3])), "1 -2 -3 +4");
        assert_eq!(diff(json!([2, 3]), json!([1, 2, 3])), "-1 2 3");
        assert_eq!(diff(json!([1, 1]), json!([1, 1, 1])), "1 1 -1");
        assert_eq!(diff(json!([]), json!([7])), "-7");
    }

    #[test]
    fn uniform_objects_form_table() {
        let columns = |value: Value| match value {
            Value::Object(map) => table_columns(map.values()).map(|columns| columns.join(" ")),
            _ => None,
        };
        assert_eq!(columns(json!({"n1": {"a": 1, "b": 2}, "n2": {"a": 3, "b": null}})), Some("a b".into()));
        assert_eq!(columns(json!({"n1": {"a": 1}, "n2": {"b": 3}})), None);
        assert_eq!(columns(json!({"n1": {"a": [1]}, "n2": {"a": [3]}})), None);
        assert_eq!(columns(json!({"n1": {"a": 1}})), None, "a single row should not form a table");
        assert_eq!(columns(json!({"n1": 1, "n2": 2})), None);
    }
}
