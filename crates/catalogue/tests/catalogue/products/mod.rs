//! Audits everything in the labs that names a real product, and generates `docs/reference/products`.
//!
//! [`items`] finds the presets, settings, variants, algorithms and lessons that name a product. Each needs an entry
//! in its lab's `tests/data/products.yaml` ([`entries`]), from which [`page`] generates the lab's page. To update them, run
//! `UPDATE_GOLDEN=1 cargo test -p faultscope-catalogue products::`.

mod entries;
mod items;
mod page;

use std::fs;

use faultscope_catalogue::all_labs;
use faultscope_conformance::prelude::*;
use faultscope_conformance::testing::products;

use self::entries::Entry;
use self::items::{Item, products_in};

/// Marks a statement or version for which no source was found.
const UNVERIFIED: &str = "not verified";
/// The source of this project's own measurements.
const MEASURED: &str = "measured";

/// Reads a lab's entries. A lab that names no product needs no file.
fn read_entries(lab: &Lab) -> Vec<Entry> {
    let path = data_dir(lab).join("products.yaml");
    if !path.exists() {
        return Vec::new();
    }
    let text = fs::read_to_string(&path).expect("the file should be readable");
    entries::parse(&text).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

/// Returns whether `FILE::NAME`, with a path relative to the repository, is a test rather than a helper function.
fn test_exists(test: &str) -> bool {
    let Some((file, name)) = test.split_once("::") else { return false };
    let Ok(text) = fs::read_to_string(repository_dir().join(file)) else { return false };
    let code: String = text.split_whitespace().collect();
    let is_check =
        file.starts_with("crates/conformance/") && code.contains(&format!("pubfn{name}(lab:&'staticLab){{"));
    is_check || code.replace(r#"#[ignore="slow"]"#, "").contains(&format!("#[test]fn{name}("))
}

fn is_url(source: &str) -> bool {
    source.starts_with("https://")
}

fn entry_problems(entry: &Entry, items: &[Item]) -> Vec<String> {
    let mut problems = Vec::new();
    for id in entry.items.iter().filter(|id| items.iter().all(|item| item.id != **id)) {
        problems.push(format!("the lab has no `{id}`"));
    }
    for test in entry.tests.iter().filter(|test| !test_exists(test)) {
        problems.push(format!("there is no test `{test}`"));
    }
    for source in &entry.sources {
        if !(is_url(source) || source == MEASURED || repository_dir().join(source).is_file()) {
            problems.push(format!("the source `{source}` is not a URL, a file or `{MEASURED}`"));
        }
    }
    if entry.sources.is_empty() && !entry.behavior.contains(UNVERIFIED) {
        problems.push(format!("give a source, or write `{UNVERIFIED}` in `behavior`"));
    }
    if !entry.product.contains(|ch: char| ch.is_ascii_digit()) && !entry.product.contains(UNVERIFIED) {
        problems.push(format!("give a version, or write `version {UNVERIFIED}` in `product`"));
    }
    if entry.tests.is_empty() && entry.difference.is_none() {
        problems.push("name a test, or state the difference".to_owned());
    }
    problems.iter().map(|problem| format!("entry for `{}`: {problem}", entry.items[0])).collect()
}

/// Lists the faulty entries, and each product that an item names but none of its entries describes.
fn audit_problems(items: &[Item], entries: &[Entry]) -> Vec<String> {
    let mut problems: Vec<String> = entries.iter().flat_map(|entry| entry_problems(entry, items)).collect();
    for item in items {
        let own_entries = entries.iter().filter(|entry| entry.items.contains(&item.id));
        let described: Vec<&str> =
            own_entries.clone().flat_map(|entry| products_in(&entry.product)).collect();
        let missing: Vec<&str> =
            item.products.iter().copied().filter(|name| !described.contains(name)).collect();
        if !missing.is_empty() {
            problems.push(format!("`{}` needs an entry about {}", item.id, missing.join(" and ")));
        } else if item.needs_entry && own_entries.count() == 0 {
            problems.push(format!("`{}` needs an entry", item.id));
        }
    }
    problems
}

#[test]
fn every_product_name_is_audited() {
    let mut report = Vec::new();
    for lab in all_labs() {
        let problems = audit_problems(&items::of(lab), &read_entries(lab));
        report.extend(
            problems
                .iter()
                .map(|problem| format!("{}: {problem}", data_dir(lab).join("products.yaml").display())),
        );
    }
    assert!(report.is_empty(), "see docs/adding-a-lab.md\n{}", report.join("\n"));
}

#[test]
fn pages_are_up_to_date() {
    let (mut expected, mut index) = (BTreeMap::new(), page::INTRODUCTION.to_owned());
    for lab in all_labs() {
        let entries = read_entries(lab);
        if !entries.is_empty() {
            index += &page::index_row(lab, &entries);
            expected.insert(format!("{}.md", lab.id), page::of(lab, &items::of(lab), &entries));
        }
    }
    expected.insert("README.md".to_owned(), index);
    let folder = repository_dir().join("docs/reference/products");
    for (name, text) in &expected {
        let path = folder.join(name);
        if std::env::var_os("UPDATE_GOLDEN").is_some() {
            fs::write(&path, text).expect("the page should be writable");
        }
        assert!(
            fs::read_to_string(&path).is_ok_and(|actual| actual == *text),
            "{name} is stale: run `UPDATE_GOLDEN=1 cargo test -p faultscope-catalogue products::`"
        );
    }
    for file in fs::read_dir(&folder).expect("the folder should be readable") {
        let name = file.expect("the entry should be readable").file_name().to_string_lossy().into_owned();
        assert!(expected.contains_key(&name), "no lab generates docs/reference/products/{name}: delete it");
    }
}

#[test]
fn presets_open_and_have_tested_measurements() {
    for lab in all_labs() {
        let entries = read_entries(lab);
        for preset in products(lab) {
            let id = format!("preset {}", preset.name);
            let version = preset.name.split([' ', ',']).nth(1).unwrap_or_default();
            assert!(version.contains('.'), "{id}: the version is missing");
            let spec: RunSpec = preset.run.parse().unwrap_or_else(|error| panic!("{id}: {error:?}"));
            let session = Session::at_start(lab, &spec).unwrap_or_else(|error| panic!("{id}: {error:?}"));
            assert_eq!(spec.lab, lab.id, "{id}");
            for (key, value) in spec.settings {
                assert_eq!(
                    session.settings().get(&key).map(|set| set.to_string()),
                    Some(value),
                    "{id}: {key}"
                );
            }
            let is_tested = |entry: &Entry| {
                entry.items.contains(&id)
                    && entry.sources.iter().any(|it| it == MEASURED)
                    && !entry.tests.is_empty()
            };
            assert!(entries.iter().any(is_tested), "{id} needs an entry with a measurement and a test");
        }
    }
}

#[test]
fn faulty_audits_are_rejected() {
    let items = [Item::new("lesson a".to_owned(), "A".to_owned(), "Unlike Redis's locks, a redistribution")];
    let valid = "- items: [lesson a]\n  product: Redis 7.0\n  behavior: b\n  sources: [measured]\n  model: m\n  \
                 tests: [crates/catalogue/tests/catalogue/products/mod.rs::pages_are_up_to_date]";
    let problems = |text: &str| {
        entries::parse(text).map_or_else(|error| error, |all| audit_problems(&items, &all).concat())
    };
    assert_eq!(problems(valid), "");
    for (old, new, expected) in [
        (valid, "[]", "`lesson a` needs an entry about Redis"),
        ("Redis 7.0", "etcd 3.4", "`lesson a` needs an entry about Redis"),
        ("[lesson a]", "[lesson a, lesson b]", "the lab has no `lesson b`"),
        ("pages_are_up_to_date", "test_exists", "there is no test"),
        ("products/mod.rs", "missing.rs", "there is no test"),
        ("[measured]", "[hearsay]", "is not a URL"),
        ("[measured]", "[]", "give a source"),
        (" 7.0", "", "give a version"),
        ("[crates/catalogue/tests/catalogue/products/mod.rs::pages_are_up_to_date]", "[]", "name a test"),
        ("model:", "modle:", "unknown key"),
    ] {
        let actual = problems(&valid.replace(old, new));
        assert!(actual.contains(expected), "{new}: {actual}");
    }
}
