//! Concatenates and minifies the style sheets that `index.html` links, preserving their order.

use std::path::Path;

use anyhow::{Context, Result};
use faultscope_npm::minify;
use fs_err as fs;

use super::html;

pub(crate) const FILE_NAME: &str = "faultscope.css";

/// Replaces the site's style sheets with one bundle, and returns the page with its links updated.
pub(crate) fn bundle(site: &Path, page: &str) -> Result<String> {
    let links: Vec<_> = html::tags(page, "link")
        .into_iter()
        .filter(|range| html::attribute(&page[range.clone()], "rel") == Some("stylesheet"))
        .collect();
    let first = links.first().context("index.html links no style sheet")?.start;
    let mut joined = String::new();
    for link in &links {
        let name = html::attribute(&page[link.clone()], "href").unwrap_or_default().trim_start_matches("./");
        let path = site.join(name);
        joined += &minify::style_sheet(&fs::read_to_string(&path)?).with_context(|| name.to_owned())?;
        fs::remove_file(&path)?;
    }
    let path = site.join(FILE_NAME);
    fs::write(&path, joined)?;
    let mut page = html::remove_ranges(page, &links);
    page.insert_str(first, &format!("<link rel=\"stylesheet\" href=\"./{FILE_NAME}\">\n"));
    Ok(page)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bundles_style_sheets_in_order() {
        let site = std::env::temp_dir().join(format!("faultscope-css-{}", std::process::id()));
        fs::create_dir_all(&site).unwrap();
        fs::write(site.join("b.css"), "b { c: d; }").unwrap();
        fs::write(site.join("a.css"), "a { c: d; }").unwrap();
        let page = "<link rel=\"icon\" href=\"./i\">\n<link rel=\"stylesheet\" href=\"./b.css\"/>\n<link rel=\"stylesheet\" href=\"./a.css\"/>\n</head>";
        let joined = bundle(&site, page).unwrap();
        assert_eq!(
            joined,
            format!(
                "<link rel=\"icon\" href=\"./i\">\n<link rel=\"stylesheet\" href=\"./{FILE_NAME}\">\n</head>"
            )
        );
        assert_eq!(fs::read_to_string(site.join(FILE_NAME)).unwrap(), "b{c:d}a{c:d}");
        assert_eq!(fs::read_dir(&site).unwrap().count(), 1, "the input files should be removed");
        assert!(bundle(&site, "<p>").is_err());
        fs::remove_dir_all(&site).unwrap();
    }
}
