//! Generates the home page's search index from each lab's variants, properties and lessons. Labs load lazily,
//! so search needs this text in a separate small file.

use std::collections::BTreeMap;
use std::path::Path;

use anyhow::Result;
use fs_err as fs;

use crate::labs::Lab;

const FILE_NAME: &str = "find.json";

pub(super) fn write(site: &Path, labs: &[Lab]) -> Result<()> {
    let index: BTreeMap<_, _> =
        labs.iter().map(|lab| (&lab.id, searchable_text(lab).to_lowercase())).collect();
    Ok(fs::write(site.join(FILE_NAME), serde_json::to_string(&index)?)?)
}

/// Joins IDs, titles, summaries and flaw descriptions, in both languages.
fn searchable_text(lab: &Lab) -> String {
    let mut phrases = Vec::new();
    for item in lab.variants.iter().chain(&lab.properties).chain(&lab.lessons) {
        phrases.push(item.id.as_str());
        for text in [&item.title].into_iter().chain(&item.summary).chain(&item.flaw) {
            phrases.extend([text.en.as_str(), text.zh.as_str()]);
        }
    }
    phrases.join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn indexes_nested_text_in_both_languages() {
        assert_eq!(
            searchable_text(&crate::labs::test_lab()),
            "x X 克 Bad. 坏。 y Y 歪 one One 一 two T<o 二"
        );
    }
}
