//! Concatenates and minifies the style sheets that `index.html` links, preserving their order.

use std::path::Path;

use anyhow::{Context, Result};
use askama::Template;
use faultscope_npm::minify;
use faultscope_site_shared::paths::HOME_PAGE;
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
    // The first picture waits for the styles, whose link follows several kilobytes of scripts. It cannot precede those, because
    // they would then wait too.
    let preload = Tag::StylePreload { file: FILE_NAME }.render()?;
    let page = html::insert(&page, Position::After, "meta[name=viewport]", &preload)?;
    html::remove(&page, &format!("{LINKS}:not([href='./{FILE_NAME}'])"))
}

/// Joins the style sheets whose links in the source of `index.html` list this `kind` of embed in `data-embeds`.
pub(super) fn for_embed(root: &Path, kind: &str) -> Result<String> {
    let page = fs::read_to_string(root.join(HOME_PAGE))?;
    let mut joined = String::new();
    for path in html::attribute_values(&page, &format!("link[data-embeds~={kind}]"), "href")? {
        joined += &fs::read_to_string(root.join(path))?;
    }
    minify::style_sheet(&joined)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn embed_has_only_the_style_sheets_that_list_it() {
        let folder = tempfile::tempdir().unwrap();
        let page = "<link href=b data-embeds='player figure'><link href=c><link href=a data-embeds=player>";
        for (name, text) in [(HOME_PAGE, page), ("a", "a { c: d; }"), ("b", "b { c: d; }")] {
            fs::write(folder.path().join(name), text).unwrap();
        }
        assert_eq!(for_embed(folder.path(), "figure").unwrap(), "b{c:d}");
        assert_eq!(for_embed(folder.path(), "player").unwrap(), "b{c:d}a{c:d}");
    }

    #[test]
    fn bundles_style_sheets_in_order() {
        let folder = tempfile::tempdir().unwrap();
        let site = folder.path();
        fs::write(site.join("b.css"), "b { c: d; }").unwrap();
        fs::write(site.join("a.css"), "a { c: d; }").unwrap();
        let page = "<meta name=viewport><link rel=\"icon\" href=\"./i\">\n<link rel=\"stylesheet\" href=\"./b.css\"/>\n<link rel=\"stylesheet\" href=\"./a.css\"/>\n</head>";
        let joined = bundle(site, page).unwrap();
        assert_eq!(
            joined,
            format!(
                "<meta name=viewport><link rel=\"preload\" href=\"./{FILE_NAME}\" as=\"style\">\
                <link rel=\"icon\" href=\"./i\">\n<link rel=\"stylesheet\" href=\"./{FILE_NAME}\">\n\n</head>"
            )
        );
        assert_eq!(fs::read_to_string(site.join(FILE_NAME)).unwrap(), "b{c:d}a{c:d}");
        assert_eq!(fs::read_dir(site).unwrap().count(), 1, "the input files should be removed");
        assert!(bundle(site, "<p>").is_err());
    }
}
