//! Generates the home page's search index from each lab's variants, properties and lessons. Labs load lazily,
//! so search needs this text in a separate small file.

use std::fs;
use std::path::Path;

use tinyjson::JsonValue;

use crate::console::Result;
use crate::json::{member, quote, string_member};

const FILE_NAME: &str = "find.json";

/// Writes the index. `labs` is the output of `faultscope labs --json`.
pub(super) fn write(site: &Path, labs: &str) -> Result<()> {
    let labs: JsonValue = labs.parse().map_err(|error| format!("invalid lab list JSON: {error}"))?;
    let mut lines = Vec::new();
    for lab in labs.get::<Vec<JsonValue>>().into_iter().flatten() {
        let id = string_member(lab, "id").ok_or("a lab has no id")?;
        lines.push(format!("{}:{}", quote(id)?, quote(searchable_text(lab).to_lowercase())?));
    }
    let path = site.join(FILE_NAME);
    fs::write(&path, format!("{{{}}}", lines.join(",\n")))
        .map_err(|error| format!("{}: {error}", path.display()))
}

/// Joins IDs, titles, summaries and flaw descriptions, in both languages.
fn searchable_text(lab: &JsonValue) -> String {
    let lists = ["variants", "properties", "stories"].into_iter().filter_map(|list| member(lab, list));
    let items = lists.filter_map(|list| list.get::<Vec<JsonValue>>()).flatten();
    let mut phrases = Vec::new();
    for item in items {
        phrases.extend(string_member(item, "id"));
        for name in ["title", "sentence", "flaw"] {
            let translations = member(item, name);
            phrases.extend(["en", "zh"].into_iter().filter_map(|lang| string_member(translations?, lang)));
        }
    }
    phrases.join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn indexes_nested_text_in_both_languages() {
        let lab = r#"{"id":"a","variants":[{"id":"b","title":{"en":"One","zh":"一"},"flaw":null}],
            "stories":[{"id":"c","title":{"en":"Two","zh":"二"}}]}"#;
        assert_eq!(searchable_text(&lab.parse().unwrap()), "b One 一 c Two 二");
    }
}
