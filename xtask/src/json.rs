//! Convenience functions for tinyjson values.
#![expect(
    clippy::disallowed_types,
    reason = "tinyjson objects are HashMaps, which this module never iterates"
)]

use std::collections::HashMap;

use tinyjson::JsonValue;

use crate::console::Result;

/// Returns the named member of an object.
pub(crate) fn member<'value>(value: &'value JsonValue, name: &str) -> Option<&'value JsonValue> {
    value.get::<HashMap<String, JsonValue>>()?.get(name)
}

/// Returns the named member of an object if it is a string.
pub(crate) fn string_member(value: &JsonValue, name: &str) -> Option<String> {
    member(value, name)?.get::<String>().cloned()
}

/// Encodes a JSON string literal.
pub(crate) fn quote(text: String) -> Result<String> {
    JsonValue::from(text).stringify().map_err(|error| error.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn members_are_found_by_name() {
        let value: JsonValue = r#"{"a":{"b":"c"},"d":1}"#.parse().unwrap();
        assert_eq!(string_member(member(&value, "a").unwrap(), "b").as_deref(), Some("c"));
        assert_eq!(string_member(&value, "d"), None);
        assert!(member(&value, "e").is_none());
    }
}
