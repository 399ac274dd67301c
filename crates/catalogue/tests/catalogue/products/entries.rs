//! Reads the entries of an audit file, whose format `docs/adding-a-lab.md` describes.

use yaml_rust2::{Yaml, YamlLoader};

const KEYS: [&str; 7] = ["items", "product", "behavior", "sources", "model", "tests", "difference"];

/// A comparison of the model with one product. It becomes a row for each of its items.
pub(super) struct Entry {
    /// The ids of the items, such as `setting check_us`. Never empty.
    pub(super) items: Vec<String>,
    /// The product's name and version.
    pub(super) product: String,
    /// What the product does.
    pub(super) behavior: String,
    /// URLs, paths in the repository, or `measured`.
    pub(super) sources: Vec<String>,
    /// What the lab does.
    pub(super) model: String,
    /// Tests, each as `FILE::NAME`.
    pub(super) tests: Vec<String>,
    pub(super) difference: Option<String>,
}

pub(super) fn parse(text: &str) -> Result<Vec<Entry>, String> {
    let documents = YamlLoader::load_from_str(text).map_err(|error| error.to_string())?;
    let [Yaml::Array(entries)] = &documents[..] else { return Err("expected a list of entries".to_owned()) };
    let numbered = entries.iter().zip(1..);
    numbered
        .map(|(entry, number)| parse_entry(entry).map_err(|error| format!("entry {number}: {error}")))
        .collect()
}

fn parse_entry(entry: &Yaml) -> Result<Entry, String> {
    let fields = entry.as_hash().ok_or("expected keys and values")?;
    if let Some(key) = fields.keys().find(|key| key.as_str().is_none_or(|key| !KEYS.contains(&key))) {
        return Err(format!("unknown key {key:?}; use {}", KEYS.join(", ")));
    }
    let text = |key: &str, value: &Yaml| {
        value
            .as_str()
            .map(str::to_owned)
            .ok_or_else(|| format!("`{key}` needs text; quote text that has a colon"))
    };
    let required = |key: &str| text(key, &entry[key]);
    let list = |key: &str| match &entry[key] {
        Yaml::BadValue => Ok(Vec::new()),
        Yaml::Array(values) => values.iter().map(|value| text(key, value)).collect(),
        _ => Err(format!("`{key}` must be a list")),
    };
    let items = list("items")?;
    if items.is_empty() {
        return Err("`items` is missing".to_owned());
    }
    Ok(Entry {
        items,
        product: required("product")?,
        behavior: required("behavior")?,
        sources: list("sources")?,
        model: required("model")?,
        tests: list("tests")?,
        difference: (!entry["difference"].is_badvalue()).then(|| required("difference")).transpose()?,
    })
}
