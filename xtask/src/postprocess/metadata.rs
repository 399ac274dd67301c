//! Adds what search engines and link previews read: the generated head tags of the app's pages, and the sitemap.

use std::path::Path;

use anyhow::{Context, Result};
use askama::Template;
use fs_err as fs;

use crate::html::{self, Position};
use crate::workspace;

/// The head tags besides the title that a page made from the home page must not inherit.
const HEAD_TAGS: &str =
    "meta[name=description], meta[property^='og:'], meta[name^='twitter:'], link[rel=canonical]";

#[derive(Template)]
#[template(path = "sitemap.xml")]
struct Sitemap {
    /// The URLs, already escaped.
    urls: Vec<String>,
}

/// Replaces a page's title, and any other of its head tags, with `tags`.
pub(crate) fn with_head_tags(page: &str, tags: &str) -> Result<String> {
    html::insert(&html::remove(page, HEAD_TAGS)?, Position::Instead, "title", tags)
}

/// Writes `sitemap.xml` with the canonical URL of every indexable page. Only a site with a base URL has these.
pub(crate) fn write_sitemap(site: &Path) -> Result<()> {
    let mut urls = Vec::new();
    for file in workspace::list_files(site)? {
        if file.extension().is_none_or(|extension| extension != "html") {
            continue;
        }
        let page = fs::read_to_string(site.join(&file))?;
        if html::start_tags(&page, "meta[name=robots][content=noindex]")?.is_empty() {
            let url = html::attribute_values(&page, "link[rel=canonical]", "href")?.pop();
            urls.push(url.with_context(|| format!("{} has no canonical link", file.display()))?);
        }
    }
    Ok(fs::write(site.join("sitemap.xml"), Sitemap { urls }.render()?)?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn derived_page_keeps_no_tag_of_its_source() {
        let tags =
            r#"<title>Home</title><meta name="description" content="a"><meta property="og:url" content="b">"#
                .to_owned()
                + r#"<meta name="twitter:card" content="c"><link rel="canonical" href="d">"#;
        let home = with_head_tags("<head><title>Old</title><meta name=\"other\"></head>", &tags).unwrap();
        assert_eq!(home, format!("<head>{tags}<meta name=\"other\"></head>"));
        let derived = with_head_tags(&home, "<title>New</title>").unwrap();
        assert_eq!(derived, "<head><title>New</title><meta name=\"other\"></head>");
    }

    #[test]
    fn sitemap_lists_every_indexable_page() {
        let folder = tempfile::tempdir().unwrap();
        let site = folder.path();
        for (path, url) in [("index.html", ""), ("book/zh/a.html", "book/zh/a.html")] {
            let page = format!("<link rel=\"canonical\" href=\"https://a.org/b&amp;c/{url}\">");
            workspace::write_file(&site.join(path), page.as_bytes()).unwrap();
        }
        fs::write(site.join("embed.html"), "<meta name=\"robots\" content=\"noindex\">").unwrap();
        write_sitemap(site).unwrap();
        let sitemap = fs::read_to_string(site.join("sitemap.xml")).unwrap();
        let urls: Vec<&str> =
            sitemap.split("<loc>").filter_map(|it| Some(it.split_once("</loc>")?.0)).collect();
        assert!(sitemap.starts_with("<?xml "), "{sitemap}");
        assert_eq!(urls, ["https://a.org/b&amp;c/book/zh/a.html", "https://a.org/b&amp;c/"]);
        fs::write(site.join("new.html"), "<title>New</title>").unwrap();
        assert_eq!(write_sitemap(site).unwrap_err().to_string(), "new.html has no canonical link");
    }
}
