//! Renders the audit as Markdown.

use faultscope_conformance::prelude::*;

use super::entries::Entry;
use super::items::Item;
use super::{MEASURED, is_url};

pub(super) const INTRODUCTION: &str = "\
# Products

<!-- Generated from the labs and their tests/data/products.yaml. Do not edit. -->

The labs are models, and run no product's code. This page compares them with the products that they name, with a row for
each preset, setting, variant, algorithm and lesson. Rows marked *omitted* describe behaviour that a lab cannot show.

- **Measured** means that we ran that version over loopback in December 2026.
- **Not verified** marks a statement or version that we could confirm neither by measurement nor in a source.
- A test runs the model, not the product. `every_lesson_passes` checks the assertions in a lesson's script.
- Most default times are much shorter than a product's, so that a run takes seconds. Presets use the product's times.

To add or change a row, see [Adding a lab](../adding-a-lab.md#naming-a-product).
";

const TABLE_HEADER: &str =
    "| Item | What the product does | What the lab does | Test or difference |\n|---|---|---|---|";

/// Returns a lab's heading and table, or nothing if it has no entries.
pub(super) fn section(lab: &Lab, items: &[Item], entries: &[Entry]) -> String {
    if entries.is_empty() {
        return String::new();
    }
    let rows = items.iter().flat_map(|item| {
        entries.iter().filter(|entry| entry.items.contains(&item.id)).map(move |entry| row(item, entry))
    });
    format!("\n## {}\n\n{TABLE_HEADER}\n{}", lab.title.get(Lang::En), rows.collect::<String>())
}

fn row(item: &Item, entry: &Entry) -> String {
    let name = match item.id.split_once(' ') {
        Some((kind, name)) => format!("{kind} `{name}`<br>{}", item.caption),
        None => format!("*{}*", item.id),
    };
    let sources: Vec<String> = entry.sources.iter().map(|source| source_link(source)).collect();
    let sources = if sources.is_empty() { String::new() } else { format!(" ({})", sources.join(", ")) };
    let product = format!("**{}.** {}{sources}", entry.product, entry.behavior);
    let tests = entry.tests.iter().filter_map(|test| test.split_once("::"));
    let tests = tests.map(|(file, name)| format!("[`{name}`](../../{file})"));
    let difference = entry.difference.iter().map(|text| format!("**Difference:** {text}"));
    let evidence: Vec<String> = tests.chain(difference).collect();
    let cells = [name, product, entry.model.clone(), evidence.join("<br>")];
    format!("| {} |\n", cells.map(|cell| cell.replace('|', "\\|")).join(" | "))
}

/// Labels a URL with its site, or with its repository if it is on GitHub.
fn source_link(source: &str) -> String {
    if source == MEASURED {
        return source.to_owned();
    }
    if !is_url(source) {
        return format!("[script](../../{source})");
    }
    let parts: Vec<&str> = source.split('/').skip(2).collect();
    let label = match parts[..] {
        ["github.com", owner, repository, ..] => format!("{owner}/{repository}"),
        _ => parts[0].to_owned(),
    };
    format!("[{label}]({source})")
}
