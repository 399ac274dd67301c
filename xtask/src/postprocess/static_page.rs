//! The template for printable bilingual pages that do not load the app.

use std::path::Path;

use anyhow::Result;
use faultscope_npm::minify;
use fs_err as fs;

use super::csp::{Deployment, with_policy};
use super::metadata::{Metadata, Page};
use super::text::{Labels, escape_html};
use super::version_asset_urls;
use crate::labs::Language;
use crate::workspace;

/// The pages in the navigation bar. Each name is both a file stem and a label id.
const PAGES: [&str; 3] = ["course", "glossary", "tutorials"];

/// Wraps `body` in the template and writes it into the site.
pub(super) fn write(site: &Path, name: &str, body: &str, metadata: &Metadata) -> Result<()> {
    let read_static = |name: &str| fs::read_to_string(workspace::root().join("static").join(name));
    let labels = Labels::load()?;
    let stem = name.trim_end_matches(".html");
    let head_tags = metadata.head_tags(&Page::bilingual(name, stem, &labels)?);
    let chinese_title = escape_html(labels.text(&format!("{stem}-title"), Language::Chinese)?);
    let mut links = String::new();
    for id in PAGES {
        let current = if id == stem { " aria-current=\"page\"" } else { "" };
        links += &format!("<a href=\"./{id}.html\"{current}>{}</a> ", labels.get(id)?);
    }
    let page = format!(
        "<!doctype html>\n<html lang=\"en\" data-chinese-title=\"{chinese_title}\">\n<head>\n<meta charset=\"utf-8\">\n\
         <meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n\
         <meta name=\"color-scheme\" content=\"light dark\">\n{head_tags}\
         <script>{}</script>\n<link rel=\"icon\" href=\"./icon.svg\" type=\"image/svg+xml\">\n\
         <link rel=\"stylesheet\" href=\"./faultscope.css\">\n<style>{}</style>\n</head>\n<body class=\"static-page\">\n\
         <header class=\"top-bar home-page\"><a class=\"brand\" href=\"./\"><span>Faultscope</span></a>\
         <nav>{links}</nav><div class=\"toolbar\"><button type=\"button\" class=\"btn language\">{}</button>\
         <button type=\"button\" class=\"btn print\">{}</button></div></header>\n<main>\n{body}</main>\n\
         <script>{}</script>\n</body>\n</html>\n",
        minify::script(&read_static("js/pre-paint.js")?)?,
        minify::style_sheet(&read_static("css/static-page.css")?)?,
        labels.get("other-language")?,
        labels.get("print")?,
        minify::script(&read_static("js/static-page.js")?)?,
    );
    let page = with_policy(&version_asset_urls(site, page)?, Deployment::StaticHost);
    let path = site.join(name);
    Ok(fs::write(&path, page)?)
}
