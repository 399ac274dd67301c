//! Concatenates and minifies the style sheets that `index.html` links, preserving their order.

use std::path::Path;

use anyhow::{Context, Result};
use askama::Template;
use faultscope_npm::minify;
use fs_err as fs;

use crate::html::{self, Position, Tag};

pub(crate) const FILE_NAME: &str = "faultscope.css";

/// Replaces the site's style sheets with one bundle, and returns the page with its links updated.
pub(crate) fn bundle(site: &Path, page: &str) -> Result<String> {
    const LINKS: &str = "link[rel=stylesheet]";
    let mut joined = String::new();
    for url in html::attribute_values(page, LINKS, "href")? {
        let name = url.trim_start_matches("./");
        let path = site.join(name);
        joined += &minify::style_sheet(&fs::read_to_string(&path)?).with_context(|| name.to_owned())?;
        fs::remove_file(&path)?;
    }
    fs::write(site.join(FILE_NAME), joined)?;
    let link = Tag::Link { relation: "stylesheet", file: FILE_NAME }.render()?;
    let page = html::insert(page, Position::Instead, LINKS, &link)?;
    html::remove(&page, &format!("{LINKS}:not([href='./{FILE_NAME}'])"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bundles_style_sheets_in_order() {
        let folder = tempfile::tempdir().unwrap();
        let site = folder.path();
        fs::write(site.join("b.css"), "b { c: d; }").unwrap();
        fs::write(site.join("a.css"), "a { c: d; }").unwrap();
        let page = "<link rel=\"icon\" href=\"./i\">\n<link rel=\"stylesheet\" href=\"./b.css\"/>\n<link rel=\"stylesheet\" href=\"./a.css\"/>\n</head>";
        let joined = bundle(site, page).unwrap();
        assert_eq!(
            joined,
            format!(
                "<link rel=\"icon\" href=\"./i\">\n<link rel=\"stylesheet\" href=\"./{FILE_NAME}\">\n\n</head>"
            )
        );
        assert_eq!(fs::read_to_string(site.join(FILE_NAME)).unwrap(), "b{c:d}a{c:d}");
        assert_eq!(fs::read_dir(site).unwrap().count(), 1, "the input files should be removed");
        assert!(bundle(site, "<p>").is_err());
    }
}
